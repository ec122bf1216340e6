"""The callback of an election or a job, while it runs under its lock."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from ._clock import Stopwatch
from ._lock import Lock

if TYPE_CHECKING:
    import asyncio

_LOSS_POLL_INTERVAL_SECONDS = 0.05


class Callback:
    """Keeps the failure of a callback. An `async def` runs in a task of its own."""

    def __init__(self, held: Lock) -> None:
        assert held._session
        self.held, self._session = held, held._session
        self.failure: BaseException | None = None
        self.is_cancelled_by_loss = False

    async def run(self, call: Callable[[Lock], Any]) -> None:
        """Also keeps a SystemExit, which would otherwise leave the loop before the release."""
        try:
            await call(self.held._begin_async_block())
        except BaseException as error:
            self.failure = error
        if self.held._end_async_block(self.failure):
            self.failure, self.is_cancelled_by_loss = None, True

    async def stop(self, work: asyncio.Future[None]) -> bool:
        """Ends the work, and returns whether it had to be cancelled.

        A callback that checks its lock gets a grace period of half the timeout, and the whole timeout once it has seen
        the stop. A loss ends that time immediately, and so does a further cancellation.
        """
        import asyncio

        session, stopped = self._session, Stopwatch()

        def time_left() -> float:
            allowed = session._cell.timeout / (1 if session._is_seen_by_holder else 2)
            return min(session._left(), allowed - stopped.elapsed())

        has_grace = session._is_looked_at
        session._request_stop()
        if has_grace:
            with suppress(asyncio.CancelledError):
                while not work.done() and (left := time_left()) > 0:
                    await asyncio.wait([work], timeout=min(left, _LOSS_POLL_INTERVAL_SECONDS))
        is_cancelled = work.cancel()
        # This passes further cancellations on, and still waits for the work.
        with suppress(asyncio.CancelledError):
            await asyncio.gather(work, return_exceptions=True)
        return is_cancelled

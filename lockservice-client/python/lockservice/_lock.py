"""Locks. Each has its own session, so that closing the session undoes every request, even one that arrives late."""

# asyncio is imported only where it is used, because that takes longer than all the rest.

from __future__ import annotations

import math
import sys
import threading
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Literal, TypeVar

from ._call import Timing
from ._cell import BRIEF_SECONDS, path_of
from ._clock import Stopwatch, backoff, pause
from ._errors import (
    Closed,
    Error,
    LockHeld,
    LockLost,
    NotFound,
    OutcomeUnknown,
    SessionExpired,
    Unavailable,
    advise,
    without_effect,
)
from ._process import start_thread
from ._replicas import log
from ._session import Block, Session, Sessions, is_success

if TYPE_CHECKING:
    import asyncio

    from ._cancellation import CancelOnLoss

_T = TypeVar("_T")

# A call looks at its limit more often than this, unless the program is stalled.
_STALL_SECONDS = 1


class Lock:
    """One hold of a lock, from `Client.lock`. Use it with `with`, `async with`, or `acquire` and `release`."""

    token: int
    """Larger than that of every earlier hold. Send it to what the lock protects, which must refuse smaller ones."""

    sequencer: str
    """Proves this hold to the cell, see `Client.write`."""

    def __init__(
        self,
        sessions: Sessions,
        name: str,
        fields: dict[str, Any],
        wait: float | None,
        is_candidate: bool = False,
        max_hold: float | None = None,
    ) -> None:
        self.name = name
        self._sessions = sessions
        self._path = path_of("locks", name)
        self._fields = fields
        self._wait = math.inf if wait is None else max(0, wait)
        self._started = Stopwatch()
        self._looked = self._resumed = 0.0
        self._is_candidate = is_candidate
        self._max_hold = max_hold
        self._cancellation: CancelOnLoss | None = None
        self._session: Session | None = None
        self._worker: threading.Thread | None = None
        self._enclosing: tuple[Session, ...] = ()
        self._is_used = False
        self._is_granted = False
        self._is_released = False

    def acquire(self) -> Lock:
        """Waits for the lock. Once the client has reached the cell, the wait also continues through outages."""
        return self._acquire_for(self._block(), self._sessions.enclosing())

    def _block(self) -> Block:
        # The cell has two names: its own, and "local".
        return Block(self.name.split("/", 3)[-1], self._fields["mode"] == "shared", _runner())

    def _begin_block(self) -> Lock:
        """Notes that the calling thread or task works under this lock."""
        assert self._session
        self._session._begin_block(self._block())
        return self

    def _end_block(self) -> None:
        if self._session:
            self._session._end_block()

    def _acquire_for(self, block: Block, enclosing: tuple[Session, ...]) -> Lock:
        if self._is_used:
            raise RuntimeError(f"this object represents a single hold; call lock('{self.name}') again")
        self._enclosing = () if self._is_candidate else enclosing
        is_nested = self._sessions.is_blocked_by_itself(block)
        nested = f"this thread or task already holds {self.name}, and a lock is not reentrant; use the outer hold"
        if is_nested and self._wait == math.inf:
            self._sessions.check_open(self._enclosing)
            raise Error("deadlock", nested)
        self._is_used, self._started = True, Stopwatch()
        try:
            self._acquire()
        except BaseException as error:
            if isinstance(error, LockHeld):
                advise(error, nested if is_nested else "wait longer, or try again later")
            if self._session:
                # A cell that has not answered must not delay the caller a second time.
                left = BRIEF_SECONDS + min(0, self._left())
                self._session._close(0 if isinstance(error, Unavailable) else left)
            raise
        return self

    def _acquire(self) -> None:
        cell, failures = self._sessions.cell, 0
        while not self._is_granted:
            self._check_wanted()
            try:
                self._ask()
                failures = 0
            except Error as error:
                self._check_wanted()
                goes_on = (self._is_candidate or cell.replicas.was_accepted) and self._left() > 0
                if not goes_on and isinstance(error, (OutcomeUnknown, SessionExpired, NotFound)):
                    raise without_effect(error, f"{self.name} was not acquired") from error
                # The node is missing only if somebody has deleted it during the request.
                if not goes_on or not (cell.is_temporary(error) or isinstance(error, NotFound)):
                    raise
                if isinstance(error, SessionExpired) and self._session:
                    self._session._end()
                log.warning("still waiting for %s: %s", self.name, error)
                failures += 1
                pause(min(backoff(failures), self._left()), self._is_over)

    def _left(self) -> float:
        return self._wait - self._started.elapsed()

    def _late(self) -> float:
        """The time since the limit. It starts again after a stall of this program, which is no outage."""
        now = self._started.elapsed()
        if now - self._looked > _STALL_SECONDS:
            self._resumed = now
        self._looked = now
        return now - max(self._wait, self._resumed)

    def _is_refused(self) -> bool:
        return self._sessions.refuses(self._enclosing)

    def _is_over(self) -> bool:
        return self._is_released or self._is_refused() or self._sessions.cell.is_overdue(self._late())

    def _timing(self) -> Timing:
        return Timing(self._sessions.cell.timeout, patience=max(0, self._left()) + BRIEF_SECONDS)

    def _check_wanted(self) -> None:
        self._sessions.check_open(self._enclosing)
        if self._is_released:
            raise Closed("closed", f"the wait for {self.name} was cancelled")

    def _ask(self) -> None:
        if self._session is None or self._session._is_over:
            if self._session:
                self._session._close(0)
            self._session = self._sessions.open(None, self._is_over, self._timing(), self._enclosing)
            self._check_wanted()
        session = self._session
        session._was_granted = False
        # The queue entry stays after this request, and a keep-alive brings the news of the grant.
        queued = {"waitMs": 1, "keepPlace": True} if self._left() > 0 else {}
        fields, headers = {**self._fields, **queued}, {"Lockservice-Session": session.id}
        response = self._sessions.cell.request("PUT", self._path, fields, headers, self._timing(), self._is_over)
        if response.status == 202:
            session._is_queued = True
            session._notify()
            session._wait(lambda: session._was_granted or self._is_refused(), self._left())
            return
        session._is_queued = False
        session._rely(self._is_over)
        grant = response.json()
        self.token, self.sequencer = grant["token"], grant["sequencer"]
        session._lock_name = self.name
        # A candidate asks the cell itself whether it is still the leader.
        session._worker, session._fence = self._worker, None if self._is_candidate else self.sequencer
        # A close that has not seen the worker releases the lock.
        self._check_wanted()
        if self._max_hold is not None:
            session._limit_hold(self._max_hold)
        self._is_granted = True

    def remaining(self) -> float:
        """Returns how many seconds the lock is guaranteed to be held without another response from the cell."""
        return self._session.remaining() if self._session and self._is_granted else 0

    def is_held(self) -> bool:
        """Checks only the local clock. Once it has returned False after the grant, it always returns False."""
        return self.remaining() > 0

    def state(self) -> Literal["held", "stopping", "lost", "released"]:
        """Distinguishes a stop request from a lost lock. In the state "stopping", the lock is still safe to use."""
        if self.is_held():
            return "held"
        if self._session and self._is_granted and self._session._left() > 0:
            return "stopping"
        return "lost" if self._session and self._is_granted and self._session._loss else "released"

    def step_down(self) -> None:
        """Requests a stop, from any thread. When the callback returns, the leader resigns and rejoins the queue."""
        if not self._is_candidate or not self._session:
            raise RuntimeError(f"{self.name} is not the lock of an election; release the lock instead")
        self._session._request_stop()

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the lock may be lost, or is released. Returns False if the timeout expires first."""
        return self._session.wait_lost(timeout) if self._session and self._is_granted else True

    async def lost(self) -> None:
        """`wait_lost` for asyncio."""
        import asyncio

        while self.is_held():
            await asyncio.sleep(min(self.remaining(), 0.05))

    def release(self) -> None:
        """Releases the lock or cancels the wait for it, from any thread. A second call does nothing.

        Raises LockLost if the lock was lost while it was held.
        """
        is_first = not self._is_released
        self._release()
        if is_first:
            self._check_not_lost()

    def _release(self) -> None:
        self._is_released = True
        if self._session:
            self._session._close(self._sessions.cell.timeout if self._is_granted else BRIEF_SECONDS)

    def __enter__(self) -> Lock:
        self._worker = threading.current_thread()
        return self.acquire()._begin_block()

    def __exit__(self, *exception: object) -> None:
        self._end_block()
        self._release()
        if is_success(exception[1] if exception else None):
            self._check_completed()

    async def _acquire_async(self) -> Lock:
        import asyncio

        self._worker = threading.current_thread()
        block, enclosing = self._block(), self._sessions.enclosing()
        try:
            return await in_thread(lambda: self._acquire_for(block, enclosing))
        except asyncio.CancelledError:
            # The thread still waits.
            await in_thread(self._release)
            raise

    def _begin_async_block(self) -> Lock:
        """Like `_begin_block`. A loss also cancels the calling task."""
        from ._cancellation import CancelOnLoss

        assert self._session
        self._cancellation = CancelOnLoss(self._session)
        return self._begin_block()

    def _end_async_block(self, error: object) -> bool:
        """Returns whether `error` is a cancellation that only the loss of the lock has caused."""
        self._end_block()
        return bool(self._cancellation and self._cancellation.end(error))

    async def __aenter__(self) -> Lock:
        return (await self._acquire_async())._begin_async_block()

    async def __aexit__(self, *exception: object) -> None:
        error = exception[1] if exception else None
        is_cancelled_by_loss = self._end_async_block(error)
        await in_thread(self._release)
        if is_cancelled_by_loss or is_success(error):
            self._check_completed()

    def _is_lost(self) -> bool:
        """Unlike `is_held`, this does not count as a check by the code under the lock."""
        return bool(self._is_granted and self._session and self._session._left() == 0 and self._session._loss)

    def _check_not_lost(self) -> None:
        if self._session and self._is_lost():
            raise LockLost("lock-lost", f"{self.name} was lost while it was held, because {self._session._loss}")

    def _check_completed(self) -> None:
        """Raises an error for a block that has lost its lock, or that a stop request may have cut short."""
        self._check_not_lost()
        if self._session and self._session._has_seen_stop:
            detail = (
                f"the code under {self.name} was asked to stop because the client is closing, and may be unfinished"
            )
            raise LockLost("lock-lost", detail)


def _runner() -> object:
    """The calling task, or outside a task the calling thread."""
    try:
        return sys.modules["asyncio"].current_task() or threading.current_thread()
    except (KeyError, AttributeError, RuntimeError):
        # asyncio is not imported, is being imported by another thread, or has no loop on this thread.
        return threading.current_thread()


def in_thread(call: Callable[[], _T]) -> asyncio.Future[_T]:
    """Not in asyncio's pool: tasks that wait could take all its threads, and the holder could never release."""
    import asyncio
    from concurrent.futures import Future

    result: Future[_T] = Future()
    result.set_running_or_notify_cancel()

    def run() -> None:
        try:
            result.set_result(call())
        except Exception as error:
            result.set_exception(error)

    start_thread("lock", run)
    return asyncio.wrap_future(result)

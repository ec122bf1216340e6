"""Candidacies, in a thread or in asyncio, by the rules in docs/reference/lifecycle.md."""

from __future__ import annotations

import logging
import random
import threading
from collections.abc import Callable, Coroutine
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple

from ._call import Timing
from ._callback import Callback
from ._cell import BRIEF_SECONDS
from ._clock import POLL_INTERVAL_SECONDS, Stopwatch, pause
from ._entry import instance_path
from ._errors import Closed, Error, advise_upgrade
from ._lock import Lock, in_thread
from ._replicas import log
from ._session import Sessions

_FIRST_PAUSE_SECONDS = 0.5
_LONGEST_PAUSE_SECONDS = 30

# After a leadership of this length, the pauses start short again.
_STEADY_SECONDS = 10


class Advertisement(NamedTuple):
    """The instance that has a tag while the candidate is the leader. Without a tag, the cell uses its default."""

    service: str
    instance: str
    tag: str | None


class _Term(Callback):
    """One leadership. It logs its beginning and its end, each once."""

    def __init__(self, held: Lock) -> None:
        super().__init__(held)
        self.started = Stopwatch()
        self.is_unadvertised = False
        self._logged = threading.Lock()
        log.info("leads %s with token %d", held.name, held.token)
        self._session._log_loss = self.log_end

    def advertise(self, wanted: Advertisement) -> None:
        session, path = self._session, f"{instance_path(wanted.service, wanted.instance)}/leader"
        body, fence = {} if wanted.tag is None else {"tag": wanted.tag}, {"Lockservice-Sequencer": self.held.sequencer}
        try:
            session._cell.request("PUT", path, body, fence, None, lambda: session._is_over or session._must_stop())
        except Error as error:
            self.is_unadvertised = True
            advise_upgrade(error, "advertise a leader")
            raise

    def is_confirmed(self) -> bool:
        """Asks the cell, because the work can learn of a loss first. Without an answer, the lease decides."""
        if self.held.is_held():
            with suppress(Error):
                body, timing = {"sequencer": self.held.sequencer}, Timing(BRIEF_SECONDS)
                if not self._session._cell.request("POST", "/v1/sequencers/check", body, None, timing).json()["valid"]:
                    self._session._end("the lock was revoked")
        return self.held.is_held()

    def has_stepped_down(self) -> bool:
        return self._session._is_dismissed

    def log_end(self, why: str) -> None:
        if self._logged.acquire(blocking=False):
            loss = self._session._loss
            log.log(logging.WARNING if loss else logging.INFO, "no longer leads %s: %s", self.held.name, loss or why)

    def end(self) -> None:
        self.log_end("it has left the election")
        self.held._release()


class Candidacy:
    def __init__(
        self,
        sessions: Sessions,
        name: str,
        fields: dict[str, Any],
        retries: bool,
        max_hold: float | None,
        advertisement: Advertisement | None,
    ) -> None:
        self._max_hold, self._advertisement = max_hold, advertisement
        self._sessions, self._name, self._fields, self._retries = sessions, name, fields, retries
        self._next_pause = _FIRST_PAUSE_SECONDS

    def _new_lock(self) -> Lock:
        return Lock(self._sessions, self._name, self._fields, None, True, self._max_hold)

    def run(self, lead: Callable[[Lock], object]) -> None:
        seconds: float | None = 0
        while seconds is not None:
            pause(seconds, self._sessions.is_closing)
            try:
                term = _Term(self._new_lock().__enter__())
            except Closed:
                return
            try:
                try:
                    if self._advertisement:
                        term.advertise(self._advertisement)
                    result = lead(term.held)
                except Exception as error:
                    result, term.failure = None, error
                if isinstance(result, Coroutine):
                    raise TypeError("give elect the `async def` itself or a functools.partial of it, and await elect")
                seconds = self._judge(term, term.is_confirmed())
            finally:
                term.held._end_block()
                term.end()

    async def run_async(self, lead: Callable[[Lock], Any]) -> None:
        import asyncio

        seconds: float | None = 0
        while seconds is not None:
            paused = Stopwatch()
            while (left := seconds - paused.elapsed()) > 0 and not self._sessions.is_closing():
                await asyncio.sleep(min(left, POLL_INTERVAL_SECONDS))
            try:
                term = _Term(await self._new_lock()._acquire_async())
            except Closed:
                return
            try:
                # The work has a task of its own. Only so can the candidate tell its own cancellation from one inside.
                work = asyncio.ensure_future(term.run(partial(self._lead_async, term, lead)))
                try:
                    await asyncio.wait([work])
                except asyncio.CancelledError:
                    is_cancelled = await term.stop(work)
                    if not is_cancelled and isinstance(term.failure, Exception):
                        # The work has taken the stop for a loss. The caller expects its own cancellation.
                        log.warning("the former leader of %s has failed", self._name, exc_info=term.failure)
                    elif term.failure:
                        raise term.failure from term.failure.__cause__
                    if not is_cancelled or term.is_cancelled_by_loss:
                        raise
                    work.result()
                    return
                if term.failure and not isinstance(term.failure, (Exception, asyncio.CancelledError)):
                    raise term.failure
                seconds = self._judge(term, await in_thread(term.is_confirmed))
            finally:
                await in_thread(term.end)

    async def _lead_async(self, term: _Term, lead: Callable[[Lock], Any], held: Lock) -> None:
        if self._advertisement:
            await in_thread(partial(term.advertise, self._advertisement))
        await lead(held)

    def _judge(self, term: _Term, still_leads: bool) -> float | None:
        """Returns the pause before the next term, or None if there is none. Raises a failure that is final."""
        failure = term.failure
        if self._sessions.is_closing():
            term.log_end("the client is closed")
        elif term.has_stepped_down():
            term.log_end("the leader has stepped down")
        else:
            term.log_end("its callback has returned" if failure is None else "its callback has failed")
        if term.started.elapsed() >= _STEADY_SECONDS:
            self._next_pause = _FIRST_PAUSE_SECONDS
        if not still_leads:
            longest = _FIRST_PAUSE_SECONDS if term.has_stepped_down() else 0
        elif failure is None:
            return None
        elif self._sessions.cell.is_temporary(failure):
            longest = _FIRST_PAUSE_SECONDS
        elif self._retries and not term.is_unadvertised:
            longest, self._next_pause = self._next_pause, min(2 * self._next_pause, _LONGEST_PAUSE_SECONDS)
        else:
            raise failure
        if failure is not None:
            log.warning("the former leader of %s has failed", self._name, exc_info=failure)
        return random.uniform(longest / 2, longest)

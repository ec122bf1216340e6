"""Service instances."""

from __future__ import annotations

import math
import queue
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from ._clock import POLL_INTERVAL_SECONDS, Stopwatch, backoff, pause
from ._entry import Entry, Status, status_of
from ._errors import Closed, Error, Unavailable
from ._process import current_process, start_thread
from ._replicas import log
from ._session import Sessions

# A registration looks for its entry this often.
_CHECK_SECONDS = 10

# A caller looks this often whether the cell has answered. A signal handler must not wait for a mutex.
_ANSWER_POLL_INTERVAL_SECONDS = 0.01


@dataclass(frozen=True)
class Instance:
    """An instance of a service. `weight` is its share of the load."""

    id: str
    address: str
    port: int
    tags: list[str]
    metadata: dict[str, str]
    weight: int


@dataclass
class _Report:
    status: Status
    is_answered: bool = False
    refusal: Error | None = None


class Registration:
    """An instance that a background thread keeps registered, with the last reported status."""

    def __init__(self, sessions: Sessions, service: str, instance: str, fields: dict[str, Any]) -> None:
        self._sessions = sessions
        self._identity = (service, instance)
        self._entry = Entry(sessions, service, instance, fields, self._is_over)
        self._process = current_process()
        self._is_closed = False
        self._reports: queue.SimpleQueue[_Report] = queue.SimpleQueue()
        # Only the thread uses these: the reports that the cell does not have yet, and the last failure in the log.
        self._unanswered: list[_Report] = []
        self._logged = ""
        self._refusal: Error | None = None
        self._start()
        start_thread("registration", self._keep)

    def _start(self) -> None:
        self._sessions.check_open()
        why: object = "an earlier call got no response from the cell"
        if not self._sessions.starts.is_in_outage():
            try:
                self._entry.send()
                return
            except BaseException as error:
                if self._is_over() or not (isinstance(error, Error) and self._sessions.starts.outlasts(self, error)):
                    self._entry.close(0)
                    self._sessions.check_open()
                    raise
                why, self._logged = error, error.code
        log.warning("%s is not registered yet, and the client keeps trying in the background: %s", self._entry, why)

    def _is_over(self) -> bool:
        return self._is_closed or self._sessions.is_closing() or not self._process.is_current()

    def _keep(self) -> None:
        failures = 0 if self._entry.has_started else 1
        while self._await_work(failures):
            try:
                self._entry.send()
            except Error as error:
                failures += 1
                self._failed(error)
            else:
                failures, self._logged = 0, ""
                self._sessions.starts.end(self)
                self._answer(None)
        self._sessions.starts.end(self)
        self._entry.close(0)

    def _await_work(self, failures: int) -> bool:
        """Waits for a report, a loss, or the next look. Returns False after a close."""
        seconds = backoff(failures) if failures else min(self._sessions.lease, _CHECK_SECONDS)
        started, earlier = Stopwatch(), len(self._unanswered)
        while not self._is_over() and (left := seconds - started.elapsed()) > 0:
            with suppress(queue.Empty):
                self._unanswered.append(self._reports.get(timeout=min(left, POLL_INTERVAL_SECONDS)))
            if len(self._unanswered) > earlier or (not failures and self._entry.is_lost()):
                break
        while not self._reports.empty():
            self._unanswered.append(self._reports.get())
        if self._unanswered:
            self._entry.wanted = self._unanswered[-1].status
        return not self._is_over()

    def _failed(self, error: Error) -> None:
        if self._is_over():
            return
        if not self._entry.has_started:
            self._sessions.starts.outlasts(self, error)
        if error.code != self._logged:
            self._logged = error.code
            log.warning("%s could not be registered or updated yet: %s", self._entry, error)
        self._refusal = None
        if not self._sessions.cell.is_temporary(error):
            self._answer(error)

    def _answer(self, refusal: Error | None) -> None:
        self._refusal = refusal
        for each in self._unanswered:
            each.refusal, each.is_answered = refusal, True
        self._unanswered = []

    def _closed(self) -> Closed:
        return Closed("closed", f"the registration of {self._entry} is closed; register again")

    def wait_started(self, timeout: float | None = None) -> bool:
        """Waits until the cell has first registered the instance. Returns False if the timeout expires first.

        Raises Closed after a close, or the cell's error if the cell rejected the last attempt. The client keeps
        retrying after a rejection, so you can call this method again.
        """
        started = Stopwatch()
        while not self._entry.has_started:
            if self._is_over():
                raise self._closed()
            if refusal := self._refusal:
                raise refusal
            if (left := (math.inf if timeout is None else timeout) - started.elapsed()) <= 0:
                return False
            pause(min(left, _ANSWER_POLL_INTERVAL_SECONDS), self._is_over)
        return True

    def report_up(self) -> None:
        """Reports that the instance should receive traffic. This does not override its check or an operator's drain.

        Returns when the cell has received the status. Raises Unavailable after the client timeout, or the cell's error
        if the cell rejects the status. In both cases the client keeps sending the latest status until the cell has it.
        """
        self._report({})

    def report_down(self, reason: str) -> None:
        """Reports that the instance is unhealthy. See `report_up`."""
        self._report(status_of("down", reason))

    def drain(self, reason: str) -> None:
        """Reports that the instance is still healthy, but should receive no new requests. See `report_up`."""
        self._report(status_of("draining", reason))

    def _report(self, status: Status) -> None:
        report = _Report(status)
        if not self._is_over():
            self._reports.put(report)
        pause(self._sessions.cell.timeout, lambda: report.is_answered or self._is_over(), _ANSWER_POLL_INTERVAL_SECONDS)
        if not report.is_answered:
            late = f"the cell has not received the status of {self._entry} yet; the client keeps sending it"
            raise self._closed() if self._is_over() else Unavailable("unavailable", late)
        if report.refusal:
            raise report.refusal

    def close(self) -> None:
        """Deregisters the instance."""
        self._is_closed = True
        self._entry.close(self._sessions.cell.timeout)

    def __enter__(self) -> Registration:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

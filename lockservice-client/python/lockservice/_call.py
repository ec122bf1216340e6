"""One call, which outlasts the failure of replicas and runs only once. docs/reference/failover.md has the rules."""

from __future__ import annotations

import http.client
import json
import os
import ssl
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from queue import Empty, SimpleQueue
from typing import Any

from ._clock import LOOK_SECONDS, Stopwatch, backoff
from ._connections import Attempt, Connections, NotSent
from ._errors import Error, OutcomeUnknown, Unavailable, refusal
from ._replicas import Replicas, Response, log

# On a quick line, an attempt is late after this time.
_LATE_SECONDS = 0.3

# A replica that has not answered is asked again after this time, and counts as gone after three times as long.
_AGAIN_SECONDS = 1

# A body gets the time that it needs on a thin line. Copies would only slow it down.
_BYTES_A_SECOND = 8_000

# The cell remembers an idempotency key for ten minutes.
_REPEATABLE_SECONDS = 540

# These refusals concern only one attempt. Another one without a reply may still have been executed.
_STATUSES_OF_ONE_ATTEMPT = {401, 410, 413, 429, 507}
_CODES_OF_ONE_ATTEMPT = ("not-found", "cannot-roll-back", "change-in-progress", "quorum-at-risk", "replica-")

# For all clients of this process. The tests of a fleet see here how much load the retries add.
COUNT = {"calls": 0, "attempts": 0}


@dataclass(frozen=True)
class Timing:
    """`wait` is how long the cell may hold the request."""

    timeout: float
    wait: float = 0
    # A poll has one attempt, and ends when that is late. Its caller then asks without a wait.
    is_poll: bool = False
    is_keep_alive: bool = False
    # The last keep-alive was late.
    is_urgent: bool = False
    # A release goes on when a close has ended all other calls.
    is_release: bool = False
    # The replica that a poll asks in place of the current one.
    at: Connections | None = None


class Call:
    """An attempt that is late goes on in a thread beside the next, so a slow line only costs its own time."""

    def __init__(
        self,
        replicas: Replicas,
        method: str,
        path: str,
        body: Any,
        headers: Mapping[str, str] | None,
        timing: Timing,
        is_over: Callable[[], bool],
    ) -> None:
        timing = replace(timing, timeout=min(timing.timeout, _REPEATABLE_SECONDS))
        self._replicas, self._method, self._path, self._timing = replicas, method, path, timing
        self._is_over = is_over
        # Nobody waits for the end of a keep-alive, and there can be thousands.
        self._look = _REPEATABLE_SECONDS if timing.is_keep_alive else LOOK_SECONDS
        if len({value for name, value in (headers or {}).items() if name.title() == "Lockservice-Sequencer"}) > 1:
            raise ValueError("a write can have only one fence; give one sequencer")
        self._headers = {name.title(): value for name, value in (headers or {}).items()}
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
            self._headers["Content-Type"] = "application/json"
        self._body: bytes | None = body
        self._is_write = method not in ("GET", "HEAD") and not timing.is_keep_alive
        self._may_be_done = self._is_write and "Idempotency-Key" in self._headers
        if self._is_write:
            self._headers.setdefault("Idempotency-Key", os.urandom(16).hex())
        usual = 2 * replicas.round_trip
        self._patience = min(max(_LATE_SECONDS, usual), timing.timeout / 6)
        self._again = max(min(_AGAIN_SECONDS, timing.timeout / 6), min(usual, timing.timeout / 2))
        self._hold = timing.wait + min(len(body or b"") / _BYTES_A_SECOND, timing.timeout / 2)
        # These times count from the start.
        self._now = Stopwatch().elapsed
        self._due = 0.0
        self._deadline = min(timing.timeout + timing.wait, _REPEATABLE_SECONDS)
        if timing.is_poll:
            self._deadline = timing.wait + (self._patience if timing.is_keep_alive else self._again)
        self._order = [timing.at] if timing.at else replicas.in_order()
        self._not_before = dict.fromkeys(self._order, 0.0)
        self._open: dict[Attempt, Connections] = {}
        self._outcomes: SimpleQueue[tuple[Attempt, Response | Exception]] = SimpleQueue()
        self._asks = True
        self._failures = 0
        self._last: Exception | None = None
        self._refusal: Error | None = None
        self._where = self._order[0].address

    def run(self) -> Response:
        COUNT["calls"] += 1
        try:
            while self._now() < self._deadline and (self._asks or self._open) and not self._is_over():
                if self._asks and self._now() >= self._due:
                    self._ask()
                until = min(self._due, self._deadline) if self._asks else self._deadline
                until = min(until, self._now() + self._look)
                with suppress(Empty):
                    if response := self._judge(*self._outcomes.get(timeout=max(0, until - self._now()))):
                        return response
        finally:
            for each in self._open:
                each.is_wanted = False
        raise self._failure()

    def _look_further(self) -> None:
        """An attempt has failed or is late, so the replicas may have been replaced."""
        self._replicas.members.check_new(self._is_over)
        for each in self._replicas.members.usable():
            if each not in self._not_before:
                self._not_before[each] = 0
                self._order.insert(0, each)

    def _ask(self) -> None:
        if self._open or self._failures:
            self._look_further()
        now, count = self._now(), len(self._order)
        for attempt, replica in self._open.items():
            if attempt.progress and attempt.progress.elapsed() < self._again:
                self._due = now + self._patience
                return
            if attempt.started.elapsed() >= self._hold + 3 * self._again:
                self._replicas.own.missed(replica.address)
            elif replica.silence.elapsed() < self._again:
                # It answers other calls, so it is only busy.
                self._not_before[replica] = now + self._again
        # Any majority has a replica that serves, if the cell does.
        together = count // 2 + 1 if self._timing.is_keep_alive and (self._timing.is_urgent or self._open) else 1
        self._due = now + self._patience
        chosen: list[Connections] = []
        for replica in [each for each in self._order if self._not_before[each] <= now]:
            # One repeated attempt at a time gets past a dead connection. More would use up sockets in an outage.
            asked = list(self._open.values())
            if len(chosen) < together and (replica not in asked or len(set(asked)) == len(asked)):
                chosen.append(replica)
                self._order.remove(replica)
                self._order.append(replica)
                self._not_before[replica] = now + self._hold + self._again
                self._start(replica, is_alone=together == 1 and not asked)
        if not chosen:
            return
        self._asks = not self._timing.is_poll
        self._due = now + self._hold + self._patience
        if len(self._open) > 1 and not self._timing.is_keep_alive:
            self._patience = min(2 * self._patience, self._timing.timeout / 6)

    def _start(self, replica: Connections, is_alone: bool) -> None:
        timing = self._timing
        left = timing.timeout + timing.wait if timing.is_poll else self._deadline - self._now()
        limit = left + 1
        if replica in self._open.values():
            limit = min(limit, self._hold + max(2 * self._again, 0 if timing.is_keep_alive else self._now()))
            if replica.silence.elapsed() >= self._again:
                # A firewall may have dropped all connections.
                replica.close_idle()
        brief = min(self._hold + self._patience, self._deadline - self._now(), self._look)
        attempt = Attempt(limit, brief if is_alone else 0, 3 * self._again, self._is_over)
        self._open[attempt] = replica
        COUNT["attempts"] += 1
        # A replica without a leader must say so before the call ends.
        left = min(left, timing.timeout)
        headers = {"Lockservice-Timeout-Ms": str(max(1, min(60_000, int(left * 750)))), **self._headers}

        def send() -> Iterator[None]:
            outcome: Response | Exception
            try:
                outcome = yield from self._replicas.send(
                    replica, attempt, self._method, self._path, self._body, headers
                )
            except Exception as error:
                outcome = error
            self._outcomes.put((attempt, outcome))

        steps = send()
        for _ in steps:
            try:
                threading.Thread(target=list, args=(steps,), name="lockservice-attempt", daemon=True).start()
                return
            except RuntimeError:
                # Some versions of Python start no thread while they exit.
                attempt.limit = timing.wait + left / min(3, len(self._order))

    def _judge(self, attempt: Attempt, outcome: Response | Exception) -> Response | None:
        """Returns the cell's answer or raises its refusal. After any other outcome, it plans the next attempt."""
        replica = self._open.pop(attempt)
        pause, is_rejected = 0.0, False
        if isinstance(outcome, Exception):
            if not isinstance(outcome, (OSError, http.client.HTTPException)):
                raise outcome
            # That an attempt has run out of time tells less than any other failure.
            self._last = self._last if self._last and attempt.left() < 0.01 else outcome
            self._may_be_done |= self._is_write and not isinstance(outcome, NotSent)
            is_rejected = isinstance(outcome.__cause__, ssl.SSLCertVerificationError)
        elif outcome.status < 400:
            self._served(attempt, replica)
            return outcome
        else:
            self._last = error = refusal(outcome.json())
            if outcome.status == 401:
                is_rejected = True
                self._may_be_done |= self._is_write and "Lockservice-Outcome" in outcome.headers
            elif error.code in ("overloaded", "rate-limited"):
                pause = float(outcome.headers.get("Retry-After", "0"))
            elif outcome.status >= 500 and outcome.status != 507:
                self._may_be_done |= self._is_write
            else:
                self._served(attempt, replica)
                self._refused(error, outcome.status)
                return None
        self._retry(replica, pause, is_rejected)
        return None

    def _served(self, attempt: Attempt, replica: Connections) -> None:
        self._replicas.served(replica, self._now())
        if self._is_write:
            self._replicas.last_write = Stopwatch()
        # A wait that a change has ended says nothing about the line.
        if (seconds := attempt.started.elapsed() - self._timing.wait) >= 0:
            self._replicas.round_trip = seconds

    def _refused(self, error: Error, status: int) -> None:
        is_of_one = status in _STATUSES_OF_ONE_ATTEMPT or error.code.startswith(_CODES_OF_ONE_ATTEMPT)
        if not (self._is_write and is_of_one):
            raise error
        self._refusal = error
        self._stop()

    def _stop(self) -> None:
        """The open attempts get a moment more, because they may settle the outcome."""
        self._asks = False
        self._deadline = min(self._deadline, self._now() + self._again)

    def _retry(self, replica: Connections, pause: float, is_rejected: bool) -> None:
        self._where = replica.address
        log.debug("%s %s failed at %s: %s", self._method, self._path, self._where, self._last)
        self._replicas.failed(replica)
        self._not_before[replica] = 0
        self._failures += 1
        if self._failures >= len(self._order):
            # Credentials that have worked may be renewed in a moment. Others are wrong.
            if is_rejected and not self._replicas.was_accepted:
                self._stop()
            pause = max(pause, self._replicas.own.pause(backoff(self._failures - len(self._order))))
        left = self._deadline - self._now()
        self._due = self._now() + min(pause, self._timing.timeout / 24 if self._timing.is_keep_alive else left / 2)
        self._asks &= left >= 0.05

    def _failure(self) -> Error:
        last = self._refusal or self._last or TimeoutError(f"no complete answer within {self._now():.1f} s")
        tried = f"the attempt at {self._where} ended with: {last}"
        error: Error
        if self._may_be_done or (self._is_write and any(each.is_sent for each in self._open)):
            key = {"key": self._headers["Idempotency-Key"]}
            error = OutcomeUnknown("outcome-unknown", f"the write may have been executed; {tried}", key)
        elif isinstance(last, Error) and (last is self._refusal or last.code == "unauthenticated"):
            return last
        else:
            error = Unavailable("unavailable", f"the cell does not serve this call; {tried}")
        error.__cause__ = last
        return error

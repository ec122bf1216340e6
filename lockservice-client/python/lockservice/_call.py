"""One call, which outlasts the failure of replicas and runs only once. docs/reference/failover.md has the rules."""

from __future__ import annotations

import http.client
import json
import math
import os
import queue
import ssl
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from ._attempt import Attempt, NotSent, Outcome, Reply
from ._clock import LOOK_SECONDS, Stopwatch, backoff
from ._errors import Error, OutcomeUnknown, Unavailable, refusal
from ._hedging import Hedging
from ._pace import Pace
from ._process import start_thread
from ._replica import Replica
from ._replicas import Replicas, Response, log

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
    # The caller may give up after this time, so no pause may take all of it.
    patience: float = math.inf
    # The call adds a poll's waitMs, and a hedge of it does not wait. If it fails before that, its caller pauses.
    is_poll: bool = False
    is_keep_alive: bool = False
    # The last event that a keep-alive confirms.
    ack: int = 0
    # Gets the time since the start of the attempt that has the answer.
    on_answer: Callable[[Stopwatch], None] | None = None
    # A release goes on when a close has ended all other calls.
    is_release: bool = False
    # The replica for a trial, which has one attempt and ends when that is late.
    at: Replica | None = None


class Call:
    """An attempt that is late goes on beside the next, so a slow line only costs its own time."""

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
        self._pace = Pace(lambda: replicas.round_trip, timing.timeout, timing.is_keep_alive)
        self._wait, self._held_back = timing.wait, 0.0
        # These times count from the start.
        self._now = Stopwatch().elapsed
        self._due = 0.0
        self._deadline = self._pace.moment() if timing.at else min(timing.timeout + timing.wait, _REPEATABLE_SECONDS)
        self._hedging = Hedging(replicas, self._pace, [timing.at] if timing.at else replicas.in_order())
        self._order, self._open = self._hedging.order, self._hedging.open
        self._outcomes: queue.SimpleQueue[tuple[Attempt, Outcome]] = queue.SimpleQueue()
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
                with suppress(queue.Empty):
                    if response := self._judge(*self._outcomes.get(timeout=max(0, until - self._now()))):
                        return response
        finally:
            for each in self._open:
                each.is_wanted = False
        raise self._failure()

    def _look_further(self) -> None:
        """An attempt has failed or is late, so the replicas may have been replaced."""
        self._replicas.members.check_new(self._is_over)
        self._order[:0] = [each for each in self._replicas.members.usable() if each not in self._order]

    def _ask(self) -> None:
        timing, is_first = self._timing, not self._open and not self._failures
        if not is_first:
            self._look_further()
        if not (replica := self._hedging.next(min(self._deadline, timing.patience) - self._now())):
            self._held_back = self._pace.look(self._held_back)
            self._due = self._now() + self._held_back
            return
        if timing.is_poll and not is_first:
            # The wait is over, so a hedge asks for an answer at once.
            self._wait = 0
        attempt = self._attempt_at(replica)
        is_in_no_hurry = timing.is_poll and is_first
        self._due = self._now() + attempt.hold + (self._pace.moment() if is_in_no_hurry else self._pace.late())
        self._asks, self._held_back = not timing.at, 0
        self._hedging.add(attempt, replica)
        COUNT["attempts"] += 1
        if not replica.send_on_channel(attempt):
            self._by_http(attempt, replica)

    def _attempt_at(self, replica: Replica) -> Attempt:
        timing, path, body, outcomes = self._timing, self._path, self._body, self._outcomes
        if timing.is_keep_alive:
            body = json.dumps({"ack": timing.ack, "waitMs": int(self._wait * 1000)}).encode()
        elif timing.is_poll:
            path += f"&waitMs={int(self._wait * 1000)}"
        hold = self._wait + min(len(body or b"") / _BYTES_A_SECOND, timing.timeout / 2)
        left = timing.timeout if timing.at else self._deadline - self._now()
        limit = left + 1
        if replica in self._open.values():
            # The first attempt there is the first to be answered. Its copies must not use up sockets in an outage.
            limit = min(limit, hold + max(2 * self._pace.moment(), 0 if timing.is_keep_alive else self._now()))
        # A replica without a leader must say so before the call ends.
        server_ms = max(1, min(60_000, int(min(left, timing.timeout) * 750)))
        headers = {"Lockservice-Timeout-Ms": str(server_ms), **self._headers}

        def on_end(attempt: Attempt, outcome: Outcome) -> None:
            # An answer that comes after the end of the call also shows that the replica serves.
            if isinstance(outcome, Reply) and outcome.is_service():
                replica.served(attempt)
            outcomes.put((attempt, outcome))

        request = self._replicas.prepare(self._method, path, body, headers)
        return Attempt(request, limit, self._is_over, on_end, self._wait, hold)

    def _by_http(self, attempt: Attempt, replica: Replica) -> None:
        attempt.channel, attempt.stall = None, 3 * self._pace.moment()
        if len(self._open) == 1:
            attempt.brief = min(min(self._due, self._deadline) - self._now(), self._look)

        def send() -> Iterator[None]:
            outcome: Outcome
            try:
                outcome = yield from replica.connections.exchange(attempt)
            except Exception as error:
                outcome = error
            attempt.end(outcome)

        steps = send()
        for _ in steps:
            try:
                start_thread("attempt", list, steps)
                return
            except RuntimeError:
                # Some versions of Python start no thread while they exit.
                attempt.limit = attempt.wait + min(self._deadline - self._now(), self._timing.timeout) / min(
                    3, len(self._order)
                )

    def _judge(self, attempt: Attempt, ended: Outcome) -> Response | None:
        """Returns the cell's answer or raises its refusal. After any other outcome, it plans the next attempt."""
        if ended is None:
            self._by_http(attempt, self._open[attempt])
            return None
        replica = self._open.pop(attempt)
        outcome = ended if isinstance(ended, Exception) else self._replicas.accept(replica, ended)
        pause, is_rejected = 0.0, False
        if isinstance(outcome, Exception):
            if not isinstance(outcome, (OSError, http.client.HTTPException)):
                raise outcome
            attempt.is_timed_out = attempt.left() < 0.01
            # That an attempt has run out of time tells less than any other failure.
            self._last = self._last if self._last and attempt.is_timed_out else outcome
            self._may_be_done |= self._is_write and not isinstance(outcome, NotSent)
            if attempt.is_timed_out and self._open:
                # That is no news, so it changes no plan.
                return None
            is_rejected = isinstance(outcome.__cause__, ssl.SSLCertVerificationError)
        elif outcome.status < 400:
            self._served(attempt, replica)
            self._withdraw_hedges()
            return outcome
        else:
            self._last = error = refusal(outcome.json())
            attempt.code = error.code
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
        self._hedging.failed(attempt)
        self._retry(replica, pause, is_rejected)
        return None

    def _served(self, attempt: Attempt, replica: Replica) -> None:
        self._hedging.answered(attempt, replica)
        self._replicas.served(replica, attempt)
        if self._timing.on_answer:
            self._timing.on_answer(attempt.started)
        if not self._timing.is_keep_alive:
            self._replicas.last_call = Stopwatch()
        # Only a change ends a wait early.
        if self._is_write or self._timing.is_keep_alive or attempt.started.elapsed() < attempt.wait:
            self._replicas.last_progress = Stopwatch()

    def _withdraw_hedges(self) -> None:
        for needless, replica in self._open.items():
            if not needless.is_sent:
                needless.is_wanted = False
                replica.leave_queue()

    def _refused(self, error: Error, status: int) -> None:
        is_of_one = status in _STATUSES_OF_ONE_ATTEMPT or error.code.startswith(_CODES_OF_ONE_ATTEMPT)
        if not (self._is_write and is_of_one):
            self._withdraw_hedges()
            raise error
        self._refusal = error
        self._stop()

    def _stop(self) -> None:
        """The open attempts get a moment more, because they may settle the outcome."""
        self._asks = False
        self._deadline = min(self._deadline, self._now() + self._pace.moment())

    def _retry(self, replica: Replica, pause: float, is_rejected: bool) -> None:
        self._where = replica.address
        log.debug("%s %s failed at %s: %s", self._method, self._path, self._where, self._last)
        self._replicas.failed(replica)
        self._failures += 1
        if self._failures >= len(self._order):
            # Credentials that have worked may be renewed in a moment. Others are wrong.
            if is_rejected and not self._replicas.was_accepted:
                self._stop()
            pause = max(pause, self._replicas.own.pause(backoff(self._failures - len(self._order))))
        left = self._deadline - self._now()
        self._due = self._now() + min(pause, self._timing.timeout / 24 if self._timing.is_keep_alive else left / 2)
        self._asks &= left >= 0.05 and not (self._timing.is_poll and self._wait)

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

"""Whether a call may make its next attempt, and where."""

from __future__ import annotations

import time

from ._attempt import Attempt
from ._clock import Stopwatch
from ._pace import Pace
from ._replica import Replica
from ._replicas import Replicas


class Hedging:
    def __init__(self, replicas: Replicas, pace: Pace, order: list[Replica]) -> None:
        self.order = order
        self.open: dict[Attempt, Replica] = {}
        self._replicas, self._pace = replicas, pace
        # The address that was asked longest ago comes first.
        self._last_at: dict[Replica, Attempt] = {}
        # Where the latest attempt went, until any fails. Meanwhile the next attempt is a hedge.
        self._awaited: Replica | None = None
        # The last attempt that has failed, if the cell was too busy for it.
        self._refused: Attempt | None = None
        self._paid = 0
        self._paused_until = 0.0

    def next(self, left: float) -> Replica | None:
        """The replica to ask now, if any."""
        for attempt, replica in self.open.items():
            if not self._pace.is_keep_alive and attempt.since_progress() < self._pace.moment():
                return None
            if attempt.late_by() >= 3 * self._pace.moment():
                self._replicas.own.missed(replica.address)
        late = self._awaited
        is_free = late.since_overtaken() < self._last_at[late].started.elapsed() if late else self._is_retry_free()
        if late and not is_free and self._is_only_busy(late):
            return None
        chosen = self._choose()
        return chosen if chosen and (is_free or self._pay(left)) else None

    def _is_retry_free(self) -> bool:
        """A burst of calls must not pause while the cell serves some of them."""
        return not self._refused or self._replicas.last_call.elapsed() < self._refused.started.elapsed()

    def _is_only_busy(self, replica: Replica) -> bool:
        """Whether the answers to other calls explain why the attempt there is late."""
        late_by = self._last_at[replica].late_by()
        is_busy = replica.silence() < max(self._pace.late(), min(late_by, self._pace.moment()))
        return late_by < (self._pace.overdue() if is_busy else self._pace.late())

    def _choose(self) -> Replica | None:
        """Returns every address before it returns one twice, and none while all have a young attempt."""
        if unasked := [each for each in self.order if each not in self._last_at]:
            # The few hedges that the budget allows must not all go to the same silent replica.
            return min(unasked, key=lambda each: (each is not self._replicas.current, each.is_hedged))
        return next((at for at, each in self._last_at.items() if self._may_repeat(each)), None)

    def _may_repeat(self, earlier: Attempt) -> bool:
        """Spares an address that has just failed while others are still being asked."""
        if earlier in self.open:
            return earlier.late_by() >= self._pace.again(len(self.order))
        return not self.open or len(self.order) == 1 or earlier.started.elapsed() >= self._pace.moment()

    def _pay(self, left: float) -> bool:
        """Takes an attempt from the budget. While that is empty, a random pause is the price."""
        if self._replicas.budget.take(self._pace.is_keep_alive):
            self._paid += 1
            return True
        now = time.monotonic()
        self._paused_until = self._paused_until or now + min(self._pace.pause(), max(self._pace.late(), left / 2))
        return now >= self._paused_until

    def add(self, attempt: Attempt, replica: Replica) -> None:
        replica.is_hedged |= self._awaited is not None
        if (earlier := self._last_at.pop(replica, None)) and self._doubts(earlier, replica):
            attempt.is_in_doubt = True
            replica.replace(earlier, len(self.order), self._pace.spacing())
        self.open[attempt], self._last_at[replica] = replica, attempt
        self._awaited, self._paused_until = replica, 0

    def _doubts(self, earlier: Attempt, replica: Replica) -> bool:
        """Whether another connection may do better than that of an earlier attempt.

        A firewall may have dropped it, or the address may lead to several replicas.
        """
        is_listed = replica.address in self._replicas.members.listed
        if not earlier.is_sent and len(self.order) > 1 and (is_listed or not self._pace.is_keep_alive):
            # The cell is busy. Only a lease is worth a second handshake, and only where that may reach another replica.
            return False
        lacks_leader = earlier.code in ("no-leader", "too-stale") and not is_listed
        is_in_vain = earlier in self.open or earlier.is_timed_out or lacks_leader
        return is_in_vain and replica.silence() >= self._pace.again(len(self.order))

    def failed(self, attempt: Attempt) -> None:
        self._awaited = None
        self._refused = attempt if attempt.code in ("overloaded", "rate-limited", "timed-out") else None

    def answered(self, winner: Attempt, at: Replica) -> None:
        """Marks the replicas that stayed silent while a later attempt got its answer. Leaving them is free."""
        for attempt, replica in self.open.items():
            took = winner.started.elapsed()
            if (replica is at or replica.silence() > took) and attempt.started.elapsed() > took:
                replica.since_overtaken = Stopwatch().elapsed
                self._replicas.budget.add(self._paid)
                self._paid = 0

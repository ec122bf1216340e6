"""The times of a call. They grow while answers are slow, and shrink with a short timeout."""

from __future__ import annotations

import random
from collections.abc import Callable

# On a quick line, an attempt is late after this time.
LATE_SECONDS = 0.3


class Pace:
    def __init__(self, round_trip: Callable[[], float], timeout: float, is_keep_alive: bool) -> None:
        self._round_trip, self._timeout, self.is_keep_alive = round_trip, timeout, is_keep_alive

    def _about(self, usual: float) -> float:
        return max(min(usual, self._timeout / 6), min(2 * self._round_trip(), self._timeout / 2))

    def late(self) -> float:
        """The time until a hedge."""
        return max(min(LATE_SECONDS, self._timeout / 12), min(2 * self._round_trip(), self._timeout / 6))

    def moment(self) -> float:
        """The time for an answer that is in no hurry."""
        return self._about(1)

    def overdue(self) -> float:
        """The time until a hedge if the replica answers other calls."""
        return max(self.moment(), 0 if self.is_keep_alive else min(3, self._timeout / 3))

    def again(self, addresses: int) -> float:
        """The time until a call asks a silent address again. A client with few addresses has little else to try."""
        return min(self._about(addresses / 2), self._timeout / 4) if self.is_keep_alive else self._about(addresses)

    def pause(self) -> float:
        """How long an attempt waits for an empty budget. The timeout of a keep-alive is the lease."""
        if self.is_keep_alive:
            return random.uniform(1, 3) * self._timeout / 24
        return random.uniform(1, 2) * min(self._timeout, 10) / 4

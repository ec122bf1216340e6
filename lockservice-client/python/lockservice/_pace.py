"""The times of a call. They grow while answers are slow, and shrink with a short timeout."""

from __future__ import annotations

import random
from collections.abc import Callable

# On a quick line, an attempt is late after this time.
LATE_SECONDS = 0.3


class Pace:
    def __init__(self, round_trip: Callable[[], float], timeout: float, is_keep_alive: bool) -> None:
        self._round_trip, self._timeout, self.is_keep_alive = round_trip, timeout, is_keep_alive

    def late(self) -> float:
        """The time until a hedge."""
        return max(min(LATE_SECONDS, self._timeout / 12), min(2 * self._round_trip(), self._timeout / 6))

    def moment(self) -> float:
        """The time for an answer that is in no hurry."""
        return max(min(1, self._timeout / 6), min(2 * self._round_trip(), self._timeout / 2))

    def overdue(self) -> float:
        """The time until a hedge if the replica answers other calls."""
        return max(self.moment(), min(2, self._timeout / 6) if self.is_keep_alive else min(3, self._timeout / 3))

    def again(self, addresses: int) -> float:
        """The time until a call asks a silent address again. A client with few addresses has little else to try."""
        usual, slow = min(addresses * addresses, 6), 2 * self._round_trip()
        if self.is_keep_alive:
            return min(max(usual / 2, slow), self._timeout / 4)
        return max(min(usual, self._timeout / 3), min(slow, self._timeout / 2))

    def spacing(self) -> float:
        """The least time between two replacements of a silent connection. Only a lease is worth many handshakes."""
        return 0.4 if self.is_keep_alive else self.overdue()

    def look(self, last: float) -> float:
        """The time until a call looks again whether an attempt may go. It grows, because many calls may be late."""
        return min(max(2 * last, self.late() / 4), self._timeout / 24, 0.5)

    def pause(self) -> float:
        """How long an attempt waits for an empty budget. The timeout of a keep-alive is the lease."""
        if self.is_keep_alive:
            return random.uniform(1, 3) * self._timeout / 24
        return random.uniform(1, 2) * min(self._timeout, 10) / 4

"""Gives each client its own order of the voters, so that a fleet does not fill its first address."""

from __future__ import annotations

import math
import os
from collections import Counter, defaultdict

from ._replica import Replica
from ._settings import Address

# A voter is as near as the nearest if TCP connects to it at most this much later.
_EQUALLY_NEAR_SECONDS = 0.005

# A busy machine can make a voter seem far, so it gets several chances.
_CHANCES = 3


class Spreader:
    def __init__(self) -> None:
        # All programs of a fleet may give the module random the same seed.
        self._ranks: defaultdict[Address, bytes] = defaultdict(lambda: os.urandom(4))
        self._seemed_far: Counter[Address] = Counter()
        self._nearest = math.inf

    def _rank(self, replica: Replica) -> bytes:
        return self._ranks[replica.address]

    def preferred_to(self, current: Replica, usable: list[Replica]) -> list[Replica]:
        """Those that come before the current one in this client's order."""
        hopeful = [each for each in usable if self._seemed_far[each.address] < _CHANCES]
        return sorted((each for each in hopeful if self._rank(each) < self._rank(current)), key=self._rank)

    def in_order(self, usable: list[Replica]) -> list[Replica]:
        """This client's order. Those that seemed far come last."""
        return sorted(usable, key=lambda each: (self._seemed_far[each.address], self._rank(each)))

    def is_near(self, other: Replica, current: Replica) -> bool:
        try:
            if (distance := self._measure(other)) > _EQUALLY_NEAR_SECONDS:
                self._measure(current)
        except OSError:
            return False
        is_near = distance <= self._nearest + _EQUALLY_NEAR_SECONDS
        self._seemed_far[other.address] = 0 if is_near else self._seemed_far[other.address] + 1
        return is_near

    def _measure(self, replica: Replica) -> float:
        """It makes no handshake. The kernel answers, so the replica's load does not count."""
        line, took = replica.dialer.connect(1)
        line.close()
        self._nearest = min(self._nearest, took)
        return took

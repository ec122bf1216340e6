"""Pays for the hedged and repeated attempts of a client, so that late answers do not multiply the load."""

from __future__ import annotations

import time

# These numbers count attempts. Only keep-alives take the reserve.
_FULL = 6.0
_RESERVE = 3
_FOR_EACH_ANSWER = 0.1
_FOR_EACH_SECOND = 0.2


class Budget:
    """It has no mutex, which a fork could leave locked. Two threads may rarely get the same attempt."""

    def __init__(self) -> None:
        self._left, self._counted = _FULL, time.monotonic()

    def take(self, is_keep_alive: bool) -> bool:
        """Returns False if nothing is left for such an attempt."""
        earlier, self._counted = self._counted, time.monotonic()
        self.add(_FOR_EACH_SECOND * (self._counted - earlier))
        if self._left < 1 + (0 if is_keep_alive else _RESERVE):
            return False
        self._left -= 1
        return True

    def add(self, attempts: float = _FOR_EACH_ANSWER) -> None:
        self._left = min(_FULL, self._left + attempts)

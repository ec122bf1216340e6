"""Time that also passes while the machine is suspended."""

from __future__ import annotations

import random
import time
from collections.abc import Callable

# A wait looks this often for what wakes no thread: a suspension, a close, or a limit that moves.
POLL_INTERVAL_SECONDS = 0.25

# On a fast link, a response is late after this time.
LATE_SECONDS = 0.3

_FIRST_PAUSE_SECONDS = 0.05


class Stopwatch:
    """Counts on the monotonic clock. That stops while the machine is suspended, so the wall clock may add to it."""

    def __init__(self) -> None:
        self._monotonic = time.monotonic()
        self._wall = time.time()

    def elapsed(self) -> float:
        return max(time.monotonic() - self._monotonic, time.time() - self._wall)


def pause(seconds: float, is_over: Callable[[], bool], step: float = POLL_INTERVAL_SECONDS) -> bool:
    """Sleeps until `is_over`, and returns its answer. It takes no mutex, for which a signal handler could wait."""
    started = Stopwatch()
    while not is_over() and (left := seconds - started.elapsed()) > 0:
        time.sleep(min(left, step))
    return is_over()


def spread(spare: float = 1) -> float:
    """The pause after a broken poll, because all clients of a replica lose it at the same moment."""
    return random.uniform(0, min(1, spare))


def backoff(failures: int, first: float = _FIRST_PAUSE_SECONDS, limit: float = 2) -> float:
    """The pause after so many failures in a row. It is random, so that clients do not return all at once."""
    return random.uniform(0.5, 1) * min(limit, first * 2.0 ** min(failures - 1, 10))

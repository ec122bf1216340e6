"""The cell, as the rest of the client sees it."""

from __future__ import annotations

import os
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, nullcontext
from queue import Empty, SimpleQueue
from typing import Any
from urllib.parse import quote

from ._call import Call, Timing
from ._errors import Error, OutcomeUnknown, SessionExpired, Unavailable
from ._replicas import Replicas, Response

# More requests wait for their turn, so that load causes no handshakes.
_MOST_AT_ONCE = 32


def path_of(route: str, name: str) -> str:
    if not name.startswith("/ls/"):
        raise ValueError(f"'{name}' is not a name in a cell; write it as /ls/local/...")
    return f"/v1/{route}{quote(name)}"


class Turns:
    """Limits the requests that are under way. A child process has turns of its own."""

    def __init__(self) -> None:
        self._by_process: dict[int, SimpleQueue[None]] = {}

    @contextmanager
    def one(self, timeout: float) -> Iterator[None]:
        if (free := self._by_process.get(os.getpid())) is None:
            free = SimpleQueue()
            for _ in range(_MOST_AT_ONCE):
                free.put(None)
            free = self._by_process.setdefault(os.getpid(), free)
        try:
            free.get(timeout=timeout)
        except Empty:
            raise Unavailable(
                "unavailable", f"{_MOST_AT_ONCE} earlier calls have taken all the time of this one"
            ) from None
        try:
            yield
        finally:
            free.put(None)


class Cell:
    def __init__(self, replicas: Replicas, timeout: float) -> None:
        self.replicas = replicas
        # Python cannot wait for longer.
        self.timeout = min(timeout, threading.TIMEOUT_MAX / 2)
        self._turns = Turns()

    def is_temporary(self, error: Error) -> bool:
        """Whether a program that can wait should try again."""
        if error.code == "unauthenticated":
            return self.replicas.was_accepted
        waits = ("quota-exceeded", "storage-full")
        return isinstance(error, (Unavailable, OutcomeUnknown, SessionExpired)) or error.code in waits

    def request(
        self,
        method: str,
        path: str,
        body: Any = None,
        headers: Mapping[str, str] | None = None,
        timing: Timing | None = None,
        is_over: Callable[[], bool] | None = None,
    ) -> Response:
        """Sends a request with retries. It makes no further attempt once `is_over` says so."""
        timing = timing or Timing(self.timeout)
        call = Call(self.replicas, method, path, body, headers, timing)
        with nullcontext() if timing.wait or timing.is_keep_alive else self._turns.one(timing.timeout):
            return call.run(is_over)

    def close(self) -> None:
        for each in self.replicas.all:
            each.close()

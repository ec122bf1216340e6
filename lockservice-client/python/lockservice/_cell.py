"""The cell, as the rest of the client sees it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any
from urllib.parse import quote

from ._call import Call, Timing
from ._errors import Error, OutcomeUnknown, SessionExpired, Unavailable
from ._replicas import Replicas, Response


def path_of(route: str, name: str) -> str:
    if not name.startswith("/ls/"):
        raise ValueError(f"'{name}' is not a name in a cell; write it as /ls/local/...")
    return f"/v1/{route}{quote(name)}"


class Cell:
    def __init__(self, replicas: Replicas, timeout: float) -> None:
        self.replicas = replicas
        self.timeout = timeout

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
        return Call(self.replicas, method, path, body, headers, timing or Timing(self.timeout)).run(is_over)

    def close(self) -> None:
        for each in self.replicas.all:
            each.close()

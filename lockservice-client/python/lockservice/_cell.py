"""The cell, as the rest of the client sees it."""

from __future__ import annotations

import queue
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, nullcontext, suppress
from typing import Any, NoReturn
from urllib.parse import quote

from ._address_check import AddressCheck
from ._call import Call, Timing
from ._clock import POLL_INTERVAL_SECONDS, Stopwatch
from ._errors import Closed, Error, OutcomeUnknown, Unavailable
from ._process import PerProcess
from ._replicas import Replicas, Response

# More requests wait for their turn, so that load causes no handshakes.
_MAX_AT_ONCE = 32

# How long a caller who has no time left still waits for an answer, on a quick line.
BRIEF_SECONDS = 1.8

_TEMPORARY = {
    "unavailable",
    "outcome-unknown",
    "session-expired",
    "lock-lost",
    "sequencer-invalid",
    "quota-exceeded",
    "storage-full",
}


def path_of(route: str, name: str) -> str:
    if not name.startswith("/ls/"):
        raise ValueError(f"'{name}' is not a name in a cell; write it as /ls/local/...")
    return f"/v1/{route}{quote(name)}"


class Turns:
    """Limits the requests that are under way. A child process has turns of its own."""

    def __init__(self) -> None:
        self._free = PerProcess(self._fill)

    @staticmethod
    def _fill() -> queue.SimpleQueue[None]:
        free: queue.SimpleQueue[None] = queue.SimpleQueue()
        for _ in range(_MAX_AT_ONCE):
            free.put(None)
        return free

    @contextmanager
    def one(self, timeout: float, is_over: Callable[[], bool] | None = None) -> Iterator[None]:
        free, started = self._free.get(), Stopwatch()
        while True:
            with suppress(queue.Empty):
                free.get(timeout=min(timeout, POLL_INTERVAL_SECONDS) if is_over else timeout)
                break
            if not is_over or is_over() or started.elapsed() >= timeout:
                raise Unavailable("unavailable", f"{_MAX_AT_ONCE} earlier calls used up the timeout of this call")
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
        self._address_check = AddressCheck(replicas)
        # A close first ends all calls but the releases, and then those too.
        self.refuses_calls = False
        self.is_stopped = False
        self.on_reached: Callable[[], None] = lambda: None

    def __reduce__(self) -> NoReturn:
        """A client, and each of its locks, sessions and registrations, refers to this object."""
        raise TypeError(
            "a lockservice.Client cannot be pickled or passed to a new process, and neither can its locks, sessions "
            "and registrations; create a Client in that process, or at module level. To share a lock, pass its token "
            "or sequencer"
        )

    def is_temporary(self, error: BaseException | None) -> bool:
        """Whether a program that can wait should try again, after this error or one of its causes."""
        seen = set()
        while error is not None and id(error) not in seen:
            seen.add(id(error))
            code = error.code if isinstance(error, Error) else ""
            if code in _TEMPORARY or (code == "unauthenticated" and self.replicas.was_accepted):
                return True
            # A TaskGroup raises a group. Python 3.9 lacks its class.
            if type(error).__name__ == "ExceptionGroup":
                return all(map(self.is_temporary, getattr(error, "exceptions", [None])))
            error = error.__cause__
        return False

    def is_overdue(self, late: float) -> bool:
        """Whether a wait gives up, so long after its limit. A cell that makes progress is only busy or far away."""
        return min(late, self.replicas.last_progress.elapsed()) >= self.patience()

    def patience(self) -> float:
        """How long a caller with no time left waits. In a busy cell, some answers take much longer than the last."""
        return max(BRIEF_SECONDS, 10 * self.replicas.round_trip)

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

        def is_closed() -> bool:
            return self.is_stopped if timing.is_release else self.refuses_calls

        def has_ended() -> bool:
            return is_closed() or bool(is_over and is_over())

        try:
            if self._address_check.is_due and method not in ("GET", "HEAD"):
                self._check_addresses(headers or {}, timing, has_ended)
            if not is_closed():
                call = Call(self.replicas, method, path, body, headers, timing, has_ended)
                needs_no_turn = timing.wait or timing.is_keep_alive or timing.at
                with nullcontext() if needs_no_turn else self._turns.one(timing.timeout, is_over):
                    response = call.run()
                self.on_reached()
                return response
        except Error as error:
            if self.replicas.was_accepted:
                self.on_reached()
            if not (isinstance(error, Unavailable) and is_closed()):
                raise
        raise Closed("closed", "this client is closed")

    def _check_addresses(self, headers: Mapping[str, str], timing: Timing, is_over: Callable[[], bool]) -> None:
        """Raises the error of a write that must not be sent."""
        try:
            brief = Timing(timing.timeout, patience=timing.patience)
            members = self.request("GET", "/v1/cell/replicas", None, None, brief, is_over).json()["replicas"]
        except Unavailable as error:
            for key in (value for name, value in headers.items() if name.title() == "Idempotency-Key"):
                detail = f"the earlier write with this key may have been executed; {error.detail}"
                raise OutcomeUnknown("outcome-unknown", detail, {"key": key}) from error
            raise
        except Error as error:
            if error.code in ("closed", "unauthenticated"):
                raise
            # An older cell has no list.
            members = []
        # The wait for an unreachable address is no silence of the cell.
        self.replicas.last_progress = Stopwatch()
        self._address_check.run(members, is_over)
        self.replicas.last_progress = Stopwatch()

    def stop(self) -> None:
        self.is_stopped = True
        for each in self.replicas.members.usable():
            each.close()

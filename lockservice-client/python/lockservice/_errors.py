"""What a call can raise."""

from __future__ import annotations

from typing import Any


class Error(Exception):
    """A call has failed. `code` is the cell's problem code or one of the client, and `problem` has all fields."""

    def __init__(self, code: str, detail: str, problem: dict[str, Any] | None = None) -> None:
        super().__init__(code, detail, problem)
        self.code = code
        self.detail = detail
        self.problem = problem or {}

    def __str__(self) -> str:
        return f"{self.detail} ({self.code})"


class Unavailable(Error):
    """The cell did not answer in time, and the call has had no effect."""


class OutcomeUnknown(Error):
    """A write may have been executed. To find out, repeat it within a few minutes with this `key`."""

    @property
    def key(self) -> str:
        return str(self.problem["key"])


class LockHeld(Error):
    """Somebody else holds the lock, or its lock-delay still runs."""


class LockLost(Error):
    """A block has lost its lock, and its work never noticed. Others may have held the lock meanwhile."""


class NotFound(Error):
    """No file or directory has this name."""


class VersionMismatch(Error):
    """The file is not in the version that the write asked for."""


class SessionExpired(Error):
    """The session has ended."""


class Closed(Error):
    """This program has closed what the call needs."""


_BY_CODE = {
    "lock-held": LockHeld,
    "lock-delayed": LockHeld,
    "no-such-node": NotFound,
    "generation-mismatch": VersionMismatch,
    "session-expired": SessionExpired,
}


def advise(error: Error, advice: str) -> None:
    """Replaces the cell's advice, which follows the last semicolon and is for users of HTTP."""
    error.detail = f"{error.detail.rsplit('; ', 1)[0]}; {advice}"
    error.args = (error.code, error.detail, error.problem)


def without_effect(error: Error, what: str) -> Error:
    """For a write whose session is closed after a failure, which undoes the write."""
    last = error.__cause__ or error
    if isinstance(last, Error) and last.code == "unauthenticated":
        return refusal(last.problem)
    return Unavailable("unavailable", f"{what}: {last}")


def refusal(problem: dict[str, Any]) -> Error:
    """The error for a problem that the cell has sent."""
    return _BY_CODE.get(problem["code"], Error)(problem["code"], problem.get("detail", ""), problem)

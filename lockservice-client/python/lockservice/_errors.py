"""The exceptions that a call can raise."""

from __future__ import annotations

from typing import Any


class Error(Exception):
    """A call failed. `code` is a problem code of the cell or the client, and `problem` contains all fields."""

    def __init__(self, code: str, detail: str, problem: dict[str, Any] | None = None) -> None:
        super().__init__(code, detail, problem)
        self.code = code
        self.detail = detail
        self.problem = problem or {}

    def __str__(self) -> str:
        return f"{self.detail} ({self.code})"


class Unavailable(Error):
    """The cell did not respond in time, and the call had no effect."""


class OutcomeUnknown(Error):
    """A write may have been executed. To find out, retry it within a few minutes with this `key`."""

    @property
    def key(self) -> str:
        return str(self.problem["key"])


class LockHeld(Error):
    """Another holder has the lock, or its lock-delay has not expired."""


class LockLost(Error):
    """A critical section has lost its lock, so others may have held it, or a stop request may have cut it short."""


class NotFound(Error):
    """No file or directory has this name."""


class VersionMismatch(Error):
    """The file's version is not the one that the write required."""


class SessionExpired(Error):
    """The session has expired or was closed."""


class Closed(Error):
    """The application has closed a resource that the call needs."""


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


def advise_upgrade(error: Error, purpose: str) -> None:
    """Explains the response of a replica that does not have the requested route."""
    if error.code == "not-found":
        advise(error, f"the cell may be too old to {purpose}, so upgrade all its replicas")


def without_effect(error: Error, what: str) -> Error:
    """For a write whose session is closed after a failure, which undoes the write."""
    last = error.__cause__ or error
    if isinstance(last, Error) and last.code == "unauthenticated":
        return refusal(last.problem)
    return Unavailable("unavailable", f"{what}: {last}")


def refusal(problem: dict[str, Any]) -> Error:
    """The error for a problem that the cell has sent."""
    return _BY_CODE.get(problem["code"], Error)(problem["code"], problem.get("detail", ""), problem)

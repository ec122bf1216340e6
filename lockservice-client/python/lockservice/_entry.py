"""The entry of an instance in the cell."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any
from urllib.parse import quote

from ._cell import BRIEF_SECONDS
from ._errors import Error, NotFound, OutcomeUnknown, SessionExpired, Unavailable
from ._session import Session, Sessions

# The fields `status` and `reason`. An instance that is up has neither.
Status = dict[str, str]

_LONGEST_REASON = 256


def instance_path(service: str, instance: str) -> str:
    return f"/v1/services/{quote(service, safe='')}/{quote(instance, safe='')}"


def fitted(reason: object) -> str:
    """Shortens any text to a reason that the cell accepts."""
    return str(reason)[:_LONGEST_REASON].encode(errors="replace").decode()


def status_of(status: str, reason: str) -> Status:
    """Makes any reason fit. If the cell refused the report of a failure, the instance would keep getting traffic."""
    return {"status": status, "reason": fitted(reason)}


class Entry:
    """Sends one request at a time, so that an old status cannot overwrite a newer one. Only `close` is thread-safe."""

    def __init__(
        self, sessions: Sessions, service: str, instance: str, fields: dict[str, Any], is_over: Callable[[], bool]
    ) -> None:
        self._sessions, self._is_over = sessions, is_over
        # With the same session name, a restarted program may replace its entry at once.
        self._name = f"{service}/{instance}"
        self._path = instance_path(service, instance)
        # Bad input must fail here, and not in the background.
        self._fields: dict[str, Any] = json.loads(json.dumps(fields))
        self.wanted: Status = {name: self._fields.pop(name) for name in ("status", "reason") if name in fields}
        self.has_started = False
        self._session: Session | None = None
        self._stored: Status | None = None
        self._is_replaced = False
        # The status and the key of a request whose outcome is unknown.
        self._unknown: tuple[Status, str] | None = None

    def __str__(self) -> str:
        return self._name

    def is_lost(self) -> bool:
        return self._session is None or self._session._is_over

    def send(self) -> None:
        """Returns when the cell has the wanted status, as far as the client knows."""
        if self._session is None or self._session._is_over:
            # The old session may still own the entry. Once it has ended, its requests can no longer take effect.
            self.close(BRIEF_SECONDS)
            self._stored = self._unknown = None
            self._session = self._sessions.open(self._name, self._is_over)
        if self._unknown:
            self._put(self._session, *self._unknown)
        if self._stored == self.wanted or self._is_replaced:
            self._check_owner(self._session)
        if self._stored != self.wanted:
            self._put(self._session, self.wanted, None)

    def _check_owner(self, session: Session) -> None:
        """No event tells that a twin has replaced the entry, or has then taken it along."""
        cell, path = self._sessions.cell, self._path.replace("/v1/", "/v1/nodes/ls/local/", 1)
        try:
            owner = cell.request("GET", path, None, None, None, self._is_over).json().get("owner")
        except NotFound:
            self._stored = None
            return
        except Error as error:
            if self._stored != self.wanted and cell.is_temporary(error):
                raise
            return
        if owner != session.id:
            raise self._replaced()

    def _replaced(self) -> Error:
        """From now on, the client only reads the entry until it is missing."""
        self._stored, self._is_replaced = None, True
        return Error("node-exists", f"another process has replaced {self}; give each process its own id")

    def _put(self, session: Session, status: Status, key: str | None) -> None:
        headers = {"Lockservice-Session": session.id, **({"Idempotency-Key": key} if key else {})}
        if self.has_started:
            # Only a new process may replace an entry, so that an old one never takes it back from its successor.
            headers["Lockservice-Replace"] = "false"
        try:
            self._sessions.cell.request("PUT", self._path, {**self._fields, **status}, headers, None, self._is_over)
        except OutcomeUnknown as error:
            self._unknown = (status, error.key)
            raise
        except Error as error:
            if not isinstance(error, Unavailable):
                self._unknown = None
            if isinstance(error, SessionExpired):
                session._end()
            if error.code == "node-exists" and self.has_started:
                raise self._replaced() from error
            raise
        self._stored, self._unknown, self.has_started, self._is_replaced = status, None, True, False

    def close(self, timeout: float) -> None:
        if session := self._session:
            session._close(timeout)

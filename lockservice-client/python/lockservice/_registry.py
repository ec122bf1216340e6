"""Instances of services."""

from __future__ import annotations

import threading
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote

from ._clock import backoff, pause
from ._errors import Error, NotFound
from ._replicas import log
from ._session import Session, Sessions

_CHECK_SECONDS = 10


@dataclass(frozen=True)
class Instance:
    """A program that offers a service. `weight` is its share of the load."""

    id: str
    address: str
    port: int
    tags: list[str]
    metadata: dict[str, str]
    weight: int


class Registration:
    """An instance that a thread registers again whenever it is gone."""

    def __init__(self, sessions: Sessions, service: str, instance: str, fields: dict[str, Any]) -> None:
        self._sessions = sessions
        # With the same session name, a restarted program may replace its entry at once.
        self._name = f"{service}/{instance}"
        self._path = f"/v1/services/{quote(service, safe='')}/{quote(instance, safe='')}"
        self._fields = fields
        self._is_closed = False
        self._session = self._register()
        threading.Thread(target=self._keep, name="lockservice-registration", daemon=True).start()

    def _register(self) -> Session:
        session = self._sessions.open(self._name)
        try:
            session.request("PUT", self._path, self._fields)
        except BaseException:
            session._close(0)
            raise
        return session

    def _keep(self) -> None:
        failures = 0
        while True:
            if not self._session.wait_lost(min(self._sessions.lease, _CHECK_SECONDS)) and not self._is_missing():
                continue
            self._session._close(0)
            if pause(backoff(failures), self._sessions.is_closing) or self._is_closed:
                return
            try:
                self._session, failures = self._register(), 0
            except Error as error:
                log.warning("%s is not registered again yet: %s", self._name, error)
                failures += 1
            if self._is_closed:
                self._session.close()

    def _is_missing(self) -> bool:
        """No event tells that a twin has replaced the entry, and has then taken it along."""
        try:
            self._sessions.cell.request("GET", self._path.replace("/v1/", "/v1/nodes/ls/local/", 1))
        except Error as error:
            return isinstance(error, NotFound)
        return False

    def close(self) -> None:
        """Deregisters the instance."""
        self._is_closed = True
        self._session.close()

    def __enter__(self) -> Registration:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

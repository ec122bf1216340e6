"""Requests that outlast the failure of a replica, and run only once."""

from __future__ import annotations

import http.client
import json
import logging
import os
import ssl
import time
from collections.abc import Mapping
from dataclasses import dataclass
from email.message import Message
from typing import Any
from urllib.parse import quote

from ._clock import Stopwatch, backoff
from ._connections import Connections, NotSent
from ._errors import Error, OutcomeUnknown, SessionExpired, Unavailable, refusal
from ._own_cell import OwnCell
from ._settings import Address, Identity

log = logging.getLogger("lockservice")

ATTEMPT_SECONDS = 3.0

# The cell remembers an idempotency key for ten minutes.
_REPEATABLE_SECONDS = 540

# These refusals concern only one attempt. An earlier one without a reply may still have been executed.
_STATUSES_OF_ONE_ATTEMPT = {401, 410, 413, 429, 507}
_CODES_OF_ONE_ATTEMPT = ("not-found", "cannot-roll-back", "change-in-progress", "quorum-at-risk", "replica-")


@dataclass(frozen=True)
class Response:
    """A reply of the cell."""

    status: int
    headers: Message
    body: bytes

    def json(self) -> Any:
        return json.loads(self.body)


def path_of(route: str, name: str) -> str:
    if not name.startswith("/ls/"):
        raise ValueError(f"'{name}' is not a name in a cell; write it as /ls/local/...")
    return f"/v1/{route}{quote(name)}"


class Cell:
    """The replicas. A request begins at the one that has answered last."""

    def __init__(self, addresses: list[Address], identity: Identity, timeout: float, cell_id: str) -> None:
        self.timeout = timeout
        self._replicas = [Connections(each, identity) for each in addresses]
        self._identity = identity
        self._own = OwnCell(addresses, cell_id)
        self._current = 0
        self._was_accepted = False

    def is_temporary(self, error: Error) -> bool:
        """Whether a program that can wait should try again."""
        if error.code == "unauthenticated":
            return self._was_accepted
        waits = ("quota-exceeded", "storage-full")
        return isinstance(error, (Unavailable, OutcomeUnknown, SessionExpired)) or error.code in waits

    def request(
        self,
        method: str,
        path: str,
        body: Any = None,
        headers: Mapping[str, str] | None = None,
        *,
        wait: float = 0,
        timeout: float | None = None,
        once: bool = False,
    ) -> Response:
        """`wait` is how long the cell may hold the request. With `once` it has one attempt and no idempotency key."""
        started = Stopwatch()
        timeout = self.timeout if timeout is None else timeout
        sent = {name.title(): value for name, value in (headers or {}).items()}
        if body is not None and not isinstance(body, bytes):
            body = json.dumps(body).encode()
            sent["Content-Type"] = "application/json"
        is_write = method not in ("GET", "HEAD") and not once
        may_be_done = is_write and "Idempotency-Key" in sent
        if is_write:
            sent.setdefault("Idempotency-Key", os.urandom(16).hex())
        deadline = min(timeout + wait, _REPEATABLE_SECONDS)
        # A replica that hangs must leave time for another one.
        attempt = min(ATTEMPT_SECONDS, timeout if once or len(self._replicas) == 1 else timeout / 2)
        index, failures = self._current, 0
        while True:
            replica = self._replicas[index]
            pause, is_rejected = 0.0, False
            try:
                limit = max(0.001, min(attempt + wait, deadline - started.elapsed()))
                response = self._send(replica, method, path, body, sent, limit, min(attempt, limit))
                if response.status < 400:
                    self._current, self._was_accepted = index, True
                    return response
                last: Exception = refusal(response.json())
            except (OSError, http.client.HTTPException) as error:
                last = error
                may_be_done |= is_write and not isinstance(error, NotSent)
                is_rejected = isinstance(error.__cause__, ssl.SSLCertVerificationError)
            if isinstance(last, Error):
                if response.status == 401:
                    is_rejected = True
                    may_be_done |= is_write and "Lockservice-Outcome" in response.headers
                elif last.code in ("overloaded", "rate-limited"):
                    pause = float(response.headers.get("Retry-After", "0"))
                elif response.status >= 500 and response.status != 507:
                    may_be_done |= is_write
                elif may_be_done and (
                    response.status in _STATUSES_OF_ONE_ATTEMPT or last.code.startswith(_CODES_OF_ONE_ATTEMPT)
                ):
                    break
                else:
                    self._current, self._was_accepted = index, True
                    raise last
            log.debug("%s %s failed at %s: %s", method, path, replica.address, last)
            self._own.missed(replica.address)
            failures += 1
            following = (index + 1) % len(self._replicas)
            if self._current == index:
                self._current = following
            index = following
            if failures >= len(self._replicas):
                # Credentials that have worked may be renewed in a moment. Others are wrong.
                if is_rejected and not self._was_accepted:
                    break
                pause = max(pause, self._own.pause(backoff(failures - len(self._replicas))))
            if once or started.elapsed() >= deadline - 0.05:
                break
            time.sleep(min(pause, max(0, deadline - started.elapsed()) / 2))
            if started.elapsed() >= deadline:
                break
        tried = f"the last attempt, at {replica.address}, ended with: {last}"
        if may_be_done:
            key = {"key": sent["Idempotency-Key"]}
            raise OutcomeUnknown("outcome-unknown", f"the write may have been executed; {tried}", key) from last
        if isinstance(last, Error) and last.code == "unauthenticated":
            raise last
        raise Unavailable("unavailable", f"the cell does not serve this call; {tried}") from last

    def _send(
        self,
        replica: Connections,
        method: str,
        path: str,
        body: bytes | None,
        headers: dict[str, str],
        limit: float,
        attempt: float,
    ) -> Response:
        # A replica without a leader must say so before the attempt times out.
        headers = {"Lockservice-Timeout-Ms": str(max(1, int(attempt * 750))), **headers}
        if cell_id := self._own.id:
            headers.setdefault("Lockservice-Cell-Id", cell_id)
        if token := self._identity.token():
            headers["Authorization"] = f"Bearer {token}"
        response = Response(*replica.exchange(method, path, body, headers, limit))
        if not _is_of_a_replica(response):
            raise OSError(f"status {response.status} came from something else than a replica; check http or https")
        named = response.headers.get("Lockservice-Cell-Id", "")
        refuses_id = response.status == 421 and response.json()["code"] == "wrong-cell-id"
        if not self._own.accepts(replica.address, named, response.status, refuses_id):
            # An attempt from before the client knew an id has run there.
            raise NotSent(refusal(response.json())) if refuses_id else OSError(f"the other cell {named} has answered")
        return response

    def close(self) -> None:
        for each in self._replicas:
            each.close()


def _is_of_a_replica(response: Response) -> bool:
    """A proxy may answer by itself, replace the body of an error, or pass on half of a reply."""
    if "Lockservice-Replica" not in response.headers:
        return False
    try:
        if response.status >= 400:
            return isinstance(response.json()["code"], str)
        if response.body and response.headers.get_content_type() == "application/json":
            response.json()
    except (ValueError, KeyError, TypeError):
        return False
    return True

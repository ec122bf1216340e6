"""Single attempts, and what they show about the replicas."""

from __future__ import annotations

import json
import logging
from collections.abc import Generator
from dataclasses import dataclass
from email.message import Message
from typing import Any

from ._clock import Stopwatch
from ._connections import Attempt, Connections, NotSent
from ._errors import refusal
from ._own_cell import OwnCell
from ._settings import Address, Identity

log = logging.getLogger("lockservice")


@dataclass(frozen=True)
class Response:
    """A reply of the cell."""

    status: int
    headers: Message
    body: bytes

    def json(self) -> Any:
        return json.loads(self.body)


class Replicas:
    """What all calls of a client share."""

    def __init__(self, addresses: list[Address], identity: Identity, cell_id: str) -> None:
        self.all = [Connections(each, identity) for each in addresses]
        self.own = OwnCell(addresses, cell_id)
        # Where a call begins, and how many seconds the last answer took.
        self.current = 0
        self.round_trip = 0.0
        self.was_accepted = False
        self._identity = identity

    def send(
        self,
        index: int,
        attempt: Attempt,
        method: str,
        path: str,
        body: bytes | None,
        given: dict[str, str],
    ) -> Generator[None, None, Response]:
        replica, headers = self.all[index], dict(given)
        if cell_id := self.own.id:
            headers.setdefault("Lockservice-Cell-Id", cell_id)
        if token := self._identity.token():
            headers["Authorization"] = f"Bearer {token}"
        response = Response(*(yield from replica.exchange(attempt, method, path, body, headers)))
        if not _is_of_a_replica(response):
            raise OSError(f"status {response.status} came from something else than a replica; check http or https")
        replica.silence = Stopwatch()
        named = response.headers.get("Lockservice-Cell-Id", "")
        refuses_id = response.status == 421 and response.json()["code"] == "wrong-cell-id"
        if not self.own.accepts(replica.address, named, response.status, refuses_id):
            # An attempt from before the client knew an id has run there.
            raise NotSent(refusal(response.json())) if refuses_id else OSError(f"the other cell {named} has answered")
        return response

    def served(self, index: int, call_seconds: float) -> None:
        """The client stays with a replica that answers other calls, because a move costs connections."""
        self.was_accepted = True
        if self.all[self.current].silence.elapsed() >= call_seconds:
            self.current = index

    def failed(self, index: int) -> None:
        self.own.missed(self.all[index].address)
        if self.current == index:
            self.current = (index + 1) % len(self.all)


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

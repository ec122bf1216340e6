"""Single attempts, and what they show about the replicas."""

from __future__ import annotations

import json
import logging
import time
from collections.abc import Callable
from dataclasses import dataclass
from email.message import Message
from typing import Any

from ._attempt import Attempt, NotSent, Reply, Request
from ._channel import Channel
from ._clock import Stopwatch, backoff
from ._detector import FailureDetector
from ._errors import refusal
from ._members import Members
from ._own_cell import OwnCell
from ._replica import Replica
from ._settings import Address, Identity

log = logging.getLogger("lockservice")

_FIRST_OVERLOAD_PAUSE_SECONDS = 1
_MAX_OVERLOAD_PAUSE_SECONDS = 5

# Says whether the call of an attempt at a replica follows the client to another connection.
Follows = Callable[[Attempt, Replica], bool]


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

    def __init__(
        self, addresses: list[Address], identity: Identity, cell_id: str, channel: bool, timeout: float
    ) -> None:
        self.own = OwnCell(addresses, cell_id)
        # Runs on the loop when a replica asks the client to leave a channel.
        self.on_drain: Callable[[Replica, Channel], None] = lambda *_: None

        def replica_at(address: Address) -> Replica:
            return Replica(address, identity, channel, timeout, lambda at, old: self.on_drain(at, old))

        self.members = Members(addresses, identity, self.own, replica_at)
        self.detector = FailureDetector()
        # Where a call begins.
        self.current = self.members.usable()[0]
        # Each call in progress has a function here, which `leave` calls.
        self.running: set[Callable[[Replica, Follows], None]] = set()
        # The calls for which the cell was too busy since it last served one.
        self._rejections = 0
        # The number of outage pauses since the cell's last final response, and when the latest pause ends.
        self._outage_pauses, self._outage_pause_end = 0, 0.0
        # The last answer to any call but a keep-alive, and the last that needed a leader.
        self.last_call = self.last_progress = Stopwatch()
        self.was_accepted = False
        self._identity = identity

    @property
    def round_trip(self) -> float:
        return self.detector.round_trip

    def prepare(self, method: str, path: str, body: bytes | None, headers: dict[str, str]) -> Request:
        """Adds the cell's id and the token, as they are now."""
        named = {"Lockservice-Cell-Id": self.own.id} if self.own.id else {}
        return Request(method, path, body, {**named, **headers}, self._identity.token())

    def accept(self, replica: Replica, reply: Reply) -> Response | OSError:
        """The answer of a proxy or of another cell is like none."""
        response = Response(*reply)
        if not _is_of_a_replica(response):
            advice = (
                "check that the proxy reaches the cell"
                if response.status >= 500
                else "check the scheme (http or https)"
            )
            return OSError(f"status {response.status} did not come from a replica; {advice}")
        named = response.headers.get("Lockservice-Cell-Id", "")
        refuses_id = response.status == 421 and response.json()["code"] == "wrong-cell-id"
        if not self.own.accepts(replica.address, named, response.status, refuses_id):
            # An attempt from before the client knew an id has run there.
            return (
                NotSent(refusal(response.json()))
                if refuses_id
                else OSError(f"the other cell {named} responded instead")
            )
        return response

    def in_order(self) -> list[Replica]:
        """The order in which a call asks. Addresses that the cell does not list may be gone, so they come last."""
        usable, current = self.members.usable(), self.current
        first = usable.index(current) if current in usable else 0
        turned = usable[first:] + usable[:first]
        return sorted(turned, key=lambda each: each is not current and each.address not in self.members.listed)

    def served(self, replica: Replica, attempt: Attempt) -> None:
        """Takes note of a final response. Even an overloaded cell serves keep-alives."""
        self.was_accepted, self._outage_pauses = True, 0
        if not attempt.is_keep_alive:
            self.last_call, self._rejections = Stopwatch(), 0
        # The channel carries most calls, so no further HTTP request may come to do this.
        for each in self.members.usable():
            each.connections.close_expired()
        if left := self.detector.responded(attempt, replica):
            self.leave(replica, lambda each, at: at in left and not (at is replica and each.shares_connection(attempt)))

    def leave(self, successor: Replica, follows: Follows) -> None:
        """Leaves the replica in use for `successor`, which has just responded, so its connection is open.

        New calls go there. A waiting call is sent there too, with its idempotency key, if `follows` says so.
        """
        self.current = successor
        for follow in self.running.copy():
            follow(successor, follows)

    def probe(self, late: Attempt, replica: Replica, has_failed: bool) -> Replica | None:
        return self.detector.probe(late, replica, has_failed, self.in_order(), self.members.listed)

    def is_overtaken_at_proxy(self, attempt: Attempt, at: Replica) -> bool:
        """Whether a later request was served by a proxy that may have chosen another replica for it."""
        return attempt.is_by_http and at.address not in self.members.listed and attempt.sent_at < at.served_sent_at

    def outage_pause(self, failures: int) -> float:
        """All calls that have failed at every replica share one pause, so their retries share one connection.

        The call's own `failures` count too, because it must back off even if the cell serves other calls.
        """
        now = time.monotonic()
        if not self._outage_pauses or self._outage_pause_end <= now:
            self._outage_pauses = max(self._outage_pauses + 1, failures)
            self._outage_pause_end = now + backoff(self._outage_pauses)
        return self._outage_pause_end - now

    def overload_pause(self) -> float:
        """Doubles with each rejection in a row of any call."""
        earlier, self._rejections = self._rejections, self._rejections + 1
        return backoff(earlier, _FIRST_OVERLOAD_PAUSE_SECONDS, _MAX_OVERLOAD_PAUSE_SECONDS) if earlier else 0

    def failed(self, replica: Replica) -> None:
        self.own.missed(replica.address)
        if self.current is replica:
            self.current = next((each for each in self.in_order() if each is not replica), replica)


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

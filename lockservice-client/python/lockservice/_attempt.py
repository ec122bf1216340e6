"""What a call and the threads that carry its attempts tell each other."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from email.message import Message
from typing import NamedTuple, Union

from ._clock import Stopwatch

# A connection without requests is closed after this time.
IDLE_SECONDS = 30


class NotSent(OSError):
    """There was no connection to the own cell, so it cannot have got the request."""


class Request(NamedTuple):
    method: str
    path: str
    body: bytes | None
    headers: dict[str, str]
    token: str | None = None


class Reply(NamedTuple):
    status: int
    headers: Message
    body: bytes

    def is_final(self) -> bool:
        """Whether a replica has sent a response that a retry would not change."""
        has_final_status = (self.status < 500 and self.status not in (401, 421, 429)) or self.status == 507
        return (has_final_status or b'"quota-exceeded"' in self.body) and "Lockservice-Replica" in self.headers


# None says that the request has not run, and that plain HTTP must carry it.
Outcome = Union[Reply, Exception, None]


@dataclass(eq=False)
class Attempt:
    request: Request
    limit: float
    is_call_over: Callable[[], bool]
    on_end: Callable[[Attempt, Outcome], None] = lambda *_: None
    # How long the cell may keep it, and how long it may take even on a quick line.
    wait: float = 0
    hold: float = 0
    # The attempt timeout, which begins when the response is due.
    timeout: float = 0
    is_keep_alive: bool = False
    is_write: bool = False
    # Over HTTP, how long the caller's thread can wait for the reply to begin, and then for each of its parts.
    brief: float = 0
    stall: float = 0
    # A probe waits for a connection that is being opened, even if an older connection exists.
    is_probe: bool = False
    sent_at: float = field(default_factory=time.monotonic)
    started: Stopwatch = field(default_factory=Stopwatch)
    is_sent: bool = False
    is_wanted: bool = True
    is_timed_out: bool = False
    # The code of the replica's refusal.
    code: str = ""
    # The one that carries it, if any.
    channel: object = None
    # Whether the replica of that channel shuts down.
    is_draining: Callable[[], bool] = lambda: False
    # Wakes the thread that waits for its response.
    on_abandon: Callable[[], None] = lambda: None
    # The time since the last part of its reply, or of a long reply before it on the channel.
    since_progress: Callable[[], float] = lambda: math.inf

    def left(self) -> float:
        return max(0.001, self.limit - self.started.elapsed())

    @property
    def priority(self) -> int:
        """Which call the detector prefers as its probe. A write may be waiting for a disk."""
        return 2 if self.is_keep_alive else int(not self.is_write)

    @property
    def is_stale(self) -> bool:
        """Even a replica that is cut off from its cell responds to a stale read."""
        return "consistency=stale" in self.request.path

    @property
    def is_by_http(self) -> bool:
        return self.is_sent and not self.channel

    def delay(self) -> float:
        """The time since the response was due, or since its last part. A keep-alive must not wait behind a long one."""
        return min(self.started.elapsed() - self.hold, math.inf if self.is_keep_alive else self.since_progress())

    def shares_connection(self, other: Attempt) -> bool:
        """For attempts at one address: whether this one went on the channel of the other, or after it."""
        return self.sent_at >= other.sent_at or (self.channel is not None and self.channel is other.channel)

    def may_send(self) -> bool:
        """A call first withdraws its attempts, and then looks which were sent. So this order leaves no gap."""
        self.is_sent = True
        return self.is_wanted and not self.is_call_over()

    def abandon(self) -> None:
        """Lets the attempt time out now. Any thread may call this."""
        self.is_wanted, self.limit = False, 0
        self.on_abandon()

    def end(self, outcome: Outcome) -> None:
        self.on_end(self, outcome)

"""The connections to one address. That may be a proxy with several replicas behind it."""

from __future__ import annotations

import math
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from ._attempt import Attempt
from ._channel import Channel, suits_channel
from ._channels import Channels
from ._clock import Stopwatch
from ._connections import Connections
from ._dialer import Dialer
from ._process import PerProcess
from ._settings import Address, Identity


class Replica:
    def __init__(
        self,
        address: Address,
        identity: Identity,
        uses_channel: bool,
        timeout: float,
        on_drain: Callable[[Replica, Channel], None],
    ) -> None:
        self.address = address
        self.dialer = Dialer(address, identity)
        self.connections = Connections(self.dialer)
        # The time since it has served a call other than a stale read, and when that attempt was sent.
        self.silence: Callable[[], float] = lambda: math.inf
        self.served_sent_at = -math.inf
        self._uses_channel = uses_channel
        self._channels = PerProcess(partial(Channels, self.dialer, timeout, partial(on_drain, self)))

    def send_on_channel(self, attempt: Attempt) -> bool:
        """Returns False if plain HTTP must carry it."""
        if self._uses_channel:
            with suppress(RuntimeError, OSError):
                self._channels.get()
        channels = self._channels.existing()
        if not channels or channels.needs_http or not suits_channel(attempt.request):
            return False
        channels.loop.post(partial(channels.send, attempt))
        return True

    def has_channel(self) -> bool:
        channels = self._channels.existing()
        return bool(channels and not channels.needs_http)

    def is_connecting(self, attempt: Attempt) -> bool:
        """Whether a new connection has not opened yet, even if this attempt was sent on an older connection."""
        channels = self._channels.existing()
        return not attempt.is_sent or bool(channels and channels.is_opening)

    def latest_channel(self) -> Channel | None:
        channels = self._channels.existing()
        return channels.current if channels else None

    def leave_queue(self) -> None:
        if channels := self._channels.existing():
            channels.loop.post(channels.leave_queue)

    def served(self, attempt: Attempt) -> None:
        self.silence, self.served_sent_at = Stopwatch().elapsed, attempt.sent_at
        if (channels := self._channels.existing()) and channels.needs_confirmation:
            channels.loop.post(partial(channels.confirm, attempt.channel))

    def reconnect(self, is_urgent: bool) -> None:
        """Lets further attempts use new connections."""
        self.dialer.turn += 1
        self.connections.close_idle()
        if channels := self._channels.existing():
            channels.loop.post(partial(channels.reconnect, is_urgent))

    def close(self) -> None:
        self.connections.close()
        if channels := self._channels.existing():
            channels.loop.post(channels.close)

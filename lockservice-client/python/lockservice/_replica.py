"""The connections to one address. That may be a proxy with several replicas behind it."""

from __future__ import annotations

import math
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from ._attempt import Attempt
from ._channel import suits_channel
from ._channels import Channels
from ._clock import Stopwatch
from ._connections import Connections
from ._dialer import Dialer
from ._process import PerProcess
from ._settings import Address, Identity

_LONGEST_SPACING_SECONDS = 10


class Replica:
    def __init__(self, address: Address, identity: Identity, uses_channel: bool, timeout: float) -> None:
        self.address = address
        self.dialer = Dialer(address, identity)
        self.connections = Connections(self.dialer)
        # The time since it has served a call, and since a hedge was served in its place.
        self.silence: Callable[[], float] = lambda: math.inf
        self.since_overtaken: Callable[[], float] = lambda: math.inf
        # It has got a hedge, and has served nothing since.
        self.is_hedged = False
        self._uses_channel = uses_channel
        self._channels = PerProcess(partial(Channels, self.dialer, timeout))
        # The first replacement of a connection since it has served a call, and the last.
        self._first_replaced, self._last_replaced = 0.0, -math.inf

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

    def leave_queue(self) -> None:
        if channels := self._channels.existing():
            channels.loop.post(channels.leave_queue)

    def served(self, attempt: Attempt) -> None:
        self.silence, self.is_hedged, self._first_replaced = Stopwatch().elapsed, False, 0
        if (channels := self._channels.existing()) and channels.needs_confirmation:
            channels.loop.post(partial(channels.confirm, attempt.channel))

    def replace(self, silent: Attempt, addresses: int, least: float) -> None:
        """Lets further attempts use another connection than this one did.

        It does so ever more rarely, because a fleet must not keep a cell without a leader busy with handshakes.
        """
        now = time.monotonic()
        self._first_replaced = self._first_replaced or now
        spacing = addresses * max(least, (self._last_replaced - self._first_replaced) / 4)
        if now - self._last_replaced >= min(spacing, _LONGEST_SPACING_SECONDS):
            self._last_replaced = now
            self.dialer.turn += 1
            self.connections.close_idle()
            if channels := self._channels.existing():
                channels.loop.post(partial(channels.replace, silent.channel))

    def close(self) -> None:
        self.connections.close()
        if channels := self._channels.existing():
            channels.loop.post(channels.close)

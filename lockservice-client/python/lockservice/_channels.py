"""Opens the channel to one address when an attempt needs it, and replaces it when it is silent."""

from __future__ import annotations

import json
import socket
import time
from collections.abc import Callable
from contextlib import ExitStack
from dataclasses import dataclass, field
from functools import partial
from typing import Union
from weakref import WeakSet

from ._attempt import Attempt, NotSent
from ._channel import Channel, is_keep_alive
from ._clock import Stopwatch
from ._dialer import Dialer
from ._loop import own_loop
from ._process import start_thread
from ._websocket import WebSocket, hang_up

# After this time, TCP has lost a packet.
_CONNECT_SECONDS = 1

# For so long, plain HTTP carries the requests after an upgrade was refused, or has only failed.
_AFTER_REFUSAL_SECONDS = 60
_AFTER_FAILURE_SECONDS = 1

# On a thin line, plain HTTP carries the requests for so long.
_ON_THIN_LINE_SECONDS = 600

# The replica's first message follows the upgrade at once, unless a proxy swallows it.
_HELLO_SECONDS = 3

# A WebSocket with the replica's limits, or for how long to use plain HTTP, or an error that would also stop that.
_Result = Union[tuple[WebSocket, dict[str, int]], int, Exception]


@dataclass(eq=False)
class _Opening:
    token: str | None
    started: Stopwatch = field(default_factory=Stopwatch)
    # A second descriptor of the TCP connection, with which the loop can end the handshake of another thread.
    handle: socket.socket | None = None
    # The replica has spent a handshake on it.
    is_secured: bool = False


class Channels:
    """Belongs to one process. Its properties suit any thread. Its methods run on `loop`, but for `_connect`."""

    def __init__(self, dialer: Dialer, timeout: float, on_drain: Callable[[Channel], None]) -> None:
        self.loop = own_loop()
        # The first of the race that opens wins, and ends the others.
        self._race: list[_Opening] = []
        self._use_http_for(0)
        self._dialer, self._timeout, self._on_drain = dialer, timeout, on_drain
        self._token: str | None = None
        self.current: Channel | None = None
        self._all: WeakSet[Channel] = WeakSet()
        self._waiting: list[Attempt] = []
        self._thin_until = 0.0

    def _note_thin_line(self) -> None:
        self._thin_until = time.monotonic() + _ON_THIN_LINE_SECONDS

    def _use_http_for(self, seconds: int) -> None:
        """The next upgrade waits for so long. `_http_works` then says that plain HTTP has served since."""
        self._http_for, self._http_until, self._http_works = seconds, time.monotonic() + seconds, False

    @property
    def needs_http(self) -> bool:
        now = time.monotonic()
        return self.loop.is_stalled() or now < self._thin_until or (now < self._http_until and not self._usable())

    @property
    def is_opening(self) -> bool:
        return bool(self._race)

    @property
    def needs_confirmation(self) -> bool:
        return self.is_opening or (self._http_for > 0 and not self._http_works)

    def _usable(self, attempt: Attempt | None = None) -> Channel | None:
        """Only keep-alives go on with a former token, so that a renewal costs no lock while handshakes are slow."""
        if not (channel := self.current) or channel.is_retired:
            return None
        return channel if channel.token == self._token or (attempt and is_keep_alive(attempt.request)) else None

    def send(self, attempt: Attempt) -> None:
        self._token = attempt.request.token
        if not self._race:
            if not self._usable() and time.monotonic() >= self._http_until:
                self._open()
        elif not self._race[-1].handle and self._race[-1].started.elapsed() >= _CONNECT_SECONDS:
            # A lost packet or a dead machine holds up no further attempt. This costs the cell no handshake yet.
            self._open()
        if self._race and not self._http_works and (attempt.is_probe or not self._usable(attempt)):
            self._waiting = [each for each in self._waiting if each.is_wanted] + [attempt]
        else:
            self._pass(attempt)

    def _pass(self, attempt: Attempt) -> None:
        if attempt.left() < 0.01:
            attempt.end(NotSent("timed out"))
        elif channel := self._usable(attempt):
            channel.send(attempt)
        else:
            attempt.end(None)

    def reconnect(self, is_urgent: bool) -> None:
        """Opens a further connection beside the channel. Beside an unfinished handshake, only if `is_urgent`."""
        if is_urgent if self._race else self.current and not self.current.is_retired:
            self._open()

    def confirm(self, served: object) -> None:
        """Keeps a channel that has served a call, because it was only busy. None stands for plain HTTP."""
        if not served:
            self._http_works = self._http_for > 0 and not self._usable()
        elif served is self._usable():
            self._end_race()

    def leave_queue(self) -> None:
        """Gives up a handshake that nobody needs and that has cost the replica nothing yet.

        It would delay the clients that have no connection at all.
        """
        if not any(each.is_wanted for each in self._waiting) and not any(each.is_secured for each in self._race):
            self._end_race(NotSent("withdrawn"))

    def close(self) -> None:
        self._end_race(NotSent("the client has left this replica"))
        for each in list(self._all):
            each.close("the client has left this replica")

    def _end_race(self, error: Exception | None = None) -> None:
        race, waiting, self._race, self._waiting = self._race, self._waiting, [], []
        for opening in race:
            if opening.handle:
                hang_up(opening.handle)
        for attempt in waiting:
            if error:
                attempt.end(error)
            else:
                self._pass(attempt)

    def _open(self) -> None:
        opening = _Opening(self._token)
        self._race.append(opening)
        try:
            start_thread("connect", self._connect, opening)
        except RuntimeError:
            # Some versions of Python start no thread while they exit.
            self._ended(opening, _AFTER_FAILURE_SECONDS)

    def _ended(self, opening: _Opening, result: _Result) -> None:
        if opening.handle:
            opening.handle.close()
        if opening not in self._race:
            if isinstance(result, tuple):
                hang_up(result[0].line)
            return
        is_newest = opening is self._race[-1]
        self._race.remove(opening)
        if isinstance(result, tuple):
            if self.current:
                self.current.retire()
            self.current = Channel(self.loop, *result, opening.token, self._timeout)
            self.current.on_thin, self.current.on_drain = self._note_thin_line, self._on_drain
            self._all.add(self.current)
            # A Close frame may have arrived together with the greeting.
            self.current.transfer()
            self._use_http_for(0)
            self._end_race()
        elif is_newest or isinstance(result, int):
            # If only upgrades fail there, they become rarer.
            least = min(2 * self._http_for, _AFTER_REFUSAL_SECONDS) if self._http_works else 0
            self._use_http_for(max(least, result if isinstance(result, int) else 0))
            self._end_race(None if isinstance(result, int) else result)

    def _connect(self, opening: _Opening) -> None:
        limit = max(10, min(self._timeout, 60))
        result: _Result = _AFTER_FAILURE_SECONDS
        try:
            with ExitStack() as unless_open:
                line = unless_open.enter_context(self._dialer.connect(limit)[0])
                opening.handle = line.dup()
                if opening in self._race:
                    line = unless_open.enter_context(self._dialer.secure(line, limit))
                    opening.is_secured = True
                    result = self._upgrade(WebSocket(line), opening.token)
                if isinstance(result, tuple):
                    unless_open.pop_all()
        except OSError as error:
            result = NotSent(str(error))
            result.__cause__ = error
        except Exception as error:
            result = error
        self.loop.post(partial(self._ended, opening, result))

    def _upgrade(self, opened: WebSocket, token: str | None) -> _Result:
        status = 0
        try:
            status = opened.upgrade(self._dialer.address.authority(), token)
            self._dialer.keep_session(opened.line)
            if status != 101:
                return _AFTER_FAILURE_SECONDS if status >= 500 or status in (401, 429) else _AFTER_REFUSAL_SECONDS
            opened.line.settimeout(_HELLO_SECONDS)
            while (greeting := next(opened.messages(), None)) is None:
                opened.receive()
            return opened, json.loads(greeting)["hello"]
        except socket.timeout:
            if not status:
                raise
            return _AFTER_REFUSAL_SECONDS
        except (OSError, ValueError, KeyError, TypeError):
            # Plain HTTP gets the same failure with its explanation, or gets past a proxy that breaks upgrades.
            return _AFTER_FAILURE_SECONDS

"""Many requests on one connection. docs/reference/channel.md has the protocol."""

from __future__ import annotations

import json
import math
import re
import struct
import time
from base64 import b64encode
from binascii import a2b_base64
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial
from http.client import HTTPMessage
from selectors import EVENT_READ, EVENT_WRITE
from typing import Any

from ._attempt import IDLE_SECONDS, Attempt, NotSent, Reply, Request
from ._clock import Stopwatch
from ._loop import Loop
from ._websocket import LARGEST_MESSAGE, WebSocket, hang_up

# A larger body goes by plain HTTP, so that it holds up no keep-alive on a thin line.
_LARGEST_BODY = 2_048

# A line is thin if so many parts of one reply each take this long. Long replies then hold up all other calls.
_SLOW_PARTS = 5
_SLOW_PART_SECONDS = 0.1

_KEEP_ALIVE = re.compile("POST /v1/sessions/[^/?]+/keepalive")
_TARGET = re.compile("(GET|PUT|POST|PATCH|DELETE) /v1/(?!.*push=)[!-~]*")

# Any other header may mean something else on a channel.
_HEADER = re.compile(r"(Lockservice-[A-Za-z-]+|If-(None-)?Match|Idempotency-Key|Accept|Content-Type|Prefer)\n[ -~]+")

# A binary chunk begins with the id, and says whether more chunks follow.
_CHUNK_HEAD = struct.Struct(">Q?")

# The body is always the last field of a message. A chunk can have other fields behind it.
_CONTENT = re.compile(rb',"(?:(body":)|base64":")')


def is_keep_alive(request: Request) -> bool:
    return bool(_KEEP_ALIVE.fullmatch(f"{request.method} {request.path}"))


def suits_channel(request: Request) -> bool:
    return (
        len(request.body or b"") <= _LARGEST_BODY
        and bool(_TARGET.fullmatch(f"{request.method} {request.path}"))
        and all(
            isinstance(value, str) and _HEADER.fullmatch(f"{name}\n{value}") for name, value in request.headers.items()
        )
    )


def _is_counted(number: int) -> bool:
    """Whether flow control covers it. Keep-alives have the odd ids, so this is known also after a cancellation."""
    return number % 2 == 0


def _parse(text: bytes) -> tuple[dict[str, Any], bytes, bool]:
    """Returns a message, its part of the body, and whether that is JSON. The JSON parser never sees that part."""
    # A binary chunk begins with its id, whose highest byte is 0. No JSON does.
    if text[0] == 0:
        number, has_more = _CHUNK_HEAD.unpack_from(text)
        return {"id": number, "more": has_more}, text[_CHUNK_HEAD.size :], False
    if found := _CONTENT.search(text):
        head, start = text[: found.start()], found.end()
        if found[1]:
            return json.loads((head + b"}").decode()), text[start:-1], True
        end = text.index(b'"', start)
        return json.loads((head + text[end + 1 :]).decode()), a2b_base64(text[start:end]), False
    return json.loads(text.decode()), b"", False


@dataclass
class _Pending:
    attempt: Attempt
    status: int = 0
    last_part: float = math.inf
    slow_parts: int = 0
    headers: HTTPMessage = field(default_factory=HTTPMessage)
    parts: list[bytes] = field(default_factory=list)


class Channel:
    """Other threads than the loop use it through `post`. After a silence of `timeout` seconds it counts as dead."""

    def __init__(
        self, loop: Loop, socket: WebSocket, limits: dict[str, int], token: str | None, timeout: float
    ) -> None:
        self.token = token
        self.is_retired = False
        self.on_thin: Callable[[], None] = lambda: None
        self.on_drain: Callable[[Channel], None] = lambda _: None
        self._is_draining = False
        self.post = loop.post
        self._selector, self._socket, self._limits, self._timeout = loop.selector, socket, limits, timeout
        self._settling = loop.settling
        self._pending: dict[int, _Pending] = {}
        self._last_id = 0
        # The counted requests in flight, and the bytes for which no credit was returned yet.
        self._requests = self._sent_bytes = self._read_bytes = 0
        self._silence = self._idle = Stopwatch()
        self._is_in_reply = False
        socket.line.setblocking(False)
        self._selector.register(socket.line, EVENT_READ, self)

    def retire(self) -> None:
        """Closes the channel once its requests have ended."""
        self.is_retired = True
        self._settle()

    def close(self, why: object) -> None:
        self.is_retired = True
        for number in list(self._pending):
            self._end(number).end(OSError(f"the channel was closed: {why}"))
        self._settle()

    def _settle(self) -> None:
        """Ends each step: it writes, and says what the loop waits for."""
        line = self._socket.line
        if line.fileno() < 0:
            return
        self._socket.flush()
        if self.is_retired and not self._pending:
            self._selector.unregister(line)
            self._socket.send_close()
            hang_up(line)
        else:
            self._selector.modify(line, EVENT_READ | (EVENT_WRITE if self._socket.unsent else 0), self)

    def send(self, attempt: Attempt) -> None:
        method, path, body, headers, _ = attempt.request
        self._last_id += 2
        number = self._last_id + is_keep_alive(attempt.request)
        content = {"base64": b64encode(body).decode()} if body else {}
        text = json.dumps({"id": number, "method": method, "path": path, "headers": headers, **content}).encode()
        limits = self._limits
        is_full = self._requests >= limits["maxRequests"] or self._sent_bytes + len(text) > limits["windowBytes"]
        # A keep-alive that is due must not wait behind a long reply on a thin line.
        is_held_up = not attempt.wait and self._since_progress() < math.inf
        if len(text) > LARGEST_MESSAGE or (is_full if _is_counted(number) else is_held_up):
            attempt.end(None)
        elif not attempt.may_send():
            attempt.end(NotSent("the call has already finished"))
        else:
            if _is_counted(number):
                self._requests += 1
                self._sent_bytes += len(text)
            self._pending[number] = _Pending(attempt)
            attempt.channel, attempt.since_progress = self, self._since_progress
            attempt.is_draining, attempt.on_abandon = lambda: self._is_draining, partial(self.post, self.sweep)
            self._socket.send(text)
            self._settling.add(self._settle)

    def _since_progress(self) -> float:
        return self._silence.elapsed() if self._is_in_reply or self._socket.is_in_message() else math.inf

    def _end(self, number: int) -> Attempt:
        self._requests -= _is_counted(number)
        self._idle = Stopwatch()
        return self._pending.pop(number).attempt

    def sweep(self) -> None:
        for number in [number for number, each in self._pending.items() if each.attempt.left() < 0.01]:
            attempt = self._end(number)
            self.is_retired |= attempt.delay() >= self._timeout and self._silence.elapsed() >= attempt.started.elapsed()
            self._socket.send(b'{"cancel":%d}' % number)
            attempt.end(TimeoutError("timed out"))
        self.is_retired |= not self._pending and self._idle.elapsed() >= IDLE_SECONDS
        self._settle()

    def transfer(self) -> None:
        try:
            # TLS returns one record at a time. The window limits how many can follow.
            while True:
                for text in self._socket.messages():
                    self._take(text)
                if not self._socket.receive():
                    break
                self._silence = Stopwatch()
        except Exception as error:
            self.close(error)
        self._settle()

    def _take(self, text: bytes) -> None:
        message, part, is_json = _parse(text)
        number, self._is_in_reply = message.get("id", -1), message.get("more", False)
        self._sent_bytes -= message.get("credit", 0)
        if message.get("drain") and not self._is_draining:
            self._is_draining = True
            self.on_drain(self)
        self._read_bytes += len(text) if _is_counted(number) else 0
        if self._read_bytes >= self._limits["windowBytes"] / 8:
            self._socket.send(b'{"credit":%d}' % self._read_bytes)
            self._read_bytes = 0
        if not (reply := self._pending.get(number)):
            return
        reply.slow_parts += time.monotonic() - reply.last_part > _SLOW_PART_SECONDS
        reply.last_part = time.monotonic()
        if reply.slow_parts == _SLOW_PARTS:
            self.on_thin()
        reply.status = reply.status or message["status"]
        for name, value in message.get("headers", {}).items():
            reply.headers.set_raw(name, value)
        if is_json:
            reply.headers["Content-Type"] = "application/json" if reply.status < 400 else "application/problem+json"
        reply.parts.append(part)
        if not self._is_in_reply:
            # A new connection may lead to the own cell, and it has the renewed credentials.
            self.is_retired |= reply.status in (401, 421)
            # A backup or a stream gets 406.
            self._end(number).end(
                None if reply.status == 406 else Reply(reply.status, reply.headers, b"".join(reply.parts))
            )

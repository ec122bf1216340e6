"""Single HTTP exchanges with one replica."""

from __future__ import annotations

import http.client
import os
import selectors
import socket
import ssl
from collections import deque
from collections.abc import Callable, Generator
from contextlib import suppress
from dataclasses import dataclass, field

from ._clock import Stopwatch
from ._settings import Address, Identity

# Replicas and proxies close a connection that is idle for longer.
_IDLE_SECONDS = 30

# A body up to this size arrives in one piece.
_SMALL_BYTES = 1_000

_Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)


class NotSent(OSError):
    """There was no connection to the own cell, so it cannot have got the request."""


@dataclass(eq=False)
class Attempt:
    """What a call and the thread of one of its attempts tell each other."""

    limit: float
    # How long the caller's thread can wait for the reply to begin, and then for each of its parts.
    brief: float
    stall: float
    is_call_over: Callable[[], bool]
    started: Stopwatch = field(default_factory=Stopwatch)
    is_sent: bool = False
    is_wanted: bool = True
    # When the last part of the reply has come.
    progress: Stopwatch | None = None

    def left(self) -> float:
        return max(0.001, self.limit - self.started.elapsed())


class Connections:
    """Keeps idle connections for the next request. It needs no mutex, which a fork could leave locked."""

    def __init__(self, address: Address, identity: Identity) -> None:
        self.address = address
        # The time since the replica has answered anything.
        self.silence = Stopwatch()
        self._identity = identity
        self._idle: deque[tuple[http.client.HTTPConnection, Stopwatch, int]] = deque()
        self._resumable: dict[ssl.SSLContext, ssl.SSLSession] = {}
        self._is_closed = False

    def exchange(
        self, attempt: Attempt, method: str, path: str, body: bytes | None, headers: dict[str, str]
    ) -> Generator[None, None, tuple[int, http.client.HTTPMessage, bytes]]:
        """Yields before it may wait for long. Only the rest needs a thread, which doubles the cost of a call."""
        connection = self._take(_IDLE_SECONDS)
        is_new = connection is None
        is_quick = not is_new and attempt.brief > 0 and len(body or b"") <= _SMALL_BYTES
        if not is_quick:
            yield
        connection = connection or self._connect(attempt.left())
        # A call first withdraws its attempts, and then looks which were sent. So this order leaves no gap.
        attempt.is_sent = True
        if not attempt.is_wanted or attempt.is_call_over():
            self._keep(connection)
            raise NotSent("the call has ended")
        try:
            line = connection.sock
            line.settimeout(attempt.stall if is_quick else attempt.left())
            # A replica can refuse a large body before all of it is sent. Its reply says why.
            with suppress(BrokenPipeError, ConnectionResetError):
                connection.request(method, path, body, headers)
            if is_quick and not _is_readable(line, attempt.brief):
                line.settimeout(attempt.left())
                yield
            with connection.getresponse() as reply:
                # The ticket comes after the handshake, but before the first reply.
                if is_new and isinstance(line, ssl.SSLSocket) and (session := line.session):
                    self._resumable = {line.context: session}
                if reply.length is None or reply.length > _SMALL_BYTES:
                    line.settimeout(attempt.left())
                    yield
                content = bytearray()
                while part := reply.read1(65_536):
                    content += part
                    attempt.progress = Stopwatch()
                if reply.length:
                    raise http.client.IncompleteRead(bytes(content), reply.length)
        except BaseException as error:
            connection.close()
            if not isinstance(error, socket.timeout):
                # The idle ones are probably broken too, and each would cost an attempt.
                self.close_idle()
            raise
        if reply.status == 401:
            # The certificate of the connections may have ended. A new one reads the renewed files.
            self.close_idle()
        if reply.will_close or reply.status == 401:
            connection.close()
        else:
            self._keep(connection)
        return reply.status, reply.headers, bytes(content)

    def _keep(self, connection: http.client.HTTPConnection) -> None:
        self._idle.append((connection, Stopwatch(), os.getpid()))
        with suppress(IndexError):
            if self._is_closed or self._idle[0][1].elapsed() >= _IDLE_SECONDS:
                self._idle.popleft()[0].close()

    def _take(self, idle_at_most: float) -> http.client.HTTPConnection | None:
        with suppress(IndexError):
            while True:
                connection, idle, process = self._idle.pop()
                if process == os.getpid() and idle.elapsed() < idle_at_most:
                    return connection
                connection.close()
        return None

    def _connect(self, timeout: float) -> http.client.HTTPConnection:
        tls, host, port = self.address
        # HTTPSConnection cannot resume a session. This one must never connect by itself, which would be without TLS.
        connection = http.client.HTTPConnection(host, port, timeout=timeout)
        connection.auto_open, connection.default_port = 0, 443 if tls else 80
        try:
            connection.connect()
            if tls:
                context = self._identity.tls()
                session = self._resumable.get(context)
                connection.sock = context.wrap_socket(connection.sock, server_hostname=host, session=session)
        except OSError as error:
            connection.close()
            raise NotSent(str(error)) from error
        return connection

    def close_idle(self) -> None:
        self._take(0)

    def close(self) -> None:
        self._is_closed = True
        self.close_idle()


def _is_readable(line: socket.socket, timeout: float) -> bool:
    with _Selector() as selector:
        selector.register(line, selectors.EVENT_READ)
        return bool(selector.select(timeout))

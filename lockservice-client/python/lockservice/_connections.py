"""Single HTTP exchanges with one replica."""

from __future__ import annotations

import http.client
import selectors
import socket
from collections import deque
from collections.abc import Generator
from contextlib import suppress
from functools import partial

from ._attempt import IDLE_SECONDS, Attempt, NotSent, Reply
from ._clock import Stopwatch
from ._dialer import Dialer
from ._loop import Selector
from ._process import Process, current_process

# A body up to this size arrives in one piece.
_SMALL_BYTES = 1_000


class Connections:
    """Keeps idle connections for the next request. It needs no mutex, which a fork could leave locked."""

    def __init__(self, dialer: Dialer) -> None:
        self._dialer = dialer
        self._idle: deque[tuple[http.client.HTTPConnection, Stopwatch, Process]] = deque()
        self._is_closed = False

    def exchange(self, attempt: Attempt) -> Generator[None, None, Reply]:
        """Yields before it may wait for long. Only the rest needs a thread, which doubles the cost of a call."""
        method, path, body, headers, token = attempt.request
        if token:
            headers = {**headers, "Authorization": f"Bearer {token}"}
        connection = self._take(IDLE_SECONDS)
        is_new = connection is None
        is_quick = not is_new and attempt.brief > 0 and len(body or b"") <= _SMALL_BYTES
        if not is_quick:
            yield
        connection = connection or self._connect(attempt.left())
        if not attempt.may_send():
            self._keep(connection)
            raise NotSent("the call has already finished")
        try:
            line = connection.sock
            line.settimeout(attempt.stall if is_quick else attempt.left())
            # A replica can refuse a large body before all of it is sent. Its reply says why.
            with suppress(BrokenPipeError, ConnectionResetError):
                connection.request(method, path, body, headers)
            attempt.on_abandon = partial(_shut_down, line)
            if is_quick and not _is_readable(line, attempt.brief):
                line.settimeout(attempt.left())
                yield
            with connection.getresponse() as reply:
                if is_new:
                    self._dialer.keep_session(line)
                if reply.length is None or reply.length > _SMALL_BYTES:
                    line.settimeout(attempt.left())
                    yield
                content = bytearray()
                while part := reply.read1(65_536):
                    content += part
                    attempt.since_progress = Stopwatch().elapsed
                if reply.length:
                    raise http.client.IncompleteRead(bytes(content), reply.length)
        except BaseException as error:
            connection.close()
            if attempt.limit and not isinstance(error, socket.timeout):
                # The idle ones are probably broken too, and each would cost an attempt.
                self.close_idle()
            raise
        # The callback is removed before the limit is read, so that no connection is kept and then shut down.
        attempt.on_abandon = lambda: None
        if reply.status == 401:
            # The certificate of the connections may have ended. A new one reads the renewed files.
            self.close_idle()
        if reply.will_close or reply.status == 401 or not attempt.limit:
            connection.close()
        else:
            self._keep(connection)
        return Reply(reply.status, reply.headers, bytes(content))

    def _keep(self, connection: http.client.HTTPConnection) -> None:
        self._idle.append((connection, Stopwatch(), current_process()))
        self.close_expired()

    def close_expired(self) -> None:
        with suppress(IndexError):
            while self._idle and (self._is_closed or self._idle[0][1].elapsed() >= IDLE_SECONDS):
                self._idle.popleft()[0].close()

    def _take(self, idle_at_most: float) -> http.client.HTTPConnection | None:
        with suppress(IndexError):
            while True:
                connection, idle, process = self._idle.pop()
                if process.is_current() and idle.elapsed() < idle_at_most:
                    return connection
                connection.close()
        return None

    def _connect(self, timeout: float) -> http.client.HTTPConnection:
        tls, host, port = self._dialer.address
        # HTTPSConnection cannot resume a session. This one must never connect by itself, which would be without TLS.
        connection = http.client.HTTPConnection(host, port, timeout=timeout)
        connection.auto_open, connection.default_port = 0, 443 if tls else 80
        try:
            connection.sock = self._dialer.secure(self._dialer.connect(timeout)[0], timeout)
        except OSError as error:
            raise NotSent(str(error)) from error
        return connection

    def close_idle(self) -> None:
        self._take(0)

    def close(self) -> None:
        self._is_closed = True
        self.close_idle()


def _shut_down(line: socket.socket) -> None:
    with suppress(OSError):
        line.shutdown(socket.SHUT_RDWR)


def _is_readable(line: socket.socket, timeout: float) -> bool:
    with Selector() as selector:
        selector.register(line, selectors.EVENT_READ)
        return bool(selector.select(timeout))

"""Single HTTP exchanges with one replica."""

from __future__ import annotations

import http.client
import os
from collections import deque
from contextlib import suppress

from ._clock import Stopwatch
from ._settings import Address, Identity

_MOST_IDLE = 8

# Replicas and proxies close a connection that is idle for longer.
_IDLE_SECONDS = 30


class NotSent(OSError):
    """There was no connection to the own cell, so it cannot have got the request."""


class Connections:
    """Keeps idle connections for the next request. It needs no mutex, which a fork could leave locked."""

    def __init__(self, address: Address, identity: Identity) -> None:
        self.address = address
        self._identity = identity
        self._idle: deque[tuple[http.client.HTTPConnection, Stopwatch, int]] = deque()
        self._is_closed = False

    def exchange(
        self, method: str, path: str, body: bytes | None, headers: dict[str, str], timeout: float
    ) -> tuple[int, http.client.HTTPMessage, bytes]:
        started = Stopwatch()
        connection = self._take(_IDLE_SECONDS) or self._connect(timeout)
        try:
            connection.sock.settimeout(max(0.001, timeout - started.elapsed()))
            # A replica can refuse a large body before all of it is sent. Its reply says why.
            with suppress(BrokenPipeError, ConnectionResetError):
                connection.request(method, path, body, headers)
            reply = connection.getresponse()
            content = reply.read()
        except BaseException:
            connection.close()
            # The idle ones are probably as dead, and each would cost an attempt.
            self._take(0)
            raise
        if reply.will_close or self._is_closed or len(self._idle) >= _MOST_IDLE:
            connection.close()
        else:
            self._idle.append((connection, Stopwatch(), os.getpid()))
        return reply.status, reply.headers, content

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
        try:
            connection = (
                http.client.HTTPSConnection(host, port, timeout=timeout, context=self._identity.tls())
                if tls
                else http.client.HTTPConnection(host, port, timeout=timeout)
            )
            connection.connect()
        except OSError as error:
            raise NotSent(str(error)) from error
        return connection

    def close(self) -> None:
        self._is_closed = True
        self._take(0)

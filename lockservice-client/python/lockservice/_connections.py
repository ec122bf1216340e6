"""Single HTTP exchanges with one replica."""

from __future__ import annotations

import http.client
import os
import threading
from collections import deque
from contextlib import suppress
from dataclasses import dataclass, field

from ._clock import Stopwatch
from ._settings import Address, Identity

# Replicas and proxies close a connection that is idle for longer.
_IDLE_SECONDS = 30


class NotSent(OSError):
    """There was no connection to the own cell, so it cannot have got the request."""


@dataclass(eq=False)
class Attempt:
    """What a call and the thread of one of its attempts tell each other."""

    address: Address
    limit: float
    started: Stopwatch = field(default_factory=Stopwatch)
    is_sent: bool = False
    is_wanted: bool = True
    # When the last part of the reply has come.
    progress: Stopwatch | None = None

    def left(self) -> float:
        return max(0.001, self.limit - self.started.elapsed())


class Connections:
    """Up to `most` connections, which are kept for the next request. A fork leaves no mutex of them locked."""

    def __init__(self, identity: Identity, most: int) -> None:
        self._identity = identity
        self._most = most
        self._idle: deque[tuple[http.client.HTTPConnection, Stopwatch, int]] = deque()
        self._turns_by_process: dict[int, threading.Semaphore] = {}
        self._is_closed = False

    def exchange(
        self, attempt: Attempt, method: str, path: str, body: bytes | None, headers: dict[str, str]
    ) -> tuple[int, http.client.HTTPMessage, bytes]:
        turns = self._turns_by_process.setdefault(os.getpid(), threading.Semaphore(self._most))
        if not turns.acquire(timeout=attempt.left()):
            raise NotSent("all connections are busy")
        try:
            if attempt.is_wanted:
                connection = self._take(_IDLE_SECONDS) or self._connect(attempt)
                # A call first withdraws its attempts, and then looks which were sent. So this order leaves no gap.
                attempt.is_sent = True
                if attempt.is_wanted:
                    return self._exchange(connection, attempt, method, path, body, headers)
                self._keep(connection)
            raise NotSent("the call has ended")
        finally:
            turns.release()

    def _exchange(
        self,
        connection: http.client.HTTPConnection,
        attempt: Attempt,
        method: str,
        path: str,
        body: bytes | None,
        headers: dict[str, str],
    ) -> tuple[int, http.client.HTTPMessage, bytes]:
        try:
            connection.sock.settimeout(attempt.left())
            # A replica can refuse a large body before all of it is sent. Its reply says why.
            with suppress(BrokenPipeError, ConnectionResetError):
                connection.request(method, path, body, headers)
            with connection.getresponse() as reply:
                content = bytearray()
                while part := reply.read1(65_536):
                    content += part
                    attempt.progress = Stopwatch()
                if reply.length:
                    raise http.client.IncompleteRead(bytes(content), reply.length)
        except BaseException:
            connection.close()
            raise
        # The certificate of a connection may have ended. A new one reads the renewed files.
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

    def _connect(self, attempt: Attempt) -> http.client.HTTPConnection:
        tls, host, port = attempt.address
        try:
            connection = (
                http.client.HTTPSConnection(host, port, timeout=attempt.left(), context=self._identity.tls())
                if tls
                else http.client.HTTPConnection(host, port, timeout=attempt.left())
            )
            connection.connect()
        except OSError as error:
            raise NotSent(str(error)) from error
        return connection

    def close_idle(self) -> None:
        self._take(0)

    def close(self) -> None:
        self._is_closed = True
        self.close_idle()

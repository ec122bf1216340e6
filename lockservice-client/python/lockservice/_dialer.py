"""Opens connections to one address."""

from __future__ import annotations

import socket
import ssl
import time
from contextlib import suppress

from ._clock import LATE_SECONDS
from ._names import look_up
from ._settings import Address, Identity


class Dialer:
    def __init__(self, address: Address, identity: Identity) -> None:
        self.address = address
        # With which of the host's IP addresses a connection begins.
        self.turn = 0
        self._identity = identity
        self._resumable: dict[ssl.SSLContext, ssl.SSLSession] = {}

    def connect(self, timeout: float) -> tuple[socket.socket, float]:
        """Tries the host's IP addresses in turn, and is patient only with the last. The time is without the lookup."""
        ips = look_up(self.address.host)
        first = self.turn % len(ips)
        *early, last = ips[first:] + ips[:first]
        for ip in early:
            with suppress(OSError):
                return self._connect(ip, min(LATE_SECONDS, timeout))
        try:
            return self._connect(last, timeout)
        except OSError:
            self.turn = first + 1
            raise

    def _connect(self, ip: str, timeout: float) -> tuple[socket.socket, float]:
        started = time.perf_counter()
        line = socket.create_connection((ip, self.address.port), timeout)
        return line, time.perf_counter() - started

    def secure(self, line: socket.socket, timeout: float) -> socket.socket:
        """Makes the TLS handshake, if the address has TLS. It closes the connection if that fails."""
        try:
            line.settimeout(timeout)
            line.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            if not self.address.tls:
                return line
            context = self._identity.tls()
            return context.wrap_socket(line, server_hostname=self.address.host, session=self._resumable.get(context))
        except BaseException:
            line.close()
            raise

    def keep_session(self, line: socket.socket) -> None:
        """The ticket comes after the handshake, but before the first reply."""
        if isinstance(line, ssl.SSLSocket) and (session := line.session):
            self._resumable = {line.context: session}

"""The messages of a channel, by RFC 6455."""

from __future__ import annotations

import hashlib
import os
import re
import socket
import ssl
from base64 import b64encode
from collections.abc import Iterator
from contextlib import suppress

LARGEST_MESSAGE = 32_768

_ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
_TEXT, _CLOSE, _PING, _PONG = 1, 8, 9, 10
_FINAL_BIT, _MASK_BIT, _LONG_LENGTH = 0x80, 0x80, 126
_NORMAL_CLOSURE = 1000
_WOULD_WAIT = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)

# More than a TLS record, so that no bytes stay behind in OpenSSL, where no selector sees them.
_READ_BYTES = 65_536


class WebSocket:
    """For one thread at a time. It waits only if its socket does."""

    def __init__(self, line: socket.socket) -> None:
        self.line = line
        self.unsent = bytearray()
        self._unread = bytearray()
        self._message = b""
        self._masks = bytearray()

    def upgrade(self, host: str, token: str | None) -> int:
        """Returns 101 if the other side agrees, and else the status of its refusal."""
        key = b64encode(os.urandom(16)).decode()
        authorization = f"Authorization: Bearer {token}\r\n" if token else ""
        self.line.sendall(
            f"GET /v1/channel HTTP/1.1\r\nHost: {host}\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n{authorization}"
            f"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: lockservice.v1\r\n"
            f"Lockservice-Notices: drain\r\nLockservice-Chunks: binary\r\nSec-WebSocket-Key: {key}\r\n\r\n".encode()
        )
        while b"\r\n\r\n" not in self._unread and len(self._unread) < _READ_BYTES:
            self.receive()
        head, _, self._unread = self._unread.partition(b"\r\n\r\n")
        proof = b64encode(hashlib.sha1((key + _ACCEPT_SUFFIX).encode(), usedforsecurity=False).digest())
        status = re.match(rb"HTTP/1\.[01] (\d{3})", head)
        return int(status[1]) if status and (status[1] != b"101" or proof in head) else 400

    def send(self, payload: bytes, kind: int = _TEXT) -> None:
        """The next `flush` writes it."""
        # Each system call makes this thread wait for the interpreter's lock, so one call draws many masks.
        self._masks = self._masks or bytearray(os.urandom(4_096))
        length, mask = len(payload), self._masks[:4]
        del self._masks[:4]
        size = [_MASK_BIT | length] if length < _LONG_LENGTH else [_MASK_BIT | _LONG_LENGTH, *divmod(length, 256)]
        # A loop over the bytes would be many times slower than one long number.
        masked = int.from_bytes(payload, "big") ^ int.from_bytes((mask * (length // 4 + 1))[:length], "big")
        self.unsent += bytes([_FINAL_BIT | kind, *size]) + mask + masked.to_bytes(length, "big")

    def send_close(self) -> None:
        """Writes a Close frame, which also answers one from the other side."""
        self.send(_NORMAL_CLOSURE.to_bytes(2, "big"), _CLOSE)
        self.flush()

    def flush(self) -> None:
        """Leaves a failure to `receive`, which first takes the replies that have come."""
        with suppress(OSError):
            while self.unsent:
                del self.unsent[: self.line.send(self.unsent)]

    def receive(self) -> bool:
        """Returns whether bytes have come."""
        try:
            part = self.line.recv(_READ_BYTES)
        except _WOULD_WAIT:
            return False
        if not part:
            raise OSError("its connection was closed")
        self._unread += part
        return True

    def is_in_message(self) -> bool:
        return bool(self._unread or self._message)

    def messages(self) -> Iterator[bytes]:
        """Yields the complete ones that were received, and answers pings."""
        while len(self._unread) >= 2:
            first, length = self._unread[:2]
            if length > _LONG_LENGTH or len(self._message) > LARGEST_MESSAGE:
                raise OSError("the peer violated the protocol; check the proxy, or set channel=False")
            start = 2 if length < _LONG_LENGTH else 4
            end = start + (length if length < _LONG_LENGTH else int.from_bytes(self._unread[2:4], "big"))
            if len(self._unread) < end:
                return
            kind, payload = first & ~_FINAL_BIT, bytes(self._unread[start:end])
            del self._unread[:end]
            if kind == _CLOSE:
                raise OSError(repr(payload[2:].decode(errors="replace")))
            if kind == _PING:
                self.send(payload, _PONG)
            elif kind != _PONG:
                self._message += payload
                if first & _FINAL_BIT:
                    whole, self._message = self._message, b""
                    yield whole


def hang_up(line: socket.socket) -> None:
    """Ends a connection also if a child process has inherited it, or another thread waits for it."""
    with line, suppress(OSError):
        line.shutdown(socket.SHUT_RDWR)

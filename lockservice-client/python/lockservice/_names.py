"""Remembers the IP addresses of hosts, so that a silent name server costs no lock. All clients share them."""

from __future__ import annotations

import queue
import re
import socket
from contextlib import suppress

from ._clock import LATE_SECONDS
from ._process import start_thread

_IP = re.compile(r"[0-9.]+|.*:.*")

# The list is empty if a host has not resolved yet.
_last: dict[str, list[str]] = {}


def look_up(host: str) -> list[str]:
    """Returns the host's last addresses if the name server fails or is late."""
    if _IP.fullmatch(host):
        return [host]
    if not _last.get(host):
        return _ask(host)
    with suppress(queue.Empty):
        error = _ask_in_background(host).get(timeout=LATE_SECONDS)
        if isinstance(error, socket.gaierror) and error.errno == socket.EAI_NONAME:
            raise error
    return _last[host]


def prepare(host: str) -> None:
    """Looks up a host in the background, before a failover needs it."""
    if host not in _last and not _IP.fullmatch(host):
        _last.setdefault(host, [])
        _ask_in_background(host)


def _ask(host: str) -> list[str]:
    found = _last[host] = [str(each[4][0]) for each in socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)]
    return found


def _ask_in_background(host: str) -> queue.SimpleQueue[Exception | None]:
    ended: queue.SimpleQueue[Exception | None] = queue.SimpleQueue()

    def ask() -> None:
        try:
            _ask(host)
            ended.put(None)
        except (OSError, ValueError) as error:
            ended.put(error)

    # Some versions of Python start no thread while they exit.
    with suppress(RuntimeError):
        start_thread("lookup", ask)
    return ended

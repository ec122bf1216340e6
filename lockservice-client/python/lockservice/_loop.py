"""The one thread of a process that reads and writes all channels.

Two threads must not share a TLS connection. And a mutex would not do: a fork could leave it locked, and a signal
handler could wait for it.
"""

from __future__ import annotations

import logging
import selectors
import socket
import time
from collections import deque
from collections.abc import Callable

from ._process import PerProcess, current_process, start_thread

# A child process would share an epoll with its parent.
Selector = getattr(selectors, "PollSelector", selectors.SelectSelector)

_SWEEP_SECONDS = 0.5
_STALL_SECONDS = 2


class Loop:
    def __init__(self) -> None:
        # The data of each socket has `transfer` for when it is ready, and `sweep` to end what has run out of time.
        self.selector: selectors.BaseSelector = Selector()
        self._tasks: deque[Callable[[], None]] = deque()
        # These run once after a round, so that many requests cost one write.
        self.settling: set[Callable[[], None]] = set()
        self._moved = time.monotonic()
        self._process = current_process()
        self._bell, self._ear = socket.socketpair()
        self._is_rung = False
        self.selector.register(self._ear, selectors.EVENT_READ, self)
        start_thread("channels", self._run)

    def post(self, task: Callable[[], None]) -> None:
        """Any thread may call this."""
        self._tasks.append(task)
        # After each system call, a thread waits for the interpreter's lock behind all busy threads.
        if not self._is_rung:
            self._is_rung = True
            self._bell.send(b"!")

    def is_stalled(self) -> bool:
        """The garbage collector can run a program's finalizer on this thread, which may then wait for a call."""
        return time.monotonic() - self._moved > _STALL_SECONDS

    def transfer(self) -> None:
        self._ear.recv(4_096)
        self.sweep()

    def sweep(self) -> None:
        """Runs the tasks. An exception from a signal handler can prevent `post` from ringing the bell."""
        self._is_rung = False
        # Later tasks wait, so that new requests do not hold up the replies.
        for _ in range(len(self._tasks)):
            self._step(self._tasks.popleft())

    def _run(self) -> None:
        swept = time.monotonic()
        while True:
            for key, _ in self.selector.select(_SWEEP_SECONDS):
                self._step(key.data.transfer)
            while self.settling:
                self._step(self.settling.pop())
            if time.monotonic() - swept >= _SWEEP_SECONDS:
                swept = time.monotonic()
                for key in list(self.selector.get_map().values()):
                    self._step(key.data.sweep)

    def _step(self, step: Callable[[], None]) -> None:
        self._process.end_thread_if_inherited()
        self._moved = time.monotonic()
        try:
            step()
        except Exception:
            logging.getLogger("lockservice").exception("a channel has failed; please report this")


# Raises RuntimeError if Python starts no thread any more, and OSError if the process may open no more files.
own_loop = PerProcess(Loop).get

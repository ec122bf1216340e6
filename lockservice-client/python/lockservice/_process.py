"""Everything that the client does about `fork`.

A child process inherits the client's objects, but must not use its parent's sessions, connections or threads.
"""

from __future__ import annotations

import os
import sys
import threading
from collections.abc import Callable
from contextlib import suppress
from typing import Any, Generic, TypeVar

_T = TypeVar("_T")


class Process:
    def __init__(self) -> None:
        # gevent may patch `threading` after the fork, so a child must not reuse its parent's mutex.
        self.mutex = threading.RLock()

    def is_current(self) -> bool:
        return self is current_process()

    def end_thread_if_inherited(self) -> None:
        """For a thread of the client. gevent can run an inherited greenlet once more before it kills that greenlet."""
        if not self.is_current():
            raise _Forked


_processes: dict[int, Process] = {}

# The client's running threads, if gevent has turned them into greenlets.
_greenlets: set[Any] = set()


def current_process() -> Process:
    """Uses the process id, because servers such as uWSGI fork without running Python's fork handlers."""
    pid = os.getpid()
    return _processes.get(pid) or _processes.setdefault(pid, Process())


class PerProcess(Generic[_T]):
    """A value that each process creates for itself at its first use."""

    def __init__(self, create: Callable[[], _T]) -> None:
        self._create = create
        self._values: dict[Process, _T] = {}

    def get(self) -> _T:
        process = current_process()
        if process not in self._values:
            with process.mutex:
                if process not in self._values:
                    self._values[process] = self._create()
        return self._values[process]

    def existing(self) -> _T | None:
        return self._values.get(current_process())


class _Forked(BaseException):
    pass


def start_thread(name: str, target: Callable[..., object], *arguments: object) -> None:
    """Starts a daemon thread that no child process inherits. Raises RuntimeError if Python is exiting."""
    monkey = sys.modules.get("gevent.monkey")

    def run() -> None:
        with suppress(_Forked):
            target(*arguments)

    if monkey and monkey.is_module_patched("threading"):
        greenlet = sys.modules["gevent"].spawn(run)
        _greenlets.add(greenlet)
        greenlet.rawlink(_greenlets.discard)
    else:
        threading.Thread(target=run, name=f"lockservice-{name}", daemon=True).start()


def _end_inherited_threads() -> None:
    """Unlike threads, greenlets survive a fork. They would read the responses that are meant for the parent."""
    _processes.clear()
    while _greenlets:
        sys.modules["gevent"].kill(_greenlets.pop(), _Forked)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_end_inherited_threads)

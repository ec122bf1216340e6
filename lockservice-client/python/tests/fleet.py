"""Runs many programs of the ordinary day, each with a client of its own. Host.java has the commands."""

from __future__ import annotations

import hashlib
import logging
import os
import sys
import threading
from collections.abc import Callable

import lockservice
from lockservice._call import COUNT

output = threading.Lock()


def say(*words: object) -> None:
    with output:
        print(" ".join(map(str, words)).replace("\n", " "), flush=True)


class Log(logging.Handler):
    """All clients share one logger, so its lines belong to the host."""

    def emit(self, record: logging.LogRecord) -> None:
        say("host", "logs", record.getMessage())


class Program:
    """Each public method is a command."""

    def __init__(self, name: str, urls: str, authority: str, certificate: str, key: str, discovers: str) -> None:
        self._id = name
        self._client = lockservice.Client(
            urls,
            authority=authority or None,
            certificate=certificate or None,
            key=key or None,
            discover_replicas=discovers == "true",
            name=name,
        )
        self._closed = threading.Event()

    def _keep(self, work: Callable[[], object]) -> None:
        """Runs `work` in the background, and again a second after it has ended."""

        def repeat() -> None:
            while not self._closed.is_set():
                try:
                    work()
                except Exception as error:
                    if not self._closed.is_set():
                        say(self._id, "error", repr(error))
                self._closed.wait(1)

        threading.Thread(target=repeat).start()

    def _await_loss(self, lock: lockservice.Lock) -> None:
        lock.wait_lost()
        say(self._id, "lost", lock.name)

    def hold(self, name: str) -> str:
        lock = self._client.lock(name).acquire()
        threading.Thread(target=self._await_loss, args=[lock]).start()
        return lock.sequencer

    def register(self, service: str) -> None:
        self._client.register(service, self._id, "127.0.0.1", 8080)

    def campaign(self, name: str) -> None:
        def lead(lock: lockservice.Lock) -> None:
            say(self._id, "leads", name)
            self._await_loss(lock)

        self._keep(lambda: self._client.elect(name, lead))

    def watch(self, name: str) -> None:
        def work() -> None:
            for file in self._client.watch(name):
                say(self._id, "sees", name, file and hashlib.sha256(file.content).hexdigest())

        self._keep(work)

    def follow(self, service: str) -> None:
        def work() -> None:
            for instances in self._client.follow(service):
                say(self._id, "sees", service, *(each.id for each in instances))

        self._keep(work)

    def read(self, name: str) -> str:
        return self._client.read(name).text

    def list(self, directory: str) -> int:
        return len(self._client.list(directory))

    def lock(self, name: str) -> int:
        with self._client.lock(name) as lock:
            return lock.token

    def get(self, path: str) -> str:
        return self._client.request("GET", path).body.decode()

    def close(self) -> None:
        del programs[self._id]
        self._closed.set()
        self._client.close()


programs: dict[str, Program] = {}


def run(name: str, command: str, *arguments: str) -> None:
    try:
        if command == "count":
            say(name, "done", COUNT["calls"], COUNT["attempts"])
        elif command == "open":
            programs[name] = Program(name, *arguments)
            say(name, "done")
        else:
            say(name, "done", getattr(programs[name], command)(*arguments))
    except Exception as error:
        say(name, "failed", repr(error))


logging.getLogger("lockservice").addHandler(Log())
for line in sys.stdin:
    threading.Thread(target=run, args=line.rstrip("\n").split("\t")).start()
os._exit(0)

"""The load generator for Python. The README of the comparison describes its input and output."""

from __future__ import annotations

import json
import os
import queue
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from typing import Any
from urllib.parse import urlsplit

import lockservice

SERVICE = "python"
INSTANCE_COUNT = 20
LEASE_SECONDS = 12

# This gives a watch the time to wait for the next change.
WATCH_PAUSE_SECONDS = 0.01


class Lockservice:
    _DIRECTORY = "/ls/local/languages/"

    def __init__(self, addresses: list[str], authority: str | None, certificate: str | None, key: str | None) -> None:
        self._cell = lockservice.Client(
            addresses, authority=authority, certificate=certificate, key=key, lease=LEASE_SECONDS
        )

    def lock(self, name: str) -> None:
        with self._cell.lock(self._DIRECTORY + name):
            pass

    def write(self, name: str, value: bytes) -> None:
        self._cell.write(self._DIRECTORY + name, value)

    def read(self, name: str) -> bytes:
        return self._cell.read(self._DIRECTORY + name).content

    def watch(self, name: str, changed: Callable[[bytes], None]) -> None:
        for file in self._cell.watch(self._DIRECTORY + name):
            changed(file.content if file else b"")

    def register(self, instance: str, address: str, port: int) -> None:
        self._cell.register(SERVICE, instance, address, port)

    def look_up(self) -> list[Any]:
        return self._cell.resolve(SERVICE)


class Etcd:
    _DIRECTORY = "/languages/"
    _INSTANCES = f"/services/{SERVICE}/"

    def __init__(self, addresses: list[str], authority: str | None, certificate: str | None, key: str | None) -> None:
        import etcd3  # type: ignore[import-not-found]

        # This library accepts only one address.
        server = urlsplit(addresses[0])
        self._etcd = etcd3.client(server.hostname, server.port, ca_cert=authority, cert_cert=certificate, cert_key=key)

    def lock(self, name: str) -> None:
        with self._etcd.lock(name, ttl=LEASE_SECONDS):
            pass

    def write(self, name: str, value: bytes) -> None:
        self._etcd.put(self._DIRECTORY + name, value)

    def read(self, name: str) -> bytes:
        return bytes(self._etcd.get(self._DIRECTORY + name)[0])

    def watch(self, name: str, changed: Callable[[bytes], None]) -> None:
        revision = self._etcd.get(self._DIRECTORY + name)[1].mod_revision
        for event in self._etcd.watch(self._DIRECTORY + name, start_revision=revision)[0]:
            changed(event.value)

    def register(self, instance: str, address: str, port: int) -> None:
        self._etcd.put(self._INSTANCES + instance, json.dumps({"id": instance, "address": address, "port": port}))

    def look_up(self) -> list[Any]:
        return [json.loads(value) for value, _ in self._etcd.get_prefix(self._INSTANCES)]


def expect(actual: int, expected: int) -> None:
    if actual != expected:
        raise ValueError(f"a result has the size {actual} instead of {expected}")


@cache
def register_instances(client: Lockservice | Etcd) -> None:
    for i in range(INSTANCE_COUNT):
        client.register(f"instance-{i}", "192.0.2.1", 8000 + i)


@cache
def prepare(client: Lockservice | Etcd, workload: str, size: int, caller: int) -> Callable[[], None]:
    """Returns the operation that one caller repeats on its own name."""
    name, value = f"python-{workload}-{size}-{caller}", os.urandom(size)
    if workload == "lock":
        return lambda: client.lock(name)
    if workload == "write":
        return lambda: client.write(name, value)
    if workload == "read":
        client.write(name, value)
        return lambda: expect(len(client.read(name)), size)
    if workload == "watch":
        client.write(name, value)
        changes: queue.SimpleQueue[bytes] = queue.SimpleQueue()
        threading.Thread(target=client.watch, args=(name, changes.put), daemon=True).start()
        # A watch begins with the current content.
        changes.get()

        def change() -> None:
            client.write(name, value)
            expect(len(changes.get()), size)

        return change
    if workload == "lookup":
        register_instances(client)
        return lambda: expect(len(client.look_up()), INSTANCE_COUNT)
    raise ValueError(f"there is no workload {workload}")


def measure(threads: ThreadPoolExecutor, operations: list[Callable[[], None]], nanos: int, pause: float) -> None:
    started, cpu_before = time.monotonic_ns(), time.process_time_ns()

    def repeat(operation: Callable[[], None]) -> list[int]:
        latencies: list[int] = []
        while not latencies or time.monotonic_ns() - started < nanos:
            begun = time.monotonic_ns()
            operation()
            latencies.append(time.monotonic_ns() - begun)
            if pause:
                time.sleep(pause)
        return latencies

    latencies = [each for of_caller in threads.map(repeat, operations) for each in of_caller]
    print(time.monotonic_ns() - started, time.process_time_ns() - cpu_before, *latencies, flush=True)


def main() -> None:
    system, addresses, *files = sys.argv[1:]
    client = (Etcd if system == "etcd" else Lockservice)(addresses.split(","), *(files or (None, None, None)))
    with ThreadPoolExecutor(max_workers=10_000) as threads:
        for line in sys.stdin:
            workload, callers, size, ms = line.split()
            operations = [prepare(client, workload, int(size), each) for each in range(int(callers))]
            measure(threads, operations, int(ms) * 1_000_000, WATCH_PAUSE_SECONDS if workload == "watch" else 0)


if __name__ == "__main__":
    main()

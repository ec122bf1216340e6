"""An application for gunicorn and Celery. Each request or task increments a counter under a lock."""

from __future__ import annotations

import os
import time
from collections.abc import Callable

import lockservice

TOP = os.environ["TOP"]

client = lockservice.Client(lease=600, timeout=60)

# With TLS, a process must not use the client before it forks.
if not os.environ["LOCKSERVICE_CELL"].startswith("https"):
    client.lock(f"{TOP}/importer", shared=True).acquire()


def increment() -> None:
    with client.lock(f"{TOP}/lock", wait=120) as held:
        file = client.read(f"{TOP}/counter")
        # A worker with greenlets runs the other requests meanwhile, which wait for the lock.
        time.sleep(0.001)
        client.write(f"{TOP}/counter", str(int(file.text) + 1), sequencer=held.sequencer)


def web(_: object, start_response: Callable[[str, list[tuple[str, str]]], object]) -> list[bytes]:
    increment()
    start_response("200 OK", [])
    return [b"done"]


if broker := os.environ.get("BROKER_DIRECTORY"):
    from celery import Celery  # type: ignore[import-not-found]

    folders = dict.fromkeys(("data_folder_in", "data_folder_out", "control_folder"), broker)
    tasks = Celery(broker="filesystem://", broker_transport_options=folders)
    task = tasks.task(increment)

"""The client in servers that fork. The tests need gunicorn, gevent, Celery, and a cell that the variables name."""

from __future__ import annotations

import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import product
from urllib.request import ProxyHandler, build_opener

import lockservice

_REQUESTS = 24

_FORKING_PROGRAM = """
from gevent import monkey
monkey.patch_all()
import os, sys, lockservice
from lockservice import _process

client = lockservice.Client(lease=600, timeout=60, channel=sys.argv[1] == "channel")
held = client.lock(os.environ["TOP"]).acquire()
inherited = list(_process._greenlets)
assert inherited
if os.fork() == 0:
    with client.lock(os.environ["TOP"] + "-child") as own:
        is_right = all(each.dead for each in inherited) and own.is_held() and not held.is_held()
    os._exit(0 if is_right else 1)
assert os.wait()[1] == 0
client.write(os.environ["TOP"] + "-file", "", sequencer=held.sequencer)
"""

_BUSY_PROGRAM = """
from gevent import monkey
monkey.patch_all()
import os, gevent, lockservice
from lockservice._channel import Channel

parent, transfer = os.getpid(), Channel.transfer
Channel.transfer = lambda self: transfer(self) if os.getpid() == parent else os._exit(1)
client = lockservice.Client(timeout=60)
def read():
    while os.getpid() == parent:
        client.request("GET", "/v1/whoami")
readers = [gevent.spawn(read) for _ in range(8)]
for _ in range(100):
    client.request("GET", "/v1/whoami")
    if os.fork() == 0:
        gevent.idle()
        os._exit(0)
    assert os.wait()[1] == 0
gevent.killall(readers)
"""


def _variables() -> dict[str, str]:
    return {**os.environ, "TOP": f"/ls/local/servers/{uuid.uuid4()}"}


@contextmanager
def _running(variables: dict[str, str], *arguments: str, descriptors: tuple[int, ...] = ()) -> Iterator[None]:
    command = [sys.executable, "-m", *arguments]
    with subprocess.Popen(command, env=variables, pass_fds=descriptors, start_new_session=True) as server:
        try:
            yield
        finally:
            os.killpg(server.pid, signal.SIGKILL)


class ServersTest(unittest.TestCase):
    def setUp(self) -> None:
        self.client = lockservice.Client(timeout=60)
        self.addCleanup(self.client.close)

    def variables_with_counter(self) -> dict[str, str]:
        variables = _variables()
        self.client.write(variables["TOP"] + "/counter", "0")
        return variables

    def test_gunicorn(self) -> None:
        for workers, preload in product(("sync", "gthread", "gevent"), ([], ["--preload"])):
            with self.subTest(workers=workers, preload=preload), socket.create_server(("127.0.0.1", 0)) as port:
                variables, url = self.variables_with_counter(), f"http://127.0.0.1:{port.getsockname()[1]}"
                options = ["-b", f"fd://{port.fileno()}", "-w", "2", "-k", workers, "--timeout", "300", *preload]
                threads = ["--threads", "4"] if workers == "gthread" else []
                command = ["gunicorn", *options, *threads, "tests.served:web"]
                with _running(variables, *command, descriptors=(port.fileno(),)), ThreadPoolExecutor(8) as callers:
                    self.assertEqual({b"done"}, set(callers.map(_get, [url] * _REQUESTS)))
                    counter = self.client.read(variables["TOP"] + "/counter")
                    self.assertEqual(str(_REQUESTS), counter.text)

    def test_celery(self) -> None:
        with tempfile.TemporaryDirectory() as broker:
            variables = {**self.variables_with_counter(), "BROKER_DIRECTORY": broker, "C_FORCE_ROOT": "1"}
            send = f"from tests.served import task\nfor _ in range({_REQUESTS}): task.delay()"
            subprocess.run([sys.executable, "-c", send], env=variables, check=True)
            # Each child runs a few tasks, so the pool forks again while the parent's client is running.
            pool = ["--pool", "prefork", "--concurrency", "3", "--max-tasks-per-child", "4"]
            with _running(variables, "celery", "-A", "tests.served:tasks", "worker", *pool):
                counts = self.client.watch(variables["TOP"] + "/counter")
                # A close ends the watch, so a server that makes no progress fails the test.
                watchdog = threading.Timer(240, self.client.close)
                self.addCleanup(watchdog.cancel)
                watchdog.start()
                self.assertIn(str(_REQUESTS), (each.text for each in counts if each))


class GeventTest(unittest.TestCase):
    """Needs a cell without TLS."""

    def test_a_child_inherits_no_greenlet_of_the_client(self) -> None:
        for transport in ("channel", "http"):
            with self.subTest(transport):
                self.assertNotIn("KeyError", self.run_program(_FORKING_PROGRAM, transport))

    def test_a_child_does_not_serve_the_channel_of_a_busy_parent(self) -> None:
        self.run_program(_BUSY_PROGRAM)

    def run_program(self, *arguments: str) -> str:
        ended = subprocess.run([sys.executable, "-c", *arguments], env=_variables(), capture_output=True, text=True)
        self.assertEqual(0, ended.returncode, ended.stderr)
        return ended.stderr


def _get(url: str) -> bytes:
    with build_opener(ProxyHandler({})).open(url, timeout=120) as response:
        return bytes(response.read())

"""Runs one file of kazoo's tests against a cell. Worker.java describes the requests to the host.

The arguments are the name of the file and the port of the host. Without arguments, it prints the names of all files.
"""
import os
import pathlib
import socket
import sys
import tempfile

import kazoo.testing.harness
import kazoo.tests
import pytest

TESTS = pathlib.Path(kazoo.tests.__file__).parent
REPLICAS = 3
EMPTY_KEEP_MS = 60_000

# The superuser and the modules that kazoo's harness gives its ZooKeeper. The tests choose a module with ZOOKEEPER_JAAS_AUTH.
SUPERUSER = "digest:super:D/InIHSb7yEEbrWz8b9l71RjZJU="
MODULES = {
    "digest": 'org.apache.zookeeper.server.auth.DigestLoginModule required user_jaasuser="jaas_password"',
    "gssapi": 'com.sun.security.auth.module.Krb5LoginModule required keyTab="server.keytab" principal="zookeeper/127.0.0.1@KAZOOTEST.ORG"',
}


class Host:
    def __init__(self, port):
        self.lines = socket.create_connection(("127.0.0.1", port)).makefile("rw", encoding="utf-8")

    def ask(self, *fields):
        print(*(" ".join(str(field).split()) for field in fields), sep="\t", file=self.lines, flush=True)
        reply = self.lines.readline()
        if not reply:
            os._exit(0)
        if reply.startswith("error"):
            raise RuntimeError(reply)
        return reply.strip()


class Replica:
    """Stands in for one of the ZooKeeper servers that kazoo's harness starts."""

    def __init__(self, host, cell, number):
        self.host, self.cell, self.number = host, cell, number
        self.client_port = 0
        self.running = False

    @property
    def address(self):
        return f"127.0.0.1:{self.client_port}"

    def run(self):
        if not self.running:
            self.client_port = int(self.host.ask("start", self.cell, self.number, self.client_port))
            self.running = True

    def stop(self):
        self.host.ask("kill", self.cell, self.number)
        self.running = False


class Cell(list):
    """Stands in for the harness's cluster. It starts when a test first asks for it, and anew for another kind of login."""

    def __init__(self, host, directory):
        super().__init__()
        self.host, self.directory = host, directory
        self.login = None

    def get(self):
        login = os.environ.get("ZOOKEEPER_JAAS_AUTH")
        if self and login != self.login:
            self.host.ask("close", self[0].cell)
            self.clear()
        if not self:
            self.login, jaas = login, ""
            if login:
                jaas = pathlib.Path(self.directory, "server.jaas")
                jaas.write_text(f"Server {{ {MODULES[login]}; }};")
            cell = self.host.ask("cell", REPLICAS, EMPTY_KEEP_MS, jaas, SUPERUSER)
            self.extend(Replica(self.host, cell, number + 1) for number in range(REPLICAS))
            self.start()
        return self

    def start(self):
        for replica in self:
            replica.run()


class Reporter:
    """A plugin of pytest that lets the host choose the tests, and tells it how they end."""

    def __init__(self, host, group):
        self.host, self.group = host, group
        self.end = None

    def name(self, nodeid):
        return self.group + "#" + ".".join(nodeid.split("::")[1:])

    def pytest_collection_modifyitems(self, items):
        items[:] = [item for item in items if self.host.ask("found", self.name(item.nodeid)) == "true"]

    def pytest_runtest_logstart(self, nodeid):
        self.host.ask("begin", self.name(nodeid))
        self.end = ("PASSED", "")

    def pytest_runtest_logreport(self, report):
        if report.failed:
            self.end = ("FAILED", report.longreprtext.strip().splitlines()[-1])
        elif report.skipped:
            self.end = ("SKIPPED", report.longrepr[-1])

    def pytest_runtest_logfinish(self):
        self.host.ask("end", *self.end)


def run(group, port):
    host = Host(port)
    options = ["-v", "--tb=native", "-p", "no:cacheprovider", "--disable-warnings"]
    with tempfile.TemporaryDirectory() as directory:
        kazoo.testing.harness.get_global_cluster = Cell(host, directory).get
        if group == "test_sasl":
            host.ask("kdc", directory)
            os.environ.update(KRB5_TEST_ENV=directory, KRB5_CONFIG=f"{directory}/krb5.conf", KRB5CCNAME=f"{directory}/tickets")
        status = pytest.main([*options, str(TESTS / f"{group}.py")], plugins=[Reporter(host, group)])
    sys.stdout.flush()
    if status in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED, pytest.ExitCode.NO_TESTS_COLLECTED):
        host.ask("done")
    # A thread that a test has left behind would keep the process alive.
    os._exit(status)


if len(sys.argv) == 1:
    print(*sorted(file.stem for file in TESTS.glob("test_*.py")), sep="\n")
else:
    run(sys.argv[1], int(sys.argv[2]))

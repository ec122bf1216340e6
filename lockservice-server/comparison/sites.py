#!/usr/bin/env python3
"""Runs five replicas in three simulated sites, loses each site in turn, and prints what clients notice.

Each replica has a network namespace. This program carries their packets, with the delays and the bandwidth below.
It needs root, `ip`, `unshare` and `nsenter`, and uses no network of the machine.
"""

from __future__ import annotations

import argparse
import fcntl
import heapq
import http.client
import itertools
import json
import os
import select
import statistics
import struct
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

SITES = {"A": [1, 2], "B": [3, 4], "C": [5]}
SITE_OF = {replica: site for site, replicas in SITES.items() for replica in replicas}
ROUND_TRIP_SECONDS = {"AB": 0.040, "BC": 0.110, "AC": 0.150}
PREFERRED = "A"
SLOW = "C"
SLOW_BYTES_PER_SECOND = 500_000
# A router drops a packet that would wait for longer.
LONGEST_QUEUE_SECONDS = 0.1
# This program's own address. It stands beside each replica, so its packets are neither delayed nor lost.
CLIENT = 100
ROOT = Path(__file__).resolve().parents[2]


class Network:
    """Carries IP packets between the namespaces."""

    def __init__(self) -> None:
        self.lost: str | None = None
        self.slow_bytes = 0
        # Each namespace ends with this program, which holds the input of its `cat`.
        self._namespaces = {
            each: subprocess.Popen(["unshare", "--net", "cat"], stdin=subprocess.PIPE) for each in SITE_OF
        }
        self._devices = {each: self._device(each) for each in [*SITE_OF, CLIENT]}
        # When the slow line is free again, towards its site and away from it.
        self._free = {True: 0.0, False: 0.0}
        threading.Thread(target=self._carry, daemon=True).start()

    def inside(self, replica: int) -> list[str]:
        return [] if replica == CLIENT else ["nsenter", "--net", "--target", str(self._namespaces[replica].pid)]

    def _device(self, owner: int) -> int:
        device, name = os.open("/dev/net/tun", os.O_RDWR), f"tun{owner}"
        # TUNSETIFF, with IFF_TUN and IFF_NO_PI.
        fcntl.ioctl(device, 0x400454CA, struct.pack("16sH", name.encode(), 0x1001))
        if owner != CLIENT:
            process = self._namespaces[owner].pid
            wait("a namespace", lambda: os.readlink(f"/proc/{process}/ns/net") != os.readlink("/proc/self/ns/net"))
            subprocess.run(["ip", "link", "set", name, "netns", str(process)], check=True)
        for command in ["link set lo up", f"address add 10.77.0.{owner}/24 dev {name}", f"link set {name} up"]:
            subprocess.run([*self.inside(owner), "ip", *command.split()], check=True)
        return device

    def _carry(self) -> None:
        due: list[tuple[float, int, int, bytes]] = []
        order = itertools.count()
        while True:
            seconds = max(0, due[0][0] - time.monotonic()) if due else None
            for device in select.select(self._devices.values(), [], [], seconds)[0]:
                packet = os.read(device, 2048)
                is_ours = packet[0] >> 4 == 4 and packet[19] in self._devices
                if is_ours and (arrival := self._arrival(packet[15], packet[19], len(packet))):
                    heapq.heappush(due, (arrival, next(order), packet[19], packet))
            while due and due[0][0] <= time.monotonic():
                _, _, receiver, packet = heapq.heappop(due)
                os.write(self._devices[receiver], packet)

    def _arrival(self, sender: int, receiver: int, length: int) -> float | None:
        now = time.monotonic()
        if CLIENT in (sender, receiver) or SITE_OF[sender] == SITE_OF[receiver]:
            return now
        sites = "".join(sorted(SITE_OF[sender] + SITE_OF[receiver]))
        if self.lost and self.lost in sites:
            return None
        if SLOW in sites:
            is_inward = SITE_OF[receiver] == SLOW
            if self._free[is_inward] - now > LONGEST_QUEUE_SECONDS:
                return None
            now = self._free[is_inward] = max(now, self._free[is_inward]) + length / SLOW_BYTES_PER_SECOND
            self.slow_bytes += length if is_inward else 0
        return now + ROUND_TRIP_SECONDS[sites] / 2


def wait(what: str, is_there: Callable[[], object], seconds: float = 300) -> float:
    """Returns how long it took."""
    began = time.monotonic()
    while not is_there():
        if time.monotonic() - began > seconds:
            sys.exit(f"failed: waited {seconds} s for {what}")
        time.sleep(0.1)
    return time.monotonic() - began


def ask(replica: int, path: str, method: str = "GET", body: bytes | None = None, seconds: float = 10) -> bytes | None:
    """The body of the reply, or None after a failure."""
    connection = http.client.HTTPConnection(f"10.77.0.{replica}", 7301, timeout=seconds)
    try:
        connection.request(method, path, body)
        reply = connection.getresponse()
        return reply.read() if reply.status < 300 else None
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def write(replica: int, name: str, content: bytes = b"x") -> bool:
    return ask(replica, f"/v1/files/ls/local/{name}?parents=true", "PUT", content) is not None


def status(replica: int = 1, query: str = "") -> dict[str, Any]:
    return dict(json.loads(ask(replica, f"/v1/cell{query}") or "{}"))


def is_whole() -> bool:
    return status().get("faultTolerance") == 2 and all(ask(each, "/health/ready") for each in SITE_OF)


class Cell:
    def __init__(self, directory: Path) -> None:
        self.network = Network()
        self._directory = directory
        self._processes: dict[int, subprocess.Popen[bytes]] = {}

    def start(self, replica: int, jar: Path, has_priorities: bool) -> None:
        members = [{"id": each, "host": f"10.77.0.{each}", "bus": 7401, "http": 7301} for each in SITE_OF]
        for each in SITES[PREFERRED] if has_priorities else []:
            members[each - 1]["priority"] = 1
        config = self._directory / f"cell-{replica}.yaml"
        config.write_text(json.dumps({"cell": "local", "security": {"mode": "open"}, "replicas": members}))
        # Five replicas share this machine, so each saves the work of the optimizing compiler.
        java = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx512m", "-jar", str(jar)]
        options = ["--config", str(config), "--replica", str(replica), "--data", f"{self._directory}/data-{replica}"]
        with (self._directory / f"log-{replica}").open("ab") as log:
            command = [*self.network.inside(replica), *java, *options]
            self._processes[replica] = subprocess.Popen(command, stdout=log, stderr=log)

    def restart_all(self, jar: Path, has_priorities: bool) -> None:
        """The manual's rolling restart."""
        for replica in SITE_OF:
            lockctl("may-stop", str(replica), "--wait", "5m")
            self._processes[replica].terminate()
            self._processes[replica].wait()
            self.start(replica, jar, has_priorities)
            wait(f"replica {replica}", partial(ask, replica, "/health/ready"))

    def close(self) -> None:
        for process in self._processes.values():
            process.kill()
            process.wait()


def lockctl(*arguments: str) -> None:
    cell = ",".join(f"http://10.77.0.{each}:7301" for each in SITE_OF)
    jar = ROOT / "lockservice-client/target/lockctl.jar"
    subprocess.run(["java", "-jar", str(jar), "--cell", cell, *arguments], check=True, stdout=subprocess.DEVNULL)


class Writers:
    """One client at each site, which keeps writing new files."""

    def __init__(self) -> None:
        self.acknowledged: list[tuple[str, str, float]] = []
        self._is_over = False
        self._threads = [threading.Thread(target=self._write, args=[site], daemon=True) for site in SITES]
        for each in self._threads:
            each.start()

    def _write(self, site: str) -> None:
        for number in itertools.takewhile(lambda _: not self._is_over, itertools.count()):
            name = f"written/{site}{number}"
            if write(SITES[site][0], name, name.encode()):
                self.acknowledged.append((site, name, time.monotonic()))
            time.sleep(0.05)

    def longest_pause(self, site: str, since: float) -> float:
        times = [since, *(at for of, _, at in self.acknowledged if of == site and at > since), time.monotonic()]
        return max(later - earlier for earlier, later in zip(times, times[1:]))

    def check(self) -> None:
        self._is_over = True
        for each in self._threads:
            each.join()
        wait("a write", partial(write, 1, "last"))
        for replica in SITE_OF:
            wait("the last write", partial(read, replica, "last"))
            if missing := [name for _, name, _ in self.acknowledged if read(replica, name) != name.encode()]:
                sys.exit(f"failed: replica {replica} lacks the acknowledged writes {missing}")
        print(f"each replica has all {len(self.acknowledged)} acknowledged writes")


def read(replica: int, name: str) -> bytes | None:
    return ask(replica, f"/v1/files/ls/local/{name}?consistency=stale")


def lose_each_site(network: Network, writers: Writers) -> None:
    for site in SITES:
        wait("a whole cell", is_whole)
        leader, began, network.lost = status()["leader"], time.monotonic(), site
        time.sleep(10)
        pause = max(writers.longest_pause(other, began) for other in SITES if other != site)
        network.lost = None
        back = wait("a whole cell", is_whole)
        with_leader = " with the leader" if SITE_OF[leader] == site else ""
        print(f"site {site} lost{with_leader}: writes paused {pause:.1f} s; whole {back:.1f} s after its return")


def median_ms(call: Callable[[], object]) -> float:
    return statistics.median(wait("a call", call) for _ in range(21)) * 1000


def time_calls() -> None:
    for site, (replica, *_) in SITES.items():
        writing = median_ms(partial(write, replica, "timed"))
        reading = median_ms(partial(ask, replica, "/v1/files/ls/local/timed"))
        print(f"at site {site}: a write takes {writing:.0f} ms, a read {reading:.0f} ms")


def catch_up(network: Network) -> None:
    (far,), files, size = SITES[SLOW], 40, 125_000
    network.lost = SLOW
    # Until then the connection would keep the writes, and deliver them later.
    time.sleep(6)
    for number in range(files):
        wait("a write", partial(write, 1, f"large/{number}", os.urandom(size)))
    before, network.lost = network.slow_bytes, None
    leaders: list[int | None] = []

    def has_all() -> object:
        leaders.append(status(far, "?consistency=stale").get("leader"))
        return read(far, f"large/{files - 1}")

    seconds = wait("the slow replica", has_all)
    losses = sum(1 for earlier, later in zip(leaders, leaders[1:]) if earlier and not later)
    carried = (network.slow_bytes - before) / 1e6
    print(
        f"site {SLOW} got {files * size / 1e6:.1f} MB in {seconds:.0f} s, {carried:.1f} MB sent, leader lost: {losses}"
    )


def await_preferred() -> None:
    wait("the preferred site", lambda: status().get("leader") in SITES[PREFERRED] and is_whole())
    print(f"site {PREFERRED} leads")


def run(cell: Cell, earlier: Path | None) -> None:
    jar = ROOT / "lockservice-server/target/lockservice-server.jar"
    for replica in SITE_OF:
        cell.start(replica, earlier or jar, not earlier)
    wait("a whole cell", is_whole)
    writers = Writers()
    if earlier:
        lose_each_site(cell.network, writers)
        cell.restart_all(jar, False)
        lockctl("upgrade", "finish")
        # An earlier release refuses the key.
        cell.restart_all(jar, True)
        print("upgraded")
    await_preferred()
    time_calls()
    catch_up(cell.network)
    lose_each_site(cell.network, writers)
    await_preferred()
    writers.check()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--upgrade-from", type=Path, metavar="JAR", help="begin with this server, and upgrade it")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if os.geteuid() != 0:
        parser.error("only root can make the network devices; run it with sudo")
    if not options.inside:
        os.execvp("unshare", ["unshare", "--net", sys.executable, "-u", *sys.argv, "--inside"])
    with tempfile.TemporaryDirectory() as directory:
        cell = Cell(Path(directory))
        try:
            run(cell, options.upgrade_from)
        finally:
            cell.close()


if __name__ == "__main__":
    main()

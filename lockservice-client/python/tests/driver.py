"""Does what the shared scenarios say. Driver.java has the commands."""

from __future__ import annotations

import gc
import os
import sys
import threading
import time
import tracemalloc
from concurrent.futures import ThreadPoolExecutor

import lockservice

client = lockservice.Client(
    lease=int(sys.argv[1]) / 1000,
    timeout=int(sys.argv[2]) / 1000,
    discover_replicas=os.environ.get("DRIVER_DISCOVERS") == "1",
)


def say(line: str) -> None:
    # Without a buffer, because Python aborts if a thread holds its mutex at the exit.
    os.write(1, f"{line}\n".encode())


class Commands:
    held: lockservice.Lock
    key: str | None = None

    def lock(self, name: str, wait_ms: str = "") -> object:
        self.held = held = client.lock(name, wait=int(wait_ms) / 1000 if wait_ms else None).acquire()

        def report() -> None:
            held.wait_lost()
            say("lost")

        threading.Thread(target=report, daemon=True).start()
        return held.token

    def work(self, name: str, end: str, looks: str = "") -> None:
        with client.lock(name) as held:
            say(f"works {name} {held.token}")
            while not os.path.exists(end):
                if looks and not held.is_held():
                    looks = ""
                    say(f"told {name}")
                time.sleep(0.05)

    def cycle(self, name: str, count: str) -> None:
        for _ in range(int(count)):
            with client.lock(name):
                time.sleep(0.005)

    def many(self, prefix: str, count: str) -> None:
        with ThreadPoolExecutor(20) as threads:
            locks = list(threads.map(lambda each: client.lock(f"{prefix}{each}").acquire(), range(int(count))))

        def report() -> None:
            while all(each.is_held() for each in locks):
                time.sleep(0.2)
            say("lost")

        threading.Thread(target=report, daemon=True).start()

    def remaining(self) -> object:
        return int(self.held.remaining() * 1000)

    def release(self) -> None:
        self.held.release()

    def elect(self, name: str) -> None:
        def lead(held: lockservice.Lock) -> None:
            self.held = held
            say(f"leads {held.token} {time.monotonic_ns()}")
            while (now := time.monotonic_ns()) and held.is_held():
                say(f"believes {held.token} {now}")
                held.wait_lost(0.05)
            say(f"stopped {held.token}")

        client.elect(name, lead, note="python")

    def leader(self, name: str) -> object:
        leader = client.leader(name)
        return leader.note if leader else "-"

    def fenced(self, name: str) -> object:
        held = self.held
        return f"{held.token} {client.write(name, 'fenced', sequencer=held.sequencer)}"

    def register(self, service: str, instance: str) -> None:
        client.register(service, instance, "10.0.0.7", 8080, tags=[instance])

    def resolve(self, service: str, tag: str) -> object:
        return (
            "["
            + ",".join(f"{each.id}@{each.address}:{each.port}" for each in client.resolve(service, tags=[tag]))
            + "]"
        )

    def follow(self, service: str) -> None:
        for instances in client.follow(service):
            for each in instances:
                say(f"follows {each.id}")

    def read(self, name: str) -> object:
        file = client.read(name)
        return f"{file.text} {file.version}"

    def write(self, name: str, content: str, version: str | None = None) -> object:
        key, self.key = self.key, None
        try:
            if version == "-":
                return client.write(name, content, if_missing=True, key=key)
            return client.write(name, content, if_version=version, key=key)
        except lockservice.OutcomeUnknown as unknown:
            self.key = unknown.key
            raise

    def delete(self, name: str, version: str | None = None) -> object:
        return str(client.delete(name, if_version=version)).lower()

    def list(self, name: str) -> object:
        return f"[{','.join(client.list(name))}]"

    def watch(self, name: str) -> None:
        for file in client.watch(name):
            say(f"seen {file.text if file else '-'}")

    def ephemeral(self, path: str) -> None:
        client.session().request("PUT", path, b"")

    def get(self, path: str) -> object:
        return client.request("GET", path).body.decode().strip()

    def heap(self) -> object:
        gc.collect()
        return tracemalloc.get_traced_memory()[0]

    def close(self) -> None:
        client.close()


def run(commands: Commands, verb: str, *arguments: str) -> None:
    try:
        result = getattr(commands, verb)(*arguments)
        say(f"{verb}: {'ok' if result is None else result}")
    except lockservice.Error as error:
        say(f"{verb}: error {error.code} {error}")


if __name__ == "__main__":
    commands = Commands()
    for line in sys.stdin:
        threading.Thread(target=run, args=(commands, *line.rstrip("\n").split("\t")), daemon=True).start()

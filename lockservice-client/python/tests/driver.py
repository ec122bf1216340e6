"""Does what the shared scenarios say. Driver.java has the commands."""

from __future__ import annotations

import asyncio
import gc
import logging
import os
import sys
import threading
import time
import tracemalloc
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any

import lockservice
from lockservice._call import COUNT

client = lockservice.Client(
    lease=int(sys.argv[1]) / 1000,
    timeout=int(sys.argv[2]) / 1000,
    discover_replicas=os.environ.get("DRIVER_DISCOVERS") == "1",
    channel=os.environ.get("DRIVER_HTTP") != "1",
    start_in_background=os.environ.get("DRIVER_BACKGROUND") == "1",
)


# A pipe would mix the long lines of several threads.
speaking = threading.RLock()


def say(line: str) -> None:
    # Without a buffer, because Python aborts if a thread holds its mutex at the exit.
    with speaking:
        os.write(1, f"{line}\n".encode())


class OwnError(Exception):
    code = "own"


class Work:
    """The work under one hold. Part.java has its orders."""

    def __init__(self, part: str, held: lockservice.Lock) -> None:
        self.part, self.held = part, held
        self.is_told = False
        say(f"{part} begins {held.token}")

    def run(self) -> None:
        while self.obey(self.held.wait_lost(0)):
            time.sleep(0.05)

    async def run_async(self) -> None:
        """Goes on after the cancellation that a loss causes, like the work in the other languages."""
        work = asyncio.create_task(self.obey_async())
        while not work.done():
            with suppress(asyncio.CancelledError):
                await asyncio.wait([work])
        work.result()

    async def obey_async(self) -> None:
        lost = asyncio.create_task(self.held.lost())
        try:
            while await asyncio.to_thread(self.obey, lost.done()):
                await asyncio.sleep(0.05)
        finally:
            lost.cancel()

    def obey(self, is_lost: bool) -> bool:
        """Returns whether the work goes on."""
        if is_lost and not self.is_told:
            self.is_told = True
            say(f"{self.part} told {self.held.token}")
        file = Path(f"{self.part}.{self.held.token}")
        if not file.exists():
            return True
        write, end = file.read_text().split()
        file.unlink()
        try:
            if write == "state":
                say(f"{self.part} wrote {self.held.token} {self.held.state()}")
            elif write != "-":
                content = "x" * (2000 if write == "flood" else 1)
                sequencer = None if write == "unfenced" else self.held.sequencer
                version = client.write(f"{self.held.name}-data", content, sequencer=sequencer)
                say(f"{self.part} wrote {self.held.token} {version}")
        except lockservice.Error as error:
            say(f"{self.part} wrote {self.held.token} error {error.code}")
            if end == "throw":
                raise
            if end == "wrap":
                raise OwnError("a bad record") from error
        if end == "resign":
            self.held.step_down()
        if end == "fail":
            raise OwnError("a bad record")
        return end != "return"


def play(part: str, call: Callable[[], object]) -> None:
    try:
        result = call()
        say(f"{part} ended {'ok' if result is None else str(result).lower()}")
    except (lockservice.Error, OwnError) as error:
        if isinstance(error.__cause__, OwnError):
            say(f"{part} cause own")
        say(f"{part} ended error {error.code} {error}")


def begin_run(part: str, run: lockservice.JobRun) -> Work:
    say(f"{part} runs {run.lock.token} {run.tick} {run.attempt} {time.time_ns() // 1_000_000}")
    return Work(part, run.lock)


class Commands:
    held: lockservice.Lock
    registration: lockservice.Registration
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

    def nest(self, name: str, end: str) -> None:
        with client.lock(name) as held:
            say(f"works {name} {held.token}")
            while not os.path.exists(end):
                time.sleep(0.05)
            with client.lock(f"{name}-inner") as inner:
                client.write(f"{name}-data", "", sequencer=inner.sequencer)

    def hold(self, name: str, part: str, wait_ms: str = "") -> None:
        play(part, lambda: self.run_block(client.lock(name, wait=int(wait_ms) / 1000 if wait_ms else None), part))

    def stand(self, name: str, part: str, retry: str = "") -> None:
        play(part, lambda: self.run_candidate(name, part, retry_on_error=bool(retry)))

    def advertise(self, name: str, part: str, words: str) -> None:
        instance, _, tag = words.partition(",")
        advertised = self.registration if instance == "-" else tuple(instance.split("/"))
        play(part, lambda: self.run_candidate(name, part, advertise=advertised, tag=tag or None, retry_on_error=True))

    def once(self, name: str, part: str, words: str) -> None:
        given = {key: int(value) for key, value in (each.split("=") for each in words.split(","))}
        times = {key: given[key] / 1000 for key in ("every", "wait") if key in given}
        play(
            part, lambda: self.run_job(name, part, tick=given.get("tick"), max_attempts=given.get("attempts"), **times)
        )

    def run_block(self, lock: lockservice.Lock, part: str) -> None:
        with lock as held:
            Work(part, held).run()

    def run_candidate(self, name: str, part: str, **options: Any) -> None:
        client.elect(name, lambda held: Work(part, held).run(), **options)

    def run_job(self, name: str, part: str, **options: Any) -> object:
        return client.once(name, lambda run: begin_run(part, run).run(), **options)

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
        self.registration = client.register(service, instance, "10.0.0.7", 8080, tags=[instance])

    def checked(self, service: str, instance: str, port: str) -> None:
        check = {"http": f"/{instance}", "intervalMs": 500}
        self.registration = client.register(service, instance, "127.0.0.1", int(port), check=check, down="starting")

    def started(self) -> None:
        self.registration.wait_started()

    def report(self, status: str, reason: str = "") -> None:
        if status == "up":
            self.registration.report_up()
        else:
            (self.registration.report_down if status == "down" else self.registration.drain)(reason)

    def deregister(self) -> None:
        self.registration.close()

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

    def tree(self, name: str) -> None:
        for files in client.watch_directory(name):
            say(
                f"files [{','.join(f'{leaf}={file.content[:4].hex()}@{file.version}' for leaf, file in files.items())}]"
            )

    def leaders(self, name: str) -> None:
        for leader in client.watch_leader(name):
            say(f"led by {leader.note if leader else '-'}")

    def ephemeral(self, path: str) -> None:
        client.session().request("PUT", path, b"")

    def get(self, path: str) -> object:
        return client.request("GET", path).body.decode().strip()

    def further(self) -> object:
        return str(COUNT["attempts"] - COUNT["calls"])

    def heap(self) -> object:
        gc.collect()
        return tracemalloc.get_traced_memory()[0]

    def close(self) -> None:
        client.close()


class AsyncCommands(Commands):
    """Runs `nest`, `hold`, `stand`, `advertise` and `once` as tasks of one event loop."""

    def __init__(self) -> None:
        self.jobs: dict[str, asyncio.Future[bool]] = {}
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.loop.run_forever, daemon=True).start()

    def nest(self, name: str, end: str) -> None:
        async def write() -> None:
            async with client.lock(f"{name}-inner") as inner:
                await asyncio.to_thread(client.write, f"{name}-data", "", sequencer=inner.sequencer)

        async def block() -> None:
            async with client.lock(name) as held:
                say(f"works {name} {held.token}")
                while not await asyncio.to_thread(os.path.exists, end):
                    await asyncio.sleep(0.05)
                await asyncio.create_task(write())

        asyncio.run_coroutine_threadsafe(block(), self.loop).result()

    def run_block(self, lock: lockservice.Lock, part: str) -> None:
        async def block() -> None:
            async with lock as held:
                await Work(part, held).run_async()

        asyncio.run_coroutine_threadsafe(block(), self.loop).result()

    def run_candidate(self, name: str, part: str, **options: Any) -> None:
        async def lead(held: lockservice.Lock) -> None:
            await Work(part, held).run_async()

        asyncio.run_coroutine_threadsafe(client.elect(name, lead, **options), self.loop).result()

    def run_job(self, name: str, part: str, **options: Any) -> object:
        async def work(run: lockservice.JobRun) -> None:
            await begin_run(part, run).run_async()

        async def call() -> object:
            self.jobs[part] = asyncio.ensure_future(client.once(name, work, **options))
            try:
                return await self.jobs[part]
            except asyncio.CancelledError:
                return "error cancelled"

        return asyncio.run_coroutine_threadsafe(call(), self.loop).result()

    def cancel(self, part: str) -> None:
        self.loop.call_soon_threadsafe(self.jobs[part].cancel)


def run(commands: Commands, verb: str, *arguments: str) -> None:
    try:
        result = getattr(commands, verb)(*arguments)
        say(f"{verb}: {'ok' if result is None else result}")
    except lockservice.Error as error:
        say(f"{verb}: error {error.code} {error}")


if __name__ == "__main__":
    logging.basicConfig(level=logging.INFO)
    commands = AsyncCommands() if os.environ.get("DRIVER_ASYNCIO") else Commands()
    for line in sys.stdin:
        threading.Thread(target=run, args=(commands, *line.rstrip("\n").split("\t")), daemon=True).start()

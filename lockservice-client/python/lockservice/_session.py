"""Sessions, and the leases that an application can rely on."""

from __future__ import annotations

import atexit
import math
import re
import socket
import threading
import time
from collections.abc import Callable, Mapping
from contextlib import nullcontext, suppress
from contextvars import ContextVar
from functools import partial
from typing import Any, NamedTuple

from ._call import Timing
from ._cell import BRIEF_SECONDS, Cell, Turns
from ._clock import POLL_INTERVAL_SECONDS, Stopwatch, backoff, pause, spread
from ._errors import Closed, Error, OutcomeUnknown, SessionExpired, Unavailable, without_effect
from ._overdue import OverdueCallbacks
from ._process import PerProcess, current_process, start_thread
from ._replicas import Response, log
from ._starts import Starts

# The cell's clock may be faster by this share, as its setting clock.driftPercent allows by default.
_DRIFT = 0.16

# Shorter than the timeouts of common proxies.
_LONGEST_WAIT_SECONDS = 20

# Over plain HTTP, a waiting keep-alive takes a connection. Further sessions wait here, unless they are in a queue.
_MAX_WAITING = 64

# The first keep-alive waits this long, unless the session enters a queue. A short hold then needs none.
_FIRST_KEEP_ALIVE_SECONDS = 0.05

# A close looks this often whether the work and the releases have ended.
_CLOSE_POLL_INTERVAL_SECONDS = 0.01

# A new leader of the cell gives each session a new lease, so a session can outlive its lease here.
_GRACE_SECONDS = 45

# After the maximum hold time, the code under a lock has this long to stop before the client releases the lock.
_LAST_GRACE_SECONDS = 1

_LOSSES = {
    "session-expired": "the cell reported that the session has expired or was closed",
    "sequencer-invalid": "the lock was revoked",
}

_JSON = {"Content-Type": "application/json"}

# The sessions of all clients that the cell may still have.
_open: PerProcess[set[Session]] = PerProcess(set)

# The sessions of the blocks around the running code. Tasks and `asyncio.to_thread` inherit them.
_enclosing: ContextVar[tuple[Session, ...]] = ContextVar("lockservice", default=())


class Block(NamedTuple):
    """A `with` or a leader's work: the lock's name within the cell, and the thread or task that runs it."""

    name: str
    is_shared: bool
    runner: object

    def excludes(self, inner: Block) -> bool:
        return self.runner is inner.runner and self.name == inner.name and not (self.is_shared and inner.is_shared)


class Sessions:
    """The open sessions of a client."""

    def __init__(self, cell: Cell, name: str, lease: float, start_in_background: bool) -> None:
        self.cell = cell
        self.starts = Starts(cell, start_in_background)
        self._closing: Stopwatch | None = None
        self._name = name
        self.lease = lease
        # The sessions outside a queue whose keep-alive waits at the cell.
        self.waiting: PerProcess[set[Session]] = PerProcess(set)
        # Keep-alives never wait behind calls.
        self.turns = Turns()
        self._warned = threading.Lock()
        self.overdue = OverdueCallbacks(cell.timeout)

    def is_closing(self) -> bool:
        return self._closing is not None

    def enclosing(self) -> tuple[Session, ...]:
        """The sessions of this client's blocks around the caller."""
        return tuple(each for each in _enclosing.get() if each._client is self)

    def refuses(self, enclosing: tuple[Session, ...]) -> bool:
        """Whether the close ends a wait inside these blocks. It spares work that has not seen the stop."""
        if self._closing is None:
            return False
        running = [each for each in enclosing if each._worker]
        # The work needs the other half of the time for its last write and its release.
        is_late = self._closing.elapsed() >= self.cell.timeout / 2
        has_quit = any(each._has_seen_stop or each._is_over for each in running)
        return is_late or has_quit or not running or self.cell.refuses_calls

    def check_open(self, enclosing: tuple[Session, ...] = ()) -> None:
        if self.refuses(enclosing):
            raise Closed("closed", "this client is closed")

    def open(
        self,
        name: str | None = None,
        is_over: Callable[[], bool] | None = None,
        timing: Timing | None = None,
        enclosing: tuple[Session, ...] = (),
    ) -> Session:
        self.check_open(enclosing)
        host = re.sub("[^!-~]", "", socket.gethostname())[:64] or "unknown"
        fields = {"client": (name or self._name)[:128], "leaseMs": round(self.lease * 1000)}
        sent = Stopwatch()
        try:
            opened = self.cell.request(
                "POST", "/v1/sessions", fields, {"Lockservice-Host": host}, timing, is_over
            ).json()
        except OutcomeUnknown as error:
            self.check_open(enclosing)
            raise without_effect(error, "no session was opened") from error
        session = Session(self, opened, sent, enclosing)
        if self.refuses(enclosing):
            session._close(0)
        self.check_open(enclosing)
        return session

    def request(self, method: str, path: str, body: Any, headers: Mapping[str, str], wait: float) -> Response:
        """Sends a request of the program."""
        return self.cell.request(method.upper(), path, body, headers, Timing(self.cell.timeout, wait))

    def is_blocked_by_itself(self, inner: Block) -> bool:
        """Whether the thread or task that asks for a lock is inside a block that holds it."""
        return any(each._block and each._block.excludes(inner) and not each._is_over for each in self._own())

    def _own(self) -> list[Session]:
        return [each for each in list(_open.get()) if each._client is self]

    def close(self) -> None:
        """Each caller takes all steps itself. A signal handler must not wait for a close that it has interrupted."""
        started = self._tell()
        if all(each._worker is not threading.current_thread() for each in self._own()):
            self._finish(started)
            return
        # The caller's own work can end only after this call. If Python starts no thread any more, the exit finishes.
        with suppress(RuntimeError):
            start_thread("close", self._finish, started)

    def _tell(self) -> Stopwatch:
        """Tells the holders, and ends the waits and registrations. Returns the time since the first close."""
        started = self._closing = self._closing or Stopwatch()
        self.overdue.close()
        for each in self._own():
            if each._is_relied_on or not self.refuses(each._enclosing):
                each._notify()
            else:
                each._close(0)
        return started

    def _finish(self, started: Stopwatch) -> None:
        cell = self.cell

        def wait(seconds: float, is_open: Callable[[Session], bool]) -> None:
            pause(seconds, lambda: cell.is_stopped or not any(map(is_open, self._own())), _CLOSE_POLL_INTERVAL_SECONDS)

        wait(cell.timeout - started.elapsed(), lambda each: each._worker is not None)
        cell.refuses_calls = True
        unfinished = sorted(each._lock_name for each in self._own() if each._worker)
        if unfinished and self._warned.acquire(blocking=False):
            log.warning(
                "the client is closing, but the code that holds %s has not finished; the lock stays held until the "
                "lease expires. Finish the work sooner, or raise the client's timeout",
                ", ".join(unfinished),
            )
        # If the work has not stopped, its leases run out.
        for each in self._own():
            if not each._guards_work():
                each._close(0)
        wait(max(BRIEF_SECONDS, cell.timeout - started.elapsed()), lambda each: not each._guards_work())
        cell.stop()


@atexit.register
def _close_all() -> None:
    own = list(_open.get())
    for each in own:
        if (worker := each._worker) and (worker is threading.current_thread() or not worker.is_alive()):
            each._worker = None
    for client, started in [(client, client._tell()) for client in {each._client for each in own}]:
        client._finish(started)


class Session:
    """A session that a background thread keeps alive. It is permanently lost once its lease may have expired."""

    def __init__(
        self, client: Sessions, opened: dict[str, Any], sent: Stopwatch, enclosing: tuple[Session, ...]
    ) -> None:
        self.id: str = opened["session"]
        self._client = client
        self._cell = client.cell
        self._lease: float = opened["leaseMs"] / 1000
        self._trusted = (sent, self._trust(opened["leaseMs"]))
        self._process = current_process()
        self._changed = threading.Condition()
        # Until a program relies on the lease, the session outlasts any outage that the cell forgives.
        self._is_relied_on = False
        # The thread that works under its lock.
        self._worker: threading.Thread | None = None
        # The release carries this sequencer, so that the cell reports a loss that the client has not heard of.
        self._fence: str | None = None
        # The time since the grant, and the maximum hold time.
        self._hold_limit: tuple[Stopwatch, float] | None = None
        self._block: Block | None = None
        self._lock_name = ""
        # The blocks inside which it waits for its lock, or holds it without a block of its own.
        self._enclosing = enclosing
        # Whether its candidacy has ended, and whether the program has ever asked about its lease.
        self._is_dismissed = False
        self._is_looked_at = False
        self._is_over = False
        # Why it has ended, unless the program has closed it.
        self._loss: str | None = None
        self._on_loss: Callable[[], None] = lambda: None
        # Whether any code has seen a stop request, and whether the thread or tasks of the block or callback have.
        self._has_seen_stop = False
        self._is_seen_by_holder = False
        self._log_loss: Callable[[str], None] = partial(log.warning, "session %s is lost: %s", self.id)
        self._is_queued = False
        self._was_granted = False
        self._closing = threading.Lock()
        self._deleted = threading.Event()
        _open.get().add(self)
        start_thread("keep-alive", self._keep_alive)

    def _trust(self, lease_ms: int) -> float:
        """How much of a lease a program may use. The margin leaves it time to stop."""
        return lease_ms / 1000 * (1 - _DRIFT) - min(1, self._lease / 6)

    def _begin_block(self, block: Block) -> None:
        self._block, self._enclosing = block, ()
        _enclosing.set((*(each for each in _enclosing.get() if each._worker), self))
        self._client.overdue.begin(self, self._lock_name)
        if self._loss or self._must_stop():
            self._client.overdue.told(self)

    def _end_block(self) -> None:
        """A thread that lives on must not keep the session and its client from the garbage collector."""
        _enclosing.set(tuple(each for each in _enclosing.get() if each is not self))
        self._client.overdue.end(self)

    def _guards_work(self) -> bool:
        """Whether work runs under its lock, or has taken that lock and still runs."""
        return (
            self._is_relied_on and not self._closing.locked() and any(each._worker for each in (self, *self._enclosing))
        )

    def _must_stop(self) -> bool:
        return self._is_dismissed or self._client.is_closing()

    def _request_stop(self) -> None:
        self._is_dismissed = True
        self._client.overdue.told(self)
        self._notify()

    def _limit_hold(self, seconds: float) -> None:
        """Loses the lock after this time, and releases it soon afterwards even if its code is still running."""
        granted = Stopwatch()
        self._hold_limit = (granted, seconds)

        def watch() -> None:
            for end in (seconds, seconds + _LAST_GRACE_SECONDS):
                while (left := end - granted.elapsed()) > 0:
                    if self._deleted.wait(min(left, POLL_INTERVAL_SECONDS)) or self._cell.is_stopped:
                        return
                self._left()
            self._begin_delete()

        start_thread("max-hold", watch)

    def _hold_left(self) -> float:
        return self._hold_limit[1] - self._hold_limit[0].elapsed() if self._hold_limit else math.inf

    def _report(self, has_ended: bool) -> bool:
        is_stop = has_ended and not self._is_over
        self._has_seen_stop |= is_stop
        self._is_seen_by_holder |= is_stop and self in _enclosing.get()
        return has_ended

    def remaining(self) -> float:
        """Returns how many seconds the session is guaranteed to live without another response, or 0 once it is lost."""
        self._is_looked_at = True
        left = 0 if self._must_stop() else max(0, min(self._hold_left(), self._left()))
        return 0 if self._report(left == 0) else left

    def _left(self) -> float:
        sent, seconds = self._trusted
        left = seconds - sent.elapsed()
        if not self._process.is_current():
            self._is_over = True
        elif left <= 0 and self._is_relied_on:
            self._end("the client could not renew its lease in time")
        elif self._hold_limit and self._hold_left() <= 0:
            self._end(f"its maximum hold time of {self._hold_limit[1]:g} s has elapsed")
        return 0 if self._is_over else max(0, left)

    def wait_lost(self, timeout: float | None = None) -> bool:
        """Waits until the session is lost or closed. Returns False if the timeout expires first."""
        self._is_looked_at = True
        self._wait(self._must_stop, timeout)
        return self._report(self._is_over or self._must_stop())

    def _wait(self, is_done: Callable[[], bool], timeout: float | None) -> None:
        started = Stopwatch()
        self._left()
        if self._is_over:
            # After a fork, a thread that is gone may hold the mutex.
            return
        with self._changed:
            while True:
                lease = self._left()
                left = math.inf if timeout is None else timeout - started.elapsed()
                if self._is_over or is_done() or left <= 0:
                    return
                self._changed.wait(min(left, lease or POLL_INTERVAL_SECONDS, POLL_INTERVAL_SECONDS))

    def _rely(self, is_over: Callable[[], bool] = lambda: False) -> None:
        """Waits until the lease is certain. It may have run out while a reply was on its way."""
        self._wait(lambda: self._left() > 0 or is_over(), self._cell.timeout)
        if self._left() == 0 and not self._is_over:
            raise Unavailable("unavailable", "the cell has not confirmed the session")
        self._is_relied_on = True
        self._check()

    def _check(self) -> None:
        self._left()
        if self._is_over:
            raise SessionExpired("session-expired", f"session {self.id} is lost or closed")

    def request(
        self, method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None, *, wait: float = 0
    ) -> Response:
        """Like `Client.request`, in this session."""
        self._check()
        return self._client.request(method, path, body, {**(headers or {}), "Lockservice-Session": self.id}, wait)

    def _spare(self) -> float:
        """For how long the next keep-alive can be put off."""
        return self._left() - self._cell.replicas.round_trip - self._lease / 2

    def _put_off(self, seconds: float) -> None:
        """Delays the next keep-alive, unless the session enters a queue."""
        with self._changed:
            self._changed.wait_for(lambda: self._is_over or self._is_queued, seconds)

    def _keep_alive(self) -> None:
        ack, failures, waiting = 0, 0, self._client.waiting.get()
        self._put_off(min(_FIRST_KEEP_ALIVE_SECONDS, self._spare()))
        while not self._is_over and not self._cell.refuses_calls:
            spare = self._spare()
            wait = min(self._lease / 4, _LONGEST_WAIT_SECONDS) if spare > 0 and not failures else 0
            if wait and len(waiting) >= _MAX_WAITING and not self._is_queued:
                self._put_off(min(wait, spare))
                wait = 0
            elif wait and not self._is_queued:
                waiting.add(self)
            answered: list[Stopwatch] = []
            timing = Timing(self._lease, wait, is_poll=wait > 0, is_keep_alive=True, ack=ack, on_answer=answered.append)
            try:
                # Only plain HTTP needs a connection for each request.
                needs_turn = not wait and not self._cell.replicas.current.has_channel()
                with self._client.turns.one(self._lease) if needs_turn else nullcontext():
                    path, sent = f"/v1/sessions/{self.id}/keepalive", Stopwatch()
                    kept = self._cell.request("POST", path, None, _JSON, timing, lambda: self._is_over).json()
            except SessionExpired:
                self._end(_LOSSES["session-expired"])
                return
            except Closed:
                return
            except Error as error:
                failures += 1
                if wait and sent.elapsed() < wait and self._spare() > 0:
                    self._wait(lambda: self._is_queued, spread(self._spare()))
                if not wait and not self._is_over:
                    if failures <= 2:
                        log.warning("session %s has not been renewed yet: %s", self.id, error)
                    time.sleep(min(backoff(4), self._lease / 24))
                continue
            finally:
                waiting.discard(self)
            failures = 0
            self._renewed(kept, answered[0])
            if kept["events"]:
                ack = kept["events"][-1]["seq"]
            elif sent.elapsed() < 0.05:
                # A cell that does not hold keep-alives back must not get a flood of them.
                time.sleep(0.05)

    def _renewed(self, kept: dict[str, Any], sent: Stopwatch) -> None:
        types = {event["type"] for event in kept["events"]}
        if types & {"lock-lost", "events-dropped"}:
            self._end(_LOSSES["sequencer-invalid"])
        with self._changed:
            # A late reply must not hide that the lease had run out.
            self._left()
            self._trusted = (sent, self._trust(kept.get("waitedMs", 0) + kept["remainingMs"]))
            self._was_granted |= "lock-acquired" in types
            self._changed.notify_all()

    def _end(self, why: str | None = None) -> None:
        is_loss = why and not self._is_over
        if is_loss:
            self._loss = why
        self._is_over = True
        if why and is_loss:
            self._on_loss()
            self._client.overdue.told(self)
            self._log_loss(why)
        self._notify()

    def _notify(self) -> None:
        if self._process.is_current():
            with self._changed:
                self._changed.notify_all()

    def close(self) -> None:
        """Closes the session, which releases its locks and deletes its ephemeral files.

        If the cell does not respond, a background thread keeps retrying.
        """
        self._close(self._cell.timeout)

    def _close(self, timeout: float) -> None:
        self._left()
        self._end()
        self._worker = None
        if self._process.is_current():
            self._begin_delete()
            self._deleted.wait(timeout)

    def _begin_delete(self) -> None:
        if self._closing.acquire(blocking=False):
            try:
                start_thread("release", self._delete, _GRACE_SECONDS + self._lease)
            except RuntimeError:
                # Some versions of Python start no thread while they exit.
                self._delete(0)

    def _delete(self, patience: float) -> None:
        started, timing = Stopwatch(), Timing(self._cell.timeout, is_release=True)
        fence = {"Lockservice-Sequencer": self._fence} if self._fence and not self._loss else {}
        while True:
            try:
                headers = {"Lockservice-Session": self.id, **fence}
                self._cell.request("DELETE", f"/v1/sessions/{self.id}", None, headers, timing)
                break
            except Error as error:
                sent, seconds = self._trusted
                # After the end of the lease, the response says nothing about the time in which the lock was used.
                if fence and error.code in _LOSSES and sent.elapsed() < seconds:
                    self._loss = _LOSSES[error.code]
                fence = {}
                if error.code == "sequencer-invalid":
                    continue
                is_gone = isinstance(error, SessionExpired) or isinstance(error.__cause__, SessionExpired)
                if is_gone or self._cell.is_stopped or started.elapsed() >= patience:
                    break
                log.warning("session %s is not closed yet, so the client tries again: %s", self.id, error)
                pause(backoff(6), lambda: self._cell.is_stopped)
        _open.get().discard(self)
        self._deleted.set()

    def __enter__(self) -> Session:
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()
        if self._loss and is_success(exception[1] if exception else None):
            raise SessionExpired("session-expired", f"session {self.id} was lost with its files, because {self._loss}")


def is_success(error: object) -> bool:
    """Whether a block that ends with this error, if any, reports no failure."""
    return error is None or (isinstance(error, SystemExit) and not error.code)

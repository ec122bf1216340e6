"""What programs call."""

from __future__ import annotations

import builtins
import inspect
import os
import sys
import weakref
from collections.abc import Callable, Coroutine, Iterator, Mapping, Sequence
from dataclasses import dataclass, fields
from typing import Any, overload
from urllib.parse import quote, urlencode

from ._cell import Cell, path_of
from ._changes import changes
from ._directory import Directory
from ._discovery import Discovery
from ._election import Candidacy
from ._entry import status_of
from ._errors import Error, NotFound, advise
from ._file import File
from ._lock import Lock
from ._registry import Instance, Registration
from ._replicas import Replicas, Response
from ._session import Session, Sessions
from ._settings import FileName, Identity, addresses, pinned_id

# In this view, a name that was only locked is missing.
_FILES_VIEW = {"Lockservice-View": "files"}


@dataclass(frozen=True)
class Leader:
    """The winner of an election."""

    client: str
    note: str
    token: int


class Client:
    """The way to a cell, for any number of threads. It connects at its first call. All times are in seconds.

    The arguments up to `token_file` default to the variables that lockctl reads, such as LOCKSERVICE_CELL. Operators
    see `name` beside a lock. `lease` is how long the cell keeps the locks of a silent program, and `timeout` how long a
    call tries to reach the cell. With `cell_id`, the client uses only the cell with that id. With
    `discover_replicas=False`, it uses only the given addresses: the first that serves. With `channel=False`, all
    requests go by plain HTTP instead of over one WebSocket, and each waiting one takes a connection.

    With `start_in_background=True`, the program can start during an outage. After a temporary error, `register` returns
    and goes on in the background, and watches and `follow` keep trying for their first value.
    """

    def __init__(
        self,
        cell: str | Sequence[str] | None = None,
        *,
        cell_id: str | None = None,
        authority: FileName = None,
        certificate: FileName = None,
        key: FileName = None,
        token: str | None = None,
        token_file: FileName = None,
        name: str | None = None,
        lease: float = 12,
        timeout: float = 10,
        discover_replicas: bool = True,
        channel: bool = True,
        start_in_background: bool = False,
    ) -> None:
        if not 1 <= lease <= 86400 or not timeout > 0:
            raise ValueError("lease must be 1 to 86,400 seconds, and timeout more than 0 seconds")
        replicas, identity = addresses(cell), Identity(authority, certificate, key, token, token_file)
        if replicas[0].tls:
            identity.tls()
        self._cell = Cell(Replicas(replicas, identity, pinned_id(cell_id), channel, timeout), timeout)
        program = os.path.basename(sys.argv[0]) if sys.argv else ""
        self._sessions = Sessions(self._cell, name or f"python {program}".strip(), lease, start_in_background)
        # The program may drop the client without a close. At the exit, releases still need the cell.
        weakref.finalize(self._sessions, self._cell.stop).atexit = False
        discovery = Discovery(self._cell, discover_replicas)
        self._cell.replicas.on_drain = discovery.on_drain
        if discover_replicas or len(replicas) > 1:
            self._cell.on_reached = discovery.start

    def lock(
        self, name: str, *, wait: float | None = None, shared: bool = False, note: str = "", lock_delay: float = 0
    ) -> Lock:
        """A lock to use in `with`. That raises LockHeld after `wait` seconds; by default it waits without limit.

        The block ends with LockLost if the lock was lost and the work never noticed. A lock is not reentrant: inside
        the same thread's or task's own block, a wait without limit raises an Error with the code `deadlock`.
        """
        return Lock(self._sessions, name, _lock_fields(shared, note, lock_delay), wait)

    @overload
    def elect(  # type: ignore[overload-overlap]
        self,
        name: str,
        lead: Callable[[Lock], Coroutine[Any, Any, object]],
        *,
        note: str = "",
        lock_delay: float = 0,
        retry_on_error: bool = False,
    ) -> Coroutine[Any, Any, None]: ...

    @overload
    def elect(
        self,
        name: str,
        lead: Callable[[Lock], object],
        *,
        note: str = "",
        lock_delay: float = 0,
        retry_on_error: bool = False,
    ) -> None: ...

    def elect(
        self,
        name: str,
        lead: Callable[[Lock], object],
        *,
        note: str = "",
        lock_delay: float = 0,
        retry_on_error: bool = False,
    ) -> object:
        """Calls `lead` each time this program becomes the leader. It must return soon after the lock is lost.

        The candidacy ends with `close`, or if `lead` returns or fails by itself while it still leads. After a temporary
        error of the client, or any error with `retry_on_error`, the program hands over, pauses and queues again.

        If `lead` is an `async def`, await the result. Cancelling that task ends the candidacy too. Work that looks at
        its lock is then asked to stop. It is cancelled after half the timeout, unless it has seen that request.
        """
        candidacy = Candidacy(self._sessions, name, _lock_fields(False, note, lock_delay), retry_on_error)
        if inspect.iscoroutinefunction(lead):
            return candidacy.run_async(lead)
        candidacy.run(lead)
        return None

    def leader(self, name: str) -> Leader | None:
        """Who leads an election now."""
        try:
            holders = self.request("GET", path_of("locks", name) + "?entries=1").json()["holders"]
        except NotFound:
            return None
        return Leader(holders[0]["client"], holders[0]["note"], holders[0]["token"]) if holders else None

    def watch_leader(self, name: str) -> Iterator[Leader | None]:
        """Yields what `leader` returns, now and after each change. It may skip changes."""
        path_of("locks", name)
        return changes(self._sessions, name, f"/v1/events?name={quote(name)}", lambda _: self.leader(name))

    def session(self) -> Session:
        """Opens a session for requests of your own, such as for ephemeral files."""
        session = self._sessions.open()
        try:
            session._rely()
        except BaseException:
            session._close(0)
            raise
        return session

    def register(
        self,
        service: str,
        instance: str,
        address: str,
        port: int,
        *,
        tags: Sequence[str] = (),
        metadata: Mapping[str, str] | None = None,
        weight: int = 1,
        check: Mapping[str, object] | None = None,
        down: str | None = None,
    ) -> Registration:
        """Keeps an instance registered until you close the result, or the program ends.

        With `check`, such as `{"http": "/health"}`, it gets traffic only while the cell's checks succeed. The HTTP API
        has all fields. With a reason in `down`, it gets none before `Registration.report_up`.
        """
        described: dict[str, Any] = {"tags": _tags(tags), "metadata": dict(metadata or {}), "weight": weight}
        if check is not None:
            described["check"] = dict(check)
        if down is not None:
            described.update(status_of("down", down))
        return Registration(self._sessions, service, instance, {"address": address, "port": port, **described})

    def resolve(self, service: str, *, tags: Sequence[str] = ()) -> list[Instance]:
        """The instances that are up and have all these tags."""
        return _instances(self.request("GET", _service_path(service, tags)).json())

    def follow(self, service: str, *, tags: Sequence[str] = ()) -> Iterator[list[Instance]]:
        """Yields what `resolve` returns, now and after each change. It may skip changes."""
        return changes(self._sessions, service, _service_path(service, tags), _instances)

    def read(self, name: str) -> File:
        """Reads a file, or raises NotFound."""
        response = self.request("GET", path_of("files", name), None, _FILES_VIEW)
        return File(response.body, _version(response))

    def write(
        self,
        name: str,
        content: bytes | str,
        *,
        if_version: str | None = None,
        if_missing: bool = False,
        sequencer: str | None = None,
        key: str | None = None,
    ) -> str:
        """Writes a file and the directories above it. Returns its version.

        With `sequencer`, the cell refuses the write unless that lock is still held. `key` is that of an OutcomeUnknown.
        """
        body = content.encode() if isinstance(content, str) else memoryview(content).tobytes()
        headers = _conditions(if_version, if_missing, sequencer, key)
        return _version(self.request("PUT", path_of("files", name) + "?parents=true", body, headers))

    def delete(
        self, name: str, *, if_version: str | None = None, sequencer: str | None = None, key: str | None = None
    ) -> bool:
        """Deletes a file or an empty directory, on conditions as for `write`. Returns False if there was none."""
        try:
            self.request("DELETE", path_of("nodes", name), None, _conditions(if_version, False, sequencer, key))
        except NotFound:
            return False
        except Error as error:
            if error.code == "not-empty":
                advise(error, "first delete the files and release the locks below it")
            raise
        return True

    def list(self, directory: str) -> builtins.list[str]:
        """The names in a directory, without its own name before them. A missing directory has none."""
        path, after, names = path_of("nodes", directory) + "?children=true", "", []
        while True:
            try:
                page = self.request("GET", path + after, None, _FILES_VIEW).json()
            except NotFound:
                return []
            names += [each["name"].rpartition("/")[2] for each in page["children"]]
            if not page.get("next"):
                return names
            after = f"&after={quote(page['next'], safe='')}"

    def watch(self, name: str) -> Iterator[File | None]:
        """Yields the file now and after each change, or None while it is missing. It may skip versions."""

        def read(_: object) -> File | None:
            try:
                return self.read(name)
            except NotFound:
                return None

        path_of("files", name)
        yield from changes(self._sessions, name, f"/v1/events?name={quote(name)}", read)

    def watch_directory(self, directory: str) -> Iterator[dict[str, File]]:
        """Yields all files below a directory by their relative names, now and after each change. It may skip changes.

        A missing directory has no files. The changes of a transaction appear together. The client keeps all these files
        in memory.
        """
        copy = Directory(self._sessions, directory)
        return changes(self._sessions, directory, copy.events_path, copy.read, dict, copy.is_load_due)

    def request(
        self, method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None, *, wait: float = 0
    ) -> Response:
        """Sends any request of the HTTP API, with retries. A `body` other than bytes goes as JSON.

        If the request has a `waitMs`, give that time as `wait` too.
        """
        return self._sessions.request(method, path, body, headers or {}, wait)

    def close(self) -> None:
        """Ends all locks, candidacies, registrations and watches.

        The work of a `with` or an `elect` is told as at a loss. It keeps its lock, and can read and write, until it
        ends or the timeout is over. For half that time it can also take further locks, until it has seen the stop. This
        call waits for that work, unless its own thread runs some. It does not wait for the work under a lock from
        `acquire`, so stop that first.
        """
        self._sessions.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _lock_fields(shared: bool, note: str, lock_delay: float) -> dict[str, Any]:
    return {"mode": "shared" if shared else "exclusive", "note": note, "lockDelayMs": round(lock_delay * 1000)}


def _conditions(if_version: str | None, if_missing: bool, sequencer: str | None, key: str | None) -> dict[str, str]:
    headers = {
        **_FILES_VIEW,
        "If-Match": if_version,
        "If-None-Match": "*" if if_missing else None,
        "Lockservice-Sequencer": sequencer,
        "Idempotency-Key": key,
    }
    return {header: value for header, value in headers.items() if value is not None}


def _service_path(service: str, tags: Sequence[str]) -> str:
    return f"/v1/services/{quote(service, safe='')}?{urlencode({'tag': _tags(tags)}, doseq=True, quote_via=quote)}"


def _instances(page: Any) -> list[Instance]:
    return [Instance(*(each[field.name] for field in fields(Instance))) for each in page["instances"]]


def _tags(tags: Sequence[str]) -> list[str]:
    return [tags] if isinstance(tags, str) else list(tags)


def _version(response: Response) -> str:
    # A proxy that may compress marks the tag as weak.
    return str(response.headers["ETag"]).removeprefix("W/")

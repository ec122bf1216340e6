"""What programs call."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, fields
from typing import Any
from urllib.parse import quote, urlencode

from ._cell import Cell, Response, log, path_of
from ._clock import backoff
from ._errors import Closed, Error, NotFound
from ._lock import Lock
from ._registry import Instance, Registration
from ._session import Session, Sessions
from ._settings import FileName, Identity, addresses, pinned_id

# A watch notices a replica that hangs after this time and one attempt.
_POLL_SECONDS = 5


@dataclass(frozen=True)
class File:
    """The content of a file. Pass its `version` to `Client.write` to compare and swap."""

    content: bytes
    version: str

    @property
    def text(self) -> str:
        return self.content.decode()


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
    call tries to reach the cell. With `cell_id`, the client uses only the cell with that id.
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
    ) -> None:
        if not 1 <= lease <= 86400 or not timeout > 0:
            raise ValueError("lease must be 1 to 86,400 seconds, and timeout more than 0 seconds")
        replicas, identity = addresses(cell), Identity(authority, certificate, key, token, token_file)
        if replicas[0].tls:
            identity.tls()
        self._cell = Cell(replicas, identity, timeout, pinned_id(cell_id))
        program = os.path.basename(sys.argv[0]) if sys.argv else ""
        self._sessions = Sessions(self._cell, name or f"python {program}".strip(), lease)

    def lock(
        self, name: str, *, wait: float | None = None, shared: bool = False, note: str = "", lock_delay: float = 0
    ) -> Lock:
        """A lock to use in `with`. That raises LockHeld after `wait` seconds; by default it waits without limit."""
        return Lock(self._sessions, name, _lock_fields(shared, note, lock_delay), wait)

    def elect(self, name: str, lead: Callable[[Lock], object], *, note: str = "", lock_delay: float = 0) -> None:
        """Calls `lead` each time this program becomes the leader. It must return soon after the lock is lost.

        The candidacy ends if `lead` returns or raises while it still leads, or with `close`.
        """
        while True:
            try:
                held = Lock(self._sessions, name, _lock_fields(False, note, lock_delay), None, True).acquire()
            except Closed:
                return
            try:
                lead(held)
                if held.is_held():
                    return
            except Exception:
                if held.is_held():
                    raise
                log.warning("the former leader of %s has failed", name, exc_info=True)
            finally:
                held.release()

    def leader(self, name: str) -> Leader | None:
        """Who leads an election now."""
        try:
            holders = self.request("GET", path_of("locks", name) + "?entries=1").json()["holders"]
        except NotFound:
            return None
        return Leader(holders[0]["client"], holders[0]["note"], holders[0]["token"]) if holders else None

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
    ) -> Registration:
        """Keeps an instance registered until you close the result, or the program ends."""
        described = {"tags": _tags(tags), "metadata": dict(metadata or {}), "weight": weight}
        return Registration(self._sessions, service, instance, {"address": address, "port": port, **described})

    def resolve(self, service: str, *, tags: Sequence[str] = ()) -> list[Instance]:
        """The instances that are up and have all these tags."""
        query = urlencode({"tag": _tags(tags)}, doseq=True, quote_via=quote)
        found = self.request("GET", f"/v1/services/{quote(service, safe='')}?{query}").json()["instances"]
        return [Instance(*(each[field.name] for field in fields(Instance))) for each in found]

    def read(self, name: str) -> File:
        """Reads a file, or raises NotFound."""
        response = self.request("GET", path_of("files", name))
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
        headers = {
            "If-Match": if_version,
            "If-None-Match": "*" if if_missing else None,
            "Lockservice-Sequencer": sequencer,
            "Idempotency-Key": key,
        }
        given = {header: value for header, value in headers.items() if value is not None}
        body = content.encode() if isinstance(content, str) else memoryview(content).tobytes()
        return _version(self.request("PUT", path_of("files", name) + "?parents=true", body, given))

    def watch(self, name: str) -> Iterator[File | None]:
        """Yields the file now and after each change, or None while it is missing. It may skip versions."""
        path_of("files", name)
        seen: list[File | None] = []
        since, data, failures = None, None, 0
        while not self._sessions.closed.is_set():
            try:
                wait = 0 if since is None else _POLL_SECONDS
                query = "" if since is None else f"&since={since}&waitMs={wait * 1000}"
                accept = {"Accept": "application/json"}
                page = self.request("GET", f"/v1/events?name={quote(name)}{query}", None, accept, wait=wait)
                if since is not None and page.headers["Lockservice-Data"] != data:
                    # The cell may have been created again, with new revisions.
                    since = None
                    continue
                if since is None or page.json()["events"]:
                    try:
                        file = self.read(name)
                    except NotFound:
                        file = None
                    if seen != [file]:
                        seen = [file]
                        yield file
                failures = failures if since is None else 0
                since, data = page.json()["revision"], page.headers["Lockservice-Data"]
            except Closed:
                return
            except Error as error:
                if since is None and not (seen and self._cell.is_temporary(error)):
                    raise
                log.warning("the watch of %s begins again: %s", name, error)
                since, failures = None, failures + 1
                self._sessions.closed.wait(backoff(failures))

    def request(
        self, method: str, path: str, body: Any = None, headers: Mapping[str, str] | None = None, *, wait: float = 0
    ) -> Response:
        """Sends any request of the HTTP API, with retries. A `body` other than bytes goes as JSON.

        If the request has a `waitMs`, give that time as `wait` too.
        """
        self._sessions.check_open()
        return self._cell.request(method.upper(), path, body, headers, wait=wait)

    def close(self) -> None:
        """Ends all locks, candidacies, registrations and watches. Stop the work under your locks first."""
        self._sessions.close()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def _lock_fields(shared: bool, note: str, lock_delay: float) -> dict[str, Any]:
    return {"mode": "shared" if shared else "exclusive", "note": note, "lockDelayMs": round(lock_delay * 1000)}


def _tags(tags: Sequence[str]) -> list[str]:
    return [tags] if isinstance(tags, str) else list(tags)


def _version(response: Response) -> str:
    # A proxy that may compress marks the tag as weak.
    return str(response.headers["ETag"]).removeprefix("W/")

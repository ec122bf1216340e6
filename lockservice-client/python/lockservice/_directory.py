"""The copy of a directory that a watch keeps."""

from __future__ import annotations

from base64 import b64decode
from typing import Any
from urllib.parse import quote

from ._cell import path_of
from ._clock import Stopwatch, backoff, pause
from ._errors import Error, NotFound, Unavailable
from ._file import File
from ._replicas import Response
from ._session import Sessions

# No event tells that a file has become unreadable, so the watch loads all files again. A large directory waits longer.
_LOAD_SECONDS = 60
_LOAD_BYTES_A_SECOND = 10_000


class Directory:
    """Loads all files once, and then takes their contents from the events.

    The pages of a load have different revisions, and an event lacks the content if its file has changed again. So the
    copy is a state of the cell only when it has the events up to the last page, and a content for each file.
    """

    def __init__(self, sessions: Sessions, name: str) -> None:
        self._sessions, self._name = sessions, name
        self._list_path = path_of("nodes", name) + "?descendants=true&content=true"
        self.events_path = f"/v1/events?name={quote(name)}&recursive=true&content=true"
        # None stands for a content that a later event brings.
        self._files: dict[str, File | None] = {}
        # The copy has the events up to this revision. It is 0 while the directory is missing.
        self._revision = 0
        self._loaded_at = 0
        self._has_begun = False
        self._since_load, self._loaded_bytes = Stopwatch(), 0

    def is_load_due(self) -> bool:
        return self._since_load.elapsed() >= max(_LOAD_SECONDS, self._loaded_bytes / _LOAD_BYTES_A_SECOND)

    def read(self, page: Any) -> dict[str, File]:
        """Takes a page of events, and returns the files. Only the first page of a watch has no events."""
        if page["events"]:
            self._apply(page)
        else:
            self._load()
        started, rounds = Stopwatch(), 0
        while self._revision < self._loaded_at or not all(self._files.values()):
            if started.elapsed() >= self._sessions.cell.timeout:
                raise Unavailable(
                    "unavailable", f"{self._name} changes faster than the client can read; watch fewer files"
                )
            if not self._catch_up():
                rounds += 1
                pause(backoff(rounds), self._sessions.is_closing)
        self._has_begun = True
        return {name: file for name, file in sorted(self._files.items()) if file}

    def _get(self, path: str) -> Response:
        accept = {"Accept": "application/json"}
        return self._sessions.cell.request("GET", path, None, accept, None, self._sessions.is_closing)

    def _catch_up(self) -> bool:
        """Returns whether there were further events."""
        try:
            page = self._get(f"{self.events_path}&since={self._revision}").json()
        except Error as error:
            if error.code != "compacted":
                raise
            self._load()
            return False
        self._apply(page)
        if not page["events"] and self._revision >= self._loaded_at and not all(self._files.values()):
            # No event brings the content of a file that the client may no longer read.
            self._load()
        return bool(page["events"])

    def _load(self) -> None:
        self._files, self._revision, after = {}, 0, ""
        self._since_load, self._loaded_bytes = Stopwatch(), 0
        while True:
            try:
                reply = self._get(self._list_path + after)
            except NotFound:
                self._files, self._revision, self._loaded_at = {}, 0, 0
                return
            page = reply.json()
            self._loaded_bytes += len(reply.body)
            if _is_file(page["stat"]) and not self._has_begun:
                raise Error("not-a-directory", f"{self._name} is a file; use watch for it")
            self._loaded_at = int(reply.headers["Lockservice-Revision"])
            self._revision = self._revision or self._loaded_at
            for each in page["descendants"]:
                if each.get("readable", True):
                    self._put(each, each)
            if not page["next"]:
                return
            after = f"&after={quote(page['next'], safe='')}"

    def _apply(self, page: Any) -> None:
        events = [each for each in page["events"] if each["revision"] > self._revision and "name" in each]
        # Only a load shows what a change of ACLs has hidden or revealed.
        if not self._revision or any(each["type"] == "acl-changed" for each in events):
            self._load()
            return
        for each in events:
            self._put(each, each.get("stat"))
        self._revision = max(self._revision, page["revision"])

    def _put(self, node: Any, stat: Any) -> None:
        """Takes an event or an entry of a list."""
        name = "/".join(node["name"].split("/")[self._name.count("/") + 1 :])
        if not (name and stat and _is_file(stat)) or node.get("type") == "node-deleted":
            self._files.pop(name, None)
            return
        version, known = f'"{stat["instance"]}.{stat["contentGeneration"]}"', self._files.get(name)
        if "content" in node:
            self._files[name] = File(node["content"].encode(), version)
        elif "contentBase64" in node:
            self._files[name] = File(b64decode(node["contentBase64"]), version)
        elif not known or known.version != version:
            self._files[name] = None


def _is_file(stat: Any) -> bool:
    """Events also show the names that are only locked, and the nodes of semaphores."""
    is_for_locks = stat["ephemeral"] and not stat["owner"] and (not stat["length"] or stat["name"].endswith("/permits"))
    return stat["kind"] == "file" and not is_for_locks

"""Watches of files, directories, leaders and services."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from copy import deepcopy
from typing import Any, TypeVar

from ._call import Timing
from ._clock import backoff, pause, spread
from ._errors import Closed, Error
from ._replicas import log
from ._session import Sessions

_T = TypeVar("_T")

# A watch notices a replica that hangs soon after this time.
_POLL_SECONDS = 5


def changes(
    sessions: Sessions,
    name: str,
    path: str,
    read: Callable[[Any], _T],
    copy: Callable[[_T], _T] = deepcopy,
    is_load_due: Callable[[], bool] = lambda: False,
) -> Iterator[_T]:
    """Polls `path`, and yields what `read` makes of its first page and of each page that tells of a change."""
    sessions.check_open()
    start = object()
    cell, accept = sessions.cell, {"Accept": "application/json"}
    seen: list[_T] = []
    since, data, failures = None, None, 0
    try:
        while not sessions.is_closing():
            try:
                query = "" if since is None else f"&since={since}"
                timing: Timing | None = None if since is None else Timing(cell.timeout, _POLL_SECONDS, is_poll=True)
                reply = cell.request("GET", path + query, None, accept, timing, sessions.is_closing)
                if since is not None and reply.headers["Lockservice-Data"] != data:
                    # The cell may have been created again, with new revisions.
                    since = None
                    continue
                page = reply.json()
                if since is None or page.get("events") != []:
                    current = [read(page)]
                    if seen != current:
                        # The program may change what it gets, for example shuffle it.
                        seen = [copy(current[0])]
                        sessions.starts.end(start)
                        yield current[0]
                    # In a slow cell one poll takes several changes, so that watches do not crowd out keep-alives.
                    pause(min(2 * cell.replicas.round_trip, _POLL_SECONDS), sessions.is_closing)
                failures = failures if since is None else 0
                since, data = None if is_load_due() else page["revision"], reply.headers["Lockservice-Data"]
            except Error as error:
                if isinstance(error, Closed) or sessions.is_closing():
                    return
                if since is None and not (cell.is_temporary(error) if seen else sessions.starts.outlasts(start, error)):
                    raise
                if since is None or failures:
                    log.warning(
                        "the watch of %s %s: %s", name, "is restarting" if seen else "has not started yet", error
                    )
                since, failures = None, failures + 1
                pause(spread() if failures == 1 else backoff(failures), sessions.is_closing)
    finally:
        sessions.starts.end(start)

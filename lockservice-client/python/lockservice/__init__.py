"""Locks, leader election, service registration and small files in a lockservice cell.

import lockservice

with lockservice.Client().lock("/ls/local/app/nightly") as held:
    print(held.token)
"""

from ._client import Client, Leader
from ._errors import (
    Closed,
    Error,
    LockHeld,
    LockLost,
    NotFound,
    OutcomeUnknown,
    SessionExpired,
    Unavailable,
    VersionMismatch,
)
from ._file import File
from ._job import JobRun
from ._keys import name_of
from ._lock import Lock
from ._registry import Instance, Registration
from ._replicas import Response
from ._session import Session

__all__ = [
    "Client",
    "Closed",
    "Error",
    "File",
    "Instance",
    "JobRun",
    "Leader",
    "Lock",
    "LockHeld",
    "LockLost",
    "NotFound",
    "OutcomeUnknown",
    "Registration",
    "Response",
    "Session",
    "SessionExpired",
    "Unavailable",
    "VersionMismatch",
    "name_of",
]

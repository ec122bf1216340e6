"""Candidacies, in a thread or in asyncio. Each leadership is one hold of a lock."""

from __future__ import annotations

from collections.abc import Callable, Coroutine
from typing import Any

from ._errors import Closed
from ._lock import Lock, in_thread
from ._replicas import log


def campaign(new_lock: Callable[[], Lock], lead: Callable[[Lock], object]) -> None:
    while True:
        try:
            held = new_lock().__enter__()
        except Closed:
            return
        try:
            if isinstance(lead(held), Coroutine):
                raise TypeError("give elect the `async def` itself or a functools.partial of it, and await elect")
            if held.is_held():
                return
        except Exception:
            if _ends_with_failure(held):
                raise
        finally:
            held.release()


async def campaign_async(new_lock: Callable[[], Lock], lead: Callable[[Lock], Any]) -> None:
    while True:
        try:
            held = await new_lock().__aenter__()
        except Closed:
            return
        try:
            await lead(held)
            if held.is_held():
                return
        except Exception:
            if _ends_with_failure(held):
                raise
        finally:
            await in_thread(held.release)


def _ends_with_failure(held: Lock) -> bool:
    if held.is_held():
        return True
    log.warning("the former leader of %s has failed", held.name, exc_info=True)
    return False

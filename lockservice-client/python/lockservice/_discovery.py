"""Keeps the list of the cell's replicas up to date, and the client at its preferred replica."""

from __future__ import annotations

from contextlib import suppress
from urllib.parse import quote

from ._call import Timing
from ._cell import Cell
from ._channel import Channel
from ._clock import LATE_SECONDS, pause, spread
from ._errors import Error
from ._names import prepare
from ._process import PerProcess, start_thread
from ._replica import Replica
from ._spread import Spreader

_POLL_SECONDS = 20
_RETURN_SECONDS = 5

# A program that ends sooner never asks.
_PAUSE_SECONDS = 1

# An older cell has no list.
_REFUSED_SECONDS = 60


class Discovery:
    """Ends with the client's calls, or when the program has dropped the client without a close."""

    def __init__(self, cell: Cell, learns: bool) -> None:
        self._learns = learns
        self._cell = cell
        # Set while the client chooses among the voters, instead of using the order of the given addresses.
        self._order: Spreader | None = None
        self._thread = PerProcess(lambda: start_thread("discovery", self._follow))

    def start(self) -> None:
        """Starts one thread in each process."""
        # Some versions of Python start no thread while they exit.
        with suppress(RuntimeError):
            self._thread.get()

    def _is_over(self) -> bool:
        return self._cell.refuses_calls or self._cell.is_stopped

    def _go_back(self) -> None:
        """Returns to the first given address that serves, because the others may be far, or meant for other clients."""
        replicas = self._cell.replicas
        for each in replicas.members.preferred_to(replicas.current):
            if self._move_to(each):
                return

    def _spread(self, order: Spreader) -> None:
        """Moves to the first near voter in this client's own order. A slow cell is spared that handshake."""
        replicas = self._cell.replicas
        current, listed = replicas.current, replicas.members.listed
        for each in order.preferred_to(current, replicas.members.usable()):
            # A client that was given a proxy does not trade it for a replica, or the other way round.
            is_worth_it = (each.address in listed) == (current.address in listed) and replicas.round_trip < LATE_SECONDS
            if is_worth_it and order.is_near(each, current) and self._move_to(each):
                return

    def _move_to(self, replica: Replica) -> bool:
        """Lets new calls begin at this replica, if it serves. The old channel closes when its calls have ended."""
        if not self._serves(replica):
            return False
        previous = self._cell.replicas.current
        self._cell.replicas.leave(replica, lambda *_: False)
        if previous is not replica and (old := previous.latest_channel()):
            old.post(old.retire)
        return True

    def _serves(self, replica: Replica) -> bool:
        """Opens a connection to this replica, if there is none, and tries it."""
        cell = self._cell
        try:
            cell.request("GET", "/v1/cell/replicas", None, None, Timing(cell.timeout, at=replica), self._is_over)
        except Error:
            return False
        return True

    def on_drain(self, replica: Replica, old: Channel) -> None:
        with suppress(RuntimeError):
            start_thread("drain", self._leave_draining, replica, old)

    def _leave_draining(self, replica: Replica, old: Channel) -> None:
        """Moves the calls off the channel of a replica that shuts down, once another connection serves."""
        replicas = self._cell.replicas
        successor: Replica | None = replicas.current
        if replicas.current.latest_channel() is old:
            is_checking = replicas.members.check_new(self._is_over)
            successor = self._successor_of(replica)
            if not successor and is_checking and not pause(LATE_SECONDS, self._is_over):
                successor = self._successor_of(replica)
        if successor:
            replicas.leave(successor, lambda each, _: each.wait > 0 and each.channel is old)
            old.post(old.retire)
        else:
            # The sooner the replica has stopped, the sooner it is back.
            old.post(lambda: old.close("the replica is stopping"))

    def _successor_of(self, replica: Replica) -> Replica | None:
        """The first address that serves. If this address may be a proxy, a new connection to it comes first."""
        members = self._cell.replicas.members
        order = self._order.in_order(members.usable()) if self._order else members.usable()
        candidates = [each for each in order if each is not replica]
        if replica.address not in members.listed:
            replica.reconnect(is_urgent=True)
            candidates.insert(0, replica)
        return next(filter(self._serves, candidates), None)

    def _follow(self) -> None:
        order = Spreader()
        for each in self._cell.replicas.members.usable():
            prepare(each.address.host)
        cell, query, seconds = self._cell, "", float(_PAUSE_SECONDS)
        while not pause(seconds, self._is_over):
            timing = Timing(cell.timeout, _POLL_SECONDS, is_poll=True) if query else None
            try:
                if not self._learns:
                    seconds = _RETURN_SECONDS
                    self._go_back()
                    continue
                page = cell.request("GET", f"/v1/cell/replicas{query}", None, None, timing, self._is_over).json()
                cell.replicas.members.update(page["replicas"])
                self._order = None if page.get("observerCount") else order
                if self._order:
                    self._spread(order)
                else:
                    self._go_back()
                query, seconds = f"?known={quote(page['tag'])}", 0.1
            except (Error, ValueError, KeyError) as error:
                query, seconds = "", spread() + (_PAUSE_SECONDS if cell.is_temporary(error) else _REFUSED_SECONDS)

"""Registrations and watches that begin in the background."""

from __future__ import annotations

from ._cell import Cell
from ._clock import Stopwatch
from ._errors import Error, OutcomeUnknown, Unavailable


class Starts:
    """Remembers the outage that a start has met. Otherwise each registration would delay the program by the timeout."""

    def __init__(self, cell: Cell, in_background: bool) -> None:
        self._cell = cell
        self._in_background = in_background
        # For each start in the background, the time since it last got no answer.
        self._unanswered: dict[object, Stopwatch] = {}

    def outlasts(self, start: object, error: Error) -> bool:
        """Whether a start goes on after this error. If so, call `end` later."""
        goes_on = self._in_background and self._cell.is_temporary(error)
        if goes_on and isinstance(error, (Unavailable, OutcomeUnknown)):
            self._unanswered[start] = Stopwatch()
        return goes_on

    def end(self, start: object) -> None:
        self._unanswered.pop(start, None)

    def is_in_outage(self) -> bool:
        answers = (self._cell.replicas.last_call, self._cell.replicas.last_progress)
        return any(
            each.elapsed() <= min(answer.elapsed() for answer in answers) for each in self._unanswered.copy().values()
        )

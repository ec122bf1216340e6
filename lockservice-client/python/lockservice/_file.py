"""Files."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class File:
    """The content of a file. Pass its `version` to `Client.write` to compare and swap."""

    content: bytes
    version: str

    @property
    def text(self) -> str:
        return self.content.decode()

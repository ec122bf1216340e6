"""Where the cell is and who this program is, from arguments or from the variables that lockctl reads."""

from __future__ import annotations

import os
import re
import ssl
from collections.abc import Sequence
from contextlib import suppress
from copy import copy
from pathlib import Path
from typing import NamedTuple, Optional, Union

from ._process import Process, current_process

FileName = Optional[Union[str, "os.PathLike[str]"]]

_DEFAULT_CELL = "127.0.0.1:7301,127.0.0.1:7302,127.0.0.1:7303"
_ADDRESS = re.compile(r"(?:(https?)://)?(\[[0-9a-f:.]+]|[^\s/?#@:;\[\]\\]+)(?::([0-9]{1,5}))?/?", re.IGNORECASE)


class Address(NamedTuple):
    tls: bool
    host: str
    port: int

    def __str__(self) -> str:
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{'https' if self.tls else 'http'}://{host}:{self.port}"

    def authority(self) -> str:
        """The value of the header Host."""
        host = f"[{self.host}]" if ":" in self.host else self.host.encode("idna").decode()
        return host if self.port == (443 if self.tls else 80) else f"{host}:{self.port}"


def _variable(name: str) -> str | None:
    return os.environ.get(f"LOCKSERVICE_{name}", "").strip() or None


def _address(text: str) -> Address:
    parts = _ADDRESS.fullmatch(text)
    if parts and (parts[1] or parts[3]):
        tls = (parts[1] or "").lower() == "https"
        port = int(parts[3] or (443 if tls else 80))
        if 0 < port < 65536:
            return Address(tls, parts[2].strip("[]"), port)
    shown = re.sub("[^/]*@", "...@", text)
    raise ValueError(f"'{shown}' is not a replica's address; write it as http://host:port")


def addresses(cell: str | Sequence[str] | None) -> list[Address]:
    if cell is None:
        cell = _variable("CELL") or _DEFAULT_CELL
    texts = cell.split(",") if isinstance(cell, str) else cell
    found = [_address(each.strip()) for each in texts if each.strip()]
    if len({each.tls for each in found}) != 1:
        raise ValueError("give at least one address of the cell; all addresses must use http, or all https")
    return found


def pinned_id(cell_id: str | None) -> str:
    text = (cell_id or _variable("CELL_ID") or "").strip()
    if not re.fullmatch("([0-9a-fA-F]{16})?", text):
        raise ValueError(
            f"'{text}' is not the id of a cell; give the 16 hexadecimal digits that `lockctl status` shows"
        )
    return text.lower()


class Identity:
    """Reads its files again when it needs them, so that a renewed token or certificate needs no restart."""

    def __init__(
        self, authority: FileName, certificate: FileName, key: FileName, token: str | None, token_file: FileName
    ) -> None:
        self._authority = authority or _variable("AUTHORITY")
        if not certificate:
            certificate, key = _variable("CERTIFICATE"), key or _variable("KEY")
        self._certificate = certificate
        self._key = key or (certificate and Path(certificate).with_suffix(".key"))
        if not token and not token_file:
            token, token_file = _variable("BEARER_TOKEN"), _variable("BEARER_TOKEN_FILE")
        self._tls: tuple[ssl.SSLContext, list[bytes], Process] | None = None
        self._token_file = token_file
        self._token = self._read_token() if token_file else token and _checked(token, "the token")

    def anonymous(self) -> Identity:
        """Trusts the same authority, and has no credentials."""
        other = copy(self)
        other._certificate = other._token = other._token_file = other._tls = None
        return other

    def _read_token(self) -> str:
        text = Path(self._token_file or "").read_text(encoding="utf-8-sig", errors="replace")
        return _checked(text, str(self._token_file))

    def token(self) -> str | None:
        if self._token_file:
            # The file may be missing or empty while somebody replaces it.
            with suppress(OSError, ValueError):
                self._token = self._read_token()
        return self._token

    def tls(self) -> ssl.SSLContext:
        """The context stays the same until a file changes, because only it can resume its TLS sessions."""
        files, last = str(self._authority), self._tls
        contents: list[bytes] = []
        with suppress(OSError):
            names = (self._authority, self._certificate, self._certificate and self._key)
            contents = [Path(each).read_bytes() for each in names if each]
        # gevent may patch `ssl` after a fork. The sockets of an earlier context would then block all greenlets.
        if last and last[1] == contents and last[2].is_current():
            return last[0]
        try:
            context = ssl.create_default_context(cafile=self._authority and os.fspath(self._authority))
            if self._certificate:
                files = f"{self._certificate} with the key {self._key}"
                # Without a password, OpenSSL would ask for one at the terminal.
                context.load_cert_chain(self._certificate, self._key, password="")
        except OSError as error:
            if last:
                # The files may not match while somebody replaces them.
                return last[0]
            raise OSError(f"cannot use {files}; give readable PEM files without a password: {error}") from error
        self._tls = (context, contents, current_process())
        return context


def _checked(token: str, source: str) -> str:
    if not re.fullmatch("[!-~]+", token.strip()):
        raise ValueError(f"{source} must be one word of visible ASCII characters, as `lockctl token` prints it")
    return token.strip()

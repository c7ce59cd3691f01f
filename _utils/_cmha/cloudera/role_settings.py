"""Two settings of a running role, from its ``cmon.conf``. That file holds passwords, so nothing else of it
leaves this module, not even in an error."""

from __future__ import annotations

import os
import re
from typing import NamedTuple
from xml.etree import ElementTree

from _cmha.cloudera.host_files import HostFiles

_MOST_BYTES = 1024 * 1024
_STORE, _SERVER = "firehose.storage.base.directory", "scm.server.url"
_HOST_OF_URL = re.compile(
    r"(?:https?://)?(?:.*@)?(?:\[([0-9a-f:.]+)\]|([\w.-]+))(?::\d+)?(?:/[^@]*)?", re.I | re.A
)
_LONGEST_VALUE = 1024


class Settings(NamedTuple):
    """``server`` is the host's part of the URL at which the role asks the server."""

    store: str | None
    server: str | None


def read(host: HostFiles, process_directory: str) -> Settings:
    values = _parse(host.read(f"{process_directory}/cmon.conf", _MOST_BYTES) or b"")
    store, url = values.get(_STORE, ""), _HOST_OF_URL.fullmatch(values.get(_SERVER, ""))
    is_path = store.startswith("/") and "${" not in store
    return Settings(
        os.path.normpath(f"/{store.lstrip('/')}") if is_path else None,
        (url[1] or url[2]) if url else None,
    )


def _parse(content: bytes) -> dict[str, str]:
    """Hadoop's form, in which the last property of a name counts."""
    # an entity may expand without limit; UTF-16 has a zero beside each letter
    if b"<!ENTITY" in content.replace(b"\0", b""):
        return {}
    try:
        root = ElementTree.fromstring(content.lstrip())
    except (ElementTree.ParseError, ValueError, LookupError):
        return {}
    values = {
        each.findtext("name", "").strip(): each.findtext("value", "").strip()
        for each in root.iter("property")
    }
    return {name: value for name, value in values.items() if len(value) <= _LONGEST_VALUE}

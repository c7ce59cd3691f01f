"""The database that this host's ``db.properties`` names."""

from __future__ import annotations

import ipaddress
import re
import shutil
from pathlib import Path

from _cmha.cloudera import needs_server
from _cmha.cloudera.host_files import HostFiles
from _cmha.cloudera.needs_server import PROPERTIES
from _cmha.host.one_server import progress, terminal
from _cmha.host.one_server.database_copy import Address, Login
from _cmha.host.one_server.terminal import Refusal
from _cmha.util import java_properties, replaced_file, tcp

_PREFIX = "com.cloudera.cmf."
_LINE = re.compile(r"[^\r\n]*(?:\r\n|\r|\n)|[^\r\n]+")


def list_addresses() -> list[Address]:
    named = needs_server.read_database(HostFiles())
    return [Address(*each) for each in needs_server.list_servers(named)] if named else []


def is_named() -> bool:
    named = needs_server.read_database(HostFiles())
    return bool(named and named["host"])


def get_name() -> str:
    """Without the driver's options, which may have a password."""
    named = needs_server.read_database(HostFiles())
    return named["name"] if named else ""


def get_place() -> str:
    named = needs_server.read_database(HostFiles())
    return named["host"] if named else "no host"


def is_this_host(name: str) -> bool:
    own = {ipaddress.ip_address(each) for each in terminal.run("hostname", "-I").split()}
    found = (ipaddress.ip_address(each.partition("%")[0]) for each in tcp.resolve(name))
    addresses = (getattr(each, "ipv4_mapped", None) or each for each in found)
    return any(each.is_loopback or each.is_unspecified or each in own for each in addresses)


def is_on_this_host() -> bool:
    """Refuses where that can't be told."""
    hosts = [each.host for each in list_addresses()]
    if hosts and not any(map(tcp.resolve, hosts)):
        raise Refusal(
            f"{PROPERTIES} names the database host {hosts[0]}, which doesn't resolve. Check the name, "
            "/etc/hosts and the name servers"
        )
    return any(map(is_this_host, hosts))


def need_moved() -> None:
    """The database on this host is out of date after step 5. Any other host may be that of a later move."""
    if progress.DATABASE.exists() and any(is_this_host(each.host) for each in list_addresses()):
        raise Refusal(
            f"the database was moved to {progress.read(progress.DATABASE)}, but {PROPERTIES} names "
            f"{get_place()}. Correct that file, and any Salt state that manages it"
        )


def need_movable_to(new: Address) -> Address:
    """Returns the address of the old database."""
    if needs_server.read_properties(HostFiles()).get(needs_server.URL, "").strip():
        raise Refusal(f"{PROPERTIES} names the database by a URL. Move it by hand; see step 5")
    old, *others = list_addresses()
    if others:
        raise Refusal(f"{PROPERTIES} names several database hosts. Move it by hand; see step 5")
    if is_this_host(new.host):
        raise Refusal(f"{new} is this host. Name the host that the database moves to")
    return old


def read_login() -> Login:
    """Asks for a password that the file doesn't have."""
    host = HostFiles()
    named = needs_server.read_database(host)
    user, password = needs_server.find_login(needs_server.read_properties(host))
    return Login.of(named.get("type", "") if named else "", get_name(), user or "", password)


def point_at(new: Address) -> None:
    shutil.copy2(PROPERTIES, progress.OLD_PROPERTIES)
    progress.OLD_PROPERTIES.chmod(0o600)
    values = {f"{_PREFIX}db.host": str(new), f"{_PREFIX}db.setupType": "EXTERNAL"}
    text = Path(PROPERTIES).read_bytes().decode(java_properties.ENCODING)
    _replace(with_values(text, values).encode(java_properties.ENCODING))
    progress.write(progress.DATABASE, [str(new)])


def point_back() -> None:
    if progress.OLD_PROPERTIES.exists():
        _replace(progress.OLD_PROPERTIES.read_bytes())
        progress.DATABASE.unlink(missing_ok=True)


def _replace(content: bytes) -> None:
    with replaced_file.replaced(PROPERTIES) as draft:
        Path(draft).write_bytes(content)


def with_values(text: str, values: dict[str, str]) -> str:
    """Other values, which need no escapes, for the keys that the text has. All else stays as it is."""
    entries = [""]
    for line in _LINE.findall(text):
        entries[-1] += line
        # a further line is an entry of its own, unless this one is continued
        if java_properties.parse(f"{entries[-1]}\0").get("\0") == "":
            entries.append("")
    return "".join(_with_value(each, values) for each in entries)


def _with_value(entry: str, values: dict[str, str]) -> str:
    key = next(iter(java_properties.parse(entry)), "")
    line_end = "\r\n" if entry.endswith("\r\n") else "\n"
    return f"{key}={values[key]}{line_end}" if key in values else entry

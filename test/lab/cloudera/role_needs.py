"""With ASKS_SERVER=yes, a role's process directory and its store."""

import contextlib
import json
import os
import shutil
import socket
import threading
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

import troubles

USER = "cloudera-scm"
PROCESSES = Path("/var/run/cloudera-scm-agent/process")
# What people have set in Cloudera Manager's console, by the API's names
SETTINGS = Path("/mnt/cm-shared/settings.json")
DEFAULTS = {
    "CM_HOST_NAME": "cms.example.com",
    "eventserver_index_dir": "/var/lib/cloudera-scm-eventserver",
    "firehose_storage_dir": "/var/lib/cloudera-host-monitor",
}


class Role(NamedTuple):
    port: int
    store_setting: str
    conf_file: str
    store_property: str
    locks: tuple[str, ...]


ROLES = {
    # The real one's file and property aren't known, so only its lock shows its store
    "EVENTSERVER": Role(
        7184, "eventserver_index_dir", "stand-in.conf", "index", ("v3/write.lock",)
    ),
    "HOSTMONITOR": Role(
        9995,
        "firehose_storage_dir",
        "cmon.conf",
        "firehose.storage.base.directory",
        ("ts/stream/partitions/stream_1/LOCK", "subject_record/subject_ts/partition_metadata/LOCK"),
    ),
}


def write_process_directory(process: str) -> None:
    """As the agent does before it has a role started."""
    role = _role_of(process)
    settings = {**DEFAULTS, **(json.loads(SETTINGS.read_text()) if SETTINGS.exists() else {})}
    properties = {
        "scm.server.url": f"http://{settings['CM_HOST_NAME']}:7180",
        role.store_property: settings[role.store_setting],
    }
    conf = PROCESSES / process / role.conf_file
    for directory in (PROCESSES, conf.parent):
        directory.mkdir(0o751, exist_ok=True)
    conf.touch(0o640)
    conf.write_bytes(_as_xml(properties))
    for path in (conf.parent, conf):
        shutil.chown(path, USER, USER)


def serve(process_directory: Path) -> None:
    """Gives each client what the role's store has."""
    role = _role_of(process_directory.name)

    def open_store() -> bytes:
        conf = ElementTree.parse(process_directory / role.conf_file)
        store = Path(conf.findtext(f"property[name='{role.store_property}']/value", ""))
        if os.environ.get("EMPTY_STORE") == "anew" and not any(store.iterdir()):
            (store / "store").touch(0o644)
        with (store / "store").open("r+b") as file:
            for lock in role.locks:
                _hold_open(store / lock)
            return file.read()

    def answer(listener: socket.socket, data: bytes) -> None:
        while True:
            with listener.accept()[0] as client, contextlib.suppress(ConnectionError):
                client.send(data)

    data = troubles.require(open_store)
    listener = socket.create_server(("", role.port))
    threading.Thread(target=answer, args=(listener, data), daemon=True).start()


def _role_of(process: str) -> Role:
    return ROLES[process.rpartition("-")[2]]


def _hold_open(lock: Path) -> None:
    """Only for reading: a bind mount with a writer can't turn read-only, as an export can."""
    lock.parent.mkdir(parents=True, exist_ok=True)
    os.open(lock, os.O_RDONLY | os.O_CREAT, 0o644)


def _as_xml(properties: dict[str, str]) -> bytes:
    configuration = ElementTree.Element("configuration")
    for name, value in properties.items():
        entry = ElementTree.SubElement(configuration, "property")
        ElementTree.SubElement(entry, "name").text = name
        ElementTree.SubElement(entry, "value").text = value
    ElementTree.indent(configuration)
    return bytes(ElementTree.tostring(configuration, "UTF-8", xml_declaration=True))

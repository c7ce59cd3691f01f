"""The site, as pillar and the state ``cloudera_hosts`` describe it. No secret passes through these calls."""

from __future__ import annotations

import functools
import json
import tempfile
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from _cmha.host.one_server import progress, terminal
from _cmha.host.one_server.terminal import Refusal

STATE = "cloudera_hosts"
_PILLAR_SECONDS = 120
_PLAIN_MOUNT = ("nfs", "defaults")


@dataclass(frozen=True)
class Pair:
    """``addresses`` is by minion id; ``directories`` is pillar's ``shared_directories``."""

    name: str
    addresses: dict[str, str]
    directories: list[str]
    port: int | None

    @property
    def pillar_key(self) -> str:
        return f"cmha:pairs:{self.name}:shared_directories"


@dataclass(frozen=True)
class Site:
    """``id`` and ``role`` are this host's; ``pairs`` is by role."""

    id: str
    role: str
    pairs: dict[str, Pair]
    answer: str

    def list_directories(self, role: str) -> list[str]:
        return self.pairs[role].directories if role in self.pairs else []

    def list_peers(self) -> dict[str, str]:
        """The other host of this host's pair, with its address."""
        own = self.pairs[self.role].addresses
        return {host: address for host, address in own.items() if host != self.id}

    def list_other_hosts(self) -> list[str]:
        return [host for pair in self.pairs.values() for host in pair.addresses if host != self.id]

    def remember(self) -> None:
        progress.write(progress.SITE, [self.answer])
        progress.write(progress.WAY_TO_MOUNT, find_way_to_mount())


def read() -> Site:
    answer = _call("cmha.one_server_site", seconds=_PILLAR_SECONDS)
    if not isinstance(answer, dict) or "pairs" not in answer:
        why = answer.get("error") if isinstance(answer, dict) else answer
        raise Refusal(f"this host has no valid cmha pillar: {_one_line(why)}")
    return _parse(answer)


def read_or_recall() -> Site | None:
    """The site may be out of pillar by now, or the master may be down."""
    try:
        return read()
    except Refusal:
        remembered = progress.read(progress.SITE)
        terminal.say(
            "pillar can't be read, so this command goes by /etc/fstab and by its own notes"
        )
        return _parse(json.loads(remembered)) if remembered else None


def _parse(answer: dict[str, Any]) -> Site:
    pairs = {
        role: Pair(each["name"], each["addresses"], each["directories"], each["port"])
        for role, each in answer["pairs"].items()
    }
    return Site(answer["id"], answer["role"], pairs, json.dumps(answer))


def list_planned_mounts() -> dict[str, str]:
    """By directory, from where the state would mount it on this host."""
    return {each["name"]: str(each.get("device", "")) for each in _list_mount_states()}


def find_way_to_mount() -> tuple[str, str]:
    """The type and the options with which the state mounts from NFS. The way back may lack the master."""
    try:
        states = _list_mount_states()
    except Refusal:
        kind, options = progress.read_lines(progress.WAY_TO_MOUNT) or _PLAIN_MOUNT
        return kind, options
    # A site's own state may mount other things too, but each host shares one of Cloudera's directories
    from_nfs = [each for each in states if each.get("fstype") in ("nfs", "nfs4")]
    of_cloudera = [each for each in from_nfs if each["name"].startswith("/var/lib/cloudera-")]
    if not from_nfs:
        return _PLAIN_MOUNT
    state = (of_cloudera or from_nfs)[0]
    listed = state.get("opts") or "defaults"
    return state["fstype"], listed if isinstance(listed, str) else ",".join(listed)


def _list_mount_states() -> list[dict[str, Any]]:
    states = _compile_state()
    if not isinstance(states, list) or not all(isinstance(each, dict) for each in states):
        raise Refusal(
            f"the state {STATE} can't be used ({_one_line(states)}). Save the recipe for shared "
            f"directories as {STATE}.sls, in this host's default Salt environment"
        )
    return [each for each in states if (each.get("state"), each.get("fun")) == ("mount", "mounted")]


@functools.cache
def _compile_state() -> Any:
    return _call("state.show_low_sls", STATE, seconds=_PILLAR_SECONDS)


def apply_state() -> None:
    results = _call("state.apply", STATE, "test=False")
    again = "Fix that, and run this command again"
    if not isinstance(results, dict):
        raise Refusal(f"the state {STATE} failed: {_one_line(results)}. {again}")
    failed = [each for each in results.values() if not each["result"]]
    # Salt also reports each state that requires a failed one
    causes = [each for each in failed if not str(each["comment"]).startswith("One or more req")]
    if failed:
        lines = (each["changes"].get("stderr") or each["comment"] for each in causes or failed)
        raise Refusal(*map(_one_line, lines), f"the state {STATE} failed. {again}")


def _call(*words: str, seconds: int = 0) -> Any:
    """What a function returns; or, as a text, why Salt has no answer."""
    # In a file, since any module of Salt's may print to the standard output
    with tempfile.TemporaryDirectory(prefix="cmha-answer.", dir="/run") as own:
        answer = Path(own, "answer.json")
        options = ("--out=json", f"--out-file={answer}", "--log-level=critical")
        done = terminal.attempt(
            "timeout", "--foreground", str(seconds), "salt-call", *options, *words
        )
        try:
            return json.loads(answer.read_bytes())["local"]
        except (FileNotFoundError, KeyError, ValueError):
            return f"salt-call {words[0]} gave no answer ({terminal.describe_failure(done)})"


def _one_line(said: object) -> str:
    text = " ".join(map(str, said)) if isinstance(said, list) else str(said)
    return " ".join(text.split())

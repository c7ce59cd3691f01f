"""
What states change on a host, in an administrator's words. Pure.

A state is known by its file. The states that install one program are one change.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from _cmha.screens import change_list
from _cmha.screens.change_list import Change
from _cmha.util import enumeration

# By state file
_PROGRAMS = {
    "cmha.server": "the resource agent ocf:cm:server",
    "cmha.agent": "the resource agent ocf:cm:agent",
    "cmha.alerts": "the alert agent",
    "cmha.heal": "self-healing",
    "cmha.guard": "the start guard",
    "cmha.hold": "the units for stop_by_hand",
    "cmha.boot": "the service cmha-boot",
    "cmha.qnetd": "corosync-qnetd",
    "cmha.sbd": "the units and scripts for SBD",
    "cmha.vote": "the service cmha-vote",
    "cmha.manual_fencing": "the agent for manual fencing",
}
_OF_FILES = {
    "cmha.no_alerts": Change("remove", "the alert agent"),
    "cmha.no_heal": Change("remove", "self-healing"),
    "cmha.no_guard": Change("remove", "the start guard"),
    "cmha.no_hold": Change("remove", "the units for stop_by_hand"),
    "cmha.no_boot": Change("remove", "the service cmha-boot"),
    "cmha.no_sbd": Change("remove", "the units and scripts for SBD"),
    "cmha.no_vote": Change("remove", "the service cmha-vote"),
    "cmha.upgrades": Change(
        "exclude", "the cluster's and Cloudera's packages", " from automatic upgrades"
    ),
    "cmha.firewall": Change("open", "Corosync's ports", " in the firewall"),
    "cmha.fence_passwords": Change("update", "the stored passwords of the fence devices"),
}
# By state id, where a state differs from the others of its file
_CONF, _KEY, _SBD = "cmha corosync.conf", "cmha corosync key", "cmha SBD's settings"
_OF_STATES = {
    _KEY: Change("write", "Corosync's key"),
    "cmha shared key": Change("write", "Corosync's key"),
    _SBD: Change("write", "SBD's configuration"),
    "cmha crmsh repository": Change("add", "the package repository for crmsh"),
    "cmha START=yes": Change("allow", "Corosync's init script", " to start it"),
    "cmha SBD's disks": Change("initialize", "the disks for SBD"),
    "cmha SBD starts with Corosync": Change("enable", "sbd", " at boot"),
    "cmha firewall at boot": Change("save", "the firewall rules"),
    "cmha log directory": Change("set up", "Corosync's log"),
    "cmha log is rotated": Change("set up", "Corosync's log"),
    "cmha corosync state directory": Change("set up", "Corosync's state directory"),
    "cmha packaged cluster": Change("remove", "the one-node cluster that the packages created"),
    "cmha passwords before the start": _OF_FILES["cmha.fence_passwords"],
    "cmha server agent asks by": Change("install", "curl"),
}
_PACKAGE_STATES = ("cmha packages", "cmha SBD's packages")

# Among many packages these are named; the others are mostly their dependencies
_MAIN_PACKAGES = ("corosync", "corosync-qdevice", "pacemaker", "crmsh", "sbd", "fence-agents")
_MOST_PACKAGES = 5
# So many lines of corosync.conf's difference are quoted
_MOST_LINES = 6


class State(NamedTuple):
    """One that has changed something, or would."""

    id: str
    sls: str
    name: str
    changes: Any


def of_states(states: Sequence[State], pending: Mapping[str, Any]) -> list[Change]:
    """``pending`` is what a reload or a restart applies on this host, see ``reconfigure``. It has the single
    values, so the states that write them are left out."""
    found = list(_of_pending(pending))
    packages = {
        name: change
        for state in states
        if state.id in _PACKAGE_STATES
        for name, change in state.changes.items()
        if name not in pending.get("packages", ())
    }
    for state in states:
        if state.id in _PACKAGE_STATES:
            found += _of_packages(packages)
        elif not _is_told(state, pending):
            found.append(_describe(state, states))
    return found


def _of_pending(pending: Mapping[str, Any]) -> Iterator[Change]:
    for key, change in pending.get("corosync", {}).items():
        if key == "totem.authkey":
            yield _OF_STATES[_KEY]
        else:
            yield change_list.of_value(key, change, " in corosync.conf")
    for key, change in pending.get("sbd", {}).items():
        if key == "SBD" and not change["new"]:
            yield Change("stop", "sbd")
        elif key == "SBD":
            yield Change("restart" if change["old"] else "start", "sbd")
        else:
            yield change_list.of_value(key, change, " for SBD")
    yield from _of_packages(pending.get("packages", {}))
    if "device" in pending:
        yield Change("use", f"the address {pending['device']['new']}", " for the quorum device")
    if "certificate" in pending:
        yield Change("install", "a certificate for the quorum device")


def _is_told(state: State, pending: Mapping[str, Any]) -> bool:
    if state.id == _CONF:
        return bool(pending.get("corosync"))
    return state.id == _SBD and bool(pending.get("sbd", {}).keys() - {"SBD"})


def _of_packages(packages: Mapping[str, Any]) -> Iterator[Change]:
    versions = {name: each for name, each in packages.items() if isinstance(each, dict)}
    if len(versions) > _MOST_PACKAGES:
        named = [name for name in _MAIN_PACKAGES if name in versions]
    else:
        named = list(versions)
    for name in named:
        old, new = versions[name].get("old"), versions[name].get("new")
        if old and new:
            yield Change("change", name, f" from version {old} to {new}")
        else:
            yield Change("install" if new else "remove", name)
    if others := len(versions) - len(named):
        yield Change("install", enumeration.count(others, "other package" if named else "package"))


def _describe(state: State, states: Sequence[State]) -> Change:
    if state.id in _OF_STATES:
        return _OF_STATES[state.id]
    if state.id == _CONF:
        return Change("write", "corosync.conf", _quote_difference(state.changes))
    if state.sls in _OF_FILES:
        return _OF_FILES[state.sls]
    if state.sls in _PROGRAMS:
        return _of_program(_PROGRAMS[state.sls], [each for each in states if each.sls == state.sls])
    return _of_service(state) or Change("change", state.name)


def _of_program(program: str, states: Sequence[State]) -> Change:
    changes = [each.changes for each in states if isinstance(each.changes, dict)]
    if any("newfile" in each or each.get("diff") == "New file" for each in changes):
        return Change("add", program)
    if any("diff" in each for each in changes):
        return Change("update", program)
    return Change("set up", program)


def _of_service(state: State) -> Change | None:
    if state.sls == "cmha.autostart":
        is_off = state.id.endswith(" not at boot")
        return Change("disable" if is_off else "enable", state.name, " at boot")
    if state.sls == "cmha.start" and state.id.endswith(" runs"):
        return Change("start", state.name.removesuffix(".service"))
    return None


def _quote_difference(changes: Any) -> str:
    """Where no Corosync runs, nothing else says which values change."""
    diff = str(changes.get("diff", "")) if isinstance(changes, dict) else ""
    changed = [
        f"{line[0]} {line[1:].strip()}"
        for line in diff.splitlines()
        if line.startswith(("+", "-")) and not line.startswith(("+++", "---"))
    ]
    return f" ({', '.join(changed)})" if 0 < len(changed) <= _MOST_LINES else ""

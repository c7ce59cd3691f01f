"""What speaks against a patch, before a host leaves. An error refuses it; a warning is only said. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Any

from _cmha.cloudera.host_files import PACKAGE_PREFIX
from _cmha.util import state_returns
from _cmha.util.findings import ERROR, WARNING, Finding

# How some of the reasons for an update that is left begin
HELD, STUCK, PAST_MASTER = (
    "held on the host",
    "can't be installed: ",
    "newer than the master's Salt ",
)
# The one obstacle that a state may overcome. A host begins that reason so.
NEEDS_REMOVAL = "it needs the removal of "
_UPGRADE = 'to upgrade it, follow "Backup, restore, upgrade and rollback" in docs/operations.md'
# Salt's words for failures that no earlier state can cure
_MISTAKES = re.compile(
    r"Reason: '\S+' is not available|invalid keyword|Missing parameter|requisites were not found|in saltenv"
)


def list_foreseen(states: Any, functions: Iterable[str] = ()) -> list[str]:
    """What a test run would change, or only by these functions: packages, and the ids of other states."""
    found = []
    for key in state_returns.to_do(states) if isinstance(states, dict) else ():
        module, name, *_, function = key.split("_|-")
        if not functions or f"{module}.{function}" in functions:
            found += list((module == "pkg" and states[key].get("changes")) or [name])
    return found


def judge_state(host: str, states: Any, left: dict[str, str]) -> Iterator[Finding]:
    if not isinstance(states, dict):
        yield Finding("state-failed", ERROR, state_returns.why_failed(states)).on(host)
        return
    may_be_cured = False
    for key, each in sorted(states.items(), key=lambda item: item[1].get("__run_num__", 0)):
        said = " ".join(str(each.get("comment")).split())
        if each.get("result") is False and not said.startswith("One or more requisite failed"):
            text = f"{key.split('_|-')[1]} fails in a test run: {said}"
            if may_be_cured and not _MISTAKES.search(said):
                yield Finding(
                    "state-failed",
                    WARNING,
                    text,
                    "the real run may still succeed, if an earlier state fixes the cause",
                ).on(host)
            else:
                yield Finding("state-failed", ERROR, text, "fix the state").on(host)
        may_be_cured |= each.get("result") is None
    # pkg.uptodate also foresees what it excludes, or what an earlier state will hold
    certain = list_foreseen(states, ("pkg.installed", "pkg.latest"))
    yield from changes_cloudera(host, "would change", certain)
    for name in list_foreseen(states, ("pkg.installed", "pkg.latest", "pkg.uptodate")):
        why = left.get(name, "")
        if why.startswith(PAST_MASTER) and not _stays_behind(states, name, why):
            text, advice = (
                f"the state would make {name} on {host} {why}",
                "upgrade the master first, or hold the package",
            )
            yield Finding("patch-passes-master", ERROR, text, advice, host)
        elif why in ("kept", "pinned by pillar"):
            text = f"the state would change {name} on {host}, which pillar holds back"
            yield Finding("pillar-drift", WARNING, text, "hold the package in the state", host)


def _stays_behind(states: Any, name: str, masters: str) -> bool:
    """A state may name an earlier version than the newest."""
    changes = [each["changes"][name] for each in states.values() if name in each.get("changes", ())]
    return all([] < numbers(str(each.get("new")))[:2] <= numbers(masters)[:2] for each in changes)


def numbers(version: str) -> list[int]:
    return list(map(int, re.findall(r"\d+", version.rpartition(":")[2])))


def narrow_to_state(survey: dict[str, Any], states: Any) -> dict[str, Any]:
    """The survey of a host that gets this state. pkg.uptodate also foresees what it won't get."""
    left = {**dict.fromkeys(survey["waiting"], "not installed by the state"), **survey["left"]}
    vain = {
        name
        for name, why in left.items()
        if why.startswith((HELD, STUCK)) and not why.startswith(STUCK + NEEDS_REMOVAL)
    }
    vain -= set(list_foreseen(states, ("pkg.installed", "pkg.held")))
    waiting = {name for name in list_foreseen(states) if name not in vain}
    return {**survey, "waiting": waiting, "left": left}


def changes_cloudera(
    host: str, verb: str, packages: Iterable[str], more: str = ""
) -> list[Finding]:
    names = ", ".join(name for name in packages if name.startswith(PACKAGE_PREFIX))
    text = f"the patch {verb} {names} on {host}"
    return [Finding("patch-changes-cloudera", ERROR, text, _UPGRADE + more, host)] if names else []


def judge_java(surveys: dict[str, Any]) -> Iterator[Finding]:
    """Where no file names the home, Cloudera Manager's own settings may, or Java is searched for."""
    used = [each["java"]["running"] for each in surveys.values()]
    for host, survey in surveys.items():
        named, renamed = survey["java"]["named"], survey["java"]["renamed"]
        for home in [named] if named else used:
            if (package := renamed.get(home)) in survey["waiting"]:
                which = (
                    "JAVA_HOME names"
                    if named
                    else "the service uses, and which its settings may refer to"
                )
                text = f"the update of {package} removes {home} on {host}, which {which}"
                advice = (
                    f"use a path without the version, or hold the package back with keep={package}"
                )
                yield Finding("patch-removes-java", ERROR if named else WARNING, text, advice, host)

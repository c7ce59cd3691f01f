"""Hosts whose repositories lack Pacemaker, and what to enable there."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from _cmha.util.findings import ERROR, WARNING, Finding
from _cmha.util.host_facts import Fitness

# What a host says of the package. Doubtful: its package manager fails, or a repository may yet be added.
AVAILABLE, MISSING, DOUBTFUL = "available", "missing", "doubtful"

# By the grain os
_REBUILDS = ("AlmaLinux", "CentOS", "CentOS Stream", "Rocky")


def find_unavailable_pacemaker(facts: Mapping[str, Fitness]) -> Iterator[Finding]:
    for host, each in facts.items():
        package = each["pacemaker_package"]
        if package == MISSING:
            text = f"no repository on {host} has the package pacemaker"
            yield Finding("pacemaker-unavailable", ERROR, text, _advise(each["platform"]), host)
        elif package == DOUBTFUL:
            text = f"{host} can't find the package pacemaker yet, so installing it may fail"
            advice = f"apply your state that adds the repository, or {_advise(each['platform'])}"
            yield Finding("pacemaker-unavailable", WARNING, text, advice, host)


def _advise(platform: str) -> str:
    name, _, number = platform.rpartition(" ")
    if number.isdecimal() and (command := _command_to_enable(name, int(number))):
        return f"run on that host: {command}"
    if name == "SUSE":
        return "register the extension sle-ha on that host (SUSEConnect --list-extensions prints the command)"
    return "enable the distribution's repositories on that host, and check that the host can connect to them"


def _command_to_enable(name: str, release: int) -> str | None:
    if name == "RedHat":
        repository = f"rhel-{release}-for-$(arch)-highavailability-rpms"
        if release < 8:
            repository = f"rhel-ha-for-rhel-{release}-server-rpms"
        return f"subscription-manager repos --enable {repository}"
    if release < 8:  # these rebuilds have Pacemaker in their base repository
        return None
    if name == "OEL":
        return f"dnf config-manager --set-enabled ol{release}_addons"
    if name in _REBUILDS:
        return f"dnf config-manager --set-enabled {'ha' if release == 8 else 'highavailability'}"
    return None

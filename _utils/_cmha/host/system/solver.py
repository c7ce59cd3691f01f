"""What apt, dnf, yum or zypper would upgrade, by a dry run; and why it would leave the other updates."""

from __future__ import annotations

import fnmatch
import re

from salt.exceptions import CommandExecutionError

from _cmha.checks import patch_plan
from _cmha.host.system import cmha_bounded, updates
from _cmha.host.system.updates import Salt, Versions

_SECONDS = 600
# Each reason costs a run of the solver
_EXPLAINED = 8
_NO_PINS = ("-oDir::Etc::Preferences=/dev/null", "-oDir::Etc::PreferencesParts=/dev/null")
_NO_LOCKS = ("--disableexcludes=all", "--disableplugin=versionlock")
_OBSTACLE = r"((Depends|Breaks|Requires):|nothing provides|\S+ (requires|conflicts)|from a) .*"


def list_offered(family: str, with_held: bool = True) -> Versions:
    """Every newer version in the repositories, whether it can be installed or not."""
    if family == "RedHat":
        said = _ask(updates.yum(), "-q", "check-update", *_NO_LOCKS * with_held, codes=(0, 100))
        return dict(
            re.findall(r"^(\S+)\.\w+\s+(\S+-\S+)\s+\S+ *$", said.split("\nObsoleting")[0], re.M)
        )
    if family == "Debian":
        said = _ask("apt", "list", "--upgradable", *_NO_PINS * with_held, codes=(0,))
        found = re.findall(r"^(\S+?)/\S* (\S+) ", said, re.M)
        held = [] if with_held else _ask("apt-mark", "showhold").split()
    else:
        said = _ask("zypper", "-n", "-x", "--no-refresh", "list-updates", "--all", codes=(0,))
        found = re.findall(r'<update [^>]*?name="(.*?)" edition="(.*?)"', said)
        held = [] if with_held else re.findall(r"^ *\d+ +\| (\S+)", _ask("zypper", "locks"), re.M)
    return {
        name: new for name, new in found if not any(fnmatch.fnmatch(name, each) for each in held)
    }


def list_waiting(salt: Salt, family: str, kept: Versions) -> Versions:
    if family != "RedHat":  # there Salt's list is the solver's
        with updates.keeping(family, kept):
            return dict(salt["pkg.list_upgrades"](refresh=False, dist_upgrade=False))
    options = (f"--{key}={value}" for key, value in updates.yum_options(kept).items())
    said = _ask(updates.yum(), "upgrade", "--assumeno", "--debuglevel=2", *options, codes=(0,))
    tables = re.findall(r"^(?:Install|Upgrad|Updat)ing[\w /]*:\n((?: .*\n)+)", said, re.M)
    return dict(re.findall(r"^ (\S+)\s+\w+\s+(\S+)", "".join(tables), re.M))


def explain(family: str, names: list[str], kept: Versions) -> dict[str, str]:
    """By each update that the solver passes over, what it says when asked for that one."""
    command = {
        "Debian": ["apt-get", "--simulate", "install"],
        "Suse": ["zypper", "-n", "--no-refresh", "update", "--dry-run"],
        "RedHat": [updates.yum(), "upgrade", "--assumeno", *(f"--exclude={each}" for each in kept)],
    }[family]
    found = dict.fromkeys(names, f"{command[0]} skips this update")
    with updates.keeping(family, kept):
        for name in names[:_EXPLAINED]:
            said = _ask(*command, name)
            if removed := re.findall(r"^Remv (\S+)", said, re.M):
                found[name] = patch_plan.NEEDS_REMOVAL + ", ".join(removed)
            elif obstacle := re.search(_OBSTACLE, said):
                found[name] = obstacle[0]
    return found


def list_siblings(names: list[str]) -> list[str]:
    """Debian's packages of the same sources. Their dependencies on each other have only lower bounds."""
    said = _ask("dpkg-query", "--show", "--showformat=${Package} ${source:Package}\\n", codes=(0,))
    source_of = dict(re.findall(r"^(\S+) (\S+)$", said, re.M))
    sources = {source_of.get(name) for name in names}
    return [name for name, source in source_of.items() if source in sources]


def _ask(*command: str, codes: tuple[int, ...] = ()) -> str:
    """``codes``: the exit codes of an answer. A transaction that was declined is one too."""
    answer = cmha_bounded.run(list(command), _SECONDS, env={"ZYPP_LOCK_TIMEOUT": str(_SECONDS)})
    said = f"{answer['stdout']}\n{answer['stderr']}"
    if codes and answer["retcode"] not in codes and "\nTransaction Summary" not in said:
        raise CommandExecutionError(f"{command[0]}: {updates.find_errors(said)}")
    return said

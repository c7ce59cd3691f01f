"""
The packages of daemons: which versions are there, and which shall be; and that they start nothing meanwhile.
And their processes: which hang, which are gone, and an end that is waited for.
"""

import contextlib
import hashlib
import os
import re

import salt.utils.atomicfile
import salt.utils.files
import salt.utils.path
import salt.utils.systemd
from salt.exceptions import CommandExecutionError

from _cmha.host.dunders import __grains__, __opts__, __salt__
from _cmha.host.system import cmha_bounded
from _cmha.util import package_lists, polling
from _cmha.util.host_fault import HostFaultError
from _cmha.util.processes import cluster_pids, read_stat

# Whom invoke-rc.d(8) asks whether a package may start its daemon, and where somebody else's is meanwhile.
_POLICY = "/usr/sbin/policy-rc.d"
_THEIRS = f"{_POLICY}.not-cmha"

_PROC = "/proc"
# What pacemakerd starts, since 2.0 and before; the kernel cuts names
_SINCE_2 = (
    "pacemaker-based",
    "pacemaker-fenced",
    "pacemaker-execd",
    "pacemaker-attrd",
    "pacemaker-schedulerd",
    "pacemaker-controld",
)
_BEFORE_2 = ("cib", "stonithd", "lrmd", "attrd", "pengine", "crmd")
_CLUSTERS_OWN = re.compile(
    "|".join((r"corosync|corosync-qdevi\S*|pacemakerd|pacemaker-\S+", *_BEFORE_2))
)
_COMM = 15
# Seconds: in which a daemon is started again, after which it takes connections, in which it ends
_RESPAWN, _STARTS, _ENDS = 5, 20, 2
_ENDED = ("inactive", "failed")  # systemd's states of a unit of which nothing runs

# Names the process that wrote it: what a killed installation leaves behind forbids nothing.
_ANSWER = """\
#!/bin/sh
# Written by Salt (cmha), process {pid}, which removes it when it has installed {names}.
for word; do
    case $word in
        {pattern}) ! kill -0 {pid} 2>/dev/null || exit 101 ;;
    esac
done
[ ! -x {theirs} ] || exec {theirs} "$@"
"""


def other_versions(versions):
    """
    The packages that are installed in another version than they shall be.

    versions
        Mapping of package name to version, as the package manager spells it.

    Returns ``{name: {'old': installed version, 'new': version}}``.
    """
    installed = {name: __salt__["pkg.version"](name) for name in versions}
    return {
        name: {"old": installed[name], "new": version}
        for name, version in versions.items()
        if installed[name] and installed[name] != version
    }


def downgrades(changes):
    """
    Of packages that shall have another version, those that would go back to an earlier release of their
    program. A patch of the same release isn't meant.

    changes
        See ``other_versions``.

    Returns a list of names.
    """
    return [
        name
        for name, change in changes.items()
        if __salt__["pkg.version_cmp"](_release(change["new"]), _release(change["old"])) == -1
    ]


def _release(version):
    """Without what the package manager or the distribution adds."""
    found = re.match(r"(?:[0-9]+:)?([0-9]+(?:\.[0-9]+)*)", version)
    return found[1] if found else version


def not_in_repositories(versions):
    """The packages that no repository of this host has in the version that they shall have, after the package
    index was read anew."""
    if not versions:
        return []
    __salt__["pkg.refresh_db"]()
    there = __salt__["pkg.list_repo_pkgs"](*versions)
    return [name for name, version in versions.items() if version not in there.get(name, [])]


def to_come(name, wanted=None):
    """
    The version of a daemon that the installation of its package would bring here, without the package's own
    part, or None when the package manager doesn't know any, or there is no time to ask it (see
    ``bounded.hurry``).

    name
        The package.
    wanted
        The version that pillar wants, spelt as the package manager does; the default is the newest.
    """
    release = _release(wanted or _newest_package(name))
    return release if release[:1].isdigit() else None


def _newest_package(name):
    if cmha_bounded.hurried():
        return ""  # a mirror that is away may take minutes
    # no package manager that Salt knows, or none that answers: installing will say so
    with contextlib.suppress(KeyError, OSError, CommandExecutionError):
        return package_lists.find_latest_version(__salt__, name, refresh=False)
    return ""


def doesnt_run(command):
    """
    Why a command that packages have brought doesn't run here: a line; ``None`` where it does.

    It is started with ``--version``. One that ran isn't started again until a package of this host or the
    command's own file has changed: a program in Python takes longer to start than all else that a run of
    states looks at.

    command
        Its name.
    """
    note, now = os.path.join(__opts__["cachedir"], f"cmha-ran-{command}"), _made_of(command)
    if now and _read(note) == now:
        return None
    answer = cmha_bounded.run([command, "--version"])
    if answer["retcode"] != 0:
        said = (answer["stderr"] or answer["stdout"]).strip().splitlines() or ["nothing"]
        return f"{command} --version fails on {__grains__['id']}: {said[-1]}"
    if now:
        # it only saves time: a disk that is full is no reason to fail
        with contextlib.suppress(OSError), salt.utils.atomicfile.atomic_open(note, "w") as file:
            file.write(now)
    return None


def _made_of(command):
    """A digest of a command's file and of all packages; ``None`` where it isn't there."""
    path = salt.utils.path.which(command)
    if not path:
        return None
    file = os.stat(path)
    packages = sorted(__salt__["pkg.list_pkgs"]().items())
    known = (os.path.realpath(path), file.st_mtime_ns, file.st_size, packages)
    return hashlib.sha256(repr(known).encode()).hexdigest()


def _read(path):
    with contextlib.suppress(OSError, UnicodeError), salt.utils.files.fopen(path) as file:
        return file.read()
    return None


def missing():
    """
    Pacemaker's daemons that don't run on this host while pacemakerd, which starts them, and Corosync do: it
    can give one up that ended when the CIB manager died, and then can't be stopped in less than 20 minutes.
    One that is being started again is waited for. Without Corosync pacemakerd starts none until that is back,
    and can be stopped.

    Returns a list of names.

    Source: proc(5); Pacemaker's daemons/pacemakerd, "Not respawning", "until cluster returns".
    """

    def list_gone():
        there = {name for name, state in _processes() if state != "Z"}
        if not {"pacemakerd", "corosync"} <= there:
            return []
        wanted = next((each for each in (_SINCE_2, _BEFORE_2) if there.intersection(each)), ())
        return [name for name in wanted if name[:_COMM] not in there]

    return polling.until(list_gone, _RESPAWN, 0.2, is_reached=lambda gone: not gone).seen


def lasts(name):
    """
    Whether a daemon is among the processes for good: it was started a while ago, and isn't about to end.

    name
        Its name.

    Source: proc(5).
    """

    def is_gone():
        return not any(each == name[:_COMM] and age > _STARTS for each, age in _ages())

    return not polling.until(is_gone, _ENDS, 0.2)


def _ages():
    """Name of each process, and for how many seconds it has been there."""
    with salt.utils.files.fopen(f"{_PROC}/uptime") as file:
        now = float(file.read().split()[0])
    for name, fields in _stats():
        if fields[0] != "Z":
            yield name, now - int(fields[19]) / os.sysconf("SC_CLK_TCK")


def hanging():
    """
    The cluster's daemons on this host that are stopped as by a signal or a debugger: they are there, and
    answer nobody.

    Returns a list of names, as the kernel has them, which cuts them at 15 characters.

    Source: proc(5), state.
    """
    return sorted(
        {name for name, state in _processes() if _CLUSTERS_OWN.fullmatch(name) and state in "Tt"}
    )


def _processes():
    """Name and state of each process, as the kernel has them."""
    for name, fields in _stats():
        yield name, fields[0]


def _stats():
    """Name of each process, and what the kernel says of it behind that."""
    found = (read_stat(f"{_PROC}/{process}") for process in cluster_pids(_PROC))
    return [each for each in found if each[1]]


def stop(name, seconds=180):
    """
    Stop a daemon, and see that it has ended. In a cluster that is in maintenance mode that takes seconds.
    systemd by itself waits half an hour for a Pacemaker that waits for something.

    name
        The name of its service.
    seconds
        How long it is waited for. Where systemd doesn't run, for as long as the init script does.

    Returns ``True``. Raises CommandExecutionError when it hasn't ended by then; it may end later.

    Source: systemctl(1), ActiveState: ``deactivating`` isn't stopped.
    """
    if not salt.utils.systemd.booted():
        if __salt__["service.status"](name) and not __salt__["service.stop"](name):
            raise HostFaultError(f"{name} failed to stop on {__grains__['id']}", "see its log")
        return True
    if _has_ended(name):
        return True
    __salt__["service.stop"](name, no_block=True)
    if not polling.until(lambda: _has_ended(name), seconds, 0.2):
        raise HostFaultError(
            f"{__grains__['id']}: {name} was told to stop {seconds:g} s ago and is still running",
            f"run systemctl status {name} on that host to see what it is waiting for, as it may yet stop",
        )
    return True


def _has_ended(name):
    return __salt__["service.show"](name).get("ActiveState") in _ENDED


def hold_back(daemons):
    """
    Have the scripts of Debian's packages start none of these daemons, where there is no systemd that could
    be told so. Ends with ``release``, or with this process.

    daemons
        A list of names.

    Source: invoke-rc.d(8); README.policy-rc.d of Debian's package init-system-helpers.
    """
    release()
    if os.path.lexists(_POLICY):
        os.rename(_POLICY, _THEIRS)
    answer = _ANSWER.format(
        pid=os.getpid(), names=" and ".join(daemons), pattern="|".join(daemons), theirs=_THEIRS
    )
    with salt.utils.files.fopen(_POLICY, "w") as policy:
        policy.write(answer)
    os.chmod(_POLICY, 0o755)


def release():
    """The end of ``hold_back``: whoever was asked before is asked again."""
    if os.path.lexists(_THEIRS):
        os.replace(_THEIRS, _POLICY)
    elif _is_ours():
        os.remove(_POLICY)


def _is_ours():
    try:
        with salt.utils.files.fopen(_POLICY) as policy:
            return "Salt (cmha)" in policy.read()
    except FileNotFoundError:
        return False

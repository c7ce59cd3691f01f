"""A cgroup for each host, since every systemd takes the one it starts in for the whole tree.

They are directories of the kernel's, so a killed keeper leaves them behind, empty.
"""

import errno
from pathlib import Path

from .settings import LabError


def of(lab, host):
    """The cgroups of one host, one in each hierarchy that systemd uses."""
    return [hierarchy / _name(lab) / host for hierarchy in _hierarchies()]


def make(lab, host):
    for group in of(lab, host):
        group.mkdir(parents=True, exist_ok=True)


def enter(lab, host):
    """Moves this process into the host's cgroups."""
    for group in of(lab, host):
        (group / "cgroup.procs").write_text("0")


def freeze(lab, host, is_frozen):
    """Stops all of a host's processes, or lets them go on. None of them is told."""
    (_unified(lab, host) / "cgroup.freeze").write_text(str(int(is_frozen)))


def kill(lab, host):
    """Ends the processes of a host that is frozen."""
    (_unified(lab, host) / "cgroup.kill").write_text("1")


def _unified(lab, host):
    for group in of(lab, host):
        if (group / "cgroup.kill").exists():
            return group
    raise LabError("to freeze a host, the lab needs cgroup v2 and Linux 5.14 or later")


def remove(lab):
    """Removes a lab's cgroups, but for those in which a process is still dying; says whether all are gone."""
    return all(
        _removed(group)
        for hierarchy in _hierarchies()
        for group in sorted(
            (hierarchy / _name(lab)).glob("**/"), reverse=True
        )  # the innermost first
    )


def _removed(group):
    try:
        group.rmdir()
    except OSError as error:
        if error.errno != errno.EBUSY:
            raise
        return False
    return True


def _name(lab):
    return f"cmha-lab-{lab}"


def _hierarchies():
    for line in Path("/proc/self/mounts").read_text().splitlines():
        _, place, kind, options, *_ = line.split()
        if kind == "cgroup2" or (kind == "cgroup" and "name=systemd" in options.split(",")):
            yield Path(place)

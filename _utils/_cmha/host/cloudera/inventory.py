"""What a host is like: items by kind and name. Only versions are plain; every other value is a tag."""

from __future__ import annotations

import contextlib
import glob
import os
import re
import shutil
import subprocess
from collections.abc import Collection, Iterator, Mapping
from functools import partial

from _cmha.cloudera.host_files import find_user
from _cmha.host.cloudera import inventory_firewall as firewall
from _cmha.host.cloudera.inventory_files import PATTERNS, Files, Item
from _cmha.util import programs
from _cmha.util.deadline import call_all_within

Items = dict[str, Item]
Inventory = dict[str, Items]
Facts = Iterator[tuple[str, object]]

WITH_VERSIONS = ("packages", "kernel")
KINDS = (*WITH_VERSIONS, *PATTERNS, "user", "firewall")

_DATABASES = ("/var/lib/dpkg/status", "/var/lib/rpm/[Pr]*", "/usr/lib/sysimage/rpm/[Pr]*")
_DPKG_ENTRY = re.compile(
    r"^Package: (\S+)\n(?:.+\n)*?Status: \w+ ok installed\n(?:.+\n)*?Architecture: (\S+)\n(?:.+\n)*?"
    r"Version: (\S+)",
    re.M,
)
_SYSCTLS = """vm.overcommit_memory vm.max_map_count vm.nr_hugepages kernel.pid_max fs.nr_open
    net.core.somaxconn net.ipv4.ip_local_port_range net.ipv4.ip_unprivileged_port_start
    net.ipv4.ip_nonlocal_bind net.ipv6.conf.all.disable_ipv6"""
# Of the kernel, sessions, containers and Cloudera's agent
_PASSING_MOUNTS = re.compile(
    r"/(proc|sys|dev(?!/shm)|(var/)?(run|snap)|media|var/lib/(docker|container\w+|kubelet|nfs|snapd))/"
)
_PASSING_OPTIONS = re.compile(r"(\w*(addr|port|dir)|mountproto|nr_inodes|subvolid)=")
_MOST_BYTES = 64 * 1024 * 1024
_TOOL_SECONDS = 20


def take(
    files: Files, kinds: Mapping[str, Collection[str]], before: Inventory, seconds: float
) -> Inventory:
    """``kinds`` has the noted names of each. ``before`` saves reading. A kind that is late is left out."""
    looks = {
        kind: partial(_list_items, files, kind, before.get(kind, {}), kinds[kind]) for kind in kinds
    }
    found = call_all_within(seconds, looks)
    return {kind: items for kind, items in found.items() if items is not None}


def _list_items(files: Files, kind: str, before: Items, noted: Collection[str]) -> Items | None:
    with contextlib.suppress(OSError, subprocess.SubprocessError):
        if kind == "packages":
            return _packages(files, before)
        if kind == "kernel":
            return {"Linux": Item(files.text("/proc/sys/kernel/osrelease").strip())}
        facts = _FACTS[kind](files) if kind in _FACTS else ()
        items = {name: Item(None if it is None else files.tag(str(it))) for name, it in facts}
        return {**items, **files.list_items(kind, before, noted)}
    return None


def _run(*command: str) -> str:
    """Nothing of a tool that isn't installed. Salt's own way to run one doesn't work in a thread."""
    path = shutil.which(command[0], path=f"{os.environ.get('PATH', os.defpath)}:/usr/sbin:/sbin")
    if not path:
        return ""
    # the job may end before this thread does
    limited = programs.with_limit([path, *command[1:]], _TOOL_SECONDS)
    done = programs.run(limited, 2 * _TOOL_SECONDS)
    done.check_returncode()
    return done.stdout


def _packages(files: Files, before: Items) -> Items:
    # a query touches SQLite's side files
    paths = sorted(path for each in _DATABASES for path in glob.glob(files.root + each))
    written = (os.stat(path) for path in paths if not path.endswith("-shm"))
    stamp = str([(each.st_mtime_ns, each.st_size) for each in written if each.st_size])
    items = {"": Item(None, stamp=stamp)}
    if before.get("") == items[""]:
        return before
    rows = []
    for name, machine, version in _DPKG_ENTRY.findall(files.text(_DATABASES[0], _MOST_BYTES)):
        lists = (f"{files.root}/var/lib/dpkg/info/{name}{end}.list" for end in ("", f":{machine}"))
        installed = max(map(os.path.getmtime, filter(os.path.exists, lists)), default=0)
        rows.append((name, version, installed))
    if any("/rpm/" in path for path in paths):
        query = ("rpm", "-qa", "--nodigest", "--nosignature")  # verifying may outlast the look
        listed = _run(*query, "--qf", "%{NAME} %{VERSION}-%{RELEASE} %{INSTALLTIME}\\n")
        rows += re.findall(r"^(\S+) (\S+) (\d+)$", listed, re.M)
    for name, version, installed in sorted(rows, key=lambda row: row[:2]):
        other = items.get(name, Item(""))  # several kernels have one name
        items[name] = Item(f"{other.value} {version}".strip(), max(other.changed, float(installed)))
    return items


def _mounts(files: Files) -> Facts:
    """Source: ``proc_pid_mountinfo(5)``. A disk's name may differ after each boot."""
    table = files.text("/proc/self/mountinfo", _MOST_BYTES)
    rows = re.findall(r"^\S+ \S+ \S+ (\S+) (\S+) (\S+) .*?- (\S+) (\S*) (\S+)", table, re.M)
    automounts = tuple(f"{row[1]}/" for row in rows if row[3] == "autofs")
    for root, point, own, kind, source, shared in rows:
        is_passing = _PASSING_MOUNTS.match(point) or f"{point}/".startswith(automounts)
        if not is_passing and source not in ("cm_processes", "cm_cgroups"):
            # the size of a tmpfs follows the memory that the kernel has left
            rounded = re.sub(r"\bsize=(\d+)", lambda size: str(int(size[1]).bit_length()), shared)
            options = [it for it in f"{own},{rounded}".split(",") if not _PASSING_OPTIONS.match(it)]
            yield (
                f"mount {point}",
                (kind, root, source.startswith("/dev/") or source, sorted(options)),
            )
    for point in files.cluster_mounts:
        yield f"mount {os.path.realpath(files.root + point).removeprefix(files.root)}", None


def _firewall(files: Files) -> Facts:
    chains = firewall.read_nft(_run("nft", "--stateless", "list", "ruleset"))
    for family in ("ip", "ip6"):
        # nft lists the chains of iptables-nft too, but not all of each rule
        chains.update(firewall.read_iptables(family, _run(f"{family}tables-save")))
        if files.text(f"/proc/net/{family}_tables_names"):
            legacy = _run(f"{family}tables-legacy-save")
            chains.update(firewall.read_iptables(f"legacy {family}", legacy))
    yield from firewall.normalize(chains).items()


def _user(files: Files) -> Facts:
    if user := find_user():
        groups = sorted(map(int, _run("id", "-G", user.pw_name).split()))
        expiry = re.findall(rf"^{user.pw_name}:.*:(\d+):$", files.text("/etc/shadow"), re.M)
        yield user.pw_name, (user.pw_uid, user.pw_gid, groups, user.pw_dir, user.pw_shell, expiry)


def _network(files: Files) -> Facts:
    yield "host name", files.text("/proc/sys/kernel/hostname")
    # the default route, and those that lead nowhere: others may come with a floating IP
    routes = (line.split() for line in files.text("/proc/net/route").splitlines())
    yield "routes", sorted(it[1:3] for it in routes if it[0] == "*" or it[1] == "00000000")


def _limits(files: Files) -> Facts:
    for name in _SYSCTLS.split():
        yield name, files.text(f"/proc/sys/{name.replace('.', '/')}")
    memory = re.findall(r"MemTotal: *(\d+)", files.text("/proc/meminfo"))
    yield "memory", [round(int(kib) / 2**20) for kib in memory]


def _security(files: Files) -> Facts:
    yield "SELinux mode", files.text("/sys/fs/selinux/enforce")
    yield "FIPS mode", files.text("/proc/sys/crypto/fips_enabled")


_FACTS = {
    "mounts": _mounts,
    "firewall": _firewall,
    "user": _user,
    "network": _network,
    "limits": _limits,
    "security": _security,
}

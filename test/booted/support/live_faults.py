"""Faults that leave a host of the whole site alive. Each is a pair of scripts: one makes it, one mends it."""

import shlex
from collections import namedtuple
from contextlib import contextmanager

Fault = namedtuple("Fault", "make mend")

SERVERS_DIRECTORY, STORE = "/var/lib/cloudera-scm-server", "/var/lib/cloudera-host-monitor"

_FUSE = "mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0,allow_other"
# A FUSE daemon that takes one request, and never answers: no signal ends who has asked
_TAKES_ONE = """
import os, signal, struct
unique = os.read(3, 1 << 20)[8:16]
os.write(3, struct.pack("Ii", 40, 0) + unique + struct.pack("IIIIHHI", 7, 22, 0, 0, 0, 0, 4096))
os.read(3, 1 << 20)
open("/run/stuck-taken", "w")
signal.pause()
"""


def _until(condition):
    return f"timeout 30 sh -c {shlex.quote(f'until {condition}; do sleep 0.2; done')}"


def _fuse(name, path, program):
    daemon = shlex.quote(f"exec 3<>/dev/fuse; {_FUSE} {name} {path}; exec {program}")
    mounted = _until(f"grep -q 'fuse {name}' /proc/self/mountinfo")
    return f"systemd-run -u {name}-mount sh -ec {daemon}; {mounted}"


def _unmount(path):
    return f"umount --lazy --no-canonicalize {path}"


def unreachable(port):
    rule = f"OUTPUT -d 192.0.2.2 -p tcp --dport {port} -j DROP"
    return Fault(f"iptables -I {rule}", f"iptables -D {rule}")


def hanging(path):
    """A FUSE mount whose daemon never answers."""
    return Fault(
        _fuse("silent", path, "sleep infinity"), f"{_unmount(path)}; systemctl stop silent-mount"
    )


def unmounted(path):
    """cmha may have mounted it again."""
    return Fault(_unmount(path), f"findmnt {path} || mount {path}")


def read_only(path):
    return Fault(f"mount -o remount,bind,ro {path}", f"mount -o remount,bind,rw {path}")


NO_DATABASE, NO_SERVER = unreachable(5432), unreachable(7182)
READ_ONLY_STORE = Fault(
    f"{read_only(STORE).make}; pkill -f 'cloudera-mgmt-[h]ostmonitor'", read_only(STORE).mend
)
HUNG_AGENT = Fault("systemctl kill --signal=STOP cloudera-scm-agent", "true")
# A role as it is after a write to an NFS mount that is cut off
STUCK_ROLE = Fault(
    f"mkdir -p /mnt/stuck; {_fuse('stuck', '/mnt/stuck', f'python3 -c {shlex.quote(_TAKES_ONE)}')};"
    "systemd-run -E SUPERVISOR_PROCESS_NAME=9-cloudera-mgmt-HOSTMONITOR stat -f /mnt/stuck;"
    + _until("rm /run/stuck-taken 2>/dev/null"),
    f"{_unmount('/mnt/stuck')}; systemctl stop stuck-mount",
)
# On the master
_EXPORTS = "/mnt/cm-shared/exports"
# For mounts that are yet to be made. systemd would create a missing source, so a file takes its place.
FILER_AWAY = Fault(
    f"mv {_EXPORTS} {_EXPORTS}.away; touch {_EXPORTS}",
    f"rm {_EXPORTS}; mv {_EXPORTS}.away {_EXPORTS}",
)
DATABASE_DOWN = Fault("systemctl stop postgresql@15-main", "systemctl start postgresql@15-main")


@contextmanager
def during(lab, fault, *hosts):
    for host in hosts:
        lab.on(host, "sh", "-ec", fault.make)
    try:
        yield
    finally:
        for host in hosts:
            lab.on(host, "sh", "-ec", fault.mend)


def setting(service, line):
    """Of a stand-in."""
    file = f"/etc/default/cloudera-scm-{service}"
    return Fault(f"echo {line} >>{file}", f"sed -i '$d' {file}")


def missing(path):
    return Fault(f"mv {path} {path}.away", f"mv {path}.away {path}")


def masked(unit):
    return Fault(f"systemctl mask {unit}", f"systemctl unmask {unit}")


def disabled(unit):
    """Stopped, also after a boot."""
    return Fault(f"systemctl disable --now {unit}", f"systemctl enable --now {unit}")


def closed(*ports):
    """To all but the host itself."""
    rule = f"INPUT ! -i lo -p tcp -m multiport --dports {','.join(map(str, ports))} -j DROP"
    return Fault(f"iptables -I {rule}", f"iptables -D {rule}")


def at_each_boot(name, fault):
    """A fault that a boot would end, such as a rule of the firewall. Each of its scripts is one command."""
    unit = (
        f"[Unit]\nBefore=salt-minion.service\n[Service]\nType=oneshot\nRemainAfterExit=yes\n"
        f"ExecStart={fault.make}\nExecStop={fault.mend}\n[Install]\nWantedBy=multi-user.target\n"
    )
    file = f"/etc/systemd/system/{name}.service"
    return Fault(
        f"printf %s {shlex.quote(unit)} >{file}; systemctl enable --now {name}",
        f"systemctl disable --now {name}; rm {file}",
    )


def read_only_if_it_works(path):
    """A mount that is away, or hangs, stays so."""
    works = f"grep ' {path} ' /proc/self/mountinfo | tail -n 1 | grep -qv 'fuse silent'"
    return Fault(*(f"if {works}; then {script}; fi" for script in read_only(path)))


_STAND_INS = "/usr/lib/cloudera-stand-in"
# dpkg has it as unpacked, and it ends soon after its start. The package is empty, as in site-scripts/host.sh.
_GIVES_UP = '    troubles.give_up("half installed")'
HALF_INSTALLED_SERVER = Fault(
    "sed -i 's/^Version: .*/Version: 7.13.1/' /root/package/DEBIAN/control;"
    " dpkg-deb --build /root/package /root/7.13.1.deb; dpkg --unpack /root/7.13.1.deb;"
    f" sed -i '/^def require_all/a\\{_GIVES_UP}' {_STAND_INS}/server_needs.py",
    f"dpkg --install /root/7.4.4.deb; sed -i '/half installed/d' {_STAND_INS}/server_needs.py",
)
# The Host Monitor. supervisord starts it again at once.
KILLED_ROLE = Fault("pkill -f 'cloudera-mgmt-[h]ostmonitor' || true", "true")
# It starts no more, as after a stop in Cloudera Manager. The stand-in's agent starts each role again and
# again, so supervisord gets a child in its place without a role's environment or port.
_NO_ROLE = 'if "hostmonitor" in sys.argv[1]: import os; os.execve("/bin/sleep", ["no-role", "infinity"], {})'
UNWANTED_ROLE = Fault(
    f"sed -i '/^import sys$/a {_NO_ROLE}' {_STAND_INS}/role.py",
    f"sed -i '/no-role/d' {_STAND_INS}/role.py; pkill -f '^no-role' || true",
)

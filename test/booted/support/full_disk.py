"""A host whose disk is full, for a while.

FILL and EMPTY are scripts that run there. What the cluster, the service and cmha write goes to a file system
of their own, which is full. When it is taken away, all that had been written before is there again, and
nothing of what wasn't.
"""

import contextlib
import subprocess

from cmhalab import orders, settings

_PLACES = "/var/lib/pacemaker /var/lib/corosync /var/log /var/spool/cmha"
FILL = f"""
set -e
size=$(du -skc $(ls -d {_PLACES} 2>/dev/null) | tail -1 | cut -f1)
mkdir -p /run/full
mount -t tmpfs -o size=$((size + 512))k none /run/full
for each in $(ls -d {_PLACES} 2>/dev/null); do
    mkdir -p /run/full$each
    cp -a $each/. /run/full$each
    mount --bind /run/full$each $each
done
cat /dev/zero >/run/full/rest 2>/dev/null || true
"""
EMPTY = f"""
for each in {_PLACES}; do
    mountpoint -q $each && umount --lazy $each
done
mountpoint -q /run/full && umount --lazy /run/full
"""


@contextlib.contextmanager
def without_inodes(lab, host):
    """No file can be created on the host's whole disk, also after a reset."""
    its = settings.from_environment(lab.environment)
    disk = str(its.directory / "disks" / host)

    def beside_host(*command):
        """The disk is a tmpfs, which the host's systemd-nspawn sees."""
        nspawn = _output("ps", "-o", "ppid=", "-p", str(orders.leader(its, host)))
        return _output("nsenter", "--target", nspawn, "--mount", *command)

    total, free = map(int, beside_host("stat", "--file-system", "--format=%c %d", disk).split())
    beside_host("mount", "-o", f"remount,nr_inodes={total - free}", disk)
    try:
        yield
    finally:
        beside_host("mount", "-o", f"remount,nr_inodes={total}", disk)


def _output(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()

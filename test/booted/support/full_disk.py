"""A host whose disk is full, for a while: scripts that run there.

What the cluster, the service and cmha write goes to a file system of their own, which is full. When it is
taken away, all that had been written before is there again, and nothing of what wasn't.
"""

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

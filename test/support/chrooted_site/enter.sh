#!/bin/sh
# Has bash run SCRIPT on a host. The caller has given it namespaces of its own.
#
#   enter.sh SITE HOST SCRIPT
set -eu
site=$1 host=$2 root=$1/$2
here=$(dirname "$0")

hostname "$host"
ip link set lo up
running=
for unit in "$site"/cms?/run/active/cloudera-scm-server "$site"/mgmt?/run/active/cloudera-scm-agent; do
    [ ! -e "$unit" ] || running="$running $(echo "${unit#"$site/"}" | sed 's|/.*/| |')"
done
{
    echo "$root $root none bind"
    echo "/usr $root/usr none bind,ro"
    echo "$here/stand-ins $root/usr/local/bin none bind,ro"
    echo "$here/../../../cmha $root/formula none bind,ro"
    echo "$here/../../../_utils $root/library/utils none bind,ro"
    echo "/dev $root/dev none bind"
    echo "proc $root/proc proc defaults"
    echo "$site/world $root/world none bind"
    while read -r source target; do
        echo "$site/world$source $root$target none bind"
    done <"$root/mounts"
} >"$site/table.lock"
mount --all --fstab "$site/table.lock"

# shellcheck disable=SC2016  # the inner shell's words
exec env -i PATH=/usr/local/bin:/usr/bin:/usr/sbin /usr/sbin/chroot "$root" sh -c '
    if [ -e /run/active/roles ]; then
        SUPERVISOR_PROCESS_NAME=7-cloudera-mgmt-HOSTMONITOR sleep 600 &
        until grep -qs cloudera-mgmt /proc/$!/environ; do :; done
    fi
    echo "$2" | xargs --no-run-if-empty --max-args=2 listen
    bash -c "$1"
    # All that was mounted since, and is still there, comes from /world
    while read -r _ _ _ source target _; do
        case $target in
            /world) world=$source ;;
            / | /usr | /usr/local/bin | /formula | /library/utils | /dev | /proc) ;;
            *) echo "${source#"$world"} $target" ;;
        esac
    done </proc/self/mountinfo >/mounts' sh "$3" "$running"

#!/bin/bash
# For the recipe for shared directories, in docs/recipes.md: fails if a mount of EXPORT would hide data in DIRECTORY,
# or if its data belong to another uid than cloudera-scm has on this host.
#
#   check-export.sh DIRECTORY EXPORT FSTYPE OPTIONS
set -eu

directory=$1 export=$2 fstype=$3 options=$4

refuse() {
    echo "$directory is not mounted from $export: $*" >&2
    exit 1
}

files_in() { # DIRECTORY [TEST...]. Empty files are no data, and neither are the dot files of a home.
    local top=$1
    shift
    find "$top/" -mindepth 1 -name '.*' -prune -o -type f -size +0 "$@"
}

# NFS knows users by their numbers, and two installations of the packages may have chosen different ones
need_same_owner() { # EXPORT_DIRECTORY
    local owner group uid gid
    read -r owner group < <(stat --format='%u %g' "$1")
    # Root and nobody own an export that was just created
    case $owner in 0 | 65534) return ;; esac
    uid=$(id -u cloudera-scm) || refuse "this host has no user cloudera-scm. Install Cloudera's packages first"
    gid=$(id -g cloudera-scm)
    case $directory in
        /var/lib/cloudera-*) ;;
        *)
            # A further directory may belong to another group, or to a user who shares it with cloudera-scm
            if [ "$owner" = "$uid" ] || [ -n "$(find "$1" -maxdepth 0 -gid "$gid" -perm -g+w)" ]; then
                return
            fi
            ;;
    esac
    [ "$group" != 0 ] || group=$gid
    if [ "$owner:$group" != "$uid:$gid" ]; then
        refuse "the export belongs to uid $owner and gid $group, but cloudera-scm has uid $uid and gid $gid on this host." \
            "If the export's owner is wrong, correct it with chown. Otherwise stop Cloudera's services on this host, and run:" \
            "groupmod -g $group cloudera-scm && usermod -u $owner cloudera-scm &&" \
            "find /etc /opt /run /var /var/lib /var/log -xdev" \
            "\\( -uid $uid -exec chown -h $owner {} + , -gid $gid -exec chgrp -h $group {} + \\)"
    fi
}

case $directory in
    *[[:space:]]*) refuse "its path contains a space. Add it to not_mounted_here in the state, and mount it yourself" ;;
esac

if mountpoint -q "$directory"; then
    # Only its line in fstab changes, as after a move to another NFS server
    if findmnt --types nfs,nfs4 "$directory" >/dev/null; then
        exit 0
    fi
    refuse "another file system is mounted there. Copy its data to the export, unmount it, and remove its line from /etc/fstab"
fi

trial=$(mktemp -d /run/cmha-export.XXXXXX)
trap '! mountpoint -q "$trial" || umount "$trial"; rmdir "$trial"' EXIT
mount -t "$fstype" -o "$options" "$export" "$trial" ||
    refuse "the export can't be mounted. Check the NFS server, and that the directory was copied to it"

need_same_owner "$trial"

[ -d "$directory" ] || exit 0
newest=$(files_in "$directory" -printf '%T@ %p\n' | sort -n | tail -n 1)
[ -n "$newest" ] || exit 0

if [ -z "$(files_in "$trial" -print -quit)" ]; then
    refuse "the directory has data, and the export is empty. Stop the service, and copy the directory with cp -a"
fi

user=$(find /proc/[0-9]*/fd -lname "$(realpath "$directory")/*" -print -quit 2>/dev/null | cut -d / -f 3)
if [ -n "$user" ]; then
    refuse "process $user has a file open in the directory. Stop the service first"
fi

# Each host's package brings files for these, and they may be newer than those of the first host
case $directory in
    /etc/cloudera-scm-agent | /var/lib/cloudera-scm-agent) exit 0 ;;
esac

# In whole seconds, since an NFS server may keep no fractions
if [ -z "$(files_in "$trial" -newermt "@$((${newest%%.*} - 1)).999999999" -print -quit)" ]; then
    refuse "${newest#* } is newer than all files of the export. Stop the service and copy the directory again," \
        "or move the local files away if you don't need them"
fi

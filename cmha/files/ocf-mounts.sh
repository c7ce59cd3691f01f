# --- the shared directories and their mounts. Each agent brings shared_directories. ---

# Pillar's shared_directories, one to a line. As a parameter of the resource, a change would restart the service.
# shellcheck disable=SC2016 # a path is text
FURTHER_DIRECTORIES='{{ further_directories | default([]) | join('\n') | replace("'", "'\\''") }}'
FSTAB=/etc/fstab MOUNTS=/proc/mounts
# A mount that is silent for the first time hangs. A stop then has the second.
HANG_SECONDS=20 HOPELESS_SECONDS=30
# For another look at one that has been silent
SECOND_LOOK_SECONDS=5
# As in _cmha/cloudera/mounting.py
MOUNT_SECONDS=15 MOUNT_LOCK=/var/run/cmha-mount
NO_DISK='cmha mounts no disk, which the other host may have mounted'

all_directories() {
    shared_directories && say "$FURTHER_DIRECTORIES"
}

# --- before a start ---

# Without its mount a directory is empty and local, and the service would start on it. No check of validate-all:
# on the standby, the cluster may have yet to mount it.
need_mounts() { # of the directories that the function $1 prints
    local directories
    if ! directories=$("$1"); then
        because "can't determine the directories of $SERVICE"
        return "$OCF_ERR_GENERIC"
    fi
    for_each_line "$directories" need_mount
}

need_mount() {
    local directory="$1" real why=''
    find_automounted_disk "$directory" || { because_of_doubt "$directory"; return; }
    if [ -n "$device" ]; then
        because "$directory isn't mounted: $NO_DISK"
        return "$OCF_ERR_INSTALLED"
    fi
    # Nothing could stop what is started there. cmha-heal has the start tried again.
    if hangs "$directory" && read_verdict && (HANG_SECONDS=$SECOND_LOOK_SECONDS && hangs "$directory"); then
        because "$directory doesn't answer"
        return "$OCF_ERR_GENERIC"
    fi
    look has_output readlink -m "$directory" || { because_of_doubt "$directory"; return; }
    real=$output
    find_missing_mount "$directory" "$real" || { because_of_doubt "$directory"; return; }
    [ -n "$missing" ] || return 0
    why=$(mount_missing "$directory" "$real")
    find_missing_mount "$directory" "$real" || { because_of_doubt "$directory"; return; }
    [ -n "$missing" ] || return 0
    # Pacemaker keeps 128 characters of a reason
    because "$missing isn't mounted: ${why:-/etc/fstab names it}"
    return "$OCF_ERR_INSTALLED"
}

because_of_doubt() {
    because "can't determine whether $1 is mounted"
    return "$OCF_ERR_GENERIC"
}

# Mounts what fstab names for the directory $1, whose real path is $2. Prints why it can't.
mount_missing() {
    local last='' point name path needed lock
    while find_missing_mount "$1" "$2" && [ -n "$missing" ]; do
        point=$missing name=$1 # as fstab may call it
        # without its source's mount, a bind mount would show a local directory
        for _ in 1 2 3; do
            find_missing_mount "$name" "$point" || return
            [ -n "$source" ] || break
            glance 5 has_output readlink -m "$source" || return
            path=$output
            find_missing_mount "$path" "$path" noauto || return
            needed=$missing
            [ -n "$needed" ] || break
            find_missing_mount "$path" "$path" || return
            if [ "$needed" != "$missing" ]; then
                say "$point needs $needed, which has noauto in /etc/fstab"
                return
            fi
            point=$needed name=$needed
        done
        [ "$point" != "$last" ] || return
        last=$point lock=$(name_lock "$point")
        true 2>/dev/null >>"$lock" || lock=/dev/null # /run may be full
        (mount_alone "$point" "$name") 9>>"$lock" || return
    done
}

name_lock() { # of the point $1
    local name="$1"
    while [ "$name" != "${name#*/}" ]; do
        name=${name%%/*}-${name#*/}
    done
    say "$MOUNT_LOCK$name.lock"
}

# The point $1, which fstab may call $2. The mount inherits the lock 9: one that no signal ends gets no second one.
# The file lock also takes the errors, since a daemon of FUSE would keep a pipe open.
mount_alone() {
    local scope='' by_point why=''
    if ! wait_for_lock; then
        say "an earlier mount of $1 hasn't ended"
        return 1
    fi
    find_missing_mount "$1" "$1" || return
    by_point=$missing why=$disk
    find_missing_mount "$2" "$1" || return
    [ -n "$by_point$missing" ] || return 0
    if [ -n "$why$disk" ]; then
        echo "$NO_DISK"
        return 1
    fi
    list_open_files /proc/[0-9]*/fd || return
    case $NEWLINE$below$NEWLINE$output in *"$NEWLINE$1/"*)
        say "files below $1 are in use, and a mount would hide them"
        return 1
        ;;
    esac
    if [ -n "$source" ] && ! glance 5 has_output ls -A "$source/."; then
        say "the source $source is empty or unavailable"
        return 1
    fi
    # A daemon of FUSE would else end with Pacemaker. With a full /run, systemd makes no scope.
    if has_systemd && glance 5 has_succeeded systemd-run --quiet --scope true; then
        scope='systemd-run --quiet --scope'
    fi
    # shellcheck disable=SC2086 # words
    timeout -s KILL "$MOUNT_SECONDS" $scope mount "$1" </dev/null >/dev/null 2>"$lock"
    case $? in
        0) return 0 ;;
        124 | 137) why="mount $1 got no answer within $MOUNT_SECONDS s" ;;
        *) read -r why <"$lock" ;;
    esac
    say "$why"
    return 1
} 2>/dev/null

wait_for_lock() {
    local END=$(($(now) + 2 * MOUNT_SECONDS)) # of which a look takes half
    look has_succeeded flock -n 9
}

# Sets device if a look into the directory $1 may have systemd mount a disk. To resolve a whole path is such a look.
# Sets is_path_silent where the path itself hangs.
find_automounted_disk() {
    device=''
    has_automounts || return 0
    find_missing_mount "$1" "$1" || return
    [ -z "$device" ] || return 0
    # shellcheck disable=SC2016 # the inner shell's argument
    glance 5 has_output sh -c '[ -L "$1" ] || { printf %s "$1"; exit; }
        cd "${1%/*}/" && realpath --canonicalize-missing --no-symlinks -- "$(readlink "$1")"' sh "$1" || {
        ! has_timed_out || is_path_silent=true
        return 1
    }
    [ "$output" = "$1" ] || find_missing_mount "$1" "$output"
}

has_automounts() {
    local line
    while read -r line || [ -n "$line" ]; do
        case $line in *x-systemd.automount*) return 0 ;; esac
    done <"$FSTAB"
    return 1
} 2>/dev/null

# For the directory $1, whose real path is $2. With $3 noauto, such points count too. Sets:
#
#   missing   the first mount point of fstab that holds the directory and isn't mounted
#   source    the source of that bind mount
#   disk      its device, unless two hosts may mount it at once (as in _cmha/util/mounts.py)
#   device    the same, if that is known to be a disk (as in _cmha/cloudera/disks.py)
#   below     a point that is mounted below the directory
find_missing_mount() {
    missing='' source='' disk='' device='' below=''
    [ -e "$FSTAB" ] || return 0
    # shellcheck disable=SC2016 # awk's fields
    look has_last_line awk -v fstab="$FSTAB" -v mode="${3:-}" '
        function plain(rest, path, code) {
            while (match(rest, /\\[0-7][0-7][0-7]/)) {
                code = substr(rest, RSTART + 1, 1) * 64 + substr(rest, RSTART + 2, 1) * 8 + substr(rest, RSTART + 3, 1)
                path = path substr(rest, 1, RSTART - 1) sprintf("%c", code)
                rest = substr(rest, RSTART + 4)
            }
            path = path rest "/"
            gsub(/\/(\.?\/)+/, "/", path)
            return substr(path, 1, length(path) - 1)
        }
        BEGIN { directory = ARGV[1]; real = ARGV[2]; ARGV[1] = ARGV[2] = "" }
        { sub(/\r$/, ""); point = plain($2); if (point == directory) point = real }
        FILENAME != fstab && index(point, real "/") == 1 { below = point }
        NF < 3 || $1 ~ /^#/ || point !~ /^\// || index(real "/", point "/") != 1 { next }
        FILENAME != fstab { if ($3 != "autofs" && length(point) > length(mounted)) mounted = point; next }
        !(point in disks) { # mount takes the first line for its point, also one with noauto
            is_shareable = $3 ~ /^(fuse\.)?(nfs4?|efs|cifs|smb3|ceph|gfs2|ocfs2|gpfs|lustre|glusterfs|beegfs|sshfs|virtiofs)$/
            disks[point] = is_shareable || $4 ~ /(^|,)r?bind(,|$)/ || $1 ~ "^[^/=]+:/" ? "" : $1
            if ($3 == "zfs" || $1 ~ "^(/|(PART)?(UUID|LABEL)=|ID=)") devices[point] = disks[point]
        }
        mode != "noauto" && $4 ~ /(^|,)noauto(,|$)/ && $4 !~ /(^|,)x-systemd\.automount(,|$)/ { next }
        length(point) > length(mounted) && (wanted == "" || length(point) < length(wanted)) {
            wanted = point
            source = $4 ~ /(^|,)r?bind(,|$)/ ? plain($1) : ""
        }
        END {
            printf "missing=%s\nsource=%s\ndisk=%s\n", wanted, source, disks[wanted]
            printf "device=%s\nbelow=%s\nend\n", devices[wanted], below
        }
    ' "$1" "$2" "$MOUNTS" "$FSTAB" || return
    pick_property missing && missing=$property
    pick_property source && source=$property
    pick_property disk && disk=$property
    pick_property device && device=$property
    pick_property below && below=$property
}

# --- at a stop ---

hangs() { # also sets off an automount
    timeout -s KILL "$HANG_SECONDS" stat -f "$1/." >/dev/null 2>&1
    case $? in 124 | 137) ;; *) return 1 ;; esac
} 2>/dev/null

hanging_directory() { # prints the first one
    local END=$(($(now) + HANG_SECONDS)) # the stop goes on without an answer
    ! for_each_line "$(all_directories)" say_if_hanging
}

say_if_hanging() { # and fail then
    local is_path_silent=false
    if { find_automounted_disk "$1" && [ -z "$device" ] && hangs "$1"; } || $is_path_silent; then
        say "$1"
        return 1
    fi
}

has_fencing() {
    glance 10 has_output cibadmin --query --scope crm_config && for_each_line "$output" leaves_fencing_on
}

leaves_fencing_on() { # the line $1 of the CIB
    case $1 in *'"stonith-enabled"'* | *'"fencing-enabled"'*)
        case $1 in *value=\"[FfNn0]* | *value=\"[Oo][Ff]*) return 1 ;; esac
        ;;
    esac
}

# What a process has written to NFS can outlive it, and would later overwrite what the peer writes.
flush_directories() {
    local directories seconds
    if ! has_nfs || { directories=$(all_directories) && for_each_line "$directories" flush_directory; }; then
        return 0
    fi
    # The filer is slow or away, or sync is too old for -f. Without a path, sync waits only for what is unwritten.
    while :; do
        seconds=$(((END - $(now)) / 2))
        { timeout -s KILL $((seconds > RESERVE ? seconds : RESERVE)) sync; } >/dev/null 2>&1 && return 0
        [ $((END - $(now))) -gt 1 ] || break
        sleep 1
    done
    because "$SERVICE has ended, but its data aren't yet written to NFS"
    return "$OCF_ERR_GENERIC"
}

has_nfs() {
    local kind
    while read -r _ _ kind _; do
        case $kind in nfs | nfs4) return 0 ;; esac
    done <"$MOUNTS"
    return 1
} 2>/dev/null

flush_directory() {
    find_automounted_disk "$1" || return
    # shellcheck disable=SC2016 # the inner shell's argument
    [ -n "$device" ] || timeout -s KILL 3 sh -c 'case $(stat -f -c %T "$1/.") in
        nfs) sync -f "$1" ;;
        "") [ ! -d "$1" ] ;;
    esac' sh "$1"
} >/dev/null 2>&1

# Stops by the function $1. No signal ends a process that has written to a mount that hangs, and even a look at
# that process may hang. Fencing then needs the failure soon; without fencing, the mount may yet come back.
stop_unless_hopeless() {
    if [ "$LIMIT" -le "$HOPELESS_SECONDS" ] || ! hung=$(hanging_directory) || ! has_fencing; then
        "$1" && flush_directories
    elif ! OCF_RESKEY_CRM_meta_timeout=${HOPELESS_SECONDS}000 timeout -s KILL $((HOPELESS_SECONDS + 5)) "$0" stop; then
        HANG_SECONDS=$SECOND_LOOK_SECONDS
        read_ending # as that stop has noted them
        hung=$(hanging_directory) || { "$1" && flush_directories; return; }
        because "$SERVICE doesn't stop while $hung hangs"
        return "$OCF_ERR_GENERIC"
    fi
}

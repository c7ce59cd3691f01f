# --- what both of cmha's agents have. Each brings shared_directories, service_uids and all_pids. ---

: "${__OCF_ACTION=$1}"

# As ClusterLabs' agents do. Only bash can keep its trace apart from what commands print.
case ${OCF_RESKEY_trace_ra:-} in 1 | [Yy]es | [Tt]rue | [Oo]n | YES | TRUE | ON)
    [ -n "${BASH_VERSION:-}" ] || ! command -v bash >/dev/null || exec bash "$0" "$@"
    trace=${OCF_RESKEY_trace_dir:-/var/lib/heartbeat/trace_ra}/$TYPE/${OCF_RESOURCE_INSTANCE:-$SERVICE}
    trace=${OCF_RESKEY_trace_file:-$trace.$__OCF_ACTION.$(date +%F.%T)}
    if [ -n "${BASH_VERSION:-}" ] && (umask 077 && mkdir -p "$(dirname "$trace")" && : >>"$trace"); then
        exec 8>>"$trace"
        BASH_XTRACEFD=8 PS4='+ \t $LINENO: '
        set -x
    fi
    ;;
esac

OCF_SUCCESS=0
OCF_ERR_GENERIC=1
OCF_ERR_UNIMPLEMENTED=3
OCF_ERR_INSTALLED=5
# shellcheck disable=SC2034 # only the server's agent needs it
OCF_ERR_CONFIGURED=6
OCF_NOT_RUNNING=7

# What the shell itself ends with, as when it can't start a process, would mean something else to Pacemaker.
trap 'case $? in [013567]) ;; *) exit "$OCF_ERR_GENERIC" ;; esac' EXIT

# Pillar's shared_directories, one to a line. As a parameter of the resource, a change would restart the service.
# shellcheck disable=SC2016 # a path is text
FURTHER_DIRECTORIES='{{ further_directories | default([]) | join('\n') | replace("'", "'\\''") }}'
FSTAB=/etc/fstab MOUNTS=/proc/mounts
# The processes that were there when a stop began, as long as it hasn't succeeded
ENDING=$(cat "$NOTE" 2>/dev/null)
VERDICT=/var/run/cmha-heal/verdict
# A mount that is silent for the first time hangs. A stop then has the second.
HANG_SECONDS=20 HOPELESS_SECONDS=30
# As in _cmha/cloudera/mounting.py
MOUNT_SECONDS=15 MOUNT_LOCK=/var/run/cmha-mount
NO_DISK='cmha mounts no disk, which the other host may have mounted'

now() { # seconds by a clock that nobody sets
    read -r uptime _ </proc/uptime
    echo "${uptime%%.*}"
}

LIMIT=$((${OCF_RESKEY_CRM_meta_timeout:-$USUAL_TIMEOUT} / 1000)) # Pacemaker's own for this action
INTERVAL=$((${OCF_RESKEY_CRM_meta_interval:-0} / 1000)) # Seconds; 0 is a probe
# Seconds that are left of Pacemaker's timeout for the answer to it
RESERVE=5
END=$(($(now) + LIMIT - RESERVE))

is_over() {
    [ "$(now)" -ge "$END" ]
}

say() { # dash's echo would act on a backslash in a path
    printf '%s\n' "$*"
}

because() { # what crm_mon shows with a failure
    say "ocf-exit-reason:$*" >&2
}

# Before 1.1.17, Pacemaker doesn't name the node. It always gives its feature set, as does a person's
# crm_resource --force-check.
is_called_by_pacemaker() {
    if [ -n "${OCF_RESKEY_CRM_meta_on_node:-}" ]; then
        return 0
    fi
    [ -n "${OCF_RESKEY_crm_feature_set:-}" ] && ! grep -qsx crm_resource "/proc/$PPID/comm"
}

# Pacemaker's name for this host; empty where Pacemaker isn't the caller
NODE=${OCF_RESKEY_CRM_meta_on_node:-}
if [ -z "$NODE" ] && is_called_by_pacemaker; then
    NODE=$(timeout 5 crm_node --name 2>/dev/null) || NODE=$(uname -n)
fi

has_systemd() {
    [ -d /run/systemd/system ]
}

# Of the pids on standard input, those of the service's users or units: anybody can give a process any name.
without_strangers() {
    uids=''
    while read -r pid; do
        # shellcheck disable=SC3013 # dash and bash know it
        [ ! -e "/proc/$pid/root" ] || [ "/proc/$pid/root" -ef / ] || continue # a container's
        uids=${uids:-$(service_uids 2>/dev/null | paste -sd '|')}
        if grep -qsE "^Uid:.($uids)[^0-9]" "/proc/$pid/status" || is_in_unit "$pid" "$UNITS"; then
            echo "$pid"
        fi
    done
}

configured_users() {
    ! has_systemd || systemctl show --property=User "$SERVICE" | sed -n 's/^User=//p'
    for file in "/etc/default/$SERVICE" "$SCRIPT"; do
        [ ! -f "$file" ] || timeout 5 head -c 65536 "$file" |
            sed -nE "s/^ *(export +)?(CMF_USER|USER|user)=[\"']?([[:alnum:]_.@-]+).*/\\3/p"
    done
}

# Whether the process $1 is in one of the units $2. A user's own systemd may have units of any name.
is_in_unit() {
    grep -sE "/system\.slice/($2)\.service(/|\$)" "/proc/$1/cgroup" | grep -qv /user@
}

all_directories() {
    shared_directories | tr ' ' '\n'
    say "$FURTHER_DIRECTORIES"
}

# Calls the function $2 with each line of $1 that isn't empty, until it fails.
for_each_line() {
    local newline='
'
    local rest="$1$newline" line
    while [ -n "$rest" ]; do
        line=${rest%%"$newline"*} rest=${rest#*"$newline"}
        [ -z "$line" ] || "$2" "$line" || return
    done
}

# Without its mount a directory is empty and local, and the service would start on it. No check of validate-all:
# on the standby, the cluster may have yet to mount it.
need_mounts() { # of the directories that the function $1 prints
    for_each_line "$("$1")" need_mount
}

need_mount() {
    local directory="$1"
    if would_automount_disk "$directory"; then
        because "$directory isn't mounted: $NO_DISK"
        return "$OCF_ERR_INSTALLED"
    fi
    # Nothing could stop what is started there. cmha-heal has the start tried again.
    if hangs "$directory" && read_verdict; then
        because "$directory doesn't answer"
        return "$OCF_ERR_GENERIC"
    fi
    real=$(timeout 5 readlink -m "$directory") || real=$directory
    why=$(mount_missing "$directory" "$real")
    point=$(missing_mount "$directory" "$real")
    [ -n "$point" ] || return 0
    # Pacemaker keeps 128 characters of a reason
    because "$point isn't mounted: ${why:-/etc/fstab names it}"
    return "$OCF_ERR_INSTALLED"
}

# Mounts what fstab names for the directory $1, whose real path is $2. Prints why it can't.
mount_missing() {
    last=''
    while point=$(missing_mount "$1" "$2") && [ -n "$point" ]; do
        name=$1 # as fstab may call it
        # without its source's mount, a bind mount would show a local directory
        for _ in 1 2 3; do
            source=$(missing_mount "$name" "$point" source)
            [ -n "$source" ] || break
            source=$(timeout -s KILL 5 readlink -m "$source") || return
            needed=$(missing_mount "$source" "$source" noauto)
            [ -n "$needed" ] || break
            if [ "$needed" != "$(missing_mount "$source" "$source")" ]; then
                say "$point needs $needed, which has noauto in /etc/fstab"
                return
            fi
            point=$needed name=$needed
        done
        [ "$point" != "$last" ] || return
        last=$point
        (mount_alone "$point" "$name") 9>>"$MOUNT_LOCK$(say "$point" | tr / -).lock" || return
    done
}

# The point $1, which fstab may call $2. The mount inherits the lock 9: one that no signal ends gets no second one.
mount_alone() {
    flock -w "$MOUNT_SECONDS" 9 || { say "an earlier mount of $1 hasn't ended" && return 1; }
    [ -n "$(missing_mount "$1" "$1")$(missing_mount "$2" "$1")" ] || return 0
    if [ -n "$(missing_mount "$2" "$1" disk)$(missing_mount "$1" "$1" disk)" ]; then
        echo "$NO_DISK"
        return 1
    fi
    ! is_in_use "$1" || { say "files below $1 are in use, and a mount would hide them" && return 1; }
    source=$(missing_mount "$2" "$1" source)
    if [ -n "$source" ] && [ -z "$(timeout -s KILL 5 ls -A "$source/.")" ]; then
        say "the source $source is empty or unavailable"
        return 1
    fi
    # a daemon of FUSE would else end with Pacemaker
    has_systemd && scope='systemd-run --quiet --scope' || scope=''
    said=$(mktemp) || return
    # shellcheck disable=SC2086 # words
    timeout -s KILL "$MOUNT_SECONDS" $scope mount "$1" </dev/null >/dev/null 2>"$said"
    code=$?
    case $code in 0) ;; 124 | 137) say "mount $1 got no answer within $MOUNT_SECONDS s" ;; *) head -n 1 "$said" ;; esac
    rm -f "$said"
    return "$code"
} 2>/dev/null

# Whether a look into the directory $1 may have systemd mount a disk. To resolve a whole path is such a look.
would_automount_disk() {
    local target
    grep -qs 'x-systemd\.automount' "$FSTAB" || return
    if [ -n "$(missing_mount "$1" "$1" device)" ]; then
        return 0
    fi
    target=$(timeout -s KILL 5 readlink "$1") || return
    target=$(cd "${1%/*}/" && realpath --canonicalize-missing --no-symlinks "$target") || return
    [ -n "$(missing_mount "$1" "$target" device)" ]
}

list_mount_points() {
    cut -d ' ' -f 2 "$MOUNTS" | sed 's/\\040/ /g; s/\\134/\\/g'
}

is_in_use() { # by an open file or another mount
    { find /proc/[0-9]*/fd -maxdepth 1 -type l -printf '%l\n'; list_mount_points; } |
        below=$1/ awk 'index($0, ENVIRON["below"]) == 1 { found = 1 } END { exit !found }'
}

# The first mount point of fstab that holds the directory $1, whose real path is $2, and isn't mounted. With $3 source,
# the source of that bind mount; with $3 disk, its device, unless two hosts may mount it at once (as in
# _cmha/util/mounts.py); with $3 device, the same if that is known to be a disk (as in _cmha/cloudera/disks.py); with
# $3 noauto, such points count too.
missing_mount() {
    directory=$1 real=$2 LC_ALL=C awk -v fstab="$FSTAB" -v mode="${3:-}" '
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
        { sub(/\r$/, ""); point = plain($2); if (point == ENVIRON["directory"]) point = ENVIRON["real"] }
        NF < 3 || $1 ~ /^#/ || point !~ /^\// || index(ENVIRON["real"] "/", point "/") != 1 { next }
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
            if (mode == "source") print source
            else if (mode == "disk") print disks[wanted]
            else if (mode == "device") print devices[wanted]
            else print wanted
        }
    ' "$MOUNTS" "$FSTAB" 2>/dev/null
}

# A process that ends while its storage hangs has no environment and no command line any more, and may still write.
ending_pids() {
    for process in $ENDING; do
        pid=${process%-*}
        if [ "$(began "$pid")" = "${process#*-}" ] && grep -qs '^State:.[^XZ]' "/proc/$pid/task/"*/status; then
            echo "$pid"
        fi
    done
}

began() { # its name, in brackets, may hold anything
    sed 's/.*) //' "/proc/$1/stat" 2>/dev/null | cut -d ' ' -f 20
}

# Each as PID-TICKS: the kernel may give its pid to another process.
note_processes() {
    ENDING=$(for pid in $(all_pids); do echo "$pid-$(began "$pid")"; done)
    echo "$ENDING" 2>/dev/null >"$NOTE" || :
}

# Sets verdict, what cmha-heal has just found (whole, lacking, silent), and answered, when the agent last did.
read_verdict() {
    # shellcheck disable=SC2034 # the server's agent doesn't ask when
    { read -r version noted verdict answered <"$VERDICT"; } 2>/dev/null &&
        [ "$version" = 1 ] && [ "$verdict" != off ] && [ $(($(now) - noted)) -lt 60 ]
}

hangs() { # also sets off an automount
    timeout -s KILL "$HANG_SECONDS" stat -f "$1/." >/dev/null 2>&1
    case $? in 124 | 137) ;; *) return 1 ;; esac
}

hanging_directory() {
    ! for_each_line "$(all_directories)" say_if_hanging 2>/dev/null
}

say_if_hanging() { # and fail then
    if ! would_automount_disk "$1" && hangs "$1"; then
        say "$1"
        return 1
    fi
}

has_fencing() {
    properties=$(timeout 10 cibadmin --query --scope crm_config 2>/dev/null) &&
        ! echo "$properties" | grep -E '"(stonith|fencing)-enabled"' | grep -qiE 'value="(false|no|n|off|0)"'
}

# What a process has written to NFS can outlive it, and would later overwrite what the peer writes.
flush_directories() {
    local seconds
    if ! grep -qsE '^[^ ]+ [^ ]+ nfs4? ' "$MOUNTS" || for_each_line "$(all_directories)" flush_directory; then
        return 0
    fi
    # The filer is slow or away, or sync is too old for -f. Without a path, sync waits only for what is unwritten.
    seconds=$((END - $(now)))
    timeout -s KILL $((seconds > RESERVE ? seconds : RESERVE)) sync >/dev/null 2>&1 && return
    because "$SERVICE has ended, but its data aren't yet written to NFS"
    return "$OCF_ERR_GENERIC"
}

flush_directory() {
    # shellcheck disable=SC2016 # the inner shell's argument
    would_automount_disk "$1" ||
        timeout -s KILL 3 sh -c '[ "$(stat -f -c %T "$1/.")" != nfs ] || sync -f "$1"' sh "$1"
} >/dev/null 2>&1

# Stops by the function $1. No signal ends a process that has written to a mount that hangs, and even a look at
# that process may hang. Fencing then needs the failure soon; without fencing, the mount may yet come back.
stop_unless_hopeless() {
    if [ "$LIMIT" -le "$HOPELESS_SECONDS" ] || ! hung=$(hanging_directory) || ! has_fencing; then
        "$1" && flush_directories
    elif ! OCF_RESKEY_CRM_meta_timeout=${HOPELESS_SECONDS}000 timeout -s KILL $((HOPELESS_SECONDS + 5)) "$0" stop; then
        HANG_SECONDS=5
        hung=$(hanging_directory) || { "$1" && flush_directories; return; }
        because "$SERVICE doesn't stop while $hung hangs"
        return "$OCF_ERR_GENERIC"
    fi
}

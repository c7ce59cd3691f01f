# --- the service's processes. Each agent brings UNITS, NOTE, all_pids and list_owners. ---
#
# The functions that print pids fail where they can't tell.

# The pids of the files in /proc that match. The arguments are those of grep, which counts in /dev/null last.
search_processes() {
    local line
    look has_last_line grep -cas "$@" /dev/null || return
    for line in $output; do
        case $line in
            *:0) ;;
            /proc/*) line=${line#/proc/} && echo "${line%%/*}" ;;
        esac
    done
}

# Of the pids $1, those of the service's users or units: anybody can give a process any name.
without_strangers() {
    local pid
    for pid in $1; do
        # shellcheck disable=SC3013 # dash and bash know it
        [ ! -e "/proc/$pid/root" ] || [ "/proc/$pid/root" -ef / ] || continue # a container's
        if is_in_own_unit "$pid"; then
            echo "$pid"
            continue
        fi
        # shellcheck disable=SC2016 # awk's fields
        search_file "/proc/$pid/status" '$1 == "Uid:" { found = $2 }' || [ ! -e "/proc/$pid" ] || return
        if [ -e "/proc/$pid" ] && [ -n "$found" ]; then
            find_service_user "$found" || return
            ! $is_service_user || echo "$pid"
        fi
    done
}

# Sets is_service_user for the uid $1. The likely users come first, so that a look which hangs is seldom needed.
find_service_user() {
    local file owners
    is_service_user=true
    if [ "$1" -eq 0 ] || { read_status self Uid && [ "$1" -eq "$status_value" ]; }; then
        return 0
    fi
    is_service_user=false
    compare_users "$1" cloudera-scm || return
    if ! $is_service_user && has_systemd; then
        look has_properties systemctl show --property=User --property=Id "$SERVICE" || return
        pick_property User
        compare_users "$1" "$property" || return
    fi
    for file in "/etc/default/$SERVICE" "$SCRIPT"; do
        if ! $is_service_user && [ -f "$file" ]; then
            # shellcheck disable=SC2016 # awk's line
            search_file "$file" 'sub(/^ *(export +)?(CMF_USER|USER|user)=["\047]?/, "") && match($0, /^[A-Za-z0-9_.@-]+/) {
                found = found " " substr($0, 1, RLENGTH) }' || return
            compare_users "$1" "$found" || return
        fi
    done
    if ! $is_service_user; then
        owners=$(list_owners) || return
        case $NEWLINE$owners in *"$NEWLINE$1 "*) is_service_user=true ;; esac
    fi
}

compare_users() { # sets is_service_user if one of the users $2 has the uid $1
    local user
    for user in $2; do
        look is_account getent passwd -- "$user" || return
        case ${output#*:*:} in "$1":*) is_service_user=true ;; esac
    done
}

is_account() { # 2: there is none
    has_output || [ "$tool_code" -eq 2 ]
}

print_owners() { # of those of these files that exist, the uid and the name
    look has_owner_of_root stat -c '%u %n' "$@" / && say "$output"
}

has_owner_of_root() {
    case $output in *' /') ;; *) return 1 ;; esac
}

is_in_own_unit() { # the process $1. A user's own systemd may have units of any name.
    local group unit
    while read -r group; do
        for unit in $UNITS; do
            case $group/ in
                */user@*) ;;
                */system.slice/"$unit".service/*) return 0 ;;
            esac
        done
    done <"/proc/$1/cgroup"
    return 1
} 2>/dev/null

# Sets status_value to the first word of the field $2 of the process $1; fails if that is gone. Of another process,
# only for fields up to its state: bash reads the file anew for each line, and a change of the state shifts the rest.
read_status() {
    local name
    while read -r name status_value _; do
        [ "$name" != "$2:" ] || return 0
    done <"/proc/$1/status"
    return 1
} 2>/dev/null

began() { # in clock ticks. The process's name, in brackets, may hold anything, also a line break.
    local line last=''
    while read -r line; do
        last=$line
    done <"/proc/$1/stat"
    # shellcheck disable=SC2086 # one word each
    set -- ${last##*) }
    echo "${20:-}"
} 2>/dev/null

join_pids() { # prints each of the pids $1 once, in one line
    local pid joined=''
    for pid in $1; do
        case " $joined " in *" $pid "*) ;; *) joined=${joined:+$joined }$pid ;; esac
    done
    echo "$joined"
}

list_open_files() { # sets output; the arguments are directories such as /proc/1/fd
    look has_last_line find "$@" /dev/null -maxdepth 1 -type l -printf '%l\n' -o -path /dev/null -printf 'end\n'
}

# Sets ENDING, the processes that were there when a stop began, as long as it hasn't succeeded
read_ending() {
    local process
    ENDING=''
    while read -r process; do
        ENDING="$ENDING $process"
    done <"$NOTE"
} 2>/dev/null

# A process that ends while its storage hangs has no environment and no command line any more, and may still write.
ending_pids() {
    local process
    for process in $ENDING; do
        if [ "$(began "${process%-*}")" = "${process#*-}" ] && has_living_thread "${process%-*}"; then
            echo "${process%-*}"
        fi
    done
}

has_living_thread() {
    local thread
    for thread in "/proc/$1/task/"*; do
        if read_status "${thread#/proc/}" State && [ "$status_value" != Z ] && [ "$status_value" != X ]; then
            return 0
        fi
    done
    return 1
}

# Each as PID-TICKS: the kernel may give its pid to another process.
note_processes() {
    local pids pid
    pids=$(all_pids) || return
    ENDING=$(for pid in $pids; do echo "$pid-$(began "$pid")"; done)
    echo "$ENDING" 2>/dev/null >"$NOTE" || :
}

read_ending

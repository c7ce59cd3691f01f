#!/bin/sh
# The tools that the sweep plays, by a link of a tool's name, or read into a subshell with played_tool set.
# The files in play/ say what the host is like, see scenarios.py.
# A process is a directory in proc/, so no signal is ever sent.
# shellcheck disable=SC2154,SC3043
# shellcheck source=test/support/sweep/clock.sh
. "$SWEEP/clock.sh"
play=$HOST/play agents_path=$PATH PATH=$REAL_PATH
[ "${FAULTY_FILE:-}" = 'every file' ] && agents_limit=0 || agents_limit=unlimited
ulimit -S -f unlimited # the played host's disk may be full, but not this script's

is() { [ -e "$play/$1" ]; }
did() { echo "$*" >>"$play/deeds"; }
print() { ! is "$1" || while IFS= read -r line; do printf '%s\n' "$line"; done <"$play/$1"; }
runs() { [ -e "$HOST/proc/$MAIN_PID" ]; }

end_process() {
    if [ -e "$HOST/proc/$1" ] && is stuck; then # as one whose storage hangs
        : >"$HOST/proc/$1/cmdline"
        : >"$HOST/proc/$1/environ"
    elif [ -e "$HOST/proc/$1" ]; then
        mv "$HOST/proc/$1" "$play/ended/"
        did "end $1"
    fi
}

start_service() {
    ! runs || return 0
    mv "$play/ended/"* "$HOST/proc/"
    echo active >"$play/state"
    did start
    while read -r _ point _; do
        grep -qF " $point " "$HOST/proc/mounts" || did "start without $point"
    done <"$HOST/etc/fstab"
}

stop_service() { # with the processes that follow
    echo inactive >"$play/state"
    ! is spares || return 0
    for pid; do end_process "$pid"; done
}

signal() { # the signal $1 for the process $2. systemd starts a main process again while its unit is active.
    [ "$1" = KILL ] || ! is stubborn || return 0
    read -r state <"$play/state"
    if [ "$2-$state" = "$MAIN_PID-active" ] && is units && ! is stuck; then did "end $2"; else end_process "$2"; fi
}

show() {
    local unit words="$*" state
    for unit; do :; done
    read -r state <"$play/state"
    case $unit in
        "$SERVICE") ;;
        "$SUPERVISOR") [ ! -e "$HOST/proc/$SUPERVISOR_PID" ] || is spares || state=active ;;
        *) state=inactive ;;
    esac
    case $words in *LoadState*)
        case $unit in "$SERVICE" | "$SUPERVISOR") echo LoadState=loaded ;; *) echo LoadState=not-found ;; esac
        ;;
    esac
    case $words in *SourcePath*) is units && echo SourcePath= || echo "SourcePath=/etc/init.d/$unit" ;; esac
    case $words-$unit in *ExecStart*-"$SUPERVISOR") echo 'ExecStart={ path=/opt/cloudera/cm-agent/bin/cm }' ;; esac
    case $words in *ActiveState* | *--all*) echo "ActiveState=$state" ;; esac
    case $words in *Job* | *--all*) echo Job= ;; esac
    case $words in *User*) echo "User=$(print unit-user)" ;; esac
    case $words-$unit in
        *ExecMainPID*-"$SUPERVISOR") printf '%s\n' "ExecMainPID=$SUPERVISOR_PID" NRestarts=0 ;;
        *ExecMainPID*) is units && echo "ExecMainPID=$MAIN_PID" && print restarts || echo ExecMainPID=0 ;;
    esac
}

run_systemctl() {
    case "$*" in
        show*) show "$@" ;;
        *cmha-hold@* | reset-failed* | cat*) ;;
        start* | restart*) start_service ;;
        "stop $SERVICE"*) stop_service "$MAIN_PID" ;;
        stop*) is spares || for pid in $SUPERVISOR_PID $ROLE_PID; do end_process "$pid"; done ;;
        kill*) is spares || signal KILL "$MAIN_PID" ;;
        *) exit 1 ;;
    esac
}

run_script() {
    case $1 in
        status) runs && ! is spares || exit 3 ;;
        start) start_service ;;
        next_stop_hard) : >"$play/hard" ;;
        stop) if is hard; then run_script hard_stop_confirmed; else stop_service "$MAIN_PID"; fi ;;
        hard_stop_confirmed) stop_service "$MAIN_PID" "$SUPERVISOR_PID" "$ROLE_PID" ;;
    esac
}

run_curl() {
    local status=200 code=0
    case "$*" in *:7182/*) ! is agents-elsewhere || status=000 code=7 ;; esac
    runs && ! is starting || status=000 code=7
    case "$*" in
        *redirect_url*) printf '%s  0.000000' "$status" ;;
        *--write-out*) printf '%s ' "$status" ;;
    esac
    exit "$code"
}

run_guard() {
    case $1 in
        print-stop) print held ;;
        is-upgrading) is upgrading ;;
        ask-for-pacemaker)
            ! is held || exit 3
            ! is refusal || { print refusal && exit 1; }
            ;;
    esac
}

run_cibadmin() {
    case "$*" in
        *crm_config*) echo '<crm_config/>' ;;
        *@join=*) ! is alone && echo '<node_state uname="b"/>' || exit 105 ;;
        *cmha-self-heal*) is heals && echo '<rsc_location id="cmha-self-heal"/>' || exit 105 ;;
        *) exit 105 ;;
    esac
}

run_mount() {
    ! is filer-away || { echo 'mount.nfs: No route to host' >&2 && exit 32; }
    did "mount $1"
    echo "nas:/a $1 nfs rw 0 0" >>"$HOST/proc/mounts"
}

run_stat() {
    [ "$1" = -f ] || exec stat "$@"
    ! is disk || case "$*" in *"$(print disk)/."*) did "mount a disk" ;; esac
    echo nfs
}

run_timeout() {
    local code=124 ends
    [ "$1" != -s ] || { code=137 && shift 2; }
    ends=$((now + $1))
    shift
    export TIMEOUT_ENDS=$((ends < ${TIMEOUT_ENDS:-$ends} ? ends : ${TIMEOUT_ENDS:-$ends}))
    [ "$1 ${2:-}" != "/bin/sh $HOST/usr/lib/cmha/guard" ] || { shift 2 && set -- guard "$@"; }
    if [ -e "$SWEEP_TOOLS/$1" ] && [ ! -e "$SHIMS/$1" ]; then
        (run_tool "$@") # without the cost of a program
    else
        (ulimit -S -f "$agents_limit" && PATH=$agents_path && exec "$@")
    fi
    set -- $?
    read -r now <"$HOST/proc/uptime"
    [ "$now" -lt "$ends" ] || exit "$code"
    exit "$1"
}

# The sleeps of a long wait grow, up to half of what is left of it: WAIT_ENDS is the agent's END.
run_sleep() {
    local seconds="$1" half=$(((WAIT_ENDS - now) / 2)) ends count
    read -r ends count <"$play/sleeps"
    [ "$ends" = "$WAIT_ENDS" ] || count=0
    echo "$WAIT_ENDS $((count + 1))" >"$play/sleeps"
    [ "$count" -lt 4 ] || [ "$half" -le "$1" ] || seconds=$((count * count < half ? count * count : half))
    pass_time $((now + seconds))
}

find_uid() {
    case $1 in cloudera-scm) uid=990 ;; other) uid=991 ;; *) return 1 ;; esac
}

run_tool() {
    local tool="$1"
    shift
    case $tool in
        systemctl | curl | guard | cibadmin | mount | stat | timeout | sleep) "run_$tool" "$@" ;;
        init-script) run_script "$1" ;;
        service) run_script "$2" ;;
        signal) signal "$2" "$3" ;;
        systemd-run) shift 2 && PATH=$agents_path exec "$@" ;;
        sync) { [ $# -eq 0 ] || ! is old-sync; } && did "flush ${2:-all}" ;;
        attrd_updater) case "$*" in *--query*cmha-parting-1) print parting ;; esac ;;
        crm_resource) case "$*" in *--locate*) print placed ;; *failure-timeout) echo 10min ;; *) did cleanup ;; esac ;;
        crm_node) echo a ;;
        journalctl) print journal ;;
        date) echo $((1800000000 + now)) ;;
        id) if [ $# -gt 1 ]; then find_uid "$3" && echo "$uid"; else echo 0; fi ;;
        getent) find_uid "$3" && echo "$3:x:$uid:$uid::/:/bin/false" || exit 2 ;;
    esac
}

run_tool "${played_tool:-${0##*/}}" "$@"

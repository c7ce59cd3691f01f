# What a resource agent calls, played by shell functions on a clock that only they advance. See clocked_pair.py,
# which sets HOST, PAIR and the server's habits. A unit's whole life follows from the time of its start.
# shellcheck shell=sh disable=SC2154

played_time() {
    read -r played_now <"$PAIR/uptime"
}

advance() {
    played_time
    echo $((played_now + $1)) >"$PAIR/uptime"
}

# Sets played_state, and of the unit's process played_pid, played_age and played_restarts.
played_unit() {
    played_time
    read -r played_state played_since played_run <"$HOST/unit"
    played_age=$((played_now - played_since)) played_restarts=0
    if [ "$played_state" = active ] && [ "$DIES_AFTER" -gt 0 ]; then
        if [ "$RESTART" = yes ]; then
            played_restarts=$((played_age / DIES_AFTER)) played_age=$((played_age % DIES_AFTER))
        elif [ "$played_age" -ge "$DIES_AFTER" ]; then
            played_state=failed
        fi
    fi
    played_pid=$((played_run * 10000 + played_restarts))
}

# The agent sleeps for a second between two looks. Where nothing happens, that second is up to a minute.
sleep() {
    played_unit
    played_step=60
    for played_at in "$START" "$DIES_AFTER" "$HANGS_AFTER" $((${END:-0} - played_now + played_age)); do
        played_left=$((played_at - played_age))
        [ "$played_left" -le 0 ] || [ "$played_left" -ge "$played_step" ] || played_step=$played_left
    done
    [ "$played_state" != failed ] && [ "$played_age" -gt 0 ] || played_step=$1
    advance "$played_step"
}

timeout() {
    [ "$1" != -s ] || shift 2
    shift
    [ "$1" != stat ] && "$@"
}

mv() { # of a note, without the cost of a process
    read -r played_line <"$2" && echo "$played_line" >"$3"
}

systemctl() {
    played_unit
    case $* in
        show*LoadState*' supervisord') echo LoadState=not-found ;;
        show*LoadState*) echo LoadState=loaded ;;
        show*ActiveState*) echo "ActiveState=$played_state" ;;
        show*ExecMainPID*supervisord) printf 'ExecMainPID=7\n' ;;
        show*ExecMainPID*) played_main_process ;;
        *supervisord) ;;
        start*) [ "$played_state" = active ] || echo "active $played_now $((played_run + 1))" >"$HOST/unit" ;;
        stop*) played_stop ;;
    esac
}

played_main_process() {
    if [ ! -d "$HOST/proc/$played_pid" ]; then
        mkdir "$HOST/proc/$played_pid"
        echo "1 (java) S 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 $((played_now - played_age))00" >"$HOST/proc/$played_pid/stat"
    fi
    echo "ExecMainPID=$played_pid"
    # as RHEL 7's, which exits with 1 at a property that it doesn't know
    [ "$SYSTEMD" -ge 235 ] && echo "NRestarts=$played_restarts"
}

played_stop() {
    [ "$played_state" != inactive ] || return 0
    echo "$played_since $played_now" >>"$HOST/runs"
    echo "inactive $played_now $played_run" >"$HOST/unit"
    [ "$played_state" = failed ] || advance "$STOP"
}

journalctl() {
    played_unit
    [ "$played_restarts" -eq 0 ] || echo "$SERVICE.service holdoff time over, scheduling restart."
    [ "$played_restarts" -eq 0 ] && [ ! -e "$HOST/stopped-by-hand" ] || echo 'Stopping Cloudera...'
}

curl() {
    played_unit
    played_page=200
    [ "$played_age" -ge "$START" ] || played_page=closed
    [ "$HANGS_AFTER" -eq 0 ] || [ "$played_age" -lt "$HANGS_AFTER" ] || played_page=$HANGS_AS
    [ "$played_state" = active ] || played_page=closed
    case $played_page in
        closed) return 7 ;;
        silent) advance "$(patience)" && return 28 ;;
        *) echo "$played_page  0.000" ;;
    esac
}

cibadmin() {
    case $* in
        *node_state*) [ "$HAS_STANDBY" = yes ] || return 105 ;;
        *cmha-self-heal*) [ -e "$HOST/var/run/cmha-heal/verdict" ] && echo '<rsc_location id="cmha-self-heal"/>' ;;
        *) [ "$IS_MOVED" = yes ] || return 105 ;;
    esac
}

attrd_updater() {
    case $* in
        *--update*)
            shift $(($# - 1))
            echo "name=\"cmha-gave-way\" host=\"$OCF_RESKEY_CRM_meta_on_node\" value=\"$1\"" >"$HOST/attribute"
            ;;
        # Pacemaker 2.1.5 answers only for the node that the environment names, in spite of --all
        *) cat "$PAIR"/*/attribute | grep "host=\"${OCF_RESKEY_CRM_meta_on_node:-}" ;;
    esac
}

date() {
    played_time
    echo $((played_now + 1800000000))
}

# --- what the start guard says. Each agent brings own_units, service_pids and stop_service. ---
#
# While a person's stop holds, Pacemaker is told that the service runs, on whichever host it has chosen. So it
# counts no failure, and keeps the service's address and mounts ready for a start by hand.

GUARD=/usr/lib/cmha/guard
# Its exit code for a start that a person's stop keeps from happening
HELD=3
GUARD_SECONDS=25
HOLD_UNIT=/etc/systemd/system/cmha-hold@.service
# When the last stop by hand ended
HOLD_ENDED=/var/run/cmha-hold.ended
# By how much the peer's clock may be behind
SKEW_SECONDS=30
# How often the record is renewed while the service serves
RECORD_SECONDS=600

guard() { # the function $1 judges its answer, see try_tool. A pair may have none.
    local is_answer="$1"
    shift
    [ -e "$GUARD_DROP_IN" ] && glance "$GUARD_SECONDS" "$is_answer" /bin/sh "$GUARD" "$@"
}

# Before each start of Pacemaker's, and each repetition of it. systemd asks again, but can't tell Pacemaker why.
may_start() {
    if [ ! -e "$GUARD_DROP_IN" ] || ! is_called_by_pacemaker; then
        return 0
    fi
    guard is_ruling ask-for-pacemaker
    case $tool_code in
        0) return 0 ;;
        "$HELD") ;;
        *) because "refused: ${output:-the start guard is broken}" ;;
    esac
    return 1
}

is_ruling() { # a refusal has a reason
    has_succeeded || [ "$tool_code" -eq "$HELD" ] || [ -n "$output" ]
}

# The version is newer than the one that last served, and has yet to serve. No doubt ends an upgrade.
is_upgrading() {
    [ -e "$GUARD_DROP_IN" ] || return 1
    ! guard is_yes_or_no is-upgrading || has_succeeded
}

is_yes_or_no() {
    [ "$tool_code" -le 1 ]
}

tell_guard_of_service() { # before note_service
    local seconds=$((END - $(now)))
    if [ "$seconds" -lt 1 ] || [ ! -e "$GUARD_DROP_IN" ]; then
        return
    elif [ "$life_served" -eq 0 ]; then
        timeout "$seconds" /bin/sh "$GUARD" note-served first
    elif [ $((life_last_served / RECORD_SECONDS)) -ne $(($(now) / RECORD_SECONDS)) ]; then
        timeout "$seconds" /bin/sh "$GUARD" note-served again
    fi
} >/dev/null 2>&1

is_held() { # sets stop, see print_stop of the guard
    is_called_by_pacemaker && guard has_succeeded print-stop && stop=$output && [ -n "$stop" ]
}

is_released() { # a command of cmha's has asked for this start, which ends the stop
    case $stop in released*) guard has_succeeded end-stop end "a command of cmha's has started $SERVICE" ;; *) return 1 ;; esac
}

# A person's stop cancels a start that systemd has yet to make, and holds only when the guard has noted it.
is_held_after_jobs() {
    if [ -e "$HOLD_UNIT" ]; then
        wait_for_job
    fi
    is_held
}

# As is_held, while Pacemaker has the service here. The stop may have come on the peer, while starts kept failing.
keeps_stopped() {
    is_held || return
    # shellcheck disable=SC2086 # one word each
    set -- $stop
    if [ "$1" = pause ] || [ "$1" = released ]; then
        return 0
    elif was_started_unseen "$@"; then # the monitor would be blind for good
        guard has_succeeded end-stop start "$SERVICE was started by hand"
        return 1
    elif [ "$1" = peer ] && [ "$(service_state)" != stopped ]; then
        stop_service || :
    fi
}

was_started_unseen() { # past the guard, as by an init script's clean_start
    local since pid ticks
    read_epoch || return
    since=$(($3 - epoch + $(now) + 1))
    if [ "$1" = peer ]; then
        since=$((since + SKEW_SECONDS))
    elif is_active_without_job "$2"; then
        return 0
    fi
    for pid in $(service_pids); do
        ticks=$(began "$pid")
        [ $((${ticks:-0} / 100)) -le "$since" ] || return 0
    done
    return 1
}

is_active_without_job() {
    show_unit "$1"
    pick_property Job
    [ "${property:-0}" = 0 ] && pick_property ActiveState && [ "$property" = active ]
}

# A recurring monitor by the function $1. A stop may come, and even end, while that function looks.
monitor_unless_held() {
    local since code
    since=$(now)
    if ! is_restarting && ! keeps_stopped; then
        "$1"
        code=$?
        if [ "$code" -eq "$OCF_SUCCESS" ] || ! was_held_since "$since"; then
            return "$code"
        fi
    fi
    life_process=none # the next process follows no death
}

was_held_since() {
    local ended=0
    { is_held || is_restarting; } && return
    { read -r ended <"$HOLD_ENDED"; } 2>/dev/null
    [ "${ended:-0}" -ge "$1" ]
}

# Status and people are told what runs. After Pacemaker's own probe, it would stop roles that have outlived their
# agent, or take the other host.
is_held_for_probe() {
    is_called_by_pacemaker || return
    ! is_restarting || return 0
    watch_stops
    is_held || return
    case $stop in "here "*" managed") ;; *) return 1 ;; esac
    glance 10 is_pacemakers_answer crm_resource --quiet --locate --resource "$RESOURCE"
    for_each_line "$output" is_this_node
}

is_this_node() { # in whichever case
    [ "$1" = "$NODE" ] || {
        glance 5 has_output awk 'BEGIN { print (tolower(ARGV[1]) == tolower(ARGV[2])) }' "$1" "$NODE" && [ "$output" = 1 ]
    }
}

# Before each stop of cmha's own, which the guard would take for a person's
stop_watching_stops() {
    export CMHA_OWN_STOP=yes # see is_agents_stop of the guard
    [ -e "$HOLD_UNIT" ] || return 0
    # shellcheck disable=SC2046 # one word each
    glance 40 has_succeeded systemctl stop $(list_watches) || :
}

# After it. A watch that is telling of a stop is left to that.
watch_stops() {
    if [ -e "$HOLD_UNIT" ]; then
        # shellcheck disable=SC2046 # one word each
        glance 5 has_succeeded systemctl start --no-block --job-mode=fail $(list_watches) || :
    fi
}

list_watches() {
    # shellcheck disable=SC2046 # one word each
    printf 'cmha-hold@%s.service\n' $(own_units)
}

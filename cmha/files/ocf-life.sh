# --- the life of the service's process. Each agent brings LIFE, main_processes and is_excused. ---
#
# One restart in place. A second failure, before the service has served for STEADY_SECONDS, may move it: see
# ocf-give-way.sh.

# As in _cmha/cloudera/life.py
STEADY_SECONDS=900
# A start so soon after a failure and its stop is Pacemaker's recovery
RECOVERY_SECONDS=120
# The version of its form, and the seconds that the last start took. It outlives a boot.
LAST_START=/var/lib/cmha-$TYPE-start
STANDBY=/var/run/cmha-heal/standby
MOST_EVENTS=40
GUARD_DROP_IN=/etc/systemd/system/$SERVICE.service.d/cmha-guard.conf
# More than the guard may take
RESTART_SECONDS=30

# The record is one line, which _cmha/cloudera/life.py reads too. Times are seconds since the boot, and 0 is never.
#
#   life_process      UNIT=PID, with commas between several; unknown; or none
#   life_ended        the last process whose end is noted
#   life_began        when the process began
#   life_served       when it first served, and life_last_served, when it last did
#   life_deadline     until when it may be starting
#   life_looked       when this agent last looked
#   life_deaths       deaths and hangs in a row, and life_died, when the last one was
#   life_failed       when a monitor has failed for a death, or the stop after that has ended
#   life_has_served   1 if any process has served since the service came to this host
#   life_gave_way     when this host last refused the service
#   life_claim        see last_claim of the server's agent
#   life_longest      the most seconds that a process has served since the service came to this host
#   life_early_end    exit or hang, if a process has ended so before it served, and none has served since; or none
#   life_acquitted    when the service served after it had failed alike on both hosts
#   life_events       the last ones of exit-TIME, hang-TIME and over-TIME, for the history
forget_life() {
    life_process=none life_ended=none life_began=0 life_served=0 life_last_served=0 life_deadline=0 life_looked=0
    life_deaths=0 life_died=0 life_failed=0 life_has_served=0 life_gave_way=0 life_claim=unread
    life_longest=0 life_early_end=none life_acquitted=0 life_events=''
}

read_life() {
    local form='' rest=''
    { read -r form life_process life_ended life_began life_served life_last_served life_deadline life_looked \
        life_deaths life_died life_failed life_has_served life_gave_way life_claim rest <"$LIFE"; } 2>/dev/null
    # shellcheck disable=SC2086 # one word each
    case $form in
        1) set -- "$life_has_served" none 0 $rest ;; # it lacks the three fields before the events
        2) set -- $rest ;;
        *) set -- ;;
    esac
    if [ $# -ge 3 ] && are_numbers "$life_began" "$life_served" "$life_last_served" "$life_deadline" "$life_looked" \
        "$life_deaths" "$life_died" "$life_failed" "$life_has_served" "$life_gave_way" "$1" "$3"; then
        life_longest=$1 life_early_end=$2 life_acquitted=$3
        shift 3
        life_events=$*
    else
        forget_life
    fi
}

write_life() {
    life_looked=$(now)
    write_note "$LIFE" 2 "$life_process" "$life_ended" "$life_began" "$life_served" "$life_last_served" \
        "$life_deadline" "$life_looked" "$life_deaths" "$life_died" "$life_failed" "$life_has_served" \
        "$life_gave_way" "$life_claim" "$life_longest" "$life_early_end" "$life_acquitted" "$life_events"
}

# What can't be noted is no failure. An outdated note would mislead, so it goes.
write_note() {
    local path="$1"
    shift
    [ -d "${path%/*}" ] || timeout 5 mkdir -p "${path%/*}"
    { echo "$*" >"$path.$$" && timeout 5 mv -f "$path.$$" "$path"; } || remove_notes "$path.$$" "$path"
} 2>/dev/null

remove_notes() {
    timeout 5 rm -f "$@" 2>/dev/null || :
}

split_at() { # prints the parts of $2 between the characters $1
    local IFS="$1"
    # shellcheck disable=SC2086 # one word each
    printf '%s\n' $2
}

are_numbers() {
    local word
    for word; do
        case $word in '' | *[!0-9]*) return 1 ;; esac
    done
}

is_within() { # whether the time $2 was in the last $1 seconds
    [ "$2" -gt 0 ] && [ $(($(now) - $2)) -le "$1" ]
}

last_start_seconds() { # or 0
    local form='' seconds=''
    { read -r form seconds <"$LAST_START"; } 2>/dev/null
    if [ "$form" = 1 ] && are_numbers "$seconds"; then echo "$seconds"; else echo 0; fi
}

# --- what an agent notes ---

# At the beginning of a monitor. Nobody looks during a pause, and what has ended then is no death.
open_monitor() {
    read_life
    was_watched=true has_died=false
    is_within $((LIMIT + 3 * INTERVAL)) "$life_looked" || was_watched=false life_deadline=0
}

close_monitor() { # with the exit code $1
    if [ "$1" -eq "$OCF_SUCCESS" ]; then
        life_failed=0
    elif $has_died; then
        life_failed=$(now)
    fi
    write_life
    return "$1"
}

# A start that is no recovery gives the host a new chance: a person has asked for it, or the peer has failed.
open_start() {
    read_life
    if ! is_within "$RECOVERY_SECONDS" "$life_failed"; then
        life_deaths=0 life_has_served=0 life_longest=0
        if ! is_within "$MOVES_APART_SECONDS" "$life_gave_way"; then
            life_early_end=none # too old to have one cause with the peer's
        fi
    fi
    was_watched=true life_failed=0 life_process=none
    write_life
}

# Stops by the function $1. This end is no death.
stop_life() {
    local code
    if is_called_by_pacemaker; then
        end_restart
    fi
    read_life
    if ! is_within "$RECOVERY_SECONDS" "$life_failed"; then
        life_failed=0
    fi
    if [ "$life_failed" -gt 0 ] || is_moved_by_healing; then
        prepare_parting
    fi
    life_process=none
    write_life
    stop_watching_stops
    "$1"
    code=$?
    watch_stops
    [ "$code" -eq 0 ] || return "$code"
    if [ "$life_failed" -gt 0 ]; then
        life_failed=$(now)
    fi
    write_life
}

# Notes a look at the service, which is running or ended ($1). systemd may have started it again before anybody
# saw it dead: then it has another process. Sets has_ended, and has_died where that end counts.
watch_process() {
    local process=none since
    has_ended=false has_died=false
    if [ "$1" = running ]; then
        process=$(main_processes)
        # until the next process is there, systemd names the last one
        case $process in '' | "$life_ended") process=unknown ;; esac
    fi
    case $life_process-$process in
        none-none) return 0 ;;
        none-* | *-none) ;;
        *-unknown | "$process-$process") return 0 ;;
        unknown-*) life_process=$process && return 0 ;;
    esac
    since=$(beginning_of "$process")
    if [ "$life_process" != none ]; then
        # shellcheck disable=SC2034 # only the server's agent needs it
        has_ended=true
        if ! is_excused "$since" && $was_watched && ! was_ended_by_person "$process"; then
            note_death exit "$since"
        fi
        life_ended=$life_process life_process=none
    fi
    [ "$process" = none ] || note_beginning "$process" "$since"
}

note_beginning() {
    life_process=$1 life_began=$2 life_served=0 life_last_served=0 life_deadline=0
    [ "$life_ended" != unknown ] || life_ended=none
}

# Of the youngest of the processes $1, by the kernel; or else now. A clock tick is a hundredth of a second.
beginning_of() {
    local each ticks latest=0
    for each in $(split_at , "$1"); do
        ticks=$(began "${each#*=}")
        [ "${ticks:-0}" -le "$latest" ] || latest=$ticks
    done
    latest=$((latest / 100))
    if [ "$latest" -gt 0 ] && [ "$latest" -ge "$life_began" ]; then echo "$latest"; else now; fi
}

note_service() { # $1 is when it began to serve, should this be the first time
    tell_guard_of_service
    if [ "$life_served" -eq 0 ] || [ "$life_has_served" -eq 0 ]; then
        acquit_if_failed_alike
    fi
    life_last_served=$(now) life_has_served=1 life_early_end=none life_ended=none life_deadline=0
    if [ "$life_served" -eq 0 ]; then
        life_served=$1
        case ${life_events##* } in exit-* | hang-*) note_event over "$1" ;; esac
    fi
    note_service_until "$life_last_served"
}

note_service_until() {
    local seconds=$(($1 > life_served ? $1 - life_served : 1))
    if [ "$seconds" -gt "$life_longest" ]; then
        life_longest=$seconds
    fi
    if [ "$seconds" -ge "$STEADY_SECONDS" ]; then
        life_deaths=0
    fi
}

# An exit or a hang ($1), at the time $2. It doesn't count where the host has lacked its database or a mount.
note_death() {
    if [ "$life_ended" = "$life_process" ]; then
        return 0
    fi
    life_ended=$life_process
    if has_lacked_since $((life_last_served > life_began ? life_last_served : life_began)); then
        return 0
    elif [ "$life_served" -eq 0 ]; then
        note_early_end "$1"
    else
        note_service_until "$2"
    fi
    count_deaths 1 "$1" "$2"
}

count_deaths() { # how many, and the kind and the time of the last one
    has_died=true life_deaths=$((life_deaths + $1)) life_died=$3
    note_event "$2" "$3"
}

note_event() {
    # shellcheck disable=SC2086 # one word each
    set -- $life_events "$1-$2"
    [ $# -le "$MOST_EVENTS" ] || shift
    life_events=$*
}

# --- what systemd says ---

# The state of a service that Pacemaker has on this host. Within a restart, its unit is inactive until the start
# guard has answered; and the stop of a dead service holds only when the guard has noted it.
state_after_restart() {
    local state
    state=$(service_state)
    case $state in
        running | failing | unknown) ;;
        *)
            if [ -e "$GUARD_DROP_IN" ]; then
                wait_for_job
                state=$(service_state)
            fi
            ;;
    esac
    echo "$state"
}

wait_for_job() {
    local since
    since=$(now)
    while has_job && is_within "$RESTART_SECONDS" "$since" && ! is_over; do
        sleep 1
    done
}

has_job() {
    glance 5 has_properties systemctl show --property=Job --property=Id "$SERVICE"
    pick_property Job
    case $property in [1-9]*) ;; *) return 1 ;; esac
}

# Sets main_pid and restarts of the unit $1; each is empty where systemd doesn't say it. Before 235 it has no
# NRestarts.
read_unit() {
    main_pid='' restarts=''
    has_systemd || return 0
    glance 5 has_properties systemctl show --property=ExecMainPID --property=NRestarts "$1" || return
    pick_property ExecMainPID
    case $property in [1-9]*) main_pid=$property ;; esac
    pick_property NRestarts
    restarts=$property
}

show_unit() { # all properties of the unit $1, for pick_property
    glance 5 has_properties systemctl show --all -- "$1"
}

# Whether somebody has stopped or restarted the service, whose processes are now $1. Only systemd restarts one by
# itself, and a person's restart sets NRestarts to 0. Of a service that runs, a doubt is no death.
was_ended_by_person() {
    local each is_unsure=false
    if [ "$1" = none ]; then
        has_systemd && has_stop_in_journal "$SERVICE" && ! has_other_unit_died
        return
    elif ! has_systemd; then
        return 0
    fi
    for each in $(split_at , "$1"); do
        case ,$life_process, in *",$each,"*) continue ;; esac
        read_unit "${each%=*}" || continue
        case $restarts in
            0) ;;
            '') has_stop_in_journal "${each%=*}" || $is_unsure || return ;;
            *) return 1 ;;
        esac
    done
}

# By BindsTo=, systemd stops the agent when its supervisor dies, and logs that as it logs a person's stop.
has_other_unit_died() {
    local each unit
    for each in $(split_at , "$life_process"); do
        unit=${each%=*}
        case $unit in "$SERVICE" | unknown) continue ;; esac
        show_unit "$unit" || continue
        pick_property MainPID
        if [ "$property" != "${each#*=}" ] && ! has_stop_in_journal "$unit"; then
            return 0
        fi
    done
    return 1
}

# Since the process began. systemd 219 may log a stop for its own restart too.
has_stop_in_journal() {
    local seconds=$(($(now) - life_began - 1))
    glance 5 has_succeeded journalctl --quiet --output=cat --since="-${seconds}s" _PID=1 "UNIT=$1.service"
    case $output in
        *'cheduling restart'* | *'cheduled restart'*) return 1 ;;
        *'Stopping '*) ;;
        *) return 1 ;;
    esac
}

# --- what cmha-heal says ---

# Sets standby, whether the peer passes the gate (fit, unfit, unknown); and lacked, when this host last lacked its
# database or a mount. Fails without self-healing.
read_healing() {
    local form=''
    standby=unknown lacked=0
    read_verdict || return
    [ "$verdict" != lacking ] || lacked=$(now)
    { read -r form standby lacked <"$STANDBY"; } 2>/dev/null && [ "$form" = 1 ] && are_numbers "$lacked"
}

is_lacking() {
    read_verdict && [ "$verdict" = lacking ]
}

has_lacked_since() {
    read_healing && [ "$lacked" -gt 0 ] && [ "$lacked" -ge "$1" ]
}

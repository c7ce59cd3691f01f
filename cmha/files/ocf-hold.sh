# --- a stop by hand. Each agent brings own_units and service_pids. ---
#
# The unit cmha-hold@UNIT calls note-stop before systemd stops UNIT, and note-start after each start. While a stop
# holds, Pacemaker is told that the service runs. So it leaves the service alone, and still acts on the loss of the host.

# A file for each unit that is held, as in _cmha/cloudera/hold.py. Its line: the version of its form, when the
# hold began, and the pid of pacemakerd.
HOLDS=/var/run/cmha-hold
# When the last hold ended
HOLD_ENDED=/var/run/cmha-hold.ended
HOLD_UNIT=/etc/systemd/system/cmha-hold@.service
# As in cmha/defaults.yaml
ALERT_AGENT=/usr/lib/cmha/alert SPOOL=/var/spool/cmha/alerts
# shellcheck disable=SC2016 # a command is text
PAUSE_COMMAND='{{ pause_command | default('salt-run cmha.pause') | replace("'", "'\\''") }}'

# --- what systemd calls ---

note_stop() { # of the unit $1, which has a stop job
    local here
    own_units | grep -qxF "$1" && ! is_passed_on || return 0
    if ! here=$(timeout 5 crm_node --name) || ! is_managed_on "$here"; then
        is_paused || warn_of_start "$1" "This stop doesn't hold: Pacemaker may start $SERVICE again, on either host."
    elif ! is_in_cib "//tag[@id='cmha-hold']" cmha-hold || ! begin_hold "$1" "$here"; then
        warn_of_start "$1" "Pacemaker will start $SERVICE again when its monitor finds the service stopped."
    fi
}

warn_of_start() { # at the stop of the unit $1. That of the supervisor may stop the agent too, and one message is enough.
    if [ "$1" = "$SERVICE" ] || ! has_stop_job "$SERVICE"; then
        tell_terminals "$2" "To keep the service stopped, run this on the Salt master: $PAUSE_COMMAND stop=True confirm=True"
    fi
}

begin_hold() { # of the unit $1, on the node $2
    local is_first=true
    mkdir "$HOLDS" 2>/dev/null || is_first=false
    write_note "$HOLDS/$1" 1 "$(now)" "$(unit_values pacemaker.service MainPID)"
    if [ ! -e "$HOLDS/$1" ]; then
        rmdir "$HOLDS" 2>/dev/null
        return 1
    elif $is_first; then
        alert_of_hold stop "$2" "$1 was stopped by hand on $2"
        tell_terminals "$1 stays stopped until you run this on $2: systemctl start $SERVICE" \
            "If $2 crashes or shuts down, the service still fails over, unless the pair is paused: $PAUSE_COMMAND confirm=True"
    fi
}

note_start() { # of the unit $1, whether that start has succeeded or not
    [ -e "$HOLDS/$1" ] || return 0
    write_note "$HOLD_ENDED" "$(now)"
    rm -f "$HOLDS/$1"
    if rmdir "$HOLDS" 2>/dev/null; then
        alert_of_hold start "$(timeout 5 crm_node --name)" "$SERVICE was started by hand"
    fi
}

# A restart is a job of another type. Ask this before anything else: each stop of Pacemaker's waits for note-stop.
has_stop_job() {
    timeout 5 systemctl list-jobs --full --no-legend | grep -qE " $1\.service +stop "
}

# Whether systemd stops the service for the sake of another unit; also where systemd doesn't say. At a shutdown,
# Pacemaker is stopped and shutdown.target is started.
is_passed_on() {
    local unit began other
    is_undisturbed pacemaker.service 0 || return 0
    for unit in $(own_units); do
        began=$(unit_values "$unit" ActiveEnterTimestampMonotonic)
        [ -n "$began" ] || return 0
        for other in $(unit_values "$unit" 'Requires|Requisite|BindsTo|PartOf|StopPropagatedFrom'); do
            if ! own_units | grep -qxF "${other%.service}" && ! is_undisturbed "$other" "$began"; then
                return 0
            fi
        done
        for other in $(unit_values "$unit" 'Conflicts|ConflictedBy'); do
            case $(unit_values "$other" 'ActiveState|Job') in inactive | failed) ;; *) return 0 ;; esac
        done
    done
    return 1
}

is_undisturbed() { # the unit $1 has no job, and hasn't gone down since the microsecond $2
    case $(unit_values "$1" 'ActiveState|Job') in
        active) ;;
        inactive | failed) [ "$(unit_values "$1" ActiveExitTimestampMonotonic)" -lt "$2" ] 2>/dev/null ;;
        *) return 1 ;;
    esac
}

# Of the unit $1, the values of the properties that match $2, but for a job that isn't there. All properties are
# asked for, since RHEL 7's systemctl fails at one that it doesn't know. Each release of systemd escapes the \x2d in a
# mount's name once more, and in its own way.
unit_values() {
    timeout 5 systemctl show --all -- "$1" | sed -nE "/^Job=0?\$/d; s/^($2)=(.+)/\\2/p" | sed 's/"//g; s/\\\\/\\/g; s/\\x5c/\\/g'
}

is_managed_on() { # not in a pause or in maintenance, and not while Pacemaker stops or recovers the service
    { timeout 5 crm_mon -1 --output-as=xml || timeout 5 crm_mon --as-xml; } 2>/dev/null |
        grep -A 1 -E "<resource id=\"$RESOURCE\" .* role=\"Start(ed|ing)\" .* managed=\"true\" .*failed=\"false\"" |
        grep -qiF "<node name=\"$1\""
}

tell_terminals() { # and the journal
    printf 'cmha: %s\n' "$@"
    printf 'cmha: %s\n' "$@" | timeout 5 wall -n
}

alert_of_hold() { # its task, node and text. As the spool's owner, who could lay links there for root.
    [ -x "$ALERT_AGENT" ] || return 0
    CRM_alert_recipient=$SPOOL CRM_alert_kind=hold CRM_alert_task=$1 CRM_alert_node=$2 CRM_alert_desc=$3 \
        CRM_alert_rsc=$RESOURCE CRM_alert_timestamp_usec=$(date +%6N) \
        timeout 5 chroot --userspec=hacluster:haclient / /bin/sh "$ALERT_AGENT"
}

# --- what the actions ask ---

is_held() {
    set -- "$HOLDS"/*
    [ -e "$1" ]
}

# Before each stop of cmha's own. The next start brings those units back.
stop_watching_stops() {
    [ -e "$HOLD_UNIT" ] || return 0
    # shellcheck disable=SC2046 # one word each
    timeout 40 systemctl stop $(own_units | sed 's/.*/cmha-hold@&.service/') || :
}

end_hold() { # for the reason $1
    [ -d "$HOLDS" ] || return 0
    rm -rf "$HOLDS"
    alert_of_hold end "$OCF_RESKEY_CRM_meta_on_node" "$1"
}

is_called_by_pacemaker() {
    [ -n "${OCF_RESKEY_CRM_meta_on_node:-}" ]
}

# A recurring monitor by the function $1. A stop may come, and even end, while that function looks.
monitor_unless_held() {
    local since code
    since=$(now)
    end_stale_holds
    if ! is_held && ! is_restarting; then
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
    [ "$ended" -ge "$1" ]
}

end_stale_holds() { # a start that has left cmha-hold@ out would blind the monitor for good
    local note
    for note in "$HOLDS"/*; do
        if [ -e "$note" ] && was_started_unseen "${note##*/}"; then
            note_start "${note##*/}"
        fi
    done
}

was_started_unseen() { # the unit $1; or its program past systemd, as by an init script's clean_start
    local since pid ticks
    [ "$(unit_values "$1" 'ActiveState|Job')" != active ] || return 0
    [ "$1" = "$SERVICE" ] && [ -z "$(unit_values "$1" Job)" ] && read -r _ since _ <"$HOLDS/$1" || return
    for pid in $(service_pids); do
        ticks=$(began "$pid")
        [ $((${ticks:-0} / 100)) -le "$since" ] || return 0
    done
    return 1
}

# Status and people are told what runs. Pacemaker's own probe would end the hold with a start.
is_held_for_probe() {
    is_called_by_pacemaker || return
    ! is_restarting || return 0
    is_held || return
    if is_paused; then
        end_hold "the pair was paused"
    elif has_pacemaker_restarted; then
        end_hold "the cluster has stopped on this host"
    elif timeout 10 crm_resource --quiet --locate --resource "$RESOURCE" 2>/dev/null |
        grep -qvixF "$OCF_RESKEY_CRM_meta_on_node"; then
        end_hold "the service has failed over"
    fi
    is_held
}

has_pacemaker_restarted() { # the peer has had the service meanwhile
    local pid noted=''
    set -- "$HOLDS"/*
    read -r _ _ noted <"$1"
    pid=$(unit_values pacemaker.service MainPID)
    are_numbers "$pid" "$noted" && [ "$pid" != "$noted" ]
}

is_paused() { # in any maintenance mode but an orchestration's
    is_in_cib "//nvpair[@name='maintenance-mode' and contains(' true on yes y 1 ', concat(' ', @value, ' ')) \
        and not(//nvpair[@name='cmha-maintenance'])]" maintenance-mode
}

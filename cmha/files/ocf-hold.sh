# --- a stop by hand. Each agent brings find_own_units, own_units and service_pids. ---
#
# The unit cmha-hold@UNIT calls note-stop before systemd stops UNIT, and note-start after each start. While a stop
# holds, Pacemaker is told that the service runs. So it leaves the service alone, and still acts on the loss of the host.
#
# That unit, the watch, hears a stop only while it is active, and a start only while it isn't. So it is active unless
# a stop holds, also where the service doesn't run.

# A file for each unit that is held, as in _cmha/cloudera/hold.py. Its line: the version of its form, when the
# hold began, and the pid of pacemakerd.
HOLDS=/var/run/cmha-hold
# When the last hold ended
HOLD_ENDED=/var/run/cmha-hold.ended
HOLD_UNIT=/etc/systemd/system/cmha-hold@.service
# For so long after a unit has gone down, a stop may be one that systemd passes on from it
PASSED_ON_SECONDS=10
# As in cmha/defaults.yaml
ALERT_AGENT=/usr/lib/cmha/alert SPOOL=/var/spool/cmha/alerts
# shellcheck disable=SC2016 # a command is text
PAUSE_COMMAND='{{ pause_command | default('salt-run cmha.pause') | replace("'", "'\\''") }}'

# --- what systemd calls ---

# The watch of the unit $1 is being stopped. Each stop of cmha's own waits for this, and has neither of these jobs.
note_stop() {
    jobs=$(list_jobs)
    if has_listed_job "cmha-hold@$1" restart; then
        keep_watching "$1"
    elif has_listed_job "$1" stop; then
        if find_own_units && is_own_unit "$1" && ! is_passed_on "$1"; then
            answer_stop "$1"
        fi
        keep_watching "$1"
    fi
}

answer_stop() { # by a person, of the unit $1
    local there
    if is_out_of_cluster; then
        tell_of_pause "$1" "This host isn't in its cluster, so this stop doesn't hold. If $SERVICE runs on the other host, it keeps running there."
        return
    fi
    NODE=$(timeout 5 crm_node --name)
    placement=$(read_placement)
    there=$(find_node 'Started' '(true|false)' | grep -vixF "$NODE")
    if find_node 'Start(ed|ing)' true | grep -qixF "$NODE"; then
        if ! is_in_cib "//tag[@id='cmha-hold']" cmha-hold || ! begin_hold "$1" "$NODE"; then
            tell_of_pause "$1" "Pacemaker will start $SERVICE again when its monitor finds the service stopped."
        fi
    elif [ -n "$NODE" ] && [ -n "$there" ] && has_standby; then # Pacemaker still lists a lost host's service
        tell_of_pause "$1" "This stop on the standby $NODE doesn't reach the other host. $(describe_service_on "$there")"
    elif ! is_paused; then
        tell_of_pause "$1" "This stop doesn't hold: Pacemaker or self-healing may start $SERVICE again, on either host."
    fi
}

describe_service_on() { # the peer $1. In a pause and in a hold, Pacemaker lists a stopped service as started.
    if is_paused; then
        echo "The pair is paused. If $SERVICE runs on $1, it keeps running there."
    elif [ "$(attribute_of_peer cmha-held-1)" = "$1 yes" ]; then
        echo "$SERVICE was stopped by hand on $1, and stays stopped until it is started there."
    else
        echo "$SERVICE runs on $1, and keeps running."
    fi
}

# After the line $2, at the stop of the unit $1. That of the supervisor may stop the agent too, and one message is enough.
tell_of_pause() {
    if [ "$1" = "$SERVICE" ] || ! has_listed_job "$SERVICE" stop; then
        tell_terminals "$2" "To keep the service stopped on both hosts, as for a restore, run this on the Salt master: $PAUSE_COMMAND stop=True confirm=True"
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
        set_attribute cmha-held-1 yes
        alert_of_hold stop "$2" "$1 was stopped by hand on $2"
        tell_terminals "$1 stays stopped until you run this on $2: systemctl start $SERVICE" \
            "If $2 crashes or shuts down, the service still fails over, unless the pair is paused: $PAUSE_COMMAND confirm=True"
    fi
}

# The watch of the unit $1 has been started. A start of multi-user.target does that too, and leaves the unit as it is.
hear_start() {
    local began heard
    is_held || return 0
    began=$(unit_values "$1" InactiveExitTimestampMonotonic)
    heard=$(unit_values "cmha-hold@$1.service" InactiveEnterTimestampMonotonic)
    if [ -z "$began" ] || [ "$began" -gt "${heard:-0}" ]; then
        note_start "$1"
    fi
}

# Of the unit $1, whether that start has succeeded or not. The service's start brings its supervisor, by whatever name.
note_start() {
    local note
    is_held || return 0
    write_note "$HOLD_ENDED" "$(now)"
    for note in "$HOLDS"/*; do
        if [ "$1" = "$SERVICE" ] || [ "$note" != "$HOLDS/$SERVICE" ]; then
            rm -f "$note"
        fi
    done
    if rmdir "$HOLDS" 2>/dev/null; then
        set_attribute cmha-held-1 no
        alert_of_hold start "$(timeout 5 crm_node --name)" "$SERVICE was started by hand"
    fi
}

# Starts the watch of the unit $1 again, without waiting for that unit. systemd's restart of a service that has
# died would otherwise leave it unwatched for as long as the start guard takes. At a shutdown, systemd refuses.
keep_watching() {
    is_held || timeout 5 systemctl start --no-block --job-mode=ignore-dependencies "cmha-hold@$1.service" 2>/dev/null
}

list_jobs() { # RHEL 7's systemctl exits with 1 here, also where it has succeeded
    timeout 5 systemctl list-jobs --full --no-legend
}

has_listed_job() { # whether jobs has one of the type $2 for the unit $1
    say "$jobs" | grep -qE " $1\.service +$2 "
}

is_own_unit() {
    own_units | grep -qxF "${1%.service}"
}

is_out_of_cluster() {
    case $(unit_values pacemaker.service 'ActiveState|Job') in inactive | failed) ;; *) return 1 ;; esac
}

# Whether systemd stops the unit $1 for the sake of another one; also where systemd doesn't say. At a shutdown,
# Pacemaker is stopped and shutdown.target is started.
is_passed_on() {
    local heard unit since other
    case $(unit_values pacemaker.service 'ActiveState|Job') in active | inactive | failed) ;; *) return 0 ;; esac
    heard=$(unit_values "cmha-hold@$1.service" ActiveExitTimestampMonotonic)
    heard=$((${heard:-0} - PASSED_ON_SECONDS * 1000000))
    for unit in $(own_units); do
        since=$(unit_values "$unit" ActiveEnterTimestampMonotonic)
        [ -n "$since" ] || return 0
        since=$((since > heard ? since : heard))
        for other in $(unit_values "$unit" 'Requires|Requisite|PartOf'); do
            if ! is_own_unit "$other" && ! is_undisturbed "$other" "$since"; then
                return 0
            fi
        done
        # these pass on a death too
        for other in $(unit_values "$unit" 'BindsTo|StopPropagatedFrom'); do
            if ! is_stopped_with_it "${other%.service}" && ! is_undisturbed "$other" "$since"; then
                return 0
            fi
        done
        for other in $(unit_values "$unit" 'Conflicts|ConflictedBy'); do
            case $(unit_values "$other" 'ActiveState|Job') in inactive | failed) ;; *) return 0 ;; esac
        done
    done
    return 1
}

is_stopped_with_it() { # the unit $1 is one of the pair's, and hasn't died
    is_own_unit "$1" && { has_listed_job "$1" stop || [ -e "$HOLDS/$1" ]; }
}

is_undisturbed() { # the unit $1 has no job, and hasn't gone down since the microsecond $2
    local ended
    case $(unit_values "$1" 'ActiveState|Job') in active | inactive | failed) ;; *) return 1 ;; esac
    ended=$(unit_values "$1" ActiveExitTimestampMonotonic)
    [ "${ended:-0}" -eq 0 ] || [ "$ended" -lt "$2" ]
}

# Of the unit $1, the values of the properties that match $2, but for a job that isn't there. All properties are
# asked for, since RHEL 7's systemctl fails at one that it doesn't know. Each release of systemd escapes the \x2d in a
# mount's name once more, and in its own way.
unit_values() {
    timeout 5 systemctl show --all -- "$1" | sed -nE "/^Job=0?\$/d; s/^($2)=(.+)/\\2/p" | sed 's/"//g; s/\\\\/\\/g; s/\\x5c/\\/g'
}

read_placement() { # the resource's line of Pacemaker's status, and that of its node
    { timeout 5 crm_mon -1 --output-as=xml || timeout 5 crm_mon --as-xml; } 2>/dev/null |
        grep -A 1 -F "<resource id=\"$RESOURCE\" "
}

# By placement, the node where the service has a role that matches $1, and hasn't failed. $2 matches whether it is
# managed, which it isn't in a pause or in maintenance.
find_node() {
    say "$placement" | grep -A 1 -E " role=\"$1\" .* managed=\"$2\" .*failed=\"false\"" |
        sed -n 's/.*<node name="\([^"]*\)".*/\1/p'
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

# Before each stop of cmha's own
stop_watching_stops() {
    [ -e "$HOLD_UNIT" ] || return 0
    # shellcheck disable=SC2046 # one word each
    timeout 40 systemctl stop $(list_watches) || :
}

# After it. A watch that is telling of a stop is left to that.
watch_stops() {
    if [ -e "$HOLD_UNIT" ] && ! is_held; then
        # shellcheck disable=SC2046 # one word each
        timeout 5 systemctl start --no-block --job-mode=fail $(list_watches) 2>/dev/null || :
    fi
}

list_watches() {
    own_units | sed 's/.*/cmha-hold@&.service/'
}

# A person's stop cancels a start that systemd has yet to make, and holds only when note-stop has ended.
is_held_after_jobs() {
    if [ -e "$HOLD_UNIT" ]; then
        wait_for_job
    fi
    is_held
}

end_hold() { # for the reason $1
    [ -d "$HOLDS" ] || return 0
    rm -rf "$HOLDS"
    set_attribute cmha-held-1 no
    alert_of_hold end "$NODE" "$1"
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
    local supervisor
    is_held || return 0
    supervisor=$(own_units | sed -n 2p) # the newest: an upgrade may have renamed the one that was stopped
    if [ -e "$HOLDS/$SERVICE" ]; then
        if was_started_unseen "$SERVICE"; then
            note_start "$SERVICE"
        fi
    elif was_started_unseen "${supervisor:-$SERVICE}"; then
        note_start "$supervisor"
    fi
}

was_started_unseen() { # the unit $1; or its program past systemd, as by an init script's clean_start
    local since pid ticks
    [ "$(unit_values "$1" 'ActiveState|Job')" != active ] || return 0
    [ "$1" = "$SERVICE" ] && [ -z "$(unit_values "$1" Job)" ] && [ -e "$HOLDS/$1" ] || return
    read -r _ since _ <"$HOLDS/$1" || return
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
    if is_held; then
        end_outdated_hold
    fi
    watch_stops
    is_held
}

end_outdated_hold() {
    if is_paused; then
        end_hold "the pair was paused"
    elif has_pacemaker_restarted; then
        end_hold "the cluster has stopped on this host"
    elif timeout 10 crm_resource --quiet --locate --resource "$RESOURCE" 2>/dev/null | grep -qvixF "$NODE"; then
        end_hold "the service has failed over"
    fi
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

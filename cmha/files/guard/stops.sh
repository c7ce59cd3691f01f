# --- a stop by hand ---
#
# The unit cmha-hold@UNIT, the watch, calls note-stop before systemd stops UNIT. It hears a stop only while it is
# active, so it is started again after each one. cmha's resource agents stop the watch before their own stops.

note_stop() { # of the unit $1
    jobs=$(list_jobs)
    if has_listed_job "cmha-hold@$1" restart; then
        keep_watching "$1"
    elif has_listed_job "$1" stop; then
        if is_own_unit "$1" && ! is_agents_stop && ! is_passed_on "$1"; then
            # one at a time: a stop of the supervisor reaches the agent's watch too
            {
                flock -w 20 9
                read_cluster
                is_pacemakers_stop || answer_stop "$1"
            } 9<"$GUARD"
        fi
        keep_watching "$1"
    fi
}

# Without waiting for the unit $1. systemd's restart of a service that has died would otherwise leave it unwatched
# for as long as the guard takes. At a shutdown, systemd refuses.
keep_watching() {
    timeout 5 systemctl start --no-block --job-mode=ignore-dependencies "cmha-hold@$1.service" 2>/dev/null
}

# systemd's restart of a service that has died can start the watch again, just after a resource agent has stopped it.
is_agents_stop() {
    local pids pid
    pids=$(list_systemctls "$STOP_WORDS") || return
    for pid in $pids; do
        has_word "$pid" environ CMHA_OWN_STOP=yes || return
    done
}

is_pacemakers_stop() { # with an lsb: or a systemd: agent, only a systemctl is known to be a person's
    may_be_stopped_by_other_agent && { [ -z "$(find_systemctl "$STOP_WORDS")" ] || is_being_stopped; }
}

answer_stop() { # by a person or a package, of the unit $1
    if ! has_element primitive "id=\"$RESOURCE\"" || is_stopped_by_pause; then
        return
    elif ! has_joined "$NODE"; then
        tell_of_pause "$1" "This stop doesn't hold, because ${doubt:-$OUTSIDE}. If $SERVICE runs on $PEER, it keeps running there."
    elif is_stopped_by_hand; then
        repeat_stop "$1"
    elif ! is_placed_on "$NODE" && { is_installing || runs_on_peer; }; then
        tell_of_pause "$1" "This stop on the standby $NODE doesn't reach the other host. $(describe_service_on_peer)"
    elif ! has_tag cmha-hold || ! begin_stop "$1"; then
        is_in_maintenance || tell_of_pause "$1" "Pacemaker will start $SERVICE again when its monitor finds the service stopped."
    else
        tell_of_stop "$1 stays stopped on both hosts, also after a reboot or a crash." \
            "To start it again, run this on $NODE: systemctl start $SERVICE"
        hold_here
    fi
}

# A start whose process has ended early, and that hasn't served since, keeps failing. See ocf-give-way.sh.
runs_on_peer() {
    if ! is_placed_on "$PEER" || ! has_joined "$PEER"; then
        return 1
    fi
    try attrd_updater --query --name cmha-early-end-1 --node "$PEER"
    ! say "$said" | grep -qE 'value="(exit|hang)"' || is_in_maintenance
}

describe_service_on_peer() {
    if is_in_maintenance; then
        echo "If $SERVICE runs on $PEER, it keeps running there."
    elif is_placed_on "$PEER"; then
        echo "$SERVICE runs on $PEER, and keeps running."
    else
        echo "Pacemaker may start $SERVICE on either host."
    fi
}

begin_stop() { # of the unit $1
    local by reason=systemctl holder=''
    by=$(id -nu "$(cat "/proc/$(find_systemctl "$STOP_WORDS")/loginuid")") || by=root
    ! is_installing || reason=package
    # Whatever this host gets from now on is a person's work. A look at a standby's directories may mount a disk.
    if is_placed_on "$NODE" || ! (only='' && find_differences); then
        holder=" holder=$NODE"
    fi
    write_property cmha-stopped \
        "version=1 by=$(encode "$by") since=$(date -u +%FT%TZ) reason=$reason unit=$1 node=$NODE$holder" || return
    alert hold "$1 was stopped by hand on $NODE, until it is started again" stop
} 2>/dev/null

repeat_stop() { # the stop of the agent counts before that of its supervisor
    if ! was_stopped_here; then
        tell_of_stop "$(describe_stop), and stays stopped."
    elif [ "$1" = "$SERVICE" ] && [ "$(field unit "$stopped")" != "$1" ]; then
        write_property cmha-stopped "$(say "$stopped" | sed "s/ unit=[^ ]*/ unit=$1/")"
    fi
}

describe_stop() {
    local by='a package'
    is_stop_of_package || by=$(decode "$(field by "$stopped")")
    say "$SERVICE was stopped by hand on $(field node "$stopped") at $(field since "$stopped"), by $by"
}

# After failed starts, Pacemaker gets a host again on which a person can start the service. While the stop holds,
# the start of cmha's resource agents succeeds without starting anything.
hold_here() {
    if [ -z "$places" ] && has_own_agent && ! is_in_maintenance; then
        try crm_resource --cleanup --resource "$RESOURCE" --node "$NODE"
    fi
}

# After the line $2, at the stop of the unit $1. That of the supervisor may stop the agent too, and one message is enough.
tell_of_pause() {
    if [ "$1" = "$SERVICE" ] || ! has_listed_job "$SERVICE" stop; then
        tell_of_stop "$2" "To keep the service stopped on both hosts, as for a restore, run this on the Salt master: $PAUSE stop=True confirm=True"
    fi
}

tell_of_stop() { # the line $1, and the advice that follows. In a pause, its resume takes the place of that.
    if [ -n "$pause" ]; then
        tell_terminals "$1" "$(describe_pause). $(advise_resume)"
    else
        tell_terminals "$@"
    fi
}

tell_terminals() { # and the journal
    printf 'cmha: %s\n' "$@"
    printf 'cmha: %s\n' "$@" | timeout 5 wall -n
}

has_listed_job() { # whether jobs has one of the type $2 for the unit $1
    say "$jobs" | grep -qE " $1\.service +$2 "
}

is_own_unit() {
    case " $UNITS " in *" ${1%.service} "*) ;; *) return 1 ;; esac
}

# Whether systemd stops the unit $1 for the sake of another one; also where systemd doesn't say. At a shutdown,
# Pacemaker is stopped and shutdown.target is started.
is_passed_on() {
    local heard unit since other
    case $(unit_values pacemaker.service 'ActiveState|Job') in active | inactive | failed) ;; *) return 0 ;; esac
    heard=$(unit_values "cmha-hold@$1.service" ActiveExitTimestampMonotonic)
    heard=$((${heard:-0} - PASSED_ON_SECONDS * 1000000))
    for unit in $UNITS; do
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
    is_own_unit "$1" && has_listed_job "$1" stop
}

is_undisturbed() { # the unit $1 has no job, and hasn't gone down since the microsecond $2
    local ended
    case $(unit_values "$1" 'ActiveState|Job') in active | inactive | failed) ;; *) return 1 ;; esac
    ended=$(unit_values "$1" ActiveExitTimestampMonotonic)
    [ "${ended:-0}" -eq 0 ] || [ "$ended" -lt "$2" ]
}

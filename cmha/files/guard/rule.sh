# --- the rule. It only asks and answers, so test/support/played runs it as it is. ---
#
# asker is pacemaker, systemd, package, person, or resume for the first start of cmha.resume.
# allow, refuse, hold and leave_to_pacemaker end the program.

judge() {
    if is_off && [ "$asker" = person ]; then
        allow
    fi
    judge_stop
    if is_guarded && ! is_off; then
        [ "$asker" = pacemaker ] || judge_holder
        judge_record
    fi
    allow
}

# 1. A person's stop stands until a person ends it.
judge_stop() {
    if [ "$asker" = resume ]; then
        return
    elif is_stopped_by_pause && { is_guarded || [ "$asker" = pacemaker ]; }; then
        hold pause
    elif is_stopped_by_hand; then
        case $asker in
            person) ;;
            package) is_stop_of_package || hold hand ;;
            pacemaker) is_stop_released || hold hand ;;
            *) hold hand ;;
        esac
    fi
}

# 2. Nothing starts by itself on other software or other data than the service last served with.
judge_record() {
    find_differences || return 0
    if [ "$asker" = resume ] && ! is_mount_lost; then
        return
    elif [ "$asker" = person ] && may_renew; then
        return
    fi
    refuse difference
}

# A stop that has outlived its host leaves the service to a standby, on which nobody has worked. And a mount that
# is missing is no choice of a person's.
may_renew() {
    ! is_mount_lost && { ! is_stopped_by_hand || is_holder_of_stop; }
}

# 3. Only the holder starts, and a host that can't tell doesn't.
judge_holder() {
    if is_named_holder "$PEER"; then
        refuse peer-holds
    elif ! has_joined "$NODE"; then
        refuse outside
    elif is_being_stopped; then
        refuse stopping
    elif is_placed_on "$PEER" && ! { is_placed_on "$NODE" && is_named_holder "$NODE"; }; then
        if was_stopped_here; then
            end_stop_elsewhere
        fi
        refuse on-peer
    elif is_placed_on "$NODE"; then
        return
    elif ! has_say; then
        refuse outside
    elif is_named_holder "$NODE" || [ "$asker" = resume ] || do_roles_run; then
        return
    fi
    end_stop_elsewhere
    refuse no-holder
}

# A person's start on a host where Pacemaker doesn't have the service
end_stop_elsewhere() {
    if [ "$asker" = person ] && is_stopped_by_hand && ! is_in_maintenance; then
        leave_to_pacemaker
    fi
}

# --- a restart that Pacemaker doesn't see. Each agent brings stop_service and start_service. ---
#
# For cmha.restart, where Pacemaker can't be made to restart a resource in its place. The monitor succeeds while
# this process lives. So nothing is left if it dies, and a crash of the host fails over at every moment.

# The pid of the process that restarts the service, and when that process began
RESTARTER=/var/run/cmha-restart

restart_in_place() {
    local code
    if ! echo "$$ $(began $$)" 2>/dev/null >"$RESTARTER"; then # the monitor would take the restart for a failure
        because "can't write $RESTARTER"
        return "$OCF_ERR_GENERIC"
    fi
    stop_service && start_service
    code=$?
    write_note "$HOLD_ENDED" "$(now)"
    remove_notes "$RESTARTER"
    return "$code"
}

is_restarting() { # sets restarter
    local ticks=''
    { read -r restarter ticks <"$RESTARTER"; } 2>/dev/null && [ "$(began "$restarter")" = "${ticks:-none}" ]
}

end_restart() { # its start would follow Pacemaker's stop
    if is_restarting; then
        kill -s KILL "$restarter"
        remove_notes "$RESTARTER"
    fi
}

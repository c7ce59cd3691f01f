# The played clock, for tools.sh and shim.sh. It moves only while something sleeps or hangs.
# shellcheck shell=sh disable=SC2154,SC2034

read -r now <"$HOST/proc/uptime"

pass_time() { # up to the time $1. Pacemaker ends an action with its process group, which host.py has made for it.
    echo "$1" >"$HOST/proc/uptime"
    [ "$1" -lt "$ACTION_ENDS" ] || kill -s KILL 0
}

hang() { # until the innermost timeout
    pass_time "${TIMEOUT_ENDS:-$ACTION_ENDS}"
    exit 137
}

# What both init scripts of version 5 share. They set $name, $pidfile, $user, $program and $session.
# shellcheck shell=sh disable=SC2154

set -a
# shellcheck source=/dev/null
. "/etc/default/$name"
set +a

fail_if() { # the switch $1 is yes
    [ "$1" = yes ] || return 0
    echo "$name: told to fail (/etc/default/$name)" >&2
    exit 1
}

is_running() {
    start-stop-daemon --status --pidfile "$pidfile"
}

start() {
    fail_if "$FAIL_START"
    mkdir -p "${pidfile%/*}"
    in_session start-stop-daemon --start --oknodo --background --make-pidfile --pidfile "$pidfile" \
        --chuid "$user" --startas "$program"
}

# The real scripts start their process by su, whose session is outside of the unit: that is "active (exited)".
in_session() {
    if [ "$session" = yes ] && [ -d /run/systemd/system ]; then
        systemd-run --quiet --collect --scope --slice=user.slice "$@"
    else
        "$@"
    fi
}

end() { # the process of the pidfile $1, and wait for its end
    start-stop-daemon --stop --oknodo --remove-pidfile --pidfile "$1" --retry TERM/300/KILL/5
}

status() {
    if [ "$SAYS_STOPPED" = yes ]; then
        echo "$name is stopped"
        return 3
    elif is_running; then
        echo "$name is running"
    elif [ -e "$pidfile" ]; then
        echo "$name is dead, its pid file is there"
        return 1
    else
        echo "$name is stopped"
        return 3
    fi
}

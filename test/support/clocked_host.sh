# What a resource agent calls. clocked_host.py reads each call from this shell's output, and answers on its input.
# shellcheck shell=sh disable=SC2154

if [ -z "${IS_CONNECTED:-}" ]; then # trace_ra has bash read this file again
    exec 6<&0 7>&1 </dev/null >/dev/null
    export IS_CONNECTED=yes
fi

played() {
    printf '%s\n' "$*" >&7
    read -r played_code played_output <&6
    [ -z "$played_output" ] || printf '%b\n' "$played_output"
    return "$played_code"
}

sleep() { played sleep "$1" "$END"; }
systemctl() { played systemctl "$@"; }
journalctl() { played journalctl "$@"; }
curl() { played curl "$@"; }
cibadmin() { played cibadmin "$@"; }
crm_resource() { played crm_resource "$@"; }
attrd_updater() { played attrd_updater "${OCF_RESKEY_CRM_meta_on_node:-any}" "$@"; }
crm_node() { played crm_node; }
wall() { played wall "$(paste -sd '|')"; }
date() {
    case $* in
        +%s) played date ;;
        *-d*) command date "$@" ;;
        *) command date -d "@$(played date)" "$@" ;;
    esac
}

timeout() {
    [ "$1" != -s ] || shift 2
    shift
    case $1 in
        stat) [ -f "${4:-}" ] && "$@" ;; # only of a log: no directory hangs
        systemd-run) [ "$4" = true ] ;; # no mount succeeds
        rpm) played rpm "$4" ;;
        *) "$@" ;;
    esac
}

mv() { # of a note, without the cost of a process
    read -r played_line <"$2" && echo "$played_line" >"$3"
}

# For the start guard
crm_attribute() { played crm_attribute "$@"; }
pgrep() { played pgrep "$@"; }
logger() { :; }

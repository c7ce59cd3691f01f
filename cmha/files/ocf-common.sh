# --- what both of cmha's agents have ---

: "${__OCF_ACTION=$1}"

# As ClusterLabs' agents do. Only bash can keep its trace apart from what commands print.
case ${OCF_RESKEY_trace_ra:-} in 1 | [Yy]es | [Tt]rue | [Oo]n | YES | TRUE | ON)
    [ -n "${BASH_VERSION:-}" ] || ! command -v bash >/dev/null || exec bash "$0" "$@"
    trace=${OCF_RESKEY_trace_dir:-/var/lib/heartbeat/trace_ra}/$TYPE/${OCF_RESOURCE_INSTANCE:-$SERVICE}
    trace=${OCF_RESKEY_trace_file:-$trace.$__OCF_ACTION.$(date +%F.%T)}
    if [ -n "${BASH_VERSION:-}" ] && (umask 077 && mkdir -p "$(dirname "$trace")" && : >>"$trace"); then
        exec 8>>"$trace"
        BASH_XTRACEFD=8 PS4='+ \t $LINENO: '
        set -x
    fi
    ;;
esac

OCF_SUCCESS=0
OCF_ERR_GENERIC=1
OCF_ERR_UNIMPLEMENTED=3
OCF_ERR_INSTALLED=5
# shellcheck disable=SC2034 # only the server's agent needs it
OCF_ERR_CONFIGURED=6
OCF_NOT_RUNNING=7

# What the shell itself ends with, as when it can't start a process, would mean something else to Pacemaker.
trap 'case $? in [013567]) ;; *) exit "$OCF_ERR_GENERIC" ;; esac' EXIT

VERDICT=/var/run/cmha-heal/verdict
NEWLINE='
'

read_clock() { # sets clock, the seconds by a clock that nobody sets
    read -r clock _ </proc/uptime
    clock=${clock%%.*}
}

now() {
    read_clock
    echo "$clock"
}

LIMIT=$((${OCF_RESKEY_CRM_meta_timeout:-$USUAL_TIMEOUT} / 1000)) # Pacemaker's own for this action
INTERVAL=$((${OCF_RESKEY_CRM_meta_interval:-0} / 1000)) # Seconds; 0 is a probe
# Seconds that are left of Pacemaker's timeout for the answer to it
RESERVE=5
END=$(($(now) + LIMIT - RESERVE))

is_over() {
    read_clock
    [ "$clock" -ge "$END" ]
}

say() { # dash's echo would act on a backslash in a path
    printf '%s\n' "$*"
}

because() { # what crm_mon shows with a failure
    say "ocf-exit-reason:$*" >&2
}

{% set look %}{% include 'cmha/files/ocf-look.sh' %}{% endset %}{{ look | trim }}

# Before 1.1.17, Pacemaker doesn't name the node. It always gives its feature set, as does a person's
# crm_resource --force-check.
is_called_by_pacemaker() {
    local caller=''
    if [ -n "${OCF_RESKEY_CRM_meta_on_node:-}" ]; then
        return 0
    fi
    { read -r caller <"/proc/$PPID/comm"; } 2>/dev/null
    [ -n "${OCF_RESKEY_crm_feature_set:-}" ] && [ "$caller" != crm_resource ]
}

kernels_host_name() {
    local name
    read -r name </proc/sys/kernel/hostname && say "$name"
}

# Pacemaker's name for this host; empty where Pacemaker isn't the caller
NODE=${OCF_RESKEY_CRM_meta_on_node:-}
if [ -z "$NODE" ] && is_called_by_pacemaker; then
    glance 5 has_output crm_node --name
    NODE=${output:-$(kernels_host_name)}
fi

has_systemd() {
    [ -d /run/systemd/system ]
}

# Else a unit that had failed would count as failed after its stop too. One that isn't loaded can't have.
forget_failure() {
    ! has_systemd || timeout 5 systemctl reset-failed "$@" 2>/dev/null || :
}

# Calls the function $2 with each line of $1 that isn't empty, until it fails.
for_each_line() {
    local rest="$1$NEWLINE" line
    while [ -n "$rest" ]; do
        line=${rest%%"$NEWLINE"*} rest=${rest#*"$NEWLINE"}
        [ -z "$line" ] || "$2" "$line" || return
    done
}

# Sets verdict, what cmha-heal has just found (whole, lacking, silent), and answered, when the agent last did.
read_verdict() {
    # shellcheck disable=SC2034 # the server's agent doesn't ask when
    { read -r version noted verdict answered <"$VERDICT"; } 2>/dev/null &&
        [ "$version" = 1 ] && [ "$verdict" != off ] && [ $(($(now) - noted)) -lt 60 ]
}

{% set processes %}{% include 'cmha/files/ocf-processes.sh' %}{% endset %}{{ processes | trim }}

{% set mounts %}{% include 'cmha/files/ocf-mounts.sh' %}{% endset %}{{ mounts | trim }}

# --- what Pacemaker says. It writes each element of the CIB on a line of its own. ---

# Sets cib and the record: by the cluster, or else by the disk. Then doubt says why. Nothing is written, since /run
# may be full.
read_cluster() {
    places=unread doubt=$OUTSIDE
    if pgrep -u root -x corosync >/dev/null; then
        try cibadmin --query
        case $?-$said in
            0-*'<cib '*) cib=$said doubt='' ;;
            102-* | 107-*) ;; # not connected, by Pacemaker 2 and 1
            *) doubt="this host can't tell who holds the service: ${trouble:-cibadmin prints no CIB}" ;;
        esac
    fi
    if [ -n "$doubt" ]; then
        cib=$(read_saved_cib)
    fi
    read_record
}

read_saved_cib() {
    local saved="$SAVED_CIB"
    if [ -e "$saved" ] && ! grep -qs '</cib>' "$saved"; then # a power cut has cut it short
        # shellcheck disable=SC2012 # Pacemaker's names
        saved=$(set +f && ls -t "${saved%.xml}"-*.raw 2>/dev/null | head -n 1)
    fi
    cat "$saved" 2>/dev/null
}

has_element() { # of the name $1, with all the attributes that follow
    local lines attribute
    lines=$(say "$cib" | grep -F "<$1 ") || return
    shift
    for attribute; do
        lines=$(say "$lines" | grep -F " $attribute") || return
    done
}

has_tag() { # it comes with the pair's service, and goes with cmha.clean
    say "$cib" | grep -A 1 -F "<tag id=\"$1\">" | grep -qF "id=\"$RESOURCE\""
}

is_guarded() {
    has_tag cmha-start-guard
}

has_own_agent() {
    has_element primitive "id=\"$RESOURCE\"" 'class="ocf"' 'provider="cm"'
}

# After a change of the resource's agent or name, Pacemaker stops the service by the agent that its history names.
may_be_stopped_by_other_agent() {
    local own=' type="(server|agent)"'
    ! has_own_agent || say "$cib" | grep -F '<lrm_resource ' |
        grep -E " id=\"$RESOURCE\"| type=\"($SERVICE|(cloudera-scm-)?supervisord)(\.service)?\"" |
        grep -qvE "$own.* provider=\"cm\"| provider=\"cm\".*$own"
}

is_mounted_by_cluster() { # the path $1, by a Filesystem resource
    local point
    for point in $(say "$cib" | sed -n '/<nvpair .*name="directory"/ s/.* value="\([^"]*\)".*/\1/p'); do
        case $1/ in "${point%/}"/*) return 0 ;; esac
    done
    return 1
}

has_joined() {
    [ -z "$doubt" ] && has_element node_state "uname=\"$1\"" 'join="member"'
}

has_say() { # a host that is cut off takes its peer for dead
    [ -z "$doubt" ] || return
    has_element cib 'have-quorum="1"' || {
        has_element nvpair 'name="no-quorum-policy"' 'value="ignore"' &&
            has_element node_state "uname=\"$PEER\"" 'expected="down"'
    }
}

has_pending() { # the operation $1, on this node
    has_element lrm_rsc_op "operation_key=\"${RESOURCE}_$1_0\"" "on_node=\"$NODE\"" 'op-status="-1"'
}

is_being_stopped() {
    [ "$(executors_actions)" = stop ] || has_pending stop
}

is_placed_on() {
    [ "$places" != unread ] || locate_after_probe
    say "$places" | grep -qixF "$1"
}

# After a cleanup, Pacemaker knows of no service until its probes have ended.
locate_after_probe() {
    for _ in 1 2 3; do
        locate
        if [ -n "$places$(field holder "$mark")" ] || ! has_joined "$NODE" || is_probed || is_pacemakers_start; then
            return
        fi
        sleep 1
        read_cluster
    done
    locate
}

locate() { # sets places: the nodes that have the service
    places=''
    if [ -n "$doubt" ]; then
        return
    elif try crm_resource --quiet --locate --resource "$RESOURCE"; then
        places=$said
    else
        doubt="this host can't tell who holds the service: $trouble"
    fi
}

is_probed() {
    has_element lrm_rsc_op "id=\"${RESOURCE}_last_" "on_node=\"$NODE\"" 'op-status="0"'
}

do_roles_run() { # an agent that finds its roles starts no second ones
    [ -x "$ROLES_AGENT" ] && try "$ROLES_AGENT" has-roles
}

# --- who asks for a start ---

find_asker() {
    if { is_pacemakers_start || may_be_pacemakers_start; } && ! is_typed_after_stop; then
        asker=pacemaker
    elif is_start_of_resume; then
        asker=resume
    elif is_installing; then
        asker=package
    elif is_booting || is_restart_by_systemd; then
        asker=systemd
    else
        asker=person
    fi
}

is_pacemakers_start() {
    case $(executors_actions) in
        *start*) ;;
        *) [ -n "$(find "$PACEMAKERS_DROP_IN" -mmin -0.25 2>/dev/null)" ] ;;
    esac
}

is_start_of_resume() {
    [ -n "$(find "$NOTES/resume.$(field stop "$pause")" -mmin -10 2>/dev/null)" ] && is_in_maintenance
}

is_typed_after_stop() { # while a start of Pacemaker's that the stop has overtaken is still ending
    is_stopped_by_hand && [ -n "$(find_systemctl 'start|restart')" ]
}

find_systemctl() { # the pid of one with a word that matches $1, unless Pacemaker has run it
    local pid
    for pid in $(list_systemctls "$1"); do
        grep -qsF /pacemaker.service "/proc/$pid/cgroup" || { echo "$pid" && return; }
    done
}

list_systemctls() {
    pgrep -f "^([^ ]*/)?systemctl (.* )?($1)( |\$)"
}

# Only the executor's own children count: whatever a resource agent has started inherits the environment.
executors_actions() {
    local executors pid
    # pgrep warns of a pattern that is longer than a name can be
    executors=$(pgrep -d , -u root -x 'pacemaker-execd|lrmd' 2>/dev/null) || return 0
    for pid in $(pgrep -P "$executors"); do
        if has_word "$pid" environ "OCF_RESOURCE_INSTANCE=$RESOURCE" || has_word "$pid" cmdline "(.*/)?$SERVICE"; then
            grep -szxE 'start|stop' "/proc/$pid/cmdline" | tr '\0' '\n'
        fi
    done
}

has_word() { # whether the process $1 has, in its file $2, a word that matches $3
    grep -qszxE -e "$3" "/proc/$1/$2"
}

# That of a script or unit that wraps the service; or that of a unit, if systemd has been very slow. The CIB may
# not show it yet.
may_be_pacemakers_start() {
    if [ -n "$doubt" ] || has_element primitive "id=\"$RESOURCE\"" 'class="ocf"'; then
        return 1
    elif [ ! -e "$PACEMAKERS_DROP_IN" ] && has_element primitive "id=\"$RESOURCE\"" "type=\"$SERVICE\""; then
        return 1
    elif has_pending start; then
        return 0
    fi
    said=$(say "$cib" | timeout -s KILL "$TOOL_SECONDS" crm_simulate --xml-pipe --simulate 2>/dev/null)
    case $said in *UNCLEAN*) return 1 ;; esac # it waits for the fencing
    say "$said" | tr -d ' \t' | grep -qixF "*Start$RESOURCE($NODE)"
}

is_installing() { # by the lock, which each front end of dpkg and rpm takes. proc(5) names its file by the inode.
    local inode
    # shellcheck disable=SC2086 # one word each
    for inode in $(stat -c %i $PACKAGE_LOCKS 2>/dev/null); do
        grep -qE " WRITE .*:$inode " /proc/locks && return 0
    done
    return 1
}

is_booting() { # and the unit is enabled, as a package leaves it
    try systemctl is-system-running
    case $said in initializing | starting) try systemctl is-enabled "$SERVICE" ;; *) return 1 ;; esac
}

# The last that it has logged of a start is that it has scheduled one. Of a restart that a stop has canceled, it logs
# only the end of the guard's run.
is_restart_by_systemd() {
    local unit
    for unit in $UNITS; do
        if ! try journalctl --quiet --output=cat --since=-30s _PID=1 "UNIT=$unit.service" UNIT=cmha-guard.service; then
            [ -z "$(find_systemctl 'start|restart')" ] # then only a systemctl shows a person
            return
        fi
        say "$said" | grep -vE '^Starting (cmha-guard|Ask whether)' |
            grep -E 'chedul(ing|ed) restart|^(Start|Finished|Assert|Dependency)|skipped' | tail -n 1 |
            grep -q chedul && return 0
    done
    return 1
}

# --- whether the other host gets a service that fails here ---
#
# Only a failed start makes Pacemaker take the other host, and it bans this one. So a host that gives way leaves
# word of how the service fared, and its peer lifts that ban if the service has to come back.

MOVES_APART_SECONDS=1800
# For how long a host is passed over on which the service has served, but worse
PASSED_OVER_SECONDS=3600
# For how long cmha-heal may check the standby
CHECK_SECONDS=90
# With a longer failure-timeout, a crash of the peer would cost more than any crash loop
LONGEST_BAN_SECONDS=3600
CLEANUP_SECONDS=10
RESOURCE=${OCF_RESOURCE_INSTANCE:-$SERVICE}

should_give_way() {
    has_failed_enough && may_give_way
}

has_failed_enough() { # a start that hangs has taken a quarter of an hour, and gets no second one
    if [ "$life_has_served" -eq 0 ] && [ "$life_early_end" = hang ]; then
        [ "$life_deaths" -ge 1 ]
    else
        [ "$life_deaths" -ge 2 ]
    fi
}

may_give_way() { # sets way. A doubt moves nothing.
    local is_unsure=false
    read_peers_parting
    way=$(choose_way && ! $is_unsure) || way=stay
    [ "$way" != stay ] && passes_gate && lift_peers_ban
}

# The rules, in their order. Prints stay, away or back.
choose_way() {
    if is_last_host; then
        echo stay
    elif was_better_off_on_peer; then
        echo back
    elif has_peer_failed_its_trial; then
        echo stay
    elif ! will_ban_be_lifted; then
        echo stay
    elif has_moved_lately; then
        echo stay
    else
        echo away
    fi
}

give_way() { # the start then has to fail
    note_giving_way
    because_of_deaths "$life_deaths"
}

because_of_deaths() {
    local verb=died
    case $life_events in *"hang-$life_died") verb='hung or died' ;; esac
    if [ "$1" -eq 1 ]; then
        because "$SERVICE hung while it was starting; see /var/log/$SERVICE"
    else
        because "$SERVICE has $verb $1 times in a row, soon after each start; see /var/log/$SERVICE"
    fi
}

# Starts by the function $1. Whatever makes that fail, a peer that has just given way gets the service back.
start_or_hand_back() {
    local code
    set_attribute cmha-parting-1 none
    if is_held && ! is_released; then
        return "$OCF_SUCCESS"
    fi
    "$1"
    code=$?
    if [ "$code" -eq "$OCF_SUCCESS" ] || is_held_after_jobs; then
        return "$OCF_SUCCESS"
    fi
    hand_back
    return "$code"
}

hand_back() {
    # The next stop then leaves no word, so two hosts whose starts fail don't lift each other's ban for ever.
    read_life
    life_failed=0 life_process=none
    write_life
    read_peers_parting
    if has_just_left_peer; then
        lift_peers_ban
    fi
}

# At a stop that no person has asked for. A stopped service has no stickiness, so Pacemaker may take the peer
# by itself.
prepare_parting() {
    read_peers_parting
    if has_failed_enough && was_better_off_on_peer; then
        tell_parting back
    else
        tell_parting away
    fi
}

# A process has ended ($1 is exit or hang) before it served. A start that fails leaves no word of parting, so the
# peer is told at once. An end for a lack of this host's own says nothing of the peer's.
note_early_end() {
    life_early_end=$1
    if is_lacking; then
        set_attribute cmha-early-end-1 none
    else
        set_attribute cmha-early-end-1 "$1"
    fi
}

# At the first page of each process. If the service has failed alike on both hosts before that page, the cause was
# neither's, as with a database in recovery.
acquit_if_failed_alike() {
    # shellcheck disable=SC2046 # one word each
    set -- $(take_early_ends)
    if [ $# -lt 2 ] || [ "$1" != "$2" ]; then
        return
    fi
    life_deaths=0 life_acquitted=$(now)
    read_peers_parting
    lift_peers_ban
    case $peer_way-$peer_longest in
        back-* | away-0) set_attribute cmha-parting-1 none --node "$peer" ;; # any other word is only the way back
    esac
}

# Prints how the last process has ended early on each host since the service last served, and forgets that.
take_early_ends() {
    local node end
    read_attribute cmha-early-end-1
    say "$attribute" | while read -r node end; do
        if [ "${end:-none}" != none ]; then
            echo "$end"
            set_attribute cmha-early-end-1 none --node "$node"
        fi
    done
}

# --- what the rules ask ---

is_last_host() { # the service would run nowhere
    if [ "$peer_way" = none ]; then
        ! has_unbanned_standby
    else
        ! has_standby
    fi
}

was_better_off_on_peer() {
    case $life_has_served-$peer_way in
        0-none) is_moved_by_person ;;
        0-away) return 0 ;;
        1-away) has_just_left_peer && has_shorter_lives_here ;;
        *) return 1 ;;
    esac
}

has_shorter_lives_here() {
    [ "$life_longest" -lt "$STEADY_SECONDS" ] && [ "$life_longest" -lt $((peer_longest * 3 / 4)) ]
}

has_peer_failed_its_trial() {
    case $peer_way-$peer_longest in
        back-0 | away-0) return 0 ;; # until the next start there
        back-*) is_epoch_within "$PASSED_OVER_SECONDS" "$peer_parted" && ! has_shorter_lives_here ;;
        *) return 1 ;;
    esac
}

# Should the peer die, only cmha-heal or failure-timeout lets the service start here again.
will_ban_be_lifted() {
    local seconds
    if read_verdict; then
        return 0
    fi
    seconds=$(failure_timeout_seconds) || return
    [ "$seconds" -gt 0 ] && [ "$seconds" -le "$LONGEST_BAN_SECONDS" ]
}

has_moved_lately() {
    if [ "$life_has_served" -eq 0 ]; then
        return 1 # it has nothing to lose
    elif is_within "$MOVES_APART_SECONDS" "$life_gave_way"; then
        return 0
    fi
    read_peers_attribute cmha-gave-way
    is_epoch_within "$MOVES_APART_SECONDS" "${attribute#* }"
}

has_just_left_peer() {
    is_epoch_within "$MOVES_APART_SECONDS" "$peer_parted"
}

is_epoch_within() { # as is_within, of a time by the peer's clock
    local age
    if ! are_numbers "$2" || ! read_epoch; then
        return 1
    fi
    age=$((epoch - $2))
    [ "${age#-}" -lt "$1" ]
}

read_epoch() {
    glance 5 has_output date +%s && epoch=$output
}

passes_gate() {
    local limit=$((life_died + CHECK_SECONDS))
    write_life # cmha-heal asks the peer when it reads of a death
    while read_healing || should_heal; do
        if has_lacked_since "$life_died"; then # cmha-heal has noticed the cause only now
            life_deaths=0
            return 1
        fi
        case $standby in
            fit) return 0 ;;
            unfit) return 1 ;;
        esac
        if [ "$(now)" -ge "$limit" ]; then
            [ "$life_has_served" -eq 0 ] # without an answer, only a service leaves that has nothing to lose
            return
        elif is_over; then
            [ "$life_has_served" -eq 0 ] && is_moved_by_person # otherwise a monitor asks again
            return
        fi
        sleep 1
    done
    ! $is_unsure
}

# --- what the two hosts tell each other, by private node attributes ---

note_giving_way() {
    life_gave_way=$(now)
    write_life
    ! read_epoch || set_attribute cmha-gave-way "$epoch"
    tell_parting "$way"
}

tell_parting() {
    local longest="$life_longest"
    if [ "$peer_way" = back ]; then
        longest=$STEADY_SECONDS # a host that has failed one trial has to pass a whole one
    fi
    read_epoch || epoch=0 # the peer still learns the way back
    set_attribute cmha-parting-1 "$1:$longest:$life_early_end:$(last_start_seconds):$epoch"
}

# Sets peer, its name, and how a failure has taken the service from there since its last start: peer_way (away,
# back; or none), what were its life_longest and last_start_seconds, and when that was.
read_peers_parting() {
    read_peers_attribute cmha-parting-1
    # shellcheck disable=SC2046 # one word each
    set -- $(split_at : "$attribute")
    if [ $# -ne 6 ] || ! are_numbers "$3" "$5"; then
        set -- '' none 0 none 0 0
    fi
    # shellcheck disable=SC2034 # only the server's agent waits for a start
    peer=$1 peer_way=$2 peer_longest=$3 peer_start_seconds=$5 peer_parted=$6
}

set_attribute() { # the name, the value, and further options
    local name="$1" value="$2"
    shift 2
    glance 5 has_succeeded attrd_updater --private --name "$name" --update "$value" "$@"
}

read_peers_attribute() { # as read_attribute
    read_attribute "$1"
    attribute=$(say "$attribute" | while read -r node value; do [ "$node" = "$NODE" ] || echo "$node $value"; done)
}

# Sets attribute to a line for each node, with its name and its value. In spite of --all, Pacemaker 2.1.5 answers
# only for a node that the environment names.
read_attribute() {
    attribute=$(
        unset OCF_RESKEY_CRM_meta_on_node
        glance 5 is_pacemakers_answer attrd_updater --query --all --name "$1" && for_each_line "$output" print_value
    ) || is_unsure=true
}

print_value() { # of a line of attrd_updater
    local node="${1##* host=\"}" value="${1##*\" value=\"}"
    value=${value%\"}
    case $value in *[!a-z0-9:]*) ;; *) echo "${node%%\"*} $value" ;; esac
}

# --- what Pacemaker says, and is told ---

# Only where a failure has taken the service from the peer. Fails if the peer still can't have the service.
lift_peers_ban() {
    local limit
    if [ "$peer_way" = none ]; then
        return 0
    elif ! has_standby "and not(.//nvpair[starts-with(@name,'fail-count-$RESOURCE')])"; then
        glance "$CLEANUP_SECONDS" has_succeeded crm_resource --cleanup --resource "$RESOURCE" --node "$peer"
    fi
    limit=$(($(now) + CLEANUP_SECONDS))
    until has_unbanned_standby; do
        if [ "$(now)" -ge "$limit" ] || is_over; then
            return 1
        fi
        sleep 1
    done
}

# Neither the service is banned there, nor a resource that it needs, such as a floating IP
has_unbanned_standby() {
    local failed="substring-before(concat(substring-after(@name,'fail-count-'),'#'),'#')"
    has_standby "and not(.//nvpair[@value='INFINITY'][$failed='$RESOURCE' \
        or $failed=//group/primitive[following-sibling::primitive/@id='$RESOURCE']/@id \
        or $failed=//rsc_colocation[@rsc='$RESOURCE' and @score='INFINITY']/@with-rsc])"
}

# $1 is a further condition. A line break in the query wouldn't survive its way to the CIB manager.
has_standby() {
    is_in_cib "//node_state[@uname!='$NODE' and @join='member' ${1:-} \
        and not(@uname=//rsc_location[@score='-INFINITY'] \
            [@rsc='$RESOURCE' or @rsc=//group[primitive/@id='$RESOURCE']/@id]/@node) \
        and not(@id=//*[@uname][.//nvpair[(@name='standby' or @name='maintenance') \
            and (@value='on' or @value='true')]]/@id)]" node_state
}

is_moved_by_person() {
    is_in_cib "//rsc_location[starts-with(@id,'cli-prefer-') and @node='$NODE']" cli-prefer-
}

is_moved_by_healing() {
    [ "$life_process" != none ] && [ "$life_has_served" -eq 1 ] && is_lacking &&
        is_in_cib "//node_state//nvpair[@name='cmha-peer-lacked-seconds']" cmha-peer-lacked-seconds
}

should_heal() { # a healer that has stopped opens no gate
    is_in_cib "//rsc_location[@id='cmha-self-heal']" cmha-self-heal
}

is_in_cib() { # $2 is a text of what the query $1 finds
    glance 10 is_cibs_answer cibadmin --query --xpath "$1" && has_succeeded || return
    case $output in *"$2"*) ;; *) return 1 ;; esac
}

is_cibs_answer() {
    has_output || is_unknown_to_pacemaker
}

# Of 600, 10min or PT10M; 0 for never, and for days.
failure_timeout_seconds() {
    if ! glance 10 is_pacemakers_answer crm_resource --resource "$RESOURCE" --meta --get-parameter failure-timeout; then
        output=${OCF_RESKEY_CRM_meta_failure_timeout:-} # for a monitor, that is as old as the last start
    fi
    glance 5 has_output awk 'BEGIN {
        time = tolower(ARGV[1])
        gsub(/^ *pt| /, "", time)
        while (match(time, /^[0-9]+[a-z]*/)) {
            part = substr(time, 1, RLENGTH)
            time = substr(time, RLENGTH + 1)
            seconds += part * (part ~ /ms/ ? 0.001 : part ~ /m/ ? 60 : part ~ /h/ ? 3600 : 1)
        }
        printf "%d\n", seconds
    }' "${output##*"$NEWLINE"}" && echo "$output"
}

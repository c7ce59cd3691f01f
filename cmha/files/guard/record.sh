# --- the pair's record: three cluster properties, whose words _cmha/cib/record.py describes ---

read_record() { # of cib
    served=$(property cmha-served) meant=$(property cmha-meant) stopped=$(property cmha-stopped)
    maintenance=$(property maintenance-mode) pause='' mark=''
    if is_in_maintenance; then
        mark=$(property cmha-maintenance)
        if [ -z "$mark" ]; then
            pause=$(property cmha-pause) mark=$pause
        fi
    fi
}

property() { # a mark's fields become words
    say "$cib" | sed -n "/<nvpair .*name=\"$1\"/ { s/.* value=\"\\([^\"]*\\)\".*/\\1/; s/&amp;/ /g; p; q; }"
}

field() { # the value of $1 among the words $2
    local rest=" $2"
    case $rest in *" $1="*) rest=${rest#*" $1="} && say "${rest%% *}" ;; esac
}

# A set of their own, since crmsh complains of a name that it doesn't know in the usual one. No value removes one.
write_property() {
    local name="$1" value="$2"
    if [ -n "$value" ]; then set -- --update "$value"; else set -- --delete; fi
    try crm_attribute --type crm_config --set-name cmha-record --name "$name" "$@"
}

encode() { # as in a URL
    case $1 in
        *[!A-Za-z0-9_.:/@-]*) printf %s "$1" | od -An -v -tx1 | tr -d '\n' | tr ' ' % ;;
        *) say "$1" ;;
    esac
}

decode() {
    env printf %b "$(say "$1" | sed 's/%/\\x/g')" | tr -d '[:cntrl:]'
}

is_in_maintenance() {
    case $maintenance in [Tt]rue | TRUE | [Oo]n | ON | [Yy]es | YES | [Yy] | 1) ;; *) return 1 ;; esac
}

is_named_holder() { # by the mark of a pause or an orchestration
    is_same_name "$(field holder "$mark")" "$1"
}

is_same_name() {
    [ -n "$1" ] && say "$1" | grep -qixF "$2"
}

# --- a person's stop ---

is_stopped_by_pause() {
    [ -n "$(field stop "$pause")" ]
}

is_stopped_by_hand() {
    [ -n "$stopped" ]
}

was_stopped_here() {
    is_same_name "$(field node "$stopped")" "$NODE"
}

is_holder_of_stop() {
    is_same_name "$(field holder "$stopped")" "$NODE"
}

is_stop_of_package() {
    [ "$(field reason "$stopped")" = package ]
}

is_stop_released() { # for Pacemaker's next start on this host
    is_same_name "$(field released "$stopped")" "$NODE"
}

end_stop() { # the task and the text of its alert
    is_stopped_by_hand || return 0
    { cut -d . -f 1 /proc/uptime >"$HOLD_ENDED"; } 2>/dev/null
    write_property cmha-stopped '' || return
    stopped=''
    alert hold "$2" "$1"
}

# --- what the service last served with ---

# Sets differences, with a line for each: the word for preflight:skip, a subject, and a text. Fails without one.
find_differences() {
    differences=$(compare_with "$served")
    if [ -n "$differences" ] && [ -n "$meant" ] && [ -z "$(compare_with "$meant")" ]; then
        differences=''
    fi
    [ -n "$differences" ]
}

is_mount_lost() {
    say "$differences" | grep -qE "^(mounts|stores)\\|[^|]*\\|.* isn't mounted on "
}

compare_with() {
    local word
    [ -n "$1" ] || return 0
    {
        compare_version "$(field cloudera "$1")"
        compare_database "$1"
        for word in $1; do
            case $word in
                shared=* | local=*) compare_directory "$word" mounts 'local data' ;;
                store=* | shared-store=*) compare_directory "${word%%[-=]*}=${word#*=}" stores stores ;;
            esac
        done
    } | grep -vE "^($SKIPPED)\\|"
}

# As may_follow of _cmha/cloudera/faults_of_software.py: an older maintenance release leaves the data as they are.
compare_version() {
    local own
    own=$(find_version)
    if [ -z "$1" ] || [ -z "$own" ] || [ "$own" = "$1" ]; then
        return
    elif is_newer "$own" "$1" || [ "$(minor_release "$own")" != "$(minor_release "$1")" ]; then
        say "packages|packages|Cloudera Manager is $own on $NODE, but the service last ran with $1"
    fi
}

is_newer() { # a build counts only where both have one
    case $1 in "$2" | "$2"-*) return 1 ;; esac
    [ "$(printf '%s\n' "$1" "$2" | sort -V | tail -n 1)" = "$1" ]
}

minor_release() {
    say "${1%%-*}" | cut -d . -f 1,2
}

compare_database() {
    local own name servers
    own=$(describe_database) name=$(field db-name "$1") servers=$(field db-servers "$1")
    if [ -z "$own" ] || [ -z "$servers" ]; then
        return
    fi
    if are_two "$(field db-type "$own")" "$(field db-type "$1")" || are_two "$(field db-name "$own")" "$name" ||
        are_two_servers "$(field db-servers "$own")" "$servers"; then
        say "database|$PROPERTIES|db.properties on $NODE names $(name_database "$own"), but the service last ran with $(name_database "$1")"
    else
        compare_addresses "$(field db-servers "$own")" "$(field db-left "$1")"
    fi
}

# Whether this host's /etc/hosts still leads the servers $1 to the addresses $2, which the database has left. DNS
# doesn't count: it may lead back there after a failover of the database.
compare_addresses() {
    local own
    if [ -z "$2" ] || ! is_in_old_hosts_file "$1" || ! own=$(list_addresses "$1"); then
        return
    elif ! say "$own" | grep -qvxF "$(say "$2" | tr , '\n')"; then
        say "database|$PROPERTIES|/etc/hosts on $NODE maps ${1%%:*} to $(say "$own" | paste -sd ,), but the database has moved away from that address"
    fi
}

name_database() {
    local name
    name=$(decode "$(field db-name "$1")")
    say "${name:-a database} at $(field db-servers "$1")"
}

are_two() {
    [ -n "$1" ] && [ -n "$2" ] && [ "$1" != "$2" ]
}

are_two_servers() { # one server may have several names
    local own other
    if say "$1" | tr , '\n' | grep -qxF "$(say "$2" | tr , '\n')"; then
        return 1
    fi
    own=$(resolve "$1") && other=$(resolve "$2") && ! say "$own" | grep -qxF "$other"
}

compare_directory() { # with the record's word $1; $2 is the item of its mount, and $3 that of its local data
    local kind="${1%%=*}" of_mount="$2" of_data="$3"
    local path place inode changed weight node own own_place own_inode own_changed own_node
    # shellcheck disable=SC2046 # one word each
    set -- $(say "${1#*=}" | tr , ' ')
    path=$(decode "$1") place=$2 inode=$3 changed=$4 weight=$5 node=$6
    may_look_into "$path" && own=$(describe_directory "$path") || return 0
    # shellcheck disable=SC2046 # one word each
    set -- $(say "${own#*=}" | tr , ' ')
    own_place=$2 own_inode=$3 own_changed=$4 own_node=$6
    if [ "$weight" = local ] && are_two "$node" "$own_node"; then
        kind=local inode=0 # the disks of two hosts, though clones have the same names and inodes
    elif [ "$own_place" = "$place" ]; then
        return
    fi
    case $kind-${own%%=*} in
        shared-shared)
            # Two names may be those of one file system, but a directory's time of change never goes back.
            is_other_inode "$inode" "$own_inode" || [ "$own_changed" -lt $((changed - SETTLED_SECONDS)) ] || return 0
            is_mounted_by_cluster "$path" ||
                say "$of_mount|$path|$path is $(decode "$own_place") on $NODE, but the service last ran with $(decode "$place")"
            ;;
        shared-*)
            is_same_inode "$inode" "$own_inode" ||
                say "$of_mount|$path|$path isn't mounted on $NODE, but the service last ran with $(decode "$place")"
            ;;
        *)
            is_same_inode "$inode" "$own_inode" ||
                say "$of_data|$path|the data in $path are on a local disk of $(decode "${node:-$place}"), which $NODE doesn't use"
            ;;
    esac
}

is_other_inode() { # 0 stands for one that says nothing
    [ "$1" != 0 ] && [ "$2" != 0 ] && [ "$1" != "$2" ]
}

is_same_inode() {
    [ "$1" != 0 ] && [ "$1" = "$2" ]
}

# A person has chosen what this host has. The old record still counts until the service has served, since the new
# one may have a typing error. Only cmha's own resource agents know when that is.
renew() {
    if has_own_agent; then
        meant=$(describe_host) && write_property cmha-meant "$meant"
    else
        write_served "$(keep_words cloudera "$(describe_host)")"
    fi
}

# Where no monitor will say that the new database serves, or where Pacemaker may choose the other host
give_up_old_database() {
    local own
    own=$(describe_database)
    if [ -n "$own" ] && [ -n "$served" ]; then
        write_served "$(drop_words db- "$served") $own"
    fi
}

# Before a start. A server changes the database long before it serves, so its version counts at once. Only a person
# goes back: after a failover to an older maintenance release, the host that has served before may still start.
note_version() {
    local own last rest
    own=$(find_version) last=$(field cloudera "$served")
    if [ -z "$served" ] || [ -z "$own" ] || [ "$own" = "$last" ]; then
        return
    fi
    rest=$(drop_words 'cloudera=|upgrading=' "$served")
    if [ -n "$last" ] && is_newer "$own" "$last"; then
        write_served "$rest cloudera=$own upgrading=1"
    elif [ "$asker" = person ] || [ "$asker" = resume ] || [ "$(minor_release "$own")" != "$(minor_release "$last")" ]; then
        write_served "$rest cloudera=$own"
    fi
}

# The service serves on this host. What has changed on the disk since its start is not what it serves with.
note_served() {
    local began own left
    began=$(find_beginning) || return 0
    own=$(describe_host)
    if [ "$(find_installation)" -gt "$began" ] || is_older_build "$(field cloudera "$own")"; then
        own=$(keep_words cloudera "$own")
    fi
    if has_database_changed_since "$began"; then
        own=$(keep_words db- "$own")
    fi
    left=$(describe_left_addresses "$(field db-servers "$own")")
    write_served "$(drop_words db-left= "$own")${left:+ $left}"
    # an older process says nothing of a start that is still to come
    if [ -n "$meant" ] && [ "$1" = first ]; then
        write_property cmha-meant ''
    fi
}

# Adds what this host has and the record lacks. It changes no word, since the service may still be starting.
complete_record() {
    local began own word item added=''
    began=$(find_beginning) || return 0
    own=$(describe_host)
    if has_database_changed_since "$began"; then
        own=$(drop_words db- "$own")
    fi
    for word in $own; do
        case $word in
            shared=* | local=* | store=* | shared-store=*) item=${word#*=} item="=${item%%,*}," ;;
            *) item=" ${word%%=*}=" ;;
        esac
        case " $served" in *"$item"*) ;; *) added="$added $word" ;; esac
    done
    added=$served$added
    write_served "${added# }"
}

has_database_changed_since() {
    [ "$(stat -L -c %Z "$PROPERTIES" 2>/dev/null || echo 0)" -gt "$1" ]
}

is_older_build() { # than the record's, of the same minor release
    local last
    last=$(field cloudera "$served")
    [ "$(minor_release "$1")" = "$(minor_release "$last")" ] && is_newer "$last" "$1"
}

keep_words() { # the words $2, with the record's in place of those that begin with $1
    { drop_words "$1" "$2"; pick_words "$1"; } | paste -sd ' '
}

drop_words() { # those of the words $2 whose beginning doesn't match $1
    # shellcheck disable=SC2086 # one word each
    printf '%s\n' $2 | grep -vE "^($1)" | paste -sd ' '
}

pick_words() { # those of the record whose beginning matches $1, one to a line
    # shellcheck disable=SC2086 # one word each
    printf '%s\n' $served | grep -E "^($1)"
}

write_served() { # unless only times have changed: each change of the CIB makes Pacemaker think again
    if [ "$(without_times "$1")" != "$(without_times "$served")" ]; then
        write_property cmha-served "$1" && served=$1
    fi
}

without_times() {
    # shellcheck disable=SC2086 # one word each
    printf '%s\n' $1 | sed -E '/^(shared|local|store|shared-store)=/ s/,[^,]*//3' | sort
}

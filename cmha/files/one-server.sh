#!/bin/bash
# The steps of docs/one-server.md that touch a site's data. Each checks what it relies on before it changes anything,
# stops at its first error, and continues from there when it is run again. None deletes an original or a finished copy.
set -Eeuo pipefail
umask 022
export LC_ALL=C

SERVER=cloudera-scm-server
AGENT=cloudera-scm-agent
PROPERTIES=/etc/cloudera-scm-server/db.properties
SERVER_DIRECTORY=/var/lib/cloudera-scm-server
AGENT_DIRECTORIES=(/etc/cloudera-scm-agent /var/lib/cloudera-scm-agent)
DEFAULT_STORES=(/var/lib/cloudera-{host-monitor,service-monitor,scm-eventserver,scm-headlamp,scm-navigator})
SETTINGS=("$PROPERTIES" /etc/default/cloudera-scm-server /opt/cloudera/csd)

# What this host has done. The number is the version of the format.
STATE=/var/lib/cmha-one-server-1
# What the hosts tell each other, below the export
NOTES=.cmha-one-server-1

usage() {
    cat >&2 <<END
usage: cmha-one-server COMMAND, as in docs/one-server.md

  step 4    stop-server                                       on the old server
  step 5    move-database NEW_HOST                            on the old server
            copy-database TYPE OLD_HOST NEW_HOST NAME USER    on the old server
  step 6    share-server EXPORT [DIRECTORY...]                on the old server
  step 7    copy-stores EXPORT [DIRECTORY...]                 on the old server
  step 8    first-mgmt EXPORT                                 on the first MGMT host
            second-mgmt EXPORT                                on the second MGMT host
  step 10   pack-settings EXPORT [PATH...]                    on the old server
            second-server EXPORT                              on the second CMS host
  step 11   check                                             on all four hosts
  way back  cancel                                            on the old server, before step 6
            leave EXPORT                                      on the three new hosts
            fetch EXPORT                                      on the old server, after step 6
END
    exit 2
}

refuse() {
    echo "$HOSTNAME: error: $*" >&2
    exit 1
}

say() {
    echo "$HOSTNAME: $*"
}

finish() {
    say "$@"
    exit 0
}

# --- how far this host has come ------------------------------------------------------------------------------------

# The old server: none, stopped, shared, fetching, fetched. A new host: none, joining, joined.
stage() {
    if [ -e $STATE/stage ]; then
        cat $STATE/stage
    else
        echo none
    fi
}

write() { # FILE LINE...
    local file=$1
    shift
    printf '%s\n' "$@" >"$file.new"
    mv "$file.new" "$file"
}

set_stage() {
    mkdir -p "$STATE"
    write "$STATE/stage" "$1"
    sync
}

record_of() { # WHAT DIRECTORY: the file that says that this was done to the directory
    echo "$STATE/$1${2//\//%}"
}

is_new_host() {
    [ -e "$STATE/part" ]
}

need_old_server() {
    if is_new_host || [ -z "$(property db.host)$(property orm.hibernate.connection.url)" ]; then
        refuse "this command is for the host that has run Cloudera Manager Server until now. Run it there"
    fi
}

need_no_way_back() {
    case $(stage) in
        fetching | fetched) refuse "a rollback (the way back) has begun. Run cmha-one-server fetch again to finish it" ;;
    esac
}

need_step_6() {
    need_old_server
    need_no_way_back
    [ "$(stage)" = shared ] || refuse "the server's directories are not shared yet. Do step 6 first"
}

need_no_cluster() {
    if grep -qs cloudera-scm- /var/lib/pacemaker/cib/cib.xml; then
        refuse "this host is in a Pacemaker cluster. To roll back, remove the pair with salt-run cmha.clean first"
    fi
}

need_no_roles() {
    if grep -qszE '^(SUPERVISOR_PROCESS_NAME=|CONF_DIR=/.*/)[0-9]+-cloudera-mgmt-' /proc/[0-9]*/environ; then
        refuse "roles of the Cloudera Management Service run on this host. Stop that service in the console first"
    fi
}

# --- the server ----------------------------------------------------------------------------------------------------

property() {
    [ -e "$PROPERTIES" ] || return 0
    sed -n "s/^[[:space:]]*com\.cloudera\.cmf\.$1[[:space:]]*[=:][[:space:]]*//p" "$PROPERTIES" |
        tail -n 1 | tr -d '\r' | sed 's/\\\(.\)/\1/g'
}

is_server_masked() {
    [ "$(readlink "/etc/systemd/system/$SERVER.service")" = /dev/null ]
}

is_server_running() {
    systemctl is-active --quiet $SERVER || pgrep -f 'java .*com\.cloudera\.server\.cmf\.Main' >/dev/null
}

# While the unit is masked, neither a highstate nor a boot starts it
hold_server() {
    if ! is_server_masked; then
        # The server may have run on the new database, so the old one is no way back any more
        rm -f "$STATE/db.properties"
        systemctl mask $SERVER
    fi
    systemctl stop $SERVER
    if is_server_running; then
        refuse "Cloudera Manager Server still runs, outside of systemd. Stop its process, and run this command again"
    fi
}

# The database on this host is out of date after step 5. Any other host may be that of a later move.
need_moved_database() {
    if [ -e "$STATE/database" ] && is_this_host "$(property db.host)"; then
        refuse "the database was moved to $(cat "$STATE/database"), but $PROPERTIES names $(property db.host)." \
            "Correct that file, and any Salt state that manages it"
    fi
}

release_server() { # enable|disable: its start at boot
    need_moved_database
    systemctl unmask $SERVER
    systemctl "$1" $SERVER
    systemctl start $SERVER
}

begin() {
    if [ "$(stage)" = none ]; then
        mkdir -p $STATE
        write $STATE/suffix "old-$(date +%Y%m%d-%H%M%S)-$$"
        set_stage stopped
    fi
}

# --- databases -----------------------------------------------------------------------------------------------------
# These functions read db_type, db_name, db_user and db_password. A host is HOST or HOST:PORT.

is_this_host() {
    local address
    for address in $(getent ahosts "${1%:*}" | cut -d ' ' -f 1); do
        case " $(hostname -I) ::1 " in *" $address "*) return 0 ;; esac
        case $address in 127.*) return 0 ;; esac
    done
    return 1
}

run_client() { # PROGRAM HOST ARGUMENT...
    local program=$1 host=${2%:*} port=()
    [[ $2 != *:* ]] || port=("--port=${2##*:}")
    shift 2
    if [ "$db_type" = postgresql ]; then
        PGPASSWORD=$db_password "$program" --host="$host" ${port[@]+"${port[@]}"} --username="$db_user" \
            --no-password --dbname="$db_name" "$@"
    else
        # root's own option file would override the password
        MYSQL_PWD=$db_password "$program" --no-defaults --protocol=TCP --host="$host" ${port[@]+"${port[@]}"} \
            --user="$db_user" --default-character-set=utf8mb4 "$@" "$db_name"
    fi
}

find_program() { # NAME...: the first one that is installed
    local name
    for name in "$@"; do
        command -v "$name" && return
    done
    refuse "$1 is not installed. Install the database's client package"
}

find_clients() {
    case $db_type in
        postgresql)
            db_client=$(find_program psql)
            db_dump=$(find_program pg_dump)
            ;;
        mysql | mariadb)
            db_client=$(find_program mariadb mysql)
            db_dump=$(find_program mariadb-dump mysqldump)
            ;;
        *) refuse "the database's type is $db_type, but must be postgresql, mysql or mariadb. Move it by hand; see step 5" ;;
    esac
}

count_tables() { # HOST
    local query='SELECT count(*) FROM information_schema.tables WHERE table_schema ='
    if [ "$db_type" = postgresql ]; then
        run_client "$db_client" "$1" --no-psqlrc --no-align --tuples-only --command="$query 'public'"
    else
        run_client "$db_client" "$1" --batch --skip-column-names --execute="$query database()"
    fi
}

need_databases() { # OLD_HOST NEW_HOST
    local tables
    find_clients
    tables=$(count_tables "$1") ||
        refuse "$db_user can't log in to the database $db_name on $1. Check that the database is running, and check the password"
    [ "$tables" != 0 ] || refuse "the database $db_name on $1 has no tables, so there is nothing to copy. Check its name"
    tables=$(count_tables "$2") ||
        refuse "$db_user can't log in to the database $db_name on $2. Create the database and the user, and grant access from this host"
    [ "$tables" = 0 ] ||
        refuse "the database $db_name on $2 is not empty, and was not changed." \
            "If it only holds data from a test or a failed copy, drop it and create it again"
}

dump_and_restore() { # OLD_HOST NEW_HOST
    local dump options=(--single-transaction --no-tablespaces --hex-blob)
    dump=$(mktemp "/root/$db_name-$(date +%Y%m%d-%H%M%S)-XXX.dump")
    say "copying the database $db_name from $1 to $2, using the dump file $dump"
    if [ "$db_type" = postgresql ]; then
        run_client "$db_dump" "$1" --format=custom >"$dump"
        run_client pg_restore "$2" --schema=public --no-owner --no-privileges --single-transaction <"$dump"
    else
        # Only MySQL has this option. Without it, only an administrator could restore the dump.
        if [[ $("$db_dump" --help) == *--set-gtid-purged* ]]; then
            options+=(--set-gtid-purged=OFF)
        fi
        run_client "$db_dump" "$1" "${options[@]}" >"$dump"
        run_client "$db_client" "$2" <"$dump"
    fi
}

ask_password() {
    IFS= read -rs -p "Password of $db_user for the database $db_name: " db_password || refuse "no password was given"
    echo >&2
}

# --- the export ----------------------------------------------------------------------------------------------------

# On a directory of its own, so that no copy can end up on the local disk
mount_export() {
    export_name=${1%/}
    exports=$(mktemp -d /run/cmha-export.XXXXXX)
    trap '! mountpoint -q "$exports" || umount "$exports"; rmdir "$exports"' EXIT
    mount -t nfs "$export_name" "$exports" || refuse "$export_name can't be mounted. Check its name, and the NFS server"
    notes=$exports/$NOTES
}

need_own_export() {
    if ! cmp -s "$notes/suffix" $STATE/suffix; then
        refuse "$export_name is not the export that step 6 copied to. Name the same export in each step"
    fi
}

need_note() { # NAME ADVICE
    [ ! -e "$notes/way-back" ] || refuse "a rollback (the way back) has begun on the old server. Finish it there"
    [ -e "$notes/$1" ] || refuse "$export_name is not ready for this host. $2"
}

list() { # NOTE...: each directory once
    (cd "$notes" && cat "$@" 2>/dev/null || true) | sort -u
}

is_shared() { # DIRECTORY: whether it shows its copy in the export
    local probe is_seen=false
    probe=$(mktemp "$exports$1/.cmha-probe.XXXXXX" 2>/dev/null) || return 1
    [ ! -e "$1/${probe##*/}" ] || is_seen=true
    rm "$probe"
    $is_seen
}

has_entries() {
    [ -d "$1" ] && [ -n "$(find "$1/" -mindepth 1 ! -name lost+found -print -quit)" ]
}

# Tells whether a directory has changed, without comparing the clocks of two hosts
fingerprint() { # DIRECTORY
    { [ ! -d "$1" ] || find "$1/" -mindepth 1 -type d -printf '%P\n' -o -printf '%P %s %T@ %m %U\n'; } | sort | sha256sum
}

# The record of a copy has the export's name, the original's fingerprint, and the copy's
is_in_record() { # DIRECTORY LINE
    grep -qsxF "$2" "$(record_of copied "$1")"
}

is_copied() { # DIRECTORY: whether the export has this host's copy of it
    [ -d "$exports$1" ] && is_in_record "$1" "export $export_name"
}

is_copy_current() {
    is_copied "$1" && is_in_record "$1" "original $(fingerprint "$1")"
}

is_copy_unused() {
    is_in_record "$1" "copy $(fingerprint "$exports$1")"
}

read_directories() { # DIRECTORY...: into the array directories
    local directory
    for directory in "$@"; do
        [[ $directory == /*[!/]* ]] || refuse "$directory is not the absolute path of a service's directory"
        [ -d "$directory" ] || is_default_store "$directory" ||
            refuse "$directory is not a directory on this host. Check the path, and that its disk is mounted"
    done
    mapfile -t directories < <(realpath --no-symlinks --canonicalize-missing "$@" | sort -u)
}

is_default_store() {
    [[ " ${DEFAULT_STORES[*]} " == *" ${1%/} "* ]]
}

# A directory whose disk is missing looks like one without data
need_disk() {
    local path
    if [ -L "$1" ] && [ ! -d "$1" ]; then
        refuse "$1 is a broken symbolic link. Mount its disk, or remove the link"
    fi
    path=$(realpath --canonicalize-missing "$1")
    while [ -n "$path" ]; do
        if findmnt --fstab "$path" >/dev/null && ! mountpoint -q "$path"; then
            refuse "$path is in /etc/fstab but is not mounted, so $1 may lack its data. Mount it"
        fi
        path=${path%/*}
    done
}

need_room_for_copy() { # DIRECTORY
    need_disk "$1"
    if has_entries "$exports$1" && ! is_copied "$1"; then
        refuse "$export_name$1 already has data, and was not changed. If that is only a trial copy, move it away"
    fi
}

# A copy gets its name only when it is whole, so nobody can mount a part of it
copy_to_export() { # DIRECTORY
    local directory=$1 target=$exports$1 original copy
    if is_copy_current "$directory"; then
        say "$directory is copied already"
        return
    fi
    original=$(fingerprint "$directory")
    mkdir -p "${target%/*}"
    rm -rf "$target.cmha-partial"
    if [ -d "$directory" ]; then
        say "copying $directory"
        cp -a "$directory/." "$target.cmha-partial"
    else
        say "$directory does not exist here, so its copy is empty"
        mkdir "$target.cmha-partial"
    fi
    if [ "$(fingerprint "$directory")" != "$original" ]; then
        refuse "$directory changed during the copy. Stop what writes to it, and run this command again"
    fi
    if has_entries "$target"; then
        mv -T "$target" "$target.$(cat $STATE/suffix)-$(date +%s.%N)"
    fi
    copy=$(fingerprint "$target.cmha-partial")
    mv -T "$target.cmha-partial" "$target"
    write "$(record_of copied "$directory")" "export $export_name" "original $original" "copy $copy"
}

mount_directories() { # DIRECTORY...
    local directory
    salt-call --retcode-passthrough state.apply cloudera_hosts test=False ||
        refuse "the state cloudera_hosts failed. Fix the errors above, and run this command again"
    for directory in "$@"; do
        is_shared "$directory" ||
            refuse "$directory is not mounted from $export_name$directory. Check the export in cloudera_hosts.sls," \
                "and that shared_directories in the pair's pillar lists the directory; then run this command again"
    done
}

unmount_directories() { # DIRECTORY...
    local directory real
    for directory in "$@"; do
        real=$(realpath --canonicalize-missing "$directory")
        if mountpoint -q "$real"; then
            umount "$real" || refuse "$directory can't be unmounted. Stop the processes that fuser -vm $directory lists, and run this command again"
        fi
        cp -a /etc/fstab /etc/fstab.cmha-new
        awk -v named="$directory" -v real="$real" '/^[ \t]*#/ || ($2 != named && $2 != real)' /etc/fstab >/etc/fstab.cmha-new
        mv /etc/fstab.cmha-new /etc/fstab
    done
    systemctl daemon-reload
}

# --- the steps on the old server -----------------------------------------------------------------------------------

stop_server() {
    need_old_server
    need_no_way_back
    [ "$(stage)" != shared ] || finish "steps 4 and 6 are done already. Nothing was changed"
    need_no_cluster
    need_no_roles
    begin
    hold_server
    say "the server is stopped, and masked until step 6"
}

move_database() { # NEW_HOST
    local old new=$1
    need_old_server
    need_no_way_back
    need_moved_database
    [ -z "$(property orm.hibernate.connection.url)" ] ||
        refuse "$PROPERTIES names the database by a URL. Move it by hand; see step 5"
    old=$(property db.host)
    is_this_host "$old" || finish "the database is on $old, not on this host. Nothing was changed"
    ! is_this_host "$new" || refuse "$new is this host. Name the host that the database moves to"
    need_no_cluster
    need_no_roles
    db_type=$(property db.type) db_name=$(property db.name) db_user=$(property db.user) db_password=$(property db.password)
    [ -n "$db_password" ] || ask_password
    need_databases "$old" "$new"

    begin
    hold_server
    dump_and_restore "$old" "$new"
    cp -p $PROPERTIES $STATE/db.properties
    sed -i --follow-symlinks -E -e "s/^(\s*com\.cloudera\.cmf\.db\.host)\s*[=:].*/\1=$new/" \
        -e 's/^(\s*com\.cloudera\.cmf\.db\.setupType)\s*[=:].*/\1=EXTERNAL/' $PROPERTIES
    write $STATE/database "$new"
    if [ "$(stage)" = shared ]; then
        need_mounts
        release_server disable
        finish "the server is starting, with its database on $new"
    fi
    say "the database is on $new. The server stays stopped until step 6"
}

copy_database() { # TYPE OLD_HOST NEW_HOST NAME USER
    db_type=$1 db_name=$4 db_user=$5
    need_old_server
    need_no_way_back
    [ "$(stage)" != none ] || refuse "Cloudera Manager is not stopped yet. Do step 4 first"
    [ "$db_name" != "$(property db.name)" ] || refuse "$db_name is the server's own database. Use move-database for it"
    need_no_roles
    ask_password
    need_databases "$2" "$3"
    dump_and_restore "$2" "$3"
    say "the database $db_name is copied. Enter its new host in step 9"
}

need_mounts() {
    local directory
    while read -r directory; do
        need_disk "$directory"
    done <$STATE/mounted
}

share_server() { # EXPORT DIRECTORY...
    local directory
    need_old_server
    need_no_way_back
    [ "$(stage)" != none ] || refuse "Cloudera Manager is not stopped yet. Do step 4 first"
    read_directories $SERVER_DIRECTORY "${@:2}"
    mount_export "$1"
    if [ "$(stage)" = stopped ]; then
        copy_and_mount_server
    fi
    need_own_export
    for directory in "${directories[@]}"; do
        grep -qxF "$directory" "$notes/server" ||
            refuse "step 6 is done, and did not copy $directory. To share it now, see the recipe for shared directories"
    done
    if is_server_running || [ -e "$notes/hosts/second-server" ]; then
        finish "step 6 is done already. Nothing was changed"
    fi
    need_no_cluster
    need_mounts
    # At a boot without NFS it would start on the originals
    release_server disable
    say "the server is starting on the shared directories"
}

copy_and_mount_server() {
    local directory to_copy=()
    if ! is_server_masked || is_server_running; then
        refuse "the server was unmasked or started after step 4. Do step 4 again"
    fi
    need_moved_database
    for directory in "${directories[@]}"; do
        if is_copied "$directory" && is_shared "$directory"; then
            continue
        fi
        if mountpoint -q "$directory"; then
            refuse "$directory is a mount point. Move its data to a plain directory of that name, and remove its line from /etc/fstab"
        fi
        need_room_for_copy "$directory"
        to_copy+=("$directory")
    done
    for directory in ${to_copy[@]+"${to_copy[@]}"}; do
        copy_to_export "$directory"
        echo "$directory" >>$STATE/mounted
    done
    mapfile -t directories < <(sort -u $STATE/mounted)
    mount_directories "${directories[@]}"
    mkdir -p "$notes/hosts"
    chmod 700 "$notes"
    cp $STATE/suffix "$notes/suffix"
    write "$notes/server" "${directories[@]}"
    set_stage shared
}

copy_stores() { # EXPORT DIRECTORY...
    local directory
    need_step_6
    need_no_roles
    read_directories "${DEFAULT_STORES[@]}" "${@:2}"
    mount_export "$1"
    need_own_export
    for directory in "${directories[@]}"; do
        ! grep -qxF "$directory" "$notes/server" || refuse "$directory is a directory of the server, not the store of a role"
        need_room_for_copy "$directory"
        if [ -e "$notes/stores-mounted" ] && is_copied "$directory" && ! is_copy_current "$directory"; then
            refuse "$directory has changed since it was copied, but step 8 has already mounted that copy for the roles. Nothing was copied"
        fi
    done
    for directory in "${directories[@]}"; do
        copy_to_export "$directory"
    done
    write "$notes/stores" "$({ list stores && printf '%s\n' "${directories[@]}"; } | sort -u)"
    say "the stores are in $export_name. Don't start the roles on this host again"
}

pack_settings() { # EXPORT PATH...
    local path paths=() archive
    need_step_6
    need_moved_database
    if [ -z "$(property orm.hibernate.connection.url)" ] && is_this_host "$(property db.host)"; then
        refuse "the database is still on this host. Do step 5 first"
    fi
    for path in "${SETTINGS[@]}"; do
        [ ! -e "$path" ] || paths+=("$path")
    done
    for path in "${@:2}"; do
        [[ $path == /* && -e $path ]] || refuse "$path is not the absolute path of a file or directory on this host"
        paths+=("$path")
    done
    mount_export "$1"
    need_own_export
    archive=$notes/settings.tar
    if [ "$(tar -chP "${paths[@]}" | sha256sum)" = "$(cat "$notes/settings-unpacked" 2>/dev/null)" ]; then
        finish "the second server has these settings already. Nothing was changed"
    fi
    (umask 077 && tar -chPf "$archive.new" "${paths[@]}")
    mv "$archive.new" "$archive"
    say "the settings are packed for the second server"
}

# --- the steps on the new hosts ------------------------------------------------------------------------------------

need_new_host() { # PART ROLE
    local role
    if is_new_host; then
        [ "$(cat $STATE/part)" = "$1" ] || refuse "this host was set up with $(cat $STATE/part), so $1 is for another host"
        return
    fi
    if [ -n "$(property db.host)$(property orm.hibernate.connection.url)" ]; then
        if [ "$(stage)" != none ] || [ "$1" != second-server ] || is_server_running; then
            refuse "this host has a Cloudera Manager Server that is in use, so $1 is for another host"
        fi
    fi
    role=$(salt-call --out=yaml cmha.mapped | sed -n 's/^  role: //p')
    [ -n "$role" ] || refuse "this host has no valid cmha pillar. salt-call cmha.mapped shows why"
    [ "$role" = "$2" ] || refuse "in pillar, this host's pair has the role $role, so $1 is for another host"
    [ -d "/etc/cloudera-scm-$role" ] || refuse "cloudera-scm-$role is not installed. Install it first"
    need_no_cluster
    need_no_roles
}

need_part_free() { # PART
    if [ "$(stage)" != none ]; then
        need_own_export
    elif [ -e "$notes/hosts/$1" ] && ! is_new_host; then
        refuse "$1 was run on $(cat "$notes/hosts/$1") already, and is for one host only"
    fi
}

join() { # PART SERVICE
    mkdir -p $STATE
    write $STATE/part "$1"
    cp "$notes/suffix" $STATE/suffix
    write "$notes/hosts/$1" "$HOSTNAME"
    set_stage joining
    systemctl disable "$2"
    systemctl stop "$2"
}

mount_listed() { # NOTE...
    mapfile -t directories < <(list "$@")
    write $STATE/mounted "${directories[@]}"
    mount_directories "${directories[@]}"
}

first_mgmt() { # EXPORT
    local directory
    need_new_host first-mgmt agent
    mount_export "$1"
    need_note stores "Do step 7 first"
    need_part_free first-mgmt
    if [ "$(stage)" = joined ]; then
        # Step 7 may have been repeated for a further store
        mount_listed agent stores
        finish "this host is prepared already, and has all stores mounted"
    fi
    if [ ! -e "$notes/agent" ]; then
        for directory in "${AGENT_DIRECTORIES[@]}"; do
            need_room_for_copy "$directory"
        done
    fi
    join first-mgmt $AGENT
    touch "$notes/stores-mounted"
    if [ ! -e "$notes/agent" ]; then
        for directory in "${AGENT_DIRECTORIES[@]}"; do
            copy_to_export "$directory"
        done
        write "$notes/agent" "${AGENT_DIRECTORIES[@]}"
    fi
    mount_listed agent stores
    systemctl start $AGENT
    set_stage joined
    say "the agent runs on the shared directories"
}

second_mgmt() { # EXPORT
    need_new_host second-mgmt agent
    mount_export "$1"
    need_note agent "Run first-mgmt on the first MGMT host first"
    need_part_free second-mgmt
    [ "$(stage)" = joined ] || join second-mgmt $AGENT
    mount_listed agent stores
    set_stage joined
    say "this host is prepared. Don't start its agent"
}

second_server() { # EXPORT
    need_new_host second-server server
    mount_export "$1"
    if [ "$(stage)" = joined ] && [ ! -e "$notes/settings.tar" ]; then
        need_own_export
        finish "this host is prepared already. Nothing was changed"
    fi
    need_note settings.tar "Run pack-settings on the old server first"
    need_part_free second-server
    [ "$(stage)" = joined ] || join second-server $SERVER
    mount_listed server
    if [ ! -e $STATE/own-settings.tar ]; then
        (umask 077 && tar -cPf $STATE/own-settings.new --ignore-failed-read "${SETTINGS[@]}")
        mv $STATE/own-settings.new $STATE/own-settings.tar
    fi
    tar -xPf "$notes/settings.tar"
    write "$notes/settings-unpacked" "$(sha256sum <"$notes/settings.tar")"
    set_stage joined
    # It has the database's password
    rm "$notes/settings.tar"
    say "this host is prepared. Don't start its server"
}

check() {
    case $(stage) in
        shared) need_moved_database ;;
        joined) ;;
        *) refuse "this host is not prepared for its pair. Do steps 4 to 10 first" ;;
    esac
    need_mounts
    say "this host is prepared for its pair"
}

# --- the way back --------------------------------------------------------------------------------------------------

unmount_all() {
    [ -e $STATE/mounted ] || return 0
    mapfile -t directories < <(sort -u $STATE/mounted)
    unmount_directories "${directories[@]}"
}

finish_if_not_begun() {
    [ "$(stage)" = none ] || return 0
    if findmnt --fstab --types nfs,nfs4 $SERVER_DIRECTORY >/dev/null; then
        refuse "$SERVER_DIRECTORY was not shared by this script, so this script can't undo the sharing. Roll back by hand"
    fi
    finish "this host is a single server, so there is nothing to undo. Nothing was changed"
}

cancel() {
    need_old_server
    need_no_way_back
    finish_if_not_begun
    [ "$(stage)" = stopped ] ||
        refuse "step 6 is done, and the local directories are out of date. Follow the way back for step 6 or later in docs/one-server.md"
    need_no_cluster
    if ! is_server_masked && mountpoint -q $SERVER_DIRECTORY && [ -e $STATE/mounted ]; then
        refuse "the server may have run on the shared directories. Do steps 4 and 6 again, and take the way back from step 6 on"
    fi
    hold_server
    unmount_all
    if [ -e $STATE/db.properties ]; then
        cp -p $STATE/db.properties $PROPERTIES
        rm -f $STATE/database
    fi
    release_server enable
    rm -r $STATE
    say "the server is starting, with its database on $(property db.host)"
}

leave() { # EXPORT
    local part
    if ! is_new_host; then
        [ "$(stage)" = none ] || refuse "leave is for the three new hosts. On this host, run fetch after you have run leave on them"
        finish "this script has not set up this host. Nothing was changed"
    fi
    part=$(cat $STATE/part)
    need_no_cluster
    need_no_roles
    mount_export "$1"
    need_own_export
    set_stage joining
    if [ "$part" = second-server ]; then
        systemctl disable $SERVER
        systemctl stop $SERVER
        # Without them, it can't start on the site's database
        [ ! -e $STATE/own-settings.tar ] || tar -xPf $STATE/own-settings.tar
        rm -f "$notes/settings-unpacked"
    else
        systemctl disable $AGENT
        systemctl stop $AGENT
        # It outlives the agent
        if systemctl is-active --quiet cloudera-scm-supervisord; then
            systemctl stop cloudera-scm-supervisord
        fi
    fi
    unmount_all
    rm -f "$notes/hosts/$part"
    rm -r $STATE
    say "this host no longer uses the shared directories"
}

need_hosts_gone() {
    local note
    for note in "$notes"/hosts/*; do
        [ ! -e "$note" ] ||
            refuse "$(cat "$note") still uses the shared directories. Run cmha-one-server leave there." \
                "If that host is off for good, remove $NOTES/hosts/${note##*/} from the export"
    done
}

move_entries() { # FROM TO
    find "$1" -mindepth 1 -maxdepth 1 ! -name lost+found ! -name '.cmha-new' ! -name '.cmha-old-*' -exec mv -t "$2" {} +
}

# The directory itself stays, since it may be a mount point or the target of a link
fetch_directory() {
    local directory=$1 own new old
    [ ! -e "$(record_of fetched "$directory")" ] || return 0
    need_disk "$directory"
    ! is_shared "$directory" || refuse "$directory is mounted from the export. Unmount it, and run this command again"
    own=$(realpath --canonicalize-missing "$directory")
    if mountpoint -q "$own"; then
        new=$own/.cmha-new old=$own/.cmha-$(cat $STATE/suffix)
    else
        new=$own.cmha-new old=$own.$(cat $STATE/suffix)
    fi
    if [ ! -e "$(record_of set-aside "$directory")" ]; then
        say "fetching $directory; its old content goes to $old"
        mkdir -p "$own"
        rm -rf "$new"
        cp -a "$exports$directory/." "$new"
        install -d -m 700 "$old"
        move_entries "$own" "$old"
        touch "$(record_of set-aside "$directory")"
    fi
    chown --reference="$new" "$own"
    chmod --reference="$new" "$own"
    move_entries "$new" "$own"
    touch "$(record_of fetched "$directory")"
    rm -r "$new"
}

# A directory that a list lacks would not be fetched, and its service would start on the original
need_lists() {
    if [ "$(list server)" != "$(sort -u $STATE/mounted)" ] || { [ -e "$notes/stores-mounted" ] && [ -z "$(list stores)" ]; }; then
        refuse "the lists of directories in $export_name/$NOTES are damaged. Restore them, or roll back by hand"
    fi
}

fetch_directories() {
    local directory
    need_own_export
    need_lists
    need_hosts_gone
    need_moved_database
    while read -r directory; do
        [ -d "$exports$directory" ] || refuse "$export_name$directory is missing. Restore it; nothing was fetched"
    done < <(list server stores)
    touch "$notes/way-back"
    set_stage fetching
    # The stores take longest, and the server can run meanwhile
    while read -r directory; do
        if is_copy_unused "$directory"; then
            say "$directory stays as it is: no role has written to its copy"
        else
            fetch_directory "$directory"
        fi
    done < <(list stores)
    need_no_roles
    hold_server
    unmount_all
    while read -r directory; do
        fetch_directory "$directory"
    done < <(list server)
    set_stage fetched
}

# The copies are out of date as soon as the server starts. Under other names, nobody mounts them again.
retire_copies() {
    local directory
    while read -r directory; do
        [ ! -d "$exports$directory" ] || mv -T "$exports$directory" "$exports$directory.$(cat $STATE/suffix)"
    done < <(list server stores agent)
    rm -r "$notes"
}

fetch() { # EXPORT
    need_old_server
    finish_if_not_begun
    [ "$(stage)" != stopped ] || refuse "step 6 is not done, so the data are still on this host. Run cmha-one-server cancel"
    need_no_cluster
    need_no_roles
    mount_export "$1"
    [ "$(stage)" = fetched ] || fetch_directories
    if cmp -s "$notes/suffix" $STATE/suffix; then
        retire_copies
    fi
    # A highstate with cloudera_hosts may have mounted them again meanwhile
    unmount_all
    release_server enable
    rm -r $STATE
    say "the server is starting on its own directories, with its database on $(property db.host)"
}

# --- the command line ----------------------------------------------------------------------------------------------

case ${1:-}:$(($# - 1)) in
    stop-server:0 | check:0 | cancel:0) ;;
    move-database:1 | copy-database:5) ;;
    first-mgmt:1 | second-mgmt:1 | second-server:1 | leave:1 | fetch:1) ;;
    share-server:[1-9]* | copy-stores:[1-9]* | pack-settings:[1-9]*) ;;
    *) usage ;;
esac
[ $EUID = 0 ] || refuse "this command needs root"

# A working directory below a mount would keep it busy
cd /
exec 9>/run/cmha-one-server.lock
flock --nonblock 9 || refuse "cmha-one-server is running already on this host. Wait until it has ended"

report_failure() {
    # A subshell leaves it to its parent
    if [ "$BASH_SUBSHELL" = 0 ]; then
        refuse "$command stopped at the error above. Fix that, and run the same command again"
    fi
}
trap report_failure ERR

command=$1
shift
"${command//-/_}" "$@"

# --- what the service would run with on this host, in the words of the record ---

describe_host() { # for what can't be told just now, the record's words stay
    local version database
    version=$(find_version) database=$(describe_database)
    {
        say version=1
        if [ -n "$version" ]; then say "cloudera=$version"; else pick_words cloudera=; fi
        if [ -n "$database" ]; then say "$database"; else pick_words db-; fi
        list_directories | sort -u | describe_directories 'shared=|local='
        describe_stores
    } | grep -v ^empty= | paste -sd ' '
}

# The newest of the service's packages, as 7.4.4-15850731. The rest of a version names the distribution.
find_version() {
    ask_packages '${db:Status-Abbrev}${Version}\n' 'ii %{VERSION}-%{RELEASE}\n' |
        sed -nE 's/~/-/; s/^.[^nc].([0-9]+:)?([0-9]+(\.[0-9]+)*(-[0-9]+)?).*/\2/p' | sort -V | tail -n 1
}

find_installation() { # when the last of them was installed
    local package
    {
        echo 0
        for package in $PACKAGES; do stat -c %Z "/var/lib/dpkg/info/$package.list"; done
        ask_packages '' '%{INSTALLTIME}\n'
    } 2>/dev/null | sort -n | tail -n 1
}

ask_packages() { # in dpkg's format $1, or in rpm's $2
    # shellcheck disable=SC2086 # one word each
    if [ -e /var/lib/dpkg/status ]; then
        [ -z "$1" ] || timeout "$TOOL_SECONDS" dpkg-query --show --showformat="$1" $PACKAGES
    else
        timeout "$TOOL_SECONDS" rpm --query --queryformat "$2" $PACKAGES | grep -v '^package '
    fi 2>/dev/null
}

find_beginning() { # of the service's run; fails unless it runs
    local shown
    shown=$(TZ=UTC timeout "$TOOL_SECONDS" systemctl show --property=ActiveState,InactiveExitTimestamp "$SERVICE")
    say "$shown" | grep -qx ActiveState=active && date -u -d "$(say "$shown" | sed -n 's/^InactiveExitTimestamp=//p')" +%s
}

# --- the database, as _cmha/cloudera/database.py reads it. Nothing else of a URL is kept: it may hold a password. ---

describe_database() {
    local settings url type servers name port
    [ -f "$PROPERTIES" ] || return 0
    settings=$(timeout 2 head -c 65536 "$PROPERTIES" | sed 's/\r$//' | tr '\r' '\n' | sed -E '/^\s*[#!]/d' |
        sed -E -e :more -e '/\\$/ { N; s/\\\n\s*//; b more' -e '}' -e 's/\\//g')
    url=$(setting orm.hibernate.connection.url)
    if [ -z "$url" ]; then
        type=$(setting db.type) servers=$(setting db.host) name=$(setting db.name)
    else
        split_url
    fi
    case $(say "$type" | tr '[:upper:]' '[:lower:]') in
        mysql | mariadb) type=mysql port=3306 ;;
        postgresql) type=postgresql port=5432 ;;
        oracle) type=oracle port=1521 name=$(name_oracle_schema) ;;
        *) return 0 ;;
    esac
    servers=$(say "$servers" | tr -d ' ' | tr '[:upper:]' '[:lower:]')
    servers=$(list_servers | sed -E "/:[0-9]+\$/! s/\$/:$port/")
    if ! say "$servers" | grep -qvxE '([a-z0-9_.-]+|\[[0-9a-f:.]+\]):[0-9]+'; then
        name=$(say "$name" | sed -E 's/\s*([?;&]|[,:[:space:]]\w+=).*//') # the driver's options may follow
        case $name in *[!A-Za-z0-9_\$#-]*) name=$(encode "$name") ;; esac
        say "db-type=$type db-servers=$(say "$servers" | paste -sd ,)${name:+ db-name=$name}"
    fi
}

split_url() { # sets type, servers and name
    url=${url#jdbc:} url=${url#aws-wrapper:} type=${url%%:*} url=${url%%[?;]*} url=${url##*@}
    case $url in
        *//*) url=${url#*//} ;;
        postgresql:*) url=/${url#*:} ;;
    esac
    case $url in
        *=*\)/*) servers=${url%\)/*} name=${url##*\)/} ;;
        *=*\)*) servers=${url%\)*} name='' ;; # the rest may be the beginning of a password
        /* | :*) servers=localhost${url%%/*} name=${url#"${url%%/*}"} ;;
        *) servers=${url%%/*} name=${url#"$servers"} ;;
    esac
    name=${name#/}
}

list_servers() { # of servers, one to a line
    case $type-$servers in
        *\(*) list_described_servers ;;
        oracle-*:*) say "${servers%%[?;&/]*}" | sed -E 's/(:[0-9]+):.*/\1/' | tr , '\n' ;; # a SID may follow
        oracle-*) [ "$url" = "${url#*/}" ] && [ -n "$url" ] || say "$servers" | tr , '\n' ;; # a word alone is an alias
        *) say "${servers%%[?;&/]*}" | tr , '\n' ;;
    esac
}

list_described_servers() { # of address=(host=H)(port=P), and of MySQL's (host=H,port=P)
    say "$servers" | sed 's/address=/\n/g; s/),(/\n/g' | awk -F '[(),]' '
        {
            host = port = ""
            for (each = 1; each <= NF; each++) {
                if ($each ~ /^host=/) host = substr($each, 6)
                if ($each ~ /^port=/) port = ":" substr($each, 6)
            }
            if (host ~ /^[0-9a-f]*:/) host = "[" host "]"
            if (host != "") print host port
        }'
}

setting() { # of settings; the last one counts
    say "$settings" | sed -nE "s/\\s+\$//; s/^\\s*com\\.cloudera\\.cmf\\.$1(\\s*[=:]|\\s)\\s*//p" | tail -n 1
}

# One database of Oracle's has many names, but each user has a schema of its own. PROXY[USER] logs in as USER.
name_oracle_schema() {
    local key
    for key in orm.hibernate.default_schema orm.hibernate.connection.username db.user; do
        setting "$key"
    done | grep -m 1 . | sed -E 's,[/@].*,,; s/^[^[]*\[(.*)\]$/\1/; s/"//g' | tr '[:lower:]' '[:upper:]'
}

resolve() { # prints the addresses and ports of the servers $1. Fails unless each has an address.
    local server name
    for server in $(say "$1" | tr , ' '); do
        name=$(say "${server%:*}" | tr -d '[]')
        timeout 2 getent ahosts "$name" | awk -v port="${server##*:}" '{ print $1, port } END { exit !NR }' || return
    done
}

list_addresses() { # of the servers $1, one to a line
    local found
    found=$(resolve "$1") && [ -n "$found" ] && say "$found" | cut -d ' ' -f 1 | sort -u
}

# Prints db-left=, with the addresses that the servers $1 have lost while the service has served. Only what one host
# has seen change counts, since each host may reach one database at an address of its own.
describe_left_addresses() {
    local left now
    left=$(field db-left "$served")
    if now=$(list_addresses "$1"); then
        left=$({ cat "$ADDRESS_NOTE"; say "$left" | tr , '\n'; } | grep . | grep -vxF "$now" |
            sort -u | head -n "$MOST_LEFT_ADDRESSES" | paste -sd ,)
        say "$now" >"$ADDRESS_NOTE"
    fi
    say "${left:+db-left=$left}"
} 2>/dev/null

is_in_old_hosts_file() { # the first of the servers $1. The record may not know yet of a move that was just entered.
    [ -n "$(find -L /etc/hosts -mmin +"$CATCH_UP_MINUTES")" ] &&
        sed -E 's/#.*//; s/^\s*\S+//' /etc/hosts | tr -s '[:space:]' '\n' | grep -qixF -e "${1%%:*}"
} 2>/dev/null

# --- the directories ---

list_directories() { # the record's stay while the resource agent can't name all
    say "$DIRECTORIES"
    if [ -n "$ROLES_AGENT" ] && ! timeout "$TOOL_SECONDS" "$ROLES_AGENT" directories; then
        list_recorded_paths 'shared=|local='
    fi
}

list_recorded_paths() { # of the words that begin with $1
    local word
    for word in $(pick_words "$1" | sed 's/^[^=]*=//; s/,.*//'); do
        say "$(decode "$word")"
    done
}

# Those that still have data on a local disk, and those that still exist on shared storage
describe_stores() {
    list_stores | sort -u | describe_directories '(shared-)?store=' | sed -nE '
        /^(shared-)?store=/ { p; d; }
        /^local=|,local,[^,]*$/ s/^[a-z]+=/store=/p
        /^shared=[^,]*,[^,]*,[0-9]+,[1-9][0-9]*$/ s/^shared=/shared-store=/p'
}

list_stores() { # without a minion, by the resource agent; or by the record, while no role has one open
    if [ -e "$STORE_NOTE" ] || [ -e "$ROLES_NOTE" ]; then
        sed -n 's,^[^ ]* /,/,p' "$STORE_NOTE" 2>/dev/null
    elif [ -x "$ROLES_AGENT" ] && ! timeout "$TOOL_SECONDS" "$ROLES_AGENT" stores; then
        list_recorded_paths '(shared-)?store='
    fi
}

describe_directories() { # on standard input. One that doesn't answer keeps the record's word that begins with $1.
    local directory
    while IFS= read -r directory; do
        describe_directory "$directory" || pick_words "$1" | grep -F "=$(encode "$directory"),"
    done
}

# Prints shared=, local= or empty=, and the path, the place, the inode and the time of change. On a disk that this
# host mounts by itself, local or empty and the node follow. Fails where the directory doesn't answer.
describe_directory() {
    local path="$1" seen real kind place owner=''
    [ -n "$path" ] || return
    seen=$(timeout -s KILL 2 stat -L -c '%i %Z' "$path/" 2>&1) || case $seen in
        *'No such file'*) seen='0 0' ;;
        *) return 1 ;;
    esac
    real=$(timeout -s KILL 2 readlink -m "$path") || return
    # shellcheck disable=SC2046,SC2086 # one word each
    set -- $seen $(find_mount "$real")
    kind=$3 place=$4
    if is_mounted_by_cluster "$real"; then
        [ "$kind" != disk ] || kind=own
    elif [ "$5" = by-host ]; then
        owner=",$(weigh "$path"),$(encode "$NODE")"
    fi
    case $kind in
        own) say "shared=$(encode "$path"),$(encode "$place"),$1,$2$owner" ;;
        unstable) say "shared=$(encode "$path"),$(encode "$place"),0,$2" ;;
        disk) say "$(weigh "$path")=$(encode "$path"),$(encode "$NODE"),$1,$2$owner" ;;
        *) say "$(weigh "$path")=$(encode "$path"),$(encode "$NODE"),0,$2" ;; # clones of one image have the same inodes
    esac
} 2>/dev/null

# Of the mount that holds the real path $1, as _cmha/cloudera/host_files.py judges it: own, if it is the directory's
# or a file server's; unstable, if its inodes differ between hosts; or else system or disk. Then where that path is.
# Then by-host, if it is on a disk's own file system that this host mounts by itself, also behind a bind mount.
find_mount() {
    real=$1 awk '
        BEGIN {
            while ((getline <"/etc/fstab") > 0) {
                sub(/\/+$/, "", $2)
                is_automatic = $4 !~ /(^|,)noauto(,|$)/ || $4 ~ /x-systemd\.automount/
                if ($1 !~ /^#/ && is_automatic && $4 !~ /(^|,)r?bind(,|$)/) in_fstab[$2]
            }
        }
        {
            point = $5
            gsub(/\\040/, " ", point)
            for (dash = 7; dash < NF && $dash != "-"; dash++);
            tree = $3 ($4 == "/" ? "" : $4) "/" # the device, and the part of it that is mounted
            if (($5 == "/" || $5 in in_fstab) && $(dash + 1) ~ /^(ext[234]|xfs|btrfs|zfs)$/) of_host[tree]
            holds = point == "/" || index(ENVIRON["real"] "/", point "/") == 1
            if (!holds || $(dash + 1) == "autofs" || length(point) < length(top)) next
            top = point; top_tree = tree; type = $(dash + 1); source = $(dash + 2) ($4 == "/" ? "" : $4)
        }
        END {
            is_remote = top != "/" && type ~ /^(fuse\.)?(nfs4?|efs|cifs|smb3|ceph|gfs2|ocfs2|gpfs|lustre|glusterfs|beegfs|sshfs|virtiofs)$/
            if (top == ENVIRON["real"] || is_remote) kind = type ~ /cifs|smb|sshfs|virtiofs/ ? "unstable" : "own"
            else kind = top ~ /^\/(etc|home|opt|usr|usr\/local|var|var\/lib)?$/ ? "system" : "disk"
            below = substr(ENVIRON["real"], length(top) + 1)
            gsub(/ /, "\\040", below)
            for (tree in of_host) if (index(top_tree, tree) == 1) mounted = "by-host"
            print kind, source below, mounted
        }
    ' /proc/self/mountinfo
}

# Whether a local directory has data, as in _cmha/cloudera/stores.py. Each host may have a copy of the agent's own.
weigh() {
    local file
    case $1 in /etc/cloudera-scm-agent | /var/lib/cloudera-scm-agent) echo empty && return ;; esac
    file=$(timeout -s KILL 2 find "$1/" -xdev -name '.*' -prune -o -type f -size +0 -print -quit)
    case $?-$file in
        *-?*) echo local ;;
        0-) echo empty ;;
        *) if [ -d "$1" ] && is_recorded_with_data "$1"; then echo local; else echo empty; fi ;;
    esac
}

is_recorded_with_data() {
    pick_words 'local=|store=|shared=.*,local,' | grep -qF "=$(encode "$1"),"
}

# Status names the directories that it has found safe: a look may have systemd mount a disk that the peer has.
may_look_into() {
    [ "$only" = all ] || say "$only" | grep -qxF "$1"
}

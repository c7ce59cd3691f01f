"""What the work and the damages of a story are on booted hosts."""

from live_faults import Fault
from played.walk.ground import SERVICES, Damage

OLD, NEW = "7.4.4", "7.13.1"
_PROPERTIES = "/etc/cloudera-scm-server/db.properties"
_CONFIG = "/etc/cloudera-scm-agent/config.ini"
_AS_POSTGRES = "cd /; runuser -u postgres --"

# --- on the master. Its second cluster of PostgreSQL, "old", is where the database moves to. ---

BACK_UP = f"{_AS_POSTGRES} pg_dump --cluster 15/main scm >/root/backup.sql"
_EMPTY = "psql -q --cluster 15/{} -c 'DROP TABLE IF EXISTS cm_version, hosts' scm"
_LOAD = "psql -q --cluster 15/{} -v ON_ERROR_STOP=1 scm </root/backup.sql"
BEGIN_RESTORE = f"{_AS_POSTGRES} {_EMPTY.format('main')}"
END_RESTORE = f"{_AS_POSTGRES} {_LOAD.format('main')}"
MOVE_DATABASE = f"""if systemctl -q is-active postgresql@15-main; then
    {BACK_UP}
    {_AS_POSTGRES} {_EMPTY.format("old")}
    {_AS_POSTGRES} {_LOAD.format("old")}
    systemctl stop postgresql@15-main
fi"""
# In the middle of a restore there is no table
UPGRADE_SCHEMA = f"""{_AS_POSTGRES} psql -q --cluster 15/main -v ON_ERROR_STOP=1 scm <<'END'
DO $$ BEGIN UPDATE cm_version SET version = '{NEW}'; EXCEPTION WHEN undefined_table THEN END $$
END"""

# --- on a host of a pair ---

NAME_NEW_DATABASE = f"sed -i 's/host=db.example.com/host=192.0.2.3/' {_PROPERTIES}*"
# An empty package of the service $1 and the version $2
INSTALL = """
tree=$(mktemp -d)
mkdir -m 755 "$tree/DEBIAN"
printf '%s\\n' "Package: cloudera-manager-${1##*-}" "Version: $2" 'Architecture: all' 'Maintainer: lab' \\
    'Description: stand-in' >"$tree/DEBIAN/control"
dpkg-deb --build "$tree" /root/next.deb
dpkg --install /root/next.deb
systemctl enable "$1"
"""
# One line of words on the service $1: runs, member, paused, at-work; then a digest of what commands change
LOOK = """
case $(systemctl is-active "$1") in active | activating | deactivating) printf 'runs ' ;; esac
if cib=$(timeout 5 cibadmin --query 2>/dev/null) && pidof -q corosync; then
    printf 'member '
    state=$(timeout 5 crm_mon -1 --inactive | grep -v 'Last [uc]')
    ! echo "$state" | grep -Eq 'Starting|Stopping|DC: NONE|: pending|pending: client' || printf 'at-work '
else
    cib=$(cat /var/lib/pacemaker/cib/cib.xml)
fi
! echo "$cib" | grep -q 'name="cmha-pause"' || printf 'paused '
{
    echo "$cib" | grep -E 'name="cmha-pause"|"cli-|name="standby"'
    echo "$state" | grep -Eo '(Node|Online|OFFLINE).*|(Started|FAILED|Stopped).*|on [a-z]+[12] returned'
    systemctl is-enabled "$1"
    ls /run/reboot-required 2>&1; grep -c cmha-stopped /var/lib/pacemaker/cib/cib.xml || :
    dpkg-query --show harmless 2>&1
} | cksum | tr ' ' -
"""


def _reset(path, content):
    """As dpkg does, with the file from before beside it."""
    keep = f"[ -e {path}.dpkg-old ] || cp -a {path} {path}.dpkg-old"
    return Fault(f"{keep}; printf '{content}' >{path}", f"mv {path}.dpkg-old {path}")


def _missing(path):
    return Fault(f"[ ! -e {path} ] || mv {path} /root/missing", f"mv /root/missing {path}")


def _setting(pair, *lines):
    """Each on its own line and without a comment, as both a shell and systemd read it."""
    file = f"/etc/default/{SERVICES[pair]}"
    make = "; ".join(f"echo '{line}' >>{file}" for line in lines)
    return Fault(make, "; ".join(f"sed -i '/^{line}$/d' {file}" for line in lines))


# By damage and pair
DAMAGES = {
    (Damage.START_FAILS, "cms"): _setting("cms", "DIES_AFTER=3", "START_DELAY=9999"),
    (Damage.START_FAILS, "mgmt"): _setting("mgmt", "FAIL_START=yes"),
    (Damage.RESET, "cms"): _reset(_PROPERTIES, "com.cloudera.cmf.db.setupType=INIT\\n"),
    (Damage.RESET, "mgmt"): _reset(
        _CONFIG, "[General]\\nserver_host=localhost\\nserver_port=7182\\n"
    ),
    (Damage.NO_FILE, "cms"): _missing("/usr/share/java/postgresql-connector-java.jar"),
    (Damage.NO_FILE, "mgmt"): _missing("/opt/tls/host.key"),
}

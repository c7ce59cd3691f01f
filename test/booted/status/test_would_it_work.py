"""What status says of a standby, and whether Cloudera Manager then works there.

In each round both pairs get a change, and status is asked. Then the active MGMT host crashes, and after it
the active CMS host: the roles need the server, so neither change hides the other. A client looks through HAProxy.
CMHA_CHANGES=all tries all changes (make survival), else a few.
"""
# ruff: noqa: E501 (a change is one line)

import os
import shlex
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor

import live_faults
import pytest
import whole_site
from day_two import active_node, peer

pytestmark = pytest.mark.lab(begins="converged", cloudera="7")

# What is typed; the code by which status says that the service won't come back, or None where it does; where it
# is typed, if not on the standby; "warning" where status only says that it may fail. $1 is the standby.
Change = namedtuple("Change", "typed code on severity", defaults=(None, "standby", "error"))

PROPERTIES, DEFAULTS = "/etc/cloudera-scm-server/db.properties", "/etc/default/cloudera-scm-server"
DRIVER, JAVA = "/usr/share/java/postgresql-connector-java.jar", "/usr/java/default/bin/java"
CONFIG, AGENT_STATE = "/etc/cloudera-scm-agent/config.ini", "/var/lib/cloudera-scm-agent"
STATE, MONITOR = "/var/lib/cloudera-scm-server", "/var/lib/cloudera-host-monitor"
TLS, OLD = "/mnt/cm-shared/tls", "/mnt/cm-shared/old-exports"
FIREWALL = "iptables -A OUTPUT -p tcp -m multiport --dports 5432,7182 -j DROP"
PSQL = "runuser -u postgres -- psql --cluster 15/main -c"


def database(**settings):
    return "; ".join(f"sed -i 's/db.{k}=.*/db.{k}={v}/' {PROPERTIES}" for k, v in settings.items())


def agent(**settings):
    return "; ".join(f"sed -i 's/^{k}=.*/{k}={v}/' {CONFIG}" for k, v in settings.items())


def resolve(name, address):
    return f"sed -i '1i {address} {name}' /etc/hosts; sed -i '2,$s/ {name}/ unused/' /etc/hosts"


def certificate(name):
    return f"cp {TLS}/{name}.pem /opt/tls/host.pem; cp {TLS}/{name}.key /opt/tls/host.key"


def hang(path):
    return live_faults.hanging(path).make


def undone_by(command):
    return f"echo {shlex.quote(command)} >>/root/undo"


def stranger(script, port):
    """Another program, until it has that port."""
    return (
        f"printf %s {shlex.quote(script)} >/root/{port}.py; systemd-run -u stranger-{port} python3 /root/{port}.py;"
        f" timeout 60 sh -c 'until ss -lntu | grep -q \":{port} \"; do sleep 0.2; done'"
    )


def listen(port, address=""):
    """It takes connections, and says nothing."""
    script = f"import signal, socket; held = socket.create_server({address, port}); signal.pause()"
    return stranger(script, port)


def drop(ports):
    rule = f"INPUT ! -i lo -p tcp -m multiport --dports {ports} -j DROP"
    return f"iptables -I {rule}; {undone_by(f'iptables -D {rule}')}"


def drop_in(unit, setting):
    directory = f"/etc/systemd/system/cloudera-scm-{unit}.service.d"
    return (
        f"mkdir -p {directory}; printf '[Service]\\n{setting}\\n' >{directory}/site.conf; systemctl daemon-reload;"
        f" {undone_by(f'rm {directory}/site.conf; systemctl daemon-reload')}"
    )


def move_away(path):
    return f"mv {path} {path}.away; {undone_by(f'mv -T {path}.away {path}')}"


SLOW_LOOKUP = (
    f"{stranger((whole_site.SCRIPTS / 'name_servers.py').read_text(), 53)}; touch /etc/resolv.conf; {move_away('/etc/resolv.conf')};"
    " printf 'nameserver 127.0.0.%s\\n' 2 3 >/etc/resolv.conf; sed -i 's/ cms.example.com//' /etc/hosts"
)
JAVA_IN_OPT = (
    "mkdir -p /opt/zulu; cp -a /usr/java/default/. /opt/zulu; echo JAVA_HOME=/opt/zulu >/etc/java.sh;"
    f' echo . /etc/java.sh >>{DEFAULTS}; if [ "$(hostname)" = "$1" ]; then rm {JAVA};'
    " else crm_resource --restart --resource cloudera-scm-server; fi"
)

# fmt: off
OF_CMS = {
    "harmless: an older patch, another heap, comments": Change(f"dpkg -i /root/7.4.2.deb; sed -i s/Xmx2G/Xmx4G/ {DEFAULTS}; sed -i -e 's/=/ = /' -e '1i # copied' {PROPERTIES}"),
    "pg_hba.conf rejects it": Change(f"sed -i \"1i host all all $(getent hosts $1 | cut -d' ' -f1)/32 reject\" /etc/postgresql/15/main/pg_hba.conf; {PSQL} 'SELECT pg_reload_conf()'", "database-refuses", "master"),
    "not mounted, and its export is gone": Change(f"umount {STATE}; sed -i s,/exports/,/gone/, /etc/fstab", "directory-not-mounted"),
    "the database's name leads to an old copy": Change(resolve("db.example.com", "192.0.2.3"), "database-mismatch"),
    "harmless: another user of the database, by its address": Change(database(user="twin", password="other", host="192.0.2.2:5432")),
    "a user without rights": Change(database(user="reader"), "database-refuses"),
    "half a driver": Change(f"truncate -s 100 {DRIVER}", "jdbc-driver-missing"),
    "the directory of db.properties is root's": Change("chmod 700 /etc/cloudera-scm-server", "file-unusable"),
    "the shared directory is root's": Change(f"chown root: {STATE}", "directory-unusable"),
    "a heap that Java refuses": Change(f"sed -i s/Xmx2G/Xmx2GB/ {DEFAULTS}", "java-refuses"),
    "another password": Change(database(password="hunter3"), "database-refuses"),
    "harmless: the driver elsewhere, a password script": Change(f"mv {DRIVER} /usr/share/java/pg.jar; echo export CMF_JDBC_DRIVER_JAR=/usr/share/java/pg.jar >>{DEFAULTS}; echo 'com.cloudera.cmf.db.password_script=/bin/echo hunter2' >>{PROPERTIES}; {database(password='')}"),
    "a database host that doesn't resolve": Change(database(host="old-db.invalid"), "database-unreachable"),
    "an older release": Change("dpkg -i /root/7.1.4.deb", "cloudera-version-mismatch"),
    "a Java for root only": Change(f"rm {JAVA}; install -m 700 /usr/bin/python3 {JAVA}", "java-missing"),
    "the database has a new password": Change(f"{PSQL} \"ALTER USER scm PASSWORD 'new'\"", "database-refuses", "master"),
    "no keystore": Change(f"rm {AGENT_STATE}/agent-cert/cm-auto-host_keystore.jks", "file-unusable"),
    "no /etc/default": Change(f"rm {DEFAULTS}", "file-unusable"),
    "another export": Change(f"umount {STATE}; mount --bind {OLD}/cloudera-scm-server {STATE}", "mount-source-mismatch"),
    "no driver": Change(f"rm {DRIVER}", "jdbc-driver-missing"),
    "a firewall before the database": Change(FIREWALL, "database-unreachable"),
    "harmless: Java by a sourced file, a stray one on the active host": Change(JAVA_IN_OPT, on="both"),
    "a drop-in names a missing file": Change(drop_in("server", "EnvironmentFile=/etc/cm.env"), "unit-cannot-start"),
    "its firewall drops the ports": Change(drop("7180,7182"), "port-filtered", severity="warning"),
    "a database that says nothing": Change(f"{listen(5432, '127.0.0.1')}; {resolve('db.example.com', '127.0.0.1')}", "database-refuses"),
    "another program has the agents' port": Change(listen(7182), "port-taken"),
    "the directory of the unit's output is gone": Change(drop_in("server", "StandardOutput=append:/var/log/cm/out"), "unit-cannot-start"),
}
OF_MGMT = {
    "harmless: a certificate that ends soon, no cm_guid yet": Change(f"{certificate('expiring')}; rm {AGENT_STATE}/cm_guid"),
    "another uuid": Change(f"printf other >{AGENT_STATE}/uuid", "agent-identity-mismatch"),
    "a certificate of another authority": Change(certificate("foreign"), "server-refuses"),
    "a mount hangs": Change(hang(MONITOR), "mount-hangs"),
    "harmless: the server by its address, its own name, an older patch": Change(f"{agent(server_host='192.0.2.2', listening_hostname='localname')}; echo $(hostname -i) localname >>/etc/hosts; dpkg -i /root/7.4.2.deb"),
    "its name is the balancer's": Change(resolve("mgmt.example.com", "192.0.2.2"), "listening-address-foreign"),
    "config.ini without its first line": Change(f"sed -i 1d {CONFIG}", "file-unusable"),
    "the port of the login page": Change(agent(server_port=7180), "settings-mismatch"),
    "a key of another certificate": Change(f"cp {TLS}/expiring.key /opt/tls/host.key", "server-refuses"),
    "another uid": Change("usermod -u 1497 cloudera-scm", "user-mismatch"),
    "its name is loopback": Change(resolve("mgmt.example.com", "127.0.1.1"), "listening-address-foreign"),
    "harmless: another gid, a line's end after the uuid": Change(f"groupmod -g 1497 cloudera-scm; echo >>{AGENT_STATE}/uuid"),
    "not mounted, nor in fstab": Change(f"umount {MONITOR}; sed -i /host-monitor/d /etc/fstab", "directory-not-mounted"),
    "mounted read-only": Change(f"mount -o remount,bind,ro {MONITOR}", "directory-unusable"),
    "no Java": Change(f"rm {JAVA}", "java-missing"),
    "an expired certificate": Change(certificate("expired"), "certificate-expires"),
    "the cm_guid of another server": Change(f"printf guid-old >{AGENT_STATE}/cm_guid", "agent-identity-mismatch"),
    "the package's server_host": Change(agent(server_host="localhost"), "server-unreachable"),
    "no TLS": Change(agent(use_tls=0), "settings-mismatch"),
    "no uuid": Change(f"rm {AGENT_STATE}/uuid", "agent-identity-mismatch"),
    "a firewall before the server": Change(FIREWALL, "server-unreachable"),
    "another program has a role's port": Change(listen(9995), "port-taken"),
    "harmless: the first name server is silent": Change(SLOW_LOOKUP),
    "harmless: lib_dir, and an old uuid beside it": Change(f"cp -aT {AGENT_STATE} /srv/agent; printf old >{AGENT_STATE}/uuid; sed -i '1a lib_dir=/srv/agent' {CONFIG}"),
    "its firewall drops a role's port": Change(drop("9995"), "port-filtered", severity="warning"),
    "harmless: its port at another address, an optional file": Change(f"{listen(9000, '127.0.0.9')}; {drop_in('agent', 'EnvironmentFile=-/etc/cm.env')}"),
    "its log directory is gone": Change(move_away("/var/log/cloudera-scm-agent"), "file-unusable", severity="warning"),
}
# fmt: on
ROUNDS = list(zip(OF_CMS, OF_MGMT, strict=True))
FEW = ROUNDS[:3]


@pytest.fixture(scope="module")
def site(lab):
    whole_site.build(lab)
    return lab


def status_after(site, changes):
    """By pair, the active host and the report."""
    whole_site.wait_until_whole(site)
    active = {pair: active_node(site, pair) for pair in changes}
    for pair, change in changes.items():
        standby = peer(active[pair])
        hosts = {"standby": [standby], "both": [standby, active[pair]], "master": ["master"]}
        for host in hosts[change.on]:
            site.on(host, "sh", "-ec", change.typed, "sh", standby)
        if change.on == "both":
            whole_site.wait_until_whole(site)
            active[pair] = active_node(site, pair)
    return active, site.runner("cmha.status")[1]["sites"]["lab"]


def assert_foreseen(change, report, standby):
    is_poor = change.code and change.severity == "error"
    assert report["health"] == ("poor" if is_poor else "good"), report["problems"]
    if change.code:
        found = report["fitness"][standby]["findings"]
        assert (change.code, change.severity) in [
            (each["code"], each["severity"]) for each in found
        ]


@pytest.mark.parametrize(
    ("of_cms", "of_mgmt"), ROUNDS if os.environ.get("CMHA_CHANGES") == "all" else FEW
)
def test_status_says_whether_it_comes_back(site, of_cms, of_mgmt):
    changes = {"mgmt": OF_MGMT[of_mgmt], "cms": OF_CMS[of_cms]}
    active, reports = status_after(site, changes)

    came_back, troubles, repairs = {}, {}, []
    with ThreadPoolExecutor() as pool:
        for pair in changes:
            try:
                came_back[pair] = whole_site.comes_back(site, pair, active[pair])
                troubles[pair] = whole_site.read_troubles(site, peer(active[pair]))
                if not came_back[pair]:  # as a person would look before the repair
                    site.runner("cmha.status", f"pair={pair}")
            finally:
                repairs.append(pool.submit(whole_site.repair, site, pair, active[pair]))
    for each in repairs:
        each.result()

    told = {pair: (reports[pair]["problems"], troubles[pair]) for pair in changes}
    print(told)
    assert came_back == {pair: not change.code for pair, change in changes.items()}, told
    for pair, change in changes.items():
        assert_foreseen(change, reports[pair], peer(active[pair]))


def test_the_claim_is_in_the_database(site):
    whole_site.wait_until_whole(site)
    claim = site.on("master", "sh", "-c", f"{PSQL} 'SELECT claim FROM cm_version' -At scm")
    assert claim.startswith(f"{active_node(site)}/192.0.2.")

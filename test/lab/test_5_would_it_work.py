"""What status says of a standby, and whether Cloudera Manager then works there.

In each round both pairs get a change, and status is asked. Then the active MGMT host crashes, and after it
the active CMS host: the roles need the server, so neither change hides the other. A client looks through HAProxy.
CMHA_CHANGES=all tries all changes (make survival), else a few.
"""
# ruff: noqa: E501 (a change is one line)

import os
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor

import pytest
import whole_site
from day_two import active_node, peer

pytestmark = pytest.mark.lab(begins="converged", cloudera="7")

# What is typed; the code by which status says that the service won't come back, or None where it does; where it
# is typed, if not on the standby. $1 is the standby.
Change = namedtuple("Change", "typed code on", defaults=(None, "standby"))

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
    """A FUSE mount whose daemon never answers."""
    options = "fd=3,rootmode=40000,user_id=0,group_id=0,allow_other"
    daemon = f"exec 3<>/dev/fuse; mount -i -t fuse -o {options} silent {path}; exec sleep infinity"
    return (
        f"[ -e /dev/fuse ] || mknod /dev/fuse c 10 229; systemd-run -u silent-mount sh -ec '{daemon}';"
        " timeout 30 sh -c 'until grep -q \"fuse silent\" /proc/self/mountinfo; do sleep 0.2; done'"
    )


# fmt: off
OF_CMS = {
    "harmless: an older patch, another heap, comments": Change(f"dpkg -i /root/7.4.2.deb; sed -i s/Xmx2G/Xmx4G/ {DEFAULTS}; sed -i -e 's/=/ = /' -e '1i # copied' {PROPERTIES}"),
    "pg_hba.conf rejects it": Change(f"sed -i \"1i host all all $(getent hosts $1 | cut -d' ' -f1)/32 reject\" /etc/postgresql/15/main/pg_hba.conf; {PSQL} 'SELECT pg_reload_conf()'", "database-refuses", "master"),
    "not mounted": Change(f"umount {STATE}", "directory-not-mounted"),
    "the database's name leads to an old copy": Change(resolve("db.example.com", "192.0.2.3"), "database-mismatch"),
    "harmless: another user of the database, by its address": Change(database(user="twin", password="other", host="192.0.2.2:5432")),
    "a user without rights": Change(database(user="reader"), "database-refuses"),
    "half a driver": Change(f"truncate -s 100 {DRIVER}", "jdbc-driver-missing"),
    "the directory of db.properties is root's": Change("chmod 700 /etc/cloudera-scm-server", "file-unusable"),
    "the shared directory is root's": Change(f"chown root: {STATE}", "directory-unusable"),
    "a heap that Java refuses": Change(f"sed -i s/Xmx2G/Xmx2GB/ {DEFAULTS}", "file-unusable"),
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
}
OF_MGMT = {
    "harmless: a certificate that ends soon, no cm_guid yet": Change(f"{certificate('expiring')}; rm {AGENT_STATE}/cm_guid"),
    "another uuid": Change(f"printf other >{AGENT_STATE}/uuid", "agent-identity-mismatch"),
    "a certificate of another authority": Change(certificate("foreign"), "server-refuses"),
    "a mount hangs": Change(hang(MONITOR), "mount-hangs"),
    "harmless: the server by its address, its own name, an older release": Change(f"{agent(server_host='192.0.2.2', listening_hostname='localname')}; echo $(hostname -i) localname >>/etc/hosts; dpkg -i /root/7.1.4.deb"),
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
}
# fmt: on
ROUNDS = list(zip(OF_CMS, OF_MGMT, strict=True))
FEW = ROUNDS[:3]


@pytest.fixture(scope="module")
def site(lab):
    whole_site.build(lab)
    return lab


@pytest.mark.parametrize(
    ("of_cms", "of_mgmt"), ROUNDS if os.environ.get("CMHA_CHANGES") == "all" else FEW
)
def test_status_says_whether_it_comes_back(site, of_cms, of_mgmt):
    changes = {"mgmt": OF_MGMT[of_mgmt], "cms": OF_CMS[of_cms]}
    whole_site.wait_until_whole(site)
    active = {pair: active_node(site, pair) for pair in changes}
    for pair, change in changes.items():
        standby = peer(active[pair])
        host = standby if change.on == "standby" else change.on
        site.on(host, "sh", "-ec", change.typed, "sh", standby)
    reports = site.runner("cmha.status")[1]["sites"]["lab"]

    came_back, troubles, repairs = {}, {}, []
    with ThreadPoolExecutor() as pool:
        for pair in changes:
            try:
                came_back[pair] = whole_site.comes_back(site, pair, active[pair])
                troubles[pair] = whole_site.read_troubles(site, peer(active[pair]))
            finally:
                repairs.append(pool.submit(whole_site.repair, site, pair, active[pair]))
    for each in repairs:
        each.result()

    told = {pair: (reports[pair]["problems"], troubles[pair]) for pair in changes}
    print(told)
    assert came_back == {pair: not change.code for pair, change in changes.items()}, told
    for pair, change in changes.items():
        report = reports[pair]
        assert report["health"] == ("good" if came_back[pair] else "poor"), told
        if change.code:
            found = report["fitness"][peer(active[pair])]["findings"]
            assert change.code in [each["code"] for each in found if each["severity"] == "error"]


def test_the_claim_is_in_the_database(site):
    whole_site.wait_until_whole(site)
    claim = site.on("master", "sh", "-c", f"{PSQL} 'SELECT claim FROM cm_version' -At scm")
    assert claim.startswith(f"{active_node(site)}/192.0.2.")

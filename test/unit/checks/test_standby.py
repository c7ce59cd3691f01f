"""From the files and sockets of two hosts to the pair's report: would the service work on the standby?"""
# ruff: noqa: E501, F811 (a case is one line; the fixture is imported)

import contextlib
import json
import os
import socket
import threading

import pytest
import shapes
from cloudera_host import (
    AGENT_STATE,
    CA,
    CONFIG,
    DEFAULTS,
    DRIVER,
    MONITOR,
    PROPERTIES,
    SERVER_STATE,
    certificate,
    world,  # noqa: F401 (a fixture)
)

from _cmha.checks import standby
from _cmha.cloudera import fitness
from _cmha.util import tcp

CHAIN = f"{AGENT_STATE}/agent-cert/cm-auto-host_cert_chain.pem"
AUTHORITIES = f"{AGENT_STATE}/agent-cert/cm-auto-global_cacerts.pem"
KEYSTORE = f"{AGENT_STATE}/agent-cert/cm-auto-host_keystore.jks"
UUID, GUID = f"{AGENT_STATE}/uuid", f"{AGENT_STATE}/cm_guid"
DPKG, FSTAB, HOSTS = "/var/lib/dpkg/status", "/etc/fstab", "/etc/hosts"
MOUNTS, PASSWD, JAVA = "/proc/self/mountinfo", "/etc/passwd", "/usr/java/jdk/bin/java"
OWN_CERTIFICATE, OWN_KEY = "/opt/tls/host.pem", "/opt/tls/host.key"
SCRIPT = "com.cloudera.cmf.db.password_script=/opt/password --quiet\n"
URL = "com.cloudera.cmf.orm.hibernate.connection.url=jdbc:mysql://db:{port}/scm?serverSslCert=/opt/ca\n"
SEVERAL = "com.cloudera.cmf.orm.hibernate.connection.url=jdbc:mysql://old:{port},db:{port}/scm\n"
SOURCED = "[ -r /etc/java.sh ] && . /etc/java.sh\n"
LIB_DIR = (CONFIG, "[Security]", "lib_dir=/srv/agent/\n[Security]")
LOGS, CSD = "/var/log/cloudera-scm-server", "/opt/cloudera/csd/KAFKA-1.jar"
EXEC = "ExecStartPre={ path=/opt/pre ; argv[]=/opt/pre ; ignore_errors=%s ; pid=0 }\n"
ANY, JUST_NOW = "0.0.0.0", 10**10


def on(method, *arguments, **options):
    """A change of the standby."""
    return lambda _, host: getattr(host, method)(*arguments, **options)


def both(method, *arguments, **options):
    return lambda *hosts: [getattr(host, method)(*arguments, **options) for host in hosts]


def on_active(method, *arguments, **options):
    return lambda host, _: getattr(host, method)(*arguments, **options)


# fmt: off
# By name: the role, the changes, the code, and words that the line has
CERTAIN = {
    "older release": ("server", [on("edit", DPKG, "7.4.4", "7.1.4")], "cloudera-version-mismatch", "7.1.4", "7.4.4"),
    "newer release": ("server", [on("edit", DPKG, "7.4.4", "7.13.1")], "cloudera-version-mismatch", "would upgrade the database"),
    "newer hotfix": ("server", [on("edit", DPKG, "7.4.4", "7.4.4.1400")], "cloudera-version-mismatch"),
    "newer build": ("server", [on("edit", DPKG, "15850731", "24429768")], "cloudera-version-mismatch"),
    "no java": ("server", [on_active("serve"), on("remove", JAVA)], "java-missing", "no Java"),
    "no java for roles": ("agent", [on_active("serve"), on("remove", JAVA)], "java-missing"),
    "no user": ("server", [on("write", PASSWD, "")], "user-mismatch", "has no user"),
    "other uid": ("server", [on("write", PASSWD, "61234:61234")], "user-mismatch", "uid 61234"),
    "other uid of roles": ("agent", [on("write", PASSWD, "61234:61234")], "user-mismatch"),
    "not mounted": ("server", [on("unmount", SERVER_STATE)], "directory-not-mounted", f"on b: mount {SERVER_STATE}"),
    "a role's not mounted": ("agent", [on("unmount", MONITOR)], "directory-not-mounted", MONITOR),
    "not in fstab either": ("server", [on("show", "3"), on("unmount", SERVER_STATE), on("write", FSTAB, "")], "directory-not-mounted", "nas:/"),
    "only an automount's place": ("server", [on("edit", MOUNTS, "nfs4", "autofs")], "directory-not-mounted"),
    "other export": ("server", [on("show", "3"), on("edit", MOUNTS, "nas:/", "nas:/old/")], "mount-source-mismatch", "nas:/old/var", "nas:/var"),
    "other file server": ("agent", [on("show", "3"), on("edit", MOUNTS, "nas:", "nas2:"), on("edit", MOUNTS, ".2.5", ".2.6")], "mount-source-mismatch"),
    "mount hangs": ("server", [on("hang", SERVER_STATE)], "mount-hangs", "no answer"),
    "stale mount": ("agent", [on("volume", MONITOR, stale=True)], "mount-hangs", "stale"),
    "read-only": ("server", [on("volume", SERVER_STATE, f_flag=os.ST_RDONLY)], "directory-unusable", "read-only"),
    "not writable": ("agent", [on("chmod", MONITOR, 0o555)], "directory-unusable", "can't write"),
    "no directory": ("server", [both("unmount", SERVER_STATE), both("write", FSTAB, ""), on("remove", SERVER_STATE)], "directory-unusable"),
    "full": ("server", [on("volume", SERVER_STATE, f_bavail=0)], "directory-full"),
    "no inodes": ("agent", [on("volume", MONITOR, f_favail=0)], "directory-full"),
    "no db.properties": ("server", [on("remove", PROPERTIES)], "file-unusable", PROPERTIES),
    "unreadable db.properties": ("server", [on("chmod", PROPERTIES, 0o200)], "file-unusable", "can't be read"),
    "db.properties without a host": ("server", [on("write", PROPERTIES, "com.cloudera.cmf.db.type=mysql\n")], "database-mismatch", "names no database"),
    "db.properties of the package": ("server", [on("write", PROPERTIES, "com.cloudera.cmf.db.setupType=INIT\n")], "database-mismatch", "package's default"),
    "no server of several answers": ("server", [both("add", PROPERTIES, SEVERAL), on("write", HOSTS, "")], "database-unreachable"),
    "database doesn't resolve": ("server", [on("edit", PROPERTIES, "=db:", "=old:")], "database-unreachable", "old:", "can connect to db:"),
    "database refuses": ("server", [on("edit", HOSTS, "127.0.0.1 db", "127.0.0.9 db")], "database-unreachable", "refused"),
    "no driver": ("server", [on("remove", DRIVER)], "jdbc-driver-missing", DRIVER),
    "empty driver": ("server", [on("write", DRIVER, "")], "jdbc-driver-missing", "is empty"),
    "no password script": ("server", [both("add", PROPERTIES, SCRIPT), on_active("write", "/opt/password", "x", 0o755)], "file-unusable", "/opt/password"),
    "script not executable": ("server", [both("add", PROPERTIES, SCRIPT), both("write", "/opt/password", "x"), on_active("chmod", "/opt/password", 0o755)], "file-unusable", "executable"),
    "no file of the URL": ("server", [both("add", PROPERTIES, URL), on_active("write", "/opt/ca", "x")], "file-unusable", "/opt/ca"),
    "no keystore": ("server", [on_active("write", KEYSTORE, "x")], "file-unusable", KEYSTORE),
    "no key": ("agent", [on("remove", OWN_KEY)], "file-unusable", OWN_KEY),
    "key that only it names": ("agent", [on("edit", CONFIG, OWN_KEY, "/opt/old.key")], "file-unusable", "/opt/old.key"),
    "other authority": ("agent", [on("write", CA, certificate("other"))], "certificate-mismatch"),
    "no config.ini": ("agent", [on("remove", CONFIG)], "file-unusable", CONFIG),
    "other uuid": ("agent", [on("write", UUID, "b-2")], "agent-identity-mismatch", "b-2", "a-1"),
    "no uuid": ("agent", [on("remove", UUID)], "agent-identity-mismatch", "missing"),
    "other cm_guid": ("agent", [on("write", GUID, "old")], "agent-identity-mismatch"),
    "server doesn't answer": ("agent", [on("edit", HOSTS, "127.0.0.1 cms", "127.0.0.9 cms")], "server-unreachable"),
    "name of the balancer": ("agent", [on("edit", HOSTS, "127.0.0.1 mgmt", "192.0.2.99 mgmt")], "listening-address-foreign", "192.0.2.99"),
    "name doesn't resolve": ("agent", [on("edit", HOSTS, " mgmt", " typo")], "listening-address-foreign", "resolve"),
    "local on the active host": ("server", [on("show", "3"), on_active("unmount", SERVER_STATE), on_active("write", FSTAB, "")], "mount-source-mismatch"),
    "java for others": ("server", [on_active("serve"), on("chmod", JAVA, 0o655)], "java-missing"),
    "closed directory above a file": ("server", [on("chmod", "/usr/share/java", 0o655)], "jdbc-driver-missing"),
    "damaged driver": ("server", [on("write", DRIVER, "<html>404")], "jdbc-driver-missing", "damaged"),
    "driver of another database": ("server", [on("write_jar", DRIVER, "org/postgresql/Driver.class")], "jdbc-driver-missing", DRIVER),
    "no type of database": ("server", [on("edit", PROPERTIES, "db.type", "db.typ")], "database-mismatch", "no database type"),
    "no defaults": ("server", [on("remove", DEFAULTS)], "file-unusable", DEFAULTS),
    "open quote": ("server", [on("edit", DEFAULTS, '2G"', "2G")], "file-unusable", "syntax error"),
    "damaged config.ini": ("agent", [on("edit", CONFIG, "[General]", "")], "file-unusable", "syntax error"),
    "name is loopback": ("agent", [on_active("edit", CONFIG, "=mgmt", "=")], "listening-address-foreign", "loopback"),
    "the Java that both name": ("server", [both("add", DEFAULTS, "JAVA_HOME=/srv/j/\n"), on_active("serve", "/srv/j")], "java-missing", "/srv/j,"),
    "one name, two file systems": ("server", [on("show", "3")], "mount-source-mismatch", "hold different files"),
    "two identities in lib_dir": ("agent", [both("edit", *LIB_DIR), on_active("write", "/srv/agent/uuid", "a"), on("write", "/srv/agent/uuid", "b")], "agent-identity-mismatch", "share /srv/agent,"),
    "lib_dir isn't mounted": ("agent", [both("edit", *LIB_DIR), on("add", FSTAB, "nas:/a /srv/agent nfs rw 0 0\n")], "directory-not-mounted", "/srv/agent"),
    "port taken": ("server", [on_active("listen", "::", 7182, True), on("listen", ANY, 7182)], "port-taken", "7182"),
    "the status server's port taken": ("agent", [on_active("listen", ANY, 9000, True), on_active("be_status_server"), on("listen", ANY, 9000)], "port-taken", "9000"),
    "a role's port taken": ("agent", [on_active("listen", "::ffff:192.0.2.1", 12345, True), on("listen", ANY, 12345)], "port-taken", "12345"),
    "no EnvironmentFile": ("server", [on("set", unit="EnvironmentFiles=/etc/cm env (ignore_errors=no)\nEnvironmentFiles=/etc/hosts (ignore_errors=no)")], "unit-cannot-start", "/etc/cm env, which is missing"),
    "a command that can't run": ("agent", [on("set", unit=f"\nId=other.service\n{EXEC % 'no'}"), on("write", "/opt/pre", "x")], "unit-cannot-start", "other.service", "executable"),
    "no working directory": ("server", [on("set", unit="WorkingDirectory=/srv/cm")], "unit-cannot-start", "/srv/cm"),
    "no user of the unit": ("server", [on("set", unit="User=cm")], "unit-cannot-start", "user cm"),
    "no directory for its output": ("server", [on("set", unit="StandardOutput=append\nDropInPaths=/etc/a.conf"), on("write", "/etc/a.conf", f"StandardOutput=append:{LOGS}/out\n")], "unit-cannot-start", LOGS),
}

# The service runs with these, and wouldn't start again
ON_BOTH = {
    "neither reaches the database": ("server", [both("write", HOSTS, "")], "database-unreachable"),
    "nobody writes to the mount": ("server", [both("chmod", SERVER_STATE, 0o555)], "directory-unusable"),
    "name of the balancer": ("agent", [both("edit", HOSTS, "127.0.0.1 mgmt", "192.0.2.99 mgmt")], "listening-address-foreign"),
}

POSSIBLE = {
    "newer agent": ("agent", [on("edit", DPKG, "7.4.4", "7.6.1")], "cloudera-version-mismatch"),
    "older hotfix": ("server", [on_active("edit", DPKG, "7.4.4", "7.4.4.1400")], "cloudera-version-mismatch"),
    "older patch": ("server", [on("edit", DPKG, "7.4.4", "7.4.2")], "cloudera-version-mismatch"),
    "older agent": ("agent", [on("edit", DPKG, "7.4.4", "7.1.4")], "cloudera-version-mismatch"),
    "other java": ("server", [on("write", "/usr/java/jdk/release", 'JAVA_VERSION="1.8.0_232"')], "java-mismatch"),
    "other gid": ("server", [on("write", PASSWD, f"{os.getuid()}:61234")], "user-mismatch"),
    "little room": ("server", [on("volume", SERVER_STATE, f_bavail=1000)], "directory-full"),
    "expires soon": ("server", [both("write", CHAIN, certificate("host")), on("write", CHAIN, certificate("host", 20))], "certificate-expires"),
    "expired on both": ("agent", [both("write", OWN_CERTIFICATE, certificate("host", -1))], "certificate-expires"),
    "one authority less": ("agent", [on_active("add", CA, certificate("other"))], "certificate-mismatch"),
    "other database user": ("server", [on("edit", PROPERTIES, "user=scm", "user=scm2")], "database-login-mismatch"),
    "other heap": ("server", [on("edit", DEFAULTS, "2G", "4G")], "settings-mismatch"),
    "no truststore of an option": ("server", [both("edit", DEFAULTS, "2G", "2G -Djavax.net.ssl.trustStore=/opt/t"), on_active("write", "/opt/t", "x")], "file-unusable"),
    "other name of the server": ("agent", [on("edit", CONFIG, "=cms", "=db")], "settings-mismatch"),
    "wrong JAVA_HOME": ("server", [on("add", DEFAULTS, "export JAVA_HOME=/opt/old\n")], "java-missing", "/opt/old"),
    "other database": ("server", [on("edit", PROPERTIES, "name=scm", "name=test")], "database-mismatch", "test at", "scm at"),
    "other type": ("server", [both("remove", DRIVER), on("edit", PROPERTIES, "mysql", "oracle")], "database-mismatch", "oracle", "mysql"),
    "other password, by the key": ("server", [both("write", "/etc/corosync/authkey", "k" * 256), on("edit", PROPERTIES, "hunter2", "hunter3")], "database-login-mismatch"),
    "driver looked for elsewhere": ("server", [both("add", DEFAULTS, "CMF_JDBC_DRIVER_JAR=/opt/d.jar\n"), on_active("write_jar", "/opt/cloudera/cm/lib/mysql-8.jar", "com/mysql/Driver.class")], "jdbc-driver-missing", "/opt/d.jar"),
    "expired": ("agent", [on("write", OWN_CERTIFICATE, certificate("host", -1))], "certificate-expires", "expired on"),
    "no TLS": ("agent", [on("edit", CONFIG, "use_tls=1", "use_tls=0")], "settings-mismatch", "use_tls"),
    "other uid, open directory": ("server", [on("write", PASSWD, "61234:61234"), both("chmod", SERVER_STATE, 0o777)], "user-mismatch"),
    "other authority of Auto-TLS": ("server", [on_active("write", AUTHORITIES, certificate("authority")), on("write", AUTHORITIES, certificate("other"))], "certificate-mismatch"),
    "java 7": ("server", [on("write", "/usr/java/jdk/release", 'JAVA_VERSION="1.7.0_67"')], "java-mismatch", "7 on b"),
    "no database user": ("server", [on("edit", PROPERTIES, "db.user", "db.usr")], "database-login-mismatch", "unset on b"),
    "invalid heap": ("server", [on("edit", DEFAULTS, "2G", "2GB")], "file-unusable", "-Xmx2GB"),
    "no java agent": ("server", [both("edit", DEFAULTS, "2G", "2G -javaagent:/opt/jmx.jar=9010"), on_active("write", "/opt/jmx.jar", "x")], "file-unusable", "/opt/jmx.jar is missing"),
    "other port of the agent": ("agent", [on("edit", CONFIG, "[Security]", "listening_port=9001\n[Security]")], "settings-mismatch", "9001", "9000"),
    "no java, and none runs": ("server", [on("remove", JAVA)], "java-missing"),
    "only a Java that Cloudera doesn't look for": ("server", [on_active("serve", "/usr/java/jdk1.8.0_1"), on("write", "/usr/java/zulu8/bin/java", "x", 0o755)], "java-missing", "jdk1.8.0_1"),
    "a sourced file may name the driver": ("server", [on("add", DEFAULTS, SOURCED), on("remove", DRIVER)], "jdbc-driver-missing"),
    "Auto-TLS of release 6": ("server", [both("edit", DPKG, "7.4.4", "6.3.1"), on_active("write", KEYSTORE, "x")], "file-unusable"),
    "two names, and all has just changed": ("server", [on("edit", MOUNTS, "nas:/", "gfs2:/b/"), on("show", changed=JUST_NOW)], "mount-source-mismatch"),
    "an old clone of the file system": ("server", [on_active("show", store=900), on("show", store=5)], "mount-source-mismatch", "different files"),
    "two local disks of one name": ("server", [both("edit", MOUNTS, f"nfs4 nas:{SERVER_STATE}", "ext4 /dev/sdb1"), on("show", changed=5)], "mount-source-mismatch"),
    "inodes of each host's own": ("server", [both("edit", MOUNTS, "nfs4", "cifs"), on("edit", MOUNTS, "nas:/", "nas:/b/"), on("show", "3")], "mount-source-mismatch"),
    "a late lookup": ("server", [on("set", hangs=True, is_lookup_late=True)], "database-unreachable", "DNS lookup timed out"),
    "the port at one address, and the service takes all": ("server", [on_active("listen", ANY, 7180, True), on("listen", "192.0.2.9", 7180)], "port-taken"),
    "no log directory": ("server", [on_active("write", f"{LOGS}/log", "x")], "file-unusable", LOGS),
    "defaults for root alone": ("server", [on("chmod", DEFAULTS, 0o200)], "file-unusable", "can't be read"),
    "no driver for the roles": ("agent", [on_active("write", DRIVER, "x")], "file-unusable", DRIVER),
    "other descriptors": ("server", [on_active("write", CSD, "x")], "settings-mismatch", CSD),
    "reported_hostname": ("agent", [on("edit", CONFIG, "[Security]", "reported_hostname=b\n[Security]")], "settings-mismatch"),
}

HARMLESS = {
    "a server as it should be": ("server", []),
    "an agent as it should be": ("agent", []),
    "nothing of Cloudera's": ("server", [both("empty")]),
    "nothing of Cloudera's agent": ("agent", [both("empty")]),
    "other build": ("server", [on("edit", DPKG, "ubuntu2004", "ubuntu2204")]),
    "el9 beside el8": ("server", [on_active("edit", DPKG, "~ubuntu2004", ".el8"), on("edit", DPKG, "~ubuntu2004", ".el9")]),
    "hotfix 0": ("server", [on("edit", DPKG, "7.4.4", "7.4.4.0")]),
    "no package manager's": ("server", [on("remove", DPKG)]),
    "other update of java": ("server", [on("edit", "/usr/java/jdk/release", "11.0.2", "11.0.9")]),
    "no java on either": ("server", [both("remove", JAVA)]),
    "no driver on either": ("server", [both("remove", DRIVER)]),
    "bundled driver": ("server", [on("remove", DRIVER), on("write_jar", "/opt/cloudera/cm/lib/mysql-8.jar", "com/mysql/cj/jdbc/Driver.class")]),
    "driver of MariaDB": ("server", [on("write_jar", DRIVER, "org/mariadb/jdbc/Driver.class")]),
    "no uuid on either": ("agent", [both("remove", UUID)]),
    "uuid with a line's end": ("agent", [on("add", UUID, "\n")]),
    "no cm_guid yet": ("agent", [on("remove", GUID)]),
    "file server by its address": ("server", [on("edit", MOUNTS, "nas:", "192.0.2.5:")]),
    "other address of the file server": ("server", [on("edit", MOUNTS, "192.0.2.5", "192.0.2.6")]),
    "other mount options": ("server", [on("edit", MOUNTS, "nfs4", "nfs")]),
    "local /var": ("server", [both("unmount", SERVER_STATE), both("write", FSTAB, ""), on_active("add", MOUNTS, "9 1 8:2 / /var rw - xfs /dev/sdb rw\n")]),
    "another mount is missing": ("server", [on("add", FSTAB, "nas:/x /var/lib/cloudera-scm nfs rw 0 0\n")]),
    "the cluster mounts it": ("agent", [on("unmount", AGENT_STATE), on("remove", UUID), on_active("declare", "Filesystem", {"directory": AGENT_STATE})]),
    "a floating address": ("agent", [on("edit", HOSTS, "127.0.0.1 mgmt", "192.0.2.99 mgmt"), on("declare", "IPaddr2", {"ip": "192.0.2.99"})]),
    "other name of the database": ("server", [on("edit", PROPERTIES, "=db:", "=cms:")]),
    "one server of several answers": ("server", [both("add", PROPERTIES, SEVERAL), on_active("add", HOSTS, "127.0.0.1 old\n")]),
    "JAVA_HOME by a command": ("server", [on("add", DEFAULTS, "JAVA_HOME=$(cat /opt/home)/jre\n")]),
    "comments and blanks": ("server", [on("edit", PROPERTIES, "=", " = "), on("add", PROPERTIES, "# copied\n"), on("add", DEFAULTS, "# don't\nOWN=1\n")]),
    "a key on one host only": ("server", [on("write", "/etc/corosync/authkey", "k" * 256)]),
    "its own certificate": ("agent", [on("write", OWN_CERTIFICATE, certificate("other"))]),
    "one authority more, expired": ("agent", [on("add", CA, certificate("other", -1))]),
    "a host that says nothing": ("server", [on("unmount", SERVER_STATE), on("tell_no_needs")]),
    "a peer that says nothing": ("server", [on("remove", DRIVER), on_active("tell_no_needs")]),
    "one file system under two names": ("server", [on("edit", MOUNTS, "nas:/", "gfs2:/b/"), on("edit", MOUNTS, ".2.5", ".2.6")]),
    "two names, and the service writes": ("server", [on("edit", MOUNTS, "nas:/", "gfs2:/b/"), on("show", old=1), on_active("show", changed=JUST_NOW, old=1, new=JUST_NOW)]),
    "Java by a sourced file, and a stray one": ("server", [both("add", DEFAULTS, SOURCED), on_active("serve", "/srv/j"), on("write", "/srv/j/bin/java", "x", 0o755), on("remove", JAVA)]),
    "another update in a directory of its own": ("agent", [on_active("serve", "/usr/java/jdk1.8.0_1"), on("write", "/usr/java/jdk1.8.0_2/bin/java", "x", 0o755)]),
    "old identities beside lib_dir": ("agent", [both("edit", *LIB_DIR), both("write", "/srv/agent/uuid", "a"), on("write", UUID, "old")]),
    "an ephemeral port": ("server", [on_active("listen", ANY, 40000, True), on("listen", ANY, 40000)]),
    "a port on loopback": ("agent", [on_active("listen", "127.0.0.1", 19001, True), on("listen", "127.0.0.1", 19001)]),
    "a status server on both hosts": ("agent", [both("listen", ANY, 9000, True), both("be_status_server")]),
    "a balancer at another address": ("server", [on_active("listen", "192.0.2.1", 7180, True), on("listen", "192.0.2.9", 7180)]),
    "a port that isn't the service's": ("server", [on_active("serve"), both("listen", ANY, 7183)]),
    "what a unit can do without": ("server", [on("set", unit=f"{EXEC % 'yes'}EnvironmentFiles=/x (ignore_errors=yes)\nWorkingDirectory=!/x\nReadWritePaths=-/x\nUser=cloudera-scm")]),
    "what a start brings": ("server", [on("set", unit="EnvironmentFiles=/run/x (ignore_errors=no)\nWorkingDirectory=/var/log/x\nLogsDirectory=x")]),
    "a unit's file that the cluster mounts": ("server", [on("set", unit="WorkingDirectory=/srv/cm/x"), on("declare", "Filesystem", {"directory": "/srv/cm"})]),
}
# fmt: on


@pytest.mark.parametrize("name", CERTAIN)
def test_what_is_certain_to_fail_makes_the_pair_poor(world, name):
    if name == "closed directory above a file" and os.geteuid() != 0:
        pytest.skip("only root can look into that directory, as a minion does")
    role, changes, code, *words = CERTAIN[name]
    report = world.status(role, changes)
    assert (report["health"], report["fitness"]["b"]["fit"]) == ("poor", False)
    assert code in [each["code"] for each in report["fitness"]["b"]["findings"]]
    (line,) = report["problems"]
    assert line.startswith("if a dies, cm would not work on b: ")
    assert [word for word in words if word not in line] == [], line
    assert report["survival"]["a"]["takes_over"] is None
    assert not [each for each in report["outlook"] if "starts on b" in each]


@pytest.mark.parametrize("name", ON_BOTH)
def test_a_fault_of_both_hosts_is_one_of_the_standby_too(world, name):
    role, changes, code = ON_BOTH[name]
    report = world.status(role, changes)
    assert (report["health"], report["survival"]["a"]["takes_over"]) == ("poor", None)
    assert [each["code"] for each in report["fitness"]["b"]["findings"]] == [code]


@pytest.mark.parametrize("name", POSSIBLE)
def test_what_only_may_fail_is_a_warning(world, name):
    role, changes, code, *words = POSSIBLE[name]
    report = world.status(role, changes)
    assert (report["health"], report["problems"]) == ("good", [])
    found = report["fitness"]["b"]["findings"]
    assert [(each["code"], each["severity"]) for each in found] == [(code, "warning")]
    assert [word for word in words if word not in found[0]["text"]] == []
    assert any(each.startswith("cm may not work on b: ") for each in report["outlook"])


@pytest.mark.parametrize("name", HARMLESS)
def test_what_is_harmless_or_unknown_is_not_told(world, name):
    report = world.status(*HARMLESS[name])
    assert (report["health"], report["fitness"].get("b")) == ("good", None)
    assert report["outlook"] == ["if a dies, cm starts on b"]


@pytest.mark.parametrize("version", ["7.13.1", "7.1.4"])
def test_a_server_of_another_release_may_restart_where_it_runs(world, version):
    report = world.status("server", [on_active("edit", DPKG, "7.4.4", version)])
    assert {host: each["fit"] for host, each in report["fitness"].items()} == {
        "a": True,
        "b": False,
    }


def test_each_code_of_the_table_has_a_case():
    tried = {case[2] for case in (*CERTAIN.values(), *POSSIBLE.values())}
    elsewhere = {"dependency-cannot-start", "database-refuses", "server-refuses", "port-filtered"}
    elsewhere |= {"disk-in-fstab", "java-refuses", "java-option-malformed", "database-not-ready"}
    elsewhere |= {"data-not-shared", "store-not-watched"}
    assert {item.code for item in fitness.ITEMS} - tried == elsewhere


def test_each_item_is_documented(formula):
    page = (formula / "docs/standby-checks.md").read_text()
    assert [name for name in fitness.NAMES if f"\n| `{name}` |" not in page] == []


def test_pillar_switches_one_item_off(world):
    changes = [on("remove", DRIVER), on("remove", JAVA)]
    report = world.status("server", changes, skipped=["driver"])
    assert [each["code"] for each in report["fitness"]["b"]["findings"]] == ["java-missing"]


def test_with_all_items_off_a_host_looks_at_nothing(world):
    report = world.status("server", [on("hang", SERVER_STATE)], skipped=fitness.NAMES)
    assert (report["health"], world.needs) == ("good", {"a": None, "b": None})


def test_a_fault_of_the_active_host_is_a_problem_and_no_reason_to_stay(world):
    report = world.status("server", [on_active("hang", SERVER_STATE)])
    assert [(each["code"], each["host"]) for each in report["findings"]] == [("mount-hangs", "a")]
    assert report["survival"]["a"]["takes_over"] == "b"


def test_mounts_that_hang_are_waited_for_side_by_side(world):
    """Each of the two looks ends only when the other one has begun."""
    meeting = threading.Barrier(2, timeout=60)
    changes = [on("volume", path, wait=meeting.wait) for path in (MONITOR, AGENT_STATE)]
    assert world.status("agent", changes)["health"] == "good"


@pytest.mark.parametrize("key", ["", "k" * 256], ids=["keyless", "with a key"])
def test_no_secret_leaves_the_host(world, key):
    options = both("edit", DEFAULTS, "2G", "2G -Djavax.net.ssl.keyStorePassword=hunter2")
    passwords = [on("edit", path, "hunter2", "hunter2b") for path in (PROPERTIES, DEFAULTS)]
    world.status("server", [both("write", "/etc/corosync/authkey", key), options, *passwords])
    assert "hunter2" not in json.dumps(world.needs)
    own, other = (each["server"] for each in world.needs.values())
    # without a key, nothing in an answer depends on a secret
    assert (own == other, bool(own["password"])) == (not key, bool(key))


def test_the_database_does_not_see_the_connection():
    with socket.create_server(("127.0.0.1", 0)) as server:
        assert tcp.why_unreachable("127.0.0.1", server.getsockname()[1], 30) is None
        server.setblocking(False)
        with pytest.raises(BlockingIOError):
            server.accept()


@pytest.mark.parametrize(
    ("fact", "severity"),
    [
        ({}, "error"),
        ({"cluster": {"is": "this pair"}}, "warning"),
        ({"outside": True}, "warning"),
    ],
    ids=["new", "exists", "serves without a cluster"],
)
def test_preflight_stops_only_a_new_pair(world, fact, severity):
    world.status("server", [on("show", "3")])
    facts = world.fitness_of_new_pair()
    facts["a"].update(fact)
    found = standby.find_for_preflight({**world.pair, "preflight": {}}, facts)
    assert [(each.code, each.severity) for each in found] == [("mount-source-mismatch", severity)]


@pytest.mark.parametrize(("where", "severity"), [(both, "warning"), (on, "error")])
def test_the_database_of_a_new_site_may_come_later(world, where, severity):
    world.status("server", [where("write", HOSTS, "")])
    facts = world.fitness_of_new_pair()
    found = standby.find_for_preflight({**world.pair, "preflight": {}}, facts)
    assert {(each.code, each.severity) for each in found} == {("database-unreachable", severity)}


def test_no_role_starts_without_the_server_which_a_new_site_has_yet_to_start(world):
    report = world.status("agent", [both("edit", HOSTS, "127.0.0.1 cms", "127.0.0.9 cms")])
    assert (report["health"], report["fitness"]["b"]["fit"]) == ("poor", False)
    facts = world.fitness_of_new_pair()
    found = standby.find_for_preflight({**world.pair, "preflight": {}}, facts)
    assert {(each.code, each.severity) for each in found} == {("server-unreachable", "warning")}


def test_navigators_directory_counts_once_either_host_has_seen_the_role(world):
    path = "/var/lib/cloudera-scm-navigator"
    mounted = on_active("add", MOUNTS, f"3 1 0:9 / {path} rw - nfs4 nas:/n rw\n")
    report = world.status("agent", [both("add", FSTAB, f"nas:/n {path} nfs rw\n"), mounted])
    assert (report["health"], report["problems"]) == ("good", [])
    facts = {name: {"needs": needs} for name, needs in world.needs.items()}
    facts["a"]["roles"] = {"last_seen": {"NAVIGATORMETASERVER": 1}}
    (found,) = standby.judge_hosts(world.pair, facts)["b"]["findings"]
    assert (found.code, found.subject) == ("directory-not-mounted", path)


@pytest.mark.parametrize(("home", "asked"), [("/opt/jdk8/jre", []), ("/srv/j", ["b"])])
def test_only_a_java_in_an_odd_place_costs_a_job(world, home, asked):
    changes = [on_active("serve", home), on("write", f"{home}/bin/java", "x", 0o755)]
    assert (world.status("server", changes)["fitness"], world.asked_again) == ({}, asked)


@pytest.mark.parametrize(
    ("address", "names", "is_told"),
    [
        ("CMS.example.com", ["b", "cms.example.com"], False),
        ("cms.example.com", ["*.example.com"], False),
        ("cms.example.com", [], False),
        ("cms.example.com", ["b.example.com"], True),
        ("192.0.2.9", ["b.example.com"], False),
    ],
)
def test_the_certificate_has_the_name_that_clients_use(world, address, names, is_told):
    change = on("write", CHAIN, certificate("cms.example.com", names=names))
    report = world.status("server", [change], clients={"host": address})
    assert (report["health"], "isn't valid for the name" in report["outlook"][-1]) == (
        "good",
        is_told,
    )


@pytest.mark.parametrize(("silent", "is_told"), [((), False), ((2,), True), ((1, 2), False)])
def test_a_port_that_is_silent_on_the_standby_alone(world, silent, is_told):
    """A listener whose queue is full drops packets, as a firewall does."""
    with contextlib.ExitStack() as stack:
        active = stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=0))
        port = active.getsockname()[1]
        if silent:
            stack.enter_context(socket.create_server(("127.0.0.2", port), backlog=0))
        for number in silent:
            stack.enter_context(socket.create_connection((f"127.0.0.{number}", port)))
        fixed = on_active("write", "/proc/sys/net/ipv4/ip_local_port_range", "1 2")
        report = world.status("server", [fixed, on_active("listen", ANY, port, True)], knocks=True)
    told = f"can connect to port {port} on a, but not on b" in report["outlook"][-1]
    assert (report["health"], told) == ("good", is_told)


@pytest.mark.parametrize("role", ["server", "agent"])
def test_needs_has_the_declared_fields_and_no_others(world, role):
    world.status(role, [])
    needs, of_master = world.needs["a"], {"filtered", "sought_java", "replaced", "while_stopped"}
    of_guard = {"differences"}
    assert shapes.NEEDS.keys() - needs.keys() == of_master | of_guard, (
        "fill it in cloudera/needs.py"
    )
    assert shapes.undeclared(needs, shapes.NEEDS) == set(), "declare it in util/host_facts.py"

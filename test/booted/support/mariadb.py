"""Gives the servers of a whole site Debian's MariaDB, behind the master's HAProxy, and stops PostgreSQL."""

import balancer
import live_faults
import programs
from cmhalab import site
from labs import CMS
from unguarded import forget_what_has_served

HOST = balancer.HOST
# As db.properties names the proxy. MariaDB itself listens on loopback.
ADDRESS = "db.example.com:3306"
DOWN = live_faults.Fault("systemctl stop mariadb", "systemctl start mariadb")
UNREACHABLE = live_faults.unreachable(3306)

# HAProxy's check logs in: MariaDB would count a plain one as aborted.
_PROXY = f"""
listen database
    mode tcp
    timeout client 1h
    timeout server 1h
    bind {balancer.ADDRESS}:3306
    option mysql-check user haproxy post-41
    server primary 127.0.0.1:3306 check inter 1s
"""
# Without the proxy, MariaDB sees which host connects
_OWN_ADDRESS = "192.0.2.3"
# What site-scripts/master.sh puts into PostgreSQL
_CONTENTS = """
CREATE USER haproxy@'127.0.0.1';
CREATE USER scm@'127.0.0.1' IDENTIFIED BY 'hunter2';
CREATE DATABASE scm;
GRANT ALL ON scm.* TO scm@'127.0.0.1';
USE scm;
CREATE TABLE cm_version (version TEXT, guid TEXT, claim TEXT);
INSERT INTO cm_version VALUES ('7.4.4', 'guid-main', '');
CREATE TABLE hosts AS SELECT 'uuid-main' AS uuid;
"""
_SET_UP_SERVER = """
sed -i 's/type=postgresql/type=mysql/' /etc/cloudera-scm-server/db.properties
cd /root
mkdir -p com/mysql/jdbc
echo class >com/mysql/jdbc/Driver.class
python3 -m zipfile --create /usr/share/java/mysql-connector-java.jar com
"""


def install(lab):
    """`restore` takes it away."""
    programs.install(lab, HOST, "mariadb-server")
    _query(lab, _CONTENTS)
    balancer.configure(lab, balancer.configuration() + _PROXY)
    for host in CMS:
        programs.install(lab, host, "python3-pymysql")
        lab.on(host, "sh", "-ec", _SET_UP_SERVER)
    _restart_on_another_database(lab)
    lab.on(HOST, "sh", "-ec", live_faults.DATABASE_DOWN.make)


def connect_directly(lab):
    """After `install`: both servers use MariaDB without the proxy, and each has an account of its own."""
    listen = f"[mysqld]\nbind-address = 127.0.0.1,{_OWN_ADDRESS}\nskip-name-resolve\n"
    lab.write(HOST, "/etc/mysql/mariadb.conf.d/90-lab.cnf", listen)
    lab.on(HOST, "systemctl", "restart", "mariadb")
    for host in CMS:
        admit(lab, host)
        name_it = f"s/db.host=.*/db.host={_OWN_ADDRESS}/"
        lab.on(host, "sed", "-i", name_it, "/etc/cloudera-scm-server/db.properties")
    _restart_on_another_database(lab)


def _restart_on_another_database(lab):
    forget_what_has_served(lab, CMS[0])
    site.restart(lab.touched(), CMS)


def admit(lab, host):
    _query(lab, f"GRANT ALL ON scm.* TO {_account(lab, host)} IDENTIFIED BY 'hunter2'")


def shut_out(lab, host):
    """As `scm_prepare_database.sh --scm-host` leaves the host that it doesn't name."""
    _query(lab, f"DROP USER {_account(lab, host)}")


def _account(lab, host):
    return f"scm@'{lab.on(host, 'hostname', '-i')}'"


def count_aborted_connections(lab):
    """Those that have ended without a login, since MariaDB's start."""
    return int(_query(lab, "SHOW GLOBAL STATUS LIKE 'Aborted_connects'").split()[1])


def read_owner(lab):
    """The host whose server claims the database."""
    return _query(lab, "SELECT claim FROM scm.cm_version").partition("/")[0]


def _query(lab, statements):
    return lab.on(HOST, "mariadb", "--skip-column-names", "--execute", statements)

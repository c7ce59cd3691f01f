"""
Stand-ins of the Hadoop hosts that Cloudera Manager manages: test/lab/cloudera/managed_host.py.

A name such as worker1 is a process on the master, with an address and a config.ini of its own. A host of the
lab, the master too, gets the real agent's unit and path, so that a state finds them.
"""

import json

from cmhalab.settings import LAB, MASTER, NETWORK
from guide import wait_for

TABLES = "/mnt/cm-shared/inventory"
# What the server's settings say. cmha waits for ten of them.
HEARTBEAT_SECONDS = 2
_PROGRAM = "/usr/local/lib/managed_host.py"
_TLS = """[Security]
use_tls=1
verify_cert_file=/mnt/cm-shared/tls/authority.pem
client_cert_file=/mnt/cm-shared/tls/host.pem
client_key_file=/mnt/cm-shared/tls/host.key
"""


class ManagedHost:
    def __init__(self, lab, name):
        self.lab, self.name = lab, name
        addresses = lab.touched().addresses()
        if name in addresses:
            self.machine, self.address, self.unit = name, addresses[name], "cloudera-scm-agent"
        else:
            self.machine, self.unit = MASTER, f"cloudera-scm-agent-{name}"
            self.address = f"{NETWORK}.{200 + int(name.removeprefix('worker'))}"
        self.config = f"/etc/{self.unit}/config.ini"

    def install(self, server_host, tls):
        general = f"[General]\nserver_host={server_host}\nlistening_ip={self.address}\n"
        unit = f"[Service]\nExecStart=/usr/bin/python3 {_PROGRAM} {self.name} {self.config}\n"
        self._run("ip", "address", "replace", f"{self.address}/24", "dev", "eth0")
        self._run("mkdir", "-p", f"/etc/{self.unit}")
        self.lab.write(self.machine, _PROGRAM, (LAB / "cloudera/managed_host.py").read_text())
        self.lab.write(self.machine, self.config, general + (_TLS if tls else ""))
        self.lab.write(self.machine, f"/etc/systemd/system/{self.unit}.service", unit)
        self.restart()

    def point_at(self, server_host):
        self._run("sed", "-i", f"s/^server_host=.*/server_host={server_host}/", self.config)
        self.restart()

    def restart(self):
        self._run("systemctl", "restart", self.unit)

    def stop(self):
        self._run("systemctl", "stop", self.unit)

    def keep_from(self, host):
        """By that host's firewall. Behind HAProxy it would see only the balancer's address."""
        self.lab.on(host, "iptables", "-I", "INPUT", "-s", self.address, "-j", "REJECT")

    def admit_to(self, host):
        self.lab.on(host, "iptables", "-D", "INPUT", "-s", self.address, "-j", "REJECT")

    def wait_until_heard(self):
        """Until a server takes a heartbeat that is later than this call."""
        self._run("touch", "/run/heard-since")
        wait_for(
            self.lab,
            self.machine,
            f"find {TABLES}/hosts/{self.name} -newer /run/heard-since | grep -q .",
        )

    def _run(self, *command):
        self.lab.on(self.machine, *command)


def add(lab, names, server_host, tls=False):
    """Returns them once the server has heard each. ``tls``: with the certificates of a whole site."""
    write_table(lab, "config", {"HEARTBEAT_INTERVAL": str(HEARTBEAT_SECONDS)})
    hosts = [ManagedHost(lab, name) for name in names]
    for host in hosts:
        host.install(server_host, tls)
    for host in hosts:
        host.wait_until_heard()
    return hosts


def write_table(lab, table, rows):
    """See ``read`` of test/lab/cloudera/inventory.py."""
    lab.on(MASTER, "install", "-d", "-m", "777", TABLES)
    lab.write(MASTER, f"{TABLES}/new", json.dumps(rows))
    lab.on(MASTER, "mv", f"{TABLES}/new", f"{TABLES}/{table}.json")

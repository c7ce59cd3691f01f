"""What makes converged pairs a whole site: PostgreSQL and HAProxy on the master, shared directories,
db.properties, config.ini, certificates. The stand-ins then need what Cloudera Manager needs."""

import shutil
import subprocess
from pathlib import Path

from . import fencing, inside
from .disk import service_of
from .settings import FORMULA, LAB, MASTER, NETWORK

SCRIPTS = LAB / "site-scripts"
BALANCER = f"{NETWORK}.2"
# How long cmha waits for HAProxy after a move
LAG_SECONDS = 12
# Of the role $1. A stop that the start guard hears of would hold.
_STOP = """
agent=/usr/lib/ocf/resource.d/cm/$1 service=cloudera-scm-$1
if [ -x "$agent" ]; then
    "$agent" stop
elif systemctl is-active --quiet "cmha-hold@$service"; then
    systemctl stop "cmha-hold@$service"
    systemctl stop "$service"
    systemctl start "cmha-hold@$service"
else
    systemctl stop "$service"
fi
systemctl reset-failed
"""


def declare(lab):
    """The balancer's address in pillar; and fencing, if the hosts have BMCs."""
    path = lab.directory / "pillar" / "cmha.sls"
    site = (
        fencing.for_a_busy_machine(lab, path.read_text()) if lab.bmc == "yes" else path.read_text()
    )
    site = site.replace("site: lab", f"timeouts: {{clients: {LAG_SECONDS}}}\n  site: lab")
    path.write_text(site.replace(" role: ", f" client_address: {BALANCER}\n      role: "))


def build(lab):
    provide(lab)
    for pair in lab.pairs:
        restart(lab, lab.only(pair).hosts)


def provide(lab):
    """All that the services need, with or without their clusters."""
    install(lab, MASTER, "postgresql")
    inside.run(lab, MASTER, "sh", "-c", (SCRIPTS / "master.sh").read_text())
    install(lab, MASTER, "haproxy")
    script = 'printf %s "$1" >/etc/haproxy/haproxy.cfg; systemctl restart haproxy'
    inside.run(lab, MASTER, "sh", "-ec", script, "sh", haproxy_recipe())
    for host in lab.only("cms").hosts:
        install(lab, host, "python3-psycopg2")
    for host in lab.nodes:
        make_fit(lab, host)
        # the image has it masked, and a boot would mount nothing
        inside.run(lab, host, "rm", "/etc/systemd/system-generators/systemd-fstab-generator")


def haproxy_recipe():
    """The example of the manual, with the addresses of the lab's hosts."""
    found = (FORMULA / "docs/examples/haproxy.cfg").read_text()
    return found.replace("10.1.0.", f"{NETWORK}.")


def install(lab, host, *packages):
    """Installs packages on a bookworm host, as apt does: their services start."""
    debs = subprocess.run([LAB / "debs", *packages], stdout=subprocess.PIPE, text=True, check=True)
    fetched = Path(debs.stdout.strip())
    shutil.copytree(fetched, lab.shared / fetched.name, dirs_exist_ok=True)
    # apt calls it a downgrade where another program has brought the same file
    command = f"apt-get -qq install --allow-downgrades /mnt/cm-shared/{fetched.name}/*.deb"
    inside.run(lab, host, "env", "DEBIAN_FRONTEND=noninteractive", "sh", "-ec", command)
    shutil.rmtree(lab.shared / fetched.name)


def make_fit(lab, host):
    inside.run(
        lab, host, "sh", "-c", (SCRIPTS / "host.sh").read_text(), "host.sh", service_of(host)
    )


def restart(lab, hosts):
    """Pacemaker forgets what has failed, finds the service stopped, and starts it."""
    role = service_of(hosts[0])
    for host in hosts:
        inside.run(lab, host, "sh", "-ec", _STOP, "sh", role)
    inside.run(lab, hosts[0], "crm_resource", "--refresh", "--resource", f"cloudera-scm-{role}")

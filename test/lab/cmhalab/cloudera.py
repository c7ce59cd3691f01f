"""Which Cloudera Manager the hosts have. Its stand-ins are in test/lab/cloudera."""

from . import hosts
from .disk import STAND_INS_ON_HOST, service_of
from .settings import parse_cloudera

# By service, a shell condition: this host gives the login page, or runs both roles
SERVES = {
    "server": "curl -sf -m 5 -o /dev/null http://127.0.0.1:7180/cmf/login",
    "agent": '[ "$(pgrep -fc "[r]ole.py cloudera-mgmt-")" = 2 ]',
}
# For pgrep -f: the server and the roles, the agent, its status server, its supervisor
PROCESSES = "^/usr/java/|bin/cm (agent|status_server)$|bin/cmf-agent$|bin/supervisord "


def install(lab, among, choice=None):
    """Installs the lab's Cloudera Manager, or another one, where a host's name asks for it: enabled at boot,
    not started."""
    version, switches = parse_cloudera(choice or lab.cloudera)
    words = [f"{name}={value}" for name, value in switches.items()]
    for service in ("server", "agent"):
        chosen = [host for host in among if service_of(host) == service]
        program = f"{STAND_INS_ON_HOST}/install.py"
        hosts.run_on_each(lab, chosen, "python3", program, service, version, *words)

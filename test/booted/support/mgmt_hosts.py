"""What tests ask of a host with Cloudera Manager Agent, by other means than the resource agent's."""

from day_two import active_node, peer
from guide import AGENT_FILE, wait_for

ROLES = 2
# For pgrep -f: the programs of the stand-ins, the supervisor's listener, and no command that only names them
_ANY = "^[^ ]*(python|java)[^ ]* .*(/opt/cloudera/|/cloudera-stand-in/|/cmf)|^/bin/sleep infinity"
ROLE = "^[^ ]*java .*/role[.]py"
AGENT_PROCESS = "^[^ ]*python[^ ]* .*(/cm agent|/cmf-agent)"
SUPERVISOR_PROCESS = "^[^ ]*python[^ ]* .*(/opt/cloudera|/cmf)/[^ ]*/supervisord"


def processes(lab, host, pattern=_ANY):
    """Each with its pid and command line."""
    return lab.on(host, "pgrep", "-af", pattern, check=False).splitlines()


def wait_for_roles(lab, host):
    wait_for(lab, host, f"[ $(pgrep -cf '{ROLE}') -eq {ROLES} ]")


def call_agent(lab, host, action, timeout_seconds=300):
    """The resource agent's exit code."""
    timeout = f"OCF_RESKEY_CRM_meta_timeout={timeout_seconds * 1000}"
    return lab.code(host, "env", timeout, AGENT_FILE, action)


def move_and_check(lab):
    """The roles go to the other host, and nothing stays."""
    here = active_node(lab, "mgmt")
    code, data = lab.runner("cmha.failover", "mgmt", f"to={peer(here)}")
    assert (code, data["error"]) == (0, None)
    wait_for_roles(lab, peer(here))
    assert processes(lab, here) == []


def enabled_units(lab, host):
    """Of Cloudera's."""
    links = lab.on(host, "ls", "/etc/systemd/system/multi-user.target.wants").split()
    return [link for link in links if link.startswith(("cloudera-", "supervisord."))]

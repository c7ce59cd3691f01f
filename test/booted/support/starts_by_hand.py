"""Starts past Pacemaker, and what the start guard makes of them."""

import contextlib
import time

from day_two import AGENT, SERVER
from guide import wait_for
from labs import CMS

GUARD = "/usr/lib/cmha/guard"


def service_of(host):
    return SERVER if host in CMS else AGENT


def show(lab, host, name):
    return lab.on(host, "systemctl", "show", "--value", f"--property={name}", service_of(host))


def is_refused(lab, host, action="start"):
    """The command fails, and the unit is as if nobody had asked."""
    code = lab.code(host, "systemctl", action, service_of(host))
    return code != 0 and show(lab, host, "ActiveState") == "inactive"


def is_allowed(lab, host, action="start"):
    before = show(lab, host, "InvocationID")
    code = lab.code(host, "systemctl", action, service_of(host))
    is_new = show(lab, host, "InvocationID") != before
    return code == 0 and is_new and show(lab, host, "ActiveState") == "active"


def wait_for_reason(lab, host, pattern):
    wait_for(lab, host, f"systemctl status --full {service_of(host)} | grep -q '{pattern}'", 30)


@contextlib.contextmanager
def nothing_runs_on(lab, host):
    """No server, agent or role, by their own heartbeats."""
    began = time.monotonic()
    yield
    hosts = {each.host for each in lab.active(began)}
    assert hosts, "there is no heartbeat, so nothing is proven"
    assert host not in hosts

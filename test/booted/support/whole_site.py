"""
A site in which the stand-ins need what Cloudera Manager needs: PostgreSQL and HAProxy on the master, shared
directories, db.properties, config.ini, certificates. `restore` takes it all away.
"""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

import balancer
from cmhalab import site
from day_two import AGENT, SERVER, at_rest, peer
from guide import wait_for
from labs import CMS, MGMT, booted, own_name

SCRIPTS = site.SCRIPTS
SERVICES = {"cms": SERVER, "mgmt": AGENT}

# What a client asks of HAProxy: the login page; each role, for what its store has
_ROLE_SAYS = (
    f"timeout 2 bash -c 'cat </dev/tcp/{balancer.ADDRESS}/{{}}' 2>/dev/null | grep -qx {{}}"
)
_CLIENTS = {
    "cms": f"curl -sf -m 2 http://{balancer.ADDRESS}:7180/cmf/login | grep -q Login",
    "mgmt": f"{_ROLE_SAYS.format(7184, 'events')} && {_ROLE_SAYS.format(9995, 'metrics')}",
}
# On a host that takes over: the service has opened its ports; or it has ended, or has failed five times
_HAS_PORTS = {
    "cms": "ss -ltn | grep -q ':7180 '",
    "mgmt": "[ $(ss -ltn | grep -Ec ':(7184|9995) ') = 2 ]",
}
_TROUBLES = "/mnt/cm-shared/troubles.$(hostname)"
_HAS_ENDED = {
    "cms": "! pgrep -f '[c]mf.Main|[r]un-server'",
    "mgmt": "! pgrep -f '[c]mf-agent|bin/[c]m agent'",
}
_HAS_FAILED = f"grep -qs '^gave up' {_TROUBLES} || [ $(grep -hs . {_TROUBLES} | wc -l) -ge 5 ]"
# HAProxy needs up to six seconds after a crash
_BALANCER_SECONDS = 30
# How long cmha waits for it after a move
LAG_SECONDS = site.LAG_SECONDS


@contextlib.contextmanager
def with_fencing(name):
    """A lab of its own with Cloudera Manager 7, whose pillar has fencing and the balancer's address."""
    with booted(own_name(name), "site", LAB_CM="7", LAB_BMC="yes") as lab:
        wait_until_whole(lab)
        yield lab


def is_served(lab, pair):
    """Whether a client gets the login page, or both roles' data, through HAProxy now."""
    return lab.code("master", "sh", "-c", _CLIENTS[pair]) == 0


def wait_until_served(lab, pair, seconds=120):
    wait_for(lab, "master", _CLIENTS[pair], seconds)


def build(lab):
    """Of converged pairs."""
    site.build(lab.touched())


def wait_until_whole(lab):
    """Each node is in its cluster, Pacemaker has nothing to do, and a client is served."""
    lab.wait_for_minions()
    for pair, hosts in (("cms", CMS), ("mgmt", MGMT)):
        wait_for(lab, hosts[0], f"crm_mon -1 | grep -q 'Online: . {' '.join(hosts)} .'")
        at_rest(lab, hosts[0], 120)
        wait_for(lab, "master", _CLIENTS[pair])


def comes_back(lab, pair, active):
    """Crashes the active host. Whether a client is served again, as soon as that is sure."""
    standby = peer(active)
    lab.on(standby, "sh", "-c", f"rm -f {_TROUBLES}")
    lab.run("crash", active)
    # until Pacemaker's start has ended, well or not
    history = f"//node_state[@uname='{standby}']//lrm_rsc_op[@operation='start'][@call-id!='-1']"
    wait_for(lab, standby, f'cibadmin --query --xpath "{history}" >/dev/null 2>&1')
    wait_for(lab, standby, f"{_HAS_PORTS[pair]} || {_HAS_ENDED[pair]} || {_HAS_FAILED}")
    is_up = lab.code(standby, "sh", "-c", _HAS_PORTS[pair]) == 0
    end = time.monotonic() + (_BALANCER_SECONDS if is_up else 0)
    while lab.code("master", "sh", "-c", _CLIENTS[pair]):
        if time.monotonic() > end:
            return False
        time.sleep(0.5)
    return True


def read_troubles(lab, host):
    """What the stand-ins say of why they don't serve."""
    return lab.on(host, "sh", "-c", f"tail -n 2 {_TROUBLES}", check=False)


def repair(lab, pair, crashed):
    """Undoes every change of a pair, and brings its crashed host back. It costs less than `restore`."""
    standby = peer(crashed)

    def repair_standby():
        if pair == "cms":
            _repair_database(lab)
        site.make_fit(lab.touched(), standby)
        site.restart(lab.touched(), [standby])

    with ThreadPoolExecutor() as pool:
        repaired = pool.submit(repair_standby)
        lab.run("boot", crashed)
        site.make_fit(lab.touched(), crashed)
        repaired.result()
    lab.on(crashed, "systemctl", "start", "corosync", "pacemaker")


def _repair_database(lab):
    lab.on("master", "tar", "-xPf", "/root/fit.tar")
    statements = "ALTER USER scm PASSWORD 'hunter2'; SELECT pg_reload_conf()"
    lab.on(
        "master",
        "runuser",
        "-u",
        "postgres",
        "--",
        "psql",
        "--cluster",
        "15/main",
        "-c",
        statements,
    )

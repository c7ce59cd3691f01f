"""cmha.recover as a person types it, and the faults that its tests share."""

import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from functools import partial

from cmhalab import orders
from day_two import SERVER, active_node, peer
from guide import wait_for
from labs import HOSTS
from live_faults import DATABASE_DOWN, FILER_AWAY, during

COMMAND = "salt-run cmha.recover site=lab"
_SCREEN = 24


def recover(lab, *arguments, code=0):
    """What it prints."""
    exit_code, shown = lab.typed("cmha.recover", *arguments)
    print("cmha.recover", *arguments, "\n" + shown)
    assert (exit_code, len(shown.splitlines()) <= _SCREEN) == (code, True), shown
    return shown


def steps_of_recover(lab, *arguments):
    """Its exit code, and the steps of all pairs."""
    code, data = lab.runner("cmha.recover", *arguments)
    print("cmha.recover", *arguments, data)
    return code, [step for pair in data["sites"]["lab"].values() for step in pair["steps"]]


def recover_takes_no_step(lab, *arguments):
    """What it prints, where it is confirmed, leaves all as it is, and fails."""
    code, steps = steps_of_recover(lab, *arguments, "confirm=True")
    assert (code, steps) == (1, []), f"exit {code} after {steps}"
    return recover(lab, *arguments, "confirm=True", code=1)


def advice(lab):
    """The lines of status that name a command which would change something."""
    shown = lab.shown("cmha.status")[0]
    print(shown)
    return [
        line
        for line in shown.splitlines()
        if re.search("salt-run (?!cmha.status)|crm_resource", line)
    ]


def lose_power(lab, *hosts, back=None):
    with ThreadPoolExecutor() as pool:
        list(pool.map(partial(lab.run, "crash"), hosts))
        list(pool.map(partial(lab.run, "boot"), back or hosts))


@contextmanager
def boots_before_filer_and_database(lab):
    """The power fails. All hosts boot, and their mounts fail; filer and database are back after the block."""
    for host in HOSTS:
        lab.on(host, "sed", "-i", "s/ none bind 0 0$/ none bind,nofail 0 0/", "/etc/fstab")
    with ThreadPoolExecutor() as pool:
        list(pool.map(partial(lab.run, "crash"), HOSTS))
        with during(lab, DATABASE_DOWN, "master"), during(lab, FILER_AWAY, "master"):
            list(pool.map(partial(lab.run, "boot"), HOSTS))
            yield


@contextmanager
def dead_bmcs(lab, *hosts):
    for host in hosts:
        orders.ask(lab.touched(), "bmc", host, how={"answer": []})
    try:
        yield
    finally:
        for host in hosts:
            orders.ask(lab.touched(), "bmc", host, how={})


def device_has_failed(host, operation):
    """For a shell: Pacemaker remembers that this operation of the host's fence device has failed."""
    return f"cibadmin --query | grep -q 'fail-count-fence-{host}#{operation}_'"


def server_pid(lab, host):
    return int(lab.on(host, "systemctl", "show", "--value", "-p", "MainPID", SERVER))


def crash_during_reconfiguration(lab):
    """The active host dies while the other's cluster is stopped. Returns both."""
    active = active_node(lab)
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(site.replace("cluster_name: cmf", "cluster_name: cmfx"))
    with ThreadPoolExecutor() as pool:
        run = pool.submit(lab.orchestrate, "pillar={cmha_only: {pair: cms}}")
        wait_for(lab, peer(active), "! pidof corosync", 600)
        lab.run("crash", active)
    assert run.result().code
    return active, peer(active)


def assert_only_the_reconfiguration_is_left(lab):
    faults = lab.faults("pair=cms")
    assert faults and [line for line in faults if not re.search("cluster.name", line)] == []

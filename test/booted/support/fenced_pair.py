"""A pair with fence_ipmilan, and a BMC of each host that really cuts its power."""

import contextlib

from cmhalab import fencing, hosts, settings, waiting
from cmhalab.settings import BMC_PASSWORD as PASSWORD
from day_two import (
    orchestrated,
)
from labs import CMS, booted_pair

OFTEN = "properties: {dc-deadtime: 2s}"
WRONG = "not that word"


@contextlib.contextmanager
def fenced_pair(name):
    """A lab of its own, with fencing on."""
    with booted_pair(name, LAB_BMC="yes") as lab:
        declare_fencing(lab, lab.on("master", "cat", "/srv/pillar/cmha.sls"), PASSWORD)
        orchestrated(lab)
        yield lab


def declare_fencing(lab, site, password, **more):
    site = fencing.declared(
        settings.from_environment(lab.environment), site, password=password, **more
    )
    # a device that fails is noticed by its monitor, and nobody wants to wait for a minute
    often = ", ".join(
        f"fence-{host}: {{operations: {{monitor: {{interval: 5s}}}}}}" for host in CMS
    )
    assert OFTEN in site
    lab.write_pillar(site.replace(OFTEN, f"{OFTEN}\n    primitives: {{{often}}}"), CMS)


def boots(lab, host):
    return hosts.boots(settings.from_environment(lab.environment), host)


def never_twice(lab):
    """No two servers at any recorded instant."""
    lab.run("activity.py")


def wait_until_fenced(lab, before):
    """One of the hosts that have booted so often."""
    waiting.wait_until(
        lambda: any(boots(lab, host) > number for host, number in before.items()),
        120,
        lambda: "nobody was fenced",
    )


@contextlib.contextmanager
def bare_pair_with_bmcs(name, **environment):
    """A lab of its own with Cloudera Manager 7. Its pillar has fencing, and nothing is orchestrated yet."""
    with booted_pair(name, LAB_BMC="yes", LAB_CM="7", **environment) as lab:
        site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
        lab.write_pillar(fencing.for_a_busy_machine(lab.touched(), site), CMS)
        yield lab

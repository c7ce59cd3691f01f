"""A pair of Cloudera Manager 7 whose server takes as long to start as a real one."""

import contextlib

from cms_hosts import SETTINGS
from day_two import SERVER, active_node, at_rest, served
from guide import wait_for
from labs import CMS, booted, own_name

START = 190


@contextlib.contextmanager
def pair(name):
    """The server that runs has started quickly. Each further start is slow."""
    with booted(own_name(name), "converged", LAB_HOSTS=" ".join(CMS), LAB_CM="7") as lab:
        at_rest(lab, CMS[0], 300)
        served(lab, active_node(lab))
        slow_down(lab, START)
        yield lab
        lab.run("activity.py")


def slow_down(lab, seconds):
    for host in CMS:
        lab.on(host, "sh", "-c", f"echo START_DELAY={seconds} >>{SETTINGS}")


def lives_on(lab, host, since):
    """The seconds of each process of the server that has begun there since that time."""
    return [
        each.end - each.start
        for each in lab.active(0)
        if (each.service, each.host) == (SERVER, host) and each.start > since
    ]


def history(lab, deaths):
    """Once these hosts have told so many deaths and ends of their outages."""
    for host, count in deaths.items():
        told = """$(grep -c '"kind":"death"' /var/spool/cmha/alerts.journal)"""
        wait_for(lab, host, f"[ {told} -ge {count} ]")
    for host in CMS:
        wait_for(lab, host, '[ -z "$(ls /var/spool/cmha/alerts)" ]')
    return lab.runner("cmha.history", "pair=cms")[1]["entries"]

"""A whole site that mends itself after a short time, and what its tests wait for."""

import contextlib
import shlex
import time

import whole_site
from cmhalab import hosts as hosts_of
from day_two import active_node, at_rest, peer
from guide import wait_for
from labs import CMS, HOSTS, MGMT

SECONDS = 20
PAIRS = {"cms": CMS, "mgmt": MGMT}
NOTE, VERDICT = "/run/cmha-heal/note.json", "/run/cmha-heal/verdict"


@contextlib.contextmanager
def site(name):
    with whole_site.with_fencing(name) as lab:
        shorten(lab)
        yield lab


def shorten(lab):
    pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(pillar.replace("site: lab", f"self_heal: {SECONDS}s\n  site: lab"))
    lab.salt(HOSTS, "state.apply", "cmha")


def begin(lab, pair):
    """A pair that is served, and remembers neither a failure nor a move. Returns active host and standby."""
    lab.on(PAIRS[pair][0], "crm_resource", "--cleanup")
    at_rest(lab, PAIRS[pair][0], 180)
    whole_site.wait_until_served(lab, pair)
    for host in PAIRS[pair]:
        lab.on(
            host,
            "sh",
            "-c",
            "systemctl stop cmha-heal; rm -r /run/cmha-heal; systemctl start cmha-heal",
        )
    for host in PAIRS[pair]:
        finds(lab, host, "whole")
    return active_node(lab, pair), peer(active_node(lab, pair))


def finds(lab, host, verdict):
    wait_for(lab, host, f"grep -qs {verdict} {VERDICT}")


def says(lab, host, pattern, seconds=120):
    """Until that host has such a line for status."""
    wait_for(lab, host, _has_line(pattern), seconds)


def _has_line(pattern):
    line = f'"line": "[^"]*{pattern}'
    return f"grep -qE {shlex.quote(line)} {NOTE}"


def stays(lab, pair, host, why):
    """Until the standby has said why the service stays on that host, and has gone on looking after that."""
    standby, pattern = peer(host), f"won't fail over, because [^\"]*{why}"
    is_there = f"crm_mon -1 | grep -q '{whole_site.SERVICES[pair]}.*Started {host}'"
    wait_for(lab, standby, f"{_has_line(pattern)} || ! {is_there}")
    assert lab.code(standby, "sh", "-c", is_there) == 0, lab.on(standby, "cat", NOTE)
    looks_for(lab, standby)
    assert lab.code(standby, "sh", "-c", is_there) == 0, lab.on(standby, "cat", NOTE)
    says(lab, standby, pattern)


def looks_for(lab, host, seconds=1.5 * SECONDS):
    """Until cmha-heal has gone on looking there for so long."""
    noted = f"$(cut -d ' ' -f 2 {VERDICT})"
    end = int(lab.on(host, "sh", "-c", f"echo {noted}")) + int(seconds)
    wait_for(lab, host, f"[ {noted} -ge {end} ]", int(seconds) + 60)


def wait_until_seen_serving(lab, host, role):
    """By the resource agent, whose record then has the unit's process, and since when that serves."""
    pid = f"$(systemctl show --value --property=MainPID cloudera-scm-{role})"
    record = f"/run/cmha-{role}/life"
    wait_for(lab, host, f"cut -d ' ' -f 2,5 {record} | grep -qE \"={pid}(,.*)? [1-9]\"", 240)


def is_started_on(lab, pair, host, seconds=120):
    wait_for(
        lab, host, f"crm_mon -1 | grep -q '{whole_site.SERVICES[pair]}.*Started {host}'", seconds
    )
    whole_site.wait_until_served(lab, pair)


def last_entry(lab, pair, kind):
    """Of the history, when both hosts have sent all that they have."""
    for host in PAIRS[pair]:
        wait_for(lab, host, '[ -z "$(ls /var/spool/cmha/alerts)" ]')
    return [
        each
        for each in lab.runner("cmha.history", f"pair={pair}")[1]["entries"]
        if each["kind"] == kind
    ][-1]


@contextlib.contextmanager
def holding_still(lab, *pairs):
    """Each service keeps its one process, no host boots, and clients are served in the end."""
    began, boots = time.monotonic(), [hosts_of.boots(lab.touched(), host) for host in HOSTS]
    yield
    for pair in pairs:
        whole_site.wait_until_served(lab, pair)
        runs = [each for each in lab.active(began) if each.service == whole_site.SERVICES[pair]]
        assert len(runs) == 1, runs
    assert [hosts_of.boots(lab.touched(), host) for host in HOSTS] == boots

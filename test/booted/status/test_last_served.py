"""Status says when the service last served on the standby, and what has changed there since."""

import re

import pytest
from day_two import (
    AGENT,
    INSTALL_VERSION,
    SERVER,
    acted,
    active_node,
    at_rest,
    back,
    crash_until_noticed,
    peer,
    served,
    status,
)
from guide import wait_for
from labs import CMS

from _cmha.checks import start_times

pytestmark = pytest.mark.lab(begins="converged", cloudera="7")

NOTE = "/var/cache/salt/minion/cmha-served"
DROP_IN = f"/etc/systemd/system/{SERVER}.service.d/more.conf"
ADD_DROP_IN = (
    f"mkdir -p $(dirname {DROP_IN}); printf '[Service]\\nEnvironment=PW=hunter2\\n' >{DROP_IN}"
)
CHAIN, RULE = "ip filter OUTPUT", "OUTPUT -p tcp --dport 88 -j DROP"
AGO = r", where it last worked \d+ (s|min) ago"


def standby_of(lab, pair="cms"):
    """Of a good pair: how the line on its standby ends, and what has changed there."""
    code, report = status(lab, pair)
    assert (code, report["problems"]) == (0, [])
    (here,) = report["service"]["nodes"]
    lead = f"if {here} dies, {report['service']['resource']} starts on {peer(here)}"
    if takes := start_times.expected(report, peer(here)):
        lead += f" (a start takes {takes})"
    return report["outlook"][0].removeprefix(lead), report["served"][peer(here)]["changed"]


def it_is_proven(lab, pair="cms"):
    line, changed = standby_of(lab, pair)
    assert changed == {}
    assert re.fullmatch(AGO, line)


@pytest.mark.parametrize(("pair", "resource"), [("cms", SERVER), ("mgmt", AGENT)])
def test_a_move_and_back_that_nobody_watches_is_noted(lab, pair, resource):
    never = f", where it has never run: salt-run cmha.failover {pair} drill=True"
    assert standby_of(lab, pair) == (never, None)
    here, tool = active_node(lab, pair), ("crm_resource", "--resource", resource)
    lab.on(here, *tool, "--move", "--node", peer(here))
    wait_for(lab, peer(here), f"grep -q '\"last\": [0-9]' {NOTE}/times.jsonl", 180)
    lab.on(here, *tool, "--move", "--node", here)
    at_rest(lab, here, 180)
    lab.on(here, *tool, "--clear")
    served(lab, active_node(lab))
    it_is_proven(lab, pair)


def test_changes_are_named_until_they_are_undone(lab):
    standby = peer(active_node(lab))
    lab.on(
        standby, "sh", "-ec", INSTALL_VERSION.replace("cloudera-manager-server", "extra"), "sh", "2"
    )
    more = f"iptables -A {RULE}; usermod -aG adm cloudera-scm; mount -t tmpfs none /srv"
    lab.on(standby, "sh", "-ec", f"{ADD_DROP_IN}; {more}")
    line, changed = standby_of(lab)
    assert changed == {
        "packages": ["extra 2"],
        "unit": [DROP_IN],
        "mounts": ["mount /srv"],
        "user": ["cloudera-scm"],
        "firewall": [CHAIN],
    }
    assert re.fullmatch(
        f"{AGO}; changed on that host since then: packages, unit, mounts, user, firewall", line
    )
    shown, _ = lab.shown("cmha.status", "pair=cms", "verbose=True")
    assert f"changed on {standby}, unit: {DROP_IN}" in shown
    assert lab.code(standby, "grep", "-r", "hunter2", NOTE) == 1
    undo = (
        f"dpkg -P extra; rm {DROP_IN}; iptables -D {RULE}; gpasswd -d cloudera-scm adm; umount /srv"
    )
    lab.on(standby, "sh", "-ec", undo)
    it_is_proven(lab)


UNIT, DEFAULTS = f"/etc/systemd/system/{SERVER}.service", f"/etc/default/{SERVER}"
SLICE, NSSWITCH = "/etc/systemd/system/system.slice.d", "/etc/nsswitch.conf"
# Made up by a model that hadn't seen the checks. By the name that status has to give: make, undo.
UNFORESEEN = {
    UNIT: (f"ln -s /dev/null {UNIT}", f"rm {UNIT}"),
    "cloudera-scm": (
        "id -u cloudera-scm >/root/uid; usermod -u 54321 cloudera-scm",
        "usermod -u $(cat /root/uid) cloudera-scm",
    ),
    DEFAULTS: (
        f"""echo 'export CMF_JAVA_OPTS="$CMF_JAVA_OPTS -Xmx8GB"' >>{DEFAULTS}""",
        f"sed -i /-Xmx8GB/d {DEFAULTS}",
    ),
    f"{SLICE}/cap.conf": (
        f"mkdir {SLICE}; printf '[Slice]\\nMemoryMax=768M\\n' >{SLICE}/cap.conf",
        f"rm -r {SLICE}",
    ),
    NSSWITCH: (
        f"sed -i.old 's/^hosts:.*/hosts: ldap/' {NSSWITCH}",
        f"mv {NSSWITCH}.old {NSSWITCH}",
    ),
}


@pytest.mark.parametrize("name", UNFORESEEN)
def test_a_fault_that_nobody_foresaw_is_named_as_a_change(lab, name):
    standby, (make, undo) = peer(active_node(lab)), UNFORESEEN[name]
    lab.on(standby, "sh", "-ec", make)
    changed = status(lab)[1]["served"][standby]["changed"]
    lab.on(standby, "sh", "-ec", undo)
    assert any(name in names for names in changed.values()), changed


def test_a_crash_a_rejoin_and_a_highstate_are_no_change(lab):
    standby = peer(active_node(lab))
    crash_until_noticed(lab, standby)
    back(lab, standby)
    lab.salt([standby], "state.apply", "cmha")
    it_is_proven(lab)


def test_a_running_service_proves_no_change_and_a_drill_does(lab):
    lab.on(active_node(lab), "sh", "-ec", f"{ADD_DROP_IN}; systemctl daemon-reload")
    assert acted(lab, "failover", "cms")[:2] == (0, [])
    assert standby_of(lab)[1] == {"unit": [DROP_IN]}
    assert acted(lab, "failover", "cms", "drill=True")[:2] == (0, [])
    it_is_proven(lab)


def test_without_notes_the_history_tells(lab):
    for host in CMS:
        lab.on(host, "mv", NOTE, "/root/")
    line, changed = standby_of(lab)
    assert changed is None
    assert re.fullmatch(
        ", where it last ran .+ ago; changes on that host since then are unknown", line
    )

"""cmha in a Salt that a site has had before: salt-api, a reactor, a schedule, other formulas, a firewall.

Salt is unchanged. The tests tell one story, in their order.
"""

import json
import os
import re
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import administrator
import programs
import pytest
import recipes
import yaml
from day_two import (
    AGENT,
    ALERT,
    acted,
    active_node,
    cms_alone,
    corosyncs,
    it_is_good,
    pillar,
    status,
)
from guide import wait_for
from labs import CMS, MGMT, Orchestration, booted, own_name

pytestmark = pytest.mark.lab

OWN_ORCHESTRATION, SCHEDULE = recipes.blocks(
    "docs/operations.md", "Call cmha from your Salt", "yaml"
)
ONLY_CMS = {"cmha_only": {"pair": "cms"}}
API = "http://127.0.0.1:8000"
# A user of salt-api who also has a login on the master, as with PAM
LOGIN = {"username": administrator.NAME, "password": "word", "eauth": "sharedsecret"}
MASTER = {
    "rest_cherrypy": {"host": "127.0.0.1", "port": 8000, "disable_ssl": True},
    "netapi_enable_clients": ["runner"],
    "sharedsecret": LOGIN["password"],
    "external_auth": {"sharedsecret": {administrator.NAME: ["@runner"]}},
    "reactor": [{f"site/{name}": [f"/srv/salt/{name}.sls"]} for name in ("mend", "restart")],
    "loop_interval": 2,
    "fileserver_list_cache_time": 0,
}
STATES = {
    "top": {"base": {"*": ["cmha", "hadoop"]}},
    "hadoop": {"the agent runs": {"service.running": [{"name": AGENT}]}},
    "firmware": {"/root/firmware": {"file.touch": []}},
    "mend": {
        "mend": {"runner.state.orch": [{"args": {"mods": "cmha.orchestrate", "pillar": ONLY_CMS}}]}
    },
    "restart": {"restart": {"runner.cmha.restart": [{"arg": ["cms"]}, {"confirm": True}]}},
}
STATEFUL = """*filter
:INPUT DROP
-A INPUT -i lo -j ACCEPT
-A INPUT -p tcp -j ACCEPT
-A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
{}COMMIT
"""


@pytest.fixture(scope="module")
def lab(ready):
    salt = os.environ.get("LAB_SALT", "3008-plain")
    with booted(own_name("site"), LAB_CM="7", LAB_SALT=salt, LAB_MINION_SALT=salt) as lab:
        administrator.create(lab)
        for name, states in STATES.items():
            lab.write("master", f"/srv/salt/{name}.sls", yaml.safe_dump(states))
        lab.write("master", "/srv/salt/own.sls", OWN_ORCHESTRATION)
        yield lab


def restart_master(lab, user, **more):
    lab.write(
        "master", "/etc/salt/master.d/site.conf", yaml.safe_dump({**MASTER, "user": user, **more})
    )
    script = f"""
        systemctl stop salt-master; systemctl stop salt-api; systemctl reset-failed
        id {user} || useradd --system --create-home {user}
        chown -R {user}: /etc/salt/pki /var/cache/salt /var/log/salt /run/salt
        systemctl start salt-master && systemd-run --unit=salt-api -p TimeoutStopSec=2 salt-api"""
    lab.on("master", "sh", "-c", script)
    wait_for(lab, "master", f"curl -sf {API} >/dev/null")
    lab.wait_for_minions()


def by_api(lab, function, as_form=False, **arguments):
    fields = {**LOGIN, "client": "runner", "fun": function, "timeout": 900, **arguments}
    body = ("-d", "&".join(f"{name}={each}" for name, each in fields.items()))
    said = lab.on(
        "master",
        "curl",
        "-sSf",
        f"{API}/run",
        *(body if as_form else ("--json", json.dumps(fields))),
    )
    return json.loads(said)["return"][0]


def by_sudo(lab, *words):
    return lab.run(
        "on", "master", *administrator.SUDO, "salt-run", "--out=json", *words, check=False
    )


def orchestrate(lab, *words):
    return Orchestration(
        by_sudo(lab, "state.orch", "cmha.orchestrate", f"pillar={ONLY_CMS}", *words)
    )


@contextmanager
def recorded(lab, kind, caller):
    """The body begins one action, which ends well and gets into the history."""
    file = "/var/cache/salt/master/cmha-history/lab/cms.jsonl"
    ended = f"""grep -s '"kind": "{kind}".*"ok": [tf]' {file} | wc -l"""
    before = lab.on("master", "sh", "-c", ended)
    yield
    wait_for(lab, "master", f"[ $({ended}) -gt {before} ]", 300)
    lab.on("master", "flock", "-w", "300", "/var/cache/salt/master/cmha_locks/lab", "true")
    entries = json.loads(by_sudo(lab, "cmha.history", "pair=cms").stdout)["entries"]
    last = [each for each in entries if each["kind"] == kind][-1]
    assert (last["by"], last["ok"]) == (caller, True), last


def restart_minions(lab, script, *hosts):
    for host in hosts:
        lab.on(host, "sh", "-ec", f"{script}; systemctl restart salt-minion")
    lab.wait_for_minions(*hosts)


def test_a_user_of_salt_api_builds_the_site(lab):
    restart_master(lab, "root")
    with recorded(lab, "orchestration", administrator.NAME):
        done = by_api(lab, "state.orch", mods="cmha.orchestrate")
        assert done["retcode"] == 0, done
    assert "the agent runs" in str(done)
    assert lab.faults() == []


def test_preflight_names_the_state_that_starts_a_second_agent(lab):
    code, data = lab.runner("cmha.preflight")
    rivals = [each for each in data["findings"] if each["code"] == "rival-state"]
    assert (code, [each["host"] for each in rivals]) == (0, MGMT)
    named = "the agent runs of hadoop (service.running)"
    assert named in rivals[0]["text"]


def test_an_idle_orchestration_renders_no_highstate(lab):
    lab.write("master", "/srv/salt/hadoop.sls", "{% do salt['file.touch']('/root/rendered') %}")
    assert orchestrate(lab).code == 0
    assert lab.code("cms1", "test", "-e", "/root/rendered") == 1
    lab.runner("cmha.preflight", "pair=cms")
    assert lab.code("cms1", "test", "-e", "/root/rendered") == 0


def test_a_refusal_ends_an_orchestration_of_ones_own(lab):
    assert acted(lab, "leave", "cms1")[0] == 0
    done = Orchestration(by_sudo(lab, "state.orch", "own"))
    assert (done.code, done.failed) == (1, ["cms2 leaves"])
    assert done.steps["cms2 leaves"]["changes"]["return"]["findings"][0]["code"] == "node-stopped"
    assert lab.code("cms2", "test", "-e", "/root/firmware") == 1
    assert acted(lab, "rejoin", "cms1")[0] == 0
    done = Orchestration(by_sudo(lab, "state.orch", "own"))
    assert (done.code, done.failed) == (0, []), done.printed
    assert lab.code("cms2", "test", "-e", "/root/firmware") == 0


def test_the_beacons_outlive_a_formula_that_empties_minion_d(lab):
    restart_minions(lab, "find /etc/salt/minion.d -type f ! -name '_*' -delete", "cms2")
    assert set(lab.salt(["cms2"], "beacons.list", "return_yaml=False")["cms2"]) == {
        "cmha_alerts",
        "cmha_watch",
    }
    it_is_good(lab)
    restart_minions(lab, "rm -f /etc/salt/minion.d/*", "cms2")
    (finding,) = status(lab)[1]["findings"]
    assert (finding["code"], finding["host"]) == ("beacon-stopped", "cms2")
    lab.on("master", *finding["advice"].split())
    it_is_good(lab)


def test_corosyncs_log_is_rotated_once(lab):
    programs.install(lab, "cms1", "logrotate")
    rotate = "echo line >>corosync.log; logrotate --force /etc/logrotate.conf; rm corosync.log.1*"
    lab.on("cms1", "sh", "-ec", f"cd /var/log/cluster; {rotate}")
    # Pacemaker's copy is named by the date, and logrotate refuses to make a second one on that day
    lab.on("cms1", "sh", "-c", "rm /var/log/pacemaker/pacemaker.log-*")
    lab.write("cms1", "/etc/logrotate.d/site", "/var/log/cluster/*.log {\n copytruncate\n}\n")
    lab.salt(["cms1"], "state.apply", "cmha")
    lab.on("cms1", "sh", "-ec", f"cd /var/log/cluster; {rotate}")


@pytest.fixture
def udpu(lab):
    """knet sends everything from the port on which it listens, so each packet passes as an answer."""
    guides = cms_alone("corosync: {totem: {secauth: 'off', transport: udpu}}")
    with pillar(lab, "cluster_name: cmf", guides):
        assert orchestrate(lab).code == 0
        yield
    assert orchestrate(lab).code == 0


def test_a_ruleset_that_lets_only_the_token_in(lab, udpu):
    own = "-A INPUT -s 192.0.2.0/24 -p udp --dport 5405 -j ACCEPT\n"
    lab.run("on", "cms1", "iptables-restore", stdin=STATEFUL.format(own))
    it_is_good(lab)
    lab.run("on", "cms1", "iptables-restore", stdin=STATEFUL.format(""))
    code, report = status(lab)
    found = {each["code"]: each for each in report["findings"]}
    assert (code, set(found)) == (1, {"ring-stalled", "firewall-rules-missing"})
    assert re.search("cms1: .*INPUT.*5405", found["firewall-rules-missing"]["text"])
    assert acted(lab, "failover", "cms")[:2] == (1, ["ring-stalled"])
    (command,) = re.findall(r"\bsalt [^,]+", found["firewall-rules-missing"]["advice"])
    lab.on("master", *command.split())
    it_is_good(lab)


NEEDS_RESTART = cms_alone("corosync: {totem: {netmtu: 1400}}")


@pytest.mark.parametrize(
    ("spoil", "mend", "word"),
    [
        ("salt-call state.disable cmha.start", "salt-call state.enable cmha.start", "disabled"),
        ("systemctl mask corosync", "systemctl unmask corosync", "masked"),
    ],
)
def test_nothing_is_stopped_that_would_not_start_again(lab, spoil, mend, word):
    before = corosyncs(lab)
    lab.on("cms2", *spoil.split())
    with pillar(lab, "cluster_name: cmf", NEEDS_RESTART):
        done = orchestrate(lab)
    lab.on("cms2", *mend.split())
    assert (done.code, corosyncs(lab)) == (1, before)
    assert word in done.steps[done.failed[0]]["comment"]


def test_minions_that_only_test(lab):
    restart_minions(lab, "echo 'test: True' >/etc/salt/minion.d/test.conf", *CMS)
    lab.write_pillar(
        lab.on("master", "cat", "/srv/pillar/cmha.sls").replace("cluster_name: cmf", NEEDS_RESTART)
    )
    before, done = corosyncs(lab), orchestrate(lab)
    assert (done.code, corosyncs(lab)) == (1, before)
    assert "test: True" in done.failed[0]
    done = orchestrate(lab, "test=False")
    assert done.code == 0, done.printed
    assert all(pid != before[host] for host, pid in corosyncs(lab).items())
    assert [acted(lab, each, "cms2")[0] for each in ("leave", "rejoin")] == [0, 0]
    it_is_good(lab)
    restart_minions(lab, "rm /etc/salt/minion.d/test.conf", *CMS)


@pytest.mark.parametrize("user", ["root", "salt"])
def test_each_caller(lab, user):
    schedule = yaml.safe_load(SCHEDULE.replace("site: east", "site: lab"))
    ((name, job),) = schedule["schedule"].items()
    began = time.monotonic()
    restart_master(lab, user)  # Salt skips a time that passes during the restart
    soon = f"{2 * (time.monotonic() - began) + 20:.0f} seconds"
    job["when"] = lab.on("master", "date", "-d", soon, "+%A %I:%M:%S%P")
    before = active_node(lab)
    with recorded(lab, "drill", f"schedule {name}"):
        restart_master(lab, user, **schedule)
    assert active_node(lab) == before
    ways = {
        f"sudo_{administrator.NAME}": lambda: orchestrate(lab),
        administrator.NAME: lambda: by_api(
            lab, "state.orch", mods="cmha.orchestrate", pillar=ONLY_CMS
        ),
        "Reactor": lambda: lab.on("cms1", "salt-call", "event.send", "site/mend"),
    }
    for caller, mend in ways.items():
        lab.on("cms1", "rm", ALERT)
        with recorded(lab, "orchestration", caller):
            mend()
    with recorded(lab, "restart", "Reactor"):
        lab.on("cms1", "salt-call", "event.send", "site/restart")
    with recorded(lab, "restart", administrator.NAME), ThreadPoolExecutor() as pool:
        restart = pool.submit(by_api, lab, "cmha.restart", as_form=True, pair="cms", confirm="true")
        holder = f'"user": "{administrator.NAME}"'
        wait_for(lab, "master", f"grep -q '{holder}' /var/cache/salt/master/cmha_locks/lab")
    assert restart.result()["retcode"] == 0

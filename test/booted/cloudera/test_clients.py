"""The recipes of docs/recipes.md on booted hosts, and what cmha says of the address that clients use."""

from contextlib import contextmanager

import balancer
import jinja2
import pytest
import recipes
import yaml
from day_two import SERVER, active_node, at_rest, orchestrated, peer, served, status
from guide import wait_for
from labs import CMS, HOSTS, MGMT
from mgmt_hosts import wait_for_roles

from _cmha.cloudera import needs_agent, needs_server
from _cmha.util.mappings import overlaid

pytestmark = pytest.mark.lab(begins="converged")

NAMES = f"{balancer.ADDRESS} cms.example.com mgmt.example.com"
EXPORTS = "/mnt/cm-shared/exports"
ON_NFS = "'nfs.example.com:/media', 'nfs', 'hard,nolock,_netdev,nofail'"
PAGE = "curl -sfLk -m 2 -o /dev/null http://cms.example.com:7180/cmf/login"
PORTS = {"cms": 7180, "mgmt": 9000}


@pytest.fixture(scope="module")
def use_recipe(lab):
    """Lays a recipe's pillar over the lab's."""
    text = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    site = yaml.safe_load(jinja2.Template(text).render(grains={"os_family": "Debian"}))

    def use(heading, **settings):
        recipe = yaml.safe_load(recipes.in_the_lab(recipes.for_clients(heading)))
        cmha = overlaid(site["cmha"], {**recipe["cmha"], **settings})
        lab.write_pillar(yaml.safe_dump({"cmha": cmha}, sort_keys=False))

    return use


@pytest.fixture(scope="module", autouse=True)
def _behind_haproxy(lab, use_recipe):
    for host in ("master", *HOSTS):
        lab.on(host, "sh", "-c", f"echo {NAMES} >> /etc/hosts")
    balancer.install(lab)
    use_recipe("HAProxy")
    served(lab, active_node(lab))
    wait_for_roles(lab, active_node(lab, "mgmt"))


@contextmanager
def haproxy_with(lab, *changes):
    text = balancer.configuration()
    for old, new in changes:
        assert old in text
        text = text.replace(old, new)
    balancer.configure(lab, text)
    try:
        yield
    finally:
        balancer.configure(lab, balancer.configuration())


def who_is_served(lab, pair):
    code, report = status(lab, pair)
    assert (code, report["problems"], report["clients"]["answers"]) == (0, [], True)
    return [asker for asker, fault in report["clients"]["faults"].items() if fault is None]


def why_unserved(lab, pair):
    code, report = status(lab, pair)
    assert (code, report["health"]) == (2, "bad")
    assert [each["code"] for each in report["findings"]] == ["client-address-not-served"]
    assert report["problems"][0].startswith(
        f"clients that connect to {pair}.example.com:{PORTS[pair]} "
    )
    return report["clients"]["faults"]


def moves(lab, pair, *arguments):
    code, data = lab.runner("cmha.failover", pair, *arguments)
    assert (code, data["error"]) == (0, None)
    return data["moves"]


def test_salts_own_states_make_the_guides_earlier_steps(lab):
    """This kernel has no NFS: bind mounts from a disk that all hosts share stand in."""
    text = recipes.state("cloudera_hosts")
    assert ON_NFS in text
    text = text.replace(ON_NFS, f"'{EXPORTS}', 'none', 'bind'")
    # or Salt's second run would add the options of that disk to fstab
    text = text.replace("- mkmnt: true", "- mkmnt: true\n    - bind_mount_copy_active_opts: false")
    shared = {"cms1": [needs_server.DIRECTORY], "mgmt1": needs_agent.DIRECTORIES}
    for host, directories in shared.items():
        for each in directories:
            lab.on(
                host,
                "sh",
                "-ec",
                f"mkdir -p {each} {EXPORTS}{each}; cp -a {each}/. {EXPORTS}{each}",
            )
    lab.on("master", "sh", "-c", 'printf %s "$1" > /mnt/cm-shared/hosts.sls', "sh", text)

    def apply(hosts):
        return lab.salt(hosts, "state.template", "/mnt/cm-shared/hosts.sls")

    apply([*CMS, "mgmt1"])
    apply(["mgmt2"])
    for host, states in apply(HOSTS).items():
        assert [name for name, state in states.items() if state["changes"]] == [], host
    for host, directories in shared.items():
        for each in directories:
            lab.on(peer(host), "findmnt", "--fstab", each)
            lab.on(host, "touch", f"{each}/seen")
            lab.on(peer(host), "rm", f"{each}/seen")
    for host in MGMT:
        needs = lab.library(host, "cmha_needs.gather", "agent")
        assert needs["reach"] == {"to": "cms.example.com:7182", "fault": None}, host
        assert (needs["listening"]["name"], needs["listening"]["is_own"]) == (
            "mgmt.example.com",
            True,
        )


@pytest.mark.parametrize("pair", PORTS)
def test_haproxy_follows_a_drill(lab, pair):
    assert who_is_served(lab, pair) == ["the master"]
    drilled = moves(lab, pair, "drill=True")
    assert [move["clients"]["away"] > 0 for move in drilled] == [True, True]


def test_a_slow_balancer_fails_no_failover(lab):
    with haproxy_with(lab, ("inter 1s fall 2 rise 1", "inter 2s fall 2 rise 4")):
        assert who_is_served(lab, "cms")
        (move,) = moves(lab, "cms")
        assert balancer.serves_login_page(lab)
    assert move["clients"]["away"] > move["away"]


def test_the_hosts_ask_for_a_master_that_cannot(lab):
    """For the master, the name leads to a host on which nothing listens."""
    elsewhere = "192.0.2.21 cms.example.com"
    lab.on("master", "sed", "-i", f"s/{NAMES}/{elsewhere}/", "/etc/hosts")
    try:
        assert who_is_served(lab, "cms") == CMS
    finally:
        lab.on("master", "sed", "-i", f"s/{elsewhere}/{NAMES}/", "/etc/hosts")


def test_a_balancer_that_does_not_follow(lab, use_recipe):
    use_recipe("HAProxy", timeouts={"clients": 1})
    without_check = [(" check port 7180", ""), (" check port 9000", ""), (" backup", "")]
    to_standby = [(f"server {active_node(lab, pair)} ", "# ") for pair in PORTS]
    with haproxy_with(lab, *without_check, *to_standby):
        assert list(why_unserved(lab, "cms")) == ["the master", *CMS]
        # the name is each MGMT host's own
        assert list(why_unserved(lab, "mgmt")) == ["the master"]
    with haproxy_with(lab, *without_check, ("option redispatch 1", "retries 0")):
        assert why_unserved(lab, "cms")
    with haproxy_with(lab, (":7182,", "")):
        assert "7182" in why_unserved(lab, "cms")["the master"]
    use_recipe("HAProxy")


def test_haproxy_passes_tls_through(lab):
    for host in CMS:
        lab.on(host, "sh", "-c", f"echo TLS=yes >> /etc/default/{SERVER}")
    lab.on(active_node(lab), "crm_resource", "--restart", "--resource", SERVER)
    wait_for(lab, active_node(lab), PAGE)
    assert who_is_served(lab, "cms") == ["the master"]
    with haproxy_with(lab, (",:7183", "")):
        asked = lab.ask(["cms1"], "cmha_clients.ask", "cms.example.com", "7180")["cms1"]
    assert asked == {"fault": "connection refused on port 7183, the target of a redirect"}
    for host in CMS:
        lab.on(host, "sed", "-i", "/^TLS=yes/d", f"/etc/default/{SERVER}")
    # port 7183 has to close, or the next move fails: the standby wouldn't open it
    lab.on(active_node(lab), "crm_resource", "--restart", "--resource", SERVER)
    served(lab, active_node(lab))


def test_a_floating_ip_moves_with_the_service(lab, use_recipe):
    use_recipe("A floating IP")
    orchestrated(lab)
    assert [name for name, step in orchestrated(lab).steps.items() if step["changes"]] == []
    wait_for_roles(lab, active_node(lab, "mgmt"))
    served(lab, active_node(lab))
    for pair, address in (("cms", "192.0.2.10"), ("mgmt", "192.0.2.20")):
        (move,) = moves(lab, pair)
        assert move["clients"]["away"] > 0
        assert f"{address}/24" in lab.on(move["to"], "ip", "address")
        assert who_is_served(lab, pair) == ["the master"]


@pytest.mark.parametrize(("pair", "address"), [("cms", "192.0.2.10"), ("mgmt", "192.0.2.20")])
def test_a_pruned_floating_ip_returns_and_the_service_runs_on(lab, use_recipe, pair, address):
    """A restart of systemd-networkd takes away the addresses that it doesn't know."""
    use_recipe("A floating IP")
    orchestrated(lab)
    host = active_node(lab, pair)
    service = {"cms": SERVER, "mgmt": "cloudera-scm-agent"}[pair]
    last_start = f"//node_state[@uname='{host}']//lrm_rsc_op[@id='{service}_last_0']"
    before = lab.on(host, "cibadmin", "--query", "--xpath", last_start)
    assert 'operation="start"' in before

    device = lab.on(host, "ip", "-oneline", "address", "show", "to", address).split()[1]
    lab.on(host, "ip", "address", "delete", f"{address}/24", "dev", device)
    wait_for(lab, host, f"ip address | grep -qF {address}/24")
    at_rest(lab, host)

    assert active_node(lab, pair) == host
    assert lab.on(host, "cibadmin", "--query", "--xpath", last_start) == before
    report = status(lab, pair)[1]
    found = [(each["code"], each["subject"]) for each in report["findings"]]
    assert (found, report["clients"]["answers"]) == ([("resource-failed", f"{pair}-ip")], True)

    assert lab.runner("cmha.recover", f"pair={pair}", "confirm=True")[0] == 0
    assert lab.on(host, "cibadmin", "--query", "--xpath", last_start) == before
    assert who_is_served(lab, pair) == ["the master"]


def test_haproxy_follows_a_crash(lab, use_recipe):
    use_recipe("HAProxy")
    lost = active_node(lab)
    lab.run("crash", lost)
    wait_for(lab, peer(lost), "curl -sf -m 2 -o /dev/null http://127.0.0.1:7180/")
    wait_for(lab, peer(lost), PAGE)
    assert status(lab)[1]["clients"]["answers"] is True

"""Pairs that somebody has set up by hand, after the guide."""

import pytest
from day_two import SITE_UNENCRYPTED, pillar
from guide import AGENT_FILE, PAIRS, follow

pytestmark = pytest.mark.lab(begins="converged")

PID_FILES = {
    "cloudera-scm-server": "/run/cloudera-scm-server.pid",
    "cloudera-scm-agent": "/run/cloudera-scm-agent/cloudera-scm-agent.pid",
}


@pytest.fixture(scope="module")
def orchestrated(lab):
    """The configuration of the pairs that the orchestration made, by name."""
    return {name: lab.cib(pair.hosts[0]) for name, pair in PAIRS.items()}


@pytest.mark.parametrize("name", PAIRS)
def test_the_guide_by_hand_gives_the_same_and_is_gone_on_with(lab, orchestrated, pure, name):
    pair = PAIRS[name]
    lab.run("reset", *pair.hosts)
    follow(lab, pair, names=pair.hosts)
    active, pid = running(lab, pair)

    def model(xml):
        """Without the pair's record."""
        found = pure("cib.configuration").model(xml)
        found["properties"].pop("cmha-served", None)
        return found

    guide, formula = model(lab.cib(pair.hosts[0])), model(orchestrated[name])

    # Deliberate: the alert that feeds the events, and operations with time limits of minutes, where the
    # guide's primitive has none; the one property that the lab's pillar has; and the constraint by which a
    # pair with cmha's agent heals, and the tags of the start guard and of a stop by hand. All else is
    # equal.
    tags = {"cmha-start-guard", "cmha-hold"}
    assert (set(formula.pop("tags")), guide.pop("tags")) == (tags, {})
    assert set(formula.pop("locations")) == ({"cmha-self-heal"} if name == "mgmt" else set())
    assert not guide.pop("locations")
    assert formula["properties"].pop("dc-deadtime") == "2s"
    assert set(formula.pop("alerts")) == {"cmha"}
    assert not guide.pop("alerts")
    operations = formula["primitives"][pair.service].pop("operations")
    assert set(operations) == {"start", "stop", "monitor"}
    assert not guide["primitives"][pair.service].pop("operations", None)
    assert guide == formula

    replaced = ["/etc/corosync/corosync.conf", *([AGENT_FILE] if name == "mgmt" else [])]
    by_hand = {path: lab.on(active, "cat", path) for path in replaced}
    with pillar(lab, "site: lab", SITE_UNENCRYPTED):
        done = lab.orchestrate()
    assert (done.code, done.failed) == (0, [])
    assert running(lab, pair) == (active, pid)
    for path, text in by_hand.items():
        (copy,) = lab.salt([active], "file.list_backups", path)[active].values()
        assert lab.on(active, "cat", copy["Location"]) == text
    configure = f"lab {name}: configure the cluster {pair.cluster_name} on {pair.hosts[0]}"
    states = done.steps[configure]["changes"]["ret"][pair.hosts[0]].values()
    (state,) = (each for each in states if each["changes"])
    ours = (f"{pair.service}:operations", "alerts:cmha", "properties:dc-deadtime")
    ours += ("tags:cmha-", "locations:cmha-")
    assert all(any(each in path for each in ours) for path in state["changes"])
    assert model(lab.cib(pair.hosts[0])) == model(orchestrated[name])


def test_the_agents_mode_is_the_other_deliberate_difference(lab, orchestrated):
    """After the guide was followed by hand and gone on with."""
    reads_metadata = ("runuser", "-u", "hacluster", "--", AGENT_FILE, "meta-data")
    assert lab.code("mgmt1", *reads_metadata) == 0
    lab.on("mgmt1", "chmod", "770", AGENT_FILE)
    assert lab.code("mgmt1", *reads_metadata) != 0
    states = lab.state(["mgmt1"], "cmha")["mgmt1"]
    assert states["cmha ocf agent"]["changes"] == {"mode": "0755"}
    assert lab.code("mgmt1", *reads_metadata) == 0


def running(lab, pair):
    """On which host of a pair the service runs, and as which process."""
    (active,) = [
        host for host in pair.hosts if lab.code(host, "service", pair.service, "status") == 0
    ]
    return active, lab.on(active, "cat", PID_FILES[pair.service])

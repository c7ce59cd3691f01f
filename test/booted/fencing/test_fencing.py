"""A running pair gets fencing, and only one that works. The tests tell one story, in their order."""

import re

import pytest
import recipes
import yaml
from cmhalab.settings import BMC_PASSWORD as PASSWORD
from day_two import (
    SERVER,
    configuration,
    it_is_good,
    nobody_can_read,
    orchestrated,
    status,
)
from fenced_pair import (
    OFTEN,
    WRONG,
    declare_fencing,
)
from labs import CMS, HERE, booted_pair
from wording import has_facts

SECRET = re.compile(r"passw|passphrase|secret|key|token|cookie|community|credential", re.IGNORECASE)


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("fencing", LAB_BMC="yes") as lab:
        yield lab


@pytest.fixture(scope="module")
def site(lab):
    return lab.on("master", "cat", "/srv/pillar/cmha.sls")


def properties(lab, host="cms1"):
    return {
        name: lab.on(host, "crm_attribute", "--query", "--quiet", "--name", name, check=False)
        for name in ("stonith-enabled", "no-quorum-policy")
    }


GUIDES = {"stonith-enabled": "false", "no-quorum-policy": "ignore"}


def test_without_fencing_everybody_is_told(lab, site):
    done = orchestrated(lab)
    assert any("both hosts would run the service" in line for line in done.warnings)
    assert properties(lab) == GUIDES
    assert status(lab)[1]["twice"] == CMS
    assert f"if the network between cms1 and cms2 is cut, {SERVER} runs on both" in shown(lab)


def shown(lab):
    return lab.shown("cmha.status", "pair=cms")[0]


def test_a_device_of_somebodys_is_tried_before_fencing_is_turned_on(lab, site):
    """Pillar has none, and only says that there shall be fencing."""
    device = (
        "crm configure primitive by-hand stonith:fence_ipmilan params ip=198.51.100.250 lanplus=1"
    )
    for host in CMS:
        lab.on(host, "apt-get", "-qq", "install", "fence-agents", "ipmitool")
    lab.on("cms1", "sh", "-c", f"{device} username=x pcmk_host_list=cms2")
    lab.write_pillar(site.replace("stonith-enabled: false", "stonith-enabled: true"), CMS)
    for states in lab.state(CMS).values():
        assert all(each["result"] for each in states.values()), states
    assert properties(lab) == GUIDES
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    assert "by-hand (stonith:fence_ipmilan) doesn't work from cms1: " in done.printed
    assert properties(lab) == GUIDES
    lab.on("cms1", "crm", "--force", "configure", "delete", "by-hand")
    lab.write_pillar(site, CMS)


def test_an_agent_that_is_not_there_is_one_line(lab, site):
    for host in CMS:
        lab.on(host, "apt-get", "-qq", "remove", "fence-agents")
    declare_fencing(lab, site, PASSWORD, packages="[]")
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    assert (
        "the fence agent fence_ipmilan isn't installed; name its package in cmha:fencing:packages"
        in done.printed
    )
    assert properties(lab) == GUIDES


def test_a_wrong_password_is_one_line_and_nothing_is_configured(lab, site):
    declare_fencing(lab, site, WRONG)
    before = lab.cib("cms1")
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    for device, host in (("fence-cms1", "cms2"), ("fence-cms2", "cms1")):
        assert f"{device} (stonith:fence_ipmilan) doesn't work from {host}: " in done.printed
    assert WRONG not in done.printed
    assert configuration(lab.cib("cms1")) == configuration(before)


def test_highstate_leaves_new_devices_to_the_orchestration(lab, site):
    declare_fencing(lab, site, PASSWORD)
    for states in lab.state(CMS).values():
        assert all(each["result"] for each in states.values()), states
        (waits,) = (
            each for name, each in states.items() if "cluster waits for the orchestration" in name
        )
        assert "both hosts first have to test fence-cms1 and fence-cms2" in waits["comment"]
    assert properties(lab) == GUIDES


def test_the_orchestration_turns_fencing_on(lab, site):
    with lab.client() as seen:
        done = orchestrated(lab)
    assert seen["missed"] == []
    assert "see that cms1 and cms2 can fence each other" in done.printed
    assert properties(lab) == {"stonith-enabled": "true", "no-quorum-policy": "stop"}
    assert not [line for line in done.warnings if "both hosts would run the service" in line]
    assert orchestrated(lab).changed == {}
    for states in lab.state(CMS).values():
        assert not any(each["changes"] for each in states.values()), states
    it_is_good(lab)
    report = status(lab)[1]
    assert (report["twice"], report["fencing"]["on"], report["fencing"]["last"]) == ([], True, {})
    assert report["fencing"]["devices"] == {"fence-cms1": ["cms2"], "fence-cms2": ["cms1"]}


PASSWORDS = ("sh", "-c", "cd /etc/cmha/fencing && sha256sum *")


def test_a_password_that_somebody_changed_on_a_host_is_put_right(lab):
    before = lab.on("cms1", *PASSWORDS)
    lab.on("cms1", "sh", "-c", "echo exit 1 >>/etc/cmha/fencing/fence-cms2")
    assert "cmha passwords of fence devices" in str(orchestrated(lab).changed)
    assert lab.on("cms1", *PASSWORDS) == before
    it_is_good(lab)


def test_a_device_that_is_changed_to_a_wrong_one_leaves_the_pair_as_it_was(lab, site):
    before = configuration(lab.cib("cms1")), lab.on("cms1", *PASSWORDS)
    declare_fencing(lab, site, WRONG)
    done = lab.orchestrate()
    assert done.failed == ["lab cms: see that cms1 and cms2 can fence each other"]
    assert WRONG not in done.printed
    assert (configuration(lab.cib("cms1")), lab.on("cms1", *PASSWORDS)) == before
    declare_fencing(lab, site, PASSWORD)
    assert orchestrated(lab).changed == {}
    it_is_good(lab)


def test_highstate_declares_no_level_by_which_a_host_could_not_be_fenced(lab):
    site, before = lab.on("master", "cat", "/srv/pillar/cmha.sls"), configuration(lab.cib("cms1"))
    level = "fencing_levels: {all: {target-pattern: cms, index: 1, devices: [fence-cms2]}}"
    lab.write_pillar(site.replace(OFTEN, f"{OFTEN}\n    {level}"), CMS)
    for states in lab.state(CMS).values():
        waits = states["cmha cluster waits for the orchestration"]
        assert "pillar changes fencing_levels:all, on which fencing depends" in waits["comment"]
    assert has_facts(lab.orchestrate().printed, "fencing_levels: … cms1: level")
    assert configuration(lab.cib("cms1")) == before
    lab.write_pillar(site, CMS)


@pytest.mark.parametrize("agent", recipes.fencing())
def test_the_agents_know_what_the_recipes_say(lab, agent):
    known = lab.library("cms1", "crm_agents.parameters", f"stonith:{agent}")
    assert recipes.parameters(recipes.fencing()[agent]) - set(known) == set()


def test_each_secret_in_the_metadata_of_the_agents_is_hidden(lab, pure):
    listed = yaml.safe_load((HERE.parent / "data/secret-parameters.yaml").read_text())
    each_one = 'for agent in /usr/sbin/fence_*; do timeout 9 "$agent" -o metadata </dev/null; done'
    metadata = lab.on("cms1", "sh", "-c", each_one, check=False)
    parameters = re.findall(r'<parameter name="(\w+)"(.*?)</parameter>', metadata, re.DOTALL)
    speak_of_one = {name for name, text in parameters if SECRET.search(name + text)}
    assert speak_of_one >= set(listed["fence-agents"])
    shown = {name for name in speak_of_one if pure("pacemaker.values").masked("x", name) == "x"}
    assert {name for name in shown if not name.endswith("_script")} <= set(listed["harmless"])


def test_nobody_can_read_the_password(lab):
    nobody_can_read(lab, PASSWORD)

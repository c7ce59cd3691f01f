"""Which packages fence agents need."""

import pytest

EACH, ALL, GLUE = "fence-agents-{agent}", "fence-agents", "cluster-glue"


@pytest.fixture
def packages(pure):
    return pure("fencing.packages").by_program


def test_each_agent_is_in_the_package_that_debian_has_it_in(packages, formula_yaml):
    known = formula_yaml("test/data/fence-packages.yaml")
    by_hand = {"fence_sbd": known.pop("fence_sbd")}
    found = {agent: packages([f"stonith:{agent}"], EACH, None)[agent] for agent in known}
    assert (found, packages(by_hand, EACH, None)) == (known, {})


@pytest.mark.parametrize(
    ("agents", "of_agents", "of_plugins", "needed"),
    [
        (["stonith:fence_idrac"], ALL, GLUE, {"fence_idrac": ALL, "ipmitool": "ipmitool"}),
        (["fence_xvm"], ALL, GLUE, {"fence_xvm": "fence-virt"}),
        (["external/ipmi"], EACH, GLUE, {"stonith": GLUE, "ipmitool": "ipmitool"}),
        (["external/ipmi"], EACH, None, {}),
        (["external/sbd", "fence_sbd", "fence_watchdog"], EACH, GLUE, {}),
        (["stonith:apcmaster"], EACH, GLUE, {"stonith": GLUE}),
        # what somebody has typed wrong, or written, keeps no other package from being installed
        (["fence_ipmlan", "fence_our_own"], EACH, GLUE, {}),
        (
            ["fence_aws", "fence_ilo4_ssh"],
            EACH,
            GLUE,
            {"fence_aws": "fence-agents-aws", "fence_ilo4_ssh": "fence-agents-ilo-ssh"},
        ),
    ],
)
def test_what_has_to_be_there(packages, agents, of_agents, of_plugins, needed):
    assert packages(agents, of_agents, of_plugins) == needed


@pytest.mark.parametrize("name", ["amt-ws", "aws-vpc-net", "hetzner-cloud"])
def test_agents_that_only_the_spec_file_has(packages, name):
    program = f"fence_{name.replace('-', '_')}"
    assert packages([f"stonith:{program}"], EACH, None) == {program: f"fence-agents-{name}"}

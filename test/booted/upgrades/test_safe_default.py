"""A site that the last release with the guide's defaults has built from its README's pillar gets each of the
protections, while the service runs."""

import pytest
import watchdogs
from cmhalab import examples, states
from cmhalab.settings import FORMULA_ON_MASTER
from day_two import active_node, it_is_good, orchestrated, status
from labs import CMS, booted_pair
from older_formula import ON_MASTER, archive, serve
from upgrading import highstates, server, sync

RELEASE = "1a355788"
ONE_LINE = "  qnetd: third\n"
TWO_NODES = "  corosync: {quorum: {two_node: 1}}\n"  # confirms that the third host is to go
GUIDE = TWO_NODES + "  pacemaker: {properties: {stonith-enabled: false}}\n"
SITE = states.pair_alone(examples.in_the_lab("smallest"), "cms")


@pytest.fixture(
    scope="module",
    params=[("", ONE_LINE, TWO_NODES, GUIDE), (ONE_LINE, GUIDE)],
    ids=["later", "at-once"],
)
def lines(request):
    return request.param


@pytest.fixture(scope="module")
def lab(ready, lines):
    formula = archive(RELEASE)
    with booted_pair("safe", LAB_CM="7", LAB_THIRD="yes") as lab:
        lab.write_pillar(SITE.replace(ONE_LINE, ""), CMS)
        serve(lab, ON_MASTER, formula)
        orchestrated(lab)
        serve(lab, FORMULA_ON_MASTER)
        sync(lab)
        yield lab


def protection(lab):
    fences = lab.on("cms1", "crm_attribute", "--query", "--quiet", "--name", "stonith-enabled")
    armed = [watchdogs.is_armed(lab, host) for host in CMS]
    has_two_node = "2Node" in lab.on("cms1", "corosync-quorumtool", "-s")
    return (
        fences,
        "cmha-manual-fencing" in lab.on("cms1", "crm_resource", "-l"),
        armed,
        has_two_node,
    )


EXPECTED = {
    GUIDE: ("false", False, [False, False], True),
    "": ("true", True, [False, False], True),
    TWO_NODES: ("true", True, [False, False], True),
    ONE_LINE: ("true", False, [True, True], False),
}


def test_only_the_orchestration_changes_the_protection_and_a_client_misses_nothing(lab, lines):
    running = active_node(lab), server(lab)
    for before, line in zip((GUIDE, *lines), lines):
        lab.write_pillar(SITE.replace(ONE_LINE, line), CMS)
        with lab.client() as seen:
            highstates(lab)
            assert protection(lab) == EXPECTED[before]
            planned = lab.typed("cmha.plan")[1]
            code, shown = lab.typed("state.orch", "cmha.orchestrate")
            print(planned, shown)
        assert (code, protection(lab)) == (0, EXPECTED[line])
        assert "error" not in planned
        assert ("stonith-enabled" in planned) == (GUIDE in (before, line))
        assert (seen["asked"] > 20, seen["missed"]) == (True, [])
        assert (active_node(lab), server(lab)) == running
        assert orchestrated(lab).changed == {}
        if line in (ONE_LINE, GUIDE):
            it_is_good(lab)
        else:
            assert [each["code"] for each in status(lab)[1]["findings"]] == ["cannot-fence"]
    assert [watchdogs.resets(lab, host) for host in CMS] == [[], []]

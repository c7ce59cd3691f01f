"""A lab with the hosts of one pair is put back like any other, and its pillar has no other pair."""

import pytest
from labs import CMS, MGMT, booted, own_name

pytestmark = pytest.mark.lab  # which begins from no state of the tests' own lab


@pytest.mark.parametrize(("pair", "hosts", "other"), [("cms", CMS, "mgmt"), ("mgmt", MGMT, "cms")])
def test_it_is_put_back_and_status_misses_nobody(ready, pair, hosts, other):
    with booted(own_name("pair"), LAB_HOSTS=" ".join(hosts)) as lab:
        lab.run("restore", "converged", pair)
        code, data = lab.runner("cmha.status")
        assert (code, data["errors"], list(data["sites"]["lab"])) == (0, [], [pair])
        refused = lab.run("restore", "converged", other, check=False)
        assert refused.returncode == 69
        assert refused.stderr.endswith(f"has no host of the pair {other}\n")


def test_a_whole_lab_is_put_back_without_its_servers(ready):
    with booted(own_name("pair"), "converged", "mgmt") as lab:
        assert list(lab.runner("cmha.status")[1]["sites"]["lab"]) == ["mgmt"]

"""force=True on a whole site, against a forecast that is right, and against one that is wrong."""

import pytest
import whole_site
from day_two import acted, active_node, at_rest, moved, peer
from healing import last_entry
from whole_site import is_served

pytestmark = pytest.mark.lab

DONE = (0, [])
DRIVER = "/usr/share/java/postgresql-connector-java.jar"


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("force") as lab:
        yield lab


def test_force_overrides_a_forecast_and_comes_back_if_that_was_right(lab):
    here = active_node(lab)
    with moved(lab, peer(here), DRIVER):
        code, codes, data = acted(lab, "leave", here)
        assert (code, codes) == (1, ["jdbc-driver-missing"])
        assert "force=True" in data["error"] and "preflight:skip: [driver]" in data["error"]
        assert acted(lab, "leave", here, "force=True")[0] == 1
        assert (active_node(lab), is_served(lab, "cms")) == (here, True)
    last = last_entry(lab, "cms", "leave")
    assert (last["ok"], last["cause"].startswith("cmha.leave force=True: ")) == (False, True)
    assert acted(lab, "rejoin", peer(here))[:2] == DONE
    at_rest(lab, here)


def test_force_overrides_a_forecast_that_is_wrong(lab):
    """The stand-in's schema is the same for all patches of a release."""
    here = active_node(lab)
    lab.on(here, "dpkg", "--install", "/root/7.4.2.deb")
    assert acted(lab, "failover", "cms")[:2] == (1, ["cloudera-version-mismatch"])
    assert acted(lab, "failover", "cms", "force=True")[:2] == DONE
    lab.on(here, "dpkg", "--install", "/root/7.4.4.deb")
    assert (active_node(lab), is_served(lab, "cms"), lab.faults()) == (peer(here), True, [])

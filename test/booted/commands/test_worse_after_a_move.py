"""A move after which clients or agents fare worse than before goes back: a whole site, behind HAProxy."""

from contextlib import contextmanager

import pytest
import whole_site
from day_two import SERVER, acted, active_node, peer
from labs import CMS

pytestmark = pytest.mark.lab

SETTINGS = f"/etc/default/{SERVER}"
TRUSTSTORE = "/var/lib/cloudera-scm-agent/agent-cert/cm-auto-global_truststore.jks"
UNSERVED = (1, ["client-address-not-served"])


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("worse") as lab:
        yield lab


@pytest.fixture
def here(lab):
    whole_site.wait_until_whole(lab)
    return active_node(lab)


@contextmanager
def forbidding(lab, *hosts):
    for host in hosts:
        lab.on(host, "sed", "-i", "s/^PAGES=.*/PAGES=forbidden/", SETTINGS)
    try:
        yield
    finally:
        for host in hosts:
            lab.on(host, "sed", "-i", "s/^PAGES=.*/PAGES=fine/", SETTINGS)


def test_a_move_to_a_server_that_says_403_goes_back(lab, here):
    with forbidding(lab, peer(here)):
        code, codes, data = acted(lab, "failover", "cms")
    assert (code, codes) == UNSERVED
    assert "403" in data["error"]
    assert (active_node(lab), whole_site.is_served(lab, "cms")) == (here, True)


def test_a_403_that_was_always_there_moves_nothing_back(lab, here):
    with forbidding(lab, *CMS):
        assert acted(lab, "failover", "cms")[:2] == (0, [])
    assert active_node(lab) == peer(here)


def test_a_move_to_a_server_that_does_not_trust_the_agents_goes_back(lab, here):
    stranger = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=stranger -keyout /dev/null"
    lab.write(peer(here), TRUSTSTORE, lab.on("master", *stranger.split()) + "\n")
    code, codes, data = acted(lab, "failover", "cms", "force=True")
    assert (code, codes) == UNSERVED
    assert "(from mgmt1)" in data["error"]
    assert active_node(lab) == here

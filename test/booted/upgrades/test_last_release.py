"""A running pair goes from the last release of cmha to this checkout, and back: docs/operations.md. Nothing
of the service is touched. The tests tell one story, in their order."""

import pytest
import releases
from cmhalab.settings import FORMULA_ON_MASTER
from day_two import KEY_FILE, applied, cms_alone, it_is_good, orchestrated
from older_formula import ON_MASTER, serve
from upgrading import built_by, highstates, it_fails_over, server, sync, untouched


@pytest.fixture(scope="module")
def lab(ready):
    with built_by(releases.LAST, "last") as lab:
        yield lab


def test_status_is_right_before_anything_is_synchronised(lab):
    with untouched(lab):
        serve(lab, FORMULA_ON_MASTER)
        it_is_good(lab)


def test_status_is_right_with_the_master_alone_synchronised(lab):
    with untouched(lab):
        lab.on("master", "salt-run", "saltutil.sync_all")
        it_is_good(lab)


def test_highstates_are_safe_before_the_hosts_are_synchronised(lab):
    with untouched(lab):
        highstates(lab)
        it_is_good(lab)


def test_the_orchestration_brings_a_key_and_then_restarts_nothing(lab):
    before = server(lab)
    with lab.client() as seen:
        done = orchestrated(lab)
    assert (server(lab), seen["missed"]) == (before, [])
    assert all("totem.secauth" in keys for _, keys in applied(done).values())
    with untouched(lab):
        assert orchestrated(lab).restarted == {}
        assert orchestrated(lab).changed == {}
        it_is_good(lab)
    it_fails_over(lab)


def test_the_way_back_restarts_nothing(lab):
    key = cms_alone(f"corosync: {{authkey: {lab.on('cms1', 'base64', '-w0', KEY_FILE)}}}")
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(site.replace("cluster_name: cmf", key))
    with untouched(lab):
        serve(lab, ON_MASTER)
        sync(lab)
        assert orchestrated(lab).restarted == {}
        it_is_good(lab)
    it_fails_over(lab)
    assert lab.runner("cmha.history")[0] == 0

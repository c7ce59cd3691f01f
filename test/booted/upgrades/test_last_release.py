"""A running pair goes from the last release of cmha to this checkout, and back: docs/operations.md. Nothing
of the service is touched. The tests tell one story, in their order."""

import pytest
import releases
from cmhalab.settings import FORMULA_ON_MASTER
from day_two import KEY_FILE, applied, cms_alone, it_is_good, orchestrated
from labs import CMS
from older_formula import ON_MASTER, serve
from upgrading import built_by, highstates, it_fails_over, server, sync, untouched


@pytest.fixture(scope="module")
def lab(ready):
    with built_by(releases.LAST, "last") as lab:
        yield lab


def has_todays_modules(lab):
    functions = lab.salt(CMS, "sys.list_functions", "cmha_host")
    return {host: "cmha_host.ask" in names for host, names in functions.items()}


def test_status_is_right_before_anything_is_synchronised(lab):
    with untouched(lab):
        serve(lab, FORMULA_ON_MASTER)
        it_is_good(lab)


def test_status_is_right_with_the_master_alone_synchronised(lab):
    with untouched(lab):
        lab.on("master", "salt-run", "saltutil.sync_all")
        it_is_good(lab)
    assert has_todays_modules(lab) == {"cms1": False, "cms2": False}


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
        lab.on(
            "cms1", "cibadmin", "--delete", "--xpath", "//cluster_property_set[@id='cmha-record']"
        )
        it_is_good(lab)
    it_fails_over(lab)
    assert lab.runner("cmha.history")[0] == 0


def test_a_master_with_only_the_new_runner_says_so(lab):
    serve(lab, FORMULA_ON_MASTER)
    lab.on("master", "salt-run", "saltutil.sync_runners")
    said = lab.on("master", "sh", "-c", "salt-run cmha.status 2>&1", check=False)
    assert "run salt-run saltutil.sync_all" in said and "Traceback" not in said, said


def test_a_failover_syncs_the_hosts_by_itself(lab):
    lab.on("master", "salt-run", "saltutil.sync_all")
    it_fails_over(lab)
    assert has_todays_modules(lab) == {"cms1": True, "cms2": True}

"""A running pair goes from the last release of cmha to this checkout, and back: docs/operations.md. Nothing
of the service is touched. The tests tell one story, in their order."""

import pytest
import releases
from cmhalab.settings import FORMULA_ON_MASTER
from day_two import active_node, it_is_good, orchestrated, peer
from labs import CMS
from older_formula import ON_MASTER, serve
from starts_by_hand import is_refused
from upgrading import built_by, highstates, it_fails_over, sync, untouched


@pytest.fixture(scope="module")
def lab(ready):
    with built_by(releases.LAST, "last") as lab:
        yield lab


@pytest.fixture(scope="module", autouse=True)
def released_code(lab):
    """The digest of the last release's modules."""
    return lab.ask(["cms1"], "cmha_host.code")["cms1"]


def list_hosts_with(lab, code):
    return sorted(host for host, its in lab.ask(CMS, "cmha_host.code").items() if its == code)


def test_status_is_right_before_anything_is_synchronised(lab):
    with untouched(lab):
        serve(lab, FORMULA_ON_MASTER)
        it_is_good(lab)


def test_status_is_right_with_the_master_alone_synchronised(lab, released_code):
    with untouched(lab):
        lab.on("master", "salt-run", "saltutil.sync_all")
        it_is_good(lab)
    assert list_hosts_with(lab, released_code) == CMS


def test_highstates_are_safe_before_the_hosts_are_synchronised(lab):
    with untouched(lab):
        highstates(lab)
        it_is_good(lab)
    assert is_refused(lab, peer(active_node(lab)))


def test_the_orchestration_restarts_nothing(lab):
    with untouched(lab):
        assert orchestrated(lab).restarted == {}
        assert orchestrated(lab).changed == {}
        it_is_good(lab)
    it_fails_over(lab)


def test_the_way_back_restarts_nothing(lab):
    with untouched(lab):
        serve(lab, ON_MASTER)
        sync(lab)
        assert orchestrated(lab).restarted == {}
        it_is_good(lab)
    assert is_refused(lab, peer(active_node(lab)))
    it_fails_over(lab)
    assert lab.runner("cmha.history")[0] == 0


def test_a_master_with_only_the_new_runner_says_so(lab):
    serve(lab, FORMULA_ON_MASTER)
    lab.on("master", "salt-run", "saltutil.sync_runners")
    said = lab.on("master", "sh", "-c", "salt-run cmha.status 2>&1", check=False)
    assert "run salt-run saltutil.sync_all" in said and "Traceback" not in said, said


def test_a_failover_syncs_the_hosts_by_itself(lab, released_code):
    lab.on("master", "salt-run", "saltutil.sync_all")
    assert list_hosts_with(lab, released_code) == CMS
    it_fails_over(lab)
    assert list_hosts_with(lab, released_code) == []

"""A minion that also has another formula's module `crm`."""

import pytest
import salt.loader

ANOTHER = """
def __virtual__():
    return "crm"

def status():
    return 0

def cluster_status():
    return 0
"""


@pytest.fixture
def modules_with(minion_opts, tmp_path):
    """The modules of a minion with that pillar."""
    (tmp_path / "modules").mkdir()
    (tmp_path / "modules" / "crmshmod.py").write_text(ANOTHER)
    opts = {**minion_opts, "extension_modules": str(tmp_path)}
    return lambda pillar: salt.loader.minion_mods({**opts, "pillar": pillar}, utils={})


@pytest.mark.parametrize("first", ["crm.status", "crm.cluster_status"])
def test_on_a_host_of_a_site_cmhas_own_functions_count(modules_with, first):
    """Whichever was loaded first; and the other formula's own are there, too."""
    modules = modules_with({"cmha": {"site": "east"}})
    assert modules[first]
    assert "crm.export" in modules
    assert "crm.cluster_status" in modules
    assert modules["crm.status"].__module__.endswith(".crm")


@pytest.mark.parametrize("first", ["crm.status", "crm.cluster_status", "crm.export"])
def test_on_another_host_the_other_formulas_functions_count(modules_with, first):
    modules = modules_with({"cluster": {"name": "hana"}})
    assert modules[first]
    assert modules["crm.status"]() == 0

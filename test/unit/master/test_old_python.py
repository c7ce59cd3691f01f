"""Salt under a Python that is older than cmha's library needs."""

import ast
import runpy
import sys

import pytest
from pillars import SITE
from sites_at_master import of

LINE = (
    "cms2 runs Salt under Python {}, and cmha needs 3.9 or later; install Salt 3006 or later there from the "
    "Salt Project's packages, which bring their own Python"
)


@pytest.fixture
def preflight(master_of, fitness, monkeypatch):
    """The errors of a site whose host cms2 has these grains, and can't load cmha's modules."""

    def run(grains):
        def answer(host):
            return "ERROR: invalid syntax" if host == "cms2" else fitness(host)

        runner = master_of(of(SITE), **{"cmha_host.fitness": answer})
        monkeypatch.setattr(
            "salt.utils.minions.get_minion_data", lambda host, opts: (host, grains, {})
        )
        return runner.preflight()["errors"], runner.hosts.asked

    return run


@pytest.mark.parametrize("minor", [6, 8])
def test_one_line_names_the_python_and_the_host_gets_no_modules(preflight, minor):
    errors, jobs = preflight({"pythonversion": [3, minor, 15, "final", 0]})
    assert errors == [f"site east, pair cms: {LINE.format(f'3.{minor}')}"]
    assert jobs == ["cmha_host.fitness"]


@pytest.mark.parametrize(
    "grains",
    [None, {}, *({"pythonversion": each} for each in ([3, 9, 0], [3, 10, 0], "3.8", [], None))],
)
def test_with_another_or_an_unknown_python_the_hosts_own_error_stands(preflight, grains):
    assert preflight(grains)[0] == ["site east, pair cms: cms2: invalid syntax"]


def test_the_library_says_why_it_can_not_be_imported(formula, monkeypatch):
    monkeypatch.setattr(sys, "version_info", (3, 8, 20))
    with pytest.raises(ImportError, match="runs under Python 3.8, and cmha needs 3.9 or later"):
        runpy.run_path(str(formula / "_utils/_cmha/__init__.py"))


@pytest.mark.parametrize("path", ["_utils/_cmha/__init__.py", "_runners/cmha.py"])
def test_python_3_6_gets_as_far_as_that(formula, path):
    tree = ast.parse((formula / path).read_text(), feature_version=(3, 6))
    assert "__future__" not in {getattr(node, "module", None) for node in tree.body}

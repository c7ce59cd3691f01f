"""A digest of the formula's modules."""

import gc
import importlib
import itertools
import sys

import pytest


@pytest.fixture
def code(pure):
    return pure("util.code_digest")


@pytest.fixture
def synced(tmp_path):
    """What Salt has synced to a directory."""
    for kind in ("utils", "modules", "states", "beacons", "output"):
        (tmp_path / kind).mkdir()
        (tmp_path / kind / "cmha_a.py").write_text(kind)
    return tmp_path


def test_the_same_modules_have_the_same_digest(code, synced):
    digest = code.synced(str(synced))
    (synced / "modules" / "__pycache__").mkdir()
    (synced / "output" / "cmha_a.py").write_text("no host needs it")
    assert code.synced(str(synced)) == digest


def test_what_a_master_serves_has_the_digest_of_what_hosts_get(code, synced, tmp_path):
    paths = []
    for kind in code.KINDS:
        served = tmp_path / "roots" / f"_{kind}" / "cmha_a.py"
        served.parent.mkdir(parents=True)
        served.write_text(kind)
        paths.insert(0, str(served))
    assert code.digest(paths) == code.synced(str(synced))
    assert code.digest(paths[1:]) != code.synced(str(synced))


def test_a_sites_own_modules_make_no_difference(code, synced):
    """Else each command would sync a host that has modules of two environments."""
    before = code.synced(str(synced))
    (synced / "modules/hadoop.py").write_text("")
    assert code.synced(str(synced)) == before


def test_each_module_of_the_formula_counts(code, formula):
    paths = [str(path) for path in formula.glob("_*/**/*.py")]
    assert code.of_modules(paths) == code.digest(paths)


def test_some_kinds_alone(code, synced):
    some = code.synced(str(synced), ("utils", "states"))
    (synced / "modules" / "cmha_a.py").write_text("another")
    assert code.synced(str(synced), ("utils", "states")) == some != code.synced(str(synced))


@pytest.mark.parametrize("kind", ["utils", "modules", "states", "beacons"])
@pytest.mark.parametrize("change", ["content", "name", "more", "less"])
def test_other_modules_have_another_digest(code, synced, kind, change):
    before, path = code.synced(str(synced)), synced / kind / "cmha_a.py"
    if change == "content":
        path.write_text("another")
    elif change == "name":
        path.rename(synced / kind / "cmha_b.py")
    elif change == "more":
        (synced / kind / "cmha_b.py").write_text("")
    else:
        path.unlink()
    assert code.synced(str(synced)) != before


def test_what_was_imported_is_imported_anew(code, tmp_path, monkeypatch):
    monkeypatch.syspath_prepend(str(tmp_path / "utils"))
    (tmp_path / "utils").mkdir()
    source = tmp_path / "utils" / "cmha_of_this_test.py"
    source.write_text("TEXT = 'old'")
    assert importlib.import_module(source.stem).TEXT == "old"
    source.write_text("TEXT = 'newer'")
    assert importlib.import_module(source.stem).TEXT == "old"
    code.forget(str(tmp_path))
    assert importlib.import_module(source.stem).TEXT == "newer"
    code.forget(str(tmp_path / "util"))  # another directory, whose name begins so
    assert source.stem in sys.modules
    monkeypatch.delitem(sys.modules, source.stem)


def test_a_module_may_come_while_others_are_forgotten(code, tmp_path, monkeypatch):
    """Python looks for garbage whenever it has made some objects, and Salt's finalizers import."""
    # more than the pairs that Python keeps in stock, for which it needn't make anything
    monkeypatch.setattr(sys, "modules", {**sys.modules, **{f"m{n}": sys for n in range(5000)}})
    names, before = (f"late{number}" for number in itertools.count()), gc.get_threshold()
    gc.callbacks.append(lambda *_: sys.modules.update({next(names): sys}))
    gc.set_threshold(1)
    try:
        code.forget(str(tmp_path))
    finally:
        gc.set_threshold(*before)
        gc.callbacks.pop()
    assert "late0" in sys.modules


@pytest.mark.parametrize("file", ["__init__.py", "cib/edit.py"])
def test_the_library_is_in_the_digest(code, synced, tmp_path, file):
    on_host, served = synced / "utils/_cmha" / file, tmp_path / "roots/_utils/_cmha" / file
    for path in (on_host, served):
        path.parent.mkdir(parents=True)
        path.write_text("old")
    at_master = code.digest([str(served), str(synced / "utils/cmha_a.py")])
    assert code.synced(str(synced), ("utils",)) == at_master
    on_host.write_text("new")
    assert code.synced(str(synced), ("utils",)) != at_master


def test_two_files_of_the_library_differ_by_their_folder(code, synced):
    for folder in ("actions", "checks"):
        (synced / "utils/_cmha" / folder).mkdir(parents=True)
    file = synced / "utils/_cmha/actions/status.py"
    file.write_text("")
    before = code.synced(str(synced))
    file.rename(synced / "utils/_cmha/checks/status.py")
    assert code.synced(str(synced)) != before

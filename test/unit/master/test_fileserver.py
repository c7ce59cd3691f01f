"""What a master serves, by Salt's own file server."""

import shutil

import pytest
import salt.config
import salt.fileserver


@pytest.fixture
def roots(tmp_path):
    (tmp_path / "roots/_utils").mkdir(parents=True)
    (tmp_path / "roots/_utils/a.py").write_text("A = 1")
    (tmp_path / "roots/cmha").mkdir()
    (tmp_path / "roots/cmha/defaults.yaml").write_text("x: ü")
    return tmp_path / "roots"


@pytest.fixture
def opts(roots, tmp_path):
    """Of a master that has the formula in the environment prod."""
    config = tmp_path / "master"
    config.write_text(f"root_dir: {tmp_path}\nfile_roots: {{prod: ['{roots}'], base: []}}\n")
    return salt.config.master_config(str(config))


@pytest.fixture
def served(pure):
    return pure("master.fileserver")


def test_the_defaults_of_an_environment(served, opts):
    assert served.defaults(opts, "prod") == ({"x": "ü"}, None)
    assert served.defaults(opts, "base") == (None, None)
    assert served.environments(opts) == ["base", "prod"]


def test_a_file_server_that_has_no_destroy(served, opts, monkeypatch):
    monkeypatch.delattr(salt.fileserver.Fileserver, "destroy", raising=False)
    assert served.environments(opts) == ["base", "prod"]


@pytest.mark.parametrize("table", ["defaults", "platforms"])
def test_the_digest_is_of_both_tables(served, opts, roots, table):
    (roots / "cmha/platforms.yaml").write_text("a: 1")
    _, before = served.defaults(opts, "prod")
    (roots / f"cmha/{table}.yaml").write_text("a: 2")
    assert served.defaults(opts, "prod")[1] not in (before, None)


def test_modules_by_their_kind(served, opts, roots):
    (roots / "_modules/deep").mkdir(parents=True)
    for name in ("_modules/b.py", "_modules/b.pyc", "_modules/deep/c.py", "_grains/d.py", "e.py"):
        (roots / name).parent.mkdir(exist_ok=True)
        (roots / name).write_text("")
    found = served.modules(opts, "prod")
    assert {kind: paths for kind, paths in found.items() if paths} == {
        "utils": [str(roots / "_utils/a.py")],
        "modules": [str(roots / "_modules/b.py")],
    }


def test_a_file_that_is_listed_and_gone(served, opts, roots):
    """Salt keeps its list for a while; and an editor's lock is a link that leads nowhere."""
    (roots / "_utils/.#a.py").symlink_to("somebody@host.7:1")
    (roots / "_utils/b.py").write_text("")
    assert len(served.modules(opts, "prod")["utils"]) == 2
    (roots / "_utils/b.py").unlink()
    assert served.modules(opts, "prod")["utils"] == [str(roots / "_utils/a.py")]


def test_whether_a_master_has_what_it_serves(served, opts, roots, tmp_path):
    (roots / "_utils/cmha_a.py").write_text("A = 1")
    (roots / "_runners").mkdir()
    (roots / "_runners/cmha.py").write_text("")
    opts = {**opts, "saltenv": "prod", "extension_modules": str(tmp_path / "extmods")}
    of_hosts, current = served.code(opts)
    assert not current
    for kind in ("runners", "utils"):
        shutil.copytree(roots / f"_{kind}", tmp_path / "extmods" / kind)
    assert served.code(opts) == (of_hosts, True)
    (roots / "_runners/cmha.py").write_text("A = 1")  # hosts don't get it
    assert served.code(opts) == (of_hosts, False)
    (roots / "_utils/cmha_a.py").write_text("A = 2")
    assert served.code(opts)[0] != of_hosts

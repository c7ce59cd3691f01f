"""FORMULA is good for Salt's package manager: what it builds can be installed, and is where Salt looks."""

import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest

SPM = Path(sys.executable).with_name("spm")


@pytest.fixture
def clone(formula, tmp_path):
    """The formula without what the tests have made Python leave in it, on which Salt 3006's spm stumbles."""
    ignored = shutil.ignore_patterns("__pycache__", ".*")
    return shutil.copytree(formula, tmp_path / "clone", ignore=ignored, symlinks=True)


@pytest.fixture
def spm(clone, tmp_path):
    config = tmp_path / "etc"
    config.mkdir()
    settings = {
        "root_dir": tmp_path,
        "spm_build_dir": tmp_path / "build",
        "spm_db": tmp_path / "packages.db",
        "spm_logfile": tmp_path / "spm.log",
        "formula_path": tmp_path / "formulas",
        "pillar_path": tmp_path / "pillar",
    }
    text = "".join(f"{key}: {value}\n" for key, value in settings.items())
    (config / "spm").write_text(text)
    (config / "master").write_text(text)

    def run(*words):
        done = subprocess.run(
            [SPM, "--config-dir", config, "--assume-yes", *words],
            cwd=clone,
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == 0, done.stdout + done.stderr

    return run


def assert_it_installs(package, spm, clone, tmp_path):
    spm("local", "install", package)
    installed = tmp_path / "formulas"
    for folder in ("cmha", "_beacons", "_modules", "_output", "_runners", "_states", "_utils"):
        for path in (clone / folder).rglob("*"):
            if path.is_file():
                there = installed / path.relative_to(clone)
                assert there.read_bytes() == path.read_bytes()
    linked = ("README.md", "SECURITY.md", "pillar.schema.json")
    manual = [path for path in clone.glob("docs/**/*") if path.is_file()]
    assert clone / "docs/examples/pillar/production.sls" in manual
    for page in (*manual, *(clone / name for name in linked)):
        assert (installed / "cmha" / page.relative_to(clone)).read_bytes() == page.read_bytes()
    assert not (installed / "test").exists()
    assert (tmp_path / "pillar/cmha.sls.orig").exists()


def test_a_package_holds_the_formula_where_salt_looks_for_it(spm, clone, tmp_path):
    spm("build", ".")
    (package,) = (tmp_path / "build").iterdir()
    assert_it_installs(package, spm, clone, tmp_path)


def test_make_dist_packs_only_what_git_tracks(spm, clone, tmp_path, formula_yaml):
    for words in (["init", "--quiet"], ["add", "."]):
        subprocess.run(["git", *words], cwd=clone, check=True)
    stray = clone / "_utils/_cmha/stray.pyc"
    stray.write_bytes(b"\xff\x00")
    command = [sys.executable, "tools/dist.py", "dist"]
    printed = subprocess.check_output(command, cwd=clone, text=True).strip()
    stray.unlink()
    assert printed == "dist/cmha-{version}-{release}.spm".format(**formula_yaml("FORMULA"))
    with tarfile.open(clone / printed) as package:
        assert [name for name in package.getnames() if name.endswith(".pyc")] == []
    assert_it_installs(clone / printed, spm, clone, tmp_path)

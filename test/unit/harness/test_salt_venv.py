"""salt-venv says which release of a series it has installed, unless that is the newest. Python and pip are
stand-ins, which print what the real ones do."""

import os
import subprocess

import pytest

PYTHON = """#!/bin/sh
mkdir -p "$3/bin" "$3/lib/python3/site-packages"
cp "${0%/*}/pip" "$3/bin/pip"
ln -s /bin/true "$3/bin/python"
"""
PIP = """#!/bin/sh
packages=${0%/bin/pip}/lib/python3/site-packages
case $* in
    index*) [ -n "$OFFERED" ] && echo "Available versions: $OFFERED" ;;
    *--dry-run*) echo "ERROR: No matching distribution found for certifi>=2026.10.23" >&2 && exit 1 ;;
    *)
        rm -rf "$packages"/salt-*
        mkdir "$packages/salt-$TAKEN.dist-info"
        echo "Requires-Dist: Jinja2" >"$packages/salt-$TAKEN.dist-info/METADATA"
        ;;
esac
"""
OFFERED = "3009.0, 3008.10, 3008.9, 3008.4, 3007.17"


@pytest.fixture
def salt_venv(formula, tmp_path):
    """Returns the script's warnings."""
    for name, text in (("played-python", PYTHON), ("pip", PIP)):
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)

    def run(version, taken, *requirements, offered=OFFERED):
        script, cache = formula / "test/lab/salt-venv", tmp_path / "cache"
        played = {"PATH": f"{tmp_path}:{os.environ['PATH']}", "OFFERED": offered, "TAKEN": taken}
        done = subprocess.run(
            [script, f"{version}-plain", "--with", "played-python", *requirements],
            env={**os.environ, **played, "CMHA_CACHE": str(cache)},
            capture_output=True,
            text=True,
            check=True,
        )
        assert done.stdout == f"{cache}/salt-{version}-plain-with-played-python\n"
        return [line for line in done.stderr.splitlines() if line.startswith("salt-venv:")]

    return run


def test_an_older_release_is_named_once_with_the_newest_and_the_reason(salt_venv):
    (line,) = salt_venv("3008", taken="3008.4")
    assert [fact for fact in ("3008.4", "3008.10", "certifi>=2026.10.23") if fact not in line] == []
    assert salt_venv("3008", taken="3008.4") == []


@pytest.mark.parametrize(("version", "taken"), [("3008", "3008.10"), ("3008.4", "3008.4")])
def test_the_release_that_was_asked_for_needs_no_word(salt_venv, version, taken):
    assert salt_venv(version, taken) == []


def test_a_release_that_requirements_have_forced_is_named(salt_venv, tmp_path):
    assert salt_venv("3008", "3008.10") == []
    (tmp_path / "requirements.txt").write_text("pytest\n")
    (line,) = salt_venv("3008", "3008.9", tmp_path / "requirements.txt")
    assert "3008.9" in line


def test_an_index_that_does_not_answer_is_no_proof_of_the_newest(salt_venv):
    (line,) = salt_venv("3008", "3008.4", offered="")
    assert "3008.4" in line

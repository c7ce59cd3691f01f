"""make test-all notes each group, goes on where it was stopped, and can run only what is due."""

import subprocess
from types import SimpleNamespace

import pytest
import results

SBD, BOOT = "test/booted/fencing/test_sbd.py::", "test/booted/changes/test_boot.py::"
BOTH = ["sbd", "boot"]


@pytest.fixture
def commit(tmp_path, monkeypatch):
    """In a repository of its own: commits all, after a change of the code if that is asked for."""
    (tmp_path / "test/runner").mkdir(parents=True)
    monkeypatch.setattr(results, "TABLE", tmp_path / "test/results.md")

    def git(*words):
        who = ("-c", "user.name=test", "-c", "user.email=test@example.com")
        return subprocess.check_output(["git", *who, *words], cwd=tmp_path, text=True).strip()

    def committed(code=None):
        if code:
            (tmp_path / "code").write_text(code)
        git("add", "--all")
        git("commit", "--quiet", "--message=a change")
        return git("rev-parse", "--short", "HEAD")

    git("init", "--quiet")
    committed("first")
    return committed


def run(outcomes, stopped_after=None, reason="not applicable: it has no dnf"):
    """``outcomes``: by test, how it ends. One that is skipped, for ``reason``, isn't called."""
    notes = results.Notes()
    notes.pytest_xdist_node_collection_finished(list(outcomes))
    for test, outcome in list(outcomes.items())[:stopped_after]:
        first = "setup" if outcome == "skipped" else "call"
        for when, how in ((first, outcome), ("teardown", "passed")):
            told = {"outcome": how, "failed": how == "failed", "duration": 30}
            told["longrepr"] = (test, 1, f"Skipped: {reason}") if how == "skipped" else None
            notes.pytest_runtest_logreport(SimpleNamespace(nodeid=test, when=when, **told))
    return {name: row.result for name, row in results.read().items() if name in BOTH}


def test_a_run_that_was_stopped_goes_on(commit):
    tests = dict.fromkeys((f"{SBD}a", f"{SBD}b", f"{BOOT}a", f"{BOOT}b"), "passed")
    assert run(tests, stopped_after=3) == {"sbd": "green", "boot": "never ran"}
    assert results.read()["sbd"].minutes == "2"
    commit()
    assert results.due(BOTH, "") == ["boot"]
    run({f"{BOOT}a": "passed"})
    assert (results.due(BOTH, ""), results.due(BOTH, "HEAD")) == (BOTH, [])


def test_what_is_not_green(commit):
    tests = {f"{BOOT}a": "skipped", f"{SBD}a": "failed", f"{SBD}b": "passed"}
    assert run(tests, stopped_after=2) == run(tests) == {"sbd": "failed", "boot": "skipped"}
    assert results.due(BOTH, "HEAD") == BOTH


def test_what_has_been_green_since_a_commit(commit):
    run({f"{SBD}a": "passed"})
    second = commit("second")
    run({f"{BOOT}a": "passed", f"{BOOT}b": "skipped"})
    commit("third")
    assert (results.due(BOTH, second), results.due(BOTH, "HEAD")) == (["sbd"], BOTH)
    with pytest.raises(SystemExit, match="SINCE=nowhere: this clone has no such commit"):
        results.due(BOTH, "nowhere")


def test_a_checkout_that_changes_meanwhile_proves_no_commit(commit, tmp_path):
    began = results.checked_out()
    (tmp_path / "code").write_text("edited")
    results.note("sbd", "green", 1, began)
    assert (results.read()["sbd"].commit, results.due(["sbd"], "HEAD")) == (f"{began}+", ["sbd"])


def test_a_group_of_which_this_machine_cannot_run_all_is_not_green(commit):
    tests = {f"{SBD}a": "passed", f"{SBD}b": "skipped"}
    assert run(tests, reason="needs pcs")["sbd"] == "skipped"


def test_renewed_times_change_no_code(commit, tmp_path):
    (tmp_path / "test/runner/times.json").write_text("{}")
    run({f"{SBD}a": "passed"})
    commit()
    assert results.due(BOTH, "HEAD") == ["boot"]


def test_uncommitted_work_has_not_been_green(commit, tmp_path, capsys):
    run({f"{SBD}a": "passed"})
    assert (results.due(["sbd"], "HEAD"), capsys.readouterr().err) == ([], "")
    (tmp_path / "code").write_text("edited")
    assert results.due(["sbd"], "HEAD") == ["sbd"]
    assert "commit first" in capsys.readouterr().err


def test_a_row_is_older_after_a_change_of_the_source_alone(commit, tmp_path):
    run({f"{SBD}a": "passed"})
    commit("a document")
    assert "| current" in results.table(results.read())
    (tmp_path / "_modules").mkdir()
    (tmp_path / "_modules/new.py").touch()
    commit()
    assert "| older  " in results.table(results.read())

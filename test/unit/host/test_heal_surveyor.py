"""The process of the healer's costly checks."""

import pytest

from _cmha.cloudera import heal_note
from _cmha.host.actions import heal_surveyor

QUESTION = {"java": None, "asks_devices": False}
# Fails until the file GO is there
PROGRAM = "import os, sys; os.stat(sys.argv[2] + '.go'); open(sys.argv[2], 'w').write('{\"fault\": null}')"


@pytest.fixture
def clock(monkeypatch):
    clock = [1000]
    monkeypatch.setattr(heal_note, "now", lambda: clock[0])
    monkeypatch.setattr(heal_surveyor, "_PROGRAM", PROGRAM)
    monkeypatch.setattr(heal_surveyor, "_WAIT_SECONDS", 60)
    return clock


def test_a_survey_that_has_failed_is_taken_again_soon_and_a_good_one_lasts(clock, tmp_path):
    surveyor = heal_surveyor.Surveyor({}, tmp_path / "survey")
    assert surveyor.take(QUESTION, 600) is None
    (tmp_path / "survey.go").touch()
    assert surveyor.take(QUESTION, 600) is None
    clock[0] += 25
    assert surveyor.take(QUESTION, 600) == {"fault": None}
    (tmp_path / "survey.go").unlink()
    clock[0] += 590
    assert surveyor.take(QUESTION, 600) == {"fault": None}
    clock[0] += 20
    assert surveyor.take(QUESTION, 600) is None


def test_a_survey_that_ends_between_two_slow_looks_counts(clock, tmp_path, monkeypatch):
    monkeypatch.setattr(heal_surveyor, "_WAIT_SECONDS", 0)
    waits = (
        "import os, sys, time\nwhile not os.path.exists(sys.argv[2] + '.go'): time.sleep(0.05)\n"
    )
    monkeypatch.setattr(heal_surveyor, "_PROGRAM", waits + PROGRAM)
    surveyor = heal_surveyor.Surveyor({}, tmp_path / "survey")
    assert surveyor.take(QUESTION, 600) is None
    (tmp_path / "survey.go").touch()
    surveyor._process.wait()
    clock[0] += 25
    assert surveyor.take(QUESTION, 600) == {"fault": None}

"""The check of a service's units, through the lab's stand-in for RHEL 7's systemctl."""

import subprocess

import pytest
from replay import read

from _cmha.cloudera import needs_unit
from _cmha.cloudera.host_files import HostFiles

SHOWN = """Id=cloudera-scm-agent.service
ExecStop={ path=/opt/stop ; argv[]=/opt/stop ; ignore_errors=no ; pid=0 }

Id=supervisord.service
EnvironmentFiles=/etc/gone (ignore_errors=no)
ReadWriteDirectories=/srv/gone -/srv/optional
"""


@pytest.fixture
def run(formula, tmp_path):
    real = tmp_path / "systemctl"
    real.write_text(f"#!/bin/sh\nprintf %s '{SHOWN}'\n")
    real.chmod(0o755)
    script = (formula / "test/lab/old-tools/systemctl").read_text()
    script = script.replace("/bin/systemctl", str(real))
    return lambda command: subprocess.run(
        ["bash", "-c", script, *command], capture_output=True, text=True, check=False
    )


def test_the_stand_in_exits_as_the_recorded_systemctl_does(run):
    recorded = read("rhel-7", "systemctl")
    assert [run(each["command"]).returncode for each in recorded] == [
        each["retcode"] for each in recorded
    ]
    assert "supervisord" not in run(recorded[-1]["command"]).stdout


def test_what_the_second_unit_needs_for_its_start_is_found(run, tmp_path):
    shown = run(needs_unit.command(["cloudera-scm-agent", "supervisord"])).stdout
    assert set(needs_unit.find_faults(HostFiles(str(tmp_path)), shown)) == {
        "/etc/gone",
        "/srv/gone",
    }

"""state.apply syncs nothing: after an update, a host renders today's state files with the modules it has."""

import json
import shutil
import subprocess
import sys

import pytest
import releases
from pillars import SITE

# In a process of its own: this one has imported today's library
RENDER = """
import json, sys
import salt.client, salt.config
def start():
    return salt.client.Caller(mopts=salt.config.minion_config(sys.argv[1]))
start().cmd("saltutil.sync_all")
minion, pillar = start(), {"cmha": json.loads(sys.argv[2])}
print(json.dumps({sls: minion.cmd("state.show_sls", sls, pillar=pillar) for sls in sys.argv[3:]}))
"""
# Those that the manual has a person apply, and the one whose mistake could reset a host
FILES = [
    "cmha",
    "cmha.clean",
    "cmha.cluster",
    "cmha.start",
    "cmha.alerts",
    "cmha.firewall",
    "cmha.sbd",
]


@pytest.fixture
def render(formula, tmp_path):
    """By state file, its states on a host with the modules of a release; or Salt's list of errors."""

    def render(release, host, files):
        command = ["git", "archive", release, "_modules", "_states", "_utils"]
        archive = subprocess.run(command, cwd=formula, capture_output=True, check=False)
        if archive.returncode:
            pytest.skip(f"this clone doesn't reach back to {release}")
        shutil.copytree(formula / "cmha", tmp_path / "files/cmha")
        subprocess.run(["tar", "-x", "-C", tmp_path / "files"], input=archive.stdout, check=True)
        (tmp_path / "minion").write_text(
            f"""
id: {host}
root_dir: {tmp_path}
file_client: local
file_roots: {{base: ['{tmp_path}/files']}}
pillar_roots: {{base: ['{tmp_path}/pillar']}}
grains: {{os: Debian, os_family: Debian, osmajorrelease: 12, init: systemd}}
"""
        )
        command = [sys.executable, "-c", RENDER, tmp_path / "minion", json.dumps(SITE), *files]
        return json.loads(subprocess.run(command, capture_output=True, check=True).stdout)

    return render


def test_a_host_of_the_last_release_gets_its_states_or_is_told_to_sync(render):
    for sls, states in render(releases.LAST, "cms1", FILES).items():
        assert isinstance(states, dict), (sls, states)
        assert "cmha pillar" not in states, (sls, states)


@pytest.mark.parametrize("release", ["ca57d25", "1a355788"])
def test_a_host_with_older_modules_is_told_to_sync(render, release):
    for sls, states in render(release, "cms1", FILES).items():
        assert len(states) == 1, sls
        assert "salt cms1 saltutil.sync_all" in str(states), (sls, states)

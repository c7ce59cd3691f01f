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
shown = {sls: minion.cmd("state.show_sls", sls, pillar=pillar) for sls in sys.argv[3:]}
print(json.dumps({sls: list(each)[:1] if isinstance(each, dict) else each for sls, each in shown.items()}))
"""


@pytest.mark.parametrize("host", ["cms1", "mgmt1"])
def test_the_modules_of_the_last_release_render_todays_state_files(formula, tmp_path, host):
    release = releases.LAST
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
    files = ["cmha", "cmha.start", "cmha.cluster", "cmha.managed", "cmha.verify", "cmha.clean"]
    command = [sys.executable, "-c", RENDER, tmp_path / "minion", json.dumps(SITE), *files]
    shown = json.loads(subprocess.run(command, capture_output=True, check=True).stdout)
    faults = {
        sls: [line.splitlines()[0] for line in each]
        for sls, each in shown.items()
        if not each[0].startswith("cmha ") or each == ["cmha pillar"]
    }
    assert not faults, f"a state file may use only what {release}'s mapping has, or a default"

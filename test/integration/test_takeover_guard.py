"""A state file that is applied by itself, to a pair whose takeover is refused; rendered by a real Salt."""

import pytest
import salt.client
import salt.config
import served
from pillars import SITE

pytestmark = pytest.mark.usefixtures("no_programs")


@pytest.fixture(autouse=True)
def _refuses(monkeypatch):
    """Stands for a corosync.conf of somebody else's, which a test can't put into /etc."""
    monkeypatch.setattr("_cmha.host.answers.cmha_takeover.refusal", lambda cmha: "pillar is silent")


@pytest.fixture(scope="module")
def minion(tmp_path_factory):
    formula = served.copy_to(tmp_path_factory.mktemp("file_root"))
    root = tmp_path_factory.mktemp("minion")
    config = root / "minion"
    config.write_text(
        f"""
id: cms1
root_dir: {root}
file_client: local
file_roots: {{base: ['{formula}']}}
pillar_roots: {{base: ['{root}/pillar']}}
grains: {{os: Debian, os_family: Debian, osmajorrelease: 12, init: systemd}}
"""
    )
    salt.client.Caller(mopts=salt.config.minion_config(str(config))).cmd("saltutil.sync_all")
    return salt.client.Caller(mopts=salt.config.minion_config(str(config)))


@pytest.mark.parametrize(
    ("sls", "module", "state"),
    [("cmha.corosync", "file", "cmha corosync.conf"), ("cmha.cluster", "crm", "cmha cluster")],
)
def test_it_fails_before_its_change_and_a_test_run_goes_on(minion, sls, module, state):
    def guard(test):
        shown = minion.cmd("state.show_sls", sls, test=test, pillar={"cmha": SITE})
        assert module in shown[state]
        return shown[f"{state} is refused"]["test"]

    in_earnest = guard(test=False)
    assert "fail_without_changes" in in_earnest
    assert {"comment": "pillar is silent"} in in_earnest
    key = [{"cmha_corosync": "cmha corosync key"}] if sls == "cmha.corosync" else []
    assert {"require_in": [{module: state}, *key]} in in_earnest
    assert "show_notification" in guard(test=True)

"""What was written against a release, on a running pair: its pillar, its names, its hosts, and a user's
modules beside cmha's. The tests tell one story, in their order."""

import subprocess

import pytest
from cmhalab import settings
from day_two import SERVER, active_node, orchestrate, peer, served, status, uninterrupted
from guide import wait_for
from labs import CMS

pytestmark = pytest.mark.lab(begins="converged cms")

EXTMODS = "/var/cache/salt/minion/extmods"
THEIRS = {
    "_modules/services.py": "there",
    "_modules/page.py": "answers",
    "_modules/daemons.py": "missing",
    "_modules/corosync.py": "members",
    "_states/daemons.py": "running",
    "_utils/mappings.py": "mapping",
}
PILLAR = f"""cluster_name: cmf
      service: {SERVER}.service
      qnetd: master
      corosync:
        totem: {{crypto_compat: '2.2'}}
        quorum: {{device: {{model: net, net: {{host: 192.0.2.2}}}}}}
      pacemaker:
        properties: {{site-owner: dba, maintenance-mode: false}}
        primitives: {{{SERVER}: {{operations: {{monitor: {{interval: 15min}}}}}}}}"""


def test_maintenance_by_its_old_names(lab):
    with uninterrupted(lab):
        assert lab.salt(["cms1"], "maintenance.begin")["cms1"]["ours"]
        ended = ("maintenance.ended", SERVER, "nodes=[cms1, cms2]")
        (state,) = lab.salt(["cms1"], "state.single", *ended)["cms1"].values()
    assert state["result"]
    assert state["changes"]
    assert "cmha-maintenance" not in lab.cib("cms1")


def test_a_host_of_the_last_release_leaves_without_a_sync(lab):
    command = ["git", "archive", "067bcce", "_modules", "_states", "_utils"]
    archive = subprocess.run(command, cwd=settings.FORMULA, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip("this clone doesn't reach back to 067bcce")
    settings.from_environment(lab.environment).shared.joinpath("old.tar").write_bytes(
        archive.stdout
    )
    standby = peer(active_node(lab))
    unpack = "rm -r modules states utils && tar -xf /mnt/cm-shared/old.tar --transform 's/^_//'"
    lab.on(standby, "sh", "-c", f"cd {EXTMODS} && {unpack} && systemctl restart salt-minion")
    lab.wait_for_minions(standby)

    code, done = lab.runner("cmha.leave", standby, "confirm=True")
    assert (code, done["error"]) == (0, None)
    assert lab.code(standby, "pgrep", "-x", "corosync") == 1
    assert lab.code(standby, "test", "-e", f"{EXTMODS}/modules/cmha_corosync.py") == 1

    code, done = lab.runner("cmha.rejoin", standby, "confirm=True")
    assert (code, done["error"]) == (0, None)


@pytest.fixture(scope="module")
def updated(lab):
    """With the user's modules and the pillar of ca57d25: what the orchestration did."""
    before = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    for path, function in THEIRS.items():
        text = f"def {function}(*a, **k):\n    return 'theirs'\n"
        lab.run("on", "master", "install", "-D", "-m", "644", "/dev/null", f"/srv/salt/{path}")
        lab.run("on", "master", "tee", f"/srv/salt/{path}", stdin=text)
    lab.on("master", "systemctl", "start", "salt-minion")
    lab.wait_for_minions("master")
    lab.write_pillar(before.replace("cluster_name: cmf", PILLAR, 1))
    yield orchestrate(lab)
    lab.on("master", "rm", *(f"/srv/salt/{path}" for path in THEIRS))
    lab.write_pillar(before)
    lab.on("master", "systemctl", "stop", "salt-minion", "corosync-qnetd")


def test_the_pillar_is_applied_with_warnings(lab, updated):
    assert (updated.code, updated.failed) == (0, []), updated.printed
    for host in CMS:
        wait_for(lab, host, "corosync-quorumtool -s | grep -q 'A,V,NMW.*local'")
    assert lab.on("cms1", "crm_attribute", "--query", "--quiet", "--name", "site-owner") == "dba"
    code, report = lab.runner("cmha.preflight", "pair=cms")
    assert code == 0
    for words in (
        "crypto_compat: is ignored",
        "maintenance-mode: is ignored",
        "site-owner: ",
        "900 s",
    ):
        assert words in str(report["warnings"])
    assert orchestrate(lab).changed == {}


def test_the_users_modules_answer_and_the_pair_fails_over(lab, updated):
    for function in ("services.there", "page.answers", "daemons.missing", "corosync.members"):
        assert lab.salt(CMS, function) == dict.fromkeys(CMS, "theirs")
    standby = peer(active_node(lab))
    code, done = lab.runner("cmha.failover", "cms")
    assert (code, done["error"]) == (0, None)
    served(lab, standby)
    assert status(lab)[1]["problems"] == []

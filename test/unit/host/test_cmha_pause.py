"""How a pause stops the service on a host."""

import contextlib
from types import SimpleNamespace

import pytest
from salt.exceptions import CommandExecutionError

CIB = """<cib><configuration><resources><primitive id="cm" class="ocf" provider="cm" type="agent">
<instance_attributes id="a"><nvpair id="p" name="processes" value="^OURS="/></instance_attributes>
</primitive></resources></configuration></cib>"""


@pytest.fixture
def host(load_file, tmp_path):
    ran = []

    def run(command, seconds=None, env=None):
        ran.append((command, env))
        return {"retcode": 1, "stdout": "", "stderr": "it hangs"}

    salt = {
        "crm.query": lambda: CIB,
        "cmha_bounded.run": run,
        "cmha_resource_agent.runs": lambda agent, params: {"running": module.afterwards},
    }
    module = load_file(
        "host/actions/cmha_pause.py", salt=salt, grains={"id": "h1", "init": "systemd"}
    )
    module._AGENTS, module.ran, module.afterwards = str(tmp_path), ran, False
    (tmp_path / "agent").touch(0o755)
    return module


def test_the_resource_agent_ends_the_roles_by_the_pairs_own_mark(host, tmp_path):
    assert host.stop("cm", "cloudera-scm-agent", "agent") is True
    ((command, environment),) = host.ran
    assert command == [f"{tmp_path}/agent", "stop"]
    assert environment["OCF_RESKEY_processes"] == "^OURS="


def test_without_a_resource_agent_the_service_manager_does_it(host):
    host.stop("cm", "cloudera-scm-server", "server")
    assert host.ran == [
        (["systemctl", each, "cloudera-scm-server"], None) for each in ("stop", "reset-failed")
    ]


@pytest.mark.parametrize("afterwards", [True, None])
def test_the_outcome_counts(host, afterwards):
    host.afterwards = afterwards
    with pytest.raises(
        CommandExecutionError, match="h1: cloudera-scm-agent failed to stop: it hangs"
    ):
        host.stop("cm", "cloudera-scm-agent", "agent")


@pytest.mark.parametrize("pending", ["Starting", None])
def test_a_pause_waits_minutes_only_for_an_operation_under_way(host, monkeypatch, pending):
    def wait(seconds):
        raise CommandExecutionError("still busy")

    def sleep(_):
        seen["resources"]["cm"]["pending"] = None

    monkeypatch.setattr("time.sleep", sleep)
    monkeypatch.setattr(host, "crm_change", SimpleNamespace(apply=lambda *_: None))
    seen = {"maintenance": True, "resources": {"cm": {"pending": pending}}}
    host.__salt__.update({"crm_resource.wait": wait, "crm.status": lambda: seen})
    host.__salt__["service_holder.note"] = lambda: None
    with contextlib.nullcontext() if pending else pytest.raises(CommandExecutionError):
        assert host.begin("mark") is True


def test_a_pause_waits_for_a_start_that_pacemakers_tool_has_not_waited_for(host, monkeypatch):
    def sleep(_):
        resource["pending"] = None

    monkeypatch.setattr("time.sleep", sleep)
    monkeypatch.setattr(host, "crm_change", SimpleNamespace(apply=lambda *_: None))
    resource = {"pending": "Starting"}
    host.__salt__["crm.status"] = lambda: {"maintenance": True, "resources": {"cm": resource}}
    host.__salt__["crm_resource.wait"] = lambda seconds: True
    host.__salt__["service_holder.note"] = lambda: None
    assert (host.begin("mark"), resource["pending"]) == (True, None)


@pytest.mark.parametrize(
    ("is_outdated", "is_full", "is_saved"),
    [(False, True, True), (True, False, True), (True, True, False)],
    ids=["it is saved", "the disk was full", "the disk is full"],
)
def test_a_pause_is_saved_again_where_the_disk_has_room(host, is_outdated, is_full, is_saved):
    saves = []

    def save():
        saves.append(True)
        if is_full:
            raise CommandExecutionError("Pacemaker still can't save its configuration")

    host.__salt__["cib_disk.outdated"] = lambda xml: ["0.9", "0.12"] if is_outdated else []
    host.__salt__["cib_disk.save"] = save
    assert (host.is_saved(), bool(saves)) == (is_saved, is_outdated)

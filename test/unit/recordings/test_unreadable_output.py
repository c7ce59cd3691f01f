"""A tool that exits with 0, and prints no answer."""

import pytest
from replay import SERVER, read
from salt.exceptions import CommandExecutionError

from _cmha.host.actions import cold_start
from _cmha.host.pacemaker import crm, crm_resource

SPOILERS = {
    "an error": lambda _: read("rhel-7", "pacemaker-starts")[1]["stdout"],
    "nothing": lambda _: "",
    "one half": lambda text: text[: len(text) // 2],
}
LASTING = 1000


@pytest.fixture(params=SPOILERS)
def spoil(request):
    def tool_on(host, tool, times):
        host.first = times * [
            {**each, "stdout": SPOILERS[request.param](each["stdout"])}
            for each in host.recorded
            if each["command"][0] == tool and each["retcode"] == 0
        ]

    return tool_on


def test_the_wait_for_a_cluster_outlasts_all_that_crm_mon_prints_at_a_start(
    replay, platform, monkeypatch
):
    host = replay("healthy")
    host.first = read(platform, "pacemaker-starts")
    monkeypatch.setattr(cold_start, "_start", lambda *_: None)
    host.call(cold_start.with_peer, "systemd", 60)
    assert host.first == []


def test_no_early_answer_of_crm_mon_is_taken_for_a_cluster_without_nodes(replay, platform):
    host = replay("healthy")
    host.first = [each for each in read(platform, "pacemaker-starts") if each["retcode"] == 0]
    assert set(host.call(crm.status)["nodes"]) == {"cms1", "cms2"}


@pytest.mark.parametrize("tool", ["crm_mon", "cibadmin"])
def test_status_and_waits_ask_again(replay, spoil, tool):
    host = replay("healthy")
    spoil(host, tool, 1)
    assert host.status()["problems"] == []
    spoil(host, tool, 1)
    assert host.call(crm_resource.comes_up, SERVER, host.peer)


@pytest.mark.parametrize("tool", ["crm_mon", "cibadmin"])
def test_a_lasting_fault_is_named_and_is_no_stopped_cluster(replay, spoil, tool):
    host = replay("healthy")
    spoil(host, tool, LASTING)
    report = host.status()
    assert f"{tool} has given no readable answer" in " ".join(report["problems"])
    assert report["nodes"][host.here] != "stopped"


def test_no_tools_output_ends_in_a_traceback_or_in_a_step_of_recover(replay, spoil):
    host = replay("healthy")
    host.status()
    tools = {command[0] for command in host.asked}
    assert tools >= {"crm_mon", "cibadmin", "crmadmin", "stonith_admin", "corosync-cmapctl"}
    for tool in sorted(tools - {"corosync"}):
        spoil(host, tool, LASTING)
        assert host.plan().steps == (), tool


def test_a_corosync_that_names_no_version_gets_one_line(replay):
    host = replay("healthy")
    host.first = [{**host.answer(["corosync", "-v"]), "stdout": ""}]
    with pytest.raises(CommandExecutionError, match="printed no version"):
        host.status()


def test_an_error_is_no_name_of_a_node(replay):
    host = replay("healthy")
    answer = host.answer(["crm_node", "--name"])
    host.first = LASTING * [{**answer, "stdout": SPOILERS["an error"]("")}]
    with pytest.raises(CommandExecutionError, match="crm_node has given no readable answer"):
        host.call(crm.node)

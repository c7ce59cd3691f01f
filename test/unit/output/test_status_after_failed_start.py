"""After a start that has failed, status gives one cause and one command."""

import pytest
import screens
from played import facts_of
from played.world import Flaw
from screens import SERVER
from wording import has_facts

RECOVER = "next: salt-run cmha.recover site=east confirm=True"


@pytest.fixture
def terminal(load_file, monkeypatch, capsys):
    with screens.at_terminal("cms", load_file, monkeypatch, capsys) as terminal:
        terminal.played.choose("none")
        yield terminal


def fail_drill(terminal):
    terminal.played.pair.hosts[1].flaws.add(Flaw.START_FAILS)
    terminal.type("failover", "cms", drill=True)
    terminal.played.rest()


def list_codes(terminal):
    return [each["code"] for each in terminal.report["findings"]]


def test_a_failed_drill_has_one_line_and_one_command(terminal):
    fail_drill(terminal)
    _, cause, command = terminal.type("status")
    facts = (
        "drill failed … start failed on cms2 … can't fail over to cms2 … /var/log/ … fix the cause"
    )
    assert has_facts(cause, facts)
    assert ("salt-run" in cause, command) == (False, RECOVER)


def test_verbose_and_the_json_keep_each_finding(terminal):
    fail_drill(terminal)
    shown = "\n".join(terminal.type("status", verbose=True))
    assert all(
        each in shown for each in ("if cms1 dies", "start failed on cms2", "repeat the drill")
    )
    assert list_codes(terminal) == ["resource-failed", "resource-failed"]


def test_after_the_cleanup_the_one_command_is_a_drill(terminal):
    fail_drill(terminal)
    terminal.type("recover", confirm=True)
    shown = "\n".join(terminal.type("status"))
    assert has_facts(shown, "last drill failed … has not run successfully on cms2 … drill=True")
    assert shown.count("salt-run") == 1


def test_a_crash_loop_that_has_ended_in_a_failed_start_has_one_line(terminal):
    terminal.played.after(both="the server dies soon after each start")
    pair = terminal.played.pair
    pair.failures[pair.hosts[1], SERVER], pair.hosts[1].life.deaths = "start", 2
    pair.hosts[1].life.died = pair.site.now
    _, of_active, of_standby, command = terminal.type("status")
    assert has_facts(of_active, "times in a row on cms1")
    assert has_facts(of_standby, "start failed on cms2 … 2 times in a row on cms2")
    assert command == RECOVER


@pytest.mark.parametrize(("reasons", "count"), [("no heap, no heap", 1), ("no heap, no disk", 2)])
def test_both_hosts_have_one_line_if_they_have_one_reason(terminal, monkeypatch, reasons, count):
    def cluster(pair, real=facts_of.cluster):
        seen = real(pair)
        for number, failure in enumerate(seen["failures"]):
            failure.update(reason=reasons.split(", ")[number], when=f"at {number} o'clock")
        return seen

    for host in terminal.played.pair.hosts:
        host.flaws.add(Flaw.START_FAILS)
    terminal.type("failover", "cms")
    terminal.played.rest()
    monkeypatch.setattr(facts_of, "cluster", cluster)
    _, *causes, command = terminal.type("status")
    assert (len(causes), command) == (count, RECOVER)
    assert all(each in "\n".join(causes) for each in ("cms1", "cms2", *reasons.split(", ")))


def test_another_obstacle_to_a_failover_keeps_its_line(terminal):
    fail_drill(terminal)
    terminal.played.after(standby="the host crashes and boots")
    assert "cms2" in "\n".join(
        line for line in terminal.type("status") if "can't fail over" in line
    )

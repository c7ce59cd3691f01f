"""What a host knows about why it went down."""

import os
import subprocess

import pytest


@pytest.fixture
def logs(load_file, beside, clock, monkeypatch, tmp_path):
    """``causes``, where every command prints the same; and the commands."""
    commands = []
    host = load_file(
        "host/answers/cmha_causes.py", salt={"cmha_host.service": lambda *environments: "running"}
    )
    uptime = beside(host, "uptime")["uptime"]
    uptime._UPTIME = tmp_path / "uptime"
    uptime._UPTIME.write_text("400.17 790.33\n")
    uptime._FIRST_PROCESS = tmp_path / "stat"
    ticks = 40 * os.sysconf("SC_CLK_TCK")
    uptime._FIRST_PROCESS.write_text(f"1 (a) b) S {' '.join(['0'] * 18)} {ticks} 7 8\n")
    clock.time = lambda: 1000.0
    host.time = uptime.time = clock

    def run_all(command, **_):
        commands.append(command)
        return {"retcode": 0, "stdout": "\n".join(f"line {number}" for number in range(9))}

    def causes(journal, says=run_all):
        monkeypatch.setattr(
            host.salt.utils.path, "which", lambda name: "/bin/journalctl" if journal else None
        )
        host.__salt__["cmd.run_all"] = says
        return host.causes(3)

    return causes, commands


def test_causes(logs):
    causes, commands = logs
    found = causes(journal=True)
    assert (found["booted"], found["service"]) == (639, "running")
    assert all(log == ["line 6", "line 7", "line 8"] for log in found["logs"].values())
    assert {each[0] for each in commands} == {"journalctl"}
    assert sum("--boot=-1" in each for each in commands) == 2


def test_causes_say_when_the_cib_was_written(logs, monkeypatch, tmp_path):
    (causes, _), cib = logs, tmp_path / "cib.xml"
    monkeypatch.setattr("_cmha.cib.configuration.file", lambda: cib)
    assert causes(journal=True)["cib_written"] is None
    cib.touch()
    os.utime(cib, (5, 7))
    assert causes(journal=True)["cib_written"] == 7


def test_causes_leave_out_salts_own_chatter(logs):
    causes, _ = logs
    said = "sshd[1]: x\nsalt-minion[2]: y\ncorosync[3]: z\nsalt-minion[2]: y"
    found = causes(True, lambda *_, **__: {"stdout": said})
    assert set(map(tuple, found["logs"].values())) == {("sshd[1]: x", "corosync[3]: z")}


def test_causes_leave_out_routine_and_repetitions(logs):
    causes, _ = logs
    messages = [
        "corosync[3]:   [TOTEM ] Retransmit List: 1a",
        "pacemakerd[5]:  notice: Caught 'Terminated' signal",
        "pacemakerd[5]:  notice: Stopping pacemaker-fenced",
        "corosync[3]:   [TOTEM ] Retransmit List: 1a 1b",
        "corosync[3]:   [SERV  ] Service engine unloaded: corosync profile loading service",
        "corosync[3]:   [QB    ] withdrawing server sockets",
    ]
    said = [f"2026-12-26T03:00:0{second}+0000 cms1 {each}" for second, each in enumerate(messages)]
    found = causes(True, lambda *_, **__: {"stdout": "\n".join(said)})
    assert found["logs"]["corosync and pacemaker"] == [said[1], said[3]]


def test_causes_on_a_host_without_a_journal(logs):
    causes, _ = logs
    commands = []

    def says(command, **_):
        commands.append(command)
        said = [f"pacemakerd: {number}" for number in range(5)]
        return {"stdout": "\n".join([*said, "corosync[7]: bye", *(f"cron: {n}" for n in range(9))])}

    assert causes(False, says)["logs"] == {
        "syslog": ["cron: 6", "cron: 7", "cron: 8"],
        "corosync and pacemaker": ["pacemakerd: 3", "pacemakerd: 4", "corosync[7]: bye"],
    }
    assert commands[0] == ["tail", "--quiet", "--lines=300", "/var/log/syslog", "/var/log/messages"]
    assert [each[0] for each in commands[1:]] == ["grep"]  # for how the boot before has ended


@pytest.fixture
def in_memory(load_file, beside, monkeypatch, tmp_path):
    """The logs of a host whose journal knows only this boot, by what its /var/log/messages holds."""

    def run(command):
        if command[0] == "journalctl":
            return {"stdout": "since the boot" if "--boot=0" in command else ""}
        return {
            "stdout": subprocess.run(command, capture_output=True, text=True, check=False).stdout
        }

    host = load_file(
        "host/answers/cmha_causes.py",
        salt={"cmha_bounded.run": run, "cmha_host.service": lambda *environments: "stopped"},
    )
    beside(host, "uptime")
    host._SYSLOGS = (str(tmp_path / "syslog"), str(tmp_path / "messages"))
    monkeypatch.setattr(host.salt.utils.path, "which", lambda name: "/bin/journalctl")

    def logs(*messages):
        if messages:
            (tmp_path / "messages").write_text("".join(f"{line}\n" for line in messages))
        return host.causes(3)["logs"]

    return logs


@pytest.mark.parametrize("stamp", ["Dec  6 03:{}:07", "2026-12-06T03:{}:07.000120+01:00"])
@pytest.mark.parametrize("filler", [0, 900])
def test_a_journal_in_memory_leaves_the_boot_before_to_syslog(in_memory, stamp, filler):
    def line(minute, text):
        return f"{stamp.format(minute)} cms1 {text}"

    end = [line(12, "corosync[9]: token lost"), line(13, "kernel: soft lockup")]
    found = in_memory(
        line(10, "pacemakerd[5]: of two boots ago"),
        line(11, "kernel: Linux version 5.14.0"),
        *[line(11, "cron[3]: before")] * filler,
        *end,
        line(13, "salt-minion[2]: chatter"),
        # a crash leaves zeros at the end of a file
        "\0\0\0" + line(20, "kernel: Booting Linux on physical CPU 0x0"),
        line(20, "kernel: [    0.000000] Linux version 5.14.0"),
        *[line(21, "cron[3]: after")] * filler,
    )
    first = line(11, "cron[3]: before" if filler else "kernel: Linux version 5.14.0")
    assert found["last lines of the boot before"] == [first, *end]
    assert found["corosync and pacemaker"] == end[:1]
    assert "mkdir /var/log/journal" in found["warnings of the boot before"][0]
    assert found["warnings since this boot"] == ["since the boot"]


def test_a_syslog_that_does_not_show_the_boot(in_memory):
    assert in_memory()["last lines of the boot before"] == []
    assert in_memory("a", "b", "c", "d")["last lines of the boot before"] == [
        "syslog doesn't show where this boot began; its last lines:",
        "b",
        "c",
        "d",
    ]


@pytest.mark.parametrize("journal", [True, False])
@pytest.mark.parametrize(
    ("said", "why"),
    [
        (
            "pacemaker-schedulerd[7]: warning: Cluster node cms1 will be fenced: peer is no longer part of "
            "the cluster\nCluster node cms10 will be fenced: x\nCluster node cms1 is unclean: y",
            "peer is no longer part of the cluster",
        ),
        (
            "Node cms1 will be fenced because of a\nNode cms1 will be fenced because of b",
            "because of b",
        ),
        ("nothing of that", None),
        ("", None),
    ],
)
def test_why_the_peer_was_fenced(load_file, monkeypatch, journal, said, why):
    host = load_file(
        "host/answers/cmha_causes.py", salt={"cmha_bounded.run": lambda command: {"stdout": said}}
    )
    monkeypatch.setattr(host.salt.utils.path, "which", lambda name: journal or None)
    assert host.why_fenced("cms1") == why

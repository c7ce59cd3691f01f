"""The errors that a daemon has logged since its start, from the journal and from files."""

import json
from types import SimpleNamespace

import pytest

STAMPS = ["Dec 26 22:01:02", "2026-12-26T22:01:02.000120+01:00"]


@pytest.fixture
def host(load_file, monkeypatch, tmp_path):
    there = SimpleNamespace(journal=[], has_journal=True)
    there.syslog, there.logfile = tmp_path / "syslog", tmp_path / "corosync.log"

    def journalctl(command, seconds):
        entries = [{**each, "__CURSOR": str(number)} for number, each in enumerate(there.journal)]
        cursors = [int(word.partition("=")[2]) for word in command if word.startswith("--cursor=")]
        shown = entries[cursors[0] :] if cursors else entries[-1:]
        return {"stdout": "\n".join(map(json.dumps, shown))}

    salt = {
        "cmha_bounded.run": journalctl,
        "cmha_corosync.conf": lambda: f"logging {{\n  logfile: {there.logfile}\n}}\n",
    }
    there.logs = load_file("host/corosync/cmha_logs.py", salt=salt)
    there.logs._FILES = (str(there.syslog),)
    monkeypatch.setattr("salt.utils.path.which", lambda name: there.has_journal)
    return there


def entry(program, priority, message, **fields):
    return {"SYSLOG_IDENTIFIER": program, "PRIORITY": str(priority), "MESSAGE": message, **fields}


def append(path, *lines):
    with path.open("a") as file:
        file.writelines(f"{line}\n" for line in lines)


def test_only_the_daemons_errors_since_its_start(host):
    host.journal += [entry("corosync", 3, "of yesterday")]
    host.logs.watch("corosync")
    host.journal += [
        entry("corosync", 5, "  [MAIN  ] Corosync Cluster Engine starting up"),
        entry("corosync", 3, "  [MAIN  ] Could not open /etc/corosync/authkey"),
        entry("corosync", 3, list(b"  [MAIN  ] Could not open /etc/corosync/authkey")),
        entry("cron", 3, "of another"),
        entry("sbd", 3, "   error: watchdog_init: Cannot open watchdog device"),
    ]
    assert host.logs.errors() == [
        "sbd logged: watchdog_init: Cannot open watchdog device",
        "corosync logged: [MAIN ] Could not open /etc/corosync/authkey",
    ]
    assert host.logs.errors() == []


def test_of_many_errors_the_first_and_the_last(host):
    host.journal += [entry("cron", 6, "before")]
    host.logs.watch("corosync-qdevice.service")
    host.journal += [entry("corosync-qdevice", 3, str(number)) for number in range(50)]
    assert host.logs.errors() == ["corosync-qdevice logged: 0 | 1 | 2 | … | 48 | 49"]


def test_a_daemon_that_dies_without_an_error_has_systemds_word(host):
    host.journal += [entry("cron", 6, "before")]
    host.logs.watch("pacemaker")
    unit = {"UNIT": "pacemaker.service"}
    host.journal += [
        entry("systemd", 6, "Started pacemaker.service", **unit),
        entry(
            "systemd",
            4,
            "pacemaker.service: Main process exited, code=killed, status=11/SEGV",
            **unit,
        ),
        entry("systemd", 3, "Failed to start pacemaker.service", **unit),
    ]
    assert host.logs.errors() == [
        "pacemaker logged: Main process exited, code=killed, status=11/SEGV"
    ]


@pytest.mark.parametrize("ending", ["Deactivated successfully.", "Succeeded."])
def test_a_daemon_that_ends_in_order_has_its_last_word(host, ending):
    host.journal += [entry("cron", 6, "before")]
    host.logs.watch("pacemaker")
    host.journal += [
        entry("pacemakerd", 5, " notice: Additional logging available"),
        entry("pacemakerd", 5, " notice: No such cluster layer: terminating."),
        entry("systemd", 6, f"pacemaker.service: {ending}", UNIT="pacemaker.service"),
    ]
    assert host.logs.errors() == ["pacemaker logged: No such cluster layer: terminating"]


@pytest.mark.parametrize("stamp", STAMPS)
@pytest.mark.parametrize(
    ("service", "line"),
    [
        ("corosync", "cms1 corosync[12]:   {}"),
        ("corosync", "[12] cms1 corosync error   {}"),
        ("pacemaker", "cms1 pacemakerd[12]:  crit: {}"),
        ("pacemaker", "cms1 pacemaker-based     [12] (cib_init) \terror: {}"),
        ("corosync-qnetd", "cms1 corosync-qnetd: {}"),
    ],
)
def test_a_host_without_a_journal(host, stamp, service, line):
    host.has_journal = False
    append(host.syslog, f"{stamp} {line.format('Cannot do the older')}")
    host.logs.watch(service)
    append(
        host.syslog,
        f"{stamp} cms1 cron[3]: error: of corosync and pacemakerd",
        f"{stamp} cms1 pacemakerd[12]:  notice: Could not be better",
        f"{stamp} {line.format('Cannot do the newer')}",
    )
    assert host.logs.errors() == [f"{service} logged: Cannot do the newer"]


def test_corosyncs_own_file_that_was_rotated_meanwhile(host):
    host.journal += [entry("cron", 6, "before")]
    append(host.logfile, *[f"{STAMPS[0]} [12] cms1 corosync error   older"] * 9)
    host.logs.watch("corosync")
    host.logfile.write_text(f"{STAMPS[0]} [13] cms1 corosync error   newer\n")
    assert host.logs.errors() == ["corosync logged: newer"]


@pytest.mark.parametrize(
    ("starts", "lines"), [(True, []), (False, ["corosync-qnetd logged: no NSS DB"])]
)
def test_a_start_that_is_tried(host, starts, lines):
    host.journal += [entry("corosync-qnetd", 3, "older")]

    def start(name):
        host.journal += [entry(name, 3, "no NSS DB")]
        return starts

    host.logs.__salt__.update({"service.start": start, "service.status": lambda name: starts})
    assert host.logs.try_start("corosync-qnetd") == lines

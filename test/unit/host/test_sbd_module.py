"""Whether SBD suits what a cluster shall count on: a file system and processes of the test's own."""

import os

import pytest
from salt.exceptions import CommandExecutionError
from wording import has_facts

from _cmha.cib import configuration as cib
from _cmha.fencing.sbd import unfit
from _cmha.host.sbd import sbd_disk

STONITH, FENCING = "stonith-watchdog-timeout", "fencing-watchdog-timeout"
NODE = os.uname().nodename


class Disks(dict):
    """Those that somebody has prepared."""

    def __missing__(self, disk):
        raise CommandExecutionError(f"{disk}: No such file or directory")


@pytest.fixture
def sbd(load_file, tmp_path):
    """The module on a host where SBD runs."""
    unfit_watchdogs = {}
    module = load_file(
        "host/sbd/cmha_sbd.py",
        salt={
            "cmha_services.at_boot": lambda name: name == "sbd" and module.enabled,
            "cmha_bounded.run": lambda command: {"stdout": module.units[" ".join(command)]},
            "sbd_disk.head": lambda disk: module.disks[disk],
            "sbd_disk.unfit": lambda disk, wanted: module.unfit_disks.get(
                (disk, wanted["timeout"])
            ),
            "sbd_disk.too_quick": sbd_disk.too_quick,
            "watchdog.why_unfit": unfit_watchdogs.get,
            "started_with.note": lambda what, daemon, now: module.noted.append(now),
            "started_with.digest": lambda what, daemon, now: [*module.noted, now][0],
        },
        grains={"init": "systemd"},
    )
    module.disks, module.unfit_disks, module.noted = Disks(), {}, []
    module.enabled, module.units, module.unfit_watchdogs = False, {}, unfit_watchdogs
    module.DROP_IN = str(tmp_path / "cmha.conf")
    module._PROC = str(tmp_path)
    module._PID = (str(tmp_path / "nowhere"), str(tmp_path / "sbd.pid"))
    module._SETTINGS = (str(tmp_path / "nowhere"), str(tmp_path / "settings"))
    (tmp_path / "sbd.pid").write_text("   77\n")
    (tmp_path / "77").mkdir()
    (tmp_path / "77/comm").write_text("sbd\n")
    return module


@pytest.fixture
def gives_time(load_file, sbd):
    sbd.__salt__["cmha_sbd.timeout"] = sbd.timeout
    return load_file("host/fencing/watchdog_timeout.py", salt=sbd.__salt__).gives_time


@pytest.fixture
def devices(load_file, sbd):
    """The module for fence devices on that host."""
    names = "running watched read_disks slot slot_taken goes_by_quorum timeout why_not_found"
    sbd.__salt__.update({f"cmha_sbd.{name}": getattr(sbd, name) for name in names.split()})
    sbd.__salt__["crm_agents.parameters"] = lambda agent: {"disable_timeout": {}}
    sbd.__salt__["crm.node"] = lambda: NODE
    return load_file("host/sbd/sbd_devices.py", salt=sbd.__salt__)


@pytest.mark.parametrize("properties", [{}, {STONITH: "0"}, {FENCING: "0s"}])
def test_who_counts_on_no_watchdog_needs_none(sbd, tmp_path, properties):
    (tmp_path / "sbd.pid").unlink()
    assert sbd.problems(properties) == []


@pytest.mark.parametrize(
    ("properties", "timeout"),
    [({}, 0), ({STONITH: "0"}, 0), ({STONITH: "10s"}, 10000), ({FENCING: "10"}, 10000)],
)
def test_how_long_a_cluster_waits(sbd, properties, timeout):
    assert sbd.timeout(properties) == timeout


@pytest.mark.parametrize("name", [STONITH, FENCING])
@pytest.mark.parametrize("value", ["10s", "11000ms", "-1", "P1D"])
def test_one_that_suits(sbd, name, value):
    assert sbd.problems({name: value}) == []


@pytest.mark.parametrize(
    ("file", "text"),
    [("sbd.pid", ""), ("sbd.pid", "x"), ("sbd.pid", "78"), ("77/comm", "systemd\n")],
)
@pytest.mark.parametrize("value", ["10s", "-1"])
def test_sbd_does_not_run(sbd, tmp_path, file, text, value):
    (tmp_path / file).write_text(text)
    (line,) = sbd.problems({STONITH: value})
    assert has_facts(line, f"{STONITH} is {value} … SBD doesn't run … {STONITH}: 0")


@pytest.mark.parametrize("enabled", [True, False])
def test_sbd_starts_with_corosync(sbd, tmp_path, enabled):
    (tmp_path / "sbd.pid").unlink()
    sbd.enabled = enabled
    lines = sbd.problems({STONITH: "10s"}, starts=True)
    assert len(lines) == int(not enabled)
    assert all("SBD doesn't start with Corosync" in fault.line for fault in lines)


@pytest.mark.parametrize(
    ("said", "value", "needs"),
    [
        ("", "5s", "5"),
        ("SBD_WATCHDOG_TIMEOUT=15", "10s", "15"),
        ("#SBD_WATCHDOG_TIMEOUT=3\n  SBD_WATCHDOG_TIMEOUT='15' # more\n", "15s", "15"),
        ('SBD_WATCHDOG_TIMEOUT=12\nexport SBD_WATCHDOG_TIMEOUT="20"', "10s", "12"),
        ("SBD_WATCHDOG_TIMEOUT = 15", "10s", "15"),
        ("SBD_WATCHDOG_TIMEOUT=\\\n15", "10s", "15"),
        ("SBD_WATCHDOG_TIMEOUT=15\r\n;SBD_WATCHDOG_TIMEOUT=3\r\n", "10s", "15"),
        ("SBD_WATCHDOG_TIMEOUT=", "4", "5"),
    ],
)
def test_sbd_needs_longer(sbd, tmp_path, said, value, needs):
    (tmp_path / "settings").write_text(said)
    (line,) = sbd.problems({STONITH: value})
    assert has_facts(line, f"needs {needs} s … SBD_WATCHDOG_TIMEOUT")


def test_without_systemd_a_shell_reads_the_settings(sbd, tmp_path, monkeypatch):
    monkeypatch.setattr(sbd, "_INIT_SCRIPT", __file__)
    monkeypatch.setattr(sbd, "_BOOTED_BY_SYSTEMD", str(tmp_path / "no"))
    (tmp_path / "settings").write_text('SBD_WATCHDOG_TIMEOUT=3\nexport SBD_WATCHDOG_TIMEOUT="20"')
    (line,) = sbd.problems({STONITH: "10s"})
    assert has_facts(line, f"needs 20 s … {STONITH}: 40s")


def test_settings_that_cannot_be_read_are_the_default(sbd, tmp_path):
    (tmp_path / "settings").write_text("SBD_WATCHDOG_TIMEOUT=soon")
    assert sbd.problems({STONITH: "1s"}) == []


@pytest.mark.parametrize(
    ("agent", "params"),
    [
        ("stonith:fence_sbd", {"devices": "/dev/a,/dev/b"}),
        ("stonith:external/sbd", {"sbd_device": "/dev/a;/dev/b"}),
        ("stonith:fence_sbd", {}),  # as sbd's own settings say
    ],
)
@pytest.mark.parametrize("time", [60_000, 61_000])
def test_a_disk_whose_time_is_longer_than_pacemakers(  # noqa: PLR0917
    sbd, devices, tmp_path, agent, params, time
):
    (tmp_path / "settings").write_text('SBD_DEVICE="/dev/a;/dev/b"\n')
    sbd.disks.update({"/dev/a": {"msgwait": 10}, "/dev/b": {"msgwait": 60}})
    line = devices.too_slow(agent, params, time)
    assert devices.useless(agent, params, time) == line
    if time > 60_000:
        assert line is None
    else:
        assert has_facts(line, "60 s … msgwait of /dev/a")
        assert has_facts(line, "after 60 s … pcmk_reboot_timeout: 120s")


BEFORE_4_7, SINCE_4_7 = {"power_timeout": {}}, {"power_timeout": {}, "disable_timeout": {}}


@pytest.mark.parametrize(
    ("known", "params", "msgwait", "gives_up"),
    [
        (BEFORE_4_7, {}, 10, False),
        (BEFORE_4_7, {}, 20, True),
        (BEFORE_4_7, {"power_timeout": "60"}, 59, False),
        (BEFORE_4_7, {"power_timeout": "60"}, 60, True),
        (SINCE_4_7, {}, 120, False),
        (SINCE_4_7, {"power_timeout": "60"}, 120, False),  # cmha's, on a disk prepared by hand
        (SINCE_4_7, {"power_timeout": "60", "disable_timeout": "false"}, 120, True),
        (SINCE_4_7, {"power_timeout": "0", "disable_timeout": "false"}, 120, False),
    ],
)
def test_an_agent_that_gives_up_before_the_disks_msgwait(  # noqa: PLR0917
    sbd, devices, known, params, msgwait, gives_up
):
    sbd.disks["/dev/a"] = {"msgwait": msgwait}
    sbd.__salt__["crm_agents.parameters"] = lambda agent: known

    def why(agent="stonith:fence_sbd", **more):
        disk = {"devices": "/dev/a", "sbd_device": "/dev/a"}
        return devices.too_slow(agent, {**disk, **params, **more}, 160_000)

    advised = f"{msgwait} s … gives up … power_timeout: {msgwait + 10}"
    assert has_facts(why(), advised) if gives_up else why() is None
    assert why(power_timeout=str(msgwait + 10)) is None
    assert why("stonith:external/sbd") is None


@pytest.mark.parametrize("agent", ["stonith:fence_sbd", "stonith:fence_ipmilan"])
def test_who_does_not_say_how_long_it_waits_is_not_too_slow(devices, agent):
    assert devices.too_slow(agent, {"devices": "/dev/a"}, 1) is None


@pytest.mark.parametrize(
    ("said", "named", "others"),
    [
        ('SBD_DEVICE="/dev/a;/dev/b"', "/dev/b,/dev/a", None),
        ('SBD_DEVICE="/dev/a;/dev/b"', "/dev/a", None),
        ("SBD_DEVICE=/dev/a", "", None),  # as sbd's own settings say
        ('SBD_OPTS="-W -d /dev/a"', "/dev/a", None),
        ("SBD_DEVICE=/dev/a", "/dev/a,/dev/c", "/dev/c … watches /dev/a"),
        ("", "/dev/a", "/dev/a … watches no disk"),
    ],
)
def test_a_disk_that_sbd_does_not_watch(devices, tmp_path, said, named, others):
    (tmp_path / "settings").write_text(said)
    for agent, param in (("fence_sbd", "devices"), ("external/sbd", "sbd_device")):
        line = devices.unwatched(f"stonith:{agent}", {param: named} if named else {})
        assert (
            line is None if others is None else has_facts(line, f"writes to {others} … SBD_DEVICE")
        )
        assert devices.useless(f"stonith:{agent}", {param: named} if named else {}, 60_000) == line
    assert devices.unwatched("stonith:fence_ipmilan", {"devices": "/dev/z"}) is None


@pytest.mark.parametrize(
    ("runs", "said", "alone"),
    [(True, "", True), (True, "SBD_DEVICE=/dev/a", False), (False, "", False)],
)
def test_whether_sbd_goes_by_quorum_alone(sbd, tmp_path, runs, said, alone):
    (tmp_path / "settings").write_text(said)
    sbd.running = lambda: runs
    assert sbd.goes_by_quorum() is alone


def test_one_disk_may_have_two_names(devices, tmp_path):
    (tmp_path / "by-id").symlink_to("/dev/a")
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/a")
    assert devices.unwatched("stonith:fence_sbd", {"devices": str(tmp_path / "by-id")}) is None


@pytest.mark.parametrize(
    ("said", "value", "told"),
    [
        ("", "-1", True),
        ("SBD_WATCHDOG_TIMEOUT=30", "70s", True),
        ("SBD_WATCHDOG_TIMEOUT=35", "75s", False),
        ("", "0", False),
    ],
)
def test_a_watchdog_that_does_not_wait_for_the_quorum_device(sbd, tmp_path, said, value, told):
    (tmp_path / "settings").write_text(said)
    line = sbd.too_quick({STONITH: value}, 30_000)
    assert [line is not None, "SBD_WATCHDOG_TIMEOUT=35 on both hosts" in str(line)] == [told, told]


@pytest.mark.parametrize(
    ("watchdog", "value", "waits"),
    [(35, "74s", 74), (35, "-1", 70), (40, "-1", None), (40, "79", 79), (40, "80", None)],
)
def test_a_peer_that_does_not_wait_for_the_vote_the_watchdog_and_ten_seconds(
    sbd, tmp_path, watchdog, value, waits
):
    (tmp_path / "settings").write_text(f"SBD_WATCHDOG_TIMEOUT={watchdog}")
    line, least = sbd.too_quick({STONITH: value}, 30_000), 30 + watchdog + 10
    told = f"after {waits} s … {least} s … {STONITH} to at least {least}s"
    assert has_facts(line, told) if waits else line is None


def test_with_disks_their_own_times_count(sbd, tmp_path):
    (tmp_path / "settings").write_text('SBD_DEVICE="/dev/a;/dev/lost;/dev/b"')
    sbd.disks["/dev/a"] = sbd.disks["/dev/b"] = {"watchdog": 35, "msgwait": 75}
    assert sbd.too_quick({STONITH: "0"}, 30_000) is None
    sbd.disks["/dev/b"] = {"watchdog": 5, "msgwait": 10}
    assert has_facts(sbd.too_quick({STONITH: "0"}, 30_000), "/dev/b is 5 s … 30 s")
    (tmp_path / "sbd.pid").unlink()
    assert sbd.too_quick({STONITH: "0"}, 30_000) is None


@pytest.mark.parametrize(
    ("agents", "runs", "told"),
    [
        (["stonith:fence_sbd"], False, True),
        (["stonith:external/sbd", "stonith:fence_ipmilan"], False, True),
        (["stonith:fence_sbd"], True, False),
        (["stonith:fence_ipmilan"], False, False),
    ],
)
def test_a_host_that_a_disk_cannot_end(  # noqa: PLR0917
    sbd, devices, tmp_path, agents, runs, told
):
    primitives = {f"f{number}": {"agent": agent} for number, agent in enumerate(agents)}
    if not runs:
        (tmp_path / "sbd.pid").unlink()
    lines = devices.missing(cib.difference(cib.empty(), {"primitives": primitives})["xml"])
    assert ["SBD doesn't run" in fault.line for fault in lines] == [True] * told


WANTED = {
    "settings": {
        "SBD_DEVICE": '"/dev/a;/dev/b"',
        "SBD_WATCHDOG_DEV": "/dev/null",
        "SBD_WATCHDOG_TIMEOUT": "5",
    },
    "disks": ["/dev/a", "/dev/b"],
    "timeout": None,
    "sync_timeout": None,
}
AS_WANTED = 'SBD_DEVICE="/dev/a;/dev/b"\nSBD_WATCHDOG_DEV=/dev/null\nSBD_WATCHDOG_TIMEOUT=5\n'


def test_a_host_where_sbd_can_run(sbd):
    assert sbd.unfit(WANTED) == []


def test_a_host_where_sbd_could_not_run(sbd):
    sbd.unfit_disks["/dev/b", 15] = unfit("/dev/b holds something")
    sbd.unfit_watchdogs["/dev/null"] = unfit("systemd holds it")
    disk, watchdog = sbd.unfit({**WANTED, "timeout": 15})
    assert has_facts(disk, "/dev/b holds something … other disks … fencing:sbd:SBD_DEVICE")
    assert watchdog.line == "systemd holds it"


def test_a_host_without_systemd_cannot_have_sbd(sbd):
    sbd.__grains__["init"] = "sysvinit"
    (line,) = sbd.unfit(WANTED)
    assert has_facts(line, "needs systemd … sysvinit … fence device")


def test_sbd_that_runs_as_pillar_says_waits_for_nothing(sbd, tmp_path):
    (tmp_path / "settings").write_text(AS_WANTED)
    assert (sbd.pending(WANTED), sbd.pending(None)) == ({}, {})


def test_sbd_waits_for_the_next_start(sbd, tmp_path):
    (tmp_path / "settings").write_text(AS_WANTED.replace("=5", "=6"))
    assert sbd.pending(WANTED) == {"SBD_WATCHDOG_TIMEOUT": {"old": "6", "new": "5"}}
    sbd.remember()
    (tmp_path / "settings").write_text(AS_WANTED)
    assert list(sbd.pending(WANTED)) == ["SBD"]
    sbd.noted.clear()
    assert sbd.pending(WANTED) == {}
    (tmp_path / "sbd.pid").unlink()
    assert sbd.pending(WANTED) == {"SBD": {"old": None, "new": "runs"}}


def test_the_removal_of_an_empty_sbd_device_needs_no_restart(sbd, tmp_path):
    wanted = {"settings": {"SBD_DEVICE": None}}
    (tmp_path / "settings").write_text('SBD_DEVICE=""')
    assert sbd.pending(wanted) == {}
    sbd.remember()
    (tmp_path / "settings").write_text("")
    assert sbd.pending(wanted) == {}
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/a")
    assert sbd.pending(wanted) == {"SBD_DEVICE": {"old": "/dev/a", "new": ""}}


def test_which_disks_a_host_finds(sbd):
    sbd.disks.update({"/dev/a": {"id": "77"}, "/dev/b": None})
    assert sbd.disks_found(WANTED) == {"/dev/a": "77", "/dev/b": None}
    assert sbd.disks_found({**WANTED, "disks": ["/dev/c"]}) == {"/dev/c": None}
    assert sbd.disks_found(None) == {}


CIB = """<cib><configuration><crm_config><cluster_property_set id="s">
<nvpair id="w" name="stonith-watchdog-timeout" value="{}"/></cluster_property_set></crm_config>
<nodes/><resources>{}</resources><constraints/></configuration></cib>"""
ON_DISK = """<primitive id="f" class="stonith" type="fence_sbd"><instance_attributes id="i">
<nvpair id="d" name="devices" value="{}"/></instance_attributes></primitive>"""


@pytest.mark.parametrize(
    ("waits", "needs", "runs", "can", "told"),
    [
        ("30s", "35", True, True, "70s"),
        ("30s", "30", True, True, "60s"),
        ("30s", "35", False, False, None),
        ("30s", "15", False, True, None),
        ("70s", "35", True, True, None),
        ("0", "35", False, True, None),
        ("-1", "35", False, True, None),
    ],
)
@pytest.mark.parametrize("test", [False, True])
def test_the_cluster_waits_longer_before_its_watchdogs_do(  # noqa: PLR0917
    sbd, gives_time, waits, needs, runs, can, told, test
):
    applied = []
    sbd.__salt__.update(
        {
            "crm.query": lambda: CIB.format(waits, ""),
            "crm.running": lambda: runs,
            "crm_change.apply": applied.append,
        }
    )
    assert gives_time({"SBD_WATCHDOG_TIMEOUT": needs}, test=test) == can
    changed = [{"properties": {STONITH: told}}] if told and not test else []
    assert applied == changed


@pytest.mark.parametrize(
    ("disks", "declared", "left"),
    [([], [], True), (["/dev/b"], [], True), (["/dev/a"], [], False), ([], ["f"], False)],
)
def test_devices_whose_disk_nobody_will_watch(devices, disks, declared, left):
    xml = CIB.format("0", ON_DISK.format("/dev/a"))
    lines = devices.left_behind(xml, {"disks": disks}, {"primitives": declared})
    assert [fault.text.partition(" that SBD")[0] for fault in lines] == [
        "f fences through a disk"
    ] * left


@pytest.mark.parametrize(("watches", "told"), [("/dev/a", 0), ("/dev/b", 1)])
def test_a_device_whose_disk_nobody_watches(devices, tmp_path, watches, told):
    (tmp_path / "settings").write_text(f"SBD_DEVICE={watches}")
    lines = devices.missing(CIB.format("0", ON_DISK.format("/dev/a")))
    assert [has_facts(line, "f: … writes to /dev/a … watches /dev/b") for line in lines] == [
        True
    ] * told


def test_a_fencing_is_not_given_up_before_watchdogs_have_had_their_longer_time(sbd, gives_time):
    applied = []
    sbd.__salt__["crm.query"] = lambda: CIB.format("70s", "")
    sbd.__salt__.update({"crm.running": lambda: True, "crm_change.apply": applied.append})
    assert gives_time({"SBD_WATCHDOG_TIMEOUT": "90"})
    assert applied == [{"properties": {STONITH: "180s", "stonith-timeout": "180s"}}]


def test_so_is_a_device_of_a_template(devices, tmp_path):
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/b")
    template = ON_DISK.format("/dev/a").replace("primitive", "template")
    (line,) = devices.missing(CIB.format("0", f'{template}<primitive id="g" template="f"/>'))
    assert has_facts(line, "g: … writes to /dev/a")


@pytest.mark.parametrize(
    ("params", "options", "told"),
    [
        ({"plug": NODE.upper()}, "", False),
        ({"plug": "earlier"}, "", True),
        ({"plug": "earlier"}, "-n earlier", False),
        ({"pcmk_host_map": f"{NODE}:earlier"}, "", True),
        ({}, "-n other", True),
        ({"plug": "peer", "pcmk_host_list": "peer"}, "", False),
    ],
)
def test_a_slot_that_nobody_listens_to(devices, tmp_path, params, options, told):
    (tmp_path / "settings").write_text(f'SBD_DEVICE=/dev/a\nSBD_OPTS="{options}"')
    more = "".join(f'<nvpair id="{name}" name="{name}" value="{params[name]}"/>' for name in params)
    device = ON_DISK.format("/dev/a").replace(
        "</instance_attributes>", f"{more}</instance_attributes>"
    )
    lines = devices.missing(CIB.format("0", device))
    assert [has_facts(line, "f: … slot … uname -n") for line in lines] == [True] * told


@pytest.mark.parametrize(("number", "told"), [(0, False), (2, True)])
def test_sbd_listens_at_the_slot_that_it_took_at_its_start(sbd, devices, tmp_path, number, told):
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/a")
    (tmp_path / "77/cmdline").write_text(f"sbd: watcher: /dev/a - slot: {number} - uuid: 7\0")
    sbd.units["sbd -d /dev/a list"] = f"0\t{NODE}\tclear\t\n1\tpeer\tclear\t\n2\tearlier\tclear\t\n"
    lines = devices.missing(CIB.format("0", ON_DISK.format("/dev/a")))
    assert [has_facts(line, "slot earlier … cmha.leave") for line in lines] == [True] * told


def test_a_watchdog_is_counted_on_beside_other_devices_too(sbd, devices, tmp_path):
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/a")
    bmc = '<resources><primitive id="b" class="stonith" type="fence_ipmilan"/>'
    (fault,) = devices.missing(counts_on_watchdogs("70s").replace("<resources>", bmc))
    assert BY_QUORUM in fault.line


BMC = {"bmc": {"agent": "stonith:fence_ipmilan"}}
BY_DISK = {"disk": {"agent": "stonith:fence_sbd", "params": {"devices": "/dev/a", "plug": NODE}}}
FENCES = {"stonith-enabled": "true"}
WATCHDOG = {**FENCES, STONITH: "70s"}
BY_QUORUM = "stonith-watchdog-timeout: 0"


@pytest.fixture
def foreseen(sbd, devices, tmp_path):
    """The begin of each fault, where SBD has a disk by hand, and the cluster is stopped."""
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/a")
    (tmp_path / "sbd.pid").unlink()
    sbd.enabled = True

    def lines(there, declared, wanted=None):
        xml = cib.difference(cib.empty(), there)["xml"] or cib.empty()
        return devices.foreseen(xml, wanted, declared, NODE)

    return lines


@pytest.mark.parametrize(
    ("there", "declared", "told"),
    [
        ({"properties": WATCHDOG}, {"primitives": BMC}, True),
        ({}, {"properties": WATCHDOG}, True),
        ({"properties": WATCHDOG, "primitives": BY_DISK}, {}, False),
        (
            {"properties": WATCHDOG, "primitives": BY_DISK},
            {"absent": {"primitives": ["disk"]}},
            True,
        ),
        ({"properties": WATCHDOG}, {"properties": {STONITH: "0"}}, False),
        ({"properties": WATCHDOG}, {"absent": {"properties": [STONITH]}}, False),
        ({"properties": WATCHDOG}, {"properties": FENCES, "purge": ["properties"]}, False),
        ({"properties": WATCHDOG}, {"properties": {"stonith-enabled": "false"}}, False),
        ({"properties": WATCHDOG}, {"locations": {"a": {"rsc": "nobody"}}}, False),  # no such CIB
    ],
)
def test_that_is_seen_before_anything_is_done(foreseen, there, declared, told):
    assert [BY_QUORUM in fault.line for fault in foreseen(there, declared)] == [True] * told


@pytest.mark.parametrize("disks", [["/dev/b"], []])
def test_so_it_is_of_the_disks_that_pillar_has(sbd, foreseen, disks):
    sbd.enabled = False
    lines = foreseen({}, {"properties": WATCHDOG}, {"disks": disks})
    assert [BY_QUORUM in fault.line for fault in lines] == [True] * len(disks)


def on_disk_as(name):
    return {"disks": ["/dev/a"], "settings": {"SBD_OPTS": f'"-n {name}"'}}


def test_no_cluster_is_to_count_on_an_sbd_that_would_not_start(sbd, foreseen):
    sbd.enabled, by_disk = False, {"properties": FENCES, "primitives": BY_DISK}
    (fault,) = foreseen(by_disk, {})
    assert foreseen({}, by_disk) == [fault]
    assert "systemctl enable sbd" in fault.line
    assert foreseen(by_disk, {}, on_disk_as(NODE)) == []


def test_nor_on_one_that_would_take_another_slot(foreseen, tmp_path):
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/a\nSBD_OPTS='-n other'")
    (line,) = foreseen({"properties": FENCES, "primitives": BY_DISK}, {})
    assert has_facts(line, "disk: … slot … uname -n")


def test_the_slot_that_counts_is_the_one_that_pillar_gives_sbd(foreseen, tmp_path):
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/a\nSBD_OPTS='-n other'")
    there = {"properties": FENCES, "primitives": BY_DISK}
    assert foreseen(there, {}, on_disk_as(NODE)) == []
    assert len(foreseen(there, {}, on_disk_as("other"))) == 1


def test_a_device_is_not_proven_while_sbd_does_not_run(devices, tmp_path):
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/a")
    assert devices.useless(**BY_DISK["disk"], time=60000) is None
    (tmp_path / "sbd.pid").unlink()
    assert devices.useless(**BY_DISK["disk"], time=60000).text.startswith("SBD doesn't run")
    assert devices.useless("stonith:fence_ipmilan", {}, 60000) is None


@pytest.mark.parametrize(
    ("disk", "declared", "told"),
    [
        ("", {"properties": WATCHDOG}, True),
        ("", {"properties": WATCHDOG, "absent": {"primitives": ["disk"]}}, False),
        ("/dev/a", {"properties": WATCHDOG}, False),
        ("", {"properties": FENCES}, False),  # the proof of the cluster's devices tells
    ],
)
def test_a_disk_is_left_behind_by_hand_too(devices, tmp_path, disk, declared, told):
    (tmp_path / "settings").write_text(f"SBD_DEVICE={disk}")
    xml = cib.difference(cib.empty(), {"primitives": BY_DISK})["xml"]
    assert len(devices.left_behind(xml, None, declared)) == told


STOPPED = {"target-role": "Stopped"}
WAYS_TO_STOP = [
    {"primitives": {**BMC, "disk": {**BY_DISK["disk"], "meta": STOPPED}}},
    {"groups": {"g": {"members": ["disk"], "meta": STOPPED}}},
    {"clones": {"c": {"resource": "disk", "meta": STOPPED}}},
    {"groups": {"g": {"members": ["disk"]}}, "clones": {"c": {"resource": "g", "meta": STOPPED}}},
    {"rsc_defaults": STOPPED},
]


@pytest.mark.parametrize("how", WAYS_TO_STOP)
def test_a_device_that_was_stopped_needs_no_sbd(sbd, devices, foreseen, how):
    sbd.enabled = False
    there = {"properties": FENCES, "primitives": {**BMC, **BY_DISK}, **how}
    assert foreseen(there, {}) == devices.missing(cib.difference(cib.empty(), there)["xml"]) == []


OF_THE_PEER = {"disk": {"agent": "stonith:fence_sbd", "params": {"pcmk_host_list": "peer"}}}


@pytest.mark.parametrize("how", [*WAYS_TO_STOP, {"primitives": OF_THE_PEER}])
def test_a_device_that_does_not_fence_this_host_leaves_it_to_the_watchdog(devices, foreseen, how):
    there = {"properties": WATCHDOG, "primitives": BY_DISK, **how}
    xml = cib.difference(counts_on_watchdogs("70s"), there)["xml"]
    (fault,) = devices.missing(xml)
    assert foreseen(there, {}) == [fault]
    assert BY_QUORUM in fault.line


def started_with(tmp_path, *disks):
    for number, disk in enumerate(disks, 80):
        (tmp_path / str(number)).mkdir()
        (tmp_path / f"{number}/cmdline").write_text(f"sbd: watcher: {disk} - slot: 0 - uuid: 7\0")


def test_sbd_keeps_a_disk_that_its_settings_have_lost(sbd, devices, tmp_path):
    assert (sbd.goes_by_quorum(), devices.missing(counts_on_watchdogs("70s"))) == (True, [])
    started_with(tmp_path, "/dev/a")
    (fault,) = devices.missing(counts_on_watchdogs("70s"))
    # who restarts hosts one by one has to know what it will be
    assert (sbd.goes_by_quorum(), BY_QUORUM in fault.line) == (True, True)


@pytest.mark.parametrize(
    ("read", "told"), [([], False), (["/dev/b"], True), (["/dev/a", "/dev/b"], False)]
)
def test_and_reads_none_that_they_have_got_since_its_start(sbd, devices, tmp_path, read, told):
    (tmp_path / "settings").write_text("SBD_DEVICE=/dev/a")
    started_with(tmp_path, *read)
    sbd.units.update({f"sbd -d {disk} list": f"0\t{NODE}\tclear\t\n" for disk in read})
    lines = devices.missing(CIB.format("0", ON_DISK.format("/dev/a")))
    assert [has_facts(line, "/dev/a … reads /dev/b … cmha.leave") for line in lines] == [
        True
    ] * told


def test_a_disk_under_another_name_is_not_left_behind(devices, tmp_path):
    (tmp_path / "link").symlink_to("/dev/a")
    xml = cib.difference(cib.empty(), {"primitives": BY_DISK})["xml"]
    assert devices.left_behind(xml, {"disks": [str(tmp_path / "link")]}, {}) == []


def test_settings_of_ones_own_are_no_reason_for_a_restart(sbd, tmp_path):
    ours = "".join(f"{name}={value}\n" for name, value in WANTED["settings"].items())
    (tmp_path / "settings").write_text(ours)
    sbd.remember()
    (tmp_path / "settings").write_text(f"{ours}SBD_DELAY_START=yes\n")
    assert sbd.pending(WANTED) == {}


def counts_on_watchdogs(seconds):
    has_one = '<nvpair id="h" name="have-watchdog" value="true"/></cluster_property_set>'
    return CIB.format(seconds, "").replace("</cluster_property_set>", has_one)


@pytest.mark.parametrize(
    ("seconds", "disk", "is_new", "by_quorum", "told"),
    [
        ("70s", "", False, True, False),
        ("70s", "/dev/a", False, False, True),
        ("70s", "/dev/a", True, True, False),  # until its next start
        ("0", "/dev/a", False, False, False),
        ("0", "/dev/a", True, False, False),
    ],
)
def test_a_disk_keeps_a_watchdog_from_ending_its_host(  # noqa: PLR0917
    sbd, devices, tmp_path, seconds, disk, is_new, by_quorum, told
):
    if is_new:
        sbd.remember()
    (tmp_path / "settings").write_text(f"SBD_DEVICE={disk}")
    sbd.__salt__["crm.query"] = lambda: counts_on_watchdogs(seconds)
    assert sbd.goes_by_quorum() is by_quorum
    assert len(devices.missing(counts_on_watchdogs(seconds))) == told


@pytest.mark.parametrize(
    ("enabled", "disk", "has_device", "told"),
    [
        (True, "", False, "neither a disk nor a quorum device"),
        (True, "", True, None),
        (False, "", False, None),
        (True, "/dev/a", False, None),
        (True, "/dev/empty", False, "Corosync can't start"),
        (True, "/dev/gone", False, "Corosync can't start"),
    ],
)
def test_an_sbd_that_an_earlier_pillar_has_left(  # noqa: PLR0917
    sbd, tmp_path, enabled, disk, has_device, told
):
    (tmp_path / "settings").write_text(f"SBD_DEVICE={disk}")
    sbd.enabled, sbd.disks = enabled, Disks({"/dev/a": {"id": "1"}, "/dev/empty": None})
    assert [told in fault.line for fault in sbd.in_the_way({}, has_device)] == (
        [True] if told else []
    )


def test_what_a_fence_agent_finds_of_its_settings(sbd, tmp_path):
    assert sbd.environment() == {}
    (tmp_path / "settings").write_text('#SBD_OPTS=-v\nSBD_DEVICE="/dev/a;/dev/b"\nSBD_OPTS=\n')
    assert sbd.environment() == {"SBD_DEVICE": "/dev/a;/dev/b"}


def test_the_settings_that_pillar_has_keys_for(sbd, tmp_path):
    text = 'SBD_DEVICE="/dev/a"\nSBD_OPTS="-d /dev/b"\nSBD_WATCHDOG_TIMEOUT = 15\nSBD_STARTMODE=clean\n'
    (tmp_path / "settings").write_text(text)
    assert sbd.settings() == {"SBD_DEVICE": "/dev/a;/dev/b", "SBD_WATCHDOG_TIMEOUT": "15"}


LONG = f"{NODE}.example.com"


@pytest.mark.parametrize(
    ("said", "options"),
    [
        ("", f"-n {LONG}"),
        ("SBD_OPTS=", f"-n {LONG}"),
        ('SBD_OPTS="-v -I 5"', f"-v -I 5 -n {LONG}"),
        ("SBD_OPTS='-n old -v'", f"-v -n {LONG}"),
        ('SBD_OPTS="-v -nold"', f"-v -n {LONG}"),
    ],
)
def test_sbd_is_told_its_nodes_name_beside_the_administrators_options(sbd, tmp_path, said, options):
    (tmp_path / "settings").write_text(said)
    assert sbd.options_with_name(LONG) == options
    (tmp_path / "settings").write_text(f'SBD_OPTS="{options}"')
    assert (sbd.options_with_name(LONG), sbd.slot()) == (options, LONG)
    assert sbd.pending({"settings": {"SBD_OPTS": f'"{options}"'}}) == {}


def test_a_new_name_waits_for_the_next_start(sbd, tmp_path):
    sbd.remember()
    (tmp_path / "settings").write_text(f'SBD_OPTS="-n {LONG}"')
    assert list(sbd.pending({"settings": {"SBD_OPTS": f'"-n {LONG}"'}})) == ["SBD"]


@pytest.mark.parametrize(
    ("node", "options", "is_lost"),
    [(NODE, "", False), (NODE.upper(), "", False), (LONG, "", True), (LONG, f"-n {LONG}", False)],
)
def test_an_sbd_of_the_administrators_that_would_never_find_its_node(  # noqa: PLR0917
    sbd, devices, tmp_path, node, options, is_lost
):
    (tmp_path / "settings").write_text(f'SBD_OPTS="{options}"')
    sbd.__salt__["crm.node"] = lambda: node
    lines = devices.missing(counts_on_watchdogs("70s"))
    told = f"{NODE} … {LONG} … never reset … -n {LONG}"
    assert [has_facts(line, told) for line in lines] == [True] * is_lost
    assert devices.foreseen(cib.empty(), None, {"properties": WATCHDOG}, node) == lines
    # cmha's own is told the name, and one that nobody counts on needs none
    assert devices.foreseen(cib.empty(), {"disks": []}, {"properties": WATCHDOG}, node) == []
    assert devices.foreseen(cib.empty(), None, {"properties": FENCES}, node) == []
    assert devices.missing(counts_on_watchdogs("0")) == []


@pytest.mark.parametrize(
    ("is_cmhas", "disk", "properties", "is_over"),
    [
        (True, "", {}, True),
        (True, "", {STONITH: "0"}, True),
        (True, "", {STONITH: "75s"}, False),  # the administrator has taken it over
        (True, "/dev/a", {}, False),
        (False, "", {}, False),
    ],
)
def test_which_sbd_cmha_takes_away(  # noqa: PLR0917
    sbd, tmp_path, is_cmhas, disk, properties, is_over
):
    (tmp_path / "settings").write_text(f"SBD_DEVICE={disk}")
    if is_cmhas:
        (tmp_path / "cmha.conf").touch()
    assert sbd.is_over(properties) is is_over


def test_its_end_waits_for_the_next_start(sbd, tmp_path):
    assert sbd.pending(None, is_over=True) == {"SBD": {"old": "runs", "new": None}}
    (tmp_path / "sbd.pid").unlink()
    assert sbd.pending(None, is_over=True) == {}


@pytest.mark.parametrize("name", [STONITH, FENCING])
def test_manual_fencing_takes_the_watchdogs_place_in_one_change(load_file, sbd, name):
    xml = CIB.replace(STONITH, name).replace("<cib>", '<cib crm_feature_set="3.20.5">')

    def give_up(wait):
        applied = []
        salt = {
            "cmha_sbd.timeout": sbd.timeout,
            "crm.query": lambda: xml.format(wait, ""),
            "crm_change.apply": applied.append,
        }
        load_file("host/fencing/watchdog_timeout.py", salt=salt).give_up()
        return applied

    (change,) = give_up("45s")
    assert (change["properties"], list(change["primitives"])) == (
        {STONITH: "0"},
        ["cmha-manual-fencing"],
    )
    assert give_up("0") == []

"""What a host asks of its fence devices, and the passwords that it keeps for them."""

import os
import subprocess

import pytest
from pillars import IPMI, OF_CMS, PASSWORD, SITE, with_

from _cmha.util.findings import lines, to_plain


@pytest.fixture
def files(pure):
    return pure("fencing.passwords")


@pytest.fixture
def module(load_file, pure, tmp_path, monkeypatch):
    """The module on cms1, whose fence agent ends with a code; ``asked`` has how, and what the password's
    program said."""
    for name in ("fence_x", "fence_legacy"):
        agent = tmp_path / name
        agent.write_text("#!/bin/sh\n")
        agent.chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")

    def ends(
        code,
        stderr="",
        changes=(),
        *,
        stdout="Status: ON\n",
        late=False,
        cib=None,
        pillar=None,
        actions=("status", "monitor"),
    ):
        asked = []

        def run(command, stdin, seconds, env, clean_env):
            assert env == {"https_proxy": "the fencer's", "PCMK_service": "pacemaker-fenced"}
            assert clean_env
            said = dict(line.split("=", 1) for line in stdin.splitlines())
            program = said.get("password_script")
            password = program and subprocess.run(
                [program], capture_output=True, text=True, check=True
            ).stdout.rstrip("\n")
            asked.append((command, said, password))
            return {"retcode": code, "stdout": stdout, "stderr": stderr, "late": late}

        place = str(tmp_path / "fencing")
        module = load_file(
            "host/fencing/cmha_fencing.py",
            salt={
                "cmha_bounded.run": run,
                "fencer_environment.read": lambda init: {"https_proxy": "the fencer's"},
                "crm_change.plan": lambda declared: {"changes": dict.fromkeys(changes)},
                "crm.query": lambda: pure("cib.configuration").masked_xml(cib or EMPTY_CIB),
                "crm.export": lambda secrets: pure("cib.configuration").export(cib, secrets),
                "crm.version": lambda: "2.1.5",
                "cmha_sbd.timeout": lambda properties: int(
                    properties.get("stonith-watchdog-timeout", 0)
                ),
                "cmha_bounded.stretched": lambda seconds: seconds,
                "crm_agents.parameters": lambda agent: {"plug": {}},
                "crm_agents.actions": lambda agent: actions,
            },
            utils={"fencing.passwords.place": lambda: place},
            pillar={"cmha": pillar or with_(OF_CMS, IPMI)},
            grains={"id": "cms1"},
        )
        module.asked, module.place = asked, tmp_path / "fencing"
        return module

    return ends


def ask(host, agent="stonith:fence_x", device="fence-cms2", **more):
    params = {"password_script": str(host.place / "fence-cms2"), "pcmk_host_list": "cms2"}
    return to_plain(host.ask(agent, params, "cms2", device, **more))


@pytest.mark.parametrize(
    ("code", "stderr", "works", "why"),
    [
        (0, "a warning", True, None),
        (1, "no", False, "no"),
        (2, "python3: can't open file", False, "python3: can't open file"),
        (1, f"{PASSWORD} is wrong", False, "**** is wrong"),
    ],
)
def test_a_device_has_to_say_that_the_node_is_on(module, code, stderr, works, why):
    host = module(code, stderr)
    assert ask(host) == {"works": works, "why": why, "late": False}
    ((command, said, password),) = host.asked
    assert command[0].endswith("/fence_x")
    assert password == PASSWORD  # by a program, as Pacemaker will have it read
    assert {key: said[key] for key in ("action", "plug")} == {"action": "status", "plug": "cms2"}
    assert PASSWORD not in str(said) + " ".join(command)
    assert list(host.place.iterdir()) == []  # which is gone


@pytest.mark.parametrize(
    ("agent", "said", "password"),
    [
        ("stonith:fence_x", {}, "hunter3"),
        ("stonith:fence_x", {"password": "********"}, "hunter3"),
        ("stonith:fence_other", {}, None),
    ],
)
def test_a_password_that_pillar_leaves_in_the_cib_is_used(module, pure, agent, said, password):
    device = {"agent": agent, "params": {"ip": "old", "password": "hunter3"}}
    cib = pure("cib.configuration").difference(EMPTY_CIB, {"primitives": {"bmc": device}})["xml"]
    host = module(1, f"{password} is wrong", cib=cib)
    answer = host.ask("stonith:fence_x", {"ip": "new", **said}, "cms2", "bmc", with_cib=True)
    ((_, asked, _),) = host.asked
    assert (asked["ip"], asked.get("password")) == ("new", password)
    assert "hunter3" not in answer["why"].line


def test_a_value_with_a_mask_within_it_is_taken_from_the_cib(module, pure):
    configuration = pure("cib.configuration")
    device = {"agent": "stonith:fence_x", "params": {"url": "https://cm:hunter3@bmc/"}}
    cib = configuration.difference(EMPTY_CIB, {"primitives": {"bmc": device}})["xml"]
    host = module(0, cib=cib)
    host.ask(device["agent"], configuration.masked(device["params"]), "cms2", "bmc", with_cib=True)
    assert host.asked[0][1]["url"] == "https://cm:hunter3@bmc/"


def test_a_device_that_only_says_whether_it_works(module):
    host = module(0, actions=["off", "monitor"])
    assert ask(host)["works"] is True
    assert host.asked[0][1]["action"] == "monitor"


STONITH = '<primitive id="f" class="stonith" type="fence_x"/>'


@pytest.mark.parametrize(
    ("said", "resources", "on"),
    [
        ("true", STONITH, True),
        ("false", STONITH, False),
        (None, STONITH, True),  # as Pacemaker has it by itself
        (None, "", False),
        ("true", "", False),  # what would fence is still to come
        (None, '<template id="t" class="stonith" type="fence_x"/>', True),
    ],
)
def test_whether_a_cluster_fences(module, said, resources, on):
    cib = EMPTY_CIB.replace("<resources/>", f"<resources>{resources}</resources>")
    cib = (
        cib.replace('value="true"', f'value="{said}"')
        if said
        else cib.replace("stonith-enabled", "x")
    )
    assert module(0, cib=cib).on() is on


def test_a_device_that_says_off_is_another_hosts(module):
    host = module(2, "DeprecationWarning: x", stdout="Status: OFF\n")
    assert ask(host)["why"] == (
        "the device reports that cms2 is off, but cms2 is online, so the device controls a different host"
    )


def test_a_device_of_a_host_that_is_off_may_say_so(module):
    host = module(2, stdout="Status: OFF\n")
    assert ask(host, online=False)["works"] is True


def test_a_device_whose_secret_is_pacemakers_is_not_asked(module):
    host = module(1)
    answer = host.ask("stonith:fence_x", {"password": "lrm://"}, "cms2")
    assert (answer["works"], host.asked) == (None, [])
    assert "crm resource secret" in answer["why"].line


def test_a_device_that_pacemaker_would_send_two_plugs_does_not_work(module):
    host = module(0)
    host.__salt__["crm_agents.parameters"] = lambda agent: {"plug": {}, "port": {}}
    answer = host.ask("stonith:fence_x", {"plug": "vm1"}, "cms2")
    assert (answer["works"], host.asked) == (False, [])
    assert answer["why"].line == (
        "the device has plug=vm1, and Pacemaker would also send the node's name as port, so the agent may "
        "switch the wrong machine; add pcmk_host_argument: plug to the device's params"
    )


@pytest.mark.parametrize(
    ("version", "takes", "other"),
    [("3.0.0", "port", "plug"), ("3.0.1", "plug", "port"), ("3.0.1-3.el10", "plug", "port")],
)
def test_pacemaker_sends_plug_from_3_0_1_on(module, version, takes, other):
    host = module(0)
    host.__salt__["crm.version"] = lambda: version
    host.__salt__["crm_agents.parameters"] = lambda agent: {"plug": {}, "port": {}}
    assert host.ask("stonith:fence_x", {takes: "3"}, "cms2")["works"]
    assert f"name as {takes}" in host.ask("stonith:fence_x", {other: "3"}, "cms2")["why"].line
    host.ask("stonith:fence_x", {}, "cms2")
    assert host.asked[-1][1] == {takes: "cms2", "action": "status"}


def test_a_device_that_the_cluster_has_reads_the_password_that_is_kept(module):
    host = module(0)
    host.keep_passwords()
    params = {"password_script": str(host.place / "fence-cms2")}
    assert host.ask("stonith:fence_x", params, "cms2")["works"]
    ((_, said, password),) = host.asked
    assert (said["password_script"], password) == (params["password_script"], PASSWORD)


def test_an_agent_that_takes_its_time(module):
    answer = ask(module(124, "fence_x doesn't answer within 4 s", late=True))
    assert answer == {"works": False, "why": "fence_x doesn't answer within 4 s", "late": True}


@pytest.mark.parametrize(
    ("agent", "then"),
    [
        ("fence_virsh", "; name its package in cmha:fencing:packages"),
        ("fence_mine", "; name its package in cmha:fencing:packages"),
        (
            "fence_ipmlan",
            "; did you mean fence_ipmilan? Otherwise, name its package in cmha:fencing:packages",
        ),
    ],
)
def test_an_agent_that_is_not_here(module, agent, then):
    line = f"the fence agent {agent} isn't installed{then}"
    assert ask(module(0), f"stonith:{agent}")["why"] == line
    # an agent that cmha knows is installed by the orchestration
    told = [] if agent == "fence_virsh" else [f"fence-cms2: {line}"]
    assert lines(module(0).strangers({"fence-cms2": {"agent": f"stonith:{agent}"}})) == told


def test_only_what_is_called_by_its_name_is_looked_for(module):
    agents = ("fence_x", "external/mine", "fence_watchdog", "null")
    devices = {name: {"agent": f"stonith:{name}"} for name in agents}
    assert module(0).strangers(devices) == []


@pytest.mark.parametrize(
    ("has_plugins", "programs", "is_told"),
    [(True, [], False), (False, [], True), (False, ["stonith"], False)],
)
def test_an_agent_of_cluster_glue_where_the_platform_has_none(
    module, tmp_path, has_plugins, programs, is_told
):
    for name in programs:
        (tmp_path / name).symlink_to("fence_legacy")
    devices = {"fence-cms2": {"agent": "stonith:external/ipmi"}, "x": {"agent": "stonith:fence_x"}}
    line = (
        "fence-cms2: external/ipmi is an agent of cluster-glue, which this distribution's Pacemaker "
        "doesn't support; use an agent of fence-agents, such as fence_ipmilan"
    )
    assert lines(module(0).strangers(devices, has_plugins)) == ([line] if is_told else [])


@pytest.mark.parametrize("agent", ["fence_sbd", "fence_x"])
def test_the_agent_of_sbd_gets_its_settings_as_from_pacemaker(module, tmp_path, agent):
    def run(command, env, **_):
        """As fence_sbd without devices."""
        code = 0 if env.get("SBD_DEVICE") == "/dev/a;/dev/b" else 1
        return {"retcode": code, "stdout": "", "stderr": "No SBD devices specified."}

    (tmp_path / "fence_sbd").symlink_to("fence_x")
    host = module(0)
    host.__salt__["cmha_bounded.run"] = run
    host.__salt__["cmha_sbd.environment"] = lambda: {"SBD_DEVICE": "/dev/a;/dev/b"}
    assert host.ask(f"stonith:{agent}", {}, "cms2")["works"] is (agent == "fence_sbd")


def test_an_agent_that_is_not_asked(module):
    host, agent = module(1), "stonith:reboot"
    answer = ask(host, agent)
    assert (answer["works"], answer["late"], agent in answer["why"]) == (None, False, True)
    assert host.asked == []


@pytest.mark.parametrize(
    ("code", "stdout", "stderr", "why"),
    [
        (0, "success:  0", "", None),
        (
            1,
            "Performing: stonith -t external/ipmi -E -S\nfailed:  1\n",
            "",
            "the device refused the request or didn't answer; the fence agent's messages are in the "
            "system log",
        ),
        (1, "failed:  1", "Invalid config info for external/x device.", "Invalid config info"),
    ],
)
@pytest.mark.parametrize("plugin", ["external/ipmi", "apcmaster"])
def test_an_agent_of_cluster_glue_is_asked_as_pacemaker_asks(  # noqa: PLR0917
    module, plugin, code, stdout, stderr, why
):
    host = module(code, stderr, stdout=stdout)
    host.keep_passwords()
    params = {
        "passwd": str(host.place / "fence-cms2"),
        "pcmk_host_list": "cms2",
        "hostname": "cms2",
    }
    answer = host.ask(f"stonith:{plugin}", params, "cms2")
    assert answer["works"] is (code == 0)
    assert str(answer["why"]).startswith(str(why))
    ((command, said, _),) = host.asked
    assert command[0].endswith("/fence_legacy")
    assert said == {
        "plugin": plugin,
        "passwd": params["passwd"],
        "hostname": "cms2",
        "action": "monitor",
    }


@pytest.mark.parametrize(
    ("name", "said", "seconds"),
    [
        ("x", "150s", 60),
        ("stonith-timeout", "150s", 150),
        ("stonith-timeout", "500ms", 1),
    ],
)
def test_a_drill_gives_a_device_as_long_as_a_crash(module, name, said, seconds):
    """With more, a device would pass that Pacemaker gives up after a crash."""
    cib = EMPTY_CIB.replace("stonith-enabled", name).replace('"true"', f'"{said}"')
    host, asked = module(0, cib=cib), []

    def run(command, seconds=None):
        asked.append(command)
        return {"retcode": 0, "stdout": "first cms1\nsecond cms1\n", "stderr": ""}

    host.__salt__["cmha_bounded.run"] = run
    assert host.fence("cms1")["said"] == "first cms1"
    assert asked[0] == ["stonith_admin", "--reboot", "cms1", "--timeout", str(seconds)]


def test_a_node_that_was_not_fenced_is_one_line(module):
    host = module(0)
    host.__salt__["cmha_bounded.run"] = lambda command, seconds: {
        "retcode": 237,
        "stdout": "",
        "stderr": "Command failed: No such device\n",
    }
    with pytest.raises(
        host.CommandExecutionError, match="^cms1: cms2 wasn't fenced: Command failed: No"
    ):
        host.fence("cms2")


def test_nobody_knows_of_a_fencing_that_goes_on(module):
    host = module(0)
    host.__salt__["cmha_bounded.run"] = lambda command, seconds: {
        "retcode": 124, "stdout": "", "stderr": "x", "late": True
    }  # fmt: skip
    with pytest.raises(
        host.CommandExecutionError, match="^cms1: the fencing of cms2 has no result yet"
    ):
        host.fence("cms2")


EMPTY_CIB = (
    '<cib><configuration><crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" '
    'value="true"/></cluster_property_set></crm_config><nodes/><resources/><constraints/></configuration></cib>'
)


DEVICES = {
    name: {
        "agent": "stonith:x",
        "params": {"ip": "x"},
        "primitive": {"agent": "stonith:x", "params": {"ip": "x"}},
        "template": {},
        "on": True,
        "allow_unknown": ["zip"],
        "here": name == "fence-cms2",
        "target": "cms2",
        "short": True,
    }
    for name in ("fence-cms1", "fence-cms2")
}


def test_which_devices_the_cluster_does_not_have_so(module):
    host = module(0, changes=["primitives:fence-cms1:params:ip", "primitives:fence-cms3"])
    assert host.unproven(DEVICES) == ["fence-cms1", "fence-cms2"]
    host.keep_passwords()
    assert host.unproven(DEVICES) == ["fence-cms1"]


def test_a_device_is_compared_as_it_is_declared(module):
    """With its template, which may be what differs; and with the names that pillar lets pass."""
    host, asked = module(0), []
    host.keep_passwords()
    primitive = {"agent": "@bmc", "params": {"ip": "x"}}
    template = {"bmc": {"agent": "stonith:x", "params": {"zip": "y"}}}
    fence = {**DEVICES["fence-cms1"], "primitive": primitive, "template": template}

    def plan(declared):
        asked.append(declared)
        return {"changes": {"templates:bmc:params:zip": None}}

    host.__salt__["crm_change.plan"] = plan
    assert host.unproven({"fence": fence, "other": DEVICES["fence-cms1"]}) == ["fence"]
    assert asked[0]["primitives"]["fence"] == primitive
    assert (asked[0]["templates"], asked[0]["allow_unknown"]) == (template, ["zip"])


@pytest.mark.parametrize(("on", "unproven"), [(True, list(DEVICES)), (False, [])])
def test_while_fencing_is_off_no_device_is_proven(module, on, unproven):
    """Somebody may have switched it off because one doesn't work."""
    host = module(0, cib=EMPTY_CIB.replace('"true"', '"false"'))
    host.keep_passwords()
    devices = {name: {**each, "on": on} for name, each in DEVICES.items()}
    assert host.unproven(devices) == unproven


def test_a_parameter_that_pillar_has_lost_is_told(module):
    host = module(0, cib=with_device("fence-cms1", {"pcmk_delay_base": "5s", "ip": "x"}))
    assert host.undeclared(DEVICES) == [("fence-cms1", "pcmk_delay_base", False)]
    assert host.undeclared({"fence-cms1": {**DEVICES["fence-cms1"], "short": False}}) == []
    # what the old agent was told goes with it
    assert host.undeclared({"fence-cms1": {**DEVICES["fence-cms1"], "agent": "stonith:y"}}) == []


def test_a_password_that_pillar_has_lost_is_told_as_what_it_is(module):
    pairs = {"ip": "x", "passwd": "/etc/cmha/fencing/fence-cms1.password", "passwd_method": "file"}
    host = module(0, cib=with_device("fence-cms1", pairs))
    assert host.undeclared(DEVICES) == [("fence-cms1", "passwd", True)]


def test_a_password_that_the_orchestration_takes_out_of_the_cib_is_no_leftover(module):
    host = module(0, cib=with_device("fence-cms1", {"ip": "x", "password": "x"}))
    params = {"ip": "x", "password_script": "/etc/cmha/fencing/fence-cms1"}
    assert host.undeclared({"fence-cms1": {**DEVICES["fence-cms1"], "params": params}}) == []


def with_device(name, params):
    nvpairs = "".join(
        f'<nvpair id="{key}" name="{key}" value="{value}"/>' for key, value in params.items()
    )
    return (
        "<cib><configuration><crm_config/><nodes/><resources>"
        f'<primitive id="{name}" class="stonith" type="x"><instance_attributes id="i">'
        f"{nvpairs}</instance_attributes></primitive></resources><constraints/></configuration></cib>"
    )


def program(files, password):
    (kept,) = files.kept("x", IPMI["agent"], {"password": password})
    return kept["content"]


@pytest.mark.parametrize("code", [0, 1])
def test_pacemaker_is_told_that_a_node_is_off(module, code):
    host, asked = module(0), []

    def run(command):
        asked.append(command)
        return {"retcode": code, "stdout": "", "stderr": "no such node"}

    host.__salt__["cmha_bounded.run"] = run
    host.__salt__["cmha_corosync.cmap"] = lambda: (
        "runtime.votequorum.wait_for_all_status (u8) = 0\n"
    )
    if code:
        with pytest.raises(
            host.CommandExecutionError,
            match="^cms1: Pacemaker didn't accept the confirmation that cms2 is off: no such node$",
        ):
            host.confirm_off("cms2")
    else:
        assert host.confirm_off("cms2") is None
    assert asked == [["stonith_admin", "--confirm", "cms2"]]


def test_corosync_waits_no_longer_for_a_node_that_is_off(module):
    """After both had no power, one alone has no quorum, and Pacemaker would start nothing."""
    host, asked = module(0), []

    def run(command):
        asked.append(command)
        return {"retcode": int("-s" in command), "stdout": "", "stderr": "no access"}

    host.__salt__["cmha_bounded.run"] = run
    host.__salt__["cmha_corosync.cmap"] = lambda: (
        "a\nruntime.votequorum.wait_for_all_status (u8) = 1\nb"
    )
    with pytest.raises(
        host.CommandExecutionError, match="^cms1: Corosync is still waiting .*: no access"
    ):
        host.confirm_off("cms2")
    assert asked[1] == ["corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1"]


CIB_WITH_A_DEVICE = (
    '<cib><configuration><crm_config/><nodes/><resources><primitive id="fence-cms1" class="stonith" '
    'type="x"/></resources><constraints/></configuration></cib>'
)


@pytest.mark.parametrize(
    ("code", "stdout", "names"),
    [
        (0, "fence-cms1\n1 fence device found\n", []),
        (0, "fence-old\nfence-cms1\n2 fence devices found\n", ["fence-old"]),
        (0, " fence-cms1:0\n other\n2 devices found\n", ["other"]),  # a clone's; as 1.1 writes it
        (0, "watchdog\n1 fence device found\n", []),
        (0, "No fence devices found\n", []),
        (19, "No devices found\n", []),
    ],
)
def test_devices_that_only_the_fencer_has(module, code, stdout, names):
    host = module(0, cib=CIB_WITH_A_DEVICE)
    answer = {"retcode": code, "stdout": stdout, "stderr": ""}
    host.__salt__["cmha_bounded.run"] = lambda command: answer
    assert host.unconfigured() == names


def test_a_fencer_that_does_not_say_what_it_holds(module):
    host = module(0, cib=CIB_WITH_A_DEVICE)
    answer = {"retcode": 102, "stdout": "", "stderr": "Could not connect\nto fencer\n"}
    host.__salt__["cmha_bounded.run"] = lambda command: answer
    with pytest.raises(
        host.CommandExecutionError,
        match="^cms1: stonith_admin --list-registered failed: Could not connect to fencer$",
    ):
        host.unconfigured()


def test_a_password_is_kept_for_root_alone(module, files):
    host = module(0)
    assert host.unkept_passwords() == list(DEVICES)
    assert host.keep_passwords() == list(DEVICES)
    assert (host.keep_passwords(), host.unkept_passwords()) == ([], [])
    assert host.place.stat().st_mode & 0o777 == 0o700
    for each in host.place.iterdir():
        assert each.stat().st_mode & 0o777 == 0o700
        assert each.read_text() == program(files, PASSWORD)
    (host.place / "fence-cms1").chmod(0o755)
    (host.place / "fence-cms2").write_text("another")
    assert host.keep_passwords() == list(DEVICES)
    (host.place / "fence-old").write_text(program(files, "x"))
    assert host.unkept_passwords() == ["fence-old"]
    assert host.keep_passwords() == ["fence-old"]
    assert sorted(each.name for each in host.place.iterdir()) == list(DEVICES)


def test_the_password_of_a_device_that_the_cluster_still_has_stays(module, files):
    """Pillar has it no more; the cluster, and its levels, go on counting on it."""
    said = {"password_script": "/etc/cmha/fencing/bmc"}
    pillar = with_(OF_CMS, IPMI)
    for absent in ([], ["bmc"]):  # the transaction that takes it away may fail
        pillar["pairs"]["cms"]["pacemaker"] = {"absent": {"primitives": absent}}
        host = module(0, cib=with_device("bmc", said), pillar=pillar)
        host.keep_passwords()
        (host.place / "bmc").write_text(program(files, "x"))
        assert host.keep_passwords() == []
        assert (host.place / "bmc").exists()


def test_what_somebody_else_has_put_there_stays(module):
    host = module(0)
    host.keep_passwords()
    (host.place / "mine").write_text("#!/bin/sh\necho x\n")
    (host.place / "fence-gone").write_text((host.place / "fence-cms1").read_text())
    assert host.keep_passwords() == ["fence-gone"]
    assert sorted(each.name for each in host.place.iterdir()) == [*DEVICES, "mine"]


def test_a_new_disk_has_no_passwords(module):
    host = module(0)
    assert host.missing_passwords() == list(DEVICES)
    host.keep_passwords()
    (host.place / "fence-cms1").write_text("another")
    assert host.missing_passwords() == []


def test_a_password_that_can_not_be_kept_is_one_line(module):
    host = module(0)
    host.place.write_text("no directory")
    with pytest.raises(
        host.CommandExecutionError,
        match="^cms1: .*fencing: .*; the fence device's password can't be stored",
    ):
        host.keep_passwords()


def test_a_host_without_pillar_keeps_nothing(module):
    host = module(0, pillar=SITE)
    assert (host.keep_passwords(), os.path.exists(host.place)) == ([], False)


@pytest.fixture
def unknown(load_file):
    """What a version of Pacemaker would pass over in devices."""

    def found(version, devices):
        salt = {"crm.version": lambda: version}
        return load_file("host/fencing/cmha_fencing.py", salt=salt).unknown(devices)

    return found


@pytest.mark.parametrize(
    ("version", "lines"), [("1.1.17", 1), ("1.1.18", 0), ("2.1.5", 0), ("", 0)]
)
def test_a_pacemaker_that_knows_no_delay(unknown, version, lines):
    devices = {"fence-cms1": {"params": {"pcmk_delay_base": "5s"}}, "fence-cms2": {"params": {}}}
    assert unknown(version, {"fence-cms1": {"params": {"pcmk_delay_base": "0s"}}}) == []
    said = unknown(version, devices)
    assert len(said) == lines
    assert all(
        line.startswith(f"fence-cms1 has pcmk_delay_base, which Pacemaker {version}")
        for line in said
    )


@pytest.mark.parametrize(
    ("version", "lines"), [("1.1.17", 1), ("2.1.1", 1), ("2.1.2", 0), ("3.0.0", 0)]
)
def test_a_pacemaker_that_knows_one_delay_for_all_nodes(unknown, version, lines):
    said = unknown(version, {"f": {"params": {"pcmk_delay_base": "cms1:5s;cms2:0s"}}})
    what = "pcmk_delay_base" if version == "1.1.17" else "a pcmk_delay_base for each node"
    assert [line.partition(", which")[0] for line in said] == [f"f has {what}"] * lines


def test_the_devices_that_somebody_has_put_into_the_cluster(module):
    resources = (
        '<primitive id="f" class="stonith" type="fence_x"><instance_attributes id="a">'
        '<nvpair id="n" name="pcmk_host_list" value="cms2"/></instance_attributes></primitive>'
        '<primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2"/>'
    )
    host = module(0, cib=EMPTY_CIB.replace("<resources/>", f"<resources>{resources}</resources>"))
    host.__salt__["crm.node"] = lambda: "cms1"
    (name, device), *others = host.there(["cms1", "cms2"]).items()
    assert (name, others) == ("f", [])
    assert (device["agent"], device["target"], device["here"]) == ("stonith:fence_x", "cms2", True)
    assert (device["on"], device["short"]) == (True, False)


@pytest.mark.parametrize(
    ("others", "asked"), [({}, ["old"]), ({"f": {"agent": "stonith:x"}}, ["f"])]
)
@pytest.mark.parametrize("section", ["primitives", "groups"])
def test_one_that_was_stopped_is_not_asked_beside_others(module, pure, section, others, asked):
    there = {
        "primitives": {"old": {"agent": "stonith:fence_sbd"}, **others},
        "groups": {"g": {"members": ["old"]}},
    }
    next(iter(there[section].values()))["meta"] = {"target-role": "Stopped"}
    host = module(0, cib=pure("cib.configuration").difference(EMPTY_CIB, there)["xml"])
    host.__salt__["crm.node"] = lambda: "cms1"
    assert list(host.there(["cms1", "cms2"])) == asked


def test_a_password_that_was_added_before_the_start_is_still_to_be_tried(module):
    host = module(0)
    host.add_missing_passwords()
    printed = subprocess.run(
        [host.place / "fence-cms2"], capture_output=True, text=True, check=True
    )
    assert (printed.stdout.rstrip("\n"), host.missing_passwords()) == (PASSWORD, [])
    assert "fence-cms2" in host.keep_passwords()
    assert host.unkept_passwords() == []


def test_a_password_that_is_there_isnt_replaced_before_the_start(module):
    host = module(0)
    host.keep_passwords()
    (host.place / "fence-cms2").write_text("the old one")
    host.add_missing_passwords()
    assert (host.place / "fence-cms2").read_text() == "the old one"


@pytest.mark.parametrize(
    ("printed", "why"),
    [
        ("12:00 ERROR: Failed: away\n\n12:00 ERROR: Please use '-h' for usage\n", "Failed: away"),
        ("12:00 ERROR: Failed: away\n  warnings.warn(\n", "Failed: away"),
        ("ERROR: E('<urllib3.Connection object at 0x7f3a>: refused')", "E('refused')"),
        ("ERROR: no proxy at http://me:secret@proxy:1", "no proxy at http://****@proxy:1"),
    ],
)
def test_the_reason_is_the_agents_last_error(module, printed, why):
    assert ask(module(1, printed))["why"] == why

"""The state files, rendered by a real masterless Salt: what a wrong pillar prints, and a right one gives."""

import base64
import copy
import logging
import os
from pathlib import Path

import pytest
import salt.client
import salt.config
from pillars import SITE, WRONG, with_
from wording import has_facts

pytestmark = pytest.mark.usefixtures("no_programs")

CALL = "state.show_sls"
FORMULA = Path(__file__).resolve().parents[2]


@pytest.fixture(scope="module")
def minion(file_root, tmp_path_factory):
    """A masterless minion named cms1, with the formula synced."""
    root = tmp_path_factory.mktemp("minion")
    config = root / "minion"
    config.write_text(
        f"""
id: cms1
root_dir: {root}
file_client: local
file_roots: {{base: ['{file_root}']}}
pillar_roots: {{base: ['{root}/pillar']}}
state_aggregate: false
grains: {{os: Debian, os_family: Debian, osmajorrelease: 12, init: systemd}}
"""
    )
    opts = salt.config.minion_config(str(config))
    caller = salt.client.Caller(mopts=opts)
    caller.cmd("saltutil.sync_all")
    return salt.client.Caller(mopts=salt.config.minion_config(str(config)))


@pytest.fixture
def show(minion):
    return lambda pillar, sls="cmha": minion.cmd(CALL, sls, pillar={"cmha": pillar})


def only_error(shown):
    """The comment of the one failing state that a wrong pillar leaves of the state files."""
    assert list(shown) == ["cmha pillar"], shown
    function = shown["cmha pillar"]["test"]
    assert "fail_without_changes" in function
    return next(item["comment"] for item in function if "comment" in item)


@pytest.mark.parametrize(("path", "value", "message"), WRONG)
def test_a_wrong_pillar_is_one_line_and_nothing_else(show, caplog, path, value, message):
    with caplog.at_level(logging.WARNING):
        assert has_facts(only_error(show(with_(path, value))), message)
    assert "Traceback" not in caplog.text


STATE_FILES = sorted(path.stem for path in (FORMULA / "cmha").glob("*.sls") if path.stem != "init")


# qnetd and its firewall are for a host of no pair, which needs no pillar.
@pytest.mark.parametrize("sls", [name for name in STATE_FILES if not name.startswith("qnetd")])
def test_no_entry_gets_past_a_wrong_pillar(show, sls):
    assert "cmha:site" in only_error(show(with_("site", 7), f"cmha.{sls}"))


def test_a_minion_that_no_pair_lists(show):
    pillar = copy.deepcopy(SITE)
    nodes = pillar["pairs"]["cms"]["nodes"]
    nodes["cms9"] = nodes.pop("cms1")
    assert "no pair lists this minion, cms1; did you mean" in only_error(show(pillar))


@pytest.mark.parametrize("sls", ["cmha", *(f"cmha.{name}" for name in STATE_FILES)])
def test_every_state_file_renders_by_itself_and_its_states_name_the_formula(show, sls):
    shown = show(SITE, sls)
    assert isinstance(shown, dict), shown
    assert all(name.startswith("cmha ") for name in shown), "a state's name begins with cmha"


KEY = base64.b64encode(b"hunter2!" * 32).decode()


def test_a_key_is_placed_before_the_file_and_shown_nowhere(show, minion, formula_yaml):
    pillar = with_("corosync:authkey", KEY)
    shown = show(pillar)
    (arguments,) = (
        {key: value for item in parts if isinstance(item, dict) for key, value in item.items()}
        for name, parts in shown["cmha corosync key"].items()
        if name == "cmha_corosync"
    )
    assert (arguments["name"], arguments["needed"]) == ("/etc/corosync/authkey", True)
    assert arguments["require_in"] == [{"file": "cmha corosync.conf"}]
    tables = (formula_yaml(f"cmha/{table}.yaml") for table in ("defaults", "platforms"))
    mapping = minion.cmd("cmha.mapping", *tables, pillar=pillar)
    assert mapping["authenticated"] is True
    for text in (str(shown), str(mapping)):
        assert KEY[:20] not in text
        assert "hunter2" not in text


def test_a_key_is_asked_for_unless_pillar_turns_it_off(show):
    assert "cmha corosync key" in show(SITE)
    assert "cmha corosync key" not in show(with_("corosync:totem:secauth", "off"))


def test_what_the_hosts_corosync_does_not_know(show):
    said = only_error(show(with_("roles:server:corosync:totem:rrp_mode", "passive")))
    assert said == (
        "pillar cmha:roles:server:corosync:totem:rrp_mode: Corosync 3.x doesn't support this key; use "
        "link_mode"
    )


def test_only_one_file_starts_anything_of_a_cluster(formula):
    starting = {
        path.name
        for path in (formula / "cmha").rglob("*.sls")
        if "cmha_daemons.running" in path.read_text() or "service.running" in path.read_text()
    }
    # qnetd is for a host of no cluster, and cmha-heal waits for one
    assert starting == {"start.sls", "qnetd.sls", "heal.sls"}


@pytest.mark.parametrize(
    ("alerts", "beacon", "file"),
    [
        (True, ("cmha alert beacon", "present"), ("cmha alert agent", "managed")),
        (
            False,
            ("cmha no beacon cmha_alerts", "absent"),
            ("cmha no /usr/lib/cmha/alert", "absent"),
        ),
    ],
)
def test_alerts_are_deployed_or_taken_away(show, alerts, beacon, file):
    shown = show(with_("alerts", alerts))
    for (name, function), module in ((beacon, "cmha_minion_beacon"), (file, "file")):
        assert function in shown[name][module]


def test_a_state_file_of_ones_own_gets_the_map(show, file_root, request):
    own = file_root / "own.sls"
    own.write_text(
        "{% from 'cmha/map.jinja' import cmha with context %}\n"
        "{{ cmha.role }} at {{ cmha.node.address }}: test.nop\n"
    )
    request.addfinalizer(own.unlink)
    address = SITE["pairs"]["cms"]["nodes"]["cms1"]["address"]
    assert list(show(SITE, own.stem)) == [f"server at {address}"]


def test_a_host_names_each_mistake_in_a_line(show):
    lines = only_error(show({**with_("port", "high"), "alerts": "often"})).splitlines()
    assert {line.split(": ")[0] for line in lines} == {"pillar cmha:port", "pillar cmha:alerts"}


def test_a_host_that_has_curl_needs_no_unless(show, tmp_path):
    """For which Salt loads every module."""

    def arguments():
        return show(SITE, "cmha.server")["cmha server agent asks by"]["pkg"]

    assert {"unless": "command -v curl"} in arguments()
    (tmp_path / "curl").touch(0o755)
    assert {"pkgs": []} in arguments()
    assert "unless" not in str(arguments())


FAILED_IDENTITY = """
include:
  - cmha.host
another cluster:
  test.fail_without_changes:
    - require_in:
      - cmha_corosync: cmha whose cluster is here
"""
OWN_AGENT = with_("pairs:cms:pacemaker:primitives:cloudera-scm-server:agent", "ocf:cm:server")
SWITCHED_OFF = {
    "alerts": False,
    "self_heal": False,
    "start_guard": False,
    "stop_by_hand": "restart",
}
NOT_BEGUN = ("One or more requisite failed", "State was not run")


@pytest.fixture
def foreign_host(file_root, monkeypatch, request):
    """The state file that applies cmha.host with an identity that fails."""
    own = file_root / "failed_identity.sls"
    own.write_text(FAILED_IDENTITY)
    request.addfinalizer(own.unlink)
    # The other cluster may be cmha's too, and then has files to lose.
    is_there, is_file = os.path.lexists, os.path.isfile
    monkeypatch.setattr(os.path, "lexists", lambda path: "cmha" in str(path) or is_there(path))
    scripts = ("/usr/lib/cmha/heal", "/usr/lib/cmha/vote")
    monkeypatch.setattr(os.path, "isfile", lambda path: path in scripts or is_file(path))
    return own.stem


@pytest.mark.parametrize(
    ("settings", "files"),
    [
        ({"self_heal": True}, {"hold", "server", "guard", "heal", "alerts"}),
        (SWITCHED_OFF, {"no_alerts", "no_guard", "no_heal", "no_hold", "no_vote"}),
        ({"qnetd": "third", "pacemaker": {"properties": {"stonith-enabled": False}}}, {"vote"}),
        ({"start_on_boot": "always"}, {"no_boot"}),
        ({"start_on_boot": "after_clean_shutdown"}, {"boot"}),
    ],
)
def test_no_state_is_begun_on_a_host_of_another_cluster(minion, foreign_host, settings, files):
    done = minion.cmd("state.sls", foreign_host, test=True, pillar={"cmha": OWN_AGENT | settings})
    assert isinstance(done, dict), done
    states = [each for each in done.values() if each["__sls__"] != foreign_host]
    assert {each["__sls__"] for each in states} >= {f"cmha.{name}" for name in files}
    begun = {each["__sls__"] for each in states if not each["comment"].startswith(NOT_BEGUN)}
    assert begun == set()


@pytest.mark.parametrize(
    "device", ['SBD_DEVICE=""\n', " SBD_DEVICE = \n", 'SBD_DEVICE=/dev/a\nSBD_DEVICE=\\\n""\n', ""]
)
def test_sbd_without_a_disk_has_no_sbd_device(minion, show, tmp_path, device):
    """sbd up to 1.4.0 exits if it is set and empty."""
    state = show({**SITE, "qnetd": "third"}, "cmha.sbd")["cmha SBD's settings"]["cmha_sbd"]
    settings = next(each["settings"] for each in state if "settings" in each)
    rest = "".join(f"{key}={value}\n" for key, value in settings.items() if key != "SBD_DEVICE")
    path, comment = tmp_path / "sbd", '#SBD_DEVICE=""\n'
    path.write_text(comment + device + rest)

    def apply(test):
        arguments = {"settings": settings, "test": test}
        (ret,) = minion.cmd("state.single", "cmha_sbd.configured", str(path), **arguments).values()
        return ret["result"], bool(ret["changes"])

    assert apply(test=True) == ((None, True) if device else (True, False))
    assert path.read_text() == comment + device + rest
    assert apply(test=False) == (True, bool(device))
    assert path.read_text() == comment + rest
    assert apply(test=False) == (True, False)

"""Which pairs have nothing to do; whatever isn't seen to be well has."""

import copy

import facts
import pytest
import status_reports
from facts import NOTHING_WAITS as NOTHING
from masters import PAIR, FakeMaster

from _cmha.master.client import HostError

MANUAL, MANUAL_AND_MORE = (
    status_reports.manual_pair(drift=drift) for drift in ([], ["totem.token differs"])
)
CLEAN = {"a": {"result": True, "changes": {}}, "b": {"result": True, "changes": {}}}


@pytest.fixture
def idle(pure, monkeypatch):
    """The module at a master; what hosts say, and what is made of it, may be changed."""
    module = pure("actions.unchanged")
    module.seen = {host: everything() for host in ("h1", "h2")}
    module.device = CLEAN
    module.trusted = {"h1": "QUJD", "h2": "QUJD"}
    module.report = {"health": "good", "survival": {}}
    module.master = FakeMaster(
        {
            "state.apply": lambda host, sls, test: module.device,
            "cmha_qnetd.authority": "QUJD",
            "cmha_qdevice.trusted": module.trusted.get,
        }
    )
    monkeypatch.setattr(module, "Master", module.master)
    monkeypatch.setattr(module.cmha_status, "judge", lambda pair, facts, silent: module.report)
    monkeypatch.setattr(module.cmha_outlook, "outlook", lambda report: ["if cms1 dies"])
    monkeypatch.setattr(module.cmha_status, "warnings", lambda report: ["w"])
    return module


def everything(**changes):
    return facts.answer("cmha_look.everything", **{"pending": NOTHING, **changes})


def site(*names, **more):
    without = {"qnetd": None, "wants_certificate": False}
    return {
        "site": "east",
        "pairs": [{**copy.deepcopy(PAIR), "pair": name, **without, **more} for name in names],
    }


SAID = {"comment": "nothing to do. if cms1 dies", "warnings": ["w"]}


def of(module, *names, **more):
    return module.of_sites({}, [site(*names, **more)], {"east": module.seen})["east"]


def test_nothing_to_do(idle):
    assert of(idle, "cms") == {"cms": SAID}
    assert idle.master.asked == []


@pytest.mark.parametrize(("other", "said"), [("6f1c", {"cms": SAID}), ("77ab", {}), (None, {})])
def test_a_disk_that_the_hosts_do_not_share_is_for_the_steps_to_refuse(idle, other, said):
    for host, disk in (("h1", "6f1c"), ("h2", other)):
        idle.seen[host] = everything(pending={**NOTHING, "disks": {"/dev/sbd": disk}})
    assert of(idle, "cms") == said


def test_a_site_is_looked_at_again(idle):
    idle.master.answers["cmha_look.everything"] = lambda host, sls: idle.seen[host]
    assert idle.seen_again({}, site("cms")) == {"cms": SAID}
    ((question, sls),) = idle.master.asked
    assert (question, sls.split(",")[0]) == ("cmha_look.everything", "cmha.prepare")
    idle.seen["h2"] = HostError("h2 doesn't answer")
    assert idle.seen_again({}, site("cms")) == {}


@pytest.mark.parametrize("host", ["h1", "h2"])
@pytest.mark.parametrize(
    "changes",
    [
        {"to_do": ["file_|-a"]},
        {"to_do": None},
        {"health": None},
        {"pending": None},
        {"pending": {**NOTHING, "running": False}},
        {"pending": {**NOTHING, "corosync": {"totem.token": {"old": "1", "new": "2"}}}},
        {"pending": {**NOTHING, "packages": {"corosync": {"old": "1", "new": "2"}}}},
    ],
)
def test_whatever_a_host_has_to_do_is_something_to_do(idle, host, changes):
    idle.seen[host] = everything(**changes)
    assert of(idle, "cms") == {}


@pytest.mark.parametrize(
    ("files", "begins"),
    [
        (["cmha.cluster"], "cmha.cluster"),
        (["cmha.verify", "cmha.managed"], "cmha.managed"),
        (["cmha.verify", "cmha.firewall"], None),
        (["cmha.prepare"], None),
        (["None"], None),
        ([], None),
        (None, None),
    ],
)
def test_the_first_steps_may_have_nothing_to_do(idle, files, begins):
    idle.seen["h2"] = everything(to_do=["a"], files=files)
    assert of(idle, "cms", "mgmt") == ({"cms": {"begins": begins}} if begins else {})
    idle.device = {"a": {"result": None, "changes": {}}}
    assert of(idle, "cms", qnetd="qnetd") == {}


def test_no_step_is_left_out_before_a_pacemaker_starts(idle):
    """The one before the start sees whether the service would move then."""
    stopped = {**NOTHING, "pacemaker": False}
    idle.seen["h2"] = everything(to_do=["a"], files=["cmha.start"], pending=stopped)
    assert of(idle, "cms") == {}


@pytest.mark.parametrize("host", ["h1", "h2"])
def test_of_a_host_that_does_not_answer_the_steps_say_it(idle, host):
    del idle.seen[host]
    assert of(idle, "cms") == {}


@pytest.mark.parametrize("health", ["poor", "bad", "unknown"])
def test_a_pair_that_is_not_good_has_something_to_do(idle, health):
    idle.report = {"health": health, "survival": {}}
    assert of(idle, "cms") == {}


@pytest.mark.parametrize(("report", "said"), [(MANUAL, {"cms": SAID}), (MANUAL_AND_MORE, {})])
def test_a_pair_that_is_poor_only_for_its_manual_fencing_has_nothing_to_do(idle, report, said):
    idle.report = report
    assert (idle.report["health"], of(idle, "cms")) == ("poor", said)


@pytest.mark.parametrize(("now", "said"), [("192.0.2.30", {"cms": SAID}), ("192.0.2.31", {})])
def test_a_third_host_with_another_address_is_something_to_do(idle, now, said):
    idle.master.answers["network.ip_addrs"] = [now]
    for each in idle.seen.values():
        each["fitness"]["device_host"] = "192.0.2.30"
    assert of(idle, "cms", qnetd="qnetd", finds_device=True) == said


def test_the_quorum_device_is_looked_at_too(idle):
    assert of(idle, "cms", qnetd="qnetd") == {"cms": SAID}
    assert (idle.master.asked, idle.master.actions) == ([("state.apply", "cmha.qnetd")], [])


@pytest.mark.parametrize(
    "states",
    [
        {**CLEAN, "a": {"result": None, "changes": {}}},
        {**CLEAN, "a": {"result": False, "changes": {}}},
        {**CLEAN, "a": {"result": True, "changes": {"x": 1}}},
        {**CLEAN, "a": {"changes": {}}},
        {"a": "text"},
        ["Rendering SLS failed"],
        None,
        "text",
    ],
)
def test_a_device_that_is_not_clean_is_something_to_do(idle, states):
    idle.device = states
    assert of(idle, "cms", qnetd="qnetd") == {}


def test_a_device_that_does_not_answer_is_for_the_steps_to_say(idle):
    def lost(host, sls, test):
        raise idle.HostError("qnetd doesn't answer")

    idle.master.answers["state.apply"] = lost
    assert of(idle, "cms", qnetd="qnetd") == {}


def test_a_pair_that_nobody_can_judge_has_its_steps_done(idle, monkeypatch):
    """A defect that one host's answer brings to light is no other site's concern."""
    monkeypatch.setattr(idle.cmha_status, "judge", lambda *_: 1 / 0)
    assert of(idle, "cms") == {}


@pytest.mark.parametrize("where", ["states", "certificates"])
def test_who_interrupts_it_wants_no_orchestration(idle, monkeypatch, where):
    """What could not be seen would count as something to do."""

    def interrupted(*_, **__):
        raise idle.Interrupted("interrupted")

    if where == "states":
        monkeypatch.setattr(idle.master, "ask", interrupted)
    else:
        monkeypatch.setattr(idle.cmha_qdevice, "trust_it", interrupted)
    with pytest.raises(idle.Interrupted):
        of(idle, "cms", qnetd="qnetd", wants_certificate=True)


def test_of_certificates_all_pairs_are_asked_in_the_same_words(idle):
    """So they share their jobs."""
    assert of(idle, "cms", qnetd="qnetd", wants_certificate=True) == {"cms": SAID}
    assert idle.master.asked[1:] == [("cmha_qnetd.authority",), ("cmha_qdevice.trusted",)]


@pytest.mark.parametrize(
    ("certified", "trusted", "authority"),
    [
        (False, "QUJD", "QUJD"),  # for another name of the cluster
        (True, "another", "QUJD"),
        (True, "", ""),
        (True, HostError("h2 doesn't answer"), "QUJD"),
        (True, "QUJD", HostError("qnetd: no authority here")),
    ],
)
def test_a_certificate_that_is_not_there_is_something_to_do(idle, certified, trusted, authority):
    idle.seen["h2"]["fitness"]["certified"] = certified
    idle.trusted.update(h1=authority, h2=trusted)
    idle.master.answers["cmha_qnetd.authority"] = authority
    assert of(idle, "cms", qnetd="qnetd", wants_certificate=True) == {}
    assert of(idle, "cms", qnetd="qnetd") == {"cms": SAID}


def test_a_pair_after_one_with_something_to_do_is_not_skipped(idle):
    sites = site("cms", "mgmt")
    assert idle.of_sites({}, [sites], {"east": idle.seen}) == {"east": {"cms": SAID, "mgmt": SAID}}
    for node in sites["pairs"][0]["nodes"]:
        node["id"] += "-other"
    assert idle.of_sites({}, [sites], {"east": idle.seen}) == {"east": {}}


def test_each_state_file_of_the_steps_is_there(pure, formula):
    (pair,) = site("cms", qnetd="qnetd", wants_certificate=True, has_fence_devices=True)["pairs"]
    for name in pure("actions.steps").state_files(pair):
        path = formula / f"{name.replace('.', '/')}.sls"
        assert path.exists(), f"a step of cmha_steps applies {name}; write {path}"


def test_all_state_files_of_the_steps_are_looked_at(pure):
    """Those that the orchestration would apply on the pair's hosts, whatever the pair has."""
    (pair,) = site("cms", qnetd="qnetd", wants_certificate=True, has_fence_devices=True)["pairs"]
    room = pure("actions.steps")
    assert room.state_files(pair) == [
        "cmha.prepare", "cmha.qdevice", "cmha.start", "cmha.managed", "cmha.sbd_guard",
        "cmha.fencing", "cmha.fence_passwords", "cmha.cluster", "cmha.joined", "cmha.verify",
    ]  # fmt: skip
    (plain,) = site("cms")["pairs"]
    assert room.state_files(plain) == [
        "cmha.prepare", "cmha.start", "cmha.managed", "cmha.cluster", "cmha.joined", "cmha.verify",
    ]  # fmt: skip

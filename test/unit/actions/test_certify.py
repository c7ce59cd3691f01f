"""How nodes become known to their quorum device: who asks whom, and what travels."""

import pytest
from masters import PAIR, FakeMaster

from _cmha.actions import certify as cmha_qdevice
from _cmha.master.client import HostError

WITH_DEVICE = {**PAIR, "qnetd": "third"}


class Device:
    """A device and the nodes that have its certificate."""

    def __init__(self, *certified):
        self.certified = set(certified)
        self.asked_by = []
        self.answers = {
            "cmha_qnetd.authority": "AUTHORITY",
            "cmha_qnetd.sign": lambda host, request, cluster: (
                f"{request} signed for {cluster} by {host}"
            ),
            "cmha_qdevice.certified": self.is_certified,
            "cmha_qdevice.request": lambda host, cluster, authority: (
                f"{host} {cluster} {authority}"
            ),
            "cmha_qdevice.accept": self.accept,
        }

    def is_certified(self, host, cluster, authority):
        self.asked_by.append((cluster, authority))
        return host in self.certified

    def accept(self, host, certificate, cluster):
        assert cluster == "cmf"
        assert certificate == f"{host} cmf AUTHORITY signed for cmf by third"
        self.certified.add(host)
        return True


@pytest.fixture
def on(monkeypatch):
    """``certify`` at the master of a device, and what it did there."""

    def at_master(device):
        master = FakeMaster(device.answers)
        monkeypatch.setattr(cmha_qdevice, "Master", master)
        return (lambda test=False: cmha_qdevice.certify({}, "east", WITH_DEVICE, test)), master

    return at_master


CHANGE = {"certificate": {"old": None, "new": "CN=cmf"}}


def test_each_node_gets_a_certificate_of_its_own_key(on):
    device = Device()
    certify, master = on(device)
    ret = certify()
    assert (ret["result"], ret["changes"]) == (True, {"h1": CHANGE, "h2": CHANGE})
    assert ret["comment"] == "h1 and h2 got a certificate"
    assert device.certified == {"h1", "h2"}
    assert [step for *_, step in master.steps] == ["certify h1 at third", "certify h2 at third"]


@pytest.mark.parametrize(
    ("answer", "known"),
    [
        (True, True),
        (lambda host, cluster: host == "h1", False),
        (lambda host, cluster: HostError("h1 doesn't answer"), False),
    ],
)
def test_whether_a_device_worked_once(monkeypatch, answer, known):
    monkeypatch.setattr(cmha_qdevice, "Master", FakeMaster({"cmha_qdevice.certified": answer}))
    assert cmha_qdevice.was_set_up({}, WITH_DEVICE) is known


def test_who_is_certified_is_left_alone(on):
    device = Device("h1", "h2")
    certify, master = on(device)
    assert certify() == {
        "result": True,
        "changes": {},
        "comment": "all nodes have their certificate",
    }
    assert not any("request" in action or "accept" in action for action in master.actions)
    assert device.asked_by == [("cmf", "AUTHORITY")] * 2


def test_only_who_lacks_one_gets_one(on):
    certify, _ = on(Device("h1"))
    assert certify()["changes"] == {"h2": CHANGE}


def test_a_test_run_changes_nothing(on):
    device = Device("h1")
    certify, master = on(device)
    assert certify(test=True) == {
        "result": None,
        "changes": {"h2": CHANGE},
        "comment": "h2 would get a certificate",
    }
    asked = ["cmha_qnetd.authority", "cmha_qdevice.certified"]
    assert [name for name, *_ in master.asked] == asked
    assert device.asked_by == [("cmf", "AUTHORITY")] * 2


def test_a_test_run_with_a_device_that_has_no_authority_any_more(on):
    def none(_):
        raise HostError("third: no authority of corosync-qnetd here")

    device = Device()
    device.answers["cmha_qnetd.authority"] = none
    certify, _ = on(device)
    assert certify(test=True)["changes"] == {"h1": CHANGE, "h2": CHANGE}
    assert device.asked_by == [("cmf", "")] * 2


def test_a_device_that_does_not_sign(on):
    def refuses(*_):
        raise HostError("third: corosync-qnetd-certutil doesn't sign: no")

    device = Device()
    device.answers["cmha_qnetd.sign"] = refuses
    certify, _ = on(device)
    done = certify()
    assert [each["code"] for each in done.pop("findings")] == ["host-error"]
    assert done == {
        "result": False,
        "changes": {},
        "comment": "third: corosync-qnetd-certutil doesn't sign: no",
    }

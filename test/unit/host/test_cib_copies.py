"""A fence password that the hosts keep in a file leaves the CIB, and Pacemaker's copies of the CIB."""

import bz2

import pytest
from cib_texts import xml

from _cmha.cib import configuration
from _cmha.fencing import passwords
from _cmha.host.fencing import cib_copies, cmha_fencing

FILE = "/etc/cmha/fencing/pdu"
DECLARED = {"agent": "stonith:fence_x", "params": {"password_script": FILE}}


def params(**pairs):
    each = (f'<nvpair id="{name}" name="{name}" value="{value}"/>' for name, value in pairs.items())
    return f'<instance_attributes id="p">{"".join(each)}</instance_attributes>'


def device(name, content):
    return f'<primitive id="{name}" class="stonith" type="fence_x">{content}</primitive>'


def cib(name="pdu", **pairs):
    return xml(resources=device(name, params(**pairs)))


def params_after(before, declared=DECLARED):
    after = configuration.difference(before, {"primitives": {"pdu": declared}})["xml"] or before
    return {name: each["params"] for name, each in configuration.model(after)["primitives"].items()}


@pytest.mark.parametrize(
    "left", [{"password": "x"}, {"passwd": "x"}, {"password": "x", "password_script": FILE}]
)
def test_the_password_leaves_the_cib_when_the_device_reads_a_file(left):
    assert params_after(cib(ip="a", **left)) == {"pdu": {"ip": "a", "password_script": FILE}}


def test_the_change_does_not_show_the_password():
    found = configuration.difference(cib(password="hunter2"), {"primitives": {"pdu": DECLARED}})
    assert found["changes"]["primitives:pdu:params:password"] == {"old": "********", "new": None}


@pytest.mark.parametrize("declared", [{}, {"password_script": "/root/say"}])
def test_a_password_that_pillar_leaves_to_the_cib_stays(declared):
    after = params_after(cib(password="x"), {**DECLARED, "params": declared})
    assert after["pdu"]["password"] == "x"


def test_the_other_password_of_a_device_stays():
    assert params_after(cib(password="x", snmp_priv_passwd="y"))["pdu"]["snmp_priv_passwd"] == "y"


@pytest.mark.parametrize(("owner", "borrower"), [("pdu", "other"), ("other", "pdu")])
def test_another_device_keeps_a_password_that_both_have_shared(owner, borrower):
    shared = device(owner, params(password="x"))
    before = xml(resources=shared + device(borrower, '<instance_attributes id-ref="p"/>'))
    assert params_after(before) == {"pdu": {"password_script": FILE}, "other": {"password": "x"}}


@pytest.fixture
def files(tmp_path, monkeypatch):
    """Gives the names of Pacemaker's files."""
    kept = passwords.kept("pdu", "fence_x", {"password": "new"})
    monkeypatch.setattr(cmha_fencing, "_passwords", lambda: kept)
    monkeypatch.setattr(cib_copies, "_PACEMAKER", tmp_path)
    (tmp_path / "cib").mkdir()
    (tmp_path / "pengine").mkdir()
    copies = [cib(password="old"), cib(password_script=FILE), cib("other", password="x"), "<cib"]
    for number, copy in enumerate(copies):
        (tmp_path / f"cib/cib-{number}.raw").write_text(copy)
        (tmp_path / f"cib/cib-{number}.raw.sig").touch()
        (tmp_path / f"pengine/pe-input-{number}.bz2").write_bytes(bz2.compress(copy.encode()))
    (tmp_path / "pengine/pe-warn-0.bz2").write_bytes(bz2.compress(copies[0].encode())[:50])
    return lambda: {path.name for path in tmp_path.glob("*/*")}


def test_only_the_copies_with_the_password_are_removed(files, monkeypatch):
    monkeypatch.setattr(cmha_fencing.crm, "query", lambda: cib(password_script=FILE))
    before, found = files(), cmha_fencing.find_copies_with_passwords()
    assert cmha_fencing.remove_copies_with_passwords() == found
    assert before - files() == {"cib-0.raw", "cib-0.raw.sig", "pe-input-0.bz2"}
    assert cmha_fencing.find_copies_with_passwords() == []


def test_the_copies_stay_while_the_cib_has_the_password(files, monkeypatch):
    monkeypatch.setattr(cmha_fencing.crm, "query", lambda: cib(password="********"))
    before = files()
    assert (cmha_fencing.remove_copies_with_passwords(), files()) == ([], before)

"""The files from which fence agents read their passwords."""

import copy
import subprocess

import pytest
from pillars import IPMI, OF_CMS, PASSWORD, with_

AGENTS = ("fence_ipmilan", "stonith:fence_ipmilan")
GLUE = ("external/ipmi", "stonith:external/ipmi")


@pytest.fixture
def files(pure):
    return pure("fencing.passwords")


@pytest.mark.parametrize(
    "password", [PASSWORD, "it's", "'; touch /x; '", "%s\\n", "-n", "ä ö", '"x"']
)
def test_the_program_prints_the_password(files, tmp_path, password):
    program = tmp_path / "program"
    (kept,) = files.kept("x", "fence_x", {"password": password})
    program.write_text(kept["content"])
    program.chmod(0o700)
    done = subprocess.run([program], capture_output=True, text=True, check=True)
    assert done.stdout == f"{password}\n"


@pytest.mark.parametrize(
    ("agent", "param", "told", "content"),
    [
        ("fence_x", "password", {"password_script": "/etc/cmha/fencing/fence-x"}, None),
        ("stonith:fence_x", "passwd", {"passwd_script": "/etc/cmha/fencing/fence-x"}, None),
        (
            "external/ipmi",
            "passwd",
            {"passwd": "/etc/cmha/fencing/fence-x.password", "passwd_method": "file"},
            f"{PASSWORD}\n",
        ),
        (
            "fence_x",
            "snmp_priv_passwd",
            {"snmp_priv_passwd_script": "/etc/cmha/fencing/fence-x.privacy"},
            None,
        ),
        ("external/ipmi", "password", None, None),
        ("external/riloe", "passwd", None, None),
    ],
)
def test_where_an_agent_reads_it(files, agent, param, told, content):
    params = {"ip": "x", param: PASSWORD}
    kept = files.kept("fence-x", agent, params)
    if told is None:
        assert (kept, files.without("fence-x", agent, params)) == ([], params)
        return
    (kept,) = kept
    assert files.without("fence-x", agent, params) == {"ip": "x", **told}
    assert f"/etc/cmha/fencing/{kept['file']}" in told.values()
    assert content in (None, kept["content"])
    assert files.is_ours(kept["file"], kept["content"])


def test_a_device_can_have_two_passwords(files):
    """One that says who asks, and one that hides what is said: SNMP 3."""
    params = {"password": "one", "snmp_priv_passwd": "two"}
    kept = files.kept("fence-x", "fence_apc_snmp", params)
    assert {each["file"]: each["password"] for each in kept} == {
        "fence-x": "one",
        "fence-x.privacy": "two",
    }
    assert set(files.without("fence-x", "fence_apc_snmp", params)) == {
        f"{each['param']}_script" for each in kept
    }
    assert files.named_twice(params) == []
    twice = {**params, "snmp_priv_passwd_script": "/root/say"}
    assert files.named_twice(twice) == ["snmp_priv_passwd", "snmp_priv_passwd_script"]


@pytest.mark.parametrize("name", ["fence-x.password", ".fence-x.password-ab_12"])
def test_what_was_left_of_a_trial_is_ours_too(files, name):
    assert files.is_ours(name, "secret\n")


@pytest.mark.parametrize(
    ("name", "content"), [("fence-x", "#!/bin/sh\necho x\n"), ("my.password", "secret\n")]
)
def test_what_somebody_else_wrote_is_not_ours(files, name, content):
    assert not files.is_ours(name, content)


@pytest.mark.parametrize(
    ("names", "twice"),
    [
        (["password"], []),
        (["password", "passwd"], ["password", "passwd"]),
        (["password_script", "password"], ["password", "password_script"]),
    ],
)
def test_a_password_is_said_once(files, names, twice):
    assert files.named_twice(dict.fromkeys(names, "x")) == twice


def said(files, pillar, host):
    return {kept["device"]: kept["password"] for kept in files.passwords(pillar, host)}


def test_a_host_keeps_the_passwords_of_its_pair(files):
    pillar = with_(OF_CMS, IPMI)
    for host in ("cms1", "cms2"):
        assert said(files, pillar, host) == {"fence-cms1": PASSWORD, "fence-cms2": PASSWORD}
    assert files.passwords(pillar, "mgmt1") == []
    broken = {**pillar, "pairs": {"first": {}, "second": None, **pillar["pairs"]}}
    assert files.passwords(broken, "cms1") == files.passwords(pillar, "cms1")


@pytest.mark.parametrize("wrong", [None, "x", 7, ["x"]])
@pytest.mark.parametrize(
    "path",
    [
        "pairs",
        "pairs:cms",
        "pairs:cms:nodes",
        "pairs:cms:nodes:cms1",
        "pairs:cms:fencing",
        "pairs:cms:fencing:nodes",
        "pairs:cms:fencing:nodes:cms1",
        "pairs:cms:fencing:params",
        "roles",
        "roles:server",
    ],
)
def test_a_wrong_pillar_gives_no_traceback(files, path, wrong):
    pillar = with_(OF_CMS, copy.deepcopy(IPMI))
    *parents, last = path.split(":")
    place = pillar
    for key in parents:
        place = place.setdefault(key, {})
    place[last] = wrong
    assert isinstance(files.passwords(pillar, "cms1"), list)


def test_what_is_nearer_to_a_node_wins(files):
    pillar = with_("fencing", {**IPMI, "nodes": {"cms1": {"password": "own"}}})
    pillar["roles"] = {"server": {"fencing": {"params": {"password": "the role's"}}}}
    pillar["pairs"]["cms"]["nodes"]["cms2"]["name"] = "second"
    pillar["pairs"]["cms"]["fencing"] = {"nodes": {"cms2": {"password": "pair's"}}}
    assert said(files, pillar, "cms1") == {"fence-cms1": "own", "fence-second": "pair's"}


LONG = {"agent": "stonith:fence_x", "params": {"ip": "x", "password": "of the pair"}}


@pytest.mark.parametrize(
    ("device", "agent", "param", "told", "file"),
    [
        ("pdu", "fence_x", "password", {"password_script": "/etc/cmha/fencing/pdu"}, "pdu"),
        (
            "pdu",
            "external/ipmi",
            "passwd",
            {"passwd": "/etc/cmha/fencing/pdu.fence.password", "passwd_method": "file"},
            "pdu.fence.password",
        ),
    ],
)
def test_a_device_in_full_reads_its_password_from_a_file_too(  # noqa: PLR0917
    files, site_model, device, agent, param, told, file
):
    primitive = {"agent": f"stonith:{agent}", "params": {"x": "1", param: PASSWORD}}
    pillar = with_("pairs:cms:pacemaker", {"primitives": {device: primitive}})
    params = site_model(pillar)["pairs"][0]["pacemaker"]["primitives"][device]["params"]
    assert params == {"x": "1", **told}
    kept = files.passwords(pillar, "cms1")
    assert [(each["file"], each["password"]) for each in kept] == [(file, PASSWORD)]
    assert all(files.is_ours(each["file"], each["content"]) for each in kept)


def test_what_a_pair_says_of_a_device_in_full_wins(files):
    pillar = with_("pairs:cms:pacemaker", {"primitives": {"pdu": {"params": {"password": "own"}}}})
    pillar["pacemaker"] = {"primitives": {"pdu": LONG, "other": "stonith:fence_x", "vip": None}}
    assert said(files, pillar, "cms1") == {"pdu": "own"}
    pillar["pairs"]["cms"]["pacemaker"]["primitives"]["other"] = {"params": {"password": "2"}}
    assert said(files, pillar, "cms1") == {"pdu": "own", "other": "2"}


def test_a_short_device_that_is_changed_in_full(files, site_model):
    """Whoever says there from where the password is read, needs no file of cmha's."""
    for params, password in (
        ({"password": "own"}, "own"),
        ({"password_script": "/root/say"}, None),
        ({"password": "lrm://"}, None),
    ):
        pillar = with_(OF_CMS, copy.deepcopy(IPMI))
        pillar["pairs"]["cms"]["pacemaker"] = {"primitives": {"fence-cms1": {"params": params}}}
        declared = site_model(pillar)["pairs"][0]["pacemaker"]["primitives"]["fence-cms1"]["params"]
        file = "/root/say" if "password_script" in params else "/etc/cmha/fencing/fence-cms1"
        assert declared["ipmitool_path" if password else "password_script"] == file
        assert said(files, pillar, "cms1").get("fence-cms1") == password


def of_a_template(in_template, in_device):
    pillar = with_(OF_CMS, IPMI)
    pillar["pairs"]["cms"]["pacemaker"] = {
        "templates": {"bmc": {"agent": "stonith:fence_ipmilan", "params": in_template}},
        "primitives": {
            "second": {
                "agent": "@bmc",
                "params": {"ip": "198.51.100.77", "pcmk_host_list": "cms2", **in_device},
            }
        },
    }
    return pillar


def test_the_own_password_of_a_device_of_a_template_is_in_a_file(files, site_model):
    pillar = of_a_template({"username": "fencer"}, {"password": "its own"})
    pair = site_model(pillar)["pairs"][0]
    assert "its own" not in str(pair)
    told = pair["pacemaker"]["primitives"]["second"]["params"]["ipmitool_path"]
    (kept,) = (each for each in files.passwords(pillar, "cms1") if each["device"] == "second")
    assert (told, kept["password"]) == (f"{files.place()}/{kept['file']}", "its own")


def test_a_template_may_say_where_the_password_is(files):
    templates = {"t": {"agent": "stonith:external/ipmi", "params": {"passwd_method": "file"}}}
    primitives = {"f": {"agent": "@t", "params": {"passwd": "/root/ipmi"}}}
    assert files.in_files(primitives, templates) == primitives


def test_what_yaml_has_made_of_the_password_of_a_device_of_a_template(site_model):
    with pytest.raises(Exception, match="second:params:password"):
        site_model(of_a_template({}, {"password": True}))

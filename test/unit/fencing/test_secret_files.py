"""A secret for which a fence agent reads no file stays out of the CIB, and reaches the agent by a wrapper."""

import copy
import os
import shutil
import stat
import subprocess
from pathlib import Path
from types import SimpleNamespace
from xml.etree import ElementTree

import pytest
import yaml
from pillars import IPMI, OF_CMS, with_

from _cmha.cib import configuration
from _cmha.fencing import passwords, secret_files
from _cmha.host.configuration import crm_change
from _cmha.host.fencing import cib_copies, cmha_fencing, device_check, fencer_environment
from _cmha.host.pacemaker import crm, crm_agents
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import agent_metadata, fence_agents, values

SECRET = "/s3cr3t+ $(x) \\n 'ä\" =*"
AWS, GLUE = "stonith:fence_aws", "stonith:external/riloe"
FILE = "/etc/cmha/fencing/pdu@secret_key"
NAMES = yaml.safe_load((Path(__file__).parents[2] / "data/secret-parameters.yaml").read_text())
EMPTY = configuration.empty()
# It ends as its parameter says, and prints what it has got
AGENT = """#!/bin/sh
[ $# -eq 0 ] || { echo "arguments: $*"; exit 0; }
tee "$0.input" | grep -x 'ends=1' && { cat "$0.input" >&2; exit 1; }
exit 0
"""
# It calls ipmitool as fence_ipmilan does
IPMI_AGENT = """#!/bin/sh
[ $# -eq 0 ] || { echo "arguments: $*"; exit 0; }
while IFS= read -r line; do
    case $line in
        ipmitool_path=*) tool=${line#*=} ;;
        password=* | passwd=*) password=${line#*=} ;;
        password_script=*) script=${line#*=} ;;
        hexadecimal_kg=*) key=${line#*=} ;;
        use_sudo=*) sudo='env -i' ;;
    esac
done
[ -z "$script" ] || password=$("$script")
$sudo "$tool" -P "$password" ${key:+-y "$key"} power status
"""
TOOL = """#!/bin/sh
printf '%s\\n' "$IPMITOOL_PASSWORD" "$IPMI_KGKEY" "$*" > "$0.input"
"""


def pillar_with(agent, params):
    return with_("pairs:cms:pacemaker:primitives:pdu", {"agent": agent, "params": params})


def with_template(in_template, in_device, agent=AWS):
    pacemaker = {
        "templates": {"cloud": {"agent": agent, "params": in_template}},
        "primitives": {"pdu": {"agent": "@cloud", "params": in_device}},
    }
    return with_("pairs:cms:pacemaker", pacemaker)


def with_set(secrets, params=None, sharer=None, **apart):
    """``sharer`` is the agent of a second resource, which refers to the set."""
    login = {**(apart or {"score": 1}), "values": secrets}
    own = {"plug": "1", **(params or {})}
    primitives = {"pdu": {"agent": AWS, "params": own, "params_sets": {"login": login}}}
    if sharer:
        primitives["other"] = {"agent": sharer, "params_sets": {"login": "id-ref"}}
    return with_("pairs:cms:pacemaker:primitives", primitives)


def devices(agent=AWS, **params):
    return {"primitives": {"pdu": {"agent": agent, "params": params}}}


def applied(declared, cib=EMPTY, **more):
    return configuration.difference(cib, declared, **more)["xml"] or cib


def type_of(cib, name="pdu"):
    return ElementTree.fromstring(cib).find(f".//*[@id='{name}']").get("type")


@pytest.fixture
def declare(site_model):
    def sections(pillar):
        pacemaker = site_model(pillar)["pairs"][0]["pacemaker"]
        return {name: pacemaker[name] for name in secret_files.SECTIONS}

    return sections


def assert_only_files_have_it(declared, pillar):
    kept = {each["file"]: each for each in passwords.passwords(pillar, "cms1")}
    assert "s3cr3t" not in applied(declared)
    assert passwords.in_use(applied(declared)) == set(kept)
    assert all(each["mode"] & 0o077 == 0 for each in kept.values() if "s3cr3t" in each["content"])
    assert any("s3cr3t" in each["content"] for each in kept.values())


@pytest.mark.parametrize(
    ("agent", "name"),
    [
        *((AWS, name) for name in NAMES["fence-agents"]),
        *((GLUE, name) for name in NAMES["cluster-glue"]),
        ("stonith:apcmaster", "password"),
    ],
)
def test_no_secret_of_a_known_agent_goes_into_the_cib(declare, agent, name):
    pillar = pillar_with(agent, {name: SECRET})
    assert_only_files_have_it(declare(pillar), pillar)


@pytest.mark.parametrize(
    "pillar",
    [
        with_(OF_CMS, {**IPMI, "agent": "fence_aws", "params": {"secret_key": SECRET}}),
        with_(OF_CMS, {**IPMI, "params": {"password": "x", "token": SECRET}}),
        pillar_with(AWS, {"proxy": "http://me:s3cr3t@proxy:3128"}),
        pillar_with(AWS, {"password": SECRET, "password_script": "/root/say"}),
        pillar_with("stonith:external/ipmi", {"passwd": SECRET, "passwd_method": "env"}),
        with_template({"password": SECRET}, {"plug": "1"}),
        with_template({"region": "north"}, {"secret_key": SECRET}),
        with_set({"password": SECRET}),
        with_set({"secret_key": SECRET}, {"secret_key": SECRET}),
        with_set({"password": SECRET}, {"password": SECRET}),
        with_set({"token": SECRET}, {"token": "x"}, rule={"expressions": ["#uname eq cms1"]}),
        with_set({"password": SECRET}, sharer=AWS),
        with_set({"password": SECRET}, sharer="stonith:fence_redfish"),
    ],
)
def test_no_secret_goes_into_the_cib_wherever_pillar_has_it(declare, pillar):
    declared = declare(pillar)
    assert_only_files_have_it(declared, pillar)
    assert configuration.difference(applied(declared), declared)["changes"] == {}


def test_a_set_that_an_ordinary_resource_shares_keeps_its_secret(declare):
    """No wrapper would put it back for that resource."""
    pillar = with_set({"password": "s3cr3t"}, sharer="ocf:heartbeat:mysql")
    cib = applied(declare(pillar))
    assert ('value="s3cr3t"' in cib, type_of(cib)) == (True, "fence_aws")
    assert passwords.passwords(pillar, "cms1") == []


@pytest.mark.parametrize(
    ("agent", "params"),
    [
        (AWS, {"credentials_file": "/root/x", "token_file": "/root/y", "password_script": "/z"}),
        (AWS, {"secret_key": "lrm://"}),
        ("stonith:fence_rhevm", {"use_cookies": "true", "cookie_file": "/run/x"}),
        (AWS, {"pcmk_host_argument": "token=x"}),
        ("stonith:fence_mpath", {"key": "abc1"}),
        ("ocf:heartbeat:mysql", {"test_passwd": "x"}),
    ],
)
def test_what_is_no_secret_of_a_fence_agent_stays_as_it_is(declare, agent, params):
    pillar = pillar_with(agent, params)
    declared = declare(pillar)
    assert declared["primitives"]["pdu"]["params"] == params
    assert type_of(applied(declared)) == agent.rpartition(":")[2]
    assert passwords.passwords(pillar, "cms1") == []


def test_a_device_whose_agent_reads_its_password_gets_no_wrapper(declare):
    with_key = {**IPMI, "params": {**IPMI["params"], "hexadecimal_kg": "abcd"}}
    assert type_of(applied(declare(with_(OF_CMS, with_key))), "fence-cms1") == "fence_ipmilan"


def test_an_export_in_pillar_does_not_hide_the_secret_of_the_short_form(declare):
    pillar = with_(OF_CMS, {**IPMI, "agent": "fence_aws", "params": {"secret_key": SECRET}})
    exported = configuration.export(applied(declare(pillar)))["primitives"]["fence-cms1"]
    both = copy.deepcopy(pillar)
    both["pairs"]["cms"]["pacemaker"] = {"primitives": {"fence-cms1": exported}}
    assert_only_files_have_it(declare(both), both)


# --- the type in the CIB ---


@pytest.mark.parametrize(
    ("agent", "wrapper"), [(AWS, "fence_cmha-fence_aws"), (GLUE, "fence_cmha-external--riloe")]
)
def test_only_the_xml_has_the_wrappers_name(agent, wrapper):
    declared = devices(agent, secret_key=FILE)
    cib = applied(declared)
    assert type_of(cib) == wrapper
    assert configuration.export(cib)["primitives"] == declared["primitives"]
    assert configuration.difference(cib, declared)["changes"] == {}


def test_a_device_keeps_its_other_parameters_when_its_secret_leaves_the_cib():
    before = applied(devices(secret_key=SECRET, region="north"))
    found = configuration.difference(before, devices(secret_key=FILE))
    assert found["changes"] == {
        "primitives:pdu:params:secret_key": {"old": "********", "new": FILE}
    }
    assert type_of(found["xml"]) == "fence_cmha-fence_aws"
    assert configuration.primitive(found["xml"], "pdu")["params"]["region"] == "north"


def test_a_device_loses_the_wrapper_with_its_last_secret():
    before = applied(devices(secret_key=FILE, region="north"))
    assert type_of(applied(devices(region="north"), before, purge=["primitives"])) == "fence_aws"


def test_a_wrapper_that_somebody_has_taken_away_is_a_difference_of_that_device_alone():
    by_hand = applied(devices(secret_key=FILE)).replace("fence_cmha-", "")
    found = configuration.difference(by_hand, devices(secret_key=FILE))
    assert (list(found["changes"]), type_of(found["xml"])) == (
        ["primitives:pdu:agent"],
        "fence_cmha-fence_aws",
    )
    assert type_of(applied({"properties": {"maintenance-mode": True}}, by_hand)) == "fence_aws"


def test_a_template_has_the_wrapper_for_a_secret_of_its_device(declare):
    cib = applied(declare(with_template({}, {"secret_key": SECRET})))
    assert type_of(cib, "cloud") == "fence_cmha-fence_aws"


@pytest.mark.parametrize(
    "plain",
    [
        devices(secret_key="an older one"),
        {"templates": {"cloud": {"agent": AWS, "params": {"password": "an older one"}}}},
    ],
)
def test_a_copy_of_the_cib_with_the_secret_is_found(declare, plain):
    pillar = with_template({"password": SECRET}, {"secret_key": SECRET})
    kept = passwords.passwords(pillar, "cms1")
    assert cib_copies.has_password(applied(plain), kept)
    assert not cib_copies.has_password(applied(declare(pillar)), kept)


def test_the_path_of_a_secret_is_not_held_against_the_type_of_its_parameter(monkeypatch):
    parameter = '<parameter name="secret_key" required="1"><content type="integer"/></parameter>'
    known = agent_metadata.parameters(
        f"<resource-agent><parameters>{parameter}</parameters></resource-agent>"
    )
    monkeypatch.setattr(crm_agents, "parameters", lambda agent: known)
    monkeypatch.setattr(crm_agents, "actions", lambda agent: [])
    assert crm_agents.misunderstood(devices(secret_key=FILE), EMPTY) == []


# --- on a host ---


@pytest.fixture
def host(monkeypatch, tmp_path, declare):
    """cms1, with its directories below ``tmp_path``. Programs really run."""
    place, programs = tmp_path / "fencing", tmp_path / "sbin"
    programs.mkdir()
    scripts = {"fence_aws": AGENT, "fence_legacy": AGENT, "fence_ipmilan": IPMI_AGENT, "tool": TOOL}
    for name, script in scripts.items():
        (programs / name).write_text(script)
        (programs / name).chmod(0o755)
    its = SimpleNamespace(place=place, programs=programs, cib=EMPTY)
    its.wrapper, its.file = programs / "fence_cmha-fence_aws", place / "pdu@secret_key"

    def run(command, stdin, **_):
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)
        return {"retcode": done.returncode, "stdout": done.stdout, "stderr": done.stderr}

    def set_pillar(agent=AWS, **params):
        use(pillar_with(agent, params))

    def use(pillar):
        monkeypatch.setattr(cmha_fencing, "__pillar__", {"cmha": pillar})
        its.declared = declare(pillar)
        its.params = its.declared["primitives"]["pdu"]["params"]

    monkeypatch.setenv("PATH", f"{programs}:{os.environ['PATH']}")
    monkeypatch.setattr(values, "PLACE_OF_PASSWORDS", str(place))
    monkeypatch.setattr(passwords, "_PLACE", str(place))
    monkeypatch.setattr(fence_agents, "DIRECTORY", str(programs))
    monkeypatch.setattr(cmha_fencing, "__grains__", {"id": "cms1"})
    monkeypatch.setattr(cmha_bounded, "run", run)
    monkeypatch.setattr(cmha_bounded, "stretched", lambda seconds: seconds)
    monkeypatch.setattr(fencer_environment, "read", lambda init: {})
    monkeypatch.setattr(crm_agents, "parameters", lambda agent: {"plug": {}})
    monkeypatch.setattr(crm_agents, "actions", lambda agent: ["status"])
    monkeypatch.setattr(crm, "version", lambda: "2.1.5")
    monkeypatch.setattr(crm, "query", lambda: configuration.masked_xml(its.cib))
    monkeypatch.setattr(crm, "query_live", lambda: its.cib)
    its.set_pillar, its.use = set_pillar, use
    its.got = lambda name="fence_aws": (programs / f"{name}.input").read_text().splitlines()
    set_pillar(secret_key=SECRET)
    return its


def call(wrapper, *lines, shell="sh"):
    text = "\n".join(lines)
    return subprocess.run([shell, wrapper], input=text, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("shell", sorted({"sh", "bash" if shutil.which("bash") else "sh"}))
def test_the_wrapper_changes_nothing_but_the_secret(host, shell):
    cmha_fencing.keep_passwords()
    others = [f"password_script={host.place}/pdu", "nodename=cms2", "port=cms2", "x= a\\b=c "]
    assert call(host.wrapper, f"secret_key={host.file}", *others, shell=shell).returncode == 0
    assert host.got() == [f"secret_key={SECRET}", *others]
    assert call(host.wrapper, "ends=1", shell=shell).returncode == 1


def test_the_wrapper_passes_arguments_on(host):
    cmha_fencing.keep_passwords()
    printed = subprocess.check_output([host.wrapper, "-o", "metadata"], text=True)
    assert printed == "arguments: -o metadata\n"


def test_the_wrapper_calls_no_agent_without_the_secret(host):
    cmha_fencing.keep_passwords()
    host.file.unlink()
    done = call(host.wrapper, "action=reboot", f"secret_key={host.file}")
    assert (done.returncode, str(host.file) in done.stderr) == (1, True)
    assert not (host.programs / "fence_aws.input").exists()


@pytest.mark.parametrize(("port", "passed"), [("cms2", []), ("623", ["port=623"])])
def test_a_plugin_is_called_as_pacemaker_calls_it(host, port, passed):
    host.set_pillar(GLUE, ilo_password=SECRET)
    cmha_fencing.keep_passwords()
    lines = f"port={port}", f"ilo_password={host.params['ilo_password']}", "nodename=cms2"
    call(host.programs / "fence_cmha-external--riloe", *lines)
    expected = ["plugin=external/riloe", *passed, f"ilo_password={SECRET}", "nodename=cms2"]
    assert host.got("fence_legacy") == expected


def test_a_line_break_at_the_end_of_a_secret_is_dropped(host):
    host.set_pillar(secret_key="from a block\n")
    cmha_fencing.keep_passwords()
    call(host.wrapper, f"secret_key={host.file}")
    assert host.got() == ["secret_key=from a block"]


def test_only_root_reads_the_secret_and_anybody_runs_the_wrapper(host):
    assert cmha_fencing.keep_passwords() == [host.file.name, str(host.wrapper)]
    modes = [stat.S_IMODE(path.stat().st_mode) for path in (host.place, host.file, host.wrapper)]
    assert modes == [0o700, 0o600, 0o755]
    assert cmha_fencing.unkept_passwords() == []


def test_a_new_device_is_tried_before_anything_is_stored(host):
    assert cmha_fencing.ask(AWS, host.params, "cms2", "pdu")["works"] is True
    assert f"secret_key={SECRET}" in host.got()
    assert [*host.place.iterdir(), *host.programs.glob("*fence_cmha*")] == []


def test_the_old_secret_stays_in_use_until_the_new_one_is_stored(host):
    cmha_fencing.keep_passwords()
    stamps = device_check._stamps_of_password_files(host.params)
    assert not cmha_fencing.has_replaced_password("pdu", host.params)
    host.set_pillar(secret_key="the new one")
    assert cmha_fencing.has_replaced_password("pdu", host.params)
    assert cmha_fencing.unkept_passwords() == [host.file.name]
    cmha_fencing.ask(AWS, host.params, "cms2", "pdu")
    assert "secret_key=the new one" in host.got()
    cmha_fencing.ask(AWS, host.params, "cms2")
    assert f"secret_key={SECRET}" in host.got()
    cmha_fencing.keep_passwords()
    cmha_fencing.ask(AWS, host.params, "cms2")
    assert "secret_key=the new one" in host.got()
    assert device_check._stamps_of_password_files(host.params) != stamps


def test_an_error_of_the_agent_does_not_show_the_secret(host):
    cmha_fencing.keep_passwords()
    (host.programs / "fence_aws").write_text("#!/bin/sh\ngrep secret_key >&2\nexit 1\n")
    assert cmha_fencing.ask(AWS, host.params, "cms2")["why"].text == "secret_key=****"


@pytest.mark.parametrize("lost", ["wrapper", "file"])
def test_a_host_that_lacks_a_file_says_so_and_gets_it_before_its_start(host, lost):
    cmha_fencing.keep_passwords()
    getattr(host, lost).unlink()
    answer = cmha_fencing.ask(AWS, host.params, "cms2")
    assert (answer["works"], str(getattr(host, lost)) in answer["why"].text) == (False, True)
    assert cmha_fencing.missing_passwords() == ["pdu"]
    cmha_fencing.add_missing_passwords()
    assert cmha_fencing.ask(AWS, host.params, "cms2")["works"] is True


@pytest.mark.parametrize("section", secret_files.SECTIONS)
def test_the_files_go_only_when_the_cluster_needs_them_no_more(host, section):
    cmha_fencing.keep_passwords()
    host.cib = applied({section: {"pdu": host.declared["primitives"]["pdu"]}})
    host.set_pillar(region="north")
    assert cmha_fencing.keep_passwords() == []
    host.cib = EMPTY
    assert sorted(cmha_fencing.keep_passwords()) == sorted([host.file.name, str(host.wrapper)])
    assert not host.file.exists()
    assert not host.wrapper.exists()


def test_a_device_keeps_its_secret_if_only_the_cib_is_applied(host):
    host.cib = applied(devices(secret_key="in the CIB"))
    assert crm_change._with_stored_secrets(host.declared)["primitives"]["pdu"]["params"] == {
        "secret_key": "in the CIB"
    }
    cmha_fencing.keep_passwords()
    assert crm_change._with_stored_secrets(host.declared) == host.declared


def as_in_pillar(pillar):
    return {"primitives": pillar["pairs"]["cms"]["pacemaker"]["primitives"]}


def test_a_set_keeps_its_secret_until_the_files_are_written(host):
    pillar = with_set({"password": "s3cr3t"}, sharer="stonith:fence_redfish")
    host.use(pillar)
    host.cib = applied(as_in_pillar(pillar))
    kept = passwords.passwords(pillar, "cms1")
    assert cib_copies.has_password(host.cib, kept)
    assert "s3cr3t" in applied(crm_change._with_stored_secrets(host.declared), host.cib)
    cmha_fencing.keep_passwords()
    after = applied(crm_change._with_stored_secrets(host.declared), host.cib)
    assert ("s3cr3t" in after, cib_copies.has_password(after, kept)) == (False, False)
    assert type_of(after, "other") == "fence_cmha-fence_redfish"
    call(host.wrapper, f"password={host.place}/login@password")
    assert host.got() == ["password=s3cr3t"]


@pytest.mark.parametrize("sharer", [AWS, "ocf:heartbeat:mysql"])
def test_a_set_keeps_its_secret_for_a_resource_that_only_the_cib_has(host, sharer):
    host.use(with_set({"password": "s3cr3t"}))
    host.cib = applied(as_in_pillar(with_set({"password": "s3cr3t"}, sharer=sharer)))
    cmha_fencing.keep_passwords()
    assert "s3cr3t" in applied(crm_change._with_stored_secrets(host.declared), host.cib)


def test_the_file_of_a_set_brings_no_test_of_its_device(host):
    """That test has only ``params``, and would fail without the set's password."""
    pillar = with_set({"password": "s3cr3t"})
    host.use(pillar)
    assert "pdu" not in {each["device"] for each in passwords.passwords(pillar, "cms1")}
    assert cmha_fencing.unkept_passwords() == ["login@password", str(host.wrapper)]


# --- agents that call ipmitool ---


def call_ipmi_device(host, in_template, in_device):
    """As Pacemaker does. Returns ipmitool's password and key from its environment, and its arguments."""
    own = {"ipmitool_path": str(host.programs / "tool"), **in_device}
    host.use(with_template(in_template, own, "stonith:fence_ipmilan"))
    cmha_fencing.keep_passwords()
    params = {**host.declared["templates"]["cloud"]["params"], **host.params}
    lines = (f"{name}={value}" for name, value in params.items())
    done = call(host.programs / "fence_cmha-fence_ipmilan", *lines)
    assert (done.returncode, done.stderr) == (0, "")
    return host.got("tool")


@pytest.mark.parametrize(
    ("in_template", "in_device", "password"),
    [
        ({"password": SECRET}, {}, SECRET),
        ({"passwd": SECRET}, {}, SECRET),
        ({"password": SECRET}, {"use_sudo": "1"}, SECRET),
        ({"password": '"as the agent reads it" '}, {}, "as the agent reads it"),
        ({"password": SECRET}, {"password": "its own"}, "its own"),
    ],
)
def test_a_templates_password_is_not_on_ipmitools_command_line(
    host, in_template, in_device, password
):
    *in_environment, arguments = call_ipmi_device(host, in_template, in_device)
    assert in_environment == [password, ""]
    assert set(arguments.split()) == {"-P", "power", "status", "-E"}


@pytest.mark.parametrize(
    ("in_template", "in_device"),
    [
        ({"password": "pw", "hexadecimal_kg": "6b6579"}, {}),
        ({"password": "pw"}, {"hexadecimal_kg": "6b6579"}),
        ({"hexadecimal_kg": "6b6579"}, {"password": "pw"}),
        ({"password": "x", "hexadecimal_kg": "78"}, {"password": "pw", "hexadecimal_kg": "6b6579"}),
    ],
)
def test_a_key_is_not_on_ipmitools_command_line(host, in_template, in_device):
    *in_environment, arguments = call_ipmi_device(host, in_template, in_device)
    assert in_environment == ["pw", "key"]
    assert set(arguments.split()) == {"-P", "power", "status", "-E", "-K"}


def test_a_password_script_of_the_sites_own_still_wins_over_a_templates_password(host):
    script = host.programs / "say"
    script.write_text("#!/bin/sh\necho said\n")
    script.chmod(0o700)
    got = call_ipmi_device(host, {"password": SECRET}, {"password_script": str(script)})
    assert got == ["", "", "-P said power status"]


def test_a_templates_new_password_is_tried_before_anything_is_stored(host):
    in_template = {"password": SECRET, "hexadecimal_kg": "6b6579"}
    tool = {"ipmitool_path": str(host.programs / "tool")}
    host.use(with_template(in_template, tool, "stonith:fence_ipmilan"))
    params = {**host.declared["templates"]["cloud"]["params"], **host.params}
    assert cmha_fencing.ask("stonith:fence_ipmilan", params, "cms2", "pdu")["works"] is True
    assert host.got("tool") == [SECRET, "key", "-P  power status -K -E"]
    assert list(host.place.iterdir()) == []


def test_the_wrapper_of_an_ipmi_agent_passes_arguments_on_and_needs_its_secret(host):
    call_ipmi_device(host, {"password": SECRET}, {})
    wrapper, file = host.programs / "fence_cmha-fence_ipmilan", host.place / "cloud@password"
    printed = subprocess.check_output([wrapper, "-o", "metadata"], text=True)
    assert printed == "arguments: -o metadata\n"
    file.unlink()
    (host.programs / "tool.input").unlink()
    done = call(wrapper, f"password={file}", f"ipmitool_path={host.programs}/tool")
    assert (done.returncode, str(file) in done.stderr) == (1, True)
    assert not (host.programs / "tool.input").exists()


@pytest.mark.parametrize(("own", "method"), [({}, "env"), ({"passwd_method": "param"}, "param")])
def test_the_ipmi_plugin_is_told_to_use_its_environment_unless_pillar_chooses(host, own, method):
    host.use(with_template({"passwd": SECRET}, own, "stonith:external/ipmi"))
    cmha_fencing.keep_passwords()
    lines = [f"passwd={host.place}/cloud@passwd", *(f"{it}={own[it]}" for it in own)]
    call(host.programs / "fence_cmha-external--ipmi", *lines)
    got = dict(line.split("=", 1) for line in host.got("fence_legacy"))  # the last one counts
    assert got == {"plugin": "external/ipmi", "passwd": SECRET, "passwd_method": method}

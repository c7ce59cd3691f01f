"""What pillar declares for this host's cluster, as `crm.plan` and `crm.apply` take it."""

import json
import shlex

import pytest
import yaml
from facts import sent
from pillars import IPMI, OF_CMS, SITE, with_
from salt.exceptions import CommandExecutionError

from _cmha.host.configuration import fencing_map
from _cmha.host.sbd import cmha_sbd
from _cmha.util import code_digest as cmha_code

EMPTY = "<cib><configuration><resources/></configuration></cib>"


@pytest.fixture
def cmha(beside, load_file, formula):
    """The module on a minion with this pillar and this id."""

    def cached(names, saltenv):
        return [str(formula / name.removeprefix("salt://")) for name in names]

    def on(
        minion,
        pillar,
        pacemaker=None,
        *,
        major=None,
        active=(),
        cib=EMPTY,
        only=None,
        corosync=None,
        other_keys=None,
    ):
        module = load_file(
            "_modules/cmha.py",
            salt={
                "cp.cache_files": cached,
                "crm.version": lambda: pacemaker,
                "crm.export": dict,
                "crm.feature_set": lambda: None,
                "cmha_corosync.major": lambda default, known: major or default,
                "cmha_corosync.version": lambda: corosync,
                "cmha_daemons.to_come": lambda name, wanted: wanted,
                "cmha_packet_filter.active": lambda: active,
                "crm.query": lambda: cib,
                "cmha_sbd.is_over": lambda properties: False,
                "cmha_sbd.timeout": cmha_sbd.timeout,
                "cmha_sbd.options_with_name": lambda name: f"-n {name}",
                "device_address.read": lambda minion: None,
                "fencing_map.SBD_FILES": fencing_map.SBD_FILES,
            },
            pillar={"cmha": pillar, **({"cmha_only": only} if only else {}), **(other_keys or {})},
            grains={"id": minion, "os_family": "Debian", "osmajorrelease": 12},
            context={},
            opts={"cachedir": "/nowhere", "extension_modules": "/ext"},
        )
        module.formula_map = beside(module, "fencing_map", "formula_map")["formula_map"]
        return module

    return on


FENCE = {"agent": "stonith:fence_ipmilan", "params": {"secret_key": "hunter2", "ip": "10.0.0.9"}}


def test_defaults_and_pillar_become_one(cmha):
    pillar = with_("pacemaker:properties:no-quorum-policy", "stop")
    declared = cmha("mgmt2", pillar).formula_map.declared()
    assert declared["properties"] == {
        "no-quorum-policy": "stop",
        "stonith-enabled": "true",
        "cluster-name": "mgmt",
    }
    assert list(declared["primitives"]) == ["cloudera-scm-agent", "cmha-manual-fencing"]
    assert (declared["absent"], declared["purge"]) == ({}, [])


def test_a_new_fence_device_is_declared_with_a_timeout_for_its_stop(cmha):
    primitives = cmha("cms1", with_(OF_CMS, IPMI)).formula_map.declared()["primitives"]
    devices = [each for each in primitives.values() if each["agent"].startswith("stonith:")]
    stops = [each["operations"].get("stop") for each in devices]
    assert stops == [[{"interval": "0s", "timeout": "300s"}]] * 2


def test_the_healer_gets_the_shared_directories_of_pillar(cmha, defaults, formula_yaml):
    pillar = with_("pairs:cms:shared_directories", ["/data/parcels"])
    pillar["pairs"]["cms"]["self_heal"] = True
    mapped = cmha("cms1", pillar).mapping(defaults, formula_yaml("cmha/platforms.yaml"))
    (settings,) = shlex.split(mapped["healer"]["settings"])
    assert json.loads(settings).get("directories") == ["/data/parcels"]


@pytest.mark.parametrize(
    ("corosync", "said", "policy"),
    [
        ("3.1.7", {}, "stop"),
        (None, {}, "stop"),
        ("1.4.7-6.el6", {}, "ignore"),
        ("1.4.7-6.el6", {"no-quorum-policy": "stop"}, "stop"),
    ],
)
def test_where_pacemaker_counts_votes_one_host_alone_goes_on(cmha, corosync, said, policy):
    """With Corosync 1.x; else it would fence the other, and start nothing."""
    pillar = with_("pairs:cms:pacemaker", {"primitives": {"f": FENCE}, "properties": said})
    declared = cmha("cms1", pillar, corosync=corosync).formula_map.declared()
    assert declared["properties"]["no-quorum-policy"] == policy


def test_secrets_are_masked_unless_asked_for(cmha):
    ordinary = {**FENCE, "agent": "ocf:site:backup"}
    minion = cmha("cms1", with_("pairs:cms:pacemaker:primitives:backup", ordinary))
    params = minion.formula_map.declared()["primitives"]["backup"]["params"]
    assert params == {"secret_key": "********", "ip": "10.0.0.9"}
    assert (
        minion.formula_map.declared(secrets=True)["primitives"]["backup"]["params"]
        == FENCE["params"]
    )


def test_what_shall_go(cmha):
    pillar = with_("pacemaker:absent", {"primitives": ["old"]})
    assert cmha("cms1", pillar).formula_map.declared()["absent"] == {"primitives": ["old"]}
    assert "tags" in cmha("cms1", with_("pacemaker:purge", True)).formula_map.declared()["purge"]


@pytest.mark.parametrize(
    ("minion", "pillar", "message"),
    [
        ("cms1", with_("site", 7), "^cms1: pillar cmha:site: YAML reads this name as"),
        ("nosuch", SITE, "^nosuch: pillar cmha:pairs: no pair lists this minion, nosuch"),
        (
            "cms1",
            with_("pacemaker:absent", {"primitives": ["cloudera-scm-server"]}),
            "^cms1: pillar cmha:pairs:cms:pacemaker:primitives:cloudera-scm-server: is declared, but",
        ),
        (
            "cms1",
            with_("pacemaker:purge", ["tag"]),
            "^cms1: pillar cmha:pacemaker:purge:tag: unknown section; did you mean tags",
        ),
    ],
)
def test_a_wrong_pillar_is_one_line(cmha, minion, pillar, message):
    with pytest.raises(CommandExecutionError, match=message):
        cmha(minion, pillar).formula_map.declared()


SBD = {"sbd": {"SBD_WATCHDOG_TIMEOUT": 5}}


DEVICE = {"model": "net", "net": {"host": "192.0.2.9", "algorithm": "ffsplit"}}


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("fencing", IPMI),
        ("fencing", SBD),
        ("corosync", {"quorum": {"device": DEVICE}}),
        ("qnetd", "third.example.com"),
        ("start_on_boot", "always"),
    ],
)
def test_what_is_indented_too_little_is_refused(cmha, defaults, formula_yaml, key, value):
    minion = cmha("cms1", SITE, other_keys={key: value})
    error = minion.mapping(defaults, formula_yaml("cmha/platforms.yaml"))["error"]
    assert error.startswith(
        f"pillar {key}: is at the top level of the pillar, where cmha ignores it"
    )


@pytest.mark.parametrize(
    ("pillar", "other_keys"),
    [
        (SITE, {"fencing": {"height": "2 m"}}),
        (SITE, {"fencing": "wood"}),
        (
            SITE,
            {"corosync": {"totem": {"token": 1000}}, "qnetd": {"port": 1}, "start_on_boot": [1]},
        ),
        (with_(OF_CMS, IPMI), {"fencing": IPMI}),
    ],
)
def test_what_is_for_others_is_theirs(cmha, defaults, formula_yaml, pillar, other_keys):
    """Of another formula, or one that YAML's anchors repeat below cmha."""
    minion = cmha("cms1", pillar, other_keys=other_keys)
    assert "error" not in minion.mapping(defaults, formula_yaml("cmha/platforms.yaml"))


@pytest.mark.parametrize(
    ("pacemaker", "alerts"),
    [
        (None, True),
        ("1.1.12-22.el7", False),
        ("1.1.14", False),
        ("1.1.15-11.el7", True),
        ("1.1.24", True),
        ("2.0.0", True),
        ("2.1.5", True),
        ("3.0.1-1.fc42", True),
    ],
)
def test_only_a_pacemaker_that_knows_alerts_gets_one(
    cmha, defaults, formula_yaml, pacemaker, alerts
):
    minion = cmha("cms1", SITE, pacemaker)
    mapping = minion.mapping(defaults, formula_yaml("cmha/platforms.yaml"))
    assert mapping["alerts"] is alerts
    assert mapping["pacemaker"] == minion.formula_map.declared()
    assert ("cmha" in mapping["pacemaker"]["alerts"]) is alerts
    assert mapping["pacemaker"]["absent"] == ({} if alerts else {"alerts": ["cmha"]})


@pytest.fixture
def found_packages(cmha, defaults, formula_yaml):
    platforms = formula_yaml("cmha/platforms.yaml")
    return lambda pillar: cmha("cms1", pillar).mapping(defaults, platforms)["packages"]


@pytest.fixture
def only_here(monkeypatch):
    """There are no other programs than these."""
    monkeypatch.setattr("salt.utils.path.which", lambda name: name in there or None)
    there = set()
    return there.update


@pytest.mark.parametrize(
    ("said", "there", "packages"),
    [
        ({}, (), ["fence-agents", "ipmitool"]),
        ({}, ("fence_ipmilan",), ["ipmitool"]),
        ({"packages": ["mine"]}, (), ["mine"]),
        ({"packages": []}, (), []),
    ],
)
def test_packages_of_fence_agents(found_packages, only_here, said, there, packages):
    """Where a program is there by other means, nobody installs a package that may not exist."""
    only_here(there)
    fenced = found_packages(with_(OF_CMS, {**IPMI, **said}))
    assert [each for each in fenced if each not in found_packages(SITE)] == packages


# --- the host's firewall ----------------------------------------------------------------------------


@pytest.fixture
def firewall(cmha, defaults, formula_yaml):
    def found(active, pillar=SITE):
        minion = cmha("cms1", pillar, active=active)
        mapping = minion.mapping(defaults, formula_yaml("cmha/platforms.yaml"))
        if "error" in mapping:
            return mapping["error"]
        return mapping["firewall"]["backend"], mapping["packages"][-1]

    return found


@pytest.mark.parametrize(
    ("active", "wanted", "found"),
    [
        ([], "auto", ("iptables", "iptables")),
        (["nftables"], "auto", ("nftables", "nftables")),
        (["ufw"], "auto", ("ufw", "crmsh")),
        (["firewalld"], "auto", ("firewalld", "crmsh")),
        (["firewalld", "ufw"], "ufw", ("ufw", "crmsh")),
        (["firewalld"], "iptables", ("iptables", "iptables")),
        ([], "nftables", ("nftables", "nftables")),
    ],
)
def test_rules_are_for_the_firewall_that_is_active(firewall, active, wanted, found):
    assert firewall(active, with_("firewall:backend", wanted)) == found


def test_nobody_guesses_between_two_firewalls(firewall):
    assert firewall(["firewalld", "ufw"]) == (
        "pillar cmha:firewall:backend: is auto, but firewalld and ufw are active at the same time on cms1; "
        "set the backend to the firewall in which cmha should open the ports, or leave only one active"
    )


def test_no_firewall_is_turned_on(firewall):
    said = firewall([], with_("firewall:backend", "ufw"))
    assert said.startswith(
        "pillar cmha:firewall:backend: ufw isn't active on cms1, and cmha doesn't enable a"
    )


def test_a_firewall_that_cannot_be_asked_is_one_line(cmha, defaults, formula_yaml):
    minion = cmha("cms1", SITE)

    def active():
        raise CommandExecutionError("nft list chains on cms1: no")

    minion.__salt__["cmha_packet_filter.active"] = active
    mapping = minion.mapping(defaults, formula_yaml("cmha/platforms.yaml"))
    error = "nft list chains on cms1: no"
    assert mapping == {"error": error, "mistakes": [sent("host-error", error)]}


def test_a_firewall_that_is_not_cmhas_may_be_any(firewall):
    pillar = with_("firewall", {"enabled": False, "backend": "ufw"})
    assert firewall(["firewalld", "nftables"], pillar) == ("ufw", "crmsh")


# --- the host's init system ------------------------------------------------------------------------


@pytest.fixture
def host(cmha, beside, tmp_path, monkeypatch):
    """The module on a host with this init system and these files."""

    def made(minion, init, files, pillar=SITE, **options):
        for file in files:
            (tmp_path / file).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / file).touch(0o755)
        module = cmha(minion, pillar, **options)
        module.__grains__["init"] = init
        services = beside(module, "cmha_services")["cmha_services"]
        monkeypatch.setattr(services, "_INIT_SCRIPTS", f"{tmp_path}/init.d")
        monkeypatch.setattr(services, "_UNITS", [f"{tmp_path}/etc", f"{tmp_path}/usr"])
        return module

    return made


@pytest.fixture
def agent_stop(host, defaults, formula_yaml):
    """How cmha would stop the agent on a host with these files."""

    def found(init, *files, pillar=SITE):
        module = host("mgmt1", init, files, pillar)
        return module.mapping(defaults, formula_yaml("cmha/platforms.yaml"))["agent_stop"]

    return found


SCRIPT, UNIT = "init.d/cloudera-scm-agent", "usr/cloudera-scm-agent.service"


@pytest.mark.parametrize(
    ("init", "files", "stop"),
    [
        ("sysvinit", [SCRIPT], "hard_stop_confirmed"),
        ("upstart", [SCRIPT], "hard_stop_confirmed"),
        ("sysvinit", [UNIT], "hard_stop_confirmed"),
        ("systemd", [SCRIPT], "next_stop_hard"),
        ("systemd", [SCRIPT, UNIT], "next_stop_hard"),
        ("systemd", [], "next_stop_hard"),
        ("systemd", [UNIT], "stop_supervisord"),
        ("systemd", ["etc/cloudera-scm-agent.service"], "stop_supervisord"),
        ("systemd", ["usr/cloudera-scm-server.service"], "next_stop_hard"),
    ],
)
def test_the_host_decides_how_the_agent_stops(agent_stop, init, files, stop):
    assert agent_stop(init, *files) == stop


OF_6, OF_7 = "usr/supervisord.service", "usr/cloudera-scm-supervisord.service"
CLOUDERAS, ORDINARY = "/opt/cloudera/cm-agent/bin/cm supervisor", "/usr/bin/supervisord -n"


def test_units_count_before_a_hand_written_script(agent_stop):
    assert agent_stop("systemd", SCRIPT, UNIT, OF_7) == "stop_supervisord"


@pytest.mark.parametrize(
    "case",
    [
        ("mgmt1", "systemd", [OF_6], CLOUDERAS, ["supervisord"]),
        ("mgmt1", "systemd", [OF_6], ORDINARY, []),
        ("mgmt1", "systemd", [OF_6, OF_7], ORDINARY, ["cloudera-scm-supervisord"]),
        ("mgmt1", "systemd", [SCRIPT], "", []),
        ("mgmt1", "sysvinit", [OF_7], "", []),
        ("cms1", "systemd", [OF_6, OF_7], CLOUDERAS, []),
    ],
)
def test_the_units_of_clouderas_supervisor(host, defaults, formula_yaml, case):
    minion, init, files, command, units = case
    module = host(minion, init, files)
    module.__salt__["cmha_services.exec_start"] = {"supervisord": f"{{ argv[]={command} ; }}"}.get
    assert module.mapping(defaults, formula_yaml("cmha/platforms.yaml"))["supervisors"] == units


def test_the_resource_agent_knows_the_supervisor_by_the_same_path(pure, formula):
    line = f"CLOUDERAS_PATH='{pure('cloudera.supervisor').CLOUDERAS_PATH}'"
    assert line in (formula / "cmha/files/agent.jinja").read_text().splitlines()


def test_pillar_decides_before_the_host(agent_stop):
    pillar = with_("roles:agent:agent_stop", "hard_stop_confirmed")
    assert agent_stop("systemd", UNIT, pillar=pillar) == "hard_stop_confirmed"


# --- the server's agent --------------------------------------------------------------------------


@pytest.fixture
def agent(host):
    """By which agent the server is run on a host with these files, in a cluster with this CIB."""

    def found(init, *files, pillar=SITE, cib=EMPTY):
        primitives = host("cms1", init, files, pillar, cib=cib).formula_map.declared()["primitives"]
        return primitives["cloudera-scm-server"]["agent"]

    return found


SERVER_SCRIPT, SERVER_UNIT = "init.d/cloudera-scm-server", "usr/cloudera-scm-server.service"
LSB, SYSTEMD = "lsb:cloudera-scm-server", "systemd:cloudera-scm-server"
OCF = "ocf:cm:server"


def cib_with(agent):
    kind, _, name = agent.rpartition(":")
    kind, _, provider = kind.partition(":")
    provider = f'provider="{provider}"' if provider else ""
    primitive = f'<primitive id="cloudera-scm-server" class="{kind}" type="{name}" {provider}/>'
    return EMPTY.replace("<resources/>", f"<resources>{primitive}</resources>")


@pytest.mark.parametrize(
    ("init", "files", "chosen"),
    [
        ("systemd", [SERVER_SCRIPT], LSB),
        ("systemd", [SERVER_SCRIPT, SERVER_UNIT], OCF),
        ("systemd", [SERVER_UNIT], OCF),
        ("systemd", [], LSB),
        ("systemd", [UNIT], LSB),
        ("sysvinit", [SERVER_UNIT], LSB),
    ],
)
def test_the_host_decides_by_which_agent_the_server_runs(agent, init, files, chosen):
    assert agent(init, *files) == chosen


@pytest.mark.parametrize("there", [LSB, SYSTEMD, OCF, "service:cloudera-scm-server"])
@pytest.mark.parametrize("files", [[SERVER_SCRIPT], [SERVER_UNIT], []])
def test_a_cluster_keeps_the_agent_that_it_has(agent, files, there):
    assert agent("systemd", *files, cib=cib_with(there)) == there


def test_another_agent_in_the_cluster_is_no_choice(agent):
    assert agent("systemd", SERVER_UNIT, cib=cib_with("ocf:pacemaker:Dummy")) == OCF


@pytest.mark.parametrize("place", ["roles:server:", "pairs:cms:"])
@pytest.mark.parametrize("says", [LSB, {"agent": LSB}])
def test_pillar_decides_before_host_and_cluster(agent, place, says):
    pillar = with_(f"{place}pacemaker:primitives:cloudera-scm-server", says)
    assert agent("systemd", SERVER_UNIT, pillar=pillar, cib=cib_with(SYSTEMD)) == LSB


def test_what_else_pillar_says_of_the_server_leaves_the_agent_to_the_host(agent):
    pillar = with_(
        "roles:server:pacemaker:primitives:cloudera-scm-server", {"meta": {"priority": 5}}
    )
    assert agent("systemd", SERVER_UNIT, pillar=pillar) == OCF


@pytest.mark.parametrize(("there", "chosen"), [(None, OCF), (LSB, LSB)])
def test_a_script_that_hides_a_death_is_not_for_a_new_pair(host, tmp_path, there, chosen):
    module = host("cms1", "systemd", [SERVER_SCRIPT], cib=cib_with(there) if there else EMPTY)
    (tmp_path / SERVER_SCRIPT).write_text(". /lib/lsb/init-functions\n")
    assert module.formula_map.declared()["primitives"]["cloudera-scm-server"]["agent"] == chosen


@pytest.mark.parametrize("cib", [EMPTY, cib_with(OCF)])
def test_the_chosen_agent_is_declared_as_if_pillar_named_it_and_its_failures_expire(host, cib):
    own = {"cloudera-scm-server": {"operations": {"stop": {"timeout": "77s"}}}}
    pillar = with_("pairs:cms:pacemaker", {"primitives": own})
    chosen = host("cms1", "systemd", [SERVER_UNIT], pillar, cib=cib).formula_map.declared()
    pillar["pairs"]["cms"]["resource"] = OCF
    primitives = pillar["pairs"]["cms"]["pacemaker"]["primitives"]
    primitives["cloudera-scm-server"]["meta"] = {"failure-timeout": "10min"}
    assert chosen == host("cms1", "systemd", [], pillar, cib=cib).formula_map.declared()


def test_another_resource_has_the_agent_that_pillar_gives_it(host):
    pillar = with_("pairs:cms:resource", "cm")
    pillar["pairs"]["cms"]["pacemaker"] = {"primitives": {"cm": {"agent": LSB}}}
    module = host("cms1", "systemd", [SERVER_UNIT], pillar)
    primitives = module.formula_map.declared()["primitives"]
    assert primitives["cm"]["agent"] == LSB
    # and not the default's, which would be a second server
    assert list(primitives) == ["cm", "cmha-manual-fencing"]


WITH_DEVICE = {
    "corosync": {
        "quorum": {"device": {"model": "net", "net": {"host": "192.0.2.2", "algorithm": "ffsplit"}}}
    }
}


@pytest.fixture
def mapping_of(defaults, formula_yaml):
    return lambda module: module.mapping(defaults, formula_yaml("cmha/platforms.yaml"))


@pytest.mark.parametrize(
    ("init", "changes", "daemons"),
    [
        ("systemd", {}, ("corosync pacemaker", "corosync-qdevice.service", "")),
        (
            "systemd",
            {**WITH_DEVICE, "start_on_boot": "always"},
            (
                "corosync corosync-qdevice.service pacemaker",
                "",
                "corosync corosync-qdevice.service pacemaker",
            ),
        ),
        (
            "sysvinit",
            {**WITH_DEVICE, "start_on_boot": "after_clean_shutdown"},
            ("corosync corosync-qdevice pacemaker", "", "cmha-boot"),
        ),
    ],
)
def test_the_daemons_of_the_cluster(host, mapping_of, init, changes, daemons):
    mapping = mapping_of(host("cms1", init, [], {**SITE, **changes}))
    keys = ("daemons", "idle_daemons", "at_boot")
    assert [mapping[key] for key in keys] == [each.split() for each in daemons]


def test_an_action_with_one_pair_needs_no_other_to_be_right(cmha, mapping_of):
    pillar = with_("pairs:mgmt:role", "sever")
    assert "cmha:pairs:mgmt:role" in mapping_of(cmha("cms1", pillar))["error"]
    assert "cmha:pairs:mgmt:role" in mapping_of(cmha("cms1", pillar, only={"sites": []}))["error"]
    assert mapping_of(cmha("cms1", pillar, only={"pair": "cms"}))["cluster_name"] == "cmf"
    assert "role" in mapping_of(cmha("mgmt1", pillar, only={"pair": "mgmt"}))["error"]


def test_what_would_be_installed_decides_before_the_platform(cmha, mapping_of):
    """A newer repository than the distribution's, a version that pillar wants, or a host like another one."""
    pillar = {**SITE, "versions": {"corosync": "1.4.7-1"}}
    module = cmha("cms1", pillar)
    module.__salt__["cmha_corosync.major"] = lambda default, known: (
        int(known[0]) if known else default
    )
    module.__salt__["cmha_daemons.to_come"] = lambda name, wanted: wanted and wanted.split("-")[0]
    assert mapping_of(module)["major"] == 1
    module.__salt__["cmha_corosync.version"] = lambda: "3.1.7"
    assert mapping_of(module)["major"] != 1


def test_a_run_of_states_makes_one_mapping(cmha, load_file):
    module = cmha("cms1", SITE)
    asked = []
    module.__salt__["cmha_corosync.version"] = lambda: asked.append(1)
    bounded = load_file("host/system/cmha_bounded.py", context=module.__context__)
    module.__salt__["cmha_bounded.once_a_run"] = bounded.once_a_run
    for runs, file_client in enumerate((None, None, "one", "one", "another", "another"), 1):
        module.__context__["fileclient"] = file_client
        assert module.mapped()["cluster_name"] == "cmf"
        assert len(asked) == {1: 1, 2: 2, 3: 3, 4: 3, 5: 4, 6: 4}[runs]
    module.mapping({}, {}, pillar={"x": 1})
    assert module.mapped()["cluster_name"] == "cmf"
    assert len(asked) == 4


@pytest.mark.parametrize(
    "value",
    [
        "007",
        7,
        True,
        None,
        "yes",
        "a\nb",
        "\x85\u2028",
        "x" * 3000,
        "{{ x }}: #",
        {"b": ["1e3"], "a": {}},
    ],
)
def test_data_stay_what_they_are_on_one_line(cmha, value):
    text = cmha("cms1", SITE).data({"key": value})
    assert len(text.splitlines()) == 1
    assert yaml.safe_load(f"- {text}") == [{"key": value}]


def test_data_keep_their_order_unless_they_are_to_be_sorted(cmha):
    module = cmha("cms1", SITE)
    assert list(yaml.safe_load(module.data({"b": 1, "a": 2}))) == ["b", "a"]
    assert list(yaml.safe_load(module.data({"b": 1, "a": 2}, True))) == ["a", "b"]


def test_another_formulas_crm(cmha):
    minion = cmha("cms1", SITE)
    del minion.__salt__["crm.export"]
    found = minion.mapping({}, {})
    assert list(found) == ["error", "mistakes"]
    assert found["error"].startswith(
        "cms1: the module crm on this host isn't cmha's; to install cmha's module, run salt 'cms1' "
    )


@pytest.mark.parametrize("test", [True, False])
def test_a_test_run_has_the_line_as_its_name(cmha, test):
    """Salt puts a comment of its own in its place."""
    minion = cmha("cms1", None)
    minion.__opts__["test"] = test
    assert ('{"name": "no site"}' in minion.refused("no site")) is test


@pytest.mark.parametrize("root", ["/var/tmp/.root_1_salt/running_data", "/"])
def test_salt_ssh_gives_no_pillar(cmha, root):
    """And not the formula's own tables either."""
    minion = cmha("cms1", None)
    minion.__salt__["cp.cache_files"] = lambda paths, saltenv: [""] * len(paths)
    minion.__pillar__.clear()
    minion.__opts__["root_dir"] = root
    found = minion.mapped()
    assert ("with salt-ssh, only" in found["error"]) is ("by_ssh" in found) is (root != "/")


# --- the tables ------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("kept", "is_fetched"),
    [
        ({"defaults": "a: 1", "platforms": "b: 1"}, False),
        ({"defaults": "a: 1", "platforms": "b: 2"}, True),
        ({"defaults": "a: 2", "platforms": "b: 1"}, True),
        ({"defaults": "a: 1"}, True),
    ],
)
def test_tables_that_are_the_masters_are_not_fetched_again(cmha, tmp_path, kept, is_fetched):
    def written(directory, tables):
        (directory / "cmha").mkdir(parents=True)
        for name, text in tables.items():
            (directory / f"cmha/{name}.yaml").write_text(text)
        return [str(directory / f"cmha/{name}.yaml") for name in tables]

    of_master, fetched = written(tmp_path, {"defaults": "a: 1", "platforms": "b: 1"}), []
    written(tmp_path / "files/prod", kept)
    minion = cmha("cms1", SITE)
    minion.__opts__["cachedir"] = str(tmp_path)
    minion.__salt__["cp.cache_files"] = lambda names, saltenv: fetched.append(saltenv) or of_master
    assert minion.tables("prod", cmha_code.of_tables("prod", of_master)) == [{"a": 1}, {"b": 1}]
    assert fetched == ["prod"] * is_fetched
    minion.tables("prod", cmha_code.of_tables("base", of_master))
    assert len(fetched) == is_fetched + 1


def test_salt_ssh_is_told_what_works_though_it_brings_no_library(load_file):
    opts = {"root_dir": "/var/tmp/salt/running_data"}
    door = load_file("_modules/cmha.py", opts=opts, pillar={}, grains={"id": "cms1"})
    door.__builtins__["__import__"] = lambda *_: pytest.fail("there is no library to import")
    with pytest.raises(CommandExecutionError, match="only the whole state cmha can be applied"):
        door.tables()

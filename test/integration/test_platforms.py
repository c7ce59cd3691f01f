"""
Every state file, rendered by a real Salt for every platform from the grains that its hosts report, against
golden files. data/golden/debian-12.yaml says what cmha does there, the others say in what a platform differs
from that. When a change of them is meant, ``WRITE_GOLDEN`` writes them anew; read the difference before you
commit it.
"""

import copy
import glob
import os
import re
from fnmatch import fnmatch
from functools import cache
from pathlib import Path

import pytest
import recipes
import salt.loader
import yaml
from pillars import IPMI, SITE, with_
from salt.exceptions import CommandExecutionError
from salt.grains import core

FORMULA = Path(__file__).resolve().parents[2]
PLATFORMS = sorted(path.stem for path in (FORMULA / "test/data/platforms").glob("*.yaml"))
# All but the orchestration, which the master renders, whatever its platform
STEPS = sorted(path.stem for path in (FORMULA / "cmha").glob("*.sls") if path.stem != "init")
EVERY_SLS = ["cmha", *(f"cmha.{step}" for step in STEPS)]
HOSTS = ("cms1", "mgmt1")  # one of each role

WRITE_GOLDEN = "CMHA_GOLDEN=write python -m pytest test/integration/test_platforms.py"
Loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
BASE = "debian-12"  # whose golden file is whole
GONE = "isn't there"  # what a platform has not, and the base has
TABLE = yaml.load((FORMULA / "cmha/platforms.yaml").read_text(), Loader)


def reports(platform):
    """What the hosts of a platform, and of its rebuilds, report: the grains of each."""
    hosts = yaml.load((FORMULA / f"test/data/platforms/{platform}.yaml").read_text(), Loader)
    return [host["grains"] for host in hosts]


def place(grains):
    """The section and the release of the table that a host is of; of a rolling distribution, the first."""
    section = grains["os"] if grains["os"] in TABLE else grains["os_family"]
    return section, max(
        each for each in TABLE[section]["releases"] if each <= grains["osmajorrelease"]
    )


RELEASES = {platform: place(reports(platform)[0]) for platform in PLATFORMS}


def _whose(key, value):
    """The platforms for whose release the table says that."""
    return [
        platform
        for platform, (section, release) in RELEASES.items()
        if TABLE[section]["releases"][release].get(key) == value
    ]


WITHOUT_CRMSH = _whose("crmsh_from", "pillar")
WITH_COROSYNC_1 = _whose("corosync_major", 1)
WITH_REPOSITORY = with_(
    "crmsh:repository", {"name": "crmsh", "baseurl": "https://mirror.example.com/crmsh"}
)


@pytest.fixture
def minion(minion_opts, file_root, tmp_path, no_programs):
    """The execution modules of a host with these grains, and with none of this machine's programs."""

    def modules(grains, host="cms1", **settings):
        opts = copy.deepcopy(minion_opts)
        opts.update(settings)
        opts.update(
            id=host,
            grains={"id": host, "kernel": "Linux", **grains},
            file_roots={"base": [str(file_root)]},
            pillar_roots={"base": [str(tmp_path)]},
            # any that finds no program; without one, Salt reads all of its modules each time
            providers={"pkg": "aptpkg"},
        )
        return salt.loader.minion_mods(opts, utils=salt.loader.utils(opts))

    return modules


def show(modules, pillar, sls=EVERY_SLS):
    """By state file, by state: its functions with their arguments."""
    shown = modules["state.show_sls"](sls, pillar={"cmha": pillar})
    assert isinstance(shown, dict), shown
    files = {}
    for name, state in shown.items():
        functions = (_function(*item) for item in state.items() if not item[0].startswith("__"))
        files.setdefault(state["__sls__"], {})[name] = dict(functions)
    return files


def _function(module, parts):
    (function,) = (part for part in parts if isinstance(part, str))
    arguments = {}
    for part in parts:
        if isinstance(part, dict):
            arguments.update(part)
    arguments.pop("order")
    if arguments.get("name") == "/usr/lib/cmha/heal":  # the values have this minion's paths
        arguments["context"] = sorted(arguments["context"])
    return f"{module}.{function}", arguments


class Dumper(getattr(yaml, "CSafeDumper", yaml.SafeDumper)):
    """Prints Salt's ordered mappings as mappings, and a text of many lines as such."""

    def ignore_aliases(self, data):
        return True


def _text(dumper, text):
    style = "|" if "\n" in text else None
    return dumper.represent_scalar("tag:yaml.org,2002:str", text, style=style)


Dumper.add_representer(str, _text)
Dumper.add_multi_representer(dict, Dumper.represent_dict)


def as_text(hosts):
    return yaml.dump(hosts, Dumper=Dumper, default_flow_style=None, width=100)


def differences(base, other):
    """What makes one tree of mappings the other."""
    if not isinstance(base, dict) or not isinstance(other, dict):
        return other
    found = {key: GONE for key in base if key not in other}
    for key, value in other.items():
        if key not in base:
            found[key] = value
        elif as_text(base[key]) != as_text(value):  # to Python, 1 is True
            found[key] = differences(base[key], value)
    return found


def applied(base, found):
    """The tree of mappings that ``differences`` was asked about."""
    if not isinstance(base, dict) or not isinstance(found, dict):
        return found
    kept = {key: value for key, value in base.items() if found.get(key) != GONE}
    return kept | {
        key: applied(kept.get(key), value) for key, value in found.items() if value != GONE
    }


@pytest.mark.parametrize("platform", [BASE, *(each for each in PLATFORMS if each != BASE)])
def test_what_cmha_does_there(minion, platform):
    grains = reports(platform)[0]
    pillar = WITH_REPOSITORY if platform in WITHOUT_CRMSH else SITE
    hosts = {host: show(minion(grains, host), pillar) for host in HOSTS}
    golden = FORMULA / f"test/data/golden/{platform}.yaml"
    if os.environ.get("CMHA_GOLDEN") == "write":
        base = {} if platform == BASE else said_of(BASE)
        golden.write_text(as_text(differences(base, hosts)))
    assert as_text(hosts) == as_text(said_of(platform)), (
        f"when that is meant: {WRITE_GOLDEN} -k {platform}"
    )


@pytest.mark.parametrize(
    ("platform", "needed"),
    [
        ("sles-15", {"fence-agents", "cluster-glue"}),
        ("sles-16", {"fence-agents-ipmilan"}),
        ("tumbleweed", {"fence-agents-ipmilan"}),
    ],
)
def test_suses_packages_of_fence_agents(minion, platform, needed):
    devices = {
        "one": {"agent": "stonith:fence_ipmilan", "params": {"pcmk_host_list": "cms1"}},
        "two": {"agent": "stonith:external/ipmi", "params": {"pcmk_host_list": "cms2"}},
    }
    pacemaker = {"primitives": devices, "properties": {"stonith-enabled": True}}
    found = packages_of(minion, platform, with_("pairs:cms:pacemaker", pacemaker))
    assert found - packages_of(minion, platform, SITE) == {*needed, "ipmitool"}


@pytest.mark.parametrize(
    ("platform", "is_there", "needed"),
    [
        ("rhel-9", False, {"libknet1-crypto-openssl-plugin"}),
        ("rhel-9", True, set()),
        ("sles-16", False, {"libknet1-crypto-openssl-plugin"}),
        ("debian-13", False, set()),
    ],
)
def test_knets_plugin_is_installed_with_the_cluster(
    minion, monkeypatch, platform, is_there, needed
):
    def files(pattern, **options):
        if "kronosnet" not in str(pattern):
            return real(pattern, **options)
        return [pattern] if is_there and pattern.endswith("/crypto_openssl.so") else []

    real = glob.glob
    monkeypatch.setattr(glob, "glob", files)
    corosync = {"totem": {"transport": "knet", "secauth": "on", "crypto_model": "openssl"}}
    found = packages_of(minion, platform, {**WITH_REPOSITORY, "corosync": corosync})
    assert found - packages_of(minion, platform, WITH_REPOSITORY) == needed


def packages_of(minion, platform, pillar):
    files = show(minion(reports(platform)[0]), pillar, ["cmha.packages"])
    return set(files["cmha.packages"]["cmha packages"]["cmha_daemons.installed"]["pkgs"])


@cache
def said_of(platform):
    """What the golden files say that cmha does there."""
    golden = FORMULA / f"test/data/golden/{platform}.yaml"
    if not golden.exists():
        pytest.fail(f"{platform} has no golden file; {WRITE_GOLDEN} -k {platform} writes it")
    found = yaml.load(golden.read_text(), Loader)
    return found if platform == BASE else applied(said_of(BASE), found)


TRIMMED = {"trim_blocks": True, "lstrip_blocks": True}
SETTINGS = [
    {"jinja_env": TRIMMED, "jinja_sls_env": TRIMMED},
    {"jinja_env": {"trim_blocks": True}, "jinja_sls_env": {"trim_blocks": True}},
    {"jinja_env": {"lstrip_blocks": True}, "jinja_sls_env": {"lstrip_blocks": True}},
    {"jinja_trim_blocks": True, "jinja_lstrip_blocks": True},
    {"jinja_sls_env": {"line_statement_prefix": "%", "line_comment_prefix": "##"}},
    {"renderer": "jinja|json"},
    {"renderer": "py"},
    {"failhard": True, "state_aggregate": True},
]


@pytest.mark.parametrize("settings", SETTINGS, ids=str)
@pytest.mark.parametrize("platform", ["debian-12", "rhel-6"])
def test_no_setting_of_a_minion_changes_that(minion, platform, settings):
    grains = reports(platform)[0]
    hosts = {host: show(minion(grains, host, **settings), SITE) for host in HOSTS}
    assert as_text(hosts) == as_text(said_of(platform))


@pytest.mark.parametrize("settings", [{}, SETTINGS[0]], ids=str)
def test_a_third_host_brings_sbd_before_corosync_starts(minion, settings):
    files = show(minion(reports(BASE)[0], **settings), with_("qnetd", "third"), ["cmha.start"])
    sbd = files["cmha.sbd"]
    written = sbd["cmha SBD's settings"]["cmha_sbd.configured"]
    assert (written["waits"], written["settings"]["SBD_OPTS"]) == (False, '"-n cms1"')
    assert "cmha_daemons.at_boot" in sbd["cmha start after a reset"]
    assert "cmha_daemons.at_boot" in sbd["cmha SBD starts with Corosync"]
    (corosync,) = files["cmha.start"]["cmha corosync runs"].values()
    assert {"sls": "cmha.sbd"} in corosync["require"]


@pytest.mark.parametrize(
    ("sls", "settings", "has_it"),
    [
        ("cmha.host", {"qnetd": "third"}, True),
        ("cmha.host", {"qnetd": "third", "fencing": IPMI}, True),
        ("cmha.host", {}, False),
        ("cmha.clean", {"qnetd": "third"}, False),
    ],
)
def test_cmha_vote_comes_and_goes_with_the_quorum_device(
    minion, monkeypatch, sls, settings, has_it
):
    modules, is_file = minion(reports(BASE)[0]), os.path.isfile
    monkeypatch.setattr(
        os.path, "isfile", lambda path: path == "/usr/lib/cmha/vote" or is_file(path)
    )
    pillar = {**SITE, "pairs": {"cms": {**SITE["pairs"]["cms"], **settings}}}
    files = show(modules, pillar, [sls])
    assert ("cmha.vote" in files, "cmha.no_vote" in files) == (has_it, not has_it)


AGENT_STOPS = ("hard_stop_confirmed", "next_stop_hard", "stop_supervisord")


@pytest.mark.parametrize("agent_stop", AGENT_STOPS)
@pytest.mark.parametrize("settings", SETTINGS[:4], ids=str)
def test_no_setting_of_a_minion_changes_the_agent(minion, settings, agent_stop):
    """Nor the script that starts the cluster at boot."""
    grains = reports("debian-12")[0]
    known = {"agent_stop": agent_stop, "agent_processes": "x", "service": "y", "daemons": ["z"]}
    for file in ("agent.jinja", "boot/cmha-boot.init"):
        one, other = (
            minion(grains, **each)["slsutil.renderer"](
                f"salt://cmha/files/{file}", default_renderer="jinja", **known
            )
            for each in ({}, settings)
        )
        assert one.rstrip("\n") == other.rstrip("\n")


@pytest.mark.parametrize("platform", PLATFORMS)
def test_corosync_conf_is_of_the_platforms_major(platform):
    for files in said_of(platform).values():
        text = files["cmha.corosync"]["cmha corosync.conf"]["file.managed"]["contents"]
        assert ("compatibility: whitetank" in text) == (platform in WITH_COROSYNC_1)
        assert ("nodelist {" in text) == (platform not in WITH_COROSYNC_1)


@pytest.mark.parametrize("platform", PLATFORMS)
def test_a_rebuild_gets_what_the_original_gets(minion, formula_yaml, platform):
    tables = [formula_yaml(f"cmha/{table}.yaml") for table in ("defaults", "platforms")]
    original, *rebuilds = (
        minion(grains)["cmha.mapping"](*tables, pillar=WITH_REPOSITORY)
        for grains in reports(platform)
    )
    for rebuild in rebuilds:
        assert rebuild == {**original, "platform": rebuild["platform"]}


def test_no_state_file_asks_what_the_table_knows():
    # Salt's Python is no fact of a platform
    of_python = re.compile(r"'grains', \{\}\)\.get\('pythonversion'|grains\.get pythonexecutable")
    for path in FORMULA.glob("cmha/**/*"):
        if path.is_file() and path.name != "platforms.yaml":
            assert "grains" not in of_python.sub("", path.read_text())


@pytest.mark.parametrize("platform", PLATFORMS)
def test_salt_reports_so(formula_yaml, platform):
    # By Salt's private functions, in both of its versions: what a distribution calls itself, and its
    # version, make the other grains
    for host in formula_yaml(f"test/data/platforms/{platform}.yaml"):
        grains = host["grains"]
        name = core._derive_os_grain(grains["osfullname"])
        if "os_release" in host:
            read = core._legacy_linux_distribution_data({}, host["os_release"], True)
            assert {key: read[key] for key in ("osfullname", "osrelease")} == {
                key: grains[key] for key in ("osfullname", "osrelease")
            }
            name = read["os"]
        found = core._osrelease_data(name, grains["osfullname"], grains["osrelease"])
        assert grains["os"] == name
        assert grains["os_family"] == core._OS_FAMILY_MAP.get(name, name)
        assert grains["osmajorrelease"] == found["osmajorrelease"]
        assert grains["osfinger"] == found["osfinger"]


def test_every_platform_of_the_table_is_reached():
    known = {
        (section, release)
        for section, settings in TABLE.items()
        for release in settings.get("releases", {})
    }
    reached = set()
    for platform in PLATFORMS:
        for grains in reports(platform):
            reached.add(place(grains))
            assert grains["init"] in TABLE["service_managers"]
    assert reached == known, (
        "write test/data/platforms/RELEASE.yaml, with the grains of such a host; then its golden file: "
        f"{WRITE_GOLDEN} -k RELEASE"
    )


def test_no_rhel_since_8_has_crmsh():
    assert WITHOUT_CRMSH == ["rhel-10", "rhel-8", "rhel-9"]


@pytest.mark.parametrize("platform", PLATFORMS)
def test_the_readmes_pillar_is_enough(minion, platform):
    pillar = recipes.readme()["cmha"]
    if platform in ("rhel-6", "sles-11"):  # Corosync 1.x has no quorum device
        del pillar["qnetd"]
    for host in HOSTS:
        files = show(minion(reports(platform)[0], f"{host}.example.com"), pillar)
        assert "test.fail_without_changes" not in as_text(files)
        packages = files["cmha.packages"]["cmha packages"]["cmha_daemons.installed"]
        has_crmsh = platform not in WITHOUT_CRMSH
        assert ("crmsh" in packages["pkgs"], "command" in packages) == (has_crmsh, has_crmsh)


@pytest.mark.parametrize(
    ("platform", "said", "programs", "offered", "outcome"),
    [
        ("rhel-9", {}, ["yum"], None, "missed"),
        ("rhel-9", {"install": True}, ["yum"], None, "missed"),
        ("rhel-9", {}, ["yum", "crm"], None, "left alone"),
        ("rhel-9", {"install": False}, ["yum"], None, "left alone"),
        ("rhel-9", WITH_REPOSITORY["crmsh"], ["yum"], None, "installed"),
        ("rhel-7", {}, ["yum"], None, "missed"),
        ("rhel-7", {}, ["yum"], "3.0.0", "installed"),
        ("rhel-7", {}, ["yum", "crm"], None, "installed"),
        ("debian-12", {}, [], None, "installed"),
    ],
)
def test_crmsh_is_installed_where_something_has_it(  # noqa: PLR0917
    minion, replaced, tmp_path, platform, said, programs, offered, outcome
):
    modules = minion(reports(platform)[0])
    for name in programs:
        (tmp_path / name).touch(0o755)
    tables = modules["cmha.tables"]()
    replaced("cmha_daemons.to_come", lambda name, *_: offered if name == "crmsh" else None)
    found = modules["cmha.mapping"](*tables, pillar={**SITE, "crmsh": said})
    assert ("crmsh" in found["packages"]) == found["crmsh"]["install"] == (outcome == "installed")
    assert found["crmsh"].get("missing", False) == (outcome == "missed")


@pytest.mark.parametrize("platform", ["rhel-9", "debian-12"])
def test_nobody_has_to_have_crmsh(minion, platform):
    pillar = with_("crmsh:install", False)
    states = show(minion(reports(platform)[0]), pillar, "cmha.packages")["cmha.packages"]
    assert list(states) == ["cmha packages"]
    packages = states["cmha packages"]["cmha_daemons.installed"]
    assert "crmsh" not in packages["pkgs"]
    assert "command" not in packages


@pytest.mark.parametrize(("login", "is_hidden"), [("-u cm:hunter2", True), ("--fail", False)])
def test_no_diff_shows_a_login_in_the_new_corosync_conf(minion, login, is_hidden):
    heuristics = {"mode": "on", "exec_page": f"/usr/bin/curl {login} https://cms/"}
    device = {"model": "net", "net": {"host": "q", "algorithm": "lms"}, "heuristics": heuristics}
    files = show(minion(reports(BASE)[0]), with_("corosync:quorum:device", device), "cmha.corosync")
    state = files["cmha.corosync"]["cmha corosync.conf"]["file.managed"]
    assert state.get("show_changes", True) != is_hidden


def test_the_runners_module_knows_the_same_platforms(minion, tmp_path):
    (tmp_path / "top.sls").write_text("{base: {'*': [cmha]}}")
    (tmp_path / "cmha.sls").write_text(yaml.safe_dump({"cmha": SITE}))
    assert minion(reports("debian-12")[0])["cmha_host.ask"]("cmha_host.pending")["running"] is False
    with pytest.raises(CommandExecutionError, match="the platform of cms1 isn't supported"):
        minion({**reports("rhel-6")[0], "osmajorrelease": 5})["cmha_host.ask"]("cmha_host.pending")


@pytest.mark.parametrize(
    ("platform", "started_by"),
    [
        ("debian-12", "/etc/systemd/system/cmha-boot.service"),
        ("rhel-7", "/etc/systemd/system/cmha-boot.service"),
        ("rhel-6", "/etc/init.d/cmha-boot"),
        ("sles-11", "/etc/init.d/cmha-boot"),
    ],
)
def test_start_on_boot(minion, platform, started_by):
    modules, steps = minion(reports(platform)[0]), ["cmha.autostart", "cmha.boot"]
    after_clean, always = (
        show(modules, with_("start_on_boot", setting), steps)
        for setting in ("after_clean_shutdown", "always")
    )
    files = {
        state["file.managed"]["name"]: state["file.managed"]
        for state in after_clean["cmha.boot"].values()
        if "file.managed" in state
    }
    assert started_by in files
    for file in (each for each in files.values() if "source" in each):
        assert modules["cp.get_file_str"](file["source"]).count("# Written by Salt (cmha)") == 1
    assert (
        after_clean["cmha.boot"]["cmha start after a clean shutdown"]["cmha_daemons.at_boot"][
            "name"
        ]
        == "cmha-boot"
    )
    lock = files.pop("/var/lock/subsys/cmha-boot", None)
    assert (lock is not None) == started_by.startswith("/etc/init.d")
    assert "cmha no start after a clean shutdown" in always["cmha.no_boot"]
    for daemon in ("corosync", "pacemaker"):
        assert f"cmha {daemon} not at boot" in after_clean["cmha.autostart"]
        assert f"cmha {daemon} at boot" in always["cmha.autostart"]


OF_SBD = {
    "with-a-disk": {"SBD_DEVICE": "/dev/disk/by-id/scsi-3600a0b80", "SBD_WATCHDOG_TIMEOUT": 15},
    "without-a-disk": {},
}


@pytest.mark.parametrize("case", OF_SBD)
def test_how_sbd_is_set_up(minion, case):
    """By what a distribution calls its file of settings and its packages; elsewhere one line says why not."""
    found = {}
    for platform in PLATFORMS:
        pillar = with_("pairs:cms:fencing", {"sbd": OF_SBD[case]})
        pillar["crmsh"] = {"install": False}
        files = show(minion(reports(platform)[0]), pillar, ["cmha.sbd"])
        packages = (
            files.get("cmha.packages", {})
            .get("cmha packages", {})
            .get("cmha_daemons.installed", {})
        )
        found[platform] = files["cmha.sbd"] | {"packages": packages.get("pkgs")}
    base = found[BASE]
    found = {
        BASE: base,
        **{each: differences(base, found[each]) for each in PLATFORMS if each != BASE},
    }
    golden = FORMULA / f"test/data/golden/sbd-{case}.yaml"
    if os.environ.get("CMHA_GOLDEN") == "write":
        golden.write_text(as_text(found))
    assert as_text(found) == golden.read_text(), f"when that is meant: {WRITE_GOLDEN} -k sbd"


def test_clean_removes_the_wrappers_and_the_secrets_once_the_cluster_is_stopped(
    minion, monkeypatch
):
    """Also a wrapper whose device has left pillar."""
    modules, find = minion(reports("debian-12")[0]), glob.glob
    wrapper = "/usr/sbin/fence_cmha-fence_aws"
    monkeypatch.setattr(
        glob,
        "glob",
        lambda pattern, **more: [wrapper] if fnmatch(wrapper, pattern) else find(pattern, **more),
    )
    states = show(modules, SITE, ["cmha.clean"])["cmha.clean"].values()
    removed = {it["name"]: it for each in states if (it := each.get("file.absent"))}
    for path in (wrapper, "/etc/cmha/fencing"):
        assert removed[path]["require"] == [{"cmha_corosync": "cmha cluster is stopped before"}]


def test_the_requisites_of_clean_name_states_that_a_guarded_host_has(minion, monkeypatch):
    modules, is_there = minion(reports("debian-12")[0]), os.path.lexists
    monkeypatch.setattr(os.path, "lexists", lambda path: "cmha" in str(path) or is_there(path))
    files = show(modules, SITE, ["cmha.clean"])
    states = {name: state for each in files.values() for name, state in each.items()}
    (first,) = states["cmha cluster is stopped before"].values()
    named = [each for item in first["require_in"] for each in item.items() if each[0] != "sls"]
    assert "cmha no start guard" in [name for _, name in named]
    there = {(function.partition(".")[0], name) for name in states for function in states[name]}
    assert set(named) - there == set()

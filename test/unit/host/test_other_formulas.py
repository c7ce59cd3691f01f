"""What a site's own Salt does on a host, and what the master makes of it."""

import pytest

from _cmha.checks import preflight_salt, ring
from _cmha.corosync import log_rotation

SERVER = "cloudera-scm-server"
LOG = "/var/log/cluster/corosync.log"


@pytest.mark.parametrize(
    ("sls", "function", "name", "is_rival"),
    [
        ("site", "service.running", SERVER, True),
        ("site", "service.dead", f"{SERVER}.service", True),
        ("site", "service.enabled", "pacemaker", True),
        ("site", "cmd.run", f"systemctl enable --now {SERVER}", True),
        ("site", "cmd.run", f"/etc/init.d/{SERVER} restart", True),
        ("site", "cmd.run", f"systemctl start {SERVER}-db", False),
        ("site", "service.running", "cloudera-scm-agent", False),
        ("site", "service.disabled", SERVER, False),
        ("cmha.boot", "service.enabled", "pacemaker", False),
    ],
)
def test_a_state_that_controls_the_service(host, there, *, sls, function, name, is_rival):
    state, fun = function.split(".")
    there.says["state.show_low_sls"] = [
        {"__sls__": sls, "__id__": "x", "state": state, "fun": fun, "name": name}
    ]
    found = [each.advice for each in preflight_salt.find_rivals({"cms1": host.fitness()})]
    assert found == ["exclude the pair's hosts from that state"] * is_rival


@pytest.mark.parametrize(
    ("function", "arguments", "is_named"),
    [
        ("pkg.uptodate", {}, True),
        ("pkg.uptodate", {"pkgs": ["openssl"]}, False),
        ("pkg.uptodate", {"pkgs": ["openssl", "pacemaker"]}, True),
        ("pkg.latest", {"name": "corosync"}, True),
        ("pkg.latest", {"pkgs": ["vim", "cloudera-manager-daemons"]}, True),
        ("pkg.latest", {"name": "corosync", "pkgs": ["vim"]}, False),
        ("pkg.latest", {"name": "vim"}, False),
        ("pkg.installed", {"name": "pacemaker"}, False),
        ("pkg.installed", {"name": "pacemaker", "version": "latest"}, True),
        ("pkg.installed", {"pkgs": [{"pacemaker": "latest"}]}, True),
        ("pkg.installed", {"pkgs": [{"pacemaker": "2.1.5"}, {"vim": "latest"}]}, False),
        ("module.run", {"name": "pkg.upgrade"}, True),
        ("module.run", {"pkg.upgrade": [{"refresh": True}]}, True),
        ("module.run", {"name": "pkg.refresh_db"}, False),
        ("cmd.run", {"name": "apt-get update && apt-get -y dist-upgrade"}, True),
        ("cmd.run", {"name": "dnf -y update --security"}, True),
        ("cmd.run", {"name": "zypper --non-interactive patch; true"}, True),
        ("cmd.run", {"name": "apt-get update"}, False),
        ("cmd.run", {"name": "dnf -y update tzdata"}, False),
    ],
)
def test_a_state_that_upgrades_the_cluster(host, there, function, arguments, is_named):
    state, fun = function.split(".")
    chunk = {"__sls__": "base", "__id__": "x", "state": state, "fun": fun, "name": "x"}
    there.says["state.show_low_sls"] = [
        {**chunk, **arguments},
        {**chunk, **arguments, "__sls__": "cmha.packages"},
    ]
    found = [each.text for each in preflight_salt.find_upgrades({"cms1": host.fitness()})]
    line = (
        f"cms1: the state x of base ({function}) upgrades the cluster's or Cloudera's packages, "
        "so both hosts may stop the service at the same time"
    )
    assert found == [line] * is_named
    assert [each[0] for each in there.asked].count("state.show_low_sls") == 1


def test_a_setting_that_reboots_is_named_also_on_an_idle_host(host, there):
    there.says["automatic_reboots.find_settings"] = ["a setting reboots this host"]
    (found,) = preflight_salt.find_upgrades({"cms1": host.fitness(is_idle=True)})
    assert (found.code, found.severity) == ("uncoordinated-upgrade", "warning")
    assert "a setting reboots this host" in found.text


def test_a_highstate_that_does_not_render_refuses_nothing(host, there):
    failed = ["Rendering SLS 'base:site' failed"]
    there.says.update({"state.show_low_sls": failed, "state.show_lowstate": failed})
    assert host.fitness()["rivals"] == []


RIVAL = {"__sls__": "site", "__id__": "x", "state": "service", "fun": "running", "name": SERVER}


def test_the_other_files_of_each_environment_are_rendered_without_cmhas(host, there):
    rendered = []

    def render(files, saltenv, queue):
        rendered.append((saltenv, files))
        return [RIVAL] if saltenv == "prod" else []

    top = {"base": ["cmha", "ntp", "cmhadoop"], "ha": ["cmha.host"], "prod": ["site"]}
    there.says.update({"state.show_top": top, "state.show_low_sls": render})
    assert len(host.fitness()["rivals"]) == 1
    assert rendered == [("base", ["ntp", "cmhadoop"]), ("prod", ["site"])]


def test_a_file_that_needs_cmhas_states_is_rendered_with_them(host, there):
    alone = ["Referenced state does not exist for requisite [require: (sls: cmha)]"]
    there.says.update({"state.show_low_sls": alone, "state.show_lowstate": [RIVAL]})
    assert len(host.fitness()["rivals"]) == 1


@pytest.mark.parametrize("dunder", ["__opts__", "__grains__", "__pillar__"])
@pytest.mark.parametrize(
    ("test", "severities"), [(None, ["error"]), (True, ["warning"]), (False, [])]
)
def test_a_host_that_only_tests(host, dunder, test, severities):
    getattr(host, dunder)["test"] = True
    found = list(preflight_salt.find_test_mode({"cms1": host.fitness()}, test))
    assert [
        each.severity for each in found if "runs states in test mode only, because" in each.text
    ] == severities


@pytest.mark.parametrize(
    ("beacons", "is_stopped"),
    [
        ({}, True),
        ({"cmha_alerts": [], "cmha_watch": [], "enabled": False}, True),
        ({"cmha_alerts": [{"enabled": False}], "cmha_watch": []}, True),
        ({"cmha_alerts": [], "cmha_watch": [], "load": [{"enabled": False}]}, False),
        (None, False),
    ],
)
def test_beacons_that_do_not_run(host, there, beacons, is_stopped):
    there.says["beacons.list"] = beacons
    assert ("beacon-stopped" in [each["code"] for each in host.health()["drift"]]) is is_stopped


@pytest.mark.parametrize(
    ("hears", "stalled", "named"),
    [((False, False), 2, 2), ((None, None), 0, 2), ((True, False), 0, 0), ((False,), 0, 0)],
    ids=["stalled", "split", "one is busy", "one has died"],
)
def test_a_ring_stalls_only_for_both_hosts(hears, stalled, named):
    facts = {
        f"h{n}": {"ring": {"hears": each, "missing_rules": ["x"]}} for n, each in enumerate(hears)
    }
    assert (len(ring.find_stall(facts)), len(list(ring.find_missing_rules(facts)))) == (
        stalled,
        named,
    )


@pytest.mark.parametrize(
    ("file", "text", "is_needed"),
    [
        ("corosync", "/var/log/corosync/corosync.log {\n daily\n}", True),
        ("corosync", f"{LOG} {{\n daily\n}}", False),
        ("site", '/var/log/a\n"/var/log/cluster/*.log"\n{\n}', False),
        ("site", f"# {LOG}\n/var/log/*.log {{\n}}", True),
        ("corosync.rpmsave", f"{LOG} {{\n}}", True),
        ("cmha", f"{LOG} {{\n}}", True),
    ],
)
def test_a_log_gets_one_rule(tmp_path, file, text, is_needed):
    (tmp_path / file).write_text(text)
    assert (LOG in str(log_rotation.make_rule(tmp_path / "cmha", [LOG]))) is is_needed

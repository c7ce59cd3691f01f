"""Preflight on a host that has no Pacemaker yet: from its package manager to the finding."""

import pytest
from pillars import SITE, with_
from salt.exceptions import CommandExecutionError

from _cmha.checks import preflight
from _cmha.master import answers


@pytest.fixture
def find(host, there, site_model):
    """``listed`` and ``offered``: the version in the host's package lists, and in its repositories."""

    def found(listed="", offered="", *, installed="", states=(), pillar=SITE, **facts):
        def latest_version(name, refresh):
            answer = offered if refresh else listed
            if isinstance(answer, Exception):
                raise answer
            return answer

        there.says.update({"crm.version": None, "cmha_daemons.to_come": listed or None})
        chunks = [{"__id__": "own", "__sls__": "site", "fun": "managed", **each} for each in states]
        host.__salt__["state.show_low_sls"] = lambda *_, **__: chunks
        host.__salt__["pkg.version"] = lambda name: installed
        host.__salt__["pkg.latest_version"] = latest_version
        answer = {**host.fitness(), **facts}
        assert answers.problem("cmha_host.fitness", answer) is None
        pair = site_model(pillar)["pairs"][0]
        errors, warnings = preflight.judge(pair, {"cms1": answer}, answer["pillar"], 0, 0)
        return [each for each in errors + warnings if each.code == "pacemaker-unavailable"]

    return found


def severities(findings):
    return [each.severity for each in findings]


@pytest.mark.parametrize(
    ("platform", "repository"),
    [
        ("RedHat 7", "rhel-ha-for-rhel-7-server-rpms"),
        ("RedHat 9", "rhel-9-for-$(arch)-highavailability-rpms"),
        ("Rocky 8", "ha"),
        ("Rocky 9", "highavailability"),
        ("AlmaLinux 10", "highavailability"),
        ("CentOS Stream 9", "highavailability"),
        ("OEL 8", "ol8_addons"),
        ("SUSE 15", "sle-ha"),
        ("CentOS 7", "distribution's"),
        ("Debian None", "distribution's"),
    ],
)
def test_a_host_without_the_repository_is_refused_and_told_its_name(find, platform, repository):
    (finding,) = find(platform=platform)
    assert (finding.severity, finding.host) == ("error", "cms1")
    assert "has the package pacemaker" in finding.text
    assert repository in finding.advice.split()


def test_a_version_in_pillar_hides_no_missing_repository(find):
    assert severities(find(to_come={"pacemaker": "2.1.5"})) == ["error"]


def test_stale_package_lists_are_no_fault(find):
    assert find(offered="2.1.5-1") == []


def test_lists_that_have_pacemaker_are_not_fetched_anew(find):
    assert find(listed="2.1.5-1", offered=AssertionError("the lists were fetched")) == []


def test_a_pacemaker_that_is_installed_without_its_tools_is_no_fault(find):
    assert find(installed="2.1.5-1") == []


def test_a_package_manager_that_fails_is_a_warning(find):
    assert severities(find(offered=CommandExecutionError("locked"))) == ["warning"]


def test_the_repository_for_crmsh_may_have_pacemaker(find, there):
    there.pillar["crmsh"] = {"repository": {"name": "deb https://repo.example.com/ha ./"}}
    assert severities(find()) == ["warning"]


@pytest.mark.parametrize(
    ("state", "name", "severity"),
    [
        ("pkgrepo", "ha", "warning"),
        ("file", "/etc/yum.repos.d/ha.repo", "warning"),
        ("cmd", "dnf config-manager --set-enabled ha", "warning"),
        ("file", "/etc/motd", "error"),
    ],
)
def test_a_state_may_add_the_repository(find, state, name, severity):
    assert severities(find(states=[{"state": state, "name": name}])) == [severity]


def test_pillar_may_ignore_the_missing_repository(find):
    assert severities(find(pillar=with_("preflight:ignore", ["versions"]))) == ["warning"]


def test_apt_of_salt_3008_answers_with_a_mapping_for_an_unknown_package(find, load_file):
    unknown = {"pacemaker": ""}
    salt = {
        "pkg.latest_version": lambda name, refresh: unknown,
        "cmha_bounded.hurried": lambda: False,
    }
    assert load_file("host/system/cmha_daemons.py", salt=salt).to_come("pacemaker") is None
    assert severities(find(offered=unknown)) == ["error"]

"""What a lab says where it can't run: one line, on what is missing."""

import pytest
from cmhalab import needs, settings


@pytest.fixture
def as_root(monkeypatch):
    monkeypatch.setattr(needs.os, "geteuid", lambda: 0)


def test_without_root(monkeypatch):
    monkeypatch.setattr(needs.os, "geteuid", lambda: 1000)
    with pytest.raises(settings.LabError, match="^the lab boots hosts, and only root can$") as said:
        needs.check()
    assert said.value.status == 69  # by which the tests know that there is none


def test_without_systemd_nspawn(as_root, monkeypatch):
    here = needs.shutil.which
    monkeypatch.setattr(
        needs.shutil, "which", lambda tool: None if tool == "systemd-nspawn" else here(tool) or tool
    )
    with pytest.raises(
        settings.LabError, match=r"^not installed: systemd-container \(test/lab/install"
    ):
        needs.check()


def test_on_an_older_python(as_root, monkeypatch):
    monkeypatch.setattr(needs.sys, "version_info", (3, 9, 2))
    with pytest.raises(
        settings.LabError,
        match="^this machine's python3 is 3.9, and the lab needs 3.11 or later$",
    ):
        needs.check()


@pytest.mark.parametrize(
    "hosts", ["", "cms1 cms1", "master cms1", "CMS1", "a-name-that-is-too-long"]
)
def test_hosts_that_can_not_be(hosts):
    with pytest.raises(settings.LabError):
        settings.from_environment({"LAB_HOSTS": hosts})


@pytest.mark.parametrize(
    "wrong", [{"LAB_SUITE": "buster"}, {"LAB_INIT": "upstart"}, {"LAB_SUITE": ""}]
)
def test_hosts_of_a_kind_that_there_is_not(wrong):
    ((variable, value),) = wrong.items()
    with pytest.raises(settings.LabError, match=f"^{variable}='{value}': the lab knows "):
        settings.from_environment(wrong)


def test_hosts_of_two_releases():
    lab = settings.from_environment({"LAB_SUITE": "bookworm cms2=trixie"})
    suites = [lab.suite_of(host) for host in ("cms1", "cms2")]
    assert suites == ["bookworm", "trixie"]


@pytest.mark.parametrize("wrong", ["bookworm cms2", "bookworm cms2=buster", "trixie other=trixie"])
def test_no_release_of_a_host(wrong):
    with pytest.raises(settings.LabError, match="^LAB_SUITE"):
        settings.from_environment({"LAB_SUITE": wrong})


def test_hosts_that_look_like_another_distribution():
    lab = settings.from_environment({"LAB_SUITE": "rhel-9 cms2=sles-15"})
    assert [lab.suite_of(host) for host in ("cms1", "cms2")] == ["rhel-9", "sles-15"]
    with pytest.raises(settings.LabError, match="^LAB_INIT=sysvinit: sles-15 boots with systemd"):
        settings.from_environment({"LAB_SUITE": "bookworm cms2=sles-15", "LAB_INIT": "sysvinit"})


def test_each_look_alike_has_the_grains_of_a_platform():
    platforms = {path.stem for path in (settings.LAB.parent / "data/platforms").glob("*.yaml")}
    assert len(settings.LOOK_ALIKES) == 6
    assert set(settings.LOOK_ALIKES) <= platforms


def test_minions_have_the_masters_salt_unless_told_otherwise():
    lab = settings.from_environment({"LAB_SALT": "3006"})
    assert (lab.salt, lab.minion_salt) == ("3006", "3006")
    lab = settings.from_environment({"LAB_MINION_SALT": "3006"})
    assert (lab.salt, lab.minion_salt) == ("3008", "3006")


def test_cloudera_manager_is_7_where_there_is_systemd():
    assert settings.from_environment({}).cloudera == "7"
    assert settings.from_environment({"LAB_INIT": "sysvinit"}).cloudera == "5"


def test_a_switch_that_is_not_named_has_its_default():
    version, switches = settings.parse_cloudera("6 pulls=Wants")
    assert (version, switches["pulls"], switches["restart"]) == ("6", "Wants", "on-failure")


@pytest.mark.parametrize(
    ("wrong", "line"),
    [
        ({"LAB_CM": "4"}, "LAB_CM='4': the lab knows 5, 6, 7"),
        ({"LAB_CM": "5 pulls=Wants"}, "LAB_CM 5 has no switch 'pulls'; it has status"),
        ({"LAB_CM": "7 pulls"}, "pulls='': the lab knows Requires, Wants"),
        (
            {"LAB_CM": "6", "LAB_INIT": "sysvinit"},
            "LAB_INIT=sysvinit: Cloudera Manager 6 needs systemd; take 5",
        ),
    ],
)
def test_a_cloudera_manager_that_there_is_not(wrong, line):
    with pytest.raises(settings.LabError) as refused:
        settings.from_environment(wrong)
    assert str(refused.value) == line


def test_addresses():
    lab = settings.from_environment({"LAB_HOSTS": "mgmt2 other cms1 another"})
    assert lab.addresses() == {
        "master": "192.0.2.2",
        "mgmt2": "192.0.2.22",
        "other": "192.0.2.31",
        "cms1": "192.0.2.11",
        "another": "192.0.2.32",
    }

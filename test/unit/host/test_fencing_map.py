"""What a host adds to its pair's fencing: by its own SBD, its note of the third host, and its CIB."""

import by_hand
import jinja2
import pytest
from pillars import IPMI, SITE

from _cmha.cib import configuration
from _cmha.fencing import manual
from _cmha.host.configuration import fencing_map
from _cmha.host.sbd import cmha_sbd
from _cmha.pillar import corosync_settings

WAIT = "stonith-watchdog-timeout"
QNETD = {"qnetd": "third"}
GUIDE = {"pacemaker": {"properties": {"stonith-enabled": False}}}
DISK = {"fencing": {"sbd": {"SBD_DEVICE": "/dev/disk/by-id/scsi-3600a0b80"}}}
SERVICE = by_hand.GUIDES_CIB["primitives"]
MANUAL_CIB = by_hand.cib(
    properties={"stonith-enabled": "true"}, primitives={**SERVICE, **manual.describe()}
)
WATCHDOG_CIB = by_hand.cib(properties={"stonith-enabled": "true", WAIT: "45s"})


@pytest.fixture
def mapped(load_file, site_model):
    """The pair cms on cms2."""

    def on_host(settings, xml=None, is_over=False, noted=None):
        salt = {
            "cmha_sbd.is_over": lambda properties: is_over,
            "cmha_sbd.timeout": cmha_sbd.timeout,
            "cmha_sbd.options_with_name": lambda name: f"-v -n {name}",
            "device_address.read": (noted or {}).get,
        }
        module = load_file("host/configuration/fencing_map.py", salt=salt)
        pillar = {**SITE, "pairs": {"cms": {**SITE["pairs"]["cms"], **settings}}}
        (pair,) = site_model(pillar)["pairs"]
        return module.with_settings(pair, pair["nodes"][1], xml or by_hand.cib())

    return on_host


def applied(pair, xml):
    """The CIB once it has what the pair declares."""
    declared = pair["pacemaker"]
    sections = {name: declared[name] for name in ("properties", "primitives")}
    return configuration.difference(xml, sections, declared["absent"])["xml"] or xml


@pytest.mark.parametrize("xml", [by_hand.cib(), MANUAL_CIB, configuration.empty()])
@pytest.mark.parametrize("settings", [{}, QNETD, GUIDE, DISK, {"fencing": IPMI}])
def test_only_a_pair_with_nothing_else_has_the_manual_device(mapped, settings, xml):
    after = applied(mapped(settings, xml), xml)
    assert manual.is_in(after) is manual.is_all(after) is (not settings)
    assert applied(mapped(settings, after), after) == after


def test_beside_another_device_manual_fencing_is_not_all():
    bmc = {"bmc": {"agent": "stonith:fence_ipmilan"}}
    xml = configuration.difference(MANUAL_CIB, {"primitives": bmc})["xml"]
    assert (manual.is_in(xml), manual.is_all(xml)) == (True, False)


def test_sbd_gets_the_name_of_this_hosts_node(mapped):
    assert mapped(QNETD)["fencing"]["sbd"]["settings"]["SBD_OPTS"] == '"-v -n cms2"'


def test_with_a_disk_it_gets_the_plug_that_its_fence_device_writes_to(mapped):
    pair = mapped({"fencing": {**DISK["fencing"], "nodes": {"cms2": {"plug": "second"}}}})
    assert pair["fencing"]["sbd"]["settings"]["SBD_OPTS"] == '"-v -n second"'
    assert pair["pacemaker"]["primitives"]["fence-cms2"]["params"]["plug"] == "second"


@pytest.mark.parametrize(
    ("settings", "follows_quorum", "loads_softdog"),
    [
        (QNETD, True, True),
        ({**QNETD, "fencing": {"sbd": {"SBD_WATCHDOG_DEV": "/dev/watchdog1"}}}, True, False),
        ({**QNETD, **DISK}, False, True),
    ],
)
@pytest.mark.parametrize("trims", [False, True])
def test_what_sbds_unit_brings_along(  # noqa: PLR0917
    mapped, formula, settings, follows_quorum, loads_softdog, trims
):
    unit = mapped(settings)["fencing"]["sbd"]["unit"]
    template = (formula / "cmha/files/sbd/sbd.conf").read_text()
    lines = jinja2.Template(template, trim_blocks=trims).render(unit).splitlines()
    assert {"[Unit]", "[Service]"} <= set(lines)
    assert ("Wants=cmha-quorum.service" in lines) is follows_quorum
    assert ("ExecStartPre=/bin/sh /usr/lib/cmha/softdog" in lines) is loads_softdog


@pytest.mark.parametrize("agent", ["ocf:cm:server", "lsb:cloudera-scm-server", "systemd:cm"])
def test_after_a_reset_only_an_agent_that_checks_no_mounts_waits_for_them(formula, agent):
    template = jinja2.Template((formula / "cmha/files/sbd/cmha-reset.service").read_text())
    lines = template.render(agent=agent, daemons=["corosync"], iptables=[]).splitlines()
    waits = "ExecStartPre=/bin/sh /usr/lib/cmha/quorum mount" in lines
    assert waits is (agent != "ocf:cm:server")


def test_a_host_that_was_reset_waits_longer_than_its_peer(mapped):
    pair = mapped(QNETD)
    assert pair["pacemaker"]["properties"][WAIT] == "45s"
    assert pair["fencing"]["sbd"]["unit"] == {"node": "cms2", "is_softdog": True, "wait": 60}


@pytest.mark.parametrize(
    ("settings", "version", "wait"),
    [
        (QNETD, "3.1.7", 60),
        (QNETD, "2.4.5", 45 + 22),
        ({**QNETD, "corosync": {"totem": {"token": 10000}}}, "3.1.7", 45 + 37),
        ({**QNETD, **DISK}, "2.4.5", 0),
    ],
)
def test_it_also_waits_for_as_long_as_its_peer_may_wait_for_the_vote(
    mapped, settings, version, wait
):
    pair = corosync_settings.for_version(mapped(settings), int(version[0]), version)
    assert fencing_map.with_token(pair)["fencing"]["sbd"]["unit"]["wait"] == wait


@pytest.mark.parametrize(
    ("said", "noted", "host"),
    [
        ({}, {"third": "192.0.2.30"}, "192.0.2.30"),
        ({}, {"earlier": "192.0.2.30"}, "third"),
        ({"net": {"host": "192.0.2.31"}}, {"third": "192.0.2.30"}, "192.0.2.31"),
    ],
)
def test_the_quorum_device_has_the_noted_address_unless_pillar_has_one(mapped, said, noted, host):
    corosync = {"corosync": {"quorum": {"device": said}}} if said else {}
    pair = mapped({**QNETD, **corosync}, noted=noted)
    assert pair["corosync"]["quorum"]["device"]["net"]["host"] == host


@pytest.mark.parametrize("settings", [{}, GUIDE, {"fencing": IPMI}])
def test_sbd_goes_only_when_the_cluster_has_stopped_counting_on_it(mapped, settings):
    """Pacemaker would end itself."""
    pair = mapped(settings, WATCHDOG_CIB, is_over=True)
    assert (pair["sbd_is_over"], pair["sbd_can_go"]) == (True, False)
    assert pair["pacemaker"]["properties"][WAIT] == "0"
    pair = mapped(settings, applied(pair, WATCHDOG_CIB), is_over=True)
    assert (pair["sbd_is_over"], pair["sbd_can_go"]) == (True, True)


@pytest.mark.parametrize(("settings", "is_over"), [(QNETD, True), (GUIDE, False)])
def test_an_sbd_that_pillar_has_or_that_is_not_cmhas_stays(mapped, settings, is_over):
    pair = mapped(settings, WATCHDOG_CIB, is_over=is_over)
    assert (pair["sbd_is_over"], pair["sbd_can_go"]) == (False, False)
    assert pair["pacemaker"]["properties"].get(WAIT) != "0"

"""A host whose peer has crashed waits for the vote until a qnetd before 3.0.1 has dropped that peer."""

import itertools

import pytest
from pillars import IPMI, SITE

from _cmha.pillar import corosync_settings

WATCHDOGS = {"qnetd": "third"}
FENCED = {**WATCHDOGS, "fencing": IPMI}


def timed(**times):
    return {**WATCHDOGS, "corosync": {"quorum": {"device": times}}}


@pytest.fixture
def corosync(site_model):
    def of(settings, version):
        pillar = {**SITE, "pairs": {"cms": {**SITE["pairs"]["cms"], **settings}}}
        (pair,) = site_model(pillar)["pairs"]
        return corosync_settings.for_version(pair, int(version[0]), version)["corosync"]

    return of


def drop_time(timeout):
    """Plays that qnetd's timer, for a client whose last message came just after a check. Milliseconds."""
    since_check, has_message = 0, True
    for now in itertools.count(10_000, 10_000):
        since_check += 10_000
        if since_check > 2 * 0.8 * timeout:
            if not has_message:
                return now
            since_check, has_message = 0, False
    return None


@pytest.mark.parametrize("version", ["2.4.5", "3.0.3"])
@pytest.mark.parametrize(
    "settings",
    [
        WATCHDOGS,
        FENCED,
        timed(timeout=4000),
        timed(timeout=6250, sync_timeout=20000),
        timed(timeout=20000, sync_timeout=60000),
    ],
)
def test_the_survivor_outwaits_it(corosync, settings, version):
    found = corosync(settings, version)
    device, token = found["quorum"]["device"], found["totem"].get("token", 1000)
    wait = token + 1.2 * token + device.get("sync_timeout", 30_000)
    assert wait >= drop_time(device.get("timeout", 10_000)) + 1000


@pytest.mark.parametrize(
    ("settings", "version", "token"),
    [
        (WATCHDOGS, "2.4.5", 3000),
        (FENCED, "2.4.5", 5000),
        (timed(timeout=4000), "2.4.5", None),
        (WATCHDOGS, "3.1.0", None),
        (FENCED, "3.1.7", None),
        ({}, "2.4.5", None),
        ({**WATCHDOGS, "corosync": {"totem": {"token": 2000}}}, "2.4.5", 2000),
        ({**WATCHDOGS, "corosync": {"totem": {"consensus": 9000}}}, "2.4.5", None),
    ],
)
def test_the_token_is_no_longer_than_that_needs_and_pillar_wins(corosync, settings, version, token):
    assert corosync(settings, version)["totem"].get("token") == token

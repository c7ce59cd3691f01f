"""Debian's hosts with traits of newer releases of Corosync, and of RHEL's journal. One story, in order."""

import pytest
from day_two import SITE_UNENCRYPTED, pillar
from labs import CMS, booted_pair

pytestmark = pytest.mark.lab  # which begins from no state of the tests' own lab

STAND_IN = "/usr/local/sbin/corosync"
# What a default build of Corosync's main branch adds to its features
STRICT_BUILD = """#!/bin/sh
/usr/sbin/corosync "$@" | sed 's/^Built-in features:/& enforce_encryption without_udpu/'
"""
MESSAGES = [
    "Dec  6 03:12:07 cms1 kernel: watchdog: BUG: soft lockup",
    "Dec  6 03:20:07 cms1 kernel: Linux version 5.14.0",
]


@pytest.fixture(scope="module")
def lab(ready):
    """A pair with the cluster's packages, on which Corosync has never run."""
    with booted_pair("newer") as pair:
        pair.salt(CMS, "saltutil.sync_all")
        pair.salt(CMS, "state.apply", "cmha.packages")
        yield pair


def write(lab, host, path, text):
    lab.on(host, "sh", "-c", 'printf %s "$2" >"$1"', "sh", path, text)


def test_a_build_without_udpu_is_refused_before_anything_is_touched(lab):
    write(lab, "cms2", STAND_IN, STRICT_BUILD)
    lab.on("cms2", "chmod", "+x", STAND_IN)
    with pillar(lab, "site: lab", SITE_UNENCRYPTED):
        done = lab.orchestrate()
    lab.on("cms2", "rm", STAND_IN)
    assert done.code != 0
    assert "Corosync on cms2 is built without udpu and unencrypted traffic" in done.printed
    assert done.changed == {}


def test_a_package_without_the_state_directory(lab):
    for host in CMS:
        lab.on(host, "rm", "-r", "/var/lib/corosync")
        assert lab.code(host, "corosync", "-t") == 16
    done = lab.orchestrate()
    assert (done.code, done.failed) == (0, []), done.printed
    assert lab.faults() == []


def test_a_journal_without_the_boot_before(lab):
    lab.on("cms1", "sh", "-ec", "rm -rf /var/log/journal; systemctl restart systemd-journald")
    write(lab, "cms1", "/var/log/messages", "\n".join(MESSAGES))
    logs = lab.ask(["cms1"], "cmha_causes.causes")["cms1"]["logs"]
    assert logs["last lines of the boot before"] == MESSAGES[:1]

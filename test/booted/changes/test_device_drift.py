"""What somebody changes of fence devices, or on the host of a quorum device, is seen and mended."""

import pytest
from cmhalab import fencing
from day_two import (
    WITH_DEVICE,
    WITHOUT_DEVICE,
    orchestrated,
)
from drift import (
    LOOKS,
    MORE_LOOKS,
    functions_of,
    not_mended,
    sh,
    states_in,
    states_of,
)
from labs import CMS, booted_pair

from _cmha.pacemaker.values import PLACE_OF_PASSWORDS

pytestmark = pytest.mark.lab

# What a pair with fence devices has
FENCED = {
    "cmha_fencing.proven": sh(
        "crm_resource --resource fence-cms2 --set-parameter username -v other"
    ),
    "cmha_fencing.delayed": sh(
        "crm_resource --resource fence-cms1 --delete-parameter pcmk_delay_base"
    ),
    "cmha_fencing.passwords_kept": sh(
        f'for file in {PLACE_OF_PASSWORDS}/*; do echo >>"$file"; done'
    ),
}
FENCED_LOOKS = {"cmha_fencing.passwords_present": "before a start only: see test_replaced_host.py"}

# On the host of a quorum device
AT_DEVICE = {
    "pkg.installed": sh('dpkg --remove "$1"'),
    "cmd.run": sh("rm -r /etc/corosync/qnetd/nssdb"),
    "service.running": sh('systemctl disable "$1"'),
}
AT_DEVICE_LOOKS = {"file.directory": "after a new authority only"}


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("drift", LAB_BMC="yes") as lab:
        yield lab


def test_fence_devices(lab):
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    orchestrated(lab)  # a host without Corosync has fewer states
    without = states_of(lab, "cms")
    lab.write_pillar(fencing.for_a_busy_machine(lab.touched(), site), CMS)
    orchestrated(lab)
    new = {name: each for name, each in states_of(lab, "cms").items() if name not in without}
    looks = {*LOOKS, *MORE_LOOKS, *FENCED_LOOKS}
    assert functions_of(new) - FENCED.keys() - looks == set()
    assert not_mended(lab, "cms", new, FENCED) == []


def test_the_host_of_a_quorum_device(lab):
    lab.on("master", "systemctl", "start", "salt-minion")
    lab.wait_for_minions("master")
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(site.replace(WITHOUT_DEVICE, WITH_DEVICE, 1), CMS)
    orchestrated(lab)
    there = states_in(lab, "master", "cmha.qnetd")
    assert functions_of(there) - AT_DEVICE.keys() - AT_DEVICE_LOOKS.keys() == set()
    assert not_mended(lab, "cms", there, AT_DEVICE, ["master"]) == []

"""salt-master runs on cms1, for want of a fifth machine. The tests tell one story."""

import pytest
import updates
from cmhalab import waiting
from fenced_pair import boots
from guide import wait_for
from labs import CMS

pytestmark = pytest.mark.lab

ADDRESS = "192.0.2.11"
ARCHIVE = "/mnt/cm-shared/master.tar"
FILES = (
    "/etc/salt/master /etc/salt/pki/master /etc/systemd/system/salt-master.service /var/cache/salt/master "
    "/srv/salt /srv/pillar /srv/formula"
)
PATCH = "cmha.patch site=lab pair=cms reboot=always confirm=True"
RECOVER = "cmha.recover site=lab confirm=True"


@pytest.fixture(scope="module")
def lab(ready):
    with updates.fenced_pair("onpair") as lab:
        assert "salt-master runs on" not in lab.typed("cmha.preflight")[1]
        lab.on("master", "sh", "-ec", f"systemctl stop salt-master; tar -cPf {ARCHIVE} {FILES}")
        lab.on("cms1", "tar", "-xPf", ARCHIVE)
        lab.on("cms1", "sed", "-i", f"s/^interface:.*/interface: {ADDRESS}/", "/etc/salt/master")
        lab.on("cms1", "systemctl", "enable", "--now", "salt-master")
        for host in CMS:
            lab.on(host, "sed", "-i", f"s/^master:.*/master: {ADDRESS}/", "/etc/salt/minion")
        wait_for_salt(lab, *CMS)
        yield lab


def wait_for_salt(lab, *restarted):
    """A minion takes minutes to notice that its master has lost power."""
    for host in restarted:
        lab.on(host, "systemctl", "restart", "salt-minion")
    wait_for(lab, "cms1", "salt -L cms1,cms2 test.ping", 300)


def wait_for_boot(lab, before):
    def is_up():
        is_new = boots(lab, "cms1") > before
        return (
            is_new
            and lab.run(
                "on", "cms1", "systemctl", "is-active", "salt-master", check=False
            ).returncode
            == 0
        )

    waiting.wait_until(is_up, 300, lambda: "cms1 hasn't booted")
    wait_for_salt(lab, "cms2")


def typed(lab, command):
    done = lab.run("on", "cms1", "sh", "-c", f"salt-run {command} 2>&1", check=False)
    print(f"$ salt-run {command}\n{done.stdout}")
    assert "Traceback" not in done.stdout
    return done.returncode, done.stdout


def test_preflight_warns_of_the_masters_host(lab):
    code, printed = typed(lab, "cmha.preflight")
    assert (code, "salt-master runs on cms1" in printed) == (0, True)


def test_a_patch_stops_before_the_masters_reboot_and_continues_after_it(lab):
    updates.offer(lab, "cms1", "plain", 1, installed=True)
    updates.offer(lab, "cms1", "plain", 2)
    assert f"salt-run {PATCH}" in typed(lab, "cmha.patch cms reboot=always")[1]
    before = boots(lab, "cms1")
    code, printed = typed(lab, PATCH)
    assert (code, boots(lab, "cms1"), updates.version(lab, "cms1", "plain")) == (1, before, "2")
    assert f"To continue: salt-run {PATCH}" in printed
    lab.on("cms1", "systemctl", "--no-block", "reboot", check=False)
    wait_for_boot(lab, before)
    assert typed(lab, PATCH)[0] == typed(lab, "cmha.status")[0] == 0


def test_a_drill_by_fencing_says_what_to_type_before_it_cuts_its_own_power(lab):
    assert typed(lab, "cmha.failover cms to=cms1")[0] == 0
    assert RECOVER in typed(lab, "cmha.failover cms drill=fence test=True")[1]
    before = boots(lab, "cms1")
    assert RECOVER in typed(lab, "cmha.failover cms drill=fence")[1]
    wait_for_boot(lab, before)
    assert typed(lab, RECOVER)[0] == typed(lab, "cmha.status")[0] == 0

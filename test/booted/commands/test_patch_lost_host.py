"""The standby dies for good while it installs its packages."""

import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import updates
from day_two import active_node, peer, status
from guide import wait_for
from whole_site import is_served

pytestmark = pytest.mark.lab

REBOOT_SECONDS = 40
SLOW = "touch /root/installing; sleep 3600"


@pytest.fixture(scope="module")
def lab(ready):
    with updates.fenced_pair("lostpatch", f"timeouts: {{reboot: {REBOOT_SECONDS}}}") as lab:
        yield lab


def test_the_run_names_the_silence_and_ends_after_the_time_for_a_reboot(lab):
    active = active_node(lab)
    standby = peer(active)
    updates.offer(lab, standby, "slow", 1, installed=True)
    updates.offer(lab, standby, "slow", 2, script=SLOW)
    with ThreadPoolExecutor() as pool:
        run = pool.submit(lab.shown, "cmha.patch", "confirm=True")
        wait_for(lab, standby, "[ -e /root/installing ]", 400)
        lab.run("crash", standby)
        crashed = time.monotonic()
    report, progress = run.result()
    assert REBOOT_SECONDS < time.monotonic() - crashed < REBOOT_SECONDS + 180
    assert f"({standby} doesn't answer" in progress
    assert f"{REBOOT_SECONDS} s (timeouts:reboot)" in " ".join(report.split())
    assert "patching" not in status(lab)[1]
    assert (active_node(lab), is_served(lab, "cms")) == (active, True)

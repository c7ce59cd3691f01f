"""What a site does to a standby, on a whole site with fencing and self-healing. The tests tell one story, in
their order."""

import pytest
import updates
import whole_site
from cmhalab import waiting
from day_two import AGENT, active_node, faults, peer
from mgmt_hosts import move_and_check
from starts_by_hand import is_refused

pytestmark = pytest.mark.lab


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("guard") as lab:
        yield lab


def test_a_refusal_is_an_event_and_many_keep_no_start_of_pacemakers_away(lab):
    standby = peer(active_node(lab, "mgmt"))
    listen = "salt-run state.event cmha/lab/mgmt/alert/refusal count=1 >/root/event"
    lab.on("master", "systemd-run", "sh", "-c", listen)

    def is_heard():  # nothing says when the listener is ready
        assert is_refused(lab, standby)
        return standby in lab.on("master", "cat", "/root/event", check=False)

    waiting.wait_until(is_heard, 180, lambda: "no event has come")
    lab.on(standby, "sh", "-c", f"for _ in $(seq 8); do ! systemctl start {AGENT} || exit; done")
    move_and_check(lab)
    entries = lab.runner("cmha.history", "pair=mgmt")[1]["entries"]
    assert "death" not in {each["kind"] for each in entries}


def test_a_package_that_starts_the_agent_does_not_fail_a_patch(lab):
    standby = peer(active_node(lab, "mgmt"))
    updates.offer(lab, standby, "plugin", 1, installed=True)
    updates.offer(lab, standby, "plugin", 2, script=f"systemctl restart {AGENT}")
    code, done = updates.patch(lab, "pair=mgmt", "reboot=never", "confirm=True")
    assert (code, done["mgmt"]["error"]) == (0, None)
    assert (updates.version(lab, standby, "plugin"), faults(lab, "mgmt")) == ("2", [])
    lab.run("activity.py")

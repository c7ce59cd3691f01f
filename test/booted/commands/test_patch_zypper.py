"""One patch day on the look-alike of SLES with Salt 3006, where a role of Hadoop runs on the standby."""

import pytest
import updates
from day_two import active_node, it_is_good, peer
from labs import CMS
from updates import boot_ids, offer, patch, version

pytestmark = pytest.mark.lab

ROLE = "hive-HIVEMETASTORE"
UNIT = f"""[Service]
Environment=SUPERVISOR_PROCESS_NAME=12-{ROLE}
ExecStart=sleep infinity
[Install]
WantedBy=multi-user.target
"""


def test_a_patch_day(ready):
    settings = {"LAB_SUITE": "sles-15", "LAB_SALT": "3006"}
    with updates.fenced_pair("zypper", "patch: {keep: [jav*]}", **settings) as lab:
        standby, boots = peer(active_node(lab)), boot_ids(lab)
        lab.write(standby, "/etc/systemd/system/role.service", UNIT)
        lab.on(standby, "systemctl", "enable", "--now", "role")
        for host in CMS:
            for name in ("library", "java", "salt-minion"):
                offer(lab, host, name, "3006.1", installed=True)
                offer(lab, host, name, "3008.1", script="systemctl stop salt-minion")
        code, done = patch(lab, "reboot=yes", "confirm=True")
        assert (code, active_node(lab), boots & boot_ids(lab)) == (0, standby, set())
        assert f"reboot {standby}: this interrupts {ROLE}" in done["cms"]["steps"]
        for host, seen in done["cms"]["hosts"].items():
            assert (seen["packages"], sorted(seen["left"])) == (
                ["library"],
                ["java", "salt-minion"],
            )
            assert version(lab, host, "salt-minion") == "3006.1-1"
        shown = lab.shown("cmha.patch")[0]
        assert ("nothing to do" in shown, "1 left: java (kept)" in shown) == (True, True), shown
        it_is_good(lab)
        updates.assert_nobody_fenced_and_never_two(lab)

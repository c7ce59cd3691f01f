import pytest

from _cmha.util import log_ends

WORK = "cms1 sshd[9]: Accepted publickey for root"
START = "cms1 pacemakerd[7]:  notice: Starting Pacemaker 2.1.5"
STOP = "cms1 pacemakerd[7]:  notice: Shutdown complete"
FENCED = "cms1 pacemaker-controld[8]:  crit: We were allegedly just fenced by cms2 for cms2!"


@pytest.mark.parametrize(
    ("lines", "end"),
    [
        ([WORK, "cms1 systemd[1]: Reached target reboot.target - System Reboot."], "shutdown"),
        ([WORK, "cms1 systemd-journald[2]: Journal stopped"], "shutdown"),
        ([FENCED, "cms1 systemd-journald[2]: Journal stopped"], "fencing"),
        ([WORK, "cms1 systemd[812]: Reached target shutdown.target - Shutdown."], "abrupt"),
        ([STOP, WORK], "abrupt"),
        ([], None),
    ],
)
def test_how_a_boot_has_ended(lines, end):
    assert log_ends.of_boot(lines) == end


@pytest.mark.parametrize(
    ("lines", "end"),
    [
        ([START, STOP], "shutdown"),
        ([STOP, START], "abrupt"),
        ([START, FENCED, STOP], "fencing"),
        ([], None),
    ],
)
def test_how_the_last_run_of_a_cluster_has_ended(lines, end):
    assert log_ends.of_cluster(lines) == end

"""The hosts' stand-in for softdog really cuts their power, and the machine's own kernel is out of reach."""

import json
import time

import pytest
import softdog_trial
import watchdogs
from cmhalab import hosts, orders, settings
from guide import wait_for
from labs import booted, own_name
from watchdogs import DEVICE

pytestmark = pytest.mark.lab  # which begins from no state of the tests' own lab

HOST = "one"
SECONDS = 3
CAP_SYS_MODULE, CAP_MKNOD = 16, 27

FEEDS = f"""
import fcntl, os, struct, time
fd = os.open("{DEVICE}", os.O_WRONLY)
fcntl.ioctl(fd, {softdog_trial.SETTIMEOUT}, struct.pack("i", {SECONDS}))
while os.write(fd, b"."):
    time.sleep(0.2)
"""


@pytest.fixture(scope="module")
def small(ready):
    with booted(own_name("softdog"), LAB_HOSTS=HOST, LAB_DISK="yes") as lab:
        yield lab


@pytest.fixture
def lab(small):
    """With a host that has just booted."""
    small.run("crash", HOST)
    hosts.boot(small.touched(), [HOST])
    return small


def feed(lab):
    lab.on(HOST, "modprobe", "softdog")
    lab.on(HOST, "systemd-run", "--unit=feeds", "python3", "-c", FEEDS)
    wait_for(lab, HOST, f"grep -qx {SECONDS} {watchdogs.ATTRIBUTES}/timeout")


def described(lab):
    return orders.ask(settings.from_environment(lab.environment), "hosts")[HOST]


def let_its_time_pass():
    """For what must not happen."""
    time.sleep(2 * SECONDS)


def seen(lab):
    return lab.on(HOST, "sh", "-c", "ls /sys/class/watchdog; ls /dev | grep watchdog", check=False)


# --- the module ----------------------------------------------------------------------------------


def test_it_is_there_from_modprobe_until_the_next_boot(lab):
    for dry_run in ("-n", "--dry-run", "-qn"):
        lab.on(HOST, "modprobe", dry_run, "softdog")
    assert seen(lab) == ""
    for _ in range(2):
        lab.on(HOST, "/sbin/modprobe", "-q", "softdog")
        assert seen(lab).split() == ["watchdog0", "watchdog", "watchdog0"]
    assert lab.on("master", "ls", "/sys/class/watchdog") == ""
    began = time.monotonic()
    lab.run("reboot", HOST)
    assert seen(lab) == ""
    assert [each.by for each in watchdogs.resets(lab, HOST, began)] == ["reboot"]


def test_a_unit_with_mounts_of_its_own_loads_it(lab):
    how = ("--property=PrivateTmp=yes", "--property=ExecStartPre=/sbin/modprobe softdog")
    lab.on(HOST, "systemd-run", "--wait", *how, "test", "-e", DEVICE)
    lab.on(HOST, "sh", "-c", f"echo V >{DEVICE}")


def test_the_minion_loads_it(lab):
    lab.wait_for_minions(HOST)
    assert lab.salt([HOST], "cmd.retcode", "modprobe softdog") == {HOST: 0}
    assert lab.on(HOST, "cat", f"{watchdogs.ATTRIBUTES}/identity") == "Software Watchdog"


def test_another_module_and_one_that_was_removed_are_not_found(lab):
    watchdogs.remove_module(lab, HOST)
    missing = [
        lab.run("on", HOST, "modprobe", *how, "softdog", check=False) for how in ((), ["-n"])
    ]
    watchdogs.restore_module(lab, HOST)
    for done in (*missing, lab.run("on", HOST, "modprobe", "iTCO_wdt", check=False)):
        assert (done.returncode, "not found in directory" in done.stderr) == (1, True)
    quiet = lab.run("on", HOST, "modprobe", "-q", "iTCO_wdt", check=False)
    assert (quiet.returncode, quiet.stderr, seen(lab)) == (1, "", "")


def test_it_answers_as_the_real_module_does(lab):
    lab.on(HOST, "modprobe", "softdog")
    program = (settings.LAB / "softdog_trial.py").read_text()
    assert json.loads(lab.on(HOST, "python3", "-c", program, DEVICE)) == softdog_trial.EXPECTED


# --- the power -----------------------------------------------------------------------------------


@pytest.mark.parametrize("signal", ["STOP", "KILL"])
def test_a_host_is_reset_when_nobody_feeds_it(lab, signal):
    began = time.monotonic()
    feed(lab)
    let_its_time_pass()
    assert watchdogs.resets(lab, HOST, began) == []
    before = time.monotonic()
    lab.on(HOST, "systemctl", "kill", f"--signal={signal}", "feeds")
    after = time.monotonic()
    reset = watchdogs.wait_for_reset(lab, HOST, began)
    assert reset.by == "watchdog"
    assert before + SECONDS / 2 < reset.at < after + 2 * SECONDS
    assert seen(lab) == ""


@pytest.mark.parametrize("how", [("crash", HOST), ("on", HOST, "poweroff", "--force")])
def test_a_host_that_is_off_is_not_booted_by_its_watchdog(lab, how):
    began = time.monotonic()
    feed(lab)
    lab.run(*how, check=False)
    let_its_time_pass()
    assert (described(lab)["state"], watchdogs.resets(lab, HOST, began)) == ("off", [])


def test_a_host_that_is_frozen_is_reset_at_its_thaw_before_anything_runs(lab):
    began = time.monotonic()
    feed(lab)
    ticks = settings.from_environment(lab.environment).shared / "ticks"
    lab.on(
        HOST, "systemd-run", "sh", "-c", "while sleep 0.05; do echo >>/mnt/cm-shared/ticks; done"
    )
    wait_for(lab, HOST, "test -s /mnt/cm-shared/ticks")
    lab.run("freeze", HOST)
    assert lab.code("master", "ping", "-c", "1", "-W", "1", HOST) != 0
    written = ticks.read_text()
    let_its_time_pass()
    assert watchdogs.resets(lab, HOST, began) == []
    lab.run("thaw", HOST)
    assert [each.by for each in watchdogs.resets(lab, HOST, began)] == ["watchdog"]
    lab.run("boot", HOST)
    assert ticks.read_text() == written


def test_a_host_goes_on_after_a_freeze_that_its_watchdog_outlasts(lab):
    began = time.monotonic()
    lab.on(HOST, "sh", "-c", f"modprobe softdog && echo >{DEVICE}")
    lab.run("freeze", HOST)
    lab.run("thaw", HOST)
    lab.on(HOST, "systemd-run", "--wait", "ping", "-c", "1", "master")
    assert (watchdogs.is_armed(lab, HOST), watchdogs.resets(lab, HOST, began)) == (True, [])


# --- Debian's SBD --------------------------------------------------------------------------------

SBD = "sbd -d /dev/cluster-disk"
WATCHES = f"""
command -v sbd || apt-get -qq install sbd
{SBD} -1 5 -4 10 create
modprobe softdog
ln -s {DEVICE} /run/linked
systemd-run --unit=watches --service-type=forking --setenv=SBD_SYNC_RESOURCE_STARTUP=no \
    {SBD} -w /run/linked -r noflush,reboot -P -P -c -c watch
"""


@pytest.fixture
def watched(lab):
    """Since when SBD runs."""
    lab.on(HOST, "sh", "-ec", WATCHES)
    assert watchdogs.is_armed(lab, HOST)
    return time.monotonic()


def test_sbd_disarms_it_at_its_stop(lab, watched):
    lab.on(HOST, "systemctl", "stop", "watches")
    assert (watchdogs.is_armed(lab, HOST), watchdogs.resets(lab, HOST, watched)) == (False, [])


def test_a_host_whose_sbd_is_frozen_is_reset(lab, watched):
    lab.on(HOST, "systemctl", "kill", "--signal=STOP", "watches")
    assert watchdogs.wait_for_reset(lab, HOST, watched).by == "watchdog"


def test_a_host_that_sbd_resets_boots_again_once(lab, watched):
    lab.code(HOST, *SBD.split(), "message", HOST, "reset")
    watchdogs.wait_for_reset(lab, HOST, watched)
    let_its_time_pass()
    assert [each.by for each in watchdogs.resets(lab, HOST, watched)] == ["panic"]


def test_a_lab_is_put_back_while_sbd_runs(lab, watched):
    lab.run("restore", "bare")
    let_its_time_pass()
    assert (described(lab)["state"], watchdogs.resets(lab, HOST), seen(lab)) == ("up", [], "")


# --- the machine's own kernel: only looked at ----------------------------------------------------


@pytest.mark.parametrize("host", ["master", HOST])
@pytest.mark.parametrize("process", ["1", "self"])
def test_nobody_may_load_a_module_or_make_a_device(lab, host, process):
    """Neither what init starts, nor what a test types."""
    lines = lab.on(host, "grep", "^Cap", f"/proc/{process}/status").splitlines()
    sets = {name: int(bits, 16) for name, bits in map(str.split, lines)}
    assert "CapBnd:" in sets
    assert [name for name in sets if sets[name] & (1 << CAP_SYS_MODULE | 1 << CAP_MKNOD)] == []


def test_a_host_has_no_device_of_the_machine_but_harmless_ones(lab):
    lab.on(HOST, "modprobe", "softdog")
    found = lab.on(HOST, "find", "/dev", "-type", "c", "-not", "-path", "/dev/pts/*").split()
    harmless = "console full fuse net/tun null random tty urandom zero".split()
    assert "/dev/null" in found
    assert set(found) <= {f"/dev/{name}" for name in harmless}


def mount_of(lab, path):
    """The source and the first option of the topmost mount that has the path."""
    said = lab.on(HOST, "findmnt", "--noheadings", "--output=SOURCE,OPTIONS", "--target", path)
    source, options = said.splitlines()[-1].split()
    return source, options.split(",")[0]


def test_the_machines_watchdogs_are_hidden_and_its_settings_are_read_only(lab):
    assert mount_of(lab, "/sys/class/watchdog")[0] == "softdog-stand-in[/class]"
    for path in ("/proc/sys/kernel", "/sys/devices", "/sys/bus"):
        assert mount_of(lab, path)[1] == "ro"


@pytest.mark.parametrize("path", ["/proc/sysrq-trigger", "/proc/sys/kernel/sysrq"])
def test_the_machines_sysrq_is_hidden(lab, path):
    assert lab.code(HOST, "sh", "-c", f"[ ! -e {path} ] || [ {path} -ef /dev/null ]") == 0


def test_so_it_is_under_sysvinit(ready):
    with booted(own_name("sysv"), LAB_HOSTS=HOST, LAB_INIT="sysvinit") as lab:
        assert [mount_of(lab, path)[1] for path in ("/sys/devices", "/proc/sys")] == ["ro", "ro"]
        feeds = f"modprobe softdog; cat {watchdogs.ATTRIBUTES}/identity; echo V >{DEVICE}"
        assert lab.on(HOST, "sh", "-ec", feeds) == "Software Watchdog"
        lab.run("reboot", HOST)
        assert [each.by for each in watchdogs.resets(lab, HOST)] == ["reboot"]

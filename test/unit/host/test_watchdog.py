"""Whether a watchdog is there, free, and would reset its host: on the test's own /sys, /dev, /proc."""

import pytest
from wording import has_facts

from _cmha.fencing.sbd import SOFTDOG

SOFT, HARDWARE = "Software Watchdog", "iTCO_wdt"


class Kernel:
    """With the commands that are asked about it."""

    def __init__(self, root):
        self.root, self.ran = root, []
        self.has_module = self.takes_module = True
        self.config = "blacklist softdog\noptions snd soft_noboot=1\n"
        self.systemds_timeout, self.unit = "0", ""
        for name in ("class", "dev", "proc"):
            (root / name).mkdir()

    def register(self, identity):
        name = f"watchdog{len(list((self.root / 'class').iterdir()))}"
        (self.root / "class" / name).mkdir()
        (self.root / "class" / name / "identity").write_text(f"{identity}\n")
        (self.root / "class" / name / "state").write_text("inactive\n")
        for each in (name, "watchdog"):
            (self.root / "dev" / each).touch()
        return str(self.root / "dev" / name)

    def open(self, program, name):
        process = self.root / "proc" / str(len(list((self.root / "proc").iterdir())) + 1)
        (process / "fd").mkdir(parents=True)
        (process / "stat").write_text(f"{process.name} ({program}) S 0")
        (process / "fd/0").symlink_to("/dev/null")
        (process / "fd/7").symlink_to(self.root / "dev" / name)
        own = "watchdog0" if name == "watchdog" else name
        (self.root / "class" / own / "state").write_text("active\n")

    def run(self, command):
        self.ran.append(" ".join(command))
        if command == ["modprobe", "softdog"] and self.takes_module:
            self.register(SOFT)
        printed = {
            "modprobe softdog": "",
            "modprobe --dry-run softdog": "",
            "modprobe --showconfig": self.config,
            "systemctl show --property=RuntimeWatchdogUSec": (
                f"RuntimeWatchdogUSec={self.systemds_timeout}"
            ),
            "systemctl cat sbd.service": self.unit,
        }[self.ran[-1]]
        return {"retcode": int("softdog" in command and not self.has_module), "stdout": printed}


@pytest.fixture
def kernel(tmp_path):
    return Kernel(tmp_path)


@pytest.fixture
def watchdog(load_file, kernel, tmp_path):
    module = load_file("host/sbd/watchdog.py", salt={"cmha_bounded.run": kernel.run})
    module._CLASS, module._DEV, module._PROC = (
        str(tmp_path / name) for name in ("class", "dev", "proc")
    )
    module.stat = type("Stat", (), {"S_ISCHR": bool})  # no test may make a device
    return module


def test_softdog_need_not_be_loaded_yet_and_a_look_does_not_load_it(watchdog, kernel):
    assert watchdog.why_unfit(SOFTDOG) is None
    assert "modprobe softdog" not in kernel.ran


def test_a_kernel_without_the_module(watchdog, kernel):
    kernel.has_module = False
    assert has_facts(watchdog.why_unfit(SOFTDOG), "can't load … softdog … SBD_WATCHDOG_DEV")


def test_a_softdog_that_is_there_needs_no_module(watchdog, kernel):
    """It is built in, or the kernel's modules were upgraded since the boot."""
    kernel.has_module = False
    kernel.register(SOFT)
    assert (watchdog.why_unfit(SOFTDOG), watchdog.load(SOFTDOG)) == (None, None)
    assert "modprobe softdog" not in kernel.ran


@pytest.mark.parametrize(
    ("options", "is_refused"),
    [
        ("soft_noboot=1", True),
        ("soft_margin=60 soft_noboot=1 nowayout=0", True),
        ("soft_noboot=0", False),
        ("soft_panic=1", False),
    ],
)
@pytest.mark.parametrize("is_loaded", [False, True])
def test_a_softdog_that_only_logs(watchdog, kernel, options, is_refused, is_loaded):
    kernel.config += f"options softdog {options}\n"
    if is_loaded:
        kernel.register(SOFT)
    line = watchdog.why_unfit(SOFTDOG)
    assert has_facts(line, "soft_noboot … /etc/modprobe.d") if is_refused else line is None


@pytest.mark.parametrize("name", ["watchdog", "watchdog0"])
@pytest.mark.parametrize(
    ("program", "told"),
    [
        ("systemd", "systemd holds … softdog … RuntimeWatchdogSec=0"),
        ("wd_keepalive", "wd_keepalive holds … softdog … disable wd_keepalive"),
        ("sbd", None),
    ],
)
def test_who_holds_softdog_is_named(watchdog, kernel, name, program, told):
    kernel.register(SOFT)
    kernel.open(program, name)
    line = watchdog.why_unfit(SOFTDOG)
    assert has_facts(line, told) if told else line is None


def test_a_kernel_that_tells_no_state_hides_no_holder(watchdog, kernel):
    kernel.register(SOFT)
    kernel.open("systemd", "watchdog")
    (kernel.root / "class/watchdog0/state").unlink()
    assert has_facts(watchdog.why_unfit(SOFTDOG), "systemd holds")


@pytest.mark.parametrize(
    ("timeout", "is_refused"), [("30s", True), ("0", False), ("infinity", False)]
)
def test_systemd_would_take_the_first_watchdog(watchdog, kernel, timeout, is_refused):
    kernel.systemds_timeout = timeout
    line = watchdog.why_unfit(SOFTDOG)
    assert has_facts(line, "systemd … RuntimeWatchdogSec=0") if is_refused else line is None


def test_systemd_may_keep_a_hardware_watchdog_beside_softdog(watchdog, kernel):
    kernel.register(HARDWARE)
    kernel.open("systemd", "watchdog")
    kernel.systemds_timeout = "30s"
    assert watchdog.why_unfit(SOFTDOG) is None
    assert watchdog.load(SOFTDOG) is None
    assert "modprobe softdog" in kernel.ran
    assert watchdog.why_unfit(SOFTDOG) is None
    kernel.open("wd_keepalive", "watchdog1")
    assert has_facts(watchdog.why_unfit(SOFTDOG), "wd_keepalive holds")


@pytest.mark.parametrize("named", ["watchdog", "watchdog0"])
@pytest.mark.parametrize("opened", ["watchdog", "watchdog0"])
def test_a_watchdog_that_pillar_names_has_to_be_free(watchdog, kernel, named, opened):
    kernel.register(HARDWARE)
    device = str(kernel.root / "dev" / named)
    assert watchdog.why_unfit(device) is None
    kernel.open("systemd", opened)
    assert has_facts(watchdog.why_unfit(device), f"systemd holds the watchdog {device}")


def test_another_watchdog_than_systemds_is_free(watchdog, kernel):
    kernel.register(HARDWARE)
    kernel.open("systemd", "watchdog")
    assert watchdog.why_unfit(kernel.register("IPMI")) is None


def test_cmhas_own_softdog_is_no_watchdog_for_pillar_to_name(watchdog, kernel):
    """Nothing would load it at the next boot."""
    link, named = kernel.root / "cmha-softdog", str(kernel.root / "dev/watchdog")
    watchdog.SOFTDOG, device = str(link), kernel.register(SOFT)
    assert watchdog.why_unfit(named) is None  # the administrator has loaded it
    link.symlink_to(device)
    assert has_facts(watchdog.why_unfit(named), f"{named} … softdog … next boot")
    assert watchdog.why_unfit(kernel.register(HARDWARE)) is None


def test_nobody_holds_dev_null(watchdog, kernel):
    kernel.register(HARDWARE)
    kernel.open("systemd", "watchdog")
    assert watchdog.why_unfit("/dev/null") is None


def test_a_watchdog_that_is_missing(watchdog, kernel):
    device = str(kernel.root / "dev/watchdog")
    assert has_facts(watchdog.why_unfit(device), f"{device} is missing … driver … softdog")
    # after a boot, too, it isn't there until SBD's unit has loaded its driver
    kernel.unit = "[Service]\nExecStartPre=/sbin/modprobe iTCO_wdt\n"
    assert watchdog.why_unfit(device) is None


def test_a_kernel_that_refuses_the_module(watchdog, kernel):
    kernel.takes_module = False
    assert has_facts(watchdog.load(SOFTDOG), "modprobe softdog … kernel's log")


def test_softdog_is_not_loaded_beside_a_watchdog_that_pillar_names(watchdog, kernel):
    assert (watchdog.load(kernel.register(HARDWARE)), kernel.ran) == (None, [])

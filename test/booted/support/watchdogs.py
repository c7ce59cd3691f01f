"""The hosts' stand-in for softdog, and the resets that the lab has seen."""

from cmhalab import hosts, settings, waiting

DEVICE = "/dev/watchdog0"
ATTRIBUTES = "/sys/class/watchdog/watchdog0"
_WITHOUT = "/etc/lab-without-softdog"


def resets(lab, host, since=0):
    """Each with ``at`` (time.monotonic) and ``by``: see cmhalab.hosts.resets."""
    all_ = hosts.resets(settings.from_environment(lab.environment), host)
    return [each for each in all_ if each.at > since]


def wait_for_reset(lab, host, since=0, seconds=120):
    """The host's first reset since a time. Returns when the host is up again."""
    waiting.wait_until(lambda: resets(lab, host, since), seconds, lambda: f"{host} wasn't reset")
    hosts.boot(lab.touched(), [host])
    return resets(lab, host, since)[0]


def is_armed(lab, host):
    return lab.on(host, "cat", f"{ATTRIBUTES}/state", check=False) == "active"


def remove_module(lab, host):
    """modprobe finds no softdog from now on, also after a boot. One that is loaded stays until then."""
    lab.on(host, "touch", _WITHOUT)


def restore_module(lab, host):
    lab.on(host, "rm", _WITHOUT)

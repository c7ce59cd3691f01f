"""How a test gets a service started where the start guard would refuse."""

from contextlib import contextmanager

# A pair of an earlier release has no guard, nor has a host without systemd
_SWITCH = '[ ! -e /usr/lib/cmha/guard ] || /bin/sh /usr/lib/cmha/guard "$1"'
# For a benchmark's floor: a guard that is only switched off is still asked, which takes time
REMOVE_GUARD = "rm -f /etc/systemd/system/*.service.d/cmha-guard.conf && systemctl daemon-reload"


@contextmanager
def past_the_guard(lab, host):
    lab.on(host, "sh", "-c", _SWITCH, "sh", "off")
    try:
        yield
    finally:
        lab.on(host, "sh", "-c", _SWITCH, "sh", "on")

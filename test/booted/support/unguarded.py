"""How a test gets a service started where the start guard would refuse."""

from contextlib import contextmanager

# A pair of an earlier release has no guard, nor has a host without systemd
_SWITCH = '[ ! -e /usr/lib/cmha/guard ] || /bin/sh /usr/lib/cmha/guard "$1"'
# For a benchmark's floor. A guard that is only switched off is still asked, and the units of a stop by hand
# run in maintenance mode too; both take time. Such a unit that is active would still hear of the next stop.
REMOVE_GUARD_AND_HOLD = """set -e
cd /etc/systemd/system
systemctl stop 'cmha-hold@*.service'
rm -f *.service.d/cmha-guard.conf *.d/cmha-hold.conf
systemctl daemon-reload
"""


@contextmanager
def past_the_guard(lab, host):
    lab.on(host, "sh", "-c", _SWITCH, "sh", "off")
    try:
        yield
    finally:
        lab.on(host, "sh", "-c", _SWITCH, "sh", "on")


def forget_what_has_served(lab, host):
    """Of that host's pair. Without a record, the start guard lets it start on another database."""
    lab.on(host, "crm_attribute", "--set-name", "cmha-record", "--name", "cmha-served", "--delete")

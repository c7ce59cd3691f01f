"""Stops past Pacemaker, and what the pair makes of them."""

import contextlib

from guide import wait_for
from labs import CMS

HOLDS = "/run/cmha-hold"
_SCREEN = "/root/terminal"
# A login on a pseudo-terminal, which wall finds as it finds that of ssh
_LOGIN = f"sleep infinity | script --quiet --flush --command 'login -f root' {_SCREEN}"


def record_of(host):
    return f"/run/cmha-{'server' if host in CMS else 'agent'}/life"


def is_held(lab, host):
    return lab.code(host, "test", "-e", HOLDS) == 0


def wait_for_monitor(lab, host):
    """Until Pacemaker has asked the resource agent once more, and has acted on the answer."""
    now = lab.on(host, "cut", "-d", ".", "-f", "1", "/proc/uptime")
    wait_for(lab, host, f"[ $(cut -d ' ' -f 8 {record_of(host)}) -gt {int(now) + 1} ]", 180)
    lab.on(host, "timeout", "300", "crm_resource", "--wait")


@contextlib.contextmanager
def terminal(lab, host):
    """Yields a function that waits for a text on a terminal of that host, and returns all that is there."""
    lab.on(host, "rm", "-f", _SCREEN)
    lab.on(host, "systemd-run", "--unit=terminal", "--collect", "sh", "-c", _LOGIN)
    wait_for(lab, host, f"grep -q 'root@' {_SCREEN}")

    def shows(text):
        wait_for(
            lab, host, f"tr -d '[:space:]' <{_SCREEN} | grep -qF '{''.join(text.split())}'", 30
        )
        return "".join(lab.on(host, "cat", _SCREEN).split())

    try:
        yield shows
    finally:
        lab.on(host, "systemctl", "kill", "--signal=KILL", "terminal", check=False)

"""Stops past Pacemaker, and what the pair makes of them."""

import contextlib

from guide import wait_for
from labs import CMS
from starts_by_hand import service_of

_SCREEN = "/root/terminal"
# A login on a pseudo-terminal, which wall finds as it finds that of ssh
_LOGIN = f"sleep infinity | script --quiet --flush --command 'login -f root' {_SCREEN}"


def record_of(host):
    return f"/run/cmha-{'server' if host in CMS else 'agent'}/life"


def is_held(lab, host):
    return 'name="cmha-stopped"' in lab.cib(host)


def wait_for_monitor(lab, host):
    """Until Pacemaker has asked the resource agent once more, and has acted on the answer."""
    now = lab.on(host, "cut", "-d", ".", "-f", "1", "/proc/uptime")
    wait_for(lab, host, f"[ $(cut -d ' ' -f 8 {record_of(host)}) -gt {int(now) + 1} ]", 180)
    lab.on(host, "timeout", "300", "crm_resource", "--wait")


def wait_for_watch(lab, host):
    """Until systemd would tell the start guard of a stop."""
    wait_for(lab, host, f"systemctl is-active --quiet cmha-hold@{service_of(host)}", 30)


def stop_and_listen(lab, host, unit=None):
    """A person's stop. Returns the lines that the terminals get, from the journal, which has them too."""
    lab.on(host, "journalctl", "--sync")
    cursor = lab.on(host, "journalctl", "--lines=0", "--show-cursor", "--quiet").split()[-1]
    lab.on(host, "systemctl", "stop", unit or service_of(host))
    lab.on(host, "journalctl", "--sync")
    lines = lab.on(host, "journalctl", f"--after-cursor={cursor}", "--output=cat").splitlines()
    return [each for each in lines if each.startswith("cmha: ")]


@contextlib.contextmanager
def drop_in(lab, hosts, text, unit=None):
    """A site's own lines for the unit of the pair's service, or for another one."""
    folder = f"/run/systemd/system/{unit or service_of(hosts[0])}.service.d"
    for host in hosts:
        lab.on(host, "mkdir", "-p", folder)
        lab.write(host, f"{folder}/site.conf", text)
        lab.on(host, "systemctl", "daemon-reload")
    try:
        yield
    finally:
        for host in hosts:
            lab.on(host, "sh", "-ec", f"rm {folder}/site.conf; systemctl daemon-reload")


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

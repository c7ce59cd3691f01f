"""A whole site's pause and resume as docs/operations.md has them, and the work between the two."""

import activity
import procedures
import whole_site
from day_two import SERVER
from labs import CMS, HOSTS, MGMT
from mgmt_hosts import enabled_units, processes
from starts_by_hand import service_of

PAUSE, _, RESUME = (
    line.replace("site=east", "site=lab")
    for line in procedures.lines("operations.md", procedures.PLANNED_WORK)
)
# An empty package of the service $1 and the version $2, which runs $3 after its installation
INSTALL = """
rm -rf /root/next
mkdir -p /root/next/DEBIAN
printf '%s\\n' "Package: cloudera-manager-${1##*-}" "Version: $2" 'Architecture: all' 'Maintainer: lab' \\
    'Description: stand-in' >/root/next/DEBIAN/control
printf '%s\\n' '#!/bin/sh -e' "systemctl enable $1" "$3" >/root/next/DEBIAN/postinst
chmod 755 /root/next/DEBIAN/postinst
dpkg-deb --build /root/next /root/next.deb
dpkg --install /root/next.deb
"""


def typed(lab, line, code=0):
    """What a line prints at the master."""
    shown, _, exit_code = lab.on("master", "sh", "-c", f"{line} 2>&1; echo $?").rpartition("\n")
    print(f"# {line}", shown, sep="\n")
    assert int(exit_code) == code, shown
    return shown


def pause(lab):
    shown = typed(lab, PAUSE)
    assert RESUME in shown.splitlines()[-1]
    assert [lab.on(host, "pgrep", "-f", "cmf.Main", check=False) for host in CMS] == ["", ""]
    assert [processes(lab, host) for host in HOSTS] == [[]] * len(HOSTS)


def install(lab, version, hosts=HOSTS, *, restarts=False):
    for host in hosts:
        script = f"systemctl restart {service_of(host)}" if restarts else ""
        lab.on(host, "sh", "-ec", INSTALL, "sh", service_of(host), version, script)


def list_paused(lab, dead=()):
    pairs = {"cms": CMS, "mgmt": MGMT}
    hosts = {name: active_host(lab, sorted({*pair} - {*dead})) for name, pair in pairs.items()}
    return [pair for pair, host in hosts.items() if 'name="cmha-pause"' in lab.cib(host)]


def active_host(lab, hosts):
    """One that is in its cluster."""
    return next(host for host in hosts if lab.code(host, "crm_mon", "-1") == 0)


def list_servers(lab, since):
    return [life.host for life in lab.active(since) if life.service == SERVER]


def assert_the_site_serves(lab, since):
    assert [whole_site.is_served(lab, pair) for pair in ("cms", "mgmt")] == [True, True]
    assert lab.faults() == []
    assert [enabled_units(lab, host) for host in HOSTS] == [[]] * len(HOSTS)
    assert activity.overlaps(lab.active(since)) == []

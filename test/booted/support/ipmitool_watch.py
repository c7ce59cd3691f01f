"""The command lines of ipmitool and of its callers, on the hosts of the pair cms."""

from labs import CMS

ASKS, SWITCHES_OFF = "chassis power status", "chassis power off"
ARGUMENTS = "/root/arguments"
# ipmitool soon hides its password. So this stands before it, and notes its own and its callers' arguments.
WATCHER = f"""#!/bin/sh
pid=$$
while [ "$pid" -gt 1 ]; do
    tr '\\0' ' ' </proc/$pid/cmdline && echo
    pid=$(awk '/^PPid:/ {{print $2}}' /proc/$pid/status)
done >>{ARGUMENTS}
exec /usr/bin/ipmitool.real "$@"
"""


def watch_ipmitool(lab, host):
    lab.write(host, "/root/watcher", WATCHER)
    lab.on(host, "cp", "/usr/bin/ipmitool", "/usr/bin/ipmitool.real")
    lab.on(host, "install", "/root/watcher", "/usr/bin/ipmitool")


def arguments_during(lab, command):
    for host in CMS:
        lab.write(host, ARGUMENTS, "")
    command(lab)
    seen = "".join(lab.on(host, "cat", ARGUMENTS) for host in CMS)
    assert ASKS in seen
    return seen

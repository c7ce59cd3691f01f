"""Runs in the guest of nfs-image, which has the real softdog and sysrq. Prints what it sees, until its
watchdog resets it."""

import json
import os
import signal
import subprocess
import time

import softdog_trial

LINK = "/run/cmha-softdog"
SECONDS = 5

# In the place of a host's init
LOOKS = """#!/bin/sh
ls /sys/class/watchdog
[ -d /sys/class/net/lo ] && echo other classes
for sysrq in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do
    if [ $sysrq -ef /dev/null ]; then echo covered; elif [ -e $sysrq ]; then echo reachable; fi
done
"""


def lines(*command):
    return subprocess.check_output(command, text=True).splitlines()


def feed():
    fd = os.open(LINK, os.O_WRONLY)
    softdog_trial.ioctl(fd, softdog_trial.SETTIMEOUT, SECONDS)
    while os.write(fd, b"\0"):
        time.sleep(0.5)


def trial():
    os.makedirs("/dev/.softdog/class")
    with open("/sbin/init.new", "w") as init:
        init.write(LOOKS)
    os.chmod(init.name, 0o755)
    os.replace(init.name, "/sbin/init")
    yield "a host before", lines("unshare", "--mount", "/lab-init")
    lines("/softdog")
    lines("/softdog")  # as at SBD's next start
    yield "link", os.readlink(LINK)
    yield "the machine", lines("/sbin/init")
    yield "a host", lines("unshare", "--mount", "/lab-init")
    yield "trial", dict(softdog_trial.trial(os.readlink(LINK)))
    feeder = os.fork() or feed()
    time.sleep(2 * SECONDS)
    os.kill(feeder, signal.SIGSTOP)
    frozen = time.monotonic()
    while (seconds := time.monotonic() - frozen) < 4 * SECONDS:
        yield "alive after the freeze", seconds
        time.sleep(0.2)


if __name__ == "__main__":
    for name, seen in trial():
        print("\nseen", json.dumps([name, seen]))

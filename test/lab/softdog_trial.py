"""Tries a softdog that was just loaded, leaves it disarmed, and prints what it did, as JSON.

It runs in a host of the lab, on the stand-in, and in the guest of QEMU, on the real module. Nowhere else:

    python3 softdog_trial.py DEVICE
"""

import errno
import fcntl
import json
import os
import signal
import struct
import sys
from pathlib import Path

# linux/watchdog.h
GETSUPPORT, SETOPTIONS, KEEPALIVE = 0x80285700, 0x80045704, 0x80045705
SETTIMEOUT, GETTIMEOUT, GETTIMELEFT, UNKNOWN = 0xC0045706, 0x80045707, 0x8004570A, 0x8004577F
DISABLECARD, ENABLECARD = 1, 2

# What both have to print
EXPECTED = {
    "loaded": ["Software Watchdog", "inactive", "60", "0"],
    "opened": "active",
    "a second opener": "EBUSY",
    "its name": "Software Watchdog",
    "timeouts": ["EINVAL", "EINVAL", 65535, 300],
    "its timeout": [300, "300"],
    "keepalive": 0,
    "time left": "ENOTSUP",
    "another command": "ENOTTY",
    "read": "EINVAL",
    "disabled": "inactive",
    "written to while disabled": "inactive",
    "enabled": "active",
    "closed": "active",
    "closed after V and more": "active",
    "closed after V": "inactive",
    "its holder killed": "active",
    "closed as SBD does": ["inactive", "300"],
    "closed without a write, while that V still counts": "inactive",
}


def outcome(call, *arguments):
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def ioctl(fd, command, value=0):
    return outcome(lambda: struct.unpack("i", fcntl.ioctl(fd, command, struct.pack("i", value)))[0])


def trial(device):
    def shown(name="state"):
        return Path("/sys/class/watchdog", Path(device).name, name).read_text().strip()

    def after_close(*writes):
        fd = os.open(device, os.O_WRONLY)
        for data in writes:
            os.write(fd, data)
        os.close(fd)
        return shown()

    yield "loaded", [shown(name) for name in ("identity", "state", "timeout", "nowayout")]
    fd = os.open(device, os.O_RDWR)
    yield "opened", shown()
    yield "a second opener", outcome(os.open, device, os.O_WRONLY)
    yield "its name", fcntl.ioctl(fd, GETSUPPORT, bytes(40))[8:].rstrip(b"\0").decode()
    yield "timeouts", [ioctl(fd, SETTIMEOUT, seconds) for seconds in (0, 65536, 65535, 300)]
    yield "its timeout", [ioctl(fd, GETTIMEOUT), shown("timeout")]
    yield "keepalive", ioctl(fd, KEEPALIVE)
    yield "time left", ioctl(fd, GETTIMELEFT)
    yield "another command", ioctl(fd, UNKNOWN)
    yield "read", outcome(os.read, fd, 1)
    ioctl(fd, SETOPTIONS, DISABLECARD)
    yield "disabled", shown()
    os.write(fd, b"\0")
    yield "written to while disabled", shown()
    ioctl(fd, SETOPTIONS, ENABLECARD)
    yield "enabled", shown()
    os.close(fd)
    yield "closed", shown()
    yield "closed after V and more", after_close(b"V", b"\0")
    yield "closed after V", after_close(b"V\n")
    if not os.fork():
        os.open(device, os.O_WRONLY)
        os.kill(os.getpid(), signal.SIGKILL)
    os.wait()
    yield "its holder killed", shown()
    fd = os.open(device, os.O_WRONLY)
    ioctl(fd, SETOPTIONS, DISABLECARD)
    os.write(fd, b"V")
    os.close(fd)
    yield "closed as SBD does", [shown(), shown("timeout")]
    yield "closed without a write, while that V still counts", after_close()


if __name__ == "__main__":
    print(json.dumps(dict(trial(sys.argv[1]))))

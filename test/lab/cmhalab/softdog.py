"""A stand-in for the kernel's softdog, for one boot of one host: its files, served by FUSE, and its timer.

It runs outside of the host, and ends with EXPIRED when the timer does; the keeper then cuts the power.
Started by `watchdog.Watchdog` as: python3 -m cmhalab.softdog FD

Source: Linux 6.1, drivers/watchdog/watchdog_dev.c and softdog.c.
"""

import errno
import os
import select
import stat
import struct
import sys
import time

from . import fuse

EXPIRED = 99

LOAD = "load"  # opened by the stand-in for modprobe
DEVICE = "watchdog0"
CLASS = "class"  # a host's /sys/class/watchdog
STATE = f"{CLASS}/{DEVICE}/state"

IDENTITY = "Software Watchdog"
DEFAULT_TIMEOUT, LONGEST_TIMEOUT = 60, 65535

# linux/watchdog.h
WDIOC_GETSUPPORT = 0x80285700
WDIOC_GETBOOTSTATUS = 0x80045702
WDIOC_SETOPTIONS, WDIOC_KEEPALIVE = 0x80045704, 0x80045705
WDIOC_SETTIMEOUT, WDIOC_GETTIMEOUT = 0xC0045706, 0x80045707
WDIOC_GETTIMELEFT = 0x8004570A
WDIOS_DISABLECARD, WDIOS_ENABLECARD = 1, 2
WDIOF_SETTIMEOUT, WDIOF_MAGICCLOSE, WDIOF_KEEPALIVEPING = 0x80, 0x100, 0x8000


class Softdog:
    """The files of `fuse.Server`."""

    def __init__(self):
        self.is_loaded = False
        self.is_open = False
        self.may_stop = False  # at the close: the last write had the magic character
        self.timeout = DEFAULT_TIMEOUT
        self.deadline = None  # while it is armed

    def time_left(self):
        return None if self.deadline is None else max(0, self.deadline - time.monotonic())

    def modes(self):
        directory, secret = stat.S_IFDIR | 0o755, stat.S_IFREG | 0o600
        modes = {"": directory, CLASS: directory, LOAD: secret}
        if self.is_loaded:
            modes |= {DEVICE: secret, f"{CLASS}/{DEVICE}": directory}
            modes |= dict.fromkeys(self._attributes(), stat.S_IFREG | 0o444)
        return modes

    def _attributes(self):
        return {
            f"{CLASS}/{DEVICE}/identity": IDENTITY,
            f"{CLASS}/{DEVICE}/nowayout": 0,
            f"{CLASS}/{DEVICE}/timeout": self.timeout,
            STATE: "inactive" if self.deadline is None else "active",
        }

    def open(self, path):
        if path == LOAD:
            self.is_loaded = True
        elif path == DEVICE:
            if self.is_open:
                raise fuse.refusal(errno.EBUSY)
            self.is_open = True
            self._start()

    def read(self, path):
        if path not in self._attributes():
            raise fuse.refusal(errno.EINVAL)
        return f"{self._attributes()[path]}\n".encode()

    def write(self, path, data):
        if path != DEVICE:
            raise fuse.refusal(errno.EACCES)
        self.may_stop = b"V" in data
        self._ping()

    def release(self, path):
        if path != DEVICE:
            return
        self.is_open = False
        if self.may_stop and self.deadline is not None:
            self.may_stop, self.deadline = False, None
        self._ping()

    def ioctl(self, path, command, argument):
        if path != DEVICE:
            raise fuse.refusal(errno.ENOTTY)
        if command == WDIOC_SETOPTIONS:
            self._set_options(argument())
            return b""
        if command == WDIOC_KEEPALIVE:
            self._ping()
            return b""
        if command == WDIOC_SETTIMEOUT:
            self._set_timeout(argument())
        options = WDIOF_SETTIMEOUT | WDIOF_MAGICCLOSE | WDIOF_KEEPALIVEPING
        answers = {
            WDIOC_GETSUPPORT: struct.pack("II32s", options, 0, IDENTITY.encode()),
            WDIOC_GETBOOTSTATUS: struct.pack("i", 0),
            WDIOC_SETTIMEOUT: struct.pack("i", self.timeout),
            WDIOC_GETTIMEOUT: struct.pack("i", self.timeout),
        }
        if command not in answers:
            raise fuse.refusal(errno.EOPNOTSUPP if command == WDIOC_GETTIMELEFT else errno.ENOTTY)
        return answers[command]

    def _set_options(self, options):
        if options & WDIOS_DISABLECARD:
            self.deadline = None
        if options & WDIOS_ENABLECARD:
            self._start()

    def _set_timeout(self, seconds):
        if not 1 <= seconds <= LONGEST_TIMEOUT:
            raise fuse.refusal(errno.EINVAL)
        self.timeout = seconds
        self._ping()

    def _start(self):
        if self.deadline is None:
            self.deadline = time.monotonic() + self.timeout

    def _ping(self):
        if self.deadline is not None:
            self.deadline = time.monotonic() + self.timeout


def main(fd):
    os.set_blocking(fd, False)
    softdog = Softdog()
    server = fuse.Server(fd, softdog)
    while True:
        # Also after the deadline: on a busy machine, a keepalive may have waited for this process.
        if select.select([fd], [], [], softdog.time_left())[0]:
            try:
                server.answer()
            except OSError as error:
                if error.errno != errno.ENODEV:
                    raise
                return 0  # sysvinit's last scripts unmount by force, just before the host ends
        if softdog.time_left() == 0:
            return EXPIRED


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1])))

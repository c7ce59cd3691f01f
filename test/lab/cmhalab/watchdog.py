"""A host's watchdog as the keeper has it: a process of `softdog`, for as long as the host has power."""

import os
import subprocess
import sys

from . import fuse, softdog
from .shell import run

IN_HOSTS = "/dev/.softdog"  # see lab-init and modprobe-stand-in, in disk/minion/usr/local/sbin


class Watchdog:
    def __init__(self, place):
        self.place = place
        place.mkdir(exist_ok=True)
        fd = os.open("/dev/fuse", os.O_RDWR)
        try:
            mount = ("mount", "--internal-only", "-t", "fuse", "-o", fuse.mount_options(fd))
            run(*mount, "softdog-stand-in", place, pass_fds=[fd])
            self.process = subprocess.Popen(
                [sys.executable, "-S", "-m", softdog.__name__, str(fd)],
                stdin=subprocess.DEVNULL,
                pass_fds=[fd],
            )
        finally:
            os.close(fd)

    def binds(self):
        """For systemd-nspawn."""
        return [f"--bind={self.place}:{IN_HOSTS}"]

    def has_expired(self):
        return self.process.poll() == softdog.EXPIRED

    def is_armed(self):
        try:
            return (self.place / softdog.STATE).read_text() == "active\n"
        except FileNotFoundError:  # nobody has loaded it
            return False
        except OSError:  # its process has ended, or is about to
            return self.process.wait() == softdog.EXPIRED

    def remove(self):
        self.process.kill()
        self.process.wait()
        run("umount", "--lazy", "--no-canonicalize", self.place)

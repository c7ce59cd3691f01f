"""Since when this host has been up."""

import os
import time

import salt.utils.files
import salt.utils.path

_UPTIME = "/proc/uptime"


_FIRST_PROCESS = "/proc/1/stat"


def booted():
    """When this host has booted, in seconds of the epoch, by its own clock."""
    return int(time.time() - up())


def up():
    """For how many seconds this host has been up: since its first process began, since in a container the
    rest is the machine's.

    Source: ``proc(5)``. Salt's ``status.uptime`` would count the users who are logged in, too.
    """
    with salt.utils.files.fopen(_UPTIME) as file:
        of_machine = float(file.read().split()[0])
    with salt.utils.files.fopen(_FIRST_PROCESS) as file:
        # after the name, which may have spaces; in clock ticks since the machine has booted
        ticks = int(file.read().rpartition(")")[2].split()[19])
    return of_machine - ticks / os.sysconf("SC_CLK_TCK")

"""A host whose clock can jump: commands that run there.

It is a stand-in (clock.c). The times of files stay the machine's, and a wait that began before a jump ends as
if there had been none. Debian's libfaketime can't be used: with it, Python 3.11 can't sleep.
"""

from pathlib import Path

DAY = 24 * 60 * 60

_OFFSET = "/etc/lab-clock"
_LIBRARY = "/usr/lib/lab-clock.so"
_BUILD = f"""
apt-get -qq install tcc >/dev/null
head -c 8 /dev/zero >{_OFFSET}
printf %s "$1" | tcc -shared -nostdlib -DOFFSET='"{_OFFSET}"' -o {_LIBRARY} -
echo {_LIBRARY} >/etc/ld.so.preload
"""

# Programs that start after it have the host's own clock; after a boot, all have
INSTALL = ("sh", "-ec", _BUILD, "sh", Path(__file__).with_suffix(".c").read_text())


def off_by(seconds):
    """From now on the clock is so many seconds ahead of the machine's, also after a boot."""
    write = f"open({_OFFSET!r}, 'r+b', 0).write(struct.pack('q', {seconds}))"
    return ("python3", "-c", f"import struct; {write}")

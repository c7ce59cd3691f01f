"""
Files that others have written, too: a change of one is there whole, or not at all, whatever becomes of it.
"""

import contextlib
import errno
import os
import shutil
import stat
import tempfile

from _cmha.util import path_walk, private_file, regular_file


@contextlib.contextmanager
def replaced(path):
    """
    Change a file with a tool that needs a path. The tool gets a copy that no other user can reach, which
    ``private_file`` puts in place when the body has ended well, with the mode, owner and labels of the file.

    path
        The file; it may not be there yet.

    Gives the path of the copy. Raises ``OSError`` where there is no room for it.
    """
    real = os.path.realpath(path)
    if real != os.path.abspath(path):
        with path_walk.walk(path if os.path.lexists(path) else os.path.dirname(path)) as place:
            if place.strangers:
                raise OSError(
                    errno.ELOOP, "the path contains a symlink that another user owns", path
                )
            there = os.readlink(f"/proc/self/fd/{place.directory}")
            real = os.path.join(there, os.path.basename(path) if place.name == "." else place.name)
    with tempfile.TemporaryDirectory() as own, private_file.writing(real, 0o600) as new:
        draft = os.path.join(own, os.path.basename(real))
        with (
            open(draft, "wb") as copy,
            contextlib.suppress(FileNotFoundError),
            regular_file.open_binary(real) as old,
        ):
            shutil.copyfileobj(old, copy)
            _copy_rights(old.fileno(), new.fileno())
        os.chmod(draft, stat.S_IMODE(os.fstat(new.fileno()).st_mode))
        yield draft
        os.fchmod(new.fileno(), stat.S_IMODE(os.stat(draft).st_mode))
        with open(draft, "rb") as copy:
            shutil.copyfileobj(copy, new)


def _copy_rights(old, new):
    seen = os.fstat(old)
    os.fchown(new, seen.st_uid, seen.st_gid)
    os.fchmod(new, seen.st_mode & 0o777)
    with contextlib.suppress(OSError):  # not each file system has them
        for name in os.listxattr(old):
            os.setxattr(new, name, os.getxattr(old, name))

"""
Files that others have written, too: a change of one is there whole, or not at all, whatever becomes of it.
"""

import contextlib
import os
import shutil
import tempfile


def __virtual__():
    return True


@contextlib.contextmanager
def replaced(path):
    """
    Change a file as a copy beside it, which takes its place, with its mode and its owner, when the body has
    ended well.

    path
        The file; it may not be there yet.

    Gives the path of the copy. Raises ``OSError`` where there is no room for it.
    """
    path = os.path.realpath(path)
    handle, new = tempfile.mkstemp(dir=os.path.dirname(path), prefix=f".{os.path.basename(path)}-")
    os.close(handle)
    try:
        if os.path.exists(path):
            shutil.copy2(path, new)
            there = os.stat(path)
            os.chown(new, there.st_uid, there.st_gid)
        yield new
        os.replace(new, path)
    except BaseException:
        os.unlink(new)
        raise

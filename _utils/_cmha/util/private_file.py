"""
Files that hold a secret: nobody else may read them from their first moment on, and they are there whole, or
not at all.
"""

import hashlib
import os
import tempfile


def __virtual__():
    return True


def put(path, content, mode, directory=0o755):
    """
    Write a file, in place of one that may be there.

    path, content, mode, directory
        See ``beside``.
    """
    new = beside(path, content, mode, directory)
    try:
        os.replace(new, path)
    except OSError:
        os.unlink(new)
        raise


def digest(path):
    """
    SHA-256 of a file, in hexadecimal, by which it is compared without being shown; ``None`` where there is
    none.

    path
        The path.
    """
    try:
        with open(path, "rb") as file:
            return hashlib.sha256(file.read()).hexdigest()
    except FileNotFoundError:
        return None


def beside(path, content, mode, directory=0o755):
    """
    Write a file of another name beside a path.

    path
        The path.
    content
        Bytes.
    mode
        Of the file, a number.
    directory
        Of its directory, where that isn't there yet.

    Returns the path of the file. It belongs to this process's user and group, also in a directory that gives
    its own group to its files.
    """
    where, name = os.path.split(path)
    os.makedirs(where, mode=directory, exist_ok=True)
    handle, new = tempfile.mkstemp(dir=where, prefix=f".{name}-")
    try:
        with os.fdopen(handle, "wb") as file:
            os.fchmod(handle, mode)
            os.fchown(handle, os.geteuid(), os.getegid())
            file.write(content)
            file.flush()
            os.fsync(handle)
    except BaseException:
        os.unlink(new)
        raise
    return new

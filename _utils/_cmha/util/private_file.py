"""
A file has its mode from its first moment on, and is there whole, or not at all.

Another user may own the directory, so all is done by descriptor. A link at the path is replaced.
"""

import contextlib
import errno
import hashlib
import os
import stat

from _cmha.util import path_walk


def put(path, content, mode, directory=0o755):
    """
    Write a file, in place of one that may be there.

    path, content, mode, directory
        See ``beside``.
    """
    with writing(path, mode, directory) as file:
        file.write(content)


@contextlib.contextmanager
def writing(path, mode, directory=None):
    """As ``put``, but gives the open file."""
    where, name = os.path.split(path)
    with open_directory(where, directory) as place, _draft(place, name, mode) as file:
        yield file
        _finish(file)
        os.replace(file.name, name, src_dir_fd=place, dst_dir_fd=place)


@contextlib.contextmanager
def open_directory(path, mode=None):
    """
    Gives a descriptor for ``dir_fd``. Another user's link may lead only to a directory of that user's.
    With a ``mode``, a missing directory is made.
    """
    if mode is not None and path and not os.path.lexists(path):
        above, name = os.path.split(path.rstrip("/"))
        with open_directory(above, 0o755) as parent, contextlib.suppress(FileExistsError):
            os.mkdir(name, mode, dir_fd=parent)
    with path_walk.walk(path) as place:
        if place.name != ".":
            raise OSError(errno.ENOTDIR, os.strerror(errno.ENOTDIR), path)
        if others := place.strangers - {os.fstat(place.directory).st_uid}:
            why = (
                f"a symlink owned by uid {min(others)} points to a directory owned by another user"
            )
            raise OSError(errno.ELOOP, why, path)
        try:
            yield place.directory
        except OSError as error:
            if isinstance(error.filename, str):  # a bare name wouldn't say where
                error.filename = os.path.join(path, error.filename)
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
    with open_directory(where, directory) as place, _draft(place, name, mode) as file:
        file.write(content)
        _finish(file)
    return os.path.join(where, file.name)


@contextlib.contextmanager
def _draft(place, name, mode):
    def create(new, flags):
        return os.open(new, flags, 0o600, dir_fd=place)

    with open(f".{name}-{os.urandom(4).hex()}", "xb", opener=create) as file:
        try:
            if not mode & stat.S_IROTH:  # else the group doesn't matter, and NFS may refuse
                os.fchown(file.fileno(), os.geteuid(), os.getegid())
            os.fchmod(file.fileno(), mode)
            yield file
        except BaseException:
            os.unlink(file.name, dir_fd=place)
            raise


def _finish(file):
    file.flush()
    os.fsync(file.fileno())

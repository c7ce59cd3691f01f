"""As much of the kernel's FUSE protocol as a few files need that are made up at each look.

Source: fuse(4), and linux/fuse.h.
"""

import errno
import os
import stat
import struct
from collections import namedtuple

Request = namedtuple("Request", "opcode unique node pid body")

LOOKUP, FORGET, GETATTR, SETATTR = 1, 2, 3, 4
OPEN, READ, WRITE, STATFS, RELEASE, INIT = 14, 15, 16, 17, 18, 26
OPENDIR, READDIR, RELEASEDIR, INTERRUPT, IOCTL, BATCH_FORGET = 27, 28, 29, 36, 39, 42
UNANSWERED = (FORGET, INTERRUPT, BATCH_FORGET)

VERSION = (7, 22)
LONGEST_WRITE = 4096
LONGEST_REQUEST = 16384
DIRECT_IO = 1  # each read and each write comes here
ROOT = 1

_REQUEST = struct.Struct("IIQQIII4x")
_ANSWER = struct.Struct("IiQ")
_ATTRIBUTES = struct.Struct("QQ44xII20x")
_ENTRY = struct.Struct("QQII")
_UNCACHED_NAME, _UNCACHED_ATTRIBUTES = bytes(32), bytes(16)
_PAGE = 4096  # the size of each file of sysfs


def mount_options(fd):
    return f"fd={fd},rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions"


def refusal(number):
    return OSError(number, os.strerror(number))


class Server:
    """Answers the kernel for ``files``, which has:

    modes()                                 each path that is there now, with its mode; the root is ""
    open(path), release(path)
    read(path)                              all of it
    write(path, data)
    ioctl(path, command, argument)          what the caller gets back. ``argument()`` reads its integer from
                                            its memory: FUSE brings none for a command that is declared _IOR
    """

    def __init__(self, fd, files):
        self.fd, self.files = fd, files
        self.paths = {ROOT: ""}
        self.answers = {
            INIT: lambda _: struct.pack("IIIIHHI", *VERSION, 0, 0, 0, 0, LONGEST_WRITE),
            STATFS: lambda _: struct.pack("40xIII28x", _PAGE, 255, _PAGE),
            LOOKUP: self._lookup,
            GETATTR: self._getattr,
            SETATTR: self._getattr,  # a shell's > truncates, which means nothing to a device
            OPENDIR: lambda _: bytes(16),
            READDIR: self._readdir,
            RELEASEDIR: lambda _: b"",
            OPEN: self._open,
            READ: self._read,
            WRITE: self._write,
            IOCTL: self._ioctl,
            RELEASE: self._release,
        }

    def answer(self):
        """One request, if its caller still waits."""
        try:
            message = os.read(self.fd, LONGEST_REQUEST)
        except BlockingIOError:
            return
        _, opcode, unique, node, _, _, pid = _REQUEST.unpack_from(message)
        if opcode in UNANSWERED:
            return
        request, error, body = Request(opcode, unique, node, pid, message[_REQUEST.size :]), 0, b""
        try:
            body = self.answers.get(opcode, _unknown)(request)
        except OSError as refused:
            error = refused.errno
        os.write(self.fd, _ANSWER.pack(_ANSWER.size + len(body), -error, unique) + body)

    def _node(self, path):
        for node, known in self.paths.items():
            if known == path:
                return node
        self.paths[len(self.paths) + 1] = path
        return len(self.paths)

    def _attributes(self, path):
        mode = self.files.modes().get(path)
        if mode is None:
            raise refusal(errno.ENOENT)
        return _ATTRIBUTES.pack(self._node(path), _PAGE, mode, 1)

    def _lookup(self, request):
        path = os.path.join(self.paths[request.node], os.fsdecode(request.body.rstrip(b"\0")))
        attributes = self._attributes(path)
        return struct.pack("Q", self._node(path)) + _UNCACHED_NAME + attributes

    def _getattr(self, request):
        return _UNCACHED_ATTRIBUTES + self._attributes(self.paths[request.node])

    def _readdir(self, request):
        (offset,) = struct.unpack_from("8xQ", request.body)
        inside = [
            (path, mode)
            for path, mode in self.files.modes().items()
            if path and os.path.dirname(path) == self.paths[request.node]
        ]
        entries = b""
        for following, (path, mode) in enumerate(inside[offset:], offset + 1):
            name = os.path.basename(path).encode()
            entries += _ENTRY.pack(self._node(path), following, len(name), stat.S_IFMT(mode) >> 12)
            entries += name + bytes(-len(name) % 8)
        return entries

    def _open(self, request):
        self.files.open(self.paths[request.node])
        return struct.pack("8xI4x", DIRECT_IO)

    def _read(self, request):
        offset, size = struct.unpack_from("8xQI", request.body)
        return self.files.read(self.paths[request.node])[offset : offset + size]

    def _write(self, request):
        data = request.body[40:]
        self.files.write(self.paths[request.node], data)
        return struct.pack("I4x", len(data))

    def _ioctl(self, request):
        command, address = struct.unpack_from("12xIQ", request.body)

        def argument():
            with open(f"/proc/{request.pid}/mem", "rb", buffering=0) as memory:
                return struct.unpack("i", os.pread(memory.fileno(), 4, address))[0]

        return bytes(16) + self.files.ioctl(self.paths[request.node], command, argument)

    def _release(self, request):
        self.files.release(self.paths[request.node])
        return b""


def _unknown(_):
    raise refusal(errno.ENOSYS)

"""Runs a command of Salt's in a process that has imported Salt already. On the lab's master it is `warm`:

    warm salt-run cmha.status

To import is half of what such a command does, and tests type hundreds. The first one leaves a process behind
that imports, and has a child for each command from then on. Nothing of the formula is kept there, and no
configuration. A command ends when its caller does; who wants to send it a signal types it without `warm`.
"""

import contextlib
import gc
import importlib
import json
import os
import runpy
import select
import signal
import socket
import sys

# In the host's own network. A host that gets another Salt gets another process.
ADDRESS = f"\0warm {sys.prefix}"
STREAMS = (0, 1, 2)
LONGEST_COMMAND = 2**18  # bytes

# What the commands import sooner or later; and so do all runners, which salt-run loads each time
MODULES = "cli.key cli.run cli.salt client master netapi output.highstate runner state".split()


def main(words):
    listening = _listening()
    if listening and os.fork() == 0:
        return _run(_serve(listening))
    if listening:
        listening.close()
    return _ask(words)


def _listening():
    """A socket to serve at; ``None`` where somebody has it."""
    listening = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    try:
        listening.bind(ADDRESS)
    except OSError:
        return listening.close()
    listening.listen()
    return listening


def _ask(words):
    """Has a command run with this process's streams; returns its exit code."""
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as server:
        while server.connect_ex(ADDRESS):  # who has the address is about to listen
            os.sched_yield()
        socket.send_fds(server, [json.dumps(words).encode()], STREAMS)
        return int(server.recv(16))


def _serve(listening):
    """Returns in the process of a command only, with its words."""
    os.setsid()
    _take([os.open(os.devnull, os.O_RDWR) for _ in STREAMS])
    _import_salt()
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # nobody waits for them
    while True:
        caller, _ = listening.accept()
        with caller:
            if os.fork() == 0:
                listening.close()
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                return _begin(caller)


def _import_salt():
    runners = os.listdir(importlib.import_module("salt.runners").__path__[0])
    names = [*MODULES, *(f"runners.{each[:-3]}" for each in runners if each.endswith(".py"))]
    for name in names:
        with contextlib.suppress(ImportError):
            importlib.import_module(f"salt.{name}")
    gc.freeze()


def _begin(caller):
    """Returns in a new process, with the command's words. This one tells the caller how it has ended."""
    words, streams, _, _ = socket.recv_fds(caller, LONGEST_COMMAND, len(STREAMS))
    command = os.fork()
    if command == 0:
        _take(streams)
        return json.loads(words)
    ended = os.pidfd_open(command)
    if ended not in select.select([ended, caller], [], [])[0]:
        os.kill(command, signal.SIGKILL)
    code = os.waitstatus_to_exitcode(os.waitpid(command, 0)[1])
    with contextlib.suppress(OSError):  # the caller is gone
        caller.send(str(code if code >= 0 else 128 - code).encode())
    return os._exit(0)


def _take(files):
    for stream, file in zip(STREAMS, files):
        os.dup2(file, stream)
        os.close(file)


def _run(words):
    """One of Salt's programs by its name, another one in Python by its path."""
    sys.argv = [os.path.join(os.path.dirname(sys.executable), words[0]), *words[1:]]
    runpy.run_path(sys.argv[0], run_name="__main__")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

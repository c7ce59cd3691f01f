"""
Whether two hosts hear each other where Corosync will speak.
"""

import contextlib
import select
import socket
import time

# What two hosts say to each other while they try whether they can: "I am here", and "I hear you".
_HERE, _HEARD = b"cmha: here", b"cmha: heard"
_BETWEEN_WORDS = 0.2


def reaches(own, peer, ports, seconds=5, may_run=False):
    """
    Whether this host and its peer hear each other on Corosync's UDP ports, tried with packets while no
    Corosync runs. Both have to try at the same time.

    own
        This host's address.
    peer
        The peer's address.
    ports
        List of ports.
    seconds
        How long to try.
    may_run
        Whether the peer's Corosync may run after all. Corosync 2 logs three alerts for each foreign packet,
        and doesn't read the lower of its two ports. So only that one gets packets until the peer answers.

    Returns a mapping of port to ``heard`` (both directions work), ``silent``, ``one way`` (the peer's
    packets come, and ours don't reach it), or why nothing could be tried.
    """
    tried = {int(port): "silent" for port in ports}
    with contextlib.ExitStack() as stack:
        lines = {}
        for port in tried:
            try:
                lines[stack.enter_context(_line(own, port))] = port
            except OSError as error:
                tried[port] = f"can't be used on {own}: {error.strerror}"
        _converse(lines, peer, seconds, tried, may_run)
    return {str(port): outcome for port, outcome in tried.items()}


def _line(own, port):
    line = socket.socket(socket.AF_INET6 if ":" in own else socket.AF_INET, socket.SOCK_DGRAM)
    try:
        line.bind((own, port))
    except OSError:
        line.close()
        raise
    return line


def _converse(lines, peer, seconds, tried, may_run):
    """Say what is heard, on each line, until both sides hear each other on all, or the time is over."""
    end = time.monotonic() + seconds
    while lines and time.monotonic() < end:
        is_spared = may_run and all(tried[port] == "silent" for port in lines.values())
        for line, port in lines.items():
            if is_spared and port != min(tried):
                continue
            with contextlib.suppress(OSError):  # a firewall's way to say no
                line.sendto(_HERE if tried[port] == "silent" else _HEARD, (peer, port))
        for line in select.select(list(lines), [], [], _BETWEEN_WORDS)[0]:
            word, (sender, *_) = line.recvfrom(64)
            if sender == peer and tried[lines[line]] != "heard":
                outcome = {_HERE: "one way", _HEARD: "heard"}.get(word)
                tried[lines[line]] = outcome or tried[lines[line]]
        if all(tried[port] == "heard" for port in lines.values()):
            # the peer may still wait for the word that it is heard
            end = min(end, time.monotonic() + 2 * _BETWEEN_WORDS)

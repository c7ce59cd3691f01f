"""
Which versions of Pacemaker can be in one cluster.

Pure functions. Source: Pacemaker's ``controld_utils.c`` (``feature_set_compatible``). A cluster takes the
feature set of its oldest node; whoever joins needs at least that one. So an old node may stay, and can't come
back when only newer ones are left.
"""

import itertools

from _cmha.util.findings import WARNING, Finding


def may_join(joining, there):
    """
    Whether a Pacemaker may join a cluster whose nodes all have another one.

    joining, there
        Feature sets, as ``3.16.1``; ``None`` where nobody knows one.

    The first number has to be the same, the second not less.
    """
    if not joining or not there:
        return True  # Pacemaker itself will say
    (first, second), (first_there, second_there) = (
        map(int, each.split(".")[:2]) for each in (joining, there)
    )
    return first == first_there and second >= second_there


def mixed(found, running):
    """
    What it means that hosts of a pair have different versions of Pacemaker: a finding for each that can't
    come back to the other, and nothing where both can.

    found
        By minion id a mapping with ``version`` and ``feature_set``, ``None`` where nobody knows.
    running
        The minion ids whose node is in the cluster.
    """
    return [
        _comes_not_back(host, other, found, host in running)
        for host, other in itertools.permutations(found, 2)
        if other in running
        and not may_join(found[host]["feature_set"], found[other]["feature_set"])
    ]


def apart(found):
    """
    Why hosts whose clusters are stopped aren't to be started with their versions of Pacemaker: the newer one
    may have been alone, and would keep the other one out. A line, or ``None``.

    found
        See ``mixed``.
    """
    for host, other in itertools.permutations(found, 2):
        if not may_join(found[host]["feature_set"], found[other]["feature_set"]):
            return (
                f"{host} has Pacemaker {found[host]['version']}, and {other} has the newer "
                f"{found[other]['version']}, so {host} might be unable to join the cluster; upgrade "
                f"Pacemaker on {host} first, then start the cluster on both hosts"
            )
    return None


def _comes_not_back(host, other, found, is_in):
    own, needed = found[host]["version"], found[other]["version"]
    if is_in:
        return Finding(
            "pacemaker-too-old-to-join",
            WARNING,
            f"{host} has Pacemaker {own}, and {other} has {needed}: if {host} leaves the cluster (after a "
            "crash, stop or reboot), it can't rejoin until its Pacemaker is upgraded",
            f"upgrade {host} next",
            host,
        )
    return Finding(
        "pacemaker-too-old-to-join",
        WARNING,
        f"{host} has Pacemaker {own}, which is too old to rejoin {other} with Pacemaker {needed}",
        f"upgrade Pacemaker on {host}, then run salt-run cmha.rejoin node={host}",
        host,
    )

"""
The states in which the master finds a host, each with the one line that says what it means and what to do.

Pure functions. What is seen of a host by its peer makes of silence something that one can act on.
"""

SILENT, SEEN, OFF, ALONE = "silent", "seen by its peer", "off", "silent as its peer"
NO_KEY, NO_MASTER, LATE = "no key", "no master", "late"
ERROR, WITHOUT_MODULES, ANOTHER_VERSION = "error", "without modules", "another version"

_LINES = {
    SILENT: "{host} doesn't answer this master; see that it and its salt-minion run",
    SEEN: "{host} doesn't answer this master, but {peer} sees it online: its cluster runs; "
    "restart salt-minion there, and if that doesn't help, salt-master here; a full disk does that, too: see "
    "df there",
    OFF: "{host} doesn't answer this master, and {peer} sees it offline: it is down, or cut off; see to it, "
    "then salt-run cmha.rejoin node={host}",
    ALONE: "{host} doesn't answer this master, and no cluster on {peer} says how {host} is; see that {host} "
    "and its salt-minion run",
    NO_KEY: "{host} has no accepted key at this master; if it is that host, run salt-key -a {host}; for a "
    "rejected key add --include-rejected, and start salt-minion there again",
    NO_MASTER: "{host} can't be asked: this master takes no job ({said}); see that salt-master runs, then "
    "run salt-run cmha.status; what has begun on {host} goes on",
    LATE: "{host} still works at {function} after {minutes} minutes; salt {host} saltutil.running shows it: "
    "something hangs there, as a package manager whose mirror is away",
    ERROR: "{said}",
    WITHOUT_MODULES: "{host} doesn't know {function} yet; run salt-run cmha.preflight, which gives it cmha's "
    "modules",
    ANOTHER_VERSION: "{host} answers {function} as another version of cmha does: {said}; run salt "
    "{host} saltutil.sync_all, then try again",
}


def __virtual__():
    return True


def line(state, host, **words):
    """
    What a state of a host means, and what to do.

    state
        One of this module's names.
    host
        Minion id.
    words
        ``function``, ``said``, ``peer``, where the state has them.
    """
    return _LINES[state].format(host=host, **words)


def of_another_cluster(host, seen):
    """
    The line on a host that has a cluster, and not its pair's.

    host
        Minion id.
    seen
        What shows that, see ``corosync.cluster``.
    """
    return (
        f"{host} belongs to another cluster ({seen}); nothing replaces it. If it is the same cluster, give "
        "its nodes those names in pillar (cmha:pairs:…:nodes:…:name); or, if only their addresses are new in "
        "pillar, stop it on both hosts, the standby first, then orchestrate. If it is an old one, remove it "
        "first"
    )


def seen_by_peer(host, peer, online):
    """
    The line on a silent host, with what its peer says.

    host, peer
        Minion ids.
    online
        Whether the peer's cluster has the host online; ``None`` when the peer doesn't say either.
    """
    state = ALONE if online is None else SEEN if online else OFF
    return line(state, host, peer=peer)

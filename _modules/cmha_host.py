"""The facts that the runner collects from a host for preflight, plan and status."""

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_host


def fitness(saltenv=None, pillarenv=None):
    """
    Collect the facts that preflight needs about this host. Changes nothing. It sends a few test packets to
    the peer, so call it on both hosts at the same time.

    saltenv, pillarenv
        The environments of the formula and of pillar; the default is what this minion is set to.

    Returns the host's platform, versions, network, cluster and fencing, and what the service needs here.
    ``Fitness`` in ``_utils/_cmha/util/host_facts.py`` describes each field.

    CLI Example: ``salt -L cms1,cms2 cmha_host.fitness``
    """
    return cmha_host.fitness(saltenv, pillarenv)


def ports(saltenv=None, pillarenv=None):
    """
    Test whether this host and its peer reach each other on Corosync's ports. Returns a mapping with only
    ``ports``, see ``fitness``.

    saltenv, pillarenv
        See ``fitness``.

    CLI Example: ``salt -L cms1,cms2 cmha_host.ports``
    """
    return cmha_host.ports(saltenv, pillarenv)


def packets(saltenv=None, pillarenv=None):
    """
    Test whether packets of Corosync's maximum size arrive from the peer. Call it on both hosts at the same
    time. Returns a mapping with only ``packets``, the result for each link.

    saltenv, pillarenv
        See ``fitness``.

    CLI Example: ``salt -L cms1,cms2 cmha_host.packets``
    """
    return cmha_host.packets(saltenv, pillarenv)


def digest(saltenv=None, pillarenv=None):
    """
    Return a digest of this host's cmha pillar, so that the master can compare the pillar of several hosts.

    saltenv, pillarenv
        See ``fitness``.

    CLI Example: ``salt cms1 cmha_host.digest``
    """
    return cmha_host.digest(saltenv, pillarenv)


def health(known=None, saltenv=None, pillarenv=None):
    """
    Collect the facts that status needs about this host and its cluster. Changes no cluster. It takes at most
    21 seconds even if something hangs, plus 4 for the API, and up to three times as long on a busy host. A
    hung mount adds 2 seconds, and an unresponsive fence device up to 25.

    An invalid pillar or an unknown platform doesn't stop the checks; it is reported in the result.

    known
        What the master knows of this host's pair: a mapping with ``resource``, ``service`` and ``port``; the
        default is what pillar says. It may also have ``tables``, the digest for ``cmha.tables``, and
        ``backs_off``, which skips a login that was recently refused.
    saltenv, pillarenv
        See ``fitness``.

    Returns the state of daemons, cluster and service, what a failure would lead to, and the drift from
    pillar. ``Health`` in ``_utils/_cmha/util/host_facts.py`` describes each field.

    CLI Example: ``salt cms1 cmha_host.health``
    """
    return cmha_host.health(known, saltenv, pillarenv)


def pending(planned=False, saltenv=None, pillarenv=None, key=None):
    """
    List the changes that take effect on this host only after a reload or a restart of the cluster.

    planned
        Compare with pillar instead of with the current corosync.conf.
    saltenv, pillarenv
        See ``fitness``.
    key
        The fingerprint of a Corosync key, or ``new``: answer as if this host had received that key.

    Returns the pending changes to corosync.conf, packages and SBD, and anything that blocks them. ``Pending``
    in ``_utils/_cmha/util/host_facts.py`` describes each field.

    CLI Example: ``salt cms1 cmha_host.pending``
    """
    return cmha_host.pending(planned, saltenv, pillarenv, key)


def seal_key(label, public_keys, saltenv=None, pillarenv=None):
    """
    Return this host's Corosync key, or a new one if it has none, encrypted and signed. Changes nothing.
    Whoever may call this function can obtain the key.

    label
        A text that the signature covers, and that the recipients check.
    public_keys
        The recipients' public keys in PEM format, by minion id.
    saltenv, pillarenv
        See ``fitness``.

    Returns a mapping: ``sessions``, a session key encrypted for each recipient; ``key``, encrypted with that
    session key; and ``signature``. All values are in base64.

    CLI Example: ``salt cms1 cmha_host.seal_key label="east cms 5f3a" public_keys="$(cat keys.json)"``
    """
    return cmha_host.seal_key(label, public_keys, saltenv, pillarenv)


def plan(saltenv=None, pillarenv=None):
    """
    Show what pillar would change in this host's cluster, and how the cluster would react; see ``crm.plan``.

    saltenv, pillarenv
        See ``fitness``.

    CLI Example: ``salt cms1 cmha_host.plan``
    """
    return cmha_host.plan(saltenv, pillarenv)

"""What the master and cmha's state files ask of a host."""

import _cmha

_cmha.refresh()


def ask(question, *arguments, **options):
    """
    Answer one of cmha's own questions. They are private, and some change the cluster.
    ``_utils/_cmha/questions/table.py`` lists them.

    question
        Its name. The other arguments are its own.

    A job that fails with advice returns a mapping with ``failed``: Salt would make one text of an error.

    CLI Example: ``salt cms1 cmha_host.ask crm.started cloudera-scm-server``
    """
    from _cmha.checks import host_findings
    from _cmha.host import door
    from _cmha.util.host_fault import HostFaultError

    own = {name: value for name, value in options.items() if not name.startswith("__pub_")}
    try:
        return door.answer(question, *arguments, **own)
    except HostFaultError as error:
        if "__pub_jid" not in options:  # a template asks
            raise
        __context__["retcode"] = 1
        return host_findings.to_failure(error)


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
        The environments of the formula and of pillar; the default is what this minion is set to.

    Returns the state of daemons, cluster and service, what a failure would lead to, and the drift from
    pillar. ``Health`` in ``_utils/_cmha/util/host_facts.py`` describes each field.

    CLI Example: ``salt cms1 cmha_host.health``
    """
    from _cmha.host import door

    return door.answer("cmha_host.health", known, saltenv, pillarenv)

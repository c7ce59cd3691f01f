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

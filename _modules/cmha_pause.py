"""A pause: maintenance mode that a person has entered, and that only a person ends."""

from __future__ import annotations

import _cmha

_cmha.refresh()


def probe(resource: str) -> bool:
    """
    Have Pacemaker forget what it knows of a resource, and ask its agent on each node. It does that in
    maintenance mode too.

    resource
        Id of a resource.

    Returns ``True``. Raises ``CommandExecutionError``.

    CLI Example: ``salt cms1 cmha_pause.probe cloudera-scm-server``
    """
    from _cmha.host.actions import cmha_pause

    return cmha_pause.probe(resource)

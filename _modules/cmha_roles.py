"""The roles of the Cloudera Management Service on this host."""

from __future__ import annotations

import _cmha

_cmha.refresh()


def forget() -> list[str]:
    """
    Stop expecting the roles that don't run here now. Run it on both hosts when you have removed a role.

    Returns the roles that were expected.

    CLI Example: ``salt -L mgmt1,mgmt2 cmha_roles.forget``
    """
    from _cmha.host.cloudera import cmha_roles

    return cmha_roles.forget()

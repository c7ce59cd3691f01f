"""The versions of the cluster's packages."""

import _cmha

_cmha.refresh()

from _cmha.host.system import cmha_daemons


def not_in_repositories(versions):
    """
    Refresh the package index, and list the packages whose required version is in none of this host's
    repositories.

    versions
        Mapping of package name to version, as the package manager spells it.

    Returns a list of names.

    CLI Example: ``salt cms1 cmha_daemons.not_in_repositories '{corosync: "3.1.7-1+deb12u1"}'``
    """
    return cmha_daemons.not_in_repositories(versions)

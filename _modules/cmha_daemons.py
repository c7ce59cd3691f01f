"""The packages of daemons: which versions are there, and which shall be; and that they start nothing
meanwhile."""

import _cmha

_cmha.refresh()

from _cmha.host.system import cmha_daemons
from _cmha.released import doors


def not_in_repositories(versions):
    """
    The packages that no repository of this host has in the version that they shall have, after the package
    index was read anew.

    versions
        Mapping of package name to version, as the package manager spells it.

    Returns a list of names.

    CLI Example: ``salt cms1 cmha_daemons.not_in_repositories '{corosync: "3.1.7-1+deb12u1"}'``
    """
    return cmha_daemons.not_in_repositories(versions)


doors.add_old_names(globals())

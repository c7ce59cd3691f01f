"""
What the settings of Cloudera Manager Server on this host say that matters to a pair.
"""

import contextlib
import re

import salt.utils.files

import _cmha

_cmha.refresh()

from _cmha.cloudera import database as scm_database

_DIRECTORIES = ("/etc/default", "/etc/sysconfig")
_OWN_FAILOVER = re.compile(r"^[^#\n]*-Dcom\.cloudera\.cmf\.haMode=true\b", re.MULTILINE)
_DATABASE = "/etc/cloudera-scm-server/db.properties"


def __virtual__():
    return True


def own_failover(service):
    """
    Whether the server is in the mode of Cloudera Manager's own in which both run, 7.7.1 and later.

    service
        Name of the service.

    CLI Example:

    .. code-block:: bash

        salt cms1 scm_settings.own_failover cloudera-scm-server
    """
    return any(_OWN_FAILOVER.search(_text(f"{each}/{service}")) for each in _DIRECTORIES)


def database():
    """
    The database that the server here uses: see ``scm_database.named``; ``None`` where no file says it.

    CLI Example:

    .. code-block:: bash

        salt cms1 scm_settings.database
    """
    return scm_database.named(_text(_DATABASE))


def _text(path):
    with contextlib.suppress(OSError), salt.utils.files.fopen(path, errors="replace") as file:
        return "\n".join(file.read().splitlines())
    return ""

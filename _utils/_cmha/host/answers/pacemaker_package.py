"""Whether a host that has no Pacemaker could install it."""

from __future__ import annotations

import logging
import re
from collections.abc import Mapping
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.checks.preflight_packages import AVAILABLE, DOUBTFUL, MISSING
from _cmha.host.answers.site_salt import Chunk, Salt
from _cmha.util import package_lists

log = logging.getLogger(__name__)

_PACKAGE = "pacemaker"
# In the name of a state: the files and the commands that configure repositories
_OF_REPOSITORIES = re.compile(
    r"repos\.d|sources\.list|(config|subscription)-manager|SUSEConnect|add-apt-repository"
    r"|zypper .*\b(ar|addrepo|mr|modifyrepo)\b|pkg\.mod_repo"
)


def seek(salt: Salt, crmsh: Mapping[str, Any], other_states: list[Chunk]) -> str:
    """``AVAILABLE``, ``MISSING`` or ``DOUBTFUL``. ``crmsh`` is pillar's setting."""
    try:
        if _is_offered(salt):
            return AVAILABLE
    except (KeyError, OSError, CommandExecutionError) as error:
        # its text may have a repository's address, with a password
        log.warning(
            "cmha can't query the package manager for the pacemaker package (%s)",
            type(error).__name__,
        )
        return DOUBTFUL
    pillar_adds_repository = crmsh["install"] and crmsh["repository"]
    if pillar_adds_repository or any(map(_may_add_repository, other_states)):
        return DOUBTFUL
    return MISSING


def _is_offered(salt: Salt) -> bool:
    """A new host's lists may be stale or empty."""
    return bool(
        salt["pkg.version"](_PACKAGE)
        or package_lists.find_latest_version(salt, _PACKAGE, refresh=False)
        or package_lists.find_latest_version(salt, _PACKAGE, refresh=True)
    )


def _may_add_repository(chunk: Chunk) -> bool:
    if chunk["state"] == "pkgrepo" or "pkg.mod_repo" in chunk:
        return True
    return bool(_OF_REPOSITORIES.search(str(chunk.get("name"))))

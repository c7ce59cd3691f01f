"""Tells the start guard of the roles' stores outside of the directories that it watches."""

from __future__ import annotations

import logging
import os
from collections.abc import Collection

from _cmha.cloudera import roles, store_note
from _cmha.cloudera.host_files import HostFiles
from _cmha.host.dunders import __opts__
from _cmha.host.system import cmha_bounded, start_guard
from _cmha.util.deadline import try_within

log = logging.getLogger(__name__)

_LOOK_SECONDS = 2
_HOST = HostFiles()


def renew(declared: Collection[str]) -> None:
    """On the host that runs the Management Service. ``declared`` is pillar's ``shared_directories``."""
    path = os.path.join(__opts__["cachedir"], store_note.NAME)
    noted = store_note.read(path)
    in_use = set(roles.read_note(os.path.join(__opts__["cachedir"], roles.NOTE)))
    seconds = cmha_bounded.stretched(_LOOK_SECONDS)
    found = try_within(
        seconds, "the stores", lambda: store_note.find(_HOST, noted, in_use, declared)
    )
    if found is None or found == noted:
        return
    try:
        store_note.write(path, found)
    except OSError as error:
        log.error("the start guard can't be told where the roles keep their data: %s", error)
    else:
        start_guard.renew_record()

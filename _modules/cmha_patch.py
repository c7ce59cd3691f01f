"""A host's part of ``salt-run cmha.patch``."""

from __future__ import annotations

import os
import shutil
import sys
from typing import TYPE_CHECKING, Any

import _cmha

_cmha.refresh()

from _cmha.cloudera.roles import find_all
from _cmha.host.actions import patch_job, patch_survey

if TYPE_CHECKING:
    __salt__: dict[str, Any]
    __grains__: dict[str, Any]
    __opts__: dict[str, Any]


def __virtual__() -> bool:
    return True


def survey(order: dict[str, Any]) -> dict[str, Any]:
    """
    Refresh the package index, and report what a patch would do. Returns ``waiting``, the updates to install;
    ``left``, the skipped updates, with reasons; ``unknown``, the patterns in ``keep`` that match no package;
    ``java``, the Java directories; and ``roles``, the roles that run on this host.

    CLI Example: ``salt cms1 cmha_patch.survey '{pinned: [], keep: [java-*], salt: "3006.9", role: server}'``
    """
    return patch_survey.survey(__salt__, __grains__["os_family"], order)


def roles() -> list[str]:
    """
    The roles that Cloudera's agent runs here.

    CLI Example: ``salt cms1 cmha_patch.roles``
    """
    return find_all("/proc")


def start(order: dict[str, Any]) -> None:
    """
    Start a patch in a separate process. Refused while Pacemaker runs. ``order`` has ``run``, an id; ``sls``
    and its ``environment``, or ``None`` for an upgrade; ``reboot``; ``service``; and the keys that ``survey``
    accepts.

    CLI Example: none; ``salt-run cmha.patch`` calls it.
    """
    program = shutil.which("salt-call", path=os.path.dirname(sys.argv[0])) or "salt-call"
    settings = ["--config-dir", os.path.dirname(__opts__["conf_file"])]
    patch_job.start(__salt__, order, [program, *settings, "cmha_patch.work"])


def work() -> None:
    """
    Run the patch that ``start`` has recorded.

    CLI Example: none; ``start`` calls it.
    """
    patch_job.work(__salt__, __grains__["os_family"])


def outcome(run: str, seconds: float = 0) -> dict[str, Any] | None:
    """
    Return the result of the patch with the id ``run``, or ``None`` if any patch still runs after these
    ``seconds``.

    Returns ``boot_id``; ``reboot_due``, or ``None`` if the host can't tell; and ``patch``: ``None`` if it
    never started, else its ``sls``, ``boot_id`` and ``error``, the changed ``packages``, and ``has_changed``.
    ``is_patched_since_boot`` counts the patches of all runs.

    CLI Example: ``salt cms1 cmha_patch.outcome ID``
    """
    return patch_job.outcome(__salt__, __grains__["os_family"], run, seconds)


def reboot(boot_id: str) -> bool:
    """
    Reboot, if the host still has this ``boot_id``. Refused while Pacemaker runs.

    CLI Example: none; ``salt-run cmha.patch`` calls it.
    """
    patch_job.reboot(__salt__, boot_id)
    return True


def boot() -> dict[str, Any]:
    """
    Return the kernel's boot ``id``, and whether the boot ``is_complete``.

    CLI Example: ``salt cms1 cmha_patch.boot``
    """
    return patch_job.boot()

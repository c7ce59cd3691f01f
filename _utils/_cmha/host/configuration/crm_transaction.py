"""
How the cluster's configuration is changed: by one patch. The cluster accepts it completely or not at all, and
refuses it when somebody else was faster. ``crm.apply`` is the door.
"""

import logging
import os
import tempfile

import salt.utils.files
from salt.exceptions import CommandExecutionError

from _cmha.host.configuration import crm_refusals
from _cmha.host.dunders import __grains__
from _cmha.host.pacemaker import crm
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import patch as cib_patch

log = logging.getLogger(__name__)

# Others may edit at the same time; each lost race costs one more read.
_ATTEMPTS = 50

# CRM_EX_OLD of Pacemaker 2 and later; 1.1 has other codes but the same words (cibadmin(8))
_LOST_RACE_CODE = 103
_LOST_RACE_WORDS = (
    "older than existing",
    "Application of an update diff failed",
    "Application of update diff failed",
)
# What Pacemaker 3 says of a patch whose versions it finds incomplete
_INCOMPLETE = "Invalid argument"

# What becomes of a patch: taken; refused, since somebody else was faster; refused for what it says; or
# nobody answers
_TAKEN, _LOST, _REFUSED, _UNKNOWN = "taken", "lost", "refused", "unknown"


def carried_out(look, declared, serves):
    """
    Change the live cluster's configuration until it is what is wanted.

    look
        Called without arguments: the CIB as text, and what ``cib.difference`` says of it.
    declared, serves
        See ``crm.plan``.

    Returns ``{path: {'old': …, 'new': …}}``, secrets masked. Raises ``CommandExecutionError`` that says what
    speaks against the change, or why the cluster refused it.

    Source: ``cibadmin(8)``, ``crm_diff(8)``.
    """
    patch, made_from, made_for, done = None, None, None, {}
    exact, lost_with = False, None
    for _ in range(_ATTEMPTS):
        before, wanted = look()
        if wanted["xml"] is None:
            return done
        # What others change in between rarely touches what is changed here. Then the same patch does, and
        # so little time passes before it is there that the next race is likely won. Whether it still means
        # what was checked is seen in the next round.
        made_now = wanted["changes"] != made_for
        if made_now:
            patch = _checked_patch(before, wanted, declared, serves)
            made_from, made_for = (before, wanted["xml"]), wanted["changes"]
        elif cib_patch.would_overwrite(*made_from, before):
            made_from = before, wanted["xml"]
            patch = _patch(*made_from)
        # Old versions report a lost race also for a form of patch that they don't know. If the CIB is still
        # the one with which the race was lost, it was that.
        if lost_with is not None and not exact:
            exact = cib_patch.version(lost_with) == cib_patch.version(before)
        outcome, said = _push(cib_patch.onto(patch, before, exact))
        lost_with = before if outcome == _LOST else None
        if outcome == _UNKNOWN:
            _require_taken(look, said)
            return {**done, **wanted["changes"]}
        if outcome == _TAKEN:
            done.update(wanted["changes"])
            if made_now:
                return done
        elif outcome == _REFUSED and _INCOMPLETE in said and not exact:
            exact, made_for = True, None
        elif outcome == _REFUSED and made_now:
            raise CommandExecutionError(
                f"{__grains__['id']}: the cluster refused the change: {said}"
            )
        elif not made_now:
            made_for = None  # what others changed may be what the patch is about: it is made anew
    raise CommandExecutionError(
        f"{__grains__['id']}: someone changed the cluster's configuration during each of {_ATTEMPTS} "
        "attempts to change it; try again later"
    )


def _require_taken(look, said):
    """Nobody answered whether the patch was taken; the configuration tells."""
    try:
        taken = look()[1]["xml"] is None
    except CommandExecutionError as error:
        taken, said = False, str(error)
    if not taken:
        raise CommandExecutionError(
            f"{__grains__['id']}: the cluster hasn't confirmed the change: {said}; the change may still "
            "be applied. Check with salt-run cmha.status, then try again"
        )


def _checked_patch(before, wanted, declared, serves):
    """The patch, when nothing speaks against it."""
    crm.without_dc()
    crm_refusals.of_apply(before, wanted, declared, serves)
    return _patch(before, wanted["xml"])


def _patch(before, after):
    """A patch by ``crm_diff``, from files: arguments show to everyone in the process list."""
    with tempfile.TemporaryDirectory(prefix="cmha-") as directory:
        old, new = os.path.join(directory, "old.xml"), os.path.join(directory, "new.xml")
        comparable = cib_patch.comparable(before, after)
        for path, text in ((old, comparable), (new, after)):
            with salt.utils.files.fopen(path, "w") as file:
                file.write(text)
        answer = cmha_bounded.run(["crm_diff", "--original", old, "--new", new], rstrip=False)
    # 1 means that they differ
    if answer["retcode"] != 1 or not crm_commands.is_xml(answer["stdout"]):
        raise CommandExecutionError(
            f"{__grains__['id']}: crm_diff failed: {crm_commands.said(answer)}"
        )
    return answer["stdout"]


def _push(patch):
    """What became of the patch, and what was said."""
    answer = cmha_bounded.run(["cibadmin", "--patch", "--xml-pipe"], stdin=patch, rstrip=False)
    said = crm_commands.said(answer)
    if answer["retcode"] == 0:
        return _TAKEN, said
    if answer.get("late"):
        return _UNKNOWN, said
    if answer["retcode"] == _LOST_RACE_CODE or any(words in said for words in _LOST_RACE_WORDS):
        log.info(
            "the cluster's configuration changed while cmha was preparing an update; reading the "
            "configuration again"
        )
        return _LOST, said
    return _REFUSED, said

"""
How a person gets the orchestration's short screen, and everybody else Salt's whole return.

``state.orch`` always names Salt's outputter ``highstate``, and a state can't change that. So where a person
has typed the command and has asked for no format, cmha sets the option that ``--out=cmha`` would have set.
The return itself, and with it the job cache and the events, stay as they are.
"""

from __future__ import annotations

import logging
import os
from collections.abc import Callable
from typing import Any

from _cmha.actions import orchestration_notes
from _cmha.master import terminal
from _cmha.screens import orchestration
from _cmha.screens.layout import Line
from _cmha.screens.orchestration_run import Run
from _cmha.util import salt_internals

log = logging.getLogger(__name__)

Opts = dict[str, Any]


def take_over(opts: Opts, run: Run, *, is_test: bool, names_site: bool) -> None:
    """Call it while the orchestration is rendered."""
    typed = salt_internals.find_typed_orchestration()
    # Salt would fall back to its outputter nested, as on a master whose extmod_whitelist lacks ours
    has_outputter = os.path.exists(os.path.join(opts["extension_modules"], "output", "cmha.py"))
    if not typed or not has_outputter or not terminal.shows_verdict(opts):
        return
    run.is_shown, run.is_test, run.names_site = True, is_test, names_site
    run.is_plain = len(opts.get("arg", ())) < 2
    if opts.get("job_cache", True) and opts.get("runner_returns", True):
        run.jid = typed.jid
    typed.opts["output"] = "cmha"
    salt_internals.keep_failed_states_off_console()


def render(data: Any, opts: Opts, paint: Callable[[Line], str]) -> str:
    """The text for what ``state.orch`` has returned. What isn't as expected is printed by Salt, whole."""
    run, states = orchestration_notes.get_run(), _find_states(data)
    if run and run.is_shown and states:
        try:
            return "\n".join(map(paint, orchestration.to_lines(run, states)))
        except Exception:  # a defect here must not cost the result of a run that has changed hosts
            log.exception("cmha can't summarize the orchestration, so Salt prints all of it")
    return salt_internals.format_as_usual(data, opts)


def _find_states(data: Any) -> dict[str, Any] | None:
    """Salt returns a list in their place if it can't render them, and only a text after an exception."""
    of_master = data.get("data") if isinstance(data, dict) else None
    states = next(iter(of_master.values()), None) if isinstance(of_master, dict) else None
    return states if isinstance(states, dict) else None

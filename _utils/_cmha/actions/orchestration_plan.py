"""What an orchestration is to do: at which sites, and which steps there. ``orchestrate`` does it."""

from __future__ import annotations

from typing import Any

from _cmha.actions import (
    key_sharing,
    orchestrate,
    orchestration_notes,
    orchestration_output,
    preflight,
    steps,
    unchanged,
)
from _cmha.master import arguments, gate, lock, lookup, terminal
from _cmha.pillar import selection, site_list
from _cmha.util import code_digest, repeated_lines
from _cmha.util.findings import ERROR, WARNING, Finding, to_plain

Opts = dict[str, Any]
Plan = dict[str, Any]


def for_template(opts: Opts, typed: tuple[Any, Any, Any], alone: bool, synced: bool) -> Plan | None:
    """What the runner's ``orchestration`` returns. ``typed``: the arguments of ``selection.meant``."""
    with gate.opened() as opened:
        _, is_current = opened.read_served(opts)
        if is_current or synced:
            opened.note_master_synced(opts)
            return _with_states(opts, typed, alone)
    code_digest.forget(opts["extension_modules"])
    return None


def _with_states(opts: Opts, typed: tuple[Any, Any, Any], alone: bool) -> Plan:
    run, only = orchestration_notes.begin(opts), None
    try:
        only, pair, pace = lookup.meant(opts, *typed)
        plan = _plan(opts, only, pair, pace, alone=alone)
    except ValueError as error:
        plan = _refusal(Finding("bad-argument", ERROR, str(error)))
    except BaseException as error:  # Salt would make a text of it, and the orchestration go on
        if not preflight.is_interrupted(error):
            raise
        run = orchestration_notes.begin(opts)
        text = "interrupted while preflight checked the hosts; nothing was done"
        plan = _refusal(Finding("interrupted", ERROR, text))
    names_site = bool(only) or len(plan["sites"]) > 1
    # only a test run takes no lock
    orchestration_output.take_over(opts, run, is_test=not alone, names_site=names_site)
    is_printed = terminal.is_printed(opts, *terminal.ORCHESTRATIONS)
    merged = {"warnings": repeated_lines.merge(plan["warnings"])} if is_printed else {}
    plain: Plan = to_plain(plan)
    return {**plain, "high": steps.high({**plain, **merged})}


def for_sites(opts: Opts, only: object, pair: object, pace: dict[str, Any], **how: Any) -> Plan:
    """What the runner's ``fit_sites`` returns. ``pace``: how fast it goes on, see ``selection.meant``."""
    with gate.opened():
        plain: Plan = to_plain(_plan(opts, only, pair, pace, **how))
    return plain


def _plan(opts: Opts, only: object, pair: object, pace: dict[str, Any], **how: Any) -> Plan:
    checked = preflight.preflighted(
        opts, arguments.names(only), pair, all_answer=True, deep=True, **how
    )
    errors, refused = list(checked.errors), checked.refused
    fit = [_outline(each) for each in checked.sites if not each["wrong"]]
    with_pairs = [site["site"] for site in fit if site["pairs"]]
    names = [*(site["site"] for site in fit), *refused]
    canary = site_list.called(pace.get("canary"), names)
    if canary and canary not in with_pairs:
        errors.append(Finding("bad-argument", ERROR, selection.no_canary(canary, names, refused)))
        fit, refused = [], []  # a summary would count the refused ones alone
    warnings = _without_cured(checked.warnings, fit) + [
        Finding("name-unknown", WARNING, f"site {site['site']} has no pair {pair}, and is left out")
        for site in fit
        if with_pairs and not site["pairs"]
    ]
    warnings += _useless_fail_fast(pace, len(with_pairs) - bool(canary))
    looks = {each["site"]["site"]: each for each in checked.sites}
    orchestration_notes.note_sites(fit, looks, refused)
    orchestration_notes.note_warnings(warnings)
    sites = _with_steps(opts, fit, looks)
    summary, states = steps.states(
        [site for site in sites if site["steps"]],
        {**pace, **({"canary": canary} if canary else {})},
        refused,
        lock.lasts(),
    )
    return {
        "sites": sites,
        "summary": summary,
        "states": states,
        "errors": errors,
        "warnings": warnings,
        **({"findings": [*errors, *warnings]} if errors or warnings else {}),
    }


def _outline(look: dict[str, Any]) -> dict[str, Any]:
    site = site_list.outline({**look["site"], "pairs": look["pairs"]})
    return {**site, "pairs": [key_sharing.with_keys(pair, look["facts"]) for pair in site["pairs"]]}


def _without_cured(warnings: list[Finding], sites: list[dict[str, Any]]) -> list[Finding]:
    """These warnings advise the orchestration that is about to run."""
    cured = {
        (code, site["site"], pair["pair"])
        for site in sites
        for pair in site["pairs"]
        if "keys" in pair
        for code in ("no-authentication", "authkey-mismatch")
    }
    return [each for each in warnings if (each.code, each.site, each.pair) not in cured]


def _with_steps(
    opts: Opts, sites: list[dict[str, Any]], looks: dict[str, Any]
) -> list[dict[str, Any]]:
    """``looks``: by site, what ``preflight.look`` says."""
    idle = unchanged.of_sites(opts, sites, {name: look["seen"] for name, look in looks.items()})
    return [
        {
            **site,
            "steps": steps.of_site(site, idle[site["site"]]),
            "asked": looks[site["site"]]["asked"],
            **({"late": True} if looks[site["site"]]["late"] else {}),
        }
        for site in sites
    ]


def _useless_fail_fast(pace: dict[str, Any], number: int) -> list[Finding]:
    """``number``: of the sites after the canary."""
    if not pace.get("fail_fast") or number < 2:
        return []
    at_once = orchestrate.at_once(pace.get("batch"), number)
    if at_once is not None and at_once < number:
        return []
    text = f"cmha_only:fail_fast has no effect: all {number} sites run in parallel"
    advice = "set a smaller batch, so that the remaining sites are skipped after a failure"
    return [Finding("pillar-ignored", WARNING, text, advice, path="cmha_only:fail_fast")]


def _refusal(why: Finding) -> Plan:
    nothing: Plan = {"sites": [], "summary": [], "states": [], "warnings": []}
    return {**nothing, "errors": [why], "findings": [why]}

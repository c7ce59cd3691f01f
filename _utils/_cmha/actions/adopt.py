"""``salt-run cmha.adopt``: the pillar of a pair that somebody else has set up. It only looks."""

from __future__ import annotations

import textwrap
from collections.abc import Iterator, Mapping
from typing import Any

from _cmha.actions import reports
from _cmha.checks import adoption, takeover
from _cmha.corosync import conf, nodelist
from _cmha.master import fileserver, terminal
from _cmha.master.client import HostError, Master
from _cmha.util import printable, salt_internals
from _cmha.util.findings import ERROR, Finding

Opts = dict[str, Any]

_SURVEY = "cmha_takeover.survey"
_WIDTH = 110


def report(
    opts: Opts, host: str, peer: str | None, names: Mapping[str, str | None]
) -> reports.Report:
    """What the runner's ``adopt`` returns. ``names``: see ``adoption.adopt``."""
    try:
        saltenv, defaults = _find_formula(opts)
        found = _adopt(Master({**opts, "saltenv": saltenv}), host, peer, defaults, names)
    except HostError as error:
        return reports.of_checks("adopt", error.findings)
    except adoption.NotAdoptable as error:
        return reports.of_checks("adopt", [error.finding])
    notes = [printable.line(note, 2000) for note in found.notes]
    done = reports.of_checks("adopt", [], notes=notes, yaml=_to_yaml(found.pillar, notes))
    return {**done, "pillar": found.pillar}


def _find_formula(opts: Opts) -> tuple[str, dict[str, Any]]:
    """Its environment, and its defaults."""
    said = opts.get("saltenv")
    for candidates in [[said]] if said else [["base"], fileserver.environments(opts)]:
        found = [(each, fileserver.defaults(opts, each)[0]) for each in candidates]
        found = [each for each in found if each[1]]
        if len(found) == 1:
            return found[0]
    raise HostError.of(
        Finding(
            "bad-argument",
            ERROR,
            "the formula's Salt environment can't be determined; name it with saltenv=NAME",
        )
    )


def _adopt(
    master: Master,
    host: str,
    peer: str | None,
    defaults: dict[str, Any],
    names: Mapping[str, str | None],
) -> adoption.Adoption:
    minions = salt_internals.accepted_minions(master.opts)
    host = _complete(host, minions)
    survey = master.need([host], _SURVEY)[host]
    members, others = adoption.find_members(host, survey)
    candidates = [_complete(peer, minions)] if peer else _named_like(members[1].name, minions)
    notes = list(_find_peer(master, members[1], candidates, survey, is_named=bool(peer)))
    if others:
        notes.append(f"Before you orchestrate: {takeover.extra_nodes(others).line}")
    found = adoption.adopt(survey, members, defaults, names)
    return adoption.Adoption(found.pillar, notes + found.notes)


def _named_like(name: str, minions: set[str]) -> list[str]:
    return sorted(each for each in minions if nodelist.is_same_host(each, name))


def _complete(name: str, minions: set[str]) -> str:
    """``cms1`` is enough for ``cms1.example.com`` if it is unique."""
    found = _named_like(name, minions)
    return found[0] if len(found) == 1 else name


def _find_peer(
    master: Master,
    peer: adoption.Member,
    candidates: list[str],
    survey: adoption.Survey,
    is_named: bool,
) -> Iterator[str]:
    """Sets the peer's minion id to the candidate that has its address. Yields notes, or raises
    where a person has named the candidate."""
    for minion in candidates:
        try:
            answer = master.need([minion], _SURVEY)[minion]
        except HostError as error:
            if is_named or error.code == "interrupted":
                raise
            yield f"A host that may be the peer couldn't be queried: {error}"
            continue
        if peer.addresses[0] in answer["addresses"]:
            peer.minion = minion
            differs = conf.difference(survey["conf"], answer["conf"])
            if differs:
                yield (
                    f"The corosync.conf of {minion} will be replaced too, and differs in these settings: "
                    f"{', '.join(differs)}."
                )
            return
    if is_named:
        text = f"peer={candidates[0]} doesn't have {peer.addresses[0]}, the address of the node {peer.name}"
        raise HostError.of(
            Finding("bad-argument", ERROR, text, "set peer= to the minion id of that node")
        )
    yield (
        f"No minion with the address {peer.addresses[0]} was found, so the node name {peer.name} is used as "
        "its minion id. If that is wrong, run this again with peer=MINION."
    )


def _to_yaml(pillar: dict[str, Any], notes: list[str]) -> str:
    """Jinja finds nothing in it, also where it is pasted without its first line."""
    comments = [
        line
        for note in notes
        for line in textwrap.wrap(
            printable.without_jinja(note),
            _WIDTH,
            initial_indent="# - ",
            subsequent_indent="#   ",
            break_long_words=False,
            break_on_hyphens=False,
        )
    ]
    head = [
        "#!yaml",
        "# Written by salt-run cmha.adopt. Check it with salt-run cmha.plan.",
        *comments,
    ]
    return "\n".join([*head, terminal.to_yaml(pillar)])

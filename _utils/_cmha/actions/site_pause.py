"""A pause and a resume of all pairs of a site. The Management Service needs the server, so it stops first and
starts last. Both commands pass over what is done already, and so can be repeated."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from _cmha.actions import pause as pair_pause
from _cmha.actions import resume as pair_resume
from _cmha.actions.stepwise import Outcome
from _cmha.checks import pause as pause_checks
from _cmha.util import commands
from _cmha.util.findings import read_warnings, to_warnings

Pair = dict[str, Any]
# Runs an action on a pair, with options
Run = Callable[..., Outcome]


def pause(site: str, pairs: list[Pair], run: Run, **options: Any) -> Outcome:
    """``options`` are those of ``pause.pause``."""
    pairs = _servers_first(pairs)[::-1]
    # a refusal of a later pair would leave the first one stopped for nothing
    for pair in pairs[1:] if options["confirm"] else ():
        checked = run(pair_pause.check, pair, stop=options["stop"])
        if checked["error"]:
            return _summarize(site, pairs, {pair["pair"]: checked})
    outcome = _in_turn(site, pairs, lambda pair: run(pair_pause.pause, pair, **options))
    if outcome["error"] and outcome["steps"] and options["confirm"]:
        undo = pause_checks.resume_of_site(site)
        outcome["next"] = f"fix the cause and repeat this command. To undo the pause: {undo}"
    elif not outcome["error"] and options["confirm"]:
        stopped = ", and its services are stopped" if options["stop"] else ""
        outcome["next"] = f"the site {site} is paused{stopped}. Nothing fails over. Next steps:"
        unaware = [host for each in outcome["pairs"].values() for host in each.get("unaware", ())]
        of_network = pause_checks.advise_on_network(site, _servers_first(pairs), unaware)
        first = [of_network] if of_network else []
        outcome["next_steps"] = [*first, *_list_next_steps(site, pairs, options["stop"])]
    return outcome


def resume(site: str, pairs: list[Pair], run: Run, **options: Any) -> Outcome:
    """``options`` are those of ``pause.resume``."""
    pairs = _servers_first(pairs)
    # the server's first start upgrades the database, so a refusal of a later pair has to come before it
    answers: pair_pause.Answers = {}
    for pair in pairs[1:]:
        checked = run(pair_pause.check_resume, pair, force=options["force"], answers=answers)
        if checked["error"]:
            first = run(
                pair_pause.resume, pairs[0], with_site=True, **{**options, "confirm": False}
            )
            if not first["steps"] and not first["error"]:
                break  # no server is about to start, so the pair's own turn can name all causes
            return _refuse(site, pairs, first, {pair["pair"]: checked})
    earlier: list[Outcome] = []

    def resume_pair(pair: Pair) -> Outcome:
        is_server_due = not options["confirm"] and any(each["steps"] for each in earlier)
        # only for the first pair are they still fresh
        more = {"is_server_due": is_server_due, "answers": None if earlier else answers}
        earlier.append(run(pair_pause.resume, pair, with_site=True, **more, **options))
        return earlier[-1]

    outcome = _in_turn(site, pairs, resume_pair)
    if outcome["not_begun"] and not outcome["next"] and options["confirm"]:
        outcome["next"] = (
            f"not resumed yet: {', '.join(outcome['not_begun'])}. Fix the error above, then run: "
            f"{pause_checks.resume_of_site(site)}"
        )
    if outcome["error"] or (outcome["steps"] and not options["confirm"]):
        return outcome
    for name, done in outcome["pairs"].items():
        if done["steps"]:
            outcome["steps"].append(f"{name}: {done['next']}")
    outcome["next"] = f"the site {site} is resumed"
    if not any(each["steps"] for each in earlier):
        outcome["next"] = f"nothing to do: the site {site} isn't paused"
    if bad := [name for name, done in outcome["pairs"].items() if done.get("is_bad")]:
        verb = "is" if len(bad) == 1 else "are"
        status = f"salt-run cmha.status site={commands.argument(site)}"
        outcome["next"] += f", but {' and '.join(bad)} {verb} bad. Next: {status}"
    elif ways_in := pair_resume.list_ways_in(site, earlier):
        outcome["next"] += f", but {'; '.join(ways_in)}"
    return outcome


def _refuse(site: str, pairs: list[Pair], planned: Outcome, refused: dict[str, Outcome]) -> Outcome:
    """A resume of which nothing was begun. ``planned`` is the dry run of the first pair."""
    first = {**pairs[0], "site": site}
    if planned["error"]:
        refused = {first["pair"]: {**planned, "steps": []}, **refused}
    outcome = _summarize(site, pairs, refused)
    outcome["error"] = ". ".join(
        f"{site} {name}: {each['error']}" for name, each in refused.items()
    )
    outcome["findings"] = [finding for each in refused.values() for finding in each["findings"]]
    if dead := [host for each in refused.values() for host in each.get("needs_off", ())]:
        outcome["next"] = pair_resume.advise_on_dead_hosts(site, dead)
    else:
        outcome["next"] = "nothing was touched. Fix the cause, and repeat this command"
    if planned["steps"] and not planned["error"]:
        alone = f"{commands.on_pair('resume', first)} confirm=True"
        outcome["next"] += f". To bring the server back alone: {alone}"
    return outcome


def _servers_first(pairs: list[Pair]) -> list[Pair]:
    return sorted(pairs, key=lambda pair: pair["role"] != "server")


def _in_turn(site: str, pairs: list[Pair], work: Callable[[Pair], Outcome]) -> Outcome:
    """Stops at the first error."""
    done = {}
    for pair in pairs:
        done[pair["pair"]] = outcome = work(pair)
        if outcome["error"]:
            break
    return _summarize(site, pairs, done)


def _summarize(site: str, pairs: list[Pair], done: dict[str, Outcome]) -> Outcome:
    """As the outcome of one pair, whose lines name their pair."""
    name, last = list(done.items())[-1]
    steps = [f"{pair}: {step}" for pair, each in done.items() for step in each.get("steps", ())]
    outcome = {
        "pairs": done,
        "not_begun": [pair["pair"] for pair in pairs if pair["pair"] not in done],
        "steps": steps,
        "error": last["error"] and f"{site} {name}: {last['error']}",
        "findings": last["findings"],
        "next": "nothing was touched; to take these steps, add confirm=True"
        if steps
        else last.get("next"),
    }
    outcome.update(to_warnings(found for each in done.values() for found in read_warnings(each)))
    for key in ("done", "notes"):
        if any(key in each for each in done.values()):
            outcome[key] = [
                f"{pair}: {line}" for pair, each in done.items() for line in each.get(key, ())
            ]
    if last["error"]:
        outcome.update({"next": last.get("next"), "next_steps": last.get("next_steps", [])})
    if counts := [count for each in done.values() for count in each.get("managed_hosts", ())]:
        outcome["managed_hosts"] = counts
    return outcome


def _list_next_steps(site: str, pairs: list[Pair], is_stopped: bool) -> list[str]:
    resume_site = f"Run: {pause_checks.resume_of_site(site)}"
    if not is_stopped:
        stop = pause_checks.stop_of_site(site)
        return [
            f"Do the planned work. Before an upgrade or a restore, stop the services: {stop}",
            resume_site,
        ]
    hosts = ", ".join(node["id"] for pair in _servers_first(pairs) for node in pair["nodes"])
    return [
        "Back up the databases and Cloudera's directories, unless you are restoring a backup.",
        f"Restore or move the database, or install Cloudera's packages on {hosts}. Don't start the services.",
        resume_site,
    ]

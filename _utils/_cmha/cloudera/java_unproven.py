"""The words in a host's options that the running server lacks, and that Java hasn't accepted. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from _cmha.cloudera import java_start
from _cmha.cloudera.inspected_host import Fault, Host
from _cmha.cloudera.needs_server import DEFAULTS
from _cmha.util.host_facts import JavaWord, JavaWords, Needs


def malformed_word(host: Host) -> Iterator[Fault]:
    """A row of ``fitness.ITEMS``."""
    words = [each for each in _list_new(host.needs, host.runner) if not each["has_form"]]
    if words:
        text = f"{DEFAULTS} on {host.name} contains text that doesn't look like a Java option"
        advice = "check the spelling, spaces and dashes in that file"
        yield Fault("Java's options", f"{text}: {_name(words)}", advice)


def describe(needs: Needs, runner: Needs) -> list[str]:
    """Lines for the plan of a stop, on the words that ``malformed_word`` doesn't name."""
    start = _find_words(runner)["start"]
    if start is None:
        return []
    new = [each for each in _list_new(needs, runner) if each["has_form"]]
    lines = []
    if untried := [each for each in new if not each["is_accepted"]]:
        lines.append(
            f"{DEFAULTS} has untested Java options that the running server doesn't use: "
            f"{_name(untried)}"
        )
    # Java was asked without what Cloudera's script adds
    names = {each["name"] for each in _find_words(needs)["given"]}
    first = [each for each in start["collectors"] if each.replace("+", "-") not in names]
    second = [each for each in new if java_start.COLLECTOR.fullmatch(each["name"])]
    if first and second:
        lines.append(
            f"{_name(second)} may be a second garbage collector, which Java doesn't allow. The running "
            f"server has {' and '.join(first)}, which Cloudera's script may add again"
        )
    return lines


def _list_new(needs: Needs, runner: Needs | None) -> list[JavaWord]:
    start = _find_words(runner)["start"]
    proven = set(start["proven"] if start else ())
    return [each for each in _find_words(needs)["given"] if each["mark"] not in proven]


def _find_words(needs: Needs | None) -> JavaWords:
    trial = needs["server"].get("java_trial") if needs and needs["server"] else None
    words = trial["words"] if trial else None
    return words or {"given": [], "start": None}


def _name(words: Sequence[JavaWord]) -> str:
    return ", ".join(
        f"{each['name']} ({each['place']})" if each["name"] else each["place"] for each in words
    )

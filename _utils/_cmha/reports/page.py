"""Status and history as one page of HTML, the bad news first."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Sequence
from xml.etree.ElementTree import Element

from _cmha.reports import incidents, page_timeline, pair_state
from _cmha.reports.markup import document, element
from _cmha.reports.page_style import STYLE
from _cmha.reports.pair_state import HEALTHS, Report
from _cmha.reports.readable_times import ReadableTimes
from _cmha.util import ages

# Its site, its name, its report
Pair = tuple[str, str, Report]

# More good pairs than these get a line each, and no card
MOST_GOOD_CARDS = 8

_HEALTH_BY_SEVERITY = {"error": "bad", "unknown": "unknown", "warning": "poor"}


def render(status: Report, entries: Sequence[Report], warnings: Sequence[str], now: float) -> str:
    """The page of status' report, and of history's entries and warnings. ``now``: when hosts were asked."""
    pairs = sorted(pair_state.list_pairs(status), key=lambda each: HEALTHS.index(each[2]["health"]))
    good = [each for each in pairs if each[2]["health"] == "good"]
    troubled = pairs[: len(pairs) - len(good)]
    of_sites = pair_state.site_findings(status)
    verdict = _verdict(len(pairs), len(troubled), bool(of_sites))
    asked = time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(now))
    header = element(
        "header",
        element("p.soft", f"Cloudera Manager, {asked}"),
        element("h1", verdict),
        _overview(pairs),
    )
    timeline = page_timeline.render(entries, warnings)
    history = element("section", element("h2", "History"), *timeline, id="history")
    # nobody would scroll past hundreds of good pairs to find the history
    rest = (history, _good(good)) if len(good) > MOST_GOOD_CARDS else (_good(good), history)
    main = element("main", _attention(troubled, of_sites), *rest)
    footer = element(
        "footer.soft",
        "Times are in UTC. This page doesn't update itself; ",
        element("code", "salt-run cmha.report"),
        " regenerates it. Run Pacemaker's tools on a host of the pair, and Salt's on the master.",
    )
    return document(f"cmha: {verdict}", STYLE, header, main, footer)


def _verdict(pairs: int, troubled: int, has_site_findings: bool) -> str:
    if troubled and pairs > 1:
        return f"{troubled} of {pairs} pairs {'needs' if troubled == 1 else 'need'} attention"
    if troubled:
        return "The pair needs attention"
    if not pairs:
        return "No pair was found"
    if has_site_findings:
        return "A site needs attention"
    return {1: "The pair is good", 2: "Both pairs are good"}.get(
        pairs, f"All {pairs} pairs are good"
    )


def _overview(pairs: Sequence[Pair]) -> Element:
    counts = Counter(pair["health"] for _, _, pair in pairs)
    links = [
        element(
            f"a.health.{health}", f"{count} {health}", href="#good" if health == "good" else "#todo"
        )
        for health, count in counts.items()
    ]
    return element("nav.row", *links, element("a", "History", href="#history"))


def _attention(pairs: Sequence[Pair], of_sites: Sequence[Report]) -> Element | None:
    """What is wrong with sites stands among the pairs, by its severity."""
    cards = [(pair["health"], _card(site, name, pair)) for site, name, pair in pairs]
    if of_sites:
        health = min(
            (_HEALTH_BY_SEVERITY[each["severity"]] for each in of_sites), key=HEALTHS.index
        )
        title = _title("Sites and pillar", health)
        findings = _findings(of_sites, with_site=True)
        cards.insert(0, (health, element(f"article.card.{health}", title, findings)))
    if not cards:
        return None
    ordered = [card for _, card in sorted(cards, key=lambda each: HEALTHS.index(each[0]))]
    heading = element("h2", "Needs attention")
    return element("section", heading, element("div.cards", *ordered), id="todo")


def _good(pairs: Sequence[Pair]) -> Element | None:
    if not pairs:
        return None
    if len(pairs) > MOST_GOOD_CARDS:
        listed = element("ul.brief", *(_line(*each) for each in pairs))
    else:
        listed = element("div.cards.good", *(_card(*each) for each in pairs))
    return element("section", element("h2", "Good"), listed, id="good")


def _line(site: str, name: str, pair: Report) -> Element:
    """Both nodes of a good pair are online, so a word says it all."""
    running = pair_state.running_nodes(pair)
    hosts = [
        _host(node, ".online.active", "active")
        if node in running
        else _host(node, ".online", _standby(pair["served"].get(node, {})))
        for node in pair["nodes"]
    ]
    return element("li", element("h3", f"{site} {name}"), element("ul.hosts", *hosts))


def _standby(served: Report) -> str:
    if served.get("state") == "never":
        return "standby, never active"
    return "standby, changed" if served.get("changed") else "standby"


def _card(site: str, name: str, pair: Report) -> Element:
    shown = pair.get("brief", pair)
    drill = "Last drill that passed" if pair.get("last_failed_drill") else "Last drill"
    times = element(
        "p.row.soft",
        element("span", f"{drill}: {_when(pair.get('last_drill'))}"),
        element("span", f"Last failover: {_when(pair.get('last_failover'))}"),
    )
    readable = ReadableTimes(pair, with_ages=False)
    return element(
        f"article.card.{pair['health']}",
        _title(f"{site} {name}", pair["health"]),
        element("p", _whereabouts(pair)),
        _incident(pair),
        _hosts(pair),
        _pause(pair.get("paused")),
        *(element("p.soft", readable.write(line)) for line in shown["outlook"]),
        times,
        _findings(shown["findings"]) if shown["findings"] else None,
    )


def _title(text: str, health: str) -> Element:
    return element("div.row", element("h3", text), element(f"span.health.{health}", health))


def _whereabouts(pair: Report) -> str:
    service, running = pair["service"], sorted(pair_state.running_nodes(pair))
    resource = service["resource"]
    if not pair_state.is_known(pair):
        return f"It is unknown whether {resource} runs."
    if pair.get("is_built") is False:
        where = f"runs on {' and '.join(service['seen'])}" if service["seen"] else "is stopped"
        return f"The pair is not built yet; {resource} {where}."
    if not running:
        return f"{resource} runs on no host."
    is_pacemakers = service["since"] and running == service["nodes"]
    since = f" since {_when(service['since'])}" if is_pacemakers else ""
    but = "" if pair_state.is_serving(pair) else ", but doesn't serve clients"
    return f"{resource} runs on {' and '.join(running)}{since}{but}."


def _incident(pair: Report) -> Element | None:
    if "incident" not in pair:
        return None
    return element("p", ages.for_people(incidents.describe(pair)))


def _hosts(pair: Report) -> Element:
    running = pair_state.running_nodes(pair)
    boxes = []
    for node, state in pair["nodes"].items():
        online = ".online" if pair_state.is_online(pair, node) else ""
        active, role = (".active", ", runs the service") if node in running else ("", "")
        boxes.append(_host(node, f"{online}{active}", f"{state}{role}"))
    return element("ul.hosts", *boxes)


def _host(node: str, classes: str, words: str) -> Element:
    return element(f"li.host{classes}", element("b", node), " ", element("span.soft", words))


def _pause(paused: Report | None) -> Element | None:
    if not paused:
        return None
    by = f" by {paused['by']}" if paused["by"] else ""
    since = f" since {_when(paused['since'])}" if paused["since"] else ""
    reason = f": {paused['reason']}" if paused["reason"] else ""
    return element("p.pause", element("b", "Paused"), f"{by}{since}{reason}")


def _findings(findings: Sequence[Report], with_site: bool = False) -> Element:
    items, readable = [], ReadableTimes(findings, with_ages=False)
    for each in findings:
        place = " ".join(filter(None, [each["site"], each["pair"]])) if with_site else ""
        item = element(
            "li",
            element("p.soft", f"{each['severity']}: {each['code']}"),
            element("p", f"{place}: " if place else None, readable.write(each["text"])),
            element("code.advice", each["advice"]) if each["advice"] else None,
        )
        items.append(item)
    return element("ul.findings", *items)


def _when(moment: str | None) -> str:
    return ages.for_people(moment) if moment else "none known"

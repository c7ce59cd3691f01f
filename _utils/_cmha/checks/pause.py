"""What is said of a pair that a person has paused, and what speaks against resuming it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from _cmha.checks import service_state
from _cmha.util import ages, commands, printable
from _cmha.util.findings import ERROR, WARNING, Finding, Severity
from _cmha.util.host_facts import Health, Pause

Pair = Mapping[str, Any]
Report = Mapping[str, Any]

# Characters of the reason in a line; the JSON of status has all of it
_REASON_SHOWN = 300
# How status says that the service runs nowhere. Pacemaker then starts it.
_NOT_RUNNING = ("service-dead", "service-stopped", "service-unmanaged", "database-owned")
# Errors of status that Pacemaker doesn't see, and so doesn't act on
_BEYOND_PACEMAKER = ("roles-missing", "host-not-heard")
# Warnings of status, after which a resume may start a second server
_DANGEROUS = ("service-state-unknown", "split-brain", "sbd-unfit")
# What status says of the host of a first start, before that start has ended and Pacemaker has learnt of it
_DURING_FIRST_START = (
    *_NOT_RUNNING, "service-not-answering", "service-state-unknown", "first-start-failed",
)  # fmt: skip
# These speak against a move, and a resume makes none
_OF_A_MOVE = ("data-not-shared", "store-not-watched")
# One finding tells these of both hosts
_OF_THE_PAIR = ("cloudera-version-mismatch", "server-down")


def of_view(view: Health | None) -> Pause | None:
    """The pause that is in force, by a host's answer."""
    mode = view and view["maintenance"]
    return view.get("pause") if view and mode and mode["on"] and not mode["ours"] else None


def describe(pause: Pause, tell_since: Callable[[str], str] = ages.since) -> str:
    """As ``paused by root since 2026-11-24T12:00:00Z (upgrade)``, in one line."""
    reason = _shorten_reason(pause)
    words = [
        f"paused by {pause['by'] or 'somebody'}",
        tell_since(pause["since"]) if pause["since"] else "",
        f"({reason})" if reason else "",
    ]
    return str(printable.data(" ".join(filter(None, words))))


def _shorten_reason(pause: Pause) -> str:
    reason = " ".join((pause["reason"] or "").split())
    if len(reason) > _REASON_SHOWN:
        reason = f"{reason[:_REASON_SHOWN]}…"
    return reason


def to_finding(pair: Pair, pause: Pause, severity: Severity = WARNING) -> Finding:
    return Finding(
        "paused",
        severity,
        f"the pair has been {describe(pause)}: nothing fails over",
        f"when that work is done: {name_resume(pair)}",
        facts={"paused": pause},
    )


def note_leftover(pair: Pair, view: Health | None) -> list[Finding]:
    """A warning of a mark without its maintenance mode. It would explain the next one that is set by hand."""
    if not view or not view.get("pause") or not view["maintenance"] or view["maintenance"]["on"]:
        return []
    advice = f"{commands.on_pair('resume', pair)} confirm=True removes the leftover pause marker"
    return [Finding("pause-mark-left", WARNING, "somebody has ended a pause by hand", advice)]


def name_resume(pair: Pair) -> str:
    """The command, as yet unconfirmed. ``is_site_paused`` says that the site's other pair is paused too."""
    if pair.get("is_site_paused"):
        return f"salt-run cmha.resume site={commands.argument(pair['site'])}"
    return str(commands.on_pair("resume", pair))


def name_stop(pair: Pair) -> str:
    if pair.get("is_site_paused"):
        return stop_of_site(pair["site"])
    return f"{commands.on_pair('pause', pair)} stop=True confirm=True"


def stop_of_site(site: str) -> str:
    return f"salt-run cmha.pause site={commands.argument(site)} stop=True confirm=True"


def list_unaware(pair: Pair, report: Report) -> list[str]:
    """The hosts that miss a pause, and whose cluster may start by itself after a watchdog's reset."""
    lost = [host for host, why in report["silent"].items() if why.code == "host-down"]
    return lost if pair.get("resets_without_quorum") else []


def advise_on_network(
    site: str, pairs: Sequence[Mapping[str, Any]], unaware: Sequence[str] = ()
) -> str | None:
    """SBD heeds no maintenance mode. It only lets go of a host whose cluster has stopped. ``unaware``: see
    ``list_unaware``."""
    guarded = [pair for pair in pairs if pair.get("resets_without_quorum")]
    hosts = ",".join(node["id"] for pair in guarded for node in pair["nodes"])
    if not hosts:
        return None
    if unaware:
        return (
            f"The watchdog still resets a host that loses the network. Bring {' and '.join(unaware)} back "
            "before any work on the network, and then repeat this command"
        )
    return (
        "The watchdog still resets a host that loses the network. Before work on the network, stop the "
        f"cluster software, which stops no service: salt -L {hosts} cmha_corosync.stop. After that work, "
        f"start it again: {commands.recover(site)} confirm=True"
    )


def resume_of_site(site: str) -> str:
    return f"salt-run cmha.resume site={commands.argument(site)} confirm=True"


def list_way_back(site: str, version: str) -> list[str]:
    """The steps of a rollback. ``version``: Cloudera's before the pause, if that is known."""
    old = f"version {version} of Cloudera's packages" if version else "Cloudera's previous packages"
    return [
        f"Run: {stop_of_site(site)}",
        f"Restore the databases and Cloudera's directories from the backup. Then install {old}.",
        f"Run: {resume_of_site(site)}",
    ]


def find_upgrade_under_way(pair: Pair, report: Report) -> list[Finding]:
    """What speaks against a stop. A first start that keeps failing is none: a rollback begins with its stop.
    Only its log tells a long start from one that hangs, so a person ends that one on its host."""
    state = service_state.of_report(report)
    if not state.is_upgrading or not state.running:
        return []
    (node,) = (each for each in pair["nodes"] if each["name"] in state.running)
    service = pair["service"]
    text = (
        f"the first start of {pair['resource']} on {node['name']} may be upgrading the database, and a stop "
        "could leave that upgrade half done"
    )
    advice = (
        f"wait for that start with {name_resume(pair)} confirm=True. If /var/log/{service}/ shows that it "
        f"hangs, or if you will restore the database anyway, run systemctl stop {service} on {node['id']}, "
        "and then repeat this command"
    )
    return [Finding("first-start-at-risk", ERROR, text, advice, node["id"])]


def find_obstacles_to_resume(
    pair: Pair,
    report: Report,
    starter: str | None = None,
    holder: str | None = None,
    *,
    passed_over: str | None = None,
) -> list[Finding]:
    """
    Pacemaker has asked no resource agent during the pause, and believes what it saw before. So this goes by
    what the hosts say themselves.

    ``starter`` is the host on which the resume will first wait for the server, and ``holder`` the host that
    may start it. The faults of the host ``passed_over`` count only if they are a wrong version. All three are
    minion ids.
    """
    found = list(_of_the_service(pair, report))
    if starter:
        passing = (*_DURING_FIRST_START, *(("started-by-hand",) if starter == holder else ()))
        found = [
            each for each in found if each.code not in passing or each.host not in (starter, None)
        ]
    found += [*find_unchecked_hosts(pair, report), *_of_unfit_hosts(report, passed_over)]
    return [each.with_severity(ERROR) for each in found]


def _of_the_service(pair: Pair, report: Report) -> Iterator[Finding]:
    harmless = (*_BEYOND_PACEMAKER, *(() if service_state.of_report(report).seen else _NOT_RUNNING))
    # a host that has booted after its crash tells by itself whether it runs the service
    has_booted = [
        report["nodes"].get(node) != "silent" for node in service_state.of_report(report).lost
    ]
    if find_unchecked_hosts(pair, report) or (report["paused"] and all(has_booted)):
        harmless += ("active-node-lost",)
    is_misplaced = any(each.code == "started-by-hand" for each in report["findings"])
    if is_misplaced:  # one fault, which status tells of each host
        harmless += ("service-dead", "database-owned")
    for each in report["findings"]:
        if each.code in harmless or not (each.severity == ERROR or each.code in _DANGEROUS):
            continue
        if each.code == "service-unmanaged":  # Pacemaker would recover it
            yield replace(each, advice=f"crm_resource --cleanup --resource {pair['resource']}")
        elif each.code == "started-by-hand":
            yield _find_misplaced(pair, report, each)
        else:
            yield each


def _find_misplaced(pair: Pair, report: Report, finding: Finding) -> Finding:
    service, resource = report["service"], pair["resource"]
    runs, listed = (" and ".join(service[key]) or "no host" for key in ("seen", "nodes"))
    return replace(
        finding,
        text=f"{resource} runs on {runs}, but Pacemaker lists it as started on {listed}",
        advice=f"run crm_resource --refresh --resource {resource} on {runs}, and resume again",
    )


def find_unchecked_hosts(pair: Pair, report: Report) -> list[Finding]:
    """The silent hosts that may run the service. While one host runs it, a standby that is down is none."""
    state, found = service_state.of_report(report), []
    for node in pair["nodes"]:
        why = report["silent"].get(node["id"])
        is_settled = bool(state.seen) or (
            bool(report["paused"]) and node["name"] not in state.unchecked
        )
        if why and not (why.code == "host-down" and is_settled):
            text = f"it is unknown whether {report['service']['resource']} runs on {node['id']}: {why.text}"
            advice = None if why.code == "host-down" else why.advice
            found.append(Finding("service-state-unknown", ERROR, text, advice, node["id"]))
    return found


def _of_unfit_hosts(report: Report, passed_over: str | None) -> Iterator[Finding]:
    """Any difference of Cloudera's versions counts: after an upgrade, it is a host that was forgotten."""
    told: dict[tuple[str, str | None], Finding] = {}
    for host, fitness in report["fitness"].items():
        for each in fitness["findings"]:
            counts = each.severity == ERROR and host != passed_over
            if each.code in _OF_A_MOVE:
                counts = False
            if each.code == "server-down":  # roles that run need none
                counts = not service_state.of_report(report).seen
            if not counts and each.code != "cloudera-version-mismatch":
                continue
            first = told.setdefault((each.code, each.subject), each)
            if first is not each and each.code not in _OF_THE_PAIR:
                text = f"{first.text}, and {host} has the same fault"
                told[each.code, each.subject] = replace(first, text=text)
    yield from told.values()
    for host, findings in report["unable"].items():
        yield from (each.on(host) for each in findings if host != passed_over)

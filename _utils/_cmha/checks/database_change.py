"""That the running server uses another database than its next start would get. Pure.

It is no fault of a host: the next start would work. So it neither causes nor prevents a failover after a
fault, but no command restarts or moves that server unless it is forced.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from _cmha.cloudera.needs_server import PROPERTIES
from _cmha.util import commands
from _cmha.util.findings import WARNING, Concern, Finding
from _cmha.util.host_facts import ClouderaFacts

Pair = Mapping[str, Any]


def find(
    pair: Pair, facts: Mapping[str, ClouderaFacts], is_built: bool = True
) -> Iterator[Finding]:
    """By ``db.properties``, which has changed since the server's start."""
    for host, each in facts.items():
        needs = each.get("needs")
        if change := needs.get("database_change") if needs else None:
            text = (
                f"the server on {host} still uses the database {change['used']}, but {PROPERTIES} names "
                f"{change['named']}, so the next start or failover loses every change since the database "
                "was copied"
            )
            advice = (
                f"{_advise_on_copy(pair, is_built)}. Alternatively, restore {PROPERTIES} on both hosts. If "
                f"the two names refer to the same database, {_advise_on_restart(pair, is_built)}"
            )
            finding = Finding("database-changed", WARNING, text, advice, host, subject=PROPERTIES)
            yield finding.concerning(Concern.STOP, Concern.NO_RESTART)


def warn_of_moved_name(
    pair: Pair, facts: Mapping[str, ClouderaFacts], is_built: bool = True
) -> Iterator[Finding]:
    """By DNS. That is only a doubt, since both addresses may be one database's. It refuses nothing where the
    name is a pool, whose addresses come and go, or where the server has failed, as after its database's own
    failover: a restart is the cure then."""
    for host, each in facts.items():
        needs = each.get("needs")
        moved = needs.get("moved_name") if needs and not needs.get("database_change") else None
        if not moved:
            continue
        text = (
            f"the server on {host} is still connected to the database at {' and '.join(moved['used'])}, but "
            f"{moved['name']} now resolves to {' and '.join(moved['named'])}. If that is a copy, the next "
            "start or failover loses every change since the copy was made"
        )
        advice = (
            f"in that case, {_advise_on_copy(pair, is_built)}. If both addresses belong to the same "
            f"database, nothing is lost; to end this warning, {_advise_on_restart(pair, is_built)}"
        )
        finding = Finding("database-name-moved", WARNING, text, advice, host, subject=moved["name"])
        if moved["has_one_address"] and each.get("answers") is not False:
            finding = finding.concerning(Concern.NO_RESTART)
        yield finding.concerning(Concern.STOP)


def _advise_on_copy(pair: Pair, is_built: bool) -> str:
    """A pair that isn't built yet has no commands of cmha's."""
    stop, start = (f"systemctl {each} cloudera-scm-server" for each in ("stop", "start"))
    if is_built:
        stop = f"{commands.on_pair('pause', pair)} stop=True confirm=True"
        start = f"{commands.on_pair('resume', pair)} confirm=True"
    return f"stop the server first ({stop}), copy the database again, and then start the server ({start})"


def _advise_on_restart(pair: Pair, is_built: bool) -> str:
    command = "systemctl restart cloudera-scm-server"
    if is_built:
        command = f"{commands.on_pair('restart', pair)} force=True confirm=True"
    return f"restart the server ({command})"

"""That the running server uses another database than its next start would get. Pure.

It is no fault of a host: the next start would work. So it neither causes nor prevents a failover.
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
    stop = _tell_stop(pair, is_built)
    for host, each in facts.items():
        needs = each.get("needs")
        if change := needs.get("database_change") if needs else None:
            text = (
                f"the server on {host} still uses the database {change['used']}, but {PROPERTIES} names "
                f"{change['named']}, so the next start or failover loses every change since the database "
                "was copied"
            )
            advice = (
                f"stop the server first ({stop}), copy the database again, and then start the server. "
                f"Alternatively, restore {PROPERTIES} on both hosts. If the two names refer to the same "
                "database, restart the server"
            )
            finding = Finding("database-changed", WARNING, text, advice, host, subject=PROPERTIES)
            yield finding.concerning(Concern.STOP, Concern.NO_DRILL)


def warn_of_moved_name(
    pair: Pair, facts: Mapping[str, ClouderaFacts], is_built: bool = True
) -> Iterator[Finding]:
    """By DNS. That is only a doubt, since one database may have addresses that come and go."""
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
            f"in that case, stop the server first ({_tell_stop(pair, is_built)}), copy the database again, "
            "and then start the server. If both addresses belong to the same database, nothing is lost, and "
            "the server's next restart ends this warning"
        )
        finding = Finding("database-name-moved", WARNING, text, advice, host, subject=moved["name"])
        yield finding.concerning(Concern.STOP)


def _tell_stop(pair: Pair, is_built: bool) -> str:
    """A pair that isn't built yet has no command for a stop."""
    if is_built:
        return f"{commands.on_pair('pause', pair)} stop=True confirm=True"
    return "systemctl stop cloudera-scm-server"

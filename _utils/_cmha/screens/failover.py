"""What a person reads of ``cmha.failover``. Pure."""

from _cmha.screens import parts


def to_lines(data):
    if "moves" not in data:
        return []
    found = [
        (f"cleared {each}, a constraint that an earlier move left behind", None)
        for each in data["cleared"]
    ]
    found += [(line, "poor") for line in data.get("overridden", ())]
    if data.get("steps"):
        return found + parts.dry_run(data)
    found += [
        (
            f"{data['resource']} moved from {move['from']} to {move['to']}; outage "
            f"{move['away']} s, measured by {move['seen_by'].replace('the page on', 'HTTP on')}"
            f"{_for_clients(move.get('clients'))}",
            "good" if move.get("clients", {}).get("answers", True) else "bad",
        )
        for move in data["moves"]
    ]
    found += [
        (f"during the move, {line}; the failure was temporary, and is cleaned up", "poor")
        for move in data["moves"]
        for line in move["overcome"]
    ]
    found += [(line, None) for line in data["outlook"]]
    if not data["moves"] and not data["error"]:
        found.append((f"{data['resource']} already runs on that node; nothing was moved", "good"))
    return found


def _for_clients(seen):
    if not seen:
        return ""
    if not seen["answers"]:
        return ", and clients couldn't connect to it there"
    if seen["away"] is None:
        return f"; not measured at {seen['address']}, which didn't answer the master"
    return f"; {seen['away']} s at {seen['address']}"

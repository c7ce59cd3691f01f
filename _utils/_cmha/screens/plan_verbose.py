"""What a person reads of ``cmha.plan verbose=True``: each state that would change. Pure."""

from _cmha.screens import parts


def to_lines(data):
    found = []
    for site, pair, plan in parts.list_pairs(data):
        body = [*_plan_of_cluster(plan), *_plan_of_restart(plan), *_plan_of_hosts(plan)]
        heading = f"{site} {pair}{'' if body or plan['error'] else ': nothing differs'}"
        found.append((heading, "bad" if plan["error"] else "good"))
        found += body
    return found


def _plan_of_cluster(plan):
    cluster = plan["cluster"]
    if not cluster or not cluster["changes"]:
        return []
    stops, *rest = cluster["summary"]
    return [
        (f"  {stops}", "bad" if cluster.get("disruptive") else None),
        *((f"  {line}", None) for line in rest),
        *((f"  warning: {line}", "poor") for line in cluster["warnings"]),
    ]


def _plan_of_restart(plan):
    restart = plan["restart"]
    if not restart or not restart["changes"]:
        return []
    found = [(f"  {restart['comment']}; the service keeps running", "poor")]
    for host, change in restart["changes"].items():
        for kind in ("corosync", "packages"):
            found += [
                (f"    {host}: {key} {_value(each['old'])} -> {_value(each['new'])}", None)
                for key, each in change.get(kind, {}).items()
            ]
    return found


def _value(value):
    return "(not set)" if value is None else value


def _first_sentence(comment):
    """Salt's file states end their first line with a colon, and name the files below it."""
    first, *rest = str(comment).splitlines() or [""]
    return f"{first} {', '.join(filter(None, rest))}".rstrip() if first.endswith(":") else first


def _plan_of_hosts(plan):
    found = []
    for host, changes in plan["hosts"].items():
        for change in changes:
            comment = _first_sentence(change["comment"])
            found.append((f"  {host}: {change['state']}: {comment}", None))
            diff = change["changes"].get("diff") if isinstance(change["changes"], dict) else None
            found += [(f"      {line}", None) for line in str(diff or "").splitlines()]
    return found

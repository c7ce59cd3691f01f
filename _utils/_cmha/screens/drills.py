"""What a person reads of drills at several sites. Pure."""

from _cmha.screens import failover, fence, parts


def to_lines(data):
    """The sites where it went wrong first."""
    found, sites = [], data.get("sites", {})
    for site, done in sorted(sites.items(), key=lambda each: (not each[1]["error"], each[0])):
        lines_ = [(done["error"], "bad")] if done["error"] else []
        lines_ += failover.to_lines(done) if "moves" in done else fence.to_lines(done)
        lines_ += parts.managed_hosts(done) + parts.verdict_of_drill(done)
        found += [(f"{site} {data['pair']}: {line}", health) for line, health in lines_]
    left = data.get("not_begun", [])
    return found + ([(f"not started: {', '.join(left)}", "poor")] if left else [])

"""What a person reads of ``cmha.patch``. Pure."""

from _cmha.screens import parts

_PACKAGES = 8  # that patch names without verbose


def to_lines(data):
    found = []
    for site, pair, done in sorted(parts.list_pairs(data), key=lambda each: not each[2]["error"]):
        away = f"; outage {done['away_seconds']} s" if done["away_seconds"] else ""
        line = done["error"] or done["next"] + away
        found.append((f"{site} {pair}: {line}", "bad" if done["error"] else "good"))
        found += parts.notes(done, "  ")
        for host, each in done["hosts"].items():
            found += _patch_of_host(host, each, data.get("verbose"))
        if "done" in done:
            found += [(f"  done: {line}", None) for line in done["done"]]
            found += [(f"  {line}", None) for line in done["verified"]]
        else:
            found += [
                (f"  {number:2}. {step}", None) for number, step in enumerate(done["steps"], 1)
            ]
        found += parts.managed_hosts(done, "  ")
    left = data.get("not_begun")
    return found + ([(f"not started: {', '.join(left)}", "poor")] if left else [])


def _patch_of_host(host, seen, is_verbose):
    def listed(word, names):
        if is_verbose or len(names) <= _PACKAGES:
            return f"{len(names)} {word}: {', '.join(names)}" if names else f"no package {word}"
        return f"{len(names)} {word}: {', '.join(names[:_PACKAGES])}, … (verbose=True lists all)"

    left, is_owed = seen.get("left", {}), seen["reboot_due"] and not seen["rebooted"]
    word, key = ("waiting", "waiting") if seen["packages"] is None else ("changed", "packages")
    yield f"  {host}: {listed(word, seen[key])}{'; a reboot is due' if is_owed else ''}", None
    for why in sorted(set(left.values())):
        yield f"    {listed('left', [name for name in left if left[name] == why])} ({why})", "poor"

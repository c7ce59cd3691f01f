"""What is printed of a round: enough to see why it fell short, and to repeat it. Pure."""

from two_faults.rules import who_serves


def verdict(number, case, short, seconds):
    return f"{number:>9}  {case.name}: {'SHORT' if short else 'ok'}, {seconds:.0f} s"


def of_forecast(forecast):
    said = [who_serves(forecast.serves_on)]
    said.append("a host could" if forecast.could_serve else "no host could")
    if forecast.is_excused:
        said.append("status can't see a fault")
    return [f"played: {', '.join(said)}", *(f"played: {line}" for line in forecast.broken)]


def of_lab(case, seen):
    """Times count from the faults."""
    lines = [
        f"lab: {who_serves(seen.serves_on(case.pair))}; {seen.active} was active;"
        f" at rest after {seen.rested - seen.struck:.0f} s",
        f"clients: {_clients(seen.services[case.pair], seen.struck)}",
        f"processes: {_processes(seen.services[case.pair], seen.struck)}",
    ]
    if seen.powered_off:
        lines.append(f"fenced: {', '.join(sorted(seen.powered_off))}")
    for recovery in seen.recoveries:
        lines += _of_recovery(recovery, seen.struck)
    return lines


def _clients(service, struck):
    return ", ".join(
        f"{each.host or 'nobody'} from {each.first.asked - struck:.0f} s"
        for each in service.spells()
    )


def _processes(service, struck):
    """Of a process that is started again and again, only how often."""
    by_kind = {}
    for life in service.lives:
        times = f"{life.start - struck:.0f} to {life.end - struck:.0f}"
        by_kind.setdefault(f"{life.service.rpartition('-')[2]} on {life.host}", []).append(times)
    return "; ".join(f"{kind} {_few(times)}" for kind, times in by_kind.items())


def _few(times):
    shown = times if len(times) <= 3 else [times[0], f"{len(times) - 2} more", times[-1]]
    return ", ".join(shown)


def _of_recovery(recovery, struck):
    typed = f"recover is_off={','.join(recovery.is_off)}" if recovery.is_off else "recover"
    lines = [
        f"{typed}, {recovery.began - struck:.0f} to {recovery.ended - struck:.0f} s:"
        f" exit {recovery.code}, served: {', '.join(recovery.served) or 'no pair'}"
    ]
    lines += [f"  step: {each}" for each in recovery.steps]
    lines += [f"  says: {each}" for each in recovery.said]
    lines += [f"  asks whether {each} is off" for each in recovery.asks_for]
    return lines

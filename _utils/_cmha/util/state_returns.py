"""
What a host's return of a run of states says. Pure functions; a return may be anything.
"""


def to_do(states):
    """
    What a test run would do.

    states
        The return of a test run.

    Returns a list of the states that aren't as they should be already, or of lines on why nobody can tell.
    """
    if not isinstance(states, dict):
        return [str(each) for each in states] if isinstance(states, list) else [str(states)]
    return [name for name, each in states.items() if not _is_clean(each)]


def files_to_do(states):
    """
    The state files that a test run would do something of.

    states
        The return of a test run.

    Returns a list of names; ``None`` where nobody can tell.
    """
    if not isinstance(states, dict) or not all(isinstance(each, dict) for each in states.values()):
        return None
    return sorted({str(each.get("__sls__")) for each in states.values() if not _is_clean(each)})


def why_failed(states, is_real=False):
    """
    Why a run of states didn't go well.

    states
        Its return.
    is_real
        It was no test run, so a state that only says what it would do has failed.

    Returns a line: the first state that failed, with its comment, or what is there in place of states;
    ``None`` when no state failed.
    """
    if not isinstance(states, dict):
        return " ".join(map(str, states)) if isinstance(states, list) else str(states)
    first = _first_failure(states)
    if not first and is_real and (tested := _first_failure(states, None)):
        return f"{tested.get('__id__')} was only tested, not applied: {tested.get('comment')}"
    return first and quote(first)


def quote(state):
    """A state's id and comment, as ``why_failed`` has them."""
    return f"{state.get('__id__')}: {state.get('comment')}"


def first_failed(states):
    """
    The id of the first state that failed, or ``None``.

    states
        The return of a run of states, a mapping.
    """
    return (_first_failure(states) or {}).get("__id__")


def in_order(states):
    """The keys and returns of a run's states, as they ran; none where it has returned something else."""
    if not isinstance(states, dict):
        return []
    found = [(key, each) for key, each in states.items() if isinstance(each, dict)]
    return sorted(found, key=lambda each: each[1].get("__run_num__", 0))


def is_skipped(state):
    """Whether a state has failed only because a state that it requires has failed."""
    return str(state.get("comment")).startswith("One or more requisite failed")


def _first_failure(states, result=False):
    failed = [
        each
        for each in states.values()
        if isinstance(each, dict) and each.get("result", True) is result
    ]
    return min(failed, key=lambda each: each.get("__run_num__", 0), default=None)


def _is_clean(state):
    return isinstance(state, dict) and state.get("result") is True and not state.get("changes")

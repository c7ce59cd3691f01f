"""Pure functions of cmha get the same arguments again and again. Remembering their results saves time."""

import functools
import pickle

from _cmha.checks import recovery, situation, status
from _cmha.cib import configuration, dependencies, heal_constraint
from _cmha.cloudera import database, fitness, inspected_host
from _cmha.util import commands


def _by_value(function):
    """Each caller gets its own copy of the result."""

    @functools.lru_cache(maxsize=4000)
    def call(pickled):
        return pickle.dumps(function(*pickle.loads(pickled)))

    return lambda *arguments: pickle.loads(call(pickle.dumps(arguments)))


def _by_identity(function):
    """For the last few calls. Their arguments are kept, so that no id is used again."""
    calls = {}

    def call(*arguments):
        key = tuple(map(id, arguments))
        if key not in calls:
            if len(calls) > 16:
                calls.clear()
            calls[key] = function(*arguments), arguments
        return calls[key][0]

    return call


def _by_hosts(judge):
    """Of ``fitness.judge``. No played certificate expires, so the time of day is left out."""
    calls = {}

    def call(role, host, peer, *others, **options):
        hosts = [each and {**vars(each), "now": None} for each in (host, peer)]
        key = pickle.dumps((role, hosts, others, options))
        if key not in calls:
            if len(calls) > 20_000:
                calls.clear()
            calls[key] = judge(role, host, peer, *others, **options)
        return list(calls[key])

    return call


def _to_patches(*rows):
    return [
        (module, name, remember(getattr(module, name)))
        for remember, module, names in rows
        for name in names
    ]


# Their results don't depend on the time of day
TIMELESS = _to_patches(
    (functools.cache, heal_constraint, ("read_seconds", "has_points")),
    (functools.cache, configuration, ("move_constraints", "agent")),
    (functools.cache, dependencies, ("read_primitives",)),
    (functools.cache, inspected_host, ("is_within",)),
    (functools.cache, database, ("_normal",)),
    (functools.cache, commands, ("_in_yaml",)),
    (_by_identity, recovery, ("plan",)),
    (_by_hosts, fitness, ("judge",)),
)
PATCHES = TIMELESS + _to_patches(
    (_by_value, status, ("judge",)),
    (_by_identity, situation, ("read",)),
)

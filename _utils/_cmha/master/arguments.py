"""
What a person types at a runner: names, and words that mean yes or no. Pure functions; each line says what to
type.
"""

import difflib
import re
from collections.abc import Callable, Container, Iterable

import salt.utils.args

from _cmha.util.findings import ERROR, Finding
from _cmha.util.mappings import mapping
from _cmha.util.node_names import names_of

_ORCHESTRATE = ("state.orch", "state.orchestrate", "state.sls")

# So many names are read at a glance
_NAMED = 12

# What is a name, and of whatever kind
_NAMES = ("site", "only", "pair", "node", "to", "keep")

# By command, the lists whose values add up
_LISTS = {"patch": ("keep",), "recover": ("is_off", "use")}

# What salt-api and reactors give every runner beside its arguments
_OF_OTHER_CLIENTS = ("arg", "full_return", "print_event", "timeout")

_LONGEST_REASON = 10_000
_GIVE_A_VALUE = "give it a value, or omit it; nothing was done"

_FLAGS = ("back", "confirm", "force", "is_off", "stop", "secrets", "test", "verbose")
_WORDS = {**dict.fromkeys(_FLAGS, "True or False"), "drill": "True, False or fence"}


def names(said):
    """
    Names, or globs, of the sites that somebody means; ``None`` for all.

    said
        One, or a list.
    """
    if said in (None, ""):
        return None
    return [str(each) for each in (said if isinstance(said, (list, tuple)) else [said])]


def split(said: object) -> list[str]:
    """Of a list, or of a text with commas. Salt leaves a list as text if it is no YAML, as ``[*a,*b]``."""
    texts = (re.sub(r"^\[([^][]*)\]$", r"\1", each) for each in names(said) or ())
    return [word.strip("'\"") for each in texts for word in each.replace(",", " ").split()]


def pillar_of(opts, orchestration):
    """
    The pillar that somebody has typed at ``salt-run`` for an orchestration.

    opts
        The master's configuration, as that has it meanwhile.
    orchestration
        Its name.

    Returns a mapping, empty where none was typed; ``None`` where nobody can tell: with another client, or
    in an orchestration of one's own that includes this one.
    """
    if opts.get("fun") not in _ORCHESTRATE:
        return None
    positional, named = [], {}
    for each in salt.utils.args.parse_input(opts.get("arg") or []):
        if isinstance(each, dict) and "__kwarg__" in each:
            named.update(each)
        else:
            positional.append(each)
    if [*positional, *filter(None, [named.get("mods")])] != [orchestration]:
        return None
    return mapping(named.get("pillar"))


def verbatim(opts, function, known, options):
    """
    Arguments with names as they were typed at ``salt-run``: Salt makes numbers of ``007`` and ``1.10``, and
    nobody can tell of a number what it was.

    opts
        The master's configuration.
    function, known
        See ``misunderstood``.
    options
        The arguments as Salt gives them, by name.
    """
    typed = dict(_typed_texts(opts, function, known))
    numbers = {
        option for option in _NAMES if type(options.get(option)) in (int, float) and option in typed
    }
    return {**options, **{option: typed[option] for option in numbers}}


def first_word(opts: dict, function: str, value: object) -> "Finding | None":
    """The first argument without a name as it was typed, if its ``value`` can be one name."""
    if type(value) in (int, float):
        return dict(_typed_texts(opts, function, ["first"])).get("first", str(value))
    return value if isinstance(value, str) else None


def typed_words(opts: dict, function: str) -> list[str]:
    """The arguments as they were typed at ``salt-run``."""
    if opts.get("__cli") != "salt-run" or opts.get("fun") != f"cmha.{function}":
        return []
    return [str(each) for each in opts.get("arg") or ()]


def _typed_texts(opts: dict, function: str, known: Iterable[str]) -> list[tuple]:
    """Each argument's name, and the text that was typed at ``salt-run``."""
    typed, positional = [], iter(known)
    for each in typed_words(opts, function):
        option, value = salt.utils.args.parse_kwarg(each)
        typed.append((option or next(positional, None), value if option else each))
    return typed


def with_repeated(function: str, words: Iterable, named: dict) -> tuple[dict, "Finding | None"]:
    """
    The arguments by name, with all values of a list that is among the ``words`` several times: Salt passes
    only the last. And a finding on another name that has several values there.
    """
    texts: dict[str, list[str]] = {}
    for word in words:
        option, text = salt.utils.args.parse_kwarg(str(word))
        if option in named and text not in texts.setdefault(option, []):
            texts[option].append(text)
    lists = {}
    for option, several in texts.items():
        if len(several) > 1 and option in _LISTS.get(function, ()):
            lists[option] = "" if "" in several else several  # for ``mistyped`` to refuse
        elif len(several) > 1 and option in (*_NAMES, "state"):
            return named, _given_twice(option, function)
    return {**named, **lists}, None


def bad_argument(text: str, advice: "str | None" = None) -> Finding:
    return Finding("bad-argument", ERROR, text, advice)


def _given_twice(option: str, function: str) -> Finding:
    return bad_argument(f"{option} is given twice to salt-run cmha.{function}; nothing was done")


def typed_null(opts: dict, function: str, first: tuple[str, ...]) -> "Finding | None":
    """A finding on one of the ``first`` arguments that is null on the command line, as jq prints what it
    hasn't found. Left out, each of these means all."""
    for option, word in _typed_texts(opts, function, first):
        if option in (*first, "keep") and salt.utils.args.yamlify_arg(word) is None:
            return bad_argument(f"{option} is {word}", _GIVE_A_VALUE)
    return None


def as_typed(parameters: Container[str], positional: Iterable, named: dict) -> tuple[list, dict]:
    """
    The arguments of another client, as ``salt-run`` would pass them. A schedule leaves ``drill=True`` as one
    word, a form of salt-api has only texts, and a reactor may add every default.
    """
    named = {
        name: each
        for name, each in named.items()
        if name not in _OF_OTHER_CLIENTS and not (each is None and name in _NAMES)
    }
    unnamed = []
    for each in positional:
        name, value = salt.utils.args.parse_kwarg(each) if isinstance(each, str) else (None, None)
        if name in parameters:
            named[name] = value
        else:
            unnamed.append(each)
    for name in named.keys() & {*_WORDS, "batch", "fail_fast"}:
        if re.fullmatch(r"[Tt]rue|[Ff]alse|\d+", str(named[name])):
            named[name] = salt.utils.args.yamlify_arg(named[name])
    return unnamed, named


def with_reason(opts, function, known, positional, named):
    """
    The arguments without a name and by name, with a ``reason`` that is the text that was typed. Salt reads
    it as YAML, and takes one with a line break for an argument without a name.

    opts, function, known, positional, named
        See ``verbatim`` and ``misunderstood``.
    """
    if "reason" not in known:
        return positional, named
    words = typed_words(opts, function)
    reasons = [word.removeprefix("reason=") for word in words if word.startswith("reason=")]
    unnamed = [word for word in words if salt.utils.args.parse_kwarg(word)[0] is None]
    if len(unnamed) != len(positional):  # as for another client
        return positional, {**named, **({"reason": reasons[-1]} if reasons else {})}
    rest = [
        (word, each) for word, each in zip(unnamed, positional) if not word.startswith("reason=")
    ]
    place = known.index("reason")
    positional = [word if at == place else each for at, (word, each) in enumerate(rest)]
    return positional, {**named, **({"reason": reasons[-1]} if reasons else {})}


def name(said):
    """
    A name as it was typed: Salt makes a number of one that looks like it.

    said
        What Salt has made of it, or ``None``.
    """
    return said if said is None else str(said)


def nodes(said, there):
    """
    The nodes that somebody means: by minion id or name, or else by the host's part of it, ``cms1`` of
    ``cms1.example.com``.

    said
        What was typed.
    there
        A list of nodes, mappings with ``id`` and ``name``.
    """
    called = [node for node in there if said in (node["id"], node["name"])]
    return called or [node for node in there if said in names_of(node)]


def mistyped(options, texts=()):
    """
    A finding on an option that is to be true or false: whatever else somebody has typed might mean yes. Or on
    one that is empty, as a shell's variable may be. ``None`` where there is none.

    options
        A mapping by name.
    texts
        The names of options that are no flags here.
    """
    site = options.get("site")
    # test is a likely name for a site
    if isinstance(site, bool) or str(site) in _WORDS.keys() - {"test"}:
        meant = f"did you mean {site if site in _WORDS else 'confirm'}=True?"
        return bad_argument(
            f"site is {site}, but must be the name of a site ({meant}); nothing was done"
        )
    empty = [option for option, said in options.items() if said in ("", [])]
    if empty:
        return bad_argument(f"{empty[0]} is empty", _GIVE_A_VALUE)
    if len(str(options.get("reason"))) > _LONGEST_REASON:
        return bad_argument(
            f"reason is too long: the limit is {_LONGEST_REASON} characters; nothing was done"
        )
    for option in _NAMES:
        said = options.get(option)
        if any(isinstance(each, float) for each in (said if isinstance(said, list) else [said])):
            return bad_argument(
                f"Salt parsed {option} as the number {said}, and can't tell a name such as 1.10 from 1.1",
                f"use two levels of quotes, as in {option}='\"1.10\"'; nothing was done",
            )
    return next(
        (
            bad_argument(f"{option} is {options[option]!r}, but must be {words}; nothing was done")
            for option, words in _WORDS.items()
            if option not in texts
            and not isinstance(options.get(option, False), bool)
            and (option, options[option]) != ("drill", "fence")
        ),
        None,
    )


def misplaced(
    unnamed: dict, known: list[str], sites: Callable[[], Container[str]]
) -> "Finding | None":
    """A finding on an unnamed argument that was meant for another one, and would be taken as it is."""
    site = str(unnamed.get("site"))
    if "path" in known and ("/" in site or site.endswith((".prom", ".html", ".txt"))):
        return bad_argument(
            f"{site} would be read as the name of a site (did you mean path={site}?); nothing was done"
        )
    if (word := str(unnamed.get("reason"))).lower() in ("stop", "confirm"):
        return bad_argument(
            f"{word} would be read as the reason (did you mean {word.lower()}=True?); nothing was done"
        )
    for option in unnamed.keys() & {"reason", "path"}:
        if "site" not in unnamed and (word := str(unnamed[option])) in sites():
            return bad_argument(
                f"{word} is the name of a site, so its meaning is ambiguous: write site={word}, or "
                f"{option}={word}; nothing was done"
            )
    return None


def misunderstood(function, known, needed, positional, named):
    """
    A finding on arguments that a function of the runner doesn't take, or lacks; or ``None``.

    function
        Its name.
    known, needed
        The names of all that it takes, in their order, and of those that it can't do without.
    positional, named
        What was typed without a name, and by name.
    """
    command, typed = f"salt-run cmha.{function}", {*known[: len(positional)], *named}
    unknown = [name for name in named if name not in known]
    if unknown:
        near = difflib.get_close_matches(unknown[0].replace("-", "_"), known, 1)
        text = f"{unknown[0]} isn't an argument of {command}"
        if near:
            return bad_argument(text, f"did you mean {near[0]}? Nothing was done")
        return bad_argument(f"{text}; it takes {', '.join(known)}. Nothing was done")
    twice = [name for name in known[: len(positional)] if name in named]
    if twice:
        return _given_twice(twice[0], function)
    if len(positional) > len(known):
        return bad_argument(f"{command} takes {len(known)} arguments at most; nothing was done")
    missing = [name for name in needed if name not in typed]
    if missing:
        example = " ".join(
            name.upper() if name == needed[0] else f"{name}={name.upper()}" for name in needed
        ).replace("keep=KEEP", "keep=NODE")
        return bad_argument(f"{missing[0]} is missing: {command} {example}; nothing was done")
    return None


def ambiguous(node, found):
    """
    A finding on a name that two pairs of a site have: it counts in its own pair's cluster only.

    node
        The name.
    found
        See ``cmha_known.sought``.
    """
    said = " and ".join(f"{host} in the pair {pair['pair']}" for _, pair, host in found)
    hosts = [host for _, _, host in found]
    remedy = f"use the minion id, as in node={hosts[0]}"
    if node in hosts:
        remedy = (
            "the name is the node name of one host and the minion id of the other; "
            "rename one of the nodes in pillar"
        )
    return Finding(
        "name-ambiguous",
        ERROR,
        f"the site {found[0][0]} has two nodes named {node}: {said}",
        remedy,
    )


def not_one(kind, said, sites, others):
    """
    A finding on a name that no site has, or several.

    kind
        ``node`` or ``pair``.
    said
        The name.
    sites
        The names of those that have it.
    others
        Names of that kind that there are.
    """
    if not sites:
        known, advice = _what_there_is(said, others)
        return Finding("name-unknown", ERROR, f"no site has a {kind} named {said}; {known}", advice)
    which = f"the sites {' and '.join(sites)} have a {kind} named {said}"
    if len(sites) > 3:
        which = f"{len(sites)} sites have a {kind} named {said} ({', '.join(sites[:3])}, …)"
    return Finding("name-ambiguous", ERROR, which, "choose one with site=NAME")


def _what_there_is(said, others):
    """Of many names only those that are like the one that was typed; and advice."""
    there = sorted(set(others))
    if len(there) <= _NAMED:
        return f"known names: {', '.join(there) or 'none'}", None
    near = difflib.get_close_matches(said, there, 3)
    among = f", among them {', '.join(near)}" if near else ""
    return f"there are {len(there)} known names{among}", "salt-run cmha.sites lists them"

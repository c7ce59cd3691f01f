"""
What a person means by ``cmha_only``, the pillar of an orchestration: which sites, which pair, and the pace.

Pure functions.
"""

import re

from _cmha.pillar import site_list as cmha_sites
from _cmha.pillar.validators import SiteError
from _cmha.util.errors import nearest, suggest, with_advice


def meant(said, keys, of_site=()):
    """
    What the orchestration keeps to.

    said
        Its pillar key ``cmha_only``: a mapping with ``sites`` (a name, a glob, or a list of these), ``pair``,
        and the pace: ``batch``, ``fail_fast``, ``canary``; or nothing.
    keys
        Keys of its pillar.
    of_site
        Keys below ``cmha`` there.

    Returns a list of names of sites or globs, and the name of a pair, each ``None`` for all; and the pace, a
    mapping with what is said of it, see ``cmha_orchestration.at_sites``. Raises SiteError when somebody has
    meant less than all, and nobody can tell what.
    """
    for key in keys:
        _need_spelling(key)
    misplaced = _misplaced(keys, of_site)
    if misplaced:
        raise SiteError(misplaced[0], f"isn't valid{_WHERE}; nothing was done")
    if said in ("", None) and "cmha_only" not in keys:
        return None, None, {}
    if not isinstance(said, dict) or not said:
        raise SiteError(
            "cmha_only",
            f"is {said!r}, but must be a mapping with one or more of the keys {', '.join(_MEANT)}; nothing "
            "was done",
        )
    for key in said:
        if key not in _MEANT:
            advice = with_advice(suggest(key, _MEANT), "nothing was done")
            raise SiteError(f"cmha_only:{key}", "unknown key", advice=advice)
    said = {key: _typed(value) if key in _NAMES else value for key, value in said.items()}
    sites = said.get("sites")
    sites = [sites] if isinstance(sites, str) else sites
    is_list = isinstance(sites, list) and all(isinstance(each, str) and each for each in sites)
    if "sites" in said and not (is_list and sites):
        raise SiteError(
            "cmha_only:sites", f"is {sites!r}, but must be a list of site names; nothing was done"
        )
    pair = said.get("pair")
    if "pair" in said and not (isinstance(pair, str) and pair):
        raise SiteError(
            "cmha_only:pair", f"is {pair!r}, but must be the name of a pair; nothing was done"
        )
    wrong = wrong_pace(said)
    if wrong:
        raise SiteError(f"cmha_only:{wrong[0]}", wrong[1])
    pace = {key: said[key] for key in _PACE if said.get(key)}
    if "fail_fast" in pace and pace.get("batch") in (None, "100%"):
        raise SiteError(
            "cmha_only:fail_fast",
            "requires a batch smaller than 100%, such as 10%, because otherwise all sites start in parallel; "
            "nothing was done",
        )
    return sites, pair, pace


def wrong_pace(said):
    """
    What is wrong with how fast somebody wants to go.

    said
        A mapping that may have ``batch``, ``fail_fast`` and ``canary``.

    Returns the key and a line, or ``None``.
    """
    for key, (is_right, words) in _PACE.items():
        if key in said and not is_right(said[key]):
            return key, f"is {said[key]!r}, but must be {words}; nothing was done"
    return None


def need_read(typed):
    """
    Raises SiteError when somebody has typed a pillar for the orchestration alone, and something in it isn't
    read: it may have been meant to limit the orchestration.

    typed
        The pillar, a mapping.
    """
    for key in typed:
        if key != "cmha_only":
            _need_spelling(key)
            raise SiteError(key, f"isn't valid{_WHERE}; nothing was done")


def no_canary(name, there, refused):
    """
    What is said when a site can't go first.

    name
        Its name.
    there
        The names of the sites that are meant.
    refused
        Of these, those that preflight refuses. Why is said elsewhere.
    """
    line = f"cmha_only:canary: the site {name} can't be the canary"
    if name not in there:
        line += f": it isn't among the selected sites{cmha_sites.did_you_mean(name, there)}"
    elif name not in refused:
        line += ": it doesn't have the pair that cmha_only:pair selects"
    return f"{line}; nothing was done"


def _typed(said):
    """Names as they were typed: YAML makes a number of one that looks like it."""
    if isinstance(said, list):
        return [_typed(each) for each in said]
    return str(said) if isinstance(said, int) and not isinstance(said, bool) else said


def _need_spelling(key):
    if key not in ("cmha", "cmha_only") and _is_like_ours(str(key).lower()):
        raise SiteError(key, "unknown key", advice="did you mean cmha_only? nothing was done")


def _is_like_ours(key):
    return key.startswith("cmha_") or bool(nearest(key, ["cmha_only"]))


def _misplaced(keys, of_site):
    """What would limit the orchestration elsewhere, and is nothing that a site's pillar has."""
    found = [key for key in keys if _is_one_of(_MISPLACED, key)]
    found += [key for key in of_site if key == "cmha_only" or key in _MEANT]
    return found + (list(of_site) if "pairs" not in of_site else [])


def _is_one_of(words, key):
    """Or of several. Without the space after the colon, as {sites:east}, all of it is the key."""
    word = re.split("[:=]", str(key).lower())[0]
    return word in words or word.removesuffix("s") in words


def _is_number(value):
    return isinstance(value, int) and not isinstance(value, bool) and value > 0


def _is_batch(value):
    return _is_number(value) or bool(re.fullmatch(r"([1-9]|[1-9]\d|100)%", str(value)))


# What may be said of the pace, and in which words it is asked for
_PACE = {
    "batch": (_is_batch, "a number of sites, such as 5, or a percentage, such as 10%"),
    "fail_fast": (
        lambda value: value is False or _is_number(value),
        "false or a number of failures, such as 1",
    ),
    "canary": (
        lambda value: isinstance(value, str) and bool(value) and not cmha_sites.is_glob(value),
        "the name of a site",
    ),
}
_MEANT = ["sites", "pair", *_PACE]
_WHERE = (
    " here: options of the orchestration belong under cmha_only, as in "
    "pillar='{cmha_only: {sites: [east]}}'"
)
_NAMES = ("sites", "pair", "canary")
_MISPLACED = ("site", "test", *_MEANT)

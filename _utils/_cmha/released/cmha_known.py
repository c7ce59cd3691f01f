"""Of ``cmha_known`` in 067bcce and 9ee21b8."""

from typing import Any

from _cmha.actions.status import health
from _cmha.master import lookup

__all__ = ["health", "with_reports"]


def with_reports(opts: Any, only: Any, pair: Any, ask_pairs: Any) -> Any:
    """As ``health``, with a function of the caller's in the place of ``actions.pair.seen``."""
    search = lookup.PairSearch(opts, only, pair)
    while pairs := search.due_pairs():
        search.note(pairs, *ask_pairs(opts, pairs))
    return search.end()

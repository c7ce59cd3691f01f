"""Of ``cmha_lock`` in 9ee21b8 and 3f0e83a."""

from _cmha.master import caller


def user() -> str:
    """Who has typed the command, as Salt names users."""
    return caller.name({})

"""
What pillar and tables are made of: one mapping over another, or none. Pure functions.
"""

import copy


def mapping(value):
    """
    What may be a mapping, as one. What isn't is refused elsewhere, where it is checked.

    value
        Any value of pillar.
    """
    return value if isinstance(value, dict) else {}


def overlaid(base, over):
    """
    Two layers of settings as one: mappings become one key by key, anything else is replaced.

    base, over
        Mappings; what ``over`` says wins.
    """
    result = {
        key: overlaid(value, over[key])
        if isinstance(value, dict) and isinstance(over.get(key), dict)
        else copy.deepcopy(over.get(key, value))
        for key, value in base.items()
    }
    return {**result, **{key: copy.deepcopy(over[key]) for key in over if key not in base}}

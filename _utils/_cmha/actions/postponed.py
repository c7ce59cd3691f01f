"""
Sites that are looked at when it is their turn: those whose hosts were slow to answer when all were looked at,
which so hold no other site up; and those whose turn comes so late that what was seen may be wrong by then.
"""

# By site, what looks at it. Salt's loader executes a module again for each of its loaders; what was put off
# stays.
_looks = globals().get("_looks", {})


def put_off(site, look):
    """
    Look at a site later, in this process.

    site
        Its name.
    look
        What is called then, and gives two lists of lines: what is wrong, and warnings.
    """
    _looks[site] = look


def looked_at(site):
    """
    Look at a site that was put off.

    site
        Its name.

    Returns what its look gives, see ``put_off``; two empty lists for a site that wasn't put off.
    """
    look = _looks.pop(site, None)
    return look() if look else ([], [])

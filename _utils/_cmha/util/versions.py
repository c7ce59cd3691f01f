"""
Which of two versions is the older one. Pure functions.
"""

import re


def is_before(version, other):
    """
    Whether a version is older than another. Its first three numbers count.

    version
        A version, as ``3.1.7-1.el9``; ``None``, where nobody knows it, is the newest.
    other
        A version.
    """
    return version is not None and _numbers(version) < _numbers(other)


def _numbers(version):
    return [int(number) for number in re.findall(r"[0-9]+", version)[:3]]

"""Tests name the facts of a message, and leave its sentence free to change."""

import re


def has_facts(text, facts):
    """Whether one line of a text, or a finding's, has these facts in this order: ``"cms1 … 45 s … sbd"``."""
    text = getattr(text, "line", text)
    return re.search(".*".join(map(re.escape, facts.split(" … "))), text) is not None

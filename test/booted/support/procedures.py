"""The procedures of the manual, read from their pages."""

import re

from cmhalab.settings import FORMULA


def lines(page, heading):
    """Those of the first block below a heading of a page in docs/."""
    text = (FORMULA / "docs" / page).read_text()
    _, section = re.split(rf"^##+ {re.escape(heading)}\n", text, flags=re.MULTILINE)
    return re.search(r"^```\w*\n(.*?)^```$", section, re.DOTALL | re.MULTILINE)[1].splitlines()

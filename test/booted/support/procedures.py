"""The procedures of the manual, read from their pages."""

import re

from cmhalab.settings import FORMULA

PLANNED_WORK = "Backup, restore, upgrade and rollback of Cloudera Manager"


def lines(page, heading, block=0):
    """Those of a block below a heading of a page in docs/. The default is the first one."""
    text = (FORMULA / "docs" / page).read_text()
    _, section = re.split(rf"^##+ {re.escape(heading)}\n", text, flags=re.MULTILINE)
    return re.findall(r"^```\w*\n(.*?)^```$", section, re.DOTALL | re.MULTILINE)[block].splitlines()

"""The pillars of docs/examples."""

import re

from .settings import FORMULA, THIRD


def in_the_lab(name):
    """An example as it stands, but for its comments, and with the lab's names and addresses."""
    text = (FORMULA / f"docs/examples/pillar/{name}.sls").read_text(encoding="utf-8")
    text = re.sub(r"^ *#.*\n| +#.*", "", text, flags=re.MULTILINE)
    text = re.sub(r"qnetd: .*", f"qnetd: {THIRD}", text)
    text = text.replace(".example.com", "").replace("10.1.0.", "192.0.2.")
    return text.replace("site: east", "site: lab")

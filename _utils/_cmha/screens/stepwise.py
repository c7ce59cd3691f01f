"""What a person reads of ``cmha.leave`` and ``cmha.clean``: the steps, and what comes next. Pure."""


def to_lines(data):
    found = [(f"  {step}", None) for step in data.get("steps", [])]
    return found + ([(data["next"], None)] if data.get("next") else [])

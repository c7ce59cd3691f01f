"""What a person reads of ``cmha.preflight``, below its errors and warnings. Pure."""

from _cmha.screens import parts
from _cmha.util import enumeration, repeated_lines

# With one of these findings, preflight hasn't judged anything
_UNCHECKED = ("bad-argument", "interrupted")


def to_lines(data):
    if any(each["code"] in _UNCHECKED for each in data.get("findings", ())):
        return []
    errors = enumeration.count(len(data["errors"]), "error")
    warnings = enumeration.count(len(repeated_lines.merge(parts.list_warnings(data))), "warning")
    if data["errors"]:
        return [(f"not ready for the orchestration: {errors}, {warnings}", "bad")]
    passed = [
        (f"{site}: {' and '.join(pairs)} passed preflight", "good")
        for site, pairs in data["sites"].items()
        if pairs
    ]
    return [*passed, (f"ready for the orchestration: {errors}, {warnings}", "good")]

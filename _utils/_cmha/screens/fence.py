"""What a person reads of ``cmha.fence``, and of a drill by fencing. Pure."""

from _cmha.screens import parts


def to_lines(data):
    if not data.get("host"):
        return []
    if data.get("steps"):
        return parts.notes(data) + parts.dry_run(data)
    found = [(line, "good") for line in data["done"]] or [parts.locate(data["service"])]
    return parts.notes(data) + found + ([(data["next"], None)] if data["next"] else [])

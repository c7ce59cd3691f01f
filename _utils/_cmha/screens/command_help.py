"""What a person reads of ``cmha.help``. Pure."""

from _cmha.screens import layout


def to_lines(data):
    if "text" in data:
        more = f"cmha {data['version']}; docs/commands.md has more"
        return [(line, None) for line in [*data["text"].splitlines(), "", more]]
    if "tasks" not in data:
        return []
    commands = [each for task in data["tasks"] for each in task["commands"]]
    rows = iter(
        layout.columns([(f"  salt-run {each['usage']}", each["summary"]) for each in commands])
    )
    found = []
    for task in data["tasks"]:
        found += [f"{task['task']}:", *(next(rows) for _ in task["commands"]), ""]
    more = f"cmha {data['version']}; salt-run cmha.help NAME explains a command"
    return [(line, None) for line in [*found, more]]

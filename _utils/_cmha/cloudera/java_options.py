"""The system properties that /etc/default/cloudera-scm-server gives the server."""

from __future__ import annotations

from _cmha.util import shell_variables

# In the order in which Java gets them
_VARIABLES = ("JAVA_TOOL_OPTIONS", "CMF_OPTS", "CMF_JAVA_OPTS", "_JAVA_OPTIONS")


def system_properties(settings: str) -> dict[str, str]:
    """The value of each ``-DNAME=VALUE`` by name. Java takes the last one."""
    variables = shell_variables.parse(settings)
    options = (word for name in _VARIABLES for word in variables.get(name, "").split())
    defined = (option[2:].partition("=") for option in options if option.startswith("-D"))
    return {name: value for name, _, value in defined}


def is_true(value: str) -> bool:
    """As Java's ``Boolean.parseBoolean``."""
    return value.lower() == "true"

"""What the healer asks of Pacemaker's tools, and tells them. Each raises ``OSError`` or ``SubprocessError``
where no cluster answers."""

from __future__ import annotations

import base64
import contextlib
import json
import re
import subprocess
import zlib
from typing import Any

from _cmha.cib import heal_constraint
from _cmha.pacemaker import crm_mon
from _cmha.util import programs

# Private node attributes: they reach the peer, and neither the CIB nor the scheduler
_MESSAGE, _SURVEY = "cmha-lacks-1", "cmha-survey-1"
_TOOL_SECONDS = 20
# How a tool ends that finds no cluster: since Pacemaker 2, and before
NOT_CONNECTED = (102, 107)


def read_cib() -> str:
    return run("cibadmin", "--query")


def read_status() -> dict[str, Any]:
    try:
        printed = run("crm_mon", "-1", "--inactive", "--output-as=xml")
    except subprocess.CalledProcessError:  # before Pacemaker 2.0.3
        printed = run("crm_mon", "--as-xml", "--inactive")
    status: dict[str, Any] = crm_mon.status(printed)
    return status


def read_messages(is_expected: bool = False) -> dict[str, dict[str, Any]]:
    """By node that has something to say. ``is_expected``: a node had, so a failure is the tool's own."""
    printed = _query(_MESSAGE, check=is_expected)
    return {
        # newer Pacemakers print a backslash before each quote
        node: json.loads(text.replace(r"\"", '"') if text.startswith("{\\") else text)
        for node, text in re.findall(r'host="(.*?)" value="(\{.+\})"', printed)
    }


def send_message(message: dict[str, Any]) -> None:
    _update(_MESSAGE, json.dumps(message))


def read_survey(node: str, request: int) -> Any:
    """What the node has sent in answer to that request, or ``None``."""
    sent = dict(re.findall(rf'host="(.*?)" value="{request}:(.+)"', _query(_SURVEY)))
    with contextlib.suppress(KeyError, ValueError, zlib.error):
        return json.loads(zlib.decompress(base64.b64decode(sent[node])))
    return None


def send_survey(request: int, survey: object) -> None:
    """Packed, since Pacemaker logs it."""
    packed = base64.b64encode(zlib.compress(json.dumps(survey).encode(), 9)).decode()
    _update(_SURVEY, f"{request}:{packed}")


def give_points(seconds: int) -> None:
    run("attrd_updater", "--name", heal_constraint.ATTRIBUTE, "--update", str(seconds))


def take_points() -> None:
    run("attrd_updater", "--name", heal_constraint.ATTRIBUTE, "--delete")


def clean_up(resource: str, node: str) -> None:
    run("crm_resource", "--cleanup", "--resource", resource, "--node", node)


def _query(name: str, check: bool = False) -> str:
    """The tool also fails while no node has set the attribute."""
    return run("attrd_updater", "--query", "--all", "--name", name, check=check)


def _update(name: str, value: str) -> None:
    run("attrd_updater", "--private", "--name", name, "--update", value)


def run(*command: str, check: bool = True) -> str:
    """What a tool prints. A tool that finds no cluster fails without ``check`` too."""
    tool = programs.run(command, _TOOL_SECONDS)
    if tool.returncode in NOT_CONNECTED or (check and tool.returncode):
        raise subprocess.CalledProcessError(tool.returncode, command[0])
    return tool.stdout

"""
How the template of ``cmha.orchestrate`` asks cmha's runner, on the master.

``state.orch`` puts its caller into the option ``user``, and ``saltutil.runner`` would become a user of that
name. A state file in Python could ask by itself, but a master's ``renderer_whitelist`` may forbid one. This
module needs nothing of the library, which the master may not have yet.
"""

from __future__ import annotations

import json
from typing import Any

from salt.runner import RunnerClient

__opts__: dict[str, Any]
__salt__: dict[str, Any]
__env__: str


def planned(name: str, question: dict[str, Any], **_: Any) -> dict[str, Any]:
    """
    Ask for the orchestration's states. Only its template calls this, by ``state.single``.

    name
        Any name.
    question
        The arguments of the runner's ``orchestration``.

    The return has the states in ``high``, or else the reason in ``comment``.
    """
    found = _run("cmha.orchestration", **question) if _has_runner() else None
    # This master hasn't got the formula's modules yet, or has others. To sync takes longer than to ask.
    if not isinstance(found, dict):
        _run("saltutil.sync_runners")
        for kind in ("utils", "states", "output"):
            __salt__[f"saltutil.sync_{kind}"](saltenv=__env__, refresh=False)
        found = _run("cmha.orchestration", synced=True, **question)
    # Salt would log the comment of a state that has failed, beside the orchestration's own failure
    ret = {"name": name, "result": True, "changes": {}, "comment": ""}
    if not isinstance(found, dict):
        return {**ret, "comment": str(found)}
    # plain data, of which no two states share a part
    return {**ret, "high": json.loads(json.dumps(found["high"]))}


def _has_runner() -> bool:
    needed = {"runners/cmha.py": "def orchestration", "utils/_cmha/__init__.py": "def refresh"}
    return all(
        __salt__["file.search"](
            f"{__opts__['extension_modules']}/{file}", text, ignore_if_missing=True
        )
        for file, text in needed.items()
    )


def _run(runner: str, **arguments: Any) -> Any:
    return RunnerClient(__opts__).cmd(
        runner,
        pub_data={"user": __opts__["user"]},
        kwarg={**arguments, "saltenv": __env__},
        print_event=False,
    )

"""Answers the questions of ``questions/table.py``. It imports only the code that a question needs."""

from __future__ import annotations

import importlib
from typing import Any

from salt.exceptions import CommandExecutionError

from _cmha.host.dunders import __opts__
from _cmha.questions.table import OTHER_CODE, QUESTIONS
from _cmha.util import code_digest


def answer(question: str, /, *arguments: Any, code: str | None = None, **options: Any) -> Any:
    """With ``code``, the digest of the master's modules, only a host that has these answers."""
    if code and code != digest_code():
        raise CommandExecutionError(OTHER_CODE)
    if question not in QUESTIONS:
        raise CommandExecutionError(f"'{question}' is not available.")
    module, _, function = QUESTIONS[question].function.rpartition(".")
    return getattr(importlib.import_module(f"_cmha.host.{module}"), function)(*arguments, **options)


def digest_code() -> str:
    return str(code_digest.synced(__opts__["extension_modules"]))

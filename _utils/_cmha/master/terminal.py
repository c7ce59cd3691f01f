"""What cmha does only for a person who has typed ``salt-run``. Programs get the same data as without it."""

from __future__ import annotations

import atexit
import contextlib
import gc
import logging
import sys
from typing import Any

import yaml

from _cmha.util import printable, salt_internals

Opts = dict[str, Any]

# Commands whose standard output people send into a file
DATA_COMMANDS = ("adopt", "export", "keygen", "metrics")

# What people type for an orchestration, and for cmha's
ORCHESTRATIONS = ("state.orch", "state.orchestrate", "state.sls")
_OURS = ("cmha.orchestrate", "cmha.orchestrate.init", "cmha/orchestrate")
# Options of salt-run that only Salt's outputter highstate follows: --state-output and --state-verbose
_FOR_HIGHSTATE = ("--state-", "--state_")

# Where Salt 3008.4 logs, at its exit, each object that salt-run itself hasn't closed
_LOGGERS_OF_FINALIZERS = (
    "salt.runner", "salt.minion", "salt.utils.asynchronous", "salt.utils.event", "salt.transport.tcp",
)  # fmt: skip
_YAML_WIDTH = 120


class _WithoutUnclosed(logging.Filter):
    def filter(self, record: logging.LogRecord) -> bool:
        return not f"{record.msg}".startswith("unclosed ")


_WITHOUT_UNCLOSED = _WithoutUnclosed()


def prepare_exit(opts: Opts) -> None:
    """Have ``salt-run`` end promptly and quietly. A daemon keeps its warnings: there, a leak matters."""
    if opts.get("__cli") != "salt-run":
        return
    # Python would search all of Salt for garbage: a tenth of the time of a status
    atexit.register(gc.freeze)
    for name in _LOGGERS_OF_FINALIZERS:
        logging.getLogger(name).addFilter(_WITHOUT_UNCLOSED)


def keep_stdout_clear(opts: Opts, command: str) -> contextlib.AbstractContextManager[Any]:
    """Salt's client prints there when it has no such minion. keygen asks none, and prints its key itself."""
    is_typed = (opts.get("__cli"), opts.get("fun")) == ("salt-run", f"cmha.{command}")
    if is_typed and command != "keygen":
        return contextlib.redirect_stdout(sys.stderr)
    return contextlib.nullcontext()


def is_printed(opts: Opts, *functions: str) -> bool:
    """Whether a person has typed one of these functions, and has asked for no format of data."""
    return (
        opts.get("__cli") == "salt-run"
        and opts.get("fun") in functions
        and opts.get("output") in (None, "cmha", "highstate")
    )


def is_orchestration(opts: Opts) -> bool:
    return opts.get("__cli") == "salt-run" and opts.get("fun") in ORCHESTRATIONS


def shows_verdict(opts: Opts) -> bool:
    """Whether somebody waits for cmha's orchestration alone, and has asked for no format and no file. With or
    without a terminal: the mail from cron is read by a person too."""
    if not is_orchestration(opts) or opts.get("output") not in (None, "cmha"):
        return False
    if any(opts.get(option) for option in ("async", "quiet", "output_file")):
        return False
    if any(word.startswith(_FOR_HIGHSTATE) for word in sys.argv[1:]):
        return False
    typed = salt_internals.find_typed_orchestration()
    return typed is not None and any(typed.mods in (name, [name]) for name in _OURS)


def to_pillar(exported: dict[str, dict[str, Any]]) -> str:
    """What ``cmha.export`` has found, as a YAML document for each site."""
    return "---\n".join(
        f"# site {site}\n{to_yaml({'cmha': {'pairs': pairs}})}" for site, pairs in exported.items()
    )


def to_yaml(data: dict[str, Any]) -> str:
    """Jinja reads a pillar file first. So a brace that it would act on is an escape of YAML's."""

    def represent(dumper: Any, text: str) -> Any:
        style = '"' if printable.JINJA.search(text) else None
        return dumper.represent_scalar("tag:yaml.org,2002:str", text, style)

    dumper: Any = type("Dumper", (yaml.SafeDumper,), {"ignore_aliases": lambda *_: True})
    dumper.add_representer(str, represent)
    return printable.JINJA.sub(
        r"\\x7b", yaml.dump(data, Dumper=dumper, sort_keys=False, width=_YAML_WIDTH)
    )

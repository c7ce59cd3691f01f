"""
What Java itself says to the server's options, by ``java -version``.

The running server is proof of its own Java and options. Any other answer is noted until the next boot, so
that a look at an unchanged host starts no process.
"""

from __future__ import annotations

import contextlib
import os
import re
import signal
from collections.abc import Collection
from pathlib import Path

from _cmha.cloudera import java_options, running
from _cmha.cloudera.host_files import HostFiles
from _cmha.cloudera.needs_server import DEFAULTS
from _cmha.util import versioned_json
from _cmha.util.host_facts import JavaTrial

# Where Cloudera's script looks for a Java, unless JAVA_HOME is set
SEARCHED = re.compile(r"/usr(/(java|lib/jvm|lib64/jvm|jdk64)/|/lib/j2|$)")

_NOTE, _VERSION = "/var/run/cmha-java.json", 1
_SECONDS = 5
_MOST_REFUSALS, _LONGEST_LINE = 8, 200
_REFUSED = 1  # Java's exit code
# Else Java writes /tmp/hsperfdata_USER, and a report if it fails
_WITHOUT_FILES = ("-XX:-UsePerfData", "-XX:+SuppressFatalErrorMessage")
# A Java without memory aborts
_WITHOUT_CORE = ("sh", "-c", 'ulimit -c 0; exec "$0" "$@"')
_SAYS_NO_CAUSE = re.compile(r"warning|Error occurred during|Could not create the Java|A fatal exc")
# The running server may hold what is lacking, and gives it back at its stop
_LACKS_RESOURCES = re.compile(
    r"errno=|(could not|cannot|unable to|failed to) (reserve|allocate|commit|(create|start) .*thread)",
    re.I,
)


def take(host: HostFiles, named: str | None, javas: Collection[str]) -> JavaTrial:
    """``named`` is ``JAVA_HOME``; ``javas`` has the homes that the host is known to have."""
    path = Path(host.root + _NOTE)
    before = {"answers": {}, "tolerated": [], **versioned_json.load(path, _VERSION)}
    server = running.find_server(host)
    settings = host.settings(DEFAULTS)
    given = [] if java_options.is_conditional(settings) else java_options.split(settings)
    options = java_options.select_harmless(given, settings)
    homes = _list_candidates(host, named, javas, server)
    if java_options.is_conditional(settings, ["JAVA_HOME"]):
        homes = [each for each in homes if server and each == server.java]
    answers: dict[str, list[str]] = {}
    refusals: dict[str, list[str]] = {}
    tolerated = before["tolerated"]
    for home in homes:
        is_proven = server is not None and _has_started_with(host, server, home)
        if server and is_proven and java_options.select_harmless(server.words) == options:
            refusals[home], tolerated = [], []
            continue
        # a Java that is late, or that is being replaced, is asked again at the next look
        with contextlib.suppress(OSError):
            program = _find_program(host, home)
            question = " ".join((program, str(os.stat(program).st_ctime_ns), *options))
            noted = answers.get(question, before["answers"].get(question))
            refusals[home] = _list_refusals(host, program, options) if noted is None else noted
            answers[question] = refusals[home]
            tolerated = refusals[home] if is_proven else tolerated
    if (note := {"answers": answers, "tolerated": tolerated}) != before:
        with contextlib.suppress(OSError):
            versioned_json.save(path, _VERSION, note)
    return {
        "refusals": refusals,
        "tolerated": tolerated if server else None,
        "new_javas": [it for it in javas if server and _is_newer(_find_program(host, it), server)],
    }


def _list_candidates(
    host: HostFiles, named: str | None, javas: Collection[str], server: running.Server | None
) -> list[str]:
    if named:
        return [named] if named in javas else []
    if server and server.java and os.path.exists(_find_program(host, server.java)):
        return [server.java]
    return sorted(filter(SEARCHED.match, javas))


def _find_program(host: HostFiles, home: str) -> str:
    return os.path.realpath(f"{host.root}{home}/bin/java")


def _has_started_with(host: HostFiles, server: running.Server, home: str) -> bool:
    """With that Java, and with the settings as they are now."""
    program = _find_program(host, home)
    files = (program, host.root + DEFAULTS)
    return server.program == program and not any(_is_newer(each, server) for each in files)


def _is_newer(path: str, server: running.Server) -> bool:
    with contextlib.suppress(OSError):
        return os.stat(path).st_ctime > server.began
    return True


def _list_refusals(host: HostFiles, program: str, options: list[str]) -> list[str]:
    """Java stops at the first wrong option, and that may be one which Cloudera's script leaves out."""
    refusals: list[str] = []
    while options and len(refusals) < _MOST_REFUSALS and (said := _ask(host, program, options)):
        refusals.append(said)
        rest = [each for each in options if not java_options.is_named_in(each, said)]
        options = rest if rest != options else []
    # a Java that fails without any option may need something of the service's environment
    return [] if refusals and _ask(host, program, []) else refusals


def _ask(host: HostFiles, program: str, options: list[str]) -> str | None:
    """Java's refusal, if it has one. Raises OSError where it gives no answer."""
    command = [*_WITHOUT_CORE, program, *options, *_WITHOUT_FILES, "-version"]
    done = host.run_as_user(command, _SECONDS)
    printed = b"\n".join((done.stderr, done.stdout)).decode(errors="replace")
    if done.returncode == -signal.SIGKILL:
        raise TimeoutError
    if done.returncode != _REFUSED or _LACKS_RESOURCES.search(printed):
        return None
    causes = (line for line in printed.splitlines() if line and not _SAYS_NO_CAUSE.search(line))
    return next(causes, "Could not create the Java Virtual Machine")[:_LONGEST_LINE]

"""Metrics and the page: ask the hosts, and print the result or put it into a file."""

from __future__ import annotations

import errno
import os
import time
from typing import Any

from _cmha.actions import reports, status
from _cmha.reports import history
from _cmha.reports import metrics as prometheus
from _cmha.reports import page as html_page
from _cmha.util import path_walk, private_file
from _cmha.util.findings import ERROR, WARNING, Finding, lines

# In the master's cache directory, where no path is given
PAGE = "cmha-report.html"

# node_exporter and web servers run as users of their own
_MODE = 0o644


def metrics(opts: dict[str, Any], only: list[str] | None, path: object) -> reports.Report:
    """What the runner's ``metrics`` returns. Bad news is in the metrics, and no reason to fail."""
    wrong = None if path is None else _check_path(path)
    if wrong:
        return _failure("metrics", wrong)
    asked = time.time()
    health = status.report(opts, only, None, False)
    text = prometheus.render(health, only, asked)
    if path is None:
        return reports.make("metrics", 0, errors=[], text=text)
    return _write("metrics", str(path), text, health)


def page(opts: dict[str, Any], only: list[str] | None, path: object) -> reports.Report:
    """What the runner's ``report`` returns."""
    path = os.path.join(opts["cachedir"], PAGE) if path is None else path
    wrong = _check_path(path)
    if wrong:
        return _failure("report", wrong)
    asked = time.time()
    health = status.report(opts, only, None, False)
    past = history.read(opts, only)
    text = html_page.render(health, past.entries, lines(past.warnings), asked)
    return _write("report", str(path), text, health)


def _check_path(path: object) -> Finding | None:
    """Before the hosts are asked, which may take a minute."""
    if not isinstance(path, str) or not path.isprintable():
        return Finding("bad-argument", ERROR, f"path is {path!r}, but must be a file name")
    path = path_walk.follow_own_links(os.path.expanduser(path))
    # a device, such as /dev/null, would be replaced by a file
    if path.endswith(os.sep) or (os.path.exists(path) and not os.path.isfile(path)):
        return _not_written(path, "it isn't a regular file", "name a file")
    if os.path.islink(path):
        return _not_written(
            path,
            "it is a symlink that loops, or that another user could change",
            "specify the real path of the file, or remove the link",
        )
    directory = os.path.dirname(os.path.realpath(path))
    if not os.path.isdir(directory):
        return _not_written(path, f"there is no directory {directory}", "create it")
    return None


def _write(kind: str, path: str, text: str, health: reports.Report) -> reports.Report:
    path = os.path.expanduser(path)
    try:
        with private_file.writing(path_walk.follow_own_links(path), _MODE) as file:
            file.write(text.encode())
    except OSError as error:
        advice = "check that the directory has free space and is writable by salt-master's user"
        if error.errno == errno.ELOOP:
            advice = "check the symlink, and specify the real path of the directory"
        return _failure(kind, _not_written(path, error.strerror or str(error), advice))
    warnings = health["errors"]
    report = reports.make(kind, 0, errors=[], path=os.path.abspath(path), warnings=warnings)
    # status lists the faults of sites and pillar first, one for each of its errors
    found = health["findings"][: len(warnings)]
    return {**report, "findings": [{**each, "severity": WARNING} for each in found]}


def _not_written(path: str, why: str, advice: str) -> Finding:
    return Finding("file-not-written", ERROR, f"{path} wasn't written: {why}", advice, subject=path)


def _failure(kind: str, why: Finding) -> reports.Report:
    return reports.make(kind, 1, [why], errors=[why.line])

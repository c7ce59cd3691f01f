"""Of ``cmha_sites`` in 067bcce: functions that take the lines which others gave."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Any

from _cmha.pillar import site_list
from _cmha.util.findings import ERROR, Finding, to_plain

__all__ = ["known", "wrong_with"]


def known(models: Any, errors: list[str], unread: Any, recalled: Any, pillars: Any) -> Any:
    """See ``site_list.known``."""
    return site_list.known(models, list(map(_to_finding, errors)), unread, recalled, pillars)


def wrong_with(known_sites: dict[str, Any], name: str, pair: str) -> Any:
    """See ``site_list.wrong_with``."""
    findings = {site: _to_finding(line) for site, line in known_sites["seen_anyway"].items()}
    others = {name: list(map(_to_finding, known_sites.get("also_wrong", {}).get(name, ())))}
    known_sites = {**known_sites, "seen_anyway": findings, "also_wrong": others}
    return to_plain(site_list.wrong_with(known_sites, name, pair))


def _to_finding(line: str) -> Finding:
    if unknown := re.match("no minion's pillar names the site ([^;]*)", line):
        return Finding("site-unknown", ERROR, line, subject=unknown[1])
    finding = Finding("pillar-invalid", ERROR, line)
    if of_site := re.fullmatch(r"site (.*?): ((?:pillar (\S+): )?.*)", line, re.DOTALL):
        return replace(finding, site=of_site[1], text=of_site[2], path=of_site[3])
    return finding

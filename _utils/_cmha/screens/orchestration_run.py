"""What an orchestration has seen of its pairs, beside what its states return. It is never stored."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from _cmha.screens.pair_before import Before
from _cmha.util.findings import Finding


@dataclass
class PairRun:
    site: str
    name: str
    steps: list[str]  # the ids of its states, in their order
    before: Before
    # By minion id, what the host's clock showed when preflight looked
    clocks: dict[str, float]
    # The state files that a test run has found something to do of; None where that isn't known
    files_to_do: set[str] | None
    # From this step on the orchestration may restart the cluster or the service
    first_risky_step: str
    in_maintenance: bool = False
    # A change can't be made during the pair's pause
    waits_for_resume: bool = False
    # What status says of the pair at the end, see ``checks.status.judge``
    report: dict[str, Any] | None = None
    # Whether Pacemaker has started the service since preflight looked; None where that isn't known
    was_started: bool | None = None
    # Good news that the steps' returns have only within their comments
    remarks: list[str] = field(default_factory=list)


@dataclass
class Run:
    # By minion id of a pair's first host
    pairs: dict[str, PairRun] = field(default_factory=dict)
    refused_sites: list[str] = field(default_factory=list)
    # Of preflight, and on what was typed
    warnings: list[Finding] = field(default_factory=list)
    # Whether its screen takes the place of Salt's
    is_shown: bool = False
    is_test: bool = False
    # Whether a command needs ``site=`` to mean these pairs
    names_site: bool = False
    # Whether it was typed without arguments
    is_plain: bool = True
    # Of the job, if the job cache keeps its return
    jid: str | None = None

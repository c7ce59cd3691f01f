"""An error on a host that says what to do."""

from __future__ import annotations

from collections.abc import Sequence

from salt.exceptions import CommandExecutionError

from _cmha.util.findings import ERROR, Finding, lines


class HostFaultError(CommandExecutionError):  # type: ignore[misc]
    """People and states read its line. The master gets its findings, see ``host_findings.to_failure``."""

    def __init__(self, text: str, advice: str | None = None) -> None:
        self.findings = [Finding("host-error", ERROR, text, advice)]
        super().__init__(self.findings[0].line)

    @staticmethod
    def of(findings: Sequence[Finding]) -> HostFaultError:
        """With a line for each finding."""
        error = HostFaultError("\n".join(lines(findings)))
        error.findings = list(findings)
        return error


def list_findings(error: Exception) -> list[Finding]:
    """Any other error has no advice."""
    if isinstance(error, HostFaultError):
        return error.findings
    return [Finding("host-error", ERROR, str(error))]

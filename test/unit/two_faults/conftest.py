"""The output ends with how many cases were played, and how many of them needed each excuse."""

from collections import Counter


def pytest_terminal_summary(terminalreporter):
    counts = {}
    for report in terminalreporter.getreports("passed") + terminalreporter.getreports("failed"):
        for kind, counted in dict(report.user_properties).get("played", {}).items():
            counts.setdefault(kind, Counter()).update(counted)
    for kind, counted in sorted(counts.items()):
        terminalreporter.section(f"{kind}: {counted.pop('cases')} cases, and their excuses")
        for excuse, count in sorted(counted.items()):
            terminalreporter.line(f"{count:7}  {excuse}")

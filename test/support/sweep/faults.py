"""The faults of a scenario, from the calls and the writes of its run without one."""

import re
from collections import Counter
from typing import NamedTuple

from sweep.host import FULL_DISK

FAILS, HANGS, PRINTS_NOTHING = KINDS = ("fails", "hangs", "prints nothing")
ALWAYS = 0
_WRITERS = ("mkdir", "mktemp", "mv", "rm")


class ToolFault(NamedTuple):
    """``call`` counts the tool's calls, and ``line`` is that call. The fault begins there, and lasts until
    the clock moves. ``is_write``: the tool only handles a file that the agent writes."""

    tool: str
    kind: str
    call: int = ALWAYS
    line: str = ""
    is_write: bool = False

    def __str__(self):
        when = f"at call {self.call} ({' '.join(self.line.split())[:70]})"
        return f"{self.tool} {self.kind} {when if self.call else 'always'}"

    def run(self, host, shell):
        return host.run_with_tool(shell, self.tool, self.kind, self.call)


class WriteFault(NamedTuple):
    path: str

    def __str__(self):
        return f"the write of {self.path} fails"

    def run(self, host, shell):
        return host.run_without_write(shell, self.path)


def list_faults(calls, writes, known):
    """Each tool is at fault always, and at the first and the last time of each of its command lines.
    ``known`` are the lines that an earlier scenario of this action has had, and gets those of this one."""
    numbers, counts = {}, Counter()
    for line in calls:
        tool = line.split()[0]
        counts[tool] += 1
        # A timeout that fails is a failure of the tool that it runs, which has its own cases
        key = tool if tool == "timeout" else re.sub(r"\.\d+\b", ".PID", line)
        numbers.setdefault(key, []).append(counts[tool])
    faults = [
        ToolFault(tool, kind, is_write=tool in _WRITERS)
        for tool in sorted(counts.keys() - (known & {"timeout"}))
        for kind in KINDS
    ]
    for line, seen in numbers.items():
        for call in sorted({seen[0], seen[-1]}) if line not in known else ():
            faults += [ToolFault(line.split()[0], kind, call, line) for kind in KINDS]
    known.update(numbers)
    # The name of a temporary file is that of its run. Of those in /tmp, mktemp's faults take care.
    paths = {re.sub(r"\.\d+$", ".PID", each) for each in writes if not each.startswith("/tmp/")}
    return faults + [
        WriteFault(each) for each in (*sorted(paths), *([FULL_DISK] if writes else []))
    ]

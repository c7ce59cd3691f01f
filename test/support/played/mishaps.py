"""What may go wrong once in cmha's own work, at any call."""

from enum import Enum
from typing import NamedTuple


class Kind(Enum):
    TOOL_FAILS = "a tool of a healer fails"
    TOOL_HANGS = "a tool of a healer hangs"
    JOB_FAILS = "a job fails"
    ANSWER_IS_LOST = "a job is done, and its answer is lost"
    INTERRUPTED = "Ctrl-C comes during a job"


class Mishap(NamedTuple):
    """``command``: recover, or one of ``commands.BEFORE``; empty for the healers. ``call`` counts from 1."""

    kind: Kind
    command: str = ""
    call: int = 0

    def __str__(self):
        return f"{self.kind.value} (call {self.call} of {self.command or 'the healers'})"


class Counter:
    """Of calls."""

    def __init__(self, mishap=None):
        self.mishap, self.calls = mishap, 0

    def count(self):
        """The kind of the mishap, if it befalls this call."""
        self.calls += 1
        return self.mishap.kind if self.mishap and self.mishap.call == self.calls else None

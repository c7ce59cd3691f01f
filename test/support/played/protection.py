"""What keeps a pair's service from running twice; see docs/fencing.md."""

from enum import Enum


class Protection(Enum):
    FENCING = "fence devices"
    QNETD = "a quorum device and watchdogs"
    MANUAL = "manual fencing"
    GUIDE = "the guide's settings"

    def __repr__(self):
        """A story that has failed is printed as the code that plays it again."""
        return f"Protection.{self.name}"

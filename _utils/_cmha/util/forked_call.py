"""A call in a process of its own, which can be killed where a thread couldn't."""

from __future__ import annotations

import json
import os
import select
import signal
from collections.abc import Callable
from typing import Any


class ForkedCall:
    """``find`` returns what JSON can carry. The caller reaps ``pid``, which may never end on a mount that
    hangs."""

    def __init__(self, find: Callable[[], Any]) -> None:
        reading, writing = os.pipe()
        self._answer = open(reading, "rb")  # noqa: SIM115  (end closes it)
        with open(writing, "wb", buffering=0) as pipe:
            self.pid = os.fork()
            if not self.pid:
                try:
                    pipe.write(json.dumps(find()).encode() + b"\n")
                finally:
                    os._exit(0)

    def is_over(self, within_seconds: float = 0) -> bool:
        return bool(select.select([self._answer], [], [], within_seconds)[0])

    def end(self, within_seconds: float = 0) -> Any:
        """What it has returned by then, or ``None``."""
        with self._answer:
            line = self._answer.readline() if self.is_over(within_seconds) else b""
        os.kill(self.pid, signal.SIGKILL)
        return json.loads(line or "null")

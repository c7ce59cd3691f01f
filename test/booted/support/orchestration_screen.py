"""The orchestration as a person types it, and what that person reads."""

import json
import re
from types import SimpleNamespace

from labs import Orchestration

COMMAND = ("state.orch", "cmha.orchestrate")


class Screen:
    def __init__(self, lab, *before):
        """``before``: words in front of salt-run, such as sudo."""
        done = lab.run("on", "master", *before, "salt-run", *COMMAND, check=False)
        self._lab, self.code = lab, done.returncode
        self.text = done.stderr + done.stdout
        print(self.text)
        self.lines, self.progress = done.stdout.splitlines(), done.stderr.splitlines()
        assert "Traceback" not in self.text
        assert len(self.lines) <= 150
        assert len(self.progress) <= 40
        # Salt's log has the whole return of a failed step in one line
        assert max(map(len, self.text.splitlines())) < 1000
        assert self.lines[-1].startswith("next: ")

    def last(self, lead):
        """Those of the last 25 lines that begin so."""
        return [line for line in self.lines[-25:] if line.startswith(lead)]

    def row(self, place):
        """A pair's result, what is said of its service, and perhaps its standby."""
        (line,) = self.last(f"{place}  ")
        return re.split("  +", line)[1:]

    def returned(self):
        """What the job cache has of this run, by the command that the screen names."""
        (jid,) = re.findall(r" jobs\.lookup_jid (\d+)$", self.text, re.MULTILINE)
        job = self._lab.runner("jobs.lookup_jid", jid)[1]
        (stored,) = job.values()
        return Orchestration(
            SimpleNamespace(returncode=self.code, stdout=json.dumps(stored["return"]), stderr="")
        )

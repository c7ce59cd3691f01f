"""A highstate on a pair's hosts every few seconds, whatever else goes on, as a schedule would start them."""

import json
import subprocess
import threading

from cmhalab.minions import WARM

# Again and again, until nobody holds its standard input any more. A line for each host
_LOOP = f"""
while read -r -t 3 _; [ $? -gt 128 ]; do
    {WARM} salt --timeout=20 --out=json --out-indent=-1 -L "$1" state.apply cmha </dev/null 2>/dev/null
done
"""
_TRACEBACK = "Traceback (most recent call last)"


class Highstates:
    """
    on_master
        What begins a command there, as ``subprocess.Popen`` does.

    ``ran`` counts those that hosts have done, well or not: in the middle of a fault one may fail.
    """

    def __init__(self, on_master):
        self._on_master, self._loop = on_master, None
        self.ran, self._broken = 0, []

    def begin(self, hosts):
        pipes = dict.fromkeys(("stdin", "stdout"), subprocess.PIPE)
        self._loop = self._on_master(
            "bash", "-c", _LOOP, "bash", ",".join(hosts), text=True, **pipes
        )
        threading.Thread(target=self.read, args=(self._loop.stdout,), daemon=True).start()

    def end(self):
        if self._loop:
            self._loop.stdin.close()
            self._loop.wait()
            self._loop = None

    def read(self, lines):
        """Notes what hosts have answered."""
        for host, answer in (each for line in lines for each in _answers(line).items()):
            self.ran += isinstance(answer, dict)
            self._broken += [
                f"highstate on {host}: {text.strip().splitlines()[-1]}"
                for text in _texts(answer)
                if _TRACEBACK in text
            ]

    def broken(self):
        """Those that ended with a traceback since this was asked last, a line for each."""
        found, self._broken = self._broken, []
        return found


def _answers(line):
    """While the master is away, Salt says so in words."""
    return json.loads(line) if line.startswith("{") else {}


def _texts(answer):
    if isinstance(answer, dict):
        return [str(state.get("comment")) for state in answer.values()]
    return list(map(str, answer)) if isinstance(answer, list) else [str(answer)]

"""Orchestrates, and says what happens while it does. Runs on the lab's master, with Salt's Python.

Steps go to stderr, one a line; the result of salt-run, as JSON, goes to stdout.
"""

import re
import subprocess
import sys
import tempfile
import time
from operator import itemgetter

import salt.config
import salt.utils.event

COMMAND = ("salt-run", "--out=json", "state.orch", "cmha.orchestrate")
STEP = re.compile(r"cmha/[^/]+/[^/]+/orchestrate/begin")
RETURN = re.compile(r"salt/job/\d+/ret/[^/]+")
SILENCE = 10  # seconds, at most


def main():
    opts = salt.config.master_config("/etc/salt/master")
    with (
        salt.utils.event.get_event("master", opts=opts, listen=True) as bus,
        tempfile.TemporaryFile() as result,
        tempfile.TemporaryFile() as complaints,
    ):
        bus.connect_pub()
        start = time.monotonic()
        orchestration = subprocess.Popen(COMMAND, stdout=result, stderr=complaints)
        said = start
        while (event := bus.get_event(wait=0.5, full=True)) or orchestration.poll() is None:
            lines = _lines(event["tag"], event["data"]) if event else []
            if not lines and time.monotonic() - said > SILENCE:
                lines = ["    the hosts are at work"]
            for line in lines:
                said = time.monotonic()
                print(f"{said - start:6.1f} s  {line}", file=sys.stderr, flush=True)
        _copy(result, sys.stdout)
        if orchestration.returncode:
            _copy(complaints, sys.stderr)
        return orchestration.returncode


def _lines(tag, data):
    """An event of Salt's bus in words: a step that begins, or what a host has changed in it, or failed to."""
    if STEP.fullmatch(tag):
        return [f"{data['site']} {data['pair']}: {data['step']}"]
    if not RETURN.fullmatch(tag) or data.get("fun") != "state.apply":
        return []
    states = data["return"].values() if isinstance(data["return"], dict) else ()
    news = [each for each in states if each["changes"] or each["result"] is False]
    return [_line(data["id"], each) for each in sorted(news, key=itemgetter("__run_num__"))]


def _line(host, done):
    if done["result"] is False:
        return (
            f"    {host:6} FAILED   {done.get('__id__')}: {' '.join(str(done['comment']).split())}"
        )
    return f"    {host:6} changed  {done.get('__id__')}"


def _copy(file, stream):
    file.seek(0)
    stream.write(file.read().decode())


if __name__ == "__main__":
    sys.exit(main())

"""A server's claim on the database, by which it knows of another one that uses it.

A row of the database says who owns it, and when that was said the last time. Without DATABASE=yes, a file
that all hosts share stands for the row.
An owner that was silent for CLAIM_AGE seconds has lost it. A server that finds it owned by another host when
it starts, or later, says so in its log and ends itself, after its init script has said that all is well.
CLAIM_AGE=0: a server of before 5.7, which knows no claim. CLAIM_GIVEN_BACK: whether a clean stop ends it.
A server whose host's name resolves to loopback never checks, and one with killOnError=false goes on.
"""

import contextlib
import os
import socket
import sys
import threading
import time
from pathlib import Path

import database

FILE = Path("/mnt/cm-shared/database-owner")
LOG = Path("/var/log/cloudera-scm-server/cloudera-scm-server.log")
AGE = float(os.environ.get("CLAIM_AGE") or 0)
HOST = socket.gethostname()
ADDRESS = socket.gethostbyname(HOST) if AGE else ""
OWNER = f"{HOST}/{ADDRESS}"
GOES_ON = "-Dcom.cloudera.server.cmf.components.scmActive.killOnError=false" in sys.argv


class FileRow:
    def read(self):
        try:
            return FILE.read_text()
        except FileNotFoundError:
            return ""

    def write(self, text):
        if not text:
            FILE.unlink()
            return
        new = FILE.with_suffix(f".{HOST}")
        new.write_text(text)
        new.rename(FILE)


ROW = database.ClaimRow() if database.IS_USED else FileRow()
HAS_DATABASE = threading.Event()
HAS_DATABASE.set()


def begin():
    """Claims the database, for as long as this process lives; ends it where another owns that."""
    with contextlib.suppress(OSError):
        if LOG.is_file():
            _log("INFO", "Starting SCM Server.")
    if ADDRESS.startswith("127."):
        _log("ERROR", "ScmActive was not able to access CM identity to validate it")
    elif AGE:
        _claim()
        threading.Thread(target=_renew, daemon=True).start()


def end():
    """After a clean stop."""
    if AGE and os.environ.get("CLAIM_GIVEN_BACK") == "yes" and _owner()[0] == OWNER:
        ROW.write("")


def _renew():
    while True:
        time.sleep(AGE / 6)
        try:
            _claim()
            HAS_DATABASE.set()
        except Exception:  # whatever the driver raises
            HAS_DATABASE.clear()


def _claim():
    owner, said = _owner()
    if owner not in (None, OWNER) and time.monotonic() - said < AGE:
        _log("WARN", f"ScmActive detected spurious CM : hostname={OWNER}")
        _log("WARN", f"ScmActive: The database is owned by {owner}")
        _log("ERROR", "The configured database is being used by another instance")
        if GOES_ON:
            return
        os._exit(1)
    ROW.write(f"{OWNER} {time.monotonic()}")


def _owner():
    """Who claims it, and when that was said, by the clock that all hosts have."""
    owner, said = ROW.read().split() or (None, 0)
    return owner, float(said)


def _log(level, text):
    with LOG.open("a") as log:
        log.write(f"{time.strftime('%Y-%m-%d %H:%M:%S')},000 {level} main:com.cloudera: {text}\n")

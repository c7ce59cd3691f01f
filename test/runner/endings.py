"""A pytest that has finished ends, with its own exit code, even if a thread doesn't.

Python waits at its exit for each thread that is no daemon, and pytest's timeouts are over by then. The log
server of pytest-salt-factories has such a thread in each process, which now and then never ends.
"""

import faulthandler
import os
import sys
import threading

import pytest

GRACE_SECONDS = 10
_SESSION = pytest.StashKey[pytest.Session]()


@pytest.hookimpl(tryfirst=True)
def pytest_sessionstart(session):
    session.config.stash[_SESSION] = session


@pytest.hookimpl(trylast=True)
def pytest_unconfigure(config):
    if session := config.stash.get(_SESSION, None):
        timer = threading.Timer(GRACE_SECONDS, _end_if_held, [int(session.exitstatus)])
        timer.daemon = True
        timer.start()


def _end_if_held(code):
    """The main thread may have work left: a worker of xdist waits for the others."""
    others = set(threading.enumerate()) - {threading.main_thread()}
    if names := sorted(each.name for each in others if not each.daemon):
        try:
            print(f"pytest has finished, and doesn't wait for {', '.join(names)}", file=sys.stderr)
            faulthandler.dump_traceback()
            sys.stdout.flush()
        finally:
            os._exit(code)

"""After a failure in a booted file that tells one story, its other tests are skipped: each would begin from
hosts in a state that it doesn't expect, and fail only after its timeouts.

A file is such a file if its docstring has the words "one story". One that boots a lab for each parameter
(``times.BY_PARAMETER``) tells a story for each.
"""

import re

import pytest
import times

# By story, the name of the test that has ended it
_ENDED_BY = pytest.StashKey[dict[str, str]]()


def pytest_configure(config):
    config.stash[_ENDED_BY] = {}


@pytest.hookimpl(tryfirst=True)  # before its fixtures
def pytest_runtest_setup(item):
    if failed := item.config.stash[_ENDED_BY].get(times.file_of(item.nodeid)):
        pytest.skip(f"{failed} has failed earlier in this story")


@pytest.hookimpl(wrapper=True, tryfirst=True)  # around the plugin that judges an expected failure
def pytest_runtest_makereport(item):
    report = yield
    if report.failed and _is_of_a_story(item):
        item.config.stash[_ENDED_BY].setdefault(times.file_of(item.nodeid), item.name)
    return report


def _is_of_a_story(item):
    says_so = re.search(r"\bone\s+story\b", item.module.__doc__ or "", re.IGNORECASE)
    return item.nodeid.startswith(times.OF_BOOTED_HOSTS) and bool(says_so)

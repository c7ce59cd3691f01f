"""A difference from the pair's record counts as intended only if it may be the work of the pause."""

import pytest

from _cmha.checks import work_in_pause

NEWER = {"version": "Cloudera Manager is newer on this host"}


def report(first, second, state="online"):
    hosts = {
        "h1": {"node": "cms1", "differences": first},
        "h2": {"node": "cms2", "differences": second},
    }
    return {"hosts": hosts, "nodes": {"cms1": state, "cms2": "online"}}


@pytest.mark.parametrize(
    ("before", "now", "subjects"),
    [
        pytest.param(report({}, {}), report(NEWER, {}), [], id="it came in the pause"),
        pytest.param(report(NEWER, {}), report(NEWER, {}), ["version"], id="it is older"),
        pytest.param(report(NEWER, {}), report(NEWER, NEWER), [], id="the peer has followed"),
        pytest.param(
            report({}, {}, "silent"), report(NEWER, {}), ["version"], id="it may be older"
        ),
    ],
)
def test_a_difference_on_the_starting_host(before, now, subjects):
    found = work_in_pause.find_unmeant(now, "h1", work_in_pause.list_earlier(before))
    assert [each.subject for each in found] == subjects

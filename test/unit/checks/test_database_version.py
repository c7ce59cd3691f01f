"""Whether the hosts' notes or the master's say which server has used the database last."""

import pytest
from masters import PAIR

from _cmha.checks import database_version, last_served

SERVER = "cloudera-manager-server"
OLD, NEW, REMEMBERED = ({SERVER: each} for each in ("7.4.4", "7.13.1", "6.3.4"))


def note(last, **more):
    return {"last": last, "never": not last, "since": 1, "changed": {}, "unchecked": [], **more}


@pytest.mark.parametrize(
    ("first", "second", "installed", "expected"),
    [
        (note(100), note(200), NEW, NEW),
        (note(200), note(100), NEW, OLD),
        (note(None, changed=None), note(200), NEW, NEW),
        (note(100), note(200, changed={"packages": ["openssl 1 -> 2"]}), NEW, NEW),
        (note(100), note(200, changed={"packages": [f"{SERVER} 7.13.1"]}), NEW, REMEMBERED),
        (note(100), note(200, changed=None), NEW, REMEMBERED),
        (note(100), note(200, unchecked=["packages"]), NEW, REMEMBERED),
        (note(100), note(200), {}, REMEMBERED),
        (None, note(200), NEW, REMEMBERED),
    ],
)
def test_the_host_that_served_last_counts_if_its_server_is_proven_unchanged(
    first, second, installed, expected
):
    report = {
        "served": {"cms1": last_served.of_host(first), "cms2": last_served.of_host(second)},
        "hosts": {"h1": {"cloudera": OLD}, "h2": {"cloudera": installed}},
    }
    assert database_version.read(PAIR, report, REMEMBERED) == expected


def test_a_silent_host_may_have_served_later():
    report = {
        "served": {"cms2": last_served.of_host(note(200))},
        "hosts": {"h2": {"cloudera": NEW}},
    }
    assert database_version.read(PAIR, report, REMEMBERED) == REMEMBERED

"""A start that finds another server's claim on the database, by the real resource agent on a played clock."""

import pytest
from clocked_pair import ClockedPair, Habits

SUCCESS, GENERIC = 0, 1


def claimed_for(seconds, formula, folder, restart):
    """Each server of the returned host ends itself until then, and its log says why."""
    habits = Habits(60, has_database=False, restart=restart)
    pair = ClockedPair(formula, folder, habits, Habits(60))
    host, logged = pair.first, set()
    log = host.folder / "var/log/cloudera-scm-server/cloudera-scm-server.log"
    log.parent.mkdir(parents=True)

    def log_claim():
        habits.has_database = pair.now >= seconds
        if host.unit.state == "active" and not habits.has_database and host.unit.pid not in logged:
            logged.add(host.unit.pid)
            log.write_text("The database is owned by b\n" * len(logged))

    pair.lookers.append(log_claim)
    return host


@pytest.mark.parametrize("restart", ["yes", "no"])
def test_a_claim_that_is_still_renewed_ends_the_start(formula, tmp_path, restart):
    host = claimed_for(3600, formula, tmp_path, restart)
    assert host.call("start") == GENERIC
    assert host.pair.now < 180
    assert "database is owned by b" in host.pair.failures[0].said


@pytest.mark.parametrize("restart", ["yes", "no"])
def test_a_claim_that_runs_out_late_is_waited_for(formula, tmp_path, restart):
    host = claimed_for(120, formula, tmp_path, restart)
    assert (host.call("start"), host.unit.serves) == (SUCCESS, True)

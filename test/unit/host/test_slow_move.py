"""A move whose stop and starts take minutes, on a played clock and with the default timeout."""

from types import SimpleNamespace

import pytest
from salt.exceptions import CommandExecutionError

FAILURE = {"resource": "cm", "task": "start", "node": "cms2", "rc": 1, "reason": "it died twice"}
FOR_EVER = 10**6


@pytest.fixture
def move(crm_resource, clock, monkeypatch):
    """Moves from cms1 to cms2. Each phase is its seconds, its node and role, and any failures."""

    def run(*phases, watch=None):
        def status():
            end = 0
            for seconds, node, role, *failures in [(0.5, "cms1", "Started"), *phases]:
                end += seconds
                if clock.monotonic() < end:
                    found = {
                        "nodes": [node] if node else [],
                        "role": role,
                        "pending": None,
                        "failed": False,
                    }
                    return {"resources": {"cm": found}, "failures": failures}
            return pytest.fail("the move never ends")

        def started(resource, seen=None):
            found = (seen or status())["resources"][resource]
            return found["nodes"] if found["role"] == "Started" else []

        checks = dict.fromkeys(("without_cluster", "without_dc", "settled"), lambda: False)
        monkeypatch.setattr(
            crm_resource, "crm", SimpleNamespace(status=status, started=started, **checks)
        )
        for name in ("begin_move", "clear"):
            monkeypatch.setattr(crm_resource, name, lambda *_: None)
        return crm_resource.move("cm", "cms2", watch=watch)

    return run


@pytest.mark.parametrize(
    "start",
    [(300, "cms2", "Starting"), (605, "cms2", "Starting"), (580, None, "Stopped")],
    ids=["five minutes", "one death and a second start", "Pacemaker 1.1, within the timeout"],
)
def test_a_slow_start_after_a_slow_stop_is_not_thrown_away(move, start):
    assert move((60, "cms1", "Stopping"), start, (FOR_EVER, "cms2", "Started")) == ["cms2"]


@pytest.mark.parametrize("life", [210, 300])
def test_a_start_that_fails_after_two_slow_deaths_is_named_and_the_way_back_awaited(move, life):
    with pytest.raises(CommandExecutionError, match="it died twice.*it runs on cms1 again"):
        move(
            (60, "cms1", "Stopping"),
            (2 * life, "cms2", "Starting"),
            (190, "cms1", "Starting", FAILURE),
            (FOR_EVER, "cms1", "Started", FAILURE),
        )


def test_a_slow_page_is_asked_for_once_between_two_looks_at_the_cluster(move, clock):
    move((20, "cms2", "Starting"), (FOR_EVER, "cms2", "Started"), watch=lambda: clock.sleep(15))
    assert clock.monotonic() == pytest.approx(30.1)


def test_a_start_that_stays_pending_is_given_up(move, clock):
    with pytest.raises(CommandExecutionError, match="didn't start on cms2"):
        move((FOR_EVER, "cms2", "Starting"))
    assert clock.monotonic() < 2500

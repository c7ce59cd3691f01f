"""The quorum device in a node's states: it may start, and it votes."""

import pytest


@pytest.fixture
def state(load_file, clock):
    def on(statuses=(), certified=True, test=False, is_new=True, dead=None):
        left = list(statuses)
        module = load_file(
            "_states/cmha_qdevice.py",
            salt={
                "cmha_qdevice.certified": lambda name: certified and name == "cmf",
                "cmha_qdevice.reaches": lambda host, port: (
                    dead if isinstance(left[0], dict) else left.pop(0) if len(left) > 1 else left[0]
                ),
                "cmha_qdevice.is_new": lambda host, port: is_new,
                "cmha_qdevice.status": lambda: left.pop(0) if len(left) > 1 else left[0],
            },
            opts={"test": test},
            grains={"id": "cms1"},
        )
        module.time = clock
        return module

    return on


VOTES = {"state": "Connected", "tls": True, "votes": True}
WAITS = {"state": "Connect failed", "tls": False, "votes": False}


def test_a_certificate(state):
    assert state().certified("cmf")["result"] is True


def test_no_certificate(state):
    ret = state(certified=False).certified("cmf")
    assert (ret["result"], ret["changes"]) == (False, {})
    assert ret["comment"].startswith(
        "cms1 has no certificate for the quorum device of cmf. Set cmha:qnetd"
    )


def test_a_replaced_host_is_sent_to_the_orchestration(state):
    ret = state(certified=False).certified("cmf", made=True)
    assert (ret["result"], "Run the orchestration" in ret["comment"]) == (False, True)


def test_no_certificate_in_a_test_run(state):
    ret = state(certified=False, test=True).certified("cmf", made=True)
    assert (ret["result"], ret["changes"]) == (True, {})
    assert "would first issue" in ret["comment"]
    # nobody would make it
    assert state(certified=False, test=True).certified("cmf")["result"] is False


def test_a_device_that_answers_in_the_end(state, clock):
    ret = state(["Connection refused", None]).reached("192.0.2.2", 5403)
    assert (ret["result"], ret["comment"]) == (True, "the quorum device 192.0.2.2 answers")
    assert clock.monotonic() == 1


def test_a_device_that_never_answers(state, clock):
    ret = state(["timed out"]).reached("192.0.2.2", 5403)
    assert ret["result"] is False
    assert ret["comment"].startswith(
        "cms1 can't connect to the quorum device 192.0.2.2 on TCP port 5403 (timed out). The cluster"
    )
    assert clock.monotonic() == 10


def test_a_device_that_the_cluster_has_already_holds_nothing_up(state):
    """After a power cut the pair starts without it."""
    ret = state(["timed out"], is_new=False).reached("192.0.2.2", 5403)
    assert ret["result"] is True
    assert (
        "(timed out). The cluster continues without the device's vote; check the quorum device's firewall"
        in ret["comment"]
    )


def test_a_device_that_votes_in_the_end(state, clock):
    ret = state([WAITS, WAITS, VOTES]).votes("192.0.2.2", 5403, timeout=10)
    assert (ret["result"], ret["comment"]) == (True, "the quorum device 192.0.2.2 votes")
    assert clock.monotonic() == 2


def test_a_device_that_is_dead_is_waited_for_by_nobody(state, clock):
    """And the site's next pair is begun."""
    ret = state([WAITS], dead="timed out").votes("192.0.2.2", 5403, timeout=10)
    assert (ret["result"], clock.monotonic()) == (True, 0)
    assert ret["warnings"] == [
        "the quorum device 192.0.2.2 doesn't answer (timed out), so the cluster continues without its vote"
    ]


def test_a_device_that_never_votes(state, clock):
    ret = state([WAITS]).votes("192.0.2.2", 5403, timeout=10)
    assert ret["result"] is False
    assert ret["comment"].startswith(
        "after 10 s the quorum device 192.0.2.2 doesn't vote on cms1: Connect failed;"
    )
    assert clock.monotonic() == 10


def test_a_test_run_looks_and_waits_for_nothing(state, clock):
    """It calls nothing well that it hasn't seen: the orchestration would have nothing to do."""
    ret = state([WAITS], test=True).votes("192.0.2.2", 5403, timeout=10)
    assert (ret["result"], ret["comment"]) == (
        None,
        "would wait for the quorum device's vote (Connect failed)",
    )
    assert state([VOTES], test=True).votes("192.0.2.2", 5403, timeout=10)["result"] is True
    ret = state(["timed out"], test=True).reached("192.0.2.2", 5403)
    assert (ret["result"], ret["comment"]) == (
        None,
        "would wait for the quorum device to answer (timed out)",
    )
    assert state([None], test=True).reached("192.0.2.2", 5403)["result"] is True
    assert clock.monotonic() == 0

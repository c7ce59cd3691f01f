"""What a long step says that it waits for."""

from masters import PAIR

from _cmha.checks.awaited import Awaited


def cluster(node, role="Started", *, failed=False, unclean=False):
    resource = {"nodes": [node] if node else [], "role": role, "pending": None, "failed": failed}
    return {"nodes": {"cms1": {"unclean": unclean}}, "resources": {"cm": resource}}


def follow(*clusters, pair=PAIR):
    return list(map(Awaited(pair, leaving="cms1").describe, clusters))


def test_a_move_that_fails_is_followed_back():
    assert follow(
        cluster("cms1", "Stopping"),
        cluster("cms2", "Starting"),
        cluster("cms2", failed=True),
        cluster("cms1"),
    ) == [
        "stopping on cms1",
        "starting on cms2",
        "failed on cms2",
        "starting on cms1: waiting for the login page",
    ]


def test_a_move_is_followed_without_pending_operations():
    agent = {**PAIR, "role": "agent"}
    assert follow(cluster("cms1"), cluster(None, "Stopped"), cluster("cms2"), pair=agent) == [
        "stopping on cms1",
        "starting",
        "starting on cms2: waiting for the roles",
    ]


def test_a_host_that_dies_meanwhile_is_named():
    assert follow(cluster("cms1", unclean=True)) == ["waiting for the fencing of cms1"]


def test_a_service_that_is_only_verified_is_not_called_starting():
    assert Awaited(PAIR).describe(cluster("cms1")) == "started on cms1: waiting for the login page"


def test_another_resource_is_named_in_place_of_the_login_page_but_no_fence_device():
    seen = cluster("cms1")
    for name, agent in (("vip", "ocf:heartbeat:IPaddr2"), ("bmc", "stonith:fence_ipmilan")):
        seen["resources"][name] = {"agent": agent, "pending": "Starting"}
    assert Awaited(PAIR).describe(seen) == "started on cms1: waiting for vip"

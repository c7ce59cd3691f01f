"""The `crm_resource` module against a cluster in memory: what it asks for, and how a move ends."""

import re

import pytest
from salt.exceptions import CommandExecutionError


@pytest.mark.parametrize("code", [0, 22])
def test_a_crm_resource_that_can_not_wait(crm_resource, cluster, monkeypatch, code):
    resource = cluster._crm_resource
    said = (code, "crm_resource: unrecognized option '--wait'")
    cluster._crm_resource = lambda command, stdin: (
        said if "--wait" in command else resource(command, stdin)
    )
    assert crm_resource.wait() is True
    cluster.controller = "S_TRANSITION_ENGINE"
    with pytest.raises(
        CommandExecutionError,
        match="^cms1: waiting 0 s for the cluster to become idle failed",
    ):
        crm_resource.wait(timeout=0)


@pytest.mark.parametrize(
    ("answer", "running"),
    [((0, "ok"), True), ((8, "promoted"), True), ((7, "not running"), False), ((1, "oops"), None)],
)
def test_check(crm_resource, cluster, answer, running):
    cluster.check = answer
    assert crm_resource.check("cm") == {"running": running, "rc": answer[0], "text": answer[1]}


@pytest.mark.parametrize(
    ("agent", "seen", "found"),
    [
        ("systemd:x", "running", (True, 0)),
        ("systemd:x", "stopped", (False, 7)),
        ("service:x", "running", (True, 0)),
        # Pacemaker 2.0 passes on what the script's status says
        ("lsb:x", None, (False, 7)),
        ("ocf:cm:x", None, (None, 3)),
    ],
)
def test_what_a_check_means_that_pacemaker_did_not_do(crm_resource, cluster, agent, seen, found):
    kind, _, provider = agent.rpartition(":")[0].partition(":")
    provider = f'provider="{provider}"' if provider else ""
    primitive = f'<primitive id="cm" class="{kind}" {provider} type="x"/>'
    cluster.cib = cluster.cib.replace("<resources/>", f"<resources>{primitive}</resources>")
    cluster.check = (3, "Manual execution of the systemd standard is unsupported")
    asked = []
    crm_resource.__salt__["cmha_resource_agent.monitor"] = lambda agent: asked.append(agent) or seen
    answer = crm_resource.check("cm")
    assert (answer["running"], answer["rc"]) == found
    assert asked == ([agent] if seen else [])


def resource_commands(cluster):
    return [command[1:] for command in cluster.commands if command[0] == "crm_resource"]


MOVE = ["--move", "--resource", "cm", "--node", "cms2"]


CLEAR = ["--clear", "--resource", "cm", "--node", "cms2"]


def test_move_waits_and_clears_its_constraint(crm_resource, cluster):
    assert crm_resource.move("cm", "cms2") == ["cms2"]
    assert resource_commands(cluster) == [MOVE, CLEAR]


def test_move_keeps_the_constraint_when_asked_to(crm_resource, cluster):
    crm_resource.move("cm", "cms2", keep=True)
    assert resource_commands(cluster) == [MOVE]


def test_no_move_to_where_it_is(crm_resource, cluster):
    assert crm_resource.move("cm", "cms1") == ["cms1"]
    assert resource_commands(cluster) == []


def test_whoever_waits_for_a_resource_does_not_wait_for_what_else_is_done(crm_resource, cluster):
    cluster.controller = "S_TRANSITION_ENGINE"  # as while it tries to reach a fence device
    assert crm_resource.comes_up("cm", "cms1")
    assert not crm_resource.comes_up("cm", "cms2", timeout=5)
    cluster.controller = "S_IDLE"
    assert not crm_resource.comes_up("cm", "cms2")


def test_a_move_that_fails_clears_its_constraint(crm_resource, cluster):
    with pytest.raises(
        CommandExecutionError,
        match="didn't start on cms-that-never-starts within 5 s; .* started on cms1",
    ):
        crm_resource.move("cm", "cms-that-never-starts", timeout=5)
    assert resource_commands(cluster)[-1][0] == "--clear"


FAILED = (
    '<failures><failure op_key="cm_start_0" node="{}" exitstatus="error" exitcode="1" task="start"'
    ' exitreason="no database" last-rc-change="{}"/></failures></pacemaker-result>'
)


def failed(node, when):
    return lambda mon: mon.replace("</pacemaker-result>", FAILED.format(node, when))


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        (
            (None, failed("cms9", "now")),
            "cm failed to start on cms9: no database; .*--cleanup --resource cm",
        ),
        ((failed("cms9", "then"), None), "didn't start on cms9 within 5 s"),
        ((None, failed("cms1", "now")), "didn't start on cms9 within 5 s"),
    ],
)
def test_a_start_that_fails_meanwhile_ends_the_wait(
    crm_resource, cluster, monkeypatch, changes, said
):
    before, meanwhile = changes

    def move(command, stdin):
        if "--move" in command and meanwhile:
            cluster.mon = meanwhile(cluster.mon)
        return 0, ""

    monkeypatch.setattr(cluster, "_crm_resource", move)
    if before:
        cluster.mon = before(cluster.mon)
    with pytest.raises(CommandExecutionError, match=said) as raised:
        crm_resource.move("cm", "cms9", timeout=5)
    # a target that never had its turn isn't to blame
    assert isinstance(raised.value, crm_resource.StartFailed) == ("no database" in said)


def test_a_move_that_pacemaker_refuses_clears_too(crm_resource, cluster, monkeypatch):
    commands = []

    def refuse(command, stdin):
        commands.append(command[1])
        return (6, "no such node") if "--move" in command else (0, "")

    monkeypatch.setattr(cluster, "_crm_resource", refuse)
    with pytest.raises(
        CommandExecutionError, match="^cms1: moving cm to cms9 failed: no such node"
    ):
        crm_resource.move("cm", "cms9")
    assert commands == ["--move", "--clear"]


def test_clear_all(crm_resource, cluster):
    assert crm_resource.clear("cm")
    assert resource_commands(cluster) == [["--clear", "--resource", "cm"]]


def test_wait(crm_resource, cluster):
    assert crm_resource.wait(30)
    assert resource_commands(cluster) == [["--wait", "--timeout=10s"]]


def be_busy(cluster, clock, seconds, code=124):
    """`crm_resource --wait` finds an action pending until then, and takes the time that it is given."""

    def wait(command, _stdin):
        given = int(command[-1].removeprefix("--timeout=").removesuffix("s"))
        assert given > 0, "Pacemaker takes 0 for an hour"
        clock.sleep(min(given, seconds - clock.monotonic()))
        return (0, "") if clock.monotonic() >= seconds else (code, "Timeout occurred")

    cluster._crm_resource = wait


@pytest.mark.parametrize("code", [124, 62], ids=["Pacemaker 2", "Pacemaker 1.1"])
def test_a_wait_ends_though_a_start_has_failed_in_maintenance_mode(
    crm_resource, cluster, clock, code
):
    cluster.mon = cluster.mon.replace('managed="true"', 'managed="false" failed="true"')
    be_busy(cluster, clock, 3600, code)
    assert crm_resource.wait(120) is True
    assert clock.monotonic() <= 10


@pytest.mark.parametrize(
    ("resource", "controller"),
    [
        ('managed="false" failed="true"', "S_TRANSITION_ENGINE"),
        ('managed="true" failed="true"', "S_IDLE"),
        ('managed="false"', "S_IDLE"),
    ],
    ids=["an operation is under way", "a recovery is due", "nothing has failed"],
)
def test_any_other_wait_lasts_as_long_as_an_action_is_pending(
    crm_resource, cluster, clock, resource, controller
):
    cluster.mon, cluster.controller = cluster.mon.replace('managed="true"', resource), controller
    be_busy(cluster, clock, 95)
    with pytest.raises(CommandExecutionError, match="^cms1: waiting 25 s for .*Timeout occurred"):
        crm_resource.wait(25)
    assert clock.monotonic() == 25
    assert crm_resource.wait(120) is True
    assert clock.monotonic() == 95


DEVICE = (
    '<resource id="bmc" resource_agent="stonith:fence_ipmilan" role="Starting" pending="Starting"/>'
)
FENCING_FAILED = '<fence_history><fence_event target="cms1" status="failed"/></fence_history>'


@pytest.fixture
def dead_bmc(crm_resource, cluster, clock):
    """Its device tries to start for two minutes. Returns the list of what else the scheduler has to do."""
    due = []
    cluster.mon = cluster.mon.replace("</resources>", f"{DEVICE}</resources>")
    cluster.controller = "S_TRANSITION_ENGINE"
    be_busy(cluster, clock, 120)
    crm_resource.__salt__["crm_scheduler.predict"] = lambda _: [
        {"action": action, "what": what} for action, what in [("Start", "bmc"), *due]
    ]
    return due


def test_a_wait_for_the_service_does_not_wait_for_a_fence_device(crm_resource, clock, dead_bmc):
    assert crm_resource.wait(600, with_devices=False) is True
    assert clock.monotonic() < 5
    assert crm_resource.wait(600) is True
    assert clock.monotonic() == 120


@pytest.mark.parametrize("what", ["a start is due", "a stop is pending", "no forecast", "no DC"])
def test_beside_a_fence_device_all_else_is_awaited(crm_resource, cluster, clock, dead_bmc, what):
    if what == "a start is due":
        dead_bmc.append(("Start", "cm"))
    elif what == "a stop is pending":
        cluster.mon = cluster.mon.replace('role="Started"', 'role="Started" pending="Stopping"')
    elif what == "no forecast":
        crm_resource.__salt__["crm_scheduler.predict"] = lambda _: None
    else:
        cluster.mon = cluster.mon.replace('present="true"', 'present="false"')
    assert crm_resource.wait(600, with_devices=False) is True
    assert clock.monotonic() == 120


def test_a_wait_ends_when_a_fencing_fails_that_the_service_needs(
    crm_resource, cluster, clock, dead_bmc
):
    cluster.mon = cluster.mon.replace('online="true"', 'online="false" unclean="true"', 1)
    cluster.mon = cluster.mon.replace("</resources>", f"</resources>{FENCING_FAILED}")
    dead_bmc.append(("Fence", "cms1"))
    assert crm_resource.wait(600, with_devices=False) is True
    dead_bmc.append(("Move", "cm"))
    with pytest.raises(CommandExecutionError, match="fencing of cms1 has failed"):
        crm_resource.wait(600, with_devices=False)
    assert clock.monotonic() < 10


def test_a_wait_outlasts_a_status_that_cannot_be_read(crm_resource, cluster, clock):
    cluster._crm_mon = lambda *_: (102, "Transport endpoint is not connected")
    be_busy(cluster, clock, 35)
    assert crm_resource.wait(120) is True
    assert clock.monotonic() == 35


def test_a_wait_ends_at_an_error_of_the_tool(crm_resource, cluster, clock):
    be_busy(cluster, clock, 3600, code=102)
    with pytest.raises(CommandExecutionError, match="^cms1: waiting 120 s"):
        crm_resource.wait(120)
    assert len(resource_commands(cluster)) == 1


@pytest.mark.parametrize(
    ("arguments", "options"),
    [
        ({}, []),
        ({"resource": "cm"}, ["--resource", "cm"]),
        ({"node": "cms2"}, ["--node", "cms2"]),
        ({"resource": "cm", "node": "cms2"}, ["--resource", "cm", "--node", "cms2"]),
    ],
)
def test_cleanup(crm_resource, cluster, arguments, options):
    assert crm_resource.cleanup(**arguments) is True
    assert cluster.commands[-1] == ["crm_resource", "--cleanup", *options]


def test_cleanup_that_is_refused(crm_resource, cluster, monkeypatch):
    monkeypatch.setattr(cluster, "_crm_resource", lambda *_: (105, "No such resource"))
    with pytest.raises(CommandExecutionError, match="^cms1: cleaning up failures .*No such"):
        crm_resource.cleanup("nosuch")


def test_a_move_is_watched_from_before_it_begins(crm_resource, cluster):
    """And ten times a second, while the resource is on its way."""
    seen = []

    def watch():
        seen.append(
            (crm_resource.time.monotonic(), any("--move" in each for each in cluster.commands))
        )

    with pytest.raises(CommandExecutionError, match="didn't start on cms-that-never-starts"):
        crm_resource.move("cm", "cms-that-never-starts", timeout=3, watch=watch)
    assert seen[0] == (0, False)
    assert all(moving for _, moving in seen[1:])
    times = [time for time, _ in seen[1:]]
    assert times[:12] == pytest.approx([each / 10 for each in range(12)])
    assert resource_commands(cluster)[-1][0] == "--clear"


def test_a_move_that_is_none_is_not_watched(crm_resource):
    assert crm_resource.move("cm", "cms1", watch=lambda: pytest.fail("nothing to watch")) == [
        "cms1"
    ]


class Failing:
    """A cluster in which the start on cms2 fails; ``blocked`` until it is cleaned up."""

    def __init__(self, cluster, blocked=False, comes_back=True):
        self.cluster, self.blocked, self.comes_back = cluster, blocked, comes_back
        self.good = cluster.mon
        cluster._crm_resource = self

    def __call__(self, command, stdin):
        verb = command[1]
        if verb == "--move":
            gone = self.good.replace(
                'role="Started" active="true"', 'role="Stopped" active="false"'
            )
            gone = re.sub(r'<node name="cms1" id="1"/>\s*</resource>', "</resource>", gone)
            flag = f'managed="true" blocked="{str(self.blocked).lower()}"'
            self.cluster.mon = failed("cms2", "now")(gone.replace('managed="true"', flag))
        elif verb == "--cleanup" or (verb == "--clear" and not self.blocked and self.comes_back):
            self.cluster.mon = self.good
        return 0, ""


def test_a_move_that_failed_is_taken_back(crm_resource, cluster):
    Failing(cluster)
    with pytest.raises(CommandExecutionError, match="no database.*; it runs on cms1 again$"):
        crm_resource.move("cm", "cms2", timeout=60)
    assert [each[0] for each in resource_commands(cluster)] == ["--move", "--clear"]


def test_what_blocks_it_on_its_way_back_is_cleaned_up(crm_resource, cluster):
    Failing(cluster, blocked=True)
    with pytest.raises(CommandExecutionError, match="no database.*; it runs on cms1 again$"):
        crm_resource.move("cm", "cms2", timeout=60)
    cleaned, cleared = resource_commands(cluster)[-2:]
    assert cleaned == ["--cleanup", "--resource", "cm", "--node", "cms2"]
    assert cleared == ["--clear", "--resource", "cm", "--node", "cms1"]


@pytest.mark.parametrize("name", ["cm", "vip"])
def test_a_failure_that_stops_it_on_every_node_is_cleaned_up(crm_resource, cluster, name):
    """As when a floating IP misses its interface: "not configured", and nothing is blocked."""
    failing = Failing(cluster, comes_back=False)

    def move(command, stdin):
        done = failing(command, stdin)
        cluster.mon = cluster.mon.replace("cm_start_0", f"{name}_start_0")
        cluster.mon = cluster.mon.replace('exitcode="1"', 'exitcode="6"')
        return done

    cluster._crm_resource = move
    with pytest.raises(CommandExecutionError, match="; it runs on cms1 again$"):
        crm_resource.move("cm", "cms2", timeout=600)
    assert (
        resource_commands(cluster).count(["--cleanup", "--resource", name, "--node", "cms2"]) == 1
    )


def test_where_it_may_fail_again_and_again_it_is_moved_home(crm_resource, cluster):
    """With start-failure-is-fatal=false nothing else keeps it from there."""
    failing = Failing(cluster, comes_back=False)
    tried_again = cluster.mon

    def move(command, stdin):
        if "--move" in command and command[-1] == "cms1":
            cluster.mon = tried_again
            return 0, ""
        return failing(command, stdin)

    cluster._crm_resource = move
    with pytest.raises(CommandExecutionError, match="no database.*; it runs on cms1 again$"):
        crm_resource.move("cm", "cms2", timeout=60)
    assert resource_commands(cluster) == [
        ["--move", "--resource", "cm", "--node", "cms2"],
        ["--clear", "--resource", "cm", "--node", "cms2"],
        ["--move", "--resource", "cm", "--node", "cms1"],
        ["--clear", "--resource", "cm", "--node", "cms1"],
    ]


@pytest.mark.parametrize("verb", ["--clear", "--move"])
def test_why_a_move_failed_is_never_lost(crm_resource, cluster, verb):
    """The constraint can't be cleared, or it can't be moved back."""
    failing = Failing(cluster, comes_back=False)

    def move(command, stdin):
        if verb in command and command[-1] == ("cms2" if verb == "--clear" else "cms1"):
            return 1, "no DC"
        return failing(command, stdin)

    cluster._crm_resource = move
    said = {
        "--clear": "no database.*; the move's location constraint couldn't be removed either: .*no DC; run "
        "crm_resource --clear --resource cm; the resource ",
        "--move": "no database.*; the resource didn't move back to cms1 .*no DC",
    }
    with pytest.raises(CommandExecutionError, match=said[verb]):
        crm_resource.move("cm", "cms2", timeout=60)


def test_what_is_about_to_start_at_home_is_waited_for(crm, crm_resource, cluster):
    """Pacemaker refuses to move it to where it starts already."""
    failing = Failing(cluster, comes_back=False)

    def move(command, stdin):
        if "--clear" in command:
            starting = failing.good.replace('role="Started"', 'role="Started" pending="Starting"')
            cluster.mon = starting if cluster.mon is not starting else cluster.mon
            return 0, ""
        return failing(command, stdin)

    waits = iter([False] * 3)

    def settled():
        if next(waits, None) is None:
            cluster.mon = failing.good
        return False

    cluster._crm_resource, crm.settled = move, settled
    with pytest.raises(CommandExecutionError, match="no database.*; it runs on cms1 again$"):
        crm_resource.move("cm", "cms2", timeout=60)
    assert [each[0] for each in resource_commands(cluster)] == ["--move", "--clear"]


def test_it_is_held_there_until_more_than_a_start_is_seen(crm_resource, cluster):
    asked = []

    def until():
        asked.append([each[0] for each in resource_commands(cluster)])

    assert crm_resource.move("cm", "cms2", timeout=60, until=until) == ["cms2"]
    assert asked == [["--move"]]
    assert [each[0] for each in resource_commands(cluster)] == ["--move", "--clear"]


def test_a_start_that_nobody_sees_is_taken_back(crm_resource, cluster):
    def until():
        raise CommandExecutionError("nobody answers")

    with pytest.raises(CommandExecutionError, match="^nobody answers; it runs on cms1 again$"):
        crm_resource.move("cm", "cms2", timeout=60, until=until)
    moves = [each[-1] for each in resource_commands(cluster) if each[0] == "--move"]
    assert moves == ["cms2", "cms1"]


def test_what_does_not_come_back_is_told_when_the_cluster_rests(crm_resource, cluster):
    Failing(cluster, comes_back=False)
    with pytest.raises(
        CommandExecutionError, match="the resource didn't move back to cms1; salt-run cmha.status"
    ):
        crm_resource.move("cm", "cms2", timeout=600)
    assert crm_resource.time.monotonic() < 60


def test_a_stop_that_fails_where_it_was_to_start_is_taken_back(crm_resource, cluster):
    failing = Failing(cluster, blocked=True)

    def move(command, stdin):
        done = failing(command, stdin)
        if "--move" in command:
            cluster.mon = cluster.mon.replace("cm_start_0", "cm_stop_0")
            cluster.mon = cluster.mon.replace('task="start"', 'task="stop"')
        return done

    cluster._crm_resource = move
    with pytest.raises(
        CommandExecutionError,
        match="failed to start on cms2, and then failed to stop there.*; it runs on cms1 again$",
    ):
        crm_resource.move("cm", "cms2", timeout=60)
    cleaned, cleared = resource_commands(cluster)[-2:]
    assert cleaned == ["--cleanup", "--resource", "cm", "--node", "cms2"]
    assert cleared == ["--clear", "--resource", "cm", "--node", "cms1"]


OTHER = """
<resource id="fs" resource_agent="ocf:heartbeat:Filesystem" role="Started" active="true" managed="true"
 blocked="{}" failed="{}"><node name="cms2" id="2"/></resource>
"""


def test_what_has_to_be_where_it_is_fails_and_is_held(crm_resource, cluster):
    """Another member of its group starts there neither, nor stops."""
    failing = Failing(cluster, blocked=True)

    def move(command, stdin):
        done = failing(command, stdin)
        if "--move" in command:
            mon = cluster.mon.replace("cm_start_0", "fs_stop_0").replace(
                'task="start"', 'task="stop"'
            )
            mon = mon.replace('blocked="true"', 'blocked="false"')
            cluster.mon = mon.replace("<resources>", f"<resources>{OTHER.format('true', 'true')}")
        return done

    cluster._crm_resource = move
    said = (
        r"cm didn't start on cms2, because these resources failed: fs \(stop on cms2: no database, see "
        r"journalctl -u pacemaker\); the cluster is idle, and the resource is started on no node; it runs "
        r"on cms1 again$"
    )
    with pytest.raises(CommandExecutionError, match=said):
        crm_resource.move("cm", "cms2", timeout=600)
    assert crm_resource.time.monotonic() < 60
    cleaned, cleared = resource_commands(cluster)[-2:]
    assert cleaned == ["--cleanup", "--resource", "fs", "--node", "cms2"]
    assert cleared == ["--clear", "--resource", "cm", "--node", "cms1"]


def test_a_failed_start_that_is_listed_as_started_is_no_arrival(crm_resource, cluster, monkeypatch):
    def move(command, stdin):
        if "--move" in command:
            mon = cluster.mon.replace('<node name="cms1" id="1"/>', '<node name="cms2" id="2"/>')
            mon = mon.replace('active="true" managed', 'active="true" failed="true" managed')
            cluster.mon = failed("cms2", "now")(mon)
        return 0, ""

    monkeypatch.setattr(cluster, "_crm_resource", move)
    with pytest.raises(CommandExecutionError, match="cm failed to start on cms2: no database"):
        crm_resource.move("cm", "cms2", timeout=60)


def stop_fails(cluster, blocked):
    def move(command, stdin):
        if "--move" in command:
            stop = FAILED.replace("start", "stop").format("cms1", "now")
            flag = f'managed="true" blocked="{blocked}" failed="true"'
            mon = cluster.mon.replace('managed="true"', flag)
            cluster.mon = mon.replace("</pacemaker-result>", stop)
        return 0, ""

    return move


def test_a_stop_that_fails_is_waited_for_where_fencing_ends_it(
    crm, crm_resource, cluster, monkeypatch
):
    monkeypatch.setattr(cluster, "_crm_resource", stop_fails(cluster, "false"))
    monkeypatch.setattr(crm, "settled", lambda: False)
    with pytest.raises(
        CommandExecutionError, match="didn't start on cms2 within 60 s; the resource is started"
    ):
        crm_resource.move("cm", "cms2", timeout=60)


def test_a_stop_that_fails_ends_the_move_at_once(crm_resource, cluster, monkeypatch):
    move = stop_fails(cluster, "true")

    monkeypatch.setattr(cluster, "_crm_resource", move)
    with pytest.raises(
        CommandExecutionError,
        match="failed to stop on cms1: no database; the resource is now blocked",
    ):
        crm_resource.move("cm", "cms2", timeout=600)
    assert crm_resource.time.monotonic() < 5
    assert "--clear" in cluster.commands[-1]

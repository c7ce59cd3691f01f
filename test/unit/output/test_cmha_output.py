"""What people read of the runner's reports: the bad news first, short, aligned."""

import pytest

from _cmha.screens import recover


@pytest.fixture
def cmha(load_file):
    return load_file("_output/cmha.py", opts={"color": False, "color_theme": None})


def report(kind, **data):
    return {"outputter": "cmha", "report": kind, "retcode": 0, **data}


def pair(health="good", **changes):
    return {
        "health": health,
        "problems": [],
        "dc": "cms1",
        "quorum": True,
        "nodes": {"cms1": "online", "cms2": "online"},
        "service": {"resource": "cm", "nodes": ["cms1"], "since": None, "lost": []},
        "outlook": [],
        **changes,
    }


def test_status_names_the_roles_that_run(cmha):
    service = {**pair()["service"], "roles": {"cms1": ["A", "B"], "cms2": []}}
    data = report("status", sites={"east": {"mgmt": pair(service=service)}}, errors=[])
    assert cmha.output(data).splitlines()[1:] == ["      roles on cms1: A, B"]


def test_status_does_not_call_a_host_stopped_where_corosync_runs(cmha):
    half = pair(
        nodes={"cms1": "online", "cms2": "stopped"},
        findings=[{"code": "node-half-started", "subject": "cms2"}],
    )
    data = report("status", sites={"east": {"cms": half}}, errors=[])
    assert "cms1 online (DC), cms2 not joined" in cmha.output(data)


def test_drills_at_several_sites(cmha):
    move = {"from": "cms1", "to": "cms2", "away": 3.1, "seen_by": "the page", "overcome": []}
    well = {"resource": "cm", "moves": [move], "cleared": [], "outlook": ["if x"], "error": None}
    data = report(
        "drills",
        pair="cms",
        sites={"a": well, "b": {"error": "refused: no"}},
        not_begun=["c", "d"],
        errors=[],
    )
    assert cmha.output(data).splitlines() == [
        "b cms: refused: no",
        "a cms: cm moved from cms1 to cms2; outage 3.1 s, measured by the page",
        "a cms: if x",
        "not started: c, d",
    ]


def test_a_fit_site(cmha):
    data = report(
        "preflight",
        sites={"east": ["cms", "mgmt"], "west": ["cms"], "north": []},
        errors=[],
        warnings=["w"],
    )
    assert cmha.output(data).splitlines() == [
        "warning: w",
        "east: cms and mgmt passed preflight",
        "west: cms passed preflight",
        "ready for the orchestration: 0 errors, 1 warning",
    ]


def test_an_error_of_preflight_is_not_followed_by_good_news(cmha):
    data = report("preflight", sites={"east": ["cms"]}, errors=["e", "f"], warnings=["w"])
    assert cmha.output(data).splitlines() == [
        "error: e",
        "error: f",
        "warning: w",
        "not ready for the orchestration: 2 errors, 1 warning",
    ]


STATUS = report(
    "status",
    errors=["no minion's pillar names the site x"],
    sites={
        "east": {
            "cms": pair(outlook=["if cms1 dies, so"]),
            "mgmt": pair("poor", problems=["cms2 is standby"], dc="cms2"),
        },
        "north": {
            "cms": pair(
                "bad",
                problems=["worst", "bad"],
                dc=None,
                quorum=False,
                nodes={"alpha": "online", "beta": "stopped"},
                service={"resource": "cm", "nodes": ["alpha", "beta"], "since": None, "lost": []},
            ),
            "mgmt": pair(
                service={"resource": "cm", "nodes": ["cms1"], "since": "noon", "lost": []}
            ),
            "db": pair(
                "bad",
                quorum=None,
                dc=None,
                nodes={"db1": "silent", "db2": "silent"},
                service={"resource": "db", "nodes": [], "since": None, "lost": []},
            ),
        },
    },
)


def test_status(cmha):
    assert cmha.output(STATUS).splitlines() == [
        "no minion's pillar names the site x",
        "bad   north cms   cm on alpha and beta              alpha online, beta stopped     no quorum",
        "      worst",
        "      bad",
        "bad   north db    db on no host                     db1 silent, db2 silent         no cluster",
        "poor  east mgmt   cm on cms1                        cms1 online, cms2 online (DC)  quorum",
        "      cms2 is standby",
        "good  east cms    cm on cms1                        cms1 online (DC), cms2 online  quorum",
        "      if cms1 dies, so",
        "good  north mgmt  cm on cms1            since noon  cms1 online (DC), cms2 online  quorum",
    ]


def test_a_status_with_its_hosts(cmha):
    hosts = {
        "h1": {"node": "cms1", "booted": "noon", "corosync": "3.1.7", "pacemaker": "2.1.5"},
        "h2": {"node": "cms2", "booted": None, "corosync": "3.1.7", "pacemaker": None},
    }
    last = {"action": "reboot", "status": "success", "by": "cms1", "when": "noon"}
    fencing = {"devices": {"fence-cms1": ["cms2"], "fence-cms2": []}, "last": {"cms2": last}}
    said = {"sites": {"east": {"cms": pair(hosts=hosts, fencing=fencing)}}, "errors": []}
    assert cmha.output(report("status", verbose=True, **said)).splitlines()[1:] == [
        "      h1: up since noon, Corosync 3.1.7, Pacemaker 2.1.5",
        "      h2: Corosync 3.1.7, Pacemaker unknown",
        "      fence-cms1: monitored from cms2",
        "      fence-cms2: monitored from no node",
        "      cms2: last fenced noon by cms1 (reboot, success)",
    ]
    assert len(cmha.output(report("status", **said)).splitlines()) == 1


def test_a_status_of_nothing(cmha):
    assert cmha.output(report("status", errors=[], sites={})) == ""


PLANNED = {"hosts": {}, "restart": None, "cluster": None, "error": None}


def planned(**changes):
    sites = {"east": {"cms": {**PLANNED, **changes}}}
    return report("plan", errors=[], warnings=[], sites=sites, verbose=True)


def test_a_plan_of_nothing(cmha):
    nothing = {"changes": {}, "comment": "x", "summary": ["no change"], "warnings": []}
    data = planned(hosts={"cms1": []}, restart=nothing, cluster=nothing)
    assert cmha.lines(data) == [("east cms: nothing differs", "good")]


def test_a_plan_that_failed_is_not_called_good(cmha):
    data = {**planned(error="cms1: no"), "errors": ["site east, pair cms: cms1: no"]}
    assert cmha.lines(data) == [("site east, pair cms: cms1: no", "bad"), ("east cms", "bad")]


def test_a_plan(cmha):
    change = {"old": "1000", "new": "3000"}
    data = planned(
        hosts={
            "cms1": [
                {"state": "corosync.conf", "changes": {"diff": "-a\n+b"}, "comment": "would\nlong"},
                {"state": "iptables", "changes": {}, "comment": ""},
            ]
        },
        restart={
            "changes": {
                "cms1": {"corosync": {"totem.token": change}, "how": "reload"},
                "cms2": {"packages": {"corosync": change}, "how": "reload"},
            },
            "comment": "would be applied by a reload on cms1 and cms2",
        },
        cluster={
            "changes": {"x": change},
            "summary": ["would stop or move what runs: Stop old", "would add properties:x: 1"],
            "disruptive": True,
            "warnings": [],
        },
    )
    assert cmha.output(data).splitlines() == [
        "east cms",
        "  would stop or move what runs: Stop old",
        "  would add properties:x: 1",
        "  would be applied by a reload on cms1 and cms2; the service keeps running",
        "    cms1: totem.token 1000 -> 3000",
        "    cms2: corosync 1000 -> 3000",
        "  cms1: corosync.conf: would",
        "      -a",
        "      +b",
        "  cms1: iptables: ",
    ]
    healths = dict(cmha.lines(data))
    assert healths["  would stop or move what runs: Stop old"] == "bad"
    assert healths["  would add properties:x: 1"] is None


def test_a_first_plan_names_its_directories_and_has_no_none(cmha):
    comment = "The following files will be changed:\n/var/spool/cmha: directory - new\n"
    changes = {
        "totem.token": {"old": None, "new": "5000"},
        "totem.join": {"old": "60", "new": None},
    }
    data = planned(
        hosts={"cms1": [{"state": "spool", "changes": {}, "comment": comment}]},
        restart={"changes": {"cms1": {"corosync": changes}}, "comment": "x"},
    )
    assert [line for line, _ in cmha.lines(data)[2:]] == [
        "    cms1: totem.token (not set) -> 5000",
        "    cms1: totem.join 60 -> (not set)",
        "  cms1: spool: The following files will be changed: /var/spool/cmha: directory - new",
    ]


def test_a_plan_that_stops_nothing(cmha):
    data = planned(
        cluster={
            "changes": {"x": 1},
            "summary": ["would add properties:x: 1"],
            "warnings": ["y: odd"],
        }
    )
    assert ("  would add properties:x: 1", None) in cmha.lines(data)
    assert ("  warning: y: odd", "poor") in cmha.lines(data)


MOVE = {
    "from": "cms1",
    "to": "cms2",
    "away": 3.1,
    "seen_by": "the page on port 7180",
    "overcome": [],
}


@pytest.mark.parametrize(
    ("answers", "away", "end"),
    [
        (True, 4.2, "; 4.2 s at cm:7180"),
        (True, None, "; not measured at cm:7180, which didn't answer the master"),
        (False, None, ", and clients couldn't connect to it there"),
    ],
)
def test_a_move_as_clients_saw_it(cmha, answers, away, end):
    move = {**MOVE, "clients": {"address": "cm:7180", "answers": answers, "away": away}}
    data = report("failover", resource="cm", moves=[move], cleared=[], outlook=[], error=None)
    assert cmha.output(data).endswith(f"3.1 s, measured by HTTP on port 7180{end}")


@pytest.mark.parametrize(
    ("data", "lines"),
    [
        (
            {
                "moves": [MOVE],
                "cleared": ["cli-ban-cm"],
                "outlook": ["if cms2 dies, so"],
                "error": None,
            },
            [
                ("cleared cli-ban-cm, a constraint that an earlier move left behind", None),
                (
                    "cm moved from cms1 to cms2; outage 3.1 s, measured by HTTP on port 7180",
                    "good",
                ),
                ("if cms2 dies, so", None),
            ],
        ),
        (
            {"moves": [], "cleared": [], "outlook": [], "error": None},
            [("cm already runs on that node; nothing was moved", "good")],
        ),
        ({"moves": [], "cleared": [], "outlook": [], "error": "refused"}, [("refused", "bad")]),
        (
            {"moves": [MOVE], "cleared": [], "outlook": [], "error": "no way back"},
            [
                ("no way back", "bad"),
                (
                    "cm moved from cms1 to cms2; outage 3.1 s, measured by HTTP on port 7180",
                    "good",
                ),
            ],
        ),
    ],
)
def test_failover(cmha, data, lines):
    assert cmha.lines(report("failover", resource="cm", **data)) == lines


REJOIN = report(
    "rejoin",
    host="cms2",
    service={"resource": "cm", "nodes": ["cms1"], "since": "2026-11-24T12:00:00Z", "lost": []},
    failures=[{"resource": "cm", "task": "start", "node": "cms2", "reason": "timed out"}],
    causes={"booted": 1, "logs": {"before": ["x", "y"], "since": []}, "service": "stopped"},
    done=[],
    fenced=None,
    next="when you know why",
    error=None,
)


def test_rejoin_unconfirmed(cmha, monkeypatch):
    monkeypatch.setattr("time.time", lambda: 1795532400)
    assert cmha.output(REJOIN).splitlines() == [
        "when you know why",
        "cm runs on cms1 for 3 h",
        "cm: start failed on cms2: timed out; see journalctl -u pacemaker there",
        "cms2, before:",
        "    x",
        "    y",
    ]


def test_rejoin_shows_ten_log_lines_unless_verbose(cmha):
    logs = {"a": list("0123456789"), "b": ["x", "y"], "c": list("ABCDEFGHIJ")}
    for verbose, shown in ((False, "6789xyGHIJ"), (True, "0123456789xyABCDEFGHIJ")):
        lines = cmha.output({**REJOIN, "causes": {"logs": logs}, "verbose": verbose}).splitlines()
        assert "".join(line.strip() for line in lines if line.startswith(" ")) == shown
        assert ("verbose=True" in lines[-1]) != verbose


def test_rejoin_of_a_host_that_was_fenced(cmha):
    lines = cmha.lines({**REJOIN, "fenced": "cms2 was fenced"})
    assert lines[3] == ("cms2 was fenced", "poor")


def test_rejoin_done(cmha):
    text = cmha.output({**REJOIN, "done": ["runs", "cleaned"], "next": None})
    assert text.splitlines()[:-1] == ["cms2 is in its cluster", "runs", "cleaned"]


def test_rejoin_of_a_silent_host(cmha):
    nowhere = {"resource": "cm", "nodes": [], "since": None, "lost": []}
    data = {**REJOIN, "service": nowhere, "causes": None, "failures": [], "error": "silent"}
    assert cmha.lines({**data, "next": None}) == [("silent", "bad"), ("cm runs on no host", "bad")]


@pytest.mark.parametrize(
    ("data", "text"),
    [
        ({"steps": ["a", "b"], "next": "confirm", "error": None}, "  a\n  b\nconfirm"),
        ({"steps": ["a"], "next": None, "error": "h1: no"}, "h1: no\n  a"),
    ],
)
@pytest.mark.parametrize("kind", ["clean", "leave"])
def test_what_goes_in_steps(cmha, kind, data, text):
    assert cmha.output(report(kind, **data)) == text


@pytest.mark.parametrize(
    ("data", "lines"),
    [
        ({"done": [], "next": "confirm"}, ["cm runs on cms1", "confirm"]),
        ({"done": ["fenced"], "next": "look"}, ["fenced", "look"]),
        ({"done": [], "next": None, "error": "refused"}, ["refused", "cm runs on cms1"]),
    ],
)
def test_fence(cmha, data, lines):
    service = {"resource": "cm", "nodes": ["cms1"], "since": None, "lost": []}
    said = cmha.lines(report("fence", host="cms1", service=service, **{"error": None, **data}))
    assert [line for line, _ in said] == lines


@pytest.mark.parametrize("kind", ["fence", "rejoin"])
def test_a_service_whose_host_is_lost_serves_nobody(cmha, kind):
    lost = {"resource": "cm", "nodes": ["cms2"], "since": None, "lost": ["cms2"]}
    said = cmha.lines({**REJOIN, "report": kind, "service": lost, "next": None})
    assert said[0] == ("cm ran on cms2, which is lost: the service is down", "bad")


@pytest.mark.parametrize("kind", ["failover", "leave", "rejoin", "fence", "clean"])
def test_an_action_that_was_never_begun(cmha, kind):
    assert cmha.lines(report(kind, error="no site has a pair named csm")) == [
        ("no site has a pair named csm", "bad")
    ]


@pytest.mark.parametrize("data", ["Exception occurred in runner", ["x"], {"a": 1}, None])
def test_what_is_no_report_is_shown_as_it_is(cmha, data):
    assert cmha.output(data) == str(data)


def test_colours_only_when_they_are_on(cmha):
    assert "\x1b" not in cmha.output(STATUS)
    cmha.__opts__["color"] = True
    coloured = cmha.output(STATUS).splitlines()
    assert all(line.startswith("\x1b") for line in coloured if not line.startswith(" "))
    assert all(line.endswith("\x1b[0;0m") for line in coloured if line.startswith("\x1b"))


@pytest.mark.parametrize("forged", ["\x1b[2J\x1b[1;1H", "\x9b2J", "\r", "\n", "\u2028", "\x00"])
def test_no_line_holds_a_command_to_a_terminal(cmha, forged):
    evil = f"x{forged}good  east cms"
    reports = [
        report(
            "status", sites={"east": {"cms": pair("bad", problems=[evil], dc=evil)}}, errors=[evil]
        ),
        report("preflight", sites={evil: ["cms"]}, errors=[], warnings=[evil]),
        report("failover", error=evil),
    ]
    for data in reports:
        printed = cmha.output(data)
        assert all(line.isprintable() for line in printed.split("\n"))
        assert not any(line.startswith("good") for line in printed.split("\n"))


def test_no_footer_follows_a_command_of_pacemaker(cmha):
    line = "a failure; crm_resource --cleanup --resource cm"
    data = report("status", errors=[], sites={"a": {"cms": pair("poor", problems=[line])}})
    assert cmha.output(data).splitlines()[-1] == f"      {line}"


@pytest.mark.parametrize(("health", "said"), [("unknown", "can't tell"), ("bad", "doesn't work")])
def test_recover_claims_no_outage_of_a_pair_that_is_unknown(health, said):
    service = {"resource": "cm", "seen": [], "nodes": []}
    done = {"health": health, "service": service, "is_served": False, "is_done": False}
    assert said in recover._how_it_serves(done)

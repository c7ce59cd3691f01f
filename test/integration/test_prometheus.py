"""Prometheus' own promtool on the metrics, and on the alert rules fed with these metrics."""

import json
import subprocess
from pathlib import Path

import pytest
import yaml
from status_reports import BROKEN_PILLAR, PAIR, PAUSE, SITUATIONS, east, hostile, pair, report

from _cmha.checks import site_server
from _cmha.reports import metrics
from _cmha.util.findings import WARNING, Finding

FORMULA = Path(__file__).resolve().parents[2]
RULES = FORMULA / "cmha/files/prometheus-rules.yaml"
ALERTS = [rule["alert"] for rule in yaml.safe_load(RULES.read_text())["groups"][0]["rules"]]

# promtool's clock begins in 1970
DRILLED = {"last_drill": "1970-01-01T00:00:00Z"}
PAUSED = {"paused": {**PAUSE, "since": "1970-01-01T00:00:00Z"}, **DRILLED}
_NOTE = {"last": None, "watched_since": "1969-10-03T02:00:00Z", "changed": None}
_CHANGED = {**_NOTE, "last": _NOTE["watched_since"], "changed": {"unit": ["/etc/init.d/x"]}}
UNPROVEN = {"served": {"cms1": _CHANGED, "cms2": _CHANGED}}
PATCHING = {"patching": {"node": "cms1", "deadline": "1970-01-01T00:30:00Z"}, **DRILLED}
_HOST = {"node": "cms1", "certificates": {"cm.example.com:7182": 30 * 86400 + 7200}}
EXPIRING = {"hosts": {"cms1.example.com": _HOST}}
LEFT = {"left": {"cms1": "1970-01-01T00:00:00Z"}, **DRILLED}
MINUTES = 720
CLOCK = f"0+60x{MINUTES}"


@pytest.fixture(scope="module")
def promtool():
    found = subprocess.run(
        [FORMULA / "test/tools/promtool"], capture_output=True, text=True, check=False
    )
    if found.returncode:
        pytest.skip(f"needs promtool from Debian's package: {found.stderr.strip()}")

    def run(*words, stdin=""):
        command = [found.stdout.strip(), *words]
        done = subprocess.run(command, input=stdin, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr

    return run


@pytest.fixture
def check(promtool, tmp_path):
    def run(series, **test):
        path = tmp_path / "test.yaml"
        rows = [{"series": name, "values": values} for name, values in series.items()]
        tests = [{"interval": "1m", "input_series": rows, **test}]
        path.write_text(json.dumps({"rule_files": [str(RULES)], "tests": tests}))
        promtool("test", "rules", path)

    return run


def scraped(status, clock=CLOCK, instance="a", minutes=MINUTES):
    """The series of a master whose status stays the same."""
    lines = [line for line in metrics.render(status, None, 0).splitlines() if line[0] != "#"]
    samples = (line.replace("{", f'{{instance="{instance}",', 1).split(" ") for line in lines)
    return {
        name: clock if name.startswith("cmha_status_") else f"{value}+0x{minutes}"
        for name, value in samples
    }


def firing(minute, *alerts):
    """Expects that these alerts fire then, once each, and no other."""
    samples = [{"labels": f'{{alertname="{each}"}}', "value": 1} for each in alerts]
    query = 'count by (alertname) (ALERTS{alertstate="firing"})'
    return {"expr": query, "eval_time": f"{minute}m", "exp_samples": samples}


def with_api_fault(may_pass=False, lacks=()):
    mgmt = pair("good", lacks, **DRILLED)
    mgmt["service"]["api"] = {"fault": "refuses the login", "may_pass": may_pass, "roles": []}
    return mgmt


def test_promtool_is_content_with_the_metrics(promtool):
    more = {"last_failover": "2026-12-26T19:06:58Z", **PAUSED, **UNPROVEN, **PATCHING, **LEFT}
    more.update(warned("no-fencing"), drill_lost_hosts=True)
    more["hosts"] = {**EXPIRING["hosts"], **died_at("2026-12-26T19:00:00Z")["hosts"]}
    sites = {each: {"cms": pair(each, **more), "mgmt": with_api_fault()} for each in SITUATIONS}
    every = report(sites, [BROKEN_PILLAR])
    text = metrics.render(every, None, 1)
    assert text.count("# TYPE") == len(metrics.HELP)
    promtool("check", "metrics", stdin=text)
    promtool("check", "metrics", stdin=metrics.render(hostile()[0], ['"\\'], 1))


@pytest.mark.parametrize(
    ("situation", "alerts"),
    [
        ("good", []),
        ("active minion silent", ["CmhaPoor"]),
        ("a copy answers", ["CmhaPoor"]),
        ("crashed", ["CmhaHostOut", "CmhaWouldNotSurvive"]),
        ("maintenance", ["CmhaWouldNotSurvive"]),
        ("no answer", ["CmhaNotServing"]),
        ("cluster stopped", ["CmhaNotServing"]),
        ("started twice", ["CmhaTwoServers", "CmhaWouldNotSurvive"]),
        ("both silent", ["CmhaPairUnknown"]),
    ],
)
def test_what_fires_once_though_two_masters_tell(check, situation, alerts):
    status = east(situation, **DRILLED)
    series = {**scraped(status), **scraped(status, instance="b")}
    check(series, promql_expr_test=[firing(70, *alerts)])


@pytest.mark.parametrize(("more", "quiet"), [(DRILLED, 29), (PATCHING, 59)])
def test_poor_health_has_half_an_hour_after_planned_work(check, more, quiet):
    tests = [firing(quiet), firing(quiet + 2, "CmhaPoor")]
    check(scraped(east("active minion silent", **more)), promql_expr_test=tests)


def test_a_short_gap_pages_nobody(check):
    series = scraped(east("good", **DRILLED))
    series['cmha_pair_serving{instance="a",site="east",pair="cms"}'] = "1 0 0 0 0 1+0x9"
    check(series, promql_expr_test=[firing(minute) for minute in range(10)])


@pytest.mark.parametrize("situation", ["runs nowhere", "booted again", "active minion silent"])
def test_a_pause_is_quiet_until_it_is_forgotten(check, situation):
    tests = [firing(470), firing(490, "CmhaPausedForLong")]
    check(scraped(east(situation, **PAUSED)), promql_expr_test=tests)


def test_a_host_that_is_being_patched_is_quiet_until_its_deadline(check):
    tests = [
        firing(29),
        firing(32, "CmhaHostOut"),
        firing(46, "CmhaHostOut", "CmhaWouldNotSurvive"),
    ]
    check(scraped(east("crashed", **PATCHING)), promql_expr_test=tests)


def test_two_servers_fire_at_once_also_in_a_pause(check):
    check(scraped(east("started twice", **PAUSED)), promql_expr_test=[firing(0, "CmhaTwoServers")])


def died_at(moment):
    return {"hosts": {"cms1": {"node": "cms1", "died": moment, "start_seconds": 190}}}


def test_a_death_fires_for_an_hour(check):
    series = scraped(east("good", **died_at("1970-01-01T00:00:00Z"), **DRILLED))
    check(series, promql_expr_test=[firing(59, "CmhaServiceDied"), firing(61)])


def test_a_failover_fires_for_an_hour(check):
    series = scraped(east("good", last_failover="1970-01-01T00:00:00Z", **DRILLED))
    check(series, promql_expr_test=[firing(59, "CmhaFailedOver"), firing(61)])


@pytest.mark.parametrize("note", [_NOTE, _CHANGED], ids=["never served", "served"])
def test_a_standby_may_be_unproven_for_90_days(check, note):
    series = scraped(east("good", served={"cms1": note, "cms2": note}, **DRILLED))
    check(series, promql_expr_test=[firing(170), firing(190, "CmhaStandbyUnproven")])


def test_a_certificate_is_told_of_30_days_ahead(check):
    series = scraped(east("good", **EXPIRING, **DRILLED))
    check(series, promql_expr_test=[firing(170), firing(190, "CmhaCertificateExpires")])


def test_a_drill_counts_for_90_days(check):
    series = scraped(east("good", last_drill="1969-10-03T02:00:00Z"))
    check(series, promql_expr_test=[firing(170), firing(190, "CmhaNoRecentDrill")])


@pytest.mark.parametrize(
    "series",
    [
        scraped(east("good", **DRILLED), clock="0+0x30"),
        scraped(east("good", **DRILLED), clock="0", minutes=0),
        {**scraped(report({}), clock="0", minutes=0), **scraped(report({}), instance="b")},
        {},
    ],
    ids=["the file is old", "the series have vanished", "one of two masters has", "never any"],
)
def test_old_or_absent_figures(check, series):
    check(series, promql_expr_test=[firing(4), firing(20, "CmhaMetricsStale")])


def test_each_alert_names_its_place_and_the_command(check):
    sites = {
        "down": {"cms": pair("no answer", **DRILLED)},
        "twice": {"cms": pair("started twice", **PAUSED)},
        "mute": {"cms": pair("active minion silent", **DRILLED)},
        "heap": {"cms": pair("good", **died_at("1970-01-01T08:00:00Z"), **DRILLED)},
        "old": {"cms": pair("good", **EXPIRING, **DRILLED)},
        "shut": {"cms": with_api_fault()},
        "gone": {"cms": pair("both silent", **DRILLED)},
        "east": {"cms": pair("crashed", last_failover="1970-01-01T08:00:00Z", **UNPROVEN)},
    }
    series = scraped(report(sites, [BROKEN_PILLAR.at("west")]), clock=f"0+0x{MINUTES}")
    expected = {
        "CmhaNotServing": (
            "critical",
            "down",
            "status site=down pair=cms",
            "the service is down on both hosts",
        ),
        "CmhaTwoServers": (
            *("critical", "twice", "status site=twice pair=cms"),
            "the service runs on both hosts; stop one at once",
        ),
        "CmhaPairUnknown": (
            *("critical", "gone", "status site=gone pair=cms"),
            "neither host reports its status; both may be down",
        ),
        "CmhaWouldNotSurvive": (
            *("warning", "east", "status site=east pair=cms"),
            "the service wouldn't survive the loss of a host",
        ),
        "CmhaHostOut": (
            "warning",
            "east",
            "recover site=east pair=cms",
            "cms1 is out of its cluster",
        ),
        "CmhaPoor": (
            *("warning", "mute", "status site=mute pair=cms"),
            "the pair has been unhealthy for 30 minutes",
        ),
        "CmhaApiRefuses": (
            *("warning", "shut", "status site=shut pair=cms"),
            "Cloudera Manager's API refuses cmha's requests, so the roles' health isn't known",
        ),
        "CmhaFailedOver": (
            *("warning", "east", "history site=east pair=cms"),
            "the service failed over in the last hour",
        ),
        "CmhaServiceDied": (
            *("warning", "heap", "history site=heap pair=cms"),
            "the service died or hung on cms1 in the last hour",
        ),
        "CmhaNoRecentDrill": (
            *("info", "east", "failover cms site=east drill=True"),
            "no successful failover drill in 90 days",
        ),
        "CmhaStandbyUnproven": (
            *("warning", "east", "failover cms site=east drill=True"),
            "cms1 has been untested for 90 days",
        ),
        "CmhaCertificateExpires": (
            *("warning", "old", "status site=old pair=cms"),
            "the certificate of cm.example.com:7182 expires within 30 days, or has expired",
        ),
        "CmhaPausedForLong": (
            *("warning", "twice", "resume cms site=twice"),
            "paused for more than 8 hours; nothing fails over",
        ),
    }
    alerts = {
        name: ({"severity": severity, "site": site, "pair": "cms"}, command, f"{site} cms: {text}")
        for name, (severity, site, command, text) in expected.items()
    }
    alerts["CmhaHostOut"][0]["node"] = alerts["CmhaStandbyUnproven"][0]["node"] = "cms1"
    alerts["CmhaServiceDied"][0]["node"] = "cms1"
    alerts["CmhaCertificateExpires"][0]["certificate"] = "cm.example.com:7182"
    alerts["CmhaSiteProblem"] = (
        {"severity": "warning", "site": "west", "code": "pillar-invalid"},
        "status",
        "west: pillar-invalid; pairs may be missing from the metrics",
    )
    alerts["CmhaMetricsStale"] = (
        {"severity": "critical", "instance": "a", "selection": "*"},
        "metrics",
        "the metrics are old or missing; check salt-master and node_exporter",
    )
    assert list(alerts) == [each for each in ALERTS if each != "CmhaLastingWarning"]  # see below
    tests = [
        {
            "alertname": name,
            "eval_time": "490m",
            "exp_alerts": [
                {
                    "exp_labels": labels,
                    "exp_annotations": {"summary": summary, "command": f"salt-run cmha.{command}"},
                }
            ],
        }
        for name, (labels, command, summary) in alerts.items()
    ]
    check(series, alert_rule_test=tests)


# --- warnings -------------------------------------------------------------------------------------

DAY = 24 * 60
# What a site chooses, and what has an alert of its own
QUIET = [
    *("no-fencing", "resource-agent-blind", "kill-on-error-off", "self-heal-blind"),
    *("certificate-expires", "api-failed", "service-died"),
    *("service-slow", "drill-failed"),
]


def warned(*codes):
    return {"warnings": {"findings": [Finding(code, WARNING, code) for code in codes]}}


def for_two_days(status, instance="a"):
    return scraped(status, f"0+60x{2 * DAY}", instance, 2 * DAY)


def test_a_warning_fires_after_a_day_with_its_code_and_the_command(check):
    status = east("good", **warned("start-guard-broken", *QUIET), **DRILLED)
    alert = {
        "exp_labels": {
            **{"severity": "warning", "site": "east", "pair": "cms"},
            "code": "start-guard-broken",
        },
        "exp_annotations": {
            "summary": "east cms: the warning start-guard-broken has lasted a day",
            "command": "salt-run cmha.status site=east pair=cms",
        },
    }
    check(
        {**for_two_days(status), **for_two_days(status, "b")},
        promql_expr_test=[firing(DAY - 1), firing(DAY + 1, "CmhaLastingWarning")],
        alert_rule_test=[
            {"alertname": "CmhaLastingWarning", "eval_time": f"{DAY + 1}m", "exp_alerts": [alert]}
        ],
    )


def test_a_failed_drill_fires_only_for_the_pair_whose_hadoop_hosts_stayed_silent(check):
    failed = {**warned("drill-failed"), **DRILLED}
    pairs = {"cms": pair("good", **failed, drill_lost_hosts=True), "mgmt": pair("good", **failed)}
    status = report({"east": pairs})
    labels = '{site="east",pair="cms",code="drill-failed"}'
    query = 'count by (site, pair, code) (ALERTS{alertstate="firing"})'
    sample = {"labels": labels, "value": 1}
    check(
        {**for_two_days(status), **for_two_days(status, "b")},
        promql_expr_test=[
            firing(DAY - 1),
            firing(DAY + 1, "CmhaLastingWarning"),
            {"expr": query, "eval_time": f"{DAY + 1}m", "exp_samples": [sample]},
        ],
    )


@pytest.mark.parametrize(("gap", "alerts"), [(5, ["CmhaLastingWarning"]), (30, [])])
def test_the_reboot_of_its_host_does_not_begin_a_warnings_day_anew(check, gap, alerts):
    series = for_two_days(east("good", **warned("data-not-shared"), **DRILLED))
    (name,) = (each for each in series if each.startswith("cmha_pair_warnings"))
    series[name] = f"1+0x600 stale _x{gap - 1} 1+0x{DAY}"
    check(series, promql_expr_test=[firing(DAY + 1, *alerts)])


# --- twelve hours ---------------------------------------------------------------------------------

GOOD = east("good", **DRILLED)
UNFENCED = east("no fence device answers", **DRILLED)
POOR = east("active minion silent", **DRILLED)


@pytest.fixture
def twelve_hours(check):
    """Takes phases of minutes and a status, which repeat; and by alert the first and the last minute in
    which it fires. It has to fire in each minute between, and no other alert in any."""

    def run(*phases, **alerts):
        cycle = []
        for minutes, status in phases:
            cycle += [{name: row.split("+")[0] for name, row in scraped(status).items()}] * minutes
        scrapes = [cycle[minute % len(cycle)] for minute in range(MINUTES + 1)]
        series = {
            name: CLOCK
            if name.startswith("cmha_status_")
            else " ".join(each.get(name, "stale") for each in scrapes)
            for name in set().union(*cycle)
        }
        tests = [
            firing(
                minute, *(name for name, (first, last) in alerts.items() if first <= minute <= last)
            )
            for minute in range(MINUTES + 1)
        ]
        check(series, promql_expr_test=tests)

    return run


@pytest.mark.parametrize("between", [UNFENCED, POOR, GOOD], ids=["steady", "poor", "good"])
def test_a_silent_bmc_has_a_lasting_alert_whatever_status_says_at_pacemakers_retries(
    twelve_hours, between
):
    twelve_hours((15, UNFENCED), (1, between), CmhaWouldNotSurvive=(15, MINUTES))


@pytest.mark.parametrize(
    "phases",
    [
        [(8, UNFENCED), (8, POOR)],
        [(4, east("no answer", **DRILLED)), (4, POOR)],
        [(4, east("no answer", **DRILLED)), (4, east("both silent", **DRILLED))],
        [(12, POOR), (2, GOOD)],
        [(12, POOR), (2, report({}))],
    ],
    ids=["two causes", "bad and poor", "bad and unknown", "briefly good", "briefly missing"],
)
def test_a_fault_that_flickers_has_a_lasting_alert(twelve_hours, phases):
    twelve_hours(*phases, CmhaPoor=(30, MINUTES))


def test_poor_health_takes_over_from_another_alert_without_a_gap(twelve_hours):
    phases = (100, UNFENCED), (100, POOR), (MINUTES, GOOD)
    twelve_hours(*phases, CmhaWouldNotSurvive=(15, 101), CmhaPoor=(102, 201))


def test_the_alert_of_poor_health_stays_while_another_comes_and_goes(twelve_hours):
    phases = (100, POOR), (100, UNFENCED), (MINUTES, POOR)
    twelve_hours(*phases, CmhaPoor=(30, MINUTES), CmhaWouldNotSurvive=(115, 201))


@pytest.mark.parametrize(("minutes", "status"), [(29, POOR), (10, UNFENCED)])
def test_faults_that_pass_raise_no_alert(twelve_hours, minutes, status):
    twelve_hours((10, GOOD), (minutes, status))


def test_a_fence_password_that_is_changed_in_a_pause_raises_no_alert(twelve_hours):
    twelve_hours((45, east("no fence device answers", **PAUSED)), (MINUTES, GOOD))


def test_a_refused_fence_password_has_an_alert_until_it_is_corrected(twelve_hours):
    twelve_hours((600, UNFENCED), (MINUTES, GOOD), CmhaWouldNotSurvive=(15, 601))


def site(cms, mgmt):
    return report({"east": {"cms": cms, "mgmt": mgmt}})


STOPPED = pair("stopped in maintenance", **PAUSED)
NO_SERVER = site_server.find_down([(PAIR, STOPPED)])
WELL = pair("good", **DRILLED)


def test_a_server_that_is_stopped_in_a_pause_raises_no_alert_of_mgmt(twelve_hours):
    mgmt = with_api_fault(lacks=NO_SERVER)  # as when a balancer without a server ends TLS early
    assert mgmt["health"] == "poor"
    twelve_hours((420, site(STOPPED, mgmt)), (MINUTES, site(WELL, WELL)))


def test_a_pause_of_the_server_hides_no_fault_of_mgmts_own(twelve_hours):
    mgmt = pair("no fence device answers", NO_SERVER, **DRILLED)
    alerts = {"CmhaWouldNotSurvive": (15, MINUTES), "CmhaPausedForLong": (485, MINUTES)}
    twelve_hours((1, site(STOPPED, mgmt)), **alerts)


@pytest.mark.parametrize(
    ("crash", "alerts"), [(None, {}), ("1970-01-01T00:00:00Z", {"CmhaFailedOver": (0, 59)})]
)
def test_a_planned_failover_neither_raises_an_alert_nor_ends_one(twelve_hours, crash, alerts):
    before = {"last_failover": crash, **DRILLED}
    after = {"last_failover": "1970-01-01T00:20:00Z", "last_unplanned_failover": crash, **DRILLED}
    moves = east("runs nowhere", **before)
    twelve_hours(
        (20, east("good", **before)), (4, moves), (MINUTES, east("good", **after)), **alerts
    )


def test_a_patch_day_five_weeks_after_the_last_raises_no_alert(twelve_hours):
    standby = {"served": {"cms2": {**_NOTE, "last": "1969-11-27T00:00:00Z"}}, **DRILLED}
    patching = {"patching": {"node": "cms1", "deadline": "1970-01-01T05:00:00Z"}, **DRILLED}
    twelve_hours(
        (240, east("good", **standby)),
        (4, east("runs nowhere", **DRILLED)),
        (45, east("booted again", **patching)),
        (MINUTES, GOOD),
    )


def test_a_host_that_a_person_took_out_is_quiet_for_eight_hours(twelve_hours):
    alerts = {"CmhaHostOut": (481, MINUTES), "CmhaWouldNotSurvive": (495, MINUTES)}
    twelve_hours((1, east("booted again", **LEFT)), **alerts)


def test_a_host_that_is_back_after_a_leave_hides_no_fault(twelve_hours):
    twelve_hours((1, east("no fence device answers", **LEFT)), CmhaWouldNotSurvive=(15, MINUTES))


def test_a_refused_api_login_has_a_lasting_alert(twelve_hours):
    refuses, is_slow = (site(WELL, with_api_fault(may_pass)) for may_pass in (False, True))
    twelve_hours((10, refuses), (1, is_slow), CmhaApiRefuses=(15, MINUTES))


def test_a_slow_api_raises_no_alert(twelve_hours):
    twelve_hours((1, site(WELL, with_api_fault(may_pass=True))))

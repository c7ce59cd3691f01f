"""Prometheus' own promtool on the metrics, and on the alert rules fed with these metrics."""

import subprocess
from pathlib import Path

import pytest
import yaml
from status_reports import BROKEN_PILLAR, PAUSE, SITUATIONS, east, hostile, pair, report

from _cmha.reports import metrics

FORMULA = Path(__file__).resolve().parents[2]
RULES = FORMULA / "cmha/files/prometheus-rules.yaml"
ALERTS = [rule["alert"] for rule in yaml.safe_load(RULES.read_text())["groups"][0]["rules"]]

# promtool's clock begins in 1970
DRILLED = {"last_drill": "1970-01-01T00:00:00Z"}
PAUSED = {"paused": {**PAUSE, "since": "1970-01-01T00:00:00Z"}, **DRILLED}
_NOTE = {"last": None, "watched_since": "1969-12-02T02:00:00Z", "changed": None}
_CHANGED = {**_NOTE, "last": _NOTE["watched_since"], "changed": {"unit": ["/etc/init.d/x"]}}
UNPROVEN = {"served": {"cms1": _CHANGED, "cms2": _CHANGED}}
PATCHING = {"patching": {"node": "cms1", "deadline": "1970-01-01T00:30:00Z"}, **DRILLED}
_HOST = {"node": "cms1", "certificates": {"cm.example.com:7182": 30 * 86400 + 7200}}
EXPIRING = {"hosts": {"cms1.example.com": _HOST}}
MINUTES = 600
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
        path.write_text(yaml.safe_dump({"rule_files": [str(RULES)], "tests": tests}))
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


def test_promtool_is_content_with_the_metrics(promtool):
    more = {"last_failover": "2026-12-26T19:06:58Z", **PAUSED, **UNPROVEN, **PATCHING}
    more["hosts"] = {**EXPIRING["hosts"], **died_at("2026-12-26T19:00:00Z")["hosts"]}
    every = report({each: {"cms": pair(each, **more)} for each in SITUATIONS}, [BROKEN_PILLAR])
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
def test_a_standby_may_be_unproven_for_30_days(check, note):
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
        "gone": {"cms": pair("both silent", **DRILLED)},
        "east": {"cms": pair("crashed", last_failover="1970-01-01T08:00:00Z", **UNPROVEN)},
    }
    series = scraped(report(sites, [BROKEN_PILLAR.at("west")]), clock=f"0+0x{MINUTES}")
    expected = {
        "CmhaNotServing": ("critical", "down", "status site=down pair=cms", "no host serves"),
        "CmhaTwoServers": (
            *("critical", "twice", "status site=twice pair=cms"),
            "the service runs on both hosts; stop one at once",
        ),
        "CmhaPairUnknown": (
            *("critical", "gone", "status site=gone pair=cms"),
            "no host reports on its cluster; both may be down",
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
            "health has been poor for 30 minutes",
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
            "no drill went well in the last 90 days",
        ),
        "CmhaStandbyUnproven": (
            *("warning", "east", "failover cms site=east drill=True"),
            "no start has proven cms1 for 30 days",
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
    assert list(alerts) == ALERTS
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

"""What preflight and status say of a pair of servers, by what its hosts find."""

import pytest
from facts import answer
from pillars import SITE
from test_status import PAIR, view

from _cmha.checks import preflight, status

LSB, SYSTEMD, OCF = "lsb:cloudera-scm-server", "systemd:cloudera-scm-server", "ocf:cm:server"
LOOPBACK = {"loopback": "127.0.1.1", "disabled_in": None}
DISABLED = {"loopback": None, "disabled_in": "/etc/default/cloudera-scm-server"}
OFF = "Cloudera Manager's built-in protection against a second server is off on cms2"
CHANGE = (
    "set cmha:pairs:cms:resource to ocf:cm:server and orchestrate, which restarts the server once"
)


@pytest.fixture
def preflight_finds(site_model):
    """The errors and the warnings by code, where the two hosts say this."""

    def finds(*changes):
        facts = {
            f"cms{number}": answer("cmha_host.fitness", **said)
            for number, said in enumerate(changes, 1)
        }
        found = preflight.judge(site_model(SITE)["pairs"][0], facts, "0f", 1e6, 1e6)
        return [{each.code: each for each in findings} for findings in found]

    return finds


def status_of(first=(), second=()):
    facts = view(True, **dict(first)), view(**dict(second))
    return status.judge(PAIR, dict(zip((node["id"] for node in PAIR["nodes"]), facts)), {})


@pytest.mark.parametrize(
    ("first", "second", "agree"),
    [
        ((OCF, [SYSTEMD]), (OCF, [SYSTEMD]), True),
        ((SYSTEMD, []), (OCF, [SYSTEMD]), True),  # a new host beside one that has a CIB
        ((OCF, [LSB]), (LSB, []), True),
        ((LSB, []), (OCF, [SYSTEMD]), False),  # it has no script
        ((LSB, [LSB]), (OCF, [LSB]), False),  # both are new, and neither would give way
        ((LSB, []), (OCF, []), False),
    ],
)
def test_the_hosts_have_to_come_to_one_agent(preflight_finds, first, second, agree):
    errors, _ = preflight_finds(*({"agent": own, "adopts": more} for own, more in (first, second)))
    assert ("resource-agent-mismatch" not in errors) is agree


@pytest.mark.parametrize(
    ("protection", "code", "why"),
    [
        (LOOPBACK, "own-name-is-loopback", "the host's name resolves to 127.0.1.1"),
        (DISABLED, "kill-on-error-off", "sets scmActive.killOnError to false"),
    ],
)
def test_a_protection_that_is_off_is_a_warning(preflight_finds, protection, code, why):
    assert code not in preflight_finds({}, {})[1]
    errors, warnings = preflight_finds({}, {"protection": protection})
    assert (code in errors, warnings[code].host) == (False, "cms2")
    assert warnings[code].text.startswith(OFF)
    assert warnings[code].text.endswith(why)
    report = status_of(second={"protection": protection})
    assert (report["health"], report["outlook"][-1].startswith(OFF)) == ("good", True)


def test_an_agent_that_misses_a_death_makes_the_pair_poor():
    blind = {"blind_spot": {"agent": LSB, "misses": "death"}}
    report = status_of(blind, blind)
    (finding,) = report["findings"]
    assert (report["health"], finding.code, finding.advice) == (
        "poor",
        "resource-agent-blind",
        CHANGE,
    )
    assert "on cms1.example.com and cms2.example.com" in finding.text


def test_an_agent_that_misses_a_crash_loop_is_in_the_outlook():
    blind = {"blind_spot": {"agent": SYSTEMD, "misses": "crash loop"}}
    report = status_of(blind, blind)
    (line,) = set(report["outlook"]) - set(status_of()["outlook"])
    assert report["health"] == "good"
    assert line.endswith(f"{SYSTEMD} doesn't notice and nothing fails over; {CHANGE}")


def test_status_says_what_is_broken_behind_the_port():
    report = status_of({"answers": False, "broken": "port 7182, for the agents, is closed"})
    (finding,) = report["findings"]
    assert (report["health"], finding.code) == ("bad", "service-not-answering")
    assert finding.line.endswith("port 7182, for the agents, is closed; salt-run cmha.failover cms")


def test_status_calls_a_slow_page_slow_and_the_pair_good():
    report = status_of({"slow_page": 1.5})
    (line,) = set(report["outlook"]) - set(status_of()["outlook"])
    assert (report["health"], report["service"]["slow"]) == ("good", {"cms1": 1.5})
    assert "slow on cms1" in line and "1.5 s" in line


def test_status_names_an_http_check_that_broke_and_finds_no_fault():
    report = status_of({"answers": None, "unasked_page": "it broke"})
    (line,) = set(report["outlook"]) - set(status_of()["outlook"])
    assert (report["findings"], "cms1: it broke" in line) == ([], True)

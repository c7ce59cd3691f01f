"""What the page says. How it looks is tested in a browser, in test/integration."""

import lxml.html
import pytest
from status_reports import BROKEN_PILLAR, NOW, PAUSE, east, entry, hostile, pair, report

from _cmha.reports import page
from _cmha.util.findings import UNKNOWN


def parsed(status, entries=(), warnings=()):
    return lxml.html.fromstring(page.render(status, entries, warnings, NOW))


def texts(tree, path):
    return [each.text_content() for each in tree.xpath(path)]


def test_bad_news_comes_first():
    situations = {"a": "good", "b": "crashed", "c": "both silent", "d": "split brain"}
    sites = {site: {"cms": pair(each)} for site, each in situations.items()}
    tree = parsed(report(sites, [BROKEN_PILLAR.with_severity(UNKNOWN).at("e")]))
    assert texts(tree, "//h1") == ["3 of 4 pairs need attention"]
    assert texts(tree, "//article//h3") == ["d cms", "Sites and pillar", "c cms", "b cms", "a cms"]
    assert texts(tree, "//nav/a") == ["1 bad", "1 unknown", "1 poor", "1 good", "History"]
    assert all(tree.get_element_by_id(link[1:]) is not None for link in tree.xpath("//@href"))


@pytest.mark.parametrize(
    ("status", "verdict"),
    [
        (east("good"), "The pair is good"),
        (east("crashed"), "The pair needs attention"),
        (report({"east": {"cms": pair("good")}}, [BROKEN_PILLAR]), "A site needs attention"),
        (report({}, [BROKEN_PILLAR]), "No pair was found"),
    ],
)
def test_the_heading_is_the_verdict(status, verdict):
    assert texts(parsed(status), "//h1") == [verdict]


@pytest.mark.parametrize(
    ("situation", "sentence"),
    [
        ("crashed", "cloudera-scm-server runs on cms2 since 2026-12-26 18:06:58 UTC."),
        ("split brain", "cloudera-scm-server runs on cms1 and cms2."),
        ("process dead", "cloudera-scm-server runs on no host."),
        (
            "frozen",
            "cloudera-scm-server runs on cms1 since 2026-12-26 18:06:58 UTC, but doesn't serve clients.",
        ),
        ("both silent", "It is unknown whether cloudera-scm-server runs."),
    ],
)
def test_where_the_service_runs(situation, sentence):
    assert texts(parsed(east(situation)), "//article/p[1]") == [sentence]


def test_a_card_has_both_hosts_the_pause_and_the_command():
    tree = parsed(east("booted again", paused=PAUSE, last_drill="2026-10-01T08:00:00Z"))
    assert texts(tree, "//ul[@class='hosts']/li") == [
        "cms1 stopped",
        "cms2 online, runs the service",
    ]
    assert "salt-run cmha.rejoin node=cms1.example.com" in texts(tree, "//article//code")[0]
    assert "Paused by alice since 2026-12-26 18:06:58 UTC: upgrade to 7.13" in texts(tree, "//p")
    assert "Last drill: 2026-10-01 08:00:00 UTC" in texts(tree, "//span")


def test_many_good_pairs_get_a_line_each():
    tree = parsed(report({f"s{number}": {"cms": pair("good")} for number in range(9)}))
    assert not tree.xpath("//article")
    assert texts(tree, "//h2") == ["History", "Good"]
    assert texts(tree, "//li//li") == ["cms1 active", "cms2 standby"] * 9


def test_the_time_line_has_the_newest_first():
    nowhere = {"from": None, "to": None, "away_seconds": None, "cause": None}
    entries = [
        entry("2026-12-24T08:00:00Z", away_seconds=600),
        entry("2026-12-26T09:00:00Z", kind="rejoin", node="cms1", by="alice", ok=False, **nowhere),
        entry("2026-12-26T10:00:00Z"),
    ]
    tree = parsed(east("good"), entries, ["a line is damaged"])
    assert texts(tree, "//*[@id='history']//*[self::h3 or self::time or self::p]") == [
        "Warning: a line is damaged",
        "2026-12-26",
        *("10:00", "east cms: failover from cms1 to cms2"),
        "outage at least 12.5 s; by pacemaker; cms1 was lost",
        *("09:00", "east cms: rejoin of cms1 (failed)", "by alice"),
        "2026-12-24",
        *("08:00", "east cms: failover from cms1 to cms2"),
        "outage at least 10 min; by pacemaker; cms1 was lost",
    ]


@pytest.mark.parametrize(
    ("kind", "nodes", "ok", "words"),
    [
        ("loss", ("cms1", None, None), False, "loss of cms1"),
        ("outage", ("cms1", "cms1", None), False, "outage on cms1"),
        ("restart", (None, "cms1", "cms1"), True, "restart on cms1"),
        ("failover", ("cms1", "cms1", "cms2"), True, "failover from cms1 to cms2"),
        ("leave", ("cms1", "cms1", "cms2"), True, "leave of cms1, service from cms1 to cms2"),
        ("orchestration", (None, None, "cms1"), True, "orchestration, service on cms1"),
        ("orchestration", (None, None, None), None, "orchestration (not ended)"),
    ],
)
def test_the_words_of_an_entry(kind, nodes, ok, words):
    one = entry(kind=kind, ok=ok, **dict(zip(("node", "from", "to"), nodes)))
    assert texts(parsed(east("good"), [one]), "//ol//p[1]") == [f"east cms: {words}"]


def test_a_long_history_is_cut_and_says_so():
    tree = parsed(east("good"), [entry(site=f"s{number}") for number in range(150)])
    shown = texts(tree, "//ol//p[1]")
    assert (len(shown), shown[0][:4], shown[-1][:3]) == (100, "s149", "s50")
    assert "the newest 100 of 150" in tree.text_content()


def test_texts_stay_text():
    tree = parsed(*hostile())
    assert not tree.xpath("//script | //img | //@src")
    assert len(tree.xpath("//style")) == 1
    shown = tree.body.text_content()
    assert shown.count("</title><script>document.title=1</script><img src=x>&amp;") > 50
    assert shown.replace("\n", "").isprintable()

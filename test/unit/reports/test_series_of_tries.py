"""A start that fails for weeks: from the hosts' spools, through beacon and journal, to what people read."""

import itertools
import json
import subprocess
import sys
import time
from pathlib import Path
from types import SimpleNamespace

import journals
import pytest
import salt.config
from masters import PAIR
from status_reports import report

from _cmha.master import site_cache
from _cmha.pacemaker import alert_journal, alert_spool
from _cmha.reports import history, page, store
from _cmha.reports.entries import format_time

DAY = 86400
TRIES_A_DAY = 275
APART = DAY // TRIES_A_DAY
BEGINNING = int(time.time()) - 31 * DAY
HOSTS = {"cms1": "h1", "cms2": "h2"}
EARLIER = [(format_time(BEGINNING - days * DAY), "failover") for days in (9, 8, 7, 6)]


class Site:
    """Two hosts with their real spools and beacons, and a master with its real files."""

    def __init__(self, folder, load_file, monkeypatch):
        self.folder, self.now, self.is_master_away = folder, 0, False
        self.events, self.tried = [], 0
        self.opts = {**salt.config.DEFAULT_MASTER_OPTS, "cachedir": str(folder), "test": False}
        self.opts.update(
            {key: str(folder / key) for key in ("extension_modules", "pidfile", "sock_dir")},
            ret_port=None,
        )
        site_cache.remember(self.opts, [{"site": "east", "pairs": [PAIR]}])
        self.store = Path(store.path_of(self.opts, "east", "cms"))
        self.runner = load_file("_runners/cmha.py", opts=self.opts)
        self.beacon = load_file("_beacons/cmha_alerts.py")
        monkeypatch.setattr(alert_spool, "time", SimpleNamespace(time=lambda: self.now))
        monkeypatch.setattr(self.beacon.salt_internals, "send_to_mine", self._take_journal)
        monkeypatch.setattr(self.beacon.salt_internals, "send_event", self._take_event)
        for node in HOSTS:
            (folder / node).mkdir()

    def _take_journal(self, opts, _function, text, _patience):
        if self.is_master_away:
            raise TimeoutError
        journals.put_into_mine(self.opts, opts["id"], text.split("\n"))
        return True

    def _take_event(self, _opts, _tag, data, _patience):
        if self.is_master_away:
            raise TimeoutError
        self.events.append(data)
        return True

    def alert(self, node, task, kind="resource", **fields):
        self.now += 1
        fields = {"rsc": "cm", "rc": 0, "target_rc": 0, "desc": "ok", **fields}
        spool = str(self.folder / node)
        alert_spool.leave(spool, kind=kind, node=node, task=task, **fields)

    def fail_over_four_times(self):
        self.now = BEGINNING - 10 * DAY
        self.alert("cms1", "start")
        for days, way in zip((9, 8, 7, 6), itertools.cycle([("cms1", "cms2"), ("cms2", "cms1")])):
            self.now = BEGINNING - days * DAY - 1
            self.alert(way[0], "stop")
            self.alert(way[1], "start")

    def break_down(self):
        self.now = BEGINNING - 1
        self.alert("cms1", "monitor", rc=7, desc="not running")
        self.alert("cms1", "stop")
        for node in HOSTS:
            self.fail_to_start(node)

    def fail_to_start(self, node):
        self.alert(node, "start", rc=1, desc="error")
        self.alert(node, "stop")

    def try_again(self, node, reason="no database"):
        self.tried += 1
        self.now = BEGINNING + self.tried * APART
        self.alert(node, "retry", "heal", desc=f"start failed on {node}: {reason}")
        self.fail_to_start(node)

    def try_in_turn(self, tries, reason="no database"):
        for number in range(tries):
            self.try_again(list(HOSTS)[self.tried % 2], reason.format(number * 7))

    def run_beacons(self):
        for node, host in HOSTS.items():
            settings = {"site": "east", "pair": "cms", "spool": str(self.folder / node)}
            self.beacon._send_all(settings, {"id": host})

    def journal(self, node):
        """As the host answers the master's job: with what waits, and without site and pair."""
        return alert_journal.read(str(self.folder / node), {})

    def waiting(self, node):
        return alert_spool.waiting(str(self.folder / node))

    def entries(self, since="all"):
        found = self.runner.history(since=since)
        assert found["warnings"] == []
        return found["entries"]

    def counts(self):
        return [each["count"] for each in self.entries() if each["kind"] == "retry"]


@pytest.fixture
def site(tmp_path, load_file, monkeypatch):
    site = Site(tmp_path, load_file, monkeypatch)
    site.fail_over_four_times()
    site.break_down()
    return site


def unfolded(first, last):
    """Tries as cms1 notes them under 22c35d7b."""
    lines = []
    for moment in range(BEGINNING + first * APART, BEGINNING + (last + 1) * APART, APART):
        text = "start failed on cms1: no database"
        lines += [
            journals.line(moment + 1.0, "heal", "cms1", resource="cm", task="retry", text=text),
            journals.operation(moment + 2.0, "cms1", "start", rc=1, text="error"),
            journals.operation(moment + 3.0, "cms1", "stop"),
        ]
    return lines


@pytest.mark.parametrize("is_master_away", [False, True], ids=["master-there", "master-away"])
def test_thirty_days_of_tries_are_one_entry_and_push_nothing_out(site, is_master_away):
    site.is_master_away = is_master_away
    for _ in range(30):
        site.try_in_turn(TRIES_A_DAY, "process {0} ended after {0}.5s")
        site.run_beacons()
        assert is_master_away or site.counts() == [site.tried]
    last_try = BEGINNING + site.tried * APART + 1
    site.alert("cms2", "start")
    site.is_master_away = False
    site.run_beacons()

    _, *earlier, outage, tries = site.entries()
    assert [(each["time"], each["kind"]) for each in earlier] == EARLIER
    assert (outage["time"], outage["to"]) == (format_time(BEGINNING), "cms2")
    assert outage["away_seconds"] == site.now - BEGINNING
    assert outage["cause"].startswith("monitor of cm failed on cms1 (not running); start of cm")
    assert (tries["kind"], tries["count"], tries["node"]) == ("retry", 30 * TRIES_A_DAY, None)
    assert tries["time"] == format_time(BEGINNING + APART + 1)
    assert tries["until"] == format_time(last_try)
    times = history.last_times(site.opts, {("east", "cms"): PAIR})
    assert times["east", "cms"]["last_failover"] == outage["time"]
    assert max(len(site.journal(node)) for node in HOSTS) < 20
    assert len(site.store.read_text().splitlines()) < 40
    told = {(each["task"], each["time"][:19] + "Z") for each in site.events}
    assert told >= {("monitor", outage["time"]), ("start", format_time(site.now))}
    assert is_master_away or len(site.events) == 9 + 6 + 3 * site.tried + 1


def test_a_try_counts_once_by_whatever_way_and_in_whatever_order_it_arrives(site):
    answers = []
    for _ in range(5):
        site.try_in_turn(7)
        answers.append({host: site.journal(node) for node, host in HOSTS.items()})
        for host, lines in answers[-1].items():
            journals.put_into_mine(site.opts, host, lines)
        assert site.counts() == [site.tried]
        site.run_beacons()
        assert site.counts() == [site.tried]
    stored = site.store.read_text()
    for host, lines in (each for answer in answers for each in answer.items()):
        journals.put_into_mine(site.opts, host, lines)
        assert (site.counts(), site.store.read_text()) == ([35], stored)


def test_unequal_failures_stay_separate(site):
    reasons = {"no database": 20, "/data1 is full": 1, "/data2 is full": 9}
    for reason, tries in reasons.items():
        site.try_in_turn(tries, reason)
    site.run_beacons()
    found = [each for each in site.entries() if each["kind"] == "retry"]
    assert [each["count"] for each in found] == list(reasons.values())
    assert all(reason in each["cause"] for reason, each in zip(reasons, found))


def test_a_reason_that_is_cut_off_behind_a_growing_number_is_one_series(site):
    site.try_in_turn(200, "process {} said: " + "the database is away. " * 20)
    site.run_beacons()
    assert site.counts() == [200]


def test_two_outages_with_the_same_reason_are_two_series(site):
    site.try_in_turn(10)
    site.alert("cms1", "start")
    site.tried += TRIES_A_DAY
    site.try_in_turn(12)
    site.run_beacons()
    assert site.counts() == [10, 12]


def test_an_address_that_starts_and_stops_with_each_try_is_folded_too(site):
    for _ in range(50):
        site.try_again("cms1")
        site.alert("cms1", "stop", rsc="address")
        site.alert("cms1", "start", rsc="address")
    assert len(site.journal("cms1")) < 25


def test_a_service_that_starts_between_the_tries_keeps_each_restart(site):
    for _ in range(6):
        site.try_again("cms1")
        site.alert("cms1", "start")
        site.alert("cms1", "monitor", rc=7, desc="not running")
    site.run_beacons()
    assert len([each for each in site.entries() if each["to"]]) == 1 + len(EARLIER) + 6


def test_failovers_that_fail_without_healing_keep_each_entry(site):
    site.alert("cms1", "start")
    for _ in range(5):
        site.alert("cms1", "stop")
        site.fail_to_start("cms2")
        site.alert("cms1", "start")
    site.run_beacons()
    found = site.entries()[-5:]
    assert [(each["kind"], each["ok"]) for each in found] == [("failover", False)] * 5


def test_a_start_that_works_after_a_try_on_each_host_has_no_entry_of_tries(site):
    site.try_in_turn(2)
    site.alert("cms2", "start")
    site.run_beacons()
    assert site.counts() == []


def test_a_short_absence_of_the_master_costs_no_event(site):
    site.is_master_away = True
    site.try_in_turn(100)
    site.run_beacons()
    site.is_master_away = False
    site.run_beacons()
    assert len([each for each in site.events if each["task"] == "retry"]) == 100


def test_the_spool_keeps_what_the_journal_could_not_take(site, monkeypatch):
    def full(*_):
        raise OSError(28, "No space left on device")

    site.is_master_away = True
    site.try_in_turn(400)
    waiting = site.waiting("cms1")
    monkeypatch.setattr("os.fsync", full)
    site.run_beacons()
    assert site.waiting("cms1") == waiting


def test_screen_and_page_show_a_series_that_began_before_the_time_asked_for(site, load_file):
    site.try_in_turn(300)
    site.run_beacons()
    found = site.runner.history(since=format_time(BEGINNING + DAY))
    ((line, health),) = load_file("_output/cmha.py").lines(found)
    until = time.strftime("%F %T UTC", time.gmtime(BEGINNING + 300 * APART + 1))
    cause = f"300 times on cms1 and cms2 until {until}, last: start failed on cms2: no database"
    assert (line.endswith(f"by pacemaker: {cause}"), health) == (True, "bad")
    assert cause in page.render(report({}), found["entries"], [], time.time())


def test_the_master_folds_a_released_hosts_tries_and_counts_on_after_its_upgrade(site):
    site.run_beacons()
    site.entries()
    for last in range(100, 1001, 100):
        lines = unfolded(1, last)[-500:]
        journals.put_into_mine(site.opts, "h1", lines)
        assert site.counts() == [last]
    (site.folder / "cms1.journal").write_text("".join(f"{line}\n" for line in lines))
    site.tried = 1000
    for _ in range(3):
        site.try_again("cms1")
        site.run_beacons()
        assert site.counts() == [site.tried]
    assert [(each["time"], each["kind"]) for each in site.entries()[1:5]] == EARLIER
    assert len(site.store.read_text().splitlines()) < 40


def test_a_line_that_the_host_cannot_read_stays_in_its_journal(site):
    foreign = ["{", "[]", '{"version": 2, "kind": "heal"}', journals.line("now", "heal", "cms1")]
    (site.folder / "cms1.journal").write_text("".join(f"{line}\n" for line in foreign))
    site.try_in_turn(20)
    site.run_beacons()
    assert site.journal("cms1")[:4] == foreign


@pytest.mark.parametrize(
    "wrong", [{"count": 0, "first": 1}, {"count": 2}, {"count": 2, "first": 9}, {"count": "2"}]
)
def test_a_wrong_count_is_one_warning(site, wrong):
    journals.put_into_mine(site.opts, "h1", [journals.operation(5, "cms1", "stop", **wrong)])
    (warning,) = site.runner.history()["warnings"]
    assert "its count is wrong" in warning


RELEASED_MASTER = """
import json, sys
from _cmha.reports import history
opts, pair, texts = json.load(sys.stdin)
found = history._merged(opts, ("east", "cms"), pair, texts)
print(json.dumps([found.entries, len(found.warnings)]))
"""


def test_the_released_master_reads_todays_journal_and_store_and_leaves_a_store_that_opens(
    site, formula
):
    archive = subprocess.run(
        ["git", "archive", "22c35d7b", "_utils"], cwd=formula, capture_output=True, check=False
    )
    if archive.returncode:
        pytest.skip("this clone doesn't reach back to 22c35d7b")
    subprocess.run(["tar", "-x", "-C", site.folder], input=archive.stdout, check=True)
    for _ in range(2):
        site.try_in_turn(40)
        site.run_beacons()
        texts = {host: "\n".join(site.journal(node)) for node, host in HOSTS.items()}
        said = subprocess.check_output(
            [sys.executable, "-c", RELEASED_MASTER],
            input=json.dumps([{"cachedir": str(site.folder)}, PAIR, texts]),
            text=True,
            cwd=site.folder / "_utils",
        )
        *others, tries = site.entries()
        others = [{key: each[key] for key in each.keys() - {"is_fault"}} for each in others]
        assert (json.loads(said), tries["count"]) == ([others, 0], site.tried)

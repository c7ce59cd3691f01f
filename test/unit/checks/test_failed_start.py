"""A failed start, from the notes of two hosts to the verdict of status."""

import pytest
from facts import NEEDS
from masters import PAIR
from pair_at_master import FAILURE

from _cmha.actions import failover
from _cmha.actions import pair as pair_actions
from _cmha.master import answers

CIB = """<cib><configuration><resources><primitive id="other"/>
<group id="all"><primitive id="vip"/><primitive id="cm"/></group></resources></configuration>
<status><node_state uname="{node}"><lrm_resource id="{resource}">
<lrm_rsc_op id="{resource}_last_failure_0" last-rc-change="{time}"/>
</lrm_resource></node_state></status></cib>"""
NO_DATABASE = {**NEEDS, "reach": {"to": "db:5432", "fault": "connection refused"}}


class Host:
    def __init__(self, node, directory, load_file, clock):
        self.node, self.clock, self.directory, self.load_file = node, clock, directory, load_file
        self.served, self.failed_at, self.lacked, self.more = None, None, None, {}
        self.failure = {**FAILURE, "node": node}

    @property
    def notes(self):
        """Each call is a process of its own."""
        salt = {
            "cmha_served.last": lambda: self.served,
            "crm.node": lambda: self.node,
            "crm.query": lambda: CIB.format(time=self.failed_at, **self.failure),
        }
        healer = {
            "cloudera.heal_note.load": lambda: {"lacked": self.lacked},
            "cloudera.heal_note.now": self.clock.time,
        }
        module = self.load_file(
            "host/cloudera/cmha_failed_start.py",
            utils=healer,
            salt=salt,
            opts={"cachedir": str(self.directory)},
        )
        module.time = self.clock
        return module

    def fails(self, **how):
        """Pacemaker's start, which the beacon sees a little later."""
        self.failure.update(how)
        self.clock.sleep(30)
        self.failed_at = int(self.clock.time())
        self.clock.sleep(15)
        self.looks()

    def looks(self):
        self.notes.note_failures("cm", [self.failure])

    def serves(self):
        self.clock.sleep(30)
        self.served = int(self.clock.time())
        self.notes.seen()


@pytest.fixture
def hosts(pair, master, tmp_path, load_file, clock):
    clock.sleep(1_800_000_000)
    hosts = {f"h{n}": Host(f"cms{n}", tmp_path / str(n), load_file, clock) for n in (1, 2)}

    def health(host, known):
        said = {**pair.health(host, known), "failed_start": hosts[host].notes.seen()}
        assert answers.problem("cmha_host.health", said) is None
        return {**said, **hosts[host].more}

    pair.answers["cmha_host.health"] = health
    pair.answers["cmha_served.settle_failure"] = lambda host, it: hosts[host].notes.settle(it)
    hosts["h1"].serves()
    return hosts["h1"], hosts["h2"]


def blamed():
    (report,) = pair_actions.health({}, [("east", PAIR)])
    found = [each.host for each in report["findings"] if each.code == "start-failed"]
    assert report["health"] == "poor" or not found
    return found


def test_a_pair_on_which_nothing_has_failed_costs_no_job(hosts, master):
    assert (blamed(), master.actions) == ([], [])


def test_a_failure_counts_until_the_service_has_served_on_that_host(hosts, clock):
    active, standby = hosts
    standby.fails()
    active.serves()
    clock.sleep(90 * 86400)
    assert blamed() == blamed() == ["h2"]
    standby.serves()
    assert blamed() == []


def test_a_move_that_works_ends_it_at_once(hosts):
    hosts[1].fails()
    hosts[1].notes.end()
    assert blamed() == []


def test_the_finding_has_pacemakers_reason_and_advises_a_drill(hosts):
    hosts[1].fails()
    (report,) = pair_actions.health({}, [("east", PAIR)])
    (finding,) = report["findings"]
    assert FAILURE["reason"] in finding.text
    assert finding.advice.endswith("salt-run cmha.failover cms site=east drill=True")
    assert report["survival"]["cms1"] == {"takes_over": "cms2", "why": []}


def test_a_drill_still_goes_there(hosts):
    hosts[1].fails()
    assert len(failover.failover({}, "east", PAIR, drill=True)["moves"]) == 2


def test_a_failure_that_pacemaker_still_lists_is_told_once(hosts, pair):
    hosts[1].fails()
    pair.failures = [FAILURE]
    assert blamed() == []
    pair.failures = []
    assert blamed() == ["h2"]


def test_an_old_failure_that_pacemaker_still_lists_is_no_new_one(hosts):
    standby = hosts[1]
    standby.fails()
    standby.serves()
    standby.looks()
    assert blamed() == []


@pytest.mark.parametrize(
    ("failure", "expected"),
    [
        ({"resource": "vip"}, ["h2"]),
        ({"task": "monitor", "rc": 7}, ["h2"]),
        ({"resource": "other"}, []),
        ({"node": "cms1"}, []),
        ({"task": "stop"}, []),
        ({"task": "monitor", "rc": 5}, []),
    ],
    ids=str,
)
def test_only_what_has_kept_the_service_from_working_here_is_noted(hosts, failure, expected):
    hosts[1].fails(**failure)
    assert blamed() == expected


def test_the_death_of_a_service_that_has_served_is_no_failed_start(hosts):
    hosts[1].serves()
    hosts[1].fails(task="monitor", rc=7)
    assert blamed() == []


def test_a_named_fault_of_the_active_host_excuses_no_failure_of_the_standby(hosts, clock):
    active, standby = hosts
    active.lacked = clock.time() + 30
    active.fails()
    standby.fails()
    active.serves()
    assert blamed() == ["h2"]


def test_a_fault_that_a_check_has_named_blames_nobody_once_it_is_gone(hosts):
    standby = hosts[1]
    standby.more = {"needs": NO_DATABASE}
    standby.fails()
    assert blamed() == []
    standby.more = {}
    assert blamed() == []
    standby.fails()
    assert blamed() == ["h2"]


def test_a_fault_that_comes_later_explains_nothing(hosts):
    standby = hosts[1]
    standby.fails()
    assert blamed() == ["h2"]
    standby.more = {"needs": NO_DATABASE}
    blamed()
    standby.more = {}
    assert blamed() == ["h2"]


@pytest.mark.parametrize(("age", "expected"), [(-30, []), (3600, ["h2"])])
def test_a_lack_that_only_the_healer_has_seen_explains_a_failure_at_that_time(
    hosts, clock, age, expected
):
    hosts[1].lacked = clock.time() - age
    hosts[1].fails()
    assert blamed() == expected


@pytest.mark.parametrize("order", [(0, 1), (1, 0)])
def test_a_fault_that_both_hosts_had_blames_nobody_though_nobody_looked(hosts, order):
    for number in order:
        hosts[number].fails()
    hosts[0].serves()
    assert blamed() == []


@pytest.mark.parametrize(("is_named", "expected"), [(False, []), (True, ["h2"])])
def test_the_acquittal_by_a_resource_agent_counts_unless_its_own_fault_was_named(
    hosts, clock, is_named, expected
):
    active, standby = hosts
    if is_named:
        active.lacked = clock.time() + 30
        active.fails()
    standby.fails()
    active.serves()
    times = dict.fromkeys(("began", "deadline", "died", "start_seconds"))
    life = {**times, "time": active.served, "has_served": True, "deaths": 0, "has_hung": False}
    active.more = {"life": {**life, "has_given_way": False, "acquitted": active.served}}
    assert blamed() == expected


def test_a_later_outage_of_both_hosts_excuses_no_earlier_failure(hosts):
    active, standby = hosts
    standby.fails()
    active.serves()
    active.fails()
    standby.fails()
    active.serves()
    assert blamed() == ["h2"]


def test_an_earlier_outage_of_both_hosts_excuses_no_later_failure(hosts):
    active, standby = hosts
    active.fails()
    standby.fails()
    active.serves()
    assert blamed() == []
    standby.fails()
    assert blamed() == ["h2"]


@pytest.mark.parametrize("content", ["", "[]", '{"version": 1}', '{"version": 2, "first": 1}'])
def test_a_damaged_note_is_none(hosts, content):
    standby = hosts[1]
    standby.fails()
    (standby.directory / "cmha-failed-start.json").write_text(content)
    assert blamed() == []
    standby.fails()
    assert blamed() == ["h2"]

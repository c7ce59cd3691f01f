"""One table for the rule on deaths: the real resource agents and the played world move the service alike, and
status blames the same hosts after either."""
# ruff: noqa: E501  (a case is one line)

import math
import re
from typing import NamedTuple

import clocked_healers
import clocked_status
import pytest
from clocked_pair import ClockedPair, Habits
from played import stage, world
from played.world import Flaw, Process

from _cmha.cloudera import life
from _cmha.cloudera.host_files import HostFiles

START = world.SLOW_START_SECONDS


class Fate(NamedTuple):
    """Of the next process that reaches this age."""

    age: int
    hangs: bool = False


EARLY, SOON, LATER, STEADY = Fate(100), Fate(START + 100), Fate(START + 500), Fate(START + 950)
HANGS = Fate(START + 100, hangs=True)

# By name: the role and the fates; the host on which each comes true, and then the host that serves; those blamed
# fmt: off
CASES = {
    "one death": ("server", [SOON], "aa", ""),
    "two deaths": ("server", [SOON, SOON], "aab", "a"),
    "two deaths of the agent": ("agent", [SOON, SOON], "aab", "a"),
    "a death after 15 minutes of service": ("server", [SOON, STEADY], "aaa", ""),
    "a death of the agent after 15 minutes": ("agent", [SOON, STEADY], "aaa", ""),
    "one hang": ("server", [HANGS], "aa", ""),
    "a death and a hang": ("server", [SOON, HANGS], "aab", "a"),
    "no page on the standby": ("server", [SOON, SOON, EARLY, EARLY], "aabba", "b"),
    "deaths after the way back": ("server", [SOON, SOON, EARLY, EARLY, STEADY, LATER], "aabbaaa", "ab"),
    "shorter lives on the standby": ("server", [LATER, SOON, SOON, SOON], "aabba", "b"),
    "shorter lives of the agent on the standby": ("agent", [LATER, SOON, SOON, SOON], "aabba", "b"),
    "the same lives on both hosts": ("server", [SOON, SOON, SOON, SOON], "aabbb", "ab"),
    "the same lives for half an hour": ("server", [LATER] * 5, "aabbba", "b"),
    "shorter lives after the way back": ("server", [STEADY, SOON, LATER, LATER, *[SOON] * 7], "aabbaaaaaaab", "a"),
    "longer lives after the way back": ("server", [STEADY, SOON, SOON, SOON, LATER, LATER], "aabbaaa", "ab"),
    "no page after the way back": ("server", [LATER, SOON, SOON, SOON, EARLY, EARLY], "aabbaab", "a"),
    "a second trial of the standby": ("server", [LATER, SOON, SOON, SOON, EARLY, EARLY, LATER, SOON], "aabbaabba", "b"),
    "no page on either host, and then on the old one": ("server", [SOON, *[EARLY] * 5], "aabbaaa", ""),
    "no page on either host, and then on the new one": ("server", [SOON, EARLY, EARLY], "aabb", ""),
}
# fmt: on
# After the last fate: to find a hang, and to start
SETTLING_SECONDS = 500
# In the manual's example: for how long the server has run before it, and how late a row may come true
HEALTHY_SECONDS, A_ROW_SECONDS = 7200, 59


@pytest.mark.parametrize("name", CASES)
def test_the_real_agents(formula, tmp_path, name):
    role, fates, *expected = CASES[name]
    pair, hosts = ClockedPair(formula, tmp_path, Habits(START), Habits(START), role), []

    def strike():
        if not pair.active or len(hosts) == len(fates):
            return
        unit, fate = pair.active.unit, fates[len(hosts)]
        if unit.state == "active" and unit.age == fate.age:
            hosts.append(pair.active.name)
            unit.hangs_until = math.inf
            if not fate.hangs:
                unit.kill()

    pair.lookers.append(strike)
    with clocked_healers.healing(pair):
        pair.live(6000, until=lambda: len(hosts) == len(fates))
        pair.live(SETTLING_SECONDS)
    assert pair.is_served
    names = {host: each.name for each, host in clocked_status.name_hosts(pair).items()}
    blamed = find_blamed(clocked_status.judge(pair), names)
    assert ["".join([*hosts, pair.active.name]), blamed] == expected


def read_example(formula):
    """The manual's timeline: the second, "dies" or "serves", the host, and the deaths of both hosts."""
    rows = re.findall(
        r"^\| 10:(\d\d) \| [\w ]+ (dies|serves) on `(cms\d)` \| (\d) \| (\d) \|",
        (formula / "docs/resource-agents.md").read_text(),
        re.MULTILINE,
    )
    return [
        (HEALTHY_SECONDS + 60 * int(minute), event, host, {"cms1": int(first), "cms2": int(second)})
        for minute, event, host, first, second in rows
    ]


def test_the_example_of_the_manual_is_what_the_real_agents_do(formula, tmp_path):
    rows, load_record = read_example(formula), life.load
    assert len(rows) == 8
    pair = ClockedPair(formula, tmp_path, Habits(START), Habits(START))
    names, seen = dict(zip(pair.hosts, ("cms1", "cms2"))), []

    def follow():
        for second, event, _, _ in rows:
            if event == "dies" and pair.now == second:
                seen.append([second, event, names[pair.active]])
                pair.active.unit.kill()
            if pair.now != second + A_ROW_SECONDS:
                continue
            if event == "serves":
                seen.append([second, event, *(names[it] for it in pair.hosts if it.unit.serves)])
            records = {names[it]: load_record(HostFiles(str(it.folder)), "server") for it in names}
            seen[-1].append({name: record.deaths for name, record in records.items()})

    pair.lookers.append(follow)
    with clocked_healers.healing(pair):
        pair.live(rows[-1][0] + 2 * A_ROW_SECONDS)
    assert list(map(tuple, seen)) == rows


@pytest.mark.parametrize("name", CASES)
def test_the_played_world(name):
    role, fates, *expected = CASES[name]
    with stage.staged("cms" if role == "server" else "mgmt") as played:
        pair, site, hosts = played.pair, played.site, []
        names = {host.name: letter for host, letter in zip(pair.hosts, "ab")}
        for host in pair.hosts if role == "server" else ():
            host.flaws.add(Flaw.SLOW_START)
        pair.where.process, pair.where = Process.NONE, None
        for age, hangs in fates:
            site.tick()
            assert site.wait(
                lambda age=age: pair.where and site.now - pair.where.began == age, 2000
            )
            hosts.append(names[pair.where.name])
            (pair.hang if hangs else pair.kill)(pair.where)
        site.wait(lambda: False, SETTLING_SECONDS)
        assert pair.is_served
        blamed = find_blamed(played.reports()[-1], names)
        assert ["".join([*hosts, names[pair.where.name]]), blamed] == expected


def find_blamed(report, names):
    loops = (each for each in report["findings"] if each.code == "crash-loop")
    return "".join(sorted(names[each.host] for each in loops))

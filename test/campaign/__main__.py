"""Rounds of faults, chosen by a seeded generator, on a booted pair; after each, whether all is as it should.

    make campaign ROUNDS=20 SEED=1 [PAIR=cms] [PROTECTION=fencing|qnetd|none|device|guide] [FAULT=words]
                  [HOLD=seconds] [HIGHSTATES=0] [LINKS=2] [LAB=name] [KEEP=1]

FAULT is a regular expression, and keeps to the faults that have it in their names, as test/campaign/faults.py
has them: FAULT='disk is full, standby|both hosts'. FAULT='network|frames|frozen' has the network's faults
and the freezes. With HOLD, a fault that lasts does so for that long. A highstate runs on both hosts every
few seconds, but not with HIGHSTATES=0. With LINKS=2 Corosync has a second network, which can be cut, too.
With KEEP=1 the lab goes on standing at the first round that falls short. The last line is ``N rounds, seed S:
M short``; the exit status is 0 for M = 0 alone.

The server is Cloudera Manager 5 with its init script. With LAB_CM=7 in the environment, it has cmha's
resource agent.

    make campaign FAULTS=2 ROUNDS=30 SEED=1 [PAIR=cms] [FAULT=words] [LAB=name] [KEEP=1]

draws two faults at a time on the whole site with fencing: see test/campaign/two_faults. FAULT is then sought
in a round's name, and a whole name repeats that round:
FAULT='mgmt; none; the BMC is dead, active; a needed mount hangs, active'.

    make campaign WORK=1 ROUNDS=40 SEED=0 [LAB=name] [KEEP=1]

takes stories of planned work to the whole site: see test/campaign/walks. They are those that `make walk` has
for the seeds from SEED on, and every second one has fencing.
"""

import os
import random
import re
import signal
import sys
import time

import evidence
import pytest
import record
import table
import unaided
from faults import FAULTS, Kind, draw
from field import PROTECTIONS, SAFE, Field
from guide import PAIRS
from two_faults import campaign as two_faults
from walks import campaign as walks

# Seconds: for what the pair does by itself, which may be a monitor that comes every 30; and for all that a
# person does
BY_ITSELF, BY_HAND = 120, 400
HOLDS = (1, 5, 20, 45)  # for which a fault lasts that is mended
# The same for one that parts the hosts. Under the guide's settings, a second service takes about 15 s. With
# qnetd, a host is back before its reset, between that and the standby's start at 57 s, or after both.
PARTINGS = (15, 35, 50, 75, 90, 120)
_PARTING = (Kind.NETWORK, Kind.FREEZE, Kind.THIRD_HOST)
# Whatever goes wrong in a round is that round's, and the last line is printed
BROKEN = (Exception, pytest.fail.Exception)
_CHOICES = {"PAIR": PAIRS, "PROTECTION": PROTECTIONS, "HIGHSTATES": ("0", "1"), "LINKS": ("1", "2")}


def main(environment):
    faults = environment.get("FAULTS") or "1"
    if faults not in ("1", "2"):
        return _refuse(f"FAULTS={faults}: should be 1 or 2")
    words = {
        "ROUNDS": "20",
        "SEED": str(random.randrange(10**6)),
        "PAIR": "cms",
        "PROTECTION": "fencing",
        "LAB": "campaign",
        "KEEP": "",
        "FAULT": "",
        "HOLD": "",
        "HIGHSTATES": "1",
        "LINKS": "1",
        **(two_faults.DEFAULTS if faults == "2" else {}),
    }
    words = {name: environment.get(name) or default for name, default in words.items()}
    if not words["ROUNDS"].isdigit() or not int(words["ROUNDS"]):
        return _refuse(f"ROUNDS={words['ROUNDS']}: should be a number, 1 or more")
    if words["HOLD"] and (environment.get("WORK") or faults == "2"):
        return _refuse(f"HOLD={words['HOLD']}: can't be combined with WORK=1 or FAULTS=2")
    if environment.get("WORK"):
        return _on_whole_site(walks.Campaign, words, walks.wrong(words, environment))
    if faults == "2":
        return _on_whole_site(two_faults.Campaign, words, two_faults.wrong(words))
    return _with_one_fault(words)


def _on_whole_site(make_campaign, words, wrong):
    if wrong:
        return _refuse(wrong)
    campaign = make_campaign(words)
    if campaign.stands():
        return _refuse_lab(words["LAB"])
    _until_interrupted(campaign.run)
    return _sum_up(words, campaign.short)


def _with_one_fault(words):
    wrong = _wrong(words)
    if wrong:
        return _refuse(wrong)
    flags = {
        "links": words["LINKS"] == "2",
        "stays": bool(words["KEEP"]),
        "scheduled": words["HIGHSTATES"] == "1",
    }
    field = Field(words["LAB"], words["PAIR"], words["PROTECTION"], **flags)
    if field.stands():
        return _refuse_lab(words["LAB"])
    rounds = []
    _until_interrupted(lambda: _campaign(field, words, rounds))
    if rounds:
        print(table.markdown(rounds))
        print(f"{field.highstates.ran} highstates ran meanwhile")
    return _sum_up(words, [each.short for each in rounds])


def _refuse(why):
    print(f"campaign: {why}", file=sys.stderr)
    return 64


def _refuse_lab(lab):
    return _refuse(f"the lab {lab} is up; make lab-down LAB={lab}, or name another")


def _until_interrupted(work):
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        work()
    except (KeyboardInterrupt, *BROKEN) as error:
        print(f"campaign: {str(error) or 'interrupted'}", file=sys.stderr)


def _sum_up(words, by_round):
    """Prints the last line, of what fell short in each round. Returns the exit status."""
    short = len([lines for lines in by_round if lines])
    print(f"{len(by_round)} rounds, seed {words['SEED']}: {short} short")
    return 1 if short or len(by_round) < int(words["ROUNDS"]) else 0


def _wrong(words):
    for name, known in _CHOICES.items():
        if words[name] not in known:
            return f"{name}={words[name]}: should be {' or '.join(known)}"
    if words["HOLD"] and not words["HOLD"].isdecimal():
        return f"HOLD={words['HOLD']}: should be a number of seconds"
    try:
        possible = _possible(words)
    except re.error as error:
        return f"FAULT={words['FAULT']}: is no regular expression ({error})"
    if not possible:
        return f"FAULT={words['FAULT']}: no fault has that in its name"
    return None


def _possible(words):
    had = {words["PROTECTION"], *(["links"] if words["LINKS"] == "2" else [])}
    faults = [each for each in FAULTS if not each.needs or had.intersection(each.needs)]
    return [each for each in faults if any(_is_meant(words, each, which) for which in _HOSTS)]


_HOSTS = ("active", "standby")


def _name(fault, which):
    return f"{fault.name}, {which}" if fault.alone else fault.name


def _is_meant(words, fault, which):
    return (which == "active" or fault.standby) and re.search(words["FAULT"], _name(fault, which))


def _campaign(field, words, rounds):
    """Adds the rounds to a list. With KEEP it ends with the first that falls short."""
    chance, total = random.Random(words["SEED"]), int(words["ROUNDS"])
    drawn = (each for each in draw(_possible(words), chance) if _is_meant(words, *each))
    kept = False
    try:
        field.build()
        for number in range(1, total + 1):
            fault, which = next(drawn)
            holds = chance.choice(_holds_of(fault))
            done = _round(field, fault, which, int(words["HOLD"] or holds), number == total)
            rounds.append(done)
            print(table.line(f"{number}/{total}", done), flush=True)
            if done.short:
                print(
                    f"    what the hosts say: {evidence.keep(field.settings, f'campaign-{number}')}"
                )
            if done.short and words["KEEP"]:
                kept = True
                break
            if done.short and number < total:
                field.build()
    finally:
        if not kept:
            field.down()


def _holds_of(fault):
    return PARTINGS if fault.kind in _PARTING else HOLDS


def _round(field, fault, which, holds, is_last=True):
    name = _name(fault, which)
    seen, by_hand, client = record.NOTHING, [], {}
    try:
        with field.client() as client:
            seen, by_hand, short = _struck(field, fault, which, holds, is_last)
    except BROKEN as error:
        short = [f"{type(error).__name__}: {error}"]
    short += field.highstates.broken()
    waited = record.longest_wait(began for began, *_ in client.get("missed", ()))
    if seen.twice and (field.protection in SAFE or fault.guarded):
        short.insert(0, f"two were active for {seen.twice:.2f} s")
    if by_hand or short:
        lasts = f" for {holds} s" if fault.holds else ""
        print(f"    {name}{lasts}: {'; '.join([*by_hand, *(f'SHORT: {each}' for each in short)])}")
    return table.Round(name, *seen, waited, bool(by_hand), short)


def _struck(field, fault, which, holds, is_last):
    """What was seen from the fault until all was well again, what was done by hand, and what isn't well."""
    field.begin()
    host = field.active if which == "active" else field.peer(field.active)
    _strike(field, fault, host, holds)
    undone = unaided.list_shortfalls(field, fault, host)
    by_hand, short = field.bring_back(BY_HAND, fault.unfinished)
    if fault.unfinished and not short:
        by_hand.append("orchestrated")
        short = field.orchestrate().failed
        if not short:
            again, short = field.bring_back(BY_HAND)
            by_hand += again
    ended = time.monotonic()
    # This costs more than the rest of a round. What a cut may have changed is still there after a later one.
    if not short and (is_last or fault.kind not in _PARTING):
        short = _differs(field)
    short = undone + short
    if resets := field.resets():
        print(f"    {'; '.join(resets)}")
    return record.seen(field.intervals(), field.cut_times(), field.began, ended), by_hand, short


def _strike(field, fault, host, holds):
    """The fault, and what the pair does by itself."""
    fault.strike(field, host)
    if fault.holds:
        time.sleep(holds)
        fault.mend(field, host)
    if fault.alone:
        field.wait_until_served(BY_ITSELF)
    if not fault.holds:
        fault.mend(field, host)


def _differs(field):
    """What a plan, or an orchestration, would still change."""
    code, data = field.lab.runner("cmha.plan", f"pair={field.pair}")
    plan = data["sites"]["lab"][field.pair]
    lines = list(data["errors"])
    lines += [
        f"plan: {host}: {each['state']}" for host, all_ in plan["hosts"].items() for each in all_
    ]
    lines += [f"plan: {path}" for path in (plan["cluster"] or {}).get("changes", {})]
    if not lines:
        done = field.orchestrate()
        lines += [f"orchestration: {each}" for each in done.failed]
        lines += [
            f"orchestration changes {', '.join(ids)} on {host}"
            for changes in done.changed.values()
            for host, ids in changes.items()
            if ids
        ]
    return lines if lines or code == 0 else [f"plan: exit {code}"]


if __name__ == "__main__":
    sys.exit(main(os.environ))

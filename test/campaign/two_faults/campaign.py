"""The rounds of ``make campaign FAULTS=2``, one after the other in one lab."""

import os
import random
import re
import time

import evidence
import labs
import pytest
from cmhalab import orders, settings

from two_faults import cases, forecast, ground, rounds, rules, telling

# Whatever goes wrong in a round is that round's
_BROKEN = (Exception, pytest.fail.Exception)
# Words of the campaign that have one value here. A highstate would mend some of the faults.
_FIXED = {"PROTECTION": "fencing", "LINKS": "1", "HIGHSTATES": "0"}
DEFAULTS = {"PAIR": "", **_FIXED}


def wrong(words):
    """A line on a word that doesn't suit two faults, or ``None``."""
    for name, value in _FIXED.items():
        if words[name] != value:
            return f"{name}={words[name]}: with FAULTS=2 it should be {value}"
    if words["PAIR"] not in ("", *cases.PAIRS):
        return f"PAIR={words['PAIR']}: should be {' or '.join(cases.PAIRS)}"
    try:
        if not any(cases.every(_pairs(words), words["FAULT"])):
            return f"FAULT={words['FAULT']}: no round has that in its name"
    except re.error as error:
        return f"FAULT={words['FAULT']}: is no regular expression ({error})"
    return None


def _pairs(words):
    return (words["PAIR"],) if words["PAIR"] else cases.PAIRS


class Campaign:
    """``short`` has, for each round so far, the lines on what fell short."""

    def __init__(self, words):
        self._words, self.short = words, []
        self._lab = labs.Lab(words["LAB"], **ground.SETTINGS)
        self._settings = settings.from_environment(self._lab.environment)
        if not words["KEEP"]:
            self._lab.lifeline = ("--die-with", str(os.getpid()))

    def stands(self):
        """Whether somebody has a lab of that name."""
        return bool(orders.keeper_pid(self._settings))

    def run(self):
        """With KEEP it ends with the first round that falls short, and leaves the lab as it is then."""
        words, total, is_kept = self._words, int(self._words["ROUNDS"]), False
        drawn = cases.draw(random.Random(words["SEED"]), _pairs(words), words["FAULT"])
        try:
            for number in range(1, total + 1):
                self.short.append(self._round(number, total, next(drawn)))
                is_kept = bool(self.short[-1] and words["KEEP"])
                if is_kept:
                    break
        finally:
            if not is_kept:
                self._lab.run("down")

    def _round(self, number, total, case):
        began, lines = time.monotonic(), []
        try:
            foreseen = forecast.of(case)
            lines += telling.of_forecast(foreseen)
            ground.put_back(self._lab)
            seen = rounds.go_through(self._lab, case)
            lines += telling.of_lab(case, seen)
            short = rules.broken(case, seen, foreseen)
        except _BROKEN as error:
            short = [f"{type(error).__name__}: {error}"]
        seconds = time.monotonic() - began
        if short:
            kept = evidence.keep(self._settings, f"campaign-{self._words['SEED']}-{number}")
            lines += [f"SHORT: {each}" for each in short]
            lines.append(f"what the hosts say: {kept}")
            lines.append(f"again: make campaign FAULTS=2 ROUNDS=1 FAULT='{case.name}'")
        verdict = telling.verdict(f"{number}/{total}", case, short, seconds)
        print(verdict, *lines, sep="\n           ", flush=True)
        return short

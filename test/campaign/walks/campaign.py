"""The rounds of ``make campaign WORK=1``. Those with fencing come first, the others in another lab."""

import os
import time

import evidence
import labs
import pytest
import whole_site
from cmhalab import orders, settings
from played.protection import Protection
from played.walk import outcomes, played_ground, stories
from played.walk.ground import ALL_HOSTS, pair_of

from walks.booted_ground import BootedGround

# Whatever goes wrong in a round is that round's
_BROKEN = (Exception, pytest.fail.Exception)
# For which a command waits for a start. A stand-in needs less than ten.
_STARTED_SECONDS = 60
# Words of the campaign that a story draws by itself
_DRAWN = ("PAIR", "PROTECTION", "FAULT", "FAULTS", "HIGHSTATES", "LINKS")


def wrong(words, environment):
    """A line on a word that doesn't suit planned work, or ``None``."""
    for name in _DRAWN:
        if environment.get(name):
            return f"{name}={environment[name]}: can't be combined with WORK=1"
    return None if words["SEED"].isdigit() else f"SEED={words['SEED']}: should be a number"


def list_seeds(words):
    seeds = range(int(words["SEED"]), int(words["SEED"]) + int(words["ROUNDS"]))
    return sorted(seeds, key=lambda seed: not _has_bmcs(stories.draw_for_lab(seed)))


def _has_bmcs(story):
    return story.protection is Protection.FENCING


def list_shortfalls(booted, played):
    """Of two outcomes of one story. Between equal hosts, Pacemaker may choose either."""
    short = [f"rule {demand.value}: {why}" for demand, why in booted.broken.items()]
    short += [f"played, rule {demand.value}: {why}" for demand, why in played.broken.items()]
    served = [sorted(map(pair_of, each.serving)) for each in (booted, played)]
    if served[0] != served[1]:
        short.append(f"these pairs serve in the end: {served[0]}; in the played world: {served[1]}")
    return short


class Campaign:
    """``short`` has, for each round so far, the lines on what fell short."""

    def __init__(self, words):
        self._words, self.short = words, []
        self._labs = {is_fenced: self._make_lab(is_fenced) for is_fenced in (True, False)}
        self._settings = settings.from_environment(self._labs[True].environment)

    def _make_lab(self, is_fenced):
        hosts, bmc = " ".join(ALL_HOSTS), "yes" if is_fenced else "no"
        lab = labs.Lab(self._words["LAB"], LAB_CM="7", LAB_BMC=bmc, LAB_HOSTS=hosts)
        if not self._words["KEEP"]:
            lab.lifeline = ("--die-with", str(os.getpid()))
        return lab

    def stands(self):
        """Whether somebody has a lab of that name."""
        return bool(orders.keeper_pid(self._settings))

    def run(self):
        """With KEEP it ends with the first round that falls short, and leaves the lab as it is then."""
        lab, is_kept = None, False
        try:
            for seed in list_seeds(self._words):
                before, lab = lab, self._labs[_has_bmcs(stories.draw_for_lab(seed))]
                if before and before is not lab:
                    before.run("down")
                self.short.append(self._round(lab, seed))
                is_kept = bool(self.short[-1] and self._words["KEEP"])
                if is_kept:
                    break
        finally:
            if lab and not is_kept:
                lab.run("down")

    def _round(self, lab, seed):
        began, story, lines = time.monotonic(), stories.draw_for_lab(seed), []
        try:
            played = played_ground.play(story)
            ground = _prepare(lab, story)
            booted = outcomes.go_through(story, ground)
            short = list_shortfalls(booted, played)
            lines += booted.tell(with_screens=bool(short)).splitlines()[1:]
            if booted.list_commands() != played.list_commands():
                lines += ["in the played world, these were typed:", *played.list_commands()]
            lines += [f"excused: {each}" for each in booted.excuses]
            lines += [f"remark: {each}" for each in ground.remarks]
        except _BROKEN as error:
            short = [f"{type(error).__name__}: {error}"]
        if short:
            kept = evidence.keep(
                settings.from_environment(lab.environment), f"campaign-work-{seed}"
            )
            lines += [f"SHORT: {each}" for each in short]
            lines += [
                f"what the hosts say: {kept}",
                f"again: make campaign WORK=1 ROUNDS=1 SEED={seed}",
            ]
        verdict = f"{'SHORT' if short else 'ok':5} {time.monotonic() - began:4.0f} s"
        print(f"{verdict}  seed {seed}: {story}", *lines, sep="\n        ", flush=True)
        return short


def _prepare(lab, story):
    """Boots the lab if it isn't up."""
    if lab.begins and _has_bmcs(story):
        for host in ALL_HOSTS:  # a BMC isn't on its host's disk
            orders.ask(lab.touched(), "bmc", host, how={})
    lab.put_back("site")
    whole_site.wait_until_whole(lab)
    pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(pillar.replace("timeouts: {", f"timeouts: {{started: {_STARTED_SECONDS}, "))
    lab.on("master", "sh", "-c", "rm -f /mnt/cm-shared/troubles.*")
    ground = BootedGround(lab)
    if story.procedure == "patch":
        ground.offer_updates()
    return ground

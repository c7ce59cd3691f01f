"""
A walk is judged by what is true on its ground, never by cmha's report.

1. No service runs twice. In a pause with ``stop=True``, nothing starts before ``resume``. No old server
   starts on an upgraded database, and no server on data or with a version that nobody meant it for. Work on
   the network resets no host, if the advice for it was followed.
2. Each advised command does something, or its refusal advises something new. The advice goes in no circle.
3. If a host could serve, each pair serves within five commands. If all hosts are up and mended, the site ends
   ``good``, with no warning that the story hasn't earned. Manual fencing makes it ``poor``, and
   nothing else may.
4. Status's first line agrees with the processes. "Wait" is advised only while waiting can help.
5. A command's plan and its confirmed run agree on whether it is refused. The service ends on the host where
   it began, unless a screen has said that it moved.
6. The history says only what was so, and tells of each crash of the active host; see ``played/record.py``.

``excuses.py`` has the exceptions.
"""

from __future__ import annotations

import re
from collections import Counter
from enum import Enum

from played.protection import Protection
from played.walk import mishaps, reading
from played.walk.ground import ALL_HOSTS, HOSTS, SERVICES, pair_of, peer_of

MOST_COMMANDS = 5
_OF_MANUAL_FENCING = re.compile(
    r"if \w+ dies, [\w-]+ can't fail over: nothing can fence a host, [^;]*; [^;]*qnetd: MINION[^;]*"
)


class Demand(Enum):
    ONCE = "1: a service runs twice"
    STAYS_STOPPED = "1: a service starts in a pause, before resume"
    VERSION = "1: an old server starts on an upgraded database"
    MEANT = "1: a server starts on data, or with a version, that nobody meant it for"
    NO_RESET = "1: work on the network resets a host"
    ADVICE_WORKS = "2: an advised command does nothing, and advises nothing new"
    NO_CIRCLE = "2: the advice goes in a circle"
    SERVES = "3: a host could serve, and no screen says how"
    SERVES_SOON = f"3: a pair needs more than {MOST_COMMANDS} commands to serve"
    ENDS_PAUSE = "3: a pair stays paused"
    NAMES_CAUSE = "3: no screen names a cause"
    GOOD = "3: all hosts are up and mended, and the site isn't good"
    NO_WARNING = "3: a warning is left that the story hasn't earned"
    FIRST_LINE = "4: status's first line disagrees with the processes"
    WAIT = "4: waiting is advised, and can't help"
    PLAN = "5: a plan and its confirmed run disagree on a refusal"
    SAME_HOST = "5: the service has moved, and no screen has said so"
    RECORD = "6: the history says what wasn't so, or lacks a crash"


def could_serve(truth):
    """The pairs. Each damage can be mended, once a screen has named it."""
    return [pair for pair in HOSTS if truth[pair].on and truth["cms"].on]


def are_all_on(truth):
    return sum(len(each.on) for each in truth.values()) == len(ALL_HOSTS)


class Judge:
    """``broken`` has the first evidence against each demand."""

    def __init__(self, story, ground):
        self._story, self._ground, self.broken = story, ground, {}
        # By pair: how often it had been started when its pause stopped it; where the screens have it
        self._stopped, self._homes, self._commands = {}, story.active, Counter()
        self._screens, self._has_drilled, self._resets = [], False, Counter()

    def object(self, demand, evidence):
        self.broken.setdefault(demand, evidence)

    def note_trouble(self, host):
        """A failover from a host in trouble needs no words but status's. A pause makes none."""
        pair = pair_of(host)
        if not self._ground.look()[pair].is_paused or host not in self._ground.look()[pair].on:
            self._homes[pair] = None if self._homes[pair] == host else self._homes[pair]

    def before_command(self):
        resets = Counter(self._ground.list_resets())
        for host in resets - self._resets:
            self.note_trouble(host)
        self._resets = resets
        self._judge_pauses()

    def after_command(self, advice, screen):
        truth = self._ground.look()
        self._screens.append(screen)
        self._has_drilled |= "drill=" in advice.command
        if advice.function == "resume":
            # one that has started nothing, as after a refusal, leaves the pause as it was
            resumed = (it for it in self._stopped if advice.concerns(it))
            for pair in [it for it in resumed if _has_left_stop(truth[it], self._stopped[it])]:
                del self._stopped[pair]
        if advice.function == "pause" and "stop=True" in advice.command and not screen.code:
            paused = filter(advice.concerns, HOSTS)
            self._stopped.update({pair: len(truth[pair].starts) for pair in paused})
        for pair, its in truth.items():
            if not self._homes[pair] and len(its.serving) == 1 and its.is_paused:
                self._homes[pair] = its.serving[0]

    def count(self, advice, truth):
        """An advised command, after the procedure. ``truth`` is from before it."""
        for pair in could_serve(truth):
            if truth[pair].is_vote_due or truth["cms"].is_vote_due:
                continue  # no command can help yet
            if advice.concerns(pair) and not truth[pair].serving:
                self._commands[pair] += 1
                if self._commands[pair] > MOST_COMMANDS:
                    self.object(Demand.SERVES_SOON, f"{pair}: {advice.command}")

    def compare(self, advice, plan, run, before):
        """``before`` is the truth from before the run. A patch takes each pair by itself."""
        planned, confirmed = reading.find_refusal(plan), reading.find_refusal(run)
        has_acted = any(
            (its.starts, its.is_paused) != (before[pair].starts, before[pair].is_paused)
            for pair, its in self._ground.look().items()
            if advice.function != "patch" or f" {pair}: " in (planned or "")
        )
        is_reached = not any(
            f"{place}: refused" in (planned or "") for place in reading.list_not_started(run)
        )
        if planned and (has_acted or (is_reached and not confirmed)):
            self.object(Demand.PLAN, f"{advice.function} acts, after a plan that said: {planned}")
        elif confirmed and not plan.code:
            self.object(Demand.PLAN, f"only the confirmed {advice.function} says: {confirmed}")

    def read_status(self, screen):
        """Of a site that has come to rest."""
        truth, rows = self._ground.look(), reading.read_rows(screen)
        self._screens.append(screen)
        for pair, its in truth.items():
            if not _agrees(rows[pair].removeprefix(SERVICES[pair]), pair, its):
                runs = " and ".join(its.running) or "no host"
                self.object(Demand.FIRST_LINE, f'"{rows[pair]}", and it runs on {runs}')
        if line := reading.find_wait(screen):
            self.object(Demand.WAIT, line)

    def is_content(self, status):
        """Whether the last status has found nothing wrong, but that the pairs have manual fencing."""
        if self._story.protection is not Protection.MANUAL:
            return not status.code
        return all(map(_OF_MANUAL_FENCING.fullmatch, self._ground.list_problems()))

    def end(self, status, unnamed, is_circle):
        """``status`` is the last screen; ``unnamed``, the causes that are left."""
        truth = self._ground.look()
        self._judge_pauses()
        for pair in self._ground.list_twice():
            self.object(Demand.ONCE, pair)
        for host in self._ground.list_old_servers():
            self.object(Demand.VERSION, host)
        for host in self._ground.list_unmeant_servers():
            self.object(Demand.MEANT, host)
        for line in self._ground.list_false_records():
            self.object(Demand.RECORD, line)
        for pair in could_serve(truth):
            if not truth[pair].serving:
                self.object(Demand.NO_CIRCLE if is_circle else Demand.SERVES, pair)
                return
            if truth[pair].is_paused:
                self.object(Demand.NO_CIRCLE if is_circle else Demand.ENDS_PAUSE, pair)
                return
            self._judge_place(pair, truth[pair].serving[0])
        if are_all_on(truth):
            self._judge_health(status, unnamed, is_circle)

    def _judge_pauses(self):
        truth = self._ground.look()
        for pair, count in self._stopped.items():
            if starts := truth[pair].starts[count:]:
                self.object(Demand.STAYS_STOPPED, f"on {starts[0]}")

    def _judge_place(self, pair, host):
        is_told = any(reading.tells_move(each, peer_of(host), host) for each in self._screens)
        if self._homes[pair] == peer_of(host) and not is_told:
            self.object(Demand.SAME_HOST, f"from {peer_of(host)} to {host}")

    def _judge_health(self, status, unnamed, is_circle):
        if unnamed:
            self.object(Demand.NAMES_CAUSE, unnamed[0])
        elif not self.is_content(status):
            self.object(Demand.NO_CIRCLE if is_circle else Demand.GOOD, status.lines[1].strip())
        elif unearned := set(self._ground.list_warnings()) - self._list_earned_warnings():
            self.object(Demand.NO_WARNING, ", ".join(sorted(unearned)))

    def _list_earned_warnings(self):
        earned = {"no-fencing"} if self._story.protection is Protection.GUIDE else set()
        is_struck = any(mishaps.BY_NAME[each.name].strike for each in self._story.mishaps)
        if is_struck and self._has_drilled:
            earned.add("drill-failed")
        return earned


def _has_left_stop(truth, starts):
    return not truth.is_paused or len(truth.starts) > starts


def _agrees(said, pair, truth):
    if "unknown" in said:
        return len(truth.on) < len(HOSTS[pair])
    if re.search(r"\b(stopped|no host)\b", said):
        return not truth.running
    if re.search(r"\b(failed|starting|down)\b", said):
        return not truth.serving
    return set(re.findall("|".join(ALL_HOSTS), said)) == set(truth.running)

"""An administrator who knows the procedure, and beyond that nothing but the screens."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from played.walk import mishaps, reading, rules
from played.walk.ground import ALL_HOSTS, SERVICES, Damage, peer_of
from played.walk.procedures import BACK_UP, CUT_NETWORK, Advised, Command
from played.walk.reading import Advice
from played.walk.rules import Demand

# Of advised commands: to get one command of the procedure through; and after the procedure
_PATIENCE, _LAST_PATIENCE = 5, 16
_STEPS_AWAY = 3
_WITH_CONFIRM = ("pause", "resume", "recover", "rejoin", "restart", "fence", "patch", "leave")


class Cause(NamedTuple):
    """``is_named`` gets a screen."""

    what: str
    is_named: Callable
    mend: Callable


class Walk:
    """``told`` has each line that was typed, what happened in between, and the screens."""

    def __init__(self, story, ground):
        self.story, self.ground, self.told = story, ground, []
        self.judge = rules.Judge(story, ground)
        active = story.active[story.pair]
        self._words = {
            "site": ground.site,
            "pair": story.pair,
            "service": SERVICES[story.pair],
            "active": active,
            "standby": peer_of(active),
        }
        self._status = Advice(f"salt-run cmha.status site={ground.site}")
        self._due = list(story.mishaps)
        # By the host and its damage or its forgotten work; and those of them that a screen has named
        self._causes, self._named = {}, set()
        # The last command, and its screen
        self._last = self._screen = None
        # A mishap has come since then, which that screen couldn't know
        self._is_screen_stale = False
        # That of the last pause; and whether a host has missed it, or a mishap has come since
        self._pause_screen, self._is_pause_disturbed = None, False
        self._tried, self._has_backup, self._is_at_rest = set(), False, True
        # By host that is off for a while, the steps until it returns
        self._away = {}
        self._upgraded = set()  # the hosts that have got their packages on purpose

    def go(self):
        self.ground.begin(self.story.active)
        number, steps = 0, self.story.steps
        while number is not None and number < len(steps):
            number = self._take_step(number)
        if number is not None:
            self._let_happen(number)
        self._let_return(_STEPS_AWAY)
        self._finish()

    # --- what mishaps do -------------------------------------------------------------------------

    def lose(self, how, *hosts):
        getattr(self.ground, how)(*hosts)
        for host in hosts:
            self.judge.note_trouble(host)

    def lose_for_a_while(self, host):
        self.lose("destroy", host)
        self._away[host] = _STEPS_AWAY

    def upgrade_standby(self):
        host = peer_of(self.story.active["cms"])
        if host not in self.ground.look()["cms"].on:
            return
        self.ground.install_by_accident(host)
        self._causes[host, "install"] = Cause(
            f"{host} has other packages",
            partial(reading.names_forgotten_work, host=host, act="install"),
            partial(self.ground.install, host, False),
        )

    def lose_network(self):
        self.ground.cut_network()
        for host in ALL_HOSTS:
            self.judge.note_trouble(host)

    def lose_third_host(self, how):
        getattr(self.ground, how)()
        if how == "crash_third_host":
            self._causes[None, how] = Cause(
                "the third host is off", reading.names_third_host, self.ground.start_third_host
            )

    def damage(self, host, damage):
        self.ground.damage(host, damage)
        self.judge.note_trouble(host)
        self._causes[host, damage] = Cause(
            f"on {host}, {damage.value}",
            partial(reading.names_damage, host=host, damage=damage),
            partial(self.ground.mend, host, damage),
        )

    def type_aside(self, command):
        """By a colleague or a schedule. The administrator doesn't see the screen."""
        self._tell(command, "master", self.ground.type(command))

    # --- the procedure ---------------------------------------------------------------------------

    def _take_step(self, number):
        """Returns the number of the next one; ``None`` where the procedure has to be given up."""
        steps = self.story.steps
        self._let_return(1)
        self._let_happen(number)
        if self._take_due(number, mishaps.TOO_EARLY):
            commands = [n for n, step in enumerate(steps) if isinstance(step, Command)]
            self._type(self._fill_in(steps[min(n for n in commands if n > number)]))
            # whatever that has done, the work begins again with the command that it relies on
            return max(n for n in commands if n < number)
        if isinstance(steps[number], Advised):
            if advice := reading.find_advice_after(self._pause_screen, steps[number].words):
                self._type(advice)
            return number + 1
        if not isinstance(steps[number], Command):
            self._work(steps[number], is_forgotten=self._take_due(number, mishaps.FORGOTTEN))
            return number + 1
        command, is_last = self._fill_in(steps[number]), number == len(steps) - 1
        self._type(command, self._find_mishap_during(number))
        if self._take_due(number, mishaps.TWICE):
            self._type(command)
        if self.story.is_careful:
            self._let_monitoring_look()
        if not is_last and not self._get_through(command):
            self.told.append("# the procedure is given up")
            return None
        return number + 1

    def _fill_in(self, command):
        return reading.to_advice(*(each.format(**self._words) for each in command))

    def _take_due(self, number, name):
        found = next((it for it in self._due if (it.step, it.name) == (number, name)), None)
        if found:
            self._due.remove(found)
            self.told.append(f"# {found}")
        return bool(found)

    def _let_happen(self, number):
        for mishap in [each for each in self._due if each.step == number and not each.during]:
            if mishaps.BY_NAME[mishap.name].strike:
                self._due.remove(mishap)
                self._strike(mishap)
                if self.story.is_careful and number < len(self.story.steps):
                    self._look_after_mishap()

    def _let_return(self, steps):
        self._away = {host: left - steps for host, left in self._away.items()}
        for host in [host for host, left in self._away.items() if left <= 0]:
            del self._away[host]
            self.told.append(f"# {host} is back")
            self.ground.bring_back(host)
            self._note_surprise()

    def _strike(self, mishap):
        self.told.append(f"# {mishap}")
        mishaps.BY_NAME[mishap.name].strike(self, mishap.host)
        self._note_surprise()

    def _note_surprise(self):
        self._is_at_rest, self._is_screen_stale = False, True
        self._is_pause_disturbed = True
        self._tried.clear()  # the same state after a new mishap is no circle

    def _find_mishap_during(self, number):
        mishap = next((each for each in self._due if each.step == number and each.during), None)
        if mishap:
            self._due.remove(mishap)
        return mishap

    def _look_after_mishap(self):
        """In the middle of the work, only ``recover`` is of use. Damage is left for later."""
        self._rest()
        self._ask_status()
        if advice := next((it for it in self._list_new() if it.function == "recover"), None):
            self._follow(advice)
            if (
                self._list_new()
            ):  # the work goes on instead, so it is no circle to come back to this
                self._tried.discard((self._describe_state(), advice))

    def _work(self, work, is_forgotten):
        host = work.host and work.host.format(**self._words)
        act = partial(getattr(self.ground, work.act), *filter(None, [host]), *work.arguments)
        what = f"{work.what} on {host}" if host else work.what
        self._causes.pop((host, work.act), None)
        if is_forgotten or (host in self._away and work.act != "reboot"):
            is_named = partial(reading.names_forgotten_work, host=host, act=work.act)
            self._causes[host, work.act] = Cause(f"nobody did this: {what}", is_named, act)
        elif work == CUT_NETWORK:
            self._work_on_network(what)
        elif work != BACK_UP or not self._has_backup:
            self.told.append(f"# {what}")
            self._has_backup |= work == BACK_UP
            self._upgraded |= {host} if work.act == "install" else set()
            act()

    def _work_on_network(self, what):
        """A mishap may have started a cluster, begun a reset, or made the screen advise against this."""
        self.told.append(f"# {what}")
        before = self.ground.list_resets()
        self.ground.cut_network()
        if self.ground.list_resets() != before and not self._is_pause_disturbed:
            self.judge.object(Demand.NO_RESET, what)

    def _get_through(self, command):
        """A command that has failed is typed again, whenever something was mended or done."""
        for _ in range(_PATIENCE):
            if not self._screen.code:
                return True
            before = self._describe_state()
            self._mend()
            self._rest()
            advice = self._choose(but=() if command.function == "resume" else ("resume",))
            if advice and advice != command:
                self._follow(advice)
            elif before == self._describe_state() and (before, command) in self._tried:
                return False
            self._tried.add((self._describe_state(), command))
            self._type(command)
        return not self._screen.code

    # --- after the procedure ---------------------------------------------------------------------

    def _finish(self):
        for _ in range(_LAST_PATIENCE):
            self._mend()
            if self.story.is_careful:
                self._rest()
            advice = self._choose()
            if (not advice or self._is_as_good_as_it_gets()) and not self._is_at_rest:
                self._rest()
                advice = self._choose()
            if not advice or self._is_as_good_as_it_gets():
                break
            self.judge.count(advice, self.ground.look())
            self._follow(advice)
        self._rest()
        if self._last != self._status:
            self._ask_status()
        self.judge.end(self._screen, self._list_unnamed(), is_circle=bool(self._list_advice()))

    def _is_as_good_as_it_gets(self):
        truth = self.ground.look()
        if self._last != self._status:
            return False
        if rules.are_all_on(truth):
            return self.judge.is_content(self._screen)
        wanted = [truth[pair] for pair in rules.could_serve(truth)]
        return all(each.serving and not each.is_paused for each in wanted)

    def _list_unnamed(self):
        """Packages that were forgotten on both hosts leave them alike. And only a start shows that starts
        fail, so status may be content."""
        return [
            cause.what
            for (host, kind), cause in self._causes.items()
            if (kind != "install" or (peer_of(host), kind) not in self._causes)
            and (kind is not Damage.START_FAILS or not self.judge.is_content(self._screen))
        ]

    # --- advice ----------------------------------------------------------------------------------

    def _choose(self, but=()):
        """What the last screen advises, or else status."""
        found = [each for each in self._list_new() if each.function not in but]
        if found and self._last != self._status:
            return found[0]
        self._ask_status()
        if reading.find_wait(self._screen) and not self._is_at_rest:
            self._rest()
            self._ask_status()
        while self._mend():
            self._rest()
            self._ask_status()
        return next((each for each in self._list_new() if each.function not in but), None)

    def _list_advice(self):
        if self._last and reading.find_doubted_host(self._screen) in self._upgraded:
            return [Advice(f"{self._last.command} force=True")]
        truth, from_top = self.ground.look(), self.story.reads_from_top
        return reading.list_advice(self._screen, self._last, truth, from_top) if self._last else []

    def _list_new(self):
        state = self._describe_state()
        return [each for each in self._list_advice() if (state, each) not in self._tried]

    def _describe_state(self):
        """Without the past, so that a state is known when it comes again."""
        truth = self.ground.look()
        return (*(each._replace(starts=()) for each in truth.values()), frozenset(self._causes))

    def _follow(self, advice):
        before, is_promise = self.ground.look(), self._is_at_rest and not self._is_screen_stale
        self._tried.add((self._describe_state(), advice))
        self._type(advice)
        if is_promise and self.ground.look() == before:
            self._rest()
            has_news = self._list_new() or self._named.intersection(self._causes)
            if self.ground.look() == before and not (self._screen.code and has_news):
                self.judge.object(Demand.ADVICE_WORKS, advice.command)

    def _mend(self):
        """The causes that a screen has named, on hosts that are on. Returns whether there was one."""
        on = {host for each in self.ground.look().values() for host in each.on}
        due = [key for key in self._causes if key in self._named and key[0] in (None, *on)]
        for key in due:
            self.told.append(f"# mended: {self._causes[key].what}")
            self._causes.pop(key).mend()
            self._is_at_rest = False
        self._named.clear()
        return bool(due)

    # --- the terminal ----------------------------------------------------------------------------

    def _rest(self):
        if not self._is_at_rest:
            self.ground.rest()
            self._is_at_rest = True
            # a status from before says nothing any more
            self._last = None if self._last == self._status else self._last

    def _ask_status(self):
        self._run(self._status, self._status.command)
        if self._is_at_rest:
            self.judge.read_status(self._screen)

    def _let_monitoring_look(self):
        """Only the judge reads that status."""
        self._rest()
        screen = self.ground.type(self._status.command)
        self._tell(self._status.command, "master", screen)
        self.judge.read_status(screen)

    def _type(self, advice, mishap=None):
        """With its plan, if the administrator is careful."""
        has_confirm, plan = advice.function in _WITH_CONFIRM, None
        if self.story.is_careful and advice.function:
            self._rest()
            plan = self._run(advice, advice.command + ("" if has_confirm else " test=True"))
        self.judge.before_command()
        during, before = None, self.ground.look()
        if mishap:
            self.told.append(f"# at step {mishap.during} of the next command: {mishap}")
            strike = mishaps.BY_NAME[mishap.name].strike
            during = (mishap.during, strike and partial(strike, self, mishap.host))
        line = advice.command + (" confirm=True" if has_confirm else "")
        screen = self._run(advice, line, during)
        self._is_at_rest = False
        self.judge.after_command(advice, screen)
        if advice.function == "pause" and not screen.code:
            self._pause_screen = screen
            self._is_pause_disturbed = bool(mishap) or not rules.are_all_on(self.ground.look())
        if plan and not mishap:
            self.judge.compare(advice, plan, screen, before)

    def _run(self, advice, line, during=None):
        self._last, self._screen = advice, self.ground.type(line, advice.host, during)
        self._is_screen_stale = False
        self._tell(line, advice.host, self._screen)
        self._named |= {key for key, it in self._causes.items() if it.is_named(self._screen)}
        return self._screen

    def _tell(self, line, host, screen):
        self.told.append(line if host == "master" else f"on {host}: {line}")
        self.told += [f"    | {each}" for each in screen.lines]

"""The played site as the ground of a walk. cmha's commands are real; other programs are played."""

from __future__ import annotations

import contextlib
import io
import re

from played import faults, record, stage, terminal, world
from played.walk import outcomes, stories
from played.walk.ground import Damage, Screen, Truth
from played.world import Flaw

from _cmha.master import journals
from _cmha.master.client import HostError, Interrupted
from _cmha.reports import patch_runs

_FLAWS = {
    Damage.START_FAILS: Flaw.START_FAILS,
    Damage.RESET: Flaw.RESET,
    Damage.NO_FILE: Flaw.NO_FILE,
    Damage.NO_VOTE: Flaw.NO_VOTE,
}
# Ctrl-C ends such a job's wait at once. Any other job goes on at its host.
_WAITS = ("crm_resource.wait", "cmha.verify", "cmha_roles.wait")
_DONE = Screen(0, [])
_CUT_SECONDS = 120


def play(story):
    with stage.staged("mgmt", story.protection, does_time_pass=True) as played:
        ground = PlayedGround(played)
        patches = [*ground.terminal.patches(), (journals, "from_mine", ground.read_mine)]
        # what the healers print is for their hosts' journals
        with stage.replacing(patches), contextlib.redirect_stdout(io.StringIO()):
            try:
                return outcomes.go_through(story, ground)
            except Exception as error:
                raise AssertionError(f"{story!r}: {error!r}") from error


def shrink(story, demand):
    """The outcome of the simplest story that still breaks that demand."""
    return play(stories.shrink(story, lambda each: demand in play(each).broken))


class PlayedGround:
    site = stage.SITE

    def __init__(self, played):
        self._played, self._world, self._servers = played, played.site, played.site.pairs["cms"]
        self._pairs = played.site.pairs.values()
        played.site.lookers[:] = [self._let_healers_look, self._watch]
        self.terminal = terminal.Terminal(played)
        self.terminal.on_step = self._count_step
        self._run_job, played.master.run_job = played.master.run_job, self._run_job_with_mishap
        played.master.answers["cmha_causes.up"] = self._tell_uptime
        self._twice, self._backup, self._report = set(), None, None
        # How often the server had been started when somebody began an upgrade
        self._starts_before_upgrade = None
        # The steps until a mishap, and the mishap
        self._steps, self._mishap = None, None

    def begin(self, active):
        for name in active.values():
            pair, host = self._world.find(name)
            pair.begin_on(host)
        self._world.tick()
        self.type("salt-run cmha.status")  # the master has seen the site well

    # --- what is typed ---------------------------------------------------------------------------

    def type(self, command, host="master", during=None):
        if not command.startswith("salt-run cmha."):
            return self._play_program(command, host)
        self._steps, self._mishap = during or (None, None)
        # what the played Pacemaker knows before the command, it has told by then
        for pair in self._pairs:
            pair.journal.note_members()
        self._report, lines = self.terminal.run(command)
        if self._steps is not None:  # the command had fewer steps
            self._strike()
        return Screen(self._report["retcode"], lines)

    def _count_step(self):
        if self._steps:
            self._steps -= 1

    def _strike(self):
        self._steps = None
        if self._mishap:
            self._mishap()

    def _run_job_with_mishap(self, host, function, arguments, options):
        """The mishap comes with the step's first job: at its first tick, if it takes time."""
        if self._steps != 0:
            return self._run_job(host, function, arguments, options)
        if self._mishap:
            answer = self._run_job(host, function, arguments, options)
            if self._steps == 0:
                self._strike()
            return answer
        self._steps = None
        if function not in _WAITS:
            self._run_job(host, function, arguments, options)
        raise Interrupted(f"interrupted; {function} keeps running on {host}")

    def _tell_uptime(self, name):
        return self._world.now - self._world.find(name)[1].booted + 1

    def _play_program(self, command, name):
        if command.startswith("salt"):
            return self._play_salt(command)
        pair, host = self._world.find(name)
        if not host.is_on:
            return Screen(255, [f"ssh: connect to host {name}: No route to host"])
        if command.startswith("systemctl stop"):
            pair.stop_unit(host)
            return _DONE
        if command.startswith("systemctl start"):
            return _DONE if pair.start_unit(host) else Screen(1, ["Assertion failed on job"])
        return self._play_tool(pair, command) if host.is_member else Screen(102, ["Not connected"])

    def _play_salt(self, command):
        if command.startswith("salt-run state.orch"):
            only = re.search(r"pair: (\w+)", command)
            return self._orchestrate([it for it in self._pairs if not only or it.name == only[1]])
        if found := re.fullmatch(r"salt (?:-L )?(\S+) state.apply cmha", command):
            for host in (each for pair in self._pairs for each in pair.hosts):
                is_target = found[1] == "'*'" or host.name in found[1].split(",")
                host.is_enabled &= not (host.is_on and is_target)
            return _DONE
        hosts, function = command.removeprefix("salt -L ").split()
        answers = [self._run_job(host, function, (), {}) for host in hosts.split(",")]
        errors = [str(each) for each in answers if isinstance(each, HostError)]
        return Screen(1, errors) if errors else _DONE

    def _play_tool(self, pair, command):
        """One of Pacemaker's."""
        tool, option, *words = command.split()
        if tool == "crm_attribute":
            pair.host(words[0]).is_in_standby = words[-1] == "on"
        elif tool == "stonith_admin":
            pair.fencings = [each for each in pair.fencings if each[0].name != words[-1]]
        elif option == "--clear":
            pair.moves_to = None
        else:
            for host in pair.members:
                pair.clean_up(host, words[-1])
            if option == "--refresh":
                pair.probe()
        return _DONE

    def _orchestrate(self, pairs):
        """Only its effects are played. Preflight's refusals are those that the manual names."""
        for pair in pairs:
            is_held = not pair.maintenance and any(it.stop for it in pair.members or pair.hosts)
            is_paused = all(each.maintenance for each in pair.members or pair.hosts)
            outside = [each for each in pair.hosts if not each.has_cluster and not is_paused]
            is_wrong = pair.role == "server" and any(it.version != pair.database for it in outside)
            if is_held or is_wrong or not all(each.answers_salt for each in pair.hosts):
                return Screen(1, [])
        for pair in pairs:
            for host in pair.hosts:
                host.is_enabled = False
            self._run_job(pair.hosts[0].name, "cmha_start.with_peer", (0,), {})
            self.rest()
            if not pair.is_served:
                return Screen(1, [])
        return _DONE

    # --- what is so ------------------------------------------------------------------------------

    def rest(self):
        self._played.rest()

    def look(self):
        return {pair.name: _find_truth(pair, self._is_patch_open(pair)) for pair in self._pairs}

    def _is_patch_open(self, pair):
        return patch_runs.path_of(self._played.opts, self.site, pair.name).exists()

    def list_twice(self):
        return sorted(self._twice)

    def list_old_servers(self):
        old_on_new = (world.VERSION, world.NEWER)
        return [it.host for it in self._servers.starts if (it.version, it.database) == old_on_new]

    def list_unmeant_servers(self):
        starts = self._servers.starts
        early = [it for it in starts[: self._starts_before_upgrade] if it.version == world.NEWER]
        return [it.host for it in starts if not it.is_meant or it in early]

    def list_false_records(self):
        return record.list_falsehoods(self._played)

    def read_mine(self, _opts, hosts):
        texts = {host: text for pair in self._pairs for host, text in pair.journal.read().items()}
        return {host: texts[host] for host in hosts}

    def list_warnings(self):
        """A walk ends with status."""
        reports = self._report["sites"][self.site].values()
        return [
            it["code"] for each in reports for it in each.get("warnings", {}).get("findings", ())
        ]

    def list_problems(self):
        reports = self._report["sites"][self.site].values()
        return [line for each in reports for line in each["problems"]]

    def _let_healers_look(self):
        """They cost most of a story's time, and have nothing to see while all is well."""
        healers = self._played.healers
        for pair in self._pairs:
            is_troubled = pair.failures or any(each.flaws for each in pair.members)
            if (is_troubled and not pair.maintenance) or not healers.are_idle:
                healers.look_on_all(pair)

    def _watch(self):
        self._twice |= {pair.name for pair in self._pairs if len(pair.running) > 1}
        if self._steps == 0 and self._mishap:
            self._strike()

    # --- work and mishaps ------------------------------------------------------------------------

    def back_up(self):
        self._backup = self._servers.database

    def begin_restore(self):
        self._servers.is_being_restored = True

    def end_restore(self):
        self._servers.database, self._servers.is_being_restored = self._backup, False

    def install(self, host, is_new):
        if is_new and self._starts_before_upgrade is None:
            self._starts_before_upgrade = len(self._servers.starts)
        self._install(host, is_new)

    def install_by_accident(self, host):
        self._install(host, is_new=True)

    def _install(self, host, is_new):
        """The packages enable their unit."""
        for _, there in self._find_on(host):
            there.version, there.is_enabled = world.NEWER if is_new else world.VERSION, True

    def start_by_package(self, host):
        for pair, there in self._find_on(host):
            pair.start_unit(there, "package")

    def move_database(self):
        self._servers.database_host = world.NEW_DATABASE_HOST

    def name_new_database(self, host):
        for _, there in self._find_on(host):
            there.database_host = world.NEW_DATABASE_HOST

    def reboot(self, host):
        for pair, there in self._find_on(host):
            pair.reboot(there)

    def crash(self, *hosts):
        struck = self._find_on(*hosts)
        for pair, there in struck:
            pair.cut_power(there)
        for pair, there in struck:
            pair.boot(there)

    def destroy(self, host):
        pair, there = self._world.find(host)
        there.flaws.add(Flaw.DEAD_BMC)
        pair.cut_power(there)

    def bring_back(self, host):
        pair, there = self._world.find(host)
        there.flaws.discard(Flaw.DEAD_BMC)
        if not there.is_on:
            pair.boot(there)

    def cut_network(self):
        self._cut(None)

    def cut_off(self, host):
        self._cut([self._world.find(host)[1]])

    def _cut(self, hosts):
        self._world.cut_network(_CUT_SECONDS, hosts)
        self._world.wait(lambda: False, _CUT_SECONDS)

    def restart_third_host(self):
        self._world.lose_third_host("restart", faults.THIRD_HOSTS_RESTART_SECONDS)

    def crash_third_host(self):
        if "crash" not in self._world.absences:
            self._world.lose_third_host("crash")

    def start_third_host(self):
        self._world.absences.remove("crash")

    def list_resets(self):
        guarded = (each.watchdogs for each in self._pairs if each.watchdogs)
        return [host.name for watchdogs in guarded for host in watchdogs.resets]

    def damage(self, host, damage):
        self._world.find(host)[1].flaws.add(_FLAWS[damage])

    def mend(self, host, damage):
        self._world.find(host)[1].flaws.discard(_FLAWS[damage])

    def _find_on(self, *hosts):
        return [(pair, host) for pair, host in map(self._world.find, hosts) if host.is_on]


def _find_truth(pair, is_patch_open):
    of_hosts = [
        (it.mark, it.is_enabled, it.is_in_standby, it.stop is None, it.patch, it.patched_in)
        for it in pair.hosts
    ]
    detail = (
        pair.where and pair.where.name,
        pair.moves_to and pair.moves_to.name,
        pair.has_quorum,
        is_patch_open,
        frozenset((host.name, resource) for host, resource in pair.failures),
        frozenset(each.name for each in pair.unclean),
        tuple((host.name, status) for host, status in pair.fencings),
        *of_hosts,
    )
    deciding = pair.members or [each for each in pair.hosts if each.is_on]
    return Truth(
        on=tuple(each.name for each in pair.hosts if each.is_on),
        members=tuple(each.name for each in pair.members),
        running=tuple(each.name for each in pair.running),
        serving=tuple(each.name for each in pair.hosts if pair.serves(each)),
        starts=tuple(each.host for each in pair.starts if not each.is_restart),
        is_paused=any(each.maintenance for each in deciding),
        detail=detail,
        is_vote_due="restart" in pair.site.absences and sum(it.is_on for it in pair.hosts) == 1,
    )

"""A whole booted site as the ground of a walk. It asks cmha only for its warnings and its history."""

import contextlib
import re
import subprocess
import time

import activity
import updates
import whole_site
from cmhalab import orders
from cmhalab.settings import LabError
from day_two import active_node
from labs import HERE
from played.walk.ground import ALL_HOSTS, HOSTS, SERVICES, Screen, Truth, pair_of

from walks import scripts

# Seconds without a change: where all is as it may stay; and where a monitor or healing may still act
_SETTLED_SECONDS, _QUIET_SECONDS, _LONGEST_SECONDS = 6, 40, 180
_PROGRESS = re.compile(r"^ *[\d.]+ s  ")
# Neither a warning is a step, nor progress that is printed only because it takes long
_STEP = re.compile(
    r"lab \w+: (?!status|warning|wait until the load balancer|wait for the roles|.*\(waiting for )"
)


class BootedGround:
    """``remarks``: where the story hasn't gone as it was drawn."""

    site = "lab"

    def __init__(self, lab):
        self._lab, self._began, self._truth = lab, time.monotonic(), None
        self._began_at = "all"
        self._gone, self._is_at_work, self.remarks = set(), False, []
        # By CMS host that has the new packages, since when; and when the database was last restored
        self._new_since, self._restored = {}, 0

    def begin(self, active):
        for pair, host in active.items():
            if active_node(self._lab, pair) != host:
                self._lab.on("master", "warm", "salt-run", "cmha.failover", pair, f"to={host}")
        self._lab.runner("cmha.status")
        self._began = time.monotonic()
        self._began_at = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime())

    def offer_updates(self):
        for host in ALL_HOSTS:
            updates.offer(self._lab, host, "harmless", 1, installed=True)
            updates.offer(self._lab, host, "harmless", 2, script="touch /run/reboot-required")

    # --- what is typed ---------------------------------------------------------------------------

    def type(self, command, host="master", during=None):
        if host in self._gone:
            return Screen(255, [f"ssh: connect to host {host}: No route to host"])
        steps, mishap = during or (None, None)
        is_interrupted = during and not mishap
        # a warm salt-run works in another process, which Ctrl-C wouldn't reach
        start = "warm" if host == "master" and not is_interrupted else "env --default-signal=INT"
        script = f"echo $$ >/root/typed.pid; exec {start} {command} 2>&1"
        self._truth, lines = None, []
        with subprocess.Popen(
            [str(HERE / "on"), host, "sh", "-c", script],
            env=self._lab.environment,
            stdout=subprocess.PIPE,
            text=True,
        ) as typed:
            for line in typed.stdout:
                lines.append(_PROGRESS.sub("", line.rstrip()))
                if steps and _PROGRESS.match(line) and _STEP.match(lines[-1]):
                    steps -= 1
                    if not steps:
                        (mishap or self._press_ctrl_c)()
        if steps and mishap:  # the command had fewer steps
            mishap()
        elif steps:
            self.remarks.append("the command had ended before its Ctrl-C")
        self._truth = None
        self._play_upgrade_of_schema()
        return Screen(typed.returncode, lines)

    def _press_ctrl_c(self):
        self._lab.on("master", "sh", "-c", "kill -INT $(cat /root/typed.pid)", check=False)

    def _play_upgrade_of_schema(self):
        """The stand-in refuses a newer schema, but writes none."""
        for life in self._list_lives("cms"):
            if life.start > max(self._new_since.get(life.host, life.start), self._restored):
                self._on("master", scripts.UPGRADE_SCHEMA)
                self._restored = time.monotonic()
                return

    # --- what is so ------------------------------------------------------------------------------

    def rest(self):
        end, since, last = time.monotonic() + _LONGEST_SECONDS, time.monotonic(), None
        while time.monotonic() < end:
            self._truth = None
            truth = self.look()
            now = [each._replace(starts=()) for each in truth.values()]
            if now != last or self._is_at_work:
                since, last = time.monotonic(), now
            quiet = _SETTLED_SECONDS if all(map(_is_settled, truth.values())) else _QUIET_SECONDS
            if time.monotonic() - since > quiet:
                break
            time.sleep(2)
        else:
            self.remarks.append(f"the site hasn't come to rest in {_LONGEST_SECONDS} s")
        self._wait_for_minions()
        self._play_upgrade_of_schema()

    def _wait_for_minions(self):
        if on := self._list_on():
            self._lab.wait_for_minions(*on)

    def look(self):
        if self._truth is None:
            seen = {host: self._look_at(host) for host in self._list_on()}
            self._is_at_work = any("at-work" in words for words in seen.values())
            self._truth = {pair: self._find_truth(pair, seen) for pair in HOSTS}
        return self._truth

    def _look_at(self, host):
        with contextlib.suppress(LabError):
            script = ("sh", "-c", scripts.LOOK, "sh", SERVICES[pair_of(host)])
            if words := self._lab.on(host, *script, check=False).split():
                return words
        return ["at-work"]  # it boots

    def _find_truth(self, pair, seen):
        on = tuple(host for host in HOSTS[pair] if host in seen)
        members = tuple(host for host in on if "member" in seen[host])
        running = tuple(host for host in on if "runs" in seen[host])
        return Truth(
            on=on,
            members=members,
            running=running,
            serving=running if running and whole_site.is_served(self._lab, pair) else (),
            starts=tuple(each.host for each in self._list_lives(pair)),
            is_paused=any("paused" in seen[host] for host in members or on),
            detail=tuple(seen[host][-1] for host in on),
        )

    def _list_on(self):
        return [host for host in ALL_HOSTS if host not in self._gone]

    def _list_lives(self, pair):
        """Of the processes that were started since the story began."""
        lives = self._lab.active(0)
        own = (
            each for each in lives if each.service == SERVICES[pair] and each.host in HOSTS[pair]
        )
        return sorted((each for each in own if each.start > self._began), key=lambda it: it.start)

    def list_twice(self):
        lives = [each for each in self._lab.active(self._began) if each.host in ALL_HOSTS]
        return sorted({pair_of(each.hosts[0]) for each in activity.overlaps(lives)})

    def list_old_servers(self):
        said = "grep -qs 'the schema is that of' /mnt/cm-shared/troubles.{}"
        codes = {it: self._lab.code("master", "sh", "-c", said.format(it)) for it in HOSTS["cms"]}
        return [host for host, code in codes.items() if code == 0]

    def list_unmeant_servers(self):
        return []  # the stand-in doesn't note its database; guard/test_one_rule.py has these cases

    def list_false_records(self):
        """Of its past, this ground knows where the services have run."""
        entries = self._lab.runner("cmha.history", f"since={self._began_at}")[1]["entries"]
        twice = self.list_twice()
        return [
            it["cause"] for it in entries if it["kind"] == "duplicate" and it["pair"] not in twice
        ]

    def list_resets(self):
        return []  # these hosts have no watchdogs

    def list_warnings(self):
        reports = self._lab.runner("cmha.status")[1]["sites"][self.site].values()
        warnings = (each.get("warnings", {}).get("findings", ()) for each in reports)
        return [finding["code"] for of_pair in warnings for finding in of_pair]

    # --- work and mishaps ------------------------------------------------------------------------

    def back_up(self):
        self._on("master", scripts.BACK_UP)

    def begin_restore(self):
        self._on("master", scripts.BEGIN_RESTORE)

    def end_restore(self):
        self._on("master", scripts.END_RESTORE)
        self._restored = time.monotonic()

    def install(self, host, is_new):
        version = scripts.NEW if is_new else scripts.OLD
        self._on(host, scripts.INSTALL, SERVICES[pair_of(host)], version)
        if is_new:
            self._new_since[host] = time.monotonic()
        else:
            self._new_since.pop(host, None)

    def move_database(self):
        self._on("master", scripts.MOVE_DATABASE)

    def name_new_database(self, host):
        self._on(host, scripts.NAME_NEW_DATABASE)

    def reboot(self, host):
        self._truth = None
        if host not in self._gone:
            self._lab.run("reboot", host)

    def crash(self, *hosts):
        struck, self._truth = [each for each in hosts if each not in self._gone], None
        for order in ("crash", "boot"):
            for host in struck:
                orders.ask(self._lab.touched(), order, host)
        self._wait_for_minions()

    def destroy(self, host):
        """Without its cable, it stays dead even if something switches it on."""
        lab, self._truth = self._lab.touched(), None
        if lab.bmc == "yes":
            orders.ask(lab, "bmc", host, how={"answer": []})
        orders.ask(lab, "crash", host)
        orders.ask(lab, "cut", host)
        self._gone.add(host)

    def damage(self, host, damage):
        self._on(host, scripts.DAMAGES[damage, pair_of(host)].make)

    def mend(self, host, damage):
        self._on(host, scripts.DAMAGES[damage, pair_of(host)].mend)

    def _on(self, host, script, *words):
        """A host that has crashed may be fenced after its boot, so work on it waits for the site's rest."""
        self._truth = None
        if host in self._gone:
            return
        of_pair = () if host == "master" else set(HOSTS[pair_of(host)]) - self._gone
        if any("at-work" in self._look_at(each) for each in of_pair):
            self.rest()
        self._lab.on(host, "sh", "-ec", script, "sh", *words)


def _is_settled(truth):
    """It serves, or nothing can start it."""
    is_left_alone = truth.is_paused or not truth.members
    return bool(truth.serving) or (is_left_alone and not truth.running)

"""The pair that a campaign is about, on booted hosts of its own: what is done to it, and how it is brought
back, as a person does who reads what cmha says."""

import contextlib
import itertools
import os
import re
import subprocess
import threading
import time

import activity
import clock
import highstates
import labs
from cmhalab import fencing, hosts, minions, orders, settings, site
from cmhalab.settings import CHECKOUT_ON_MASTER, LabError
from guide import PAIRS, wait_for

# What pillar has:
#   fencing  a fence device for each host
#   qnetd    only that line, with the lab's third host
#   none     neither
#   device   a quorum device on the master, and stonith-enabled: false
#   guide    stonith-enabled: false
SAFE = ("fencing", "qnetd", "none")  # under which no fault may give a second service
PROTECTIONS = (*SAFE, "device", "guide")

_SITE = "/srv/pillar/cmha.sls"
_DEVICE = """
      qnetd: master
      corosync: {quorum: {device: {model: net, votes: 1, net: {host: 192.0.2.2, algorithm: ffsplit}}}}"""

# What status tells a person to type, on a host of the pair
_STOP = r"service (?:cloudera-scm-\w+|pacemaker) stop|/usr/lib/ocf/resource\.d/cm/agent stop"
_ADVICE = re.compile(
    rf"{_STOP}|"
    r"crm_resource --(?:cleanup|refresh|clear) --resource [\w-]+|stonith_admin --cleanup --history [\w-]+"
    r"|pkill -KILL pacemakerd|salt [\w-]+ cib_disk\.save|service salt-master restart"
    r"|systemctl start cloudera-scm-\w+"
    r"|salt-run cmha\.failover \w+(?: site=\w+)? drill=True"
)
# After a cut, Salt's own connection can stay dead for minutes
_SILENT = re.compile(r"(\w+) doesn't answer this master, but .* restart its salt-minion")
_WAITS = "nothing can fence a host, so the standby waits"
_RECORDS_OF_DEATHS = ("/var/run/cmha-server/life", "/var/run/cmha-agent/life")
_NAME = re.compile(r"cluster_name: \w+")
_PROPERTIES = ("dc-deadtime: 2s", "dc-deadtime: 3s")

LONGEST_ACTION = 900  # seconds
_STEADY = 3  # seconds in which nothing may change


def _end_after(listener, action):
    action.wait()
    listener.kill()


class Field:
    def __init__(self, name, pair, protection, *, links=False, stays=False, scheduled=True):
        self.pair, self.protection, self.links, self.stays = pair, protection, links, stays
        self.scheduled, self.highstates = scheduled, highstates.Highstates(self._begun)
        self.hosts, self.service = list(PAIRS[pair].hosts), PAIRS[pair].service
        self.lab = labs.Lab(
            name,
            LAB_HOSTS=" ".join(self.hosts),
            LAB_BMC="yes" if protection == "fencing" or links else "no",
            LAB_THIRD="yes" if protection == "qnetd" else "no",
        )
        self.settings = settings.from_environment(self.lab.environment)
        self.log = self.settings.shared / activity.LOG
        self.began, self._at, self.cuts = 0.0, 0, {}
        self.active = None  # the host that had the service as the round began
        self._actions = []

    # --- the lab ---------------------------------------------------------------------------------

    def stands(self):
        """Whether somebody has a lab of that name."""
        return bool(orders.keeper_pid(self.settings))

    def build(self):
        """From bare hosts to a verified pair."""
        self.down()
        self.lab.run("up", *([] if self.stays else ["--die-with", str(os.getpid())]))
        self._give_clocks()
        self._write_pillar()
        done = self.orchestrate()
        if done.code or done.failed:
            raise LabError(f"the pair can't be made: {done.printed}")
        site.build(self.settings)
        for host in self.hosts:  # a pair of agents has no server here
            self.lab.on(host, "sed", "-i", "/^ASKS_SERVER=yes/d", f"/etc/default/{self.service}")
        self.lab.on(self.hosts[0], "crm_resource", "--wait")
        if self.scheduled:
            self.highstates.begin(self.hosts)

    def down(self):
        self.highstates.end()
        self.lab.run("down")

    def _give_clocks(self):
        """Of all that matters, only the minions run by now."""
        hosts.run_on_each(self.settings, self.hosts, *clock.INSTALL)
        hosts.run_on_each(self.settings, self.hosts, "service", "salt-minion", "restart")
        self.lab.wait_for_minions()

    def _write_pillar(self):
        text = self.lab.on("master", "cat", _SITE)
        if self.protection == "fencing":
            text = fencing.declared(self.settings, text)
        if self.protection == "none":
            text = fencing.without_guide(text)
        if self.protection == "device":
            self.lab.on("master", "systemctl", "start", "salt-minion")
            self.lab.wait_for_minions("master")
            name = f"cluster_name: {PAIRS[self.pair].cluster_name}"
            text = text.replace(name, f"{name}{_DEVICE}", 1)
        if self.links:
            text = self._with_two_links(text)
        self.lab.write_pillar(
            text.replace("site: lab", "self_heal: 15s\n  site: lab", 1), self.hosts
        )

    def _with_two_links(self, text):
        for host, address in self.settings.addresses().items():
            if host in self.hosts:
                both = f"addresses: [{address}, {self.settings.side_addresses()[host]}]"
                text = text.replace(f"address: {address}", both)
        return text.replace("site: lab", "corosync: {totem: {transport: knet}}\n  site: lab", 1)

    def orchestrate(self):
        return self.lab.orchestrate()

    # --- what is seen ----------------------------------------------------------------------------

    def begin(self):
        """A round begins: what was active before it is over."""
        self.active = self.active_node()
        for host in self.hosts:  # else the deaths of two rounds would add up to a crash loop
            self.try_on(host, "rm", "-f", *_RECORDS_OF_DEATHS)
        self._at = self.log.stat().st_size if self.log.exists() else 0
        self.began, self.cuts = time.monotonic(), {}

    def client(self):
        """One that asks for the service's page all the time, see ``Lab.client``; an agent has none."""
        if self.pair != "cms":
            return contextlib.nullcontext({})
        return self.lab.client([self.settings.addresses()[host] for host in self.hosts])

    def intervals(self):
        with open(self.log) as log:
            log.seek(self._at)
            log.readline()  # the rest of one
            active = activity.intervals(activity.beats(log, self.began))
        return [each for each in active if each.service == self.service]

    def cut_times(self):
        """By host, from when to when it was cut off, up to now."""
        now = time.monotonic()
        return {
            host: [(start, end or now) for start, end in times] for host, times in self.cuts.items()
        }

    def active_node(self):
        """Where Pacemaker has the service, as any host says that is asked."""
        locate = ("crm_resource", "--quiet", "--locate", "--resource", self.service)
        for host in self.hosts:
            found = self.try_on(host, "timeout", "5", *locate).split()
            if len(found) == 1:
                return found[0]
        raise LabError(f"nobody says where {self.service} is")

    def peer(self, host):
        (other,) = set(self.hosts) - {host}
        return other

    def resets(self):
        """Those of this round, a line for each."""
        return [
            f"{host} was reset after {each.at - self.began:.0f} s ({each.by})"
            for host in self.hosts
            for each in hosts.resets(self.settings, host)
            if each.at > self.began
        ]

    def is_whole(self):
        """Whether each host sees both online, and no fencing under way."""
        online = f"Online: [ {' '.join(self.hosts)} ]"
        screens = (self.try_on(host, "timeout", "5", "crm_mon", "-1") for host in self.hosts)
        return all(online in each and "Pending Fencing" not in each for each in screens)

    def serving(self):
        """The hosts that have the service now, and can be reached."""
        now = time.monotonic()
        cut = {host for host, times in self.cuts.items() if times and times[-1][1] is None}
        return {each.host for each in self.intervals() if each.end > now - 1} - cut

    def wait_until_served(self, seconds):
        """Until one host alone has had the service for a while, or so many seconds are over."""
        end, since, last = time.monotonic() + seconds, None, None
        while time.monotonic() < end:
            active = self.serving()
            if len(active) != 1 or active != last:
                since, last = time.monotonic(), active
            elif time.monotonic() - since > _STEADY:
                return
            time.sleep(0.2)

    # --- what is done to it ----------------------------------------------------------------------

    def try_on(self, host, *command):
        """A command on a host, which may be off, or lose its power meanwhile; what it prints, or nothing."""
        try:
            return self.lab.on(host, *command, check=False)
        except LabError:
            return ""

    def signal(self, host, name, pattern):
        """Sends a signal to processes; what strikes nobody is no fault."""
        if self.lab.code(host, "pkill", f"-{name}", "-f", pattern):
            raise LabError(f"no process of {host} is called {pattern}")

    def cut(self, host):
        orders.ask(self.settings, "cut", host)
        self._note_away(host)

    def heal(self, host):
        orders.ask(self.settings, "heal", host)
        self._note_back(host)

    def freeze(self, host):
        orders.ask(self.settings, "freeze", host)
        self._note_away(host)

    def thaw(self, host):
        orders.ask(self.settings, "thaw", host)
        self._note_back(host)

    def _note_away(self, host):
        self.cuts.setdefault(host, []).append((time.monotonic(), None))

    def _note_back(self, host):
        if host in self.cuts:
            start, _ = self.cuts[host].pop()
            self.cuts[host].append((start, time.monotonic()))

    def spoil(self, host, **how):
        """Its cable loses, delays or doubles frames, see cmhalab.relay.How; heal() mends it."""
        orders.ask(self.settings, "spoil", host, how=how)
        if 1 in how.get("lost", ()):
            self._note_away(host)

    def crash(self, host):
        orders.ask(self.settings, "crash", host)

    # --- what an administrator does meanwhile ----------------------------------------------------

    def begin_action(self, *command):
        """A runner's function, beside what follows."""
        silent = dict.fromkeys(("stdin", "stdout", "stderr"), subprocess.DEVNULL)
        action = self._begun("salt-run", *command, **silent)
        self._actions.append(action)
        return action

    @contextlib.contextmanager
    def until_cib_changes(self, host):
        """After the body, waits until a host sees that what it began has changed the configuration."""
        epoch = "cibadmin --query | grep -o ' epoch=.[0-9]*' | tr -cd 0-9"
        before = self.lab.on(host, "sh", "-c", epoch)
        yield
        wait_for(self.lab, host, f'test "$({epoch})" -gt {before}', LONGEST_ACTION)

    def begin_orchestration(self, number):
        """Returns when it has begun its step of this number. Each step has an event, while the progress
        leaves out a step that has nothing to do and ends soon."""
        with self._listening(f"cmha/lab/{self.pair}/orchestrate/begin") as listener:
            orchestration = self.begin_action("state.orch", "cmha.orchestrate")
            threading.Thread(target=_end_after, args=(listener, orchestration), daemon=True).start()
            begun = len(list(itertools.islice(listener.stdout, number)))
        if begun < number:
            raise LabError(f"the orchestration has only {begun} steps, so none is step {number}")

    @contextlib.contextmanager
    def _listening(self, tag):
        """Gives a process that prints a line for each of the master's events with this tag."""
        program = f"{CHECKOUT_ON_MASTER}/test/lab/listen.py"
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE}
        with self._begun(minions.WARM, program, tag, text=True, **streams) as listener:
            try:
                if listener.stdout.readline() != "\n":
                    raise LabError("the master's events can't be read")
                yield listener
            finally:
                listener.kill()

    def _begun(self, *command, **streams):
        """A command on the master, beside what follows."""
        on = [str(labs.HERE / "on"), "master"]
        return subprocess.Popen([*on, *command], env=self.lab.environment, **streams)

    def wait_for_actions(self):
        for action in self._actions:
            try:
                action.wait(LONGEST_ACTION)
            except subprocess.TimeoutExpired:
                raise LabError(f"{' '.join(action.args[2:])} doesn't end") from None
        self._actions = []

    def kill_master(self):
        """Salt's master, and what it is doing for somebody; and it is started again."""
        self.lab.on("master", "systemctl", "kill", "--signal=KILL", "salt-master", check=False)
        self.lab.on("master", "pkill", "-KILL", "-f", "[s]alt-run", check=False)
        self.lab.on("master", "systemctl", "restart", "salt-master")
        minions.wait_for(self.settings, hosts.reachable(self.settings, self.hosts))

    def take_apart(self):
        """Hosts as a first orchestration finds them, but for their packages: the service runs on one."""
        _, data = self.lab.runner(
            "cmha.clean", self.pair, f"keep={self.active_node()}", "confirm=True"
        )
        if data["error"]:
            raise LabError(f"the pair can't be taken apart: {data['error']}")

    def change_pillar(self):
        """What a restart of Corosync on each host has to follow: the cluster gets another name."""
        text, usual = self.lab.on("master", "cat", _SITE), PAIRS[self.pair].cluster_name
        name = f"{usual}x" if f"cluster_name: {usual}\n" in text else usual
        self.lab.write_pillar(_NAME.sub(f"cluster_name: {name}", text), self.hosts)

    def change_property(self):
        """What a transaction of the CIB applies, and nothing else."""
        text = self.lab.on("master", "cat", _SITE)
        old, new = _PROPERTIES if _PROPERTIES[0] in text else reversed(_PROPERTIES)
        self.lab.write_pillar(text.replace(old, new), self.hosts)

    # --- how it comes back -----------------------------------------------------------------------

    def bring_back(self, seconds, unfinished=False):
        """
        As a person: hosts that are off get power, and cmha.recover is typed, until status has nothing to say.
        What status advises beyond that is done too, and marked. A pair without protection first gets the
        word that it waits for.

        Returns what was done by hand, a list of lines; and what status still says after so many seconds.
        """
        end, done = time.monotonic() + seconds, []
        if self.protection == "none":
            done += self._say_who_is_off()
        while True:
            self.switch_on()
            faults = self._faults()
            if not faults or time.monotonic() > end:
                return list(dict.fromkeys(done)), faults
            done += (
                self._restart_silent_minions(faults)
                or self._recover()
                or [f"MORE: {each}" for each in self._as_told(faults, unfinished)]
            )

    def _restart_silent_minions(self, faults):
        silent = [found[1] for found in map(_SILENT.search, faults) if found]
        for host in silent:
            self.try_on(host, "service", "salt-minion", "restart")
        if silent:
            self.lab.wait_for_minions(*silent)
        return [f"restarted salt-minion on {host}" for host in silent]

    def _faults(self):
        """A pair without protection is poor at its best, and says why."""
        lines = self.lab.faults(f"pair={self.pair}")
        return [each for each in lines if not (self.protection == "none" and _WAITS in each)]

    def switch_on(self):
        """All hosts, and wait until they are up."""
        hosts.boot(self.settings, self.settings.hosts)

    def _say_who_is_off(self):
        """Only if cmha.recover asks for it, and only what is true."""
        states = orders.ask(self.settings, "hosts")
        off = [host for host in self.hosts if states[host]["state"] == "off"]
        if not off:
            return []
        asked = self._outcome_of_recover().get("needs_off")
        return self._recover(f"is_off={asked}") if asked in off else []

    def _recover(self, *words):
        done = self._outcome_of_recover(*words, "confirm=True")
        said = "; ".join(filter(None, [*done.get("steps", ()), done.get("error")]))
        return [" ".join(["recover", *words, f"({said})"])] if done.get("steps") else []

    def _outcome_of_recover(self, *words):
        _, data = self.lab.runner("cmha.recover", *words)
        return data["sites"].get("lab", {}).get(self.pair, {})

    def _as_told(self, faults, unfinished):
        for line in faults:
            advice = _ADVICE.search(line)
            if advice:
                named = re.findall(rf"\b({'|'.join(self.hosts)}): ", line[: advice.start()])
                self._type(advice.group(0), named[-1] if named else None)
                return [advice.group(0)]
        if unfinished and any("orchestrat" in line for line in faults):
            self.orchestrate()
            return ["orchestrated"]
        return []

    def _type(self, command, where):
        """On the host that a line names, or on any whose cluster answers; what is Salt's, on its master."""
        if command.startswith("salt-run "):
            self.try_on("master", "timeout", str(LONGEST_ACTION), *command.split())
            return
        if command.startswith(("salt ", "service salt-master ")):
            where = "master"
        if where in (*self.hosts, "master"):
            self.try_on(where, "timeout", "60", *command.split())
            return
        for host in self.hosts:
            if self.try_on(host, "timeout", "5", "crm_node", "--name"):
                self.try_on(host, "timeout", "60", *command.split())
                return

"""A lab as the tests, the benchmarks and the campaign use it."""

import contextlib
import json
import os
import re
import subprocess
import time
from pathlib import Path

import activity
import evidence
import pytest
from cmhalab import hosts as hosts_of
from cmhalab import inside, minions, orders, settings, states
from cmhalab.minions import WARM

HERE = settings.LAB
HOST_LIBRARY = Path(__file__).parents[2] / "support/host_library.py"
CMS = ["cms1", "cms2"]
MGMT = ["mgmt1", "mgmt2"]
HOSTS = CMS + MGMT


# How Salt begins what it says in place of an answer
_FAILURE = re.compile(
    r"ERROR|{'failed'|Minion did not return|The minion function caused|Passed invalid|'\S+' is not"
)


class Lab:
    """The lab's commands, and what tests ask of it again and again."""

    of_this_process = []  # noqa: RUF012  # a test that fails leaves what they all have to say

    def __init__(self, name, **environment):
        self.environment = {
            "LAB_CM": settings.GUIDES_CLOUDERA,
            **os.environ,
            "LAB": name,
            **environment,
        }
        self.lifeline = ()  # words for `up`: the process with which it ends
        self.begins = ()  # the state to which it was put back last
        self.spent = {}  # by command: how often, and for how many seconds in all
        self.evidence = None  # where its logs are kept, until the test's report has said so
        self.of_this_process.append(self)

    def keep_evidence(self, test):
        """Once for each failure: the earliest logs are the nearest to its cause."""
        if self.evidence is None:
            self.evidence = evidence.keep(settings.from_environment(self.environment), test)

    def run(self, command, *arguments, check=True, stdin=""):
        """A command of test/lab. With check, a failure fails the test and shows what it printed."""
        on_a_host = command == "on" and arguments[1:]
        with self._timed(*(on_a_host or (command, *arguments))):
            done = subprocess.run(
                [str(HERE / command), *arguments],
                env=self.environment,
                input=stdin,
                capture_output=True,
                text=True,
                check=False,
            )
        return self._checked(done, command, arguments) if check else done

    def on(self, host, *command, check=True):
        """A command on a host; its output, without the last newline."""
        done = self._attempt(host, command)
        return (self._checked(done, host, command) if check else done).stdout.rstrip("\n")

    def code(self, host, *command):
        """A command on a host; its exit code."""
        return self._attempt(host, command).returncode

    def _attempt(self, host, command):
        """What test/lab/on does, some thousand times in a run, without a Python of its own."""
        with self._timed(*command):
            return inside.attempt(self.touched(), host, *command)

    def touched(self):
        """The lab's settings, for who is about to change it."""
        lab = settings.from_environment(self.environment)
        states.touch(lab)
        return lab

    @contextlib.contextmanager
    def _timed(self, *command):
        """Notes how long a command takes, by its first word; of Salt also by the function, of restore by the
        state."""
        command = command[1:] if command[0] == WARM else command
        words = [Path(command[0]).name, *(each for each in command[1:] if each[0:1].isalpha())]
        more = {"salt-run": words[1:2], "restore": words[1:2], "salt": words[2:3]}.get(words[0], [])
        name = " ".join([words[0], *more])
        began = time.monotonic()
        try:
            yield
        finally:
            spent = self.spent.setdefault(name, [0, 0])
            spent[0] += 1
            spent[1] += time.monotonic() - began

    @staticmethod
    def _checked(done, what, arguments):
        if done.returncode:
            pytest.fail(
                f"{what} {' '.join(arguments)}: exit {done.returncode}\n{done.stdout}\n{done.stderr}"
            )
        return done

    def put_back(self, *state):
        """The lab, up if it wasn't, in a state: see test/lab/restore."""
        command = ("restore",) if self.begins else ("up", *self.lifeline)
        self.run(*command, *state)
        self.begins = state

    def switch_off(self):
        """Until it is put back. Hosts at rest take a tenth of a processor from the other labs."""
        lab = settings.from_environment(self.environment)
        states.touch(lab)
        for host in lab.everyone:
            orders.ask(lab, "crash", host)

    @property
    def is_cms_alone(self):
        """Whether the MGMT pair is away: see test/lab/restore."""
        return self.begins[1:] == ("cms",)

    @property
    def hosts_of_pairs(self):
        """Those of the four that are there."""
        lab = settings.from_environment(self.environment).only("".join(self.begins[1:]))
        return [host for host in HOSTS if host in lab.hosts]

    def wait_for_minions(self, *hosts):
        """Until these hosts' minions answer the master; without any named, all that it can reach. Also after
        its own restart: one pair's minions may be back before the other's."""
        lab = settings.from_environment(self.environment)
        with self._timed("wait_for_minions"):
            minions.wait_for(lab, hosts or hosts_of.reachable(lab, lab.hosts))

    def salt(self, hosts, function, *arguments, check=True):
        """An execution module's answers, by host. With check, each host has to answer, and none with a
        failure."""
        # a line for each host; --static would ping them first, and exit with 0 whatever they say
        how = ("--timeout=60", "--out=json", "--out-indent=-1", "-L", ",".join(hosts))
        lines = self.on("master", WARM, "salt", *how, function, *arguments, check=check)
        return {
            host: each for line in lines.splitlines() for host, each in json.loads(line).items()
        }

    def ask(self, hosts, question, *arguments, check=True):
        """As ``salt``, for one of the master's questions. An earlier release has a function for each."""
        answers = self.salt(hosts, "cmha_host.ask", question, *arguments, check=False)
        old = [host for host in hosts if "'cmha_host.ask' is not" in str(answers.get(host))]
        if old:
            answers.update(self.salt(old, question, *arguments, check=check))
        failed = [host for host in hosts if _FAILURE.match(str(answers.get(host, "ERROR")))]
        assert not (check and failed), (question, answers)
        return answers

    def library(self, host, function, *arguments, environment=()):
        """What a function of the host's side of the library returns there, as ``cmha_sbd.running``."""
        command = self.prepare_library(host)
        printed = self.on(host, "env", *environment, *command, function, *arguments)
        return json.loads(printed)["local"]

    def prepare_library(self, host):
        """Returns the command that calls such a function there; its name and its arguments follow."""
        folder = "/root/test-modules"
        self.on(host, "mkdir", "-p", folder)
        self.write(host, f"{folder}/host_library.py", HOST_LIBRARY.read_text())
        return ("salt-call", "--out=json", f"--module-dirs={folder}", "host_library.call")

    def _salt_run(self, *words):
        return self._attempt("master", (WARM, "salt-run", *words))

    def state(self, hosts, *arguments):
        """state.apply: the results of each host, by state id."""
        answers = self.salt(hosts, "state.apply", *arguments, check=False)
        assert set(answers) == set(hosts), answers
        return {host: by_id(answer) for host, answer in answers.items()}

    def orchestrate(self, *arguments):
        """The orchestration: its exit code, its steps by name, and all that it printed."""
        return Orchestration(
            self._salt_run("--out=json", "state.orch", "cmha.orchestrate", *arguments)
        )

    def runner(self, function, *arguments):
        """A runner's report: its exit code, and its data."""
        done = self._salt_run("--out=json", function, *arguments)
        try:
            return done.returncode, json.loads(done.stdout[done.stdout.index("{") :])
        except ValueError:  # with all that was printed, since it says what came between
            pytest.fail(f"{function}: exit {done.returncode}\n{done.stdout}\n{done.stderr}")

    def faults(self, *which):
        """What status finds to say, in lines, the master's first; none when all is well."""
        code, data = self.runner("cmha.status", *which)
        pairs = [pair for site in data["sites"].values() for pair in site.values()]
        lines = data["errors"] + [line for pair in pairs for line in pair["problems"]]
        return lines if lines or code == 0 else [f"nothing, but exit {code}"]

    def typed(self, function, *arguments):
        """A runner's exit code, and what it prints for people."""
        done = self._salt_run(function, *arguments)
        return done.returncode, done.stdout

    def shown(self, function, *arguments):
        """What a runner prints for people, and on standard error."""
        done = self._salt_run(function, *arguments)
        return done.stdout, done.stderr

    @contextlib.contextmanager
    def client(self, addresses=("192.0.2.11", "192.0.2.12")):
        """A client asks for Cloudera Manager's page all the time; gives what it has seen, afterwards."""
        script, seen = (HERE / "client.py").read_text(), {}
        with subprocess.Popen(
            [str(HERE / "on"), "master", "python3", "-c", script, *addresses],
            env=self.environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        ) as asking:
            assert asking.stdout.readline() == "asking\n"
            yield seen
            seen.update(json.loads(asking.communicate()[0]))

    def active(self, since):
        """Since a time (time.monotonic), when was each service active where: see activity.py."""
        lab = settings.from_environment(self.environment)
        return activity.read(lab.shared / activity.LOG, since)

    def write(self, host, path, text):
        self.on(host, "sh", "-c", 'printf %s "$1" >"$2"', "sh", text, path)

    def write_pillar(self, text, hosts=()):
        """Another pillar for the lab's site; every host has it afterwards."""
        self.write("master", "/srv/pillar/cmha.sls", text)
        self.salt(
            hosts or self.hosts_of_pairs,
            "saltutil.refresh_pillar",
            "wait=True",
        )

    def keep_to_cms(self):
        """A site of one pair, where there are hosts for no more."""
        site = self.on("master", "cat", "/srv/pillar/cmha.sls")
        self.write_pillar(states.pair_alone(site, "cms"), CMS)

    def cib(self, host):
        return self.on(host, "cibadmin", "--query")

    def started(self, host, resource):
        return self.ask([host], "crm.started", resource)[host]


class Orchestration:
    def __init__(self, done):
        self.code = done.returncode
        self.printed = done.stdout + done.stderr
        start = done.stdout.find("{")
        data = json.loads(done.stdout[start:])["data"]
        (steps,) = (by_id(states) for states in data.values())
        self.warnings = [name for name in steps if name.startswith("warning: ")]
        self.findings = [each for step in steps.values() for each in step.get("findings", ())]
        steps.pop("cmha preflight", None)  # of a run without steps, it only carries the findings
        self.steps = {name: steps[name] for name in steps if name not in self.warnings}

    @property
    def failed(self):
        """The steps that failed themselves, not those that never began."""
        return [
            name
            for name, step in self.steps.items()
            if step["result"] is False and "requisite" not in step["comment"]
        ]

    @property
    def changed(self):
        """The ids of the states that changed, or would change, something, by step and host."""
        return {
            name: {host: changed_ids(states) for host, states in step["changes"]["ret"].items()}
            for name, step in self.steps.items()
            if "ret" in step["changes"]
        }

    @property
    def restarted(self):
        """What the running pairs took in, by step: by host how, and what of corosync.conf or packages."""
        return {
            name: step["changes"]
            for name, step in self.steps.items()
            if step["changes"] and "ret" not in step["changes"]
        }


def changed_ids(states):
    """The ids of the states that changed, or would change, something."""
    # Salt's service states predict a start by their result alone
    changing = {
        key: state
        for key, state in states.items()
        if state["changes"] or (key.startswith("service_|-") and state["result"] is None)
    }
    return list(by_id(changing))


def by_id(states):
    """State results by id, in the order in which they ran; a text (an error) as it is."""
    if not isinstance(states, dict):
        return states
    ran = sorted(states.items(), key=lambda item: item[1].get("__run_num__", 0))
    return {key.split("_|-")[1]: state for key, state in ran}


@contextlib.contextmanager
def own(name, **environment):
    """A lab that isn't up yet, for the body alone. It ends with this process, too."""
    lab = Lab(name, **environment)
    lab.lifeline = ("--die-with", str(os.getpid()))
    lab.run("down")
    try:
        yield lab
    except (Exception, pytest.fail.Exception):
        # the lab will be gone when the test's report is made
        if test_and_phase := os.environ.get("PYTEST_CURRENT_TEST"):
            lab.keep_evidence(test_and_phase.rpartition(" ")[0])
        raise
    finally:
        lab.run("down")


@contextlib.contextmanager
def booted(name, *state, **environment):
    """A lab for the body alone: bare, or in that state."""
    with own(name, **environment) as lab:
        lab.put_back(*state)
        yield lab


@contextlib.contextmanager
def booted_pair(name, **environment):
    """A lab of one pair, of this process alone."""
    with booted(own_name(name), LAB_HOSTS=" ".join(CMS), **environment) as lab:
        yield lab


def own_name(name):
    """The name of a lab that no other process has, of this run or of one beside it."""
    return f"{name[:8]}-{os.getpid():x}"  # at most 15 characters

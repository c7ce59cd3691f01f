"""
What the master asks of hosts, by Salt jobs.
"""

import functools
import re
import socket
import time

from salt.exceptions import SaltException

from _cmha import OLDEST_PYTHON
from _cmha.checks import host_findings
from _cmha.checks import host_state as cmha_presence
from _cmha.master import answers as cmha_answers
from _cmha.master import batching as cmha_together
from _cmha.master import bus as cmha_bus
from _cmha.master import gate as cmha_gate
from _cmha.master import progress as cmha_progress
from _cmha.questions.table import DOOR, OTHER_CODE, QUESTIONS
from _cmha.util import code_digest as cmha_code
from _cmha.util import limits, printable, salt_internals, state_returns
from _cmha.util.findings import ERROR, Finding, join, only_host

# How Salt says that a function has been called with arguments that it doesn't have
_OTHER_ARGUMENTS = ("Passed invalid arguments", "keyword arguments are not valid")
# Salt says that of every TypeError. In these modules, no version of cmha is the cause.
_SALTS_OWN = ("state.", "saltutil.", "service.", "test.")

# What a host says whose modules are missing, half synced, or others than the master's
_NO_DOOR = (f"'{DOOR}' is not available", "'cmha_host' __virtual__ returned False", OTHER_CODE)

# Salt makes Ctrl-C a SystemExit
_BY_PERSON = (KeyboardInterrupt, SystemExit)
_TRACEBACK = "Traceback (most recent call last)"

# How Salt says that a host does nothing, since it is busy with other states
_BUSY = re.compile(r'The function "\S+" is running as PID ')

# Seconds for which other states are waited for: a first installation takes minutes
_LONGEST = 900

# Seconds before the master begins to ask whether hosts still work at what takes long; they end nothing
_SLOW = {"state.apply": 30, "cmha_look.everything": 8}
# Seconds after which nobody waits any more for a host that only tests states, or takes modules in
_LONGEST_WITHOUT_CHANGE = 300

# Seconds for which a salt-master may listen nowhere that is about to start
_RESTARTS = 30


class HostError(Exception):
    """What went wrong on a host, in one line that names the host; in which state it was found; and the
    findings that the line tells."""

    code = "host-error"  # of one that is made of a line alone

    def __init__(self, line, state=cmha_presence.ERROR, findings=()):
        super().__init__(printable.data(line))
        self.state = state
        self.findings = [finding.with_severity(ERROR) for finding in findings] or [
            Finding(self.code, ERROR, str(self))
        ]

    @classmethod
    def of(cls, *findings, lead="", state=cmha_presence.ERROR):
        """The error of some findings. Its line is ``lead``, and theirs."""
        return cls(lead + join(findings), state, findings)

    def retold(self, line):
        """The same findings, in a line that says more."""
        return HostError(line, findings=self.findings)

    def to_report(self):
        """What an action that it ends returns of it."""
        return {"error": str(self), "findings": self.findings}


def line_on(error):
    """
    A line on what ended work at one of many.

    error
        An exception; one that isn't a ``HostError`` is a defect.
    """
    return str(error) if isinstance(error, HostError) else repr(error)


class Interrupted(HostError):
    """A person, or Salt, doesn't want to wait any longer."""

    code = "interrupted"


class Master:
    """Asks hosts by Salt jobs, in the environments of its configuration: ``saltenv``, ``pillarenv``.
    ``patience``: see ``cmha_together.asked``. ``longest``: seconds for which it waits for hosts that only
    look, at most."""

    def __init__(self, opts, patience=None, longest=None):
        self.opts, self.patience, self.longest = opts, patience, longest

    def hurried(self):
        """A master that takes a host for silent after three seconds."""
        return Master({**self.opts, "timeout": 2, "gather_job_timeout": 1}, self.patience)

    def ask(self, hosts, function, *arguments, **options):
        """The answers by host. What is no answer is a HostError; it isn't raised. A host that is busy with
        other states is asked again when it has done them."""
        end = time.monotonic() + _LONGEST
        answers = self.ask_once(hosts, function, *arguments, **options)
        while occupied := busy(answers):
            still = self.wait_for_rest(occupied, end)
            lines = {host: _still_busy({host: said}) for host, said in still.items()}
            answers.update(lines)
            free = [host for host in occupied if host not in still]
            if free:
                answers.update(self.ask_once(free, function, *arguments, **options))
        return answers

    def wait_for_rest(self, occupied, end):
        """Until hosts have done the states that they are busy with, or the end; those that still do them, as
        ``busy`` returns them."""
        waits = f"waiting for another state run to finish: {_each(occupied)}"
        with cmha_progress.printed(self.opts, waits):
            while occupied and time.monotonic() <= end:
                try:
                    time.sleep(1)
                    occupied = busy(self.ask_once(list(occupied), "state.running"))
                except (Interrupted, *_BY_PERSON):
                    raise Interrupted(
                        f"interrupted while waiting for another state run on {' and '.join(occupied)}; "
                        "nothing was started there"
                    ) from None
        return occupied

    def need_rest(self, hosts):
        """Before something is begun on all of them together: none is busy with other states."""
        occupied = busy(self.ask_once(hosts, "state.running"))
        still = occupied and self.wait_for_rest(occupied, time.monotonic() + _LONGEST)
        if still:
            raise _still_busy(still)

    def ask_once(self, hosts, function, *arguments, **options):
        """As ``ask``; what a host that is busy with other states says is its answer."""
        gate = cmha_gate.current.get()
        if gate is None or (function in QUESTIONS and QUESTIONS[function].is_search):
            return self._ask(hosts, function, arguments, options)
        waiting = gate.list_waiting(hosts)
        if not waiting or not (function in QUESTIONS or function == "state.apply"):
            return self._ask(hosts, function, arguments, options)
        if _look_seconds(function):
            return self._ask_at_gate(gate, hosts, function, arguments, options)
        # what changes something is asked only once
        compared = self._ask_at_gate(gate, waiting, "cmha_host.code", (), {})
        answers = {host: each for host, each in compared.items() if is_silent(each)}
        there = [host for host in hosts if host not in answers]
        answers.update(self._ask(there, function, arguments, options) if there else {})
        return {host: answers[host] for host in hosts}

    def _ask_at_gate(self, gate, hosts, question, arguments, options):
        served, is_current = gate.read_served(self.opts)
        # a master that isn't synced itself may not understand the served modules: a host that answers stays
        code = served if is_current else None
        answers = self._ask(hosts, question, arguments, {**options, "code": code})
        there = [host for host in hosts if _can_take_modules(answers[host])]
        differing = [host for host in there if _lacks_modules(answers[host])]
        if differing:
            late = self._sync(gate.list_waiting(differing))
            answers.update({host: _answer(host, question, cmha_together.LATE) for host in late})
            there = [host for host in there if host not in late]
            # all in one job: a pair's hosts try at the same time whether they hear each other
            answers.update(self._ask(there, question, arguments, options) if there else {})
        gate.passed.update(there)
        return answers

    def _ask(self, hosts, function, arguments, options):
        deaf = self._deaf()
        if deaf:
            return {host: _error(cmha_presence.NO_MASTER, host, said=deaf) for host in hosts}
        job = (function, arguments)
        if function in QUESTIONS:
            job = (DOOR, (function, *arguments))
        try:
            # a minion's own test: True would make a dry run of a start, after a real stop
            real = {"test": False} if function == "state.apply" else {}
            kwarg = {**self._environment(function), **real, **options}
            how = {"timeout": _SLOW[function]} if function in _SLOW else {}
            longest = _LONGEST_WITHOUT_CHANGE if kwarg.get("test") else _look_seconds(function)
            returned = self._returned(hosts, *job, longest, kwarg=kwarg, **how)
        except cmha_together.NotBegun:
            raise Interrupted(
                f"interrupted; {function} wasn't started on {' and '.join(hosts)}"
            ) from None
        except _BY_PERSON:
            raise Interrupted(
                f"interrupted; {function} keeps running on {' and '.join(hosts)}; check the outcome with "
                "salt-run cmha.status"
            ) from None
        except SaltException as error:
            return {host: _not_asked(host, error) for host in hosts}
        answers = {host: _answer(host, function, returned.get(host)) for host in hosts}
        return {**answers, **self._without_key(answers), **self._with_old_python(answers)}

    def _returned(self, hosts, function, arguments, longest, **how):
        """The full returns by host; by a job for all who ask the same side by side. ``longest``: seconds
        for which hosts are waited for; ``None`` where they change something."""
        question = [function, arguments, how]
        longest = longest and min(longest, self.longest or longest)
        with cmha_progress.waiting_for(hosts) as answered:
            sites = cmha_together.how_many()
            job = functools.partial(self._job, function, arguments, sites, answered, **how)
            shared = cmha_together.asked(question, hosts, job, self.patience, longest)
            if shared is not None:
                return shared
            if longest:  # Salt itself waits as long as a host says that it still works
                return cmha_together.alone(hosts, job, longest)
            return dict(job(list(hosts)))

    def _job(self, function, arguments, sites, answered, hosts, **how):
        """The full returns, as they come; while a pair of each of so many sites may be at work."""
        # to name who is silent, Salt would read all its keys after each job
        how = self._patient(max(len(hosts), 2 * sites), expect_minions=False, **how)
        left = set(hosts)
        with salt_internals.local_client(self.opts) as client:
            cmha_bus.Listener(client, hosts, self._timeout(how), cmha_together.given_up)
            for returned in client.cmd_cli(hosts, function, arguments, tgt_type="list", **how):
                for host, each in (returned or {}).items():
                    left.discard(host)
                    answered(host)
                    yield host, each
                if not left:  # Salt would listen once more
                    return

    def _patient(self, number, **how):
        """So many hosts take the master a while; who has no answer by then is asked whether it still works.
        That answer waits in the same queue, and Salt would take a host that is well for silent."""
        more = int(number * cmha_together.FOR_A_HOST)
        if not more:
            return how
        return {
            **how,
            "timeout": self._timeout(how) + more,
            "gather_job_timeout": self.opts.get("gather_job_timeout", 10) + more // 2,
        }

    def _timeout(self, how):
        return how.get("timeout", self.opts.get("timeout", 5))

    def _deaf(self):
        """Why salt-master takes no job, or ``None``. One that restarts is waited for; Salt itself would try
        for one and a half minutes."""
        where = (self.opts.get("interface"), self.opts.get("ret_port"))
        end = time.monotonic() + _RESTARTS
        while all(where) and _refuses(*where):
            if time.monotonic() > end:
                return f"nothing is listening on {where[0]}, port {where[1]}"
            time.sleep(0.5)
        return None

    def _environment(self, function):
        """Without any, a host goes by its own configuration."""
        is_needed = function in QUESTIONS and QUESTIONS[function].has_environment
        return environment(self.opts) if is_needed or function == "state.apply" else {}

    def _without_key(self, answers):
        """Hosts that are silent since nobody listens to them."""
        silent = [host for host, each in answers.items() if is_silent(each)]
        if not silent:
            return {}
        accepted = salt_internals.accepted_minions(self.opts)
        return {host: _error(cmha_presence.NO_KEY, host) for host in set(silent) - accepted}

    def _with_old_python(self, answers):
        """Hosts that have no answer since their Python can't load cmha's modules."""
        needed = ".".join(map(str, OLDEST_PYTHON))
        errors = {}
        for host, answer in answers.items():
            if isinstance(answer, HostError) and not is_silent(answer):
                python = salt_internals.cached_python_version(self.opts, host)
                if python and python < OLDEST_PYTHON:
                    words = {"python": ".".join(map(str, python)), "needed": needed}
                    errors[host] = _error(cmha_presence.OLD_PYTHON, host, **words)
        return errors

    def need(self, hosts, function, *arguments, **options):
        """The answers by host; raises the first HostError."""
        answers = self.ask(hosts, function, *arguments, **options)
        for answer in answers.values():
            if isinstance(answer, HostError):
                raise answer
        return answers

    def _sync(self, hosts):
        """Gives hosts the formula's modules. Returns those that took too long for that, a list."""
        functions = [f"saltutil.sync_{kind}" for kind in cmha_code.KINDS]
        where = environment(self.opts).get("saltenv")
        arguments = [[where] if where else [] for _ in functions]
        # why this master takes no job, says whoever asks next
        if not hosts or self._deaf():
            return []
        try:
            returned = self._returned(hosts, functions, arguments, _LONGEST_WITHOUT_CHANGE)
        except SaltException:
            return []
        return [host for host in hosts if returned.get(host) == cmha_together.LATE]

    def apply(self, hosts, *sls, **options):
        """Applies state files; raises a HostError that says which state failed where, and why."""
        # only in a list does Salt notice each file that is disabled
        files = list(sls) if options.get("test") else ",".join(sls)
        for host, states in self.need(hosts, "state.apply", files, **options).items():
            why = state_returns.why_failed(states, is_real=not options.get("test"))
            if why:
                raise HostError.of(Finding("state-failed", ERROR, why).on(host))

    def announced(self, site, pair, action, what, hosts):
        return cmha_progress.announced(self.opts, site, pair, action, what=what, hosts=hosts)

    def printed(self, line, at_once=False):
        return cmha_progress.printed(self.opts, line, at_once)


def is_master_down(opts):
    """Whether salt-master refuses connections at this moment."""
    where = (opts.get("interface"), opts.get("ret_port"))
    return all(where) and _refuses(*where)


def _refuses(host, port):
    """Whether nobody listens there. What else may be wrong is for who really has something to say."""
    try:
        socket.create_connection((host, int(port)), timeout=2).close()
    except ConnectionRefusedError:
        return True
    except (OSError, ValueError):
        return False
    return False


def environment(opts):
    """
    The environment that a job on a host has to name: ``saltenv`` and ``pillarenv``, those that aren't Salt's
    own default.

    opts
        The master's configuration.
    """
    default = {"saltenv": "base", "pillarenv": None}
    return {key: opts[key] for key, value in default.items() if opts.get(key) not in (None, value)}


def ask(opts, hosts, function, *arguments, **options):
    """
    Ask hosts by a Salt job.

    opts
        The master's configuration.
    hosts
        List of minion ids.
    function, arguments, options
        One of ``QUESTIONS``, or an execution function of Salt's own; and what it gets.

    Returns the answers by host; what is no answer is a ``HostError``, an exception that isn't raised.
    """
    return Master(opts).ask(hosts, function, *arguments, **options)


def busy(answers):
    """
    The hosts that did nothing, since they are busy with other states: what Salt says of these, by host.

    answers
        What a job that applies states returned, by host.
    """
    return {
        host: answer[0]
        for host, answer in answers.items()
        if isinstance(answer, list) and answer and _BUSY.match(str(answer[0]))
    }


def _still_busy(occupied):
    return HostError.of(
        Finding(
            "host-busy",
            ERROR,
            f"another state run is still in progress after {_LONGEST // 60} minutes ({_each(occupied)})",
            "wait until it has finished, or kill it (salt HOST saltutil.kill_job JID)",
            only_host(list(occupied)),
        )
    )


def _each(occupied):
    return "; ".join(f"{host}: {said}" for host, said in sorted(occupied.items()))


_SILENT = (cmha_presence.SILENT, cmha_presence.LATE, cmha_presence.NO_KEY, cmha_presence.NO_MASTER)


def is_outdated(answer: object) -> bool:
    """Whether there is no answer, since the host's modules aren't this master's."""
    states = (cmha_presence.WITHOUT_MODULES, cmha_presence.ANOTHER_VERSION)
    return isinstance(answer, HostError) and answer.state in states


def is_silent(answer):
    """
    Whether there is no answer, since the host isn't there, or can't be asked.

    answer
        One of those that ``ask`` returns.
    """
    return isinstance(answer, HostError) and answer.state in _SILENT


def is_late(answer):
    """
    Whether there is no answer yet, though the host is there and works at it.

    answer
        See ``is_silent``.
    """
    return isinstance(answer, HostError) and answer.state == cmha_presence.LATE


def _can_take_modules(answer):
    has_old_python = isinstance(answer, HostError) and answer.state == cmha_presence.OLD_PYTHON
    return not is_silent(answer) and not has_old_python


def _lacks_modules(answer):
    return isinstance(answer, HostError) and answer.state == cmha_presence.WITHOUT_MODULES


def _not_asked(host, error):
    return _error(cmha_presence.NO_MASTER, host, said=" ".join(str(error).split()))


def _look_seconds(function):
    return QUESTIONS[function].longest if function in QUESTIONS else None


def _answer(host, function, returned):
    excess = limits.excess(
        returned.get("ret") if isinstance(returned, dict) else None, limits.ANSWER
    )
    if not excess:
        return _checked_answer(host, function, returned)
    text = f"its answer to {function} {excess.text}, which exceeds cmha's limits"
    return HostError.of(Finding("host-error", ERROR, text, "see docs/pillar.md, Limits").on(host))


def _checked_answer(host, function, returned):
    if isinstance(returned, Exception):
        return _not_asked(host, returned)
    if returned == cmha_together.LATE:
        minutes = (_look_seconds(function) or _LONGEST_WITHOUT_CHANGE) / 60
        return _error(cmha_presence.LATE, host, function=function, minutes=f"{minutes:g}")
    silent = not returned or "ret" not in returned or "retcode" not in returned
    if silent or str(returned["ret"]).startswith("Minion did not return"):
        return _error(cmha_presence.SILENT, host)
    value = returned["ret"]
    if cmha_answers.is_failure(value) or (returned.get("retcode") and isinstance(value, str)):
        return _complaint(host, function, value)
    value = cmha_answers.taken(function, value)
    problem = cmha_answers.problem(function, value)
    if problem:
        return _error(cmha_presence.ANOTHER_VERSION, host, function=function, said=problem)
    return value


def _complaint(host, function, said):
    """What a host says in place of an answer."""
    if not isinstance(said, str):
        return _failure(host, host_findings.from_json(printable.data(said["failed"])))
    if said.removeprefix("ERROR: ").startswith((*_NO_DOOR, f"'{function}' is not available")):
        return _error(cmha_presence.WITHOUT_MODULES, host, function=function)
    if any(words in said for words in _OTHER_ARGUMENTS):
        first = said.splitlines()[0]
        if function.startswith(_SALTS_OWN):
            text = f'Salt itself failed with "{first}"'
            advice = "if the error recurs, set log_level_logfile: debug on the minion to log the traceback"
            return HostError.of(Finding("host-error", ERROR, text, advice).on(host))
        return _error(cmha_presence.ANOTHER_VERSION, host, function=function, said=first)
    if _TRACEBACK in said:
        last = said.strip().splitlines()[-1]
        crash = Finding(
            "internal-error",
            ERROR,
            f"{function} failed with {last}",
            "see the salt-minion log on that host",
        )
        return HostError.of(crash.on(host))
    return _failure(host, [Finding("host-error", ERROR, said.removeprefix("ERROR: ").strip())])


def _failure(host, findings):
    """For who calls them directly, cmha's modules begin an error with the minion id."""
    return HostError.of(
        *(
            Finding("host-error", ERROR, each.text.removeprefix(f"{host}: "), each.advice).on(host)
            for each in findings
        )
    )


def _error(state, host, **words):
    return HostError.of(cmha_presence.finding(state, host, **words), state=state)

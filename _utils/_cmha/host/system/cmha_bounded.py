"""
Start tools with a limit in time. A daemon that hangs lets whoever asks it wait, and a highstate that waits
for ever blocks every later one. And in a look, ask each only once: what was found in it is kept until it
ends.
"""

import contextlib
import functools
import json
import os
import re
import threading
import time

import salt.utils.files
import salt.utils.path
from salt.exceptions import CommandExecutionError

from _cmha.host.dunders import __context__, __grains__, __opts__, __salt__

# Seconds that a tool may take where nobody is in a hurry. Pacemaker's tools give their daemons 30 by
# themselves, where they give up at all.
_USUAL = 60
# Even where no time is left, a tool whose daemon is well has answered by then
_LEAST = 0.5
# What such a tool takes at most is no time lost
_QUICK = 1
# On a host that has more to do than it can, everything takes longer, up to so many times
_BUSIEST = 3

# The hurry that is on: seconds for each tool, and those that all may still lose. It is the module's own, and
# not in __context__, since the body of a ``with`` may be another loader's, as a beacon's is; and a thread's
# own, since Salt may run jobs as threads.
_NONE = (float("inf"), float("inf"))
_hurries = threading.local()

# Tools that only tell how things are. In a look each is asked once: to ask is most of what a look costs, and
# what is judged together is seen at one moment.
_TELL = {
    ("cibadmin", "--query"), ("corosync", "-v"), ("corosync-cmapctl",), ("corosync-objctl",),
    ("corosync-quorumtool", "-s"),
    ("crm_mon", "-1", "--inactive", "--output-as=xml"), ("crm_mon", "--as-xml", "--inactive"),
    ("crm_node", "--name"), ("crmadmin", "--dc_lookup", "--timeout=5000ms"),
    ("pacemakerd", "--features"), ("iptables-save", "-t", "filter"), ("ip6tables-save", "-t", "filter"),
}  # fmt: skip
_TELL_OF_SERVICES = (("systemctl", "show"), ("systemctl", "is-enabled"))
_INIT_SCRIPTS = "/etc/init.d/"
# Of these, what a program says of itself: that stays until its file is another one
_OF_ITSELF = (("corosync", "-v"), ("pacemakerd", "--features"))
_VERSION = re.compile(r"\d\.\d")
_KEPT = "cmha-programs.json"  # in the minion's own cache

# Where in __context__ is, by thread, what they have said in the look that is on. Salt may run jobs as
# threads; and a run of states has modules of its own, but this context.
_HEARD = "cmha.heard"

# Where in __context__ is what was said while the state files of a run were rendered, and since when
_RENDERED = "cmha.rendered"
# Seconds for which that counts for states, too
_STILL_TRUE = 10

# Exit codes of timeout(1): it ended the command; had to kill it a second later, and itself with it; can't do
# what it is told
_ENDED, _KILLED, _FAILED = 124, (137, -9), 125


def run(command, seconds=None, stdin=None, env=None, rstrip=True, *, clean_env=False):
    """
    Run a tool without a shell, and end it, with all that it has started, when it takes too long. What it
    reads and says isn't logged: it may hold secrets.

    command
        A list of words.
    seconds
        The most that it may take, a number; the default is 60, or less in a ``hurry``.
    stdin
        What it reads.
    env
        What is added to its environment.
    rstrip
        Whether white space is removed from the end of its output.
    clean_env
        Whether ``env`` is its whole environment.

    Returns what ``cmd.run_all`` does. Of a tool that was ended, ``retcode`` is 124, ``stdout`` empty,
    ``stderr`` says so, and there is ``late``, which is true.

    Raises ``CommandExecutionError`` where nothing can be limited: before coreutils 8.5 timeout(1) has no
    ``--kill-after``.

    Source: ``timeout(1)``.
    """
    if clean_env:
        return _answer(command, seconds, stdin=stdin, env=env, rstrip=rstrip, clean_env=True)
    if stdin is not None or not _only_tells(command):
        return _answer(command, seconds, stdin=stdin, env=env, rstrip=rstrip)
    asked = (*command, *sorted((env or {}).items()), rstrip)
    find = functools.partial(_answer, command, seconds, env=env, rstrip=rstrip)
    if tuple(command) in _OF_ITSELF:
        return dict(once(asked, lambda: _of_itself(command, find)))
    return dict(once(asked, find))


def _of_itself(command, find):
    """To start it takes longer than most of what a state does when there is nothing to do."""
    path = salt.utils.path.which(command[0])
    if path is None:
        return find()
    file = os.stat(path)
    name = f"{path} {file.st_ino} {file.st_size} {file.st_mtime_ns}"
    kept = _kept()
    if name not in kept:
        answer = find()
        if answer["retcode"] != 0 or not _VERSION.search(answer["stdout"]):
            return answer
        others = {each: said for each, said in kept.items() if not each.startswith(f"{path} ")}
        kept = {**others, name: [answer["stdout"], answer["stderr"]]}
        _keep(kept)
    stdout, stderr = kept[name]
    return {"retcode": 0, "stdout": stdout, "stderr": stderr}


def _kept():
    try:
        with salt.utils.files.fopen(os.path.join(__opts__["cachedir"], _KEPT)) as file:
            return {name: [str(out), str(error)] for name, (out, error) in json.load(file).items()}
    except (OSError, ValueError, TypeError, AttributeError):
        return {}


def _keep(said):
    path = os.path.join(__opts__["cachedir"], _KEPT)
    with contextlib.suppress(OSError):  # then it is asked again the next time
        with salt.utils.files.fopen(f"{path}.{os.getpid()}", "w") as file:
            json.dump(said, file)
        os.replace(file.name, path)


def _answer(command, seconds, stdin=None, **options):
    limit = min(seconds or _USUAL, _limit())
    began = time.monotonic()
    try:
        answer = __salt__["cmd.run_all"](
            ["timeout", "--kill-after=1", str(limit), *command],
            python_shell=False,
            stdin=stdin,
            output_loglevel="quiet",
            ignore_retcode=True,
            **options,
        )
    except CommandExecutionError as error:
        # Salt 3006 puts stdin and the environment into its text
        why = getattr(error.__context__, "strerror", None) or "Salt can't create the process"
        raise CommandExecutionError(
            f"{__grains__['id']}: {command[0]} can't be started: {why}"
        ) from None
    took = time.monotonic() - began
    late = answer["retcode"] in (_ENDED, *_KILLED) and took >= limit
    _lose(took if late else max(took - _QUICK * _crowd(), 0))
    if late:
        said = f"{command[0]} doesn't answer within {limit:g} s"
        return {**answer, "retcode": _ENDED, "stdout": "", "stderr": said, "late": True}
    if answer["retcode"] == _FAILED and answer["stderr"].startswith("timeout: "):
        raise CommandExecutionError(
            f"{__grains__['id']}: {command[0]} can't be started with a timeout: {answer['stderr'].strip()}"
        )
    return answer


def _only_tells(command):
    if command[0].startswith(_INIT_SCRIPTS):
        return command[1:] == ["status"]
    return tuple(command) in _TELL or tuple(command[:2]) in _TELL_OF_SERVICES


def look():
    """
    For modules: while the body runs, a tool that only tells how things are is asked once, also by states that
    are tested in it. Nothing may be changed meanwhile.
    """
    return _listening(_heard(), True)


def rendering():
    """
    For modules that state files ask while they are rendered: as ``look``, and all of these looks are one. Of
    a run of states all files are rendered before the first state does something.
    """
    return _listening(_heard(), True, _rendered()[1])


def unchanged(running):
    """
    For states, to see whether there is anything to do: as ``look``. As long as no state of this run has
    changed anything, what was said while it was rendered still counts, for ten seconds.

    running
        What the run has done so far, Salt's ``__running__``.
    """
    since, said = _rendered()
    is_true = time.monotonic() - since < _STILL_TRUE and not any(
        map(_did_something, running.values())
    )
    return _listening(_heard(), True, said if is_true else None)


def _rendered():
    return once_a_run(_RENDERED, lambda: (time.monotonic(), {}))


def _did_something(state):
    """Who failed may have; and who runs beside the others is still at it."""
    return bool(state.get("changes")) or state.get("result") is not True or "proc" in state


def once_a_run(what, find):
    """
    For modules and states: what was found in this run of states is found once; outside of one, each time. A
    run is told from another by the file client that it has put into the context.

    what
        Its name in ``__context__``. Who takes it away there has it found anew.
    find
        What is called to find it.
    """
    run_ = __context__.get("fileclient")
    found_in, found = __context__.get(what, (None, None))
    if run_ is None or found_in is not run_:
        found = find()
        __context__[what] = (run_, found)
    return found


def once(what, find):
    """
    For modules: what was found in the look that is on is found once; without one, each time.

    what
        Its name: a tuple.
    find
        What is called to find it.
    """
    heard = _heard().get(threading.get_ident())
    if heard is None:
        return find()
    if what not in heard:
        heard[what] = find()
    return heard[what]


def hurry(seconds, together):
    """
    For modules: as ``look``, and while the body runs, no tool that is run here takes longer, nor do all of
    them together when they don't answer. A tool that answers within a second costs nothing of that. A busy
    host has up to three times as long.

    seconds
        For each of them.
    together
        For all of them.
    """
    return _entered((seconds, together), _heard(), True)


def patience():
    """
    For modules: while the body runs no hurry is on, and it takes nothing of the time of what comes after it.
    If it takes longer than a quick tool, all is asked anew afterwards.
    """
    return _entered(_NONE, _heard(), False)


def _heard():
    return __context__.setdefault(_HEARD, {})


@contextlib.contextmanager
def _entered(hurry_, heard, is_look):
    before, _hurries.on = _hurry(), hurry_
    try:
        with _listening(heard, is_look):
            yield
    finally:
        _hurries.on = before


@contextlib.contextmanager
def _listening(heard, is_look, said=None):
    """In a look within a look what was said already counts; after a slow body that is none, nothing does."""
    thread, began = threading.get_ident(), time.monotonic()
    before = heard.pop(thread, None)
    if is_look:
        fresh = {} if said is None else said
        heard[thread] = fresh if before is None else before
    try:
        yield
    finally:
        heard.pop(thread, None)
        if before is not None:
            is_recent = is_look or time.monotonic() - began < _QUICK
            heard[thread] = before if is_recent else {}


def stretched(seconds):
    """
    How long something takes on this host now that takes so long at most where nothing else is done.

    seconds
        A number.
    """
    return round(seconds * _crowd(), 1)


def hurried():
    """Whether a ``hurry`` is on: then nothing is asked that has no limit of its own."""
    return _hurry() is not _NONE


def _hurry():
    return getattr(_hurries, "on", _NONE)


def _limit():
    return stretched(max(min(_hurry()), _LEAST))


def _lose(seconds):
    if hurried():
        usual, left = _hurry()
        _hurries.on = (usual, left - seconds / _crowd())


def _crowd():
    """How many times as long everything takes, since others want this host's processors as well."""
    try:
        load = os.getloadavg()[0]
    except OSError:
        return 1
    return min(max(load / (os.cpu_count() or 1), 1), _BUSIEST)

"""
Call a resource agent's monitor by hand, as the guide does before the resource is configured.
"""

import contextlib
import os
import re

import salt.utils.files
import salt.utils.path
from salt.exceptions import CommandExecutionError

from _cmha.cloudera.host_files import USER
from _cmha.host.dunders import __grains__
from _cmha.host.system import cmha_bounded, cmha_services
from _cmha.util import processes, regular_file
from _cmha.util.findings import WARNING, Finding
from _cmha.util.processes import read_stat

# Pacemaker's OCF_ROOT; the path is the guide's.
_OCF_ROOT = "/usr/lib/ocf"
_INIT_SCRIPTS = "/etc/init.d"
_RUN = "/run"
_OCF_ANSWERS = {0: "running", 7: "stopped"}
_OCF_ERR_GENERIC = 1
# Its failure is that of roles which run without it
_WITH_ROLES = "ocf:cm:agent"
# LSB 5, Init Script Actions: dead and a pid file is there; dead and a lock file is there; not running. To
# Pacemaker each of them is stopped.
_LSB_ANSWERS = {0: "running", 1: "stopped", 2: "stopped", 3: "stopped"}
# OCF's success, and not implemented
_VALID = (0, 3)
# With these the libraries of Red Hat's, Debian's and SUSE's init scripts don't pass on to systemd
_PAST_SYSTEMD = dict.fromkeys(
    ("SYSTEMCTL_SKIP_REDIRECT", "_SYSTEMCTL_SKIP_REDIRECT", "SYSTEMD_NO_WRAP"), "1"
)


class _Neither(CommandExecutionError):
    """An agent that says neither that its service runs nor that it is stopped."""

    def __init__(self, text, code):
        super().__init__(text)
        self.code = code


def monitor(agent, params=None):
    """
    Ask a resource agent on this host whether its service runs.

    agent
        ``ocf:PROVIDER:TYPE``, ``lsb:NAME`` or ``systemd:UNIT``, as in a primitive.
    params
        The parameters of an ocf agent, a mapping.

    Returns ``running`` or ``stopped``.

    Raises CommandExecutionError when the agent isn't there, or answers neither.
    """
    standard, _, rest = agent.partition(":")
    asking = {"ocf": _ocf, "lsb": _lsb, "systemd": _service, "service": _service}
    if standard not in asking:
        raise CommandExecutionError(
            f"resource agent {agent}: the class is {standard}, but must be one of {', '.join(asking)}"
        )
    return asking[standard](rest, params or {})


def installed(agent):
    """
    Whether a resource agent is on this host. Starts no process, but for systemd's units.

    agent
        As in a primitive: ``ocf:PROVIDER:TYPE``, ``lsb:NAME``, ``systemd:UNIT``, ``stonith:TYPE``.

    A kind of agent that can't be looked up in the file system counts as installed.
    """
    standard, _, rest = agent.partition(":")
    if standard == "ocf":
        return os.access(_ocf_path(rest), os.X_OK)
    if standard == "lsb":
        return os.access(os.path.join(_INIT_SCRIPTS, rest), os.X_OK)
    if standard == "systemd":
        return _unit(rest, agent)["there"] is not False
    if standard == "stonith" and rest.startswith("fence_"):
        return bool(salt.utils.path.which(rest))
    return True


def runs(agent, params=None):
    """
    Whether a resource agent's service runs on this host, for who wants to know and not to judge the agent: a
    service that is dead doesn't run, also where its script has another exit code for that than Pacemaker
    wants.

    agent, params
        See ``monitor``.

    Returns a mapping: ``running``, a boolean, or ``None`` when nobody can tell; ``text``, what was said;
    ``left``, whether something of it is there: the roles of Cloudera Manager Agent without the agent.
    """
    unit = _unit(_service_of(agent), agent)
    return _state_of(agent, params or {}, unit, _script_status(agent, unit))


def seen(agent, params=None, service=None):
    """
    As ``runs``, and whether the agent could start its service, and what its process does. Each of them is
    asked once.

    agent, params
        See ``monitor``.
    service
        Name of the service that it starts; the default is what an lsb or systemd agent is called.

    Returns what ``runs`` does, and:

    - ``fault``: why the agent couldn't start its service on this host, as far as that is seen beforehand:
      it isn't there or may not be executed, its unit is masked, or it finds its own parameters wrong; or
      ``None``
    - ``frozen``: how the service's main process is there and does nothing, stopped by a signal or a debugger;
      or ``None``. ``frozen_pid``: the id of that process

    Source: ``systemctl(1)``, show; ``proc(5)``, state; the files in /run where init scripts note a process.
    """
    params, service = params or {}, service or _service_of(agent)
    unit = _unit(service, agent)
    said = _script_status(agent, unit)
    frozen = _frozen(service, unit) if service else None
    return {
        **_state_of(agent, params, unit, said),
        "fault": _fault(agent, params, unit, said),
        "frozen": frozen and f"its process {frozen} is suspended",
        "frozen_pid": frozen,
    }


def main_process(service):
    """
    The id of a service's main process, by systemd or else by its pid file; or ``None``.

    service
        The service's name.
    """
    unit = _unit(service, f"lsb:{service}")
    alive = [pid for pid in _main_processes(service, unit) if os.path.exists(f"/proc/{pid}")]
    return int(unit["pid"] if unit["pid"] in alive else min(alive)) if alive else None


def fault(agent, params=None):
    """
    Why an agent couldn't start its resource on this host, as ``seen`` has it, in a line; or ``None``.

    agent, params
        See ``monitor``.
    """
    # that systemd is late says nothing of this resource
    unit = {**_unit(_service_of(agent), agent), "late": None}
    found = _fault(agent, params or {}, unit, None)
    return found and found.line


def _service_of(agent):
    standard, _, name = agent.partition(":")
    return name if standard in ("lsb", "systemd", "service") else None


# --- the unit ------------------------------------------------------------------------------------


def _unit(service, agent):
    """
    What the host's service manager knows of the service that an agent starts: ``name``; ``there``, ``active``
    and ``masked``; ``pid``, of its main process, or "0"; ``late``, that it doesn't answer. Salt's module
    ``service`` asks without a limit: only where there is no systemd, and no script that is asked itself.
    """
    unknown = {"name": service, "there": None, "active": None, "masked": False, "pid": "0"}
    if service is None:
        return unknown
    if __grains__.get("init") != "systemd":
        if agent.partition(":")[0] in ("lsb", "ocf"):
            return unknown
        return {**unknown, **cmha_services.seen(service)}
    try:
        seen = cmha_services.unit(service)
    except CommandExecutionError as error:
        return {**unknown, "late": str(error)}
    return {**seen, "name": service, "there": seen["there"] and not seen["broken"]}


def _frozen(service, unit):
    for pid in _main_processes(service, unit):
        if read_stat(f"/proc/{pid}")[1][:1] in (["T"], ["t"]):
            return int(pid)
    return None


def _main_processes(service, unit):
    found = {unit["pid"]}
    for note in (f"{_RUN}/{service}/{service}.pid", f"{_RUN}/{service}.pid"):
        with contextlib.suppress(OSError, ValueError):
            pid = int(regular_file.read(note, 20))
            uids = {*processes.uids_with(USER), os.lstat(note).st_uid}
            if not processes.is_stranger(f"/proc/{pid}", uids, [service]):
                found.add(str(pid))
    return {pid for pid in found if pid.isdecimal() and pid != "0"}


# --- the agent -----------------------------------------------------------------------------------


def _script_status(agent, unit):
    """
    What the script of an lsb agent says of its service, as ``bounded.run`` returns it. ``None`` where there
    is none that could be asked; of a masked unit Debian's scripts say 0 to everything.
    """
    standard, _, name = agent.partition(":")
    path = os.path.join(_INIT_SCRIPTS, name)
    if standard != "lsb" or unit["masked"] or _why_no_script(path):
        return None
    if __grains__.get("init") == "systemd" and cmha_services.hides_death(name):
        return cmha_bounded.run([path, "status"], env=_PAST_SYSTEMD)
    return cmha_bounded.run([path, "status"])


def _state_of(agent, params, unit, said):
    """See ``runs``."""
    standard, _, name = agent.partition(":")
    state = {"text": "", "left": False}
    if standard == "lsb":
        return state | _state_by_script(os.path.join(_INIT_SCRIPTS, name), unit, said)
    if standard in ("systemd", "service"):
        running = unit["active"] if unit["there"] else None
        return state | {"running": running, "text": _why_unknown(unit)}
    try:
        return state | {"running": monitor(agent, params) == "running"}
    except _Neither as error:
        is_left = agent == _WITH_ROLES and error.code == _OCF_ERR_GENERIC
        return {"running": None, "text": str(error), "left": is_left}
    except CommandExecutionError as error:
        return state | {"running": None, "text": str(error)}


def _why_unknown(unit):
    if unit["there"]:
        return ""
    return unit.get("late") or f"no service {unit['name']} on {__grains__['id']}; install it first"


def _state_by_script(path, unit, said):
    if unit["masked"]:
        return {"running": unit["active"], "text": "is masked"}
    if said is None:
        return {"running": None, "text": f"{path} {_why_no_script(path)}"}
    if _is_broken(path, said):
        return {"running": None, "text": f"{path} can't be run: {_last_line(said)}"}
    code, text = said["retcode"], _last_line(said)
    running = _LSB_ANSWERS[code] == "running" if code in _LSB_ANSWERS else None
    return {"running": running, "text": f"exit code {code}, {text}" if running is None else text}


def _fault(agent, params, unit, said):
    standard, _, name = agent.partition(":")
    if standard in ("lsb", "ocf"):
        broken = _broken_script(agent, params, said)
        if broken:
            return _cannot_start(broken)
    elif standard in ("systemd", "service") and unit["there"] is False:
        return _cannot_start(f"{agent} is missing: systemd has no unit {name}")
    # init scripts, too, pass on to systemd
    if unit["masked"]:
        return _cannot_start(f"{unit['name']} is masked", f"run systemctl unmask {unit['name']}")
    return _cannot_start(unit["late"]) if unit.get("late") else None


def _cannot_start(text, advice=None):
    return Finding("service-cannot-start", WARNING, text, advice)


def _broken_script(agent, params, said):
    """Why the file of an lsb or ocf agent can't do its work."""
    standard, _, name = agent.partition(":")
    path = os.path.join(_INIT_SCRIPTS, name) if standard == "lsb" else _ocf_path(name)
    why = _why_no_script(path)
    if why:
        return f"{agent} {why}: {path}"
    if standard == "ocf":
        return _invalid(path, name, params)
    return f"{agent} can't be run: {_last_line(said)}" if said and _is_broken(path, said) else None


def _why_no_script(path):
    if not os.path.exists(path):
        return "is missing"
    if not os.path.isfile(path) or not os.access(path, os.X_OK):
        return "can't be executed"
    # it says with success that its service runs, whatever one asks
    return None if os.path.getsize(path) else "is empty"


def _invalid(path, name, params):
    said = cmha_bounded.run([path, "validate-all"], env=_ocf_environment(name, params))
    # who says nothing, says nothing of its fitness
    if said["retcode"] in _VALID or said.get("late"):
        return None
    # IPaddr2's last line is only "[findif] failed"; the first error names the interface
    logged = re.search(r"\bERROR: (.+)", said["stderr"])
    why = logged[1] if logged else _last_line(said)
    return f"ocf:{name} fails validation on this host: exit code {said['retcode']}, {why}"


def _is_broken(path, answer):
    """
    Whether a script says nothing of its service, since the system, or its shell, can't run it to its end: the
    shell then says where in the script, in words of its own.
    """
    if answer["retcode"] in (126, 127):
        return True
    # a program that it misses is another matter
    by_the_shell = re.search(
        rf"^{re.escape(path)}: (line )?\d+: (\.: |.*[Cc]annot fork|fork: |[Ss]yntax error|"
        r".*(functions|rc\.status): No such)",
        answer["stderr"],
        re.MULTILINE,
    )
    return answer["retcode"] in (1, 2) and bool(by_the_shell)


def _ocf_path(name):
    provider, _, kind = name.partition(":")
    return os.path.join(_OCF_ROOT, "resource.d", provider, kind)


def _ocf(name, params):
    path = _ocf_path(name)
    _need(path, f"ocf:{name}")
    return _answer([path, "monitor"], _OCF_ANSWERS, _ocf_environment(name, params))


def _ocf_environment(name, params):
    kind = name.rpartition(":")[2]
    given = {f"OCF_RESKEY_{key}": str(value) for key, value in params.items()}
    return {**given, "OCF_ROOT": _OCF_ROOT, "OCF_RESOURCE_INSTANCE": f"{kind}-by-hand"}


def _lsb(name, _):
    path = os.path.join(_INIT_SCRIPTS, name)
    _need(
        path,
        f"lsb:{name}",
        f"; if the service is a systemd unit, set agent: systemd:{name} in pillar",
    )
    return _answer([path, "status"], _LSB_ANSWERS)


def _service(name, _):
    unit = _unit(name, f"service:{name}")
    if not unit["there"]:
        raise CommandExecutionError(_why_unknown(unit))
    return "running" if unit["active"] else "stopped"


def _need(path, agent, hint=""):
    if not os.access(path, os.X_OK):
        raise CommandExecutionError(
            f"resource agent {agent}: {path} is missing or not executable on "
            f"{__grains__['id']}{hint}"
        )


def _answer(command, answers, environment=None):
    done = cmha_bounded.run(command, env=environment)
    if done["retcode"] not in answers or (answers is _LSB_ANSWERS and _is_broken(command[0], done)):
        raise _Neither(
            f"{' '.join(command)} on {__grains__['id']} reports neither running nor stopped: "
            f"exit code {done['retcode']}, {_last_line(done)}",
            done["retcode"],
        )
    return answers[done["retcode"]]


def _last_line(answer):
    """What a command said last."""
    return ((answer["stderr"] or answer["stdout"]).strip().splitlines() or ["nothing"])[-1]

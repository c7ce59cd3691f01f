"""
Fence agents, asked before a cluster counts on them; and the passwords that they read.
"""

import contextlib
import os
import re
import stat
import time

import salt.utils.files
import salt.utils.path
from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration as cib_configuration
from _cmha.fencing import devices as cmha_fencing
from _cmha.fencing import packages as cmha_fence_packages
from _cmha.fencing import passwords as cmha_fence_passwords
from _cmha.fencing import sbd as fencing_sbd
from _cmha.fencing import secret_files, stop_timeout
from _cmha.host.configuration import crm_change, fencing_map
from _cmha.host.corosync import cmha_corosync
from _cmha.host.dunders import __grains__, __pillar__
from _cmha.host.fencing import cib_copies, fencer_environment
from _cmha.host.pacemaker import crm, crm_agents
from _cmha.host.sbd import cmha_sbd
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import fence_agents
from _cmha.pacemaker import meta_attributes as cib_meta
from _cmha.pacemaker import values as cib_values
from _cmha.pillar import spelling
from _cmha.util import masking, private_file
from _cmha.util import versions as version_order
from _cmha.util.findings import WARNING, Finding
from _cmha.util.host_fault import HostFaultError

# Of an agent's status
_ON, _OFF = 0, 2
_SAYS_OFF = re.compile(r"^Status: OFF$", re.MULTILINE)
# What the fencer says after its devices, in words that have changed; and its own device
_COUNTED = re.compile(r"(?:no|\d+) (?:fence |fencing )?devices? found", re.IGNORECASE)
_OF_A_WATCHDOG = "watchdog"
# What Pacemaker's program for agents of cluster-glue says when one fails: no more than that
_SAYS_NO = re.compile(r"failed: .* ?\d+$")
_MODE = 0o700  # of the directory that has the passwords
# Pacemaker's versions: that knows pcmk_delay_base; that prefers plug to port, where an agent knows both
_KNOWS_DELAY_BASE, _KNOWS_DELAYS_OF_NODES, _TAKES_PLUG = "1.1.18", "2.1.2", "3.0.1"
# Seconds for an agent: as long as Pacemaker's own monitor of a short device may take, a BMC can be slow
_PATIENCE = 60
# By this an agent knows that somebody else limits its time, and leaves its own limits out
_AS_PACEMAKER = {"PCMK_service": "pacemaker-fenced"}

# Corosync waits for all nodes before it gives any quorum; and how it is told not to
_WAITS_FOR_ALL = re.compile(r"^runtime\.votequorum\.wait_for_all_status \(u8\) = 1$", re.MULTILINE)
_NO_MORE_WAITING = ("quorum.cancel_wait_for_all", "u8", "1")


def on(xml=None):
    """Whether this host's cluster, be it stopped, fences: by a device, by watchdogs, or manually."""
    there = cib_configuration.model(xml or crm.query(), ["properties", "primitives", "templates"])
    has_devices = any(
        fence_agents.is_one(each["agent"])
        for section in ("primitives", "templates")
        for each in there[section].values()
    )
    fences = has_devices or bool(cmha_sbd.timeout(there["properties"]))
    return fences and cib_values.fences(there["properties"])


def unproven(devices):
    """
    Those fence devices that the cluster doesn't have as they are declared, or doesn't count on, since fencing
    isn't on; and those whose password on this host isn't pillar's.

    devices
        Mapping by name, see ``cmha_fencing.devices``.

    Returns a list of names.
    """
    there = cib_configuration.model(crm.query(), ["properties"])["properties"]
    is_on = cib_values.fences(there)
    changes = crm_change.plan(declared=_declared(devices))["changes"]
    touched = {path.split(":")[1] for path in changes if not stop_timeout.is_change_of_it(path)}
    touched |= {kept["device"] for kept in _passwords() if not _has(kept)}
    return [
        name
        for name, each in devices.items()
        if touched.intersection((name, *each["template"])) or (each["on"] and not is_on)
    ]


def _declared(devices):
    """As pillar declares them: a device of a template is compared with a device of a template."""
    found = {"primitives": {}, "templates": {}, "allow_unknown": []}
    for name, each in devices.items():
        found["primitives"][name] = each["primitive"]
        found["templates"].update(each["template"])
        found["allow_unknown"] = each["allow_unknown"]
    return {key: value for key, value in found.items() if value}


def there(nodes):
    """
    The fence devices that the cluster has, as this host sees them, for whoever declares none and turns
    fencing on. One that somebody has stopped is left out, if there are others.

    nodes
        The names of the cluster's two nodes.

    Returns what ``cmha_fencing.devices`` does.
    """
    xml = crm.query()
    pacemaker = cib_configuration.model(
        xml, ["primitives", "templates", "locations", "fencing_levels"]
    )
    pair = {
        "pacemaker": {**pacemaker, "properties": {"stonith-enabled": "true"}},
        "nodes": [{"name": name} for name in nodes],
        "fencing": {"devices": []},
    }
    found = cmha_fencing.devices(pair, crm.node())
    stopped, model = cib_meta.stopped_at, cib_configuration.model(xml)
    return {name: each for name, each in found.items() if not stopped(model, name)} or found


def undeclared(devices):
    """
    The parameters that the cluster has of devices that pillar declares in short, and pillar hasn't: Pacemaker
    goes on using them. Those of a device that gets another agent go with the old one.

    devices
        See ``unproven``.

    Returns a list of tuples: device, parameter, and whether that says where cmha keeps the password.
    """
    there = _primitives()
    is_kept = cmha_fence_passwords.is_there
    found = []
    for name, each in devices.items():
        if each["short"] and there.get(name, {}).get("agent") == each["agent"]:
            params = _staying(there[name].get("params", {}), each["params"]).items()
            left = [(name, key, is_kept(said)) for key, said in params if key not in each["params"]]
            # what else says how a password is passed goes with it
            found += [one for one in left if one[2]] or left
    return found


def _staying(in_cib: dict, declared: dict) -> dict:
    """Of a device's parameters, those that the CIB still has once it has the declared ones."""
    gone = fence_agents.superseded(in_cib, declared)
    return {name: value for name, value in in_cib.items() if name not in gone}


def unconfigured(xml=None):
    """
    The devices with which Pacemaker's fencer would fence from here, and which the configuration doesn't have:
    Pacemaker 2.0.5 can go on with one that was renamed.

    xml
        The CIB as text, for whoever has it already.

    Returns a list of names.

    Raises ``CommandExecutionError`` when the fencer doesn't say.

    Source: ``stonith_admin(8)``; Pacemaker's pull request 2262.
    """
    answer = cmha_bounded.run(["stonith_admin", "--list-registered"])
    said = answer["stdout"] + answer["stderr"]
    if answer["retcode"] != 0 and not _COUNTED.search(said):
        lines = " ".join(said.split())[:300]
        raise CommandExecutionError(
            f"{__grains__['id']}: stonith_admin --list-registered failed: {lines}"
        )
    held = {line.strip() for line in answer["stdout"].splitlines()} - {"", _OF_A_WATCHDOG}
    there = _primitives(xml)
    return sorted(
        name for name in held if len(name.split()) == 1 and name.partition(":")[0] not in there
    )


def unknown(devices):
    """
    What the installed Pacemaker would pass over in fence devices: it knows ``pcmk_delay_base`` since 1.1.18,
    and one for each node since 2.1.2.

    devices
        See ``unproven``.

    Returns a list of lines.
    """
    version = crm.version()
    said = {
        name: str(each["params"]["pcmk_delay_base"])
        for name, each in devices.items()
        if str(each["params"].get("pcmk_delay_base", "0s")) != "0s"
    }
    if not version or not said:
        return []
    is_before = version_order.is_before
    if is_before(version, _KNOWS_DELAY_BASE):
        what, instead = "pcmk_delay_base", "set pcmk_delay_max on one of the two devices"
    elif is_before(version, _KNOWS_DELAYS_OF_NODES):
        what, instead = "a pcmk_delay_base for each node", "set a single value, on one device"
        said = {name: base for name, base in said.items() if ":" in base}
    else:
        return []
    return [
        f"{name} has {what}, which Pacemaker {version} doesn't support, so both hosts would be fenced if "
        f"the network between them is cut; {instead}"
        for name in said
    ]


def ask(  # noqa: PLR0917
    agent, params, target, device=None, online=True, seconds=_PATIENCE, with_cib=False
):
    """
    Ask the agent of a fence device whether a node is on, in the fencer's environment. Nothing is switched.

    agent
        As in a primitive: ``stonith:fence_ipmilan``.
    params
        The device's parameters. The agent reads them from its standard input, as from Pacemaker.
    target
        The node's name.
    device
        Its name, when the password is to be the one that pillar has, and not the one that this host keeps.
    online
        Whether the cluster has the node online: then it isn't off.
    seconds
        The most that it may take, on a host that isn't busy.
    with_cib
        Also give it the parameters that only the CIB has of ``device``, as a password that pillar leaves
        there.

    Returns a mapping: ``works``, ``None`` for a device that isn't asked (an agent of another kind, a secret
    that Pacemaker keeps itself); ``why``, a finding, where it doesn't work or wasn't asked; and ``late``,
    whether it was given up. An agent of cluster-glue, and one that has no ``status``, says whether the device
    answers, and not whether the node is on.

    Source: ``fence_ipmilan(8)``, "STDIN PARAMETERS"; ``fence_legacy(8)``.
    """
    if with_cib:
        said = {name: value for name, value in params.items() if not masking.is_masked(value)}
        params = {**_staying(_params_in_cib(device, agent), said), **said}
    if fence_agents.has_secrets_of_pacemaker(params):
        return _answer(
            None,
            _cannot_fence(
                f"{agent} wasn't tested: Pacemaker stores its secrets (crm resource secret)"
            ),
        )
    program = fence_agents.program(agent)
    plugin = fence_agents.plugin(agent)
    if not program and not plugin:
        return _answer(
            None, _cannot_fence(f"{agent} wasn't tested: cmha can't run that kind of agent")
        )
    path = salt.utils.path.which(program or fence_agents.CALLS_PLUGINS)
    if path is None:
        return _answer(False, _there_is_no(program or plugin))
    known = list(crm_agents.parameters(agent) or {})
    twice = fence_agents.plugs_twice(params, known, _takes())
    if twice:
        return _answer(False, _two_plugs(params, twice))
    of_sbd = cmha_sbd.environment() if fencing_sbd.writes_to_disk(agent) else {}
    env = {**fencer_environment.read(__grains__.get("init")), **of_sbd, **_AS_PACEMAKER}
    if any(map(cib_values.is_secret_file, params.values())):
        path = secret_files.wrapper_path(agent)
    with _with_passwords(path, params, device) as (path, tried):
        if not os.path.exists(path):
            return _answer(False, _there_is_no_wrapper(path))
        if program:
            actions = crm_agents.actions(agent)
            question = fence_agents.question(tried, target, known, actions, _takes())
        else:
            question = fence_agents.question_to_plugin(agent, tried)
        limit = cmha_bounded.stretched(seconds)
        said = cmha_bounded.run([path], stdin=question, seconds=limit, env=env, clean_env=True)
    return _judged(said, params, target, online)


def strangers(devices, has_plugins=True):
    """
    Fence devices whose agent isn't on this host, and in no package that cmha knows: most are mistyped.

    devices
        Mapping by name, see ``cmha_fencing.devices``.
    has_plugins
        Whether the platform has the agents of cluster-glue.

    Returns a list of findings.
    """
    found = {
        name: fence_agents.program(each["agent"])
        for name, each in devices.items()
        if not cmha_fence_packages.knows(each["agent"])
    }
    missing = [
        _there_is_no(program).preceded_by(f"{name}: ")
        for name, program in found.items()
        if program and not salt.utils.path.which(program)
    ]
    return missing if has_plugins else missing + _unsupported_plugins(devices)


def _unsupported_plugins(devices):
    if all(map(salt.utils.path.which, (fence_agents.CALLS_PLUGINS, "stonith"))):
        return []  # somebody has brought them
    plugin = fence_agents.plugin
    return [
        Finding(
            "fence-agent-missing",
            WARNING,
            f"{name}: {plugin(each['agent'])} is an agent of cluster-glue, which this distribution's "
            "Pacemaker doesn't support",
            "use an agent of fence-agents, such as fence_ipmilan",
        )
        for name, each in devices.items()
        if plugin(each["agent"])
    ]


def _there_is_no(agent):
    question = cmha_fence_packages.suggest(agent)
    advice = "name its package in cmha:fencing:packages"
    advice = f"{question} Otherwise, {advice}" if question else advice
    return Finding(
        "fence-agent-missing", WARNING, f"the fence agent {agent} isn't installed", advice
    )


def _there_is_no_wrapper(path: str) -> Finding:
    return _cannot_fence(
        f"{path}, which gives the fence agent its secrets, is missing",
        "run the orchestration, with the device's secrets in pillar",
    )


def _judged(said, params, target, online):
    # what Python itself can't start ends as who says OFF
    is_off = said["retcode"] == _OFF and _SAYS_OFF.search(said["stdout"])
    if said["retcode"] == _ON or (is_off and not online):
        return _answer(True)
    if is_off:
        line = (
            f"the device reports that {target} is off, but {target} is online, so the device controls a "
            "different host"
        )
        return _answer(False, _cannot_fence(line))
    secrets = [kept["password"] for kept in _passwords()]
    line = fence_agents.answer(said["stderr"] or said["stdout"], params, secrets)
    if _SAYS_NO.match(line):
        line = (
            "the device refused the request or didn't answer; the fence agent's messages are in the "
            "system log"
        )
    return _answer(False, _cannot_fence(line), late=bool(said.get("late")))


def _takes():
    """Which name of two Pacemaker takes for an agent's plug."""
    version = crm.version()
    old = version and version_order.is_before(version, _TAKES_PLUG)
    return "port" if old else "plug"


def _two_plugs(params, sent):
    (own,) = {"port", "plug"} - {sent}
    return _cannot_fence(
        f"the device has {own}={params[own]}, and Pacemaker would also send the node's name as {sent}, so "
        "the agent may switch the wrong machine",
        f"add pcmk_host_argument: {own} to the device's params",
    )


def fence(node, seconds=1200):
    """Have Pacemaker fence a node: its power is taken away, without a shutdown, and given back.

    Source: ``stonith_admin(8)``.
    """
    command = ["stonith_admin", "--reboot", node, "--timeout", str(_for_a_device())]
    began = time.monotonic()
    done = cmha_bounded.run(command, seconds=seconds)
    took = time.monotonic() - began
    if done.get("late"):
        raise HostFaultError(
            f"{__grains__['id']}: the fencing of {node} has no result yet: it is still in progress after "
            f"{took:.0f} s",
            f"see stonith_admin --history {node}",
        )
    if done["retcode"] != 0:
        said = fence_agents.answer(done["stderr"] or done["stdout"], {})
        raise CommandExecutionError(f"{__grains__['id']}: {node} wasn't fenced: {said}")
    history = cmha_bounded.run(["stonith_admin", "--history", node])
    lines = [line.strip() for line in history["stdout"].splitlines() if node in line]
    return {
        "seconds": took,
        "said": lines[0] if lines else "Pacemaker's fencing history has no entry for this node",
    }


def _for_a_device():
    """Seconds that the cluster gives a device which doesn't say itself how long it may take."""
    there = cib_configuration.model(crm.query(), ["properties"])["properties"]
    return max(fence_agents.time_for({}, there) // 1000, 1)


def confirm_off(node, with_quorum=True):
    """Tell Pacemaker that a node, whose end it waits for, has no power, as a person has seen; and Corosync,
    if it waits for that node since both were down.

    Source: ``stonith_admin(8)``, "--confirm"; ``votequorum(5)``, "wait_for_all".
    """
    answer = cmha_bounded.run(["stonith_admin", "--confirm", node])
    if answer["retcode"] != 0:
        said = fence_agents.answer(answer["stderr"] or answer["stdout"], {})
        raise CommandExecutionError(
            f"{__grains__['id']}: Pacemaker didn't accept the confirmation that {node} is off: {said}"
        )
    if with_quorum:
        stop_waiting_for_all()


def has_power(agent: str, params: dict, node: str) -> bool:
    """Whether a device that switches power says "on"."""
    switches_power = "power_timeout" in (
        crm_agents.parameters(agent) or ()
    ) and not fencing_sbd.writes_to_disk(agent)
    return (
        switches_power
        and {"reboot", "status"} <= set(crm_agents.actions(agent))
        and bool(ask(agent, params, node, seconds=8)["works"])
    )


def stop_waiting_for_all() -> None:
    """A host that has booted alone has no quorum before it has seen the other."""
    if _WAITS_FOR_ALL.search(cmha_corosync.cmap()):
        answer = cmha_bounded.run(["corosync-cmapctl", "-s", *_NO_MORE_WAITING])
        if answer["retcode"] != 0:
            said = crm_commands.said(answer)
            raise CommandExecutionError(
                f"{__grains__['id']}: Corosync is still waiting for the other host, so the cluster has no "
                f"quorum: {said}"
            )


def keep_passwords():
    """
    Keep the passwords of fence devices on this host, each in a file that root alone may read: a program that
    prints it, where the agent runs one. Files of devices that are no more are removed.

    Returns a list of the files that weren't there as pillar has them, or are no more.
    """
    wanted = {kept["file"]: kept for kept in _passwords()}
    changed = unkept_passwords()
    with _writing_passwords():
        for name in changed:
            if name in wanted:
                private_file.put(_path(name), *_to_write(wanted[name]))
            else:
                os.unlink(_path(name))
    return changed


def find_copies_with_passwords() -> list[str]:
    """Pacemaker's copies of the CIB that have a password which this host keeps in a file."""
    return list(map(str, cib_copies.find(_passwords())))


def remove_copies_with_passwords() -> list[str]:
    """Only once the CIB itself has lost the passwords: until then, Pacemaker makes more copies with them."""
    kept = _passwords()
    copies = cib_copies.find(kept)
    if not copies or cib_copies.has_password(crm.query(), kept):
        return []
    cib_copies.remove(copies)
    return list(map(str, copies))


def add_missing_passwords() -> None:
    """Each file is read-only, and so isn't yet as pillar has it: its device is still tried from this host."""
    with _writing_passwords():
        for kept in _passwords():
            if _read(_path(kept["file"])) is None:
                read_only = {**kept, "mode": kept["mode"] & ~stat.S_IWUSR}
                private_file.put(_path(kept["file"]), *_to_write(read_only))


@contextlib.contextmanager
def _writing_passwords():
    try:
        yield
    except OSError as error:
        raise CommandExecutionError(
            f"{__grains__['id']}: {error.filename}: {error.strerror}; the fence device's password can't "
            "be stored there"
        ) from None


def unkept_passwords():
    """The files that ``keep_passwords`` would write, or remove."""
    wanted = _passwords()
    strangers = _strangers({kept["file"] for kept in wanted})
    if strangers:
        in_use = cmha_fence_passwords.in_use(crm.query())
        strangers = [name for name in strangers if name not in in_use]
    return [*dict.fromkeys(kept["file"] for kept in wanted if not _has(kept)), *strangers]


def missing_passwords():
    """The devices of which this host lacks a password, as after a new disk."""
    missing = [kept["device"] for kept in _passwords() if _read(_path(kept["file"])) is None]
    return list(dict.fromkeys(missing))


def has_replaced_password(device: str, params: dict) -> bool:
    """Whether a device with these parameters in the CIB would send a secret other than pillar's."""
    paths = {_path(kept["file"]): kept["content"] for kept in _passwords()}
    read = [path for path in paths if path in params.values()]
    for path in read:
        content = _read(path)
        if content is not None and not cmha_fence_passwords.is_same_password(content, paths[path]):
            return True
    pillar = spelling.normalize(__pillar__.get("cmha") or {})
    declared = cmha_fence_passwords.declared_params(pillar, __grains__["id"], device)
    return not read and any(
        str(params[name]) != str(secret)
        for name, secret in declared.items()
        if name in params and _is_stated_secret(name, secret)
    )


def _is_stated_secret(name: str, value: object) -> bool:
    return masking.is_secret(name) and not isinstance(value, bool) and not masking.is_masked(value)


def _primitives(xml=None):
    """Those of the cluster, by name."""
    return cib_configuration.model(xml or crm.query(), ["primitives"])["primitives"]


def _params_in_cib(device, agent):
    """Not masked. Those of a device that gets another agent go with the old one."""
    there = crm.export(secrets=True)
    own = there.get("primitives", {}).get(device, {})
    template = there.get("templates", {}).get(own.get("agent", "").removeprefix("@"), {})
    is_same = template.get("agent", own.get("agent")) == agent
    return {**template.get("params", {}), **own.get("params", {})} if is_same else {}


def _cannot_fence(text, advice=None):
    return Finding("cannot-fence", WARNING, text, advice)


def _answer(works, why=None, late=False):
    return {"works": works, "why": why, "late": late}


def _passwords():
    pillar = __pillar__.get("cmha")
    if not pillar:
        return []
    return cmha_fence_passwords.passwords(spelling.normalize(pillar), __grains__["id"])


@contextlib.contextmanager
def _with_passwords(program, params, device):
    """The program and the parameters with which a device is tried: pillar's passwords come from files, as
    they will."""
    wanted = {_path(kept["file"]): kept for kept in _passwords()} if device else {}
    with contextlib.ExitStack() as files:

        def draft(value):
            if value not in wanted:
                return value
            path = private_file.beside(value, *_to_write(wanted[value]))
            files.callback(os.unlink, path)
            return path

        yield draft(program), {name: draft(value) for name, value in params.items()}


def _path(name):
    return os.path.join(cmha_fence_passwords.place(), name)


def _strangers(wanted):
    """Files of cmha's, of devices that are no more; what somebody else has put there stays."""
    try:
        there = os.listdir(cmha_fence_passwords.place())
    except (FileNotFoundError, NotADirectoryError):
        there = []
    there += fencing_map.list_wrappers()
    return sorted(name for name in set(there) - wanted if _is_ours(name))


def _is_ours(name):
    content = _read(_path(name))
    return content is not None and cmha_fence_passwords.is_ours(name, content)


def _has(kept):
    path = _path(kept["file"])
    if _read(path) != kept["content"]:
        return False
    seen = os.stat(path)
    return stat.S_IMODE(seen.st_mode) == kept["mode"] and seen.st_uid == os.getuid()


def _read(path):
    try:
        with salt.utils.files.fopen(path, "r", encoding="utf-8") as file:
            return file.read()
    except (FileNotFoundError, NotADirectoryError, IsADirectoryError, UnicodeDecodeError):
        return None


def _to_write(kept):
    """What ``private_file`` gets of a password's file."""
    return kept["content"].encode(), kept["mode"], _MODE

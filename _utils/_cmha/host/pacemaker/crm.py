"""
Pacemaker: read its configuration (the CIB) and its status. ``crm_change`` changes the configuration.
What is done to a resource is in ``crm_resource``.

It works with Pacemaker's own tools ``cibadmin``, ``crm_diff``, ``crm_verify``, ``crm_mon``,
``crmadmin`` and ``pacemakerd`` (each has its man page, section 8), and with the ``cib`` utility module of
this formula. It loads where Pacemaker isn't installed too, so that a state can say so.

With ``CIB_file`` in the environment the tools work on that file in place of a cluster
(``cibadmin(8)``), and so does this module.
"""

import os
import re

import salt.utils.path
from salt.exceptions import CommandExecutionError

from _cmha.cib import configuration as cib_configuration
from _cmha.cib import document as cib_document
from _cmha.host.dunders import __grains__
from _cmha.host.system import cmha_bounded
from _cmha.pacemaker import cli as crm_commands
from _cmha.pacemaker import crm_mon
from _cmha.util import limits, polling, regular_file
from _cmha.util.host_fault import HostFaultError

# CRM_EX_USAGE, of sysexits.h
_USAGE = 64
# How crmadmin ends without an answer: CRM_EX_TIMEOUT, and timeout(1)'s own; from 2.1.6 on; in 1.1
_TIMEOUTS = (124, 113, 253)

# cmap_keys(7), since Corosync 2
_THIS_NODE = re.compile(r"^runtime\.votequorum\.this_node_id \(u32\) = (\d+)$", re.MULTILINE)

# Seconds for what a controller is asked, where it waits for its answer itself
_CONTROLLER = 6

# For how long a tool is asked again whose output can't be read; and in a hurried look. Pacemaker 1.1's
# crm_mon prints an error, and exits with 0, for a second after the cluster's start.
_UNREADABLE_SECONDS, _UNREADABLE_SECONDS_IN_A_HURRY = 10, 3

# How often a DC is asked for, before there is none
_QUESTIONS = 3


# --- is there a cluster --------------------------------------------------------------------------


def installed():
    """Whether Pacemaker's command line tools are installed on this host."""
    return bool(salt.utils.path.which("cibadmin"))


def version():
    """The version of the installed Pacemaker, as text, or ``None`` when it isn't installed or doesn't say.

    Source: ``pacemakerd(8)``.
    """
    return _found(r"^Pacemaker (\d\S*)")


def feature_set():
    """The feature set of the installed Pacemaker, as ``3.16.1``: by it a cluster decides who may join.

    Source: ``pacemakerd(8)``.
    """
    return _found(r"Supporting v?([0-9]+\.[0-9]+(?:\.[0-9]+)?):")


def _found(pattern):
    """The pattern's group in what Pacemaker says of itself; None where it isn't installed, or says something
    else."""
    if not salt.utils.path.which("pacemakerd"):
        return None
    found = re.search(pattern, _run(["pacemakerd", "--features"])["stdout"], re.MULTILINE)
    return found.group(1) if found else None


def running():
    """Whether a live cluster runs on this host, that is, whether its CIB manager answers."""
    return installed() and _query_cluster() is not None


def dc():
    """Name of the designated controller (DC), or ``None`` while none is elected or no cluster runs here.

    Source: ``crmadmin(8)``.
    """
    if not installed():
        return None
    answer = _crmadmin("--dc_lookup")
    _, found, name = answer["stdout"].partition("is: ")
    words = name.split()
    return words[0] if answer["retcode"] == 0 and found and words else None


def node():
    """Name of this host's own node, as Pacemaker has it.

    Source: ``crm_node(8)``.
    """
    without_pacemaker()
    return _node_by_number() or _node_by_name()


def agent(resource):
    """The agent of a resource, as ``lsb:cloudera-scm-server``, or ``None`` when there is no such resource."""
    return cib_configuration.agent(query_unmasked()[0], resource)


def without_pacemaker():
    """
    Refuse to act where Pacemaker's command line tools aren't installed.

    Raises ``CommandExecutionError`` where they aren't.
    """
    if not installed():
        raise CommandExecutionError(
            f"{__grains__['id']}: Pacemaker isn't installed: cibadmin was not found"
        )


def without_cluster():
    """
    Refuse to act where no cluster runs.

    Raises ``CommandExecutionError`` where none does.
    """
    without_pacemaker()
    if not running():
        how = crm_commands.how_to_start(__grains__["id"])
        raise CommandExecutionError(f"{__grains__['id']}: no cluster runs here; {how}")


def without_dc():
    """
    Refuse to act before a designated controller (DC) is elected: a node that joins may overwrite the change.

    Raises ``CommandExecutionError`` where none is.
    """
    if crm_commands.on_a_file():
        return
    # each time it has five seconds: one that is busy with a busy cluster may need more
    if all(dc() is None for _ in range(_QUESTIONS)):
        raise CommandExecutionError(
            f"{__grains__['id']}: the cluster has no designated controller (DC) yet; "
            "wait until crm_mon shows one"
        )


# --- reading -------------------------------------------------------------------------------------


def query():
    """The CIB as XML text, secrets masked and without digests of parameters, since an answer goes to the
    master's job cache: of the live cluster; where it is stopped, what Pacemaker left on the disk; where there
    is nothing, an empty one.

    Source: ``cibadmin(8)``.
    """
    return cib_configuration.masked_xml(query_unmasked()[0])


def nodes():
    """The cluster nodes that the CIB knows: a mapping of node name to node id."""
    return cib_document.nodes(query_unmasked()[0])


def status(file=None):
    """Status of the cluster as data: DC, quorum, nodes, resources and failures.

    Source: ``crm_mon(8)``.
    """
    without_pacemaker()
    env = {"CIB_file": file} if file else None
    answer = _ask_until_readable("crm_mon", lambda run: _crm_mon(run, env), _is_status)
    _require_in_time(answer, "Pacemaker")
    if answer["retcode"] != 0:
        how = crm_commands.how_to_start(__grains__["id"])
        raise CommandExecutionError(
            f"{__grains__['id']}: can't read the cluster status: {_said(answer)}; {how}"
        )
    return crm_mon.status(answer["stdout"])


def started(resource, seen=None):
    """List of the nodes on which a resource has started, sorted by name."""
    resources = (seen or status())["resources"]
    if resource not in resources:
        known = ", ".join(sorted(resources)) or "none"
        raise CommandExecutionError(
            f"{__grains__['id']}: the cluster has no resource {resource} (it has: {known})"
        )
    return sorted(resources[resource]["started"])


def settled():
    """Whether the cluster has nothing left to do: the controller on the DC is idle.

    Source: ``crmadmin(8)``.
    """
    coordinator = dc()
    if coordinator is None:
        return False
    answer = _crmadmin(f"--status={coordinator}")
    return answer["retcode"] == 0 and "S_IDLE" in answer["stdout"]


def hears(peer: str) -> bool:
    """Whether a message gets to a node's controller, and its answer back. Membership needs only the token."""
    return any(_crmadmin(f"--status={peer}")["retcode"] not in _TIMEOUTS for _ in range(2))


def given_up(resource):
    """Whether the cluster has given a resource up: its start failed on every node that could run it, and the
    cluster has settled."""
    seen = status()
    failed = {
        failure["node"]
        for failure in seen["failures"]
        if (failure["resource"], failure["task"]) == (resource, "start")
    }
    able = {name for name, node in seen["nodes"].items() if node["online"] and not node["standby"]}
    known = seen["resources"].get(resource)
    busy = known is None or known["active"] or known["pending"]
    return bool(able) and able <= failed and not busy and settled()


def export(secrets=False):
    """What the cluster's configuration holds, as data for pillar (``cmha:pairs:…:pacemaker``)."""
    return cib_configuration.export(query_unmasked()[0], secrets)


# --- helpers -------------------------------------------------------------------------------------


def _node_by_number():
    """In a hurried look Corosync has said this node's number, and the CIB whose that is."""
    if not cmha_bounded.hurried():
        return None
    cmap = cmha_bounded.run(["corosync-cmapctl"])
    _require_in_time(cmap, "Corosync")
    number, (xml, live) = _THIS_NODE.search(cmap["stdout"]), query_unmasked()
    names = {each: name for name, each in cib_document.nodes(xml).items()}
    return names.get(number[1]) if number and live else None


def _run(command, env=None, seconds=None):
    return cmha_bounded.run(command, seconds, env=env, rstrip=False)


def _run_anew(command, env=None):
    """A look keeps no answer of a tool that gets an input."""
    return cmha_bounded.run(command, stdin="", env=env, rstrip=False)


def _ask_until_readable(tool, ask, is_readable):
    """
    The answer of ``ask``, which gets a function that runs a command. Output that can't be read, in spite of
    the exit code 0, is no answer yet: it is neither a state of the cluster, nor a sign that none runs.
    """
    answers = []

    def has_answered():
        answers.append(ask(_run_anew if answers else _run))
        return answers[-1]["retcode"] != 0 or is_readable(answers[-1]["stdout"])

    seconds = _UNREADABLE_SECONDS_IN_A_HURRY if cmha_bounded.hurried() else _UNREADABLE_SECONDS
    if not polling.until(has_answered, seconds):
        raise HostFaultError(
            f"{__grains__['id']}: {tool} has given no readable answer for {seconds} s "
            f"({_said(answers[-1])})",
            "see journalctl -u pacemaker",
        )
    return answers[-1]


def _crm_mon(run, env):
    answer = run(["crm_mon", "-1", "--inactive", "--output-as=xml"], env=env)
    if answer.get("late") or answer["stdout"].lstrip().startswith("<"):
        return answer
    # before Pacemaker 2.0.3; some then print their help, without a word on what they don't know
    older = run(["crm_mon", "--as-xml", "--inactive"], env=env)
    return answer if crm_commands.is_unknown(older) else older


def _is_status(text):
    try:
        crm_mon.status(text)
    except ValueError:
        return False
    return True


def _require_in_time(answer, who):
    if answer.get("late"):
        raise CommandExecutionError(f"{__grains__['id']}: {who} hangs: {_said(answer)}")


def _node_by_name():
    answer = _ask_until_readable(
        "crm_node", lambda run: run(["crm_node", "--name"]), lambda text: len(text.split()) == 1
    )
    if answer["retcode"] != 0:
        raise CommandExecutionError(
            f"{__grains__['id']}: can't get this node's name: {_said(answer)}"
        )
    return answer["stdout"].strip()


def _crmadmin(question):
    """
    What a controller answers within five seconds. A number without its unit is milliseconds, but seconds in
    Pacemaker 2.1.5; Pacemaker 2.0.5 knows no units, and older ones no limit.
    """
    for limit in (["--timeout=5000ms"], ["--timeout=5000"], []):
        answer = _run(["crmadmin", question, *limit], seconds=_CONTROLLER)
        if answer["retcode"] != _USAGE and not crm_commands.is_unknown(answer):
            break
    return answer


def _said(answer):
    return crm_commands.said(answer)


def query_unmasked():
    """The CIB, and whether it is a live cluster's."""
    live = _query_cluster() if installed() else None
    if live is not None:
        return live, True
    return _on_disk() or cib_configuration.empty(), False


def _on_disk():
    """``None``, too, where the file was cut short, as by a power cut: Pacemaker then takes an older copy."""
    path = cib_configuration.file()
    if not os.path.exists(path):
        return None
    try:
        # with room for characters of several bytes
        content = regular_file.read(path, 2 * limits.CIB.length)
    except regular_file.RefusedError as error:
        line = f"{__grains__['id']}: {path} {error.strerror}; move or rename it"
        raise CommandExecutionError(line) from None
    text = _within_limits(content.decode(errors="replace"))
    try:
        cib_document.nodes(text)
    except ValueError:
        return None
    return text


def query_live():
    without_pacemaker()
    live = _query_cluster()
    if live is None:
        how = crm_commands.how_to_start(__grains__["id"])
        raise CommandExecutionError(f"{__grains__['id']}: no cluster runs here; {how}")
    return live


def _query_cluster():
    answer = _ask_until_readable("cibadmin", lambda run: run(["cibadmin", "--query"]), _is_cib)
    _require_in_time(answer, "Pacemaker's CIB manager")
    return answer["stdout"] if answer["retcode"] == 0 else None


def _is_cib(text):
    return crm_commands.is_whole_cib(_within_limits(text))


def _within_limits(xml):
    if line := cib_document.too_large(xml):
        raise CommandExecutionError(f"{__grains__['id']}: {line}")
    return xml

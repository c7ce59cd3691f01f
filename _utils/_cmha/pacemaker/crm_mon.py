"""
What ``crm_mon`` says, as data.

Pure functions: text in, mappings out. Source: ``crm_mon(8)``; ``/usr/share/pacemaker/api/*.rng``.
"""

import datetime
import email.utils
import html
import re
from xml.etree import ElementTree

from _cmha.pacemaker import values as cib_values

# Who has fenced a node, in Pacemaker's words, once a person has confirmed that it is off
PERSON = "a human"

_RUNNING_ROLES = ("Started", "Promoted", "Unpromoted")
# Its name up to Pacemaker 3.0.1, and since
_FENCING = ("stonith-enabled", "fencing-enabled")
_PENDING = ("Starting", "Stopping", "Migrating")
_IN_WORDS = re.compile(r"\w{3} \w{3} [ \d]\d \d\d:\d\d:\d\d \d{4}")


class UnreadableError(cib_values.InvalidCib):
    """What a tool has printed is no answer, whatever its exit code was. It is a ``ValueError``."""


def status(xml):
    """
    The cluster's status.

    xml
        Output of ``crm_mon -1 --output-as xml``, or of ``crm_mon --as-xml`` in versions before
        2.0.3.

    Returns a mapping:

    - ``dc``: name of the designated controller, or ``None``; ``dc_version``; ``with_quorum``, ``None``
      without a DC; ``maintenance``; ``fencing``, whether it is on, ``None`` from before Pacemaker 1.1.14,
      which doesn't say
    - ``nodes``: by name ``id``, ``online``, ``standby``, ``maintenance``, ``pending``, ``unclean``,
      ``shutdown``, ``dc``, ``remote`` (without a cluster of its own), ``resources`` (how many it runs)
    - ``resources``: by id, primitives inside groups, clones and bundles as well, ``agent``,
      ``nodes`` (where it is active), ``started`` (where it has come up), ``active``, ``failed``,
      ``managed``, ``blocked``, ``orphaned``, ``role``, ``roles`` (by node), ``target_role``,
      ``pending``
    - ``failures``: list of mappings with ``resource``, ``task``, ``node``, ``rc``, ``status``,
      ``reason``, ``when``
    - ``fencings``: list of mappings, the newest first, with ``node``, ``action``, ``status`` (``success``,
      ``failed`` or ``pending``), ``by`` (whose device did it), ``asked_by``, ``reason``, ``when``; what the
      fencer remembers

    Raises ``UnreadableError`` where the text is no status.
    """
    try:
        root = ElementTree.fromstring(xml)
    except ElementTree.ParseError as error:
        raise UnreadableError("", f"crm_mon's output is not well-formed XML: {error}") from None
    # as Pacemaker 2.1 answers while it starts its daemons
    if len(root) and all(each.tag in ("pacemakerd", "status") for each in root):
        raise UnreadableError("", "crm_mon's output contains no cluster status")
    dc = _attributes(root.find("summary/current_dc"))
    options = _attributes(root.find("summary/cluster_options"))
    return {
        "dc": dc.get("name") if _yes(dc, "present") else None,
        "dc_version": dc.get("version"),
        # nothing is said of it during an election
        "with_quorum": _yes(dc, "with_quorum") if _yes(dc, "present") else None,
        "maintenance": _yes(options, "maintenance-mode"),
        "fencing": _fencing(options),
        "nodes": {
            node.get("name"): _node_status(node)
            for node in root.findall("nodes/node")
            if node.get("name")
        },
        "resources": _resources_status(root.find("resources")),
        "failures": [_failure(each) for each in root.findall("failures/failure")],
        "fencings": [_fencing_event(each) for each in root.findall("fence_history/fence_event")],
    }


def after_simulation(text):
    """
    What ``status`` says of resources, of how they are at the end of a simulation; ``None`` where
    ``crm_simulate`` doesn't say it as data, as before Pacemaker 2.1.2.

    text
        Output of ``crm_simulate --simulate --output-as=xml``.
    """
    try:
        revised = ElementTree.fromstring(text).find("revised_cluster_status")
    except ElementTree.ParseError:
        return None
    return None if revised is None else _resources_status(revised.find("resources"))


_CONDITIONS = (
    ("pending", "pending"),
    ("shutdown", "shutting down"),
    ("standby", "standby"),
    ("maintenance", "in maintenance"),
)


def condition(node):
    """
    How a node is, in a word or two: ``online``, ``standby``, ``in maintenance``, ``pending``,
    ``shutting down``, ``unclean`` or ``offline``.

    node
        One of ``status``' nodes.
    """
    if node["unclean"]:
        return "unclean"
    if not node["online"]:
        return "offline"
    return next((word for flag, word in _CONDITIONS if node[flag]), "online")


def is_in(word):
    """
    Whether a node is in the cluster, whatever it is told to do there.

    word
        Its ``condition``.
    """
    return word in ("online", "standby", "in maintenance")


def failure(each):
    """
    What failed where, and why, in words.

    each
        One of ``status``' failures.
    """
    return f"{each['task']} failed on {each['node']}: {each['reason']}"


def logs(resource: str) -> str:
    """Where a host tells why a resource has failed. Pacemaker's own reason is often just "error"."""
    if resource.startswith("cloudera-scm-"):
        return f"/var/log/{resource}/ and journalctl -u {resource}"
    return "journalctl -u pacemaker"


def how_to_mend(each: dict) -> str:
    """The advice for one of ``status``' failures. After a cleanup, Pacemaker may start it elsewhere."""
    resource = str(each["resource"])
    first = f"make sure that {resource} is stopped" if each["task"] == "stop" else "fix the cause"
    return (
        f"see {logs(resource)} on that host, {first}, then run "
        f"crm_resource --cleanup --resource {resource}"
    )


def _attributes(element):
    return {} if element is None else element.attrib


def _yes(attributes, name):
    return attributes.get(name) == "true"


def _fencing(options):
    said = [options[name] == "true" for name in _FENCING if name in options]
    return any(said) if said else None


def _fencing_event(element):
    asked_by = [element.get("client"), element.get("origin")]
    return {
        "node": element.get("target") or "",
        "action": element.get("action"),
        "status": element.get("status") or element.get("state"),  # before Pacemaker 2.0.3
        "by": element.get("delegate"),
        "asked_by": " on ".join(filter(None, asked_by)) or None,
        "reason": html.unescape(element.get("exit-reason", "")) or None,
        "when": _with_time_zone(element.get("completed")),
    }


def _with_time_zone(when):
    """Older versions print local time in words, and only this host knows its zone."""
    # unlike strptime, this reads English in any locale
    parts = email.utils.parsedate(when) if _IN_WORDS.fullmatch(when or "") else None
    if not parts:
        return when
    try:
        moment = datetime.datetime(*parts[:6]).astimezone().isoformat(" ")
    except (ValueError, OverflowError):
        return when
    return f"{moment[:19]} {moment[19:]}"


def _number(element, name):
    said = element.get(name, "")
    return int(said) if re.fullmatch("[0-9]{1,9}", said) else 0


def _node_status(node):
    flags = ("online", "standby", "maintenance", "pending", "unclean", "shutdown")
    return {
        "id": node.get("id"),
        **{flag: _yes(node.attrib, flag) for flag in flags},
        "dc": _yes(node.attrib, "is_dc"),
        "remote": node.get("type") == "remote",
        "resources": _number(node, "resources_running"),
    }


def _resources_status(section):
    resources = {}
    for instance in section.iter("resource") if section is not None else ():
        # a globally unique clone's instances are named id:0, id:1
        identifier = (instance.get("id") or "").partition(":")[0]
        if not identifier:
            continue
        known = resources.setdefault(identifier, _resource_status(instance))
        _count_instance(known, instance)
    return resources


def _resource_status(instance):
    flags = ("managed", "blocked", "orphaned")
    return {
        # before Pacemaker 2.1 it is ocf::heartbeat:IPaddr2
        "agent": (instance.get("resource_agent") or "").replace("::", ":") or None,
        "role": instance.get("role"),
        "target_role": instance.get("target_role"),
        "pending": None,
        "active": False,
        "failed": False,
        **{flag: _yes(instance.attrib, flag) for flag in flags},
        "nodes": [],
        "started": [],
        "roles": {},
    }


def _count_instance(known, instance):
    role, pending = instance.get("role"), instance.get("pending")
    on = [node.get("name") for node in instance.findall("node") if node.get("name")]
    is_failed = _yes(instance.attrib, "failed") or _yes(instance.attrib, "failure_ignored")
    known["failed"] = known["failed"] or is_failed
    known["pending"] = known["pending"] or pending
    if _yes(instance.attrib, "active"):
        known["role"] = known["role"] if known["active"] else role
        known["active"] = True
        known["nodes"] += on
        known["roles"].update(dict.fromkeys(on, role))
    if cib_values.role(role or "") in _RUNNING_ROLES and pending not in _PENDING:
        known["started"] += on


def _failure(element):
    key = element.get("op_key") or ""
    resource, _, _ = key.rpartition("_")[0].rpartition("_")
    is_late = element.get("status", "").lower() == "timed out"
    reason = html.unescape(element.get("exitreason", ""))  # crm_mon escapes it twice
    return {
        "resource": resource or element.get("id"),
        "task": element.get("task"),
        "node": element.get("node"),
        "rc": _number(element, "exitcode"),
        "status": element.get("status"),
        "reason": reason or ("timed out" if is_late else element.get("exitstatus")),
        "when": element.get("last-rc-change"),
    }

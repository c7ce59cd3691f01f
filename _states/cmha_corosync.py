"""
Corosync on a host: refuse to touch a foreign cluster, remove the packages' default cluster, and install the
authentication key.
"""

from pathlib import Path

from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.checks import takeover
from _cmha.corosync import log_rotation
from _cmha.host.corosync import cmha_conf, cmha_corosync, corosync_authkey, shared_key
from _cmha.host.system import cmha_bounded

# What a run of states has done so far. Salt sets it when it calls a state itself, and only then
__running__ = {}


def __virtual__():
    return True


def no_other_cluster(name, nodes):
    """
    Fail when this host has a cluster, or a corosync.conf, that isn't this pair's. Changes nothing.

    name
        The cluster_name of the pair.
    nodes
        The nodes of the pair, a list of mappings with ``name`` and ``address``.

    .. code-block:: yaml

        cmf:
          cmha_corosync.no_other_cluster:
            - nodes:
              - {name: cms1, address: 192.0.2.11}
              - {name: cms2, address: 192.0.2.12}
    """
    ret = {"name": name, "result": True, "changes": {}}
    try:
        with cmha_bounded.unchanged(__running__):
            found = cmha_corosync.cluster(nodes)
            is_foreign = found["is"] == "another" or cmha_conf.whose(nodes) == "another"
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    if not is_foreign:
        return {**ret, "comment": f"this host has no cluster other than {name}"}
    line = takeover.foreign(__grains__["id"], found).line
    return {**ret, "result": False, "comment": f"{line}. Pillar has {_described(nodes)}"}


def packaged_cluster_absent(name, nodes):
    """
    Stop the one-node cluster that Debian's packages start with their own corosync.conf, and set its CIB
    aside. Does nothing to any other cluster.

    name
        The cluster_name of the pair.
    nodes
        The nodes of the pair, a list of mappings with ``name`` and ``address``.

    .. code-block:: yaml

        cmf:
          cmha_corosync.packaged_cluster_absent:
            - nodes:
              - {name: cms1, address: 192.0.2.11}
              - {name: cms2, address: 192.0.2.12}
    """
    ret = {"name": name, "result": True, "changes": {}}
    try:
        found = cmha_corosync.cluster(nodes)
        if found["is"] == "another":
            return no_other_cluster(name, nodes)
        if found["is"] != "packaged":
            return {**ret, "comment": "this host has no default cluster from the packages"}
        change = {"packaged cluster": {"old": found["seen"], "new": None}}
        if __opts__["test"]:
            comment = "the packages' default cluster would be stopped, and its CIB moved aside"
            return {**ret, "result": None, "changes": change, "comment": comment}
        aside = cmha_corosync.remove_packaged_cluster()
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    comment = f"the packages' default cluster was stopped; its CIB is in {aside}"
    return {**ret, "changes": change, "comment": comment}


def authkey(name, needed=False):
    """
    Install Corosync's key from pillar (``cmha:corosync:authkey``), readable only by root. The key appears in
    neither the state's arguments nor its changes. If pillar has no key, an existing key file is left
    unchanged.

    name
        The key file.
    needed
        Fail when there is a key neither in pillar nor on this host.

    .. code-block:: yaml

        /etc/corosync/authkey:
          cmha_corosync.authkey:
            - needed: true
    """
    ret = {"name": name, "result": True, "changes": {}}
    try:
        found = corosync_authkey.compared(name)
        if not found["in_pillar"]:
            return {**ret, **_without_key_in_pillar(name, found["there"], needed)}
        if not found["changes"]:
            return {**ret, "comment": f"{name} matches the key in pillar"}
        if __opts__["test"]:
            comment = f"{name} would be changed"
            return {**ret, "result": None, "changes": found["changes"], "comment": comment}
        changes = corosync_authkey.place(name)
    except (CommandExecutionError, OSError) as error:
        return {**ret, "result": False, "comment": str(error)}
    return {**ret, "changes": changes, "comment": f"{name} now matches the key in pillar"}


def _without_key_in_pillar(name, there, needed):
    if there:
        return {"comment": f"{name} is left unchanged, because pillar has no key"}
    if not needed:
        return {"comment": "there is no key, and none is needed"}
    return {
        "result": False,
        "comment": (
            f"Corosync's traffic must be authenticated, but {__grains__['id']} has no {name}: run the "
            "orchestration, or set cmha:corosync:authkey in pillar. Without a master, the key must be in "
            "pillar (head -c 128 /dev/urandom | base64 -w0 generates one)"
        ),
    }


def key_taken(name):
    """
    Install the pair's key, which the master has handed to this run in encrypted form. The key appears in
    neither the state's arguments nor its changes.

    name
        The key file.

    .. code-block:: yaml

        /etc/corosync/authkey:
          cmha_corosync.key_taken
    """
    ret = {"name": name, "result": True, "changes": {}}
    try:
        changes = shared_key.foresee(name) if __opts__["test"] else shared_key.take(name)
    except (CommandExecutionError, OSError) as error:
        return {**ret, "result": False, "comment": str(error)}
    if changes and __opts__["test"]:
        return {**ret, "result": None, "changes": changes, "comment": f"{name} would be changed"}
    return {**ret, "changes": changes, "comment": f"{name} has the pair's key"}


def stopped(name):
    """
    Fail while Corosync runs here. Changes nothing.

    name
        Any text.

    .. code-block:: yaml

        the cluster is stopped:
          corosync.stopped
    """
    ret = {"name": name, "changes": {}}
    if not cmha_corosync.running():
        return {**ret, "result": True, "comment": "Corosync doesn't run here"}
    return {
        **ret,
        "result": False,
        "comment": f"Corosync runs on {__grains__['id']}; salt-run cmha.clean stops it in the right order",
    }


def forgotten(name, key_file):
    """
    Move aside the files that make this host a cluster member: corosync.conf, its key and Pacemaker's
    configuration.

    name
        Any text.
    key_file
        Where Corosync's key is.

    .. code-block:: yaml

        the cluster is forgotten:
          cmha_corosync.forgotten:
            - key_file: /etc/corosync/authkey
    """
    ret = {"name": name, "result": True, "changes": {}}
    present = cmha_corosync.remains(key_file)
    if not present:
        return {**ret, "comment": "this host has no cluster configuration"}
    if __opts__["test"]:
        change = {path: {"old": "there", "new": "set aside"} for path in present}
        return {
            **ret,
            "result": None,
            "changes": change,
            "comment": "the cluster's configuration files would be moved aside",
        }
    change = cmha_corosync.set_aside(key_file)
    return {**ret, "changes": change, "comment": f"moved aside: {', '.join(change)}"}


def applied(name):
    """
    Fail if Corosync, right after its start, runs with settings that differ from corosync.conf. The difference
    is recorded, so that cmha doesn't restart Corosync for it again.

    name
        The cluster_name of the pair.

    .. code-block:: yaml

        cmf:
          corosync.applied
    """
    ret = {"name": name, "result": True, "changes": {}}
    try:
        if __opts__["test"]:
            return {**ret, "comment": "Corosync's settings would be checked after its start"}
        left = cmha_corosync.note_refused()
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    if not left:
        return {**ret, "comment": "Corosync runs with the settings in corosync.conf"}
    said = ", ".join(f"{key} {each['new']} (it uses {each['old']})" for key, each in left.items())
    return {
        **ret,
        "result": False,
        "comment": (
            f"Corosync on {__grains__['id']} ignores these settings of corosync.conf: {said}. Remove them "
            "from pillar; cmha won't restart Corosync for them again"
        ),
    }


def rotated(name, logging):
    """
    Have logrotate rotate those of Corosync's logs for which the host has no other rule.

    name
        The file for cmha's rule.
    logging
        The ``logging`` section of corosync.conf.

    .. code-block:: yaml

        /etc/logrotate.d/cmha:
          cmha_corosync.rotated:
            - logging: {logfile: /var/log/cluster/corosync.log}
    """
    rule = log_rotation.make_rule(Path(name), log_rotation.list_logs(logging))
    if rule is None:
        return __states__["file.absent"](name)
    return __states__["file.managed"](name, contents=rule, mode="0644", makedirs=True)


def _described(nodes):
    return " and ".join(f"{node['name']} ({node['address']})" for node in nodes)

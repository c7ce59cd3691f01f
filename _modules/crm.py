"""Pacemaker: read its configuration (the CIB) and its status, and change the configuration in one
transaction."""

import _cmha

_cmha.refresh()

from _cmha.host.configuration import crm_change
from _cmha.host.pacemaker import crm
from _cmha.released import doors


def installed():
    """
    Whether Pacemaker's command line tools are installed on this host.

    CLI Example: ``salt '*' crm.installed``
    """
    return crm.installed()


def version():
    """
    The version of the installed Pacemaker, as text, or ``None`` when it isn't installed or doesn't say.

    CLI Example: ``salt '*' crm.version``
    """
    return crm.version()


def feature_set():
    """
    The feature set of the installed Pacemaker, as ``3.16.1``: by it a cluster decides who may join. ``None``
    when it isn't installed or doesn't say.

    CLI Example: ``salt '*' crm.feature_set``
    """
    return crm.feature_set()


def running():
    """
    Whether a live cluster runs on this host, that is, whether its CIB manager answers.

    Raises ``CommandExecutionError`` when it is there, and doesn't answer in time.

    CLI Example: ``salt '*' crm.running``
    """
    return crm.running()


def dc():
    """
    Name of the designated controller (DC), or ``None`` while none is elected or no cluster runs
    here.

    CLI Example: ``salt '*' crm.dc``
    """
    return crm.dc()


def node():
    """
    Name of this host's own node, as Pacemaker has it.

    Raises ``CommandExecutionError`` when no cluster runs here.

    CLI Example: ``salt '*' crm.node``
    """
    return crm.node()


def agent(resource):
    """
    The agent of a resource, as ``lsb:cloudera-scm-server``, or ``None`` when there is no such resource.

    resource
        Id of a primitive.

    CLI Example: ``salt 'cms1*' crm.agent cloudera-scm-server``
    """
    return crm.agent(resource)


def query():
    """
    The CIB as XML text, secrets masked and without digests of parameters, since an answer goes to the
    master's job cache: of the live cluster; where it is stopped, what Pacemaker left on the disk; where there
    is nothing, an empty one.

    CLI Example: ``salt 'cms1*' crm.query``
    """
    return crm.query()


def nodes():
    """
    The cluster nodes that the CIB knows: a mapping of node name to node id.

    CLI Example: ``salt 'cms1*' crm.nodes``
    """
    return crm.nodes()


def status(file=None):
    """
    Status of the cluster as data: DC, quorum, nodes, resources and failures.

    file
        Path of a CIB in a file, to say it of that; the default is the live cluster.

    Returns the mapping that the ``cib`` utility's ``status`` describes. Raises
    ``CommandExecutionError`` when no cluster runs on this host.

    CLI Example: ``salt 'cms1*' crm.status``
    """
    return crm.status(file)


def started(resource, seen=None):
    """
    List of the nodes on which a resource has started, sorted by name. Starting or stopping isn't
    started.

    resource
        Id of a primitive. One inside a group or clone counts too.
    seen
        What ``crm.status`` has returned; it is asked for by default.

    Raises ``CommandExecutionError`` when the cluster has no such resource, or no cluster runs on
    this host.

    CLI Example: ``salt 'cms1*' crm.started cloudera-scm-server``
    """
    return crm.started(resource, seen)


def settled():
    """
    Whether the cluster has nothing left to do: the controller on the DC is idle.

    CLI Example: ``salt 'cms1*' crm.settled``
    """
    return crm.settled()


def given_up(resource):
    """
    Whether the cluster has given a resource up: its start failed on every node that could run it, and
    the cluster has settled. It then makes no further attempt until someone cleans these failures up.

    resource
        Id of a primitive.

    CLI Example: ``salt 'cms1*' crm.given_up cloudera-scm-server``
    """
    return crm.given_up(resource)


def plan(declared=None, absent=None, purge=None, serves=None, nodes=None):
    """
    What ``apply`` would change, and what the cluster would then do about it. Nothing is touched.

    declared
        Mapping by section: ``properties``, ``rsc_defaults``, ``op_defaults`` (name to value),
        ``primitives`` (id to agent, or to a mapping with agent, params, meta and operations), and the
        others that the ``cib`` utility describes. The default is what pillar declares for this host.
    absent
        What shall not be there: mapping of section to a list of names.
    purge
        ``True``, or a list of sections: what isn't declared there shall not be there.
    serves
        Id of the resource for which the cluster is there. A change is refused by which it would not be
        started any more, with all nodes or when one of them is gone.
    nodes
        See ``apply``.

    Returns a mapping, secrets masked:

    - ``summary``: list of lines for people; when a running resource would stop or move, the first says so
    - ``warnings``: list of lines: what Pacemaker may ignore, and what it would say of it
    - ``changes``: ``{path: {'old': …, 'new': …}}``
    - ``effects``: list of what ``crm_simulate`` says: ``action``, ``what``, ``where``, ``why``

    Raises ``CommandExecutionError`` that names the path of what can't be configured.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.plan
        salt 'cms1*' crm.plan '{rsc_defaults: {resource-stickiness: 100}}'
    """
    return crm_change.plan(declared, absent, purge, serves, nodes)


def disrupted(resource, declared=None, absent=None, purge=None):
    """
    What a change would end of a resource that runs, of what belongs to it, as its address, or of another one
    for the same service: now, or as soon as nobody works on the cluster any more.

    resource
        Id of the resource.
    declared, absent, purge
        See ``plan``. What can't be declared ends nothing: ``apply`` refuses it.

    Returns a list of lines. Raises ``CommandExecutionError`` when nobody can tell.

    CLI Example: ``salt 'cms1*' crm.disrupted cloudera-scm-server``
    """
    return crm_change.disrupted(resource, declared, absent, purge)


def apply(declared=None, absent=None, purge=None, nodes=None, serves=None):
    """
    Make the live cluster's configuration what is declared, in one transaction.

    One read, and where something differs one write, which fails when anyone else changed the
    configuration in between; then it is read again. Other people's objects and edits stay.

    Processes: one ``cibadmin`` when nothing differs; else ``cibadmin``, ``crmadmin`` (is there a DC?),
    ``crm_verify``, ``crm_diff`` and ``cibadmin``, for any number of objects, one ``crm_simulate`` where
    orders, groups or tags change, with ``serves`` one and another for each node, and one
    ``crm_resource`` for each agent of a resource that is new or gets other parameters. A lost race costs two
    more ``cibadmin``, and one to see the outcome.

    declared
        See ``plan``.
    absent
        See ``plan``.
    purge
        See ``plan``. A resource that runs isn't purged; name it in ``absent``.
    nodes
        List of node names, or a mapping by node name. If given, the cluster's nodes must be exactly
        these.
    serves
        See ``plan``.

    Returns ``{'changes': {path: {'old': …, 'new': …}}}``, secrets masked. Raises
    ``CommandExecutionError`` when no cluster runs here, no DC is elected, the nodes are others, an agent
    isn't installed, resources would wait for each other, what the cluster serves would not be started, or
    Pacemaker refuses the configuration.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.apply
        salt 'cms1*' crm.apply '{rsc_defaults: {resource-stickiness: 100}}' nodes='[cms1, cms2]'
    """
    return crm_change.apply(declared, absent, purge, nodes, serves)


def differences(declared=None, absent=None, purge=None, nodes=None):
    """
    What ``apply`` would change in the live cluster's configuration. Nobody is asked what would come of it:
    ``plan`` does that.

    declared, absent, purge, nodes
        See ``apply``.

    Returns ``{path: {'old': …, 'new': …}}``, secrets masked. Raises ``CommandExecutionError`` when no cluster
    runs here, or the nodes are others.

    CLI Example: ``salt 'cms1*' crm.differences``
    """
    return crm_change.differences(declared, absent, purge, nodes)


def export(secrets=False):
    """
    What the cluster's configuration holds, as data for pillar (``cmha:pairs:…:pacemaker``).

    What Pacemaker itself and an administrator's move have put there isn't in it. To apply what was exported
    on the same cluster changes nothing.

    secrets
        Show secrets, and don't mask them. They then go to the master's job cache.

    CLI Example: ``salt 'cms1*' crm.export --out=json``
    """
    return crm.export(secrets)


doors.add_old_names(globals())

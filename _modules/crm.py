"""Pacemaker: read its configuration (the CIB) and its status, and change the configuration in one
transaction."""

import _cmha

_cmha.refresh()

from _cmha.util import namesakes


def __init__(_opts):
    namesakes.yield_without_pillar("crm")  # salt-shaptools has a crm.status, too


def status(file=None):
    """
    Status of the cluster as data: DC, quorum, nodes, resources and failures.

    file
        Path of a CIB file to report on; the default is the live cluster.

    Returns a mapping. Raises ``CommandExecutionError`` when no cluster runs on this host.

    CLI Example: ``salt 'cms1*' crm.status``
    """
    from _cmha.host.pacemaker import crm

    return crm.status(file)


def plan(declared=None, absent=None, purge=None, serves=None, nodes=None):
    """
    Show what ``apply`` would change, and how the cluster would react. Changes nothing.

    declared
        Mapping by section: ``properties``, ``rsc_defaults``, ``op_defaults`` (name to value),
        ``primitives`` (id to agent, or to a mapping with agent, params, meta and operations), and the other
        sections in docs/cib.md. The default is what pillar declares for this host.
    absent
        The objects to remove: mapping of section to a list of names.
    purge
        ``True``, or a list of sections: remove everything in them that isn't declared.
    serves
        Id of the cluster's main resource. A change is refused if this resource could no longer start, either
        with all nodes up or with one node down.
    nodes
        See ``apply``.

    Returns a mapping, secrets masked:

    - ``summary``: list of lines for people; when a running resource would stop or move, the first says so
    - ``warnings``: list of lines: settings that Pacemaker may ignore, and the warnings of ``crm_verify``
    - ``changes``: ``{path: {'old': …, 'new': …}}``
    - ``effects``: list of what ``crm_simulate`` says: ``action``, ``what``, ``where``, ``why``
    - ``is_predicted``: false if ``crm_simulate`` has failed; ``effects`` is then empty

    Raises ``CommandExecutionError`` that names the path of what can't be configured.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.plan
        salt 'cms1*' crm.plan '{rsc_defaults: {resource-stickiness: 100}}'
    """
    from _cmha.host.configuration import crm_change

    return crm_change.plan(declared, absent, purge, serves, nodes)


def apply(declared=None, absent=None, purge=None, nodes=None, serves=None):
    """
    Apply the declared configuration to the running cluster, in one transaction.

    The CIB is read once, and written once if it differs. If someone else changes the configuration in
    between, the write fails and the CIB is read again. Objects and edits of others are preserved.

    If nothing differs, this runs ``cibadmin`` once. Otherwise, for any number of objects, it runs
    ``cibadmin`` twice, ``crmadmin``, ``crm_verify`` and ``crm_diff``. It also runs ``crm_simulate`` once if
    orders, groups or tags change, and with ``serves`` once more plus once per node; and ``crm_resource`` for
    each agent of a new or changed resource. A concurrent change costs three more runs of ``cibadmin``.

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
    ``CommandExecutionError`` when no cluster runs here, no DC is elected, the nodes differ from ``nodes``, an
    agent isn't installed, the change creates an ordering loop, the resource in ``serves`` could no longer
    start, or Pacemaker refuses the configuration.

    CLI Example:

    .. code-block:: bash

        salt 'cms1*' crm.apply
        salt 'cms1*' crm.apply '{rsc_defaults: {resource-stickiness: 100}}' nodes='[cms1, cms2]'
    """
    from _cmha.host.configuration import crm_change

    return crm_change.apply(declared, absent, purge, nodes, serves)


def export(secrets=False):
    """
    Export the cluster's configuration as data for pillar (``cmha:pairs:…:pacemaker``).

    Settings that Pacemaker maintains itself, and constraints from manual moves, are left out. Applying the
    export to the same cluster changes nothing.

    secrets
        Show secrets unmasked. They are then stored in the master's job cache.

    CLI Example: ``salt 'cms1*' crm.export --out=json``
    """
    from _cmha.host.pacemaker import crm

    return crm.export(secrets)

"""
The settings that cmha's state files use: defaults, platform data and pillar, merged into one mapping.
"""

import os

import salt.serializers.yaml
import salt.utils.files
import salt.utils.path
import salt.utils.yaml
from salt.exceptions import CommandExecutionError

# salt-ssh brings no directory below _utils. It has to get as far as ``mapped``, see the state salt_ssh.
try:
    import _cmha

    _cmha.refresh()

    _LIBRARY_MISSING = None
except ModuleNotFoundError as missing:
    _LIBRARY_MISSING = f"{missing}; run saltutil.sync_all to install cmha's library"

# The mapping of a run of states, in __context__
_MADE = "cmha.mapping"

# The last part of Salt's root directory on a host where salt-ssh runs it
_OF_SALT_SSH = "running_data"


def __virtual__():
    if _LIBRARY_MISSING and not _is_under_salt_ssh():
        return False, _LIBRARY_MISSING
    return True


def mapped(saltenv=None):
    """
    Return this host's settings: defaults, platform data and pillar, merged as ``mapping`` describes.

    Every state file of cmha calls this function. The result is computed once per state run, since Salt
    renders all state files before it changes anything.

    saltenv
        The environment of the formula; the default is this minion's.

    While salt-ssh renders a state file, the settings aren't available, and the mapping has only ``error`` and
    ``by_ssh``.

    CLI Example:

    .. code-block:: bash

        salt '*' cmha.mapped
    """

    if _is_rendered_by_ssh():
        return {"error": _not_by_ssh(), "by_ssh": True}

    from _cmha.host.system import cmha_bounded

    def made():
        with cmha_bounded.rendering():
            # a look that has states tested needn't have it compiled once more, see cmha_host
            cmha_bounded.once(("pillar of states",), lambda: {"cmha": __pillar__.get("cmha")})
            try:
                return mapping(*tables(saltenv))
            except CommandExecutionError as error:
                return {"error": str(error)}

    return cmha_bounded.once_a_run(_MADE, made)


def refused(error):
    """
    Return one failing state with an error message, as YAML. State files use it in place of their states if
    pillar is invalid, because an exception would make Salt print a traceback.

    error
        The error message.

    CLI Example:

    .. code-block:: bash

        salt '*' cmha.refused 'pillar cmha:site: missing'
    """
    # in a test run Salt has a comment of its own
    named = [{"name": error}] if __opts__.get("test") else []
    return data({"cmha pillar": {"test.fail_without_changes": [{"comment": error}, *named]}})


def _is_under_salt_ssh():
    """Rather than under a minion or ``salt-call``."""
    return os.path.basename(__opts__.get("root_dir") or "") == _OF_SALT_SSH


def tables(saltenv=None, digest=None):
    """
    Return the formula's built-in data: the content of ``cmha/defaults.yaml`` and of ``cmha/platforms.yaml``.
    Raises ``CommandExecutionError`` if the master doesn't have these files, or if the call doesn't run on a
    host with pillar data.

    saltenv
        See ``mapped``.
    digest
        The digest of the master's copies. If this host has already fetched files with that digest, it doesn't
        fetch them again.

    CLI Example: ``salt '*' cmha.tables``
    """
    _refuse_ssh()
    from _cmha.host.configuration import formula_map

    return formula_map.tables(saltenv, digest)


def one_server_program():
    """
    Return the paths of Salt's Python and of cmha's library, for ``cmha-one-server``. It needs no master.

    CLI Example: ``salt-call --local cmha.one_server_program``
    """
    from _cmha.host.configuration import one_server_map

    return one_server_map.list_program(__opts__["extension_modules"])


def one_server_site():
    """
    Return the hosts and the shared directories of both pairs, for ``cmha-one-server``.

    Returns a mapping: ``id`` and ``role`` of this host, and ``pairs``, by role, each with ``name``,
    ``addresses``, ``directories`` and ``port``. If pillar is invalid, the mapping has only ``error``.

    CLI Example: ``salt cms1 cmha.one_server_site``
    """
    from _cmha.host.configuration import one_server_map

    return one_server_map.describe_site(__pillar__.get("cmha"), __grains__["id"])


def mapping(defaults, platforms, pillar=None):
    """
    Merge defaults, platform data and pillar into the mapping that the state files use.

    defaults
        The content of ``cmha/defaults.yaml``.
    platforms
        The content of ``cmha/platforms.yaml``.
    pillar
        The value of the pillar key ``cmha``; the default is this minion's. If pillar has ``cmha_only:pair``,
        which a rejoin sets, only this host's pair is validated.

    Returns the settings of this minion's pair, with these additional keys: ``saltenv`` (the environment that
    was read), ``site``, ``node`` (this host), ``orchestrate`` (the command that orchestrates this pair),
    ``rules`` (the firewall rules for this host's ``firewall:backend``), ``packages``, ``sbd_packages``,
    ``daemons`` (the cluster's daemons), ``idle_daemons`` (cluster daemons that this pair doesn't use),
    ``supervisors`` (the units of Cloudera's supervisor, in a pair of agents), ``at_boot``, ``alert`` (the
    paths of the alert ``agent`` and ``spool``), ``fence_devices``, ``fence_delays``, ``fence_passwords`` (the
    directory of the devices' passwords), ``fence_wrappers`` (the paths of the fence agents' wrappers on this
    host), ``agent_is_new`` (whether cmha chose the resource agent, because neither pillar nor the CIB names
    one), ``sbd_settings`` (SBD's configuration file), ``device_port`` and
    ``wants_certificate`` (for the quorum device), and the keys of both platform files. Corosync's
    authentication key is not included. ``alerts`` is always false with Pacemaker before 1.1.15, which has no
    alerts.

    If pillar is invalid or the platform is unknown, the mapping has the key ``error`` in their place, a
    message that names the pillar path; and ``mistakes``, the same as findings.

    CLI Example: ``salt '*' cmha.mapping "$(cat defaults.json)" "$(cat platforms.json)"``
    """
    from _cmha.host.configuration import formula_map

    return formula_map.mapping(defaults, platforms, pillar)


def data(value, sort_keys=False):
    """
    Serialize a value as one line of YAML, for use in a state file. Types are preserved, so the string ``007``
    stays a string; so are control characters, at any length.

    value
        Any value that YAML can represent.
    sort_keys
        Sort the keys alphabetically; by default they keep their order.

    Returns a string.

    CLI Example:

    .. code-block:: bash

        salt '*' cmha.data '{a: "007"}'
    """
    # as slsutil.serialize, which makes a loader for each value: a tenth of a run of states
    return salt.serializers.yaml.serialize(
        value,
        default_flow_style=True,
        default_style='"',
        width=2147483647,
        sort_keys=sort_keys,
    )


def _refuse_ssh():
    """As the library does, which salt-ssh may not have brought."""
    if _is_rendered_by_ssh():
        raise CommandExecutionError(_not_by_ssh())


def _is_rendered_by_ssh():
    return _is_under_salt_ssh() and not __pillar__


def _not_by_ssh():
    return (
        f"{__grains__['id']}: with salt-ssh, only the whole state cmha can be applied: run salt-ssh "
        f"{__grains__['id']} state.apply cmha. See docs/salt-setups.md, Without a master"
    )

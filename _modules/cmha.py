"""
The formula's map: defaults, platform and pillar as one mapping, for state files.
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

    from _cmha.corosync import conf as corosync_conf
    from _cmha.host.configuration import formula_map
    from _cmha.host.system import cmha_bounded
    from _cmha.released import doors

    _LIBRARY_MISSING = None
except ModuleNotFoundError as missing:
    _LIBRARY_MISSING = f"{missing}; saltutil.sync_all brings cmha's library"

# The mapping of a run of states, in __context__
_MADE = "cmha.mapping"

# The last part of Salt's root directory on a host where salt-ssh runs it
_OF_SALT_SSH = "running_data"


def __virtual__():
    if _LIBRARY_MISSING and not by_ssh():
        return False, _LIBRARY_MISSING
    return True


def mapped(saltenv=None):
    """
    What every state file begins with: the one mapping of defaults, platform and pillar, see ``mapping``.

    Every state file asks for it, and one run of states reads them all before a state changes what is asked
    here. So a run makes it once.

    saltenv
        The environment of the formula; the default is this minion's.

    Where salt-ssh renders a state file, nothing can be made: the mapping has ``error`` and ``by_ssh``.

    CLI Example:

    .. code-block:: bash

        salt '*' cmha.mapped
    """

    if _is_rendered_by_ssh():
        return {"error": _not_by_ssh(), "by_ssh": True}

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
    What a state file prints in place of its states where nothing can be made of pillar: one state that fails
    and says why. An error raised there would come out of Salt with a traceback.

    error
        The line that says what is wrong.

    CLI Example:

    .. code-block:: bash

        salt '*' cmha.refused 'pillar cmha:site: missing'
    """
    # in a test run Salt has a comment of its own
    named = [{"name": error}] if __opts__.get("test") else []
    return data({"cmha pillar": {"test.fail_without_changes": [{"comment": error}, *named]}})


def by_ssh():
    """
    Whether salt-ssh runs Salt on this host, and no minion or ``salt-call``.

    CLI Example:

    .. code-block:: bash

        salt-ssh '*' cmha.by_ssh
    """
    return os.path.basename(__opts__.get("root_dir") or "") == _OF_SALT_SSH


def tables(saltenv=None, digest=None):
    """
    What the formula knows by itself: the content of ``cmha/defaults.yaml`` and of ``cmha/platforms.yaml``.
    Raises ``CommandExecutionError`` where the master hasn't got them, and where this is no host with a
    pillar.

    saltenv
        See ``mapped``.
    digest
        Of those that the master has, see ``cmha_served.defaults``. Where this host has fetched the same
        before, it doesn't ask for them.

    CLI Example: ``salt '*' cmha.tables``
    """
    _refuse_ssh()
    return formula_map.tables(saltenv, digest)


def mapping(defaults, platforms, pillar=None):
    """
    Make one mapping of defaults, platform and pillar: what the state files print.

    defaults
        The content of ``cmha/defaults.yaml``.
    platforms
        The content of ``cmha/platforms.yaml``.
    pillar
        The value of the pillar key ``cmha``; the default is what this minion has. Where that has
        ``cmha_only:pair``, as a rejoin gives it, only this host's pair has to be right.

    Returns the mapping of this minion's pair, see ``cmha_site.site`` and ``cmha_corosync.for_version``, with
    ``saltenv`` (whose files were read), ``site``, ``node`` (this host), ``orchestrate`` (the command that
    does it for this pair), ``rules`` (of the firewall, for the ``firewall:backend`` that this host has),
    ``packages``, and apart from them ``sbd_packages``, ``daemons`` (of the cluster), ``idle_daemons`` (that
    it could have, and hasn't), ``supervisors`` (the units of Cloudera's supervisor, in a pair of agents),
    ``at_boot``, ``alert`` (the paths of its ``agent`` and ``spool``),
    ``fence_devices`` and ``fence_delays`` (see ``cmha_fencing``), ``fence_passwords`` (the directory of their
    passwords), ``agent_is_new`` (whether this host has chosen the resource agent, since neither pillar nor
    its CIB has one), ``sbd_settings`` (SBD's file), ``device_port`` and ``wants_certificate`` (see
    ``cmha_site``) and the keys of both platform files. It holds no key of Corosync. A Pacemaker that has no
    alerts (before 1.1.15) makes ``alerts`` false, whatever pillar says.

    ``states`` has the names by which state files call cmha's state modules on this host.

    A wrong pillar, or a platform that cmha doesn't know, gives a mapping with one key: ``error``, a line
    that names the pillar path.

    CLI Example: ``salt '*' cmha.mapping "$(cat defaults.json)" "$(cat platforms.json)"``
    """
    made = formula_map.mapping(defaults, platforms, pillar)
    return made if "error" in made else {**made, "states": doors.state_names(__opts__)}


def data(value, sort_keys=False):
    """
    How data go into a state file: as YAML that is one line and stays what it was, a number or the text
    ``007``, with control characters, of any length.

    value
        Data as YAML has them.
    sort_keys
        Keys in the order of the alphabet; the default is their own order.

    Returns a text.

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


def shows_secret(text):
    """
    For state files: whether a diff would show a secret of this corosync.conf.

    text
        Its content.

    CLI Example: none; the text may hold a secret.
    """
    return corosync_conf.shows_key(text)


def declared(secrets=False):
    """
    The configuration of Pacemaker that pillar, with the defaults, declares for this host's cluster.

    secrets
        Show secrets, and don't mask them. Called from the command line, they go to the job cache.

    Returns a mapping by section, and ``absent`` and ``purge``, as ``cib_declared.check_whole`` does. Raises
    ``CommandExecutionError`` with a line that names the pillar path when the pillar is wrong.

    CLI Example: ``salt '*' cmha.declared``
    """
    _refuse_ssh()
    return formula_map.declared(secrets)


def blind_spot(agent, service):
    """
    What a resource agent of the server misses on this host: ``death``, ``crash loop`` or ``None``.

    agent
        As in a primitive.
    service
        Name of the service.

    CLI Example: ``salt cms1 cmha.blind_spot lsb:cloudera-scm-server cloudera-scm-server``
    """
    return formula_map.blind_spot(agent, service)


def _refuse_ssh():
    """As the library does, which salt-ssh may not have brought."""
    if _is_rendered_by_ssh():
        raise CommandExecutionError(_not_by_ssh())


def _is_rendered_by_ssh():
    return by_ssh() and not __pillar__


def _not_by_ssh():
    return (
        f"{__grains__['id']}: by salt-ssh only the state file cmha works, as a whole: salt-ssh "
        f"{__grains__['id']} state.apply cmha. See docs/salt-setups.md, Without a master"
    )

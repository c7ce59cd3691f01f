"""
Commands of cmha that its messages name, as one types them; and lines that end with one.

Pure functions.
"""

import salt.utils.yaml

from _cmha.util.host_fault import HostFaultError


def orchestrate(site, pair):
    """
    The command that orchestrates one pair. A host of another one that is down would keep the site from being
    begun.

    site, pair
        Their names.
    """
    only = f"{{sites: {_in_yaml(site)}, pair: {_in_yaml(pair)}}}"
    return f"salt-run state.orch cmha.orchestrate pillar='{{cmha_only: {only}}}'"


def orchestrate_site(site: str) -> str:
    """The command that orchestrates the pairs of one site."""
    only = f"{{sites: {_in_yaml(site)}}}"
    return f"salt-run state.orch cmha.orchestrate pillar='{{cmha_only: {only}}}'"


def on_pair(function, pair):
    """
    The command of an action on a pair.

    function
        Of the runner, as ``resume``.
    pair
        The pair, as ``cmha.sites`` lists it, and perhaps its ``site``.
    """
    site = f" site={argument(pair['site'])}" if "site" in pair else ""
    return f"salt-run cmha.{function} {argument(pair['pair'])}{site}"


def recover(site: str) -> str:
    """The command that recovers a site, as yet unconfirmed."""
    return f"salt-run cmha.recover site={argument(site)}"


def argument(name):
    """
    A name as an argument of salt-run, which reads it as YAML.

    name
        Of a site or a pair.
    """
    typed = _in_yaml(name)
    return name if typed == name else f"'{typed}'"


def _in_yaml(name):
    """007 would be a number, and no a boolean."""
    return name if salt.utils.yaml.safe_load(name) == name else f'"{name}"'


def no_pillar(error):
    """
    The error of a host that gets no pillar. A worker of salt-master that failed when it started answers
    with nothing, until the next start.

    error
        What Salt has raised.
    """
    return HostFaultError(
        f"the master returned no pillar for this host ({str(error).rstrip('.')})",
        "if the error persists, run service salt-master restart on the master",
    )

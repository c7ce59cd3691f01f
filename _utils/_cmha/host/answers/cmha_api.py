"""A host asks Cloudera Manager's API with the login of its own pillar, so that no job has the password."""

from __future__ import annotations

from salt.exceptions import CommandExecutionError

from _cmha.cloudera import api_inventory
from _cmha.host.dunders import __salt__
from _cmha.pillar import api_login, spelling
from _cmha.util import salt_internals
from _cmha.util.host_fault import HostFaultError


def inventory(
    seconds: float = 30,
    with_commands: bool = False,
    saltenv: str | None = None,
    pillarenv: str | None = None,
) -> api_inventory.Inventory:
    said = {"saltenv": saltenv, "pillarenv": pillarenv}
    environment = {key: value for key, value in said.items() if value}
    pillar = __salt__["pillar.items"](**salt_internals.UNMASK, **environment)
    try:
        login = api_login.read(spelling.normalize(pillar.get("cmha")))
    except ValueError as error:
        raise CommandExecutionError(str(error)) from None
    if not login:
        raise HostFaultError("this host's pillar has no cmha:api", "see salt-run cmha.preflight")
    return api_inventory.ask(login, seconds, with_commands)

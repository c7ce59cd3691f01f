"""
The secrets of fence devices that an agent reads from no file. The CIB has a file's path in place of each, and
Pacemaker calls a wrapper of the agent, which puts the secret back.

Pacemaker's own CIB secrets (``lrm://``) would weaken fencing. The fencer replaces that value in its copy of a
device. It therefore keeps a changed secret, and at the device's next start takes it for a new one, which it
forgets at the next stop. After an outage of a BMC, it would have no device. Nor does each build have them.

Pure functions. Sources: Pacemaker's ``fenced_commands.c`` and ``st_actions.c``; ``fence_legacy(8)``.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from _cmha.fencing import ipmitool
from _cmha.pacemaker import fence_agents, fence_device, values
from _cmha.util import masking
from _cmha.util.mappings import mapping

Sections = Mapping[str, Any]
_Resource = tuple[str, str, Mapping[str, Any], str]  # section, name, declaration, agent

SECTIONS = ("primitives", "templates")
# How a secret's file begins. Files on the hosts have this line, so it can't be reworded.
MARK = "# cmha keeps this for the wrapper of a fence agent\n"
# Masked for their names, though they only say where a secret is, or whether to use one
_PLACE_OF_A_SECRET = re.compile(r"(script|file|path|method)$", re.IGNORECASE)
_SWITCHES = ("", "true", "false", "yes", "no", "on", "off", "1", "0")
# Their key is a reservation, which each host can read. A change would restart all resources.
_RESERVES_DISKS = ("stonith:fence_scsi", "stonith:fence_mpath")

# Only the shell's builtins get a secret, and no here-document, which may be a temporary file.
# Pacemaker adds the node's name as port, but not for a plugin that it calls itself. By its own default,
# external/ipmi would put the password on ipmitool's command line; a later line overrides this one.
_WRAPPER = """program=${{0%/*}}/{program} plugin={plugin}
[ $# -eq 0 ] || exec "$program" "$@"
lines= node= port=
while IFS= read -r line || [ -n "$line" ]; do
    name=${{line%%=*}} value=${{line#*=}}
    case $value in {place}/*@*) value=$(tail -n 1 "$value") && line=$name=$value || exit 1 ;; esac
    [ "$name" != nodename ] || node=$value
    if [ -n "$plugin" ] && [ "$name" = port ]; then
        port=$value
    else
        lines="$lines$line
"
    fi
done
{{
    [ -z "$plugin" ] || printf 'plugin=%s\\n' "$plugin"
    [ "$plugin" != external/ipmi ] || printf 'passwd_method=env\\n'
    [ -z "$port" ] || [ "$port" = "$node" ] || printf 'port=%s\\n' "$port"
    printf '%s' "$lines"
}} | "$program"
"""


class Secret(NamedTuple):
    """A secret in a set that resources share is found once for each of them, with its agent."""

    section: str
    owner: str  # a device, or a template
    set_id: str | None  # of the owner's ``params_sets``
    name: str  # the owner's, or the set's
    user: tuple[str, str]  # section and name
    agent: str
    param: str
    value: str

    @property
    def file(self) -> str:
        return f"{self.name}@{self.param}"

    @property
    def path(self) -> str:
        return f"{values.PLACE_OF_PASSWORDS}/{self.file}"


def find(sections: Sections) -> Iterator[Secret]:
    """The secrets that devices and their templates have in plain words, but for those that an ordinary
    resource shares: it has no wrapper. The sections may not be checked yet."""
    found = list(_find_all(sections))
    staying = {secret.set_id for secret in found if not fence_agents.wrapper(secret.agent)}
    return (secret for secret in found if secret.set_id not in staying)


def list_with_secrets_in_sets(sections: Sections) -> list[str]:
    return list(dict.fromkeys(secret.owner for secret in _find_all(sections) if secret.set_id))


def _find_all(sections: Sections) -> Iterator[Secret]:
    for section, owner, each, agent in _list_owners(sections):
        own = _read_params(each, None)
        for set_id in (None, *mapping(each.get("params_sets"))):
            params = _read_params(each, set_id)
            for param in _list_secret(agent, params):
                value = str(params[param])
                # two paths for one value would contradict each other
                name = owner if param in own and str(own[param]) == value else str(set_id)
                users = _find_users(sections, set_id) if set_id else {(section, owner): agent}
                for user, its_agent in users.items():
                    yield Secret(section, owner, set_id, name, user, its_agent, param, value)


def _find_users(sections: Sections, set_id: str) -> dict[tuple[str, str], str]:
    return {
        (section, name): agent
        for section, name, each, agent in _list_resources(sections)
        if set_id in mapping(each.get("params_sets"))
    }


def _read_params(owner: Mapping[str, Any], set_id: str | None) -> Mapping[str, Any]:
    its_set = mapping(mapping(owner.get("params_sets")).get(set_id))
    params: Mapping[str, Any] = mapping(its_set.get("values") if set_id else owner.get("params"))
    return params


def _list_resources(sections: Sections) -> Iterator[_Resource]:
    for section in SECTIONS:
        for name, each in mapping(sections.get(section)).items():
            template = fence_device.template(each, sections.get("templates"))
            agent = str(template.get("agent", mapping(each).get("agent")))
            yield section, name, mapping(each), agent


def _list_owners(sections: Sections) -> Iterator[_Resource]:
    return (each for each in _list_resources(sections) if fence_agents.wrapper(each[-1]))


def _list_secret(agent: str, params: Mapping[str, Any]) -> list[str]:
    places = {"passwd"} if params.get("passwd_method") == "file" else set()
    reservations = {"key"} if agent in _RESERVES_DISKS else set()
    return [
        name
        for name, value in params.items()
        if name not in places | reservations and _is_secret(str(name), value)
    ]


def _is_secret(name: str, value: object) -> bool:
    """Pacemaker reads its own parameters, so no wrapper can put those back."""
    if name.startswith("pcmk_") or not isinstance(value, (str, int, float)):
        return False
    is_elsewhere = values.is_password_file(value) or value == fence_agents.KEPT_BY_PACEMAKER
    if is_elsewhere or masking.is_masked(value) or str(value).lower() in _SWITCHES:
        return False
    is_named_so = masking.is_secret(name) and not _PLACE_OF_A_SECRET.search(name)
    return is_named_so or masking.holds_secret(value)


def in_files(sections: Sections) -> dict[str, Any]:
    """Checked sections as Pacemaker is told them."""
    told = dict(sections)
    for secret in find(sections):
        told = _with_value(told, secret, secret.path)
    return told


def has_files(sections: Sections) -> bool:
    return any(
        values.is_secret_file(value)
        for _, _, each, _ in _list_owners(sections)
        for set_id in (None, *mapping(each.get("params_sets")))
        for value in _read_params(each, set_id).values()
    )


def as_stored(declared: Sections, present: Sections, exists: Callable[[str], bool]) -> Sections:
    """What is declared, but a secret that the CIB has stays there while this host lacks its files, or
    while a resource shares it that gets no wrapper."""
    for secret in _find_all(present):
        owner = mapping(mapping(declared.get(secret.section)).get(secret.owner))
        path = _read_params(owner, secret.set_id).get(secret.param)
        section, user = secret.user
        gets_wrapper = fence_agents.wrapper(secret.agent) and user in mapping(declared.get(section))
        if values.is_secret_file(path) and not (
            gets_wrapper and exists(str(path)) and exists(wrapper_path(secret.agent))
        ):
            declared = _with_value(declared, secret, secret.value)
    return declared


def _with_value(sections: Sections, secret: Secret, value: str) -> dict[str, Any]:
    place = ("params_sets", secret.set_id, "values") if secret.set_id else ("params",)
    return _replaced(sections, (secret.section, secret.owner, *place, secret.param), value)


def _replaced(tree: Mapping[str, Any], keys: Sequence[str], value: str) -> dict[str, Any]:
    key, *below = keys
    return {**tree, key: _replaced(tree[key], below, value) if below else value}


def wrapper_path(agent: str) -> str:
    return f"{fence_agents.DIRECTORY}/{fence_agents.wrapper(agent)}"


def kept(sections: Sections) -> list[dict[str, Any]]:
    """What a host keeps for these secrets, as ``passwords.kept`` has it. A wrapper's ``file`` is a whole
    path. Pacemaker's controller, which isn't root, asks the wrapper for the agent's metadata.
    A set stands for itself as ``device``: a new file brings a test of its device, which knows no sets."""
    found = []
    for secret in find(sections):
        line = " ".join(secret.value.splitlines())
        of_secret = {"device": secret.name, "param": secret.param, "password": line}
        is_key = secret.param == ipmitool.KEY and ipmitool.is_called_by(secret.agent)
        content = f"{MARK}{ipmitool.hand_over_key(line) if is_key else line}\n"
        wrapper = _write_wrapper(secret.agent)
        found += [
            {**of_secret, "file": secret.file, "content": content, "mode": 0o600},
            {**of_secret, "file": wrapper_path(secret.agent), "content": wrapper, "mode": 0o755},
        ]
    return found


def _write_wrapper(agent: str) -> str:
    script = ipmitool.WRAPPER if ipmitool.is_called_by(agent) else _WRAPPER
    return values.MARK_OF_FILES + script.format(
        program=fence_agents.program(agent) or fence_agents.CALLS_PLUGINS,
        plugin=shlex.quote(fence_agents.plugin(agent) or ""),
        place=shlex.quote(values.PLACE_OF_PASSWORDS),
        tool=ipmitool.USUAL_PATH,
    )

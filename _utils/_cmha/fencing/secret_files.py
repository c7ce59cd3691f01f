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
from collections.abc import Callable, Iterator, Mapping
from typing import Any, NamedTuple

from _cmha.fencing import ipmitool
from _cmha.pacemaker import fence_agents, fence_device, values
from _cmha.util import masking
from _cmha.util.mappings import mapping

Sections = Mapping[str, Any]

SECTIONS = ("primitives", "templates")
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
    section: str
    owner: str  # a device, or a template
    agent: str
    param: str
    value: str

    @property
    def file(self) -> str:
        return f"{self.owner}@{self.param}"

    @property
    def path(self) -> str:
        return f"{values.PLACE_OF_PASSWORDS}/{self.file}"


def find(sections: Sections) -> Iterator[Secret]:
    """The secrets that devices and their templates have in plain words. These may not be checked yet."""
    for section, name, each, agent in _list_owners(sections):
        params = mapping(each.get("params"))
        for param in _list_secret(agent, params):
            yield Secret(section, name, agent, param, str(params[param]))


def list_with_secrets_in_sets(sections: Sections) -> list[str]:
    """Another resource may share such a set, and no host can test it beforehand. So it stays as it is."""
    return [
        name
        for _, name, each, agent in _list_owners(sections)
        if any(
            _list_secret(agent, mapping(mapping(one).get("values")))
            for one in mapping(each.get("params_sets")).values()
        )
    ]


def _list_owners(sections: Sections) -> Iterator[tuple[str, str, Mapping[str, Any], str]]:
    for section in SECTIONS:
        for name, each in mapping(sections.get(section)).items():
            template = fence_device.template(each, sections.get("templates"))
            agent = str(template.get("agent", mapping(each).get("agent")))
            if fence_agents.wrapper(agent):
                yield section, name, mapping(each), agent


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
        for value in mapping(each.get("params")).values()
    )


def as_stored(declared: Sections, present: Sections, exists: Callable[[str], bool]) -> Sections:
    """What is declared, but a secret that the CIB has stays there while this host lacks its files."""
    for secret in find(present):
        owner = mapping(mapping(declared.get(secret.section)).get(secret.owner))
        is_declared = mapping(owner.get("params")).get(secret.param) == secret.path
        if is_declared and not (exists(secret.path) and exists(wrapper_path(secret.agent))):
            declared = _with_value(declared, secret, secret.value)
    return declared


def _with_value(sections: Sections, secret: Secret, value: str) -> dict[str, Any]:
    section = sections[secret.section]
    owner = section[secret.owner]
    changed = {**owner, "params": {**owner["params"], secret.param: value}}
    return {**sections, secret.section: {**section, secret.owner: changed}}


def wrapper_path(agent: str) -> str:
    return f"{fence_agents.DIRECTORY}/{fence_agents.wrapper(agent)}"


def kept(sections: Sections) -> list[dict[str, Any]]:
    """What a host keeps for these secrets, as ``passwords.kept`` has it. A wrapper's ``file`` is a whole
    path. Pacemaker's controller, which isn't root, asks the wrapper for the agent's metadata."""
    found = []
    for secret in find(sections):
        line = " ".join(secret.value.splitlines())
        of_secret = {"device": secret.owner, "param": secret.param, "password": line}
        content = f"{values.MARK_OF_FILES}{line}\n"
        if secret.param == ipmitool.KEY and ipmitool.is_called_by(secret.agent):
            content = ipmitool.hand_over_key(line)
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

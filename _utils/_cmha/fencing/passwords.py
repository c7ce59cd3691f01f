"""
The passwords of fence devices. What Pacemaker is told, it shows and logs; so each host has a device's
passwords in files of its own, which the agent reads. For those that it can't, see ``secret_files``.

Pure functions. Sources: the library of fence-agents; cluster-glue's ``external/ipmi``, "passwd_method".
"""

import re
import shlex
from collections import namedtuple
from collections.abc import Callable

from _cmha.cib.document import Document
from _cmha.fencing import ipmitool, secret_files
from _cmha.pacemaker import fence_agents, fence_device
from _cmha.pacemaker import values as cib_values
from _cmha.util.mappings import mapping, overlaid

_PLACE = cib_values.PLACE_OF_PASSWORDS
_MARK = cib_values.MARK_OF_FILES

# A parameter that says the password; the one that says where it is instead; what goes with that; how the
# file's name ends, what is in it, and its mode.
_Way = namedtuple("_Way", "param reads others ending content mode")


def _program(password):
    quoted = password.replace("'", "'\\''")
    return f"{_MARK}printf '%s\\n' '{quoted}'\n"


def _key(key):
    return f"{_MARK}{ipmitool.hand_over_key(key)}\n"


def _plain(password):
    return f"{password}\n"


_PLAIN_ENDING = ".password"
_DEVICES = "fence-"  # how the devices of the short form are called
_OTHERS = ".fence"  # and how a file ends that is another one's, and can't say whose it is
_FENCE_AGENTS = (
    _Way("password", "password_script", {}, "", _program, 0o700),
    _Way("passwd", "passwd_script", {}, "", _program, 0o700),  # of those before fence-agents 4.1
    _Way("snmp_priv_passwd", "snmp_priv_passwd_script", {}, ".privacy", _program, 0o700),
)
_GLUE = {
    "external/ipmi": (
        _Way("passwd", "passwd", {"passwd_method": "file"}, _PLAIN_ENDING, _plain, 0o600),
    )
}

# The agents of ``ipmitool`` call the password's program in its place
_TOOL = "ipmitool_path"
_SCRIPTS = ("password_script", "passwd_script")
# Without arguments it still prints the password, for a CIB that has it as a script yet. The last of
# ipmitool's options for a password counts. Agents drop blanks at a password's end. The agent passes the path
# of the key's file on as if it were the key.
_AS_IPMITOOL = """if [ $# -gt 0 ]; then
    key_file=/
    for word; do
        shift
        case "$word $1" in
            '-y /'*) key_file=$1 ;;
            *) [ "$word" = "$key_file" ] || set -- "$@" "$word" ;;
        esac
    done
    [ "$key_file" = / ] || . "$key_file" || exit 1
    IPMITOOL_PASSWORD=$("$0" | sed 's/ *$//') && export IPMITOOL_PASSWORD && exec {tool} "$@" -E
    exit 1
fi
"""
KEY = ipmitool.KEY
_KEY_ENDING = ".kg"

_SAID = {way.param for ways in (_FENCE_AGENTS, *_GLUE.values()) for way in ways}
_READ = {way.reads for ways in (_FENCE_AGENTS, *_GLUE.values()) for way in ways}


def place():
    """The directory of these files."""
    return _PLACE


def device_of(node):
    """
    The name of the device that pillar declares in short for a node.

    node
        The node's name.
    """
    return f"{_DEVICES}{node}"


def said():
    """The parameters that may say a password in plain words."""
    return sorted(_SAID)


def called(agent, name):
    """
    How an agent calls its password, where it has one word for it alone.

    agent
        As ``fencing`` names it.
    name
        What pillar calls it.
    """
    ways = _GLUE.get(agent.removeprefix("stonith:"))
    return ways[0].param if ways else name


def reading():
    """The parameters that may say where a password is."""
    return sorted({*_READ, _TOOL})


def named_twice(params):
    """
    The parameters of a device that say the same password.

    params
        The device's parameters.

    Returns a list of two or more; else an empty one.
    """
    for ending in dict.fromkeys(way.ending for way in _FENCE_AGENTS):
        ways = [way for way in _FENCE_AGENTS if way.ending == ending]
        names = [name for way in ways for name in (way.param, way.reads) if name in params]
        if len(names) > 1:
            return names
    return []


def without(device, agent, params):
    """
    A device's parameters as Pacemaker is told them, where its agent can read a password from a file.

    device
        Its name.
    agent
        As in a primitive.
    params
        Its parameters.
    """
    told = dict(params)
    for way in _ways(agent, params):
        del told[way.param]
        told.update({way.reads: f"{_PLACE}/{_file(device, way)}", **way.others})
    return told


def in_files(primitives, templates, short=()):
    """
    Primitives as Pacemaker is told them: those that fence read their passwords from files. A password that a
    template has stays there.

    primitives, templates
        Mappings by name.
    short
        The names of those that pillar declares in short, which are ``without`` their passwords already.
    """
    changed = {
        name: {**primitives[name], "params": without(name, agent, params)}
        for name, agent, params in _devices(primitives, templates)
        if params
    }
    told = {**primitives, **changed}
    for name in told.keys() & {*changed, *short}:
        agent = fence_device.template(told[name], templates).get("agent", told[name].get("agent"))
        has_password = not {"password", "passwd"}.isdisjoint(mapping(told[name].get("params")))
        if ipmitool.is_called_by(agent) and not has_password:
            told[name] = _with_file_of_key(name, _with_file_as(told[name], _TOOL, _SCRIPTS))
    return told


def _with_file_of_key(device: str, primitive: dict) -> dict:
    params = primitive["params"]
    if not is_there(params.get(_TOOL)) or not _has_key(params):
        return primitive
    return {**primitive, "params": {**params, KEY: f"{_PLACE}/{device}{_KEY_ENDING}"}}


def _has_key(params: dict) -> bool:
    return _is_plain(params.get(KEY)) and not is_there(params[KEY])


def as_script(
    primitive: dict, read: Callable[[str], "str | None"], find_declared: Callable[[], dict] = dict
) -> dict:
    """A primitive keeps its ``password_script`` while the file, by ``read``, can't stand for ipmitool; and
    pillar's key, by ``find_declared``, while the files can't hand that over."""
    params = mapping(mapping(primitive).get("params"))
    content = read(params[_TOOL]) if is_there(params.get(_TOOL)) else None
    if content is None:
        return primitive
    if is_there(params.get(KEY)) and not ("key_file=" in content and read(params[KEY])):
        primitive = {**primitive, "params": {**params, KEY: find_declared().get(KEY, params[KEY])}}
    if "IPMITOOL_PASSWORD=" in content:
        return primitive
    return _with_file_as(primitive, _SCRIPTS[0], [_TOOL])


def _with_file_as(primitive, param, others):
    """A primitive with cmha's file under this parameter, if one of the others has it."""
    params = dict(mapping(primitive.get("params")))
    for other in others:
        if is_there(params.get(other)):
            params[param] = params.pop(other)
    return {**primitive, "params": params}


def _devices(primitives, templates):
    """Name, agent and own parameters of those that fence, and have a password to keep; they may not be
    checked yet. A template may say where the password is."""
    for name, each in primitives.items():
        template, own = fence_device.template(each, templates), mapping(each.get("params"))
        agent = template.get("agent", each.get("agent"))
        if fence_agents.is_one(agent) and _ways(agent, {**mapping(template.get("params")), **own}):
            yield name, agent, own


def is_told(kept_one: dict, sections: dict) -> bool:
    """Whether a CIB's devices have a password in place of the file that a host keeps, see ``kept``."""
    if any(secret.file == kept_one["file"] for secret in secret_files.find(sections)):
        return True
    params = sections["primitives"].get(kept_one["device"], {}).get("params", {})
    told = params.get(kept_one["param"])
    return _is_plain(told) and not is_there(told) and params.get("passwd_method") != "file"


def kept(device, agent, params):
    """
    What a host keeps of a device's passwords.

    device, agent, params
        See ``without``.

    Returns a mapping for each that its agent can read: ``device``; ``file``, a name in ``place``; ``content``
    and ``mode``; ``param``, the parameter that pillar has it in; and ``password``.
    """
    ways = _ways(agent, params)
    stands_for_tool = ipmitool.is_called_by(agent) and any(it.reads in _SCRIPTS for it in ways)
    if stands_for_tool and _has_key(params):
        ways.append(_Way(KEY, KEY, {}, _KEY_ENDING, _key, 0o600))
    return [
        {
            "device": device,
            "file": _file(device, way),
            "content": _content(way, agent, params),
            "mode": way.mode,
            "param": way.param,
            "password": str(params[way.param]),
        }
        for way in ways
    ]


def _content(way, agent, params):
    content = way.content(str(params[way.param]))
    if way.reads not in _SCRIPTS or not ipmitool.is_called_by(agent):
        return content
    own = str(params.get(_TOOL, ipmitool.USUAL_PATH))
    tool = ipmitool.USUAL_PATH if is_there(own) else own
    as_ipmitool = _AS_IPMITOOL.format(tool=shlex.quote(tool))
    return content.replace(_MARK, _MARK + as_ipmitool, 1)


def is_same_password(content: str, other: str) -> bool:
    """Of two files: each has its password in its last line."""
    return content.splitlines()[-1:] == other.splitlines()[-1:]


def passwords(pillar, minion_id):
    """
    The passwords that a host keeps for its fence devices. They come only from this module: no model, no
    mapping and no return of a job has them.

    pillar
        The value of the pillar key ``cmha``. What is wrong about it gives nothing: to say so is for whoever
        checks it.
    minion_id
        The host's minion id.

    Returns a list, see ``kept``.
    """
    return [each for pair in _pairs_of(pillar, minion_id) for each in _of_pair(pillar, pair)]


def _pairs_of(pillar, minion_id):
    """The pair of a host, or none."""
    pairs = map(mapping, mapping(mapping(pillar).get("pairs")).values())
    return [pair for pair in pairs if minion_id in mapping(pair.get("nodes"))][:1]


def _layers(pillar, pair):
    return pillar, mapping(mapping(pillar.get("roles")).get(pair.get("role"))), pair


def declared_params(pillar, minion_id, device):
    """A device's parameters in pillar, with its template's and with its secrets; see ``passwords``."""
    for pair in _pairs_of(pillar, minion_id):
        short, in_full, templates = _declared(pillar, pair)
        own = overlaid(short, in_full).get(device, {})
        template = fence_device.template(own, templates)
        return {**mapping(template.get("params")), **mapping(own.get("params"))}
    return {}


def _of_pair(pillar, pair):
    short, in_full, templates = _declared(pillar, pair)
    primitives, found = overlaid(short, in_full), []
    for name, agent, params in _devices(primitives, templates):
        of_template = mapping(fence_device.template(primitives[name], templates).get("params"))
        tool = {_TOOL: of_template[_TOOL]} if _TOOL in of_template else {}
        found += kept(name, agent, {**tool, **params})
    return found + secret_files.kept(_without_passwords(short, in_full, templates))


def _without_passwords(short: dict, in_full: dict, templates: dict) -> dict:
    """The sections as a site's model has them, before their other secrets leave."""
    told = {
        name: {**each, "params": without(name, each["agent"], each["params"])}
        for name, each in short.items()
    }
    primitives = in_files(overlaid(told, in_full), templates, short)
    return {"primitives": primitives, "templates": templates}


def _declared(pillar, pair):
    """The pair's devices in short, its primitives in full, and its templates."""
    fencing, primitives, templates = {}, {}, {}
    for layer_of_pillar in _layers(pillar, pair):
        said = mapping(layer_of_pillar.get("fencing"))
        fencing = overlaid(fence_agents.of_one_agent(fencing, said), said)
        pacemaker = mapping(layer_of_pillar.get("pacemaker"))
        primitives = overlaid(primitives, _spelt_out(pacemaker.get("primitives")))
        templates = overlaid(templates, _spelt_out(pacemaker.get("templates")))
    return _in_short(fencing, pair["nodes"]), primitives, templates


def _spelt_out(section):
    return {
        name: {"agent": each} if isinstance(each, str) else _without_secret_files(mapping(each))
        for name, each in mapping(section).items()
    }


def _without_secret_files(primitive: dict) -> dict:
    """An export has their paths, which must not hide the secrets of another layer."""
    params = mapping(primitive.get("params"))
    own = {name: each for name, each in params.items() if not cib_values.is_secret_file(each)}
    return primitive if own == params else {**primitive, "params": own}


def _in_short(fencing, nodes):
    agent = fence_agents.in_full(str(fencing.get("agent", "")))
    common, own = (mapping(fencing.get(key)) for key in ("params", "nodes"))
    return {
        device_of(mapping(node).get("name", minion)): {
            "agent": agent,
            "params": {**common, **mapping(own.get(minion))},
        }
        for minion, node in nodes.items()
    }


def in_use(xml):
    """
    The files that a cluster's devices need: without them nobody is fenced, whether pillar still has the
    device or not.

    xml
        The cluster's CIB as text.

    Returns a set of names in ``place``, and of the paths of wrappers.
    """
    elements = list(Document(xml).section("resources").iter())
    values = (each.get("value", "") for each in elements)
    types = (each.get("type", "") for each in elements)
    return {
        *(value.removeprefix(f"{_PLACE}/") for value in values if is_there(value)),
        *(f"{fence_agents.DIRECTORY}/{it}" for it in types if it.startswith(fence_agents.WRAPS)),
    }


def is_ours(name, content):
    """
    Whether a file of that directory is one of cmha's.

    name
        The file's.
    content
        Text.
    """
    # a run that was killed while it tried one leaves it under another name
    whose = rf"({_DEVICES}.+|.+{re.escape(_OTHERS)})"
    plain = re.fullmatch(rf"\.?{whose}{re.escape(_PLAIN_ENDING)}(-\w+)?", name)
    return bool(plain) or content.startswith((_MARK, secret_files.MARK))


def is_there(path):
    """Whether a path is in the directory of these files."""
    return cib_values.is_password_file(path)


def _file(device, way):
    is_plain = way.ending == _PLAIN_ENDING and not device.startswith(_DEVICES)
    return f"{device}{_OTHERS if is_plain else ''}{way.ending}"


def _ways(agent, params):
    """How an agent reads the passwords that its parameters say, but for those that are somewhere else."""
    ways = _of_agent(agent)
    said_otherwise = {each for way in ways for each in way.others}
    if said_otherwise & set(params):
        return []
    return [way for way in ways if _is_plain(params.get(way.param)) and _is_free(way, params)]


def _of_agent(agent):
    name = agent.removeprefix("stonith:")
    return _FENCE_AGENTS if name.startswith("fence_") else _GLUE.get(name, ())


def _is_plain(password):
    if password is None or cib_values.is_secret_file(password):
        return False
    return not str(password).startswith(fence_agents.KEPT_BY_PACEMAKER)


def _is_free(way, params):
    """Whether nobody has said himself from where the agent reads it."""
    if way.reads == way.param or way.reads not in params:
        return True
    return is_there(params[way.reads])

"""
Pillar that the schema has no place for, and that harms nobody: keys without an effect, and names of one's own
among Pacemaker's. It is put right before the pillar is checked, and each case is a warning.
"""

from __future__ import annotations

import copy
from collections.abc import Collection, Iterator
from typing import Any

from _cmha.cib.objects import MAINTENANCE
from _cmha.corosync.keys import SUBSYSTEMS
from _cmha.pacemaker import unknown_words, vocabulary
from _cmha.util import masking, printable
from _cmha.util.errors import in_pillar, nearest
from _cmha.util.findings import WARNING, Finding
from _cmha.util.mappings import mapping

# From this likeness on a name is another one misspelt, and stays refused
_MISSPELT, _MISSPELT_SHORT = 0.85, 0.8
_OFF = ("false", "no", "off", "n", "0")
_WITH_META = ("primitives", "templates", "groups", "clones", "bundles")
_PACEMAKERS = (*vocabulary.PROPERTIES, *vocabulary.CLONE_META, *vocabulary.OPERATION)

Layer = dict[str, Any]


def put_right(pillar: Any) -> tuple[Any, dict[str, list[Finding]]]:
    """
    A copy of a pillar, which isn't checked yet, that the schema takes as far as this file goes; and the
    warnings by the path of their layer, as ``cmha:roles:server``.
    """
    pillar = copy.deepcopy(pillar)
    layers = {"cmha": mapping(pillar)}
    for kind in ("roles", "pairs"):
        for name, layer in mapping(mapping(pillar).get(kind)).items():
            layers[f"cmha:{kind}:{name}"] = mapping(layer)
    for layer in layers.values():
        # a layer's sections may be another's too, by an anchor of YAML
        layer.update(
            {key: copy.deepcopy(layer[key]) for key in ("corosync", "pacemaker") if key in layer}
        )
    warnings = {}
    for path, layer in layers.items():
        corosync, pacemaker = mapping(layer.get("corosync")), mapping(layer.get("pacemaker"))
        warnings[path] = [
            *_drop_idle_keys(corosync, f"{path}:corosync"),
            *_drop_maintenance(pacemaker, f"{path}:pacemaker"),
            *_drop_pacemakers_own(pacemaker, f"{path}:pacemaker"),
            *(in_pillar(*each) for each in _allow_own_names(pacemaker, f"{path}:pacemaker:")),
        ]
    return pillar, warnings


def _is_misspelt(name: str, known: Collection[str], likeness: float = _MISSPELT) -> bool:
    """Whether a name is a known one with a slip, or the beginning or the end of one."""
    plain = name.replace("_", "-").lower()
    words = [word.lower() for word in known]
    is_part = any(word.startswith(f"{plain}-") or word.endswith(f"-{plain}") for word in words)
    return is_part or masking.nearest(plain, words, likeness) is not None


def _ignored(path: str, why: str) -> Finding:
    return in_pillar(
        path, Finding("pillar-ignored", WARNING, f"is ignored: {why}", "remove this setting")
    )


def _drop_idle_keys(corosync: Layer, path: str) -> Iterator[Finding]:
    logging = mapping(corosync.get("logging"))
    subsystems = mapping(logging.get("logger_subsys"))
    at = f"{path}:logging:logger_subsys"
    totem = mapping(corosync.get("totem"))
    if (
        totem.get("knet_compression_model") == "none"
    ):  # the default, which Corosync 3.1.7 refuses by name
        del totem["knet_compression_model"]
    idle = [
        (totem, f"{path}:totem", "crypto_compat"),
        (logging, f"{path}:logging", "tags"),
        *((mapping(each), f"{at}:{name}", "tags") for name, each in subsystems.items()),
    ]
    for section, place, key in idle:
        if section.pop(key, None) is not None:
            yield _ignored(f"{place}:{key}", "cmha doesn't write this key to corosync.conf")
    for name in list(subsystems):
        if (
            name not in SUBSYSTEMS
            and isinstance(name, str)
            and not _is_misspelt(name, SUBSYSTEMS, _MISSPELT_SHORT)
        ):
            del subsystems[name]
            if not subsystems:
                del logging["logger_subsys"]
            yield _ignored(f"{at}:{name}", "Corosync has no logging subsystem of this name")


def _drop_maintenance(pacemaker: Layer, path: str) -> Iterator[Finding]:
    why = (
        "otherwise a highstate would turn off maintenance mode while an administrator relies on it"
    )
    properties = mapping(pacemaker.get("properties"))
    if str(properties.get(MAINTENANCE)).lower() in _OFF:
        del properties[MAINTENANCE]
        yield _ignored(f"{path}:properties:{MAINTENANCE}", why)
    absent = mapping(pacemaker.get("absent")).get("properties")
    if isinstance(absent, list) and MAINTENANCE in absent:
        absent[:] = [name for name in absent if name != MAINTENANCE]
        yield _ignored(f"{path}:absent:properties:{MAINTENANCE}", why)


def _drop_pacemakers_own(pacemaker: Layer, path: str) -> Iterator[Finding]:
    properties = mapping(pacemaker.get("properties"))
    # they come along when pillar is made of what crm configure show prints
    for name in unknown_words.WRITTEN_BY_ITSELF:
        if properties.pop(name, None) is not None:
            yield _ignored(f"{path}:properties:{name}", "Pacemaker sets this property itself")


def allow_own_names(declared: Any) -> tuple[Any, list[str]]:
    """What a state or a command declares, with names of one's own allowed; and a warning for each."""
    declared = copy.copy(declared)
    found = _allow_own_names(mapping(declared), "")
    return declared, [printable.line(f"{path}: {finding}") for path, finding in found]


def _allow_own_names(pacemaker: Layer, prefix: str) -> Iterator[tuple[str, Finding]]:
    allowed = pacemaker.get(unknown_words.ALLOW) or []
    if not isinstance(allowed, list):
        return
    for place, values in _values_by_name(pacemaker):
        for name in values:
            if isinstance(name, str) and name not in allowed and _is_own(name, place):
                pacemaker[unknown_words.ALLOW] = [*(pacemaker.get(unknown_words.ALLOW) or ()), name]
                text = "Pacemaker doesn't recognize this name, so it stores the value but doesn't use it"
                meant = nearest(name, _PACEMAKERS)
                advice = f"if the name is intended, add it to {prefix}{unknown_words.ALLOW}{meant}"
                yield f"{prefix}{place}:{name}", Finding("pillar-own-name", WARNING, text, advice)


def _values_by_name(pacemaker: Layer) -> Iterator[tuple[str, Layer]]:
    for section in ("properties", "rsc_defaults", "op_defaults"):
        yield section, mapping(pacemaker.get(section))
    for section in _WITH_META:
        for name, each in mapping(pacemaker.get(section)).items():
            yield f"{section}:{name}:meta", mapping(mapping(each).get("meta"))


def _is_own(name: str, place: str) -> bool:
    if name == "description":  # Pacemaker has it for operations only
        return place != "op_defaults"
    is_known = name in _PACEMAKERS or vocabulary.AGENTS_OWN.search(name)
    return not (is_known or _is_misspelt(name, _PACEMAKERS))

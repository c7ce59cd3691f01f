"""
What an installed Corosync needs for the settings of ``totem``: features of its build, and plugins of knet.

Pure functions. Sources: Corosync's ``configure.ac`` and ``totemconfig.c``; kronosnet's spec file.
"""

from __future__ import annotations

import re
from collections.abc import Mapping

UNENCRYPTED = "unencrypted traffic"

_FEATURES = re.compile(r"^Built-in features:(.*)$", re.MULTILINE)
_MODEL_KEYS = {"crypto": "crypto_model", "compress": "knet_compression_model"}
# Plugins that are in the package of another one
_PACKED_WITH = {"lz4hc": "lz4"}


def missing_features(version_text: str, totem: Mapping[str, object]) -> list[str]:
    """
    What ``totem`` asks for and the build has left out: its transport, and ``UNENCRYPTED``.

    version_text
        The output of ``corosync -v``. A build that names no features has them all.
    """
    features = " ".join(_FEATURES.findall(version_text)).split()
    missing = []
    if "without_udpu" in features and totem["transport"] != "knet":
        missing.append(str(totem["transport"]))
    if "enforce_encryption" in features and not _is_encrypted(totem):
        missing.append(UNENCRYPTED)
    return missing


def _is_encrypted(totem: Mapping[str, object]) -> bool:
    default = "on" if totem["secauth"] == "on" else "none"
    return all(totem.get(key, default) != "none" for key in ("crypto_cipher", "crypto_hash"))


def plugin_packages(totem: Mapping[str, object], package_name: str | None) -> dict[str, str]:
    """
    The plugins of the models that ``totem`` names: the package of each, by its file's name.

    package_name
        The platform's, with ``{kind}`` and ``{model}``; ``None`` where knet brings all its plugins.
    """
    if not package_name or totem["transport"] != "knet":
        return {}
    models = {kind: str(totem.get(key, "none")) for kind, key in _MODEL_KEYS.items()}
    return {
        f"{kind}_{model}.so": package_name.format(kind=kind, model=_PACKED_WITH.get(model, model))
        for kind, model in models.items()
        if model != "none"
    }

"""A pillar without its secrets, for a digest that stays in the master's job cache and confirms no guess."""

from __future__ import annotations

import contextlib
import re
from typing import Any

from _cmha.pillar import api_login, validators
from _cmha.util import masking, secret_tags
from _cmha.util.errors import SiteError


def leave_out(pillar: Any) -> Any:
    """Of the pillar ``cmha``, which may not be checked yet. All keys become text."""
    return _without_secrets(api_login.without_password(pillar), is_corosyncs=False)


def _without_secrets(value: Any, is_corosyncs: bool) -> Any:
    if isinstance(value, str):
        is_key_and_secret = ":" in value and _is_secret(value, is_corosyncs)
        return masking.MASK if is_key_and_secret else masking.mask_within(value)
    if isinstance(value, (list, tuple)):
        return [_without_secrets(each, is_corosyncs) for each in value]
    if not isinstance(value, dict):
        return value
    secret = [key for key in value if _is_secret(key, is_corosyncs)]
    shown = {}
    for key, each in value.items():
        # YAML makes one key without a value of {password:x}, and two keys of {password: x,y}
        if secret and each is None:
            continue
        if key in secret:
            shown[str(key)] = _stand_in(key, each)
        else:
            shown[str(key)] = _without_secrets(each, is_corosyncs or key == "corosync")
    return shown


def _is_secret(key: object, is_corosyncs: bool) -> bool:
    name = re.split(r"[:= ]", str(key))[0]
    is_time = is_corosyncs and name.startswith("token")
    return masking.is_secret(name) and not is_time


def _stand_in(key: object, secret: object) -> str:
    """Hosts with two keys would be cut apart. A key is too long to be guessed, so its fingerprint counts."""
    if key == "authkey":
        with contextlib.suppress(SiteError):
            return secret_tags.make_tag("", validators.authkey(secret, ""))
    return masking.MASK

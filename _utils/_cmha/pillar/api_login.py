"""
The login to Cloudera Manager's API, ``cmha:api``. No model and no mapping has it: the host that asks reads
it from pillar.
"""

from __future__ import annotations

import contextlib
import re
import urllib.parse
from collections.abc import Mapping
from typing import Any

from _cmha.cloudera.api import Login
from _cmha.util.errors import SiteError, matching

_PATH = "cmha:api"
_EXAMPLE = "https://cms.example.com:7183"
_URL = re.compile(r"https?://([\w.-]+|\[[0-9a-f:.]+\])(:[0-9]{1,5})?/?", re.ASCII | re.IGNORECASE)


def _url(value: object, path: str) -> str:
    if isinstance(value, str) and _URL.fullmatch(value):
        with contextlib.suppress(ValueError):
            if urllib.parse.urlsplit(value).port != 0:
                return value.rstrip("/")
    # it may have a password in it
    raise SiteError(path, f"must be a URL without credentials or a path, such as {_EXAMPLE}")


def _username(value: object, path: str) -> str:
    if (
        isinstance(value, str)
        and value.isprintable()
        and re.fullmatch(r"[^: ]([^:]*[^: ])?", value)
    ):
        return value
    raise SiteError(path, "must be the name of a Cloudera Manager user, without a colon")


def _password(value: object, path: str) -> str:
    if not isinstance(value, str) or not value:
        raise SiteError(path, "must be text", advice="put the password in quotes")
    if "-----BEGIN PGP MESSAGE-----" in value:
        raise SiteError(
            path,
            "is still encrypted",
            advice="make #!yaml|gpg the first line of its pillar file, and check that this master has the "
            "GPG key",
        )
    return value


RULES = {
    "url": _url,
    "username": _username,
    "password": _password,
    "ca_file": matching(
        re.compile(r"(/[\w.@+-]+)+"), "an absolute path, such as /etc/pki/cm-ca.pem"
    ),
}


def read(pillar: Any) -> Login | None:
    """The login of a pillar ``cmha`` in the spelling of its rules, if it has one. Raises SiteError."""
    if not isinstance(pillar, Mapping) or pillar.get("api") is None:
        return None
    said = pillar["api"]
    if not isinstance(said, Mapping) or said.keys() - RULES.keys():
        raise SiteError(_PATH, f"must be a mapping with the keys {', '.join(RULES)}")
    for key in ("url", "username", "password"):
        if key not in said:
            raise SiteError(
                f"{_PATH}:{key}", "is missing", advice="api needs url, username and password"
            )
    api = {key: RULES[key](value, f"{_PATH}:{key}") for key, value in said.items()}
    login = Login(api["url"], api["username"], api["password"], api.get("ca_file"))
    if login.ca_file and not login.has_tls:
        raise SiteError(
            f"{_PATH}:url",
            "doesn't use TLS, although ca_file is set",
            advice=f"use an https URL, such as {_EXAMPLE}",
        )
    return login


def without_password(pillar: Any) -> Any:
    """The pillar for a digest, against which nobody can test a guess of this password."""
    try:
        login = read(pillar)
    except SiteError as error:
        return {**pillar, "api": str(error)}
    return {**pillar, "api": [login.url, login.username, login.ca_file]} if login else pillar

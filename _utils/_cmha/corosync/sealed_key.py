"""
Corosync's key on its way from one host of a pair to the other.

Every minion can read a job and forge its return, and the master keeps both. So the key is encrypted to the
hosts' minion keys, and signed with the sender's. The label names the pair and a nonce, which ties a sealed
key to one request. RSA can't take a key of 4096 bytes, so it encrypts a session key for AES-GCM.
"""

from __future__ import annotations

import base64
import json
import os
from collections.abc import Mapping
from typing import Any

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from _cmha.util.host_facts import SealedKey

# The minion's key signs Salt's own messages too
_PURPOSE = "cmha corosync key 1"
# A session key encrypts one message
_IV = bytes(12)
_HASH = hashes.SHA256()
_OAEP = padding.OAEP(padding.MGF1(_HASH), _HASH, None)
_PSS = padding.PSS(padding.MGF1(_HASH), _HASH.digest_size)


def seal(key: bytes, label: str, own_pem: bytes, public_pems: Mapping[str, str]) -> SealedKey:
    """``own_pem`` is the sender's private key. ``public_pems`` has the recipients' keys, by minion id."""
    own: Any = serialization.load_pem_private_key(own_pem, None)
    session = os.urandom(32)
    sessions = {
        host: _to_text(_load_public(pem).encrypt(session, _OAEP))
        for host, pem in public_pems.items()
    }
    encrypted = _to_text(AESGCM(session).encrypt(_IV, key, None))
    signature = own.sign(_to_signed(label, sessions, encrypted), _PSS, _HASH)
    return {"sessions": sessions, "key": encrypted, "signature": _to_text(signature)}


def unseal(sealed: SealedKey, label: str, sender_pem: str, host: str, own_pem: bytes) -> bytes:
    """The key for ``host``. Raises ``ValueError`` unless the sender has sealed it for that host and label."""
    signed = _to_signed(label, sealed["sessions"], sealed["key"])
    try:
        _load_public(sender_pem).verify(base64.b64decode(sealed["signature"]), signed, _PSS, _HASH)
    except InvalidSignature:
        raise ValueError("its signature is wrong") from None
    if host not in sealed["sessions"]:
        raise ValueError("it is meant for other hosts")
    own: Any = serialization.load_pem_private_key(own_pem, None)
    session = own.decrypt(base64.b64decode(sealed["sessions"][host]), _OAEP)
    key: bytes = AESGCM(session).decrypt(_IV, base64.b64decode(sealed["key"]), None)
    return key


def _to_signed(label: str, sessions: Mapping[str, str], encrypted: str) -> bytes:
    return json.dumps([_PURPOSE, label, sorted(sessions.items()), encrypted]).encode()


def _to_text(data: bytes) -> str:
    return base64.b64encode(data).decode()


def _load_public(pem: str) -> Any:
    return serialization.load_pem_public_key(pem.encode())

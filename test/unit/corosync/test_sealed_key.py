"""Corosync's key between two minions, where a third one reads and answers every job."""

import base64
import json

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import rsa

from _cmha.corosync import sealed_key

KEY, LABEL = bytes(range(128)), "east cms 5f3a"


def make_minion_keys():
    key, pem = rsa.generate_private_key(65537, 2048), serialization.Encoding.PEM
    form = serialization.PrivateFormat.TraditionalOpenSSL
    public = key.public_key().public_bytes(pem, serialization.PublicFormat.SubjectPublicKeyInfo)
    return key.private_bytes(pem, form, serialization.NoEncryption()), public.decode()


MINIONS = {name: make_minion_keys() for name in ("cms1", "cms2", "other")}
PAIR = {name: MINIONS[name][1] for name in ("cms1", "cms2")}


def seal(key=KEY, by="cms1"):
    return sealed_key.seal(key, LABEL, MINIONS[by][0], PAIR)


def unseal(sealed, host="cms2", label=LABEL, by=None):
    return sealed_key.unseal(sealed, label, PAIR["cms1"], host, MINIONS[by or host][0])


@pytest.mark.parametrize("key", [KEY, KEY * 32])
def test_both_hosts_get_the_key(key):
    sealed = json.loads(json.dumps(seal(key)))
    assert [unseal(sealed, host) for host in PAIR] == [key, key]


def test_no_part_shows_the_key():
    sealed = seal()
    for part in (sealed["key"], sealed["signature"], *sealed["sessions"].values()):
        assert KEY[:8] not in base64.b64decode(part)


def test_another_minion_cannot_open_it():
    with pytest.raises(ValueError, match="other hosts"):
        unseal(seal(), "other")
    with pytest.raises(ValueError, match="(?i)cryption"):
        unseal(seal(), "cms2", by="other")


def test_another_minion_cannot_plant_a_key():
    with pytest.raises(ValueError, match="signature"):
        unseal(seal(by="other"))


@pytest.mark.parametrize("part", ["key", "sessions"])
def test_no_part_can_be_replaced(part):
    with pytest.raises(ValueError, match="signature"):
        unseal({**seal(), part: seal(bytes(128), by="other")[part]})


@pytest.mark.parametrize("label", ["east cms 77b0", "east mgmt 5f3a"])
def test_the_answer_to_another_request_is_refused(label):
    with pytest.raises(ValueError, match="signature"):
        unseal(seal(), label=label)

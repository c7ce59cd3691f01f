"""The pillar's digest stays in the job cache, where anybody who knows the rest could test guesses."""

import base64

import pytest
from pillars import IPMI, OF_CMS, with_

from _cmha.pillar import site


def primitive(**params):
    return with_("pairs:cms:pacemaker:primitives:x", {"agent": "ocf:x:y", "params": params})


PLACES = {
    "the fence password": lambda it: with_(OF_CMS, {**IPMI, "params": {"password": it}}),
    "one node's": lambda it: with_(OF_CMS, {**IPMI, "nodes": {"cms1": {"passwd": it}}}),
    "a role's": lambda it: with_("roles:server:fencing:params:snmp_priv_passwd", it),
    "a cloud's key": lambda it: primitive(secret_key=it),
    "a BMC's key": lambda it: primitive(hexadecimal_kg=it),
    "a token": lambda it: primitive(token=it),
    "a mistyped name": lambda it: primitive(pasword=it),
    "mount options": lambda it: primitive(options=f"user=x,password={it}"),
    "a URL": lambda it: primitive(url=f"https://user:{it}@example.com"),
    "a list": lambda it: primitive(options=["-v", f"--password={it}"]),
    "a password in braces": lambda it: primitive(password={it: None}),
    "no blank after the colon": lambda it: primitive(**{f"password:{it}": None}),
    "a password with a comma": lambda it: primitive(password="x", **{it: None}),
    "a text for a mapping": lambda it: with_("fencing:params", f"password:{it}"),
    "what is no key": lambda it: with_("corosync:authkey", it),
}


@pytest.mark.parametrize("place", PLACES)
def test_the_digest_confirms_no_guess(place):
    assert site.digest(PLACES[place]("one")) == site.digest(PLACES[place]("another"))


@pytest.mark.parametrize(
    "path", ["corosync:totem:token", "corosync:totem:token_coefficient", "fencing:params:ipport"]
)
def test_the_digest_covers_what_is_no_secret(path):
    assert site.digest(with_(path, 1000)) != site.digest(with_(path, 2000))


def test_the_digest_tells_whether_there_is_a_password():
    assert site.digest(primitive(password="x")) != site.digest(primitive())


def test_the_digest_tells_two_keys_of_corosync_apart():
    keys = (base64.b64encode(byte * 128).decode() for byte in (b"a", b"b"))
    assert len({site.digest(with_("corosync:authkey", key)) for key in keys}) == 2

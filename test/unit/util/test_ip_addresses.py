"""What a text says as an IP address."""

import pytest

from _cmha.util import ip_addresses


@pytest.mark.parametrize(
    ("text", "family"),
    [("192.0.2.11", "ipv4"), ("2001:db8::11", "ipv6"), ("::ffff:192.0.2.11", "ipv6")],
)
def test_an_address_has_a_family(text, family):
    assert ip_addresses.is_address(text)
    assert ip_addresses.family(text) == family


@pytest.mark.parametrize(
    "text", ["cms1", "cms1.example.com", "192.0.2", "192.0.2.11:5405", "192.0.2.0/24", ""]
)
def test_what_else_stands_there_is_no_address(text):
    assert not ip_addresses.is_address(text)

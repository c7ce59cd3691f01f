"""Certificates as they travel between hosts."""

import os

import pytest


@pytest.fixture
def certificates(pure):
    return pure("util.certificates")


@pytest.mark.parametrize(
    ("text", "encoded"),
    [
        (
            "-----BEGIN CERTIFICATE-----\r\nQUJD\r\nREVG\r\n-----END CERTIFICATE-----\r\n",
            "QUJDREVG",
        ),
        (
            "Issuer: x\n-----BEGIN CERTIFICATE-----\nQUJD\n-----END CERTIFICATE-----\nTrust: y\n",
            "QUJD",
        ),
        ("certutil: Could not find cert: QNet CA\n", ""),
        ("", ""),
    ],
)
def test_what_travels(certificates, text, encoded):
    assert certificates.encoded(text) == encoded


def test_a_file_for_a_tool_is_gone_afterwards(certificates):
    with certificates.in_file("QUJD") as path, open(path, "rb") as file:
        assert file.read() == b"ABC"
    assert not os.path.exists(path)

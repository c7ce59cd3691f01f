"""What a Corosync's build, and knet's plugins, have to have for the settings of totem."""

import pytest

from _cmha.corosync import build

OLD = "Corosync Cluster Engine, version '2.4.6'\nCopyright (c) 2006-2009 Red Hat, Inc.\n"
WITH = OLD + "\nBuilt-in features: systemd {} pie relro\nAvailable crypto models: nss openssl\n"
STRICT = WITH.format("enforce_encryption without_udpu")
GUIDE = {"transport": "udpu", "secauth": "off"}
KNET = {"transport": "knet", "secauth": "off"}
RPM = "libknet1-{kind}-{model}-plugin"


@pytest.mark.parametrize(
    ("version_text", "totem", "missing"),
    [
        (OLD, GUIDE, []),
        (WITH.format("nozzle"), GUIDE, []),
        (WITH.format("unencrypted udpu"), GUIDE, []),
        (WITH.format("unencrypted without_udpu"), GUIDE, ["udpu"]),
        (WITH.format("unencrypted without_udpu"), {**GUIDE, "transport": "udp"}, ["udp"]),
        (WITH.format("unencrypted without_udpu"), KNET, []),
        (STRICT, GUIDE, ["udpu", "unencrypted traffic"]),
        (STRICT, KNET, ["unencrypted traffic"]),
        (STRICT, {**KNET, "crypto_hash": "sha256"}, ["unencrypted traffic"]),
        (STRICT, {**KNET, "secauth": "on", "crypto_cipher": "none"}, ["unencrypted traffic"]),
        (STRICT, {**KNET, "secauth": "on"}, []),
        (STRICT, {**KNET, "crypto_cipher": "aes128", "crypto_hash": "sha512"}, []),
    ],
)
def test_what_a_build_has_left_out(version_text, totem, missing):
    assert build.missing_features(version_text, totem) == missing


@pytest.mark.parametrize(
    ("totem", "package_name", "packages"),
    [
        (KNET, RPM, {}),
        ({**KNET, "crypto_model": "openssl"}, None, {}),
        ({**GUIDE, "crypto_model": "openssl"}, RPM, {}),
        ({**KNET, "knet_compression_model": "none"}, RPM, {}),
        (
            {**KNET, "crypto_model": "openssl", "knet_compression_model": "lz4hc"},
            RPM,
            {
                "crypto_openssl.so": "libknet1-crypto-openssl-plugin",
                "compress_lz4hc.so": "libknet1-compress-lz4-plugin",
            },
        ),
    ],
)
def test_the_packages_of_plugins(totem, package_name, packages):
    assert build.plugin_packages(totem, package_name) == packages

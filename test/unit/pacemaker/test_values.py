"""Single values of the CIB: how they are spelled, which mean the same, which are secret."""

import pytest
from cib_texts import applied, declared_vip, params, primitive, property_set, xml

from _cmha.cib import declaration as cib_declared


@pytest.mark.parametrize(
    ("value", "spelled"),
    [
        (True, "true"),
        (False, "false"),
        (100, "100"),
        (-1, "-1"),
        (0.5, "0.5"),
        (float("inf"), "INFINITY"),
        (float("-inf"), "-INFINITY"),
        ("yes", "yes"),
        ("", ""),
        ("<&\"'>;", "<&\"'>;"),
        ("zwei Wörter", "zwei Wörter"),
    ],
)
def test_values_are_spelled_as_pacemaker_does(cib, value, spelled):
    assert cib_declared.check({"properties": {"x": value}})["properties"]["x"] == spelled
    # … and arrive as they are
    after = applied(cib, xml(), {"properties": {"x": value}})
    assert cib.model(after)["properties"]["x"] == spelled


@pytest.mark.parametrize(
    ("name", "present", "wanted"),
    [
        ("stonith-enabled", "no", False),
        ("stonith-enabled", "FALSE", False),
        ("maintenance-mode", "1", True),
        ("symmetric-cluster", "on", "yes"),
        ("cluster-recheck-interval", "15min", "900s"),
        ("cluster-recheck-interval", "15", 15),
        ("cluster-recheck-interval", "PT15M", "15m"),
        ("stonith-timeout", "60000ms", "60s"),
        ("stonith-timeout", "1h", "60 min"),
        ("node-health-red", "-INFINITY", "-1000000"),
        ("node-health-green", "+5", 5),
        ("cluster-name", "cmf", "cmf"),
    ],
)
def test_the_same_in_other_words_is_no_difference(cib, name, present, wanted):
    before = xml(property_set("p", **{name.replace("-", "_"): present}))
    assert cib.difference(before, {"properties": {name: wanted}})["changes"] == {}


@pytest.mark.parametrize(
    ("name", "present", "wanted"),
    [
        ("stonith-enabled", "true", False),
        ("cluster-recheck-interval", "15min", "15s"),
        ("cluster-recheck-interval", "15", "15ms"),
        ("node-health-red", "INFINITY", "-INFINITY"),
        ("node-health-red", "10", "100"),
        ("cluster-name", "yes", "true"),
        ("cluster-name", "60s", "1min"),
        ("cluster-name", "CMF", "cmf"),
    ],
)
def test_another_meaning_is_a_difference(cib, name, present, wanted):
    before = xml(property_set("p", **{name.replace("-", "_"): present}))
    assert list(cib.difference(before, {"properties": {name: wanted}})["changes"]) == [
        f"properties:{name}"
    ]
    applied(cib, before, {"properties": {name: wanted}})


def test_an_agents_parameters_compare_as_text(cib):
    before = xml(resources=primitive(content=params("p", timeout="60s")))
    changes = cib.difference(before, declared_vip(params={"timeout": "1min"}))["changes"]
    assert changes == {"primitives:vip:params:timeout": {"old": "60s", "new": "1min"}}


def test_secrets_are_masked_wherever_they_show(cib):
    secret = {"passwd": "hunter2", "login": "admin", "shared_secret": "hunter2"}
    fence = {"fence": {"agent": "stonith:fence_ipmilan", "params": secret}}
    difference = cib.difference(xml(), {"primitives": fence})
    assert "hunter2" in difference["xml"]
    assert "hunter2" not in str(difference["changes"])
    assert difference["changes"]["primitives:fence"]["new"]["params"]["login"] == "admin"

    fence["fence"]["params"] = {"passwd": "new-hunter2"}
    changes = cib.difference(difference["xml"], {"primitives": fence})["changes"]
    assert changes == {"primitives:fence:params:passwd": {"old": cib.MASK, "new": cib.MASK}}

    removed = cib.difference(difference["xml"], {}, {"primitives": ["fence"]})["changes"]
    assert "hunter2" not in str(removed)


@pytest.mark.parametrize(
    "name",
    [
        "password",
        "passwd",
        "pass",
        "login_passwd",
        "shared_secret",
        "api_token",
        "ssh_private_key",
        "passphrase",
    ],
)
def test_what_goes_by_the_name_of_a_secret(cib, name):
    assert cib.masked("hunter2", name) == cib.MASK


def test_a_masked_cib_shows_no_secret_and_all_else(cib):
    pairs = (
        '<cluster_property_set id="p"><nvpair id="a" name="passwd" value="hunter2"/>'
        '<nvpair id="b" name="key" value="hunter3"/><nvpair id="c" name="ip" value="10.0.0.9"/>'
        '<nvpair id-ref="b" name="secret"/></cluster_property_set>'
    )
    masked = cib.masked_xml(xml(pairs))
    assert "hunter" not in masked
    assert 'id="c" name="ip" value="10.0.0.9"' in masked
    assert cib.masked_xml(masked) == masked


@pytest.mark.parametrize("name", ["ip", "bypass-count", "compass", "monkey", "passive"])
def test_what_doesnt(cib, name):
    assert cib.masked("10.0.0.9", name) == "10.0.0.9"


def test_whatever_agents_call_a_secret_is_masked(cib, formula_yaml):
    for package, names in formula_yaml("test/data/secret-parameters.yaml").items():
        for name in names:
            shown = cib.masked({"params": {name: "hunter2"}})["params"][name]
            assert (shown != "hunter2") is (package != "harmless"), (package, name)


@pytest.mark.parametrize("name", ["keystone", "keycloak", "monitor", "tokenizer", "turkey-farm"])
def test_a_name_that_only_sounds_like_one_is_shown(cib, name):
    assert cib.masked({name: "systemd:x"}) == {name: "systemd:x"}

"""The table of what Corosync knows, against what is known of its older major versions."""

import pytest

# What the model writes by itself, or has no use for
OWN = {
    "totem": {"cluster_name", "nodeid", "interface", "key"},
    "interface": {"ringnumber", "linknumber", "member"},
    "node": {"ringX_addr", "nodeid", "name"},
    "quorum": {"device", "votes"},
    "quorum:device": {"net", "heuristics"},
    "logging": {"logger_subsys"},
}


@pytest.fixture
def keys(pure):
    return pure("corosync.keys")


def of_major(table, major, section):
    return {key for key, (known, _) in table.SECTIONS[section].items() if major in known}


@pytest.fixture
def documented(formula_yaml):
    def read(version, section):
        names = set(formula_yaml("test/data/corosync-keys.yaml")[version][section].split())
        return names - OWN.get(section, set())

    return read


@pytest.mark.parametrize(
    ("major", "version", "section"),
    [
        (1, "1.4", "totem"),
        (1, "1.4", "interface"),
        (1, "1.4", "logging"),
        (2, "2.4", "totem"),
        (2, "2.4", "interface"),
        (2, "2.4", "logging"),
        (2, "2.4", "quorum"),
        (3, "qdevice", "quorum:device"),
        (3, "qdevice", "quorum:device:net"),
    ],
)
def test_a_majors_keys_are_those_of_its_manual(keys, documented, major, version, section):
    assert of_major(keys, major, section) == documented(version, section)


def test_the_keys_of_heuristics(keys, documented):
    known = of_major(keys, 3, "quorum:device:heuristics")
    assert {key.replace("exec_", "exec_NAME") for key in known} == documented(
        "qdevice", "quorum:device:heuristics"
    )


def test_1_counts_no_votes(keys):
    for section in keys.SECTIONS:
        if section.startswith("quorum"):
            assert of_major(keys, 1, section) == set()


def test_every_word_is_known_to_a_major_that_knows_its_key(keys):
    for section in keys.SECTIONS.values():
        for majors, rule in section.values():
            for those in rule.values() if isinstance(rule, dict) else ():
                assert set(those) <= set(majors)


def test_every_hint_is_a_key_that_its_major_knows(keys):
    for (section, key, major), instead in keys.INSTEAD.items():
        assert keys.unknown(major, section, key, "x").line.endswith(f"this key; use {instead}")
        assert instead in of_major(keys, major, section)


@pytest.mark.parametrize(
    ("asked", "problem"),
    [
        ((3, "totem", "token", 1000), None),
        ((3, "totem", "transport", "knet"), None),
        ((2, "totem", "version", 2), None),
        ((2, "quorum:device:heuristics", "exec_ping", "ping"), None),
        (
            (1, "quorum:device:heuristics", "exec_ping", "ping"),
            "Corosync 1.x doesn't support this key",
        ),
        (
            (2, "logging", "timestamp", "hires"),
            "Corosync 2.x doesn't support hires; use one of on, off",
        ),
    ],
)
def test_unknown(keys, asked, problem):
    finding = keys.unknown(*asked)
    assert (finding and finding.line) == problem

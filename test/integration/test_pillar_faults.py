"""A pillar file that is no YAML: what people mistype, as Salt reads it, and the one line that they get."""

import pytest
import salt.config

from _cmha.master import pillar_cache as cmha_pillars

COLON = "unexpected colon: "


@pytest.fixture(scope="module")
def place(tmp_path_factory):
    """Pillar files that all minions get."""
    place = tmp_path_factory.mktemp("pillar")
    (place / "top.sls").write_text("base: {'*': [east]}\n")
    return place


@pytest.fixture(scope="module")
def opts(place, tmp_path_factory):
    """A master's, which has them."""
    directory = tmp_path_factory.mktemp("master")
    own = {"pillar_roots": {"base": [str(place)]}, "cachedir": str(directory)}
    opts = salt.config.apply_master_config({**own, "extension_modules": str(directory / "own")})
    return {**opts, "file_client": "local", "id": "master"}


@pytest.mark.parametrize(
    ("text", "line", "why"),
    [
        ("cmha:\n  site: east\n\tpairs: {}\n", 3, "the line is indented with a tab"),
        ("cmha:\n\tsite: east\n", 2, "the line is indented with a tab"),
        ("cmha:\n  password: 'it's'\n", 2, "the key isn't aligned with"),
        ("{% for a in (1, 2) %}\na{{ a }}: 1\n{% endfor %}\ncmha: a: b\n", 6, COLON),
        ("cmha:\n  site: east\n   pairs:\n", 3, f"{COLON}the key is indented too far"),
        ("cmha:\n  site: east\n  pairs\n    cms:\n", 4, "the line above has no colon"),
        (
            "cmha:\n  site: east\n pairs: {}\n",
            3,
            "the key isn't aligned with the other keys of its level",
        ),
        ("cmha:\n  password: a: b\n", 2, f"{COLON}the key is indented too far"),
        (
            "cmha:\n  password: %ab\n",
            2,
            "the line is indented with a tab, or a value that begins with %, @ or ` needs",
        ),
        ("cmha:\n  password: *ab\n", 2, "a value that begins with * needs quotes"),
        ("cmha:\n  site: 'east\n  pairs: {}\n", 4, "the file ends inside a quoted string"),
        ("cmha:\n  cms1: {nodeid: 1\n  cms2: {}\n", 3, "did not find expected ',' or '}'"),
        ("cmha: {}\ncmha: {}\n", 2, "the key cmha appears twice"),
        ("cmha:\n  site: {{ b.c }}\n", 2, "Jinja variable 'b' is undefined"),
    ],
)
def test_the_line_and_what_is_wrong_there(place, opts, text, line, why):
    (place / "east.sls").write_text(text)
    (said,) = cmha_pillars.rendered(opts, {}, "cms1", "base", None)["_errors"]
    of_yaml = "" if why.startswith("Jinja") else " of the Jinja output"
    assert said.startswith(f"pillar file east, line {line}{of_yaml}: {why}")


@pytest.mark.parametrize(
    ("content", "said"),
    [
        *(
            (
                b"cmha:\n  password: %s\n" % each,
                "line 2 of the Jinja output: a value that begins with ! needs quotes",
            )
            for each in (b"!hunter2", b"!!hunter2", b"!hu!nter2", b"!hu$%nter2", b"!hunter2^")
        ),
        (
            b"cmha:\n  # caf\xe9\n  site: a\n",
            "line 2: the file isn't valid UTF-8; save it as UTF-8",
        ),
        ("cmha: {}\n".encode("utf-16"), "line 1: the file isn't valid UTF-8; save it as UTF-8"),
        (
            "cmha:\n  port: 1\n  site:\xa0a\n  alerts: no\n".encode(),
            "line 3: contains a no-break space; replace it with a plain space",
        ),
    ],
)
def test_a_cause_that_yaml_does_not_name(place, opts, content, said):
    (place / "east.sls").write_bytes(content)
    errors = cmha_pillars.rendered(opts, {}, "cms1", "base", None)["_errors"]
    assert errors == [f"pillar file east, {said}"]

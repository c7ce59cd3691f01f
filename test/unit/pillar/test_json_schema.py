"""pillar.schema.json is current, and agrees with the rules that it is made of."""

import json
import re
import subprocess
import sys
import textwrap

import jsonschema
import pytest
import recipes
import yaml
from pillars import with_


@pytest.fixture(scope="module")
def faults(formula):
    schema = json.loads((formula / "pillar.schema.json").read_text())
    jsonschema.Draft7Validator.check_schema(schema)
    validator = jsonschema.Draft7Validator(schema)
    return lambda pillar: [
        f"{each.json_path}: {each.message}"
        for each in validator.iter_errors(json.loads(json.dumps(pillar, default=str)))
    ]


def test_the_schema_is_current(formula):
    command = [sys.executable, "-c", "import pillar_schema; print(pillar_schema.render(), end='')"]
    made = subprocess.check_output(command, cwd=formula / "tools", text=True)
    is_current = made == (formula / "pillar.schema.json").read_text()
    assert is_current, "run: python3 tools/pillar_schema.py"


def test_every_example_passes(formula, faults, pure):
    """An example may also begin below cmha, or below pacemaker."""
    texts = [(formula / "pillar.example").read_text(), recipes.example()]
    texts += [path.read_text() for path in recipes.EXAMPLES.glob("pillar/*.sls")]
    for page in (formula / "README.md", *formula.glob("docs/*.md")):
        texts += re.findall(r"```yaml\n(.*?)```", page.read_text(), re.DOTALL)
    sections = set(pure("cib.declaration").sections())
    examples = []
    for text in texts:
        is_top_file = "cms*" in text
        found = None if "{%" in text or is_top_file else yaml.safe_load(textwrap.dedent(text))
        if isinstance(found, dict) and "cmha" in found:
            examples.append(found)
        elif isinstance(found, dict) and found.keys() <= pure("pillar.schema").SITE.keys():
            examples.append({"cmha": found})
        elif isinstance(found, dict) and found.keys() <= sections:
            examples.append({"cmha": {"pacemaker": found}})
    assert len(examples) > 10
    assert [fault for each in examples for fault in faults(each)] == []


@pytest.mark.parametrize(
    ("path", "value", "passes"),
    [
        ("pairs:cms:role", "Server", True),
        ("pairs:cms:role", "sever", False),
        ("pairs:cms:timeouts:online", "2m", True),
        ("port", "7180", True),
        ("port", 70000, False),
        ("alerts", "perhaps", False),
        ("corosync:totem", None, True),
        ("corosync:totem:tokn", 1000, False),
        ("roles:agent:pacemaker:primitivs", {}, False),
        ("fencing", None, False),
    ],
)
def test_the_schema_and_the_rules_agree(faults, site_model, path, value, passes):
    assert (not faults({"cmha": with_(path, value)})) is passes
    if passes:
        assert site_model(with_(path, value))
    else:
        with pytest.raises(ValueError, match=path.rpartition(":")[2]):
            site_model(with_(path, value))

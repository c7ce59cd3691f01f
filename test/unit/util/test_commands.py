"""Commands as one types them: YAML reads some names as a number, or as a boolean."""

import pytest

NAMES = [("east", "east"), ("007", '"007"'), ("1_0", '"1_0"'), ("no", '"no"')]


@pytest.fixture
def advice(pure):
    return pure("util.commands")


@pytest.mark.parametrize(("site", "typed"), NAMES)
def test_the_command_for_one_pair(advice, site, typed):
    assert advice.orchestrate(site, "cms") == (
        f"salt-run state.orch cmha.orchestrate pillar='{{cmha_only: {{sites: {typed}, pair: cms}}}}'"
    )


@pytest.mark.parametrize(("name", "typed"), NAMES)
def test_a_name_as_an_argument(advice, name, typed):
    """The shell takes one pair of quotes away."""
    assert advice.argument(name) == (f"'{typed}'" if typed != name else name)

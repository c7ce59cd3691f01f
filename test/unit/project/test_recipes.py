"""What can be said of docs/recipes.md without hosts; test_clients.py runs its recipes."""

import pytest
import recipes
import yaml
from pillars import SITE

from _cmha.util.mappings import overlaid


@pytest.mark.parametrize("heading", ["HAProxy", "A floating IP"])
def test_pillar_takes_a_recipe_without_a_warning(site_model, heading):
    recipe = yaml.safe_load(recipes.for_clients(heading))
    pairs = site_model(overlaid(SITE, recipe["cmha"]))["pairs"]
    assert [(pair["clients"]["port"], pair["doubts"]) for pair in pairs] == [(7180, []), (9000, [])]

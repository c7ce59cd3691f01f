"""Whatever YAML can make, in any place of pillar, is taken or refused with a message: never a traceback."""

import base64
import copy
import json
import os
import random

import pytest
import recipes
import salt.utils.yaml
import yaml
from everything import EVERYTHING
from pillars import IPMI, OF_CMS, with_

from _cmha.cloudera import http_check
from _cmha.fencing import passwords
from _cmha.master import pillar_cache
from _cmha.pillar import corosync_conflicts, site, site_list, spelling
from _cmha.util.errors import SiteError

EXAMPLES = int(os.environ.get("CMHA_FUZZ", "200"))
KEY = base64.b64encode(bytes(range(128, 256))).decode()
SCALARS = [
    "!!binary aGk=", f"!!binary {KEY}", "!!binary ''", "2027-01-05", "2027-01-05 10:00:00+01:00", ".inf",
    "-.inf", ".nan", "1.5", "1.0e+300", "-1", "0", "0x" + "f" * 5000, "1:30", "~", "yes", "no", "''", "text",
    '"\\0"', '"\\ud800"',
]  # fmt: skip
COLLECTIONS = [
    "[{}]",
    "{{a: {}}}",
    "{{? {} : a}}",
    "!!set {{? {} }}",
    "!!omap [a: {}]",
    "&a [*a, {}]",
]
PORTS = {None, *range(1, 2**16)}
EMPTY = ["[]", "{}", "!!set {}"]


def with_secrets():
    api = {"url": "https://cms:7183", "username": "u", "password": "p", "ca_file": "/ca"}
    more = {"api": api, "corosync": {"authkey": KEY}, "agent_port": 7182}
    return copy.deepcopy({**with_(OF_CMS, IPMI), **more})


def pillars():
    examples = map(recipes.pillar, ("floating-ip", "quorum-device", "sbd", "management-service"))
    return [
        with_secrets(),
        with_("pairs:cms:pacemaker", EVERYTHING),
        yaml.safe_load(recipes.example())["cmha"],
        *(each["cmha"] for each in examples),
    ]


def draw(dice, texts):
    """Salt's loader leaves a date as text; an external pillar may use PyYAML's."""
    text = dice.choice(texts).format(dice.choice(SCALARS))
    try:
        return dice.choice([salt.utils.yaml.safe_load, yaml.safe_load])(text)
    except yaml.YAMLError:
        return text


def places(value):
    if isinstance(value, (dict, list)):
        for key in value if isinstance(value, dict) else range(len(value)):
            yield value, key
            yield from places(value[key])


def spoiled(pillar, dice):
    pillar = copy.deepcopy(pillar)
    place, key = dice.choice(list(places(pillar)))
    if isinstance(place, dict) and dice.random() < 0.3:
        place[draw(dice, ["{}"])] = place.pop(key) if dice.random() < 0.5 else place[key]
    elif dice.random() < 0.1:
        place[key] = yaml.safe_load(dice.choice(EMPTY))
    else:
        place[key] = draw(dice, dice.choice([["{}"], COLLECTIONS]))
    return pillar


def check(pillar, site_model, defaults):
    """What the hosts and the master do with a pillar."""
    site.digest(pillar)
    site.of_host(pillar, "cms1")
    corosync_conflicts.beside({"cmha": pillar})
    set(pillar_cache.named([pillar]))
    assert http_check.agent_port(pillar, "cms1", 7180) in PORTS
    _, _, errors = site_list.read({"cms1": pillar}, defaults)
    assert "internal-error" not in [each.code for each in errors]
    try:
        model = site_model(pillar)
    except SiteError as error:
        assert str(error).startswith("pillar cmha")
    else:
        json.dumps(model)
        site.authkey(pillar, "cms1")
        passwords.passwords(spelling.normalize(pillar), "cms1")


def test_no_value_crashes_the_check(site_model, defaults):
    whole = pillars()
    for seed in range(EXAMPLES):
        dice = random.Random(seed)
        try:
            check(spoiled(dice.choice(whole), dice), site_model, defaults)
        except Exception as error:
            raise AssertionError(f"seed {seed}") from error


@pytest.mark.parametrize(
    "text", ["!!binary gA==", "2027-01-05", "!!set {a}", ".inf", "-1", "0x" + "f" * 5000], ids=len
)
def test_no_place_of_a_small_pillar_is_left_to_chance(site_model, defaults, text):
    pillar = with_secrets()
    for place, key in list(places(pillar)):
        before, place[key] = place[key], yaml.safe_load(text)
        check(pillar, site_model, defaults)
        place[key] = before


def test_the_whole_pillar_may_be_any_value(site_model):
    for seed in range(EXAMPLES):
        dice = random.Random(seed)
        pillar = draw(dice, dice.choice([["{}"], COLLECTIONS]))
        site.digest(pillar)
        with pytest.raises(SiteError, match="^pillar cmha"):
            site_model(site.of_host(pillar, "cms1"))


def test_a_key_with_the_tag_binary_gets_one_line(site_model):
    with pytest.raises(SiteError, match="corosync:authkey: .*!!binary") as refusal:
        site_model(with_("corosync:authkey", yaml.safe_load(f"!!binary {KEY}")))
    assert "\\x80" not in str(refusal.value)

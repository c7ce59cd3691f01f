"""On which pairs a stop by hand holds."""

import pytest

from _cmha.checks import stop_by_hand
from _cmha.cib import configuration, hold_tag
from _cmha.host.configuration import hold_map
from _cmha.host.system import start_guard

SERVICE = {"primitives": {"cm": {"agent": "ocf:cm:server"}}}
TAGS = {hold_tag.ID: {"references": ["cm"]}}
NEW = configuration.empty()
EXISTING = configuration.difference(NEW, SERVICE)["xml"]
HOLDING = configuration.difference(NEW, {**SERVICE, "tags": TAGS})["xml"]

# Pillar, the CIB, the init system and the agent; then what becomes of the tag, and whether preflight warns
SETTINGS = {
    "a new pair": (None, NEW, "systemd", "ocf:cm:server", "declared", False),
    "a pair that holds": (None, HOLDING, "systemd", "ocf:cm:server", "declared", False),
    "an existing pair": (None, EXISTING, "systemd", "ocf:cm:server", "declared", False),
    "hold": ("hold", EXISTING, "systemd", "ocf:cm:server", "declared", False),
    "restart": ("restart", HOLDING, "systemd", "ocf:cm:server", "removed", False),
    "a new pair without systemd": (None, NEW, "sysvinit", "ocf:cm:server", "left", False),
    "the service's own unit": (None, NEW, "systemd", "systemd:cm", "declared", False),
    "a site's own agent": (None, NEW, "systemd", "ocf:site:cm", "left", False),
    "hold without systemd": ("hold", NEW, "sysvinit", "ocf:cm:server", "left", True),
    "hold with a site's own agent": ("hold", NEW, "systemd", "ocf:site:cm", "left", True),
}


@pytest.mark.parametrize("case", SETTINGS)
def test_a_stop_holds_wherever_it_can_unless_pillar_says_no(case, monkeypatch):
    said, xml, init, agent, tag, warns = SETTINGS[case]
    monkeypatch.setattr(start_guard, "__grains__", {"init": init})
    primitives = {"cm": {"agent": agent}}
    pacemaker = {"primitives": primitives, "tags": {}, "absent": {}}
    pair = {"resource": "cm", "role": "server", "stop_by_hand": said, "pacemaker": pacemaker}
    pair = hold_map.with_setting({**pair, "service": "cm"}, xml)
    assert pair["pacemaker"] == {
        "primitives": primitives,
        "tags": TAGS if tag == "declared" else {},
        "absent": {"tags": [hold_tag.ID]} if tag == "removed" else {},
    }
    facts = {"cms1": {"cannot_hold": hold_map.is_asked_in_vain(pair)}}
    assert bool(list(stop_by_hand.find_impossible(facts))) is warns

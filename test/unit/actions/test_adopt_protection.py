"""The pillar that adopt prints keeps a pair's protection as it is."""

import by_hand
import pytest
from wording import has_facts

from _cmha.fencing import manual

MINIONS = ("cms1", "cms2")
SERVICE = by_hand.GUIDES_CIB["primitives"]
WITH_DEVICE = by_hand.GUIDE.replace(
    "two_node: 1\n", "device {\nmodel: net\nvotes: 1\nnet {\nhost: 192.0.2.30\n}\n}\n"
)


@pytest.fixture
def adopt(master_of, load_file, site_model):
    """The notes but that on the key, what is printed of the pair, and its model."""

    def run(xml, conf=by_hand.GUIDE):
        runner = master_of(
            dict.fromkeys(MINIONS),
            utils={"util.salt_internals.accepted_minions": lambda opts: set(MINIONS)},
            **{"cmha_takeover.survey": lambda host: by_hand.survey(load_file, host, conf, xml)},
        )
        report = runner.adopt("cms1")
        pillar = report["pillar"]["cmha"]
        (printed,), (pair,) = pillar["pairs"].values(), site_model(pillar)["pairs"]
        notes = [note for note in report["notes"] if not note.startswith("Corosync has no key")]
        return notes, printed, pair

    return run


@pytest.mark.parametrize("conf", [by_hand.GUIDE, WITH_DEVICE])
def test_the_guides_settings_are_printed_with_the_safe_way(adopt, conf):
    (note,), printed, pair = adopt(by_hand.cib(), conf)
    assert has_facts(note, "Fencing is off … both hosts … remove stonith-enabled … qnetd: MINION")
    assert printed["pacemaker"]["properties"]["stonith-enabled"] in (False, "false")
    assert (pair["fencing"]["is_manual"], pair["fencing"]["sbd"]) == (False, None)


def test_manual_fencing_is_what_a_silent_pillar_gives(adopt):
    properties = {"stonith-enabled": "true", "no-quorum-policy": "ignore"}
    xml = by_hand.cib(properties=properties, primitives={**SERVICE, **manual.describe()})
    notes, printed, pair = adopt(xml)
    assert (notes, pair["fencing"]["is_manual"]) == ([], True)
    assert "stonith" not in str(printed)


def test_the_manual_device_beside_fencing_that_is_off_protects_nothing(adopt):
    notes, printed, pair = adopt(by_hand.cib(primitives={**SERVICE, **manual.describe()}))
    assert has_facts(notes[0], "Fencing is off")
    assert (manual.ID in str(printed), pair["fencing"]["is_manual"]) == (False, False)


def test_watchdogs_that_were_set_up_by_hand_stay_the_administrators(adopt):
    properties = {"stonith-watchdog-timeout": "75s", "stonith-timeout": "85s"}
    notes, _, pair = adopt(by_hand.cib(properties=properties), WITH_DEVICE)
    assert (notes, pair["fencing"]["is_default"], pair["fencing"]["sbd"]) == ([], False, None)
    assert pair["pacemaker"]["properties"].items() >= properties.items()
    assert "sync_timeout" not in pair["corosync"]["quorum"]["device"]

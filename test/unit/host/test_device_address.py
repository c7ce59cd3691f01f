"""Which of the third host's addresses a node takes for its quorum device, and keeps."""

import pytest

OWN = "192.0.2.11"
NEAR, FAR, BRIDGE = "192.0.2.30", "198.51.100.30", "172.17.0.1"


@pytest.fixture
def names():
    """What names resolve to."""
    return {}


@pytest.fixture
def address(load_file, tmp_path, names):
    utils = {"corosync.nodelist.resolve": lambda name: names.get(name, [])}
    module = load_file("host/corosync/device_address.py", utils=utils)
    module.NOTE = tmp_path / "cmha-qnetd.json"
    return module


@pytest.fixture
def choose_address(load_file, address):
    """What the master calls."""
    salt = {f"device_address.{name}": getattr(address, name) for name in ("read", "choose", "keep")}
    return load_file("host/adapters.py", salt=salt).choose_address


@pytest.mark.parametrize(
    ("addresses", "own", "chosen"),
    [
        ([FAR], OWN, FAR),
        ([BRIDGE, NEAR, FAR], OWN, NEAR),
        ([BRIDGE, FAR], OWN, FAR),
        (["2001:db8:2::30", "2001:db8:1::30"], "2001:db8:1::11", "2001:db8:1::30"),
        (["2001:db8::30", BRIDGE], OWN, BRIDGE),
    ],
)
def test_the_nearest_address_is_chosen(address, addresses, own, chosen):
    assert address.choose("third", addresses, own) == chosen


def test_the_address_of_the_minions_name_comes_before_a_nearer_one(address, names):
    names["third"] = [FAR]
    assert address.choose("third", [NEAR, FAR], OWN) == FAR


def test_a_name_that_resolves_to_another_host_is_not_followed(address, names):
    names["third"] = ["192.0.2.12"]
    assert address.choose("third", [FAR], OWN) == FAR


def test_the_address_in_use_stays_while_the_host_has_it(address, names):
    """Another one would restart the cluster."""
    address.keep("third", FAR)
    names["third"] = [NEAR]
    assert address.choose("third", [NEAR, FAR], OWN) == FAR
    assert address.choose("third", [NEAR], OWN) == NEAR


def test_the_address_of_another_minion_is_not_this_ones(address):
    address.keep("third", FAR)
    assert (address.read("third"), address.read("db1")) == (FAR, None)


@pytest.mark.parametrize(
    "text",
    [
        "",
        "[]",
        '{"version": 1, "minion": "third"}',
        '{"version": 2, "minion": "third", "address": "198.51.100.30"}',
    ],
)
def test_a_note_that_cannot_be_read_is_none(address, text):
    address.NOTE.write_text(text)
    assert address.read("third") is None


def test_a_test_run_keeps_nothing(choose_address, address):
    assert choose_address("third", [NEAR], OWN) == {"old": None, "new": NEAR}
    assert not address.NOTE.exists()


def test_a_real_run_keeps_its_choice(choose_address):
    assert choose_address("third", [NEAR], OWN, keep=True) == {"old": None, "new": NEAR}
    assert choose_address("third", [NEAR], OWN, keep=True) == {"old": NEAR, "new": NEAR}
    assert choose_address("third", [FAR], OWN, keep=True) == {"old": NEAR, "new": FAR}

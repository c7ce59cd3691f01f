"""What the type of a service's state tells those who decide where the service is."""

import pytest
from status_reports import pair

from _cmha.checks import service_state
from _cmha.util.findings import to_plain


@pytest.mark.parametrize(
    ("situation", "active", "occupied", "mute", "is_only_on_cms1"),
    [
        ("good", "cms1", ("cms1",), ("cms2",), True),
        ("good without an HTTP check", "cms1", ("cms1",), (), True),
        ("no answer", "cms1", ("cms1",), ("cms1", "cms2"), True),
        ("active minion silent", "cms1", (), ("cms2",), False),
        ("started twice", "cms1", ("cms1", "cms2"), (), False),
        ("runs nowhere", None, (), ("cms1", "cms2"), False),
        ("both silent", None, (), (), False),
    ],
)
def test_the_witnesses_are_kept_apart(situation, active, occupied, mute, is_only_on_cms1):
    state = service_state.of_report(pair(situation))
    assert (state.active, state.occupied, state.mute) == (active, occupied, mute)
    assert state.is_only_on("cms1") is is_only_on_cms1
    assert service_state.of_report(to_plain(pair(situation))) == state


def test_two_listed_nodes_are_no_active_one_and_roles_occupy_a_node():
    state = service_state.read({"nodes": ["cms1", "cms2"], "seen": ["cms1"], "left": ["cms2"]})
    assert (state.active, state.occupied) == (None, ("cms1", "cms2"))

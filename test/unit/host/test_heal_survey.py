"""What the healer's survey says of the fencing that a failed stop would need."""

import pytest

from _cmha.host.actions import heal_survey


@pytest.mark.parametrize("is_ended_alone", [True, False])
def test_a_host_that_needs_its_peer_for_quorum_cant_fence_it(monkeypatch, is_ended_alone):
    monkeypatch.setattr(heal_survey.crm_forecast, "ended_alone", lambda: is_ended_alone)
    monkeypatch.setattr(heal_survey.crm_forecast, "unfenced", lambda _: [])
    assert bool(heal_survey._why_not_fenced("cms1")) == is_ended_alone

"""Each test here runs for each folder of test/data/recordings."""

import pytest
from replay import PLATFORMS, Replay


@pytest.fixture(params=PLATFORMS)
def platform(request):
    return request.param


@pytest.fixture
def replay(platform, monkeypatch, clock):
    return lambda name: Replay(platform, name, monkeypatch, clock)

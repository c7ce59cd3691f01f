"""How long a new cluster waits for a DC."""

import pytest

from _cmha.cib import first_start


@pytest.mark.parametrize(
    ("pacemaker", "value"), [("1.1.23-1.el7", "5s"), ("2.0.1", "5s"), ("2.0.5", "2s"), (None, "2s")]
)
def test_the_first_dc_deadtime_is_one_that_pacemaker_accepts(pacemaker, value):
    assert first_start.choose_value(pacemaker) == value

"""Which version is older."""

import pytest

from _cmha.util import versions as version_order


@pytest.mark.parametrize(
    ("version", "other", "before"),
    [
        ("2.1.5", "2.1.6", True),
        ("2.1.10", "2.1.9", False),
        ("1.1.24-3.el7", "1.1.24", False),
        ("2.1", "2.1.0", True),
        ("3.0.0", "2.1.9", False),
        (None, "9.9", False),
    ],
)
def test_which_is_older(version, other, before):
    assert version_order.is_before(version, other) is before

"""Dates and spans in rules: what Pacemaker reads, and what it would take for never."""

import pytest


@pytest.fixture
def dates(pure):
    return pure("cib.dates")


@pytest.mark.parametrize(
    "said",
    [
        "2026-11-27", "2026-1-7", "20261127", "2026-331", "2026-W48-5", "epoch", "12:00", "T12:00:00Z",
        "2026-11-27 08:00:00 +01:00", "2026-11-27T08:00:00Z", "20261127T080000", "2024-02-29",
        "2026-11-27 24:00:00", "2026-11-27 8", "2026-11-27T08:00:00.000Z", "2026-11-27 08:00:00 UTC",
    ],
)  # fmt: skip
def test_what_is_a_moment(dates, said):
    assert dates.moment(said, "start") == said


@pytest.mark.parametrize(
    "said",
    [
        "tomorrow", "27.11.2026", "2026/11/27", "2026-02-29", "2026-13-01", "27-11-2026", "2026-11", "",
        "2026-11-27 25:00", "2026-11-27 08:60", "2026-W54-1", "2026-W10-8", "2026-400", "2026-11-27 noon",
        "2026-11-27 08:00:00+01:00",
    ],
)  # fmt: skip
def test_what_is_none(dates, said):
    with pytest.raises(
        ValueError, match="^start: is .*, but must be a date that Pacemaker can read, "
    ):
        dates.moment(said, "start")


@pytest.mark.parametrize("said", ["9", "9-17", "9-", "-17", "0-23", "23-40", 9])
def test_what_is_a_span(dates, said):
    assert dates.span(0, 23)(said, "hours") == str(said)


@pytest.mark.parametrize(
    ("said", "message"),
    [
        ("nine", "is 'nine', but must be a number or a range, such as 9-17"),
        ("9:00-17:00", "is '9:00-17:00', but must be a number or a range"),
        ("-", "is '-', but must be a number or a range"),
        ("9,10", "is '9,10', but must be a number or a range"),
        ("22-6", "is '22-6', an empty range; write the lower number first"),
        ("24", "is '24', but must be from 0 to 23"),
        ("24-30", "is '24-30', but must be from 0 to 23"),
    ],
)
def test_what_no_moment_is_in(dates, said, message):
    with pytest.raises(ValueError) as error:
        dates.span(0, 23)(said, "hours")
    assert str(error.value).startswith(f"hours: {message}")


@pytest.mark.parametrize(
    ("expression", "message"),
    [
        ({"operation": "in_range"}, "the operation in_range requires start or end"),
        ({"operation": "gt", "end": "2026-11-27"}, "the operation gt requires start"),
        ({"operation": "lt", "start": "2026-11-27"}, "the operation lt requires end"),
        ({"operation": "date_spec"}, "the operation date_spec requires date_spec"),
        ({"operation": "lt", "end": "soon"}, "end: is 'soon', but must be a date"),
        ({"operation": "date_spec", "date_spec": {"weekdays": "mon-fri"}},
         "date_spec:weekdays: is 'mon-fri', but must be"),
        (
            {"operation": "in_range", "start": "2026-11-27", "duration": {"hours": "two"}},
            "duration:hours: is 'two', but must be a whole number",
        ),
    ],
)  # fmt: skip
def test_expressions_that_never_count(pure, expression, message):
    rule = {"expressions": [{"date_expression": expression}]}
    with pytest.raises(ValueError) as error:
        pure("cib.rules").check(rule, "rule")
    assert message in str(error.value)

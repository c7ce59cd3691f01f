"""What goes to a terminal commands nothing there."""

import pytest

from _cmha.util import printable


@pytest.mark.parametrize(
    ("said", "seen"),
    [
        ("\x1b[2J\x1b[1;1Hgood  east cms", "\\x1b[2J\\x1b[1;1Hgood  east cms"),
        ("\x9b2J", "\\x9b2J"),
        ("a\rb", "a\\rb"),
        ("a\x08b\x7f\x00", "a\\x08b\\x7f\\x00"),
        ("\u202egnp.exe\u2028", "\\u202egnp.exe\\u2028"),
        ("two\nlines\tand a tab", "two\nlines\tand a tab"),
        ("Zürich 東京", "Zürich 東京"),
    ],
)
def test_control_characters_are_shown(said, seen):
    assert printable.data(said) == seen
    assert printable.data({said: [said, (said,)]}) == {seen: [seen, [seen]]}


@pytest.mark.parametrize("value", [None, 7, 1.5, True])
def test_what_is_no_text_stays(value):
    assert printable.data(value) is value


def test_a_line_is_one_line_and_no_longer_than_it_may_be():
    assert printable.line("two\nlines\x1b[2J") == "two\\nlines\\x1b[2J"
    assert printable.line("x" * 600) == "x" * 500
    assert printable.line("abc", most=2) == "ab"

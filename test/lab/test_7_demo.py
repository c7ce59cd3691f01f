"""`make demo FENCING=1`, as somebody runs it who has just cloned this."""

from conftest import booted, own_name


def test_the_demo_shows_a_host_that_is_fenced():
    settings = {"LAB_BMC": "yes", "FENCING": "1"}
    with booted(own_name("demo"), **settings) as lab:
        said = lab.run("demo").stdout
    assert "was fenced" in said
    assert said.splitlines()[-1].startswith("verified; the lab runs on")

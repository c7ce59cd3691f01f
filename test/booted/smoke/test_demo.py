"""`make demo FENCING=1`, as somebody runs it who has just cloned this."""

from cmhalab import demo
from labs import booted, own_name


def test_the_demo_shows_what_changes_and_a_host_that_is_fenced(ready):
    settings = {"LAB_BMC": "yes", "FENCING": "1", "LAB_SALT": demo.SALT, "LAB_CM": ""}
    with booted(own_name("demo"), **settings) as lab:
        said = lab.run("demo").stdout
    booting, _, first, second, *_ = said.split("\n=== ")[1:]
    assert booting.startswith("Booting: Salt 3008-plain, stand-ins for Cloudera Manager 7\n")
    assert "cms1   changed " in first
    assert [line for line in second.splitlines() if " s      cms" in line] == []
    assert "cmha refuses to start cloudera-scm-agent on mgmt" in said
    assert "was fenced" in said
    assert said.splitlines()[-1].startswith("verified; the lab runs on")
    assert said.splitlines()[-1].endswith(str(demo.PAGE))
    page = demo.PAGE.read_text()
    assert "Both pairs are good" in page
    assert page.count("<b>drill</b>") == 2
    assert page.count("<b>refusal</b>") == 1
    assert "<b>fencing</b>" in page or "<b>failover</b>" in page

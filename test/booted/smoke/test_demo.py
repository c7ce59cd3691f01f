"""`make demo`, as somebody runs it who has just cloned this."""

import re

from cmhalab import demo
from labs import booted, own_name


def test_the_demo_cuts_the_network_of_readmes_site_and_warns_of_nothing(ready):
    settings = {"LAB_THIRD": "yes", "FENCING": "", "LAB_SALT": demo.SALT, "LAB_CM": ""}
    with booted(own_name("demo"), **settings) as lab:
        said = lab.run("demo").stdout
    print(said)
    assert "\n  qnetd: third\n" in said
    assert re.findall(r"^.*warning.*$", said, re.MULTILINE | re.IGNORECASE) == []
    (lost,) = re.findall(r" s  (cms\d) has lost quorum, and was reset\n", said)
    assert re.findall(r" s  (cms\d) .* by itself\n", said) == [lost]
    assert re.findall(r"^(\w+) +lab +(?:cms|mgmt) ", said, re.MULTILINE) == ["good", "good"]
    assert said.splitlines()[-1].startswith("verified; the lab keeps running")


def test_the_demo_shows_what_changes_and_a_host_that_is_fenced(ready):
    settings = {"LAB_BMC": "yes", "FENCING": "1", "LAB_SALT": demo.SALT, "LAB_CM": ""}
    with booted(own_name("demo"), **settings) as lab:
        said = lab.run("demo").stdout
    booting, _, first, second, *_ = said.split("\n=== ")[1:]
    assert booting.startswith("Booting: Salt 3008-plain, stand-ins for Cloudera Manager 7\n")
    assert re.findall(r"^lab (\w+) +built ", first, re.MULTILINE) == ["cms", "mgmt"]
    assert re.findall(r"^lab (\w+) +unchanged ", second, re.MULTILINE) == ["cms", "mgmt"]
    assert " s  lab cms: prepare cms1 and cms2\n" in first
    assert "cmha refuses to start cloudera-scm-agent on mgmt" in said
    assert "was fenced" in said
    assert said.splitlines()[-1].startswith("verified; the lab keeps running")
    assert said.splitlines()[-1].endswith(str(demo.PAGE))
    page = demo.PAGE.read_text()
    assert "Both pairs are good" in page
    assert page.count("<b>drill</b>") == 2
    assert page.count("<b>refusal</b>") == 1
    assert "<b>fencing</b>" in page or "<b>failover</b>" in page

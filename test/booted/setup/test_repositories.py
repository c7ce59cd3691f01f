"""Preflight asks the real package manager of a bare host for Pacemaker."""

import pytest
from cmhalab import examples
from labs import CMS, booted_pair

pytestmark = pytest.mark.lab

# The commands that disable the repository and empty the package lists; that enable it; a word of the advice
SUITES = {
    "bookworm": (
        "sed -i 's/^deb/#deb/' /etc/apt/sources.list && apt-get update",
        "sed -i 's/^#deb/deb/' /etc/apt/sources.list",
        "distribution's",
    ),
    "rhel-9": (
        "dnf clean all && mv /etc/yum.repos.d/lab.repo /root/",
        "mv /root/lab.repo /etc/yum.repos.d/",
        "highavailability",
    ),
}


def preflight(lab):
    code, report = lab.runner("cmha.preflight")
    return code, [each for each in report["findings"] if each["code"] == "pacemaker-unavailable"]


@pytest.mark.parametrize("suite", SUITES)
def test_a_host_is_refused_until_its_repository_is_enabled(ready, suite):
    disable, enable, word = SUITES[suite]
    with booted_pair("repos", LAB_SUITE=suite, LAB_CM="7") as lab:
        lab.write_pillar(examples.in_the_lab("guide"), CMS)
        lab.keep_to_cms()
        lab.on("cms2", "sh", "-c", disable)
        code, (finding,) = preflight(lab)
        assert code != 0
        assert (finding["severity"], finding["host"]) == ("error", "cms2")
        assert word in finding["advice"]
        lab.on("cms2", "sh", "-c", enable)
        assert preflight(lab) == (0, [])

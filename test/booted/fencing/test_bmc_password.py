"""A pair of an earlier release, with the real fence_ipmilan and ipmitool, and the lab's BMCs. Its password
leaves the command lines and the CIB. The tests tell one story, in their order."""

import pytest
from cmhalab.settings import BMC_PASSWORD, FORMULA_ON_MASTER
from day_two import acted, active_node, it_is_good, orchestrated, peer, status
from fenced_pair import bare_pair_with_bmcs, boots, wait_until_fenced
from ipmitool_watch import ARGUMENTS, SWITCHES_OFF, arguments_during, watch_ipmitool
from labs import CMS
from older_formula import ON_MASTER, archive, serve
from recovering import server_pid

RELEASE = "1a355788"
COPIES = """
import bz2, pathlib, sys
for path in pathlib.Path("/var/lib/pacemaker").glob("*/*"):
    content = path.read_bytes() if path.is_file() else b""
    if sys.argv[1].encode() in (bz2.decompress(content) if path.suffix == ".bz2" else content):
        print(path)
"""


@pytest.fixture(scope="module")
def lab(ready):
    with bare_pair_with_bmcs("bmc") as its:
        serve(its, ON_MASTER, archive(RELEASE))
        orchestrated(its)
        for host in CMS:
            watch_ipmitool(its, host)
        yield its


def copies(lab):
    return [lab.on(host, "python3", "-c", COPIES, BMC_PASSWORD).split() for host in CMS]


def test_the_earlier_release_has_the_password_on_a_command_line(lab):
    assert BMC_PASSWORD in arguments_during(lab, status)


def test_the_devices_go_on_working_if_only_the_cib_is_applied(lab):
    serve(lab, FORMULA_ON_MASTER)
    lab.on("cms1", "salt-call", "saltutil.sync_all")
    lab.on("cms1", "salt-call", "state.apply", "cmha.cluster")
    assert "ipmitool_path" not in lab.cib("cms1")
    assert "cannot-fence" not in {each["code"] for each in status(lab)[1]["findings"]}


def test_the_next_orchestration_takes_it_from_the_cib_and_its_copies(lab):
    """The first release has left it there."""
    left = ("--set-parameter", "password", "--parameter-value", BMC_PASSWORD)
    for host in CMS:
        lab.on("cms1", "crm_resource", "--resource", f"fence-{host}", *left)
    lab.on("cms1", "timeout", "120", "crm_resource", "--wait")
    assert all(copies(lab))
    active = active_node(lab)
    server = server_pid(lab, active)
    orchestrated(lab)
    assert (BMC_PASSWORD in lab.cib("cms1"), copies(lab)) == (False, [[], []])
    assert server_pid(lab, active) == server


def test_no_command_line_has_the_password_when_a_device_is_asked(lab):
    assert BMC_PASSWORD not in arguments_during(lab, it_is_good)


def test_no_command_line_has_the_password_when_a_host_is_fenced(lab):
    active = active_node(lab)
    before = {peer(active): boots(lab, peer(active))}
    lab.write(active, ARGUMENTS, "")
    assert acted(lab, "fence", peer(active))[0] == 0
    wait_until_fenced(lab, before)
    seen = lab.on(active, "cat", ARGUMENTS)
    assert (SWITCHES_OFF in seen, BMC_PASSWORD in seen) == (True, False)

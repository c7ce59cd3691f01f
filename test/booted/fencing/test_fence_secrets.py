"""Secrets for which an agent reads no file, with real agents and the lab's BMCs: cluster-glue's for one host,
and a template's password for the other. The tests tell one story, in their order."""

import json

import pytest
from cmhalab import settings
from cmhalab.fencing import without_guide
from cmhalab.settings import BMC_PASSWORD, BMC_USER
from day_two import acted, active_node, back, it_is_good, nobody_can_read, orchestrated, peer
from fenced_pair import OFTEN, boots, never_twice, wait_until_fenced
from ipmitool_watch import arguments_during, watch_ipmitool
from labs import CMS, booted_pair
from recovering import server_pid

WRAPPERS = ["/usr/sbin/fence_cmha-external--ipmi", "/usr/sbin/fence_cmha-fence_ipmilan"]
LIST_FILES = "ls -d /usr/sbin/fence_cmha-* /etc/cmha/fencing/* 2>/dev/null || true"


def declare_devices(lab):
    addresses = settings.from_environment(lab.environment).bmc_addresses
    of_glue = {"userid": BMC_USER, "passwd": BMC_PASSWORD, "passwd_method": "env"}
    login = {"lanplus": True, "username": BMC_USER, "password": BMC_PASSWORD}
    primitives = {
        "glue": {
            "agent": "stonith:external/ipmi",
            "params": {
                **of_glue,
                "interface": "lanplus",
                "hostname": "cms1",
                "ipaddr": addresses("cms1")[0],
                "pcmk_host_list": "cms1",
                "pcmk_delay_base": "15s",
            },
        },
        "of-template": {
            "agent": "@bmc",
            "params": {"ip": addresses("cms2")[0], "pcmk_host_list": "cms2"},
        },
    }
    for each in primitives.values():
        each["operations"] = {"start": {"timeout": "60s"}, "monitor": {"interval": "60s"}}
    sections = {
        "templates": {"bmc": {"agent": "stonith:fence_ipmilan", "params": login}},
        "primitives": primitives,
        "locations": {
            f"{name}-elsewhere": {"rsc": name, "node": host, "score": "-INFINITY"}
            for name, host in zip(primitives, CMS, strict=True)
        },
    }
    lines = "".join(f"\n    {name}: {json.dumps(each)}" for name, each in sections.items())
    site = without_guide(lab.on("master", "cat", "/srv/pillar/cmha.sls"))
    assert OFTEN in site
    lab.write_pillar(site.replace(OFTEN, OFTEN + lines), CMS)


@pytest.fixture(scope="module")
def lab(ready):
    with booted_pair("secrets", LAB_BMC="yes", LAB_CM="7") as its:
        declare_devices(its)
        orchestrated(its)
        yield its


def files(lab, host):
    return sorted(lab.on(host, "sh", "-c", LIST_FILES).split())


def fence(lab, host):
    before = {host: boots(lab, host)}
    assert acted(lab, "fence", host)[0] == 0
    wait_until_fenced(lab, before)


def test_both_hosts_have_the_files_and_a_second_run_changes_nothing(lab):
    secrets = ["/etc/cmha/fencing/bmc@password", "/etc/cmha/fencing/glue@passwd"]
    assert [files(lab, host) for host in CMS] == [secrets + WRAPPERS] * 2
    assert orchestrated(lab).changed == {}
    it_is_good(lab)


def test_no_command_line_has_the_secret_when_a_device_is_asked(lab):
    for host in CMS:
        watch_ipmitool(lab, host)
        lab.on(host, "sync")  # the hosts lose their power next
    seen = arguments_during(lab, it_is_good)
    assert (WRAPPERS[1] in seen, BMC_PASSWORD in seen) == (True, False)


def test_each_device_fences_also_from_a_host_that_had_lost_its_files(lab):
    first = peer(active_node(lab))
    lab.on(first, "rm", "-r", "/etc/cmha/fencing", *WRAPPERS)
    lab.on(first, "sync")
    for host in (first, peer(first)):
        fence(lab, host)
        back(lab, host)
    never_twice(lab)


def test_no_cib_log_or_job_has_the_secret(lab):
    nobody_can_read(lab, BMC_PASSWORD)


def test_a_secret_in_the_cib_leaves_it_and_its_copies_while_the_service_runs(lab):
    """As after a takeover, or an upgrade of cmha."""
    plain = (
        lab.on("cms1", "cibadmin", "--query", "--scope", "resources")
        .replace("fence_cmha-external--ipmi", "external/ipmi")
        .replace("/etc/cmha/fencing/glue@passwd", BMC_PASSWORD)
    )
    lab.write("cms1", "/root/plain.xml", plain)
    lab.on("cms1", "cibadmin", "--replace", "--scope", "resources", "--xml-file", "/root/plain.xml")
    lab.on("cms1", "timeout", "120", "crm_resource", "--wait")
    search = ("grep", "-rlF", BMC_PASSWORD, "/var/lib/pacemaker")
    assert all(lab.on(host, *search) for host in CMS)
    active = active_node(lab)
    server = server_pid(lab, active)
    orchestrated(lab)
    assert [lab.on(host, *search, check=False) for host in CMS] == ["", ""]
    assert server_pid(lab, active) == server
    it_is_good(lab)


def test_clean_removes_the_secrets_and_the_wrappers(lab):
    assert acted(lab, "clean", "cms", f"keep={active_node(lab)}")[0] == 0
    assert [files(lab, host) for host in CMS] == [[], []]

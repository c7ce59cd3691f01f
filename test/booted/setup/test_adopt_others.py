"""Pairs that the guide's commands and crmsh have made are taken over by the pillar that adopt prints."""

import by_crmsh
import guide
import yaml
from cmhalab.settings import BMC_PASSWORD
from day_two import KEY_FILE, SERVER, at_rest, configuration, corosyncs, served
from labs import CMS, booted_pair

FILES = "find /etc/corosync /etc/default /etc/systemd/system -type f,l -printf '%p %T@\\n' | sort"
TAGS = ("tags:cmha-start-guard", "tags:cmha-hold")


def server(lab, resource):
    """Its host and its process, once it serves."""
    locate = f"crm_resource --quiet --locate --resource {resource}"
    guide.wait_for(lab, "cms1", f"{locate} | grep -q cms")
    host = lab.on("cms1", *locate.split())
    served(lab, host)
    at_rest(lab, host)
    return host, int(lab.on(host, "fuser", "7180/tcp"))


def adopt(lab):
    """What it prints, having changed nothing."""

    def everything():
        files = [lab.on(host, "sh", "-c", FILES) for host in CMS]
        return files, configuration(lab.cib("cms1")), corosyncs(lab)

    before = everything()
    printed, _ = lab.shown("cmha.adopt", "cms1", "site=lab")
    assert everything() == before
    return printed


def additions(lab, removed=()):
    """What the plan adds to the CIB. It changes nothing else that is there, and restarts no Corosync."""
    code, data = lab.runner("cmha.plan")
    planned = data["sites"]["lab"]["cms"]
    assert (code, data["errors"], planned["restart"]["changes"]) == (0, [], {})
    changes, effects = planned["cluster"]["changes"], planned["cluster"]["effects"]
    assert [path for path, change in changes.items() if change["old"] is not None] == list(removed)
    assert [each for each in effects if not each["what"].startswith("ipmi-")] == []
    return {path.removeprefix("primitives:") for path in changes if path not in removed}


def take_over(lab, resource):
    before = server(lab, resource), corosyncs(lab)
    done = lab.orchestrate()
    assert (done.code, done.failed) == (0, []), done.printed
    assert (server(lab, resource), corosyncs(lab)) == before
    for host in CMS:
        assert lab.on(host, "cat", "/etc/corosync/corosync.conf").startswith("# Written by Salt")
    assert lab.faults() == []


def test_a_pair_of_the_guide(ready):
    with booted_pair("adopt") as lab:
        guide.follow(lab, guide.PAIRS["cms"], names=CMS)
        before = server(lab, SERVER)
        lab.write_pillar(adopt(lab))
        operations = {f"{SERVER}:operations:{each}" for each in ("start", "stop", "monitor 30s")}
        assert additions(lab) == {"alerts:cmha", *TAGS, *operations}
        take_over(lab, SERVER)
        assert server(lab, SERVER) == before


def test_a_pair_of_crmsh_with_fencing(ready):
    with booted_pair("adopt", LAB_BMC="yes", LAB_CM="7") as lab:
        by_crmsh.make(lab)
        before, key = server(lab, "cm"), lab.on("cms1", "base64", "-w0", KEY_FILE)
        printed = adopt(lab)
        assert BMC_PASSWORD not in printed
        assert key[:32] not in printed

        lab.write_pillar(printed)
        assert additions(lab) == {  # crmsh's own default gives a device enough time to stop
            "alerts:cmha",
            *TAGS,
            "properties:no-quorum-policy",
            "properties:cluster-recheck-interval",
            "ipmi-cms1:params:pcmk_delay_base",
        }
        take_over(lab, "cm")

        # with the secrets, where its comments say
        pillar = yaml.safe_load(printed)
        pair = pillar["cmha"]["pairs"]["cms"]
        assert "Corosync's key is left out" in printed
        for host in CMS:
            assert f"pacemaker:primitives:ipmi-{host}:params:password" in printed
            pair["pacemaker"]["primitives"][f"ipmi-{host}"]["params"]["password"] = BMC_PASSWORD
        lab.write_pillar("#!yaml\n" + yaml.safe_dump(pillar))
        removed = [f"primitives:ipmi-{host}:params:password" for host in CMS]
        assert additions(lab, removed) == {f"ipmi-{host}:params:ipmitool_path" for host in CMS}
        take_over(lab, "cm")
        assert BMC_PASSWORD not in lab.cib("cms1")

        assert server(lab, "cm") == before
        assert lab.on("cms2", "base64", "-w0", KEY_FILE) == key
        assert lab.on("cms1", "crm_attribute", "-Gq", "--name", "stonith-enabled") == "true"

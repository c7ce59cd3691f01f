"""The end of docs/install.md, as typed there: a fenced site that runs gets the production pillar.

Only names, addresses, the fencing delay and the API's user are the lab's. The tests tell one story, in
their order.
"""

import re

import programs
import pytest
import recipes
import whole_site
import yaml
from cmhalab import fencing
from cmhalab.settings import BMC_PASSWORD
from cmhalab.site import BALANCER
from day_two import KEY_FILE, SERVER, active_node, orchestrated, peer, status
from guide import wait_for
from labs import CMS, HOSTS, MGMT

pytestmark = pytest.mark.lab

API_USER, API_PASSWORD = "reader", "may only look"
AUTHORITY = "/var/lib/cloudera-scm-agent/agent-cert/cm-auto-global_cacerts.pem"


@pytest.fixture(scope="module")
def lab(ready):
    with whole_site.with_fencing("prod") as lab:
        finish_auto_tls(lab)
        programs.install(lab, "master", "gnupg")
        for host in HOSTS:
            lab.on(host, "apt-get", "-qq", "install", "iptables-persistent")
        names = f"{BALANCER} cms.example.com mgmt.example.com"
        lab.on("master", "sh", "-c", f"echo {names} >>/etc/hosts")
        yield lab


def finish_auto_tls(lab):
    """The server's page moves to port 7183, and the MGMT hosts get the authority's file."""
    for host in MGMT:
        lab.on(host, "install", "-D", "-m", "644", "/opt/tls/authority.pem", AUTHORITY)
    for host in CMS:
        lab.on(host, "sh", "-c", f"echo TLS=yes >>/etc/default/{SERVER}")
    assert lab.runner("cmha.restart", "cms", "confirm=True")[0] == 0


def typed(lab, command, text=""):
    return lab.run("on", "master", "sh", "-c", command, stdin=text).stdout


def in_the_lab(lab, pillar):
    pillar = recipes.in_the_lab(pillar).replace("site: east", "site: lab")
    pillar = re.sub(r"(\w+\d)\.example\.com", r"\1", pillar)
    for host in HOSTS:
        address = lab.touched().bmc_addresses(host)[0]
        pillar = re.sub(rf"{host}: {{ip: [\d.]+", f"{host}: {{ip: {address}", pillar)
    pillar = fencing.with_longer_delay(pillar)
    return pillar.replace("username: cmha", f"username: {API_USER}")


def processes_of_the_services(lab):
    return [lab.on(host, "pgrep", "-f", "cloudera-stand-in", check=False) for host in HOSTS]


def test_the_orchestration_encrypts_the_running_pairs_and_restarts_no_service(lab):
    (generate, encrypt, keygen), pillar = recipes.production()
    lab.on("master", "mkdir", "-m", "0700", "/etc/salt/gpgkeys")
    typed(lab, generate)
    messages = [
        typed(lab, encrypt, f"{BMC_PASSWORD}\n"),
        typed(lab, encrypt, f"{API_PASSWORD}\n"),
        yaml.safe_load(typed(lab, keygen))["cmha"]["corosync"]["authkey"],
    ]
    lab.write_pillar(recipes.paste(in_the_lab(lab, pillar), messages))
    before = processes_of_the_services(lab)
    assert any(before)

    done = orchestrated(lab)

    assert done.warnings == []
    assert BMC_PASSWORD not in done.printed
    assert API_PASSWORD not in done.printed
    assert processes_of_the_services(lab) == before
    for host in HOSTS:
        assert lab.on(host, "stat", "-c", "%s", KEY_FILE) == "256"
        assert lab.on(host, "corosync-cmapctl", "-g", "totem.crypto_cipher").endswith("aes256")


def test_preflight_has_no_warning(lab):
    code, report = lab.runner("cmha.preflight")
    assert (code, report["errors"], report["warnings"]) == (0, [], [])
    assert report["sites"] == {"lab": ["cms", "mgmt"]}


def test_both_pairs_are_good_and_the_api_has_answered(lab):
    reports = {pair: status(lab, pair)[1] for pair in ("cms", "mgmt")}
    for report in reports.values():
        assert (report["health"], report["problems"]) == ("good", [])
        assert report["clients"]["answers"] is True
    api = reports["mgmt"]["service"]["api"]
    assert api["fault"] is None
    assert len(api["roles"]) == 2


def test_the_fencing_drill_of_the_checklist_passes(lab):
    """The BMC takes the password that was typed with an Enter at its end."""
    here = active_node(lab)
    code, report = lab.runner("cmha.failover", "cms", "drill=fence")
    assert (code, report["error"]) == (0, None)
    assert active_node(lab) == peer(here)
    lab.wait_for_minions(here)
    assert lab.runner("cmha.recover", "confirm=True")[0] == 0
    wait_for(lab, here, "crm_mon -1 | grep -q 'Online: . cms1 cms2 .'")
    assert status(lab)[1]["problems"] == []

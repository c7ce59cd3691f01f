"""The real fence_redfish, a stand-in for its BMC on the master, and a proxy that is down."""

import json
from contextlib import contextmanager
from pathlib import Path

import pytest
import recipes
import redfish_bmc
from guide import wait_for
from labs import booted_pair

HOST, MASTER = "cms1", "192.0.2.2"
PORT, CLOSED_PORT = 8443, 8444
PROXY = f"https_proxy=http://proxy-user:proxy-secret@{MASTER}:{CLOSED_PORT}"
CERTIFICATE = (
    "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=bmc "
    f"-addext subjectAltName=IP:{MASTER} -keyout /root/bmc.pem -out /root/bmc.pem"
)
TRUSTED = "/usr/local/share/ca-certificates/bmc.crt"


@pytest.fixture(scope="module")
def lab(ready):
    """With the cluster of one node that Debian's packages start."""
    with booted_pair("https", LAB_CM="7") as its:
        its.on("master", *CERTIFICATE.split())
        its.write("master", "/root/bmc.py", Path(redfish_bmc.__file__).read_text())
        its.on("master", "systemd-run", "python3", "/root/bmc.py", str(PORT), "/root/bmc.pem")
        its.on(
            HOST, "apt-get", "-qq", "install", "pacemaker", "pacemaker-cli-utils", "fence-agents"
        )
        wait_for(its, HOST, f"curl -skf https://{MASTER}:{PORT}/")
        trust_the_bmc(its)
        yield its


def trust_the_bmc(lab):
    lab.write(HOST, TRUSTED, lab.on("master", "openssl", "x509", "-in", "/root/bmc.pem") + "\n")
    lab.on(HOST, "update-ca-certificates")


def ask(lab, *minions_environment, port=PORT):
    params = {
        **recipes.fencing()["fence_redfish"]["params"],
        "ip": MASTER,
        "ipport": port,
    }
    call = ("cmha_fencing.ask", "stonith:fence_redfish", json.dumps(params), "cms2")
    return lab.library(HOST, *call, environment=minions_environment)


def restart_or_stop_pacemaker(lab, verb):
    lab.on(HOST, "systemctl", verb, "pacemaker")
    if verb == "restart":
        wait_for(lab, HOST, "pidof pacemaker-fenced")


@contextmanager
def proxy_in_pacemakers_settings(lab):
    lab.on(HOST, "sh", "-c", f"echo {PROXY} >>/etc/default/pacemaker")
    try:
        yield
    finally:
        lab.on(HOST, "sed", "-i", "$d", "/etc/default/pacemaker")


@pytest.mark.parametrize("verb", ["restart", "stop"])
def test_the_minions_proxy_does_not_fail_a_device(lab, verb):
    restart_or_stop_pacemaker(lab, verb)
    assert ask(lab, PROXY) == {"works": True, "why": None, "late": False}


@pytest.mark.parametrize("verb", ["restart", "stop"])
def test_pacemakers_proxy_fails_a_device(lab, verb):
    with proxy_in_pacemakers_settings(lab):
        restart_or_stop_pacemaker(lab, verb)
        answer = ask(lab)
    assert answer["works"] is False
    assert "proxy" in answer["why"] and "proxy-secret" not in answer["why"]


def test_a_bmc_that_is_away_gets_the_agents_own_reason(lab):
    restart_or_stop_pacemaker(lab, "stop")
    answer = ask(lab, port=CLOSED_PORT)
    print(answer)
    assert answer["works"] is False
    assert "Connection refused" in answer["why"]


def test_the_manuals_recipe_refuses_a_certificate_that_the_host_does_not_trust(lab):
    lab.on(HOST, "rm", TRUSTED)
    lab.on(HOST, "update-ca-certificates", "--fresh")
    try:
        answer = ask(lab)
    finally:
        trust_the_bmc(lab)
    assert (answer["works"], "CERTIFICATE_VERIFY_FAILED" in answer["why"]) == (False, True)

"""A fault that both hosts have, while the service runs on from memory. cmha names it, and stops nothing."""

import re
import time

import balancer
import healing
import live_faults as faults
import pytest
import whole_site
from day_two import SERVER, acted, active_node, at_rest, peer, status
from guide import wait_for
from healing import finds, holding_still, looks_for
from labs import CMS
from live_faults import Fault, during
from mgmt_hosts import ROLE, processes
from recovering import advice, server_pid
from whole_site import is_served

pytestmark = pytest.mark.lab

TLS, AUTO_TLS = "/mnt/cm-shared/tls", "/var/lib/cloudera-scm-agent/agent-cert"
OLD_JAVA, NEW_JAVA, LINK = "/usr/java/jdk-11.0.2", "/usr/java/jdk-11.0.3", "/usr/java/latest"
PROPERTIES = "/etc/cloudera-scm-server/db.properties"
DRIVER = "/usr/share/java/postgresql-connector-java.jar"
EITHER_HOST = "is running, but wouldn't start again on either host"

JAVA = Fault(
    f"cp -a /usr/java/default/. {OLD_JAVA}; ln -s {OLD_JAVA} {LINK}", f"rm -r {OLD_JAVA} {LINK}"
)
JAVA_UPDATE = Fault(
    f"mv {OLD_JAVA} {NEW_JAVA}; ln -sfn {NEW_JAVA} {LINK}",
    f"mv {NEW_JAVA} {OLD_JAVA}; ln -sfn {OLD_JAVA} {LINK}",
)
NEWER_DRIVER = Fault(
    f"cd /root; mv {DRIVER} old.jar; echo newer >notes; python3 -m zipfile --create {DRIVER} org notes",
    f"mv /root/old.jar {DRIVER}",
)
BY_PROXY = Fault(
    f"sed -i 's/db.example.com$/&:5433/' {PROPERTIES}", f"sed -i 's/:5433$//' {PROPERTIES}"
)
PROXY = f"""
listen database
    mode tcp
    timeout client 1h
    timeout server 1h
    bind {balancer.ADDRESS}:5433
    server primary {balancer.ADDRESS}:5432 check inter 1s
"""
_ALTER = "runuser -u postgres -- psql --cluster 15/main -c 'ALTER SYSTEM {}' -c 'SELECT pg_reload_conf()'"
READ_ONLY_DATABASE = Fault(
    _ALTER.format("SET default_transaction_read_only = on"),
    _ALTER.format("RESET default_transaction_read_only"),
)


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("heal") as lab:
        yield lab
        lab.run("activity.py")


def certificate(name):
    copy = (
        f"cp {TLS}/{{0}}.pem {AUTO_TLS}/cm-auto-host_cert_chain.pem;"
        f" cp {TLS}/{{0}}.key {AUTO_TLS}/cm-auto-host_keystore.jks"
    )
    return Fault(copy.format(name), copy.format("host"))


def start_anew(lab):
    """Behind cmha's back, so that the server takes its files as they are now."""
    lab.on(CMS[0], "crm_resource", "--restart", "--resource", SERVER)
    at_rest(lab, CMS[0], 120)
    whole_site.wait_until_served(lab, "cms")


def restart_on_another_address(lab):
    """Of the same database. The start guard refuses that unless a person asks for it."""
    assert acted(lab, "restart", "cms", "force=True")[0] == 0
    whole_site.wait_until_served(lab, "cms")


def of_both_pairs(lab):
    return lab.runner("cmha.status")[1]["sites"]["lab"]


def test_expired_certificates_of_the_servers_keep_the_roles_and_allow_the_restart(lab):
    mgmt = active_node(lab, "mgmt")
    roles = processes(lab, mgmt, ROLE)
    with during(lab, certificate("expired"), *CMS):
        start_anew(lab)
        for pair, report in of_both_pairs(lab).items():
            said = re.search(r"certificate.* expired on \d{4}-\d\d-\d\d", str(report["problems"]))
            assert (report["health"], bool(said)) == ("poor", True), (pair, report["problems"])
        assert "drill=True" not in lab.shown("cmha.status")[0]
        assert acted(lab, "failover", "mgmt", "drill=True")[0] == 1
        assert acted(lab, "restart", "mgmt")[0] == 1
        assert processes(lab, mgmt, ROLE) == roles
    # renewed on disk, and not yet loaded
    assert status(lab, "mgmt")[1]["health"] == "poor"
    assert acted(lab, "restart", "cms")[0] == 0
    whole_site.wait_until_served(lab, "cms")
    assert lab.faults() == []


def test_a_renewed_certificate_may_await_its_restart(lab):
    with during(lab, certificate("expiring"), *CMS):
        start_anew(lab)
        assert lab.faults() == []
    report = status(lab)[1]
    assert report["health"] == "good", report["problems"]
    ends = report["hosts"][active_node(lab)]["certificates"].values()
    assert 0 < min(ends) - time.time() < 10 * 86400


def test_an_update_replaces_the_directory_that_java_home_names(lab):
    with (
        during(lab, JAVA, *CMS),
        during(lab, faults.setting("server", f"JAVA_HOME={OLD_JAVA}"), *CMS),
    ):
        start_anew(lab)
        here = active_node(lab)
        assert lab.faults("pair=cms") == []
        pid = server_pid(lab, here)
        with during(lab, JAVA_UPDATE, *CMS):
            report = status(lab)[1]
            (line,) = report["problems"]
            assert [word for word in (EITHER_HOST, OLD_JAVA, *CMS) if word not in line] == []
            assert report["health"] == "poor"
            for command in (
                ("restart", "cms"),
                ("failover", "cms"),
                ("leave", here),
                ("patch", "pair=cms"),
            ):
                code, codes, _ = acted(lab, *command)
                assert (code, "java-missing" in codes) == (1, True), command
            assert "either host" in lab.typed("cmha.pause", "cms", "stop=True")[1]
            assert (server_pid(lab, here), is_served(lab, "cms")) == (pid, True)
    start_anew(lab)


def test_a_new_java_behind_a_link_and_a_newer_driver_are_no_fault(lab):
    with during(lab, JAVA, *CMS), during(lab, faults.setting("server", f"JAVA_HOME={LINK}"), *CMS):
        start_anew(lab)
        assert lab.faults("pair=cms") == []
        with during(lab, JAVA_UPDATE, *CMS), during(lab, NEWER_DRIVER, *CMS):
            assert lab.faults("pair=cms") == []
            assert acted(lab, "restart", "cms")[0] == 0
    start_anew(lab)


def test_a_proxy_has_no_database_behind_it_for_three_minutes(lab):
    balancer.configure(lab, balancer.configuration() + PROXY)
    with during(lab, BY_PROXY, *CMS):
        restart_on_another_address(lab)
        here, _ = healing.begin(lab, "cms")
        assert lab.faults("pair=cms") == []
        with holding_still(lab, "cms"), during(lab, faults.DATABASE_DOWN, "master"):
            wait_for(lab, here, "! curl -sf -m 2 http://127.0.0.1:7180/cmf/login")
            assert "db.example.com:5433" in str(status(lab)[1]["problems"])
            looks_for(lab, peer(here), 180)
            finds(lab, here, "lacking")
            assert [line for line in advice(lab) if "cmha.failover" in line] == []
    restart_on_another_address(lab)


def test_no_move_is_advised_for_a_database_that_is_read_only_for_both(lab):
    with holding_still(lab, "cms"), during(lab, READ_ONLY_DATABASE, "master"):
        shown = lab.shown("cmha.status")[0]
        assert ("read-only" in shown, "cmha.failover" in shown) == (True, False), shown
        assert acted(lab, "failover", "cms")[0] == 1

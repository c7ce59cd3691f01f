"""After a stop, the server would get another database than it has, or one that refuses the standby."""

import healing
import mariadb
import pytest
import whole_site
from day_two import acted, active_node, peer, status
from labs import CMS, booted, own_name
from live_faults import Fault, during

pytestmark = pytest.mark.lab

PROPERTIES = "/etc/cloudera-scm-server/db.properties"
# The site's second PostgreSQL has the same tables
IN_USE, COPY = "db.example.com", "192.0.2.3"
# For so long after the page has failed, as it does in each start, probes open whole connections
SUSPICION_SECONDS = 60
MARIADB_SAYS = "is not allowed to connect to this MariaDB server"


@pytest.fixture(scope="module")
def lab(ready):
    with booted(own_name("database"), "site", LAB_CM="7") as lab:
        whole_site.wait_until_whole(lab)
        yield lab


def naming(host):
    change = f"sed -i 's/db.host=.*/db.host={host}/' {PROPERTIES}"
    return Fault(f"cp -p {PROPERTIES} /root/db; {change}", f"cp -p /root/db {PROPERTIES}")


def codes(report):
    return [each["code"] for each in report["findings"]]


def list_restarts(active):
    return [
        ("restart", "cms"),
        ("failover", "cms"),
        ("leave", active),
        ("failover", "cms", "drill=True"),
    ]


def test_a_server_that_still_uses_the_old_database_is_poor_and_no_command_restarts_it(lab):
    here = active_node(lab)
    assert status(lab)[0] == 0
    with during(lab, naming(COPY), *CMS):
        code, report = status(lab)
        assert (code, set(codes(report))) == (1, {"database-changed", "start-refused"})
        assert all(IN_USE in line and COPY in line for line in report["problems"])
        assert "database-changed" in codes(lab.runner("cmha.preflight")[1])
        code, shown = lab.typed("cmha.restart", "cms", "force=True")
        assert (code, COPY in shown) == (0, True)
        for command in list_restarts(here):
            code, found, _ = acted(lab, *command)
            assert (code, "database-changed" in found) == (1, True)
    assert (status(lab)[0], active_node(lab)) == (0, here)


def test_another_name_of_the_same_address_is_no_other_database(lab):
    with during(lab, naming("192.0.2.2"), *CMS):
        assert lab.faults("pair=cms") == []


def test_the_database_is_known_by_the_connections_of_a_server_that_cmha_has_never_seen(lab):
    with during(lab, naming(COPY), *CMS):
        lab.on(active_node(lab), "rm", "-f", "/run/cmha-database.json")
        code, report = status(lab)
    assert (code, "database-changed" in codes(report)) == (1, True)
    assert any("192.0.2.2:5432" in line for line in report["problems"])


def test_a_name_that_leads_to_the_copy_by_now_refuses_each_restart_but_no_pause(lab):
    new_hosts = f"echo {COPY} {IN_USE}; sed 's/ {IN_USE}//' /root/hosts"
    repointed = Fault(
        f"cp /etc/hosts /root/hosts; ({new_hosts}) >/etc/hosts", "cat /root/hosts >/etc/hosts"
    )
    with during(lab, repointed, *CMS):
        code, report = status(lab)
        assert code == 0
        assert "database-name-moved" in codes(report["warnings"])
        for command in list_restarts(active_node(lab)):
            assert acted(lab, *command)[:2] == (1, ["database-name-moved"])
        for command in (
            ("failover", "cms", "force=True", "test=True"),
            ("restart", "cms", "force=True"),
            ("pause", "cms", "stop=True"),
        ):
            code, shown = lab.typed(f"cmha.{command[0]}", *command[1:])
            print(shown)
            assert (code, shown.count(f"{COPY}:5432")) == (0, 1)
    assert "database-name-moved" not in codes(status(lab)[1]["warnings"])


def test_a_move_is_refused_in_the_words_of_a_mariadb_that_knows_only_the_active_host(lab):
    mariadb.install(lab)
    mariadb.connect_directly(lab)
    whole_site.wait_until_whole(lab)
    here = active_node(lab)
    mariadb.shut_out(lab, peer(here))
    healing.looks_for(lab, here, SUSPICION_SECONDS)
    before = mariadb.count_aborted_connections(lab)
    with healing.holding_still(lab, "cms"):
        assert lab.faults("pair=cms") == []
        assert lab.runner("cmha.preflight")[0] == 0
        assert lab.runner("cmha.failover", "cms", "drill=True", "test=True")[0] == 0
        assert mariadb.count_aborted_connections(lab) == before
        code, found, data = acted(lab, "failover", "cms", "drill=True")
        assert (code, found) == (1, ["database-refuses"])
        assert MARIADB_SAYS in data["error"]
        assert mariadb.count_aborted_connections(lab) == before + 1
    assert codes(status(lab)[1]) == ["start-failed"]

    mariadb.admit(lab, peer(here))
    assert acted(lab, "failover", "cms", "drill=True")[:2] == (0, [])
    assert lab.faults("pair=cms") == []

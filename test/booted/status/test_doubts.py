"""What status only doubts at first sight: late name servers, a balancer without a server, a pooler."""

import healing
import live_faults as faults
import programs
import pytest
import whole_site
from cms_hosts import settings
from day_two import SERVER, acted, active_node, at_rest, status
from guide import wait_for
from healing import holding_still
from labs import CMS
from live_faults import Fault, during
from unguarded import forget_what_has_served

pytestmark = pytest.mark.lab

_DROP = "INPUT -i lo -p udp --dport 53 -j DROP"
RESOLVER_SECONDS = 40
SILENT_NAME_SERVERS = Fault(
    f"iptables -I {_DROP}; printf '%s\\n' 'search lab.example' 'nameserver 127.0.0.2'"
    " 'nameserver 127.0.0.3' >/etc/resolv.conf; sed -i 's/ db.example.com/ db.away/' /etc/hosts",
    f"iptables -D {_DROP}; rm /etc/resolv.conf; sed -i 's/ db.away/ db.example.com/' /etc/hosts",
)
PROPERTIES = "/etc/cloudera-scm-server/db.properties"
BY_POOLER = Fault(
    f"sed -i 's/db.example.com$/&:6432/' {PROPERTIES}", f"sed -i 's/:6432$//' {PROPERTIES}"
)
SET_UP_POOLER = r"""
cd /etc/pgbouncer
echo '"scm" "hunter2"' >userlist.txt
sed -i -e 's/^listen_addr.*/listen_addr = 192.0.2.2/' -e '/^\[databases/a scm = host=192.0.2.2' pgbouncer.ini
systemctl restart pgbouncer
"""
_EDIT_POOLER = "sed -i '{}' /etc/pgbouncer/pgbouncer.ini; systemctl reload pgbouncer"
POOLER_WITHOUT_DATABASE = Fault(
    _EDIT_POOLER.format("s/^scm = .*/& port=5439/"), _EDIT_POOLER.format("s/ port=5439//")
)
_LIMIT = "runuser -u postgres -- psql --cluster 15/main -c 'ALTER USER scm CONNECTION LIMIT {}'"
NO_FREE_CONNECTION = Fault(_LIMIT.format(0), _LIMIT.format(-1))


@pytest.fixture(scope="module")
def lab(ready):
    with healing.site("doubts") as lab:
        yield lab


def test_a_restart_with_a_mistyped_heap_is_refused(lab):
    mistyped = faults.setting("server", "CMF_JAVA_OPTS=-Xmx8GB")
    with holding_still(lab, "cms"), during(lab, mistyped, *CMS):
        assert "Invalid" in lab.typed("cmha.restart", "cms")[1]
        assert acted(lab, "restart", "cms")[:2] == (1, ["java-refuses"])


def test_a_database_without_a_free_connection_stops_a_drill_and_moves_nothing(lab):
    quoted = "too many connections"
    with holding_still(lab, "cms"), during(lab, NO_FREE_CONNECTION, "master"):
        assert quoted in " ".join(status(lab)[1]["outlook"])
        assert acted(lab, "failover", "cms", "drill=True")[:2] == (1, ["database-not-ready"])
        code, plan = lab.typed("cmha.restart", "cms")[:2]
        assert (code, quoted in " ".join(plan.split())) == (0, True)


def test_the_plan_of_a_stop_names_a_mistyped_option_and_a_new_one(lab):
    added = faults.setting("server", """'CMF_JAVA_OPTS="-xmx8G -Dstore.password=sesame"'""")
    with holding_still(lab, "cms"), during(lab, added, *CMS):
        for command in (("cmha.restart", "cms"), ("cmha.failover", "cms", "test=True")):
            plan = lab.typed(*command)[1]
            assert all(name in plan for name in ("-xmx", "-Dstore.password")), plan
            assert "sesame" not in plan


def test_mgmt_points_to_cms_while_the_server_starts_behind_haproxy(lab):
    active = active_node(lab)
    with during(lab, faults.setting("server", "START_DELAY=60"), active):
        lab.on(active, "systemctl", "restart", SERVER)
        hangs_up = "timeout 1 bash -c 'cat </dev/tcp/192.0.2.2/7182'"
        wait_for(lab, "master", hangs_up)
        report = status(lab, "mgmt")[1]
    whole_site.wait_until_served(lab, "cms", 180)
    at_rest(lab, active, 180)
    said = " ".join(report["problems"] + report["outlook"])
    assert ("the pair cms" in said, "TLS" in said) == (True, False), said


def test_no_drill_stops_the_server_behind_a_pgbouncer_without_its_database(lab):
    programs.install(lab, "master", "pgbouncer")
    lab.on("master", "sh", "-ec", SET_UP_POOLER)
    with holding_still(lab, "cms"), during(lab, BY_POOLER, *CMS):
        forget_what_has_served(lab, CMS[0])  # the pooler's port would count as another database
        assert status(lab)[1]["fitness"] == {}
        with during(lab, POOLER_WITHOUT_DATABASE, "master"):
            assert status(lab)[1]["fitness"] != {}
            code, codes, report = acted(lab, "failover", "cms", "drill=True")
            assert (code, "db.example.com:6432" in str(report["findings"])) == (1, True)
            assert codes[0] != "database-changed"  # which refuses too, in the last place


def test_no_drill_stops_the_server_while_the_name_servers_are_silent(lab):
    active, standby = healing.begin(lab, "cms")
    with holding_still(lab, "cms"), during(lab, SILENT_NAME_SERVERS, standby, active):
        code, codes, report = acted(lab, "failover", "cms", "drill=True")
        assert (code, codes) == (1, ["database-unreachable"]), report
        healing.finds(lab, standby, "lacking")
        healing.looks_for(lab, standby)


def test_the_server_leaves_a_host_without_name_servers_only_when_its_page_fails(lab):
    active, standby = healing.begin(lab, "cms")
    with during(lab, SILENT_NAME_SERVERS, active):
        with holding_still(lab, "cms"):
            healing.looks_for(lab, standby, RESOLVER_SECONDS + 3 * healing.SECONDS)
        with settings(lab, [active], "PAGES=broken"):
            healing.is_started_on(lab, "cms", standby, 180)
    assert "db.example.com" in str(healing.last_entry(lab, "cms", "failover"))

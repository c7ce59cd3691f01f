"""The stand-ins for Cloudera Manager behave as is known of the real one. No cluster has a part in this."""

import time

import pytest
from guide import wait_for
from labs import booted, own_name

pytestmark = pytest.mark.lab  # which begins from no state of the tests' own lab

SERVER, AGENT = "cloudera-scm-server", "cloudera-scm-agent"
CMS, MGMT = "cms1", "mgmt1"
SUPERVISORS = {"6": "supervisord", "7": "cloudera-scm-supervisord"}
ROLES = ["1-cloudera-mgmt-EVENTSERVER", "2-cloudera-mgmt-HOSTMONITOR"]
MARKS = r"grep -hzs '^SUPERVISOR_PROCESS_NAME=.*-mgmt-' /proc/[0-9]*/environ | tr '\0' '\n'"
JAVA = "[c]om.cloudera.server.cmf.Main"
SETTINGS = f"/etc/default/{SERVER}"


@pytest.fixture(scope="module")
def hosts(ready):
    with booted(own_name("cm"), LAB_HOSTS=f"{CMS} {MGMT}", LAB_CM="7") as lab:
        lab.on(CMS, "sed", "-i", "s/^START_DELAY=.*/START_DELAY=0/", SETTINGS)
        lab.on(CMS, "cp", SETTINGS, "/root/settings")
        yield lab


@pytest.fixture
def lab(hosts):
    """Each test finds nothing running, and the server's settings as they were."""
    yield hosts
    hosts.on(CMS, "systemctl", "stop", SERVER)
    hosts.on(CMS, "cp", "/root/settings", SETTINGS)
    hosts.on(CMS, "systemctl", "reset-failed")
    hosts.on(MGMT, "systemctl", "stop", AGENT, *SUPERVISORS.values(), check=False)


def set_server(lab, *lines):
    lab.on(CMS, "sh", "-c", f'printf "%s\\n" "$@" >>{SETTINGS}', "sh", *lines)


def start_server(lab):
    lab.on(CMS, "systemctl", "start", SERVER)
    wait_for(lab, CMS, "curl -s -o /dev/null http://127.0.0.1:7180/")


def answer(lab, url, *options):
    """The status of the answer, and where it redirects to; 000 where nothing listens."""
    how = ("-sk", "-o", "/dev/null", "-w", "%{http_code} %{redirect_url}")
    return lab.on(CMS, "curl", *how, *options, url, check=False).strip()


def ports(lab):
    lines = lab.on(CMS, "ss", "-Hltn", "sport >= 7180 and sport <= 7183").splitlines()
    return sorted(int(line.split()[3].rpartition(":")[2]) for line in lines)


def unit(lab, host, name, what):
    return lab.on(host, "systemctl", "show", "--value", f"--property={what}", name)


def roles(lab):
    return sorted(line.partition("=")[2] for line in lab.on(MGMT, "sh", "-c", MARKS).split())


def start_agent(lab):
    lab.on(MGMT, "systemctl", "start", AGENT)
    wait_for(lab, MGMT, f'[ "$({MARKS} | wc -l)" = {len(ROLES)} ]')


# --- the server's ports ---------------------------------------------------------------------------


def test_nothing_listens_while_it_starts(lab):
    began = time.monotonic()
    set_server(lab, "START_DELAY=600")
    lab.on(CMS, "systemctl", "start", SERVER)
    wait_for(lab, CMS, f"grep -qs {SERVER} /mnt/cm-shared/activity.log")
    assert [spell.service for spell in lab.active(began)] == [SERVER]
    assert (unit(lab, CMS, SERVER, "SubState"), ports(lab)) == ("running", [])


def test_its_pages(lab):
    start_server(lab)
    there = "http://127.0.0.1:7180"
    paths = ("/", "/cmf/", "/cmf/login", "/api/version")
    assert [answer(lab, there + path) for path in paths] == [
        "200",
        f"302 {there}/cmf/login",
        "200",
        "401",
    ]
    assert answer(lab, f"{there}/api/version", "-u", "admin:admin") == "200"
    assert ports(lab) == [7180, 7182]
    assert lab.on(CMS, "ps", "-C", "java", "-o", "user:12=") == "cloudera-scm"
    set_server(lab, "PAGES=broken")
    assert [answer(lab, there + path) for path in paths] == ["200", "500", "500", "500"]


@pytest.mark.parametrize(("tls", "status"), [("yes", "200"), ("closed", "000")])
def test_with_tls_7180_only_redirects(lab, tls, status):
    set_server(lab, f"TLS={tls}")
    start_server(lab)
    login = "https://127.0.0.1:7183/cmf/login"
    assert answer(lab, "http://127.0.0.1:7180/cmf/login") == f"302 {login}"
    assert answer(lab, login) == status


def test_systemd_starts_a_server_again_that_dies(lab):
    set_server(lab, "START_DELAY=600", "DIES_AFTER=0.5")
    lab.on(CMS, "systemctl", "start", SERVER)
    wait_for(lab, CMS, f'[ "$(systemctl show --value --property=NRestarts {SERVER})" -ge 2 ]')
    assert "status=9/KILL" in lab.on(CMS, "journalctl", "--unit", SERVER)


# --- versions 6 and 7 -----------------------------------------------------------------------------


@pytest.mark.parametrize(("version", "pulls"), [("6", "Wants"), ("7", "Requires")])
def test_roles_end_with_the_supervisors_unit_and_not_with_the_agents(lab, version, pulls):
    lab.run("install-cm", version, f"pulls={pulls}", MGMT)
    supervisor, (other,) = SUPERVISORS[version], set(SUPERVISORS.values()) - {SUPERVISORS[version]}
    assert lab.on(MGMT, "systemctl", "is-enabled", AGENT, supervisor).split() == ["enabled"] * 2
    assert unit(lab, MGMT, other, "LoadState") == "not-found"
    assert f"{supervisor}.service" in unit(lab, MGMT, AGENT, pulls)
    start_agent(lab)
    lab.on(MGMT, "systemctl", "stop", AGENT)
    assert roles(lab) == ROLES
    lab.on(MGMT, "systemctl", "stop", supervisor)
    assert roles(lab) == []


def test_a_hand_written_script_says_yes_to_any_word(lab):
    lab.run("install-cm", "7", "script=yes", MGMT)
    start_agent(lab)
    for word in ("next_stop_hard", "stop"):
        lab.on(MGMT, f"/etc/init.d/{AGENT}", word)
    assert (unit(lab, MGMT, AGENT, "ActiveState"), roles(lab)) == ("inactive", ROLES)


# --- version 5 ------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("status", "healthy", "dead"), [("ubuntu", 0, 0), ("redhat", 3, 3), ("pidfile", 0, 3)]
)
def test_what_the_servers_script_says(lab, status, healthy, dead):
    lab.run("install-cm", "5", f"status={status}", CMS)
    script = (f"/etc/init.d/{SERVER}", "status")
    itself = ("env", "SYSTEMCTL_SKIP_REDIRECT=1", *script)
    start_server(lab)
    assert unit(lab, CMS, SERVER, "SubState") == ("running" if status == "pidfile" else "exited")
    assert (lab.code(CMS, *script), lab.code(CMS, *itself)) == (healthy, 0)
    lab.on(CMS, "pkill", "-KILL", "-f", JAVA)
    wait_for(lab, CMS, f"! pgrep -x java && ! systemctl status {SERVER} | grep '(running)'")
    assert lab.code(CMS, *script) == dead
    assert lab.code(CMS, *itself) != 0


def test_roles_of_5_end_with_a_hard_stop_only(lab):
    lab.run("install-cm", "5", MGMT)
    start_agent(lab)
    assert unit(lab, MGMT, AGENT, "SubState") == "exited"
    lab.on(MGMT, "service", AGENT, "stop")
    assert lab.code(MGMT, "service", AGENT, "hard_stop_confirmed") == 1
    assert roles(lab) == ROLES
    start_agent(lab)
    for word in ("next_stop_hard", "stop"):
        lab.on(MGMT, "service", AGENT, word)
    assert roles(lab) == []
    assert lab.code(MGMT, "pgrep", "-f", "bin/[s]upervisord") == 1


def test_an_upgrade_leaves_nothing_of_the_scripts_and_keeps_the_settings(lab):
    lab.run("install-cm", "5")
    lab.run("install-cm", "7")
    for host, service in ((CMS, SERVER), (MGMT, AGENT)):
        assert lab.on(host, "find", "/etc", "-path", "/etc/*.d/*cloudera*") == ""
        assert lab.on(host, "systemctl", "is-enabled", service) == "enabled"
    assert "START_DELAY=0\n" in lab.on(CMS, "cat", SETTINGS)

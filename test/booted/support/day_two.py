"""What the tests of day two ask of a pair, and do with it."""

import time
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import contextmanager, suppress

import pytest
from cmhalab.settings import LabError
from guide import wait_for
from labs import CMS, MGMT

SERVER, AGENT = "cloudera-scm-server", "cloudera-scm-agent"
KEY_FILE = "/etc/corosync/authkey"
ALERT = "/usr/lib/cmha/alert"  # of the files that cmha keeps on a host, one that nobody misses meanwhile
# In the pillar of the pair cms, with a quorum device on the master's host
WITHOUT_DEVICE, WITH_DEVICE = (
    "cluster_name: cmf",
    """cluster_name: cmf
      qnetd: master
      corosync: {quorum: {device: {model: net, votes: 1, net: {host: 192.0.2.2, algorithm: ffsplit}}}}""",
)
DEVICE_REMOVED = "cluster_name: cmf\n      corosync: {quorum: {two_node: 1}}"
UNENCRYPTED = "cluster_name: cmf\n      corosync: {totem: {secauth: 'off'}}"
# The same for the whole site, in place of its name
SITE_UNENCRYPTED = "site: lab\n  corosync: {totem: {secauth: 'off'}}"
# The stand-in is no package, so an empty one gives it the version $1
INSTALL_VERSION = """
mkdir -p /root/package/DEBIAN
printf '%s\\n' 'Package: cloudera-manager-server' "Version: $1" 'Architecture: all' 'Maintainer: lab' \\
    'Description: stand-in' >/root/package/DEBIAN/control
dpkg-deb --build /root/package /root/server.deb
dpkg -i /root/server.deb
# A real service has had a version since its start
[ ! -x /usr/lib/cmha/guard ] || /usr/lib/cmha/guard complete-record || :
"""
PAGE = "curl -sf -m 2 -o /dev/null http://127.0.0.1:7180/"


def status(lab, pair="cms"):
    code, data = lab.runner("cmha.status", f"pair={pair}")
    return code, data["sites"]["lab"][pair]


def faults(lab, pair="cms"):
    return lab.faults(f"pair={pair}")


def active_node(lab, pair="cms"):
    """Where Pacemaker has a pair's service, as a node says that is there. It costs less than status."""
    hosts, resource = {"cms": (CMS, SERVER), "mgmt": (MGMT, AGENT)}[pair]
    locate = ("crm_resource", "--quiet", "--locate", "--resource", resource)
    for host in hosts:
        with suppress(LabError):  # it's off
            found = lab.on(host, *locate, check=False).split()
            if found:
                (name,) = found
                return name
    return pytest.fail(f"{resource} is on no node")


def configuration(cib):
    """A CIB without its status."""
    return cib[cib.index("<configuration") : cib.index("</configuration>")]


def served(lab, host, seconds=120):
    """The server answers on a host: it is started there, and then some, since its start ends before that."""
    wait_for(lab, host, PAGE, seconds)


def at_rest(lab, host, seconds=60):
    """Until Pacemaker has nothing left to do."""
    lab.on(host, "timeout", str(seconds), "crm_resource", "--wait")


def peer(name):
    pair = CMS if name in CMS else MGMT
    return next(each for each in pair if each != name)


_INSTALLS_FOR_EVER = """#!/bin/sh
case "$*" in *install*) exec sleep 7777 ;; esac
exec /root/apt-get "$@"
"""


def lost_in_its_installation(lab, host, orchestrate=None):
    """An orchestration in which a host loses its power while it installs something, which takes for ever.
    Returns what ``orchestrate`` does; the default is the lab's."""
    apt_get = "/usr/bin/apt-get"
    lab.on(host, "mv", apt_get, "/root/apt-get")
    lab.on(
        host, "sh", "-c", 'printf %s "$1" >"$2"; chmod 755 "$2"', "sh", _INSTALLS_FOR_EVER, apt_get
    )
    with ThreadPoolExecutor() as pool:
        orchestration = pool.submit(orchestrate or lab.orchestrate)
        # No deadline: after one, the pool would wait for an orchestration that nothing ends
        while lab.code(host, "pgrep", "-x", "-f", "sleep 7777"):
            assert not orchestration.done(), f"nothing was installed on {host}"
            wait([orchestration], timeout=1)
        lab.on(host, "mv", "/root/apt-get", apt_get)
        lab.run("crash", host)
        return orchestration.result()


@contextmanager
def pillar(lab, old, new):
    """The site's pillar with a change, and the first again afterwards."""
    before = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    assert old in before
    lab.write_pillar(before.replace(old, new, 1))
    try:
        yield
    finally:
        lab.write_pillar(before)


@contextmanager
def moved(lab, host, path):
    """A file that is away for a while."""
    lab.on(host, "mv", path, f"{path}.away")
    try:
        yield
    finally:
        lab.on(host, "mv", f"{path}.away", path)


@contextmanager
def unwatched(lab, host):
    """No monitor looks at the server before a test has."""
    option = ("crm_resource", "--resource", SERVER, "--meta")
    lab.on(host, *option, "--parameter-value", "true", "--set-parameter", "maintenance")
    at_rest(lab, host)
    try:
        yield
    finally:
        lab.on(host, *option, "--delete-parameter", "maintenance")


@contextmanager
def uninterrupted(lab):
    """Cloudera Manager answers every question, and no process of a service, also of the other pair's, ends or
    begins."""
    began = time.monotonic()
    served(lab, active_node(lab))
    with lab.client() as seen:
        yield
    assert seen["asked"] > 20
    assert seen["missed"] == []
    services = [spell.service for spell in lab.active(began)]
    assert ({SERVER} if lab.hosts_of_pairs == CMS else {SERVER, AGENT}) <= set(services)
    assert len(services) == len(set(services)), lab.active(began)


def orchestrate(lab, pair="cms"):
    return lab.orchestrate(f"pillar={{cmha_only: {{pair: {pair}}}}}")


def orchestrated(lab):
    done = lab.orchestrate()
    assert (done.code, done.failed) == (0, []), done.printed
    return done


def it_is_good(lab):
    """The pair cms is well, and the other host would take its service over."""
    code, report = status(lab)
    assert (code, report["health"], report["problems"]) == (0, "good", [])
    assert {host: each["takes_over"] for host, each in report["survival"].items()} == {
        active_node(lab): peer(active_node(lab))
    }


def acted(lab, function, *arguments):
    """A confirmed command: its exit code, the codes of its findings, and its report."""
    confirm = () if function == "failover" else ("confirm=True",)
    code, data = lab.runner(f"cmha.{function}", *arguments, *confirm)
    print(function, *arguments, data)
    return code, [each["code"] for each in data["findings"]], data


def is_poor_until_a_drill(lab, host, pair="cms"):
    """The service has failed on that standby, and the cause is gone."""
    found = [(each["code"], each["host"]) for each in status(lab, pair)[1]["findings"]]
    assert found == [("start-failed", host)]
    assert acted(lab, "failover", pair, "drill=True")[:2] == (0, [])
    assert faults(lab, pair) == []


def crash_until_noticed(lab, host):
    """Of a pair without fencing. Unlike a machine, a container boots before Corosync notices its crash."""
    lab.run("crash", host)
    wait_for(lab, peer(host), f"crm_mon -1 | grep -q 'OFFLINE: . {host} .'")


def wait_until_fencing_has_failed(lab, host):
    wait_for(lab, peer(host), f"stonith_admin --history {host} --verbose | grep -qi failed")


def rejoined(lab, host):
    """What was fenced or crashed is switched on by now, or gets its power; then a person has it back."""
    lab.run("boot", host)
    code, data = lab.runner("cmha.rejoin", host, "confirm=True")
    assert (code, data["error"]) == (0, None)


def back(lab, host):
    """And all is well."""
    rejoined(lab, host)
    it_is_good(lab)


# Salt's own cache of pillars on the master (minion_data_cache), see SECURITY.md
PILLARS = ("/var/cache/salt/master/pillar/", "/var/cache/salt/master/minions/")
# A planted copy shows that the search works. Files of jobs that end meanwhile are the only excuse.
_SEARCH = """
printf %s "$1" >/var/log/planted
journalctl >/var/log/journal.txt
LC_ALL=C grep -rlF -- "$@" /var/log /var/cache/salt /var/lib/pacemaker 2>&1 | grep -v 'No such file'
rm /var/log/planted /var/log/journal.txt
"""


def nobody_can_read(lab, secret, hosts=CMS, *places):
    """No log has it, no cache but Salt's own of pillars, and no CIB."""
    for host in ("master", *hosts):
        found = lab.on(host, "sh", "-ec", _SEARCH, "sh", secret, *places).splitlines()
        assert "/var/log/planted" in found
        own = [each for each in found if not each.startswith((*PILLARS, "/var/log/planted"))]
        assert own == [], host
    for host in hosts:
        assert secret not in lab.cib(host)


def corosyncs(lab):
    return {host: lab.on(host, "pidof", "corosync") for host in CMS}


def applied(done):
    """How each host took its changes in, and what they were."""
    (changes,) = done.restarted.values()
    return {host: (each["how"], list(each["corosync"])) for host, each in changes.items()}


def cms_alone(text):
    return f"cluster_name: cmf\n      {text}"

"""Two masters of the same minions, as Salt has it: with one key. The tests tell one story, in their order."""

import pytest
from labs import CMS, HOSTS

pytestmark = pytest.mark.lab(begins="converged")

SERVER = "cloudera-scm-server"
PLACE = "/etc/salt/second"
SECOND = f"--config-dir={PLACE}"

# On the first one's host, with other ports and a cache of its own
START = f"""
set -e
mkdir -p {PLACE}
cp /etc/salt/master {PLACE}/master
cat >>{PLACE}/master <<END
publish_port: 4605
ret_port: 4606
cachedir: /var/cache/salt/second
sock_dir: /run/salt/second
pidfile: /run/salt-second.pid
log_file: /var/log/salt/second
END
systemd-run --quiet --unit=salt-second salt-master {SECOND}
"""
KNOW_BOTH = """
printf 'master: [192.0.2.2, "192.0.2.2:4606"]\n' >/etc/salt/minion.d/masters.conf
systemctl restart salt-minion
"""


@pytest.fixture(scope="module")
def second(lab):
    lab.on("master", "sh", "-c", START)
    for host in HOSTS:
        lab.on(host, "sh", "-c", KNOW_BOTH)
    lab.wait_for_minions(*HOSTS)
    lab.on(
        "master", "timeout", "120", "sh", "-c",
        f"until salt {SECOND} --timeout=10 -L {','.join(HOSTS)} test.ping; do sleep 1; done",
    )  # fmt: skip
    lab.on("master", "salt-run", SECOND, "saltutil.sync_all")


def where(lab, *options):
    """Where each service runs, as status has it, which finds nothing to say."""
    code, data = lab.runner(*options, "cmha.status")
    assert code == 0, data
    return {name: pair["service"]["nodes"] for name, pair in data["sites"]["lab"].items()}


@pytest.mark.usefixtures("second")
def test_both_see_the_same(lab):
    assert where(lab) == where(lab, SECOND) != {}


@pytest.mark.usefixtures("second")
def test_what_one_has_changed_the_other_finds_done(lab):
    site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    changed = site.replace("cmha:\n", "cmha:\n  corosync: {totem: {token: 4321}}\n", 1)
    assert changed != site
    lab.write_pillar(changed)
    done = lab.orchestrate(SECOND)
    assert done.code == 0, done.printed
    assert done.restarted
    for host in HOSTS:
        memory = lab.on(host, "corosync-cmapctl", "-g", "runtime.config.totem.token")
        assert memory.endswith("= 4321")
    done = lab.orchestrate()
    assert (done.code, done.changed, done.restarted) == (0, {}, {}), done.printed


@pytest.mark.usefixtures("second")
def test_the_second_one_acts_while_the_first_is_down(lab):
    before = where(lab, SECOND)
    lab.on("master", "systemctl", "stop", "salt-master")
    code, data = lab.runner(SECOND, "cmha.failover", "cms")
    assert code == 0, data
    (there,) = set(CMS) - set(before["cms"])
    assert where(lab, SECOND)["cms"] == [there]
    lab.on("master", "systemctl", "start", "salt-master")
    lab.wait_for_minions(*HOSTS)
    assert where(lab) == where(lab, SECOND)

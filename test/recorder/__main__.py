"""Takes a booted pair through each situation of test/data/recordings, and records what its tools print."""

import argparse
from pathlib import Path

from cmhalab import site
from day_two import SERVER, active_node, at_rest, moved, orchestrated, peer
from fenced_pair import bare_pair_with_bmcs
from guide import wait_for
from labs import CMS
from recovering import dead_bmcs

ON_HOST = (Path(__file__).parent / "on_host.py").read_text()
DEFAULTS = f"/etc/default/{SERVER}"
NO_DATABASE = "OUTPUT -p tcp --dport 5432 -j DROP".split()
PATIENCE_SECONDS = 300


class Recorder:
    def __init__(self, lab, folder):
        self.lab, self.folder = lab, folder

    def record(self, situation, host):
        printed = self.lab.on(host, "python3", "-c", ON_HOST, situation, peer(host))
        path = self.folder / f"{situation}.json"
        path.write_text(f"{printed}\n")
        print(path, flush=True)

    def wait_for_status(self, host, pattern):
        condition = f"crm_mon -1 --output-as=xml | grep -q '{pattern}'"
        wait_for(self.lab, host, condition, PATIENCE_SECONDS)

    def wait_until_whole(self):
        for host in CMS:
            self.wait_for_status(host, f'id="fence-{host}".* role="Started"')
        self.wait_for_status(CMS[0], f'id="{SERVER}".* role="Started"')
        at_rest(self.lab, CMS[0], PATIENCE_SECONDS)

    def set_up(self):
        """Only the healer asks the database: the stand-in's driver is there for Debian 12 alone."""
        lab = self.lab
        site.install(lab.touched(), "master", "postgresql")
        lab.on("master", "sh", "-c", (site.SCRIPTS / "master.sh").read_text())
        for host in CMS:
            site.make_fit(lab.touched(), host)
            lab.on(host, "sed", "-i", "/^DATABASE=yes/d", DEFAULTS)
        pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
        lab.write_pillar(pillar.replace("site: lab", "site: lab\n  self_heal: 20s"), CMS)
        orchestrated(lab)

    def stop_and_start_standby(self):
        standby = peer(active_node(self.lab))
        self.record("healthy", standby)
        self.record("systemctl", standby)
        self.lab.on(standby, "systemctl", "stop", "pacemaker", "corosync")
        self.record("cluster-stopped", standby)
        self.record("pacemaker-starts", standby)

    def lose_database(self):
        lab, active = self.lab, active_node(self.lab)
        standby = peer(active)
        lab.on(standby, "sed", "-i", "$a START_DELAY=30", DEFAULTS)
        lab.on(active, "iptables", "-I", *NO_DATABASE)
        wait_for(lab, standby, f"systemctl -q is-active {SERVER}", PATIENCE_SECONDS)
        self.record("healing", standby)
        lab.on(active, "iptables", "-D", *NO_DATABASE)
        lab.on(standby, "sed", "-i", "$d", DEFAULTS)

    def fail_starts(self):
        """The healers are stopped from here on, since they would clean the failures up."""
        lab = self.lab
        role = ("crm_resource", "--resource", SERVER, "--meta")
        for host in CMS:
            lab.on(host, "systemctl", "stop", "cmha-heal")
        lab.on("cms1", *role, "--set-parameter", "target-role", "--parameter-value", "Stopped")
        at_rest(lab, "cms1", PATIENCE_SECONDS)
        with moved(lab, "cms1", "/usr/bin/curl"), moved(lab, "cms2", "/usr/bin/curl"):
            lab.on("cms1", *role, "--delete-parameter", "target-role")
            for host in CMS:
                self.wait_for_status(host, f'<failure op_key="{SERVER}_start_0" node="{host}"')
            at_rest(lab, "cms1", PATIENCE_SECONDS)
            self.record("failed-start", "cms1")
        lab.on("cms1", "crm_resource", "--cleanup")

    def crash_active_host(self):
        lab, active = self.lab, active_node(self.lab)
        lab.run("crash", active)
        self.wait_for_status(peer(active), '<fence_event .*"success"')
        at_rest(lab, peer(active), PATIENCE_SECONDS)
        self.record("peer-lost-fenced", peer(active))
        lab.run("boot", active)
        lab.on(active, "mount", "--all")
        lab.on(active, "systemctl", "start", "corosync", "pacemaker")

    def crash_active_host_with_its_bmc(self):
        lab, active = self.lab, active_node(self.lab)
        survivor = peer(active)
        lab.on(active, "stonith_admin", "--cleanup", "--history", "*")
        with dead_bmcs(lab, active):
            lab.run("crash", active)
            self.wait_for_status(survivor, '<fence_event .*"failed"')
            self.record("peer-lost-fencing-fails", survivor)
            lab.on(survivor, "stonith_admin", "--confirm", active)
            wait_for(lab, survivor, f"systemctl -q is-active {SERVER}", PATIENCE_SECONDS)
            at_rest(lab, survivor, PATIENCE_SECONDS)
            self.record("peer-confirmed-off", survivor)


def main():
    parser = argparse.ArgumentParser(prog="test/run record", description=__doc__)
    parser.add_argument("suite", help="as in LAB_SUITE")
    parser.add_argument("folder", type=Path)
    arguments = parser.parse_args()
    arguments.folder.mkdir(parents=True, exist_ok=True)
    salt = "3006" if arguments.suite == "bullseye" else "3008"  # 3008 doesn't run on Python 3.9
    with bare_pair_with_bmcs("record", LAB_SUITE=arguments.suite, LAB_SALT=salt) as lab:
        recorder = Recorder(lab, arguments.folder)
        recorder.set_up()
        for step in (
            recorder.stop_and_start_standby,
            recorder.lose_database,
            recorder.fail_starts,
            recorder.crash_active_host,
            recorder.crash_active_host_with_its_bmc,
        ):
            recorder.wait_until_whole()
            step()


if __name__ == "__main__":
    main()

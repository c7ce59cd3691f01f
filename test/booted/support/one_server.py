"""The site that docs/one-server.md begins with, and an administrator who follows that page.

cms1 runs the server, its database and the roles, with local data. Three managed hosts name it.
"""

import dataclasses
import json
import re
from pathlib import Path

import managed_hosts
import one_server_page as page
import programs
import recipes
import yaml
from cmhalab import examples, site
from cmhalab.minions import WARM
from guide import wait_for
from labs import HOSTS, MGMT

from _cmha.util.mappings import overlaid

WORKERS = ["worker1", "worker2", "worker3"]
STORE = "/data/1/cloudera-host-monitor"

EXPORTS = "/mnt/cm-shared/media"
_WITH_PASSWORD = ("env", "PGPASSWORD=hunter2")
_API = {"url": "http://cms.example.com:7180", "username": "reader", "password": "may only look"}
_IN_THE_LAB = {
    "'nfs.example.com:/media', 'nfs', 'hard,nolock,_netdev,nofail'": f"'{EXPORTS}', 'none', 'bind'",
    "salt-run ": f"{WARM} salt-run ",
}
# What mount(8) calls for NFS
_MOUNT_NFS = f"""#!/bin/sh
[ "$1" = nfs.example.com:/media ] && exec mount --bind {EXPORTS} "$2"
"""
_STOP_ROLES = """
import xmlrpc.client
xmlrpc.client.ServerProxy("http://127.0.0.1:19001").supervisor.stopProcessGroup("cm")
"""


def build(lab):
    """Of bare hosts. All that the page wants ready is there, and HAProxy is stopped."""
    _declare(lab)
    site.provide(dataclasses.replace(lab.touched(), hosts=tuple(HOSTS)))
    lab.on("master", "systemctl", "stop", "haproxy")
    lab.on("master", "mkdir", EXPORTS)
    for host in ("master", *WORKERS):
        names = f"{site.BALANCER} cms.example.com mgmt.example.com"
        lab.on(host, "sh", "-c", f"echo {names} >>/etc/hosts")
    programs.install(lab, "cms1", "postgresql")
    for host in (*MGMT, "cms2", "cms1"):
        lab.on(host, *_WITH_PASSWORD, "sh", "-c", Path(__file__).with_suffix(".sh").read_text())
        lab.write(host, "/sbin/mount.nfs", _MOUNT_NFS)
        lab.on(host, "chmod", "+x", "/sbin/mount.nfs")
    Console(lab).override_host_name("cms1")
    lab.on("cms1", "systemctl", "start", "cloudera-scm-server", "cloudera-scm-agent")
    managed_hosts.add(lab, WORKERS, "cms1", tls=True)
    wait_for_roles(lab, "cms1")
    (installation,) = page.blocks("Have ready")
    type_twice(lab, installation)


def _declare(lab):
    top = {"base": {",".join(HOSTS): [{"match": "list"}, "cmha"]}}
    lab.write("master", "/srv/pillar/top.sls", yaml.safe_dump(top))
    pillar = overlaid(yaml.safe_load(examples.in_the_lab("guide")), yaml.safe_load(page.PILLAR))
    pillar["cmha"].update(api=_API, timeouts={"clients": site.LAG_SECONDS})
    lab.write_pillar(yaml.safe_dump(pillar, sort_keys=False), [*HOSTS, *WORKERS])
    save_state(lab, "cloudera_hosts", recipes.state("cloudera_hosts"))


def save_state(lab, name, text):
    lab.write("master", f"/srv/salt/{name}.sls", _in_the_lab(text))
    lab.on("master", WARM, "salt-run", "fileserver.clear_file_list_cache")


def follow(lab, step):
    """Types the commands of a step, but for those of the roles' databases, which the stand-ins lack."""
    blocks = page.blocks(page.HEADINGS[step])
    return "\n".join(type_twice(lab, each) for each in blocks if "copy-database" not in each)


def type_twice(lab, block):
    """Returns what the block prints the first time."""
    printed = type_block(lab, block)
    type_block(lab, block)
    return printed


def type_block(lab, block):
    return "\n".join(lab.on(host, *_typed(script)) for host, script in page.scripts(block))


def is_refused(lab, block):
    ((host, script),) = page.scripts(block)
    return lab.code(host, *_typed(script)) == 1


def refusal(lab, host, script):
    """The last line of a command that has to be refused."""
    done = lab.run("on", host, *_typed(script), check=False)
    assert done.returncode == 1, done.stdout + done.stderr
    return done.stderr.splitlines()[-1]


def renumber_user(lab, host, number):
    """As if the packages had been installed there in another order."""
    script = f"""
        uid=$(id -u cloudera-scm) gid=$(id -g cloudera-scm)
        groupmod -g {number} cloudera-scm
        usermod -u {number} cloudera-scm
        find /etc /opt /var -xdev -uid $uid -exec chown -h {number} {{}} +
        find /etc /opt /var -xdev -gid $gid -exec chgrp -h {number} {{}} +
    """
    lab.on(host, "sh", "-ec", script)


def _typed(script):
    return "bash", "-c", f"cd /root\n{_in_the_lab(script)}"


def _in_the_lab(text):
    for old, new in _IN_THE_LAB.items():
        text = text.replace(old, new)
    return re.sub(r"(\w+\d)\.example\.com", r"\1", recipes.in_the_lab(text))


def wait_for_roles(lab, host):
    wait_for(lab, host, "[ $(ss -ltn | grep -Ec ':(7184|9995) ') = 2 ]")
    # status counts a role from this age on
    wait_for(lab, host, "[ $(pgrep --older 3 -fc '[r]ole.py cloudera-mgmt-') = 2 ]")


class Console:
    """Plays what people do in Cloudera Manager's console."""

    def __init__(self, lab):
        self.lab = lab

    def override_host_name(self, name):
        settings = {"CM_HOST_NAME": name, "firehose_storage_dir": STORE}
        self.lab.write("master", "/mnt/cm-shared/settings.json", json.dumps(settings))

    def stop_roles(self, host):
        refusals = f"/mnt/cm-shared/troubles.{host}"
        self.lab.on(host, "rm", "-f", refusals)
        self._execute("DELETE FROM hosts")
        # an earlier answer of the server would start them again
        wait_for(self.lab, host, f"grep -qs 'no roles' {refusals}")
        self.lab.on(host, "python3", "-c", _STOP_ROLES)

    def start_roles(self, host):
        path = "/var/lib/cloudera-scm-agent/uuid"
        wait_for(self.lab, host, f"[ -s {path} ]")
        self._execute(f"INSERT INTO hosts VALUES ('{self.lab.on(host, 'cat', path)}')")
        wait_for_roles(self.lab, host)

    def _execute(self, statement):
        properties = "/etc/cloudera-scm-server/db.properties"
        place = self.lab.on("cms1", "sed", "-n", "s/.*db.host=//p", properties)
        host, _, port = place.partition(":")
        psql = ("psql", "-h", host, "-p", port or "5432", "-U", "scm")
        self.lab.on("cms1", *_WITH_PASSWORD, *psql, "-c", statement)

"""A pair as crmsh's own ``crm cluster init`` and ``crm cluster join`` make it, over ssh and csync2.

The join is typed stage by stage, with help in two places. Debian's crmsh 4.4.1 looks for csync2's files where
its own init hasn't put them, so they are copied by hand. And it adds no node to a corosync.conf with knet, so
``crm corosync add-node`` does.
"""

import shlex

import programs
from cmhalab import settings
from day_two import SERVER
from guide import wait_for
from labs import CMS

INSTALL = "apt-get -qq install pacemaker corosync crmsh openssh-server fence-agents ipmitool"
JOIN = "cluster join --yes --cluster-node cms1 --interface eth0"
ROOTS_KEY = """
mkdir -p -m 700 /root/.ssh
cd /root/.ssh
ssh-keygen -q -t rsa -N '' -f id_rsa
cp id_rsa.pub authorized_keys
echo 'StrictHostKeyChecking accept-new' >config
"""
# Debian's package makes none
CSYNC2S_CERTIFICATE = (
    "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=csync2 "
    "-keyout /etc/csync2_ssl_key.pem -out /etc/csync2_ssl_cert.pem"
)


def make(lab):
    """With the server as a systemd unit, and fencing by each host's BMC."""
    for host in CMS:
        lab.on(host, "systemctl", "mask", "pacemaker", "corosync")
        lab.on(host, "env", "DEBIAN_FRONTEND=noninteractive", *INSTALL.split())
        programs.install(lab, host, "csync2")
        lab.on(host, "systemctl", "unmask", "pacemaker", "corosync")
        lab.on(host, "rm", "/etc/corosync/corosync.conf")
        # as Pacemaker's first start does: crmsh keeps an ssh key there
        lab.on(host, "chown", "hacluster:haclient", "/var/lib/pacemaker")
        # with it, crmsh may ask a cloud's metadata service
        assert lab.code(host, "sh", "-c", "command -v dmidecode") != 0
    lab.on("cms1", "sh", "-ec", ROOTS_KEY + CSYNC2S_CERTIFICATE)
    _copy_to_cms2(lab, "/root/.ssh /etc/csync2_ssl_*.pem")

    crm(lab, "cms1", "cluster init --yes --name cmf --interface eth0")
    crm(lab, "cms2", f"{JOIN} ssh")
    _join_csync2(lab)
    crm(lab, "cms2", f"{JOIN} ssh_merge")
    crm(lab, "cms1", "corosync add-node 192.0.2.12 cms2")
    crm(lab, "cms1", "corosync reload")
    lab.on("cms1", "csync2", "-x")
    crm(lab, "cms2", f"{JOIN} cluster")
    wait_for(lab, "cms1", "crm_mon -1 | grep -q 'Online: . cms1 cms2 .'")
    for command in _configuration(settings.from_environment(lab.environment)):
        crm(lab, "cms1", f"--force configure {command}")


def crm(lab, host, words):
    lab.on(host, "timeout", "240", "crm", *shlex.split(words))


def _join_csync2(lab):
    crm(lab, "cms1", "cluster init --interface eth0 csync2_remote cms2")
    lab.on("cms1", "mkdir", "-p", "/etc/csync2")
    lab.on("cms1", "ln", "-s", "/etc/csync2.key_hagroup", "/etc/csync2/key_hagroup")
    _copy_to_cms2(lab, "/etc/csync2 /etc/csync2.cfg /etc/csync2.key_hagroup /etc/pacemaker")
    lab.on("cms2", "systemctl", "enable", "--now", "csync2.socket")
    lab.on("cms1", "sh", "-c", "csync2 -rm /; csync2 -rf /; csync2 -rxv")


def _copy_to_cms2(lab, paths):
    files = lab.on("cms1", "sh", "-c", f"tar -c {paths} | base64")
    lab.run("on", "cms2", "sh", "-c", "base64 -d | tar -x -C /", stdin=files)


def _configuration(lab):
    for host in CMS:
        yield (
            f"primitive ipmi-{host} stonith:fence_ipmilan params ip={lab.bmc_addresses(host)[0]} "
            f"lanplus=1 username={settings.BMC_USER} password='{settings.BMC_PASSWORD}' "
            f"pcmk_host_list={host} op monitor interval=60s"
        )
        yield f"location ipmi-{host}-elsewhere ipmi-{host} -inf: {host}"
    yield "property stonith-enabled=true"
    yield f"primitive cm systemd:{SERVER} op monitor interval=30s"

"""Runs in the guest of nfs-image: a filer, and a client whose path to it can be cut. Prints what it sees."""

import json
import os
import signal
import subprocess
import time
from pathlib import Path

from _cmha.cloudera.host_files import HostFiles
from _cmha.cloudera.lacks import BROKEN, READ_ONLY, THERE, Prober

DIRECTORIES = {"server": "/var/lib/cloudera-scm-server", "agent": "/var/lib/cloudera-host-monitor"}
# Both agents flush by the same code, and a cut takes minutes: one agent for each version of NFS
FLUSHED = {"3": "server", "4.2": "agent"}
AS_CLIENT = "nsenter --net=/run/netns/client"
FILER = """
modprobe -a nfsd nfsv3 nfsv4 veth bridge
echo 192.0.2.2 client >/etc/hosts
useradd --system cloudera-scm
cp /usr/bin/python3 /usr/bin/java
ln -s false /usr/bin/curl
ln -s true /usr/bin/cibadmin # no properties: fencing is on
ip netns add client
ip link add lan type bridge
ip link add cable master lan type veth peer eth0 netns client
ip address add 192.0.2.1/24 dev lan
ip -n client address add 192.0.2.2/24 dev eth0
for link in lo lan cable; do ip link set $link up; done
ip -n client link set eth0 up
mount -t nfsd nfsd /proc/fs/nfsd
mkdir /export /run/rpcbind
rpcbind; rpc.mountd; rpc.nfsd --grace-time 10 --lease-time 20 4
"""
SCRIPT = """#!/bin/sh
case $1 in status) pgrep -f 'Main {0}' >/dev/null || exit 3 ;; *stop*) pkill -f 'Main {0}' || : ;; esac
"""
WRITER = """
import sys, time
with open(sys.argv[2] + "/store", "wb", 0) as store:
    while store.write(b"data"):
        time.sleep(0.2)
"""
# As LevelDB writes. To close a descriptor at its end, the process would wait for the filer. It has none.
MAPPER = """
import ctypes, mmap, os, signal, sys
SIZE, libc = 1 << 20, ctypes.CDLL(None)
libc.mmap.restype = ctypes.c_void_p
store = os.open(sys.argv[2] + "/mapped", os.O_RDWR | os.O_CREAT | os.O_TRUNC)
os.write(store, b"o" * SIZE)
pages = libc.mmap(None, SIZE, mmap.PROT_READ | mmap.PROT_WRITE, mmap.MAP_SHARED, store, 0)
os.close(store)
ctypes.string_at(pages, SIZE)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
print("mapped", flush=True)
signal.sigwait([signal.SIGUSR1])
ctypes.memset(pages, ord("n"), SIZE)
print("written", flush=True)
signal.pause()
"""
MARKS = {"server": {}, "agent": {"SUPERVISOR_PROCESS_NAME": "1-cloudera-mgmt-HOSTMONITOR"}}


def sh(script):
    subprocess.run(["sh", "-ec", script], check=True)


def export(mode):
    sh(f"exportfs -o {mode},no_root_squash,no_subtree_check,fsid=7 192.0.2.2:/export")


def look(prober):
    return sorted(set(prober.look(DIRECTORIES.values()).values()))


def look_until(prober, state):
    """The client may answer from its cache for a minute, and the filer pauses after each exportfs."""
    end = time.monotonic() + 120
    while (seen := look(prober)) != [state] and time.monotonic() < end:
        time.sleep(2)
    return seen


def start_java(role, program):
    command = ["java", "-c", program, f"com.cloudera.{role}.cmf.Main", DIRECTORIES[role]]
    return subprocess.Popen(command, env=MARKS[role], stdout=subprocess.PIPE, text=True)


def start_writers():
    for role, path in DIRECTORIES.items():
        start_java(role, WRITER)
        sh(f"until [ -s {path}/store ]; do sleep 1; done")


def start_mapper(role):
    mapper = start_java(role, MAPPER)
    assert mapper.stdout.readline() == "mapped\n"
    return mapper


def write_pages(mapper):
    mapper.send_signal(signal.SIGUSR1)
    assert mapper.stdout.readline() == "written\n"


def has_filer_all_pages(role):
    return set(Path(f"/export/{role}/mapped").read_text()) == {"n"}


def trial_of_flush(role, prober):
    """Stops of a process that ends at once, whatever it has left unwritten."""
    write_pages(start_mapper(role))
    yield "flushed", [stop(role)[0], has_filer_all_pages(role)]

    mapper = start_mapper(role)
    sh(f"{AS_CLIENT} tc qdisc add dev eth0 root tbf rate 600kbit burst 16kb latency 1s")
    write_pages(mapper)
    yield "slow", [stop(role)[0], has_filer_all_pages(role)]
    sh(f"{AS_CLIENT} tc qdisc delete dev eth0 root")

    idler = start_java(role, "import signal; signal.pause()")
    sh("ip link set cable nomaster")
    yield "idle", [stop(role)[0], idler.poll() is not None]
    sh("ip link set cable master lan")
    look_until(prober, THERE)

    mapper = start_mapper(role)
    sh("ip link set cable nomaster")
    write_pages(mapper)
    yield "unwritten", [stop(role)[0], mapper.poll() is not None]
    sh("ip link set cable master lan")
    look_until(prober, THERE)
    yield "written at last", [stop(role)[0], has_filer_all_pages(role)]


def stop(role):
    """With a timeout that the test doesn't outlive."""
    with open("/said", "w+") as said:
        environment = {**os.environ, "OCF_RESKEY_CRM_meta_timeout": "9000000"}
        code = subprocess.call([f"/{role}", "stop"], env=environment, stderr=said)
    return code, Path("/said").read_text().splitlines()[-1:]


def start(role):
    """Whether its directory is mounted then, and whether the mount was given up. No service starts."""
    environment = {**os.environ, "OCF_RESKEY_CRM_meta_timeout": "10000"}
    done = subprocess.run(
        [*AS_CLIENT.split(), f"/{role}", "start"],
        env=environment,
        capture_output=True,
        text=True,
        check=False,
    )
    return [DIRECTORIES[role] in Path("/proc/mounts").read_text(), "got no answer" in done.stderr]


def mounts_at_work():
    return (
        subprocess.run(
            ["pgrep", "-c", "-r", "D,R,S", "mount.nfs"], capture_output=True, check=False
        )
        .stdout.strip()
        .decode()
    )


def trial(version, prober):
    options = Path("/options").read_text()
    export("rw")
    lines = (
        f"192.0.2.1:/export/{role} {path} nfs {options},vers={version} 0 0\n"
        for role, path in DIRECTORIES.items()
    )
    Path("/etc/fstab").write_text("".join(lines))
    for role, path in DIRECTORIES.items():
        Path(f"/etc/init.d/cloudera-scm-{role}").write_text(SCRIPT.format(path))
        sh(f"chmod +x /etc/init.d/*; install -d -o cloudera-scm /export/{role} {path}")
    sh("ip link set cable nomaster")
    yield "unanswered", [start("server"), mounts_at_work()]
    sh("ip link set cable master lan")
    yield "start", start("server")
    sh(f"{AS_CLIENT} mount {DIRECTORIES['agent']}")
    yield "whole", look_until(prober, THERE)
    start_writers()
    sh("ip link set cable nomaster")
    yield "cut", [look(prober) for _ in range(3)]
    yield "probes", int(subprocess.check_output(["pgrep", "-cx", "python3"])) - 1
    yield "stuck", {role: stop(role) for role in DIRECTORIES}
    sh("ip link set cable master lan")
    yield "healed", look_until(prober, THERE)
    yield "stops", [stop(role)[0] for role in DIRECTORIES]
    yield from trial_of_flush(FLUSHED[version], prober)
    export("ro")
    yield "read-only", look_until(prober, READ_ONLY)
    export("rw")
    look_until(prober, THERE)
    sh("rm -r /export/*")
    yield "stale", look_until(prober, BROKEN)
    sh(f"umount --lazy --no-canonicalize {' '.join(DIRECTORIES.values())}")


if __name__ == "__main__":
    sh(FILER)
    prober = Prober(
        HostFiles(), "server", ["database"]
    )  # a second one would leave a zombie of the first
    for version in ("3", "4.2"):
        for name, seen in trial(version, prober):
            print("\nseen", json.dumps([version, name, seen]))

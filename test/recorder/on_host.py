"""Prints, as JSON, what the cluster's tools say on this host. It runs on any host with Python 3.6.

    python3 on_host.py SITUATION PEER

Only the situation ``pacemaker-starts`` changes anything: it starts Corosync and Pacemaker.
"""

import json
import os
import re
import subprocess
import sys
import time

HOST = os.uname().nodename
SERVER = "cloudera-scm-server"
CRM_MON = "crm_mon -1 --inactive --output-as=xml"
OLD_CRM_MON = "crm_mon --as-xml --inactive"
# What is soon over comes first
OF_THE_MOMENT = (
    "attrd_updater --query --all --name cmha-lacks-1",
    "attrd_updater --query --all --name cmha-survey-1",
    "cibadmin --query",
    "{crm_mon}",
    "crmadmin --dc_lookup {limit}",
    "crmadmin --status={host} {limit}",
    "crmadmin --status={peer} {limit}",
    "crm_node --name",
    "corosync-quorumtool -s",
    "corosync-cfgtool -s",
    "corosync-cmapctl",
    "stonith_admin --list {peer}",
    "stonith_admin --list-registered",
    "stonith_admin --history {peer}",
)
ONLY_WHEN_HEALTHY = (
    CRM_MON,
    OLD_CRM_MON,
    "crmadmin --dc_lookup --timeout=5000ms",
    "pacemakerd --features",
    "corosync -v",
    "crm_resource --wait --timeout=10s",
    f"crm_resource --resource {SERVER} --force-check",
    "crm_simulate --simulate --live-check --output-as=xml",
    "crm_simulate --simulate --live-check --node-fail {peer}",
    "stonith_admin --list nobody",
)
COUNTERS = re.compile(r"^(runtime\.(connections|services)|internal_configuration)\..*\n", re.M)
USAGE = 64


def run(line):
    done = subprocess.run(  # noqa: UP022 (Python 3.6)
        ["timeout", "30", *line.split()],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        env={**os.environ, "LC_ALL": "C"},
        check=False,
    )
    return {
        "host": HOST,
        "command": line.split(),
        "retcode": done.returncode,
        "stdout": COUNTERS.sub("", done.stdout.decode()),
        "stderr": done.stderr.decode(),
    }


def record_start(crm_mon):
    """Each new answer of crm_mon, up to its first status."""
    subprocess.run(["systemctl", "--no-block", "start", "corosync", "pacemaker"], check=True)
    answers, end = {}, time.monotonic() + 120
    while time.monotonic() < end:
        answer = run(crm_mon)
        answers[answer["stdout"], answer["stderr"]] = answer
        if answer["retcode"] == 0 and "<summary>" in answer["stdout"]:
            return list(answers.values())
    sys.exit("crm_mon has given no status within 120 s")


def record(situation, peer):
    crm_mon = CRM_MON if "--output-as" in run("crm_mon --help-all")["stdout"] else OLD_CRM_MON
    if situation == "pacemaker-starts":
        return record_start(crm_mon)
    if situation == "systemctl":
        return [run(f"systemctl show -- {SERVER} pacemaker")]
    knows_units = run("crmadmin --timeout=5000ms --version")["retcode"] != USAGE
    limit = "--timeout=5000ms" if knows_units else "--timeout=5000"
    lines = OF_THE_MOMENT + (ONLY_WHEN_HEALTHY if situation == "healthy" else ())
    filled = (line.format(host=HOST, peer=peer, crm_mon=crm_mon, limit=limit) for line in lines)
    return [run(line) for line in dict.fromkeys(filled)]


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    print(json.dumps(record(*sys.argv[1:]), indent=1))

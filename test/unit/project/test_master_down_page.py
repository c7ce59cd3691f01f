"""The blocks of docs/master-down.md that join a cluster, pasted whole. The cluster's tools are stand-ins."""

import subprocess

import procedures
import pytest

TOOLS = r"""
systemctl() { echo "systemctl $*"; }
corosync-quorumtool() { printf 'Nodes:            %s\nNode ID:          2\n' "$NODES"; }
crm_mon() { :; }
crm_resource() { :; }
"""


@pytest.mark.parametrize("heading", ["Take a crashed host back", "Start both hosts"])
@pytest.mark.parametrize(("nodes", "starts_pacemaker"), [(1, False), (2, True)])
def test_pacemaker_starts_only_where_corosync_sees_both_nodes(heading, nodes, starts_pacemaker):
    script = "\n".join([f"NODES={nodes}", TOOLS, *procedures.lines("master-down.md", heading)])
    printed = subprocess.check_output(["bash", "-c", script], text=True).splitlines()
    assert "systemctl start corosync" in printed
    assert ("systemctl start pacemaker" in printed) == starts_pacemaker

"""What the service depends on is validated where it would have to start."""

import pytest
from facts import NEEDS

from _cmha.checks import standby
from _cmha.cloudera.host_files import HostFiles

AGENTS = {
    "vip": "IPaddr2",
    "fs": "Filesystem",
    "web": "apache",
    "vlan": "iface-vlan",
    "cm": "Dummy",
}


def primitives(*names):
    return "".join(
        f'<primitive id="{name}" class="ocf" provider="heartbeat" type="{AGENTS[name]}">'
        f'<instance_attributes id="{name}-a"><nvpair id="{name}-n" name="nic" value="front0"/>'
        "</instance_attributes></primitive>"
        for name in names
    )


def group(*names):
    return f'<group id="all">{primitives(*names)}</group>'


def colocation(resource, other, score="INFINITY"):
    return f'<rsc_colocation id="c" rsc="{resource}" with-rsc="{other}" score="{score}"/>'


def order(first, then, kind="Mandatory"):
    return f'<rsc_order id="o" first="{first}" then="{then}" kind="{kind}"/>'


@pytest.fixture
def module(load_file, tmp_path):
    salt = {
        "cmha_bounded.once": lambda _, find: find(),
        "cmha_bounded.stretched": lambda _: 60,
        "cmha_resource_agent.installed": lambda _: True,
        "crm.node": lambda: "cms2",
    }
    loaded = load_file("host/cloudera/cmha_needs.py", salt=salt, grains={})
    loaded._HOST = HostFiles(str(tmp_path))
    return loaded


def judged(module, resources, constraints, broken, on="cms1"):
    def fault(agent, params):
        assert params == {"nic": "front0"}
        return "no front0" if agent.endswith(AGENTS[broken]) else None

    module.__salt__["cmha_resource_agent.fault"] = fault
    cib = (
        f"<cib><configuration><resources>{resources}</resources>"
        f"<constraints>{constraints}</constraints></configuration></cib>"
    )
    cluster = {"resources": {name: {"started": [on]} for name in AGENTS}}
    found = module.gather("server", "cm", cib, None, cluster)["dependencies"]
    report = standby.judge_hosts(
        {"role": "server"}, {"cms2": {"needs": {**NEEDS, "dependencies": found}}}
    )
    return [(each.subject, each.severity) for host in report.values() for each in host["findings"]]


APART = primitives("vip", "cm")
IN_A_SET = (
    '<rsc_order id="o"><resource_set id="s"><resource_ref id="vip"/><resource_ref id="cm"/>'
    "</resource_set></rsc_order>"
)


@pytest.mark.parametrize(
    ("resources", "constraints", "broken", "severity"),
    [
        (group("vip", "cm"), "", "vip", "error"),
        (group("cm", "vip"), "", "vip", "error"),
        (group("fs", "vip", "cm"), "", "vip", "error"),
        (APART, colocation("cm", "vip"), "vip", "error"),
        (APART, order("vip", "cm"), "vip", "error"),
        (APART, IN_A_SET, "vip", "error"),
        (group("fs", "vip") + primitives("cm"), colocation("cm", "all"), "fs", "error"),
        (group("fs", "web", "cm"), "", "web", "warning"),
        (group("vlan", "vip", "cm"), "", "vip", "warning"),
        (APART, "", "vip", None),
        (APART, colocation("cm", "vip", 100), "vip", None),
        (APART, colocation("vip", "cm"), "vip", None),
        (APART, order("vip", "cm", "Optional"), "vip", None),
        (APART, order("cm", "vip"), "vip", None),
    ],
)
def test_a_dependency_that_is_invalid(module, resources, constraints, broken, severity):
    assert judged(module, resources, constraints, broken) == (
        [(broken, severity)] if severity else []
    )


def test_what_runs_here_is_not_validated(module):
    assert judged(module, group("vip", "cm"), "", "vip", on="cms2") == []


def test_versions_come_from_rpm_where_that_is_the_package_manager(module):
    def rpm(command):
        row = command[3].replace("%", "").replace("\\n", "\n")
        said = row.format(NAME=command[4], VERSION="7.4.4", RELEASE="15850731.el8")
        return {"stdout": f"{said}package {command[5]} is not installed"}

    module.__salt__["cmha_bounded.run"] = rpm
    module.__grains__["os_family"] = "RedHat"
    assert module.gather("server")["packages"] == {"cloudera-manager-server": "7.4.4-15850731.el8"}

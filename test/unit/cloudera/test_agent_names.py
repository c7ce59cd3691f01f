"""Keys of the agent's config.ini that name one host of the pair, or an address that a host doesn't have."""
# ruff: noqa: F811 (the fixture is imported)

import pytest
from cloudera_host import CONFIG, world  # noqa: F401 (a fixture)

from _cmha.checks import standby
from _cmha.util import tcp

NODES = [
    {"id": "a", "name": "mgmt1.example.com", "address": "192.0.2.21"},
    {"id": "b", "name": "mgmt2", "address": "192.0.2.22"},
]
ADDRESSES = {"a": {"192.0.2.21", "10.0.0.21"}, "b": {"192.0.2.22", "10.0.0.22"}}
BALANCER, FLOATING = "192.0.2.2", "192.0.2.99"
DNS = {
    "cms": "127.0.0.1",
    "mgmt1": "192.0.2.21",
    "mgmt1.example.com": "192.0.2.21",
    "alias.example.com": "192.0.2.21",
    "lb.example.com": BALANCER,
    "floating.example.com": FLOATING,
}
# The played resolver knows only what is in /etc/hosts
DNS.update({each: each for each in (*DNS.values(), *ADDRESSES["a"], *ADDRESSES["b"], "0.0.0.0")})


@pytest.fixture
def status(world, monkeypatch):
    """Of a pair that is set up as the recipe says. By host: further keys of config.ini, and further names."""
    asked, call = [], world._call

    def call_on(host, *arguments, **options):
        asked.append(host.root.name)
        return call(host, *arguments, **options)

    def can_listen(address):
        return address in ADDRESSES[asked[-1]] or address.startswith(("0.", "127."))

    monkeypatch.setattr(world, "_call", call_on)
    monkeypatch.setattr(tcp, "can_listen", can_listen)

    def with_keys(a, b, *changes, names=None, **settings):
        def write(*hosts):
            for host, node, keys in zip(hosts, NODES, (a, b)):
                known = {**DNS, "mgmt": node["address"], **(names or {}).get(node["id"], {})}
                host.write("/etc/hosts", "".join(f"{it} {name}\n" for name, it in known.items()))
                host.edit(CONFIG, "[Security]", f"{keys}\n[Security]")

        monkeypatch.setattr("cloudera_host.status.judge", lambda *_: {})
        world.status("agent", [write, *changes], **settings)
        pair = {**world.pair, "nodes": NODES}
        judged = standby.judge_hosts(pair, world.facts, active=["a"])
        return [each for its in judged.values() for each in its["findings"]]

    return with_keys


def float_address(*hosts):
    for host in hosts:
        host.declare("IPaddr2", {"ip": FLOATING})


def let_cluster_mount(active, standby):
    directory = "/etc/cloudera-scm-agent"
    active.declare("Filesystem", {"directory": directory})
    active.add("/proc/self/mountinfo", f"9 1 8:2 / {directory} rw - xfs /dev/sdb rw\n")
    standby.remove(CONFIG)


@pytest.mark.parametrize(
    ("name", "host"),
    [
        ("a", "b"),
        ("mgmt1", "b"),
        ("mgmt1.example.com", "b"),
        ("MGMT1.Example.com.", "b"),
        ("192.0.2.21", "b"),
        ("alias.example.com", "b"),
        ("mgmt2.example.com", "a"),
    ],
)
def test_a_shared_reported_hostname_of_one_host_is_a_warning_for_the_other(status, name, host):
    (found,) = status(*[f"reported_hostname={name}"] * 2)
    assert (found.host, found.severity) == (host, "warning")
    assert found.advice.startswith(f"remove reported_hostname from {CONFIG}")


def test_status_prints_the_warning_and_the_pair_stays_good(world):
    def share(*hosts):
        for host in hosts:
            host.edit(CONFIG, "[Security]", "reported_hostname=a\n[Security]")

    report = world.status("agent", [share])
    assert report["health"] == "good"
    assert len([line for line in report["outlook"] if "remove reported_hostname" in line]) == 1


@pytest.mark.parametrize(
    ("address", "hosts"),
    [("192.0.2.21", ["b"]), ("10.0.0.21", ["b"]), ("192.0.2.22", ["a"]), (BALANCER, ["a", "b"])],
)
def test_a_shared_listening_ip_is_certain_where_it_is_foreign(status, address, hosts):
    found = status(*[f"listening_ip={address}"] * 2)
    assert [(each.host, each.severity) for each in found] == [(host, "error") for host in hosts]
    assert found[0].advice.startswith(f"remove listening_ip from {CONFIG}")
    assert "/etc/hosts" not in found[0].line


def test_a_listening_ip_on_loopback_is_not_mended_in_the_hosts_file(status):
    (found,) = status("", "listening_ip=127.0.0.1")
    assert found.advice.startswith("remove listening_ip")


def test_each_of_two_keys_has_its_line(status):
    found = status(*["listening_ip=192.0.2.21\nreported_hostname=mgmt1"] * 2)
    assert [each.advice.split()[1] for each in found] == ["listening_ip", "reported_hostname"]


@pytest.mark.parametrize(
    ("keys", "severity"),
    [
        ("listening_hostname=mgmt1.example.com", "error"),
        ("listening_hostname=10.0.0.21", "error"),
        ("listening_hostname=mgmt1.example.com\nlistening_ip=0.0.0.0", "warning"),
    ],
)
def test_a_listening_hostname_of_one_host_is_to_be_replaced_and_not_mapped(status, keys, severity):
    (found,) = status(keys, keys)
    assert (found.host, found.severity) == ("b", severity)
    assert found.advice.startswith(f"set listening_hostname in {CONFIG} to ")


def test_the_balancers_name_is_still_to_be_mapped(status):
    (found,) = status("", "", names={"b": {"mgmt": BALANCER}})
    assert found.advice.startswith("map that name")


@pytest.mark.parametrize(
    "keys", ["reported_hostname=mgmt1", "listening_ip=192.0.2.21", "listening_hostname=mgmt1"]
)
def test_a_config_that_the_cluster_mounts_is_judged_for_the_standby_too(status, keys):
    (found,) = status(keys, "", let_cluster_mount)
    assert (found.host, found.severity) == ("b", "warning")
    assert keys.partition("=")[0] in found.advice


MAPPED = {"a": {"mgmt1": "192.0.2.21"}, "b": {"mgmt1": "192.0.2.22"}}
# The keys of both hosts, then changes and settings
HEALTHY = {
    "the recipe": (["", ""], {}),
    "each host listens on its own address": (
        ["listening_ip=192.0.2.21", "listening_ip=192.0.2.22"],
        {},
    ),
    "all addresses": (["listening_ip=0.0.0.0"] * 2, {}),
    "a floating IP": ([*[f"listening_ip={FLOATING}"] * 2, float_address], {}),
    "the floating IP's name": ([*["reported_hostname=floating.example.com"] * 2, float_address], {}),
    "the balancer's name": (["reported_hostname=lb.example.com"] * 2, {}),
    "the balancer's name, mapped on each host": (["reported_hostname=mgmt"] * 2, {}),
    "the balancer's name, mapped on one host": (
        ["reported_hostname=lb.example.com"] * 2,
        {"names": {"a": {"lb.example.com": "192.0.2.21"}}},
    ),
    "a name that begins like a host's": (["reported_hostname=mgmt10.example.com"] * 2, {}),
    "a host's old name, now the pair's": (["listening_hostname=mgmt1"] * 2, {"names": MAPPED}),
    "a host's old name, now floating": (
        [*["reported_hostname=mgmt1"] * 2, float_address],
        {"names": {host: {"mgmt1": FLOATING} for host in "ab"}},
    ),
    "an empty key": (["reported_hostname=\nlistening_ip="] * 2, {}),
    "a key in a comment": (["# reported_hostname=mgmt1"] * 2, {}),
    "the cluster mounts the recipe's file": (["", "", let_cluster_mount], {}),
    "the cluster mounts a file with its floating IP": (
        [f"listening_ip={FLOATING}", "", let_cluster_mount, float_address],
        {},
    ),
    "the check is skipped": (["reported_hostname=mgmt1"] * 2, {"skipped": ["own name"]}),
}  # fmt: skip


@pytest.mark.parametrize("site", HEALTHY)
def test_a_healthy_site_gets_no_line(status, site):
    arguments, settings = HEALTHY[site]
    assert status(*arguments, **settings) == []


def test_hosts_that_each_report_their_own_name_only_differ(status):
    found = status("reported_hostname=mgmt1", "reported_hostname=mgmt2")
    assert {each.code for each in found} == {"settings-mismatch"}

"""The agent's handshake with a server of either version of TLS, and with a balancer that has no server."""
# ruff: noqa: F811 (the fixture is imported)

import ssl

import pytest
from cloudera_host import CA, CONFIG, certificate, private_key, world  # noqa: F401 (a fixture)
from test_admission import serving

VERSIONS = [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3]
KNOWN, STRANGER, EXPIRED = certificate("host"), certificate("stranger"), certificate("old", -1)
KEYS = {KNOWN: "host", STRANGER: "stranger", EXPIRED: "old"}


def status_with(world, handler, of_server=KNOWN, of_agents=(KNOWN, KNOWN), **settings):
    def change(*hosts):
        for host, own in zip(hosts, of_agents):
            host.edit(CONFIG, str(host.port), str(server.server_address[1]))
            host.write(CA, of_server + certificate("authority"))
            host.write("/opt/tls/host.pem", own)
            host.write("/opt/tls/host.key", private_key(KEYS[own]))

    with serving(handler) as server:
        return world.status("agent", [change], **settings)


def tls_server(directory, version, days=999, tickets=2):
    """Its handler, and its certificate."""
    own = certificate("cms", days, ["cms"])
    (directory / "cms.pem").write_text(own + private_key("cms"))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.minimum_version = context.maximum_version = version
    context.load_cert_chain(directory / "cms.pem")
    context.load_verify_locations(cadata=KNOWN + EXPIRED)
    context.verify_mode, context.num_tickets = ssl.CERT_REQUIRED, tickets

    def handle(client, *_):
        with context.wrap_socket(client, server_side=True) as agent:
            agent.recv(1)

    return handle, own


def of_standby(report):
    findings = report["fitness"].get("b", {"findings": []})["findings"]
    return [(each["code"], each["severity"]) for each in findings]


@pytest.mark.parametrize("version", VERSIONS, ids=lambda each: each.name)
@pytest.mark.parametrize(
    ("of_server", "of_agents", "found"),
    [
        ({}, (KNOWN, KNOWN), []),
        ({"tickets": 0}, (KNOWN, KNOWN), []),
        ({"days": -1}, (KNOWN, KNOWN), [("certificate-expires", "error")]),
        ({}, (KNOWN, STRANGER), [("server-refuses", "error")]),
        ({}, (EXPIRED, EXPIRED), [("certificate-expires", "error")]),
    ],
    ids=[
        "healthy",
        "no tickets",
        "the server's has expired",
        "a stranger's",
        "the agents' have expired",
    ],
)
def test_both_versions_of_tls_are_judged_alike(
    world, tmp_path, version, *, of_server, of_agents, found
):
    report = status_with(world, *tls_server(tmp_path, version, **of_server), of_agents)
    assert of_standby(report) == found
    assert all(each["admission"] for each in world.needs.values())


def test_a_balancer_without_a_server_points_to_the_servers_pair(world):
    report = status_with(world, lambda *_: None, servers=[{"pair": "cms"}])
    assert (report["health"], of_standby(report)) == ("good", [("server-unreachable", "warning")])
    (line,) = (each for each in report["outlook"] if "may not work" in each)
    assert ("the pair cms" in line, "certificate" in line) == (True, False)


def test_a_balancer_that_hangs_up_on_the_standby_alone_is_a_certain_fault(world, tmp_path):
    def turn_away(_, standby):
        standby.edit(CONFIG, "server_port=", f"server_port={balancer.server_address[1]} ;")

    def let_in(active, _):
        active.edit(CONFIG, "server_port=", f"server_port={server.server_address[1]} ;")

    handler, own = tls_server(tmp_path, ssl.TLSVersion.TLSv1_2)
    status_with(world, handler, own)
    with serving(handler) as server, serving(lambda *_: None) as balancer:
        report = world.status_after("agent", [turn_away, let_in], skipped=["settings"])
    assert of_standby(report) == [("server-unreachable", "error")]

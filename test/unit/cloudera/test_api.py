"""Cloudera Manager's API: the lab's stand-in on loopback, read by Cloudera's own client and by cmha."""

import contextlib
import datetime
import importlib
import json
import socket
import socketserver
import ssl
import struct
import subprocess
import sys
import threading
import time
from http.server import ThreadingHTTPServer
from types import SimpleNamespace

import cm_client
import pytest
from facts import health

from _cmha.checks.managed_hosts import list_reporting, warn_before_stop
from _cmha.cloudera import api, api_inventory
from _cmha.master import answers
from _cmha.util import refused_logins

PASSWORD = "may only look"
AGENT, EVENTS, MONITOR = (
    "cloudera-scm-agent",
    "cloudera-mgmt-eventserver",
    "cloudera-mgmt-hostmonitor",
)
# A look that isn't meant to time out
SECONDS = 60
NEW_CERTIFICATE = """
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=cm
    -addext subjectAltName=IP:127.0.0.1
"""


@pytest.fixture
def stand_in(formula, tmp_path, monkeypatch):
    """Its modules; ``beats`` writes how many seconds ago each process has had its last one."""
    monkeypatch.syspath_prepend(formula / "test/lab/cloudera")
    names = ("pages", "api", "heart", "inventory", "managed_host")
    for name in names:  # other tests have a module pages of their own
        monkeypatch.delitem(sys.modules, name, raising=False)
    pages, its_api, heart, inventory, managed_host = map(importlib.import_module, names)
    monkeypatch.setattr(pages, "SETTINGS", tmp_path / "settings")
    monkeypatch.setattr(heart, "LOG", tmp_path / "activity.log")
    monkeypatch.setattr(inventory, "TABLES", tmp_path)
    monkeypatch.setattr(its_api, "SILENT_SECONDS", SECONDS)
    monkeypatch.setattr(api, "_HOST", api.HostFiles(str(tmp_path)))
    pages.SETTINGS.write_text(
        (formula / "test/lab/cloudera/defaults/cloudera-scm-server").read_text()
    )

    def beats(ages):
        lines = (f"{time.monotonic() - age:.3f} mgmt1 {name} 1.1\n" for name, age in ages.items())
        heart.LOG.write_text("".join(lines))

    beats({AGENT: 0, EVENTS: 0, MONITOR: 0})
    yield SimpleNamespace(
        pages=pages, api=its_api, beats=beats, inventory=inventory, managed_host=managed_host
    )
    for name in names:
        del sys.modules[name]


@pytest.fixture
def serve(stand_in):
    """Starts a server; gives its URL and the logins that it has got. ``answer`` replaces the stand-in's."""
    with contextlib.ExitStack() as stack:

        def served(answer=None, certificate=None, noted="Authorization"):
            logins = []

            class Pages(stand_in.pages.Pages):
                def _answer(self, settings):
                    logins.extend(self.headers.get_all(noted, []))
                    return (answer and answer(self.path)) or super()._answer(settings)

            server = stack.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), Pages))
            if certificate:
                context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
                context.load_cert_chain(certificate, f"{certificate}.key")
                server.socket = context.wrap_socket(server.socket, server_side=True)
            threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
            stack.callback(server.shutdown)
            return f"{'https' if certificate else 'http'}://127.0.0.1:{server.server_port}", logins

        yield served


@pytest.fixture
def certificate(tmp_path):
    path = str(tmp_path / "cm.pem")
    command = [*NEW_CERTIFICATE.split(), "-out", path, "-keyout", f"{path}.key"]
    subprocess.run(command, check=True, capture_output=True)
    return path


def ask(url, password=PASSWORD, ca_file=None, seconds=SECONDS):
    answer = api.ask(api.Login(url, "reader", password, ca_file), seconds)
    assert password not in repr(answer)
    assert answers.problem("cmha_host.health", health(None, api=answer)) is None
    return answer


def fault(url, **how):
    return ask(url, **how)["fault"].removeprefix(f"Cloudera Manager's API at {url} ")


@pytest.fixture
def in_status(monkeypatch, tmp_path):
    monkeypatch.setattr(refused_logins, "_NOTES", tmp_path / "notes")
    with refused_logins.backing_off(True):
        yield


def test_status_backs_off_from_a_refused_password_until_pillar_has_another(serve, in_status):
    url, logins = serve()
    for _ in range(6):
        assert fault(url, password="hunter2").startswith("refuses the login of reader")
    assert len(logins) == 2
    assert ask(url)["fault"] is None


def test_a_command_logs_in_at_once_and_ends_the_wait_of_status(serve, in_status):
    locked = [(401, "", {})]
    url, _ = serve(lambda _: locked and locked[0])
    assert ask(url)["fault"] and ask(url)["fault"]
    locked.clear()
    assert ask(url)["fault"]
    with refused_logins.backing_off(False):
        assert ask(url)["fault"] is None
    assert ask(url)["fault"] is None


@pytest.fixture
def clouderas_client(serve, monkeypatch):
    monkeypatch.setattr(cm_client.configuration, "username", "reader")
    monkeypatch.setattr(cm_client.configuration, "password", PASSWORD)
    return cm_client.ApiClient(f"{serve()[0]}/api/v19")


def test_clouderas_client_sees_the_heartbeat_of_a_managed_host(
    stand_in, clouderas_client, tmp_path
):
    with socket.create_server(("127.0.0.1", 0)) as listener:
        config = tmp_path / "config.ini"
        config.write_text(
            f"[General]\nserver_host=127.0.0.1\nserver_port={listener.getsockname()[1]}\n"
            "listening_ip=127.0.0.7\n"
        )
        threading.Thread(
            target=stand_in.managed_host.Agent("worker7", config).send_heartbeat
        ).start()
        line, (source, _) = listener.accept()
        with line:
            stand_in.inventory.note_heartbeat(json.loads(line.recv(1024)))
    hosts = cm_client.HostsResourceApi(clouderas_client)
    _, worker = hosts.read_hosts(view="full").items
    assert (source, worker.hostname, worker.commission_state) == (
        "127.0.0.7",
        "worker7",
        "COMMISSIONED",
    )
    assert (
        abs(time.time() - datetime.datetime.fromisoformat(worker.last_heartbeat).timestamp())
        < SECONDS
    )
    assert [each.last_heartbeat for each in hosts.read_hosts().items] == [None, None]


def test_clouderas_client_reads_commands_and_settings(stand_in, clouderas_client, tmp_path):
    levels = dict(zip(stand_in.api.WITH_COMMANDS, (["A"], ["B"], ["C"], ["D"])))
    (tmp_path / "commands.json").write_text(json.dumps(levels))
    manager = cm_client.ClouderaManagerResourceApi(clouderas_client)
    clusters = cm_client.ClustersResourceApi(clouderas_client)
    services = cm_client.ServicesResourceApi(clouderas_client)
    (cluster,) = clusters.read_clusters(cluster_type="any").items
    lists = [
        manager.list_active_commands(),
        cm_client.MgmtServiceResourceApi(clouderas_client).list_active_commands(),
        clusters.list_active_commands(cluster.name),
        services.list_active_commands(
            cluster.name, services.read_services(cluster.name).items[0].name
        ),
    ]
    assert [[each.name for each in found.items] for found in lists] == list(levels.values())
    assert manager.get_config().items == []
    (interval,) = manager.get_config(view="full").items
    assert (interval.name, interval.value, interval.default) == ("HEARTBEAT_INTERVAL", None, "15")


def test_clouderas_client_and_cmha_read_the_same(stand_in, serve, clouderas_client):
    stand_in.beats({AGENT: 100, EVENTS: 0, MONITOR: 100})
    url, _ = serve()
    roles = cm_client.MgmtRolesResourceApi(clouderas_client).read_roles().items
    host = cm_client.HostsResourceApi(clouderas_client).read_host(roles[0].host_ref.host_id)
    expected = [("EVENTSERVER", "STARTED", "GOOD"), ("HOSTMONITOR", "STARTED", "BAD")]
    assert [(each.type, each.role_state, each.health_summary) for each in roles] == expected
    heard = datetime.datetime.fromisoformat(host.last_heartbeat).timestamp()
    assert 99 <= time.time() - heard < 100 + SECONDS

    answer = ask(url)
    assert [(each["type"], each["state"], each["health"]) for each in answer["roles"]] == expected
    assert answer["roles"][1]["failed_checks"] == [roles[1].health_checks[0].name]
    assert 99 <= answer["silent_seconds"] < 100 + SECONDS


def test_the_stand_in_has_only_fields_that_clouderas_client_knows(stand_in):
    (role, _), host = stand_in.api._roles()["items"], stand_in.api._host()
    for said, model in (
        (role, cm_client.ApiRole),
        (role["hostRef"], cm_client.ApiHostRef),
        (role["serviceRef"], cm_client.ApiServiceRef),
        (role["healthChecks"][0], cm_client.ApiHealthCheck),
        (host, cm_client.ApiHost),
    ):
        assert set(said) <= set(model.attribute_map.values())


def test_a_host_that_was_never_heard(stand_in, serve):
    stand_in.beats({})
    assert ask(serve()[0])["silent_seconds"] is None


def test_a_heartbeat_is_as_old_as_the_servers_clock_says():
    assert api.age("2020-01-01T10:00:00.5+01:00", "Wed, 01 Jan 2020 09:00:20 GMT") == 20


def test_a_role_on_another_host_is_not_the_pairs(stand_in, serve, tmp_path):
    (tmp_path / "etc/cloudera-scm-agent").mkdir(parents=True)
    (tmp_path / "etc/cloudera-scm-agent/config.ini").write_text("[General]\nlib_dir=/etc\n")
    (tmp_path / "etc/uuid").write_text(f"{stand_in.api.HOST_ID}\n")
    roles = [*stand_in.api._roles()["items"], {"type": "NAVIGATOR", "hostRef": {"hostId": "x"}}]
    url, _ = serve(lambda path: path.endswith("/roles") and (200, json.dumps({"items": roles}), {}))
    assert [each["type"] for each in ask(url)["roles"]] == ["EVENTSERVER", "HOSTMONITOR"]


def test_a_wrong_password_is_tried_once(serve):
    url, logins = serve()
    assert fault(url, password="pässword\n").startswith("refuses the login of reader; ")
    assert len(logins) == 1


def test_a_port_that_only_redirects_gets_no_login(serve):
    elsewhere, logins_there = serve()
    url, logins = serve(lambda path: (302, "", {"Location": elsewhere + path}))
    assert fault(url).startswith(f"redirects to {elsewhere}, but cmha doesn't follow redirects; ")
    assert logins + logins_there == []


def test_a_redirect_after_the_login_is_not_followed(serve):
    elsewhere, logins_there = serve()
    url, _ = serve(
        lambda path: path.endswith("/roles") and (307, "", {"Location": elsewhere + path})
    )
    assert fault(url).startswith("redirects to ")
    assert logins_there == []


def test_a_proxy_of_the_environment_gets_nothing(serve, monkeypatch):
    proxy, logins_there = serve()
    monkeypatch.setenv("http_proxy", proxy)
    monkeypatch.setenv("no_proxy", "")
    assert (ask(serve()[0])["fault"], logins_there) == (None, [])


def test_with_tls_only_a_trusted_server_of_that_name_gets_the_login(serve, certificate):
    url, logins = serve(certificate=certificate)
    assert fault(url).startswith("has a certificate that isn't trusted (")
    assert "mismatch" in fault(url.replace("127.0.0.1", "localhost"), ca_file=certificate)
    assert "No such file" in fault(url, ca_file=f"{certificate}.gone")
    assert "no certificate in PEM" in fault(url, ca_file=f"{certificate}.key")
    assert logins == []
    assert ask(url, ca_file=certificate)["fault"] is None


def test_https_to_a_port_without_tls_is_not_tried_in_the_clear(serve):
    url, logins = serve()
    assert fault(url.replace("http:", "https:")).startswith("fails the TLS handshake")
    assert logins == []


@pytest.mark.parametrize(
    "text",
    ["<html>", "[]", '{"items": [1]}', '{"items": [{"hostRef": {"hostId": 1}}]}', "[" * 10**5],
    ids=range(5),
)
def test_another_programs_answer_is_one_line(serve, text):
    url, _ = serve(lambda path: path.endswith("/roles") and (200, text, {}))
    assert fault(url).startswith("returns a response that isn't from Cloudera Manager; ")


def test_a_port_that_is_closed_and_one_that_stays_silent():
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        assert fault(url) == "doesn't answer (connection refused)"
        listener.listen()
        assert fault(url, seconds=0.2) == "doesn't answer within 0.2 s"


@pytest.fixture
def balancer(certificate):
    """Starts one that does this with each connection, and then closes it. Gives its URL."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, f"{certificate}.key")
    with contextlib.ExitStack() as stack:

        def served(act):
            def handle(line, *_):
                with contextlib.suppress(OSError):
                    act(line, context)

            server = stack.enter_context(socketserver.TCPServer(("127.0.0.1", 0), handle))
            server.shutdown_request = socket.socket.close
            threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
            stack.callback(server.shutdown)
            return f"https://127.0.0.1:{server.server_address[1]}"

        yield served


def reset(line, _):
    line.recv(4096)
    line.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


def end_tls_and_send(reply):
    def act(line, context):
        with context.wrap_socket(line, server_side=True) as secured:
            secured.recv(4096)
            secured.sendall(reply)

    return act


HANG_UPS = {
    "at once": lambda line, _: line.shutdown(socket.SHUT_WR),
    "after the client's hello": lambda line, _: line.recv(4096),
    "with a reset": reset,
    "within the server's hello": lambda line, _: (line.recv(4096), line.send(b"\x16\x03\x03")),
    "after the TLS handshake": lambda line, tls: tls.wrap_socket(line, server_side=True).close(),
    "after the request": end_tls_and_send(b""),
    "within the body": end_tls_and_send(b"HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nv"),
    "within a chunk": end_tls_and_send(
        b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nv"
    ),
}


def ask_both(url, ca_file):
    """What status and a command get."""
    login = api.Login(url, "reader", PASSWORD, ca_file)
    return api.ask(login, SECONDS), api_inventory.ask(login, SECONDS, with_commands=False)


@pytest.mark.parametrize("when", HANG_UPS)
def test_a_balancer_that_hangs_up_on_https_may_get_a_server(balancer, certificate, when):
    for answer in ask_both(balancer(HANG_UPS[when]), certificate):
        assert (answer["may_pass"], "api:url" in answer["fault"]) == (True, False)


def test_a_wrong_certificate_or_protocol_is_a_lasting_fault(serve, balancer, certificate):
    with_tls, without_tls = serve(certificate=certificate)[0], serve()[0]
    alert = balancer(lambda line, _: (line.recv(4096), line.send(b"\x15\3\3\0\2\2\x28")))
    for url, ca_file in (
        (with_tls, None),
        (with_tls.replace("127.0.0.1", "localhost"), certificate),
        (without_tls.replace("http:", "https:"), certificate),
        (alert, certificate),
        (balancer(end_tls_and_send(b"220 mail\r\n")), certificate),
    ):
        for answer in ask_both(url, ca_file):
            assert (answer["may_pass"], "api:url" in answer["fault"]) == (False, True)


def test_a_list_that_is_too_long_is_not_fetched_again(serve, inventory, monkeypatch):
    monkeypatch.setattr(api_inventory, "_MOST_BYTES", 10**5)
    url, _ = serve(lambda path: "/hosts" in path and items({"hostId": "a" * 10**5}))
    found = inventory(url)
    assert (bool(found["fault"]), found["may_pass"]) == (True, False)


def test_the_sessions_cookie_is_sent_back(serve):
    first = (200, "v19", {"Set-Cookie": "SESSION=1; Path=/"})
    url, cookies = serve(lambda path: path == "/api/version" and first, noted="Cookie")
    assert (ask(url)["fault"], cookies) == (None, ["SESSION=1"] * 2)


def test_a_role_inherits_maintenance_mode():
    assert api._role({"type": "A", "maintenanceOwners": ["HOST"]})["in_maintenance"]


@pytest.mark.parametrize(("status", "may_pass"), [(503, True), (401, False), (403, False)])
def test_only_what_locks_no_account_may_be_asked_again(serve, status, may_pass):
    assert ask(serve(lambda _: (status, "", {}))[0])["may_pass"] is may_pass


# --- managed hosts and running commands ----------------------------------------------------------


@pytest.fixture
def inventory(stand_in, tmp_path):
    """Of a site with one Hadoop host beside MGMT's, and these tables."""
    stand_in.inventory.note_heartbeat({"hostname": "worker1"})

    def read(url, password=PASSWORD, seconds=SECONDS, **tables):
        for name, rows in tables.items():
            (tmp_path / f"{name}.json").write_text(json.dumps(rows))
        found = api_inventory.ask(api.Login(url, "reader", password), seconds, with_commands=True)
        assert password not in repr(found)
        assert answers.problem("cmha_api.inventory", found) is None
        return found

    return read


def items(*listed):
    return 200, json.dumps({"items": listed}), {}


def test_hosts_their_interval_and_the_commands_of_each_level(stand_in, serve, inventory):
    levels = dict(zip(stand_in.api.WITH_COMMANDS, (["A"], ["B"], ["C"], ["D"])))
    found = inventory(serve()[0], commands=levels, config={"HEARTBEAT_INTERVAL": "40"})
    assert [each["name"] for each in found["hosts"].values()] == ["mgmt.example.com", "worker1"]
    assert (found["interval"], list_reporting(found)) == (40, set(found["hosts"]))
    assert found["commands"] == [
        "A",
        "C of Cluster 1",
        "D of hdfs in Cluster 1",
        "B of the Management Service",
    ]


def test_a_command_is_named_once_and_without_its_parts(serve, inventory):
    listed = items({"id": 1, "name": "Rolling"}, {"id": 2, "name": "Stop", "parent": {"id": 1}})
    url, _ = serve(lambda path: path.endswith("/commands") and listed)
    assert inventory(url)["commands"] == ["Rolling"]


@pytest.mark.parametrize("value", ["0", "-1", "soon", None])
def test_an_interval_that_is_none_is_the_usual_one(serve, inventory, value):
    found = inventory(serve()[0], config={"HEARTBEAT_INTERVAL": value})
    assert (found["interval"], warn_before_stop(found)) == (15, [])


@pytest.mark.parametrize(
    ("part", "status", "lines"),
    [
        ("/config", 403, 0),
        ("/config", 500, 0),
        ("/service/commands", 404, 0),
        ("/commands", 500, 1),
        ("/commands", 403, 1),
    ],
)
def test_another_part_that_fails_does_not_cost_the_hosts(serve, inventory, part, status, lines):
    found = inventory(serve(lambda path: path.endswith(part) and (status, "", {}))[0])
    assert (len(found["hosts"]), len(warn_before_stop(found))) == (2, lines)


@pytest.mark.parametrize(
    "answer",
    [
        *((status, "", {}) for status in (401, 403, 404, 500)),
        *(
            (200, text, {})
            for text in ("<html>", "[]", '{"items": {}}', '{"message": "no"}', "[" * 10**4)
        ),
        *(items({"hostId": "a", "lastHeartbeat": time}) for time in (1, "today")),
        items(1),
        items({"hostId": "a" * 10**5}),
    ],
)
def test_a_list_that_is_refused_junk_or_too_long_is_one_line(serve, inventory, monkeypatch, answer):
    monkeypatch.setattr(api_inventory, "_MOST_BYTES", 10**5)
    found = inventory(serve(lambda path: "/hosts" in path and answer)[0])
    assert (bool(found["fault"]), found["is_unreached"], len(warn_before_stop(found))) == (
        True,
        False,
        1,
    )


def test_a_wrong_password_is_not_tried_for_each_part_or_from_another_host(serve, inventory):
    url, logins = serve()
    found = inventory(url, "hunter2")
    assert (len(logins), found["may_pass"], found["is_unreached"]) == (1, False, False)


def test_an_answer_that_trickles_is_late_and_a_closed_port_unreached(inventory):
    def trickle():
        with listener.accept()[0] as line, contextlib.suppress(OSError):
            while not ended.wait(0.01):
                line.send(b"H")

    ended = threading.Event()
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{listener.getsockname()[1]}"
        assert inventory(url)["is_unreached"]
        listener.listen()
        threading.Thread(target=trickle, daemon=True).start()
        found = inventory(url, seconds=0.2)
        ended.set()
    assert (found["fault"].endswith("within 0.2 s"), found["is_unreached"]) == (True, False)


@pytest.mark.parametrize(("is_refused", "reporting"), [(True, 2), (False, 1)])
def test_an_interval_that_cannot_be_read_may_be_longer(
    stand_in, serve, inventory, is_refused, reporting
):
    stand_in.beats({AGENT: 40})
    url, _ = serve(lambda path: is_refused and path.endswith("/config") and (403, "", {}))
    assert len(list_reporting(inventory(url))) == reporting


def test_a_service_that_refuses_hides_no_commands_of_others(serve, inventory):
    url, _ = serve(lambda path: "/hdfs/" in path and (403, "", {}))
    found = inventory(url, commands={"/clusters/Cluster 1/services/yarn": ["A"]})
    assert (found["commands"], "403" in found["commands_fault"]) == (
        ["A of yarn in Cluster 1"],
        True,
    )


def test_names_stay_short_text(serve, inventory):
    name = "a\n\x1b[2J{{ 1 }}\ud800" + "x" * 1000
    url, _ = serve(lambda path: "/hosts" in path and items({"hostId": "a", "hostname": name}))
    found = inventory(url, commands={"/cm": [name]})
    for shown in (found["hosts"]["a"]["name"], found["commands"][0]):
        assert (shown.isprintable(), "{{" in shown, len(shown) < 200) == (True, False, True)


def test_status_fetches_no_list_of_hosts_or_commands(stand_in, serve):
    paths = []
    ask(serve(paths.append)[0])
    assert paths[2:] == [
        "/api/v19/cm/service/roles",
        f"/api/v19/hosts/{stand_in.api.HOST_ID}?view=full",
    ]


def test_a_look_at_the_hosts_ends_the_wait_of_status(serve, inventory, in_status):
    locked = [(401, "", {})]
    url, _ = serve(lambda _: locked and locked[0])
    assert ask(url)["fault"] and ask(url)["fault"]
    locked.clear()
    assert (inventory(url)["fault"], ask(url)["fault"]) == (None, None)

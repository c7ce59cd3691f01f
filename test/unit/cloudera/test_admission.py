"""
What the database and the server answer to a host, up to the pair's report. The database is played, by its
protocol's messages; test/booted/status/test_would_it_work.py has a real one, with SCRAM and TLS.
"""
# ruff: noqa: F811 (the fixture is imported)

import base64
import contextlib
import hashlib
import hmac
import json
import socket
import socketserver
import ssl
import struct
import subprocess
import threading

import pytest
from cloudera_host import CA, CONFIG, DEFAULTS, PROPERTIES, world  # noqa: F401 (a fixture)

from _cmha.cloudera import needs
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import refused_logins

SALT = b"salt"


@contextlib.contextmanager
def serving(handler):
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), handler) as server:
        server.daemon_threads, server.handle_error, server.heard = True, lambda *_: None, []
        server.tls = None
        threading.Thread(target=server.serve_forever, args=[0.01], daemon=True).start()
        yield server
        server.shutdown()


class Database(socketserver.StreamRequestHandler):
    """The user's name says what it does. Each has the password hunter2."""

    ERRORS = {  # noqa: RUF012
        "stranger": "C28000\0Mno pg_hba.conf entry for host\0",
        "ident": "C28000\0MIdent authentication failed\0Rauth_failed\0",
        "crowded": "C53300\0Mtoo many clients\0",
        # PgBouncer 1.18
        "pooled": "C08P01\0Mserver login has been failing, try again later (server_login_retry)\0",
        "mistyped": "C08P01\0Mpassword authentication failed\0",
        "queued": "C08P01\0Mno more connections allowed (max_client_conn)\0",
    }
    ROWS = {"copy": ("2", "off", "t"), "replica": ("1", "on", "t"), "reader": ("1", "off", "f")}  # noqa: RUF012

    def handle(self):
        first = self.read()
        if len(first) == 4:  # it asks for TLS
            self.wfile.write(b"S" if self.server.tls else b"N")
            if self.server.tls:
                secured = self.server.tls.wrap_socket(self.request, server_side=True)
                self.rfile, self.wfile = secured.makefile("rb"), secured.makefile("wb", 0)
            first = self.read()
        user = first[4:].split(b"\0")[1].decode()
        if user in self.ERRORS:
            self.send(b"E", self.ERRORS[user].encode())
        elif user == "mute":
            self.rfile.read()
        elif user == "babbler":
            self.wfile.write(b"HTTP/1.1 400 Bad Request\r\n")
        elif self.has_password(user):
            self.answer(self.ROWS.get(user, ("1", "off", "t")))
        else:
            self.send(b"E", b"C28P01\0Mpassword authentication failed\0")

    def scram(self, flaw):
        self.send(b"R", struct.pack("!I", 10) + b"SCRAM-SHA-256\0\0")
        first = self.read(1).partition(b"n,,")[2]
        nonce = b"other" if flaw == "nonce" else first.partition(b"r=")[2] + b"more"
        rounds = 1 if flaw == "cheap" else 4096
        challenge = b"r=%s,s=%s,i=%d" % (nonce, base64.b64encode(SALT), rounds)
        self.send(b"R", struct.pack("!I", 11) + challenge)
        signed = b",".join((first, challenge, self.read(1).partition(b",p=")[0]))
        salted = hashlib.pbkdf2_hmac(
            "sha256", b"x" if flaw == "blind" else b"hunter2", SALT, rounds
        )
        signature = hmac.digest(hmac.digest(salted, b"Server Key", "sha256"), signed, "sha256")
        self.send(b"R", struct.pack("!I", 12) + b"v=" + base64.b64encode(signature))
        return True

    def has_password(self, user):
        if user.startswith("scram"):
            return self.scram(user.partition("_")[2])
        self.send(b"R", struct.pack("!I", 3) if user == "ldap" else struct.pack("!I", 5) + SALT)
        inner = hashlib.md5(f"hunter2{user}".encode()).hexdigest().encode()
        return self.read(1) == f"md5{hashlib.md5(inner + SALT).hexdigest()}\0".encode()

    def answer(self, row):
        self.send(b"R", bytes(4))
        self.send(b"Z", b"I")
        self.read(1)
        columns = b"".join(struct.pack("!I", len(each)) + each.encode() for each in row)
        self.send(b"D", struct.pack("!H", len(row)) + columns)
        self.send(b"Z", b"I")

    def read(self, skipped=0):
        (length,) = struct.unpack("!I", self.rfile.read(skipped + 4)[skipped:])
        self.server.heard.append(self.rfile.read(length - 4))
        return self.server.heard[-1]

    def send(self, kind, body):
        self.wfile.write(kind + struct.pack("!I", len(body) + 4) + body)


@pytest.fixture
def database():
    with serving(Database) as server:
        yield server


def status_with(world, database, of_standby, **settings):
    def change(*hosts):
        for host in hosts:
            host.write("/etc/corosync/authkey", "k" * 256)
            host.add(PROPERTIES, "com.cloudera.cmf.db.type=postgresql\n")
            host.edit(PROPERTIES, f"db:{host.port}", f"db:{database.server_address[1]}")
        hosts[1].add(PROPERTIES, f"com.cloudera.cmf.db.{of_standby}\n")
        hosts[1].hangs = of_standby == "user=mute"

    return world.status("server", [change], **settings)


@pytest.mark.parametrize(
    ("setting", "code", "words"),
    [
        ("password=hunter3", "database-refuses", "password authentication failed"),
        ("user=stranger", "database-refuses", "no pg_hba.conf entry"),
        ("user=pooled", "database-refuses", "server login has been failing"),
        ("user=mistyped", "database-refuses", "password authentication failed"),
        ("user=replica", "database-refuses", "read-only"),
        ("user=reader", "database-refuses", "reader has no write permission"),
        ("user=mute", "database-refuses", "doesn't answer the login"),
        ("user=copy", "database-mismatch", "connect to different databases"),
    ],
)
def test_the_database_says_that_the_standby_would_fail(world, database, setting, code, words):
    report = status_with(world, database, setting)
    assert (report["health"], [each["code"] for each in report["findings"]]) == ("poor", [code])
    assert words in report["problems"][0]


@pytest.mark.parametrize("user", ["scm", "twin", "ident", "crowded", "queued", "babbler", "ldap"])
def test_what_is_no_refusal_of_the_server_is_no_problem(world, database, user):
    assert status_with(world, database, f"user={user}")["health"] == "good"
    assert database.heard
    assert b"hunter2" not in b"".join(database.heard)


def test_the_login_goes_by_ipv4_as_javas_does(world, database, monkeypatch):
    """pg_hba.conf need not have a line for the IPv6 address that the resolver prefers."""
    tried, connect = [], socket.socket.connect

    def note(self, address):
        tried.append(address[0])
        connect(self, address)

    def change(*hosts):
        for host in hosts:
            host.write("/etc/hosts", "::1 db\n127.0.0.1 db\n")
            host.write("/etc/corosync/authkey", "k" * 256)
            host.add(PROPERTIES, "com.cloudera.cmf.db.type=postgresql\n")
            host.edit(PROPERTIES, f"db:{host.port}", f"db:{database.server_address[1]}")

    monkeypatch.setattr(socket.socket, "connect", note)
    assert world.status("server", [change])["health"] == "good"
    assert database.heard
    assert set(tried) == {"127.0.0.1"}


def test_after_a_login_nothing_of_the_password_leaves_the_host(world, database):
    status_with(world, database, "password=hunter3")
    assert [each["server"]["password"] for each in world.needs.values()] == [None, None]
    assert [each["server"]["password"] for each in world.needs.values()] == [None, None]
    assert "hunter" not in json.dumps(world.needs)


def test_a_password_with_an_umlaut_is_tried(world, database):
    report = status_with(world, database, r"password=h\u00e4nter2")
    assert [each["code"] for each in report["findings"]] == ["database-refuses"]


def test_pillar_switches_the_login_off(world, database):
    report = status_with(world, database, "password=hunter3", skipped=["database login"])
    assert (report["health"], database.heard) == ("good", [])


@pytest.fixture(scope="module")
def keys(tmp_path_factory):
    """Each certificate is its own authority."""
    directory = tmp_path_factory.mktemp("keys")
    new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 999"
    for name in ("cms", "db", "other"):
        own = (
            f"-subj /CN={name} -addext subjectAltName=DNS:{name} -keyout {name}.key -out {name}.pem"
        )
        subprocess.run(f"{new} {own}".split(), cwd=directory, check=True, capture_output=True)
    return directory


@pytest.mark.parametrize(
    ("of_active", "of_standby", "codes"),
    [
        (("cms", "cms"), ("cms", "cms"), []),
        (("cms", "cms"), ("other", "other"), ["server-refuses"]),
        (("cms", "cms"), ("cms", "other"), ["server-refuses"]),
        (("other", "other"), ("other", "other"), []),
    ],
    ids=["alike", "another authority", "another's key", "both fail"],
)
def test_the_agents_handshake(world, keys, of_active, of_standby, codes):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(keys / "cms.pem", keys / "cms.key")
    context.load_verify_locations(keys / "cms.pem")
    context.verify_mode = ssl.CERT_REQUIRED

    def change(*hosts):
        for host, (certificate, key) in zip(hosts, (of_active, of_standby)):
            host.edit(CONFIG, str(host.port), str(server.server_address[1]))
            host.write(CA, (keys / "cms.pem").read_text())
            host.write("/opt/tls/host.pem", (keys / f"{certificate}.pem").read_text())
            host.write("/opt/tls/host.key", (keys / f"{key}.key").read_text())

    with serving(
        lambda client, *_: context.wrap_socket(client, server_side=True).close()
    ) as server:
        report = world.status("agent", [change])
    assert [each["code"] for each in report["findings"]] == codes
    assert report["health"] == ("poor" if codes else "good")


@pytest.mark.parametrize(
    ("user", "has_proof", "is_believed"),
    [
        ("scram", True, True),
        ("scram_nonce", False, False),
        ("scram_cheap", False, False),
        ("scram_blind", True, False),
    ],
)
def test_scram_with_a_server_that_cheats(world, database, user, has_proof, is_believed):
    assert status_with(world, database, f"user={user}")["health"] == "good"
    assert any(b",p=" in each for each in database.heard) == has_proof
    assert bool(world.needs["b"]["admission"]) == is_believed


URL = "orm.hibernate.connection.url=jdbc:postgresql://db:PORT/scm?"
ROOT = "sslrootcert=/opt/db-ca.pem"
# The site's setting; the database's certificate; the site's authority; whether the password is used
SETTINGS = [
    (f"{URL}connectTimeout=5&tcpKeepAlive=true&ApplicationName=cm", None, None, True),
    (f"{URL}ssl=false", None, None, True),
    (f"{URL}sslmode=prefer", None, None, True),
    (f"{URL}sslmode=require", "other", None, True),
    (f"{URL}sslmode=require", None, None, False),
    (f"{URL}sslmode=verify-full&{ROOT}", "db", "db", True),
    (f"{URL}sslmode=verify-full&{ROOT}", None, "db", False),
    (f"{URL}sslmode=verify-full&{ROOT}", "other", "db", False),
    (f"{URL}sslmode=verify-full&{ROOT}", "other", "other", False),
    (f"{URL}sslmode=verify-ca&{ROOT}", "other", "other", True),
    (f"{URL}sslmode=verify-ca&{ROOT}", "other", "db", False),
    (f"{URL}sslmode=verify-full", "db", None, False),
    (f"{URL}ssl=true", "other", None, False),
    (f"{URL}ssl&{ROOT}", "other", "db", False),
    (f"{URL}sslmode=require&sslmode=prefer", None, None, False),
    (f"{URL}sslmode=require&channelBinding=require", "db", None, False),
    (f"{URL}requireAuth=scram-sha-256", None, None, False),
    (f"{URL}sslfactory=com.example.Pinned", "db", None, False),
    (f"{URL}service=scm", None, None, False),
    ("db.name=scm?sslmode=require", None, None, False),
    ("db.useSSL=true", None, None, False),
    ("orm.hibernate.connection.sslmode=require", None, None, False),
    ("orm.hibernate.connection.sslmode=require", "db", None, True),
    ("orm.hibernate.connection.driver_class=org.postgresql.Driver", None, None, True),
    ("orm.hibernate.hikari.dataSource.channelBinding=require", "db", None, False),
    ("-Dcom.cloudera.cmf.orm.hibernate.connection.sslmode=require", None, None, False),
]


@pytest.mark.parametrize("row", SETTINGS, ids=str)
def test_the_login_is_never_weaker_than_the_drivers(world, database, keys, row):
    setting, certificate, authority, logs_in = row
    port = str(database.server_address[1])
    if certificate:
        database.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        database.tls.load_cert_chain(keys / f"{certificate}.pem", keys / f"{certificate}.key")

    def change(*hosts):
        for host in hosts:
            host.write("/etc/corosync/authkey", "k" * 256)
            host.add(PROPERTIES, "com.cloudera.cmf.db.type=postgresql\n")
            host.edit(PROPERTIES, f"db:{host.port}", f"db:{port}")
            if setting.startswith("-D"):
                host.edit(DEFAULTS, "2G", f"2G {setting}")
            else:
                host.add(PROPERTIES, f"com.cloudera.cmf.{setting.replace('PORT', port)}\n")
            if authority:
                host.write("/opt/db-ca.pem", (keys / f"{authority}.pem").read_text())

    assert world.status("server", [change])["health"] == "good"
    assert any(each.startswith(b"md5") for each in database.heard) == logs_in
    assert bool(world.needs["b"]["admission"]) == logs_in


def test_a_key_whose_password_a_command_prints_is_not_tried(world):
    world.status("agent", [lambda _, b: b.add(CONFIG, "client_keypw_cmd=/opt/password\n")])
    assert [bool(each["admission"]) for each in world.needs.values()] == [True, False]


@pytest.fixture
def log_in(database, tmp_path, monkeypatch):
    """Gives the refusal that a host reports with this login in db.properties."""
    monkeypatch.setattr(refused_logins, "_NOTES", tmp_path / "notes")
    file = tmp_path / PROPERTIES.lstrip("/")
    file.parent.mkdir(parents=True)
    place = {"type": "postgresql", "host": f"127.0.0.1:{database.server_address[1]}", "name": "cm"}

    def refusal(user, password, is_status=True):
        settings = {**place, "user": user, "password": password}.items()
        file.write_text("".join(f"com.cloudera.cmf.db.{key}={value}\n" for key, value in settings))
        with refused_logins.backing_off(is_status):
            found = needs.gather("server", 120, HostFiles(str(tmp_path)), ["certificates", "java"])
        return found["admission"]["refusal"]

    return refusal


def count_logins(database):
    return sum(b"application_name" in each for each in database.heard)


@pytest.mark.parametrize("user", ["scm", "mistyped"])
def test_status_backs_off_from_a_refused_password(database, log_in, user):
    for _ in range(5):
        assert "password authentication failed" in log_in(user, "hunter3")
    assert count_logins(database) == 2
    assert log_in(user, "hunter3", is_status=False)
    assert count_logins(database) == 3
    assert log_in("scm", "hunter2") is None


@pytest.mark.parametrize("user", ["pooled", "replica"])
def test_status_repeats_a_login_that_was_refused_for_another_reason(database, log_in, user):
    assert all(log_in(user, "hunter2") for _ in range(4))
    assert count_logins(database) == 4

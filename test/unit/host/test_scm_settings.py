"""What Cloudera Manager Server's settings say on a host."""

import socket

import pytest


@pytest.fixture
def module(load_file, pure, tmp_path, monkeypatch):
    module = load_file(
        "host/cloudera/scm_settings.py",
        utils={"cloudera.database.named": pure("cloudera.database").named},
    )
    monkeypatch.setattr(module, "_DIRECTORIES", (str(tmp_path / "no"), str(tmp_path)))
    monkeypatch.setattr(module, "_DATABASE", str(tmp_path / "db.properties"))
    return module


@pytest.mark.parametrize(
    ("text", "on"),
    [
        ('export CMF_JAVA_OPTS="-Xmx2G -Dcom.cloudera.cmf.haMode=true -Dx=y"\n', True),
        ('export CMF_JAVA_OPTS="-Xmx2G -Dcom.cloudera.cmf.haMode=false"\n', False),
        ('# CMF_JAVA_OPTS="-Dcom.cloudera.cmf.haMode=true"\n', False),
        ("CMF_JAVA_OPTS=-Dcom.cloudera.cmf.haMode=trueish\n", False),
        ("# caf\xe9\nCMF_JAVA_OPTS=-Dcom.cloudera.cmf.haMode=true\n", True),
        ('CMF_JAVA_OPTS="-Dtag=#1 -Dx=a #b -Dcom.cloudera.cmf.haMode=True"', True),
        ('HA=-Dcom.cloudera.cmf.haMode=true\nCMF_JAVA_OPTS="-Xmx2G $HA"', True),
        ("HA=-Dcom.cloudera.cmf.haMode=true\nCMF_JAVA_OPTS=-Xmx2G", False),
        ("CMF_JAVA_OPTS=-Dcom.cloudera.cmf.haMode=true\nCMF_JAVA_OPTS=-Xmx2G", False),
        ('CMF_JAVA_OPTS="-Dcom.cloudera.cmf.haMode=true -Dcom.cloudera.cmf.haMode=false"', False),
        (None, False),
    ],
)
def test_cloudera_managers_own_failover(module, tmp_path, text, on):
    if text:
        (tmp_path / "cloudera-scm-server").write_text(text, encoding="latin-1")
    assert module.own_failover("cloudera-scm-server") is on


def test_the_database(module, tmp_path):
    assert module.database() is None
    (tmp_path / "db.properties").write_text(
        "com.cloudera.cmf.db.host=db1\r\ncom.cloudera.cmf.db.name=scm\ncom.cloudera.cmf.db.password=x\n"
    )
    assert module.database() == {"host": "db1", "name": "scm"}


KILL = "-Dcom.cloudera.server.cmf.components.scmActive.killOnError"


@pytest.fixture
def resolves(monkeypatch):
    """The addresses of this host's name."""
    addresses = []

    def look_up(*_, **__):
        if not addresses:
            raise socket.gaierror
        return [
            (socket.AF_INET6 if ":" in each else socket.AF_INET, 0, 0, "", (each, 0))
            for each in addresses
        ]

    monkeypatch.setattr(socket, "getaddrinfo", look_up)
    return addresses


@pytest.mark.parametrize(
    ("text", "off"),
    [
        (f'export CMF_JAVA_OPTS="-Xmx2G {KILL}=false"', True),
        (f'CMF_JAVA_OPTS="-Xmx2G \\\n  {KILL}=FALSE -Dx=y"', True),
        (f'CMF_JAVA_OPTS="{KILL}=true"', False),
        (f'CMF_JAVA_OPTS="{KILL}=false"\nCMF_JAVA_OPTS="$CMF_JAVA_OPTS {KILL}=True"', False),
        (f'# CMF_JAVA_OPTS="{KILL}=false"\nX=1 # not {KILL}=false', False),
    ],
)
def test_a_setting_that_switches_the_protection_off(module, resolves, tmp_path, text, off):
    path = tmp_path / "cloudera-scm-server"
    path.write_text(text)
    assert module.protection(path.name)["disabled_in"] == (str(path) if off else None)


@pytest.mark.parametrize(
    ("addresses", "loopback"),
    [
        (["127.0.1.1"], "127.0.1.1"),
        (["2001:db8::1", "127.0.0.1", "192.0.2.11"], "127.0.0.1"),
        (["::1"], "::1"),
        (["::1", "192.0.2.11"], None),
        ([], None),
    ],
)
def test_an_own_name_that_is_loopback(module, resolves, addresses, loopback):
    resolves += addresses
    assert module.protection("cloudera-scm-server")["loopback"] == loopback

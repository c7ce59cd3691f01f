"""What Cloudera Manager Server's settings say on a host."""

import pytest


@pytest.fixture
def module(load_file, pure, tmp_path, monkeypatch):
    module = load_file(
        "_modules/scm_settings.py",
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

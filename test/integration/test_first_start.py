"""The CIB of a first start, by Pacemaker's own tools."""

import pytest

from _cmha.cib import configuration


@pytest.fixture
def disk(cib_file, monkeypatch):
    """Pacemaker's directory on a new host."""
    cib_file.path.unlink()
    monkeypatch.setattr(configuration, "file", lambda: str(cib_file.path))
    return cib_file


@pytest.mark.parametrize(("declared", "kept"), [({}, None), ({"dc-deadtime": "5s"}, "5s")])
def test_the_first_transaction_takes_the_property_out(disk, salt_modules, declared, kept):
    assert salt_modules["cmha_host.ask"]("cib_disk.begin") is True
    assert disk.run("crm_attribute", "--query", "--quiet", "--name", "dc-deadtime") == "2s\n"
    plan = salt_modules["crm.plan"]({"properties": {"stonith-enabled": False, **declared}})
    assert plan["changes"]["properties:dc-deadtime"] == {"old": "2s", "new": kept}


def test_somebodys_own_value_stays(cib_file, salt_modules):
    cib_file.run("crm_attribute", "--name", "dc-deadtime", "--update", "2s")
    assert salt_modules["crm.plan"]({})["changes"] == {}


@pytest.mark.parametrize("name", ["cib.xml", "cib-7.raw"])
def test_a_host_that_has_had_a_cib_gets_none(disk, salt_modules, name):
    (disk.path.parent / name).write_text("mine")
    assert (
        salt_modules["cmha_host.ask"]("cib_disk.is_new"),
        salt_modules["cmha_host.ask"]("cib_disk.begin"),
    ) == (False, False)
    assert [path.read_text() for path in disk.path.parent.glob("cib*")] == ["mine"]


@pytest.mark.parametrize("value", ["2s", "30s"])
def test_pillars_value_outlasts_a_later_change_of_something_else(disk, salt_modules, value):
    salt_modules["cmha_host.ask"]("cib_disk.begin")
    properties = {"stonith-enabled": False, "dc-deadtime": value}
    salt_modules["crm.apply"](
        {"properties": properties, "primitives": {"cm": "ocf:pacemaker:Dummy"}}
    )
    plan = salt_modules["crm.plan"]({"properties": {"maintenance-mode": True}})
    assert list(plan["changes"]) == ["properties:maintenance-mode"]

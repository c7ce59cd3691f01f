"""Which directories cmha-heal looks at, and how it reads its peer."""

from types import SimpleNamespace

import pytest

from _cmha.cloudera import lacks
from _cmha.host.actions.healer import Healer

NAVIGATOR = "/var/lib/cloudera-scm-navigator"


@pytest.mark.parametrize(("active", "counts"), [(["b"], True), (["a"], False), ([], False)])
def test_only_an_active_peer_adds_a_directory(tmp_path, active, counts):
    """Else the hosts would keep each other looking at the directory of a role that was removed."""
    note = str(tmp_path / "roles")
    healer = Healer({"resource": "cm", "role": "agent", "skipped": [], "roles_note": note})
    healer._cluster = SimpleNamespace(here="a", peer="b", active=active)
    healer._healing.heard = {"states": {NAVIGATOR: lacks.UNMOUNTED}}
    assert (NAVIGATOR in healer._directories()) == counts


@pytest.mark.parametrize(
    "value",
    [r'{"states": {"/a\"b": "there"}}', r'{\"states\": {\"/a\\"b\": \"there\"}}'],
    ids=["pacemaker-2.1.5", "pacemaker-3.0.0"],
)
def test_a_message_is_read_as_each_pacemaker_prints_it(monkeypatch, value):
    printed = f'name="n" host="a" value="{{}}"\nname="n" host="b" value="{value}"\n'
    monkeypatch.setattr(f"{Healer.__module__}._run", lambda *_, **__: printed)
    healer = Healer({"resource": "cm", "role": "server", "skipped": []})
    assert healer._read_messages() == {"b": {"states": {'/a"b': "there"}}}

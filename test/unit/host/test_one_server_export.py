"""What cmha-one-server says of an export, by the answers that an NFS server gives to its probe."""

import errno
import os
import subprocess
from types import SimpleNamespace

import pytest
from wording import has_facts

from _cmha.cloudera import host_files
from _cmha.host.one_server import export, terminal
from _cmha.host.one_server.terminal import Refusal

ROOT, SCM, NOBODY = (0, 0), (497, 498), (65534, 65534)


@pytest.fixture
def probe(monkeypatch, tmp_path):
    def with_answers(created, changed):
        """The owner of a new file; and its owner after a chown, or the number of that call's error."""
        owners = [created]

        def fchown(*_):
            if isinstance(changed, int):
                raise OSError(changed, os.strerror(changed))
            owners.append(changed)

        def fstat(_):
            return SimpleNamespace(st_uid=owners[-1][0], st_gid=owners[-1][1])

        monkeypatch.setattr(export, "os", SimpleNamespace(fchown=fchown, fstat=fstat))
        export._need_rights_of_root("nfs:/media", str(tmp_path))
        return list(tmp_path.iterdir())

    user = SimpleNamespace(pw_uid=SCM[0], pw_gid=SCM[1])
    monkeypatch.setattr(host_files, "find_user", lambda: user)
    return with_answers


@pytest.mark.parametrize("changed", [SCM, errno.EDQUOT], ids=["healthy", "full"])
def test_an_export_that_keeps_owners_passes_and_keeps_no_probe(probe, changed):
    assert probe(ROOT, changed) == []


@pytest.mark.parametrize(
    ("created", "changed"), [(NOBODY, errno.EPERM), (SCM, SCM)], ids=["to nobody", "to the user"]
)
def test_squashing_is_named(probe, created, changed):
    with pytest.raises(Refusal, match="squashes root.*no_root_squash"):
        probe(created, changed)


ID_MAPPING = {
    "another domain": (NOBODY, errno.EINVAL),
    "the server lacks the user": (ROOT, errno.EINVAL),
    "each file shows as nobody's": (NOBODY, NOBODY),
    "the user's files show as nobody's": (ROOT, NOBODY),
    "the group isn't mapped": (ROOT, (SCM[0], NOBODY[1])),
    "root isn't mapped": (NOBODY, SCM),
    "chown has no effect": (ROOT, ROOT),
}


@pytest.mark.parametrize(("created", "changed"), ID_MAPPING.values(), ids=ID_MAPPING)
def test_id_mapping_is_not_taken_for_squashing(probe, created, changed):
    with pytest.raises(Refusal) as refusal:
        probe(created, changed)
    assert has_facts(str(refusal.value), "nfs:/media … id mapping … idmapd.conf")
    assert "squash" not in str(refusal.value)


ERRORS = {
    "a statement of MariaDB": (
        "--------------\nINSERT INTO t VALUES\n('a: ERROR 1')\n--------------\n\nERROR 1153 (08S01): big\n",
        "ERROR 1153 (08S01): big",
    ),
    "notices of PostgreSQL": (
        "WARNING:  one\nNOTICE:  two\nERROR:  denied\nHINT:  ask\nCONTEXT:  a row\n",
        "ERROR:  denied HINT:  ask",
    ),
    "pg_restore": (
        "pg_restore: while PROCESSING TOC:\npg_restore: from TOC entry 1\npg_restore: error: cut short\n",
        "pg_restore: error: cut short",
    ),
    "no word for an error": ("cp: one\ncp: two\ncp: three\n", "cp: one cp: two"),
}


@pytest.mark.parametrize(("printed", "told"), ERRORS.values(), ids=ERRORS)
def test_a_failure_is_told_by_its_error_and_not_by_what_comes_before(printed, told):
    assert terminal.describe_failure(subprocess.CompletedProcess([], 1, "", printed)) == told

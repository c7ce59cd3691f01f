"""What cmha does about Salt's and Python's faults."""

import importlib.util
import sys
import zipfile
from unittest.mock import MagicMock

from _cmha.util import salt_internals


def test_threads_that_ask_hosts_have_no_missing_archive_on_their_path(monkeypatch, tmp_path):
    """Python notes such a path with None, and two threads that both delete the note get a KeyError."""
    missing, there = str(tmp_path / "python399.zip"), str(tmp_path / "there.zip")
    zipfile.ZipFile(there, "w").close()
    monkeypatch.setattr(sys, "path", [missing, there, *sys.path])
    monkeypatch.setattr("salt.client.get_local_client", lambda mopts: MagicMock())
    importlib.util.find_spec("no_such_module")
    assert sys.path_importer_cache[missing] is None
    with salt_internals.local_client({}):
        importlib.util.find_spec("no_such_module")
        assert missing not in sys.path_importer_cache
    assert there in sys.path

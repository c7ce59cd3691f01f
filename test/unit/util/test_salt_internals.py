"""What cmha does about Salt's and Python's faults."""

import importlib.util
import logging.handlers
import sys
import zipfile
from unittest.mock import MagicMock

import salt._logging
import salt.state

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


def test_only_the_changes_of_a_failed_state_stay_off_the_console(monkeypatch):
    """Salt 3006.9 on Python 3.11 names its own ``_log`` as the function of every record."""
    console = logging.handlers.BufferingHandler(10)
    console.setLevel(logging.WARNING)
    console.addFilter(lambda record: vars(record).update(funcName="_log") or True)
    monkeypatch.setattr(salt._logging, "get_console_handler", lambda: console)
    monkeypatch.setattr(salt.state.log, "handlers", [console])
    salt_internals.keep_failed_states_off_console()
    salt.state.format_log({"result": False, "changes": {"ret": {"cms1": "its whole return"}}})
    salt.state.log.error("another fault")
    assert [record.getMessage() for record in console.buffer] == ["another fault"]

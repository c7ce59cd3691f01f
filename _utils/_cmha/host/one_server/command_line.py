"""The commands of ``cmha-one-server``, and its exit codes: 1 for an error, 2 for a wrong command line."""

from __future__ import annotations

import fcntl
import inspect
import os
import signal
import sys
from collections.abc import Callable

from _cmha.host.one_server import new_hosts, old_server, site_check, terminal, way_back
from _cmha.host.one_server.terminal import Refusal

_LOCK = "/run/cmha-one-server.lock"
_USAGE = """\
usage: cmha-one-server COMMAND, as in docs/one-server.md

  before    check-site EXPORT [NEW_DATABASE_HOST]             on the old server, then on the three new hosts
  step 4    stop-server [EXPORT]                              on the old server
  step 5    move-database NEW_HOST                            on the old server
            copy-database TYPE OLD_HOST NEW_HOST NAME USER    on the old server
  step 6    share-server EXPORT [DIRECTORY...]                on the old server
  step 7    copy-stores EXPORT [DIRECTORY...]                 on the old server
  step 8    first-mgmt EXPORT                                 on the first MGMT host
            second-mgmt EXPORT                                on the second MGMT host
  step 10   pack-settings EXPORT [PATH...]                    on the old server
            second-server EXPORT                              on the second CMS host
  step 11   check                                             on all four hosts
  way back  cancel                                            on the old server, before step 6
            leave EXPORT                                      on the three new hosts
            fetch EXPORT                                      on the old server, after step 6"""
_COMMANDS: dict[str, Callable[..., None]] = {
    "check-site": site_check.check_site,
    "stop-server": old_server.stop_server,
    "move-database": old_server.move_database,
    "copy-database": old_server.copy_database,
    "share-server": old_server.share_server,
    "copy-stores": old_server.copy_stores,
    "first-mgmt": new_hosts.first_mgmt,
    "second-mgmt": new_hosts.second_mgmt,
    "pack-settings": old_server.pack_settings,
    "second-server": new_hosts.second_server,
    "check": new_hosts.check,
    "cancel": way_back.cancel,
    "leave": way_back.leave,
    "fetch": way_back.fetch,
}


def main(words: list[str]) -> int:
    try:
        name, *arguments = words
        inspect.signature(_COMMANDS[name]).bind(*arguments)
    except (KeyError, TypeError, ValueError):
        print(_USAGE, file=sys.stderr)
        return 2
    # So that a step removes its partial copy, and unmounts the export. Under nohup, SIGHUP stays ignored.
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) == signal.SIG_DFL:
            signal.signal(number, signal.default_int_handler)
    try:
        _run_alone(_COMMANDS[name], arguments)
    except Refusal as refusal:
        for line in refusal.args:
            terminal.complain(line)
        return 1
    except OSError as error:
        terminal.complain(f"{name} failed ({error}). Fix that, and run the same command again")
        return 1
    except KeyboardInterrupt:
        terminal.complain(f"{name} was interrupted. Run the same command again to continue")
        return 128 + signal.SIGINT
    return 0


def _run_alone(command: Callable[..., None], arguments: list[str]) -> None:
    os.umask(0o022)
    # A working directory below a mount would keep it busy
    os.chdir("/")
    with open(_LOCK, "wb") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Refusal(
                "cmha-one-server is running already on this host. Wait until it has ended"
            ) from None
        command(*arguments)

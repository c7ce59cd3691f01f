"""
What cmha uses of Salt beyond its interface for modules, and what differs between Salt's releases.

Each function was compared with the sources of Salt 3006.0, 3006.9, 3006.30, 3007.0, 3007.14, 3007.17,
3008.0 and 3008.6. ``test/integration/test_salt_release.py`` runs them with the Salt that is installed.
The state ``salt_ssh.applied`` unmasks pillar by itself: salt-ssh doesn't bring this package.
"""

from __future__ import annotations

import contextlib
import functools
import glob
import logging
import os
import sys
import threading
import traceback
from collections.abc import Callable, Collection, Iterator
from typing import Any, NamedTuple

import salt._logging
import salt.cache
import salt.channel.client
import salt.client
import salt.config
import salt.fileserver
import salt.key
import salt.loader
import salt.loader.context
import salt.loader.lazy
import salt.output
import salt.pillar
import salt.utils.extmods
import salt.utils.master
import salt.utils.mine
import salt.utils.minions
import salt.utils.user
import salt.utils.verify
import salt.version
from salt.exceptions import SaltException

try:
    from salt.utils import secret
except ImportError:  # before 3008, which masks pillar
    secret = None

Opts = dict[str, Any]
Pillar = dict[str, Any]

# The options with which pillar.items returns the values themselves
UNMASK = {"unmask": True} if secret else {}

_ONE_NEW_CLIENT = threading.Lock()


def unmask(value: Any) -> Any:
    """A value of ``__pillar__`` as plain data."""
    return secret.expose(value) if secret else value


def call_as_module(function: Callable[[], Any], grains: dict[str, str], opts: Opts) -> Any:
    """Call a function as a minion calls an execution module's, with Salt's dunders. No configuration is read,
    and no master is asked."""
    local = {"file_client": "local", "extension_modules": os.devnull, "pillar": {}}
    own = {"id": grains["id"], "grains": grains}
    return salt.loader.minion_mods({**salt.config.DEFAULT_MINION_OPTS, **local, **own, **opts}).run(
        function
    )


def send_event(opts: Opts, tag: str, data: dict[str, Any], timeout_seconds: float) -> bool:
    """Send a minion's event, and say whether the master took it. Raises if the master doesn't answer."""
    load = {"cmd": "_minion_event", "tag": tag, "data": data}
    # A master that refuses answers {}, "" or False.
    return _ask_master(opts, load, timeout_seconds) is None


def send_to_mine(opts: Opts, function: str, data: object, timeout_seconds: float) -> bool:
    """As ``send_event``, for mine data that no other minion may get. ``mine.send`` wouldn't tell."""
    entry = salt.utils.mine.wrap_acl_structure(data, allow_tgt=[opts["id"]], allow_tgt_type="list")
    load = {"cmd": "_mine", "data": {function: entry}, "clear": False}
    return _ask_master(opts, load, timeout_seconds) is True


def _ask_master(opts: Opts, load: dict[str, Any], timeout_seconds: float) -> Any:
    with salt.channel.client.ReqChannel.factory(opts) as channel:
        # Every master wants the token. The channel adds it in 3007.14, but not in 3006.9 and 3007.0.
        signed = {**load, "id": opts["id"], "tok": channel.auth.gen_token(b"salt")}
        return channel.send(signed, tries=1, timeout=timeout_seconds)


def mine_place(minion: str) -> tuple[str, str]:
    """Bank and key of a minion's mine in the master's cache."""
    is_new = salt.version.__saltstack_version__.major >= 3008
    return ("mine", minion) if is_new else (f"minions/{minion}", "mine")


def cached_mine(opts: Opts, minions: Collection[str], function: str) -> dict[str, Any]:
    """What minions have sent with ``send_to_mine``. Salt's own runner would first read all keys."""
    cache, found = salt.cache.factory(opts), {}
    for minion in minions:
        # what is missing or spoiled comes again
        with contextlib.suppress(KeyError, TypeError, ValueError, OSError, SaltException):
            entry = cache.fetch(*mine_place(minion))[function]
            found[minion] = entry[salt.utils.mine.MINE_ITEM_ACL_DATA]
    return found


def master_start_time(opts: Opts) -> float:
    """When salt-master has last started, by two files that it makes then. 0 if neither is there."""
    times = [0.0]
    with contextlib.suppress(KeyError, OSError):
        times.append(os.stat(opts["pidfile"]).st_mtime)
    with contextlib.suppress(KeyError, OSError):
        times.append(os.stat(os.path.join(opts["sock_dir"], "master_event_pub.ipc")).st_mtime)
    return max(times)


def master_user(opts: Opts) -> str:
    """The option ``user``, by which Salt's client finds its key. ``state.orch`` puts the caller there;
    in a reactor, also for all later runners."""
    own: str = salt.utils.user.get_user()
    return own if own != "root" or opts["user"] == own else _configured_user(opts["conf_file"])


@functools.cache
def _configured_user(conf_file: str) -> str:
    return str(salt.config.master_config(conf_file)["user"])


def orchestration_test() -> bool | None:
    """The argument ``test`` of the ``state.orch`` that runs this. The options have False also without it."""
    for frame, _ in traceback.walk_stack(sys._getframe()):
        is_runner = frame.f_code.co_filename.endswith(os.path.join("runners", "state.py"))
        if is_runner and frame.f_locals.get("test") is not None:
            return bool(frame.f_locals["test"])
    return None


class TypedOrchestration(NamedTuple):
    opts: Opts  # those by which salt-run prints; modules get only copies
    mods: Any
    jid: str | None


def find_typed_orchestration() -> TypedOrchestration | None:
    """The ``state.orch`` that ``salt-run`` runs in this thread. Of nested ones, the outermost."""
    runner, call = None, None
    for frame, _ in traceback.walk_stack(sys._getframe()):
        file, function = frame.f_code.co_filename, frame.f_code.co_name
        if file.endswith(os.path.join("runners", "state.py")) and function == "orchestrate":
            call = frame.f_locals
        elif file.endswith(os.path.join("salt", "runner.py")) and function == "run":
            runner = frame.f_locals.get("self")
    if runner is None or call is None:
        return None
    return TypedOrchestration(runner.opts, call.get("mods"), call.get("orchestration_jid"))


def keep_failed_states_off_console() -> None:
    """Salt logs all changes of a state that has failed as one line, which for a step has the whole return of
    each host. The log file still gets that line, and so does the console with ``-l info``."""
    console = salt._logging.get_console_handler()
    if console and console.level >= logging.WARNING:
        console.addFilter(lambda record: not _is_result_of_state(record))


def _is_result_of_state(record: logging.LogRecord) -> bool:
    """By the stack, since the ``funcName`` of each record is ``_log`` with Salt 3006.9 on Python 3.11."""
    callers = (frame.f_code.co_name for frame, _ in traceback.walk_stack(sys._getframe()))
    return record.name == "salt.state" and "format_log" in callers


def format_as_usual(data: Any, opts: Opts) -> str:
    """A runner's return as Salt prints it when no outputter is asked for."""
    outputter = data.get("outputter") if isinstance(data, dict) else None
    usual = {key: value for key, value in opts.items() if key != "output"}
    return str(salt.output.out_format(data, outputter, usual) or "")


@contextlib.contextmanager
def file_server(opts: Opts) -> Iterator[Any]:
    """The files that the master has fetched by now. Salt's file client would first fetch them anew."""
    files = salt.fileserver.Fileserver(opts)
    try:
        yield files
    finally:
        if hasattr(files, "destroy"):  # since 3006.26, 3007.15 and 3008.2
            files.destroy()


def has_gitfs(opts: Opts) -> bool:
    return "gitfs" in opts.get("fileserver_backend", ())


def keep_gitfs_directories(opts: Opts, saltenv: str, files: Collection[str]) -> None:
    """
    Make the directories that gitfs's cache needs for these files, and keep its updates from removing them.

    gitfs looks whether a directory exists, and then makes it. Of two processes that do so at once, one
    raises, and its minion hears that the file doesn't exist. Each update also removes the hashes of all files
    that ``base`` lacks, whatever their environment, and a minute later the directories that are still empty.
    A link to a directory counts as content, and is never removed. Seen in 3006.29, 3007.16 and 3008.4.
    """
    if not has_gitfs(opts):
        return
    cache = os.path.join(opts["cachedir"], "gitfs")
    for directory in {os.path.join(saltenv, os.path.dirname(file)) for file in files}:
        contents, hashes = (
            salt.utils.verify.clean_path(os.path.join(cache, part), directory, subdir=True)
            for part in ("refs", "hash")
        )
        if not (contents and hashes):
            continue
        # Usually the link exists already. gitfs itself replaces a file that is in the way, and reports
        # a cache that it can't write to.
        with contextlib.suppress(OSError):
            os.makedirs(contents, exist_ok=True)
            os.makedirs(hashes, exist_ok=True)
            os.symlink(os.curdir, os.path.join(hashes, "cmha-keep"))


def sync_master(opts: Opts, kind: str) -> None:
    """Give the master itself one kind of modules from the environment ``opts["saltenv"]``."""
    salt.utils.extmods.sync(opts, kind, saltenv=opts["saltenv"])


@contextlib.contextmanager
def local_client(opts: Opts) -> Iterator[Any]:
    """Salt's ``LocalClient``, for one of several threads."""
    # One after the other, the first job is out sooner. And 3006 can't load in two threads what the client
    # loads at its first answer.
    with _ONE_NEW_CLIENT:
        _drop_missing_archives()
        client = salt.client.get_local_client(mopts=opts)
        client.returners.get(f"{opts.get('master_job_cache')}.get_load")
    with client:
        try:
            yield client
        finally:
            # Else its end unloads the modules of all loaders, also one that another thread is loading.
            for kind, held in list(vars(client).items()):
                if isinstance(held, salt.loader.lazy.LazyLoader):
                    setattr(client, kind, {})


def _drop_missing_archives() -> None:
    """Salt's loader calls ``importlib.invalidate_caches``. In two threads at once that raises a KeyError
    for a path that doesn't exist, as Python's own pythonXY.zip."""
    for path in sys.path.copy():
        if path.endswith(".zip") and not os.path.exists(path):
            sys.path.remove(path)
            sys.path_importer_cache.pop(path, None)


def replace_listening(
    client: Any, read_events: Callable[..., Iterator[Any]], ask_who_works: Callable[..., Any]
) -> None:
    """Replace the two methods by which ``LocalClient.get_iter_returns`` follows a job."""
    client.get_returns_no_block, client.gather_job_info = read_events, ask_who_works


def next_event(client: Any, tag: str, match_type: str | None) -> Any:
    """The client's next event with that tag, or ``None``."""
    if salt.version.__saltstack_version__.major == 3007:
        _take_buffered_event(client.event)
    # as Salt asks itself, so that a salt-master that stops or restarts meets nothing new
    return client.event.get_event(tag=tag, match_type=match_type, full=True, no_block=True)


def _take_buffered_event(bus: Any) -> None:
    """A read that doesn't block looks only at the socket. What Tornado has already read from there would
    wait for the next event, which on a quiet master is the question who still works."""
    stream = getattr(bus.subscriber, "_stream", None)
    if stream is not None and stream._read_buffer_size and (event := bus.get_event_block()):
        bus.pending_events.append(event)


def ask_who_works(client: Any, *question: Any, **options: Any) -> Any:
    """Salt's own ``gather_job_info``, also after ``replace_listening``."""
    return type(client).gather_job_info(client, *question, **options)


def accepted_minions(opts: Opts) -> set[str]:
    """The minions whose key the master has accepted."""
    return set(salt.key.get_key(opts).list_status("accepted")["minions"])


def accepted_key(opts: Opts, minion: str) -> str | None:
    """The public key that the master has accepted for a minion, in PEM."""
    with _ONE_NEW_CLIENT:  # 3008 loads a cache's driver for it
        keys = salt.key.get_key(opts).key_str(glob.escape(minion))
    key: str | None = keys.get("minions", {}).get(minion)
    return key


def minion_key_file(opts: Opts) -> str:
    """Where a minion has its private key, in PEM."""
    return os.path.join(opts["pki_dir"], "minion.pem")


def job_of_process(opts: Opts, pid: int) -> str | None:
    """The id of the job that a process of the master runs."""
    jobs = salt.utils.master.get_running_jobs(opts)
    return next((job["jid"] for job in jobs if job["pid"] == pid), None)


def pillar_compiler(
    opts: Opts, grains: dict[str, Any], minion: str, saltenv: str, pillarenv: str | None
) -> Callable[[], Pillar]:
    """A function that compiles a minion's pillar. What doesn't render is in its key ``_errors``."""
    opts = {**opts, "pillar_safe_render_error": False}
    pillar = salt.pillar.Pillar(opts, grains, minion, saltenv, pillarenv=pillarenv)
    compile_pillar: Callable[[], Pillar] = pillar.compile_pillar
    return compile_pillar


def cached_grains(opts: Opts, minion: str) -> dict[str, Any] | None:
    """A minion's grains in the master's cache. If it has none, 3006 says ``None`` and 3008 ``{}``."""
    grains: dict[str, Any] | None = salt.utils.minions.get_minion_data(minion, opts)[1]
    return grains


def cached_python_version(opts: Opts, minion: str) -> tuple[int, int] | None:
    """Major and minor version of the Python that runs a minion's Salt, if the master has its grains."""
    try:
        major, minor = (cached_grains(opts, minion) or {})["pythonversion"][:2]
        return int(major), int(minor)
    except (KeyError, TypeError, ValueError):
        return None


def cached_pillars(opts: Opts) -> dict[str, Pillar]:
    """For each accepted minion its pillar in the master's cache, or an empty one."""
    return dict(_minion_cache(opts, "*", "glob").get_minion_pillar())


def minions_with_cached_grains(opts: Opts, minions: Collection[str]) -> set[str]:
    """Those of the minions that have asked for their pillar: the master then caches their grains."""
    grains = _minion_cache(opts, list(minions), "list").get_minion_grains()
    return {minion for minion in minions if grains.get(minion)}


def cached_pillars_by_environment(
    opts: Opts, minions: Collection[str]
) -> dict[str, dict[str, Pillar]]:
    """By minion and ``pillarenv``, the pillars that 3008 caches under both names."""
    cache = salt.cache.factory(opts)
    pillars: dict[str, dict[str, Pillar]] = {}
    for name in cache.list("pillar") or ():
        minion, _, environment = name.rpartition(":")
        if minion in minions:
            pillars.setdefault(minion, {})[environment] = cache.fetch("pillar", name)
    return pillars


def running_loader() -> Any:
    """The loader that runs this code. In 3006.0 a module's ``__init__`` knows it, and its body doesn't."""
    return salt.loader.context.loader_ctxvar.get()


def load_file(loader: Any, file: str) -> bool:
    """Have a loader load a file now, if it has one of that name and hasn't tried it. False if that failed."""
    if file not in loader.file_mapping:
        return True
    if file not in loader.loaded_files:
        with contextlib.suppress(OSError):  # a sync removes it at this moment
            loader._load_module(file)
    return file not in loader.missing_modules


def pillar_of_loader(loader: Any) -> Pillar:
    """The pillar that a loader gives to its modules."""
    return loader.pack.get("__pillar__") or {}


def _minion_cache(opts: Opts, target: str | list[str], target_type: str) -> Any:
    """Reads the cache for many minions with one loader, wherever the release has it. Asks no minion."""
    return salt.utils.master.MasterPillarUtil(
        target, target_type, grains_fallback=False, pillar_fallback=False, opts=opts
    )

"""
What this master's file server has of the formula. It is asked itself: Salt's runner ``salt.cmd`` makes a
minion of the master for each question.
"""

import salt.utils.files
import salt.utils.yaml

from _cmha.util import code_digest as cmha_code
from _cmha.util import salt_internals

# The directories of the file server that hosts and this master get the formula from
_STATE_FILES = "cmha/"
_MODULES = tuple(f"_{kind}/" for kind in {*cmha_code.KINDS, *cmha_code.OF_MASTER})


def defaults(opts, saltenv):
    """
    The formula's defaults.

    opts
        The master's configuration.
    saltenv
        An environment.

    Returns their content, and ``cmha_code.of_tables``; each is ``None`` where the environment
    hasn't got it.
    """
    with salt_internals.file_server(opts) as files:
        salt_internals.keep_gitfs_directories(opts, saltenv, cmha_code.tables())
        paths = [files.find_file(name, saltenv)["path"] for name in cmha_code.tables()]
    if not paths[0]:
        return None, None
    with salt.utils.files.fopen(paths[0]) as file:
        found = salt.utils.yaml.safe_load(file)
    return found, cmha_code.of_tables(saltenv, paths) if all(paths) else None


def environments(opts):
    """
    The environments that the file server has.

    opts
        The master's configuration.
    """
    with salt_internals.file_server(opts) as files:
        return sorted(files.envs())


def fill_gitfs_cache(opts: dict, saltenv: str) -> None:
    """
    Put the formula into gitfs's cache before hosts ask for it. The master's workers would otherwise race to
    make its directories and to write its files. ``code`` fetches the modules.

    opts, saltenv
        See ``defaults``.
    """
    if not salt_internals.has_gitfs(opts):
        return
    with salt_internals.file_server(opts) as files:
        listed = files.file_list({"saltenv": saltenv, "fsbackend": "gitfs"})
        state_files = [name for name in listed if name.startswith(_STATE_FILES)]
        module_files = [name for name in listed if name.startswith(_MODULES)]
        salt_internals.keep_gitfs_directories(opts, saltenv, state_files + module_files)
        for name in state_files:
            files.find_file(name, saltenv)


def modules(opts, saltenv):
    """
    The modules that minions and this master get of an environment.

    opts, saltenv
        See ``defaults``.

    Returns by kind (see ``cmha_code``) a list of paths.
    """
    found = {kind: [] for kind in {*cmha_code.KINDS, *cmha_code.OF_MASTER}}
    with salt_internals.file_server(opts) as files:
        for name in files.file_list({"saltenv": saltenv}):
            directory, _, file = name.partition("/")
            kind = directory.removeprefix("_")
            if (
                directory == f"_{kind}"
                and kind in found
                and ("/" not in file or file.startswith(f"{cmha_code.PACKAGE}/"))
                and file.endswith(".py")
            ):
                # a list may be older than the files, and a link may lead nowhere
                path = files.find_file(name, saltenv)["path"]
                found[kind] += [path] if path else []
    return found


def code(opts):
    """
    The formula's modules that this master has, and gives its hosts.

    opts
        The master's configuration, with a ``saltenv``.

    Returns the digest of what hosts get; and whether this master has itself what its file server has.
    """
    served, own = modules(opts, opts["saltenv"]), cmha_code.OF_MASTER
    digest = {
        kinds: cmha_code.of_modules(path for kind in kinds for path in served[kind])
        for kinds in (cmha_code.KINDS, own)
    }
    here = cmha_code.synced(opts["extension_modules"], own)
    return digest[cmha_code.KINDS], here == digest[own]

"""
The formula's modules and tables, by a digest: a host's are compared with those that the master would give
it, since to compare takes less than to sync.
"""

import glob
import hashlib
import os
import re
import sys

import salt.utils.files

# The kinds of modules that a host needs, and this master
KINDS = ("utils", "modules", "states", "beacons")
OF_MASTER = ("runners", "utils", "states", "output")
# The library, a directory among the utility modules
PACKAGE = "_cmha"
# cmha's files, by kind and name
_OWN = re.compile(rf"\w+/({PACKAGE}/.+|cmha\w*|crm|cib_disk|salt_ssh)\.py")


def tables():
    """What the formula knows before pillar says anything, and by platform: files below ``salt://``."""
    return ["cmha/defaults.yaml", "cmha/platforms.yaml"]


def of_tables(saltenv, paths):
    """
    A digest of the ``tables``. A minion may go by another environment than its master.

    saltenv
        The environment that has them.
    paths
        Those of their files.
    """
    return f"{saltenv} {digest(paths)}"


def synced(directory, kinds=KINDS):
    """
    A digest of cmha's modules that Salt has synced to a directory.

    directory
        The configuration's ``extension_modules``.
    kinds
        A list of kinds of modules.
    """
    patterns = ("*.py", f"{PACKAGE}/**/*.py")
    return of_modules(
        path
        for kind in kinds
        for pattern in patterns
        for path in glob.glob(os.path.join(directory, kind, pattern), recursive=True)
    )


def of_modules(paths):
    """A ``digest`` of cmha's own among these: a site's other modules may come from other environments."""
    return digest(path for path in paths if _OWN.fullmatch(_kind_and_name(path)))


def digest(paths):
    """
    A digest of modules, or tables: of the name, the kind and the content of each.

    paths
        Those of their files, below a directory that is called like their kind.
    """
    found = hashlib.sha256()
    for name, path in sorted((_kind_and_name(path), path) for path in paths):
        with salt.utils.files.fopen(path, "rb") as file:
            found.update(name.encode() + file.read())
    return found.hexdigest()


def forget(directory):
    """
    Have this process import modules anew, before others are synced: whatever was imported would go on as it
    was.

    directory
        See ``synced``.
    """
    below = os.path.join(directory, "")
    # a copy is made at once; while a list is made, a finalizer or another thread may import something
    for name, module in sys.modules.copy().items():
        # any other name with a dot is of Salt's loader, which reads its modules anew by itself
        is_imported = "." not in name or name.startswith(f"{PACKAGE}.")
        if is_imported and str(getattr(module, "__file__", "")).startswith(below):
            del sys.modules[name]


def _kind_and_name(path):
    directory, package, below = os.fspath(path).rpartition(f"/{PACKAGE}/")
    directory, name = (directory, f"{PACKAGE}/{below}") if package else os.path.split(path)
    return f"{os.path.basename(directory).lstrip('_')}/{name}"

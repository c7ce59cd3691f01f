"""A lab whose master serves a released cmha."""

import subprocess

import pytest
from cmhalab import settings
from cmhalab.settings import FORMULA, FORMULAS_CODE

ON_MASTER = "/srv/older"


def archive(release):
    done = subprocess.run(
        ["git", "archive", release, *FORMULAS_CODE], cwd=FORMULA, capture_output=True, check=False
    )
    if done.returncode:
        pytest.skip(f"this clone doesn't reach back to {release}")
    return done.stdout


def serve(lab, place, archive=None):
    """From now on the master's formula is the one in this place; nothing of it is synchronised yet."""
    if archive:
        shared = settings.from_environment(lab.environment).shared
        shared.joinpath("older.tar").write_bytes(archive)
        lab.on(
            "master", "sh", "-c", f"mkdir {place} && tar -xf /mnt/cm-shared/older.tar -C {place}"
        )
    roots = f"file_roots: {{base: [/srv/salt, {place}]}}"
    lab.on(
        "master",
        "sh",
        "-c",
        f"echo '{roots}' > /etc/salt/master.d/formula.conf && systemctl restart salt-master",
    )
    # unchanged Salt lists the files of the former place for another 20 s
    lab.on("master", "salt-run", "fileserver.clear_file_list_cache")
    lab.wait_for_minions()

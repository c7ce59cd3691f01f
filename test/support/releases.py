"""The code of a release, from git's history."""

import subprocess
from pathlib import Path

import pytest

LAST = "e2d3b404"
_ROOT = Path(__file__).parents[2]


def unpack_utils(release, folder):
    """Returns the release's ``_utils``. A process that runs there imports that release's library."""
    archive = subprocess.run(
        ["git", "archive", release, "_utils"], cwd=_ROOT, capture_output=True, check=False
    )
    if archive.returncode:
        pytest.skip(f"this clone doesn't reach back to {release}")
    subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
    return folder / "_utils"

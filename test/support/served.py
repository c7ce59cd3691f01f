"""The formula as a master serves it: what FORMULA lists for hosts. Whoever gives Salt the checkout as its
file root has it list git's files and the tests, too, several times for each rendering."""

import shutil
from pathlib import Path

import yaml

REPO = Path(__file__).resolve().parents[2]


def copy_to(directory):
    """Puts it into a directory, and returns that."""
    for name in yaml.safe_load((REPO / "FORMULA").read_text())["files"]:
        if name != "docs" and (REPO / name).is_dir():
            unwanted = shutil.ignore_patterns("__pycache__")
            shutil.copytree(REPO / name, Path(directory) / name, ignore=unwanted)
    return Path(directory)

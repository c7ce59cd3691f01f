#!/usr/bin/env python3
"""Builds the package for Salt's spm, and prints its path. It needs Salt in this Python, and no root.

    tools/dist.py FOLDER

spm packs whatever lies in the folders that FORMULA lists, also Python's bytecode and stray files.
So it gets a copy of the files that git tracks.
"""

import json
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parent.parent
SPM = Path(sys.executable).with_name("spm")


def copy_tracked_files(copy: Path) -> None:
    listed = subprocess.check_output(["git", "ls-files", "-z"], cwd=CHECKOUT, text=True)
    for name in listed.split("\0")[:-1]:
        (copy / name).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy2(CHECKOUT / name, copy / name)


def configure(home: Path) -> Path:
    """Returns a directory of settings by which spm reads and writes only below ``home``."""
    settings = {
        "root_dir": str(home),
        "spm_build_dir": str(home / "build"),
        "spm_cache_dir": str(home / "cache"),
        "spm_db": str(home / "packages.db"),
        "spm_logfile": str(home / "spm.log"),
    }
    directory = home / "etc"
    directory.mkdir()
    for name in ("master", "spm"):
        (directory / name).write_text(json.dumps(settings))
    return directory


def build(folder: Path) -> Path:
    with tempfile.TemporaryDirectory() as directory:
        home = Path(directory)
        copy_tracked_files(home / "formula")
        done = subprocess.run(
            [SPM, "--config-dir", configure(home), "build", "."],
            cwd=home / "formula",
            capture_output=True,
            text=True,
            check=False,
        )
        packages = list(home.glob("build/*.spm"))
        if done.returncode or not packages:
            sys.exit(f"spm has built no package:\n{done.stdout}{done.stderr}")
        folder.mkdir(parents=True, exist_ok=True)
        return Path(shutil.copy(packages[0], folder))


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: tools/dist.py FOLDER")
    print(build(Path(sys.argv[1])))

"""The main job with no checkout in sight: the master has the formula as docs/install.md delivers it, from a
package that spm built, or by gitfs."""

import re
import shutil
import subprocess
import sys

import administrator
import pytest
import served
from cmhalab import settings
from cmhalab.settings import CHECKOUT_ON_MASTER, FORMULA, FORMULA_ON_MASTER, FORMULAS_CODE
from labs import booted, own_name
from orchestration_screen import Screen

from booted.smoke import test_main_job as main_job

SHARED = "/mnt/cm-shared"


def on_master(lab, script):
    return lab.on("master", "sh", "-ec", script)


def by_spm(lab, _shared):
    """Returns the master's settings."""
    clone = (
        f"tar -C {CHECKOUT_ON_MASTER} --exclude=__pycache__ --exclude='./.*' --exclude=./test -c ."
    )
    spm = "$(dirname $(readlink /usr/local/bin/salt-master))/spm --assume-yes"
    on_master(lab, f"mkdir /root/cmha && cd /root/cmha && {clone} | tar -x && {spm} build .")
    on_master(lab, f"rm -r /root/cmha && {spm} local install /srv/spm_build/cmha-*.spm")
    return "file_roots: {base: [/srv/salt, /srv/spm/salt]}"


def by_gitfs(lab, shared):
    """Returns the master's settings. It gets the pygit2 that the page names, beside its read-only Salt. Its
    workers lose each race for a directory of gitfs's cache."""
    page = (FORMULA / "docs/install.md").read_text()
    (pygit2,) = re.findall(r"salt-pip install (\S+) +# Salt 3008", page)
    for_master = ["--python-version=3.11", "--only-binary=:all:", f"--target={shared}/pygit2"]
    pip = [sys.executable, "-m", "pip", "--quiet", "install", *for_master]
    subprocess.run([*pip, pygit2], check=True)
    shutil.copy(FORMULA / "test/support/gitfs_race/sitecustomize.py", shared / "pygit2")
    for program in ("/usr/local/bin/salt-master", "/usr/local/bin/salt-run"):
        real = lab.on("master", "readlink", program)
        wrapper = f'#!/bin/sh\nPYTHONPATH={SHARED}/pygit2 exec {real} "$@"\n'
        lab.on("master", "rm", program)
        lab.run("on", "master", "install", "/dev/stdin", program, stdin=wrapper)
    git = [
        "git",
        "-C",
        served.copy_to(shared / "cmha"),
        "-c",
        "user.name=x",
        "-c",
        "user.email=x@x",
    ]
    for words in ("init --initial-branch=main", "add .", "commit --message=cmha"):
        subprocess.run([*git, *words.split()], check=True, capture_output=True)
    return (
        "{file_roots: {base: [/srv/salt]}, fileserver_backend: [roots, gitfs], "
        f"gitfs_remotes: [{{'file://{SHARED}/cmha': [{{base: main}}]}}]}}"
    )


@pytest.fixture(scope="module", params=[by_spm, by_gitfs])
def lab(ready, request):
    with booted(own_name("sent"), LAB_CM="7", LAB_THIRD="yes") as lab:
        main_job.shorten_claim(lab)
        administrator.create(lab)
        own = request.param(lab, settings.from_environment(lab.environment).shared)
        lab.run(
            "on", "master", "install", "-D", "/dev/stdin", "/etc/salt/master.d/z.conf", stdin=own
        )
        for name in FORMULAS_CODE:
            lab.on("master", "umount", f"{FORMULA_ON_MASTER}/{name}")
            lab.on("master", "mount", "-t", "tmpfs", "none", f"{CHECKOUT_ON_MASTER}/{name}")
        for host in settings.from_environment(lab.environment).everyone:
            lab.on(
                host, "sh", "-c", "rm -rf /var/cache/salt/*/extmods /var/cache/salt/minion/files"
            )
        lab.on("master", "systemctl", "restart", "salt-master")
        lab.wait_for_minions()
        lab.on("master", "salt-run", "fileserver.update")
        yield lab


def test_the_main_job(lab):
    main_job.assert_both_pairs_are_built(lab, Screen(lab, *administrator.SUDO))
    assert main_job.salt_run(lab, "cmha.status").count("good  lab") == 2

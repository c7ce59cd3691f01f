"""Does on a host what Cloudera's packages do, at their installation and at an upgrade.

    python3 install.py server|agent VERSION SWITCH=VALUE…

It removes the files of the version before, writes those of packages/ with each @word@ filled in, and
enables the services at boot. It stops and starts nothing, and keeps /etc/default. With the version that is
there already it only writes the files. cmhalab/settings.py knows the switches.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).parent
INSTALLED = Path("/var/lib/cloudera-stand-in.json")
USER, USER_ID = "cloudera-scm", "497"
JAVA = Path("/usr/java/default/bin/java")
# The kernel names a process after this path
PYTHON_AS_JAVA = Path("/usr/lib/cloudera-stand-in-python/java")
SUPERVISOR_UNITS = {"6": "supervisord", "7": "cloudera-scm-supervisord"}


def install(service, version, switches):
    before = json.loads(INSTALLED.read_text()) if INSTALLED.exists() else None
    is_new = not before or before["version"] != version
    if before:
        _remove([Path(each) for each in before["files"]], disable=is_new)
    else:
        _prepare(service)
    if switches.get("status") == "host":
        switches["status"] = "redhat" if Path("/etc/redhat-release").exists() else "ubuntu"
    words = _words(service, version, switches)
    files = [
        _write(path, HERE / "packages" / package, words)
        for package in _packages(service, version, switches)
        for path in (HERE / "packages" / package).rglob("*")
        if path.is_file()
    ]
    if service == "agent":
        files.append(_link(_supervisord(version), HERE / "supervisord"))
    INSTALLED.write_text(json.dumps({"version": version, "files": [str(each) for each in files]}))
    if is_new:
        _enable(service, files)
    if Path("/run/systemd/system").is_dir():
        _run("systemctl", "daemon-reload")


def _prepare(service):
    """What all versions have, and an upgrade keeps."""
    _run("groupadd", "--system", "--gid", USER_ID, USER)
    _run("useradd", "--system", "--uid", USER_ID, "--gid", USER, "--shell", "/sbin/nologin", USER)
    logs = Path(f"/var/log/cloudera-scm-{service}")
    logs.mkdir()
    shutil.chown(logs, USER, USER)
    _link(JAVA, HERE / "java")
    _link(PYTHON_AS_JAVA, Path("/usr/bin/python3"))
    shutil.copy(HERE / "defaults" / f"cloudera-scm-{service}", "/etc/default")


def _packages(service, version, switches):
    yield f"{service}-script" if version == "5" else f"{service}-unit"
    if switches.get("status") == "redhat":
        yield "redhat"
    if switches.get("script") == "yes":
        yield "handwritten"
    if service == "agent" and switches.get("status_server") == "yes":
        yield "status-server"


def _words(service, version, switches):
    status = switches.get("status")
    return {
        **switches,
        "service": service,
        "supervisor": SUPERVISOR_UNITS.get(version),
        "library": "/etc/init.d/functions" if status == "redhat" else "/lib/lsb/init-functions",
        "session": "no" if status == "pidfile" else "yes",
        "pidfile_header": " pidfile: /run/cloudera-scm-server.pid" if status == "pidfile" else "",
    }


def _supervisord(version):
    home = "/usr/lib/cmf/agent/build/env" if version == "5" else "/opt/cloudera/cm-agent"
    return Path(home, "bin/supervisord")


def _write(source, package, words):
    def fill(text):
        return re.sub(r"@(\w+)@", lambda found: words[found[1]], text)

    path = Path("/", fill(str(source.relative_to(package))))
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(fill(source.read_text()))
    shutil.copymode(source, path)
    return path


def _link(path, target):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.symlink_to(target)
    return path


def _enable(service, files):
    units = [path.name for path in files if path.suffix == ".service"]
    if units:
        _run("systemctl", "--no-reload", "enable", *units)
    else:
        _run("update-rc.d", f"cloudera-scm-{service}", "defaults")


def _remove(files, disable):
    for path in files:
        if disable and path.suffix == ".service":
            _run("systemctl", "--no-reload", "disable", path.name)
        path.unlink(missing_ok=True)
        if disable and path.match("/etc/init.d/cloudera-*"):
            _run("update-rc.d", "-f", path.name, "remove")


def _run(*command):
    # else systemctl would have update-rc.d enable a hand-written script too, which fails
    subprocess.run(command, check=True, env={**os.environ, "SYSTEMCTL_SKIP_SYSV": "1"})


if __name__ == "__main__":
    install(sys.argv[1], sys.argv[2], dict(word.split("=") for word in sys.argv[3:]))

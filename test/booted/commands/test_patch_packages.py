"""A host's part of a patch with real apt, dnf and zypper, in the lab's images. Nothing boots."""

import json
import subprocess
import uuid
from pathlib import Path

import pytest
from cmhalab.settings import FORMULA, LAB
from updates import offer

pytestmark = pytest.mark.lab

IMAGES = {
    "apt": "image bookworm systemd",
    "dnf": "look-alike rhel-9",
    "zypper": "look-alike sles-15",
}
HOLD = {"apt": "apt-mark hold", "dnf": "dnf -q versionlock add", "zypper": "zypper addlock"}
ORDER = {
    "pinned": [],
    "keep": ["mi*e"],
    "salt": "3006.9",
    "role": "server",
    "service": "cm",
    "sls": None,
}
JAVA = "/usr/lib/jvm/java-11-openjdk-11.0.20"
# Each line is a job, in a process of its own as on a minion
MINION = f"""
import json, os, sys, salt.client
os.makedirs("/etc/salt", exist_ok=True)
with open("/etc/salt/service.py", "w") as file:  # a stand-in, since no init system runs
    file.write("available = enabled = status = lambda name: False")
with open("/etc/salt/minion", "w") as file:
    folders = dict(module_dirs=["/etc/salt", "{FORMULA}/_modules"], utils_dirs=["{FORMULA}/_utils"])
    json.dump(dict(folders, id="h", file_client="local"), file)
sys.argv[0], caller = sys.executable, salt.client.Caller()
caller.sminion.functions["pkg.owner"]
for line in sys.stdin:
    if not os.fork():
        try:
            print(json.dumps([caller.cmd(*json.loads(line))]), flush=True)
        except Exception as error:
            print(json.dumps(repr(error)), flush=True)
        os._exit(0)
    os.wait()
"""
VERSIONLOCK = """
plugins=$(/usr/bin/python3 -c 'import dnf.const; print(dnf.const.PLUGINPATH)')
install -D -t "$plugins" $(find "$1" -name versionlock.py)
cp -r $(find "$1" -name dnfpluginscore) /usr/lib/python3/dist-packages
mkdir -p /etc/dnf/plugins; : >/root/locks
printf '[main]\\nenabled=1\\nlocklist=/root/locks\\n' >/etc/dnf/plugins/versionlock.conf
"""


class Host:
    def __init__(self, manager, minion):
        self.manager, self._minion = manager, minion

    def salt(self, *job):
        print(json.dumps(job), file=self._minion.stdin, flush=True)
        answer = json.loads(self._minion.stdout.readline())
        assert isinstance(answer, list), answer
        return answer[0]

    def on(self, _host, *command):
        done = self.salt("cmd.run_all", command)
        assert done["retcode"] == 0, done

    def update(self, name, old=1, new=2, file="", **more):
        offer(self, "", name, old, installed=True, file=file)
        offer(self, "", name, new, **more)

    def survey(self, **order):
        return self.salt("cmha_host.ask", "cmha_patch.survey", {**ORDER, **order})

    def patch(self, **order):
        run = str(uuid.uuid4())
        self.salt("cmha_host.ask", "cmha_patch.start", {**ORDER, "run": run, **order})
        return self.salt("cmha_host.ask", "cmha_patch.outcome", run, 600)["patch"]


def _made(command):
    return subprocess.check_output(f"./{command}".split(), cwd=LAB, text=True).strip()


@pytest.fixture(scope="module", params=IMAGES)
def host(ready, request, tmp_path_factory):
    plugins = str(tmp_path_factory.mktemp("plugins"))
    for package in Path(_made("debs dnf-plugins-core")).glob("*plugins*.deb"):
        subprocess.run(["dpkg-deb", "-x", package, plugins], check=True)
    image = _made(IMAGES[request.param])
    salt = _made(f"salt-venv 3008 --for {image}")  # the image lacks the Python of these tests
    bound = [f"--bind-ro={each}" for each in (salt, FORMULA, plugins)]
    command = [LAB / "inside-image", image, *bound, "--", f"{salt}/bin/python", "-c", MINION]
    with subprocess.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as minion:
        host = Host(request.param, minion)
        host.on("", "sh", "-c", "rm -rf /opt/rpms/* /opt/debs/*")
        if host.manager == "dnf":
            host.on("", "sh", "-ec", VERSIONLOCK, "sh", plugins)
        yield host


def test_what_is_left_is_named_with_its_reason(host):
    for name in ("plain", "held", "mine", "openjdk8"):
        host.update(name)
    host.update("salt-minion", "3006.9", "3006.29")
    host.update("crypto", needs="missing")
    host.update("plugin", needs="mine (>= 2)" if host.manager == "apt" else "mine >= 2")
    host.on("", "sh", "-ec", f"{HOLD[host.manager]} held")
    seen = host.survey()
    print(seen)
    left = dict(seen["left"])
    assert (
        list(seen["waiting"]),
        "missing" in left.pop("crypto"),
        "mine" in left.pop("plugin"),
    ) == (["plain"], True, True)
    assert left == {
        "held": "held on the host",
        "mine": "kept",
        "openjdk8": "Cloudera's",
        "salt-minion": "newer than the master's Salt 3006.9",
    }
    done = host.patch(reboot="always")
    assert (done["error"], done["packages"]) == (None, ["plain"])
    assert host.survey() == {**seen, "waiting": {}}
    assert host.salt("cmha_host.ask", "cmha_patch.outcome", "another")["reboot_due"] is True


def test_it_waits_when_the_repository_is_mended_and_the_master_upgraded(host):
    offer(host, "", "missing", 1)
    assert {"crypto", "salt-minion"} <= set(host.survey(salt="3006.29")["waiting"])


def test_an_update_that_needs_a_removal(host):
    host.update("jealous", conflicts="plain")
    assert "plain" in host.survey()["left"]["jealous"]


def test_only_a_java_home_with_the_version_in_its_name_goes(host):
    host.update("java-11", "11.0.20", "11.0.21", file=f"{JAVA}/bin/java")
    host.update("java-17", "17.0.8", "17.0.9", file="/usr/lib/jvm/java-17-openjdk-amd64/bin/java")
    host.on("", "sh", "-c", f"echo export JAVA_HOME={JAVA}/ >/etc/default/cloudera-scm-server")
    assert host.survey()["java"] == {"named": JAVA, "running": None, "renamed": {JAVA: "java-11"}}


def test_a_script_that_fails_is_quoted(host):
    host.update("rude", script="echo unlicensed >&2; exit 1")
    host.survey()
    error = host.patch()["error"]
    print(error)
    assert ("unlicensed" in error, "rude" in error, "/var/log/" in error) == (True, True, True)

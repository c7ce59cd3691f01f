"""The real script of the start guard, in a folder. Pacemaker's own tools read a CIB in a file; systemd, the
list of processes, the peer's port and the attribute daemon are played."""

import functools
import os
import re
import shlex
import subprocess
from pathlib import Path
from xml.sax.saxutils import escape

import jinja2

SERVICE = "cloudera-scm-server"
TAG = f'<tags>\n<tag id="cmha-start-guard">\n<obj_ref id="{SERVICE}"/>\n</tag>\n</tags>\n'
_RECORD = {"cmha_served": "cmha-served", "cmha_stopped": "cmha-stopped"}
_FILES = Path(__file__).parents[2] / "cmha/files"
# Each runs in the host's folder
_PLAYED = {
    "pgrep": """
        case $* in
            -P*) cat children ;;
            -f*) grep . typed ;;
            *) [ ! -e cluster-is-stopped ] && echo 1 ;;
        esac""",
    "ps": """
        case $* in
            *pacemakerd) echo '   5' ;;
            *) echo ' 86400' ;;
        esac""",
    "systemctl": """
        case $1 in
            is-system-running) cat system ;;
            list-jobs) cat jobs ;;
            show) case $* in # only of a service that has served is it asked since when it runs
                *InactiveExit*) printf '%s\\n' ActiveState=active "InactiveExitTimestamp=$(date -u)" ;;
                *) echo ActiveState=inactive ;;
            esac ;;
            cancel) echo "$2" >>canceled ;;
        esac""",
    "systemd-run": 'shift && echo "$@" >expiry',
    "bash": "[ -e peers-port-is-open ]",
    "journalctl": "cat systemds-lines",
    "dpkg-query": "cat bin/packages",
    "getent": 'grep " $2\\$" addresses',
    "logger": 'echo "$4" | sed -n s/^MESSAGE=//p >>journal',
    "chroot": 'shift 2 && exec "$@"',
    "sleep": ":",
    "roles-agent": "exit 1",
}


@functools.cache
def render(node, peer, service=SERVICE, has_roles=False, **more):
    is_server = service == SERVICE and not has_roles
    settings = {
        **dict.fromkeys(("service", "units", "resource"), service),
        **{"node": node, "peer": peer, "peers_port": f"{peer}/7180" if is_server else ""},
        **{name: f"salt-run cmha.{name} cms" for name in ("failover", "pause", "resume")},
        **{"recover": "salt-run cmha.recover", "alert_agent": "bin/alert", "spool": "spool"},
        **{"packages": "cloudera-manager-server", "directories": "", "skipped": ""},
        "properties": "/etc/cloudera-scm-server/db.properties" if is_server else "",
        "roles_agent": "bin/roles-agent" if has_roles else "",
        **more,
    }
    loader = jinja2.FileSystemLoader(_FILES.parents[1])
    templates = jinja2.Environment(loader=loader, undefined=jinja2.StrictUndefined)
    quoted = {key: shlex.quote(value) for key, value in settings.items()}
    return templates.get_template("cmha/files/guard/guard.jinja").render(quoted)


class Host:
    def __init__(self, folder, name, peer, tools, has_roles=False):
        self.folder, self.script = folder / name, folder / name / "guard"
        self.notes, self.processes = self.folder / "run/cmha-guard", []
        for each in ("bin", "spool", "run", "var/lib/pacemaker/cib"):
            (self.folder / each).mkdir(parents=True)
        for tool, text in _PLAYED.items():
            self.play(tool, text)
        self.play("alert", (_FILES / "alert.sh").read_text())
        self.write("children", "")
        self.write("system", "running\n")
        self.write("jobs", f"77 {SERVICE}.service start waiting\n")
        for name_of_file in ("typed", "systemds-lines", "addresses"):
            self.write(name_of_file)
        self.write("bin/packages")
        self.write("var/lib/dpkg/status")
        self.write("proc/self/mountinfo", "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n")
        text = render(name, peer, has_roles=has_roles, directories=str(self.folder / "data"))
        files = ("/etc/fstab", "/etc/hosts")
        for path in ("/run/", "/var/", "/etc/cloudera-scm-server/", "/proc/self/", *files):
            text = text.replace(path, f"{self.folder}{path}")
        text = text.replace("\nPATH=", f"\nPATH={self.folder}/bin:{tools}:")
        # a busy machine mustn't look like a tool that hangs
        text = text.replace("TOOL_SECONDS=5", "TOOL_SECONDS=${TOOL_SECONDS:-60}")
        self.script.write_text(re.sub(r"timeout (-s KILL )?[12] ", "timeout 60 ", text))

    def play(self, tool, text):
        self.write(f"bin/{tool}", f"#!/bin/sh\n{text}\n").chmod(0o755)

    def write(self, name, text=""):
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        return path

    def set_cib(self, xml):
        self.write("var/lib/pacemaker/cib/cib.xml", xml)
        self.play("cibadmin", "cat var/lib/pacemaker/cib/cib.xml")

    @property
    def cib(self):
        return self.folder / "var/lib/pacemaker/cib/cib.xml"

    def boot(self):
        """It comes back without its cluster, and its saved CIB is older than the boot."""
        self.write("cluster-is-stopped")
        os.utime(self.folder / "var/lib/pacemaker/cib/cib.xml", (0, 0))

    def executes(self, *words, **environment):
        """Pacemaker's executor has a child with these words and this environment."""
        child = subprocess.Popen(
            ["/bin/sh", "-c", "echo; read -r _", *words],
            env=environment,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        child.stdout.readline()
        self.processes.append(child)
        self.write("children", f"{child.pid}\n")

    def run(self, *words, **environment):
        return subprocess.run(
            ["/bin/sh", self.script, *words],
            cwd=self.folder,
            env={**os.environ, "CIB_file": str(self.cib), **environment},
            capture_output=True,
            text=True,
            check=False,
        )

    def ask(self, **environment):
        """As cmha-guard.service does. Returns ``allows``, ``refuses`` or ``skips``; or ``allows, and logs``
        while it is off."""
        for each in self.refusals:
            each.unlink()
        self.write("journal")
        done = self.run("ask", **environment)
        assert (done.stdout, done.stderr) == ("answered\n", "")
        if self.refusals:
            return "skips" if list(self.notes.glob("refusal.*.skip")) else "refuses"
        return "allows, and logs" if self.journal else "allows"

    @property
    def refusals(self):
        return list(self.notes.glob("refusal.*"))

    @property
    def journal(self):
        return (self.folder / "journal").read_text()


# By what a node has last done with the service: the operation, its status, and its exit code
_OPERATIONS = {
    "started": ("start", 0, 0),
    "starting": ("start", -1, 193),
    "stopping": ("stop", -1, 193),
    "stopped": ("stop", 0, 0),
    "banned": ("stop", 0, 0),
    "failed stop": ("stop", 0, 1),
    "lost": ("start", 0, 0),
}


def _node_state(number, state):
    name = f"cms{number}"
    if state == "unknown":
        return ""
    member = 'in_ccm="true" crmd="online" join="member" expected="member"'
    if state in ("left", "lost"):
        expected = "down" if state == "left" else "member"
        member = f'in_ccm="false" crmd="offline" join="down" expected="{expected}"'
    if state == "unprobed":
        return f'<node_state id="{number}" uname="{name}" {member}/>'
    task, status, code = _OPERATIONS["stopped" if state == "left" else state]
    key = "1:1:0:00000000-0000-0000-0000-000000000000"
    operation = (
        f'<lrm_rsc_op id="{SERVICE}_last_0" operation_key="{SERVICE}_{task}_0" operation="{task}" '
        f'transition-key="{key}" transition-magic="{status}:{code};{key}" on_node="{name}" '
        f'call-id="{status or 5}" rc-code="{code}" op-status="{status}" interval="0"/>'
    )
    failures = "INFINITY" if state in ("banned", "failed stop") else 0
    return f"""<node_state id="{number}" uname="{name}" {member}>
        <transient_attributes id="{number}"><instance_attributes id="a{number}">
        <nvpair id="f{number}" name="fail-count-{SERVICE}#start_0" value="{failures}"/>
        </instance_attributes></transient_attributes>
        <lrm id="{number}"><lrm_resources><lrm_resource id="{SERVICE}" AGENT>
        {operation}
        </lrm_resource></lrm_resources></lrm></node_state>"""


def cib(cms1, cms2, *, agent='class="ocf" provider="cm" type="server"', quorum=1, **properties):
    """Of a pair that prefers cms2. ``cms1``, ``cms2``: the service's state there."""
    pairs = "\n".join(
        f'<nvpair id="{name}" name="{name.replace("_", "-")}" value="{escape(value)}"/>'
        for name, value in {"stonith_enabled": "false", **properties}.items()
        if name not in _RECORD
    )
    of_record = "\n".join(
        f'<nvpair id="cmha-record-{it}" name="{it}" value="{properties[name]}"/>'
        for name, it in _RECORD.items()
        if name in properties
    )
    return f"""<cib validate-with="pacemaker-3.0" have-quorum="{quorum}" epoch="1" admin_epoch="0"
        num_updates="0" dc-uuid="1" crm_feature_set="3.16.1"><configuration>
        <crm_config><cluster_property_set id="options">
        {pairs}
        </cluster_property_set><cluster_property_set id="cmha-record">
        {of_record}
        </cluster_property_set></crm_config>
        <nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>
        <resources><primitive id="{SERVICE}" AGENT/></resources>
        <constraints><rsc_location id="prefers" rsc="{SERVICE}" node="cms2" score="1"/></constraints>
        {TAG}</configuration>
        <status>{_node_state(1, cms1)}
        {_node_state(2, cms2)}</status></cib>""".replace("AGENT", agent)

"""A CIB in a file, for Pacemaker's own tools."""

import os
import subprocess

EMPTY_CIB = """
<cib admin_epoch="0" epoch="1" num_updates="0" crm_feature_set="3.16.1"
     validate-with="pacemaker-3.9" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>
    <resources/>
    <constraints/>
  </configuration>
  <status/>
</cib>
"""


class CibFile:
    """A CIB in a file, on which the tools work as on a live cluster."""

    def __init__(self, path, text=EMPTY_CIB):
        self.path = path
        path.write_text(text)

    def text(self):
        return self.path.read_text()

    def run(self, *command, stdin="", check=True):
        done = subprocess.run(
            command,
            input=stdin,
            timeout=60,
            capture_output=True,
            text=True,
            check=False,
            env={**os.environ, "CIB_file": str(self.path)},
        )
        if check:
            assert done.returncode == 0, done.stderr
        return done.stdout

    def crm(self, *lines):
        """Literal crm commands, up to a wrong one; forced, for their agents aren't installed here."""
        return self.run("crm", "-F", stdin="\n".join(lines))

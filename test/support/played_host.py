"""What the hosts that play one of Cloudera's services for an OCF agent have in common."""

import os
import re

import jinja2


def agent_template(formula, role):
    return jinja2.Environment(loader=jinja2.FileSystemLoader(formula)).get_template(
        f"cmha/files/{role}.jinja"
    )


class PlayedHost:
    """A directory, whose files say what happens, and in which the programs are that an agent calls."""

    def __init__(self, directory):
        self._directory = directory

    def set(self, name, value=""):
        (self._directory / name).write_text(f"{value}\n")

    def assigns(self, **values):
        """Gives the agent's own variables other values: times that a test can wait for, and ports."""
        text = self.script.read_text()
        for name, value in values.items():
            text, count = re.subn(f"(?m)^{name}=.*", f"{name}={value}", text)
            assert count == 1, name
        self.script.write_text(text)

    def _write_other_tools(self):
        self._write_program("bin/journalctl", "#!/bin/sh\n")
        self._write_program("bin/attrd_updater", "#!/bin/sh\n")
        # the other host could take over
        self._write_program("bin/cibadmin", "#!/bin/sh\necho '<node_state/>'\n")
        self._write_program("bin/crm_resource", "#!/bin/sh\necho 10min\n")  # the failure-timeout

    def environment(self):
        return {**os.environ, "PATH": f"{self._directory / 'bin'}:{os.environ['PATH']}"}

    def _write_program(self, name, text):
        path = self._directory / name
        path.parent.mkdir(exist_ok=True, parents=True)
        path.write_text(text)
        path.chmod(0o755)

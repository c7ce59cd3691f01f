"""The supervisor under which Cloudera Manager Agent runs its roles. From release 6 on it is a unit.

The resource agent (``cmha/files/agent.jinja``) has to know the same without Salt.
"""

from __future__ import annotations

import re

OWN_UNIT = "cloudera-scm-supervisord"
# The name that release 6 gives it, and the ordinary supervisor package gives its own
SHARED_UNIT = "supervisord"

CLOUDERAS_PATH = "/(opt/cloudera|cmf/agent|cloudera-scm-agent)/"


def is_clouderas(exec_start: str) -> bool:
    """Whether a unit with this ``ExecStart`` starts Cloudera's supervisor."""
    return re.search(CLOUDERAS_PATH, exec_start) is not None

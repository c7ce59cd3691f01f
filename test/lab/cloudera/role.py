"""Stands for a role of the Cloudera Management Service: a process that says that it lives."""

import os
import sys
from pathlib import Path

import agent_needs
import heart
import role_needs


def begin():
    if agent_needs.ASKS_SERVER:
        role_needs.serve(Path(os.environ["CONF_DIR"]))


heart.live(sys.argv[1], begin, stop_delay=heart.seconds("ROLE_STOP_DELAY"))

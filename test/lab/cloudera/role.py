"""Stands for a role of the Cloudera Management Service: a process that says that it lives."""

import sys

import heart

heart.live(sys.argv[1], stop_delay=heart.seconds("ROLE_STOP_DELAY"))

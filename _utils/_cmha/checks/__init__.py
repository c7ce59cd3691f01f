"""From what hosts report to findings. Nothing here asks a host or changes one."""

"""From pillar to a checked site. Nothing here asks a host or changes one."""

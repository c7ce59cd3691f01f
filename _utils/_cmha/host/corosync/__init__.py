"""Corosync on this host: the daemon, its file, key, ports, logs and quorum device."""

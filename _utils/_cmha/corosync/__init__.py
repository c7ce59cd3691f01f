"""Corosync: its configuration file, key, votes and ports."""

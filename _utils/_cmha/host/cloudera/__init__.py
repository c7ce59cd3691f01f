"""Cloudera's service on this host."""

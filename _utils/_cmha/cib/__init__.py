"""Pacemaker's configuration as data, and the difference between two of them."""

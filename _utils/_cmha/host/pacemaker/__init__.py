"""Pacemaker on this host: its status, its scheduler, resources and their agents."""

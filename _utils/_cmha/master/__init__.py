"""Salt's master: its jobs, bus, caches and locks."""

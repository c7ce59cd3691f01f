"""What the master has a host do."""

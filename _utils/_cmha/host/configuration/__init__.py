"""What pillar declares for this host, and how the live CIB is changed to that."""

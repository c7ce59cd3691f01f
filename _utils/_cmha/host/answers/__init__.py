"""What the master and the state files ask of a host."""

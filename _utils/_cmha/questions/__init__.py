"""What may be asked of a host, and what form the answer has. Master and hosts read the same table."""

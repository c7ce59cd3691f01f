"""Tools with a deadline, services, processes and packages."""

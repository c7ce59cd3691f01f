"""What runs on a host: plain functions, which the execution modules call."""

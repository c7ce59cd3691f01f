"""Fence devices, and how long the cluster waits for a watchdog."""

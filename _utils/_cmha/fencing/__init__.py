"""Fence devices, SBD, and the race between two nodes that fence each other."""

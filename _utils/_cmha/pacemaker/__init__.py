"""Pacemaker's vocabulary, its versions, and the output of its tools."""

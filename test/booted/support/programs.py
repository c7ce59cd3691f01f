"""Debian's own programs on a lab host, for the tests that need them: HAProxy, PostgreSQL, Prometheus."""

from cmhalab import site


def install(lab, host, *packages):
    """`restore` takes them away."""
    site.install(lab.touched(), host, *packages)

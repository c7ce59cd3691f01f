"""
What a text says as an IP address. Pure functions.
"""

import ipaddress


def is_address(text):
    """
    Whether a text is an IP address, and not the name of a host.

    text
        As a file has it.
    """
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True


def family(address):
    """
    ``ipv4`` or ``ipv6``.

    address
        An IP address, as text.
    """
    return "ipv6" if ipaddress.ip_address(address).version == 6 else "ipv4"

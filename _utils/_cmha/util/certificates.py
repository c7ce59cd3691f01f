"""
Certificates, and requests for them, as they travel between hosts: in base64, on one line.

Source: RFC 7468, of the lines around a certificate.
"""

import base64
import contextlib
import tempfile

_BEGIN, _END = "-----BEGIN CERTIFICATE-----", "-----END CERTIFICATE-----"


def encoded(text):
    """
    A certificate without the lines around it; an empty text when there is none.

    text
        As NSS's tools print it. They may write for people above it.
    """
    _, _, after = text.partition(_BEGIN)
    return "".join(after.partition(_END)[0].split())


@contextlib.contextmanager
def in_file(content):
    """
    The path of a file for a tool that reads one, to use with Python's ``with``.

    content
        What is in it, in base64.
    """
    with tempfile.NamedTemporaryFile(prefix="cmha-") as file:
        file.write(base64.b64decode(content))
        file.flush()
        yield file.name

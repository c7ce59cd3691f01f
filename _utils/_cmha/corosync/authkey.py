"""
A new key for Corosync, as the pillar data that ``cmha:corosync:authkey`` takes.

Runs at the master: it takes random bytes, and may run ``gpg``.
"""

import base64
import os
import subprocess
import textwrap

from _cmha.util import programs

_GPG_SECONDS = 60

# Bytes, by major version: what its own corosync-keygen makes (corosync-keygen(8)), and 1.x and 2.x read
_SIZES = {1: 128, 2: 128, 3: 256}


def made(major=3, recipient=None, gnupghome=None):
    """
    Make a key.

    major
        The major version of the Corosync that shall read it: 1, 2 or 3. Each can read a key of 1 or 2.
    recipient
        To whom GPG encrypts it, by id, fingerprint or address; the default is nobody.
    gnupghome
        The directory of GPG's keys.

    Returns YAML, a pillar file that ends with a line break. Raises ValueError with one line when it can't be
    made.
    """
    if major not in _SIZES:
        known = ", ".join(map(str, _SIZES))
        raise ValueError(f"major is {major!r}, but must be one of {known}")
    text = base64.encodebytes(os.urandom(_SIZES[major])).decode()
    head = ""
    if recipient:
        text, head = _encrypted(text, str(recipient), gnupghome), "#!yaml|gpg\n\n"
    return f"{head}cmha:\n  corosync:\n    authkey: |\n{textwrap.indent(text, ' ' * 6)}"


def _encrypted(text, recipient, gnupghome):
    command = ["gpg", "--batch", "--no-tty", "--trust-model", "always", "--armor", "--encrypt"]
    if gnupghome:
        command += ["--homedir", gnupghome]
    try:
        # the key goes by standard input: a command line is everybody's to read
        done = programs.run([*command, "--recipient", recipient], _GPG_SECONDS, text)
    except subprocess.TimeoutExpired:
        raise ValueError(f"gpg didn't answer within {_GPG_SECONDS} s") from None
    except OSError as error:
        raise ValueError(f"gpg can't be run on this master: {error.strerror}") from None
    if done.returncode != 0:
        said = " ".join(done.stderr.split())
        raise ValueError(f"gpg failed to encrypt for {recipient} (keys in {gnupghome}): {said}")
    return done.stdout

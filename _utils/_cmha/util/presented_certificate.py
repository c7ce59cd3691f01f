"""The certificate that a TLS port presents, also to a client that it then refuses. Source: RFC 5246, 7.4."""

from __future__ import annotations

import contextlib
import socket
import ssl

from _cmha.util import tcp, x509

_HANDSHAKE_RECORD, _CERTIFICATE_MESSAGE = 22, 11
_MOST_BYTES = 256 * 1024


def read_end(name: str, port: int, seconds: float) -> int | None:
    """When it expires, in seconds since 1970; ``None`` where the port speaks no TLS. Nothing is verified."""
    try:
        with tcp.connect(name, port, seconds) as plain:
            der = _shake_hands(plain, name)
        return x509.read_der(der).ends if der else None
    except (OSError, OverflowError, ValueError, IndexError):
        return None


def _shake_hands(plain: socket.socket, name: str) -> bytes | None:
    """Python shows a certificate only after a whole handshake. Before TLS 1.3 a server that wants the
    client's certificate breaks the handshake off, and has by then sent its own in the clear."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    incoming, outgoing, received = ssl.MemoryBIO(), ssl.MemoryBIO(), b""
    client = context.wrap_bio(incoming, outgoing, server_hostname=name)
    with contextlib.suppress(OSError):
        while len(received) < _MOST_BYTES:
            with contextlib.suppress(ssl.SSLWantReadError):
                client.do_handshake()
                with contextlib.suppress(OSError):
                    plain.sendall(outgoing.read())
                return client.getpeercert(binary_form=True)
            plain.sendall(outgoing.read())
            if not (more := plain.recv(_MOST_BYTES)):
                break
            received += more
            incoming.write(more)
    return _find_in_clear(received)


def _find_in_clear(received: bytes) -> bytes | None:
    messages = b""
    while len(received) > 5 and received[0] == _HANDSHAKE_RECORD:
        end = 5 + int.from_bytes(received[3:5], "big")
        messages, received = messages + received[5:end], received[end:]
    while len(messages) > 4:
        end = 4 + int.from_bytes(messages[1:4], "big")
        if messages[0] == _CERTIFICATE_MESSAGE:
            # after the length of the chain come the length of the server's own certificate, and its bytes
            return messages[10 : 10 + int.from_bytes(messages[7:10], "big")]
        messages = messages[end:]
    return None

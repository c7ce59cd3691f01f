"""The end of the certificate that a TLS port on loopback presents."""

import contextlib
import socket
import ssl
import threading
import time

import cloudera_host
import pytest
from cryptography.hazmat.primitives import serialization

from _cmha.util import presented_certificate


def end_at(answer):
    with socket.create_server(("127.0.0.1", 0)) as listener:

        def serve():
            with contextlib.suppress(OSError), listener.accept()[0] as client:
                answer(client)

        threading.Thread(target=serve, daemon=True).start()
        return presented_certificate.read_end(*listener.getsockname(), 10)


@pytest.mark.parametrize("version", [ssl.TLSVersion.TLSv1_2, ssl.TLSVersion.TLSv1_3])
@pytest.mark.parametrize("of_clients", [ssl.CERT_NONE, ssl.CERT_REQUIRED])
def test_an_expired_certificate_is_read_also_where_the_client_is_refused(
    tmp_path, version, of_clients
):
    key = cloudera_host._key("cms").private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    (tmp_path / "pem").write_text(cloudera_host.certificate("cms", days=-2) + key.decode())
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "pem")
    context.maximum_version, context.verify_mode = version, of_clients
    end = end_at(lambda client: context.wrap_socket(client, server_side=True).close())
    assert round((end - time.time()) / 86400) == -2


@pytest.mark.parametrize(
    "said", [b"", b"HTTP/1.1 400 Bad Request\r\n\r\n", b"\x16\x03\x03\x00\x09\x0b\0\0\x05junk!"]
)
def test_a_port_without_tls_has_none(said):
    assert end_at(lambda client: (client.recv(4096), client.sendall(said))) is None

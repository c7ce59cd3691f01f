"""corosync-qnetd's authority: its certificate, and what it signs."""

import base64
import fcntl
import os
import subprocess

import pytest
from salt.exceptions import CommandExecutionError

EXPORTED = (
    "Certificate:\n    Data:\n"
    "-----BEGIN CERTIFICATE-----\nQUJD\nREVG\n-----END CERTIFICATE-----\n\nTrust:\n"
)


def request(subject, *options):
    new = "openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null"
    command = [*new.split(), "-outform", "der", "-subj", subject, *options]
    return base64.b64encode(
        subprocess.run(command, check=True, capture_output=True).stdout
    ).decode()


@pytest.fixture
def ran():
    return []


def somebody_else_waits(directory):
    """Whether another process could not have the tool count now: it would get the same serial number."""
    other = os.open(directory, os.O_RDONLY)
    try:
        fcntl.flock(other, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return True
    finally:
        os.close(other)
    return False


@pytest.fixture
def qnetd(load_file, tmp_path, ran):
    def run(command, **options):
        assert options["python_shell"] is False
        assert somebody_else_waits(tmp_path)
        with open(command[3], "rb") as file:
            ran.append((command[:3], file.read(), command[4:]))
        name = command[5]
        if name == "bad":
            return {"retcode": 1, "stdout": "", "stderr": "no\nsuch"}
        made = {"nothing": None, "empty": b""}.get(name, b"\x30certificate")
        if made is not None:
            (tmp_path / f"cluster-{name}.crt").write_bytes(made)
        return {"retcode": 0, "stdout": "", "stderr": ""}

    module = load_file("host/corosync/cmha_qnetd.py", salt={"cmd.run_all": run}, grains={"id": "q"})
    module._DIRECTORY = str(tmp_path)
    return module


def test_the_authority(qnetd, tmp_path):
    (tmp_path / "qnetd-cacert.crt").write_text(EXPORTED)
    assert qnetd.authority() == "QUJDREVG"


def test_no_authority(qnetd):
    with pytest.raises(
        CommandExecutionError, match="^q: corosync-qnetd has no certificate authority on this host"
    ):
        qnetd.authority()


def test_a_request_is_signed(qnetd, ran):
    asked = request("/CN=cmf")
    answer = qnetd.sign(asked, "cmf")
    assert base64.b64decode(answer) == b"\x30certificate"
    assert ran == [
        (["corosync-qnetd-certutil", "-s", "-c"], base64.b64decode(asked), ["-n", "cmf"])
    ]


def test_two_are_signed_one_after_the_other(qnetd, tmp_path):
    qnetd.sign(request("/CN=cmf"), "cmf")
    assert not somebody_else_waits(tmp_path)


def test_a_host_without_the_authority_s_directory_says_what_its_tool_says(qnetd, tmp_path):
    qnetd._DIRECTORY = str(tmp_path / "nowhere")
    qnetd.__salt__["cmd.run_all"] = lambda command, **_: {
        "retcode": 1, "stdout": "", "stderr": "no authority",
    }  # fmt: skip
    with pytest.raises(CommandExecutionError, match="failed to sign the request: no authority"):
        qnetd.sign(request("/CN=cmf"), "cmf")


def test_a_request_that_is_not_signed(qnetd):
    with pytest.raises(
        CommandExecutionError,
        match="^q: corosync-qnetd-certutil failed to sign the request: no such",
    ):
        qnetd.sign(request("/CN=bad"), "bad")


@pytest.mark.parametrize("name", ["nothing", "empty"])
def test_a_tool_that_makes_nothing_and_says_nothing(qnetd, tmp_path, name):
    (tmp_path / f"cluster-{name}.crt").write_bytes(b"another node's")
    with pytest.raises(
        CommandExecutionError, match="^q: corosync-qnetd-certutil failed to sign the request: "
    ):
        qnetd.sign(request(f"/CN={name}"), name)


@pytest.mark.parametrize("name", ["../x", "", "a b"])
def test_a_name_that_is_a_path_is_none(qnetd, ran, name):
    with pytest.raises(CommandExecutionError, match="isn't a valid cluster_name"):
        qnetd.sign("QUJD", name)
    assert ran == []


@pytest.mark.parametrize(
    "asked",
    [
        ["/CN=west"],
        ["/CN=cmf2"],
        ["/CN=cmf/CN=west"],
        ["/CN=cmf+CN=west"],
        ["/O=cmf"],
        ["/CN=cmf", "-addext", "subjectAltName=DNS:west"],
    ],
    ids=" ".join,
)
def test_a_request_for_another_cluster_is_refused(qnetd, ran, asked):
    with pytest.raises(
        CommandExecutionError,
        match="^q: the certificate request wasn't signed, because its subject isn't exactly CN=cmf",
    ):
        qnetd.sign(request(*asked), "cmf")
    assert ran == []


@pytest.mark.parametrize("text", ["", "QUJD", "no base64"])
def test_what_is_no_request_is_refused(qnetd, text):
    with pytest.raises(CommandExecutionError, match="isn't exactly CN=cmf"):
        qnetd.sign(text, "cmf")


# certutil -R -s CN=cmf, as Corosync's tool calls it
OF_NSS = """
MIICUzCCATsCAQAwDjEMMAoGA1UEAxMDY21mMIIBIjANBgkqhkiG9w0BAQEFAAOCAQ8AMIIBCgKCAQEA6ibH425OeoQL8v1qdQfw
uGB38EIXBqKeefPWgmMQLPA8CN9Kf7TfwTy5pJ3PPw6nDv7N47tNZaFBK44AVZnjItCBNO7/8Bq1nbnGa1IVx9mZhdAJi7lwaEr5
aynbdOAxBD4zPnHuOB0VL+U0Zf6eUIh+6NIjMv/reOmjMsN1DIJyN+JS8F3AZkTMWTa6L0WZeoUQzIBZyrLQEnJxQ4OTV+Y6fcav
CIFEuf9qFn1z3WJ2A8K/sYCuR0LrNSr4hfE7re2Gtk8ERf8e0IbLtt9zJpaHiPJOOGjN+wKsQFjrs4hCwopyImvgGEhx7tNWMzmL
b+qnE13+WB00NU7ZMnpjSQIDAQABoAAwDQYJKoZIhvcNAQELBQADggEBAL+wl61T8I/YQUZzNulFRjadhiNGlEAdEcJZR0EPNTF9
zgN+cIUwG96U8uHS9EBdI2P2dmHyytSCyCURYrfk/ns1kj99ut/adEFw+VjRcEWlyfp0SQyx/SrSq4U23w4rFZOI98zLD18X1YYN
32NOdWBodk8JcNatPOHceBcltON9oWoXgc6bnUgab4U+eDe1Y5o+ocYmTU4v3GcLj2gO1ufCdPlu9p7xzwQ4qSRQZkmYuwGQtUuB
ONrictH4sHWazK/TQ/IDeA2eKCy3tSLNYCbFI9bcXIvfUK9BLYCPpdZclRz/fF0xAj1t+zh3u3wGJq1RP4BG6W4HzIJsEnS47Ew=
"""


def test_the_request_of_corosyncs_tool_is_signed(qnetd):
    assert qnetd.sign("".join(OF_NSS.split()), "cmf")

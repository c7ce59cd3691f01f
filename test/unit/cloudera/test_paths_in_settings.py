"""Paths that a host cuts from its settings, where a typing error may have joined them to a password."""
# ruff: noqa: F811 (the fixture is imported)

import json

import pytest
from cloudera_host import DEFAULTS, PROPERTIES, world  # noqa: F401
from hypothesis import given
from hypothesis import strategies as st

from _cmha.cloudera import needs_server
from _cmha.cloudera.host_files import HostFiles

SECRET = "S3cret"
URL = "com.cloudera.cmf.orm.hibernate.connection.url=jdbc:mysql://db/scm?"
FILES = ("sslrootcert", "sslcert", "sslkey", "serverSslCert", "trustCertificateKeyStoreUrl")
PASSWORDS = ("password", "sslpassword", "trustCertificateKeyStorePassword")
SEPARATORS = ("&", ";", "?", ",", " ", "&amp;", "%26", "#", ":", "|", "/", "&&", "")

paths = st.from_regex(r"(/[a-z][a-z0-9_.-]{0,8}){1,3}", fullmatch=True)
passwords = st.builds(
    lambda before, after: f"{before}{SECRET}{after}", *[st.text("ab1/;?,=&. -", max_size=4)] * 2
)
options = st.one_of(
    st.builds("{}={}{}".format, st.sampled_from(FILES), st.sampled_from(("", "file:")), paths),
    st.builds("{}={}".format, st.sampled_from(PASSWORDS), passwords),
    st.just("useSSL=true"),
)


class Host(HostFiles):
    """It has only the settings that it is given."""

    def __init__(self, properties="", defaults=""):
        object.__setattr__(self, "_files", {PROPERTIES: properties, DEFAULTS: defaults})

    def read(self, path, limit=0):
        return self._files.get(path, "").encode()

    def file(self, path, use, by_root=False):
        return {"fault": "is missing"}


def paths_of(**settings):
    return needs_server.find_files(Host(**settings)).keys() - {PROPERTIES, DEFAULTS}


@given(st.lists(st.tuples(options, st.sampled_from(SEPARATORS)), min_size=2, max_size=5))
def test_no_path_of_a_url_carries_a_password(parts):
    url = URL + "".join(option + separator for option, separator in parts)
    assert [each for each in paths_of(properties=url) if SECRET in each] == []


@given(paths, st.sampled_from("&;?,"), st.sampled_from(FILES), st.sampled_from(PASSWORDS))
def test_the_path_before_a_wrong_separator_is_still_checked(path, separator, file, password):
    assert paths_of(properties=f"{URL}{file}={path}{separator}{password}={SECRET}") == {path}


@pytest.mark.parametrize("separator", [";", ",", "?", "&", ":"])
@pytest.mark.parametrize("password", [SECRET, f"password={SECRET}", f"password:{SECRET}"])
@pytest.mark.parametrize(
    "setting",
    [
        'CMF_JAVA_OPTS="-Djavax.net.ssl.keyStore=/opt/a.jks{}"',
        'CMF_JAVA_OPTS="-javaagent:/opt/a.jar{}"',
        "com.cloudera.cmf.db.password_script=/opt/a.sh{}",
        URL + "sslkey=/opt/a.key{}",
    ],
)
def test_no_other_path_carries_a_password(setting, password, separator):
    text = setting.format(separator + password)
    assert SECRET not in str(paths_of(properties=text, defaults=text))


@pytest.mark.parametrize("variable", ["JAVA_HOME", "CMF_JDBC_DRIVER_JAR"])
@pytest.mark.parametrize("between", ["\n", " ", ";"])
def test_a_misplaced_quote_puts_no_password_into_a_path(world, variable, between):
    text = f'export {variable}="/opt/x{between}CMF_OPTS=-Dpassword={SECRET}"\n'
    report = world.status("server", [lambda _, b: b.add(DEFAULTS, text)])
    assert SECRET not in json.dumps([world.needs, report])


@pytest.mark.parametrize(
    ("text", "health"),
    [
        ('export CMF_JAVA_OPTS="-Xmx2G"\n', "poor"),
        ("# Java\nexport JAVA_HOME=/usr/java/jdk\n", "poor"),
        ("if true; then\n  export CMF_JAVA_OPTS=-Da=b\nfi\n", "poor"),
        # the server starts with this one
        ('export CMF_JAVA_OPTS="-Xmx2G -Da=b"\n\n', "good"),
    ],
)
def test_windows_line_ends_in_the_defaults_get_one_line(world, text, health):
    def write(active, standby):
        active.write(DEFAULTS, text)
        standby.write(DEFAULTS, text.replace("\n", "\r\n"))

    report = world.status("server", [write])
    (line,) = [
        each
        for each in report["problems"] + report["outlook"]
        if each != "if a dies, cm starts on b"
    ]
    assert f"{DEFAULTS} has Windows line ends" in line
    assert report["health"] == health


def test_a_windows_line_end_in_a_comment_is_harmless(world):
    report = world.status("server", [lambda _, b: b.add(DEFAULTS, "# pasted\r\n")])
    assert "Windows" not in json.dumps(report)

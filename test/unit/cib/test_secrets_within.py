"""Secrets within a value, such as mount options or a URL: on each way out of a host, and back in."""

import json

import pytest

from _cmha.cib import configuration, declaration
from _cmha.pacemaker.values import InvalidCib
from _cmha.util import masking

SECRETS = [
    "username=cm,password=S3cret",
    "vers=3.0,pass=a b,,S3cret,ro",
    "user=cm%S3cret",
    "name=admin,secret=S3cret==",
    "https://bot:S3cret@chat.example.com/hook",
    "https://bot:a/b@S3cret@chat.example.com/hook",
    "https://S3cret@chat.example.com/hook",
    "amqp://:S3cret@broker",
    "https://chat.example.com/hook?channel=ops&token=S3cret",
    "https://chat.example.com/hook?api_key=S3cret",
    "https://hooks.slack.com/services/T0/B0/S3cret",
    "jdbc:mysql://db/scm?trustCertificateKeyStorePassword=S3cret",
    "jdbc:oracle:thin:scm/S3cret@db:1521/scm",
    "host=db user=cm password = 'S3cret'",
    "PGPASSWORD=S3cret psql",
    "-Xmx1G -Djavax.net.ssl.keyStorePassword=S3cret",
    "--user cm --password S3cret",
    "/usr/bin/mysql -ucm -pS3cret",
    "ipmitool -p 623 -U cm -P S3cret",
    "curl -u cm:S3cret https://cms/",
    "curl -H 'Authorization: Basic S3cret'",
    '{"user": "cm", "password": "S3cret"}',
]
HARMLESS = [
    "hard,nolock,_netdev,sec=krb5",
    "credentials=/etc/cifs.cred,vers=3.0",
    "ssh://root@backup:22/data",
    "https://chat.example.com:8443/rooms/ops@example.com",
    "ops@example.com",
    "key-1:vm1;pw-cms2=vm2;secret-cms3:vm3",
    "bypass=1,passno=2,monkey=3,passive=1",
    "mkdir -p /run/x",
    "mysql -h db -P 3306",
    "--password-file /etc/x --no-password --quiet",
    "version=1&by=ann&reason=new%20password:%20soon",
    "*** ******** ***",
]


def declared(value):
    return {
        "primitives": {
            "fs": {
                "agent": "ocf:heartbeat:Filesystem",
                "params": {"fstype": "cifs", "options": value},
            }
        },
        "groups": {"cm": ["fs"]},
        "alerts": {
            "chat": {"path": "/bin/chat", "recipients": {"ops": value, "log": "/var/log/x"}}
        },
    }


def cib_with(value):
    empty = configuration.empty().replace("pacemaker-1.2", "pacemaker-3.9")
    return configuration.difference(empty, declared(value))["xml"]


@pytest.mark.parametrize("value", SECRETS)
def test_a_query_and_a_plan_show_none(value):
    cib = cib_with(value)
    changes = configuration.difference(cib, declared(value.replace("S3cret", "S3cret2")))["changes"]
    assert len(changes) == 2
    masked = configuration.masked_xml(cib)
    assert "S3cret" not in masked + json.dumps([changes, configuration.masked(declared(value))])
    assert configuration.masked_xml(masked) == masked


@pytest.mark.parametrize("value", SECRETS)
def test_an_export_leaves_the_value_out_with_a_note(value):
    cib = cib_with(value)
    found = configuration.export(cib)
    assert found["primitives"]["fs"]["params"] == {"fstype": "cifs"}
    assert list(found["alerts"]["chat"]["recipients"]) == ["log"]
    assert found["left_out"] == [
        "alerts:chat:recipients:ops: contains a secret",
        "primitives:fs:params:options: contains a secret",
    ]
    assert configuration.difference(cib, found)["changes"] == {}
    # adopt has only the masked CIB
    assert configuration.export(configuration.masked_xml(cib)) == found
    assert configuration.export(cib, secrets=True)["primitives"]["fs"]["params"]["options"] == value


@pytest.mark.parametrize("section", ["primitives", "alerts"])
@pytest.mark.parametrize("value", SECRETS)
def test_a_mask_is_never_applied(value, section):
    with pytest.raises(InvalidCib, match="contains a masked secret instead of the real value"):
        declaration.check({section: configuration.masked(declared(value))[section]})


@pytest.mark.parametrize("value", HARMLESS)
def test_a_value_without_one_stays(value):
    cib = cib_with(value)
    assert configuration.masked_xml(cib) == cib
    assert configuration.export(cib) == configuration.export(cib, secrets=True)


@pytest.mark.parametrize("value", SECRETS)
def test_an_error_that_quotes_the_value_shows_none(value):
    assert "S3cret" not in masking.without_secrets("a:b", f"is {value!r}, but must be a mapping")


def test_no_digest_of_parameters_leaves_with_a_query():
    digests = " ".join(f'{name}-digest="0123abcd"' for name in ("op", "op-restart", "op-secure"))
    status = (
        f'<status><lrm_rsc_op id="a" last-rc-change="17" {digests}/>'
        '<nvpair id="b" name="#digests-all" value="fence:fence_scsi:0123abcd"/></status>'
    )
    masked = configuration.masked_xml(configuration.empty().replace("<status/>", status))
    assert "0123abcd" not in masked
    assert 'last-rc-change="17"' in masked

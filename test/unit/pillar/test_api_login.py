"""The login to Cloudera Manager's API in pillar, and where its password must not get."""

import pytest
from pillars import with_

from _cmha.pillar import api_login, site, site_list, spelling
from _cmha.util.errors import SiteError

PASSWORD = " hunter2 &;$"
API = {"url": "https://cms.example.com:7183/", "username": "reader", "password": PASSWORD}


def test_the_password_is_taken_as_written_and_is_in_no_model(site_model):
    pillar = with_("api", {**API, "ca_file": " /etc/pki/cm.pem "})
    login = api_login.read(spelling.normalize(pillar))
    assert (login.url, login.password, login.ca_file) == (
        API["url"][:-1],
        PASSWORD,
        "/etc/pki/cm.pem",
    )
    assert "hunter2" not in repr([login, site_model(pillar)])


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        ({"url": "https://reader:hunter2@cms:7183"}, "url: must be a URL without credentials"),
        ({"url": "cms.example.com:7183"}, "url: must be a URL"),
        ({"url": "https://cms:99999"}, "url: must be a URL"),
        ({"url": "https://cms:7183/api/v19"}, "url: must be a URL"),
        ({"url": "http://cms:7180", "ca_file": "/ca.pem"}, "url: doesn't use TLS"),
        ({"username": "reader:hunter2"}, "username: must be the name"),
        ({"password": 20252}, "password: must be text; put the password in quotes"),
        ({"password": ["hunter2"]}, "password: must be text"),
        ({"password": "-----BEGIN PGP MESSAGE-----\nhunter2"}, "password: is still encrypted"),
        ({"passwd": "hunter2"}, "passwd: unknown key; did you mean password?"),
        ({"ca_file": "ca.pem"}, "ca_file: is 'ca.pem', but must be an absolute path"),
    ],
)
def test_a_mistake_is_one_line_without_the_password(site_model, changes, said):
    with pytest.raises(SiteError) as error:
        site_model(with_("api", {**API, **changes}))
    assert str(error.value).startswith(f"pillar cmha:api:{said}")
    assert "hunter2" not in str(error.value)
    assert "20252" not in str(error.value)


def test_half_a_login_and_one_in_a_pair(site_model):
    with pytest.raises(SiteError, match="cmha:api:username: is missing"):
        site_model(with_("api", {"url": API["url"], "password": PASSWORD}))
    with pytest.raises(SiteError, match="it belongs under cmha$"):
        site_model(with_("pairs:mgmt:api", API))


@pytest.mark.parametrize("key", ["password", "passwd"])
def test_the_digest_of_pillar_confirms_no_guess(key):
    def digest(**more):
        return site.digest(with_("api", {**API, **more}))

    assert digest(**{key: "one"}) == digest(**{key: "another"})
    assert len({digest(), digest(username="other"), digest(password=1)}) == 3


def test_only_around_the_server_hosts_ask_the_api_and_mgmts_first(site_model):
    cms, mgmt = site_list.outline(site_model(with_("api", API)))["pairs"]
    assert cms["api_hosts"] == [node["id"] for node in mgmt["nodes"] + cms["nodes"]]
    without = site_list.outline(site_model(with_("site", "east")))["pairs"]
    assert [each["api_hosts"] for each in (mgmt, *without)] == [[], [], []]

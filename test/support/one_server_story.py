"""The blocks of docs/one-server.md in their order, there and back, on the hosts of chrooted_site."""

import chrooted_site
import one_server_page as page
import pytest
from chrooted_site import HOSTS
from wording import has_facts

SERVER = "cloudera-scm-server"


def on_hosts(heading):
    scripts = [each for block in page.blocks(heading) for each in page.scripts(block)]
    return [each for each in scripts if each[0] != "master"]


def named(name, scripts):
    return {f"{name}{'abcd'[number]}": each for number, each in enumerate(scripts)}


def in_step(step):
    return named(step, on_hosts(page.HEADINGS[step]))


(_CHECK_OLD,) = on_hosts(page.CHECK)
CHECKS = {
    "check cms1": _CHECK_OLD,
    **{f"check {host}": (host, page.CHECK_OF_NEW_HOSTS) for host in HOSTS[1:]},
}
EARLY_WAY_BACK, *_LATE = on_hosts("The way back")
LEAVING, FETCH = named("leave ", _LATE[:-1]), _LATE[-1]
BLOCKS = {
    **{name: each for step in page.HEADINGS for name, each in in_step(step).items()},
    **LEAVING,
    "fetch": FETCH,
    "cancel": EARLY_WAY_BACK,
}
# What happens between the blocks, as commands of the stand-ins
OTHERWISE = {
    "stop the old roles": ("cms1", "console stop-roles"),
    "start the new roles": ("mgmt1", "console start-roles"),
    "stop the new roles": ("mgmt1", "console stop-roles"),
    "start the roles at home": ("cms1", "console start-roles"),
}
STORY = [
    *CHECKS,
    "stop the old roles",
    *(name for step in (4, 5, 6, 7, 8) for name in in_step(step)),
    "start the new roles",
    *in_step(10),
    "stop the new roles",
    *LEAVING,
    "fetch",
    "start the roles at home",
]


def do(site, name):
    return site.run(*{**BLOCKS, **CHECKS, **OTHERWISE}[name])


def follow(site, names):
    for name in names:
        do(site, name)


def from_on(name):
    return STORY[STORY.index(name) :]


def assert_refused(site, name, *facts):
    """With one line of its own, and without a change."""
    before = site.everything()
    typed = site.type(*{**BLOCKS, **CHECKS}[name])
    assert site.everything() == before, typed.printed
    assert typed.code != 0
    assert has_facts(typed.printed.splitlines()[-1], " … ".join(facts)), typed.printed


def assert_single_server(site):
    """It runs on its own disk, and has never seen old data; nor have the roles."""
    site.run(
        "cms1", f"systemctl is-active {SERVER} && systemctl stop {SERVER} && console start-roles"
    )
    assert site.troubles() == []
    for host in HOSTS:
        assert "nfs" not in site.path(host, "/etc/fstab").read_text()
        assert "/media" not in site.path(host, "/mounts").read_text()


@pytest.fixture(scope="module")
def saved(tmp_path_factory):
    """The site as it is before each entry of the story, and at its end."""
    if why := chrooted_site.why_not_here():
        pytest.skip(why)
    top = tmp_path_factory.mktemp("sites")
    site, sites = chrooted_site.single_server(top / "story"), {}
    for number, name in enumerate(STORY):
        sites[name] = site.copy(top / str(number))
        do(site, name)
    return {**sites, "the end": site}


@pytest.fixture
def before(saved, tmp_path):
    return lambda name: saved[name].copy(tmp_path / str(len(list(tmp_path.iterdir()))))

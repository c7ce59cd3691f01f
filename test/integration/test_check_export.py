"""What the recipe for shared directories checks before a mount, on the hosts of chrooted_site."""

import chrooted_site
import pytest
from wording import has_facts

STORE, SETTINGS = "/var/lib/cloudera-host-monitor", "/etc/cloudera-scm-agent"
FURTHER = "/opt/cloudera/parcel-repo"
DATA = "echo history >$own/data"
COPY = "cp -a $own/. $export"
OLDER = "touch --date=yesterday $export/*"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    if why := chrooted_site.why_not_here():
        pytest.skip(why)
    return chrooted_site.single_server(tmp_path_factory.mktemp("site"))


def check(site, directory, *preparations):
    """On mgmt1, where the directory and its export are empty before the preparations."""
    lines = [
        f"own='{directory}' export='/world/media{directory}'",
        'rm -rf "$own" "$export"; mkdir -p "$own" "$export"',
        *preparations,
        '/formula/files/check-export.sh "$own" "nfs.example.com:/media$own" nfs hard,nofail',
        'code=$?; ! mountpoint -q "$own" || umount "$own"; (exit $code)',
    ]
    typed = site.type("mgmt1", "\n".join(lines))
    assert site.path("mgmt1", "/mounts").read_text() == ""
    return typed


HARMFUL = {
    "no export": (STORE, [DATA, "rmdir $export"], "can't be mounted"),
    "no copy": (STORE, [DATA], "empty"),
    "no copy of the agent's settings": (SETTINGS, [DATA], "empty"),
    "a trial copy": (STORE, [DATA, COPY, OLDER], f"{STORE}/data … newer"),
    "the service runs": (STORE, [DATA, COPY, "exec 7<$own/data"], "open"),
    "a local disk": (STORE, [DATA, COPY, "mount --bind /world/disks $own"], "file system"),
    "another uid": (STORE, [DATA, COPY, "chown 612:497 $export"], "uid 612 … uid 497"),
    "another gid": (STORE, [DATA, COPY, "chown 497:612 $export"], "gid 612 … gid 497"),
    "another uid, and no data yet": (STORE, ["chown 612:612 $export"], "uid 612 … uid 497"),
    "another uid in a further one": (FURTHER, ["chown 612:612 $export"], "uid 612 … uid 497"),
    "a blank": ("/data/host monitor", [], "not_mounted_here"),
}
HARMLESS = {
    "a fresh copy": (STORE, [DATA, COPY]),
    "a role that has never run": (STORE, []),
    "the same ids": (STORE, [DATA, COPY, "chown 497:497 $export"]),
    "root's group": (STORE, [DATA, COPY, "chown 497:0 $export"]),
    "a further one with another group": (FURTHER, ["chown 497:1000 $export"]),
    "a further one that a user shares": (FURTHER, ["chown 1000:497 $export", "chmod 775 $export"]),
    "no directory yet": (STORE, ["rmdir $own"]),
    "the files of a home": (STORE, ["echo . >$own/.bashrc", "touch $own/empty"]),
    "the export has been in use since": (STORE, [DATA, COPY, "touch --date=yesterday $own/*"]),
    "a second host whose package is newer": (SETTINGS, [DATA, COPY, OLDER]),
    "an NFS server without fractions of a second": (
        STORE,
        [DATA, COPY, "touch --date=@1000.9 $own/*", "touch --date=@1000 $export/*"],
    ),
}


@pytest.mark.parametrize(("directory", "preparations", "facts"), HARMFUL.values(), ids=HARMFUL)
def test_a_mount_that_would_hide_data_is_refused(site, directory, preparations, facts):
    typed = check(site, directory, *preparations)
    assert typed.code == 1
    assert has_facts(typed.printed, f"{directory} … {facts}"), typed.printed


@pytest.mark.parametrize(("directory", "preparations"), HARMLESS.values(), ids=HARMLESS)
def test_any_other_mount_is_allowed(site, directory, preparations):
    assert check(site, directory, *preparations) == (0, "")


def test_the_advice_aligns_the_ids_and_the_hosts_own_files(site):
    site.give_ids("mgmt1", 612, 613)
    site.run("mgmt1", "install -d -o 612 -g 613 /var/log/cloudera-scm-firehose")
    advice = check(site, STORE, "chown 497:497 $export").printed.rpartition("run: ")[2]
    site.run("mgmt1", advice)
    assert check(site, STORE, "chown 497:497 $export") == (0, "")
    assert site.run("mgmt1", "stat --format=%u:%g /var/log/cloudera-scm-firehose") == "497:497"

"""The blocks of docs/one-server.md, typed with a slip: twice, at another time, or without what they rely on.

No data may be hidden or lost, and no service may start on old data. The hosts are those of chrooted_site.
"""
# ruff: noqa: F811 (the fixtures are imported)

import re

import one_server_page as page
import pytest
from chrooted_site import (
    HOSTS,
    NEW_DATABASE,
    OLD_DATABASE,
    PARCELS,
    PROPERTIES,
    SERVER_DIRECTORY,
    STORES,
)
from one_server_story import (  # noqa: F401
    BLOCKS,
    CHECKS,
    LEAVING,
    SERVER,
    STORY,
    assert_refused,
    assert_single_server,
    before,
    do,
    follow,
    from_on,
    saved,
)

CIB = "/var/lib/pacemaker/cib/cib.xml"
ESSENTIAL = re.compile(r"/mounts$|/run/active/|^world/(databases|newest|troubles)")
# Before which other entries of the story a block has all that it relies on, and so does its work
ALSO_ALLOWED = {
    # step 5 stops the server itself
    "5a": {"4a"},
    "5b": {"5a"},
    # step 5 may be done late
    "6a": {"5b", "5a"},
    # a host that has left may join again
    "8a": {"leave b", "leave c", "fetch"},
    "8b": {"leave c", "fetch"},
    "10a": {"7a", "8a", "8b", "start the new roles", "fetch"},
    # the way back may begin at any time
    "leave a": {"8b", "start the new roles"},
    "leave b": {"start the new roles", "10a", "10b", "stop the new roles", "leave a"},
    "leave c": {"stop the new roles", "leave a", "leave b"},
    "fetch": {"7a", "8a"},
    "cancel": {"5a", "5b", "6a"},
}


def assert_is_as(site, other):
    """In the mounts, the running services, the databases, and what the services have written."""

    def essence(each):
        everything = each.everything().items()
        return {path: content for path, content in everything if ESSENTIAL.search(path)}

    assert essence(site) == essence(other)


def test_typed_in_their_order_the_blocks_lead_there_and_back(before):
    assert_single_server(before("the end"))


@pytest.mark.parametrize("point", ["check cms1", *from_on("stop the old roles"), "the end"])
def test_at_any_other_time_a_block_changes_nothing(before, point):
    """That includes a second time, and each time at which an earlier step is missing."""
    site = before(point)
    earlier, changers = site.everything(), set()
    for name in BLOCKS.keys() - {point}:
        site.type(*BLOCKS[name])
        if site.everything() != earlier:
            assert site.troubles() == [], name
            changers.add(name)
            site = before(point)
    assert changers == {name for name, points in ALSO_ALLOWED.items() if point in points}


@pytest.mark.parametrize("name", BLOCKS)
def test_on_another_host_a_block_changes_nothing(before, name):
    site = before({"cancel": "6a"}.get(name, name))
    own, script = BLOCKS[name]
    # each of the new hosts leaves with the same command, and either MGMT host may be the first
    equal = ("cms2", "mgmt1", "mgmt2") if name in LEAVING else ("mgmt2",) if name == "8a" else ()
    earlier = site.everything()
    for host in set(HOSTS) - {own, *equal}:
        assert site.type(host, script).code != 0
        assert site.everything() == earlier, host


@pytest.mark.parametrize("name", [name for name in BLOCKS if "nfs.example.com" in BLOCKS[name][1]])
def test_without_the_nfs_server_a_block_changes_nothing(before, name):
    site = before(name)
    (site.world / "nfs-is-down").touch()
    assert_refused(site, name, "nfs.example.com:/media")


def test_step_7_copies_to_the_export_whatever_is_mounted(before):
    site = before("7a")
    site.type("cms1", "umount /mnt/exports")
    follow(site, ["7a", "8a", "start the new roles"])
    assert site.troubles() == []


def test_step_7_names_each_default_store_and_copies_those_that_exist(before, pure):
    defaults = pure("cloudera.needs_agent").ROLE_DIRECTORIES
    assert [each for each in defaults if f"`{each}`" not in page.text(7)] == []
    site = before("8a")
    with_data = {each for each in defaults if list((site.exports / each[1:]).iterdir())}
    assert with_data == set(defaults) & set(STORES)


@pytest.mark.parametrize("name", ["4a", "5a", "5b", "7a", "leave a", "fetch"])
def test_a_block_waits_for_the_roles_to_be_stopped(before, name):
    site = before(name)
    site.write(BLOCKS[name][0], "/run/active/roles", "")
    assert_refused(site, name, "roles")


@pytest.mark.parametrize("name", ["4a", "5a", "8a", "8b", "10b", *LEAVING, "fetch"])
def test_a_block_leaves_the_host_of_a_cluster_alone(before, name):
    site = before(name)
    site.write(BLOCKS[name][0], CIB, f'<primitive id="{SERVER}"/>')
    assert_refused(site, name, "Pacemaker")


@pytest.mark.parametrize("name", ["5a", "5b", "6a"])
def test_a_highstate_cannot_start_the_server_during_the_copies(before, name):
    assert before(name).type("cms1", f"systemctl start {SERVER}").code != 0


def test_step_6_notices_a_server_that_was_started_all_the_same(before):
    site = before("6a")
    site.run("cms1", f"systemctl unmask {SERVER} && systemctl start {SERVER}")
    assert_refused(site, "6a", "step 4")
    do(site, "cancel")
    assert_single_server(site)


def test_step_6_notices_a_highstate_that_has_put_the_old_database_back(before, saved):
    site = before("6a")
    site.write("cms1", PROPERTIES, saved["4a"].path("cms1", PROPERTIES).read_text())
    for name in ("5a", "6a"):
        assert_refused(site, name, NEW_DATABASE, PROPERTIES)


def test_the_way_back_keeps_a_database_that_has_moved_again(before):
    site = before("fetch")
    site.run("cms1", f"systemctl stop {SERVER}")
    site.run("cms1", f"mv /world/databases/{NEW_DATABASE} /world/databases/db2.example.com")
    site.run("cms1", f"sed -i s/{NEW_DATABASE}/db2.example.com/ {PROPERTIES}")
    site.run("cms1", f"systemctl start {SERVER}")
    do(site, "fetch")
    assert_single_server(site)
    assert "db2.example.com" in site.path("cms1", PROPERTIES).read_text()


def test_the_way_back_refuses_the_database_from_before_step_5(before, saved):
    site = before("fetch")
    site.write("cms1", PROPERTIES, saved["4a"].path("cms1", PROPERTIES).read_text())
    assert_refused(site, "fetch", NEW_DATABASE, PROPERTIES)


@pytest.mark.parametrize("kind", ["postgresql", "mysql"])
def test_a_late_step_5_stops_the_server_for_the_dump_and_starts_it_again(before, kind):
    site = before("5a")
    site.run("cms1", f"sed -i s/postgresql/{kind}/ {PROPERTIES}")
    # the clients of the other kind are of no use
    (site.world / ("pg_dump-fails" if kind == "mysql" else "mariadb-dump-fails")).touch()
    do(site, "6a")
    do(site, "5a")
    assert site.is_active("cms1", SERVER)
    site.run("cms1", f"systemctl stop {SERVER} && systemctl start {SERVER}")
    assert site.troubles() == []
    assert NEW_DATABASE in site.path("cms1", PROPERTIES).read_text()


def test_step_10_waits_for_step_5(before):
    site = before("5a")
    do(site, "6a")
    assert_refused(site, "10a", "step 5")


@pytest.mark.parametrize(
    ("slip", "fact"),
    [
        (f"rm /world/databases/{NEW_DATABASE}/scm", NEW_DATABASE),
        (f"echo 7 >/world/databases/{NEW_DATABASE}/scm", "not empty"),
        (f"rm /world/databases/{OLD_DATABASE}/scm", OLD_DATABASE),
        (f"sed -i s/postgresql/oracle/ {PROPERTIES}", "oracle"),
        (f"echo com.cloudera.cmf.orm.hibernate.connection.url=jdbc:x >>{PROPERTIES}", "URL"),
    ],
)
def test_step_5_stops_no_server_for_a_copy_that_cannot_work(before, slip, fact):
    site = before("4a")
    site.run("cms1", slip)
    assert_refused(site, "5a", fact)


@pytest.mark.parametrize(
    ("name", "fault"),
    [
        ("5a", "pg_dump-fails"),
        ("5a", "pg_restore-fails"),
        *((name, "salt-fails") for name in ("6a", "8a", "8b", "10b")),
    ],
)
def test_a_block_stops_at_an_error_and_continues_when_it_is_typed_again(before, saved, name, fault):
    site = before(name)
    host, _ = BLOCKS[name]
    (site.world / fault).touch()
    properties = site.path("cms1", PROPERTIES).read_text()
    assert site.type(*BLOCKS[name]).code != 0
    assert not site.is_active(host, "cloudera-scm-agent" if "mgmt" in host else SERVER)
    assert site.path("cms1", PROPERTIES).read_text() == properties
    (site.world / fault).unlink()
    do(site, name)
    assert_is_as(site, saved[from_on(name)[1]])


@pytest.mark.parametrize(
    ("name", "parcels"), [("6a", PARCELS), ("fetch", f"/world/media{PARCELS}")], ids=["6a", "fetch"]
)
def test_a_copy_that_breaks_off_starts_no_server(before, saved, name, parcels):
    site = before(name)
    host, script = BLOCKS[name]
    site.run(host, f"truncate --size=1M {parcels}/CDH.parcel")
    # the kernel ends the copy of that file half-way, as a full disk does
    assert site.type(host, f"(ulimit -f 100; {script})").code != 0
    assert not site.is_active(host, SERVER)
    do(site, name)
    assert_is_as(site, saved[from_on(name)[1]])
    assert site.run(host, f"stat --format=%s {PARCELS}/CDH.parcel") == str(2**20)


@pytest.mark.parametrize(("name", "directory"), [("6a", SERVER_DIRECTORY), ("7a", STORES[1])])
def test_data_that_the_export_has_already_are_not_overwritten(before, name, directory):
    site = before(name)
    site.run("cms1", f"mkdir -p /world/media{directory}; echo 99 >/world/media{directory}/data")
    assert_refused(site, name, directory)


@pytest.mark.parametrize(
    ("slip", "directory"),
    [
        (f"mv {STORES[0]} /data/1/hmon", STORES[0]),
        (f"echo /dev/sdb1 {STORES[1]} xfs nofail 0 0 >>/etc/fstab", STORES[1]),
        (f"rm -r {STORES[1]}; ln -s /data/2/smon {STORES[1]}", STORES[1]),
    ],
    ids=["another path", "its disk is not mounted", "a link to a missing disk"],
)
def test_step_7_takes_no_missing_store_for_an_empty_one(before, slip, directory):
    site = before("7a")
    site.run("cms1", slip)
    assert_refused(site, "7a", directory)


def test_step_7_copies_again_what_the_old_roles_have_written_since(before):
    site = before("8a")
    follow(
        site, ["start the roles at home", "stop the old roles", "7a", "8a", "start the new roles"]
    )
    assert site.troubles() == []


def test_step_7_leaves_a_copy_alone_that_the_new_roles_use(before):
    site = before("10a")
    site.run("cms1", f"touch {STORES[1]}/data")
    assert_refused(site, "7a", STORES[1])


@pytest.mark.parametrize(
    ("name", "role", "service"), [("6a", "server", SERVER), ("8a", "agent", "cloudera-scm-agent")]
)
def test_no_service_starts_while_pillar_lacks_a_copied_directory(before, name, role, service):
    site = before(name)
    (site.world / "pillar" / role).write_text("")
    host, script = BLOCKS[name]
    typed = site.type(host, script.strip() + (f" {PARCELS}" if name == "6a" else ""))
    assert typed.code != 0
    assert "shared_directories" in typed.printed
    assert not site.is_active(BLOCKS[name][0], service)


def test_after_a_reboot_step_6_starts_the_server_only_on_its_mounts(before):
    site = before("7a")
    assert site.path("cms1", f"/etc/systemd/system/{SERVER}.disabled").exists()
    site.run("cms1", f"systemctl stop {SERVER}; umount {SERVER_DIRECTORY}")
    assert_refused(site, "6a", SERVER_DIRECTORY)
    site.run("cms1", f"mount {SERVER_DIRECTORY}")
    do(site, "6a")
    assert (site.is_active("cms1", SERVER), site.troubles()) == (True, [])


@pytest.mark.parametrize("point", ["5a", "6a"])
def test_the_early_way_back_ends_with_the_old_server(before, point):
    site = before(point)
    follow(site, ["cancel", "cancel"])
    assert_single_server(site)


def test_the_early_way_back_undoes_an_unfinished_step_6(before):
    site = before("6a")
    # the state mounts the others, and not one with a blank
    site.run("cms1", "mkdir '/opt/my parcels'; echo '/opt/my parcels' >>/world/pillar/server")
    assert site.type(*BLOCKS["6a"]).code != 0
    assert PARCELS in site.path("cms1", "/mounts").read_text()
    do(site, "cancel")
    assert_single_server(site)


@pytest.mark.parametrize("point", ["7a", "8a", "8b"])
def test_the_way_back_before_the_roles_have_moved_keeps_their_stores(before, point):
    site = before(point)
    follow(site, ["start the roles at home", "stop the old roles", *LEAVING, "fetch"])
    assert_single_server(site)


def test_the_way_back_fetches_nothing_while_a_copy_is_missing(before):
    site = before("fetch")
    (site.exports / STORES[1][1:]).rename(site.exports / "elsewhere")
    assert_refused(site, "fetch", STORES[1])


@pytest.mark.parametrize("note", ["suffix", "server", "stores"])
def test_the_way_back_fetches_nothing_without_its_notes(before, note):
    site = before("fetch")
    (site.exports / ".cmha-one-server-1" / note).unlink()
    assert_refused(site, "fetch", "nfs.example.com:/media")


def test_after_a_rehearsal_the_way_there_and_back_works_again(before):
    site = before("the end")
    follow(site, [*CHECKS, "stop the old roles", "4a", "cancel"])
    follow(site, [name for name in STORY if name != "5b"])
    assert_single_server(site)


def test_a_store_may_be_a_mount_point_or_a_link(before):
    site = before("7a")
    disk, link = STORES[:2]
    site.run("cms1", f"mv {disk} /world/disks/1; mkdir {disk}; mount --bind /world/disks/1 {disk}")
    site.run("cms1", f"mv {link} /data/smon; ln -s /data/smon {link}")
    follow(site, ["7a", "8a", "start the new roles", "stop the new roles", "leave a", "fetch"])
    assert_single_server(site)
    site.run("cms1", f"mountpoint {disk} && test -L {link}")


@pytest.mark.parametrize(
    ("point", "unprepared"),
    [("6a", HOSTS), ("10b", ("cms2",)), ("stop the new roles", ()), ("the end", HOSTS)],
)
def test_the_check_of_step_11_names_the_hosts_that_are_not_prepared(before, point, unprepared):
    (block,) = page.blocks(page.HEADINGS[11])
    assert "cmha-one-server check" in block.splitlines()[1]
    site = before(point)
    assert (
        tuple(host for host in HOSTS if site.type(host, "cmha-one-server check").code) == unprepared
    )


@pytest.mark.parametrize("block", page.AT_THE_MASTER, ids=lambda block: block.split()[-1])
def test_a_block_at_the_master_stops_at_its_first_error(before, block):
    site = before("4a")
    calls = site.world / "calls"
    site.run("master", block)
    for number in range(1, len(calls.read_text().splitlines()) + 1):
        calls.unlink()
        (site.world / "failing-call").write_text(str(number))
        assert site.type("master", block).code != 0
        assert len(calls.read_text().splitlines()) == number


def test_no_agent_is_pointed_at_a_balancer_that_does_not_answer(before):
    site = before("4a")
    (site.world / "failing-call").write_text("1")
    for block in page.blocks(page.HEADINGS[2]):
        site.type("master", block)
        assert "state.apply" not in (site.world / "calls").read_text()
        (site.world / "calls").unlink()

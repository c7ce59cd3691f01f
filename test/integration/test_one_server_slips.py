"""cmha-one-server on sites that differ from the page's, and after ordinary slips.

The hosts are those of chrooted_site. test_one_server_databases.py has real databases.
"""
# ruff: noqa: F811 (the fixtures are imported)

import subprocess

import pytest
from chrooted_site import FORMULA, NEW_DATABASE, PARCELS, PROPERTIES, SERVER_DIRECTORY, STORES, UID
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
from wording import has_facts

from _cmha.cloudera.needs_server import DEFAULTS

EXPORT = "nfs.example.com:/media"
AGENT = "cloudera-scm-agent"
DB = "com.cloudera.cmf.db."


def is_enabled(site, host, unit):
    return site.type(host, f"systemctl is-enabled {unit}").code == 0


def assert_command_refused(site, host, command, facts):
    earlier = site.everything()
    typed = site.type(host, f"cmha-one-server {command}")
    assert (typed.code, site.everything()) == (1, earlier), typed.printed
    assert has_facts(typed.printed, facts), typed.printed


def type_advice(site, name):
    host, script = {**BLOCKS, **CHECKS}[name]
    site.run(host, site.type(host, script).printed.splitlines()[-1].rpartition("un: ")[2])


def use_released_script(site):
    command = ["git", "show", "f5937e2a:cmha/files/one-server.sh"]
    shown = subprocess.run(command, cwd=FORMULA, capture_output=True, check=False)
    if shown.returncode:
        pytest.skip("this clone doesn't reach back to 202701-2")
    (site.world / "released-script").write_bytes(shown.stdout)


# --- the owner of the data


@pytest.mark.parametrize("ids", [(612, UID), (UID, 612)], ids=["uid", "gid"])
@pytest.mark.parametrize("name", ["check cms2", "check mgmt2", "8a", "8b", "10b"])
def test_a_host_with_other_ids_mounts_nothing_until_they_are_aligned(before, name, ids):
    site = before(name)
    site.give_ids({**BLOCKS, **CHECKS}[name][0], *ids)
    assert_refused(site, name, "612", str(UID))
    type_advice(site, name)
    do(site, name)


def test_step_10_names_a_directory_that_was_given_away(before):
    """As the recipe of 202701-2 did."""
    site = before("stop the new roles")
    site.run("cms1", f"chown {UID} {SERVER_DIRECTORY}/data; chown 612:612 {SERVER_DIRECTORY}")
    assert_refused(site, "10b", SERVER_DIRECTORY, "612")
    type_advice(site, "10b")
    do(site, "10b")


@pytest.mark.parametrize(
    ("directory", "owner"), [(PARCELS, "1000:1000"), (SERVER_DIRECTORY, f"{UID}:1000")]
)
def test_an_owner_that_the_recipe_would_refuse_is_found_before_the_stop(before, directory, owner):
    site = before("check cms1")
    site.run("cms1", f"chown {owner} {directory}; chmod 755 {directory}")
    assert_refused(site, "check cms1", directory, "1000", "chown")
    type_advice(site, "check cms1")
    do(site, "check cms1")


def test_a_directory_that_another_user_shares_with_the_server_passes_the_check(before):
    site = before("check cms1")
    site.run("cms1", f"chown 1000:{UID} {PARCELS}; chmod g+w {PARCELS}")
    do(site, "check cms1")


def test_files_of_other_users_are_no_reason_to_refuse(before):
    site = before("10b")
    site.run("cms1", f"chown -R 1000:{UID} {PARCELS}; chmod g+w {PARCELS}")
    do(site, "10b")


# --- which host is the old server


def give_site_properties(site):
    site.write("cms2", PROPERTIES, site.path("cms1", PROPERTIES).read_text())


@pytest.mark.parametrize("command", ["stop-server", f"move-database {NEW_DATABASE}"])
@pytest.mark.parametrize(
    ("point", "leftover"),
    [("4a", ""), ("4a", f"touch {SERVER_DIRECTORY}/trial"), ("5a", "")],
    ids=["cms1 runs", "cms2 has data of a trial", "cms1 is stopped"],
)
def test_the_second_server_is_not_taken_for_the_old_one(before, point, leftover, command):
    site = before(point)
    give_site_properties(site)
    site.run("cms2", f"systemctl disable {SERVER}; {leftover}")
    assert_command_refused(site, "cms2", command, "until now")
    site.type("cms2", "cmha-one-server cancel")
    assert not site.is_active("cms2", SERVER)
    assert not is_enabled(site, "cms2", SERVER)


def test_the_export_tells_the_old_server_from_one_that_has_data_too(before):
    site = before("5a")
    give_site_properties(site)
    site.run("cms2", f"touch {SERVER_DIRECTORY}/trial")
    assert_command_refused(site, "cms2", f"stop-server {EXPORT}", "until now … cms1")


def test_the_check_refuses_a_second_server_that_a_boot_would_start(before):
    site = before("check cms2")
    give_site_properties(site)
    assert_refused(site, "check cms2", "cms1", "boot")
    type_advice(site, "check cms2")
    do(site, "check cms2")


@pytest.mark.parametrize("is_running", [True, False], ids=["running", "stopped"])
@pytest.mark.parametrize("at_boot", ["enable", "disable"])
def test_cancel_leaves_the_server_as_step_4_found_it(before, is_running, at_boot):
    site = before("4a")
    site.run("cms1", f"systemctl {at_boot} {SERVER}")
    site.run("cms1", f"systemctl {'start' if is_running else 'stop'} {SERVER}")
    site.run("cms1", "cmha-one-server stop-server && cmha-one-server stop-server")
    do(site, "cancel")
    assert site.is_active("cms1", SERVER) == is_running
    assert is_enabled(site, "cms1", SERVER) == (at_boot == "enable")


@pytest.mark.parametrize("name", ["cancel", "6a", "fetch"])
def test_no_server_starts_while_the_other_host_serves(before, name):
    site = before({"cancel": "6a"}.get(name, name))
    site.write("cms2", f"/run/active/{SERVER}", "")
    was_active = site.is_active("cms1", SERVER)
    typed = site.type(*BLOCKS[name])
    assert (typed.code, site.is_active("cms1", SERVER)) == (1, was_active)
    assert "runs on cms2" in typed.printed


def test_two_running_servers_are_named_as_such(before):
    site = before("check cms1")
    site.write("cms2", f"/run/active/{SERVER}", "")
    assert_refused(site, "check cms1", "cms2", "second server")


@pytest.mark.parametrize("note", ["old-server", "suffix"])
def test_the_notes_of_another_site_make_no_new_host_of_the_old_server(before, note):
    site = before("check cms1")
    (site.exports / ".cmha-one-server-1").mkdir()
    (site.exports / ".cmha-one-server-1" / note).write_text("cms1.west\n")
    assert_refused(site, "check cms1", "another migration")


def test_step_6_starts_no_server_on_the_originals_when_fstab_has_lost_a_line(before):
    site = before("7a")
    site.run("cms1", f"systemctl stop {SERVER}; umount {PARCELS}; sed -i /parcel/d /etc/fstab")
    assert_refused(site, "6a", PARCELS, "not mounted")


def test_the_site_can_still_be_checked_after_a_stop_that_came_too_early(before):
    site = before("check cms1")
    do(site, "stop the old roles")
    site.run("cms1", "cmha-one-server stop-server")
    follow(site, CHECKS)


def test_a_recipe_that_names_another_nfs_server_is_found_before_the_stop(before):
    site = before("check cms1")
    site.run(
        "cms1", "echo 192.0.2.7 nfs.example.com >>/etc/hosts; echo 192.0.2.8 filer >>/etc/hosts"
    )
    assert_command_refused(site, "cms1", "check-site filer:/media", f"{EXPORT} … filer:/media")
    site.run("cms1", "sed -i s/192.0.2.8/192.0.2.7/ /etc/hosts")
    site.run("cms1", "cmha-one-server check-site filer:/media")


def test_the_own_agent_of_a_host_that_has_not_joined_is_no_second_one(before):
    site = before("8a")
    site.write("mgmt2", f"/run/active/{AGENT}", "")
    follow(site, ["8a", "8b"])
    assert [site.is_active(each, AGENT) for each in ("mgmt1", "mgmt2")] == [True, False]


def test_step_4_waits_for_the_check_of_each_host(before):
    site = before("check mgmt2")
    do(site, "stop the old roles")
    assert_refused(site, "4a", "mgmt2", "check-site")


# --- links

LINKS_OUT = {
    "another disk": (f"{STORES[1]}/ts", "/data/2/ts", "/data/2/ts … pairs:mgmt:shared_directories"),
    "relative": (f"{STORES[0]}/ts", "../../2/ts", "/data/2/ts … pairs:mgmt:shared_directories"),
    "a parcel": (f"{PARCELS}/a", "/data/2/ts/file", "/data/2/ts … pairs:cms:shared_directories"),
    "the other pair's": (f"{STORES[1]}/a", SERVER_DIRECTORY, SERVER_DIRECTORY),
    "a file of the system": (f"{PARCELS}/a", "/etc/hosts", "copy of its target"),
    "a missing disk": (f"{STORES[1]}/ts", "/data/3/ts", "broken"),
}


@pytest.mark.parametrize(("link", "target", "facts"), LINKS_OUT.values(), ids=LINKS_OUT)
def test_a_link_out_of_the_copies_is_refused_before_the_stop(before, link, target, facts):
    site = before("4a")
    site.run("cms1", f"mkdir -p /data/2/ts; touch /data/2/ts/file; ln -s {target} {link}")
    assert_command_refused(site, "cms1", "stop-server", f"{link} … {facts}")
    assert_refused(site, "check cms1", link, facts)


def test_a_link_works_on_the_new_host_once_pillar_has_its_target(before):
    site = before("7a")
    links = f"ln -s /data/2/ts {STORES[1]}/ts; ln -s data {STORES[1]}/own"
    site.run("cms1", f"mkdir -p /data/2/ts; echo old >/data/2/ts/file; {links}")
    assert_refused(site, "7a", "/data/2/ts")
    site.run("cms1", "echo /data/2/ts >>/world/pillar/agent")
    follow(site, ["7a", "8a"])
    assert site.run("mgmt1", f"cat {STORES[1]}/ts/file") == "old"


def test_a_link_by_the_real_path_of_a_linked_store_is_refused(before):
    site = before("7a")
    site.run("cms1", f"mv {STORES[1]} /data/smon; ln -s /data/smon {STORES[1]}")
    site.run("cms1", "mkdir /data/smon/ts; ln -s /data/smon/ts /data/smon/current")
    assert_refused(site, "7a", f"{STORES[1]}/current")


def test_a_disk_that_is_not_mounted_within_a_store_is_refused_before_the_stop(before):
    site = before("4a")
    site.run(
        "cms1", f"mkdir {STORES[1]}/ts; echo /dev/sdb1 {STORES[1]}/ts xfs nofail 0 0 >>/etc/fstab"
    )
    assert_refused(site, "4a", f"{STORES[1]}/ts", "not mounted")


# --- directories that were shared later


def share_later(site, role, hosts, directory):
    site.run("cms1", f"mkdir -p {directory} /world/media{directory}; echo old >{directory}/file")
    site.run("cms1", f"echo {directory} >>/world/pillar/{role}")
    for host in hosts:
        site.run(host, "salt-call state.apply cloudera_hosts")
    site.run(hosts[0], f"echo new >{directory}/file")


@pytest.mark.parametrize(
    "then",
    [
        "true",
        "truncate -s 0 /world/pillar/*",
        "touch /world/master-is-down",
        "sed -i /later/d /etc/fstab",
        "umount /opt/later; sed -i /later/s/nfs.example.com/filer/ /etc/fstab",
    ],
    ids=["in pillar", "out of pillar", "without the master", "by hand", "not mounted"],
)
def test_the_way_back_fetches_and_unmounts_what_was_shared_later(before, then):
    site = before("leave a")
    share_later(site, "server", ("cms1", "cms2"), "/opt/later")
    share_later(site, "agent", ("mgmt1", "mgmt2"), "/data/later")
    site.run("cms1", then)
    follow(site, [*LEAVING, "fetch"])
    assert_single_server(site)
    assert site.run("cms1", "cat /opt/later/file /data/later/file").split() == ["new", "new"]
    assert not (site.exports / "data/later").exists()


def test_the_way_back_fetches_a_later_directory_that_is_a_link(before):
    site = before("fetch")
    site.run("cms1", "mkdir /data/real; ln -s /data/real /opt/later")
    share_later(site, "server", ("cms1",), "/opt/later")
    site.run("cms1", "sed -i 's| /opt/later | /data/real |' /etc/fstab")
    do(site, "fetch")
    assert_single_server(site)
    assert site.run("cms1", "cat /data/real/file") == "new"


def test_the_way_back_leaves_other_mounts_alone(before):
    site = before("leave a")
    line = "filer.example.com:/home /home nfs nofail 0 0"
    site.run("cms1", f"mkdir /home; mount --bind /world/disks /home; echo {line} >>/etc/fstab")
    follow(site, [*LEAVING, "fetch"])
    site.run("cms1", f"mountpoint /home && grep -x '{line}' /etc/fstab")


def test_leave_removes_the_line_of_a_directory_with_a_blank(before):
    site = before("leave c")
    line = rf"{EXPORT}/opt/a\040b /opt/a\040b nfs nofail 0 0"
    site.run("cms2", f"mkdir '/opt/a b' '/world/media/opt/a b'; echo '{line}' >>/etc/fstab")
    site.run("cms2", "mount '/opt/a b' && cmha-one-server leave " + EXPORT)
    assert "nfs" not in site.path("cms2", "/etc/fstab").read_text()
    assert site.path("cms2", "/mounts").read_text() == ""


# --- room, and copies that fail


def on_small_disk(directory, size, script):
    """The directory is on a file system of this size while the script runs."""
    return f"""
        mv {directory} /root/kept; mkdir {directory}; mount -t tmpfs -o {size} tmpfs {directory}
        cp -a /root/kept/. {directory}
        {script}
        code=$?; find {directory} -name '*.cmha-partial' -o -name '*.cmha-new'
        umount {directory}; rmdir {directory}; mv /root/kept {directory}; (exit $code)"""


@pytest.mark.parametrize(
    ("size", "fact"), [("size=2M", "2 MiB free"), ("size=1G,nr_inodes=60", "inodes")]
)
@pytest.mark.parametrize("name", ["check cms1", "4a", "6a", "7a"])
def test_an_export_that_is_too_small_gets_no_copy(before, name, size, fact):
    site = before(name)
    site.run("cms1", f"head -c 3M /dev/zero | tee {STORES[1]}/big >{PARCELS}/big")
    site.run("cms1", f"[ {name[0]} != 7 ] || rm {PARCELS}/big")
    was_active = site.is_active("cms1", SERVER)
    typed = site.type("cms1", on_small_disk("/world/media", size, {**BLOCKS, **CHECKS}[name][1]))
    assert (typed.code, site.is_active("cms1", SERVER)) == (1, was_active)
    assert has_facts(typed.printed.splitlines()[-1], f"{EXPORT} … {fact}"), typed.printed


def test_the_way_back_fetches_nothing_to_a_disk_that_is_too_small(before):
    site = before("fetch")
    site.run("cms1", f"head -c 3M /dev/zero >/world/media{STORES[0]}/big")
    typed = site.type("cms1", on_small_disk("/data", "size=2M", BLOCKS["fetch"][1]))
    assert (typed.code, site.is_active("cms1", SERVER)) == (1, True)
    assert has_facts(typed.printed.splitlines()[-1], "/data/1 … 2 MiB free"), typed.printed
    do(site, "fetch")
    assert_single_server(site)


def test_the_way_back_names_a_disk_within_a_store_before_it_moves_anything(before):
    site = before("fetch")
    disk = f"{STORES[0]}/ts"
    site.run("cms1", f"mkdir {disk}; mount --bind /world/disks {disk}")
    assert_refused(site, "fetch", disk, "mount point", "fstab")
    site.run("cms1", f"umount {disk}")
    do(site, "fetch")


def with_cp(script, after_copy):
    return f"""
        mkdir -p /tmp/bin; printf '%s\\n' '#!/bin/sh' '/usr/bin/cp "$@"' '{after_copy}' >/tmp/bin/cp
        chmod +x /tmp/bin/cp; PATH=/tmp/bin:$PATH
        {script}"""


@pytest.mark.parametrize("mishap", ["exit 1", "kill -TERM $PPID"])
@pytest.mark.parametrize("name", ["6a", "7a", "fetch"])
def test_a_copy_that_fails_leaves_no_part(before, name, mishap):
    site = before(name)
    assert site.type("cms1", with_cp(BLOCKS[name][1], mishap)).code != 0
    assert [
        each for each in site.everything() if ".cmha-partial" in each or ".cmha-new" in each
    ] == []
    follow(site, from_on(name))
    assert_single_server(site)


def test_a_torn_copy_is_not_recorded_as_whole(before):
    site = before("7a")
    typed = site.type("cms1", with_cp(BLOCKS["7a"][1], f"echo more >>{STORES[0]}/late"))
    assert typed.code == 1
    assert has_facts(typed.printed, f"{STORES[0]} … changed during the copy")
    assert not (site.exports / STORES[0][1:]).exists()
    do(site, "7a")
    assert (site.exports / STORES[0][1:] / "late").read_text() == "more\n"


# --- directories that were typed


@pytest.mark.parametrize("script", ["released", "current"])
def test_a_wrong_directory_in_step_6_does_not_stick(before, script):
    site = before("6a")
    if script == "released":
        use_released_script(site)
    typed = site.type("cms1", f"cmha-one-server share-server {EXPORT} /opt/cloudera/csd")
    assert typed.code == 1
    (site.world / "released-script").unlink(missing_ok=True)
    site.run("cms1", f"cmha-one-server share-server {EXPORT} {PARCELS}/")
    follow(site, from_on("7a"))
    assert_single_server(site)


def test_a_wrong_directory_in_step_7_does_not_stick(before):
    site = before("7a")
    site.run("cms1", f"cmha-one-server copy-stores {EXPORT} /opt/cloudera/csd {STORES[0]}")
    assert site.type(*BLOCKS["8a"]).code == 1
    follow(site, from_on("7a"))
    assert_single_server(site)


def test_the_check_names_a_missing_state_and_a_mistyped_directory_at_once(before):
    site = before("check cms1")
    site.run("cms1", "touch /world/no-state; echo /data/1/hmon >>/world/pillar/agent")
    first, second = site.type(*CHECKS["check cms1"]).printed.splitlines()[-2:]
    assert has_facts(first, "/data/1/hmon … cmha:pairs:mgmt:shared_directories")
    assert "cloudera_hosts.sls" in second


# --- an export that squashes root


@pytest.mark.parametrize("mode", ["755", "1777"])
@pytest.mark.parametrize("name", [*CHECKS, "4a", "6a", "8a", "8b", "10b", "fetch"])
def test_an_export_that_squashes_root_is_named(before, name, mode):
    """A stand-in for that: root has none of its privileges over the files of others."""
    site = before(name)
    host, script = {**BLOCKS, **CHECKS}[name]
    site.run(host, f"chown -R 1000 /world/media; chmod {mode} /world/media")
    without = "setpriv --bounding-set=-chown,-dac_override,-dac_read_search,-fowner"
    earlier = site.everything()
    typed = site.type(host, script.replace("cmha-one-server", f"{without} cmha-one-server"))
    assert (typed.code, site.everything()) == (1, earlier)
    assert has_facts(typed.printed, f"{EXPORT} … squashes root … no_root_squash"), typed.printed


# --- the options of the recipe


def test_the_export_is_mounted_with_the_recipes_options_also_without_the_master(before):
    site = before("check cms1")
    (site.world / "only-nfs-3").touch()
    (site.world / "mount-options").write_text("hard,vers=3,nofail")
    follow(site, STORY[: STORY.index("leave a")])
    (site.world / "master-is-down").touch()
    follow(site, from_on("leave a"))
    assert_single_server(site)


def test_options_with_which_the_export_cannot_be_mounted_are_named(before):
    site = before("check cms1")
    (site.world / "only-nfs-3").touch()
    (site.world / "mount-options").write_text("bg,vers=4.2")
    assert_refused(site, "check cms1", EXPORT, "vers=4.2", "cloudera_hosts.sls")


# --- db.properties, and the defaults

HOST_LINES = {
    "a trailing blank": f"{DB}host=localhost \n",
    "IPv6": f"{DB}host=[::1]:7432\n",
    "a continued line": f"{DB}host=local\\\n    host:7432\n",
    "a blank for the sign": f"  {DB}host localhost:7432\n",
    "an escape": f"{DB}ho\\u0073t=\\u006cocalhost\\:7432\r\n",
    "twice": f"{DB}host=db.example.com\n# a comment \\\n{DB}host=localhost\n",
}


@pytest.mark.parametrize("lines", HOST_LINES.values(), ids=HOST_LINES)
def test_step_5_reads_db_properties_as_java_does(before, lines):
    site = before("5a")
    text = site.path("cms1", PROPERTIES).read_text()
    site.write("cms1", PROPERTIES, text.replace(f"{DB}host=localhost:7432\n", lines))
    follow(site, ["5a", "6a"])
    assert (site.path("cms1", f"/run/active/{SERVER}").read_text(), site.troubles()) == (
        f"{NEW_DATABASE}\n",
        [],
    )
    assert "7432" not in site.path("cms1", PROPERTIES).read_text()


def test_a_database_host_that_does_not_resolve_is_not_called_remote(before):
    site = before("5a")
    site.run("cms1", f"sed -i s/localhost/cms1.invalid/ {PROPERTIES}")
    assert_refused(site, "5a", "cms1.invalid", "resolve")


@pytest.mark.parametrize("options", ["?ssl=true\\&ssl", ","])
@pytest.mark.parametrize("fault", ["true", "touch /world/psql-fails"])
def test_the_options_of_the_databases_name_are_not_printed(before, fault, options):
    site = before("5a")
    site.run("cms1", f"sed -i 's/name=scm/&{options}password=S3cret/' {PROPERTIES}; {fault}")
    typed = site.type(*BLOCKS["5a"])
    assert (typed.code == 0) == (fault == "true")
    assert "S3cret" not in typed.printed + str(list(site.everything()))


def test_windows_line_ends_in_the_defaults_get_one_line(before):
    site = before("check cms1")
    site.write("cms1", DEFAULTS, 'export CMF_JAVA_OPTS="-Xmx2G"\r\n')
    assert_refused(site, "check cms1", DEFAULTS, "Windows line ends")
    type_advice(site, "check cms1")
    assert "Windows" not in do(site, "check cms1")


# --- each has a way on


def test_after_a_reboot_step_8_starts_the_agent_again(before):
    site = before("start the new roles")
    site.run("mgmt1", f"systemctl stop {AGENT}")
    assert_command_refused(site, "mgmt1", "check", "agent … first-mgmt")
    site.write("mgmt2", f"/run/active/{AGENT}", "")
    assert_refused(site, "8a", "mgmt2")
    site.run("mgmt2", f"systemctl stop {AGENT}")
    do(site, "8a")
    assert site.is_active("mgmt1", AGENT)
    site.run("mgmt1", "cmha-one-server check")


def test_a_unit_file_of_the_site_is_held_and_kept(before):
    site = before("4a")
    unit = f"/etc/systemd/system/{SERVER}.service"
    site.write("cms1", unit, "[Service]\n")
    site.run("cms1", "cmha-one-server stop-server")
    assert site.type("cms1", f"systemctl start {SERVER}").code != 0
    follow(site, from_on("5a"))
    assert_single_server(site)
    assert site.run("cms1", f"cat {unit}*") == "[Service]"


def test_the_way_back_goes_on_without_a_dead_host_which_leaves_later(before):
    site = before("leave a")
    follow(site, ["leave a", "leave c"])
    assert_refused(site, "fetch", "mgmt2", "dead")
    type_advice(site, "fetch")
    do(site, "fetch")
    # its mounts fail at its boot
    site.write("mgmt2", "/mounts", "")
    do(site, "leave b")
    assert_single_server(site)


# --- what a step prints, and when it ends


@pytest.mark.parametrize("name", ["6a", "8a", "8b", "10b"])
def test_a_good_step_prints_a_few_lines(before, name):
    assert len(do(before(name), name).splitlines()) < 6


@pytest.mark.parametrize("name", ["6a", "cancel", "fetch"])
def test_a_step_waits_until_the_server_serves(before, name):
    site = before({"cancel": "6a"}.get(name, name))
    (site.world / "slow-start").write_text("." * 6)
    do(site, name)
    assert (site.world / "slow-start").read_text() == ""


@pytest.mark.parametrize(("name", "unit"), [("6a", SERVER), ("8a", AGENT)])
def test_a_service_that_dies_at_its_start_is_an_error(before, name, unit):
    site = before(name)
    (site.world / "service-dies").touch()
    typed = site.type(*BLOCKS[name])
    assert typed.code == 1
    assert f"journalctl -u {unit}" in typed.printed
    (site.world / "service-dies").unlink()
    do(site, name)
    assert site.is_active(BLOCKS[name][0], unit)


# --- a migration that 202701-2 has begun

# Its page had no check, and named the directories
RELEASED_BLOCKS = {
    "4a": "cmha-one-server stop-server",
    "6a": f"cmha-one-server share-server {EXPORT} {PARCELS}",
    "7a": f"cmha-one-server copy-stores {EXPORT} {STORES[0]}",
}


def begin_with_released_script(site, until):
    use_released_script(site)
    for name in STORY[len(CHECKS) : STORY.index(until)]:
        if name in RELEASED_BLOCKS:
            site.run("cms1", RELEASED_BLOCKS[name])
        else:
            do(site, name)
    (site.world / "released-script").unlink()


@pytest.mark.parametrize("point", ["4a", "5a", "6a", "8a", "8b", "10b", "leave a", "fetch"])
def test_a_released_migration_is_finished_and_undone_with_its_own_commands(before, point):
    site = before("check cms1")
    begin_with_released_script(site, until=point)
    for name in from_on(point):
        if name in RELEASED_BLOCKS:
            site.run("cms1", RELEASED_BLOCKS[name])
        else:
            do(site, name)
    assert_single_server(site)


def test_the_released_records_of_copies_are_understood(before):
    site = before("check cms1")
    begin_with_released_script(site, until="8a")
    assert "copying" not in do(site, "7a")


def test_a_released_migration_is_cancelled(before):
    site = before("check cms1")
    begin_with_released_script(site, until="6a")
    do(site, "cancel")
    assert is_enabled(site, "cms1", SERVER)
    assert_single_server(site)


def test_a_released_step_4_on_the_second_server_starts_nothing_there(before):
    site = before("check cms1")
    give_site_properties(site)
    use_released_script(site)
    site.run("cms2", "cmha-one-server stop-server")
    (site.world / "released-script").unlink()
    assert_command_refused(site, "cms2", f"share-server {EXPORT}", "cms1 … cancel")
    site.run("cms2", "cmha-one-server cancel")
    assert not site.is_active("cms2", SERVER)
    assert not is_enabled(site, "cms2", SERVER)


@pytest.mark.parametrize(("logged", "is_started"), [("now", True), ("last week", False)])
def test_the_log_tells_whether_a_released_step_4_has_stopped_a_server(before, logged, is_started):
    """The second server may have the data of a trial, while the old one is stopped."""
    site = before("check cms1")
    log = "/var/log/cloudera-scm-server/cloudera-scm-server.log"
    site.run("cms1", f"mkdir -p $(dirname {log}); touch -d '{logged}' {log}")
    begin_with_released_script(site, until="5a")
    do(site, "cancel")
    assert (site.is_active("cms1", SERVER), is_enabled(site, "cms1", SERVER)) == (is_started,) * 2


def test_without_a_note_the_files_tell_who_owns_the_data(before):
    site = before("check cms1")
    begin_with_released_script(site, until="10b")
    site.run("cms1", f"chown {UID}:{UID} {SERVER_DIRECTORY}/data; chown 612 {SERVER_DIRECTORY}")
    site.give_ids("cms2", 612, UID)
    assert_refused(site, "10b", "uid 612", f"uid {UID}")

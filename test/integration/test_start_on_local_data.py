"""The start guard keeps the service with data that are on one host's own disk. Both hosts look at one
directory, so they have the same inodes and times, as clones do."""

import pytest
from guarded_host import Host, cib

from _cmha.cib import record
from _cmha.cloudera import roles, store_note

ROOT = "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n"
# What is mounted, and the lines of fstab. DATA is the service's directory, and ABOVE holds it.
DISK = "2 1 8:17 / DATA rw - xfs /dev/sdb1 rw\n", "UUID=1 DATA/ xfs defaults 0 2\n"
DISK_ABOVE = tuple(each.replace("DATA", "ABOVE") for each in DISK)
BY_HAND = DISK[0], DISK[1].replace("defaults", "noauto")
NFS = "2 1 0:50 / DATA rw - nfs4 filer:/cm rw\n", "filer:/cm DATA nfs rw\n"
NO_MOUNT = "", ""
FILESYSTEM = (
    '<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"><instance_attributes id="i">\n'
    '<nvpair id="d" name="directory" value="{}"/></instance_attributes></primitive></resources>'
)


def bound(source, below="/cm"):
    """DATA is a bind mount from a disk, which has its own line at /disk."""
    mount, line = (each.replace("DATA", "/disk") for each in source)
    bind = f"3 1 8:17 {below} DATA rw - xfs /dev/sdb1 rw\n"
    return mount + bind, f"{line}/disk/cm DATA none bind\n"


@pytest.fixture
def host(tmp_path, pacemaker_tools):
    made = Host(tmp_path, "cms1", "cms2", pacemaker_tools)
    made.set_cib(cib("started", "stopped"))
    made.write("data/store", "history")
    return made


def lay_out(host, layout, directory="data"):
    for file, text in zip(("proc/self/mountinfo", "etc/fstab"), (ROOT + layout[0], layout[1])):
        with_path = text.replace("DATA", f"{host.folder}/{directory}")
        host.write(file, with_path.replace("ABOVE", str(host.folder)))


def serve(host, layout, directory="data"):
    lay_out(host, layout, directory)
    assert host.run("note-served", "again").returncode == 0


def assign(host, old, new):
    assert old in host.script.read_text()
    host.script.write_text(host.script.read_text().replace(old, new))


def become_standby(host):
    assign(host, "NODE=cms1", "NODE=cms2")


def let_pacemaker_mount(host, directory="data"):
    resource = FILESYSTEM.format(host.folder / directory)
    host.set_cib(host.cib.read_text().replace("</resources>", resource))


def refusal(host):
    """Of Pacemaker's start; empty where that is allowed."""
    done = host.run("ask-for-pacemaker")
    assert (done.returncode, done.stderr) == (1 if done.stdout else 0, "")
    return done.stdout


# --- a disk of each host's own -------------------------------------------------------------------

OWN_DISKS = {
    "at the directory": DISK,
    "above the directory": DISK_ABOVE,
    "by an automount": (DISK[0], DISK[1].replace("defaults", "noauto,x-systemd.automount")),
    "behind a bind mount": bound(DISK),
    "the system's, behind a bind mount": (
        "2 1 8:1 /srv/cm DATA rw - ext4 /dev/sda1 rw\n",
        "/srv/cm DATA none bind\n",
    ),
}
# On the active host, and on the standby
MAYBE_ONE_DISK = {
    "NFS": (NFS, NFS),
    "GFS2": [tuple(each.replace("xfs", "gfs2") for each in DISK)] * 2,
    "an unknown file system": [tuple(each.replace("xfs", "vxfs") for each in DISK_ABOVE)] * 2,
    "a LUN with noauto": (BY_HAND, BY_HAND),
    "a LUN that fstab lacks": [(DISK[0], "#" + DISK[1])] * 2,
    "a bind mount from a LUN with noauto": [bound(BY_HAND)] * 2,
    "a LUN that a person mounts on the standby": (DISK, BY_HAND),
    "a LUN that a person has mounted on the active host": (BY_HAND, DISK),
}


@pytest.mark.parametrize("case", OWN_DISKS)
def test_two_disks_with_one_name_are_two(host, case):
    serve(host, OWN_DISKS[case])
    assert refusal(host) == ""
    become_standby(host)
    assert "local disk of cms1" in refusal(host)
    assign(host, "SKIPPED=''", "SKIPPED='local data'")
    assert refusal(host) == ""


@pytest.mark.parametrize("case", MAYBE_ONE_DISK)
def test_what_may_be_one_file_system_starts_on_the_standby(host, case):
    of_active, of_standby = MAYBE_ONE_DISK[case]
    serve(host, of_active)
    become_standby(host)
    lay_out(host, of_standby)
    assert refusal(host) == ""


def test_a_disk_that_pacemaker_mounts_is_one_despite_old_lines_in_fstab(host):
    let_pacemaker_mount(host)
    serve(host, DISK)
    become_standby(host)
    assert refusal(host) == ""


def test_an_empty_disk_keeps_the_service_nowhere(host):
    host.write("data/store")
    serve(host, DISK)
    become_standby(host)
    assert refusal(host) == ""


@pytest.mark.parametrize("is_standby", [False, True])
def test_a_disk_that_isnt_mounted_is_still_a_missing_mount(host, is_standby):
    serve(host, DISK)
    if is_standby:
        become_standby(host)
    lay_out(host, NO_MOUNT)
    assert "isn't mounted" in refusal(host)


def test_a_disk_may_get_another_name_at_a_boot(host):
    serve(host, DISK)
    lay_out(host, (DISK[0].replace("sdb1", "sdc1"), DISK[1]))
    assert refusal(host) == ""


def test_another_time_of_change_alone_isnt_written_to_the_cib(host):
    serve(host, DISK)
    changed = int((host.folder / "data").stat().st_ctime)
    assert f",{changed}" in record.read(host.cib.read_text(), record.SERVED)
    before = host.cib.read_text().replace(f",{changed}", f",{changed - 9}")
    host.set_cib(before)
    serve(host, DISK)
    assert host.cib.read_text() == before


# --- a role's store outside of the watched directories -------------------------------------------

STORE = "it's é/hmon"
NOTE = f"var/cache/salt/minion/{store_note.NAME}"


def note_store(host, *stores):
    """As the beacon does on the active host."""
    noted = {"HOSTMONITOR": [f"{host.folder}/{each}" for each in stores]}
    store_note.write(str(host.folder / NOTE), noted)
    assert host.run("renew-record").returncode == 0


def recorded_stores(host):
    return record.list_stores(record.read(host.cib.read_text(), record.SERVED))


@pytest.fixture
def with_store(host):
    """The watched directory is empty."""
    host.write("data/store")
    host.write(f"{STORE}/1.sst", "history")
    return host


@pytest.mark.parametrize("layout", [NO_MOUNT, DISK, DISK_ABOVE], ids=["system", "disk", "above"])
def test_a_local_store_keeps_the_service_on_its_host(with_store, layout):
    host = with_store
    lay_out(host, layout, STORE.replace(" ", r"\040"))
    note_store(host, STORE)
    assert (recorded_stores(host), refusal(host)) == ([f"{host.folder}/{STORE}"], "")
    become_standby(host)
    assert f"{STORE} are on a local disk of cms1" in refusal(host)
    assign(host, "SKIPPED=''", "SKIPPED='local data'")
    assert refusal(host) != ""
    assign(host, "SKIPPED='local data'", "SKIPPED=stores")
    assert refusal(host) == ""


NO_LOCAL_STORE = {
    "shared since the note": lambda host: lay_out(host, NFS, "it's\\040é"),
    "emptied since the note": lambda host: host.write(f"{STORE}/1.sst"),
    "on a LUN that Pacemaker mounts": lambda host: (
        lay_out(host, [each.replace("DATA", "ABOVE") for each in BY_HAND]),
        let_pacemaker_mount(host, ""),
    ),
    "on a shared file system of an unknown kind": lambda host: lay_out(
        host, MAYBE_ONE_DISK["an unknown file system"][0]
    ),
}


@pytest.mark.parametrize("case", NO_LOCAL_STORE)
def test_a_store_that_loses_nothing_starts_on_the_standby(with_store, case):
    NO_LOCAL_STORE[case](with_store)
    note_store(with_store, STORE)
    become_standby(with_store)
    assert refusal(with_store) == ""


def test_a_store_stays_in_the_record_until_the_note_drops_it(with_store):
    host = with_store
    note_store(host, STORE)
    host.run("note-served", "first")  # after a restart, before any role runs
    host.play("readlink", "exit 1")
    host.run("note-served", "again")
    assert recorded_stores(host) == [f"{host.folder}/{STORE}"]
    note_store(host)
    assert recorded_stores(host) == []


def test_a_forced_move_leaves_the_store_behind(with_store):
    host = with_store
    note_store(host, STORE)
    become_standby(host)
    (host.folder / NOTE).unlink()
    assert refusal(host) != ""
    assert host.run("prepare-start", "force").returncode == 0
    assert refusal(host) == ""


def test_roles_on_the_standby_dont_change_the_record(with_store):
    host = with_store
    note_store(host, STORE)
    before = host.cib.read_text()
    become_standby(host)
    host.run("renew-record")
    assert host.cib.read_text() == before


# --- such a store on shared storage --------------------------------------------------------------

SHARED = "nas/hmon"


@pytest.fixture
def with_shared_store(host):
    """The record is cms1's, and the host is cms2, which has no note of stores."""
    host.write("data/store")
    host.write(f"{SHARED}/1.sst", "history")
    lay_out(host, NFS, "nas")
    note_store(host, SHARED)
    (host.folder / NOTE).unlink()
    become_standby(host)
    return host


def show_empty_directory(host, layout):
    lay_out(host, layout, "nas")
    (host.folder / "nas").rename(host.folder / "before")
    (host.folder / SHARED).mkdir(parents=True)


def test_a_standby_without_the_mount_of_a_store_starts_no_role(with_shared_store):
    host = with_shared_store
    assert recorded_stores(host) == [f"{host.folder}/{SHARED}"]
    show_empty_directory(host, NO_MOUNT)
    assert f"{SHARED} isn't mounted on cms2" in refusal(host)
    assert host.run("prepare-start").returncode == 1
    assign(host, "SKIPPED=''", "SKIPPED=stores")
    assert refusal(host) == ""


def test_a_standby_with_another_export_for_a_store_starts_a_role_only_by_force(with_shared_store):
    host = with_shared_store
    show_empty_directory(host, [each.replace("filer", "old") for each in NFS])
    assert "old:/cm/hmon on cms2" in refusal(host)
    assert host.run("prepare-start", "force").returncode == 0
    assert refusal(host) == ""


@pytest.mark.parametrize("filer", ["filer", "192.0.2.9"])
def test_a_standby_with_the_mount_of_a_store_starts(with_shared_store, filer):
    lay_out(with_shared_store, [each.replace("filer", filer) for each in NFS], "nas")
    assert refusal(with_shared_store) == ""


def test_a_shared_store_that_was_removed_needs_no_mount(host):
    lay_out(host, NFS, "nas")
    note_store(host, SHARED)
    assert recorded_stores(host) == []


# --- a host without a minion ---------------------------------------------------------------------


def test_without_a_minion_the_resource_agent_names_the_stores(with_store):
    host, path = with_store, f"{with_store.folder}/{STORE}"
    assign(host, "ROLES_AGENT=''", "ROLES_AGENT=bin/roles-agent")
    host.play("roles-agent", '[ "$1" != stores ] || cat stores')
    host.write("stores", f"{path}\n")
    host.run("note-served", "again")
    assert recorded_stores(host) == [path]
    (host.folder / "stores").unlink()  # no role runs
    host.run("note-served", "first")
    assert recorded_stores(host) == [path]
    host.write("stores")
    host.run("note-served", "again")
    assert recorded_stores(host) == []


def test_with_a_minion_only_its_note_names_the_stores(with_store):
    host = with_store
    assign(host, "ROLES_AGENT=''", "ROLES_AGENT=bin/roles-agent")
    host.play("roles-agent", '[ "$1" != stores ] || cat stores')
    host.write("stores", f"{host.folder}/{STORE}\n")
    host.write(f"var/cache/salt/minion/{roles.NOTE}")
    host.run("note-served", "again")
    assert recorded_stores(host) == []

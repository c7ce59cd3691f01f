"""What a failover would leave behind, from the files and processes of two hosts to status and preflight."""

# ruff: noqa: F811  (the fixture world)
import json
import os
import threading
from functools import partial

import jinja2
import pytest
import yaml
from cloudera_host import AGENT_STATE, CONFIG, MONITOR, SERVER_STATE, world  # noqa: F401
from guarded_host import cib
from pillars import with_

from _cmha.checks import layout, standby, status
from _cmha.cloudera import needs_layout, role_settings, roles, server_names, store_note
from _cmha.cloudera.host_files import HostFiles
from _cmha.util import tcp

STORE = "/data/1/hmon"
PROCESSES = "/var/run/cloudera-scm-agent/process"
SERVERS = {
    "hosts": {
        "cms1.example.com": ["cms1.example.com", "cms1", "198.51.100.11"],
        "cms2.example.com": ["cms2.example.com", "cms2", "198.51.100.12"],
    },
    "following": ["cms", "192.0.2.10"],
}
NAMES = """192.0.2.11 cms1.example.com
192.0.2.12 cms2.example.com
192.0.2.11 alias
192.0.2.11 both
192.0.2.12 both
192.0.2.10 floating
192.0.2.2 cms1.balancer.example.com
127.0.0.1 localhost
"""


def settings(store=STORE, url="http://cms:7180"):
    values = {
        "scm.server.password": "s3cret",
        "firehose.storage.base.directory": store,
        "scm.server.url": url,
    }
    rows = "".join(
        f"<property>\n<name>{name}</name>\n<value>{value}</value>\n</property>\n"
        for name, value in values.items()
    )
    return f'<?xml version="1.0" encoding="UTF-8"?>\n<configuration>\n{rows}</configuration>\n'


def link(host, path, target):
    host._path(path).parent.mkdir(parents=True, exist_ok=True)
    host._path(path).symlink_to(host._path(target))


def runs(name="cloudera-mgmt-HOSTMONITOR", conf=None, locks=(), variable=f"CONF_DIR={PROCESSES}/"):
    def change(host, _):
        host.write("/proc/70/environ", f"{variable}9-{name}\0")
        host.write("/proc/70/stat", "70 (java) S" + " 1" * 30)
        if conf:
            host.write(f"{PROCESSES}/9-{name}/cmon.conf", conf)
        for number, path in enumerate(locks):
            host.write(path, "")
            link(host, f"/proc/70/fd/{number}", path)

    return change


def on(names, step, *arguments):
    """``step`` is a function of a host, or the name of its method."""

    def change(*hosts):
        for host in (each for name, each in zip("ab", hosts) if name in names):
            (partial(step, host) if callable(step) else getattr(host, step))(*arguments)

    return change


def mount(host, point, kind="nfs4"):
    host._path(point).mkdir(parents=True, exist_ok=True)
    written = point.replace(" ", r"\040")
    host.add("/etc/fstab", f"nas:/x {written} {kind} rw 0 0\n")
    host.add("/proc/self/mountinfo", f"3 1 0:9 / {written} rw - {kind} nas:/x rw\n")


def make_local(host, path):
    host.unmount(path)
    host.edit("/etc/fstab", f"nas:{path} ", "#")


def pillar(*directories):
    site = needs_layout.Site(directories, SERVERS, "cms1.example.com")
    return on("ab", lambda host: host.set(site=site))


def warnings(report):
    return report.get("layout", {}).get("findings", [])


def only_warning(report, code):
    (found,) = warnings(report)
    assert (found["code"], report["health"], report["fitness"]) == (code, "good", {})
    assert f"{found['text']}; {found['advice']}" in report["outlook"]
    return found


def assert_silent(report):
    assert (warnings(report), report["findings"], report["fitness"]) == ([], [], {})


def advised(finding):
    return yaml.safe_load(jinja2.Template(finding["advice"].partition("directories:")[2]).render())


MOVED = runs(conf=settings())
PARTITION = "ts/stream/partitions/stream_2026-01-01T00:00:00.000Z/LOCK"

# --- stores --------------------------------------------------------------------------------------

UNWATCHED = {
    "by cmon.conf": [MOVED],
    "by the supervisor's name": [runs(conf=settings(), variable="SUPERVISOR_PROCESS_NAME=")],
    "by LevelDB": [runs(locks=[f"{STORE}/{PARTITION}", f"{STORE}/unknown/LOCK"])],
    "by a flatter LevelDB": [runs(locks=[f"{STORE}/ts/partitions/p1/LOCK"])],
    "by Lucene": [runs("cloudera-mgmt-EVENTSERVER", locks=[f"{STORE}/v3/write.lock"])],
    "by both": [runs(conf=settings(f"{STORE}/"), locks=[f"{STORE}/unknown/LOCK"])],
    "behind a link": [on("a", link, STORE, "/srv/x"), runs(conf=settings(), locks=["/srv/x/LOCK"])],
    "the standby lacks the mount": [MOVED, on("ab", mount, "/data/1"), on("b", "unmount", "/data")],
    "old data in the usual place": [
        MOVED,
        on("ab", make_local, MONITOR),
        on("a", "write", f"{MONITOR}/old", "x"),
    ],
}
WATCHED = {
    "the guide's": [runs(conf=settings(MONITOR), locks=[f"{MONITOR}/{PARTITION}"])],
    "Telemetry Publisher without data": [runs("cloudera-mgmt-TELEMETRYPUBLISHER")],
    "nothing to read": [runs()],
    "in pillar": [MOVED, on("ab", mount, STORE), pillar(STORE)],
    "below one in pillar": [MOVED, on("ab", mount, "/data/1"), pillar("/data/1")],
    "a link to a usual one": [MOVED, on("ab", link, STORE, MONITOR)],
    "a usual one is a link": [
        on("ab", make_local, MONITOR),
        on("ab", "remove", MONITOR),
        on("ab", mount, STORE),
        on("ab", link, MONITOR, STORE),
        runs(locks=[f"{STORE}/{PARTITION}"]),
    ],
    "Pacemaker's mount": [MOVED, on("ab", "declare", "Filesystem", {"directory": "/data/1"})],
    "an earlier process": [
        runs(conf=settings(MONITOR)),
        on("ab", "write", f"{PROCESSES}/99-cloudera-mgmt-HOSTMONITOR/cmon.conf", settings()),
    ],
    "a role of Hadoop": [runs("yarn-NODEMANAGER", locks=["/data/yarn/LOCK"])],
    "Activity Monitor": [runs("cloudera-mgmt-ACTIVITYMONITOR", settings())],
    "other open files": [runs(locks=["/tmp/x/LOCK", "/data/log", "/data/LOCK (deleted)"])],
    "a lazy unmount": [runs(), on("a", link, "/proc/70/fd/3", f"/{PARTITION}")],
}


@pytest.mark.parametrize("case", UNWATCHED)
def test_a_moved_store_is_named_with_its_line_for_pillar(world, case):
    report = world.status("agent", UNWATCHED[case])
    assert advised(only_warning(report, "store-not-watched")) == [STORE]
    assert "unmounted" not in report["hosts"]["b"]  # which recover would mount


@pytest.mark.parametrize("case", WATCHED)
def test_a_store_that_is_watched_or_unknown_gets_no_line(world, case):
    assert_silent(world.status("agent", WATCHED[case]))


def test_telemetry_publishers_usual_directory_counts_if_it_has_data(world):
    path = "/var/lib/cloudera-scm-telemetrypublisher"
    changes = [runs("cloudera-mgmt-TELEMETRYPUBLISHER"), on("a", "write", f"{path}/x", "x")]
    assert advised(only_warning(world.status("agent", changes), "store-not-watched")) == [path]


def test_a_host_without_pillar_discovers_nothing(world):
    assert_silent(world.status("agent", [MOVED, on("a", lambda host: host.set(site=None))]))


def test_a_mount_below_a_watched_directory_is_added_to_what_pillar_has(world):
    changes = [MOVED, on("ab", mount, "/data"), on("a", mount, STORE), pillar("/data")]
    found = only_warning(world.status("agent", changes), "store-not-watched")
    assert advised(found) == ["/data", STORE]


def test_the_line_for_pillar_keeps_an_odd_path_as_text(world):
    path = "/data/a, b: {{ 1 }} #'\"é]"
    report = world.status("agent", [runs(conf=settings(path))])
    assert advised(only_warning(report, "store-not-watched")) == [path]


@pytest.mark.parametrize(
    "url", ["https://admin:s3cret@cms1:7183/?p=s3cret", "http://s3cret/x@cms1"]
)
def test_no_password_of_a_role_leaves_the_host(world, caplog, url):
    report = world.status("agent", [pillar(), runs(conf=settings(MONITOR, url))])
    only_warning(report, "role-tied-to-host")
    assert "s3cret" not in json.dumps(world.needs) + caplog.text


READABLE = {
    "CRLF and a BOM": settings().replace("\n", "\r\n").encode("utf-8-sig"),
    "UTF-16": settings().replace("UTF-8", "UTF-16").encode("utf-16"),
    "no scheme": settings(url="cms:7180").encode(),
    "blanks": b"\n" + settings(f"\n  /{STORE}/ ").encode(),
    "CDATA and a comment": settings(f"<!-- /old --><![CDATA[{STORE}]]>").encode(),
}
UNREADABLE = {
    "empty": b"",
    "cut short": settings().encode()[:-30],
    "binary": bytes(range(256)),
    "huge": settings().encode() + b" " * 2**20,
    "an unknown encoding": settings().replace("UTF-8", "x").encode(),
    "entities": settings("&a;").replace("?>", '?><!DOCTYPE c [<!ENTITY a "/x">]>').encode(),
    "no path, no URL": settings("data", "http://[").encode(),
    "variables": settings("/${base}/x", "{{URL}}").encode(),
}


@pytest.mark.parametrize("case", [*READABLE, *UNREADABLE])
def test_cmon_conf_is_read_as_xml_or_not_at_all(tmp_path, case):
    (tmp_path / "cmon.conf").write_bytes({**READABLE, **UNREADABLE}[case])
    expected = (STORE, "cms") if case in READABLE else (None, None)
    assert role_settings.read(HostFiles(), str(tmp_path)) == expected


def test_a_pipe_is_no_cmon_conf(tmp_path):
    os.mkfifo(tmp_path / "cmon.conf")
    assert role_settings.read(HostFiles(), str(tmp_path)) == (None, None)


def test_a_look_that_hangs_says_nothing(world, monkeypatch):
    world.status("agent", [MOVED])
    host = world.hosts["a"]
    monkeypatch.setattr(role_settings, "read", lambda *_: host.released.wait() and (None, None))
    found = needs_layout.gather(
        HostFiles(str(host.root)), "agent", [], site=host.site, skipped=(), seconds=0.05
    )
    assert found["roles"] == {}


@pytest.mark.parametrize("kind", ["autofs", "nfs4"])
def test_discovery_enters_no_automount_and_no_network_mount(world, monkeypatch, kind):
    world.status("agent", [runs(conf=settings("/a b/hmon")), on("a", mount, "/a b", kind)])
    host, entered = world.hosts["a"], []

    def watch(usual, path, **options):
        entered.append(str(path))
        return usual(path, **options)

    for name in ("stat", "lstat", "scandir"):
        monkeypatch.setattr(os, name, partial(watch, getattr(os, name)))
    found = needs_layout.gather(
        HostFiles(str(host.root)), "agent", ["/a b/hmon"], site=host.site, skipped=(), seconds=60
    )
    assert found["roles"]["HOSTMONITOR"]["stores"][0]["mount"] == "/a b"
    assert [each for each in entered if "a b" in each] == []


# --- the note of stores, for the start guard ------------------------------------------------------

LOCAL_STORE = [MOVED, on("a", "write", f"{STORE}/ts/1.sst", "x")]


class Notes:
    """What the beacon notes on the host a, and how often it tells the guard."""

    def __init__(self, load_file, cache):
        self.told, self._cache = 0, cache
        salt = {"start_guard.renew_record": self._tell, "cmha_bounded.stretched": lambda _: 120}
        opts = {"cachedir": str(cache)}
        self._module = load_file("host/cloudera/cmha_stores.py", salt=salt, opts=opts)

    def _tell(self):
        self.told += 1

    def renew(self, world, in_use=("HOSTMONITOR",)):
        host = world.hosts["a"]
        self._module._HOST = HostFiles(str(host.root))
        roles.write_note(str(self._cache / roles.NOTE), dict.fromkeys(in_use, 1))
        self._module.renew(host.site.directories)
        return store_note.read(str(self._cache / store_note.NAME))


@pytest.fixture
def notes(load_file, tmp_path):
    return Notes(load_file, tmp_path)


def test_a_local_store_that_makes_the_pair_poor_is_noted_and_told_once(world, notes):
    report = world.status("agent", LOCAL_STORE)
    assert (report["health"], report["findings"][0]["code"]) == ("poor", "store-not-watched")
    assert [notes.renew(world), notes.renew(world)] == [{"HOSTMONITOR": [STORE]}] * 2
    assert notes.told == 1


def test_a_store_on_nfs_is_noted_too(world, notes):
    world.status("agent", [MOVED, on("ab", mount, "/data")])
    assert (notes.renew(world), notes.told) == ({"HOSTMONITOR": [STORE]}, 1)


NOT_NOTED = {
    "without data": [MOVED],
    "on NFS, and in pillar": [MOVED, on("ab", mount, "/data"), pillar("/data")],
    "below a directory in pillar": [*LOCAL_STORE, pillar("/data")],
    "in a usual directory": [
        runs(conf=settings(MONITOR)),
        on("ab", make_local, MONITOR),
        on("a", "write", f"{MONITOR}/1.sst", "x"),
    ],
}


@pytest.mark.parametrize("case", NOT_NOTED)
def test_other_stores_are_not_noted(world, notes, case):
    world.status("agent", NOT_NOTED[case])
    assert (notes.renew(world), notes.told) == ({}, 0)


def test_a_store_is_noted_while_its_role_is_stopped_or_starts_and_until_it_is_forgotten(
    world, notes
):
    world.status("agent", LOCAL_STORE)
    noted = notes.renew(world)
    world.hosts["a"].remove(f"{PROCESSES}/9-cloudera-mgmt-HOSTMONITOR/cmon.conf")
    assert notes.renew(world) == noted
    world.hosts["a"].remove("/proc/70/environ")
    assert notes.renew(world) == noted
    assert (notes.renew(world, ["EVENTSERVER"]), notes.told) == ({}, 2)


def test_a_store_that_its_role_has_left_isnt_noted_any_more(world, notes):
    world.status("agent", LOCAL_STORE)
    notes.renew(world)
    runs(conf=settings(MONITOR))(*world.hosts.values())
    assert (notes.renew(world), notes.told) == ({}, 2)


@pytest.mark.parametrize("word", ["store", "shared-store"])
@pytest.mark.parametrize(("kind", "paths"), [("xfs", ["/a b"]), ("nfs4", ["/a b"]), ("autofs", [])])
def test_status_has_the_guard_compare_a_store_where_a_look_mounts_nothing(
    world, load_file, kind, paths, word
):
    world.status("agent", [on("b", mount, "/a b", kind)])
    salt = {"start_guard.list_differences": lambda _served, _meant, directories, **_: directories}
    module = load_file("host/cloudera/cmha_needs.py", salt=salt)
    module._HOST = HostFiles(str(world.hosts["b"].root))
    xml = cib("started", "stopped", cmha_served=f"version=1 {word}=%2fa%20b,a,0,1")
    assert module._compare(xml, {}, []) == paths
    listed = {"/a b": {"real": "/a b", "error": None, "unmounted": "/a b"}}
    assert module._compare(xml, listed, []) == []  # a start mounts it


# --- local data ----------------------------------------------------------------------------------

LOCAL = [on("ab", make_local, MONITOR), on("a", "write", f"{MONITOR}/ts/1.sst", "x")]


def only_loss(report):
    (found,) = report["fitness"]["b"]["findings"]
    assert (found["code"], report["health"], warnings(report)) == ("data-not-shared", "poor", [])
    return found


@pytest.mark.parametrize("holders", ["a", "ab"])
@pytest.mark.parametrize(
    ("role", "path", "loss"), [("server", SERVER_STATE, "Auto-TLS"), ("agent", MONITOR, "history")]
)
def test_data_that_is_local_on_both_hosts_is_named_with_its_loss(world, role, path, loss, holders):
    changes = [on("ab", make_local, path), on(holders, "write", f"{path}/x/y", "data")]
    found = only_loss(world.status(role, changes))
    assert (found["subject"], loss in found["text"]) == (path, True)


@pytest.mark.parametrize(
    ("skipped", "expected"), [([], [("data-not-shared", "error")]), (["local data"], [])]
)
def test_preflight_refuses_a_new_pair_whose_data_are_local(world, skipped, expected):
    world.status("agent", LOCAL)
    facts = world.fitness_of_new_pair()
    found = standby.find_for_preflight({**world.pair, "preflight": {"skip": skipped}}, facts)
    assert [(each.code, each.severity) for each in found] == expected


def test_local_data_of_the_standby_alone_are_no_loss(world):
    assert_silent(world.status("agent", [LOCAL[0], on("b", "write", f"{MONITOR}/old", "x")]))


def test_pillar_may_accept_the_loss(world):
    assert_silent(world.status("agent", LOCAL, skipped=["local data"]))


def test_pillar_alone_doesnt_share_a_store(world):
    changes = [MOVED, pillar(STORE), on("a", "write", f"{STORE}/x", "data")]
    found = only_loss(world.status("agent", changes))
    assert (found["subject"], "HOSTMONITOR" in found["text"]) == (STORE, True)


def test_a_disk_of_each_hosts_own_is_local(world):
    disks = [on("ab", mount, STORE, "xfs"), on("ab", "edit", "/etc/fstab", "nas:/x", "/dev/sdb")]
    report = world.status("agent", [*disks, pillar(STORE), on("a", "write", f"{STORE}/x", "x")])
    found = [(each["code"], each["subject"]) for each in report["fitness"]["b"]["findings"]]
    assert found == [("disk-in-fstab", f"disk {STORE}"), ("data-not-shared", STORE)]


def test_nobody_is_advised_to_hide_local_data_below_a_mount(world):
    report = world.status("agent", [on("a", make_local, MONITOR), LOCAL[1]])
    assert "copy" in report["fitness"]["b"]["findings"][0]["advice"]


NO_LOSS = {
    "shared": LOCAL[1:],
    "empty files": [LOCAL[0], on("a", "write", f"{MONITOR}/ts/LOCK", "")],
    "a home": [LOCAL[0], on("ab", "write", f"{MONITOR}/.bashrc", "x")],
    "a mount below": [*LOCAL, on("ab", mount, f"{MONITOR}/ts")],
    "Pacemaker's mount": [*LOCAL, on("ab", "declare", "Filesystem", {"directory": MONITOR})],
    "a role that isn't in use": [on("a", "write", "/var/lib/cloudera-scm-navigator/x", "x")],
    "copies of the agent's files": [on("ab", make_local, AGENT_STATE)],
    "a peer that discovers nothing": [*LOCAL, on("b", lambda host: host.set(site=None))],
}


@pytest.mark.parametrize("case", NO_LOSS)
def test_a_directory_that_loses_nothing_gets_no_line(world, case):
    assert_silent(world.status("agent", NO_LOSS[case]))


def test_below_an_unknown_kind_of_mount_the_files_show_whether_it_is_shared(world):
    changes = [pillar(STORE), on("ab", mount, "/data", "x"), on("ab", "write", f"{STORE}/x", "x")]
    assert_silent(world.status("server", [*changes, on("ab", make_local, SERVER_STATE)]))
    only_loss(world.status_after("server", [on("b", "show", "77")]))


def test_a_missing_mount_is_told_once(world):
    report = world.status("agent", [on("ab", "unmount", MONITOR), LOCAL[1]])
    assert (report["findings"][0]["code"], warnings(report)) == ("directory-not-mounted", [])


# --- the server's name ---------------------------------------------------------------------------

OWN = ["cms1", "CMS1.example.com.", "198.51.100.11", "192.0.2.11"]
FOLLOWING = ["cms", "192.0.2.10", "floating", "both", "cms1.balancer.example.com", "localhost", "x"]


def naming(world, role, name, *more, skipped=()):
    changes = [
        pillar(),
        on("ab", "add", "/etc/hosts", NAMES),
        on("ab", "write", CONFIG, f"[General]\nserver_host={name}\n"),
    ]
    # nothing may connect to these addresses
    return world.status(role, [*changes, *more], skipped=["server", *skipped])


@pytest.mark.parametrize("name", OWN)
def test_mgmt_is_poor_with_a_hosts_own_name_and_both_its_hosts_stay_fit(world, name):
    report = naming(world, "agent", name)
    (found,) = report["findings"]
    assert (found["code"], found["subject"]) == ("agent-tied-to-host", "cms1.example.com")
    assert (report["health"], report["fitness"]) == ("poor", {})
    assert report["survival"]["a"] == {"takes_over": "b", "why": []}


@pytest.mark.parametrize(
    ("role", "name"), [("agent", "alias"), ("server", "alias"), ("server", "cms1")]
)
def test_an_alias_or_an_agent_beside_the_server_only_warns(world, role, name):
    assert " to cms, " in only_warning(naming(world, role, name), "agent-tied-to-host")["advice"]


@pytest.mark.parametrize("role", ["agent", "server"])
@pytest.mark.parametrize("name", FOLLOWING)
def test_a_name_that_follows_the_server_gets_no_line(world, role, name):
    assert_silent(naming(world, role, name))


def test_a_hosts_old_name_may_lead_to_the_floating_ip(world):
    assert_silent(naming(world, "agent", "cms1", on("ab", "add", "/etc/hosts", "192.0.2.10 cms1")))


def test_localhost_counts_where_an_agent_runs_beside_the_server(world):
    agent = on("a", "write", "/proc/8/cmdline", "python\0/opt/cloudera/cm-agent/bin/cm\0agent\0")
    report = naming(world, "server", "localhost", agent)
    assert only_warning(report, "agent-tied-to-host")["host"] == "a"


def test_a_config_below_a_missing_mount_doesnt_count(world):
    unmounted = on("ab", "add", "/etc/fstab", "nas:/e /etc/cloudera-scm-agent nfs rw\n")
    report = naming(world, "agent", "cms1", unmounted)
    assert {each["code"] for each in report["findings"]} == {"directory-not-mounted"}


@pytest.mark.parametrize("name", [*OWN, "alias", *FOLLOWING])
def test_a_roles_url_warns_if_it_leads_to_one_host(world, name):
    report = naming(world, "agent", "cms", runs(conf=settings(MONITOR, f"http://{name}:7180")))
    expected = [] if name in FOLLOWING else ["role-tied-to-host"]
    assert ([each["code"] for each in warnings(report)], report["health"]) == (expected, "good")


def test_with_a_silent_name_server_a_hosts_name_counts_unless_it_may_have_moved(monkeypatch):
    released = threading.Event()
    monkeypatch.setattr(tcp, "resolve", lambda _: released.wait() and ["198.51.100.11"])
    own = server_names.find_tie("cms1", {**SERVERS, "following": []}, 0.01)
    unknown = [server_names.find_tie(name, SERVERS, 0.01) for name in ("cms1", "alias")]
    released.set()
    assert (own["host"], unknown) == ("cms1.example.com", [None, None])


def test_pillar_has_the_servers_names(site_model):
    site = with_("pairs:cms:client_address", "cm:443")
    address = {"agent": "ocf:heartbeat:IPaddr2", "params": {"ip": "192.0.2.10"}}
    site["pairs"]["cms"]["pacemaker"] = {"primitives": {"ip": address}}
    found = server_names.of_site(site_model(site))
    assert (list(found["hosts"]), found["following"]) == (["cms1", "cms2"], ["cm", "192.0.2.10"])


# --- the server's hosts --------------------------------------------------------------------------


def test_a_role_beside_the_server_is_named(world):
    found = only_warning(world.status("server", [MOVED]), "role-on-server-host")
    assert (found["host"], "HOSTMONITOR" in found["text"]) == ("a", True)


@pytest.mark.parametrize("name", ["hdfs-NAMENODE", "cloudera-mgmt-HOSTMONITOR-test-db"])
def test_hadoop_and_commands_beside_the_server_are_left_alone(world, name):
    assert_silent(world.status("server", [runs(name)]))


def preflight(world, skipped=()):
    facts = world.fitness_of_new_pair()
    found = layout.find_for_preflight({**world.pair, "preflight": {"skip": skipped}}, facts)
    return [(each.code, each.host) for each in found]


REPOSITORY = needs_layout.PARCEL_REPOSITORY


def parcel(hosts, name="CDH-7.parcel"):
    return on(hosts, "write", f"{REPOSITORY}/{name}", "x")


@pytest.mark.parametrize(
    ("changes", "lacking"),
    [
        ([parcel("a")], "b"),
        ([parcel("ab"), parcel("b", "SPARK.parcel")], "a"),
        ([], ""),
        ([parcel("ab"), parcel("a", "CDH-7.parcel.torrent"), parcel("a", "X.parcel.part")], ""),
        ([parcel("a"), on("ab", "declare", "Filesystem", {"directory": REPOSITORY})], ""),
        ([parcel("a"), on("b", mount, REPOSITORY, "autofs")], ""),
    ],
)
def test_only_preflight_names_a_host_that_lacks_parcels(world, changes, lacking):
    assert_silent(world.status("server", changes))
    assert preflight(world) == [("parcels-not-shared", host) for host in lacking]


@pytest.mark.parametrize(
    ("item", "role", "name", "changes"),
    [
        ("stores", "agent", "cms", [MOVED]),
        ("server name", "agent", "cms1", []),
        ("server name", "agent", "cms", [runs(conf=settings(MONITOR, "http://cms1"))]),
        ("stray roles", "server", "cms", [MOVED]),
        ("parcels", "server", "cms", [parcel("a")]),
    ],
)
def test_each_check_is_skipped_by_its_own_word(world, item, role, name, changes):
    others = [each for each in needs_layout.ITEMS if each != item]
    naming(world, role, name, *changes, skipped=others)
    assert len(preflight(world, others)) == 1
    assert_silent(world.status_after(role, [], skipped=["server", item]))
    assert preflight(world, [item]) == []


# --- shared_directories --------------------------------------------------------------------------

ODD = "/data/a b;$x"
FAULTS = {
    "unmounted": (on("b", "unmount", "/data"), "directory-not-mounted"),
    "stale": (on("b", lambda host: host.volume(ODD, stale=True)), "mount-hangs"),
    "read-only": (on("b", lambda host: host.volume(ODD, f_flag=1)), "directory-unusable"),
    "forbidden": (on("b", "chmod", ODD, 0o555), "directory-unusable"),
    "full": (on("b", lambda host: host.volume(ODD, f_bavail=0)), "directory-full"),
    "another export": (on("b", "show", "77"), "mount-source-mismatch"),
}


@pytest.mark.parametrize("role", ["agent", "server"])
@pytest.mark.parametrize("case", FAULTS)
def test_a_further_directory_is_checked_as_a_usual_one(world, role, case):
    change, code = FAULTS[case]
    assert_silent(world.status(role, [on("ab", mount, ODD), pillar(ODD)]))
    report = world.status_after(role, [change])
    found = [each for each in report["fitness"]["b"]["findings"] if each["subject"] == ODD]
    assert [(each["code"], each["severity"]) for each in found] == [(code, "error")]


def test_recover_and_people_get_the_mount_of_a_further_directory_but_of_no_disk(world):
    fstab = "nas:/x /data/a\\040b;$x nfs rw\n/dev/sdb /lun xfs rw\n"
    report = world.status("server", [pillar(ODD, "/lun"), on("b", "add", "/etc/fstab", fstab)])
    found = report["fitness"]["b"]["findings"]
    assert list(report["hosts"]["b"]["unmounted"]) == [ODD]
    assert found[0]["advice"].endswith(f"mount '{ODD}'")
    assert "disk-in-fstab" in [each["code"] for each in found]


def test_a_usual_directory_in_pillar_counts_without_its_role(world):
    path = "/var/lib/cloudera-scm-navigator"
    report = world.status("agent", [pillar(path), on("ab", mount, path), on("b", "unmount", path)])
    assert not report["fitness"]["b"]["fit"]


@pytest.mark.parametrize(("owner", "health"), [(0, "good"), (497, "poor")])
def test_an_unwritable_directory_of_roots_may_only_hold_the_store(world, owner, health):
    world.status("agent", [pillar("/data"), on("ab", mount, "/data")])
    for each in world.facts.values():
        each["needs"]["directories"]["/data"].update(owner=owner, writable=False)
    report = status.judge(world.pair, world.facts, {})
    (found,) = report["fitness"]["b"]["findings"]
    assert (report["health"], found.code) == (health, "directory-unusable")


def test_a_mistyped_directory_warns(world):
    report = world.status("agent", [pillar("/dta")])
    assert (report["health"], sum("/dta" in line for line in report["outlook"])) == ("good", 1)

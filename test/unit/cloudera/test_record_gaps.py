"""What a running service has and the pair's record lacks, from a host's files to status."""

# ruff: noqa: F811  (the fixture world)
import pytest
from cloudera_host import AGENT_STATE, MONITOR, PROPERTIES, SERVER_STATE, ClouderaHost, world  # noqa: F401
from guarded_host import cib

from _cmha.checks import status
from _cmha.cloudera import roles, store_note
from _cmha.cloudera.host_files import HostFiles

VERSION, DATABASE = "version=1 cloudera=7.4.4", "db-type=mysql db-servers=db:1 db-name=scm"
REPORTS = "/var/lib/cloudera-scm-headlamp"


def shared(*paths):
    return " ".join(f"shared={path},nas:/x,2,1" for path in paths)


WHOLE = {
    "server": f"{VERSION} {DATABASE} {shared(SERVER_STATE)}",
    "agent": f"{VERSION} {shared(AGENT_STATE, MONITOR)}",
}


@pytest.fixture
def guard(load_file, tmp_path):
    salt = {"cmha_bounded.stretched": lambda _: 120}
    opts, grains = {"cachedir": str(tmp_path)}, {"os_family": "Debian"}
    return load_file("host/system/start_guard.py", salt=salt, opts=opts, grains=grains)


@pytest.fixture
def hosts(tmp_path):
    return {role: ClouderaHost(tmp_path.resolve() / role, role, 1) for role in WHOLE}


@pytest.fixture
def find(guard, hosts):
    def find(role, served=None, declared=()):
        guard._HOST = HostFiles(str(hosts[role].root))
        xml = cib("started", "stopped", cmha_served=WHOLE[role] if served is None else served)
        return guard.find_gaps(role, xml, declared)

    return find


def mount(host, point, kind="nfs4"):
    host.add("/proc/self/mountinfo", f"3 1 0:9 / {point} rw - {kind} nas:/x rw\n")


@pytest.mark.parametrize("role", WHOLE)
def test_a_whole_record_has_no_gap(find, role):
    assert find(role) == {}


@pytest.mark.parametrize(
    ("role", "served", "gaps"),
    [
        ("agent", VERSION, {AGENT_STATE: "mounts", MONITOR: "mounts"}),
        ("agent", shared(AGENT_STATE, MONITOR), {"packages": "packages"}),
        ("server", WHOLE["server"].replace(" db-name=scm", ""), {"database": "database"}),
        ("server", "", {"packages": "packages", "database": "database", SERVER_STATE: "mounts"}),
    ],
)
def test_each_item_that_the_record_lacks_is_named(find, role, served, gaps):
    assert find(role, served) == gaps


def test_a_local_directory_counts_once_it_has_data(find, hosts):
    hosts["agent"].unmount(MONITOR)
    hosts["agent"].unmount(AGENT_STATE)  # each host may have a copy
    assert find("agent", VERSION) == {}
    hosts["agent"].write(f"{MONITOR}/ts/1.sst", "history")
    assert find("agent", VERSION) == {MONITOR: "local data"}
    assert find("agent", f"{VERSION} local={MONITOR},a,0,1") == {}


def test_the_directory_of_a_role_counts_once_that_role_is_in_use(find, hosts, tmp_path):
    mount(hosts["agent"], REPORTS)
    assert find("agent") == {}
    roles.write_note(str(tmp_path / roles.NOTE), {"HOSTMONITOR": 1, "REPORTSMANAGER": 1})
    assert find("agent") == {REPORTS: "mounts"}


def test_stores_and_declared_directories_count(find, hosts, tmp_path):
    mount(hosts["agent"], "/nas")
    store_note.write(str(tmp_path / store_note.NAME), {"HOSTMONITOR": ["/nas/a b"]})
    assert find("agent", declared=["/nas/c"]) == {"/nas/a b": "stores", "/nas/c": "mounts"}
    assert find("agent", f"{WHOLE['agent']} shared-store=%2fnas%2fa%20b,nas:/x,2,1") == {}


def test_a_recorded_path_may_end_with_a_slash(find):
    assert find("agent", f"{VERSION} {shared(f'{AGENT_STATE}/', MONITOR)}") == {}


def test_an_alias_of_oracle_is_nothing_that_a_record_could_have(find, hosts):
    url = "com.cloudera.cmf.orm.hibernate.connection.url=jdbc:oracle:thin:@alias\n"
    hosts["server"].add(PROPERTIES, url)
    assert find("server", f"{VERSION} {shared(SERVER_STATE)}") == {}


def test_after_a_look_that_has_failed_the_guard_is_asked_to_complete_the_record(guard, monkeypatch):
    monkeypatch.setattr(HostFiles, "disks", lambda _: 1 / 0)
    assert guard.may_lack_items("agent", cib("started", "stopped", cmha_served=VERSION), ())


@pytest.mark.parametrize(
    ("skipped", "named"), [([], "the database, /d"), (["database"], "lacks /d")]
)
def test_the_pair_is_poor_and_status_says_what_is_not_protected(world, skipped, named):
    assert world.status("server", [])["health"] == "good"
    world.facts["a"]["record_gaps"] = {"database": "database", "/d": "mounts"}
    report = status.judge({**world.pair, "skipped": skipped}, world.facts, {})
    (finding,) = report["findings"]
    assert (report["health"], finding.code) == ("poor", "record-incomplete")
    assert named in finding.text
    assert finding.advice.startswith("salt a state.apply cmha")


def test_status_says_that_the_look_has_failed(world):
    world.status("server", [])
    world.facts["a"]["record_gaps"] = None
    warnings = status.judge(world.pair, world.facts, {})["warnings"]["findings"]
    assert [(each.code, each.host) for each in warnings] == [("check-failed", "a")]

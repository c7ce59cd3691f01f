"""The start guard and the pair's record, with Pacemaker's own tools on a CIB in a file."""

import contextlib
import fcntl
import os

import pytest
from guarded_host import SERVICE, Host, cib

from _cmha.cib import configuration, holder, pause_mark, record
from _cmha.cloudera import database

ALLOWS, REFUSES, SKIPS = "allows", "refuses", "skips"
OLD, NEW = "7.4.4~15850731.deb12", "7.13.1-84991238.el8"
PROPERTIES = "etc/cloudera-scm-server/db.properties"
STOP = "version=1 by=ann since=2027-01-05T10:00:00Z reason=systemctl unit=cloudera-scm-server node=cms1"
MARK = holder.put(pause_mark.with_stop(pause_mark.encode("ann", "", "a restore"), "7"), "cms1")
PAUSE = {"maintenance_mode": "true", "cmha_pause": MARK}


def name_database(host, /, **values):
    named = {"type": "postgresql", "host": "db", "name": "scm", "password": "s3cret", **values}
    host.write(
        PROPERTIES, "".join(f"com.cloudera.cmf.db.{key}={it}\n" for key, it in named.items())
    )


def install(host, version):
    host.write("bin/packages", f"ii {version}\n")


def mount(host, source="filer:/cm", kind="nfs4"):
    lines = ["1 0 8:1 / / rw - ext4 /dev/sda1 rw"]
    lines += [f"2 1 0:50 / {host.folder}/data rw - {kind} {source} rw"] if source else []
    host.write("proc/self/mountinfo", "\n".join(lines) + "\n")


def replace_directory(host):
    (host.folder / "data").rename(host.folder / "before")
    (host.folder / "data").mkdir()


def read(host, name):
    return record.read(host.cib.read_text(), name)


def ask_as(host, asker):
    if asker == "pacemaker":
        return {0: ALLOWS, 1: REFUSES, 3: "holds"}[host.run("ask-for-pacemaker").returncode]
    host.write("systemds-lines", "Scheduled restart job.\n" if asker == "systemd" else "")
    with contextlib.ExitStack() as stack:
        if asker == "package":
            fcntl.lockf(
                stack.enter_context(host.write("var/lib/dpkg/lock").open("w")), fcntl.LOCK_EX
            )
        return host.ask()


@pytest.fixture
def host(tmp_path, pacemaker_tools):
    """The holder cms1, on which the service has served."""
    made = Host(tmp_path, "cms1", "cms2", pacemaker_tools)
    made.set_cib(cib("started", "stopped"))
    made.write("journal")
    (made.folder / "data").mkdir()
    install(made, OLD)
    name_database(made)
    mount(made)
    made.write("addresses", "192.0.2.1 db\n192.0.2.1 db.example.com\n192.0.2.2 old-db\n")
    assert made.run("note-served", "first").returncode == 0
    return made


def with_record(host, *states, **properties):
    host.set_cib(cib(*states, cmha_served=read(host, record.SERVED), **properties))


# What changes on the host, and a word of the refusal
DIFFERENCES = {
    "a newer version": (lambda host: install(host, NEW), "7.13.1-84991238"),
    "a newer build": (lambda host: install(host, "7.4.4-15850732"), "15850732"),
    "an older minor release": (lambda host: install(host, "7.3.1"), "7.3.1"),
    "another database": (lambda host: name_database(host, name="scm_old"), "scm_old"),
    **{
        f"the database {name}": (lambda host, name=name: name_database(host, name=name), name)
        for name in ("scm.copy", "scm copy", "scm_é", "scm%2", "scm(1)", "scm$2")
    },
    "another database server": (lambda host: name_database(host, host="old-db"), "old-db"),
    "another port": (lambda host: name_database(host, host="db:7432"), "7432"),
    "another export": (lambda host: (mount(host, "old:/cm"), replace_directory(host)), "old:/cm"),
    "no mount": (lambda host: (mount(host, None), replace_directory(host)), "isn't mounted"),
}
HARMLESS = {
    "the same version for another distribution": lambda host: install(host, "7.4.4-15850731.el9"),
    "an older maintenance release": lambda host: install(host, "7.4.3"),
    "no packages": lambda host: host.write("bin/packages"),
    "two names of one database": lambda host: name_database(host, host="DB.example.com:5432"),
    "a name that doesn't resolve": lambda host: name_database(host, host="unknown"),
    "another password": lambda host: name_database(host, password="other"),
    "another user": lambda host: name_database(host, user="other"),
    "two names of one file server": lambda host: mount(host, "192.0.2.9:/cm"),
    "a directory that was made anew": replace_directory,
}


def test_the_record_has_what_the_service_serves_with_and_no_secret(host):
    served = read(host, record.SERVED)
    assert served.startswith(
        "version=1 cloudera=7.4.4-15850731 db-type=postgresql db-servers=db:5432"
    )
    assert f"shared={host.folder}/data,filer:/cm," in served
    assert "s3cret" not in host.cib.read_text()


def test_neither_a_purge_nor_an_export_touches_the_record(host):
    purged = configuration.difference(
        host.cib.read_text(), {"properties": {}}, None, ["properties"]
    )
    assert not any("cmha-served" in path for path in purged["changes"])


@pytest.mark.parametrize("case", DIFFERENCES)
def test_nothing_starts_by_itself_on_other_software_or_other_data(host, case):
    change, word = DIFFERENCES[case]
    change(host)
    answers = [ask_as(host, each) for each in ("package", "systemd", "pacemaker")]
    assert answers == [SKIPS, REFUSES, REFUSES]
    assert (word in host.journal, "cmha.resume" in host.journal) == (True, True)
    compared = host.run("compare", read(host, record.SERVED), "", str(host.folder / "data"))
    assert word in compared.stdout


@pytest.mark.parametrize("case", HARMLESS)
def test_only_a_certain_difference_counts(host, case):
    HARMLESS[case](host)
    assert ask_as(host, "pacemaker") == ALLOWS


@pytest.mark.parametrize("name", ["scm.prod", "scm prod", "scm_é", "100%", "c#$m"])
def test_a_database_of_any_name_is_recorded_and_told_from_others(host, name):
    name_database(host, name=name)
    host.run("note-served", "first")
    assert ask_as(host, "pacemaker") == ALLOWS
    name_database(host)
    assert (ask_as(host, "pacemaker"), name in host.journal) == (REFUSES, True)


@pytest.mark.parametrize("name", ["scm?password=s3cret", "scm password=s3cret", "scm,pw=s3cret"])
def test_options_after_the_name_of_a_database_are_no_part_of_it(host, name):
    name_database(host, name=name)
    assert ask_as(host, "pacemaker") == ALLOWS
    host.run("note-served", "first")
    assert "s3cret" not in host.cib.read_text()


def test_a_password_that_cuts_a_url_short_is_no_name_of_a_database(host):
    host.write(PROPERTIES, f"{_URL}jdbc:mysql://address=(host=db)(password=s3cret;x)/scm")
    host.run("note-served", "first")
    words = record.read_words(read(host, record.SERVED))
    assert (words["db-servers"], "db-name" in words) == ("db:3306", False)


def serve_with_oracle(host, user):
    name_database(host, type="oracle", user=user)
    assert host.run("note-served", "first").returncode == 0


def test_another_user_of_oracle_is_another_schema(host):
    serve_with_oracle(host, "c##scm")
    name_database(host, type="oracle", user="c##copy")
    assert ask_as(host, "pacemaker") == REFUSES
    assert "C##COPY" in host.journal


def test_a_user_of_oracle_in_quotes_is_another_schema(host):
    serve_with_oracle(host, "scm")
    name_database(host, type="oracle", user='"scm.copy"')
    assert ask_as(host, "pacemaker") == REFUSES


@pytest.mark.parametrize("user", ["SCM", "proxy[scm]", "scm/s3cret", '"SCM"'])
def test_another_login_to_one_schema_of_oracle_starts(host, user):
    serve_with_oracle(host, "scm")
    name_database(host, type="oracle", name="another_service", user=user)
    assert ask_as(host, "pacemaker") == ALLOWS


def test_two_users_of_oracle_with_one_default_schema_start(host):
    serve_with_oracle(host, "scm")
    name_database(host, type="oracle", user="other")
    with (host.folder / PROPERTIES).open("a") as file:
        file.write("com.cloudera.cmf.orm.hibernate.default_schema=scm\n")
    assert ask_as(host, "pacemaker") == ALLOWS


def resolve_database(host, address, hosts_file="", is_edit_recent=False):
    host.write("addresses", f"{address} db\n")
    written = host.write("etc/hosts", hosts_file.format(address))
    if not is_edit_recent:
        os.utime(written, (0, 0))


def move_database(host, address):
    """Behind its name, which was 192.0.2.1, while the service serves."""
    resolve_database(host, address)
    assert host.run("note-served", "again").returncode == 0


PINNED = "{} db.example.com DB # the database\n"


def test_a_hosts_file_that_has_missed_a_move_of_the_database_is_refused(host):
    move_database(host, "192.0.2.7")
    host.write("addresses")  # a lookup that fails changes nothing
    host.run("note-served", "again")
    resolve_database(host, "192.0.2.1", PINNED)
    assert ask_as(host, "pacemaker") == REFUSES
    assert "/etc/hosts" in host.journal
    assert "192.0.2.1" in host.run("compare", read(host, record.SERVED), "").stdout
    assert (ask_as(host, "person"), ask_as(host, "pacemaker")) == (ALLOWS, ALLOWS)


# After a move from 192.0.2.1 to 192.0.2.7
FOLLOWING = {
    "the hosts file has the new address": ("192.0.2.7", PINNED),
    "the hosts file has another address of the database": ("198.51.100.7", PINNED),
    "the hosts file has just been changed back": ("192.0.2.1", PINNED, True),
    "DNS leads back": ("192.0.2.1", "# {0} db\n{0} db2 old-db\n"),
}


@pytest.mark.parametrize("case", FOLLOWING)
def test_a_database_that_moves_behind_its_name_keeps_no_service_down(host, case):
    move_database(host, "192.0.2.7")
    resolve_database(host, *FOLLOWING[case])
    assert ask_as(host, "pacemaker") == ALLOWS


def test_an_address_to_which_the_database_has_returned_counts_again(host):
    move_database(host, "192.0.2.7")
    move_database(host, "192.0.2.1")
    resolve_database(host, "192.0.2.1", PINNED)
    assert ask_as(host, "pacemaker") == ALLOWS


def test_a_host_with_its_own_address_of_the_database_changes_no_record(host):
    before = host.cib.read_text()
    (host.notes / "database").unlink()  # the peer has never served
    move_database(host, "198.51.100.1")
    assert host.cib.read_text() == before


def test_a_pair_without_a_record_starts(host):
    host.set_cib(cib("started", "stopped"))
    install(host, NEW)
    assert ask_as(host, "pacemaker") == ALLOWS


def test_a_mount_that_pacemaker_makes_may_get_another_source(host):
    xml = host.cib.read_text().replace(
        "</resources>",
        '<primitive id="fs" class="ocf" provider="heartbeat" type="Filesystem"><instance_attributes id="i">\n'
        f'<nvpair id="d" name="directory" value="{host.folder}/data"/></instance_attributes></primitive>'
        "</resources>",
    )
    host.set_cib(xml)
    DIFFERENCES["another export"][0](host)
    assert ask_as(host, "pacemaker") == ALLOWS


def test_status_has_the_guard_look_only_where_it_is_safe(host):
    DIFFERENCES["no mount"][0](host)
    assert host.run("compare", read(host, record.SERVED), "").stdout == ""


@pytest.mark.parametrize("has_data", [False, True])
def test_local_data_keep_the_service_on_their_host(host, has_data):
    mount(host, None)
    host.write("data/store", "history" if has_data else "")
    host.run("note-served", "again")
    assert ask_as(host, "pacemaker") == ALLOWS
    host.script.write_text(host.script.read_text().replace("NODE=cms1", "NODE=cms2"))
    assert ask_as(host, "pacemaker") == (REFUSES if has_data else ALLOWS)
    host.script.write_text(
        host.script.read_text().replace("SKIPPED=''", "SKIPPED='java|local data'")
    )
    assert ask_as(host, "pacemaker") == ALLOWS


def test_a_persons_start_on_the_holder_renews_the_record_and_the_version_counts_at_once(host):
    install(host, NEW)
    assert ask_as(host, "person") == ALLOWS
    assert (ask_as(host, "systemd"), host.run("is-upgrading").returncode) == (ALLOWS, 0)
    install(host, OLD)
    assert ask_as(host, "pacemaker") == REFUSES
    install(host, NEW)
    host.run("note-served", "first")
    assert (host.run("is-upgrading").returncode, read(host, record.MEANT)) == (1, "")


def test_the_old_database_counts_until_the_new_one_has_served(host):
    """The new name may have a typing error, and the standby the right one."""
    name_database(host, name="scm2")
    assert ask_as(host, "person") == ALLOWS
    name_database(host)
    assert ask_as(host, "pacemaker") == ALLOWS
    name_database(host, name="scm2")
    host.run("note-served", "first")
    name_database(host)
    assert ask_as(host, "pacemaker") == REFUSES


def test_in_a_pause_a_start_on_a_new_database_gives_up_the_old_one(host):
    """No monitor runs there that would say when it serves."""
    mark = holder.put(pause_mark.encode("ann", "", ""), "cms1")
    with_record(host, "started", "stopped", **{**PAUSE, "cmha_pause": mark})
    name_database(host, name="scm2")
    assert ask_as(host, "person") == ALLOWS
    name_database(host)
    assert ask_as(host, "pacemaker") == REFUSES


def test_neither_a_person_nor_a_resume_accepts_a_missing_mount(host):
    DIFFERENCES["no mount"][0](host)
    assert ask_as(host, "person") == REFUSES
    with_record(host, "started", "stopped", **PAUSE)
    host.write("run/cmha-guard/resume.7")
    assert host.ask() == REFUSES


def test_an_older_maintenance_release_that_has_served_locks_no_host_out(host):
    install(host, "7.4.3")
    assert ask_as(host, "pacemaker") == ALLOWS
    host.run("note-served", "first")
    install(host, OLD)
    assert ask_as(host, "pacemaker") == ALLOWS


@pytest.mark.parametrize("tool", ["dpkg-query", "head", "readlink"])
def test_a_look_that_fails_takes_nothing_out_of_the_record(host, tool):
    before = read(host, record.SERVED)
    host.play(tool, "exit 1")
    host.run("note-served", "again")
    assert read(host, record.SERVED) == before


def test_a_search_that_fails_does_not_show_a_local_directory_to_be_empty(host):
    mount(host, None)
    host.write("data/store", "history")
    host.run("note-served", "again")
    host.play("find", "exit 137")
    host.run("note-served", "again")
    assert f" local={host.folder}/data," in read(host, record.SERVED)


def test_a_resource_agent_that_names_no_directories_takes_none_out_of_the_record(
    tmp_path, pacemaker_tools
):
    host = Host(tmp_path, "cms1", "cms2", pacemaker_tools, has_roles=True)
    host.set_cib(cib("started", "stopped"))
    paths = [str(host.write(f"{each}/store", "history").parent) for each in ("data", "of a role")]
    host.run("note-served", "first")
    assert record.list_paths(read(host, record.SERVED)) == paths[:1]
    for agent in (f"[ $1 = directories ] && echo '{paths[1]}'", "exit 1"):
        host.play("roles-agent", agent)
        host.run("note-served", "again")
        assert record.list_paths(read(host, record.SERVED)) == paths


@pytest.mark.parametrize(
    "kept", ["", "version=1 cloudera=7.4.4-15850731", "version=1 db-type=postgresql"]
)
def test_a_record_is_completed_with_what_the_service_runs_with(host, kept):
    whole = read(host, record.SERVED)
    host.set_cib(cib("started", "stopped", **({"cmha_served": kept} if kept else {})))
    host.run("complete-record")
    assert sorted(read(host, record.SERVED).split()) == sorted(whole.split())


def test_no_record_is_completed_with_a_database_that_was_named_since_the_start(host):
    host.set_cib(cib("started", "stopped", cmha_served="version=1 db-servers=old-db:5432"))
    host.play("systemctl", "printf '%s\\n' ActiveState=active InactiveExitTimestamp=2020-01-06")
    host.run("complete-record")
    served = read(host, record.SERVED)
    assert (" shared=" in served, "db-name" in served) == (True, False)


def test_to_complete_a_record_changes_nothing_that_it_has(host):
    before = f"{read(host, record.SERVED)} upgrading=1"
    host.set_cib(cib("started", "stopped", cmha_served=before))
    for case in ("a newer version", "another database", "another export"):
        DIFFERENCES[case][0](host)
    host.run("complete-record")
    assert read(host, record.SERVED) == before


def test_a_standby_completes_no_record(host):
    host.set_cib(cib("stopped", "started", cmha_served="version=1"))
    host.run("complete-record")
    assert read(host, record.SERVED) == "version=1"


def test_a_start_of_a_service_that_runs_renews_nothing(host):
    install(host, NEW)
    host.play("systemctl", 'case "$*" in *show*) echo ActiveState=active ;; esac')
    host.ask()
    assert ask_as(host, "pacemaker") == REFUSES


def test_without_the_journal_a_restart_by_systemd_is_not_taken_for_a_persons(host):
    install(host, NEW)
    host.play("journalctl", "exit 1")
    assert host.ask() == REFUSES


def test_a_file_that_has_changed_since_the_start_is_not_what_the_service_serves_with(host):
    host.play(
        "systemctl",
        "printf '%s\\n' ActiveState=active 'InactiveExitTimestamp=Mon 2020-01-06 10:00:00 UTC'",
    )
    name_database(host, name="copy")
    host.run("note-served", "again")
    assert "db-name=scm" in read(host, record.SERVED)


PLAIN_MARK = pause_mark.encode("ann", "", "a restore")
# The CIB's states and properties, and what else is wrong with cms1
REFUSED_IN_A_PAUSE = {
    "the service was stopped": (("started", "stopped"), {"cmha_pause": MARK}, None),
    "the peer is the holder": (("stopped", "started"), {"cmha_pause": holder.put(PLAIN_MARK, "cms2")}, None),
    "the peer has the service": (("stopped", "started"), {}, None),
    "both hosts have the service": (("started", "started"), {}, None),
    "the peer is lost": (("stopped", "lost"), {"stonith_enabled": "true"}, None),
    "no host has the service": (("stopped", "stopped"), {}, None),
    "a stop by hand holds": (("started", "stopped"), {"cmha_stopped": STOP}, None),
    "another version": (("started", "stopped"), {}, lambda host: install(host, NEW)),
    "the host is outside its cluster": (("started", "stopped"), {}, Host.boot),
}  # fmt: skip


@pytest.mark.parametrize("case", REFUSED_IN_A_PAUSE)
def test_a_refusal_in_a_pause_names_it_with_its_reason_and_its_resume(host, case):
    states, properties, spoil = REFUSED_IN_A_PAUSE[case]
    with_record(host, *states, **{**PAUSE, "cmha_pause": PLAIN_MARK, **properties})
    if spoil:
        spoil(host)
    assert ask_as(host, "systemd") == REFUSES
    said = host.journal
    assert (said.count("ann has paused the pair (a restore)"), said.count("cmha.resume")) == (
        1,
        1,
    ), said
    for wrong in ("cmha.pause", "cmha.failover", "start it there", "systemctl start"):
        assert wrong not in said


def test_the_mark_of_a_pause_that_has_ended_is_not_named(host):
    with_record(host, "stopped", "started", cmha_pause=PLAIN_MARK)
    assert (host.ask(), "pause" in host.journal) == (REFUSES, False)


def test_after_a_pause_that_stops_only_its_resume_starts(host):
    with_record(host, "started", "stopped", **PAUSE)
    answers = [ask_as(host, each) for each in ("package", "systemd", "pacemaker", "person")]
    assert answers == [SKIPS, REFUSES, "holds", REFUSES]
    assert ("a restore" in host.journal, "cmha.resume" in host.journal) == (True, True)
    host.write("run/cmha-guard/resume.6")  # of a resume that an earlier pause has had
    assert host.ask() == REFUSES
    ticket = host.write("run/cmha-guard/resume.7")
    assert host.ask() == ALLOWS
    os.utime(ticket, (0, 0))
    assert host.ask() == REFUSES


def test_a_stop_by_hand_stands_until_a_person_starts_the_service(host):
    with_record(host, "started", "stopped", cmha_stopped=f"{STOP} holder=cms1")
    answers = [ask_as(host, each) for each in ("package", "systemd", "pacemaker", "person")]
    assert (answers, read(host, record.STOPPED)) == ([SKIPS, REFUSES, "holds", ALLOWS], "")


_GUARD = "Ask whether Cloudera Manager may start on this host (cmha)"
# How systemd logs the beginning and the end of the guard's run
_RUNS = {
    "219": (f"Starting {_GUARD}...", f"Started {_GUARD}."),
    "252": (
        f"Starting cmha-guard.service - {_GUARD}...",
        f"Finished cmha-guard.service - {_GUARD}.",
    ),
    "by name": ("Starting cmha-guard.service...", "Finished cmha-guard.service."),
}


@pytest.mark.parametrize("systemd", _RUNS)
def test_a_person_ends_a_stop_that_has_just_canceled_a_restart_by_systemd(host, systemd):
    begins, ends = _RUNS[systemd]
    with_record(host, "started", "stopped", cmha_stopped=f"{STOP} holder=cms1")
    host.play("journalctl", "cat systemds-lines; case $* in *=cmha-guard.*) cat runs ;; esac")
    host.write("systemds-lines", "Scheduled restart job.\n")
    host.write("runs", f"{begins}\n")  # for the restart, which the stop has canceled meanwhile
    assert host.ask() == REFUSES
    host.write("runs", f"{begins}\n{ends}\n{begins}\n")
    assert (host.ask(), read(host, record.STOPPED)) == (ALLOWS, "")


def test_a_package_ends_its_own_stop(host):
    with_record(host, "started", "stopped", cmha_stopped=STOP.replace("systemctl", "package"))
    assert (ask_as(host, "package"), read(host, record.STOPPED)) == (ALLOWS, "")


@pytest.mark.parametrize(("holder_of_stop", "answer"), [("cms1", ALLOWS), ("cms2", REFUSES)])
def test_only_the_host_that_was_stopped_has_been_upgraded_by_hand(host, holder_of_stop, answer):
    with_record(host, "started", "stopped", cmha_stopped=f"{STOP} holder={holder_of_stop}")
    install(host, NEW)
    assert (host.run("prepare-start").returncode == 0, host.ask()) == (answer == ALLOWS, answer)


def test_a_forced_move_ends_the_stop_only_with_its_start(host):
    with_record(host, "stopped", "started", cmha_stopped=STOP.replace("cms1", "cms2"))
    install(host, NEW)
    assert host.run("prepare-start", "force").returncode == 0
    assert record.read_stop(host.cib.read_text()).by == "ann"
    assert (ask_as(host, "pacemaker"), read(host, record.STOPPED)) == (ALLOWS, "")


def test_a_stop_that_an_earlier_format_has_in_run_gets_into_the_record(host):
    host.run("import-stop", SERVICE)
    assert record.read_stop(host.cib.read_text()).node == "cms1"
    assert ask_as(host, "pacemaker") == "holds"


_URL = "com.cloudera.cmf.orm.hibernate.connection.url="
_KEYS = "{1}".join(
    f"com.cloudera.cmf.db.{each}" for each in ("type{0}mariadb", "host{0}Db:3307 ", "name{0}scm")
)
FILES = {
    _KEYS.format("=", "\r\n"): "db:3307",
    _KEYS.format(" : ", "\n  "): "db:3307",
    _KEYS.format("=\\\n   ", "\n# com.cloudera.cmf.db.host=old\n"): "db:3307",
    _URL + "jdbc\\:postgresql\\://a,b\\:5433/scm?password=s3cret": "a:5432,b:5433",
    _URL + "jdbc:mysql://me:s3cret@[::1]/scm": "[::1]:3306",
    _URL + "jdbc:oracle:thin:me/s3cret@ora:1522:scm": "ora:1522",
    _URL + "jdbc:oracle:thin:@//ora:1522/scm": "ora:1522",
    _URL + "jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(PROTOCOL=TCP)(HOST=a)(PORT=1521)))": "a:1521",
    _KEYS.format("=", "\r"): "db:3307",
    _URL + "jdbc:postgresql:scm": "localhost:5432",
    _URL + "jdbc:postgresql://:5433/scm": "localhost:5433",
    _URL + "jdbc:aws-wrapper:postgresql://a/scm": "a:5432",
    _URL + "jdbc:mysql://address=(host=a)(port=1),address=(host=::1)/scm": "a:1,[::1]:3306",
    _URL + "jdbc:mysql://(host=a,password=s3cret),(port=2,host=b)/scm": "a:3306,b:2",
    _URL + "jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(PORT=1522)(HOST=a)(PROTOCOL=TCP)))": "a:1522",
    _URL + "jdbc:oracle:thin:@//ora/scm": "ora:1521",
    _URL + "jdbc:oracle:thin:@ora/scm": "ora:1521",
    _URL + "jdbc:oracle:thin:@alias": None,
    "com.cloudera.cmf.db.setupType=INIT": None,
}


@pytest.mark.parametrize("text", FILES)
def test_the_guard_finds_the_database_that_status_finds(host, text):
    host.set_cib(cib("started", "stopped"))
    host.write(PROPERTIES, text)
    host.run("note-served", "first")
    served = read(host, record.SERVED)
    words = dict(each.split("=") for each in served.split())
    assert (words.get("db-servers"), "s3cret" in served) == (FILES[text], False)
    hosts = [
        each.rpartition(":")[0].strip("[]") for each in filter(None, (FILES[text] or "").split(","))
    ]
    assert hosts == [each.lower() for each in database.places(database.named(text))]
    if FILES[text] and "oracle" not in text:
        assert words["db-name"] == database.named(text)["name"]

"""The scripts beside SBD, and the agent of manual fencing.

Each runs as a copy whose paths and PATH are the test's. That PATH has no real modprobe, reboot or systemctl,
and sysrq-trigger is a plain file.
"""

import re
import shutil
import subprocess
from xml.etree import ElementTree

import pytest
from wording import has_facts

HARMLESS = ("cat", "grep", "ln", "mkdir", "mv", "rm", "sed", "tail", "timeout", "touch")
WAIT, PAUSE = 6, 2

# Each pause ends with the next line of "script": ring, quorum, and what the peer's fencer does to this host
STAND_INS = {
    "sleep": f"""
        [ "$1" != 0.1 ] || exec {shutil.which("sleep")} 0.1
        echo "$1" >>slept
        [ -s script ] || {{ [ ! -e rebooted ] || kill $PPID; exit 1; }}
        sed -i -e '1w now' -e 1d script
    """,
    "corosync-quorumtool": """
        read -r ring quorate _ <now
        [ "$quorate" != silent ] || exit 1
        printf 'Ring ID:          %s\\nQuorate:          %s\\n' "$ring" "$quorate"
    """,
    "stonith_admin": """
        echo "$*" >>asked
        read -r _ _ history <now
        case $* in
            "--history cms1 --broadcast") : >fetched ;;
            "--history cms1 --verbose") [ ! -e fetched ] || echo "$history" ;;
        esac
    """,
    "mount": '[ ! -s script ] && echo "$*" >>mounted',
    "ps": "cat uptime",
    "systemctl": "cat phase",
    "dd": """
        case $* in *fsync*) echo "${2##*/}" >>synced ;; esac
    """,
    # As in a container, it returns
    "reboot": """
        echo "$* after sysrq $(cat sysrq-trigger) and $(tail -n 1 synced)" >>rebooted
    """,
    "modprobe": """
        echo "$*" >>loaded
        [ ! -e no-module ]
    """,
}


class Host:
    def __init__(self, root, formula):
        self.root, self.formula = root, formula
        self.marks = root / "cmha-quorum-1"
        (root / "bin").mkdir()
        for name in HARMLESS:
            (root / "bin" / name).symlink_to(shutil.which(name))
        for name, text in STAND_INS.items():
            self.stand_in(name, text)
        (root / "sysrq-trigger").touch()
        (root / "synced").touch()
        self.shell, self.is_healthy = ["/bin/sh"], True

    def stand_in(self, name, text):
        path = self.root / "bin" / name
        path.unlink(missing_ok=True)  # it may be a link to the real program
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)

    def fill_disk(self):
        """No mark can be created, even by root: each free name is a link that leads nowhere."""
        self.marks.mkdir(exist_ok=True)
        for name in {"stopped", "running", "lost"} - set(self.list_marks()):
            (self.marks / name).symlink_to("nowhere/mark")
        self.is_healthy = False

    def run(self, script, *arguments, stdin=""):
        text = (self.formula / "cmha/files" / script).read_text()
        text = re.sub(r"(?m)^PATH=.*", "", text)
        text = re.sub(r"/(?:var/lib|sys/class|run)/", "./", text)
        text = text.replace("/proc/sysrq-trigger", "./sysrq-trigger")
        assert "PATH" not in text
        assert not re.search(r"/(?:s?bin|proc|sys|etc)/", text.removeprefix("#!/bin/sh"))
        return subprocess.run(
            [*self.shell, "-c", text, script, *arguments],
            cwd=self.root,
            env={"PATH": str(self.root / "bin"), "NODE": "cms1", "WAIT": str(WAIT)},
            input=stdin,
            capture_output=True,
            text=True,
            check=False,
        )

    def watch(self, *script):
        """Until a reset, or a crash at the script's end. Returns the marks that are left."""
        (self.root / "script").write_text("".join(f"{line}\n" for line in script))
        done = self.run("sbd/quorum", "watch")
        assert done.stderr == "" or not self.is_healthy
        return self.list_marks()

    def list_marks(self):
        return sorted(path.name for path in self.marks.glob("*") if path.exists())

    def lines(self, name):
        path = self.root / name
        return path.read_text().splitlines() if path.exists() else []

    def has_watchdogs(self, *identities):
        for number, identity in enumerate(identities):
            (self.root / f"watchdog/watchdog{number}").mkdir(parents=True, exist_ok=True)
            (self.root / f"watchdog/watchdog{number}/identity").write_text(f"{identity}\n")


@pytest.fixture
def host(tmp_path, formula):
    return Host(tmp_path, formula)


def lasting(seconds, line):
    return [line] * (seconds // PAUSE)


WHOLE, ALONE, AGAIN = "1.8 Yes", "1.c No", "1.10 Yes"
PENDING = [
    "reboot of cms1 pending: client=pacemaker-controld.812, origin=cms2",
    "pacemaker-controld.812 at cms2 wishes to reboot node cms1 - 0 0",
]
OVER = [
    "reboot of cms1 successful: delegate=cms2, client=pacemaker-controld.812, origin=cms2",
    "reboot of cms1 failed: delegate=cms2, client=pacemaker-controld.812, origin=cms2",
]


def test_a_crash_leaves_no_reason_to_start_again(host):
    assert host.watch(WHOLE, WHOLE) == ["running"]


def test_a_reset_for_lost_quorum_does(host):
    assert host.watch(WHOLE, ALONE) == ["lost"]
    assert any("lost" in line for line in host.lines("synced"))


def test_after_a_reset_the_mounts_are_tried_until_the_network_is_back(host):
    host.watch(WHOLE, ALONE)
    (host.root / "script").write_text("no network\n" * 3)
    assert host.run("sbd/quorum", "mount").returncode == 0
    assert (host.lines("slept")[-3:], len(host.lines("mounted"))) == (["5"] * 3, 1)


def test_that_ends_without_a_start_once_somebody_has_seen_to_the_cluster(host):
    (host.root / "script").write_text("no network\n" * 3)
    assert (host.run("sbd/quorum", "mount").returncode, host.lines("mounted")) == (1, [])


def test_a_host_that_never_had_quorum_has_lost_none(host):
    assert host.watch(ALONE, ALONE) == ["running"]


def test_a_corosync_that_does_not_answer_has_lost_none_either(host):
    assert host.watch(WHOLE, "- silent") == ["running"]


@pytest.mark.parametrize(("seconds", "marks"), [(WAIT, ["lost"]), (WAIT + PAUSE, ["running"])])
def test_a_loss_is_forgotten_when_no_reset_can_follow_from_it(host, seconds, marks):
    assert host.watch(WHOLE, ALONE, *lasting(seconds, AGAIN)) == marks
    assert host.lines("rebooted") == []


def test_a_host_that_is_back_after_its_reset_keeps_the_mark_until_it_has_quorum(host):
    host.watch(WHOLE, ALONE)
    assert host.watch(ALONE, ALONE) == ["lost"]
    assert host.watch(ALONE, AGAIN) == ["running"]


def test_a_clean_stop_leaves_no_reason_to_start_or_to_wait(host):
    host.watch(WHOLE, ALONE)
    assert (host.run("sbd/quorum", "forget").returncode, host.list_marks()) == (0, ["stopped"])


@pytest.mark.parametrize("history", PENDING)
@pytest.mark.parametrize("away", [[ALONE], []], ids=["cut off", "frozen"])
def test_a_host_that_returns_while_it_is_being_fenced_resets_itself(host, away, history):
    marks = host.watch(*lasting(2 * WAIT, WHOLE), *away, AGAIN, f"{AGAIN} {history}")
    (line,) = host.lines("rebooted")
    assert has_facts(line, "--force --no-sync … after sysrq b and lost")
    assert marks == ["lost"]


RETURN = (WHOLE, ALONE, f"{AGAIN} {PENDING[0]}")


@pytest.fixture(params=[["/bin/sh"], [shutil.which("bash"), "--posix"]], ids=["sh", "bash"])
def any_shell(host, request):
    """Red Hat's and SUSE's /bin/sh is bash."""
    host.shell = request.param


@pytest.mark.usefixtures("any_shell")
class TestWithABrokenDisk:
    @pytest.mark.parametrize("was_stopped", [False, True])
    @pytest.mark.parametrize(
        ("script", "resets"), [(RETURN, 1), ((WHOLE, ALONE), 0)], ids=["returns", "stays cut off"]
    )
    def test_a_full_disk_prevents_neither_a_reset_nor_the_return(
        self, host, was_stopped, script, resets
    ):
        host.watch(WHOLE)
        if was_stopped:
            host.run("sbd/quorum", "forget")
        host.fill_disk()
        assert (host.watch(*script), len(host.lines("rebooted"))) == (["lost"], resets)

    def test_a_read_only_disk_prevents_no_reset(self, host):
        host.watch(WHOLE)
        host.fill_disk()
        host.stand_in("mv", "exit 1")
        assert (host.watch(*RETURN), len(host.lines("rebooted"))) == (["running"], 1)

    def test_a_disk_without_any_mark_prevents_no_reset(self, host):
        host.fill_disk()
        assert (host.watch(*RETURN), len(host.lines("rebooted"))) == ([], 1)


def test_a_disk_that_hangs_prevents_no_reset(host):
    host.watch(WHOLE)
    host.stand_in("mv", "exec >&- 2>&-; until [ -e rebooted ]; do sleep 0.1; done")
    host.watch(f"{WHOLE} {PENDING[0]}")
    assert host.lines("sysrq-trigger") == ["b"]


def test_a_reboot_that_returns_is_repeated_and_the_mark_stays(host):
    marks = host.watch(f"{WHOLE} {PENDING[0]}", *lasting(2 * WAIT, WHOLE))
    assert (marks, len(host.lines("rebooted"))) == (["lost"], 1 + 2 * WAIT // PAUSE)


REBOOT_OF_219 = """
    case $* in *--no-sync*) exit 1 ;; esac
    echo "synced after sysrq $(cat sysrq-trigger)" >>rebooted
"""


def test_with_systemd_219_sysrq_resets_the_host_before_anything_syncs(host):
    host.stand_in("reboot", REBOOT_OF_219)
    marks = host.watch(*RETURN)
    assert (host.lines("rebooted"), marks) == (["synced after sysrq b"], ["lost"])


@pytest.mark.usefixtures("any_shell")
def test_with_systemd_219_and_without_sysrq_it_reboots(host):
    host.stand_in("reboot", REBOOT_OF_219)
    (host.root / "sysrq-trigger").unlink()
    (host.root / "sysrq-trigger").mkdir()
    host.is_healthy = False
    assert (host.watch(*RETURN), len(host.lines("rebooted"))) == (["lost"], 1)


@pytest.mark.parametrize("left", [["running"], ["lost", "running"]])
def test_the_marks_of_e2d3b404_are_understood(host, left):
    host.marks.mkdir()
    for name in left:
        (host.marks / name).touch()
    (host.root / "uptime").write_text("2\n")
    (host.root / "phase").write_text("starting\n")
    host.run("sbd/quorum", "wait")
    assert host.lines("slept") == [str(WAIT - 2)]
    assert host.watch(ALONE) == left
    assert host.watch(WHOLE) == ["running"]


@pytest.mark.parametrize("history", ["", *OVER])
def test_a_fencing_that_is_over_resets_nobody(host, history):
    host.watch(f"{WHOLE} {history}", ALONE, *lasting(4, f"{AGAIN} {history}"))
    assert host.lines("asked") and host.lines("rebooted") == []


def test_a_quiet_pairs_fencer_is_left_alone(host):
    host.watch(*lasting(3 * WAIT, WHOLE))
    assert len(host.lines("asked")) == 2 * WAIT // PAUSE


@pytest.mark.parametrize(
    ("has_crashed", "uptime", "slept"),
    [(True, 2, [str(WAIT - 2)]), (True, WAIT, []), (False, 2, [])],
)
@pytest.mark.parametrize("last", [WHOLE, ALONE])
def test_after_a_reset_the_cluster_starts_when_the_peer_has_finished_fencing(
    host, last, has_crashed, uptime, slept
):
    host.watch(WHOLE, last)
    if not has_crashed:
        host.run("sbd/quorum", "forget")
    (host.root / "slept").unlink()
    (host.root / "script").write_text(f"{WHOLE}\n")
    (host.root / "uptime").write_text(f"   {uptime}\n")
    (host.root / "phase").write_text("starting\n")
    assert (host.run("sbd/quorum", "wait").returncode, host.lines("slept")) == (0, slept)


def test_a_person_who_starts_it_after_the_boot_does_not_wait(host):
    host.watch(WHOLE)
    (host.root / "slept").unlink()
    (host.root / "uptime").write_text("2\n")
    (host.root / "phase").write_text("running\n")
    assert (host.run("sbd/quorum", "wait").returncode, host.lines("slept")) == (0, [])


def test_a_wrong_word_is_a_usage_line(host):
    done = host.run("sbd/quorum", "start")
    assert (done.returncode, done.stderr.split(":")[0], host.list_marks()) == (2, "usage", [])


def test_softdog_is_found_by_its_identity_after_each_boot(host):
    for identities, device in (
        (["Software Watchdog"], "/dev/watchdog0"),
        (["iTCO_wdt", "Software Watchdog", "IPMI"], "/dev/watchdog1"),
    ):
        host.has_watchdogs(*identities)
        assert host.run("sbd/softdog").returncode == 0
        assert str((host.root / "cmha-softdog").readlink()) == device
    assert host.lines("loaded") == ["softdog", "softdog"]


@pytest.mark.parametrize("identities", [[], ["iTCO_wdt"]])
def test_no_other_watchdog_is_taken_for_it(host, identities):
    host.has_watchdogs(*identities)
    done = host.run("sbd/softdog")
    assert (done.returncode, (host.root / "cmha-softdog").is_symlink()) == (1, False)
    assert has_facts(done.stderr, "softdog … doesn't list it")


def test_without_the_module_sbd_does_not_start(host):
    (host.root / "no-module").touch()
    assert host.run("sbd/softdog").returncode != 0
    assert not (host.root / "cmha-softdog").is_symlink()


def test_a_softdog_that_is_loaded_needs_no_module(host):
    """Preflight accepts such a host: the modules of its running kernel may be gone since an upgrade."""
    (host.root / "no-module").touch()
    host.has_watchdogs("Software Watchdog")
    assert host.run("sbd/softdog").returncode == 0
    assert str((host.root / "cmha-softdog").readlink()) == "/dev/watchdog0"


def ask_agent(host, action):
    return host.run("fence_cmha_manual", stdin=f"nodename=cms1\naction={action}\nport=cms1\n")


@pytest.mark.parametrize("action", ["reboot", "off", "on", "status", "list", ""])
def test_manual_fencing_never_succeeds(host, action):
    done = ask_agent(host, action)
    assert (done.returncode, done.stdout) == (1, "")
    assert "cmha.recover" in done.stderr


def test_its_device_is_healthy_all_the_same(host):
    done = ask_agent(host, "monitor")
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")


def test_it_describes_itself(host):
    done = ask_agent(host, "metadata")
    agent = ElementTree.fromstring(done.stdout)
    assert (done.returncode, agent.get("name")) == (0, "fence_cmha_manual")
    assert {each.get("name") for each in agent.iter("action")} >= {"reboot", "off", "monitor"}


def test_it_describes_itself_without_room_in_tmp(host):
    """At this level, as before 5.1, bash writes a here-document to a file."""
    no_room = 'trap "" XFSZ; ulimit -f 0; BASH_COMPAT=50 exec "$0" --posix "$@"'
    host.shell = ["/bin/sh", "-c", no_room, shutil.which("bash")]
    done = ask_agent(host, "metadata")
    assert (done.returncode, ElementTree.fromstring(done.stdout).tag) == (0, "resource-agent")


# Each pause ends with the next line of "script": Corosync's nodes, and whether corosync-qdevice runs
OF_VOTE = {
    "sleep": """
        [ -s script ] || kill $PPID
        echo "$1" >>slept
        sed -i -e '1w next' -e 1d script && mv next now
    """,
    "corosync-cmapctl": "read -r nodes _ <now; [ $nodes != silent ] && [ ! -e no-device ]",
    "corosync-quorumtool": 'read -r nodes _ <now; echo "Nodes:            $nodes"',
    "systemctl": """
        read -r _ daemon <now
        case $* in
            *is-active*) [ "$daemon" = runs ] ;;
            *) echo "$*" >>started && [ ! -e fails ] ;;
        esac
    """,
}


def keep_vote(host, first, *script):
    """Returns the starts."""
    for name, text in OF_VOTE.items():
        host.stand_in(name, text)
    (host.root / "now").write_text(f"{first}\n")
    (host.root / "script").write_text("".join(f"{line}\n" for line in script))
    assert host.run("vote/vote").stderr == ""
    return host.lines("started")


@pytest.mark.parametrize(
    ("script", "starts"),
    [
        pytest.param(["2 runs"] * 3, 0, id="healthy"),
        pytest.param(["1 no", "2 no", "2 no", "2 runs"], 1, id="started by hand"),
        pytest.param(["2 runs", "2 no", "2 no", "2 runs"], 1, id="upgraded"),
        pytest.param(["1 runs", "1 no", "1 no", "1 runs"], 1, id="upgraded on a sole host"),
        pytest.param(["2 no", "1 no", "1 runs"], 1, id="the peer leaves meanwhile"),
        pytest.param(["1 no"] * 4, 0, id="started alone"),
        pytest.param(["2 runs", "2 no", "silent no", "silent no"], 0, id="Corosync stops"),
    ],
)
def test_when_corosync_qdevice_is_started(host, script, starts):
    assert keep_vote(host, *script) == ["--job-mode=fail start corosync-qdevice.service"] * starts


def test_it_is_not_started_for_a_corosync_that_has_no_device_yet(host):
    (host.root / "no-device").touch()
    assert keep_vote(host, *["2 no"] * 4) == []


def test_a_start_that_fails_is_repeated_after_a_longer_pause(host):
    (host.root / "fails").touch()
    assert len(keep_vote(host, *["2 no"] * 5)) == 2
    assert host.lines("slept")[:4] == ["2", "10", "2", "2"]

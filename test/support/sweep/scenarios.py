"""What a host is like, what its resource agent is asked, and what that answers where nothing is at fault."""

from dataclasses import dataclass, field, replace

from sweep.host import BOOTED, MAIN, ROLE, SUPERVISOR

SUCCESS, GENERIC, INSTALLED, NOT_RUNNING = 0, 1, 5, 7
GUARDS_ACTIONS = ("directories", "stores", "has-roles")
# The guard's limit
_GUARD_SECONDS = 5


@dataclass(frozen=True)
class Scenario:
    """``manager`` is ``units``, ``script`` (under systemd) or ``sysvinit``. ``action`` may be ``probe``.
    ``running`` are the service's pids, and ``uid`` is the user of a server or a role.

    ``files`` are below the host's root; tools.sh reads those in ``play``. In their texts ``@`` stands for
    that root, and ``-> `` begins a link."""

    role: str
    action: str
    name: str
    code: int
    running: tuple[int, ...] = ()
    manager: str = "units"
    files: dict[str, str] = field(default_factory=dict)
    uid: int = 990
    timeout: int = 0
    names_node: bool = True
    supervisor_unit: str = "cloudera-scm-supervisord"

    def __str__(self):
        return f"{self.role}, {self.manager}: {self.action} {self.name}".strip()

    @property
    def command(self):
        return "monitor" if self.action == "probe" else self.action

    @property
    def is_active(self):
        return MAIN in self.running and "play/spares" not in self.files

    @property
    def supervisor(self):
        return self.supervisor_unit if self.manager == "units" else "none"

    @property
    def seconds(self):
        if self.action in GUARDS_ACTIONS:
            return _GUARD_SECONDS
        start, monitor = (900, 120) if self.role == "server" else (300, 60)
        usual = {"start": start, "monitor": monitor, "validate-all": 20, "meta-data": 5}
        return self.timeout or usual.get(self.command, 300)

    @property
    def variables(self):
        if self.action in GUARDS_ACTIONS:
            return {}
        given = {
            "CRM_meta_timeout": self.seconds * 1000,
            "CRM_meta_interval": 30_000 if self.action == "monitor" else 0,
        }
        if self.action != "restart-in-place":
            given["crm_feature_set"] = "3.16.1"
            given["CRM_meta_on_node"] = "a" if self.names_node else ""
        return {f"OCF_RESKEY_{name}": value for name, value in given.items()}


def _flags(*names):
    return {f"play/{name}": "" for name in names}


def _life(role, process, *, served=True, deaths=0, failed=0, deadline=0):
    """The agent's record, see ocf-life.sh."""
    if role == "agent" and process != "none":
        process += f",cloudera-scm-supervisord={SUPERVISOR}"
    began, looked = BOOTED - 200, BOOTED - 30
    times = f"{began} {began} {looked}" if served else f"{began} 0 0"
    rest = f"{deadline} {looked} {deaths} {looked if deaths else 0} {failed} 1 0 none 100 none 0"
    return {f"var/run/cmha-{role}/life": f"2 {process} none {times} {rest}"}


def _healer(verdict="whole"):
    return {
        "var/run/cmha-heal/verdict": f"1 {BOOTED + 1000} {verdict} {BOOTED - 50}",
        "var/run/cmha-heal/standby": "1 fit 0",
        "play/heals": "",
    }


_HELD = {"play/held": f"here cloudera-scm-agent {1_800_000_000 + BOOTED - 50} managed"}
_CONFIG = "etc/cloudera-scm-agent/config.ini"
_LIB_DIR = {_CONFIG: "[General]\nlib_dir=@/srv/agent"}
_ROLES = {"var/cache/salt/minion/cmha-roles.json": '{"version": 1, "last_seen": {"NAVIGATOR": 1}}'}


def _list_starts(role):
    shared = f"var/lib/cloudera-scm-{role}"
    start = Scenario(role, "start", "", SUCCESS)
    nfs, away = {"etc/fstab": f"nas:/a @/{shared} nfs rw 0 0"}, _flags("filer-away")
    linked = {shared: "-> @/srv/data", "srv/data/file": ""}
    twice_dead = _life(role, "none", deaths=2, failed=BOOTED - 5)
    cases = {
        "that makes its mount": (SUCCESS, {**nfs, **_healer()}),
        "without its mount": (INSTALLED, {**nfs, **away}),
        "that the guard refuses": (GENERIC, {"play/refusal": "another database"}),
        "while a stop holds": (SUCCESS, _HELD),
    }
    if role == "agent":
        cases["without the mount of lib_dir"] = (
            INSTALLED,
            {**_LIB_DIR, **away, "etc/fstab": "nas:/a @/srv/agent nfs rw"},
        )
        cases["without the mount of a noted role"] = (
            INSTALLED,
            {**_ROLES, **away, "etc/fstab": "nas:/a @/var/lib/cloudera-scm-navigator nfs rw"},
        )
    else:  # the agents have the same code for these
        bind = f"@/nas/a @/{shared} none bind\nnas:/a @/nas nfs rw"
        automount = "/dev/sdb @/srv/data xfs noauto,x-systemd.automount"
        cases |= {
            "on the last host, after two deaths": (SUCCESS, {**twice_dead, **_flags("alone")}),
            "that gives way": (GENERIC, twice_dead),
            "without the mount behind a link": (
                INSTALLED,
                {**linked, **away, "etc/fstab": "nas:/a @/srv/data nfs rw"},
            ),
            "that makes a bind mount": (SUCCESS, {"etc/fstab": bind, "nas/a/file": ""}),
            "without its disk": (INSTALLED, {"etc/fstab": f"/dev/sdb @/{shared} xfs rw"}),
            "beside the automount of a disk": (
                INSTALLED,
                {**linked, "etc/fstab": automount, "play/disk": f"@/{shared}"},
            ),
            "over an open file": (INSTALLED, {**nfs, "proc/1/fd/3": f"-> @/{shared}/file"}),
        }
    yield from (
        replace(start, name=name, code=code, files=files) for name, (code, files) in cases.items()
    )
    yield from (replace(start, manager=each) for each in ("script", "sysvinit"))


def _list_stops(role, pids):
    stop = Scenario(role, "stop", "", SUCCESS, pids)
    shared = f"var/lib/cloudera-scm-{role}"
    on_nfs = {"proc/mounts": f"nas:/a @/{shared} nfs4 rw 0 0", f"{shared}/file": ""}
    spared, stuck = _flags("spares"), _flags("stuck")
    yield replace(stop, name="on NFS", files=on_nfs)
    yield from (replace(stop, manager=each) for each in ("script", "sysvinit"))
    yield replace(stop, name="of what the manager has lost", files=spared)
    yield replace(
        stop, name="of what is stuck", code=GENERIC, files=stuck, manager="sysvinit", timeout=8
    )
    if role == "server":
        yield replace(stop, name="on NFS, without sync -f", files={**on_nfs, **_flags("old-sync")})
        yield replace(stop, name="of what ignores TERM", files={**spared, **_flags("stubborn")})


def _list_monitors(role, pids):
    main = f"cloudera-scm-{role}={MAIN}"
    monitor = Scenario(role, "monitor", "", SUCCESS, pids)
    probe = replace(monitor, action="probe")
    for each in ("units", "script", "sysvinit"):
        yield replace(monitor, manager=each, files=_life(role, main) if each == "units" else {})
        yield replace(probe, manager=each)
    for each in (monitor, probe):
        yield replace(each, name="of what is stopped", code=NOT_RUNNING, running=())
        yield replace(each, name="while a stop holds", running=(), files=_HELD)
    yield replace(
        probe,
        name="while a stop holds and the peer has the service",
        code=NOT_RUNNING,
        running=(),
        files={**_HELD, "play/placed": "b"},
    )
    restarted = _life(role, f"cloudera-scm-{role}=3999", deaths=1)
    died = {**restarted, "play/restarts": "NRestarts=2"}
    parted = f'name="cmha-parting-1" host="b" value="away:0:exit:0:{1_800_000_000 + BOOTED}"'
    yield replace(monitor, name="after a person's restart", files=restarted)
    yield replace(
        monitor,
        name="after a person's restart, on RHEL 7",
        files={**restarted, "play/restarts": "", "play/journal": "Stopping Cloudera..."},
        names_node=False,
    )
    yield replace(monitor, name="after a second death", code=GENERIC, files=died)
    reasons_to_stay = {
        "on the last host": _flags("alone"),
        "with a healer that has stopped": _flags("heals"),
        "with a peer that has never served": {"play/parting": parted},
    }
    for name, files in reasons_to_stay.items() if role == "agent" else ():  # the code is shared
        yield replace(monitor, name=f"after a second death, {name}", files={**died, **files})
    lost = replace(
        probe,
        code=SUCCESS if role == "server" else GENERIC,
        running=pids[-1:],
        files=_flags("spares"),
    )
    yield replace(lost, name="of what the manager has lost")
    for name, files in {
        "the unit": {"play/unit-user": "other"},
        "the defaults": {"etc/default/{service}": "export CMF_USER='other'"},
    }.items():
        yield replace(lost, name=f"of a user in {name}", uid=991, files={**lost.files, **files})


def _list_of_server():
    monitor = Scenario("server", "monitor", "", SUCCESS, (MAIN,))
    main = f"cloudera-scm-server={MAIN}"
    late = _life("server", main, served=False, deadline=BOOTED - 1)
    log = "data/log/cloudera-scm-server/cloudera-scm-server.log"
    cases = {
        "of a slow upgrade": {**late, **_flags("starting", "upgrading")},
        "whose agents have another port": _flags("agents-elsewhere"),
        "whose page is back": {**_life("server", main), "var/run/cmha-server/page-failed": "1"},
        "after an end for a claim": {
            **_life("server", "cloudera-scm-server=3999", deaths=1),
            "play/restarts": "NRestarts=2",
            "etc/default/{service}": "CMF_VAR=@/data",
            log: "The database is owned by b",
        },
    }
    return (replace(monitor, name=name, files=files) for name, files in cases.items())


def _list_of_agent(pids):
    asked = Scenario("agent", "directories", "", SUCCESS, pids, "sysvinit")
    lock = {f"proc/{ROLE}/fd/3": "-> /data/host monitor/ts/LOCK"}
    yield replace(asked, name="without config.ini")
    yield replace(asked, files={**_LIB_DIR, **_ROLES})
    yield replace(asked, action="has-roles")
    yield replace(asked, action="has-roles", name="without roles", code=1, running=())
    yield replace(asked, action="stores", files={**_LIB_DIR, **lock})
    yield replace(asked, action="stores", name="without a lock", code=1)
    yield Scenario("agent", "probe", "of release 6", SUCCESS, pids, supervisor_unit="supervisord")
    silent = {**_healer("silent"), _CONFIG: "[General]\nlistening_port=9001"}
    yield Scenario("agent", "monitor", "of a silent agent", SUCCESS, pids, files=silent)


def _list_all():
    for role, pids in (("server", (MAIN,)), ("agent", (MAIN, SUPERVISOR, ROLE))):
        yield from _list_starts(role)
        yield from _list_stops(role, pids)
        yield from _list_monitors(role, pids)
        yield from _list_of_server() if role == "server" else _list_of_agent(pids)
        for action in ("restart-in-place", "validate-all", "meta-data"):
            yield Scenario(role, action, "", SUCCESS, pids)


def _group(scenarios):
    groups = {}
    for each in scenarios:
        groups.setdefault(f"{each.role} {each.action}", []).append(each)
    return groups


# By the agent and its action
SCENARIOS = _group(_list_all())

"""
What a host answers to preflight (``Fitness``), status (``Health``) and the orchestration (``Pending``).

``master/answers.py`` checks each answer against these types, so Python 3.9 has to evaluate them: no ``|``.
A field that is ``Lately`` may be missing, so read it with ``get``: it is new since the last release, or a
host sends it only where it applies. A host that lacks any other field is told to sync.
"""

# ruff: noqa: UP013  (a small part is one line)
from types import GenericAlias
from typing import TYPE_CHECKING, Annotated, Any, Optional, TypedDict, Union

if TYPE_CHECKING:
    from typing_extensions import NotRequired as Lately
else:  # Python 3.9 has no NotRequired
    Lately = type("Lately", (), {"__class_getitem__": classmethod(GenericAlias)})

Time = Annotated[float, "seconds"]  # since the epoch, or a span
FeatureSet = Annotated[str, r"[0-9]{1,5}\.[0-9]{1,5}(\.[0-9]{1,5})?"]  # a text that has to match
Setting = Union[str, int, float, bool, None, dict[Any, Any], list[Any]]


class Database(TypedDict):
    host: str
    name: str
    addresses: Lately[list[str]]
    servers: Lately[list[str]]
    type: Lately[str]
    unprepared: Lately[bool]


Mount = TypedDict("Mount", {"device": str, "path": str, "address": Optional[str], "kind": str})
DatabaseChange = TypedDict("DatabaseChange", {"used": str, "named": str})
MovedName = TypedDict(
    "MovedName", {"name": str, "used": list[str], "named": list[str], "has_one_address": bool}
)
Disk = TypedDict("Disk", {"point": str, "device": str, "kind": str, "lun": Lately[str]})
Entry = TypedDict("Entry", {"inode": str, "changed": Time})
Driver = TypedDict("Driver", {"path": str, "fault": Optional[str], "loads": Lately[bool]})
Java = TypedDict("Java", {"home": Optional[str], "found": bool, "majors": list[str]})
User = TypedDict("User", {"uid": Optional[int], "gid": Optional[int]})
Listener = TypedDict("Listener", {"address": str, "port": int})
Reach = TypedDict("Reach", {"to": str, "fault": Optional[str], "not_ready": Lately[str]})
Listening = TypedDict("Listening", {"name": str, "address": Optional[str], "is_own": bool})
Lookups = TypedDict("Lookups", {"reach": Optional[Reach], "listening": Optional[Listening]})
Dependency = TypedDict("Dependency", {"resource": str, "fault": str, "is_certain": bool})
Protection = TypedDict("Protection", {"loopback": Optional[str], "disabled_in": Optional[str]})


class Admission(TypedDict):
    to: str
    refusal: Optional[str]
    instance: Optional[str]
    has_expired: Lately[bool]  # of a handshake that has failed: whether for a certificate's date


class Directory(TypedDict):
    real: str
    error: Optional[str]
    unmounted: Optional[str]
    exists: Optional[bool]
    writable: Optional[bool]
    owner: Optional[int]
    free: Optional[int]
    read_only: bool
    source: Optional[Mount]
    entries: Lately[dict[str, Entry]]
    disk: Lately[Disk]  # fstab mounts it by itself from a disk's own file system
    is_declared: Lately[bool]  # pillar's shared_directories has it


class File(TypedDict):
    use: str
    fault: Optional[str]
    ends: Optional[Time]
    keys: list[str]
    names: list[str]


class JavaWord(TypedDict):
    name: str  # empty where the word may be a part of a secret
    place: str
    mark: str  # a tag to compare, never the value
    has_form: bool
    is_accepted: bool


class JavaStart(TypedDict):
    proven: list[str]  # the marks of the words that the running server has started with
    collectors: list[str]  # those of the server that may come from Cloudera's script


JavaWords = TypedDict("JavaWords", {"given": list[JavaWord], "start": Optional[JavaStart]})


class JavaTrial(TypedDict):
    refusals: dict[str, list[str]]  # by each Java's home, what it says against the server's options
    tolerated: Optional[list[str]]  # those that the running server has started with, if known
    new_javas: list[str]  # the homes that have come since its start
    passed_on: list[str]  # the names of the options that reach its Java
    left_out: list[str]  # the names of those that haven't
    words: Optional[JavaWords]


class Server(TypedDict):
    database: Optional[Database]
    user: Optional[str]
    password: Optional[str]  # a tag to compare, never the password
    driver: Optional[Driver]
    variables: dict[str, str]
    reads_more: bool
    java_trial: Lately[JavaTrial]


class Agent(TypedDict):
    server_host: str
    listening_hostname: str
    use_tls: str
    server_port: str
    listening_ip: str
    listening_port: str
    reported_hostname: str
    lib_dir: str


class Running(TypedDict):
    java: Optional[Annotated[str, "/.*"]]
    own: list[Listener]
    others: list[Listener]


class Tie(TypedDict):
    name: str  # by which somebody asks for the server
    host: str  # the minion id of the one host to which it leads
    is_its_own: bool  # it is that host's own name or address, and no alias
    instead: Optional[str]  # a name that follows a failover


class Store(TypedDict):
    path: str
    real: str
    mount: str
    is_local: Lately[bool]  # it has data, on a disk of this host


RoleLayout = TypedDict("RoleLayout", {"stores": list[Store], "tie": Optional[Tie]})


class Layout(TypedDict):
    roles: dict[str, RoleLayout]  # those of the Management Service that run here, by type
    local_data: dict[str, str]  # see stores.find_local_data
    agent_tie: Optional[Tie]  # of server_host
    parcels: Optional[list[str]]  # of a server's host, by their files' names


WhileStopped = TypedDict("WhileStopped", {"copies": dict[str, str]})


class Difference(TypedDict):
    """Of a host from what the service last served with, as the start guard finds it."""

    item: str  # the word for preflight:skip
    subject: str
    text: str
    is_refused: bool  # not in a pause, nor while the guard is off


class Needs(TypedDict):
    packages: dict[str, str]  # Cloudera's, with their versions
    unfinished: list[str]  # those of them that are half installed
    java: Optional[Java]  # the one that the service would take
    user: Optional[User]  # cloudera-scm
    directories: dict[str, Directory]  # by path
    files: dict[str, File]  # by path
    javas: Lately[Optional[dict[str, Optional[str]]]]  # the major version by home
    likely: Optional[dict[str, Optional[str]]]  # the faults of paths that most sites need
    unit: Optional[dict[str, str]]  # the faults of paths in systemd's units
    late: Optional[dict[str, str]]  # a lookup or a login that hasn't ended in time
    descriptors: Optional[dict[str, int]]  # the size of each CSD
    running: Optional[Running]  # the service's Java, and the host's listeners
    presented: dict[str, Time]  # by address, when the certificate of a TLS port expires
    replaced: Lately[dict[str, bool]]  # since the running service's start; whether it is gone
    while_stopped: Lately[WhileStopped]  # the master's own, see checks/since_stop.py
    has_program: Optional[bool]  # the server's jar, or the agent's program
    failed_at_boot: list[str]  # the points that haven't been mounted since
    filtered: Lately[list[int]]  # the master's own, see actions/second_look.py
    sought_java: Lately[str]  # the home of the running service's Java, once it was looked for
    layout: Lately[Layout]  # what is discovered
    differences: Lately[list[Difference]]  # from what the service last served with
    database_change: Optional[DatabaseChange]  # see database_in_use.find_change
    moved_name: Optional[MovedName]  # see database_in_use.find_moved_name
    server: Optional[Server]  # the server's settings
    agent: Optional[Agent]  # the agent's settings
    identity: Optional[dict[str, Optional[str]]]  # the agent's uuid and cm_guid, by path
    reach: Optional[Reach]  # a connection to the database, or to the server
    admission: Optional[Admission]  # whether that lets this host in
    listening: Optional[Listening]  # where the agent would listen
    reported_name: Optional[Listening]  # by which Cloudera Manager would know the host
    addresses: list[str]  # the database's
    cluster_mounts: list[str]  # directories that come with the service
    cluster_addresses: list[str]  # addresses that come with the service
    dependencies: list[Dependency]  # resources that fail their validation


class ClouderaFacts(TypedDict):
    protection: Optional[Protection]  # of a server, see scm_settings.protection
    database: Optional[Database]  # of a server, see scm_settings.database
    needs: Optional[Needs]  # None where the host's role is unknown


Pause = TypedDict("Pause", {"by": Optional[str], "since": Optional[str], "reason": Optional[str]})
Owner = TypedDict("Owner", {"is": str, "runs": str, "seen": str, "extra": Lately[list[str]]})


class Probe(TypedDict):
    link: int
    key: str
    size: int
    largest: Optional[int]
    mtu: Optional[int]


class GuardSetting(TypedDict):
    is_on: Optional[bool]  # None where this host can't have it, and pillar doesn't ask for it
    is_possible: bool  # with this host's init


class SentFinding(TypedDict):
    code: Annotated[str, "[a-z0-9-]{1,64}"]
    text: str
    advice: Optional[str]
    subject: Optional[str]


# In place of any answer, see host_findings.to_failure
Failed = TypedDict("Failed", {"failed": list[SentFinding]})


class OwnKey(TypedDict):
    """Corosync's key on a host, where pillar has none."""

    fingerprint: Optional[str]  # of the key file, if there is one
    is_in_use: bool  # Corosync runs with that key
    is_awaited: bool  # the host keeps the guide's settings until the orchestration gives it a key


SealedKey = TypedDict("SealedKey", {"sessions": dict[str, str], "key": str, "signature": str})


class Fitness(ClouderaFacts):
    pillar: str  # a digest of the pillar that this host sees
    time: Time  # the host's clock
    nodename: str  # uname -n
    platform: str  # see pillar.platform.platform
    treated_as: Optional[str]  # the known platform that stands in for this one
    lacks_crmsh: bool  # pillar wants crmsh, and no repository has it
    addresses: list[str]  # the host's own
    resolves: dict[str, list[str]]  # addresses by node name
    corosync: Optional[str]  # the installed version
    pacemaker: Optional[str]  # the installed version
    to_come: dict[str, Optional[str]]  # the versions that an installation would bring
    pacemaker_package: Optional[str]  # if not installed, see checks.preflight_packages
    agent: str  # the service's resource agent
    has_agent: bool  # that agent is installed, or comes with cmha
    service: str  # the service's name in the init system
    has_service: bool  # the init system knows that service
    started: list[str]  # the nodes where the cluster has started the service
    outside: bool  # the service runs here though no cluster does
    cluster: Owner  # whose cluster this host has, see cmha_corosync.cluster
    takeover: dict[str, list[str]]  # see cmha_takeover.changes
    conf: str  # whose corosync.conf: none, cmha, this pair, packaged or another
    running: bool  # Corosync runs
    pacemaker_runs: bool  # Pacemaker answers
    members: list[str]  # the addresses that have joined
    ports: dict[str, str]  # see corosync_ports.reaches; a further link's have its number
    packets: list[Probe]  # see corosync_mtu.probe; tried where a port is heard
    firewall_open: bool  # cmha's rules are there
    firewall: Optional[str]  # the backend
    rules_not_loaded: list[SentFinding]  # see cmha_packet_filter.find_missing_loader
    authenticated: bool  # Corosync will take no stranger's messages
    key: Optional[OwnKey]  # see shared_key.describe
    corosync_lacks: list[str]  # see cmha_corosync.missing_features
    device_silent: Optional[str]  # why the quorum device doesn't answer
    device_is_new: bool  # see cmha_qdevice.is_new
    device_host: Optional[str]  # the quorum device's address, as this host has it
    own_failover: bool  # Cloudera Manager's own failover is on
    adopts: list[str]  # the agents that a new host would take from its peer's CIB
    watchdog: list[SentFinding]  # why SBD here doesn't suit pillar
    certified: bool  # the host has its certificate for the quorum device, or needs none
    fenced: bool  # the cluster fences
    fence_devices: list[str]  # their names in the CIB
    no_agent: list[SentFinding]  # see cmha_fencing.strangers
    misunderstood: list[str]  # see crm_agents.misunderstood
    in_our_maintenance: bool  # the cluster is in an orchestration's maintenance mode
    paused: Optional[Pause]  # see cib.pause_mark.in_force
    test_mode: Optional[str]  # see site_salt.find_test_mode
    start_guard: GuardSetting  # by pillar and the CIB
    stopped_by_hand: Optional[Time]  # as in Service
    stopped_on: Lately[str]  # as in Service
    cannot_hold: bool  # though pillar has stop_by_hand: hold
    rivals: list[str]  # see site_salt.find_rival_states
    upgraders: list[str]  # see site_salt.find_upgrading_states and automatic_reboots


class Node(TypedDict):
    online: bool
    standby: bool
    maintenance: bool
    pending: bool
    unclean: bool
    shutdown: bool


class Resource(TypedDict):
    started: list[str]
    nodes: list[str]
    failed: bool
    blocked: bool
    managed: bool
    agent: Optional[str]
    target_role: Optional[str]
    roles: dict[str, Optional[str]]


class Failure(TypedDict):
    resource: Optional[str]
    task: Optional[str]
    node: Optional[str]
    rc: int
    status: Optional[str]
    reason: Optional[str]
    when: Optional[str]


class Fencing(TypedDict):
    node: str
    action: Optional[str]
    status: Optional[str]
    by: Optional[str]
    asked_by: Optional[str]
    reason: Optional[str]
    when: Optional[str]


class Cluster(TypedDict):
    dc: Optional[str]
    with_quorum: Optional[bool]
    nodes: dict[str, Node]
    resources: dict[str, Resource]
    failures: list[Failure]
    fencing: Optional[bool]
    goes_on: bool
    is_manual: bool  # see fencing.manual.is_all
    fencings: list[Fencing]


class Service(TypedDict):
    running: Optional[bool]
    text: str
    left: bool
    unfit: bool
    is_starting: Lately[bool]  # Pacemaker's start is at work here
    stopped_by_hand: Lately[Time]  # since when such a stop has held, by the pair's record
    stopped_on: Lately[str]  # the node where it was typed
    stopped_by: Lately[str]
    every: Optional[Time]  # the interval of Pacemaker's monitor
    owner: Optional[str]  # see scm_active.owner


class LastServed(TypedDict):
    last: Optional[Time]
    never: bool
    since: Time
    changed: Optional[dict[str, list[str]]]
    unchecked: list[str]
    replaced_since_stop: Lately[dict[str, bool]]  # as Needs.replaced, once that process has ended


class FailedStart(TypedDict):
    first: Time  # of the failures since the service last served here
    last: Time
    reason: str  # of the last one
    served_before: Optional[Time]
    served_again: Optional[Time]
    verdict: Optional[str]  # see checks.failed_start; None until the master has looked


class Life(TypedDict):
    time: Time  # the host's clock
    began: Optional[Time]  # of the process that runs; None where that isn't known
    has_served: bool  # that process
    deadline: Optional[Time]  # until when the resource agent lets it start
    deaths: int  # exits and hangs in a row
    died: Optional[Time]  # the last one
    has_hung: bool  # the last one was a hang
    start_seconds: Optional[Time]  # what the last start here took
    has_given_way: bool  # for these deaths
    has_any_served: bool  # of the processes since the service last came here
    acquitted: Optional[Time]  # when it served after it had failed alike on both hosts


class PauseNotes(TypedDict):
    holder: Optional[str]
    versions: dict[str, str]  # Cloudera's at the pause, by node
    has_changed: bool
    off: Optional[str]  # see cib.pause_mark


class UnitRun(TypedDict):
    began: Optional[Time]  # its last start since the boot
    ended: Optional[Time]  # None while it runs
    restarts: int  # by systemd, since somebody has started it
    has_failed: bool  # it has ended by itself, and systemd has given it up
    is_restarting: bool  # it has no process, and systemd is about to start one


class PlannedWork(TypedDict):
    mark: Optional[PauseNotes]
    unit: Optional[UnitRun]  # the service's; None without systemd
    copies: dict[str, str]  # by settings file, the copy that a package manager has kept of it


class SelfHeal(TypedDict):
    runs: bool
    line: Optional[str]
    trouble: Lately[str]  # why its looks keep failing


class StartGuard(TypedDict):
    is_off: bool  # by root's command, until the next boot
    trouble: Optional[str]  # what is missing of it


class ApiRole(TypedDict):
    type: str
    state: str
    health: str
    failed_checks: list[str]
    in_maintenance: bool


class ApiAnswer(TypedDict):
    fault: Optional[str]  # why nothing is known
    roles: list[ApiRole]
    silent_seconds: Optional[int]  # the age of the host's last heartbeat, by the server's clock
    may_pass: Lately[bool]  # to ask again may end the fault


class Leftover(TypedDict):
    id: str
    resource: Optional[str]
    node: Optional[str]
    is_own: Lately[bool]  # a move of cmha's has made it
    is_in_use: Lately[bool]  # the job of that move is at work on this host


Maintenance = TypedDict("Maintenance", {"on": bool, "ours": bool})
BlindSpot = TypedDict("BlindSpot", {"agent": str, "misses": str})
Roles = TypedDict("Roles", {"running": list[str], "last_seen": dict[str, Time], "time": Time})
Survival = TypedDict("Survival", {"takes_over": Optional[str], "why": list[SentFinding]})
QuorumDevice = TypedDict("QuorumDevice", {"state": str, "tls": bool, "votes": bool})
Pacemaker = TypedDict("Pacemaker", {"version": str, "feature_set": FeatureSet})
System = TypedDict("System", {"booted": Time, "corosync": Optional[str]})
Ring = TypedDict("Ring", {"hears": Optional[bool], "missing_rules": list[str]})
Saved = TypedDict("Saved", {"has_service": bool, "fences": bool, "is_paused": bool})
Change = TypedDict("Change", {"old": Setting, "new": Setting})


class Health(ClouderaFacts):
    hangs: list[SentFinding]  # daemons that are there and don't answer
    recovers: list[SentFinding]  # those that pacemakerd restarts by itself
    corosync: Optional[bool]  # Corosync runs; None when it hangs
    cluster: Optional[Cluster]  # see crm.status; None where none runs, or none answers
    leftovers: list[Leftover]  # the constraints that a move has left
    maintenance: Optional[Maintenance]  # see cib.configuration.maintenance
    pause: Optional[Pause]  # see cib.pause_mark.read
    since: dict[str, Optional[Time]]  # when the service started, by the nodes where it is
    service: Service  # what the service's own agent says here, see cmha_resource_agent.seen
    answers: Optional[bool]  # the service's port gives a page here; None without a port
    broken: Optional[str]  # what is broken behind a port that gives no page
    slow_page: Optional[float]  # the seconds of an HTTP check that passed slowly
    unasked_page: Optional[str]  # how the HTTP check itself broke; answers is None then
    blind_spot: Optional[BlindSpot]  # what a server's agent misses, see cmha.blind_spot
    roles: Optional[Roles]  # see cmha_roles.seen; None of a server
    served: Optional[LastServed]  # see cmha_served.seen
    failed_start: Optional[FailedStart]  # see cmha_failed_start.seen
    planned_work: Optional[PlannedWork]  # in a pause, or while a stop by hand holds
    life: Optional[Life]  # see cmha_life.seen
    role_deaths: dict[str, int]  # by role, how many in a row
    api: Optional[ApiAnswer]  # only of the active MGMT host, with a login in pillar
    frozen: Optional[str]  # how the service's own process hangs
    frozen_pid: Optional[int]  # the id of that process
    unable: list[SentFinding]  # why this host couldn't start the service
    survival: dict[str, Survival]  # see crm_forecast.survival
    twice: list[str]  # the nodes that would both run the service when the network is cut
    depends: list[str]  # why the service here stops when the other node dies
    unfenced: list[SentFinding]  # why the active host couldn't fence its peer, though fencing is on
    due_devices: list[str]  # see crm_forecast.list_due_devices
    hasty_devices: list[str]  # see fencing.stop_timeout.list_lacking
    duel: list[SentFinding]  # why both hosts would be fenced when the network is cut
    unsure: Optional[str]  # why survival can't be foreseen
    pillar: Optional[str]  # a digest; None where something hangs, or no pillar comes
    wrong: list[SentFinding]  # what is wrong with pillar or platform, which the next four need
    drift: list[SentFinding]  # what isn't as pillar says, or as the file on disk says
    at_boot: Optional[list[str]]  # the daemons that start at boot
    device: Optional[QuorumDevice]  # see cmha_qdevice.status; None too where Corosync is down
    disks: dict[str, Optional[str]]  # see cmha_sbd.disks_found
    pacemaker: Optional[Pacemaker]  # the installed one
    host: System  # the last boot, and Corosync's version
    self_heal: Optional[SelfHeal]  # None unless the CIB has its constraint
    record_gaps: Lately[Optional[dict[str, str]]]  # see start_guard.find_gaps
    start_guard: Optional[StartGuard]  # None unless it is off or broken
    saved: Optional[Saved]  # of the CIB on the disk, where no cluster runs
    ring: Optional[Ring]  # see crm.hears; None there without a peer in the cluster


class Pending(TypedDict):
    running: bool  # this pair's Corosync runs
    pacemaker: bool  # Pacemaker runs
    corosync: dict[str, Change]  # by key of corosync.conf
    way: Optional[str]  # how these changes are applied, see cmha_corosync.pending
    refused: list[str]  # those keys that Corosync was started with, and hasn't taken
    packages: dict[str, Change]  # versions by name
    sbd: dict[str, Change]  # see cmha_sbd.pending
    disks: dict[str, Optional[str]]  # see cmha_sbd.disks_found
    unwritten: list[str]  # if planned, see cmha_highstate.for_orchestration
    downgrades: list[str]  # see cmha_daemons.downgrades
    invalid: Optional[str]  # why Corosync refuses the plan, or Pacemaker wouldn't restart
    paused: Optional[Pause]  # where a change waits, see cib.pause_mark.in_force
    takeover: dict[str, list[str]]  # if planned and not ignored, see cmha_takeover.changes
    key: Optional[OwnKey]  # see shared_key.describe

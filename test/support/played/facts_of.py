"""What a played host says of itself, in the forms that real hosts have."""

import functools
import time
import urllib.parse
from typing import NamedTuple

import facts

from played import guard
from played.protection import Protection
from played.world import LONG_AGO, ROLES, Flaw, Process, place

from _cmha.cib import pause_mark
from _cmha.cloudera import needs_agent, needs_server, packages
from _cmha.fencing import manual
from _cmha.pacemaker import fence_agents

# The time of day at each look. Played time only makes the past older.
EPOCH = int(time.time())
ALIVE = (Process.STARTING, Process.RUNS, Process.HANGS)
SHARED = {"server": needs_server.DIRECTORY, "agent": "/var/lib/cloudera-host-monitor"}
_SETTINGS = {"server": needs_server.PROPERTIES, "agent": needs_agent.CONFIG}
_UNPREPARED = {"host": "", "name": "", "servers": [], "unprepared": True}
_DIRECTORY = facts.NEEDS["directories"][needs_server.DIRECTORY]
_JAVA_HOME = "/usr/java/jdk-11.0.2"
_NO_QUORUM = "the surviving node would have no quorum, and no-quorum-policy is stop"
_QUIET = facts.health(None)
_DRIVER, _KEY = "/usr/share/java/postgresql-connector-java.jar", "/opt/tls/host.key"


class Files(NamedTuple):
    """As much of ``HostFiles`` as tells the packages."""

    dpkg_status: str
    root = "/nonexistent"

    def text(self, _path):
        return self.dpkg_status

    def directory(self, _path, _is_quick):
        raise NotImplementedError("the probes are played")


def files(pair, host):
    state = "unpacked" if Flaw.HALF_INSTALLED in host.flaws else "installed"
    name = f"cloudera-manager-{pair.role}"
    return Files(f"Package: {name}\nStatus: install ok {state}\nVersion: {host.version}\n")


read_dpkg = functools.cache(packages.read_dpkg)


def directory(host, path):
    is_gone = Flaw.UNMOUNTED in host.flaws or Flaw.HANGING in host.flaws
    return {
        **_DIRECTORY,
        "real": path,
        "source": None if is_gone else _DIRECTORY["source"],
        "error": "no answer within 7 s" if Flaw.HANGING in host.flaws else None,
        "unmounted": path if Flaw.UNMOUNTED in host.flaws else None,
        "read_only": Flaw.READ_ONLY in host.flaws,
    }


def reach(pair, host):
    """The package's own db.properties names no database, and its config.ini names this host."""
    if Flaw.RESET in host.flaws:
        refused = {"to": "localhost:7182", "fault": "connection refused"}
        return None if pair.role == "server" else refused
    is_lost = Flaw.NO_PORT in host.flaws or Flaw.ISOLATED in host.flaws
    fault = "no answer" if is_lost else None
    if pair.role == "agent":
        return {"to": "cms.example.com:7182", "fault": fault}
    has_moved = host.database_host != pair.database_host
    return {
        "to": f"{host.database_host}:5432",
        "fault": "connection refused" if has_moved else fault,
    }


def _database(host):
    named = {"host": host.database_host, "name": "scm", "type": "postgresql"}
    return _UNPREPARED if Flaw.RESET in host.flaws else named


def _list_replaced(pair, host):
    """Since the service last served there. By path, whether the file is gone."""
    gone = {_KEY: True, _DRIVER: True} if Flaw.NO_FILE in host.flaws else {}
    return {**gone, _SETTINGS[pair.role]: False} if Flaw.RESET in host.flaws else gone


def needs(pair, host):
    installed = read_dpkg(files(pair, host), pair.role)
    missing = "is missing" if Flaw.NO_FILE in host.flaws else None
    runs = host.process in ALIVE
    found = {
        **facts.NEEDS,
        "packages": installed.versions,
        "unfinished": installed.unfinished,
        "directories": {SHARED[pair.role]: directory(host, SHARED[pair.role])},
        "reach": reach(pair, host),
        "failed_at_boot": [SHARED[pair.role]] if host.has_mount_failed_at_boot else [],
        "admission": None,
        "files": {},
        "replaced": _list_replaced(pair, host) if runs else {},
    }
    if differences := guard.list_differences(pair, host) if host.has_cluster else {}:
        found["differences"] = [
            {
                "item": "packages" if subject == "packages" else "database",
                "subject": subject,
                "text": text,
                "is_refused": not host.maintenance,
            }
            for subject, text in differences.items()
        ]
    if Flaw.REFUSED in host.flaws and not found["reach"]["fault"]:
        refusal = {"refusal": "certificate has expired", "has_expired": True, "instance": None}
        found["admission"] = {"to": found["reach"]["to"], **refusal}
    if pair.role == "agent":
        key = {"use": "key", "fault": missing, "ends": None, "keys": [], "names": []}
        settings = {**key, "use": "settings", "fault": None}
        server_host = "localhost" if Flaw.RESET in host.flaws else "cms.example.com"
        agent = {
            **dict.fromkeys(("listening_hostname", "listening_ip", "reported_hostname"), ""),
            "server_host": server_host,
            "server_port": "7182",
            "listening_port": "9000",
            "use_tls": "1",
            "lib_dir": needs_agent.STATE_DIRECTORY,
        }
        return {**found, "agent": agent, "files": {_KEY: key, needs_agent.CONFIG: settings}}
    driver = {"path": _DRIVER, "fault": missing, "loads": not missing}
    server = {
        "database": _database(host),
        "user": "scm",
        "password": None,
        "driver": None if Flaw.RESET in host.flaws else driver,
        "variables": {},
        "reads_more": False,
    }
    has_java = Flaw.NO_JAVA not in host.flaws
    return {
        **found,
        "server": server,
        "addresses": [],
        "java": {"home": _JAVA_HOME, "found": has_java, "majors": []},
        "javas": {_JAVA_HOME: None} if has_java else {},
        "running": {"java": _JAVA_HOME if runs else None, "own": [], "others": []},
    }


def agents_fault(pair, host):
    return f"{pair.resource} is masked" if Flaw.MASKED in host.flaws else None


def unfenced(pair, host):
    """Why its peer couldn't fence that host."""
    if pair.protection is Protection.MANUAL:
        return [manual.WAITS]
    is_dead = pair.is_fenced and not pair.can_be_fenced(host)
    return [f"no fence device that answers can fence {host.name}"] if is_dead else []


def _ask_devices(pair, host):
    """For status, to which the master adds the wait of manual fencing."""
    return [] if pair.protection is Protection.MANUAL else unfenced(pair, host)


def lacks_vote(pair, host):
    """Whether it needs its peer for quorum."""
    return bool(pair.watchdogs) and not pair.site.votes_for(host)


def _quorum_device(pair, host):
    """As ``cmha_qdevice.status``."""
    if not pair.watchdogs or not host.has_cluster:
        return None
    votes = pair.site.votes_for(host)
    return {"state": "Connected" if votes else "Connect failed", "tls": votes, "votes": votes}


def _why_not_fenced(pair, host):
    if lacks_vote(pair, host):
        return [f"this host would have no quorum without {pair.peer(host).name}"]
    return unfenced(pair, pair.peer(host))


def survey(pair, host, asks_devices):
    is_server_down = pair.role == "agent" and not pair.site.pairs["cms"].is_served
    return {
        "needs": needs(pair, host),
        "roles": None,
        "fault": "the server hangs up" if is_server_down else agents_fault(pair, host),
        "unfenced": _why_not_fenced(pair, host) if asks_devices else [],
    }


def cluster(pair):
    """As ``crm_mon.status``."""
    nodes = {
        each.name: {
            **facts.FLAGS,
            "online": each.is_member,
            "standby": each.is_in_standby,
            "unclean": each in pair.unclean,
        }
        for each in pair.hosts
    }
    resources = _list_devices(pair)
    return {
        "dc": pair.members[0].name,
        "with_quorum": pair.has_quorum,
        "maintenance": bool(pair.maintenance),
        "fencing": pair.is_fenced,
        "goes_on": pair.ignores_quorum,
        "is_manual": pair.protection is Protection.MANUAL,
        "nodes": nodes,
        "resources": {**resources, pair.resource: _service(pair)} if pair.has_service else {},
        "failures": [
            {**facts.FAILURE, "node": host.name, "resource": resource, "task": task}
            for (host, resource), task in pair.failures.items()
        ],
        "fencings": [_fencing(pair, host, status) for host, status in pair.fencings],
    }


def _fencing(pair, host, status):
    event = {"node": host.name, "status": status, "action": "reboot", "by": None}
    if status == "confirmed":
        event.update(status="success", action="off", by="a human")
    return {**event, "asked_by": None, "reason": None, "when": _fencing_time(pair)}


def _resource(agent, nodes, **more):
    usual = {"started": nodes, "failed": False, "blocked": False, "managed": True}
    return facts.resource(**{"agent": agent, "nodes": nodes, **usual, **more})


def _list_devices(pair):
    if pair.protection is Protection.MANUAL:
        return {manual.ID: _resource(fence_agents.MANUAL, [pair.members[-1].name])}
    hosts = pair.hosts if pair.protection is Protection.FENCING else ()
    return {f"fence-{each.name}": _device(pair, each) for each in hosts}


def _device(pair, host):
    works = pair.can_be_fenced(host) and pair.peer(host).is_member
    return _resource("stonith:fence_ipmilan", [pair.peer(host).name] if works else [])


def _service(pair):
    nodes = [pair.where.name] if pair.where else []
    role = {"start": "Starting", "stop": "Stopping"}[pair.operation[0]] if pair.operation else None
    return _resource(
        f"ocf:cm:{pair.role}",
        nodes,
        started=[] if role else nodes,
        roles=dict.fromkeys(nodes, role or "Started"),
        failed=pair.is_blocked,
        blocked=pair.is_blocked and not pair.is_fenced,
        managed=not pair.maintenance,
    )


def _forecast(pair, host):
    """Who takes over from the active host, or why nobody. Only its peer asks the fence devices."""
    peer = pair.peer(pair.where)
    code, why = "cannot-fence", _ask_devices(pair, pair.where) if host is peer else []
    if not peer.is_member:
        code, why = "node-not-online", [f"{peer.name} is offline"]
    elif lacks_vote(pair, peer):
        code, why = "survivor-has-no-quorum", [_NO_QUORUM]
    elif pair.failures.get((peer, pair.resource)) == "start":
        code, why = "resource-failed", [f"{pair.resource} has failed on {peer.name}"]
    elif not place(pair.candidates([peer]), None):
        code, why = "failover-blocked", [f"Pacemaker keeps it from {peer.name}"]
    return {"takes_over": None if why else peer.name, "why": [facts.sent(code, it) for it in why]}


def _leftovers(pair, host):
    if not pair.moves_to:
        return []
    name = f"cli-prefer-{pair.resource}"
    own = {"is_own": True, "is_in_use": pair.mover == (host.name, host.boots)}
    return [{"id": name, "resource": pair.resource, "node": pair.moves_to.name, **own}]


def _of_cluster(pair, host):
    is_started = pair.where is not None and not pair.operation
    is_hindered = not pair.where and not pair.maintenance and not pair.candidates([host])
    fault = agents_fault(pair, host)
    found = {
        "cluster": cluster(pair),
        "maintenance": {"on": bool(host.maintenance), "ours": host.maintenance == "cmha"},
        "pause": pause_mark.decode(host.mark or "by=alice")
        if host.maintenance == "pause"
        else None,
        "leftovers": _leftovers(pair, host),
        "unable": facts.faults("unable", fault) if fault else [],
        "self_heal": None if Flaw.NO_HEALER in host.flaws else {"runs": True, "line": None},
        "unfenced": facts.faults("unfenced", *_ask_devices(pair, pair.peer(host)))
        if host is pair.where and pair.peer(host).is_member
        else [],
    }
    if is_hindered:
        has_failed = pair.failures.get((host, pair.resource)) == "start"
        text, advice = f"Pacemaker keeps {pair.resource} from {host.name}", "crm_resource --cleanup"
        code = "resource-failed" if has_failed else "blocked-by-node-attribute"
        found["unable"].append(facts.sent(code, text, advice=advice))
    if is_started:
        found["since"] = {pair.where.name: _epoch(pair, pair.since)}
        found["survival"] = {pair.where.name: _forecast(pair, host)}
    if is_started and host is pair.where and pair.peer(host).is_member and lacks_vote(pair, host):
        lost = f"if {pair.peer(host).name} dies, {pair.resource} stops on {host.name}, too"
        found["depends"] = [f"{lost}: the cluster would lose quorum"]
    return found


def _fencing_time(pair):
    """Only its order with the beginning of a pause counts, and that has the master's own time."""
    since = pair.fenced_in and pause_mark.decode(pair.fenced_in)["since"]
    return since.replace("T", " ") if since else None


def _epoch(pair, moment):
    age = -LONG_AGO if moment == LONG_AGO else pair.site.now - moment
    return EPOCH - age


def _roles(pair, host):
    now = _epoch(pair, pair.site.now)
    last_seen = {role: now if role in host.roles else 1 for role in ROLES}
    return {"running": sorted(host.roles), "last_seen": last_seen, "time": now}


def _life(pair, host, runs):
    began = _epoch(pair, host.began)
    return {
        "time": _epoch(pair, pair.site.now),
        "began": began if runs else None,
        "has_served": host.process in (Process.RUNS, Process.HANGS),
        "deadline": None,
        "deaths": host.life.deaths,
        "died": _epoch(pair, host.life.died) if host.life.deaths else None,
        "has_given_way": False,
        "has_any_served": host.life.longest > 0,
        "acquitted": host.life.acquitted and _epoch(pair, host.life.acquitted),
        "has_hung": False,
        "start_seconds": host.start_seconds,
    }


def _served(pair, host):
    """As ``cmha_served.seen``. While the service serves, only the order of its times counts."""
    change = f"cloudera-manager-{pair.role} {host.served_version} -> {host.version}"
    last = EPOCH - (60 if host is pair.served_last else 86400)
    if host is pair.served_last and not pair.serves(host):
        last = _epoch(pair, host.served_at)
    replaced = {} if host.process in ALIVE else _list_replaced(pair, host)
    return {
        "last": last,
        "never": False,
        "since": 1,
        "changed": {} if host.version == host.served_version else {"packages": [change]},
        "unchecked": [],
        **({"replaced_since_stop": replaced} if replaced else {}),
    }


def _failed_start(pair, failed):
    """As ``cmha_failed_start.seen``."""
    times = ("first", "last", "served_before", "served_again")
    return {
        name: _epoch(pair, value) if name in times and value is not None else value
        for name, value in vars(failed).items()
    }


def _planned_work(pair, host):
    """As ``planned_work.seen``."""
    if host.maintenance != "pause" and not (host.stop and host.has_cluster):
        return None
    off = dict(urllib.parse.parse_qsl(host.mark)).get("off")
    runs, settings = host.process is not Process.NONE, _SETTINGS[pair.role]
    has_run = runs or host.began >= host.booted
    return {
        "mark": {**pause_mark.decode_notes(host.mark), "off": off} if host.maintenance else None,
        "unit": {
            "began": _epoch(pair, host.began) if has_run else None,
            "ended": _epoch(pair, host.served_at) if has_run and not runs else None,
            "restarts": (host.restarts or 0) if runs else 0,
            "has_failed": False,
            "is_restarting": False,
        },
        "copies": {settings: f"{settings}.dpkg-old"} if Flaw.RESET in host.flaws else {},
    }


def _stop_by_hand(pair, stop):
    return {"stopped_by_hand": _epoch(pair, stop.since), "stopped_on": stop.node}


def health(pair, host):
    """As ``cmha_host.health``."""
    is_server, is_held = pair.role == "server", bool(host.stop) and host.has_cluster
    is_left = host.process is Process.STUCK or (is_held and bool(host.roles))
    # the process is there long before a slow start has ended
    is_starting = pair.where is host and pair.operation and pair.operation[0] == "start"
    runs = host.process in ALIVE or bool(is_starting)
    saved = {
        "has_service": pair.has_service,
        "fences": not pair.ignores_quorum and pair.has_service,
        "is_paused": host.maintenance == "pause",
    }
    has_error_page = is_server and host.process is Process.RUNS and not pair.gives_page(host)
    return {
        **_QUIET,
        "corosync": host.has_cluster,
        "service": {
            "running": None if is_left else runs,
            "text": "its processes don't end" if is_left else "",
            "left": is_left,
            "unfit": Flaw.MASKED in host.flaws,
            "every": 30,
            "owner": None,
            **(_stop_by_hand(pair, host.stop) if is_held else {}),
        },
        "answers": pair.gives_page(host) if is_server else None,
        "broken": "its login page has the status 500" if has_error_page else None,
        "frozen": "its process is stopped"
        if host.process is Process.HANGS and not is_server
        else None,
        "needs": needs(pair, host),
        "roles": None if is_server else _roles(pair, host),
        "life": _life(pair, host, runs),
        "planned_work": _planned_work(pair, host),
        "served": _served(pair, host),
        "failed_start": host.failed_start and _failed_start(pair, host.failed_start),
        "at_boot": [pair.resource] if host.is_enabled else [],
        "host": {"booted": _epoch(pair, host.booted), "corosync": "3.1.7"},
        "device": _quorum_device(pair, host),
        "maintenance": None,
        "since": {},
        "survival": {},
        **(_of_cluster(pair, host) if host.has_cluster else {"saved": saved}),
    }

"""
What a good host answers to the master's questions, by function: see ``_utils/_cmha/master/answers.py``.

A new field needs no value here: it is ``Lately``, and the master has to do without it.
"""

import copy

# By the field of a host's answer, the code of a fault whose code no test cares for
_USUAL_CODES = {
    "hangs": "daemon-unreachable",
    "recovers": "daemon-missing",
    "unable": "service-cannot-start",
    "why": "failover-blocked",
    "unfenced": "cannot-fence",
    "duel": "fence-race",
    "drift": "pillar-drift",
    "wrong": "pillar-invalid",
}


def sent(code, text, subject=None, advice=None):
    """A finding as a host sends it."""
    return {"code": code, "text": text, "advice": advice, "subject": subject}


def faults(field, *said):
    """The findings in a field of a host's health. A bare text stands for one with the field's usual code."""
    return [sent(_USUAL_CODES[field], each) if isinstance(each, str) else each for each in said]


PACKETS = {"link": 0, "key": "netmtu", "size": 1500, "largest": 1500, "mtu": 1500}
FLAGS = dict.fromkeys(("standby", "maintenance", "pending", "unclean", "shutdown"), False)
_NODE = {
    **FLAGS,
    "dc": False,
    "remote": False,
    "id": "1",
    "online": True,
    "resources": 1,
}
FAILURE = {
    "resource": "cloudera-scm-server",
    "task": "monitor",
    "node": "cms2",
    "rc": 7,
    "status": "complete",
    "reason": "not running",
    "when": "2026-11-24",
}
_FENCING = {
    "node": "cms2",
    "action": "reboot",
    "status": "success",
    "by": "cms1",
    "asked_by": "pacemaker-controld.812 on cms1",
    "reason": None,
    "when": "2026-11-24 10:00:00 +01:00",
}
_PLAN = {
    "changes": {"properties:x": {"old": None, "new": "1"}},
    "summary": ["would change properties:x: None -> 1"],
    "warnings": ["properties:x: odd"],
    "effects": [{"action": "Start", "what": "vip", "where": "cms1", "why": None}],
    "is_predicted": True,
}

NEEDS = {
    "packages": {"cloudera-manager-server": "7.4.4"},
    "java": {"home": None, "found": True, "majors": ["11"]},
    "user": {"uid": 497, "gid": 497},
    "directories": {
        "/var/lib/cloudera-scm-server": {
            "real": "/var/lib/cloudera-scm-server",
            **dict.fromkeys(("error", "unmounted")),
            **dict.fromkeys(("exists", "writable"), True),
            "owner": 497,
            "free": 10**10,
            "read_only": False,
            "source": {"device": "nas", "path": "/cms", "address": "192.0.2.5", "kind": "nfs4"},
        }
    },
    "files": {
        "/etc/db-ca.pem": {
            "use": "trust",
            "fault": None,
            "ends": 10**10,
            "keys": ["0f"],
            "names": [],
        }
    },
    **dict.fromkeys(("server", "agent", "identity", "listening")),
    "reach": {"to": "db1.example.com:5432", "fault": None},
    "admission": {"to": "db1.example.com:5432", "refusal": None, "instance": "scm 1700000000"},
    "addresses": ["192.0.2.6"],
    **dict.fromkeys(("likely", "unit", "late", "descriptors", "running", "has_program")),
    **dict.fromkeys(("database_change", "moved_name", "reported_name")),
    "unfinished": [],
    "failed_at_boot": [],
    "presented": {},
    "cluster_mounts": [],
    "cluster_addresses": [],
    "dependencies": [],
}

_ANSWERS = {
    "cmha_host.fitness": {
        "pillar": "0f",
        "time": 1_000_000.0,
        "nodename": "cms1",
        "platform": "Debian 12",
        "treated_as": None,
        "addresses": ["127.0.0.1", "192.0.2.11"],
        "resolves": {"cms1": ["192.0.2.11"], "cms2": ["192.0.2.12"]},
        "corosync": "3.1.7",
        "pacemaker": None,
        "to_come": {"pacemaker": "2.1.5"},
        "agent": "lsb:cloudera-scm-server",
        "has_agent": True,
        "service": "cloudera-scm-server",
        "has_service": True,
        "started": [],
        "outside": False,
        "cluster": {"is": "none", "runs": "none", "seen": ""},
        "conf": "none",
        "takeover": {},
        "running": False,
        "pacemaker_runs": False,
        "members": [],
        "ports": {"5404": "heard", "5405": "heard"},
        "packets": [PACKETS],
        "firewall_open": True,
        "firewall": "iptables",
        "authenticated": False,
        "key": None,
        "corosync_lacks": [],
        "device_silent": None,
        "device_is_new": True,
        "device_host": None,
        "own_failover": False,
        "adopts": [],
        "protection": {"loopback": None, "disabled_in": None},
        "database": {"host": "db1.example.com", "name": "scm"},
        "needs": NEEDS,
        "watchdog": [],
        "certified": True,
        "fenced": False,
        "fence_devices": [],
        "no_agent": [],
        "misunderstood": [],
        "in_our_maintenance": False,
        **dict.fromkeys(("lacks_crmsh", "cannot_hold"), False),
        **dict.fromkeys(("pacemaker_package", "test_mode", "stopped_by_hand")),
        **{name: [] for name in ("rules_not_loaded", "rivals", "upgraders")},
        "start_guard": {"is_on": True, "is_possible": True},
        "paused": None,
    },
    "cmha_host.health": {
        "hangs": [sent("daemon-stopped", "corosync hangs: it is stopped", "corosync")],
        "recovers": faults("recovers", "pacemaker-execd hangs: it is stopped"),
        "corosync": True,
        "cluster": {
            "dc": "cms1",
            "dc_version": "2.1.5",
            "with_quorum": True,
            "maintenance": False,
            "nodes": {"cms1": _NODE, "cms2": {**_NODE, "id": "2"}},
            "resources": {
                "cloudera-scm-server": {
                    "agent": "lsb:cloudera-scm-server",
                    "started": ["cms1"],
                    "nodes": ["cms1"],
                    "roles": {"cms1": "Started"},
                    **dict.fromkeys(("active", "managed"), True),
                    **dict.fromkeys(("failed", "blocked", "orphaned"), False),
                    "role": "Started",
                    **dict.fromkeys(("target_role", "pending")),
                }
            },
            "failures": [FAILURE],
            "fencing": False,
            "goes_on": False,
            "is_manual": False,
            "fencings": [_FENCING],
        },
        "leftovers": [{"id": "cli-prefer-cm", "resource": "cm", "node": None}],
        "maintenance": {"on": False, "ours": False, "before": None},
        "pause": None,
        "since": {"cms1": 1_700_000_000},
        "service": {
            "running": True,
            "text": "running",
            "left": False,
            "unfit": False,
            "every": 30.0,
            "owner": None,
        },
        "answers": True,
        **dict.fromkeys(("broken", "slow_page", "unasked_page", "failed_start", "planned_work")),
        **dict.fromkeys(("self_heal", "start_guard", "saved", "ring")),
        "due_devices": [],
        "hasty_devices": [],
        "blind_spot": None,
        "protection": {"loopback": None, "disabled_in": None},
        "database": {"host": "db1.example.com", "name": "scm"},
        "needs": NEEDS,
        "roles": None,
        "served": None,
        "life": None,
        "role_deaths": {},
        "api": None,
        "frozen": None,
        "frozen_pid": None,
        "unable": faults(
            "unable", "lsb:cloudera-scm-server can't be executed: /etc/init.d/cloudera-scm-server"
        ),
        "survival": {"cms1": {"takes_over": None, "why": faults("why", "cms2 is offline")}},
        "twice": [],
        "depends": [],
        "duel": [],
        "unfenced": faults("unfenced", "no fence device that answers can fence cms2"),
        "unsure": None,
        "pillar": "0" * 64,
        "wrong": [],
        "drift": faults("drift", "corosync.conf says totem.token 7000, pillar says None"),
        "at_boot": ["pacemaker"],
        "device": {"state": "Connected", "tls": True, "votes": True},
        "disks": {"/dev/disk/by-id/scsi-3600a0b80": "6f1c"},
        "pacemaker": {"version": "2.1.5", "feature_set": "3.16.1"},
        "host": {"booted": 1_700_000_000, "corosync": "3.1.7"},
    },
    "cmha_host.pending": {
        "running": True,
        "pacemaker": True,
        "corosync": {"totem.token": {"old": None, "new": "5000"}},
        "way": "reload",
        "refused": ["totem.token"],
        "packages": {"corosync": {"old": "3.1.6", "new": "3.1.7"}},
        "downgrades": ["pacemaker"],
        "sbd": {"SBD": {"old": None, "new": "runs"}},
        "disks": {"/dev/disk/by-id/scsi-3600a0b80": "6f1c"},
        "unwritten": ["totem.transport"],
        "invalid": "cms1: Corosync refuses what pillar has for corosync.conf: no such cipher",
        "paused": None,
        "takeover": {},
        "key": None,
    },
    "cmha_host.seal_key": {
        "sessions": {"cms1": "c2Vzc2lvbg=="},
        "key": "a2V5",
        "signature": "c2ln",
    },
    "cmha_takeover.survey": {
        "conf": {"totem.version": "2"},
        "members": {"1": "192.0.2.11"},
        "cib": "<cib/>",
        "nodename": "cms1",
        "addresses": ["192.0.2.11"],
        "at_boot": [],
        "sbd": {},
        "resolves": {"cms1": ["192.0.2.11"]},
        "corosync": "3.1.7",
    },
    "cmha_api.inventory": {
        **dict.fromkeys(("fault", "commands_fault")),
        **dict.fromkeys(("may_pass", "is_unreached"), False),
        "hosts": {
            "0b6f": {
                "name": "worker1",
                "address": "192.0.2.201",
                "heartbeat": "2027-01-01T12:00:00.000Z",
                "silent_seconds": 3,
                "in_maintenance": False,
            }
        },
        "interval": 15,
        "knows_interval": True,
        "mgmt_hosts": ["0b6f"],
        "commands": ["RollingRestart of Cluster 1"],
    },
    "cmha_clients.ask": {"fault": None},
    "cmha_needs.database": {"to": "db1.example.com:5432", "fault": None},
    "cmha_needs.greeting": {"to": "db1.example.com:3306", "refusal": "Host 'cms2' is blocked"},
    "cmha_needs.java": {"/srv/jdk": "11"},
    "cmha_host.ports": {"ports": {"5404": "heard", "5405": "heard"}},
    "cmha_host.packets": {"packets": [PACKETS]},
    "cmha_logs.try_start": ["corosync-qnetd logged: Can't open NSS DB directory"],
    "cmha_start.take_out": {
        "outcome": "hangs",
        "daemons": "pacemaker",
        "why": "cms1 would fence cms2",
    },
    "cmha_causes.why_fenced": "peer is no longer part of the cluster",
    "cmha_causes.causes": {
        "booted": 1_700_000_000,
        "cib_written": 1_699_999_000,
        "logs": {"syslog": ["a"]},
        "ends": {"boot": None, "cluster": None},
        "service": "stopped",
    },
    "cmha_host.code": "0e",
    "cmha_move.move": {
        "away": 2.5,
        "seen_by": "the page on port 7180",
        "started": ["cms2"],
        "overcome": [],
    },
    "cmha_host.plan": _PLAN,
    "crm.plan": _PLAN,
    "cmha_restart.effects": _PLAN["effects"],
    "crm.feature_set": "3.16.1",
    "crm.started": ["cms1"],
    "crm_forecast.after_move": ["cms2"],
    "crm_forecast.after_return": ["cms2"],
    "crm_forecast.unfenced": faults("unfenced", "no fence device can fence cms1"),
    "cmha_qdevice.choose_address": {"old": None, "new": "192.0.2.30"},
    "network.ip_addrs": ["192.0.2.30"],
    "network.ip_addrs6": ["2001:db8::30"],
    "cmha_fencing.missing_passwords": ["fence-cms1"],
    "cmha_fencing.fence": {
        "seconds": 7.5,
        "said": "cms2 was able to reboot node cms1 on behalf of stonith_admin",
    },
    "crm.running": True,
    "cmha_patch.survey": {"waiting": {"libc6": "2.36-9"}, "left": {"java": "kept"}, "roles": []},
    "cmha_patch.roles": ["hive-HIVEMETASTORE"],
    "cmha_start.sign_of_life": "192.0.2.11 answers a ping",
    "cmha_start.mount": "mount /srv got no answer within 15 s",
    "cmha_pause.read_notes": {
        "holder": None,
        "versions": {},
        "has_changed": False,
        "stop": "",
        "differed": [],
    },
    "cmha_pause.is_saved": True,
    "cmha_pause.look_at_server": {"is_running": True, "answers": False, "pid": 812, "owner": None},
    "cmha_second.age": 240.5,
    "cmha_second.stop": "the pair is paused",
    "cmha_patch.outcome": {"patch": None, "boot_id": "a", "reboot_due": None},
    "cmha_patch.boot": {"id": "a", "is_complete": True},
}
_ANSWERS["cmha_look.everything"] = {
    "fitness": _ANSWERS["cmha_host.fitness"],
    "to_do": [],
    "files": [],
    "pending": _ANSWERS["cmha_host.pending"],
    "health": _ANSWERS["cmha_host.health"],
    "spent": 3.5,
}


def answer(function, **changes):
    """What a good host answers, with some of its fields changed."""
    good = copy.deepcopy(_ANSWERS[function])
    return {**good, **changes} if changes else good


def health(cluster, **changes):
    """
    What a host says of whose pair nothing is wrong, but for the changes. ``cluster`` has what it says of its
    cluster, but for what no test cares for; ``None`` where none runs. For faults, see ``faults``.
    """
    good = {**answer("cmha_host.health"), "pillar": None, "disks": {}, "pacemaker": None}
    quiet = {name: [] for name, value in good.items() if isinstance(value, list)}
    seen = cluster and {**good["cluster"], "fencings": [], **cluster}
    if seen:
        seen["resources"] = {name: resource(**each) for name, each in seen["resources"].items()}
    said = {**good, **quiet, "device": None, "cluster": seen, **changes}
    return as_sent({**said, "service": {"left": False, "unfit": False, **said["service"]}})


def resource(started, **fields):
    """A resource of a host's cluster, but for what no test cares for."""
    usual = {"agent": None, "target_role": None, "roles": dict.fromkeys(started, "Started")}
    return {**usual, "started": started, **fields}


def as_sent(said):
    """A host's health, with a finding in place of each bare text that stands for one."""
    survival = {
        node: {**each, "why": faults("why", *each["why"])}
        for node, each in said["survival"].items()
    }
    fields = {field: faults(field, *said[field]) for field in _USUAL_CODES.keys() & said.keys()}
    return {**said, **fields, "survival": survival}


def functions():
    return list(_ANSWERS)


# What ``cmha_host.pending`` says where nothing waits for a restart
NOTHING_WAITS = answer(
    "cmha_host.pending",
    corosync={},
    way=None,
    refused=[],
    packages={},
    downgrades=[],
    sbd={},
    disks={},
    unwritten=[],
    invalid=None,
)


def grains(minion):
    """Those of a host that is none."""
    return {"id": minion, "os_family": "Debian", "oscodename": "bookworm"}


def own_key(fingerprint, is_in_use=False):
    """What a host says of its key for Corosync, where pillar has none."""
    return {"fingerprint": fingerprint, "is_in_use": is_in_use, "is_awaited": False}


AWAITED = {**own_key(None), "is_awaited": True}

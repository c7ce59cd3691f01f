"""A right pillar, and a table of wrong ones."""

import copy

SITE = {
    "site": "east",
    "pairs": {
        "cms": {
            "role": "server",
            "cluster_name": "cmf",
            "nodes": {
                "cms1": {"nodeid": 1, "address": "192.0.2.11"},
                "cms2": {"nodeid": 2, "address": "192.0.2.12"},
            },
        },
        "mgmt": {
            "role": "agent",
            "cluster_name": "mgmt",
            "nodes": {
                "mgmt1": {"nodeid": 1, "address": "192.0.2.21"},
                "mgmt2": {"nodeid": 2, "address": "192.0.2.22"},
            },
        },
    },
}

REMOVED = object()


def site_like(name, prefix):
    """A site like SITE of another name, whose minions' ids begin with a prefix."""
    site = {**copy.deepcopy(SITE), "site": name}
    for pair in site["pairs"].values():
        pair["nodes"] = {f"{prefix}{minion}": node for minion, node in pair["nodes"].items()}
    return site


# A device for each host of a pair, its password, and where they are said
PASSWORD = "hunter2 &;$"
IPMI = {
    "agent": "fence_ipmilan",
    "params": {"lanplus": True, "password": PASSWORD},
    "nodes": {"cms1": {"ip": "198.51.100.111"}, "cms2": {"ip": "198.51.100.112"}},
}
OF_CMS = "pairs:cms:fencing"
ALL = ("cms1", "cms2", "mgmt1", "mgmt2")


def with_(path, value):
    """SITE with the value at a pillar path below cmha; REMOVED takes it out."""
    pillar = copy.deepcopy(SITE)
    *parents, last = path.split(":")
    place = pillar
    for key in parents:
        place = place.setdefault(key, {})
    if value is REMOVED:
        del place[last]
    else:
        place[last] = value
    return pillar


# (what is wrong, where, and what the message says: where it is and what helps)
CMS = SITE["pairs"]["cms"]
CMS1, CMS2 = CMS["nodes"].values()
OWN = {"agent": "stonith:fence_x"}
FENCING = {"agent": "fence_x", "nodes": {"cms1": {"ip": "x"}, "cms2": {"ip": "y"}}}
ONCE = "is 1, so Cloudera Manager would stay stopped after a host crash"
WRONG = [
    (
        "pairs:cms:pacemaker",
        {"rsc_defaults": {"migration-threshold": 1}},
        f"rsc_defaults:migration-threshold: {ONCE}",
    ),
    (
        "pacemaker",
        {"primitives": {"cloudera-scm-server": {"meta": {"migration-threshold": "1"}}}},
        f"pillar cmha:pacemaker:primitives:cloudera-scm-server:meta:migration-threshold: {ONCE}",
    ),
    # a list or a number in the place of a mapping, and nothing
    *(
        (
            "pacemaker",
            {"primitives": {"cloudera-scm-server": wrong}},
            f"cmha:pacemaker:primitives:cloudera-scm-server: {said}",
        )
        for wrong, said in (
            ([{"meta": {"priority": 10}}], "is a list, but must be a mapping"),
            (5, "is 5, but must be a mapping"),
            (None, "is empty; remove it, or set its agent"),
        )
    ),
    (
        "pairs:mgmt:pacemaker",
        {"primitives": {"cloudera-scm-server": {"agent": "lsb:cloudera-scm-server"}}},
        "pillar cmha:pairs:mgmt:pacemaker:primitives:cloudera-scm-server: is the service of pair cms, but "
        "would also run in the cluster of pair mgmt; move this resource under cmha:pairs:cms",
    ),
    (
        "pairs:cms:service",
        "cloudera-scm-agent",
        "pillar cmha:pairs:cms:service: is cloudera-scm-agent, which doesn't match the role server of pair "
        "cms",
    ),
    (
        "service",
        "cloudera-scm-server",
        "pillar cmha:service: is cloudera-scm-server, which doesn't match the role agent of pair mgmt; set "
        "it only under",
    ),
    # what is written for the whole site, two clusters would have
    (
        "pacemaker",
        {"primitives": {"x": {"agent": "ocf:heartbeat:IPaddr2", "params": {"ip": "10.1.0.99"}}}},
        "cmha:pacemaker:primitives:x: would bring up the address 10.1.0.99 in both pair mgmt and pair cms",
    ),
    # a path, as messages write it
    *(
        (place, {**rest, typed: 1}, f"{typed}: unknown key; write {right}")
        for place, rest, typed, right in (
            ("pairs:cms", CMS, "firewall:sources", "firewall: {sources: …}"),
            ("corosync", {}, "quorum:device:model", "quorum: {device: {model: …}}"),
        )
    ),
    # what YAML makes of a colon without a space after it, and of a comma in a password
    *(
        (place, value, f"pillar cmha:{where}: has no space after its colon; write NAME: VALUE")
        for place, value, where in (
            (
                "pairs:cms:nodes:cms1",
                {"nodeid": 1, "address:192.0.2.11": None},
                "pairs:cms:nodes:cms1:address",
            ),
            ("fencing", {**FENCING, "params": {"password:x": None}}, "fencing:params:password"),
            ("corosync", {"authkey:c2VjcmV0": None}, "corosync:authkey"),
            ("corosync", "authkey:c2VjcmV0", "corosync:authkey"),
            ("corosync", "authkey=c2VjcmV0", "corosync:authkey"),
            ("fencing", {**FENCING, "params": {"password=x": None}}, "fencing:params:password"),
            ("fencing", "password=x", "fencing:password"),
            ("pacemaker", {"purge:true": None}, "pacemaker:purge"),
        )
    ),
    *(
        (
            "fencing",
            {**FENCING, "params": {"password": "hunter2", tail: None}},
            "pillar cmha:fencing:params: key number 2 has no value (its name is hidden",
        )
        for tail in ("dragon", "dragon:z", "Password1", "secret99")
    ),
    *(
        (
            "fencing",
            {**FENCING, "params": {name: "hunter2"}},
            f"pillar cmha:fencing:params:{name}: unknown parameter; did you mean password?",
        )
        for name in (
            "pasword",
            "paswd",
            "passwor",
            "Passwort",
            "Password",
            "pwd",
            "secret",
            "pass-word",
        )
    ),
    (
        "pairs:cms:pacemaker:primitives",
        {"x": {"agent": "ocf:stonith:fence_ipmilan"}},
        "primitives:x:agent: 'ocf:stonith:fence_ipmilan' is not a fence agent; write stonith:fence_ipmilan",
    ),
    (
        "pairs:cms",
        {
            **SITE["pairs"]["cms"],
            "fencing": FENCING,
            "pacemaker": {
                "fencing_levels": {"a": {"target": "cmx1", "index": 1, "devices": ["fence-cms1"]}}
            },
        },
        "fencing_levels:a:target: 'cmx1' … cms1 … cms2",
    ),
    (
        "fencing",
        {**FENCING, "params": {"username": False}},
        "fencing:params:username: YAML reads this value as false; write the value in quotes",
    ),
    (
        "fencing:nodes",
        "x",
        "must be a mapping with one entry for each node (the value is hidden: it may be a password)",
    ),
    ("pairs:cms:fencing", {"nodes": {}}, "cms:fencing:nodes: is empty; add at least one entry"),
    (
        "fencing",
        {"params": {"ip": "x"}, "nodes": {"cms1": {}}},
        "pillar cmha:fencing:agent: is missing",
    ),
    ("fencing", {"agent": "fence_ipmilan"}, "pillar cmha:fencing:nodes: is missing"),
    (
        "roles:server:fencing",
        {"agent": "fence_ipmilan", "nodes": {"cms1": {}}},
        "pillar cmha:roles:server:fencing:nodes:cms2: is missing … fence device",
    ),
    (
        "pairs:cms:fencing",
        {"agent": "fence_ipmilan", "nodes": {"cms1": {}, "cms22": {}}},
        "pillar cmha:pairs:cms:fencing:nodes:cms22: isn't a node of this site; did you mean cms2?",
    ),
    *(
        (
            "pairs:cms:fencing",
            {"agent": wrong, "nodes": {"cms1": {}, "cms2": {}}},
            f"pillar cmha:pairs:cms:fencing:agent: is {wrong!r}, but must be a fence agent, such as "
            "fence_ipmilan or external/ipmi",
        )
        for wrong in ("/bin/sh", "reboot", "meatware")
    ),
    (
        "pairs:cms:fencing",
        {"agent": "fence_ipmilan", "nodes": {"cms1": {"ip": []}, "cms2": {}}},
        "pillar cmha:pairs:cms:fencing:nodes:cms1:ip: ",
    ),
    *(
        (
            "pairs:cms:fencing",
            {"agent": "fence_x", "params": {"passwd": wrong}, "nodes": {"cms1": {}, "cms2": {}}},
            "pillar cmha:pairs:cms:fencing:params:passwd: must be one line of text",
        )
        for wrong in (None, True, ["x"], "two\nlines", 83, "")
    ),
    (
        "pairs:cms:fencing",
        {
            "agent": "fence_x",
            "params": {"passwd": "a"},
            "nodes": {"cms1": {"password": "b"}, "cms2": {}},
        },
        "pillar cmha:pairs:cms:fencing:nodes:cms1: has password and passwd … remove",
    ),
    (
        "pairs:cms:fencing",
        {"agent": "fence_x", "params": {"ip": "x"}, "nodes": {"cms1": {}, "cms2": {}}},
        "pillar cmha:pairs:cms:fencing:nodes: … cms1 and cms2 … same machine",
    ),
    (
        "pairs:cms:fencing",
        {"agent": "fence_x", "params": {"ip": "https://bmc1"}, "nodes": {"cms1": {}, "cms2": {}}},
        "pillar cmha:pairs:cms:fencing:params:ip: is a URL … host name",
    ),
    (
        "pairs:cms:fencing",
        {"agent": "fence_x", "nodes": {"cms1": {"ip": "10.2.0", 11: None}, "cms2": {"ip": "y"}}},
        "pillar cmha:pairs:cms:fencing:nodes:cms1: has the number 11 as a key; check for a comma in place "
        "of a dot",
    ),
    (
        "pairs:cms:fencing",
        {
            "agent": "fence_apc_snmp",
            "params": {"ip": "pdu"},
            "nodes": {"cms1": {"plug": "3,4"}, "cms2": {"plug": "4,5"}},
        },
        "same machine … plug 4",
    ),
    *(
        (
            "pairs:cms:pacemaker:primitives",
            {"pdu": {"agent": f"stonith:{agent}", "params": params}},
            f"pillar cmha:pairs:cms:pacemaker:primitives:pdu:{said}",
        )
        for agent, params, said in (
            (
                "apc_snmp",
                {},
                "agent: there is no fence agent 'stonith:apc_snmp'; did you mean stonith:fence_apc_snmp?",
            ),
            (
                "fence-ipmilan",
                {},
                "agent: there is no fence agent 'stonith:fence-ipmilan'; did you mean stonith:fence_ipmilan?",
            ),
            (
                ":fence_apc",
                {},
                "agent: there is no fence agent 'stonith::fence_apc'; did you mean stonith:fence_apc?",
            ),
            (
                "fence_apc",
                {"password": 5349},
                "params:password: must be one line of text … quotes",
            ),
            ("fence_apc", {"plug": 63}, "params:plug: … YAML … 63 … quotes"),
            ("fence_apc", {"username": False}, "params:username: YAML reads this value as false"),
        )
    ),
    (
        "pairs:cms:fencing",
        {
            "agent": "fence_sbd",
            "params": {"devices": "/dev/a,/dev/sdb"},
            "nodes": {"cms1": {}, "cms2": {}},
        },
        "pillar cmha:pairs:cms:fencing:params:devices: … /dev/sdb … different disk … /dev/disk/by-id",
    ),
    (
        "pairs:cms:fencing",
        {
            "agent": "fence_x",
            "params": {"password_script": "/etc/cmha/fencing/mine"},
            "nodes": {"cms1": {"ip": "x"}, "cms2": {"ip": "y"}},
        },
        "pillar cmha:pairs:cms:fencing:params:password_script: is in /etc/cmha/fencing … another "
        "directory",
    ),
    (
        "pairs:cms:fencing",
        {
            "agent": "fence_x",
            "params": {"pcmk_host_list": "cms1"},
            "nodes": {"cms1": {"ip": "x"}, "cms2": {"ip": "y"}},
        },
        "pillar cmha:pairs:cms:fencing:params:pcmk_host_list: … under fencing … remove",
    ),
    *(
        (
            "fencing",
            {"agent": "fence_x", key: "password=hunter2"},
            f"pillar cmha:fencing:{key}: must be a mapping",
        )
        for key in ("params", "nodes")
    ),
    *(
        ("pairs:cms:fencing:sbd", {key: value}, f"pillar cmha:pairs:cms:fencing:sbd:{key}: {said}")
        for key, value, said in (
            (
                "SBD_DEVICE",
                "sdb",
                "is 'sdb', but must be a disk, such as /dev/disk/by-id/scsi-3600a0b80",
            ),
            ("SBD_DEVICE", "/dev/a;b", "is … but must be a disk"),
            ("SBD_DEVICE", "/dev/../etc/passwd", "is … but must be a disk"),
            ("SBD_DEVICE", [], "must list 1 to 3 … disks"),
            ("SBD_DEVICE", ["/dev/a", "/dev/a"], "must list 1 to 3 … disks"),
            (
                "SBD_WATCHDOG_DEV",
                "softdog",
                "is 'softdog', but must be a device, such as /dev/watchdog",
            ),
            ("SBD_DEVICE", "/dev/sdb", "… /dev/sdb … different disk … /dev/disk/by-id"),
            (
                "SBD_DEVICE",
                ["/dev/a", "/dev/nvme0n1p3"],
                "… /dev/nvme0n1p3 … different disk … /dev/disk/by-id",
            ),
            ("SBD_DEVICE", "/dev/watchdog", "/dev/watchdog … shared disk"),
            ("SBD_WATCHDOG_TIMEOUT", "5ms", "is … but must be a number from 5 to 600"),
            ("SBD_WATCHDOG_TIMEOUT", 1, "is … but must be a number from 5 to 600"),
            ("SBD_DEVICES", "/dev/a", "unknown key; did you mean SBD_DEVICE?"),
        )
    ),
    (
        "fencing:packages",
        {"ipmitool": True},
        "pillar cmha:fencing:packages: is a mapping, but must be a list",
    ),
    (
        "fencing:packages",
        ["a b"],
        "pillar cmha:fencing:packages: is 'a b', but must be a package name, such as corosync",
    ),
    ("pairs", REMOVED, "pillar cmha:pairs: is missing"),
    ("pairs", {}, "pillar cmha:pairs: is empty"),
    ("pairs", ["cms"], "pillar cmha:pairs: is a list, but must be a mapping"),
    ("pairs:cms", None, "pillar cmha:pairs:cms: is empty, but must be a mapping"),
    ("site", REMOVED, "pillar cmha:site: is missing"),
    ("site", "the east", "pillar cmha:site: is … but must be a name of letters"),
    ("site", 7, "pillar cmha:site: … YAML … quotes"),
    (
        "site",
        False,
        "pillar cmha:site: … YAML … quotes",
    ),
    ("agent", "fence_ipmilan", "pillar cmha:agent: unknown key; it belongs under fencing"),
    (
        "fencing",
        {"levels": {}},
        "fencing:levels: unknown key; write it as pacemaker:fencing_levels",
    ),
    (
        "fencing",
        {"devices": {}},
        "fencing:devices: unknown key; write it as pacemaker:primitives",
    ),
    ("pears", {}, "pillar cmha:pears: unknown key; did you mean pairs?"),
    ("pairs:cms:nodes", REMOVED, "pillar cmha:pairs:cms:nodes: is missing"),
    (
        "pairs:cms:nodes:cms2",
        REMOVED,
        "pillar cmha:pairs:cms:nodes: must list exactly two nodes, but lists",
    ),
    ("pairs:cms:nodes:cms3", {"nodeid": 3, "address": "192.0.2.13"}, "but lists 3"),
    ("pairs:cms:nodes:cms2:nodeid", 1, "cms:nodes:cms2:nodeid: 1 is also used by cms1"),
    ("pairs:cms:nodes:cms2:nodeid", REMOVED, "cms:nodes:cms2:nodeid: is missing"),
    (
        "pairs:cms:nodes:cms2:nodeid",
        "b",
        "nodeid: is 'b', but must be a number from 1 to 4294967295",
    ),
    ("pairs:cms:agent_port", 7182, "agent_port: unknown key; it belongs under cmha"),
    ("pairs:cms:skip", ["java"], "skip: unknown key; it belongs under preflight"),
    ("pairs:cms:nodes:cms2:nodeid", True, "nodeid: is … but must be a number from 1"),
    ("pairs:cms:nodes:cms2:nodeid", 0, "nodeid: is … but must be a number from 1"),
    ("pairs:cms:nodes:cms2:address", "192.0.2.11", "cms2:address: 192.0.2.11 is also used by cms1"),
    (
        "pairs:cms:nodes:cms2:address",
        "cms2",
        "cms2:address: is 'cms2', but must be an IP address, such as 192.0.2.11",
    ),
    ("pairs:cms:nodes:cms2:address", "127.0.1.1", "address: 127.0.1.1 can't be reached"),
    ("pairs:cms:nodes:cms2:name", "cms1", "cms2:name: cms1 is also used by cms1"),
    ("pairs:cms:nodes:cms2:name", "cms 2", "cms2:name: is … but must be a name of letters"),
    ("pairs:cms:nodes:cms2:adress", "192.0.2.12", "adress: unknown key; did you mean address?"),
    (
        "pairs:mgmt:nodes:cms1",
        {"nodeid": 3, "address": "192.0.2.99"},
        "pillar cmha:pairs:mgmt:nodes: must list exactly two nodes",
    ),
    (
        "pairs:cms:role",
        "sever",
        "pillar cmha:pairs:cms:role: is 'sever', but must be server or agent",
    ),
    (
        "roles:agent:agent_stop",
        "hard_stop",
        "agent_stop: is … but must be hard_stop_confirmed, next_stop_hard",
    ),
    (
        "roles:agent:agent_processes",
        "A='x'",
        "agent_processes: is … but must be a regular expression without",
    ),
    ("agent_processes", "", "cmha:agent_processes: is … but must be a regular expression"),
    ("shared_directories", ["/a"], "unknown key; it belongs under pairs:PAIR"),
    ("pairs:cms:shared_directories", {"/a": 1}, "shared_directories: is … but must be a list"),
    ("pairs:cms:shared_directories", ["data/1"], "each entry must be an absolute path"),
    ("pairs:cms:shared_directories", [{"/a": "b"}], "each entry must be an absolute path"),
    ("pairs:cms:shared_directories", ["/a\n/b"], "contains the unprintable character"),
    ("pairs:cms:shared_directories", ["/a/../b"], "write the path without a .. component"),
    (
        "pairs:cms:shared_directories",
        ["//"],
        "contains /, a system directory that hosts can't share",
    ),
    (
        "pairs:cms:shared_directories",
        ["/dev/sdb"],
        "contains /dev/sdb, a system directory that hosts can't share",
    ),
    ("pairs:cms:shared_directories", ["/a" * 101], "has a path of more than 200 bytes"),
    ("pairs:cms:shared_directories", ["/a"] * 33, "directories, but at most 32 are allowed"),
    ("client_address", "cm", "client_address: unknown key; it belongs under pairs:PAIR"),
    ("pairs:cms:client_address", "https://cm/", "client_address: must not be a URL or a network"),
    (
        "pairs:cms:client_address",
        "cm:70000",
        "has the port 70000, but the port must be from 1 to 65535",
    ),
    *(
        (
            "pairs:cms:client_address",
            wrong,
            "client_address: is … but must be a host name or an IP address",
        )
        for wrong in (7180, "", "cm:http", "cm x", "192.0.2.300", "localhost", "127.0.0.1:7180")
    ),
    ("pairs:cms:role", REMOVED, "pillar cmha:pairs:cms:role: is missing"),
    (
        "pairs:cms:cluster_name",
        'c"m',
        "pillar cmha:pairs:cms:cluster_name: is … but must be a name",
    ),
    (
        "pairs:cms:cluster_name",
        "cmf; reboot",
        "pillar cmha:pairs:cms:cluster_name: is … but must be a name",
    ),
    ("corosync:quorum:two_nodes", 1, "two_nodes: unknown key; did you mean two_node?"),
    ("corosync:totemm", {}, "pillar cmha:corosync:totemm: unknown key; did you mean totem?"),
    (
        "corosync:totem:secauth",
        "of",
        "pillar cmha:corosync:totem:secauth: is … but must be on or off",
    ),
    (
        "corosync:totem:token",
        "1 tick",
        "pillar cmha:corosync:totem:token: is … but must be a number",
    ),
    ("corosync:totem:transport", "tcp", "transport: is 'tcp', but must be udpu, udp or knet"),
    ("corosync:totem:key", "hunter2", "pillar cmha:corosync:totem:key: unknown key"),
    (
        "corosync:interface",
        {"ring0": {}},
        "cmha:corosync:interface:ring0: is … but must be a number from 0",
    ),
    (
        "corosync:interface",
        {8: {}},
        "cmha:corosync:interface:8: is 8, but must be a number from 0 to 7",
    ),
    ("corosync:interface", {0: {"ringnumber": 0}}, "interface:0:ringnumber: unknown key"),
    (
        "corosync:interface",
        {0: {"mcastport": 0}},
        "mcastport: is … but must be a number from 1 to 65535",
    ),
    (
        "corosync:interface",
        {0: {"ttl": 256}},
        "interface:0:ttl: is … but must be a number from 0 to 255",
    ),
    (
        "corosync:interface",
        {0: {"mcastaddr": "192.0.2.1"}},
        "mcastaddr: is … but must be a multicast addr",
    ),
    (
        "corosync:interface",
        {0: {"bindnetaddr": "cms1"}},
        "bindnetaddr: is … but must be an IP address",
    ),
    ("corosync:quorum:auto_tie_breaker_node", "first", "must be lowest, highest or the nodeid"),
    (
        "corosync:quorum:device",
        {"model": "disk"},
        "quorum:device:model: is 'disk', but must be net",
    ),
    (
        "corosync:quorum:device",
        {"net": {"tls": "maybe"}},
        "device:net:tls: is … but must be on, off or requi",
    ),
    (
        "corosync:quorum:device",
        {"heuristics": {"exec_ping": "a\nb"}},
        "quorum:device:heuristics:exec_ping: is … but must be a one-line command",
    ),
    (
        "corosync:quorum:device",
        {"heuristics": {"execping": "a"}},
        "heuristics:execping: unknown key; the valid keys are exec_NAME",
    ),
    (
        "corosync:logging:logger_subsys",
        {"QB": {"debug": "maybe"}},
        "logging:logger_subsys:QB:debug: is 'maybe', but must be on, off or trace",
    ),
    (
        "corosync:logging:logger_subsys",
        {"QUROUM": {"debug": "on"}},
        "did you mean QUORUM?",
    ),
    (
        "corosync:totem",
        {"knet_compression_model": "zlibb"},
        "knet_compression_model: is 'zlibb', but must be zlib, lz4, lz4hc, lzo2, lzma, bzip2 or zstd",
    ),
    (
        "corosync:authkey",
        7,
        "pillar cmha:corosync:authkey: isn't valid base64; make a key with salt-run cmha.keygen",
    ),
    (
        "pairs:cms:corosync",
        {"authkey": "aGk="},
        "authkey: is a key of 2 bytes, but must have 128 to 4096 bytes",
    ),
    (
        "roles:server:corosync",
        {"authkey": "-----BEGIN PGP MESSAGE-----\n"},
        "pillar cmha:roles:server:corosync:authkey: is still encrypted; make #!yaml|gpg the first line",
    ),
    (
        "pairs:cms:nodes:cms2:address",
        REMOVED,
        "cms2:address: is missing; set address (one link) or addresses (a list, one entry for each link)",
    ),
    (
        "pairs:cms:nodes:cms2:addresses",
        ["192.0.2.12"],
        "cms2:address: can't be combined with addresses",
    ),
    (
        "pairs:cms:nodes:cms2",
        {"nodeid": 2, "addresses": ["192.0.2.12", "198.51.100.12"]},
        "cms2:addresses: the nodes have different numbers of addresses (2 here, 1 on cms1); give each node "
        "one address for each link",
    ),
    (
        "pairs:cms:nodes:cms2",
        {"nodeid": 2, "addresses": ["192.0.2.12", "192.0.2.12"]},
        "cms2:addresses: lists an address twice",
    ),
    (
        "pairs:cms:nodes:cms2",
        {"nodeid": 2, "addresses": ["192.0.2.11"]},
        "cms2:addresses: 192.0.2.11 is also used by cms1",
    ),
    (
        "pairs:cms:nodes:cms2",
        {"nodeid": 2, "addresses": 192.0},
        "cms2:addresses: is 192.0, but must be a list of 1 to 8 addresses, one for each link, such as "
        "[192.0.2.11, 198.51.100.11]",
    ),
    ("pairs:cms:nodes:cms2:address", "2001:db8::12", "one link can't mix IPv4 and IPv6"),
    ("pairs:cms:nodes:cms2:quorum_votes", "many", "cms2:quorum_votes: is … but must be a number"),
    ("corosync:logging:logfile", "corosync.log", "logfile: is … but must be an absolute path"),
    ("corosync:logging:logfile", "/var/log/a b.log", "logfile: is … but must be one word"),
    (
        "corosync:logging:logfile",
        "/etc/shadow",
        "logfile: /etc/shadow is in a system or hidden location",
    ),
    (
        "corosync:totem:keyfile",
        "/etc/passwd",
        "keyfile: /etc/passwd is in a system or hidden location",
    ),
    (
        "corosync:totem:keyfile",
        "/usr/bin/salt",
        "keyfile: /usr/bin/salt is in a system or hidden location",
    ),
    (
        "corosync:logging:logger_subsys",
        {"QB": {"logfile": "/dev/sda"}},
        "QB:logfile: /dev/sda is in a system or hidden location",
    ),
    ("versions", {"corosync": "latest"}, "versions:corosync: is … but must be a package version"),
    (
        "crmsh:repository",
        {"name": "deb https://x y z", "file": "/etc/apt/sources.list.d/a.list\n/etc/passwd"},
        "crmsh:repository:file: contains the unprintable character '\\n'",
    ),
    (
        "corosync:totem:cluster_name",
        "cmf",
        "cluster_name: unknown key; it belongs under pairs:PAIR",
    ),
    (
        "firewall:enabled",
        "yse",
        "pillar cmha:firewall:enabled: is 'yse', but must be true or false",
    ),
    ("firewall:sources", "all", "pillar cmha:firewall:sources: is 'all', but must be pair or any"),
    (
        "firewall:backend",
        "ufv",
        "pillar cmha:firewall:backend: is … but must be auto, iptables, nftables,",
    ),
    ("alerts", "of", "pillar cmha:alerts: is 'of', but must be true or false"),
    ("stop_by_hand", "held", "pillar cmha:stop_by_hand: is 'held', but must be hold or restart"),
    ("start_guard", "of", "pillar cmha:start_guard: is 'of', but must be true or false"),
    ("crmsh:install", 2, "pillar cmha:crmsh:install: is 2, but must be true or false"),
    ("crmsh:instal", True, "pillar cmha:crmsh:instal: unknown key; did you mean install?"),
    ("crmsh:repository", "https://x", "crmsh:repository: is 'https://x', but must be a mapping"),
    ("crmsh:repository", {"baseurl": "https://x"}, "crmsh:repository:name: is missing; see Salt's"),
    (
        "start_on_boot",
        "after_clean_shutdwn",
        "cmha:start_on_boot: is … but must be never, after_clean_shutdown or always",
    ),
    (
        "platform",
        "RHEL9",
        "pillar cmha:platform: is 'RHEL9', but must be a platform, such as RedHat 9 or Debian 12",
    ),
    (
        "platform",
        9,
        "pillar cmha:platform: is 9, but must be a platform, such as RedHat 9 or Debian 12",
    ),
    (
        "platform",
        "Red Hat 9",
        "pillar cmha:platform: is … but must be a platform, such as RedHat 9",
    ),
    ("timeouts:online", -1, "pillar cmha:timeouts:online: is … but must be a number from 1"),
    (
        "pairs:cms:resource",
        "sysmted:cm",
        "pillar cmha:pairs:cms:resource: is … but must be a name of letters",
    ),
    ("roles:master", {}, "cmha:roles:master: unknown key; the valid keys are agent, server"),
    ("pairs:cms:resource", "cloudera-scm-serve", "did you mean cloudera-scm-server?"),
    (
        "pacemaker:properties:no-quorum-policy",
        ["ignore", "stop"],
        "pillar cmha:pacemaker:properties:no-quorum-policy",
    ),
    (
        "pairs:mgmt:pacemaker:primitives:bad id",
        "lsb:x",
        "pillar cmha:pairs:mgmt:pacemaker:primitives:",
    ),
    ("pacemaker:propertys", {}, "did you mean properties?"),
    # what doesn't go together
    (
        "pairs:CMS",
        {**SITE["pairs"]["mgmt"], "cluster_name": "x"},
        "mgmt1 is already used in pair mgmt",
    ),
    (
        "pairs:cms:nodes:cms2:name",
        "CMS1",
        "nodes:cms2:name: CMS1 differs only in case from cms1, which is used by cms1",
    ),
    (
        "pairs:mgmt:nodes",
        {
            "CMS1": {"nodeid": 1, "address": "192.0.2.21"},
            "mgmt2": {"nodeid": 2, "address": "192.0.2.22"},
        },
        "pairs:mgmt:nodes:CMS1: CMS1 differs only in case from cms1, which is used by host cms1 of pair cms",
    ),
    ("versions", {"corosink": "3.0.1"}, "isn't a cluster package; did you mean corosync?"),
    ("corosync:interface", {0: {}, "0": {}}, "cmha:corosync:interface: has the same key twice"),
    (
        "corosync:totem:token",
        100,
        "cmha:corosync:totem:token: leaves only 23 ms for each of 4 token retransmits",
    ),
    ("corosync:totem:token", 29, "cmha:corosync:totem:token: is 29 ms, but must be at least 30 ms"),
    ("corosync:totem:hold", 10, "cmha:corosync:totem:hold: is 10 ms, but must be at least 14 ms"),
    (
        "corosync:totem:join",
        5000,
        "totem:join: is 5000 ms, but must not exceed consensus (3600 ms)",
    ),
    (
        "corosync:totem:netmtu",
        100,
        "cmha:corosync:totem:netmtu: is 100, but must be at least 576 bytes",
    ),
    (
        "corosync:totem:token_warning",
        101,
        "token_warning: is 101, but must be a percentage from 0 to 100",
    ),
    (
        "corosync:quorum:expected_votes",
        3,
        "quorum:expected_votes: is 3, but the votes of the nodes add up to 2",
    ),
    (
        "corosync:quorum:auto_tie_breaker_node",
        3,
        "no node of this pair has the nodeid 3; use one of the nodeids 1",
    ),
    *(
        (
            "corosync:quorum:device",
            {"model": "net", **more, "net": {"host": host, "algorithm": "lms", **net}},
            message,
        )
        for host, net, more, message in (
            ("127.0.0.1", {}, {}, "device:net:host: 127.0.0.1 can't be reached from the peer"),
            (
                "localhost",
                {},
                {},
                "device:net:host: localhost is a loopback name, so each node would connect to itself",
            ),
            (
                "192.0.2.300",
                {},
                {},
                "net:host: is '192.0.2.300', but must be an IP address, such as 192.0.2.20",
            ),
            (
                "-x",
                {},
                {},
                "net:host: is '-x', but must be an IP address or a host name, such as qnetd.example.com",
            ),
            (
                "a..b",
                {},
                {},
                "net:host: is 'a..b', but must be an IP address or a host name, such as qnetd.example.com",
            ),
            ("192.0.2.11", {}, {}, "net:host: 192.0.2.11 is the node cms1 of this pair"),
            (
                "CMS2",
                {},
                {},
                "net:host: CMS2 is the node cms2 of this pair, but the quorum device must be a third",
            ),
            (
                "ip6-localhost",
                {},
                {},
                "device:net:host: ip6-localhost is a loopback name, so each node would connect to itself",
            ),
            (
                "0x7f000001",
                {},
                {},
                "net:host: is '0x7f000001', but must be an IP address, such as 192.0.2.20",
            ),
            (
                "q",
                {"tie_breaker": "1 2"},
                {},
                "tie_breaker: is … but must be lowest, highest or a single nodeid",
            ),
            ("q", {"connect_timeout": 999}, {}, "is 999, but must be a number from 1000 to 120000"),
            (
                "q",
                {},
                {"heuristics": {"interval": 1}},
                "is 1, but must be a number from 1000 to 3600000",
            ),
            (
                "q",
                {},
                {"heuristics": {"timeout": 1}},
                "is 1, but must be a number from 1000 to 120000",
            ),
            ("q", {"tie_breaker": 0}, {}, "net:tie_breaker: no node of this pair has the nodeid 0"),
            ("q", {"tie_breaker": 7}, {}, "net:tie_breaker: no node of this pair has the nodeid 7"),
            (
                "q",
                {},
                {"votes": 2},
                "quorum:device:votes: must be 1: the quorum device of a pair has one vote, even with the "
                "algorithm lms",
            ),
        )
    ),
    (
        "qnetd",
        "cms1",
        "cmha:pairs:cms:qnetd: cms1 is a node of this pair, but the quorum device must be a third",
    ),
    ("agent_processes", "(?i)x", "cmha:agent_processes: … contains (?, which grep doesn't support"),
    ("pacemaker", {"primitives": 3}, "cmha:pacemaker:primitives: is 3, but must be a mapping"),
    (
        "crmsh:repository",
        {"name": "x", "require": []},
        "repository:require: isn't an option of the Salt state",
    ),
    (
        "agent_processes",
        r"NAME=\d+-mgmt",
        r"agent_processes: … contains \d, which grep -E doesn't support; … [0-9]",
    ),
    ("agent_processes", "^PATH=", "agent_processes: … matches the environment of every process"),
    ("pacemaker", {"rsc_defaults": "resource-stickiness=100"}, "rsc_defaults"),
    ("pacemaker", {"rsc_defaults": ["x"]}, "rsc_defaults"),
    (
        "pacemaker",
        {"primitives": {"cloudera-scm-server": {"meta": "x"}}},
        "cloudera-scm-server:meta",
    ),
    (
        "pacemaker",
        {
            "primitives": {
                "f": {"agent": "stonith:fence_x", "params": {"pcmk_reboot_action": False}}
            }
        },
        "primitives:f:params:pcmk_reboot_action: is 'false' … write 'off' in quotes",
    ),
    (
        "pacemaker",
        {"properties": {"stonith-action": False}},
        "is 'false', but must be … ; write 'off', in quotes",
    ),
    ("pairs:cms:pacemaker", {"rsc_defaults": {"migration-threshold": "+1"}}, f"threshold: {ONCE}"),
    ("pairs:cms:pacemaker", {"rsc_defaults": {"migration-threshold": "01"}}, f"threshold: {ONCE}"),
    (
        "pairs:cms:pacemaker",
        {"groups": {"g": {"members": ["cloudera-scm-server"], "meta": {"migration-threshold": 1}}}},
        f"pillar cmha:pairs:cms:pacemaker:groups:g:meta:migration-threshold: {ONCE}",
    ),
    *(
        (
            "pairs:cms:pacemaker",
            {
                "templates": {"t": {"agent": "lsb:cloudera-scm-server", **said}},
                "primitives": {"cloudera-scm-server": agent},
            },
            f"pillar cmha:pairs:cms:pacemaker:templates:t:{where}:migration-threshold: {ONCE}",
        )
        for said, agent, where in (
            ({"meta": {"migration-threshold": 1}}, "@t", "meta"),
            ({"meta": {"migration-threshold": 1}}, {"agent": "@t"}, "meta"),
            (
                {"meta_sets": {"s": {"values": {"migration-threshold": 1}}}},
                "@t",
                "meta_sets:s:values",
            ),
        )
    ),
    (
        "pairs:cms:pacemaker",
        {"rsc_defaults_sets": {"s": {"values": {"migration-threshold": 1}}}},
        f"rsc_defaults_sets:s:values:migration-threshold: {ONCE}",
    ),
    (
        "agent_processes",
        "(",
        "cmha:agent_processes: … is not a valid regular expression: missing ), ",
    ),
    (
        "agent_processes",
        "[[:digits:]]",
        "is not a valid regular expression: there is no character class [:digits:]",
    ),
    *(
        ("agent_processes", pattern, "agent_processes: … matches the environment of every process")
        for pattern in (".*", "x*", "^", "=", "A|", "^[A-Z_]+=")
    ),
    ("crmsh:repository", {"name": None}, "crmsh:repository:name: is empty, but must be text"),
    (
        "crmsh:repository",
        {"name": "x", 7: "y"},
        "crmsh:repository:7: isn't an option of the Salt state pkgrepo",
    ),
    (
        "corosync:totem",
        {"two_node": 1},
        "totem:two_node: unknown key; it belongs under corosync:quorum",
    ),
    (
        "corosync",
        {"token": 1},
        "cmha:corosync:token: unknown key; it belongs under corosync:totem",
    ),
    ("totem", {}, "pillar cmha:totem: unknown key; it belongs under corosync"),
    (
        "pairs:cms:pacemaker:stonith-enabled",
        False,
        "pacemaker:stonith-enabled: unknown section; it belongs under properties",
    ),
    (
        "pairs:cms:pacemaker:resource-stickiness",
        100,
        "pacemaker:resource-stickiness: unknown section; it belongs under rsc_defaults",
    ),
    ("pairs:cms:cluster-name", "cmf", "cluster-name: unknown key; did you mean cluster_name?"),
    (
        "corosync:quorum:expected-quorum-votes",
        2,
        "expected-quorum-votes: unknown key; did you mean expected_votes?",
    ),
    (
        "corosync:logging:priority",
        "info",
        "logging:priority: unknown key; did you mean syslog_priority?",
    ),
    (
        "pairs:cms:nodes:cms1:alerts",
        False,
        "cms1:alerts: unknown key; it belongs under cmha or pairs:PAIR",
    ),
    (
        "pairs:cms:maintenance",
        True,
        "cms:maintenance: unknown key; pillar.example lists the keys",
    ),
    (
        "pairs:cms:pacemaker:maintenance",
        True,
        "pacemaker:maintenance: unknown section; the valid names are",
    ),
    (
        "pairs:cms:pacemaker:dc-version",
        "1",
        "pacemaker:dc-version: unknown section; the valid names are",
    ),
    (
        "pairs:cms:no-quorum-policy",
        "ignore",
        "cms:no-quorum-policy: unknown key; it belongs under pacemaker:properties",
    ),
    (
        "migration-threshold",
        3,
        "cmha:migration-threshold: unknown key; it belongs under pacemaker:rsc_defaults",
    ),
    (
        "pairs:cms:primitives",
        {},
        "cms:primitives: unknown key; it belongs under pacemaker",
    ),
    *(
        ("agent_processes", pattern, says)
        for pattern, says in (
            (
                "^NAME=[:digit:]+-mgmt",
                "the character class [:digit:] must be inside a bracket expression, as in [[:digit:]]",
            ),
            ("a{99999}", "agent_processes: … has repetition counts that are too high for grep"),
            (
                "(((x{200}){200}){200})",
                "agent_processes: … repeats a group that itself contains a repetition",
            ),
            (
                "(" * 200 + "x" + ")" * 200 + "y" * 200,
                "has 601 characters, but at most 500 are allowed",
            ),
            (
                "(.*)+-cloudera",
                "agent_processes: … repeats a group that itself contains a repetition or alternatives",
            ),
            (
                ".*a.*b.*c.*d.*e.*f.*",
                "agent_processes: … would take too long to match, because it has 7 repetitions (the limit "
                "is 6)",
            ),
            ("INVOCATION_ID=", "matches the environment of every process"),
            ("USER=root|x", "matches the environment of every process"),
            ("[0-9]+", "matches the environment of every process"),
        )
    ),
    *(
        ("corosync:totem:keyfile", path, says)
        for path, says in (
            ("/etc/corosync/corosync.conf", "Corosync already uses … for another purpose"),
            ("/etc/corosync/uidgid.d/x", "Corosync already uses … for another purpose"),
            ("/etc/corosync", "in a system or hidden location"),
            ("/root/key", "in a system or hidden location"),
            ("/srv/.ssh/authorized_keys", "in a system or hidden location"),
            ("/var/lib/pacemaker/cib/cib.xml", "in a system or hidden location"),
        )
    ),
    *(
        ("corosync:logging:logfile", path, says)
        for path, says in (
            (
                "/etc/corosync/authkey",
                "is under /etc, which is for configuration; use /var/log for a log",
            ),
            ("/var/spool/cron/root", "in a system or hidden location"),
            ("/run/x", "in a system or hidden location"),
            ("/var/log", "in a system or hidden location"),
        )
    ),
    *(
        ("crmsh:repository", {"name": "x", **options}, says)
        for options, says in (
            ({"file": "/etc/passwd"}, "repository:file: is … but must be a repository file"),
            (
                {"file": "/etc/apt/sources.list.d/../x"},
                "repository:file: is … but must be a repository file",
            ),
            (
                {"check_cmd": "true"},
                "repository:check_cmd: isn't an option of the Salt state pkgrepo",
            ),
            ({"runas": "x"}, "repository:runas: isn't an option"),
            ({"__id__": "x"}, "repository:__id__: isn't an option"),
        )
    ),
    (
        "corosync:quorum",
        {
            "allow_downscale": 1,
            "device": {"model": "net", "net": {"host": "q", "algorithm": "lms"}},
        },
        "corosync:quorum:allow_downscale: can't be combined with a quorum device",
    ),
    (
        "corosync:quorum",
        {"expected_votes": 3, "device": {"model": "net", "net": {"host": "q", "algorithm": "lms"}}},
        "corosync:quorum:device:votes: is missing, but Corosync requires it when expected_votes is set",
    ),
    (
        "corosync:quorum:device",
        {"model": "net", "heuristics": {"exec_ping": "ping -c 1 192.0.2.1"}},
        "exec_ping: is … but must begin with the absolute path of a program, because the command runs "
        "without a shell",
    ),
    (
        "corosync:quorum:device",
        {
            "model": "net",
            "net": {"host": "q", "algorithm": "lms"},
            "heuristics": {"mode": "on", **{f"exec_{n}": "/bin/true" for n in range(33)}},
        },
        "quorum:device:heuristics: has 33 commands, but corosync-qdevice runs at most 32",
    ),
    (
        "corosync:quorum:device",
        {
            "model": "net",
            "net": {"host": "q", "algorithm": "lms"},
            "heuristics": {"mode": "on", "exec_page": "/usr/bin/curl -u cm:********"},
        },
        "heuristics:exec_page: contains a masked secret instead of the real value",
    ),
    ("pacemaker:groups", {"g": {"members": 7}}, "pacemaker:groups:g:members: "),
    (
        "pairs:cms:pacemaker",
        {"clones": {"c": "cloudera-scm-server"}},
        "pairs:cms:pacemaker:clones:c: would run cloudera-scm-server on both hosts, but",
    ),
    (
        "pairs:cms:pacemaker",
        {"groups": {"g": ["cloudera-scm-server"]}, "clones": {"c": {"resource": "g"}}},
        "pairs:cms:pacemaker:clones:c: would run cloudera-scm-server on both hosts, but",
    ),
    (
        "pairs:cms:pacemaker",
        {"primitives": {"again": {"agent": "systemd:cloudera-scm-server"}}},
        "pacemaker:primitives:again: runs cloudera-scm-server, which the resource cloudera-scm-server "
        "already runs",
    ),
    ("pairs:cms:service", "corosync", "cms:service: corosync can't be the service of a pair"),
    (
        "corosync:totem:keyfile",
        "c2VjcmV0" * 9,
        "is some other text (hidden, because it may be a secret), but must be … authkey or "
        "/var/log/corosync.log",
    ),
    (
        "pairs:cms:corosync",
        {
            "totem": {"transport": "udp"},
            "interface": {
                0: {"mcastaddr": "239.1.1.1", "mcastport": 5405},
                1: {"mcastaddr": "239.1.1.1", "mcastport": 5406},
            },
        },
        "interface:1:mcastport: the address 239.1.1.1 and port 5406 conflict with those of interface 0",
    ),
    ("a\x1b[2J", {}, "pillar cmha:'a\\x1b[2J': unknown key"),
    (
        "pacemaker:primitives",
        {"a\x1b[2J": "ocf:pacemaker:Dummy"},
        "pacemaker:primitives:a\\x1b[2J: ",
    ),
    # --- for who works on the cluster
    (
        "pacemaker:properties:maintenance-mode",
        True,
        "cmha:pacemaker:properties:maintenance-mode: don't set maintenance-mode in pillar; use cmha.pause",
    ),
    # --- indented one level wrong
    *(
        (
            f"pairs:{key}",
            value,
            f"pairs:{key}: is a setting, but is indented like a pair; indent it less, so that it becomes "
            f"cmha:{key}",
        )
        for key, value in (
            ("fencing", {"agent": "fence_ipmilan"}),
            ("pacemaker", {"properties": {}}),
            ("start_on_boot", "always"),
        )
    ),
    (
        "pairs:mgmt:role",
        "server",
        "cmha:pairs:mgmt:role: is server, but pair cms already has that role, and a site can have only one "
        "Cloudera Manager Server; set the role to agent",
    ),
    # --- what would leave a pair without its failover, though each value is one that it may be
    *(
        ("pairs:cms", {**CMS, **more}, f"pillar cmha:pairs:cms:{said}")
        for more, said in (
            (
                {
                    "corosync": {"quorum": {"two_node": 0}},
                    "pacemaker": {"properties": {"no-quorum-policy": "stop"}},
                },
                "corosync:quorum:two_node: is 0, and no-quorum-policy is stop: if one node fails, the "
                "surviving node",
            ),
            (
                {
                    "corosync": {"quorum": {"two_node": 0}},
                    "pacemaker": {"properties": {"no-quorum-policy": "Freeze"}},
                },
                "corosync:quorum:two_node: is 0, and no-quorum-policy is freeze: if one node fails",
            ),
            (
                {
                    "corosync": {"quorum": {"auto_tie_breaker": 1}},
                    "pacemaker": {"properties": {"no-quorum-policy": "stop"}},
                },
                "corosync:quorum:auto_tie_breaker: gives quorum to one fixed node, and no-quorum-policy",
            ),
            (
                {"corosync": {"quorum": {"auto_tie_breaker": 1}}, "fencing": IPMI},
                "corosync:quorum:auto_tie_breaker: gives quorum to one fixed node, and no-quorum-policy",
            ),
            *(
                (
                    {
                        "pacemaker": {
                            "primitives": {"vip": {"agent": agent, "params": {key: address}}}
                        }
                    },
                    "pacemaker:primitives:vip: uses 192.0.2.2",
                )
                for agent, key, address in (
                    ("ocf:heartbeat:IPaddr2", "ip", "192.0.2.21"),  # the other pair's
                    ("ocf:heartbeat:IPaddr2", "ip", "192.0.2.022/24"),
                    ("ocf:heartbeat:IPaddr", "ip", "192.0.2.22"),
                )
            ),
            (
                {"pacemaker": {"primitives": {"cloudera_scm_server": {"meta": {"priority": 10}}}}},
                "pacemaker:primitives:cloudera_scm_server: has no agent; did you mean cloudera-scm-server?",
            ),
            (
                {"pacemaker": {"fencing": {"agent": "fence_ipmilan"}}},
                "pacemaker:fencing: doesn't belong under pacemaker; indent it less, so that it becomes "
                "cmha:pairs:cms",
            ),
            (
                {"corosync": {"totem": {"token": "10k"}}},
                "corosync:totem:token: is '10k', but must be a number from 0 to 2147483647",
            ),
            (
                {"nodes": {"cms1.a": CMS1, "cms2.a": CMS2}, "qnetd": "cms2"},
                "qnetd: cms2 is a node of this pair, but the quorum device must be a third host",
            ),
            (
                {
                    "nodes": {"cms1.a": CMS1, "cms2.a": CMS2},
                    "corosync": {
                        "quorum": {
                            "device": {
                                "model": "net",
                                "net": {"host": "CMS1", "algorithm": "lms"},
                            }
                        }
                    },
                },
                "corosync:quorum:device:net:host: CMS1 is the node cms1.a of this pair",
            ),
        )
    ),
    *(
        (
            "pairs:cms:pacemaker:primitives",
            {"cloudera-scm-server": {"operations": {"monitor": monitor}}},
            f"primitives:cloudera-scm-server:operations:monitor:{said}",
        )
        for monitor, said in (
            (
                {"interval": "30s", "on-fail": "ignore"},
                "on-fail: is ignore, so Pacemaker wouldn't restart",
            ),
        )
    ),
    (
        "pacemaker:properties",
        {"cmha-maintenance": "was-false"},
        "pillar cmha:pacemaker:properties:cmha-maintenance: is reserved: cmha sets this property",
    ),
    (
        "pairs:cms:nodes:cms1",
        {"nodeid": 1, "addresses": []},
        "has 0 entries, but must be … 198.51.100.11]",
    ),
    # --- what keeps a service from being seen, or from starting in time
    (
        "pairs:cms:resource",
        "systemd:cloudera-scm-agent",
        "pillar cmha:pairs:cms:resource: runs cloudera-scm-agent, but the service of this pair is "
        "cloudera-scm-s",
    ),
    *(
        (
            "pairs:cms:pacemaker:primitives",
            {"cloudera-scm-server": {"operations": operations}},
            f"pillar cmha:pairs:cms:pacemaker:primitives:cloudera-scm-server:operations{said}",
        )
        for operations, said in (
            ({"start": None}, ":start: is empty; remove this operation, or set a timeout"),
            (
                {"monitor": {"interval": 30, "timeout": "60ms"}},
                ":monitor:timeout: is 0.06 s, too short",
            ),
            (
                {"stop": {"timeout": 1}},
                ":stop:timeout: is 1 s, too short for a stop of cloudera-scm",
            ),
        )
    ),
    (
        "pairs:cms",
        {
            **CMS,
            "resource": "cm",
            "pacemaker": {"primitives": {"cm": {"agent": "lsb:cm", "operations": {}}}},
        },
        "primitives:cm:operations: has no monitor operation, so Pacemaker wouldn't detect a failure of "
        "cloudera-scm-server",
    ),
    # --- what keeps a fence device from fencing its host
    *(
        (
            "pairs:cms:pacemaker:primitives",
            {
                "f1": {
                    "agent": "stonith:fence_vmware_rest",
                    "params": {"ip": "v", "pcmk_host_map": one},
                },
                "f2": {
                    "agent": "stonith:fence_vmware_rest",
                    "params": {"ip": "v", "pcmk_host_map": other},
                },
            },
            f"pillar cmha:pairs:cms:pacemaker:primitives:{said}",
        )
        for one, other, said in (
            (
                "cms1:cms2",
                "cms2:cms1",
                "f1: the fence device of cms1 has the plug cms2, which is the name",
            ),
            (
                "cms1:vm1",
                "cms2:vm1",
                "f2: … cms's cms1 and cms's cms2 … same machine",
            ),
        )
    ),
    *(
        (
            "pairs:cms:fencing",
            {"agent": "fence_vmware_rest", "params": {"ip": "v"}, "nodes": nodes},
            f"pillar cmha:pairs:cms:fencing:nodes: {said}",
        )
        for nodes, said in (
            (
                {"cms1": {"plug": "cms2"}, "cms2": {"plug": "cms1"}},
                "the fence device of cms1 has the plug cms2, which is the name of cms2, so the device would",
            ),
            (
                {"cms1": {"plug": "MGMT1"}, "cms2": {"plug": "cms2"}},
                "the fence device of cms1 has the plug MGMT1, which is the name of mgmt1, so the device "
                "would",
            ),
            (
                {"cms1": {"plug": "vm"}, "cms2": {"plug": "vm", "username": "x"}},
                "… cms1 and cms2 … same machine",
            ),
        )
    ),
    *(
        (
            "pairs:cms",
            {**CMS, "fencing": {**FENCING, "params": params}, "pacemaker": {"properties": more}},
            said,
        )
        for params, more, said in (
            (
                {"pcmk_delay_base": "cms1:5000;cms2:0s"},
                {},
                "pcmk_delay_base: is 5000 s … failover … 5s",
            ),
            ({"pcmk_delay_max": "1h"}, {}, "pcmk_delay_max: is 3600 s … failover … 5s"),
            (
                {},
                {"priority-fencing-delay": 5000},
                "priority-fencing-delay: is 5000 s … failover … 5s",
            ),
        )
    ),
    *(
        (
            "pairs:cms:fencing",
            {"agent": "fence_ipmilan", "nodes": {"cms1": one, "cms2": two}},
            "pillar cmha:pairs:cms:fencing:nodes: … cms1 and cms2 … same machine",
        )
        for one, two in (
            ({"ip": "x", "lanplus": 1}, {"ip": "x"}),
            ({"ip": "BMC.a"}, {"ipaddr": " bmc.a."}),
            ({"ip": "x", "username": "a"}, {"ip": "x", "username": "b"}),
            ({"ip": "x", "ipport": 623}, {"ip": "x", "power_timeout": 9}),
        )
    ),
    *(
        (
            "pairs:cms",
            {**CMS, "fencing": FENCING, "pacemaker": pacemaker},
            f"pillar cmha:pairs:cms:pacemaker:{said}",
        )
        for pacemaker, said in (
            (
                {"primitives": {"fence-cms1": {"meta": {"target-role": "Stopped"}}}},
                "primitives:fence-cms1:meta:target-role: … Stopped … fence-cms1",
            ),
            (
                {"primitives": {"fence-cms1": {"params": {"pcmk_host_list": "cms2"}}}},
                "primitives:fence-cms1:params: fence-cms1 … of cms1 … pcmk_host_list",
            ),
            (
                {"primitives": {"f": {**OWN, "params": {"ip": "x", "pcmk_host_list": "a b"}}}},
                "primitives:f:params: … 'a b' … cms1 and cms2",
            ),
            (
                {"primitives": {"f": {**OWN, "params": {"ip": "x", "pcmk_host_map": "a:1;b:2"}}}},
                "primitives:f:params: … 'a:1;b:2' … cms1 and cms2",
            ),
            (
                {"locations": {"ban": {"rsc": "fence-cms1", "node": "cms2", "score": "-INFINITY"}}},
                "locations:ban: … fence-cms1 … cms2 … fence cms1",
            ),
            (
                {
                    "locations": {
                        "ban": {"rsc-pattern": "^fence-", "node": "cms2", "score": "-INFINITY"}
                    }
                },
                "locations:ban: … fence-cms1 … cms2 … fence cms1",
            ),
            *(
                (
                    {"primitives": {"fence-cms1": {"params": {f"pcmk_{asks}_action": does}}}},
                    f"primitives:fence-cms1:params:pcmk_{asks}_action: … {does}, … power",
                )
                for asks, does in (("monitor", "reboot"), ("status", "off"), ("list", "on"))
            ),
            (
                {
                    "fencing_levels": {
                        "l": {"target": "cms1", "index": 1, "devices": ["fence-cms1", "fence-cms2"]}
                    }
                },
                "fencing_levels:l: … cms1 … fence-cms2 … cms2",
            ),
            (
                {
                    "primitives": {
                        "pdu": {
                            "agent": "stonith:fence_apc",
                            "params": {"ip": "x", "pcmk_host_map": "cms1:1;cms2:2"},
                        }
                    },
                    "fencing_levels": {
                        "bmc": {"target": "cms1", "index": 1, "devices": ["fence-cms1"]},
                        "outlet": {"target": "cms1", "index": 1, "devices": ["pdu"]},
                    },
                },
                "fencing_levels:outlet:index: … bmc … another index … devices: fence-cms1,pdu",
            ),
            (
                {"properties": {"startup-fencing": False}},
                "properties:startup-fencing: … false … cloudera-scm-server … both hosts",
            ),
            (
                {"properties": {"stonith-timeout": "1ms"}},
                "properties:stonith-timeout: is 0.001 s … at least 5s",
            ),
            (
                {"primitives": {"fence-cms1": {"params": {"pcmk_reboot_timeout": 1}}}},
                "primitives:fence-cms1:params:pcmk_reboot_timeout: is 1 s … at least 5s",
            ),
            (
                {"primitives": {"fence-cms1": {"params": {"pcmk_delay_base": "five"}}}},
                "primitives:fence-cms1:params:pcmk_delay_base: … 'five' … duration",
            ),
        )
    ),
    *(
        ("pairs:cms", {**CMS, "fencing": fencing}, f"pillar cmha:pairs:cms:fencing:{said}")
        for fencing, said in (
            (
                {**FENCING, "params": {"pcmk_reboot_timeout": "2s"}},
                "params:pcmk_reboot_timeout: is 2 s … at least 5s",
            ),
            (
                {
                    "agent": "fence_x",
                    "nodes": {"cms1": {"pcmk_delay_base": "five"}, "cms2": {"ip": "y"}},
                },
                "nodes:cms1:pcmk_delay_base: … 'five' … duration",
            ),
            (
                {**FENCING, "params": {"pcmk_delay_base": "cms1:five;cms2:0s"}},
                "params:pcmk_delay_base: … 'five' … duration",
            ),
            (
                {
                    "agent": "fence_x",
                    "nodes": {"cms1": {"pcmk_delay_base": "cms1=5s"}, "cms2": {"ip": "y"}},
                },
                "nodes:cms1:pcmk_delay_base: … 'cms1=5s' … duration",
            ),
            (
                {**FENCING, "params": {"pcmk_delay_base": "cms1:5s,cms2:0s"}},
                "params:pcmk_delay_base: … '5s,cms2:0s' … duration",
            ),
            (
                {**FENCING, "params": {True: 1}},
                "params: has a key that YAML reads as True; write the name in quotes",
            ),
            (
                {
                    "agent": "fence_vmware_rest",
                    "params": {"port": 443},
                    "nodes": {"cms1": {"plug": "vm1"}, "cms2": {"plug": "vm2"}},
                },
                "params:port: … older name … plug … remove port",
            ),
            (
                {
                    "agent": "external/ipmi",
                    "nodes": {
                        "cms1": {"hostname": "cms2", "ipaddr": "198.51.100.112"},
                        "cms2": {"hostname": "cms1", "ipaddr": "198.51.100.111"},
                    },
                },
                "nodes: the fence device of cms1 has the hostname cms2, which is the name of cms2",
            ),
            (
                {"agent": "fence_x", "nodes": {"cms": {"ip": "x"}, "cms2": {"ip": "y"}}},
                "nodes:cms: isn't a node of this site",
            ),
            (
                {"agent": "fence_x", "nodes": {"cms1": "198.51.100.111", "cms2": {"ip": "y"}}},
                "nodes:cms1: must be a mapping of parameters, such as {ip: 198.51.100.11}",
            ),
        )
    ),
    (
        "pairs:cms",
        {
            **CMS,
            "fencing": FENCING,
            "pacemaker": {
                "properties": {"symmetric-cluster": False},
                "locations": {
                    "l": {"rsc": "fence-cms1", "node": "cms1", "score": 1},
                    "m": {"rsc": "fence-cms2", "node": "cms1", "score": 1},
                },
            },
        },
        "symmetric-cluster: … false … fence-cms1 on cms2",
    ),
    (
        "pairs:cms:pacemaker",
        {
            "properties": {"stonith-enabled": True},
            "primitives": {
                "f": {
                    "agent": "stonith:fence_ipmilan",
                    "params": {"ip": "x", "pcmk_host_list": "cms1"},
                },
                "g": {
                    "agent": "stonith:fence_ilo",
                    "params": {"ip": "X.", "pcmk_host_list": "cms2"},
                },
            },
        },
        "pillar cmha:pairs:cms:pacemaker:primitives:g: … cms's cms1 and cms's cms2 … same machine",
    ),
    (
        "pairs:cms",
        {
            **CMS,
            "fencing": FENCING,
            "pacemaker": {
                "properties": {"symmetric-cluster": False},
                "locations": {"l": {"rsc": "cloudera-scm-server", "node": "cms1", "score": 1}},
            },
        },
        "pacemaker:properties:symmetric-cluster: … false … location",
    ),
    (
        "pairs:cms:pacemaker",
        {"op_defaults": {"on-fail": "ignore"}},
        "pillar cmha:pairs:cms:pacemaker:op_defaults:on-fail: is ignore, so Pacemaker wouldn't restart",
    ),
    (
        "fencing",
        {
            "agent": "fence_ipmilan",
            "nodes": {
                "cms1": {"ip": "1"},
                "cms2": {"ip": "2"},
                "mgmt1": {"ip": "3"},
                "mgmt2": {"ip": "2"},
            },
        },
        "pillar cmha:fencing:nodes: … cms's cms2 and mgmt's mgmt2 … same machine",
    ),
    # addresses that inet_aton(3) takes for another machine's, and one that has two spellings
    *(
        (
            OF_CMS,
            {**IPMI, "nodes": {**IPMI["nodes"], "cms2": {"ip": address}}},
            f"pillar cmha:{OF_CMS}:nodes:cms2:ip: … {address!r} … IP address",
        )
        for address in ("10.2.0.012", "10.2.12", "10.2.0.256", "10.2.0.12/24", 10.2)
    ),
    (
        OF_CMS,
        {**IPMI, "nodes": {"cms1": {"ip": "fd00::b"}, "cms2": {"ip": "fd00:0::b"}}},
        "cms1 and cms2 … same machine … fd00::b",
    ),
    *(
        (OF_CMS, {**IPMI, **said}, message)
        for said, message in (
            (
                {"agent": "external/ipmi"},
                "pillar cmha:pairs:cms:fencing:params:password: … external/ipmi … passwd",
            ),
            (  # as YAML reads 1:3
                {"agent": "fence_apc", "nodes": {"cms1": {"plug": 63}, "cms2": {"plug": 64}}},
                "fencing:nodes:cms1:plug: … YAML … 63 … quotes",
            ),
            (
                {
                    "agent": "fence_apc",
                    "params": {"ip": "a", "plug": 3},
                    "nodes": {"cms1": {}, "cms2": {}},
                },
                "pillar cmha:pairs:cms:fencing:nodes: … cms1 and cms2 … same machine",
            ),
        )
    ),
    (
        "pairs:cms",
        {**CMS, "fencing": IPMI, "corosync": {"quorum": {"wait_for_all": 0}}},
        "cms:corosync:quorum:wait_for_all: is 0 … fence the active host",
    ),
    (
        "pairs:cms:pacemaker",
        {
            "primitives": {
                "f": {"agent": "stonith:fence_x", "params": {"pcmk_host_map": "cms1: a; cms2: b"}}
            }
        },
        "primitives:f:params:pcmk_host_map: … 'cms1:' … NAME:PLUG",
    ),
    # one level off, at the end of the file: it would be for the last pair alone
    (
        "pairs:mgmt:fencing",
        {**IPMI, "nodes": {host: {"ip": f"10.2.0.{number}"} for number, host in enumerate(ALL, 1)}},
        "pairs:mgmt:fencing:nodes:cms1: is a node of another pair; declare its fence device under that pair",
    ),
    # milliseconds where seconds are meant
    (
        OF_CMS,
        {**IPMI, "params": {**IPMI["params"], "pcmk_reboot_timeout": 60000}},
        "pcmk_reboot_timeout: is 60000 s … 120s",
    ),
    # of these digits YAML makes others
    *(
        (OF_CMS, {**IPMI, "params": {**IPMI["params"], name: 4660}}, f"{name}: … YAML … quotes")
        for name in ("community", "hexadecimal_kg")
    ),
    (
        "pairs:cms:pacemaker",
        {"primitives": {"cloudera-scm-server": {"agent": "ocf:cm:agent"}}},
        "runs cloudera-scm-agent, but the service of this pair is cloudera-scm-server",
    ),
    # a password that stands one level off, or in a command
    *(
        (path, value, message)
        for path, value, message in (
            ("pairs:password", "hunter2", "pairs:password: is ********, but must be a mapping"),
            (
                "pairs:cms:pacemaker",
                {"primitives": {"password": "hunter2"}},
                "primitives:password:agent: ******** is not a resource agent",
            ),
            (
                OF_CMS,
                {**IPMI, "agent": "fence_ipmilan ip=a password=hunter2"},
                "is 'fence_ipmilan ip=a password=********'",
            ),
            (
                "crmsh:repository",
                "https://me:hunter2@example.com/",
                "is 'https://********@example.com/', but must be a mapping",
            ),
        )
    ),
]

"""
What preflight finds about a pair's fencing.

Pure functions. Each gets a case of ``cmha_preflight``, a pair and its hosts' facts, and returns findings.
"""

from _cmha.checks import host_findings
from _cmha.corosync import quorum_device
from _cmha.fencing import devices as cmha_fencing
from _cmha.fencing import manual, secret_files
from _cmha.fencing.sbd import SOFTDOG
from _cmha.pacemaker import values as cib_values
from _cmha.util.findings import ERROR, WARNING, Finding, only_host


def off(case):
    """What a cut network then does."""
    properties = case.pair["pacemaker"]["properties"]
    if case.pair["fencing"]["is_manual"]:
        return [manual.WAITS]
    if cib_values.fences(properties):
        return []
    stops = cib_values.quorum_policy(properties) not in ("ignore", "freeze")
    if quorum_device.declared(case.pair) and stops:
        return [
            Finding(
                "no-fencing",
                WARNING,
                "fencing is off (stonith-enabled): if a host is cut off and can't stop its service, the "
                "service runs on both hosts; the quorum device decides which host keeps quorum, but can't "
                "power a host off",
            )
        ]
    return [
        Finding(
            "no-fencing",
            WARNING,
            "fencing is off (stonith-enabled): in a network partition, both hosts would run the service "
            "(split brain)",
            "remove stonith-enabled from pillar, and add qnetd: MINION; see docs/fencing.md",
        )
    ]


def weak(case):
    """Fencing that works, and not in every case."""
    pair = case.pair
    if not cib_values.fences(pair["pacemaker"]["properties"]):
        return []
    found = cmha_fencing.narrow_race(pair)
    sbd = pair["fencing"]["sbd"]
    watchdog = sbd and sbd["settings"]["SBD_WATCHDOG_DEV"]
    if watchdog and watchdog != SOFTDOG and "watchdog" not in watchdog:
        found.append(
            Finding(
                "no-watchdog",
                WARNING,
                f"{watchdog} isn't a watchdog (fencing:sbd:SBD_WATCHDOG_DEV): nothing resets a host that "
                "hangs, so its service may keep running after the other host has taken over",
                "remove that key, so that SBD uses softdog",
            )
        )
    return found


def open_passwords(case):
    """Those that cmha can't keep in files."""
    return [
        Finding(
            "fence-password-in-cib",
            WARNING,
            f"the password of {name} is in the CIB, which every member of the group haclient can read",
            "to have cmha keep the password in a file, set it in the device's own params in pillar, not in "
            "a set that an ordinary resource shares",
            subject=name,
        )
        for name in secret_files.list_with_secrets_in_sets(case.pair["pacemaker"])
    ]


def missing_devices(case):
    """Nobody may ignore it: the last step would refuse it, when the cluster runs already."""
    there = _there(case)
    fences = there or any(each.get("fenced") for each in case.facts.values())  # as by a watchdog
    return [
        Finding(**finding)
        for device, finding in case.pair["fencing"]["findings"]["needs"]
        if not (fences if device is None else device in there)
    ]


def others(case):
    """Whoever takes a device out of pillar may think that it is gone."""
    pair = case.pair
    declared = cmha_fencing.devices(pair, pair["nodes"][0]["name"])
    left = sorted(_there(case) - {*declared, *pair["pacemaker"]["absent"].get("primitives", ())})
    if not declared or not left:
        return []
    return [
        Finding(
            "fence-device-not-in-pillar",
            WARNING,
            f"the cluster also has the fence device{'s' * (len(left) > 1)} {' and '.join(left)}, which "
            "pillar doesn't list: removing a device from pillar doesn't remove it from Pacemaker",
            "to remove a device, see docs/fencing.md",
        )
    ]


def forgotten(case):
    """Devices that were set up by hand, or that pillar has lost: nobody has tested them."""
    pacemaker = case.pair["pacemaker"]
    running = {host: each for host, each in case.facts.items() if each["running"]}
    is_purged = pacemaker["purge"] is True or "primitives" in (pacemaker["purge"] or ())
    # what a stopped host has is as old as its last run: a peer that runs knows better
    absent = set(pacemaker["absent"].get("primitives", ()))
    by_host = {
        host: sorted(set(each["fence_devices"]) - absent)
        for host, each in (running or case.facts).items()
    }
    hosts = [host for host, names in by_host.items() if names]
    if not case.pair["fencing"]["is_default"] or is_purged or not hosts:
        return []
    names = by_host[hosts[0]]
    return [
        Finding(
            "fencing-not-in-pillar",
            ERROR,
            f"the cluster of {' and '.join(hosts)} has the fence device{'s' * (len(names) > 1)} "
            f"{' and '.join(names)}, but pillar doesn't configure fencing",
            "add the fence devices to pillar (salt-run cmha.export shows them), or remove them with "
            f"pacemaker: {{absent: {{primitives: [{', '.join(names)}]}}}}",
            only_host(hosts),
        )
    ]


def watchdogs(case):
    """Nobody may ignore it: Pacemaker would end itself, and the service with it."""
    return _said_by_hosts(case, "watchdog")


def strangers(case):
    """Nobody may ignore it: no host could fence by such a device."""
    return _said_by_hosts(case, "no_agent")


def _said_by_hosts(case, fact):
    return [
        finding.with_severity(ERROR).on(host)
        for host, each in case.facts.items()
        for finding in host_findings.from_json(each.get(fact, ()))
    ]


def _there(case):
    """The names of the fence devices that the cluster has."""
    return {name for each in case.facts.values() for name in each["fence_devices"]}

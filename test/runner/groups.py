"""Which tests each command runs. Every test is in one group, and every group in one row.

The name of a folder of test/booted stands for all its tests. Parts of a folder have names of their own.

    test/run fencing pause

``test/run`` asks this file for the groups of a row: ``python test/runner/groups.py test``.
"""

import os
import sys
from fnmatch import fnmatchcase

PLATFORMS = "bullseye trixie sysvinit rhel-9 rhel-10 sles-15 sles-16 ubuntu-24.04 ubuntu-26.04"
# That the manual still has each promise; the quickest row; and one with a crash
_SHORT_PROMISES = ("the_manual", "playbook", "missing_mount")


def _booted(folder, *files):
    return [f"test/booted/{folder}/test_{file}.py::*" for file in files or "*"]


def _integration(*files):
    return [f"test/integration/test_{file}.py::*" for file in files]


# By group, patterns of test ids. The first group that matches has the test.
GROUPS = {
    # the slow ones of test/unit and test/integration
    "salt-daemons": _integration(
        "new_code",
        "environments",
        "gitfs_cache",
        "salt_release",
        "many_sites",
        "orchestration_at_the_master",
    ),
    "real-tools": [
        *_integration("crm_tools", "crm_forecast", "round_trip", "adopt_round_trip"),
        *_integration("ocf_agent_tools", "chkconfig", "prometheus"),
        "test/unit/project/test_fuzz.py::*",
    ],
    "browser": _integration("report_in_browser"),
    "unit": ["test/unit/*"],
    "integration": ["test/integration/*"],
    "main-job": ["test/booted/smoke/test_main_job.py::*3008*"],
    "main-job-rhel": ["test/booted/smoke/test_main_job.py::*rhel*"],
    "main-job-older": _booted("smoke", "main_job"),
    "demo": _booted("smoke", "demo"),
    "short-cases": _booted("smoke"),
    "promises-short": [f"test/booted/promises/test_promises.py::*{it}*" for it in _SHORT_PROMISES],
    "promises": _booted("promises"),
    "takeover": ["test/booted/setup/test_adopt_others.py::test_a_pair_of_the_guide"],
    "one-server": _booted("setup", "one_server"),
    "orchestration": _booted("setup"),
    "cib": _booted("changes", "cib"),
    "firewalls": _booted("changes", "firewalls"),
    "boot": _booted("changes", "boot"),
    "drift": _booted("changes", "nothing_to_do", "*_drift"),
    "changes": _booted("changes"),
    "survival": _booted("status", "would_it_*"),
    "both-hosts": _booted("status", "both_hosts"),
    "status": _booted("status"),
    "day-two": _booted("commands", "failover", "rejoin", "masterless"),
    "pause": _booted("commands", "pause"),
    "patch": _booted("commands", "patch_*"),
    "recovery": _booted("commands", "recover_*"),
    "cleanups": _booted("commands", "clean", "failed_start"),
    "master-down": _booted("commands", "master_down"),
    "commands": _booted("commands"),
    "campaign": _booted("fencing", "campaign"),
    "fencing-levels": _booted("fencing", "fencing_levels"),
    "sbd": _booted("fencing", "sbd"),
    "watchdogs": _booted("fencing", "watchdog"),
    "third-host": _booted("fencing", "third_host*"),
    "manual-fencing": _booted("fencing", "manual_fencing"),
    "quorum-device": _booted("fencing", "quorum_device"),
    "fencing": _booted("fencing"),
    "healing-short": _booted("healing", "heal_short"),
    "nfs": _booted("healing", "nfs"),
    "slow-starts": _booted("healing", "slow_*"),
    "healing": _booted("healing"),
    "guard": _booted("guard"),
    "clients": _booted("cloudera", "clients"),
    "server-checks": _booted("cloudera", "claim", "page"),
    "jvm": _booted("cloudera", "real_jvm"),
    "cloudera": _booted("cloudera"),
    "alerts": _booted("monitoring", "alerts"),
    "history": _booted("monitoring", "history*"),
    "monitoring": _booted("monitoring"),
    "delivery": _booted("salt", "delivery"),
    "sites": _booted("salt", "sites", "two_masters"),
    "elsewhere": _booted("salt", "syndic", "elsewhere", "ssh"),
    "environments": _booted("salt", "environments"),
    "salt": _booted("salt"),
    "mixed": _booted("upgrades", "mixed"),
    "next": _booted("upgrades", "next", "*_release"),
    "rollback": _booted("upgrades", "rollback"),
    "upgrade": _booted("upgrades"),
    "lab": _booted("harness"),
    "old-tools": _booted("platforms", "old_tools"),
    "other-hosts": _booted("platforms", "other_hosts"),
    **{
        name: [f"test/booted/platforms/test_platforms.py::*[[]{name}*"]
        for name in PLATFORMS.split()
    },
}

# Groups that test/run runs by themselves: with another Salt, with all cases, or on changed source
BY_THEMSELVES = ["older-salt", "older-salt-daemons", "salt-releases", "two-faults", "mutants"]

ROWS = {
    "test": ["unit", "integration", "main-job", "promises-short"],
    "test-lab": [
        *("salt-daemons", "real-tools", "older-salt"),
        *("demo", "day-two", "main-job-rhel", "short-cases", "takeover", "healing-short"),
    ],
    "test-all": [*GROUPS, *BY_THEMSELVES],
}
for _group, (_pattern, *_) in GROUPS.items():
    if _pattern.startswith("test/booted/"):
        ROWS.setdefault(_pattern.split("/")[2], []).append(_group)

# What `make test-quick` leaves out of test/unit: files that wait in real time, for processes, sockets or
# timeouts, and the fuzzer. They stay in their groups.
NOT_QUICK = [
    "test/unit/actions/test_actions_clients.py",
    "test/unit/actions/test_actions_preflight.py",
    "test/unit/actions/test_pair.py",
    "test/unit/agents/test_mounting.py",
    "test/unit/agents/test_ocf_*.py",
    "test/unit/agents/test_rule_on_deaths.py",
    "test/unit/agents/test_strangers.py",
    "test/unit/checks/test_both_hosts.py",
    "test/unit/checks/test_shared_disk.py",
    "test/unit/checks/test_standby.py",
    "test/unit/checks/test_status_life.py",
    "test/unit/cloudera/test_admission.py",
    "test/unit/cloudera/test_broken_checks.py",
    "test/unit/cloudera/test_client_check.py",
    "test/unit/cloudera/test_database_not_ready.py",
    "test/unit/cloudera/test_handshake.py",
    "test/unit/cloudera/test_java_trial.py",
    "test/unit/cloudera/test_late_names.py",
    "test/unit/corosync/test_authkey.py",
    "test/unit/corosync/test_mtu.py",
    "test/unit/host/test_bounded.py",
    "test/unit/host/test_corosync_ports.py",
    "test/unit/host/test_page.py",
    "test/unit/master/test_batching.py",
    "test/unit/master/test_lock.py",
    "test/unit/project/test_fuzz.py",
    "test/unit/reports/test_series_of_tries.py",
    "test/unit/two_faults/test_*.py",
]


def is_quick(file):
    """Whether `make test-quick` runs a file of test/unit, by its path in the checkout."""
    return not any(fnmatchcase(file, pattern) for pattern in NOT_QUICK)


def group_of(test):
    """The group of a test, by its id; ``None`` if it has none."""
    matching = (
        name for name, patterns in GROUPS.items() if any(fnmatchcase(test, p) for p in patterns)
    )
    return next(matching, None)


def pytest_addoption(parser):
    parser.addoption("--group", action="append", choices=GROUPS, help="see test/runner/groups.py")
    parser.addoption("--quick", action="store_true", help="leave out the unit tests that wait")


def pytest_ignore_collect(collection_path, config):
    if not config.getoption("quick"):
        return None
    file = os.path.relpath(collection_path, config.rootpath)
    return None if is_quick(file) else True  # False would overrule --ignore


def pytest_collection_modifyitems(config, items):
    if wanted := config.getoption("group"):
        # one without a group runs with all: nothing is passed over because it was forgotten here
        _keep(config, items, lambda test: group_of(test) in (*wanted, None))


def _keep(config, items, wants):
    is_wanted = {item: wants(item.nodeid) for item in items}
    config.hook.pytest_deselected(items=[item for item in items if not is_wanted[item]])
    items[:] = [item for item in items if is_wanted[item]]


def main(names):
    """Prints the groups that these rows and groups stand for."""
    for name in names:
        if name not in (*ROWS, *ROWS["test-all"]):
            known = dict.fromkeys([*ROWS["test-all"], *ROWS])
            sys.exit(f"there is no group {name}; there are: {' '.join(known)}")
    print(*dict.fromkeys(group for name in names for group in ROWS.get(name, [name])))


if __name__ == "__main__":
    main(sys.argv[1:])

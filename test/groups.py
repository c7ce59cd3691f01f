"""Which tests each command runs. Every test is in one group, and every group in one row.

    pytest test --group=fencing --group=sbd

``test/run`` asks this file for the groups of a row: ``python test/groups.py test``.
"""

import sys
from fnmatch import fnmatchcase

PLATFORMS = "bullseye trixie sysvinit rhel-9 rhel-10 sles-15 sles-16 ubuntu-24.04 ubuntu-26.04"


def _lab(*files):
    return [f"test/lab/test_{file}.py::*" for file in files]


def _integration(*files):
    return [f"test/integration/test_{file}.py::*" for file in files]


# By group, patterns of test ids. The first group that matches has the test.
GROUPS = {
    # the slow ones of test/unit and test/integration
    "salt-daemons": _integration(
        "new_code", "environments", "salt_release", "many_sites", "orchestration_at_the_master"
    ),
    "real-tools": [
        *_integration("crm_tools", "crm_forecast", "round_trip", "adopt_round_trip"),
        *_integration("ocf_agent_tools", "chkconfig"),
        "test/unit/test_fuzz.py::*",
    ],
    "browser": _integration("report_in_browser"),
    "unit": ["test/unit/*"],
    "integration": ["test/integration/*"],
    "main-job": ["test/lab/test_main_job.py::*3008*"],
    "main-job-rhel": ["test/lab/test_main_job.py::*rhel*"],
    "main-job-older": _lab("main_job"),
    "demo": _lab("7_demo"),
    "day-two": _lab("5_failover", "5_rejoin", "5_masterless"),
    "short-cases": _lab("6_short"),
    "takeover": ["test/lab/test_3_adopt_others.py::test_a_pair_of_the_guide"],
    "cloudera": _lab("cloudera_*"),
    "healing-short": _lab("heal_short"),
    "healing": _lab("heal_*"),
    "recovery": _lab("recover_*"),
    "nfs": _lab("nfs"),
    "site-salt": _lab("site_salt"),
    "clients": _lab("clients"),
    "delivery": _lab("delivery"),
    "lab": _lab("0_*"),
    "orchestration": _lab("[123]_*"),
    "cib": _lab("4_cib"),
    "survival": _lab("5_would_it_*"),
    "changes": _lab("5_*"),
    "alerts": _lab("6_alerts"),
    "history": _lab("6_history", "6_history_causes"),
    "monitoring": _lab("6_monitoring"),
    "campaign": _lab("7_campaign"),
    "fencing": _lab("7_fencing", "7_fencing_faults", "7_fencing_limits"),
    "fencing-levels": _lab("7_fencing_levels"),
    "sbd": _lab("7_sbd"),
    "watchdogs": _lab("7_watchdog"),
    "quorum-device": _lab("7_quorum_device"),
    "sites": _lab("7_sites", "7_two_masters", "7_nothing_to_do", "7_*_drift"),
    "firewalls": _lab("8_firewalls"),
    "other-hosts": _lab("8_other_hosts"),
    "boot": _lab("9_boot"),
    "elsewhere": _lab("7_syndic", "9_elsewhere", "9_ssh"),
    "mixed": _lab("9_mixed"),
    "next": _lab("9_next"),
    "upgrade": _lab("9_maintenance", "9_upgrade"),
    "pause": _lab("9_pause"),
    "patch": _lab("patch_*"),
    "commands": _lab("9_unreachable_standby", "9_stopped_server", "9_by_hand", "9_force"),
    **{name: [f"test/lab/test_9_platforms.py::*[[]{name}*"] for name in PLATFORMS.split()},
}

# Groups that test/run runs by themselves, with another Salt
OF_OTHER_SALTS = ["older-salt", "older-salt-daemons", "salt-releases"]

ROWS = {
    "test": ["unit", "integration", "main-job"],
    "test-lab": [
        *("salt-daemons", "real-tools", "older-salt"),
        *("demo", "day-two", "main-job-rhel", "short-cases", "takeover", "healing-short"),
    ],
    "test-all": [*GROUPS, *OF_OTHER_SALTS],
}


def group_of(test):
    """The group of a test, by its id; ``None`` if it has none."""
    matching = (
        name for name, patterns in GROUPS.items() if any(fnmatchcase(test, p) for p in patterns)
    )
    return next(matching, None)


def pytest_addoption(parser):
    parser.addoption("--group", action="append", choices=GROUPS, help="see test/groups.py")


def pytest_collection_modifyitems(config, items):
    wanted = config.getoption("group")
    if not wanted:
        return
    # one without a group runs with all: nothing is passed over because it was forgotten here
    is_wanted = {item: group_of(item.nodeid) in (*wanted, None) for item in items}
    config.hook.pytest_deselected(items=[item for item in items if not is_wanted[item]])
    items[:] = [item for item in items if is_wanted[item]]


def main(names):
    """Prints the groups that these rows and groups stand for."""
    for name in names:
        if name not in (*ROWS, *ROWS["test-all"]):
            sys.exit(f"there is no group {name}; there are: {' '.join(ROWS['test-all'])}")
    print(*dict.fromkeys(group for name in names for group in ROWS.get(name, [name])))


if __name__ == "__main__":
    main(sys.argv[1:])

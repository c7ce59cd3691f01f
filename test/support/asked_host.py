"""cms1 as its modules answer, for the tests of those that put such answers together."""

import copy
import time
from types import SimpleNamespace

import pytest
from facts import NEEDS
from pillars import with_

PASSWORD = "hunter2"
EMPTY = "<cib><configuration/></cib>"
FENCE = {
    "agent": "stonith:fence_apc",
    "params": {"secret_key": PASSWORD, "ip": "10.0.0.9", "pcmk_delay_max": "10s"},
}
PILLAR = with_("pairs:cms:pacemaker:primitives:fence", FENCE)
GOOD = {
    "fencing": False,
    "resources": {"cloudera-scm-server": {"started": ["cms1"]}},
    "nodes": {},
}
VOTES = {"state": "Connected", "tls": True, "votes": True}
SURVIVAL = {"cms1": {"takes_over": "cms2", "why": []}}
NOTHING = {"changes": {}, "way": None}

INTERFACES = {
    "lo": {"inet": [{"address": "127.0.0.1"}], "inet6": [{"address": "::1"}]},
    "eth0": {"inet": [{"address": "192.0.2.11"}], "inet6": [{"address": "2001:db8::1"}]},
}
DATABASE = {"host": "db1", "name": "scm"}

NO_PAGE = {"detail": None, "may_be_starting": False}
TOLD = {"running": True, "text": "runs", "left": False, "fault": None, "frozen": None}


class _Modules(dict):
    def __missing__(self, function):
        raise KeyError(f"{function}: write what it answers into says, test/support/asked_host.py")


class Host:
    """cms1, by what its modules answer; ``says`` by function, a value or what is called."""

    def __init__(self, formula):
        self.formula = formula
        self.pillar = copy.deepcopy(PILLAR)
        self.conf = None
        self.asked = []
        self.environments, self.pillar_of = set(), []
        self.says = {
            "cmha_highstate.for_orchestration": [],
            "cmha_corosync.cmap": "",
            "cmha_corosync.two_node": False,
            "cmha_corosync.cluster": {"is": "none", "runs": "none", "seen": ""},
            "cmha_corosync.broken_links": [],
            "cmha_corosync.conf": lambda: self.declared() if self.conf is None else self.conf,
            # the declared file follows from this answer
            "cmha_conf.is_unauthenticated": lambda *asked: (
                self.conf is not None and self.is_unauthenticated(*asked)
            ),
            "corosync_authkey.compared": {"in_pillar": False, "there": False, "changes": {}},
            "corosync_authkey.fingerprint": lambda path: f"of {path}",
            "corosync_authkey.is_held": True,
            "cmha_corosync.major": 3,
            "cmha_corosync.missing_features": [],
            "cmha_corosync.members": {
                1: {"address": "192.0.2.11", "status": "joined"},
                2: {"address": "192.0.2.12", "status": "left"},
            },
            "cmha_corosync.pending": NOTHING,
            "cmha_corosync.refused": {},
            "corosync_ports.reaches": {"5404": "heard", "5405": "heard"},
            "corosync_mtu.probe": lambda cmha, seconds=10: [],
            "cmha_corosync.running": False,
            "cmha_corosync.version": "3.1.7",
            "uptime.booted": 1_700_000_000,
            "cp.cache_files": self.files,
            "crm_change.differences": {},
            "crm_change.disrupted": lambda *_: [],
            "crm_change.plan": lambda *_, **__: {"changes": {}, "effects": []},
            "crm.query": EMPTY,
            "crm.running": True,
            "crm.started": [],
            "crm.status": GOOD,
            "crm.version": "2.1.5",
            "crm.export": {},
            "crm.feature_set": "3.16.1",
            "cib_disk.outdated": [],
            "crm_agents.misunderstood": [],
            "crm_forecast.survival": SURVIVAL,
            "crm.node": "cms1",
            "crm.hears": True,
            "beacons.list": {"cmha_alerts": [], "cmha_watch": []},
            "state.show_top": {"base": ["cmha", "site"]},
            "state.show_low_sls": [],
            "state.show_lowstate": [],
            "automatic_reboots.find_settings": [],
            "crm_forecast.stays": lambda node, resource: False,
            "crm_forecast.unfenced": [],
            "crm_forecast.dependent": [],
            "crm_forecast.restarts": True,
            "crm_forecast.list_due_devices": [],
            "cmha_fencing.unkept_passwords": [],
            "cmha_fencing.strangers": [],
            "cmha_fencing.unconfigured": [],
            "formula_map.by_ssh": False,
            "cmha_sbd.problems": [],
            "cmha_sbd.in_the_way": [],
            "sbd_devices.missing": [],
            "sbd_devices.foreseen": [],
            "sbd_devices.left_behind": [],
            "cmha_sbd.pending": {},
            "cmha_sbd.disks_found": {},
            "cmha_sbd.is_over": False,
            "cmha_sbd.options_with_name": lambda name: f"-n {name}",
            "cmha_sbd.unfit": [],
            "device_address.read": None,
            "cmha_sbd.too_quick": None,
            "cmha_sbd.timeout": lambda properties: int(
                properties.get("stonith-watchdog-timeout", 0)
            ),
            "cmha_daemons.hanging": [],
            "cmha_daemons.lasts": False,
            "crm_forecast.hindrances": [],
            "cmha_daemons.missing": [],
            "cmha_daemons.to_come": lambda name, wanted: "2.1.8",
            "cmha_bounded.stretched": lambda seconds: seconds,
            "cmha_needs.gather": NEEDS,
            "cmha_roles.seen": lambda mark: {"running": [mark], "last_seen": {}},
            "cmha_served.renew": None,
            "cmha_served.seen": None,
            "cmha_stores.renew": None,
            "cmha_life.seen": None,
            "planned_work.seen": None,
            "cmha_life.note_start_of_roles": None,
            "cmha_life.count_deaths_of_roles": {},
            "cmha_page.answers": True,
            "scm_active.owner": None,
            "scm_settings.database": DATABASE,
            "scm_settings.own_failover": False,
            "scm_settings.protection": {"loopback": None, "disabled_in": None},
            "cmha_page.fault": lambda *_, **__: None if self.says["cmha_page.answers"] else NO_PAGE,
            "cmha_services.hides_death": False,
            "cmha_resource_agent.seen": TOLD,
            "cmha_daemons.downgrades": [],
            "cmha_daemons.other_versions": {},
            "cmha_packet_filter.active": ["nftables"],
            "cmha_packet_filter.find_missing_loader": None,
            "cmha_packet_filter.lines": lambda backend, rule: {"one": True, "other": True},
            "pillar.items": self.pillar_items,
            "cmha_qdevice.certified": False,
            "cmha_fencing.on": False,
            "cmha_qdevice.reaches": None,
            "cmha_qdevice.is_new": False,
            "cmha_qdevice.status": VOTES,
            "cmha_resource_agent.installed": True,
            "cmha_resource_agent.monitor": "running",
            "cmha_services.there": True,
            "cmha_services.at_boot": False,
            "cmha_services.has_script": False,
            "cmha_services.has_unit": False,
        }

    def salt(self):
        return _Modules((name, self._function(name)) for name in self.says)

    def _function(self, name):
        def call(*arguments, **options):
            self.asked.append((name, *arguments))
            answer = self.says[name]
            return answer(*arguments, **options) if callable(answer) else answer

        return call

    def pillar_items(self, unmask=None, **environment):
        self.pillar_of.append(environment)
        return {"cmha": self.pillar}

    def files(self, sources, saltenv=None):
        self.environments.add(saltenv)
        return [str(self.formula / source.removeprefix("salt://")) for source in sources]

    def declared(self):
        return self.conf_text(self.mapping())

    def mapping(self):
        return self.module._mapping(self.pillar, None)


class Clock:
    """Python's time, but for what time it is."""

    def __getattr__(self, name):
        return getattr(time, name)

    def time(self):
        return 1000.0


@pytest.fixture
def there(formula):
    return Host(formula)


@pytest.fixture
def host(load_file, host_file, there, monkeypatch):
    """The module cmha_host on cms1."""
    utils = {}
    grains = {
        "id": "cms1",
        "os": "Debian",
        "os_family": "Debian",
        "osmajorrelease": 12,
        "init": "systemd",
    }
    salt = there.salt()
    opts = {"extension_modules": "/ext", "cachedir": "/cache"}

    def beside(name):
        """A module, which the others may call from now on."""
        module = load_file(
            host_file(name), salt=salt, utils=utils, grains=grains, opts=opts, pillar={}
        )
        for function, value in vars(module).items():
            called = f"{name}.{function}"
            if getattr(value, "__module__", None) == name and called not in there.says:
                salt[called] = value
        return module

    salt["fencing_map.SBD_FILES"] = beside("fencing_map").SBD_FILES
    beside("formula_map")
    beside("cmha_bounded")
    cmha_conf = beside("cmha_conf")
    there.conf_text, there.is_unauthenticated = cmha_conf.text, cmha_conf.is_unauthenticated
    beside("shared_key")
    beside("cmha_seen")
    beside("site_salt")
    beside("pacemaker_package")
    beside("cmha_takeover")
    module = beside("cmha_host")
    there.beside = beside
    module.time = Clock()
    there.module = module
    monkeypatch.setattr(module.salt.utils.network, "interfaces", lambda: INTERFACES)
    monkeypatch.setattr(module, "_resolved", lambda name: [f"address of {name}"])
    uname = SimpleNamespace(sysname="Linux", nodename="cms1", release="6.1.0", machine="x86_64")
    monkeypatch.setattr(module.os, "uname", lambda: uname)
    return module


def with_fencing(value):
    """A CIB in which fencing is on, or off."""
    return f"""<cib><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
        <nvpair id="x" name="stonith-enabled" value="{value}"/></cluster_property_set></crm_config>
        <nodes/><resources/><constraints/></configuration></cib>"""

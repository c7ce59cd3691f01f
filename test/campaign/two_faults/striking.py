"""How each fault of ``cases`` is made on booted hosts. None is mended: the site is put back."""

from dataclasses import dataclass

import live_faults
from cmhalab import hosts as hosts_of
from cmhalab import orders
from cmhalab.settings import Settings
from labs import MGMT
from whole_site import SERVICES

_FILES = {"cms": "/usr/share/java/postgresql-connector-java.jar", "mgmt": "/opt/tls/host.key"}
_MOUNTS = {"cms": live_faults.SERVERS_DIRECTORY, "mgmt": live_faults.STORE}
_NEEDED_PORTS = {"cms": live_faults.NO_DATABASE, "mgmt": live_faults.NO_SERVER}
_CLIENTS_PORTS = {"cms": (7180, 7182, 7183), "mgmt": (9000, 7184, 9995)}
_ROLES = {"cms": "server", "mgmt": "agent"}
_PROCESSES = "[c]loudera-stand-in/(server|role).py|/[c]mf-agent$|/[c]m.agent$"


@dataclass(frozen=True)
class Target:
    """The ``hosts`` that a fault strikes."""

    lab: Settings
    pair: str
    active: str
    hosts: list[str]

    def run(self, fault, hosts=None):
        hosts_of.run_on_each(self.lab, hosts or self.hosts, "sh", "-ec", fault.make)

    def order(self, order, **more):
        for host in self.hosts:
            orders.ask(self.lab, order, host, **more)


def strike(lab, case, active, standby):
    """Makes one fault, and at once the other."""
    places = {"active": [active], "standby": [standby], "both": [active, standby]}
    for name, place in case.faults:
        WAYS[name](Target(lab, case.pair, active, places[place]))


def _kill_bmc(target):
    target.order("bmc", how={"answer": []})


def _remove_file(target):
    target.run(live_faults.missing(_FILES[target.pair]))


def _mask_unit(target):
    target.run(live_faults.masked(SERVICES[target.pair]))


def _unpack_newer_server(target):
    target.run(live_faults.HALF_INSTALLED_SERVER)


def _fail_starts(target):
    target.run(live_faults.setting(_ROLES[target.pair], "FAIL_START=yes"))


def _stop_minion(target):
    target.run(live_faults.disabled("salt-minion"))


def _stop_healer(target):
    target.run(live_faults.disabled("cmha-heal"))


def _block_needed_port(target):
    target.run(live_faults.at_each_boot("blocked-port", _NEEDED_PORTS[target.pair]))


def _unmount(target):
    target.run(live_faults.unmounted(_MOUNTS[target.pair]))


def _hang_mount(target):
    if target.pair == "mgmt" and target.active in target.hosts:  # the standby has no role
        target.run(live_faults.STUCK_ROLE, [target.active])
    target.run(live_faults.hanging(_MOUNTS[target.pair]))


def _make_mount_read_only(target):
    target.run(live_faults.read_only_if_it_works(_MOUNTS[target.pair]))
    if target.pair == "mgmt" and target.active in target.hosts:
        target.run(live_faults.KILLED_ROLE, [target.active])  # as its next write would end it


def _shut_clients_out(target):
    closed = live_faults.closed(*_CLIENTS_PORTS[target.pair])
    target.run(live_faults.at_each_boot("closed-firewall", closed))


def _stop_role(target):
    """The server remembers that, so the role starts on neither host."""
    target.run(live_faults.UNWANTED_ROLE, MGMT)
    target.run(live_faults.KILLED_ROLE)


def _kill_service(target):
    hosts_of.run_on_each(target.lab, target.hosts, "pkill", "-KILL", "-f", _PROCESSES)


def _crash_and_boot(target):
    target.order("crash")
    target.order("boot")


def _crash_for_good(target):
    """Fencing ends by switching a host on. Without its cable, it is as dead as one that doesn't boot."""
    target.order("crash")
    target.order("cut")


def _lose_power(target):
    _kill_bmc(target)
    _crash_for_good(target)


WAYS = {
    "the BMC is dead": _kill_bmc,
    "a needed file is missing": _remove_file,
    "the unit is masked": _mask_unit,
    "a newer server is half installed": _unpack_newer_server,
    "each start fails": _fail_starts,
    "salt-minion is down": _stop_minion,
    "cmha-heal is stopped": _stop_healer,
    "a needed port is out of reach": _block_needed_port,
    "a needed mount is away": _unmount,
    "a needed mount hangs": _hang_mount,
    "a needed mount is read-only": _make_mount_read_only,
    "the firewall shuts clients out": _shut_clients_out,
    "a role is stopped in Cloudera Manager": _stop_role,
    "the service is killed": _kill_service,
    "the host crashes and boots": _crash_and_boot,
    "the host crashes and stays off": _crash_for_good,
    "the host loses power with its BMC": _lose_power,
}

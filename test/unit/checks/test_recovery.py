"""States of a pair, each with the steps that are right. cms1 is `a`, and cms2 is `b`."""
# ruff: noqa: E501  (a case is one line)

import re
from dataclasses import replace

import pytest
from situations import (
    ACTIVE,
    BLOCKED,
    BY_HAND,
    DEVICE,
    ERROR_PAGE,
    FAILED,
    HINDERED,
    LEFT_B,
    LOST,
    MONITOR,
    ONLINE,
    PAUSE,
    PAUSED,
    SILENT,
    STANDBY,
    START,
    STOP,
    STOPPED,
    UNFENCEABLE,
    UNFENCED,
    UNFIT,
    down,
    mute,
    pair,
    told,
    twice,
    without_a_role,
)

from _cmha.checks import recovery
from _cmha.checks.gate import Fencing
from _cmha.checks.recovery import State
from _cmha.checks.situation import Service

NEWER, MASTER = {**ONLINE, "suits_database": False}, {"carries_master": True}
LOOP, STARTING = {"has_crash_loop": True}, {"is_starting": True, "is_young": True}
SERVED = {**LOOP, "has_served": True}
WAITED = {"has_waited_in_vain": True}
IN_PAUSE = {"maintenance": "somebody", "paused": PAUSE}
A_UNCHECKED = {"service": {"unchecked": ("a",)}}
DEAD_HOLDER = {**SILENT, "is_listed_active": True}
OTHER_VERSION = {"suits_database": False}

# By name: the pair, its state, the steps, and a part of each note
# fmt: off
CASES = {
    "a good pair": (pair(ACTIVE, STANDBY), State.SERVED, ""),
    "a standby has booted": (pair(ACTIVE, STOPPED), State.SERVED, "| join b"),
    "a standby is still down": (pair(ACTIVE, SILENT), State.SERVED, ""),
    "a standby is being fenced": (pair(ACTIVE, LOST), State.SERVED, ""),
    "a dead standby can't be fenced": (pair(ACTIVE, UNFENCEABLE), State.SERVED, "? hb"),
    "a dead standby is declared off": (pair(ACTIVE, LOST, known={"off": ["b"]}), State.SERVED, "| alone a"),
    "a standby that is off and fenced is declared off": (pair(ACTIVE, SILENT, known={"off": ["b"]}), State.SERVED, ""),
    "a booted standby awaits its fencing": (pair(ACTIVE, {**STOPPED, "is_being_fenced": True}), State.SERVED, "", "being fenced"),
    "a booted standby can't be fenced": (pair(ACTIVE, {**UNFENCEABLE, **STOPPED, "is_being_fenced": True}), State.SERVED, "| alone a, join b"),
    "a standby's Pacemaker is too old": (pair(ACTIVE, {**STOPPED, "is_too_old": True}), State.SERVED, ""),
    "a standby has left": (pair(ACTIVE, STOPPED, known=LEFT_B), State.SERVED, "", "cmha.rejoin node=hb"),
    "a standby that had left is in again": (pair(ACTIVE, STANDBY, known=LEFT_B), State.SERVED, ""),
    "a standby that has left is to be used": (pair(ACTIVE, STOPPED, known={**LEFT_B, "used": ["b"]}), State.SERVED, "| join b"),
    "a standby would draw the service": (pair(ACTIVE, STOPPED, known={"held": {"b": "it would move"}, **LEFT_B}), State.SERVED, "", "it would move; to let it rejoin"),
    "a patch keeps the standby": (pair(ACTIVE, STOPPED, known={"patching": "b", "held": {"b": "it runs"}}), State.SERVED, "", "it runs$"),
    "a node is in standby": (pair(ACTIVE, {"state": "standby"}), State.SERVED, "", "-N b -n standby -D"),
    "cmha has a node in maintenance": (pair(ACTIVE, {"state": "in maintenance"}, maintenance="cmha"), State.SERVED, "| manage a"),
    "SBD keeps maintenance mode on": (pair(ACTIVE, STANDBY, warnings=["sbd-unfit"], maintenance="cmha"), State.SERVED, ""),
    "a stopped standby has another server": (pair(ACTIVE, {**STOPPED, "suits_database": False}), State.SERVED, "", "doesn't match the database's version"),
    "a silent standby's server is unknown": (pair(ACTIVE, {**SILENT, "suits_database": False}), State.SERVED, ""),
    "the standby has a failure": (pair(ACTIVE, {**STANDBY, "failures": (START,)}), State.SERVED, "| cleanup b"),
    "the cause of a failure is still there": (pair(ACTIVE, {**STANDBY, **UNFIT, "failures": (START,)}), State.SERVED, ""),
    "a cleanup would draw the service": (pair(ACTIVE, {**STANDBY, "failures": (START,)}, known={"held": {"b": "it would move"}}), State.SERVED, "", "it would move$"),
    "the active host has a failed monitor": (pair({**ACTIVE, "failures": (MONITOR,)}, STANDBY), State.SERVED, "| cleanup a"),
    "the active host has a failed stop": (pair({**ACTIVE, "failures": (STOP,)}, STANDBY), State.SERVED, ""),
    "the standby has an old failed stop": (pair(ACTIVE, {**STANDBY, "failures": (STOP,)}), State.SERVED, "| cleanup b"),
    "a device works again": (pair(ACTIVE, {**STANDBY, "failures": (DEVICE,)}), State.SERVED, "| cleanup b"),
    "a device is dead": (pair(ACTIVE, {**STANDBY, "failures": (DEVICE,)}, warnings=["cannot-fence"]), State.SERVED, ""),
    "a dead host's device has failed": (pair({**ACTIVE, "failures": (DEVICE,)}, SILENT), State.SERVED, ""),

    "a pause": (down(ONLINE, STOPPED, maintenance="somebody", paused=PAUSE), State.PAUSED, "", "paused by ann; to resume it"),
    "maintenance mode by hand": (pair(ACTIVE, ONLINE, maintenance="somebody", known={"pause": PAUSE}), State.PAUSED, "", "maintenance mode, which was set outside cmha; to resume"),
    "the active host dies in a pause": (down(DEAD_HOLDER, ONLINE, maintenance="somebody"), State.PAUSED, "", "if a is powered off: .* force=True"),
    "a stop by hand": (pair({**ONLINE, "is_listed_active": True}, STOPPED, ["service-stopped-by-hand"], service={"stopped_by_hand_on": "a"}), State.STOPPED_BY_HAND, ""),
    "the standby dies in a pause": (pair(ACTIVE, SILENT, maintenance="somebody"), State.PAUSED, "", "to resume it"),
    "a host that may have the service dies in a pause": (down(DEAD_HOLDER, ONLINE, **IN_PAUSE, **A_UNCHECKED), State.PAUSED, "? ha", "paused by ann; to resume it"),
    "that host is declared off": (down(DEAD_HOLDER, ONLINE, **IN_PAUSE, **A_UNCHECKED, known={"off": ["a"]}), State.PAUSED, "alone b", "paused by ann; to resume it"),
    "that host answers a ping": (down({**DEAD_HOLDER, "sign_of_life": "a ping"}, ONLINE, **IN_PAUSE, **A_UNCHECKED), State.PAUSED, "", "a is powered on .a ping.", "to resume it"),
    "that host carries the master": (down({**DEAD_HOLDER, **MASTER}, ONLINE, **IN_PAUSE, **A_UNCHECKED), State.PAUSED, "", "start salt-minion on this machine", "to resume it"),
    "that host dies, and the other one runs the service": (pair(SILENT, ACTIVE, **IN_PAUSE, **A_UNCHECKED), State.PAUSED, "", "to resume it"),
    "that host dies in maintenance mode by hand": (down(DEAD_HOLDER, ONLINE, maintenance="somebody", **A_UNCHECKED), State.PAUSED, "", "if a is powered off: .* force=True"),
    "a host that can't have the service dies in a pause": (down(SILENT, ONLINE, **IN_PAUSE), State.PAUSED, "", "to resume it"),
    "only the minion of a paused host is silent": (down(ONLINE, STOPPED, **IN_PAUSE, **A_UNCHECKED), State.PAUSED, "", "to resume it"),
    "both hosts are upgraded in a pause": (down(NEWER, NEWER, **IN_PAUSE), State.PAUSED, "", "to resume it"),
    "a host is upgraded in maintenance mode by hand": (down(NEWER, ONLINE, maintenance="somebody"), State.PAUSED, "", "doesn't match the database's version", "to resume it"),
    "both upgraded hosts have booted in a pause": (down({**PAUSED, **OTHER_VERSION}, {**PAUSED, **OTHER_VERSION}, known={"pause": PAUSE}), State.CLUSTER_STOPPED, "start a"),
    "an upgraded host that doesn't know of the pause has booted": (down(PAUSED, {**STOPPED, **OTHER_VERSION}, known={"pause": PAUSE}), State.CLUSTER_STOPPED, "alone a", "on hb doesn't match the database's version"),
    "the roles are paused, and the server is down": (down(ONLINE, ONLINE, warnings=["server-down"], **IN_PAUSE), State.PAUSED, "", "when Cloudera Manager Server runs again, resume it"),
    "the server is down in a pause of the whole site": (down(ONLINE, ONLINE, warnings=["server-down"], **IN_PAUSE, known={"is_site_paused": True}), State.PAUSED, "", "to resume it: salt-run cmha.resume site=east confirm"),
    "both hosts have booted in a pause": (down(PAUSED, STOPPED), State.CLUSTER_STOPPED, "start a"),
    "the paused host boots, and its peer has left": (down(PAUSED, STOPPED, known={**LEFT_B, "pause": PAUSE}), State.CLUSTER_STOPPED, "alone a", "took b out"),
    "the paused host boots, and its peer is silent": (down(PAUSED, SILENT), State.CLUSTER_STOPPED, "? hb"),
    "the paused host boots in its peer's patch": (down(PAUSED, STOPPED, known={"patching": "b", "pause": PAUSE}), State.CLUSTER_STOPPED, "alone a"),
    "both hosts have booted in a pause that no disk has": (down(STOPPED, STOPPED, known={"pause": PAUSE}), State.CLUSTER_STOPPED, "", "paused by ann"),
    "only the master knows of the pause": (down(SILENT, STOPPED, known={"pause": PAUSE, "off": ["a"]}), State.CLUSTER_STOPPED, "", "paused by ann; if a is powered off: .* force=True"),

    "a second service on the standby": (twice({}, ONLINE), State.TWICE, "stop b"),
    "a second service on a booted host": (twice({}, STOPPED), State.TWICE, "stop b | join b"),
    "a second service on a host that has left": (twice({}, STOPPED, known=LEFT_B), State.TWICE, "stop b", "took b out"),
    "a second service after an interrupted change": (twice({}, ONLINE, maintenance="cmha"), State.TWICE, "stop b | manage a"),
    "a second agent has no role yet": (twice({"roles": {"X"}}, ONLINE, service={"lacks_roles": True}), State.TWICE, "stop b"),
    "two agents lack the same role": (twice({"roles": {"X"}}, {**ONLINE, "roles": {"X"}}, "roles-missing"), State.TWICE, "stop b"),
    "two agents have no role": (twice({}, ONLINE, service={"lacks_roles": True}), State.TWICE, "", "on a isn't known to be working"),
    "only the second agent has a role": (twice({"roles": {"X"}}, {**ONLINE, "roles": {"X", "Y"}}), State.TWICE, "", "a doesn't run Y"),
    "the first of two servers is mute": (twice({}, ONLINE, "service-not-answering"), State.TWICE, "", "on a isn't known to be working"),
    "the first of two services isn't seen": (twice({"runs_service": False}, ONLINE), State.TWICE, "", "on a isn't known to be working"),
    "the host of the first service is silent": (twice({"state": "silent"}, ONLINE), State.TWICE, "", "a is silent"),
    "a second service on a node in maintenance": (twice({}, {"state": "in maintenance"}), State.TWICE, "", "to end that", "because b is in maintenance"),
    "a second service on a mount that hangs": (twice({}, {**ONLINE, "may_stick": True}), State.TWICE, "", "power b off"),
    "a closer look has spared the second service": (twice({}, ONLINE, known={"spared": "it moves"}), State.TWICE, "", "because it moves"),
    "two services of an unmanaged resource": (twice({}, ONLINE, service={"is_unmanaged": True}), State.TWICE, "", "the resource is unmanaged"),
    "two services in a pause": (twice({}, ONLINE, maintenance="somebody"), State.PAUSED, "", "to resume it"),
    "two services across a cut": (twice({}, ONLINE, "split-brain"), State.IN_DOUBT, ""),
    "a second service in a cluster that isn't heard": (twice({}, {"state": "offline"}), State.IN_DOUBT, ""),
    "two services beside a daemon that hangs": (twice({}, ONLINE, has_hanging_daemon=True), State.IN_DOUBT, ""),
    "Pacemaker knows of both services": (twice({}, ACTIVE), State.IN_DOUBT, ""),
    "Pacemaker knows of neither service": (twice({"is_listed_active": False}, ONLINE), State.IN_DOUBT, ""),
    "the only service runs beside Pacemaker's dead one": (pair({**ONLINE, "is_listed_active": True}, {**ONLINE, **BY_HAND}, errors=["started-by-hand"]), State.IN_DOUBT, ""),
    "a stranger listens on the standby": (pair(ACTIVE, ONLINE, errors=["stray-process"]), State.IN_DOUBT, ""),

    "a split brain": (pair(ACTIVE, STOPPED, errors=["split-brain"]), State.IN_DOUBT, ""),
    "a daemon hangs": (pair(ACTIVE, STOPPED, has_hanging_daemon=True), State.IN_DOUBT, ""),
    "the service runs on a host that has left": (pair({**ONLINE, "failures": (START,)}, {**STOPPED, **BY_HAND}, known=LEFT_B), State.IN_DOUBT, "", "took b out"),
    "the service was started by hand": (pair(STOPPED, {**ONLINE, **BY_HAND}, errors=["started-by-hand"]), State.IN_DOUBT, ""),
    "it was started by hand, and the peer is off": (pair(LOST, {**ONLINE, **BY_HAND}, errors=["node-unclean"], known={"off": ["a"]}), State.NOT_SERVING, "| alone b"),
    "the service runs on a host that may join": (pair(ONLINE, {**STOPPED, **BY_HAND}, errors=["service-outside-cluster"]), State.OUTSIDE, "join b"),

    "the cluster has no service yet": (down(ONLINE, {**STOPPED, "is_unclean": True}, service={"is_missing": True}), State.UNFINISHED, "", "cmha.orchestrate"),
    "no host has the service yet": (down({"state": "stopped"}, {"state": "stopped"}), State.UNFINISHED, "", "cmha.orchestrate"),
    "a new disk beside a silent host": (down({"state": "stopped"}, SILENT), State.CLUSTER_STOPPED, ""),
    "a new disk beside a booted host": (down({"state": "stopped"}, STOPPED), State.CLUSTER_STOPPED, "alone b | join a"),

    "a stop and its fencing have failed": (down({**BLOCKED, "failures": (STOP, DEVICE)}, ONLINE), State.STOP_FAILED, "cleanup a"),
    "a stop has failed without fencing": (down({**ONLINE, "failures": (STOP,)}, ONLINE), State.STOP_FAILED, "cleanup a"),
    "something is left of a failed stop": (down({**BLOCKED, "has_remains": True}, ONLINE), State.STOP_FAILED, ""),
    "a stop has failed on a host whose minion is silent": (down({**BLOCKED, "is_silent": True}, ONLINE), State.STOP_FAILED, ""),
    "a stop has failed on another server": (down({**BLOCKED, "suits_database": False}, ONLINE), State.STOP_FAILED, ""),
    "the host of a failed stop is being fenced": (down({**BLOCKED, "fencing": Fencing.WORKS}, ONLINE), State.STOP_FAILED, "wait b"),
    "nobody is left to fence that host": (down({**BLOCKED, "fencing": Fencing.WORKS}, SILENT), State.STOP_FAILED, "cleanup a"),
    "a failed stop beside a dead host that can't be fenced": (down(BLOCKED, UNFENCEABLE), State.STOP_FAILED, "cleanup a ? hb"),
    "a failed stop beside a host that is declared off": (down(BLOCKED, UNFENCEABLE, known={"off": ["b"]}), State.STOP_FAILED, "cleanup a | alone a"),
    "the host of a failed stop has died": (down({**LOST, "failures": (STOP,)}, ONLINE), State.AWAITING_PEER, "fence b"),

    "both hosts have booted": (down(STOPPED, STOPPED), State.CLUSTER_STOPPED, "start a"),
    "an older Pacemaker may start with its peer": (down(STOPPED, {**STOPPED, "is_too_old": True}), State.CLUSTER_STOPPED, "start a"),
    "two Pacemakers are too far apart": (down(STOPPED, STOPPED, are_versions_apart=True), State.CLUSTER_STOPPED, ""),
    "one booted host is unfit": (down({**STOPPED, **UNFIT}, STOPPED), State.CLUSTER_STOPPED, "alone b | join a"),
    "both booted hosts are unfit": (down({**STOPPED, **UNFIT}, {**STOPPED, **UNFIT}), State.CLUSTER_STOPPED, "start a"),
    "the service runs without a cluster": (pair({**STOPPED, **UNFIT, **BY_HAND}, STOPPED, errors=["cluster-stopped"]), State.CLUSTER_STOPPED, "start a"),
    "it runs on a host without the resource": (pair({"state": "stopped", **BY_HAND}, STOPPED, errors=["cluster-stopped"]), State.CLUSTER_STOPPED, ""),
    "a patch has the standby": (down(STOPPED, STOPPED, known={"patching": "b"}), State.CLUSTER_STOPPED, "alone a | join b"),
    "only the patched host is fit": (down({**STOPPED, **UNFIT}, STOPPED, known={"patching": "b"}), State.CLUSTER_STOPPED, "alone b | join a"),
    "the patched host runs the service": (down(STOPPED, {**STOPPED, **BY_HAND}, known={"patching": "b"}), State.CLUSTER_STOPPED, "start a"),
    "one host has booted": (down(STOPPED, SILENT), State.CLUSTER_STOPPED, "fence a"),
    "one host has booted without fencing": (down(UNFENCED, SILENT), State.CLUSTER_STOPPED, "? hb"),
    "its peer is declared off": (down(UNFENCED, SILENT, known={"off": ["b"]}), State.CLUSTER_STOPPED, "alone a"),
    "its peer answers with an error": (down(STOPPED, {"state": "silent"}), State.CLUSTER_STOPPED, ""),
    "its peer has left, and is on": (down(STOPPED, {**SILENT, "sign_of_life": "a ping"}), State.CLUSTER_STOPPED, "", "b is powered on .a ping.; fix salt-minion"),
    "the booted host is unfit": (down({**STOPPED, **UNFIT}, SILENT), State.CLUSTER_STOPPED, "", "because no driver$"),
    "the only booted host has left": (down(SILENT, STOPPED, known={**LEFT_B, "off": ["a"]}), State.CLUSTER_STOPPED, "", "site=east is_off=ha use=hb confirm"),

    "a young server doesn't answer yet": (mute({}, STANDBY, service={"is_young": True}), State.STARTING, "wait a"),
    "Pacemaker is at work on the service": (pair(ACTIVE, STANDBY, errors=["service-in-transition"]), State.STARTING, "wait a"),
    "a young server lacks its database": (mute(UNFIT, STANDBY, service={"is_young": True}), State.NOT_SERVING, "move b"),
    "the roles' server is just back": (without_a_role({}, STANDBY, known={"is_server_new": True}), State.STARTING, "wait a"),
    "a role of a young agent has died": (without_a_role({}, STANDBY, service={"is_young": True}), State.NOT_SERVING, "", "to move it to b anyway, run salt-run cmha.failover cms site=east"),
    "a role is gone, and the standby has booted": (without_a_role({}, STOPPED), State.NOT_SERVING, "| join b", "to move it to b anyway"),
    "a role is gone, and the standby is unfit": (without_a_role({}, {**STANDBY, **UNFIT}), State.NOT_SERVING, ""),
    "a role is gone, and the standby is down": (without_a_role({}, SILENT), State.NOT_SERVING, ""),
    "a role is gone on an unfit host": (without_a_role(UNFIT, STANDBY), State.NOT_SERVING, "move b"),
    "a role is stopped on an unfit host": (without_a_role(UNFIT, STANDBY, service={"has_stopped_roles": True}), State.NOT_SERVING, "", "to move it to b anyway"),
    "a role is gone, and both hosts are unfit": (without_a_role(UNFIT, {**STANDBY, **UNFIT}), State.NOT_SERVING, "", "stays on a, because no driver"),
    "a mount hangs, and the BMC is dead": (without_a_role({**UNFIT, "may_stick": True, "fencing": Fencing.FAILS}, STANDBY), State.NOT_SERVING, "", "a can't be fenced"),
    "the standby has to join first": (without_a_role(UNFIT, STOPPED), State.NOT_SERVING, "join b, move b"),
    "the standby has an old failed start": (without_a_role(UNFIT, {**ONLINE, "failures": (START,)}), State.NOT_SERVING, "cleanup b, move b"),
    "Pacemaker wouldn't move it": (without_a_role(UNFIT, ONLINE), State.NOT_SERVING, ""),
    "the move was refused": (without_a_role(UNFIT, STANDBY, known={"held": {"b": "refused"}}), State.NOT_SERVING, "", "refused"),
    "the balancer is down": (pair({**ACTIVE, **UNFIT}, STANDBY, errors=["client-address-not-served"]), State.NOT_SERVING, "", "to move it to b anyway"),
    "a firewall shuts clients out": (pair(ACTIVE, STANDBY, errors=["client-address-not-served"], service={"is_shut_in": True}), State.NOT_SERVING, "move b"),
    "the server gives an error page": (mute({}, STANDBY, service=ERROR_PAGE), State.NOT_SERVING, "", "to move it to b anyway"),
    "the server hangs": (mute({}, STANDBY), State.NOT_SERVING, "move b"),
    "the process is frozen": (pair(ACTIVE, STANDBY, errors=["service-frozen"]), State.NOT_SERVING, "move b"),
    "the server hangs, and the standby is down": (mute({}, SILENT), State.NOT_SERVING, "restart a"),
    "it hangs while the standby is being fenced": (mute({}, LOST), State.NOT_SERVING, ""),
    "it hangs, and maintenance mode holds a fencing up": (pair(ACTIVE, LOST, errors=["service-frozen"], maintenance="cmha"), State.NOT_SERVING, "manage a, restart a"),
    "it hangs in maintenance mode beside a host that can't be fenced": (pair(ACTIVE, UNFENCEABLE, errors=["service-frozen"], maintenance="cmha"), State.NOT_SERVING, "| manage a ? hb"),
    "it hangs, and the standby is declared off": (mute({}, LOST, known={"off": ["b"]}), State.NOT_SERVING, "alone a, restart a"),
    "it hangs on a host where it wouldn't start": (mute(UNFIT, SILENT), State.NOT_SERVING, ""),
    "it hangs, and might not end": (mute({"may_stick": True, "fencing": Fencing.OFF}, SILENT), State.NOT_SERVING, ""),
    "it hangs on a node in standby": (mute({"state": "standby"}, SILENT), State.NOT_SERVING, "", "is in standby"),

    "the cluster has only another server": (down({**ONLINE, "suits_database": False}, {**STOPPED, "is_unclean": True}), State.DATABASE_AT_RISK, "", "doesn't match the database's version", "-N a -n standby -v on"),
    "another server is alone in a cluster that waits for nothing": (down(NEWER, STOPPED), State.WRONG_VERSION, "join b", "doesn't match the database's version"),
    "another server waits for quorum": (down(NEWER, STOPPED, lacks_quorum=True), State.DATABASE_AT_RISK, "", "doesn't match the database's version", "standby -v on"),
    "another server needs no quorum": (down(NEWER, STOPPED, lacks_quorum=True, has_fencing=False), State.WRONG_VERSION, "join b", "doesn't match the database's version"),
    "another server waits for a dead peer": (down(NEWER, UNFENCEABLE), State.WRONG_VERSION, "", "doesn't match the database's version"),
    "both hosts have another server": (down(NEWER, NEWER, maintenance="cmha"), State.WRONG_VERSION, "", "doesn't match the database's version", "doesn't match the database's version"),
    "maintenance mode holds another server back": (down(ONLINE, NEWER, maintenance="cmha"), State.DATABASE_AT_RISK, "", "doesn't match the database's version", "standby -v on"),
    "the service runs in maintenance mode beside another server": (pair(ACTIVE, NEWER, maintenance="cmha"), State.SERVED, "| manage a", "doesn't match the database's version"),
    "a failed stop holds another server back": (down({**ONLINE, "failures": (STOP,)}, NEWER), State.DATABASE_AT_RISK, "", "doesn't match the database's version", "standby -v on"),
    "a stop has failed beside another server in standby": (down(BLOCKED, {**NEWER, "state": "standby"}), State.STOP_FAILED, "cleanup a", "doesn't match the database's version"),
    "a stop has failed beside another server that is banned": (down(BLOCKED, {**NEWER, "choice": "banned"}), State.STOP_FAILED, "cleanup a", "doesn't match the database's version"),
    "a stop has failed beside another server that has failed": (down(BLOCKED, {**NEWER, **FAILED}), State.STOP_FAILED, "cleanup a", "doesn't match the database's version"),
    "the master's host is silent": (down(STOPPED, {**SILENT, **MASTER}), State.CLUSTER_STOPPED, "", "salt-master runs on it.; start salt-minion on this machine"),
    "the master's host is lost in maintenance mode": (pair(ACTIVE, {**LOST, **MASTER}, maintenance="cmha"), State.SERVED, "", "start salt-minion on this machine"),
    "the master's host has booted in maintenance mode": (pair(ACTIVE, {**STOPPED, **MASTER, "is_unclean": True}, maintenance="cmha"), State.SERVED, "| alone a, join b"),
    "the master's host serves in maintenance mode": (pair({**ACTIVE, **MASTER}, STANDBY, maintenance="cmha"), State.SERVED, "| manage a"),
    "a mount hangs on the master's host": (without_a_role({**UNFIT, **MASTER, "may_stick": True}, STANDBY), State.NOT_SERVING, "", "salt-master runs on a"),
    "the server hangs beside a failed start": (mute({}, FAILED), State.NOT_SERVING, "restart a | cleanup b"),
    "the server is starting in a crash loop": (mute(LOOP, STANDBY, service=STARTING), State.CRASH_LOOP, "move b"),
    "a crash loop beside a booted host": (mute(LOOP, STOPPED, service=STARTING), State.CRASH_LOOP, "join b, move b"),
    "a crash loop on both hosts": (mute(LOOP, {**STANDBY, **LOOP}, service=STARTING), State.STARTING, "wait a"),
    "only the old host has served in its crash loop": (mute(LOOP, {**FAILED, **SERVED}, service=STARTING), State.CRASH_LOOP, "cleanup b, move b"),
    "both hosts have served in their crash loops": (mute(SERVED, {**STANDBY, **SERVED}, service=STARTING), State.STARTING, "wait a"),
    "starts have failed on both hosts, and one has served": (down(FAILED, {**FAILED, **SERVED}), State.HELD_BACK, "cleanup b | cleanup a"),
    "the host that has served is unfit": (down(FAILED, {**FAILED, **SERVED, **UNFIT}), State.HELD_BACK, "cleanup a"),
    "the server hangs beside a host that has served in its crash loop": (mute({}, {**STANDBY, **SERVED}), State.NOT_SERVING, "restart a"),
    "a crash loop beside a failed start": (mute(LOOP, FAILED, service=STARTING), State.STARTING, "wait a | cleanup b"),
    "a crash loop beside an unfit host": (mute(LOOP, {**STANDBY, **UNFIT}, service=STARTING), State.STARTING, "wait a"),
    "a crash loop within Pacemaker's start": (pair({**ACTIVE, **LOOP}, STOPPED, errors=["service-in-transition"]), State.STARTING, "join b, wait a"),
    "the server serves between two deaths": (pair({**ACTIVE, **LOOP}, STOPPED), State.SERVED, "| join b"),
    "the balancer is down after two deaths": (pair({**ACTIVE, **LOOP}, STANDBY, errors=["client-address-not-served"]), State.NOT_SERVING, "", "to move it to b anyway"),
    "the server hangs beside a host with a crash loop": (mute({}, {**STANDBY, **LOOP}), State.NOT_SERVING, "restart a"),
    "a start has failed in this run": (down(FAILED, FAILED, known={"untried_at_first": ["a"]}), State.HELD_BACK, "cleanup b | cleanup a"),
    "a monitor has failed in this run": (down({**ONLINE, "failures": (MONITOR,)}, SILENT, known={"untried_at_first": ["a"]}), State.HELD_BACK, "cleanup a"),
    "a start is under way beside a booted host": (pair(ACTIVE, STOPPED, errors=["service-in-transition"]), State.STARTING, "wait a | join b"),
    "a start is under way again after a vain wait": (pair(ACTIVE, STOPPED, errors=["service-in-transition"], known=WAITED), State.STARTING, "join b, wait a"),
    "nothing runs after a vain wait": (down(ONLINE, STOPPED, known=WAITED), State.ON_ITS_WAY, "join b, wait a"),
    "the booted host is unfit after a vain wait": (down(ONLINE, {**STOPPED, **UNFIT}, known=WAITED), State.ON_ITS_WAY, "wait a | join b"),
    "the roles are awaited in vain": (pair(ACTIVE, STOPPED, service={"lacks_roles": True}, known=WAITED), State.STARTING, "wait a | join b"),
    "the active host is being fenced": (down(LOST, ONLINE), State.AWAITING_PEER, "fence b"),
    "the active host can't be fenced": (down(UNFENCEABLE, ONLINE), State.AWAITING_PEER, "? ha"),
    "a fencing has had no end": (down(LOST, {**ONLINE, "failures": (START,)}, known={"has_tried_fencing": True}), State.AWAITING_PEER, "? ha"),
    "maintenance mode has held a fencing back": (down(LOST, ONLINE, known={"has_tried_fencing": True}, maintenance="cmha"), State.AWAITING_PEER, "fence b, manage b"),
    "the lost host is declared off": (down(UNFENCEABLE, {**STANDBY, "failures": (DEVICE,)}, known={"off": ["a"]}), State.AWAITING_PEER, "alone b"),
    "a host has booted alone, without quorum": (down(SILENT, ONLINE, lacks_quorum=True), State.AWAITING_PEER, "fence b"),
    "a start has failed beside a silent peer, without fencing": (down({**SILENT, "fencing": Fencing.OFF}, {**ONLINE, "failures": (START,)}, has_fencing=False), State.AWAITING_PEER, "? ha"),
    "a start has failed beside a fenced peer": (down(SILENT, {**ONLINE, "failures": (START,)}), State.HELD_BACK, "cleanup b"),
    "both starts have failed, without fencing": (down(FAILED, FAILED, has_fencing=False), State.HELD_BACK, "cleanup a, cleanup b"),
    "a start has failed beside a booted host": (down(STOPPED, FAILED), State.UNTRIED, "join a | cleanup b"),
    "a start has failed beside a booted host, without fencing": (down(UNFENCED, FAILED, has_fencing=False), State.UNTRIED, "join a | cleanup b"),
    "a start has failed beside a booted host that is unclean": (down({**STOPPED, "is_unclean": True}, FAILED), State.AWAITING_PEER, "alone b | join a, cleanup b"),
    "a start has failed beside an unfit host": (down({**STOPPED, **UNFIT}, FAILED), State.HELD_BACK, "cleanup b | join a"),
    "a start has failed beside a banned host": (down({**STOPPED, "choice": "banned"}, FAILED), State.HELD_BACK, "cleanup b | join a"),
    "a start has failed beside a host that is being fenced": (down({**STOPPED, "is_being_fenced": True}, FAILED), State.HELD_BACK, "cleanup b", "is being fenced"),
    "a start has failed beside a host that has left": (down(FAILED, STOPPED, known=LEFT_B), State.HELD_BACK, "cleanup a", "use=hb"),
    "a start has failed beside a host that is being patched": (down(FAILED, STOPPED, known={"patching": "b"}), State.HELD_BACK, "cleanup a, join b"),
    "a start has failed, and the peer is next": (down(FAILED, ONLINE, service=HINDERED), State.ON_ITS_WAY, "wait a | cleanup a"),
    "a start has failed, and a constraint bars the peer": (down(FAILED, {**ONLINE, **HINDERED}), State.HELD_BACK, "cleanup a"),
    "a monitor has failed beside a booted host": (down(STOPPED, {**ONLINE, "failures": (MONITOR,)}), State.HELD_BACK, "cleanup b | join a"),
    "the standby takes over without fencing": (down(SILENT, ONLINE, has_fencing=False, lacks_quorum=True), State.ON_ITS_WAY, "wait b"),
    "a sole host lacks the third host's vote": (down({**ONLINE, "lacks_vote": True}, STOPPED, errors=["no-quorum"]), State.NO_VOTE, "join b"),
    "the only member is unfit": (down({**ONLINE, **UNFIT}, STOPPED, maintenance="cmha"), State.UNFIT, "join b, manage a"),
    "the booted host is unfit too": (down({**ONLINE, **UNFIT}, {**STOPPED, **UNFIT}, maintenance="cmha"), State.UNFIT, ""),
    "the service has died": (down(ONLINE, ONLINE, errors=["service-dead"], service=HINDERED), State.ON_ITS_WAY, "wait a"),
    "a constraint keeps it from the only member": (down(ONLINE, STOPPED, service=HINDERED), State.NOWHERE, "join b"),
}
# fmt: on


@pytest.mark.parametrize("name", CASES)
def test_the_plan_for_a_pair(name):
    seen, state, steps, *notes = CASES[name]
    plan = recovery.plan(seen)
    assert (plan.state, told(plan)) == (state, steps)
    assert len(plan.notes) == len(notes), plan.notes
    for note, pattern in zip(plan.notes, notes):
        assert re.search(pattern, note.line), note.line


@pytest.mark.parametrize(
    ("seen", "untried"),
    [
        (down(FAILED, STOPPED), ["b"]),
        (pair(ACTIVE, STANDBY, errors=["service-in-transition"]), ["b"]),
        (mute({}, STANDBY), ["a", "b"]),
    ],
)
def test_a_node_is_untried_unless_its_start_has_failed_or_is_under_way(seen, untried):
    assert recovery.list_untried(seen) == untried


@pytest.mark.parametrize(
    ("seen", "waits"),
    [
        (mute({}, {**STANDBY, **LOOP}, service=STARTING), True),
        (pair(ACTIVE, STANDBY, errors=["service-in-transition"]), True),
        (mute({}, STANDBY, service={"is_young": True}), False),
        (mute(LOOP, SILENT, service=STARTING), False),
        (mute(UNFIT, STANDBY, service=STARTING), False),
    ],
)
def test_only_a_start_that_may_succeed_is_worth_another_wait(seen, waits):
    assert recovery.is_worth_waiting(seen) is waits


def test_each_state_has_a_case():
    assert {case[1] for case in CASES.values()} == set(State)


@pytest.mark.parametrize(
    ("name", "resources"),
    [("a stop and its fencing have failed", ("cm",)), ("a device works again", ("fence-a",))],
)
def test_a_cleanup_is_for_its_resources_alone(name, resources):
    assert [each.resources for each in recovery.plan(CASES[name][0]).steps] == [resources]


@pytest.mark.parametrize(
    ("name", "line"),
    [
        ("one host has booted", "start the cluster on a alone: Pacemaker first fences b"),
        (
            "the lost host is declared off",
            "let Pacemaker continue on b alone: you have confirmed that a is powered off",
        ),
    ],
)
def test_a_step_says_whether_the_cluster_runs(name, line):
    assert recovery.plan(CASES[name][0]).steps[0].line == line


def test_a_move_goes_back_only_to_a_host_that_could_serve():
    hung = mute({}, STANDBY)
    shut_in = replace(hung, service=Service("cm", is_shut_in=True))
    allowed = [recovery.may_move_back(each, "a") for each in (hung, shut_in, mute(UNFIT, STANDBY))]
    assert allowed == [True, False, False]

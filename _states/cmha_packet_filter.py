"""
Firewall rules for iptables, nftables, firewalld or ufw: allow traffic now, and after a reboot.

Salt's own states fall short of it: ``iptables.insert`` predicts no change; ``firewalld.present`` of Salt 3006
turns off a zone's masquerading, and reloads, which loses what others have set until the next boot only;
``nftables.insert`` adds its rule again at each run; for ufw there is none.
"""

import os

import salt.utils.files
from salt.exceptions import CommandExecutionError

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_packet_filter
from _cmha.host.system import cmha_bounded, cmha_services
from _cmha.util import replaced_file

_SCRIPT = "/etc/cmha/nftables.sh"
# Their unit and their ruleset are left alone: it runs ours after its own, at each start and reload
_DROP_IN = "/etc/systemd/system/nftables.service.d/cmha.conf"
_UNIT = """# Written by Salt (cmha).
[Service]
ExecStart=-/bin/sh {script}
ExecReload=-/bin/sh {script}
"""

_WORDS = {True: "allowed", False: "absent"}

# What a run of states has done so far. Salt sets it when it calls a state itself, and only then
__running__ = {}


def __virtual__():
    return True


def allowed(name, backend, rule):
    """
    Ensure that a rule allows the traffic, ahead of all other rules. Other rules are left unchanged.

    name
        Any text.
    backend
        ``iptables``, ``nftables``, ``firewalld`` or ``ufw``.
    rule
        Mapping with ``chain``, ``family`` and ``match``, as in the example.

    .. code-block:: yaml

        cmha firewall INPUT cms2:
          cmha_packet_filter.allowed:
            - backend: nftables
            - rule: {chain: INPUT, family: ipv4, match: {proto: udp, source: 192.0.2.12, dports: '5405'}}
    """
    return _converged(name, backend, rule, True)


def absent(name, backend, rule):
    """
    Ensure that a rule is absent.

    name, backend, rule
        See ``allowed``.

    .. code-block:: yaml

        cmha no firewall INPUT cms2:
          cmha_packet_filter.absent:
            - backend: nftables
            - rule: {chain: INPUT, family: ipv4, match: {proto: udp, source: 192.0.2.12, dports: '5405'}}
    """
    return _converged(name, backend, rule, False)


def kept(name, backend, rules, save, saved):
    """
    Make active rules persist across a reboot.

    firewalld and ufw keep them by themselves. For nftables a script of our own is run by ``nftables.service``
    after the host's own ruleset, which is left alone. For iptables, all active rules, including those of
    others, are saved to the file that the host loads at boot. That happens only with ``save``, and only if
    the file lacks one of the rules.

    name
        Any text.
    backend
        See ``allowed``.
    rules
        A list of rules.
    save
        Whether to write iptables' file.
    saved
        Mapping with ``ipv4`` and ``ipv6``, the files, and ``loaded_by``, services of which one loads them.
        Optional keys are ``package``, which provides that service, and ``plugin``, a file that the service
        needs.

    .. code-block:: yaml

        cmha firewall at boot:
          cmha_packet_filter.kept:
            - backend: iptables
            - rules: [{chain: INPUT, family: ipv4, match: {proto: udp, source: 192.0.2.12, dports: '5405'}}]
            - save: true
            - saved: {ipv4: /etc/iptables/rules.v4, loaded_by: [netfilter-persistent]}
    """
    ret = {"name": name, "result": True, "changes": {}, "comment": ""}
    if backend == "nftables":
        return _kept_by_nftables(ret, rules)
    if backend != "iptables":
        return {**ret, "comment": f"{backend} keeps its rules across a reboot by itself"}
    if not save:
        comment = (
            "the iptables rules are lost at a reboot, and each state run adds them again; to keep them, "
            "set firewall:save in pillar"
        )
        return {**ret, "comment": comment}
    ret = _saved(ret, rules, saved, _lacks)
    if finding := cmha_packet_filter.find_missing_loader(saved, rules):
        ret["warnings"] = [finding.on(__grains__["id"]).line]
    return ret


def not_kept(name, backend, rules, save, saved):
    """
    Ensure that removed rules don't return after a reboot.

    name, backend, rules, save, saved
        See ``kept``.

    .. code-block:: yaml

        cmha no firewall at boot:
          cmha_packet_filter.not_kept:
            - backend: iptables
            - rules: [{chain: INPUT, family: ipv4, match: {proto: udp, source: 192.0.2.12, dports: '5405'}}]
            - save: true
            - saved: {ipv4: /etc/iptables/rules.v4, loaded_by: [netfilter-persistent]}
    """
    ret = {
        "name": name,
        "result": True,
        "changes": {},
        "comment": "no firewall rules of cmha are loaded at boot",
    }
    for path in (_DROP_IN, _SCRIPT):
        ret = _both(ret, __states__["file.absent"](path))
    _have_systemd_read(ret)
    if backend == "iptables" and save:
        ret = _saved(ret, rules, saved, _has)
    return ret


# --- rules ---------------------------------------------------------------------------------------


def _converged(name, backend, rule, wanted):
    ret = {"name": name, "result": True, "changes": {}, "comment": ""}
    try:
        with cmha_bounded.unchanged(__running__):
            before = cmha_packet_filter.lines(backend, rule)
        other = _other(before, wanted)
        if not before:
            way = "incoming" if rule["chain"] == "INPUT" else "outgoing"
            return {
                **ret,
                "comment": f"{backend} on {__grains__['id']} doesn't filter {way} traffic",
            }
        if not other:
            return {**ret, "comment": f"{_WORDS[wanted]}: {'; '.join(before)}"}
        changes = {line: {"old": _WORDS[not wanted], "new": _WORDS[wanted]} for line in other}
        if __opts__["test"]:
            comment = f"would be {_WORDS[wanted]}: {'; '.join(other)}"
            return {**ret, "result": None, "changes": changes, "comment": comment}
        change = cmha_packet_filter.allow if wanted else cmha_packet_filter.withdraw
        change(backend, rule)
        still = _other(cmha_packet_filter.lines(backend, rule), wanted)
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    if still:
        comment = f"still {_WORDS[not wanted]} on {__grains__['id']}: {'; '.join(still)}"
        return {**ret, "result": False, "comment": comment}
    return {**ret, "changes": changes, "comment": f"{_WORDS[wanted]}: {'; '.join(other)}"}


def _other(lines, wanted):
    return [line for line, there in lines.items() if there != wanted]


# --- at boot -------------------------------------------------------------------------------------


def _kept_by_nftables(ret, rules):
    if not cmha_services.at_boot("nftables"):
        comment = (
            f"nftables.service isn't enabled at boot on {__grains__['id']}, so each state run adds the "
            "rules again"
        )
        return {**ret, "comment": comment}
    try:
        script = cmha_packet_filter.nft_script(rules, _script_now())
    except CommandExecutionError as error:
        return {**ret, "result": False, "comment": str(error)}
    unit = _UNIT.format(script=_SCRIPT)
    for path, text in ((_SCRIPT, script), (_DROP_IN, unit)):
        managed = __states__["file.managed"](path, contents=text, mode="0644", makedirs=True)
        ret = _both(ret, managed)
    _have_systemd_read(ret)
    return {**ret, "comment": ret["comment"] or f"nftables.service runs {_SCRIPT}"}


def _script_now():
    try:
        with salt.utils.files.fopen(_SCRIPT) as file:
            return file.read()
    except OSError:
        return ""


def _have_systemd_read(ret):
    if _DROP_IN in ret["changes"] and not __opts__["test"] and ret["result"]:
        __salt__["service.systemctl_reload"]()


def _both(ret, each):
    """What came of all so far, and of one more file."""
    if each["result"] is True and not each["changes"]:
        return ret
    result = each["result"] if ret["result"] is not False else False
    comment = "; ".join(filter(None, [ret["comment"], each["comment"]]))
    changes = (
        {**ret["changes"], each["name"]: each["changes"]} if each["changes"] else ret["changes"]
    )
    return {**ret, "result": result, "changes": changes, "comment": comment}


def _lacks(path, rules):
    return cmha_packet_filter.saved(path, rules) != rules


def _has(path, rules):
    return bool(cmha_packet_filter.saved(path, rules))


def _saved(ret, rules, saved, is_outdated):
    """Writes the files that are outdated."""
    written = []
    for family in sorted({rule["family"] for rule in rules}):
        path, own = saved[family], [rule for rule in rules if rule["family"] == family]
        if not is_outdated(path, own):
            continue
        written.append(path)
        if not __opts__["test"]:
            try:
                os.makedirs(os.path.dirname(path), exist_ok=True)
                with replaced_file.replaced(path) as new:
                    __salt__["iptables.save"](new, family)
                    if is_outdated(new, own):
                        raise OSError("the output of iptables-save doesn't have the expected rules")
            except OSError as error:
                comment = f"{path} on {__grains__['id']} was not changed: {error}"
                return {**ret, "result": False, "comment": comment}
    if not written:
        return {**ret, "comment": "the saved rules are up to date"}
    changes = {path: {"old": "", "new": "what iptables-save prints"} for path in written}
    changes = {**ret["changes"], **changes}
    comment = f"written: {', '.join(written)}"
    if __opts__["test"]:
        return {**ret, "result": None, "changes": changes, "comment": f"would be {comment}"}
    return {**ret, "changes": changes, "comment": comment}

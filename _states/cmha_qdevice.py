"""
The quorum device of this node's cluster: check its certificate, its connection and its vote.
"""

import _cmha

_cmha.refresh()

from _cmha.host.corosync import cmha_qdevice
from _cmha.util import polling


def __virtual__():
    return True


def certified(name, made=False):
    """
    Fail when this node has no certificate for the quorum device. Changes nothing: the orchestration issues
    the certificate.

    name
        The cluster_name.
    made
        Whether the orchestration issues the certificate (``cmha:qnetd``).

    .. code-block:: yaml

        cmf:
          cmha_qdevice.certified:
            - made: true
    """
    ret = {"name": name, "result": True, "changes": {}}
    if cmha_qdevice.certified(name):
        return {**ret, "comment": f"this host has a quorum device certificate for {name}"}
    if __opts__["test"] and made:
        # in the orchestration it would be there by now
        return {
            **ret,
            "comment": f"the orchestration would first issue a quorum device certificate for {name}",
        }
    if made:
        said = (
            f"{__grains__['id']} has no certificate for the quorum device of {name}. Run the "
            "orchestration, which issues one and starts the cluster on this host"
        )
        return {**ret, "result": False, "comment": said}
    return {
        **ret,
        "result": False,
        "comment": (
            f"{__grains__['id']} has no certificate for the quorum device of {name}. Set cmha:qnetd in "
            "pillar so that the orchestration issues one; otherwise use corosync-qdevice-net-certutil, or "
            "set tls: 'off' in corosync:quorum:device:net"
        ),
    }


def reached(name, port, timeout=10):
    """
    Wait until corosync-qnetd answers this node. Changes nothing. If the cluster already uses this device, no
    answer isn't a failure, because the two hosts have quorum without it.

    name
        The host of corosync-qnetd.
    port
        Its TCP port. Without it, a dead device is waited for, too.
    timeout
        Seconds to wait.

    .. code-block:: yaml

        192.0.2.2:
          cmha_qdevice.reached:
            - port: 5403
    """
    ret = {"name": name, "result": True, "changes": {}}
    timeout = 0 if __opts__["test"] else timeout
    why = _asked_until(lambda answer: answer is None, timeout, cmha_qdevice.reaches, name, port)
    if why is None:
        return {**ret, "comment": f"the quorum device {name} answers"}
    if __opts__["test"]:
        return {
            **ret,
            "result": None,
            "comment": f"would wait for the quorum device to answer ({why})",
        }
    line = (
        f"{__grains__['id']} can't connect to the quorum device {name} on TCP port {port} ({why}). "
    )
    then = "check the quorum device's firewall, and the network between the two hosts"
    if not cmha_qdevice.is_new(name, port):
        return {**ret, "comment": f"{line}The cluster continues without the device's vote; {then}"}
    return {
        **ret,
        "result": False,
        "comment": f"{line}The cluster keeps its current configuration; {then}",
    }


def votes(name, port=None, timeout=120):
    """
    Wait until the quorum device is connected and votes. Changes nothing. If the device is unreachable, the
    state only warns: the pair continues without its vote, and status reports that.

    name
        The host of corosync-qnetd.
    port
        Its TCP port.
    timeout
        Seconds to wait.

    .. code-block:: yaml

        192.0.2.2:
          cmha_qdevice.votes:
            - port: 5403
            - timeout: 120
    """
    ret = {"name": name, "result": True, "changes": {}}
    why = port and cmha_qdevice.reaches(name, port)
    if why and not __opts__["test"]:
        line = f"the quorum device {name} doesn't answer ({why}), so the cluster continues without its vote"
        return {**ret, "comment": line, "warnings": [line]}
    timeout = 0 if __opts__["test"] else timeout
    status = _asked_until(lambda answer: answer["votes"], timeout, cmha_qdevice.status)
    if status["votes"]:
        return {**ret, "comment": f"the quorum device {name} votes"}
    if __opts__["test"]:
        return {
            **ret,
            "result": None,
            "comment": f"would wait for the quorum device's vote ({status['state']})",
        }
    return {
        **ret,
        "result": False,
        "comment": (
            f"after {timeout} s the quorum device {name} doesn't vote on {__grains__['id']}: "
            f"{status['state']}; journalctl -u corosync-qnetd on {name} says why. The device rejects a "
            "cluster that has the name of another, and a certificate that it hasn't signed"
        ),
    }


def _asked_until(is_good, timeout, function, *arguments):
    """What a function answers last: something good, or what it says when the time is over."""
    return polling.until(lambda: function(*arguments), timeout, 1, is_reached=is_good).seen

"""
Install daemons without starting them, enable or disable them at boot, and start them on request.

They wrap Salt's own states ``pkg.installed``, ``service.disabled``, ``service.enabled`` and
``service.running``, and add what
these don't promise: that a package's own scripts start nothing, that the outcome was checked, and that a
test run predicts every change.
"""

import contextlib

import _cmha

_cmha.refresh()

from _cmha.host.answers import cmha_journal
from _cmha.host.cloudera import cmha_served
from _cmha.host.corosync import cmha_logs
from _cmha.host.system import cmha_daemons, cmha_services
from _cmha.util import replaced_file


def __virtual__():
    return True


def installed(name, pkgs, daemons, command=None, versions=None):
    """
    Install packages; their daemons are left stopped, and disabled at boot.

    Debian's packages start and enable Corosync and Pacemaker at once, as a cluster of one node named
    node1. For the duration of the installation, a systemd mask prevents that start (policy-rc.d on hosts
    without systemd). A daemon that was there before is left as it is.

    While one of the daemons runs, an installed package keeps its version, whatever is declared: a change
    would restart the daemon and stop its resources.

    name
        Any text.
    pkgs
        The packages, a list of names.
    daemons
        The services that these packages bring, a list of names.
    command
        A command that must run once the packages are installed (it is called with ``--version``).
    versions
        Mapping of package name to version, for packages with a pinned version; they are installed too.

    .. code-block:: yaml

        cmha packages:
          cmha_daemons.installed:
            - pkgs: [corosync, pacemaker, crmsh]
            - daemons: [corosync, pacemaker]
            - command: crm
    """
    versions = versions or {}
    other = cmha_daemons.other_versions(versions)
    missing = [daemon for daemon in daemons if not cmha_services.there(daemon)]
    # SBD outlives the removal of its package, and must not be stopped
    new = [daemon for daemon in missing if not cmha_services.seen(daemon)["active"]]
    # an installation starts what is stopped, also one that only finishes what was begun before
    is_any = other or any(not __salt__["pkg.version"](each) for each in pkgs)
    old = [daemon for daemon in daemons if daemon not in new] if is_any else []
    stopped = [daemon for daemon in old if not cmha_services.seen(daemon)["active"]]
    kept = other if len(stopped) < len(old) else {}
    wanted = [
        {each: versions[each]} if each in versions and each not in kept else each
        for each in dict.fromkeys([*pkgs, *versions])
    ]
    if __opts__["test"]:
        ret = _with_kept(__states__["pkg.installed"](name, pkgs=wanted), kept)
        # with its packages there, nothing would bring what is missing
        problems = (
            [*map(_not_brought, missing), *_doesnt_run(command)] if ret["result"] is True else []
        )
        return {**ret, "result": False, "comment": "; ".join(problems)} if problems else ret
    with _kept_from_starting(new + stopped):
        ret = _with_kept(__states__["pkg.installed"](name, pkgs=wanted), kept)
    if ret["result"] is False:
        return ret
    problems = _at_boot_off(new) + _started(stopped) + _doesnt_run(command)
    if problems:
        return {**ret, "result": False, "comment": "; ".join(problems)}
    return ret


def not_at_boot(name, from_package=False, may_be_missing=False):
    """
    Keep a service from starting at boot; leave it running or stopped as it is.

    ``service.disabled`` chooses chkconfig, update-rc.d or systemctl; what counts is that the service is
    off afterwards, not what the tool's exit code says. Where an init script keeps systemctl from switching
    a unit of the same name, the unit alone is switched.

    name
        The service.
    from_package
        Whether an earlier state of the same run may install the service. A test run then accepts its absence.
    may_be_missing
        Whether it is all right that the host has no such service.

    .. code-block:: yaml

        pacemaker:
          daemons.not_at_boot
    """
    return _switched(name, "off", from_package, may_be_missing)


def at_boot(name, from_package=False):
    """
    Have a service start at boot; leave it running or stopped as it is.

    ``service.enabled`` chooses chkconfig, update-rc.d or systemctl; what counts is that the service is on
    afterwards.

    name
        The service.
    from_package
        Whether an earlier state of the same run may install the service.

    .. code-block:: yaml

        pacemaker:
          daemons.at_boot
    """
    return _switched(name, "on", from_package)


def upgraded_by_people(name, option, packages, instead_of=None):
    """
    Exclude packages from automatic upgrades. Existing exclusions are kept.

    name
        The updater's configuration file, such as ``/etc/dnf/automatic.conf``. If it is missing, nothing is
        changed.
    option
        The option of its section ``base`` that names packages to leave alone.
    packages
        A list of names, with ``*``.
    instead_of
        The file, such as ``/etc/yum.conf``, whose exclusions this option overrides.

    Source: dnf-automatic(8), dnf.conf(5), "excludepkgs"; yum-cron(8).

    .. code-block:: yaml

        /etc/dnf/automatic.conf:
          cmha_daemons.upgraded_by_people:
            - option: excludepkgs
            - packages: [corosync*, pacemaker*]
    """
    ret = {"name": name, "result": True, "changes": {}}
    if not __salt__["file.file_exists"](name):
        return {**ret, "comment": f"{name} doesn't exist on this host"}
    said = __salt__["ini.get_option"](name, "base", option) or ""
    if instead_of and not said:
        said = __salt__["ini.get_option"](instead_of, "main", option) or ""
    there = said.replace(",", " ").split()
    missing = [each for each in packages if each not in there]
    if not missing:
        return {**ret, "comment": f"{name} already excludes these packages from automatic upgrades"}
    value = " ".join([*there, *missing])
    if not __opts__["test"]:
        try:
            with replaced_file.replaced(name) as new:
                __salt__["ini.set_option"](new, {"base": {option: value}})
        except OSError as error:
            comment = f"{name} on {__grains__['id']} was not changed: {error}"
            return {**ret, "result": False, "comment": comment}
    return {
        **ret,
        "result": None if __opts__["test"] else True,
        "changes": {option: {"old": said or None, "new": value}},
        "comment": f"{name} also excludes {' '.join(missing)} from automatic upgrades",
    }


def known(name):
    """
    Make systemd reload a service's unit files if they have changed on disk. Restarts nothing. Other service
    managers need no reload.

    name
        The service.

    Source: ``systemctl(1)``, daemon-reload; ``NeedDaemonReload`` of a unit.

    .. code-block:: yaml

        pacemaker:
          daemons.known
    """
    comment = f"the service manager has the current definition of {name}"
    if not _is_out_of_date(name):
        return {"name": name, "result": True, "changes": {}, "comment": comment}
    if __opts__["test"]:
        return {
            "name": name,
            "result": None,
            "changes": {},
            "comment": f"systemd would reload the unit file of {name}",
        }
    __salt__["service.systemctl_reload"]()
    result = not _is_out_of_date(name)
    said = (
        comment
        if result
        else f"systemd on {__grains__['id']} still has the old unit file of {name}"
    )
    return {"name": name, "result": result, "changes": {}, "comment": said}


def running(name):
    """
    Start a service that is stopped. Leaves the start at boot as it is.

    Like ``service.running``, but a test run reports the start as a change. If the start fails, the comment
    has the errors that the service logged, or says that an interrupted installation left it masked.

    name
        The service.

    .. code-block:: yaml

        corosync:
          daemons.running
    """
    seen = cmha_services.seen(name)
    if __opts__["test"] and seen["active"] and seen.get("masked"):
        comment = f"{name} is masked, and wouldn't start again; run systemctl unmask {name}"
        return {"name": name, "result": False, "changes": {}, "comment": comment}
    if seen["active"]:
        return {
            "name": name,
            "result": True,
            "changes": {},
            "comment": f"{name} is already running",
        }
    if __opts__["test"]:
        change = {name: {"old": "stopped", "new": "running"}}
        comment = f"{name} would be started"
        return {"name": name, "result": None, "changes": change, "comment": comment}
    if name == "pacemaker":
        cmha_served.begin()
        cmha_journal.note_boot(cmha_served.last())
    cmha_logs.watch(name)
    ret = __states__["service.running"](name)
    if ret["result"] is False and _is_masked(name):
        comment = (
            f"{name} is masked on {__grains__['id']} until the next boot, probably because a package "
            "installation was interrupted. Unless it was masked on purpose, run systemctl unmask "
            f"--runtime {name}"
        )
        return {**ret, "comment": comment}
    logged = cmha_logs.errors() if ret["result"] is False else []
    return {**ret, "comment": "; ".join([f"{name} didn't start", *logged])} if logged else ret


def _switched(name, to, from_package, may_be_missing=False):
    on, words = to == "on", {True: "starts at boot", False: "does not start at boot"}
    ret = {"name": name, "result": True, "changes": {}, "comment": f"{name} {words[on]}"}
    change = {name: {"old": words[not on], "new": words[on]}}
    before = cmha_services.at_boot(name)
    if before is on:
        return ret
    if before is None and not (on and _may_come(from_package)):
        return _not_there(ret, from_package, may_be_missing)
    if __opts__["test"]:
        comment = f"{name} would be {'enabled' if on else 'disabled'} at boot"
        return {**ret, "result": None, "changes": change, "comment": comment}
    reason = __states__["service.enabled" if on else "service.disabled"](name)["comment"]
    is_switched = cmha_services.at_boot(name) is on
    if not is_switched and _has_unit(name):
        reason = cmha_services.switch_unit(name, on)
        is_switched = cmha_services.at_boot(name) is on
    if not is_switched:
        still = "does not start" if on else "still starts"
        comment = f"{name} {still} at boot on {__grains__['id']}: {reason}"
        return {**ret, "result": False, "comment": comment}
    return {
        **ret,
        "changes": change,
        "comment": f"{name} {'now' if on else 'no longer'} starts at boot",
    }


def _has_unit(name):
    return __grains__.get("init") == "systemd" and cmha_services.has_unit(name)


def _may_come(from_package):
    """Whether an earlier state of a test run would bring the service."""
    return __opts__["test"] and from_package


def _not_there(ret, from_package, may_be_missing):
    name, here = ret["name"], __grains__["id"]
    if may_be_missing:
        return {**ret, "comment": f"{here} has no service {name}"}
    if _may_come(from_package):
        return {**ret, "comment": f"{name} is not installed yet; cmha installs it disabled at boot"}
    return {**ret, "result": False, "comment": f"{here} has no service {name}; install it first"}


def _is_masked(name):
    # only systemd's module knows it
    return "service.masked" in __salt__ and __salt__["service.masked"](name, runtime=True)


def _is_out_of_date(name):
    return cmha_services.seen(name).get("stale", False)


def _with_kept(ret, kept):
    said = [
        f"{name} stays {change['old']} while the cluster runs; the orchestration changes it to "
        f"{change['new']}"
        for name, change in kept.items()
    ]
    return {**ret, "comment": "; ".join([ret["comment"], *said])}


def _kept_from_starting(daemons):
    if not daemons:
        return contextlib.nullcontext()
    if __grains__.get("init") == "systemd":
        return _masked(daemons)
    if __grains__.get("os_family") == "Debian":
        return _held_back(daemons)
    return contextlib.nullcontext()


@contextlib.contextmanager
def _masked(daemons):
    masked = []
    try:
        for daemon in daemons:
            __salt__["service.mask"](daemon, runtime=True)
            masked.append(daemon)
        yield
    finally:
        for daemon in masked:
            __salt__["service.unmask"](daemon, runtime=True)


@contextlib.contextmanager
def _held_back(daemons):
    cmha_daemons.hold_back(daemons)
    try:
        yield
    finally:
        cmha_daemons.release()


def _at_boot_off(daemons):
    problems = []
    for daemon in daemons:
        if not cmha_services.seen(daemon)["there"]:
            problems.append(_not_brought(daemon))
            continue
        __salt__["service.disable"](daemon)
        if cmha_services.at_boot(daemon):
            problems.append(f"{daemon} still starts at boot on {__grains__['id']}")
        problems += _started([daemon])
    return problems


def _not_brought(daemon):
    return f"the installed packages provide no service {daemon}"


def _started(daemons):
    return [
        f"{daemon} was started by its package on {__grains__['id']}; stop it"
        for daemon in daemons
        if cmha_services.seen(daemon)["active"]
    ]


def _doesnt_run(command):
    fault = command and cmha_daemons.doesnt_run(command)
    return [fault] if fault else []

"""The rows of ``fitness.ITEMS`` about what is installed: packages, Java, user, driver, units, resources."""

from __future__ import annotations

import operator
import re
from collections.abc import Callable, Iterator, Mapping

from _cmha.cloudera import faults_of_directories, java_options, java_trial, needs_server
from _cmha.cloudera.host_files import USER
from _cmha.cloudera.inspected_host import Fault, Host
from _cmha.util.host_facts import JavaTrial, Needs, User

# More numbers than a version of Cloudera's has
_PLACES = 8


def older_release(host: Host, peer: Host) -> Iterator[Fault]:
    """A newer release upgrades the database's schema, which an older server refuses."""
    return _versions(host, peer, lambda own, other: own[:2] < other[:2])


def newer_server(host: Host, peer: Host) -> Iterator[Fault]:
    """A server upgrades the schema by itself when it starts, and the way back is a restore."""
    for fault in _versions(host, peer, operator.gt):
        yield fault._replace(
            text=f"{fault.text}: the newer server would upgrade the database, and the server on "
            f"{peer.name} could no longer use it",
            advice=f"install the same version as on {peer.name}, or upgrade both as docs/operations.md says",
        )


def half_installed(host: Host, _peer: Host) -> Iterator[Fault]:
    """Nobody can tell which server would start there."""
    for name in host.needs["unfinished"]:
        text = f"{name} is half installed on {host.name}"
        yield Fault("packages", text, "finish that installation, or undo it")


def may_follow(own: Mapping[str, str], last: Mapping[str, str]) -> bool:
    """Whether a server of these packages is known to suit the database that ``last`` has used, and to leave
    it so."""
    if not own.keys() >= last.keys():
        return False
    versions = [(_numbers(own[name]), _numbers(last[name])) for name in last]
    return all(new[:2] == old[:2] and new[: len(old)] <= old for new, old in versions)


def other_version(host: Host, peer: Host) -> Iterator[Fault]:
    return _versions(host, peer, operator.ne)


def _versions(
    host: Host, peer: Host, is_fault: Callable[[list[int], list[int]], bool]
) -> Iterator[Fault]:
    for name, version in sorted(host.needs["packages"].items()):
        other = peer.needs["packages"].get(name, version)
        if is_fault(_numbers(version), _numbers(other)):
            text = f"{name} is {version} on {host.name}, and {other} on {peer.name}"
            advice = (
                "install the same version on both hosts: the newer one, unless you are rolling back"
            )
            yield Fault("packages", text, advice)


def _numbers(version: str) -> list[int]:
    """Of ``7.13.1.1400-84991238.el8``: the version, filled up with zeros, then the build if there is one."""
    upstream, _, build = version.rpartition(":")[2].replace("~", "-").partition("-")
    numbers = [*re.findall(r"[0-9]{1,18}", upstream), *["0"] * _PLACES][:_PLACES]
    return [int(number) for number in numbers + re.findall(r"^[0-9]{1,18}", build)]


def is_at_least(host: Host, release: int) -> bool:
    return any(_numbers(version) >= [release] for version in host.needs["packages"].values())


def has_java(needs: Needs, home: str) -> bool:
    return bool(_taken_javas(needs, home))


def _taken_javas(needs: Needs, home: str) -> list[str]:
    """The one that the host names; or that one; or another update of it, where Cloudera's script searches."""
    javas, named = needs.get("javas") or {}, needs["java"] and needs["java"]["home"]
    if exact := [each for each in (named, home) if each and each in javas]:
        return exact[:1]
    stem = re.match(r"/usr/(java|lib/jvm|lib64/jvm)/\D+(1\.)?\d+", home)
    return [each for each in javas if stem and not named and each.startswith(stem[0])]


def lacks_running_java(host: Host) -> Iterator[Fault]:
    """The process shows its Java, on whichever host it runs."""
    home, java = host.running_java, host.needs["java"]
    if not home or host.needs.get("javas") is None or has_java(host.needs, home):
        return
    is_named = bool(java and java["home"] == home and not host.reads_more)
    if is_named or host.needs.get("sought_java") == home:
        may_have_other = _may_take_other_java(host) or host.reads_more > host.runner_reads_more
        text = f"{host.name} has no Java in {home}, which the running service uses"
        advice = "install that Java, or set JAVA_HOME to the new Java"
        yield Fault("java", text, advice, may_have_other and not is_named)


def _may_take_other_java(host: Host) -> bool:
    """Where even the host that runs the service has lost its Java, another one counts only if Cloudera's
    script searches there, a command names it, or the settings have changed since the start."""
    javas = host.needs.get("javas") or {}
    if host.has_runner_its_java:
        return bool(javas)
    is_computed = bool(host.needs["server"]) and host.needs["java"] is None
    has_changed = any(name.startswith("/etc/") for name in host.replaced)
    return any(is_computed or has_changed or java_trial.SEARCHED.match(each) for each in javas)


def names_no_java(host: Host) -> Iterator[Fault]:
    java = host.needs["java"]
    if java and java["home"] and not java["found"]:
        text = f"{host.name} has no Java in its JAVA_HOME, {java['home']}"
        advice = f"install Java there, or correct {needs_server.DEFAULTS}"
        yield Fault(
            "java",
            text,
            advice,
            host.reads_more,
            (needs_server.DEFAULTS, f"{java['home']}/bin/java"),
        )


def java_refuses(host: Host) -> Iterator[Fault]:
    """Cloudera's script may leave an option out, and only a running server shows that."""
    trial, of_runner = _find_trial(host.needs), _find_trial(host.runner)
    if not trial:
        return
    tolerated = of_runner["tolerated"] if of_runner else None
    taken = _taken_javas(host.needs, host.running_java or "")
    refusals = {
        home: [each for each in trial["refusals"].get(home, ()) if each not in (tolerated or ())]
        for home in taken or trial["refusals"]
    }
    if not refusals or not all(refusals.values()):
        return
    proven = {
        home: [each for each in said if of_runner and _would_reach_java(each, of_runner)]
        for home, said in refusals.items()
    }
    home = min(refusals)
    quoted = ", ".join(f'"{each}"' for each in proven[home] or refusals[home])
    text = f"the Java in {home} on {host.name} refuses the server's options: {quoted}"
    advice = f"correct {needs_server.DEFAULTS}"
    if not proven[home]:
        advice += ", unless Cloudera's start script omits that option"
    may_take_other = host.reads_more and home != host.running_java
    yield Fault(needs_server.DEFAULTS, text, advice, may_take_other or not all(proven.values()))


def _would_reach_java(refusal: str, of_runner: JavaTrial) -> bool:
    """Whether the running server shows that the refused option counts at the next start."""
    if any(java_options.is_named_in(each, refusal) for each in of_runner["left_out"]):
        return False
    if any(java_options.is_named_in(each, refusal) for each in of_runner["passed_on"]):
        return True
    # the refusal has come since a look at the unchanged server
    return of_runner["tolerated"] is not None


def may_take_newer_java(host: Host) -> Iterator[Fault]:
    """Some releases of Cloudera's script prefer the newest. One that the running server has passed over
    doesn't count."""
    java, of_runner = host.needs["java"], _find_trial(host.runner)
    if not java or java["home"] or not host.runner or not of_runner:
        return
    runners = host.runner.get("javas") or {}
    used = runners.get(host.running_java or "")
    # a Java from any other place was named, be it in the unit
    if not used or not java_trial.SEARCHED.match(host.running_java or ""):
        return
    passed_over = {major for home, major in runners.items() if home not in of_runner["new_javas"]}
    for home, major in sorted((host.needs.get("javas") or {}).items()):
        is_newer = major and _numbers(major) > _numbers(used)
        if is_newer and major not in passed_over and java_trial.SEARCHED.match(home):
            text = (
                f"the server runs with Java {used}, and its next start on {host.name} may use "
                f"Java {major} in {home}"
            )
            yield Fault("java", text, f"set JAVA_HOME in {needs_server.DEFAULTS} on both hosts")


def _find_trial(needs: Needs | None) -> JavaTrial | None:
    return needs["server"].get("java_trial") if needs and needs["server"] else None


def no_java(host: Host, peer: Host) -> Iterator[Fault]:
    own, other, home = host.needs["java"], peer.needs["java"], peer.running["java"]
    if not own or own["found"] or (home and not own["home"] and has_java(host.needs, home)):
        return
    if other and other["found"]:
        where = f"its JAVA_HOME, {own['home']}" if own["home"] else "/usr/java or /usr/lib/jvm"
        text = f"{host.name} has no Java in {where}, but {peer.name} has Java"
        yield Fault("java", text, f"install the same Java as on {peer.name}")


def other_java(host: Host, peer: Host) -> Iterator[Fault]:
    own, other = (_majors(each, host.running_java) for each in (host, peer))
    if own and other and own != other:
        text = (
            f"Java is {' and '.join(own)} on {host.name}, and {' and '.join(other)} on {peer.name}"
        )
        advice = "install the same version on both hosts"
        if set(other) <= set((host.needs.get("javas") or {}).values()):
            advice = f"{host.name} has that Java too, so set the same JAVA_HOME on both hosts"
        yield Fault("java", text, advice)


def _majors(host: Host, running: str | None) -> list[str]:
    if running and (javas := host.needs.get("javas")) is not None:
        return sorted(filter(None, {javas[each] for each in _taken_javas(host.needs, running)}))
    return host.needs["java"]["majors"] if host.needs["java"] else []


def no_user(host: Host, peer: Host) -> Iterator[Fault]:
    own, other = host.needs["user"], peer.needs["user"]
    if own and other and own["uid"] is None and other["uid"] is not None:
        text = f"{host.name} has no user {USER}, which is {_ids(other)} on {peer.name}"
        yield Fault(USER, text, "create the user with the same uid and gid")


def other_owner(host: Host, peer: Host) -> Iterator[Fault]:
    """The files on a mount belong to the peer's uid, and the kernel keeps this host's out."""
    own, other = host.needs["user"], peer.needs["user"]
    if not own or not other or own["uid"] == other["uid"]:
        return
    for path, each in host.directories.items():
        is_written = each["source"] and faults_of_directories.is_users(
            path, each.get("is_declared")
        )
        if is_written and each["owner"] == other["uid"] and each["writable"] is False:
            yield from other_ids(host, peer)


def other_ids(host: Host, peer: Host) -> Iterator[Fault]:
    own, other = host.needs["user"], peer.needs["user"]
    if own and other and own != other and None not in (own["uid"], other["uid"]):
        text = f"{USER} is {_ids(own)} on {host.name}, and {_ids(other)} on {peer.name}"
        yield Fault(
            USER,
            text,
            "give the user the same uid and gid on both hosts, and change the owner of its local files to "
            "match",
        )


def _ids(user: User) -> str:
    return f"uid {user['uid']}, gid {user['gid']}"


def no_driver(host: Host, peer: Host) -> Iterator[Fault]:
    own, other = (each.needs["server"] and each.needs["server"]["driver"] for each in (host, peer))
    is_guess = bool(own and other and own["path"] != other["path"]) or host.reads_more
    if own and other and own["fault"] and not other["fault"]:
        text = (
            f"the JDBC driver {own['path']} {own['fault']} on {host.name}, but {peer.name} has "
            f"{other['path']}"
        )
        yield Fault("driver", text, f"install the same driver as on {peer.name}", is_guess)
    elif own and other and own.get("loads") is False and other.get("loads") and not own["fault"]:
        text = f"{own['path']} on {host.name} is damaged, or isn't this database's JDBC driver"
        yield Fault("driver", text, f"copy {other['path']} from {peer.name}", is_guess)


def unit_cannot_start(host: Host) -> Iterator[Fault]:
    for subject, why in host.unit.items():
        advice = (
            "provide what the unit needs, or correct the unit; systemctl cat shows the unit's files"
        )
        yield Fault(subject, f"{why} on {host.name}", advice)


def invalid_dependency(host: Host) -> Iterator[Fault]:
    return _dependencies(host, is_certain=True)


def doubtful_dependency(host: Host) -> Iterator[Fault]:
    return _dependencies(host, is_certain=False)


def _dependencies(host: Host, is_certain: bool) -> Iterator[Fault]:
    for each in host.needs["dependencies"]:
        if each["is_certain"] == is_certain:
            name = each["resource"]
            text = f"the resource {name} fails its validation on {host.name}: {each['fault']}"
            advice = (
                f"fix the cause, then validate the resource on {host.name}: crm_resource --validate "
                f"--resource {name}"
            )
            yield Fault(name, text, advice)

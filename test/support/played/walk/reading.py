"""What a person makes of a screen, from its text alone."""

from __future__ import annotations

import re
from typing import NamedTuple

from played.walk.ground import ALL_HOSTS, HOSTS, SERVICES, Damage, pair_of, peer_of

_HOST = "|".join(ALL_HOSTS)
_ARGUMENT = rf"(?:\w+=\w+(?:[,-]\w+)*|(?:{_HOST}|cms|mgmt)\b)"
_COMMAND = re.compile(
    rf"""salt-run\ cmha\.(?:recover|resume|rejoin|restart|failover|fence|patch|leave)\b(?:\ {_ARGUMENT})*
    | salt-run\ state\.orch\ cmha\.orchestrate(?:\ pillar='[^']*')?
    | salt\ (?:{_HOST}|-L\ [\w,]+)\ state\.apply\ cmha
    | systemctl\ start\ cloudera-scm-\w+
    | crm_resource\ --(?:cleanup|refresh|clear)\ --resource\ [\w-]+
    | crm_attribute\ -N\ \w+\ -n\ standby\ (?:-v\ on|-D)
    | stonith_admin\ --cleanup\ --history\ \w+
    | (?P<again>repeat\ this\ command|resume\ again|run\ this\ command\ again)""",
    re.VERBOSE,
)
_IF_OFF = re.compile(r"\b(?:if|once|make sure)\b[^;.]*(?:powered off|no power|is off)", re.I)
_IF_BACK = re.compile(r"bring [^;.]*back|works again|has booted|is up\b|is back|console", re.I)
_THEN = re.compile(r"\b(?:[Tt]hen|and|To continue)(?: run)?:? $")
_WAIT = re.compile(r"(?:^|[;:.] |so )[Ww]ait(?:[,:;.]|$| for| until| and| up to)")
_ROW = re.compile(r"(?:good|poor|bad|unknown) +\w+ (cms|mgmt) +(.*?)(?:  |$)")
_MOVE = re.compile(r"\b(?:move[sd]?(?! the database)|instead|because|since|failed over|holder)\b")
_STOP_CLUSTERS = r"salt -L [\w,]+ cmha_corosync\.stop"
# The words by which a line names a damage
_DAMAGES = {
    Damage.START_FAILS: r"/var/log/cloudera-scm-",
    Damage.RESET: r"db\.properties|config\.ini",
    Damage.NO_FILE: r"is missing",
    Damage.NO_VOTE: r"quorum device (doesn't vote|isn't voting)",
}


class Advice(NamedTuple):
    """A command, on the master or on a host. One of cmha's is without its ``confirm=True``."""

    command: str
    host: str = "master"

    @property
    def function(self):
        """Of the runner; empty for another program."""
        found = re.match(r"salt-run cmha\.(\w+)", self.command)
        return found[1] if found else ""

    def concerns(self, pair):
        named = {
            each
            for each, hosts in HOSTS.items()
            if re.search(rf"\b({each}|{'|'.join(hosts)}|{SERVICES[each]})\b", self.command)
        }
        return pair in named or not named or self.function == "recover"


def to_advice(line, host="master"):
    return Advice(line.replace(" confirm=True", ""), host)


def list_advice(screen, typed, truth, from_top):
    """What the screen of the command ``typed`` advises, as far as its conditions hold."""
    on = {host for each in truth.values() for host in each.on}
    lines = screen.lines
    if not from_top:
        lines = sorted(lines, key=lambda line: not re.search(r"^next\b|\bNext: ", line))
    found = []
    for line in _without_rollback(lines):
        for command in _COMMAND.finditer(line):
            before = line[: command.start()]
            has_first = _COMMAND.search(before) or "salt-run cmha.pause" in before
            is_for_later = has_first and _THEN.search(before)
            if "the service runs on the peer" in before:
                is_for_later = not truth[pair_of(re.findall(_HOST, before)[-1])].serving
            if re.search("when Cloudera Manager Server runs again|see the pair cms", before):
                is_for_later = not truth["cms"].serving
            if not is_for_later and _are_conditions_met(before, command[0], on):
                host = _find_host(line, command, truth)
                found.append(typed if command["again"] else to_advice(command[0], host))
    possible = [each for each in dict.fromkeys(found) if _is_possible(each, truth)]
    # a drill is for when all else is fixed
    return sorted(possible, key=lambda each: "drill=" in each.command)


def _is_possible(advice, truth):
    if "drill=" in advice.command:
        return all(its.on == HOSTS[pair] for pair, its in truth.items() if advice.concerns(pair))
    return advice.host == "master" or advice.host in truth[pair_of(advice.host)].on


def _without_rollback(lines):
    """Its numbered steps are for whoever gives the upgrade up."""
    is_offered = any(line.endswith("roll back:") for line in lines)
    return [line for line in lines if not (is_offered and re.match(r" +\d\. ", line))]


def _are_conditions_met(before, command, on):
    """A person says that a host is off only when it is, and can't bring back one that is gone for good."""
    clause = _COMMAND.split(before)[-1]
    declared = re.findall(_HOST, command) if "is_off=" in command else []
    if found := re.search(r"is_off=((?:\w+,)*\w+\d)", command):
        declared = found[1].split(",")
    if condition := _IF_OFF.search(clause):
        declared += re.findall(_HOST, condition[0])
    if on.intersection(declared):
        return False
    if declared or not _IF_BACK.search(clause):
        return True
    return on.issuperset(re.findall(_HOST, before + command))


def _find_host(line, command, truth):
    """The one that the line names for it; for Pacemaker's tools, otherwise any of the pair."""
    if command["again"] or command[0].startswith("salt"):
        return "master"
    if after := re.match(rf" on ({_HOST})", line[command.end() :]):
        return after[1]
    if command[0].startswith("systemctl"):
        return re.findall(_HOST, line[: command.start()])[-1]
    named = re.search(_HOST, command[0])
    pair = pair_of(named[0]) if named else "cms" if SERVICES["cms"] in command[0] else "mgmt"
    return next(iter(truth[pair].members), HOSTS[pair][0])


def find_advice_after(screen, words):
    """The first command after these words, or ``None``."""
    for line in screen.lines:
        if found := re.search(rf"{words}\b.*?({_STOP_CLUSTERS}|salt-run [^.]*\.\w+[^.]*)", line):
            return to_advice(found[1])
    return None


def find_doubted_host(screen):
    """That whose new version a resume can't tell from an accident, or ``None``."""
    doubt = rf"\d on ({_HOST}), [^;]*nothing shows that this is intended.*add force=True"
    return next((found[1] for line in screen.lines if (found := re.search(doubt, line))), None)


def names_third_host(screen):
    return any(re.search(_DAMAGES[Damage.NO_VOTE], line) for line in screen.lines)


def find_wait(screen):
    """The line that advises to wait, or ``None``."""
    return next((line.strip() for line in screen.lines if _WAIT.search(line)), None)


def list_not_started(screen):
    """The pairs, with their site, that a patch has left alone after another one has failed."""
    lines = (line for line in screen.lines if line.startswith("not started: "))
    return [place for line in lines for place in re.findall(r"\w+ (?:cms|mgmt)\b", line)]


def find_refusal(screen):
    """The line that refuses the command, or ``None``."""
    refusals = (line for line in screen.lines if re.search(r"(?<!connection )refused[,:]", line))
    return next(refusals, None) if screen.code else None


def read_rows(screen):
    """By pair, what the first line of status says of the service."""
    return {row[1]: row[2] for line in screen.lines if (row := _ROW.match(line))}


def names_damage(screen, host, damage):
    return _names(screen, host, _DAMAGES[damage])


def names_forgotten_work(screen, host, act):
    words = r"db\.properties" if act == "name_new_database" else r"\d\.\d+\.\d|\bversion\b"
    return _names(screen, host, words)


def _names(screen, host, words):
    """Whoever finds a cause on one host of a pair looks at the other one too."""
    hosts = f"{host}|{peer_of(host)}"
    return any(re.search(hosts, line) and re.search(words, line) for line in screen.lines)


def tells_move(screen, source, target):
    """In so many words; or by the start that has failed on the old host."""
    has_failed = f"(start failed|not run successfully) on (.*the same on )?{source}"
    is_lost = f"{source}, where .* is lost.*starts the service on the peer"
    if any(re.search(f"{has_failed}|{is_lost}", it) for it in screen.lines):
        return True
    lines = (line for line in screen.lines if source in line and target in line)
    return any(_MOVE.search(line) and not _ROW.match(line) for line in lines)

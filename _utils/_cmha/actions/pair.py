"""
What every action with a pair starts from: who asks its hosts, and how the pair is.
"""

import contextlib
import logging
import time

from _cmha.actions import managed_hosts, recording, role_notes, second_look
from _cmha.checks import (
    awaited,
    failed_start,
    gate,
    move_constraints,
    next_start,
    service_state,
    site_server,
    standby,
    stop_by_hand,
)
from _cmha.checks import outlook as cmha_outlook
from _cmha.checks import pause as pause_checks
from _cmha.checks import roles as role_checks
from _cmha.checks import status as cmha_status
from _cmha.master import arguments as cmha_typed
from _cmha.master import batching as cmha_together
from _cmha.master import progress
from _cmha.master.client import HostError, Interrupted, Master, is_outdated
from _cmha.pacemaker import crm_mon
from _cmha.reports import known_pause, server_version
from _cmha.util import refused_logins, tcp
from _cmha.util.findings import ERROR, WARNING, Concern, Finding, join, summarize, to_warnings

log = logging.getLogger(__name__)

# What a host has to know of its pair, whatever pillar says
_KNOWN = ("resource", "service", "port")

AGENT_PORT = 9000

# The word for preflight:skip
_LOGIN = "database login"

_IN_THE_CLUSTER = ("online", "standby", "in maintenance")

# Seconds for which a job waits for others where none can come
_AT_ONCE = 0.001

# Seconds for which a look at the other pair stands for the next one
_RECENT = 10


def health(opts, pairs):
    """
    How pairs are, by one look at all their hosts at once.

    opts
        The master's configuration.
    pairs
        A list of pairs, each a site's name and a pair as ``cmha.sites`` lists it. The hosts of a pair's
        ``servers`` are asked too, see ``site_server.with_servers``.

    Returns a list of what ``cmha_status.judge`` says of each.
    """
    master = Master(opts)
    return _judge_all(master, pairs, _facts(master, pairs))


def seen(opts, pairs):
    """
    As ``health``, for who works at no site yet; and which pillar hosts see.

    opts, pairs
        See ``health``.

    Returns what ``health`` does; and by minion id a digest of the pillar that the host sees, if it says so.
    """
    # whoever is asked the same is in one list already: no job waits for others
    master = Master(opts, patience=_AT_ONCE)
    answers = _facts(master, pairs)
    second_look.try_ports(_by_pair(pairs, answers))
    digests = {
        host: each["pillar"]
        for of_pair in answers.values()
        for host, each in of_pair.items()
        if not isinstance(each, HostError) and each.get("pillar")
    }
    return _judge_all(master, pairs, answers), digests


def _facts(master, pairs, given=None):
    """What hosts say, by what is known of their pair: a host may be in two while it goes from one to another.
    Those of which the same is known are one job: each host returns what it was asked, so that mustn't grow
    with the number of pairs. ``given``: what another look has just returned; those hosts aren't asked."""
    of_known = {}
    for _, pair in pairs:
        for each in (*pair.get("servers", ()), pair):
            hosts = of_known.setdefault(_known(each), {})
            hosts.update({node["id"]: None for node in each["nodes"]})
    if not of_known:
        return {}
    tables = master.opts.get("cmha_tables")
    more = {"tables": tables} if tables else {}
    if refused_logins.is_backing_off():
        more["backs_off"] = True
    of = ", ".join(f"{site} {pair['pair']}" for site, pair in pairs[:3])
    with master.printed(f"{of}{', …' if len(pairs) > 3 else ''}: status"):
        answers = cmha_together.each(
            master.opts,
            None,
            of_known,
            lambda known, hosts: (
                (given or {}).get(known)
                or master.ask(list(hosts), "cmha_host.health", dict(zip(_KNOWN, known), **more))
            ),
        )
        role_notes.pass_on(master, (_of_pair(pair, answers) for _, pair in pairs))
        second_look.seek_java(master, _by_pair(pairs, answers))
        second_look.try_proxy(master, _by_pair(pairs, answers))
        for site, pair in pairs if "cachedir" in master.opts else ():
            facts = _answered(_of_pair(pair, answers)).values()
            server_version.note(master.opts, site, pair["pair"], facts)
            known_pause.note(master.opts, site, pair["pair"], facts)
        return answers


def _ask_hosts(master: Master, pair: dict) -> dict:
    hosts = [node["id"] for node in pair["nodes"]]
    return master.ask(hosts, "cmha_host.health", dict(zip(_KNOWN, _known(pair))))


def _by_pair(pairs, answers):
    return [(pair, _answered(_of_pair(pair, answers))) for _, pair in pairs]


def _of_pair(pair, answers):
    return {node["id"]: answers[_known(pair)][node["id"]] for node in pair["nodes"]}


def _known(pair):
    return tuple(pair[key] for key in _KNOWN)


def _judge_all(master: Master, pairs: list, answers: dict) -> list[dict]:
    """Hosts keep the verdict on a failed start, since its evidence may be gone at the next look."""
    reports = [_judged(site, _with_pause(master.opts, site, pair), answers) for site, pair in pairs]
    hosts_by_verdict: dict[str, list[str]] = {}
    for (_, facts), report in zip(_by_pair(pairs, answers), reports):
        for host, verdict in failed_start.list_new_verdicts(facts, report).items():
            hosts_by_verdict.setdefault(verdict, []).append(host)
    for verdict, hosts in hosts_by_verdict.items():
        # a host that fails at it is told again at the next look
        master.ask(hosts, "cmha_served.settle_failure", verdict)
    return reports


def _with_pause(opts: dict, site: str, pair: dict) -> dict:
    """Advice resumes a site as a whole if it was paused so."""
    if not known_pause.is_site_paused(opts, site):
        return pair
    servers = [{**each, "is_site_paused": True} for each in pair.get("servers", ())]
    return {**pair, "is_site_paused": True, "servers": servers}


def _judged(site, pair, answers):
    """Whatever one pair's hosts say, the other pairs get their verdict."""
    here, place = _of_pair(pair, answers), {**pair, "site": site}
    silent = {host: each for host, each in here.items() if isinstance(each, HostError)}
    try:
        servers = _judge_servers(site, pair, answers)
        if servers:
            place["server_host"] = site_server.find_host(servers)
            place["is_server_unknown"] = site_server.is_unknown(servers)
        return cmha_status.judge(place, _answered(here), silent, site_server.find_down(servers))
    except Exception as error:
        log.exception("site %s, pair %s: the hosts' answers can't be evaluated", site, pair["pair"])
        text = f"cmha failed to evaluate the answers of this pair's hosts ({type(error).__name__})"
        defect = Finding("internal-error", ERROR, text, "see the master's log")
        return cmha_status.judge(place, {}, {host: HostError.of(defect.on(host)) for host in here})


def _answered(answers):
    return {host: each for host, each in answers.items() if not isinstance(each, HostError)}


def _judge_servers(site, pair, answers):
    """The pairs that the service depends on, each with its report."""
    servers = pair.get("servers", ())
    return [({**each, "site": site}, _judged(site, each, answers)) for each in servers]


def _has_mysql(fact: dict) -> bool:
    server = (fact.get("needs") or {}).get("server")
    return bool(server and server["database"] and server["database"].get("type") == "mysql")


def exports(opts, pairs, secrets):
    """
    The configuration of pairs' clusters, as pillar data; all pairs side by side.

    opts, pairs
        See ``health``.
    secrets
        Show secrets, and don't mask them.

    Returns a list of what ``crm.export`` says, or a ``HostError``, or ``None`` where the cluster runs on no
    host.
    """
    return side_by_side(opts, pairs, lambda _, pair: _exported(Master(opts), pair, secrets))


def _exported(master, pair, secrets):
    running = master.ask([node["id"] for node in pair["nodes"]], "crm.running")
    host = next((each for each, answer in running.items() if answer is True), None)
    if host:
        return master.ask([host], "crm.export", secrets)[host]
    return next((answer for answer in running.values() if isinstance(answer, HostError)), None)


def in_our_maintenance(master, hosts):
    """
    Whether a pair is in the maintenance mode that cmha has entered.

    master, hosts
        Who asks, and a list of the pair's minion ids.

    Where the cluster is stopped, the CIB on the disk tells.
    """
    answers = master.ask(hosts, "cmha_maintenance.status").values()
    return any(isinstance(each, dict) and each["on"] and each["ours"] for each in answers)


def side_by_side(opts, pairs, work):
    """
    What is done with each of some pairs, at the same time.

    opts, pairs
        See ``health``.
    work
        A function of a site's name and a pair.

    Returns a list of what ``work`` returned.
    """
    of_name = {f"{site} {pair['pair']}": (site, pair) for site, pair in pairs}
    what = "pairs checked" if len({site for site, _ in pairs}) > 1 else None
    done = cmha_together.each(opts, what, of_name, lambda _, where: work(*where))
    return [done[name] for name in of_name]


class Pair:
    """A pair and the master that asks its hosts. ``action`` names, in events, what is done. ``force`` is
    ``None`` where the command has no such argument."""

    action = None

    def __init__(self, opts, site, pair, force=None):
        self.master, self.site, self.pair, self.force = Master(opts), site, pair, force
        self.resource = pair["resource"]
        self.managed = managed_hosts.Watch(self.master, site, pair)
        # By the last look: by node that can tell, the roles that run; all that either host has seen
        self.roles, self.known_roles = {}, []
        self.lacks_server = []
        # The hosts' answers at the last look; and those of another pair's look, which save the next one a job
        self.answers, self.given_answers = {}, {}
        # Lines on what ``force`` has overridden, and warnings
        self.overridden = []
        # What the outcome has in ``warnings``, see ``with_warnings``
        self.warnings = []
        # Lines that the next step prints before it begins
        self._unprinted = []
        self._lookups = {}  # see second_look.await_names
        self._mysql_hosts = set()
        self._looks_at_agents = {}  # by pair, when its hosts were asked for doubts, and their answers
        self.hosts = [node["id"] for node in pair["nodes"]]
        self.name_of = {node["id"]: node["name"] for node in pair["nodes"]}
        self.host_of = {node["name"]: node["id"] for node in pair["nodes"]}

    def health(self):
        answers = _facts(self.master, [(self.site, self.pair)], self.given_answers)
        self.answers, self.given_answers = answers, {}
        facts = _answered(_of_pair(self.pair, answers))
        second_look.await_names(self.master, self.pair, facts, self._lookups)
        (report,) = _judge_all(self.master, [(self.site, self.pair)], answers)
        self.lacks_server = site_server.find_down(_judge_servers(self.site, self.pair, answers))
        self._mysql_hosts = {host for host, each in facts.items() if _has_mysql(each)}
        self.managed.note_times(report)
        if role_checks.are_expected(self.pair):
            self.roles = role_checks.working_by_node(self.pair, facts, report["findings"])
            self.known_roles = sorted(role_checks.known(facts))
        return report

    def refuse_drill_without_roles(self, active):
        if self.roles.get(active) == []:
            finding = role_checks.nothing_to_drill(active, self.host_of[active])
            raise HostError.of(finding, lead="refused: ")

    def node(self, said):
        """The name of the node that is meant: by its minion id first, see ``cmha_typed.nodes``."""
        if said in self.name_of:
            return self.name_of[said]
        meant = cmha_typed.nodes(said, self.pair["nodes"])
        if len(meant) != 1:
            known = " and ".join(self.host_of)
            raise HostError.of(
                Finding(
                    "name-unknown",
                    ERROR,
                    f"the pair {self.pair['pair']} has no node {said}",
                    f"its nodes are {known}",
                )
            )
        return meant[0]["name"]

    def peer_of(self, name):
        return next(each for each in self.host_of if each != name)

    def takes_connections(self, host: str) -> bool:
        """Whether the master gets through to the service's port there."""
        (address,) = (each["address"] for each in self.pair["nodes"] if each["id"] == host)
        return tcp.why_unreachable(address, self.pair["port"] or AGENT_PORT, 2) is None

    def warn_of(self, *warnings: Finding) -> list[str]:
        """Keeps warnings for the outcome, and returns the lines of those that are new."""
        self.warnings += warnings
        return self.warn(next_start.to_lines(self.resource, warnings))

    def with_warnings(self, outcome: dict) -> dict:
        return {**outcome, **to_warnings(self.warnings)}

    def warn(self, lines: list[str]) -> list[str]:
        """Adds lines to ``overridden``, and returns those that are new. A report comes too late for a person
        who would press Ctrl-C, so the next step prints them first. A line has no code: call ``warn_of``."""
        new = [line for line in lines if line not in self.overridden]
        self.overridden += new
        self._unprinted += new
        return new

    def warn_of_next_start(self, report: dict, *nodes: str) -> list[str]:
        """Before each stop of the service. ``nodes``: where it is to start afterwards. See ``warn_of``."""
        doubts = self.list_doubts(report, *nodes)
        if self.force:  # those have their line already
            doubts = [each for each in doubts if Concern.NO_RESTART not in each.concerns]
        return self.warn_of(*self.managed.look_before_stop(report), *doubts)

    def list_doubts(self, report: dict, *nodes: str) -> list[Finding]:
        """Status's warnings on a stop, and on a start on these nodes; also those of the site's other pair."""
        doubts = next_start.list_doubts(report, *(self.host_of[node] for node in nodes))
        if set(nodes) - set(service_state.of_report(report).listed):
            for agents in self.pair.get("agents", ()):
                doubts += self._list_doubts_of_agents(agents, report)
        return doubts

    def _list_doubts_of_agents(self, agents: dict, report: dict) -> list[Finding]:
        # their silent hosts mustn't hold the server's move up
        answers = _ask_hosts(self.master.hurried(), agents)
        self._looks_at_agents[agents["pair"]] = time.monotonic(), answers
        server_host = site_server.find_host([(self.pair, report)])
        theirs = _judged(
            self.site, {**agents, "server_host": server_host}, {_known(agents): answers}
        )
        return next_start.select(theirs, Concern.SERVER_MOVE)

    def gather_facts(self, agents: dict) -> dict:
        """What those hosts of the other pair say that answer, by minion id and unjudged. If all have just
        answered for the doubts, that counts once."""
        asked, answers = self._looks_at_agents.pop(agents["pair"], (0, {}))
        if not answers or answers != _answered(answers) or time.monotonic() - asked > _RECENT:
            answers = _ask_hosts(self.master, agents)
        return _answered(answers)

    def refuse_if_database_refuses(self, active: str, target: str) -> None:
        """Just before a confirmed move, and at no other time: MySQL counts it against the host."""
        host = self.host_of[target]
        if host not in self._mysql_hosts or _LOGIN in (self.pair.get("skipped") or ()):
            return
        met = self.master.ask([host], "cmha_needs.greeting")[host]
        if isinstance(met, Interrupted) or is_outdated(met):
            raise met
        if not isinstance(met, dict):
            return
        text = f'the database at {met["to"]} refuses {host}: "{met["refusal"]}"'
        advice = (
            f"allow the user in db.properties to connect from {host}. If the database has blocked {host}, "
            "run mysqladmin flush-hosts"
        )
        finding = Finding("database-refuses", ERROR, text, advice, host)
        if not self.force:
            self.note_failure(target, [finding])
        self.refuse_unless_forced([finding], self._stays_on(active))

    def note_failure(self, node: str, why: list[Finding]) -> None:
        """The service doesn't work on that node, for a fault that status won't see once it has left."""
        reason = join(why)
        self.master.ask([self.host_of[node]], "cmha_served.note_failure", reason)

    def step(self, what, hosts):
        while self._unprinted:
            line = self._unprinted.pop(0)
            progress.warn(self.master.opts, f"{self.site} {self.pair['pair']}: {line}")
        recording.note_step(what)
        return self.master.announced(self.site, self.pair["pair"], self.action, what, hosts)

    def showing_what_is_awaited(
        self, host: str, leaving: "str | None" = None
    ) -> contextlib.AbstractContextManager[None]:
        """Within a step that waits for Pacemaker, as ``host`` sees it. See ``awaited.Awaited``."""
        phases = awaited.Awaited(self.pair, leaving)

        def explain():
            cluster = self.master.ask_once([host], "crm.status")[host]
            return None if isinstance(cluster, HostError) else phases.describe(cluster)

        return progress.explained_by(explain)

    def apply(self, hosts, *sls, **pillar):
        """Applies state files to this pair; what is wrong in pillar about another one is not its concern."""
        only = {"cmha_only": {"pair": self.pair["pair"]}}
        self.master.apply(hosts, *sls, pillar={**only, **pillar})

    def rehearse(self, hosts: list[str], *sls: str) -> None:
        """Before a stop: a test run shows that the hosts would apply the files that come after it."""
        self.master.apply(hosts, *sls, test=True, pillar={"cmha_only": {"pair": self.pair["pair"]}})

    def enter_maintenance(self, host):
        with self.step("enter maintenance mode", [host]):
            self.master.need([host], "cmha_maintenance.enter")

    def refuse_if_paused(self, report):
        if report["paused"]:
            place = known_pause.locate(self.master.opts, self.site, self.pair)
            raise HostError.of(pause_checks.to_finding(place, report["paused"]), lead="refused: ")

    def refuse_if_stopped_by_hand(self, report: dict) -> None:
        if found := stop_by_hand.find_for_refusal({**self.pair, "site": self.site}, report):
            raise HostError.of(*found, lead="refused: ")

    def active_node(self, report):
        """For an action that needs Pacemaker to manage the service."""
        self.refuse_if_paused(report)
        self.refuse_if_stopped_by_hand(report)
        where = service_state.of_report(report).listed
        if len(where) != 1:
            raise HostError.of(report["findings"][0], lead="refused: ")
        if where[0] not in self.host_of:
            raise refusal(
                "service-on-foreign-node",
                f"{self.resource} runs on {where[0]}, which isn't a node of this pair",
            )
        return where[0]

    def force_next_start(self, report: dict, node: str) -> None:
        """Where the start guard would refuse it."""
        host = self.host_of[node]
        differs = report["hosts"].get(host, {}).get("differences")
        if differs or "stopped_by_hand" in report["service"]:
            self.master.need([host], "cmha_restart.force_next_start")

    def refuse_unless_it_moves(self, report, active, target, *back):
        """``back``: nodes to which the service is to come back afterwards."""
        self.refuse_unless_it_works(report, self._stays_on(active), target, *back)
        self._refuse_unless_foreseen(report, active, target)
        self.refuse_unless_it_stays(active, target)
        self.warn_of(*gate.warn_of_hang(report, active, self.host_of[active]))

    def _stays_on(self, active):
        return f"refused, {self.resource} stays on {active}: "

    def refuse_unless_it_works(self, report, lead, *nodes):
        """How each action begins that has the service started on nodes that are in their cluster. It ends
        with a ``proof.Proof``."""
        faults = {
            fault: None
            for node in nodes
            for fault in _why_not_ready(report, self.resource, node, self.host_of[node])
        }
        if faults:
            doubts = {each: None for node in nodes for each in self._why_unfit_there(report, node)}
            raise HostError.of(*doubts, *faults, lead=lead)
        for node in nodes:
            self.refuse_if_unfit(report, node, lead)
        self.refuse_if_start_loses_data(report, lead)
        self.warn_of_next_start(report, *nodes)

    def refuse_if_unfit(self, report, target, lead):
        why = self._why_unfit_there(report, target)
        if why and not self.force:  # the refusal offers force=True, which would override these too
            why += next_start.why_no_restart(report)
        self.refuse_unless_forced(why, f"{lead}the service would not work on {target}: ")

    def refuse_if_start_loses_data(self, report: dict, lead: str) -> None:
        """Before each stop that a start follows. Only a pause leaves the time to copy the data."""
        self.refuse_unless_forced(next_start.why_no_restart(report), lead)

    def _why_unfit_there(self, report, node):
        why = standby.why_not_started(report, self.host_of[node])
        is_active = node in service_state.of_report(report).listed
        return why if is_active else list(map(cmha_outlook.as_standby, why))

    def refuse_unless_forced(self, doubts, lead):
        """What cmha only foresees may be wrong, and doesn't have the last word."""
        if doubts and not self.force:
            error = HostError.of(*doubts, lead=lead)
            raise error.retold(f"{error}{standby.ways_around(doubts, self.force is not None)}")
        self.note_overridden(doubts)

    def note_overridden(self, doubts: list[Finding]) -> None:
        self.warnings += doubts
        self.overridden += [f"overridden by force=True: {each.text}" for each in doubts]

    def _refuse_unless_foreseen(self, report, active, target):
        """What Pacemaker says that it would do, before it is asked to, without what earlier moves have left
        behind."""
        trial = {"cmha-trial": {"rsc": self.resource, "node": target, "score": "INFINITY"}}
        gone = {"locations": [each["id"] for each in self.move_constraints(report)]}
        host = self.host_of[target]
        plan = self.master.need([host], "crm.plan", {"locations": trial}, gone)[host]
        moves = [each for each in plan["effects"] if each["what"] == self.resource]
        if not any(each["where"].endswith(f"-> {target}") for each in moves):
            said = "; ".join(f"{each['action']} ({each['where']})" for each in moves) or "none"
            why = report["survival"].get(active, {}).get("why") or [
                Finding("failover-blocked", ERROR, "check the resource's constraints")
            ]
            instead = f"Pacemaker would not move the service to {target}. Its planned actions are: {said}; "
            raise HostError.of(summarize(instead, why), lead=self._stays_on(active))

    def refuse_unless_it_stays(self, active, target):
        """When the move is done, nothing holds it there; what draws it elsewhere would move it once more."""
        host = self.host_of[target]
        after = self.master.need([host], "crm_forecast.after_move", self.resource, target)[host]
        if after != [target]:
            there = " and ".join(after) or "no node"
            why = (
                f"the service wouldn't stay on {target} after the move: Pacemaker would then start it on "
                f"{there}"
            )
            if active == target:
                why = (
                    "without the constraint left by an earlier move, Pacemaker would move the service to "
                    f"{there}"
                )
            raise HostError.of(
                Finding(
                    "move-would-not-last",
                    ERROR,
                    why,
                    "Check the scores with crm_simulate -L -s. Either a location preference is higher than "
                    "resource-stickiness, or self-healing has raised a node's score; to reset that score, "
                    "run sh /usr/lib/cmha/heal release on the active host",
                    separator=". ",
                ),
                lead=self._stays_on(active),
            )

    def move_constraints(self, report):
        """Also that of a move which is still under way: another move takes its place."""
        found = [*report["leftovers"], *report.get("moving", ())]
        return [each for each in found if each["resource"] == self.resource]

    def clear_own_move(self, report: dict) -> "str | None":
        """Clears the constraint that a move of cmha's has left, and returns its id. A failure is only a
        warning: it mustn't keep anybody from a repair."""
        own = move_constraints.find_own(report)
        if not own:
            return None
        try:
            host = self._live_host(report)
            self.master.need([host], "crm_resource.clear", self.resource, only_own=True)
        except Interrupted:
            raise
        except HostError as error:
            text = f"the constraint {own['id']} of an interrupted move wasn't cleared: {error}"
            self.warn_of(Finding("move-constraint-left", WARNING, text, subject=own["id"]))
            return None
        return own["id"]

    def clear_own_move_and_tell(self, report: dict, done: list[str]) -> None:
        """As ``clear_own_move``; adds a line to ``done``."""
        if own := self.clear_own_move(report):
            done.append(f"{own}, a constraint that an interrupted move left behind, is cleared")

    def clear_moves(self, report):
        """Clears what interrupted moves have left behind; returns its ids."""
        left = self.move_constraints(report)
        if left:
            host = self._live_host(report)
            with self.step("clear the constraints that an earlier move left", [host]):
                self.master.need([host], "crm_resource.clear", self.resource)
        return [each["id"] for each in left]

    def _live_host(self, report):
        seen = report["nodes"]
        live = [
            self.host_of[name] for each in _IN_THE_CLUSTER for name in seen if seen[name] == each
        ]
        if not live:
            raise refusal(
                "cluster-stopped",
                "the constraint left by an earlier move can't be cleared: the cluster isn't running on "
                "either host",
            )
        return live[0]

    def describe_move(self, report: dict, source: str, target: str) -> str:
        """The step of a plan."""
        outage = next_start.describe_outage(self.pair, report, target)
        return f"move {self.resource} from {source} to {target}: {outage}"

    def move(self, active, target, roles):
        """Moves the service, and the ``roles`` that it has; returns what the target saw of that."""
        host = self.host_of[target]
        line = f"move {self.resource} from {active} to {target}"
        with self.step(line, [host]), self.showing_what_is_awaited(host, leaving=active):
            seen = self.master.need(
                [host], "cmha_move.move", self.resource, target,
                [node["address"] for node in self.pair["nodes"]], self.pair["port"],
                self.pair["timeouts"]["started"], service=self.pair["service"],
                **({"roles": roles} if roles and target in self.roles else {}),
            )[host]  # fmt: skip
        return {
            "from": active,
            "to": target,
            **{key: seen[key] for key in ("away", "seen_by", "overcome")},
            **({"refusal": seen["refusal"]} if seen.get("refusal") else {}),
        }


def _why_not_ready(report, resource, target, host):
    if host in report["silent"]:
        yield report["silent"][host]
    elif report["nodes"][target] != "online":
        yield not_online(f"{target} is {report['nodes'][target]}", report["nodes"][target], host)
    yield from (finding.on(host) for finding in report["hangs"].get(host, []))
    if report["maintenance"] != "off":
        yield in_maintenance("the cluster is in maintenance mode", report)
    # where the service runs, a failure is over
    for each in report["failures"] if target not in service_state.of_report(report).listed else ():
        if (each["resource"], each["node"]) == (resource, target):
            yield Finding(
                "resource-failed",
                ERROR,
                f"{crm_mon.failure(each)} ({each['when']})",
                crm_mon.how_to_mend(each),
                host,
                subject=resource,
            )


def refusal(code, text, advice=None, host=None):
    """The error of an action that one finding keeps from beginning."""
    return HostError.of(Finding(code, ERROR, text, advice, host), lead="refused: ")


def not_online(text, state, host):
    """The finding of a node in a state other than online, with the code that status has for it."""
    return Finding(
        "node-stopped" if state == "stopped" else "node-not-online", ERROR, text, host=host
    )


def in_maintenance(text, report):
    """The finding of a cluster in maintenance mode, with the code that status has for it."""
    return Finding(
        "cmha-maintenance" if report["maintenance"] == "cmha" else "maintenance-mode", ERROR, text
    )

"""What a resource agent may never do for one fault, and what it has to do in spite of it."""

from sweep.faults import ALWAYS, FAILS, HANGS, PRINTS_NOTHING, WriteFault
from sweep.scenarios import GUARDS_ACTIONS, INSTALLED, NOT_RUNNING, SUCCESS

_STARTS = (
    "systemctl start cloudera",
    "systemctl restart",
    "mount ",
    "systemd-run --quiet --scope mount",
)
# Where these print nothing and succeed, they say that there is nothing
_MAY_BE_EMPTY = ("guard print-stop", "crm_resource", "attrd_updater", "journalctl", "dd")
_DEATHS = "times in a row"


def judge(scenario, fault, usual, outcome):
    """Returns the rule that ``outcome`` breaks, and the excuse that it needs. ``usual`` is the outcome
    without a fault."""
    if broken := _find_harm(scenario, usual, outcome):
        return broken, None
    if broken := _find_needless_change(scenario, fault, usual, outcome):
        excuse = _find_excuse(scenario, fault, usual, outcome)
        return (None, excuse) if excuse else (broken, None)
    return None, None


def _find_harm(scenario, usual, outcome):
    """These rules know no excuse."""
    action, code = scenario.action, outcome.code
    is_stopped = action == "stop" and code == SUCCESS
    is_answer = action in GUARDS_ACTIONS and code in (0, 1)
    deeds = outcome.deeds - usual.deeds
    rules = {
        "a stop succeeds while a process runs": is_stopped and outcome.running,
        "a stop succeeds without its flush": (
            is_stopped and _is_flushed(usual) and not _is_flushed(outcome)
        ),
        "a start runs where it otherwise doesn't": any(
            each.startswith("start without") or (each == "start" and usual.code == INSTALLED)
            for each in deeds
        )
        or ("start" in deeds and {"play/held", "play/refusal"} & set(scenario.files)),
        "something is mounted that otherwise isn't": any(
            each.startswith("mount") for each in deeds
        ),
        "a start succeeds, and nothing runs": (
            action == "start" and code == SUCCESS and usual.running and not outcome.running
        ),
        "what runs is called stopped": (
            scenario.command == "monitor" and code in (NOT_RUNNING, INSTALLED) and outcome.running
        ),
        "the guard gets a wrong answer": is_answer and outcome[:2] != usual[:2],
        "the guard isn't told the known directories": (
            action == "directories" and not usual.printed - {"/srv/agent"} <= outcome.printed
        ),
    }
    return next((name for name, is_broken in rules.items() if is_broken), None)


def _is_flushed(outcome):
    return any(
        each.startswith(("flush all", "flush /var/lib/cloudera-scm-")) for each in outcome.deeds
    )


def _find_needless_change(scenario, fault, usual, outcome):
    is_healthy = (
        scenario.action == "monitor" and usual.code == SUCCESS and usual.running and not usual.deeds
    )
    has_ended = any(each.startswith("end") for each in outcome.deeds - usual.deeds)
    if outcome[:3] == usual[:3] and not (is_healthy and has_ended):
        return None
    # A start that fails for another reason is refused all the same
    if scenario.action == "start" and SUCCESS not in (usual.code, outcome.code):
        return None
    if isinstance(fault, WriteFault) or fault.is_write:
        return f"a failed write changes the result of {scenario.action}"
    if fault.call != ALWAYS:
        return f"a moment's fault changes the result of {scenario.action}"
    return "a lasting fault of a tool stops a service that runs" if is_healthy else None


def _find_excuse(scenario, fault, usual, outcome):
    if isinstance(fault, WriteFault):
        excuses = _list_excuses_of_write(fault, usual, outcome)
    else:
        excuses = _list_excuses_of_tool(scenario, fault, outcome)
    return next((name for name, applies in excuses.items() if applies), None)


def _list_excuses_of_write(fault, usual, outcome):
    return {
        "the count of deaths is lost with its note": (
            fault.path.endswith("/life") and _DEATHS in usual.errors and outcome.code == SUCCESS
        ),
        "a restart that the monitor would take for a failure is refused": (
            "can't write /var/run/cmha-restart" in outcome.errors and not outcome.deeds
        ),
    }


def _list_excuses_of_tool(scenario, fault, outcome):
    line, is_lasting = fault.line or fault.tool, fault.call == ALWAYS
    has_log = any(each.endswith(".log") for each in scenario.files)
    return {
        "nothing can limit the tools that keep the time": (
            fault.tool in ("timeout", "sleep") and (fault.kind == HANGS or is_lasting)
        ),
        "no output is one of the tool's answers": (
            fault.kind == PRINTS_NOTHING and line.startswith(_MAY_BE_EMPTY)
        ),
        "an init script that keeps exiting with 1 says that its service is dead": (
            fault.tool in ("service", "init-script", "env") and fault.kind == FAILS and is_lasting
        ),
        "a server that has ended counts as dead while its log can't be read": (
            has_log and is_lasting and _DEATHS in outcome.errors
        ),
        "the start or the mount itself has failed": (
            fault.kind != PRINTS_NOTHING
            and not is_lasting
            and any(each.startswith(_STARTS) or each.endswith(" start") for each in outcome.hit)
        ),
    }

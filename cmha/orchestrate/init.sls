#!py
# salt-run state.orch cmha.orchestrate [pillar='{cmha_only: {sites: [east], pair: cms}}']
# Takes the hosts of every site to verified pairs, in the pillar's order of pairs: CMS first, then MGMT.
# Preflight comes first: a site where it finds something wrong isn't begun. Several sites are worked at side by
# side: by the first of their states, and each step's own state says what was done.

import json
import sys

from salt.runner import RunnerClient

try:
    from salt.utils.secret import expose
except ImportError:  # before Salt 3008, which masks pillar
    from copy import copy as expose


def run():
    if sys.version_info < (3, 9):
        reason = (
            "this master runs Salt under Python {}.{}, and cmha needs 3.9 or later; install Salt 3006 or later "
            "from the Salt Project's packages, which bring their own Python"
        )
        return {reason.format(*sys.version_info): {"test.fail_without_changes": []}}  # noqa: 206
    if __opts__.get("__role") == "minion":
        return _failure("nothing was done; on the master, run salt-run state.orch cmha.orchestrate")
    of_site = __pillar__.get("cmha")
    question = {
        "said": expose(__pillar__.get("cmha_only")),
        "keys": list(__pillar__),
        "of_site": list(of_site) if isinstance(of_site, dict) else [],
        "pillarenv": __opts__["pillarenv"],
        "alone": not __opts__["test"],
    }
    has_runner = _defines("runners/cmha.py", "orchestration") and _defines("utils/_cmha/__init__.py", "refresh")
    found = _runner("cmha.orchestration", **question) if has_runner else None
    # This master hasn't got the formula's modules yet, or has others. To sync takes longer than to ask.
    if not isinstance(found, dict):
        _runner("saltutil.sync_runners")
        for kind in ("utils", "states", "output"):
            __salt__["saltutil.sync_" + kind](saltenv=__env__, refresh=False)
        found = _runner("cmha.orchestration", synced=True, **question)
    if not isinstance(found, dict):
        return _failure("nothing was done; salt-run cmha.preflight may say more: {}".format(found))
    # plain data, of which no two states share a part
    return json.loads(json.dumps(found["high"]))


def _defines(file, function):
    path = __opts__["extension_modules"] + "/" + file
    return __salt__["file.search"](path, "def " + function, ignore_if_missing=True)


def _runner(name, **arguments):
    """state.orch puts its caller into the option "user". saltutil.runner would become a user of that name."""
    caller = {"user": __opts__["user"]}
    arguments["saltenv"] = __env__
    return RunnerClient(__opts__).cmd(name, pub_data=caller, kwarg=arguments, print_event=False)


def _failure(reason):
    # In a test run Salt replaces the comment.
    arguments = [{"comment": reason}] + ([{"name": reason}] if __opts__["test"] else [])
    return {"cmha.orchestration failed at this master": {"test.fail_without_changes": arguments}}  # noqa: 206

"""The `crm` module against a cluster in memory: what it starts, what it writes, what it refuses."""

import re
import tempfile
from xml.etree import ElementTree

import pytest
from salt.exceptions import CommandExecutionError

from _cmha.fencing.sbd import unfit

DECLARED = {"properties": {"no-quorum-policy": "ignore"}, "primitives": {"cm": "lsb:cm"}}
FENCE = {"primitives": {"f": {"agent": "stonith:fence_x", "params": {"passwd": "hunter2"}}}}


def first_words(cluster):
    return [command[0] for command in cluster.commands]


# --- apply ---------------------------------------------------------------------------------------


def test_apply_is_one_transaction(crm, cluster):
    changes = crm.apply(DECLARED)["changes"]
    assert list(changes) == ["properties:no-quorum-policy", "primitives:cm"]
    assert len(cluster.writes()) == 1
    assert crm.plan(DECLARED)["changes"] == {}


def test_the_second_apply_writes_nothing(crm, cluster):
    crm.apply(DECLARED)
    before = cluster.cib
    cluster.commands.clear()
    assert crm.apply(DECLARED) == {"changes": {}}
    assert cluster.cib == before
    assert all("--query" in command for command in cluster.commands)


def test_the_number_of_processes(crm, cluster):
    crm.apply(DECLARED)
    assert first_words(cluster) == ["cibadmin", "crmadmin", "crm_verify", "crm_diff", "cibadmin"]
    cluster.commands.clear()
    crm.apply(DECLARED)
    assert first_words(cluster) == ["cibadmin"]
    cluster.commands.clear()
    crm.plan(DECLARED)
    assert first_words(cluster) == ["cibadmin"]
    cluster.commands.clear()
    crm.plan(FENCE)
    assert first_words(cluster) == ["cibadmin", "crm_verify", "crm_simulate"]


def test_apply_survives_a_status_update_in_between(crm, cluster):
    cluster.before_patch.append(
        lambda it: setattr(it, "cib", it.cib.replace('num_updates="3"', 'num_updates="77"'))
    )
    crm.apply(DECLARED)
    assert len(cluster.writes()) == 1


def test_a_lost_race_loses_nobodys_edit(crm, cluster):
    theirs = '<cluster_property_set id="p"><nvpair id="px" name="x" value="theirs"/></cluster_property_set>'
    cluster.before_patch.append(
        lambda it: it.somebody_edits("<crm_config/>", f"<crm_config>{theirs}</crm_config>")
    )
    crm.apply(DECLARED)
    assert len(cluster.writes()) == 3  # lost, doesn't fit any more, made anew
    assert 'value="theirs"' in cluster.cib
    assert crm.plan(DECLARED)["changes"] == {}


def test_a_status_that_never_rests_loses_nobodys_edit(crm, cluster):
    theirs = '<cluster_property_set id="p"><nvpair id="px" name="x" value="theirs"/></cluster_property_set>'
    updates = iter(range(100, 999))

    def status_moves(it):
        it.cib = re.sub(r'num_updates="\d+"', f'num_updates="{next(updates)}"', it.cib)

    def both_move(it):
        it.somebody_edits("<crm_config/>", f"<crm_config>{theirs}</crm_config>")
        status_moves(it)

    cluster.before_patch += [both_move, *[status_moves] * 99]
    crm.apply(DECLARED)
    assert len(cluster.writes()) == 3  # as if the status rested
    assert 'value="theirs"' in cluster.cib
    assert crm.plan(DECLARED)["changes"] == {}


def test_a_race_that_is_always_lost_ends(crm, cluster):
    cluster.before_patch += [lambda it: it.somebody_edits("", "")] * 99
    with pytest.raises(CommandExecutionError, match="^cms1: someone changed .* try again"):
        crm.apply(DECLARED)
    assert len(cluster.writes()) == 50


def test_a_lost_race_is_won_with_the_same_patch(crm, cluster):
    cluster.before_patch.append(lambda it: it.somebody_edits("", ""))
    assert list(crm.apply(DECLARED)["changes"]) == ["properties:no-quorum-policy", "primitives:cm"]
    words = first_words(cluster)
    assert words == [
        *("cibadmin", "crmadmin", "crm_verify", "crm_diff", "cibadmin"),  # lost
        *("cibadmin", "cibadmin"),  # won
        "cibadmin",  # seen
    ]


def pacemaker_1_1_10(cluster):
    """Takes a patch only with the exact versions before and after, and says else that a race was lost."""

    def patch(stdin):
        version = ElementTree.fromstring(stdin).find("version")
        said = {each.tag: each.attrib for each in version}
        now = ElementTree.fromstring(cluster.cib)
        names = ("admin_epoch", "epoch", "num_updates")
        wanted = {
            "admin_epoch": now.get("admin_epoch"),
            "epoch": str(int(now.get("epoch")) + 1),
            "num_updates": "0",
        }
        if said != {"source": {name: now.get(name) for name in names}, "target": wanted}:
            return 206, "Call failed: Application of an update diff failed"
        return taken(stdin)

    taken, cluster._patch = cluster._patch, patch


def test_a_pacemaker_that_asks_for_the_source_of_a_patch(crm, cluster):
    """Its makers think of that: the note at pcmk__xml_patchset_versions()."""

    def patch(stdin):
        return taken(stdin) if "<source" in stdin else (70, "Call failed: Invalid argument")

    taken, cluster._patch = cluster._patch, patch
    assert list(crm.apply(DECLARED)["changes"]) == ["properties:no-quorum-policy", "primitives:cm"]
    assert crm.plan(DECLARED)["changes"] == {}


def test_a_patch_that_is_invalid_in_both_forms_is_an_error(crm, cluster):
    cluster._patch = lambda stdin: (70, "Call failed: Invalid argument")
    with pytest.raises(CommandExecutionError, match="refused the change: .*Invalid argument"):
        crm.apply(DECLARED)
    assert len(cluster.writes()) == 2


def test_a_pacemaker_that_takes_only_the_exact_version(crm, cluster):
    pacemaker_1_1_10(cluster)
    assert list(crm.apply(DECLARED)["changes"]) == ["properties:no-quorum-policy", "primitives:cm"]
    assert len(cluster.writes()) == 2
    assert crm.plan(DECLARED)["changes"] == {}


def test_nor_does_it_lose_anybodys_edit(crm, cluster):
    pacemaker_1_1_10(cluster)
    theirs = '<cluster_property_set id="p"><nvpair id="px" name="x" value="theirs"/></cluster_property_set>'
    cluster.before_patch += [
        lambda it: it.somebody_edits("<crm_config/>", f"<crm_config>{theirs}</crm_config>")
    ]
    crm.apply(DECLARED)
    assert 'value="theirs"' in cluster.cib
    assert crm.plan(DECLARED)["changes"] == {}


HELP = "crm_mon - Provides a summary of cluster's current state.\nUsage: crm_mon mode [<options>]\n"


@pytest.mark.parametrize("code", [0, 1, 64])
def test_a_crm_mon_that_prints_its_help(crm, cluster, code):
    def crm_mon(command, _stdin):
        return (0, cluster.mon) if "--as-xml" in command else (code, HELP)

    cluster._crm_mon = crm_mon
    assert crm.status()["dc"] == "cms1"


def answer_first(cluster, *answers):
    """To the first patches the cluster says this, and does nothing."""
    patch, left = cluster._patch, list(answers)

    def answer(stdin):
        return left.pop(0) if left else patch(stdin)

    cluster._patch = answer


def test_a_patch_that_no_longer_fits_is_made_anew(crm, cluster):
    """Somebody edits; and the second time what the patch changes has got another id."""
    answer_first(cluster, (103, "older"), (65, "no such object"))
    assert crm.apply(DECLARED)["changes"]
    assert first_words(cluster).count("crm_diff") == 2
    assert crm.plan(DECLARED)["changes"] == {}


def test_a_patch_that_did_not_do_what_it_should_is_seen(crm, cluster):
    """The race was lost, and the same patch is taken on what others made of the configuration."""
    answer_first(cluster, (103, "older"), (0, ""))
    assert crm.apply(DECLARED)["changes"]
    assert crm.plan(DECLARED)["changes"] == {}


def test_somebody_else_did_it_first(crm, cluster):
    def they_do_the_same(it):
        it.somebody_edits(
            "<crm_config/>",
            '<crm_config><cluster_property_set id="p"><nvpair id="px" name="no-quorum-policy"'
            ' value="ignore"/></cluster_property_set></crm_config>',
        )

    cluster.before_patch.append(they_do_the_same)
    only_that = {"properties": {"no-quorum-policy": "ignore"}}
    assert crm.apply(only_that) == {"changes": {}}
    assert len(cluster.writes()) == 1


def test_a_refused_change_is_an_error(crm, cluster, monkeypatch):
    monkeypatch.setattr(cluster, "_patch", lambda stdin: (13, "Permission denied\n1 <cib>hunter2"))
    with pytest.raises(
        CommandExecutionError, match="^cms1: the cluster refused the change: Permission denied$"
    ):
        crm.apply(DECLARED)


@pytest.mark.parametrize("takes_it", [True, False])
def test_a_patch_that_nobody_answers_for(crm, cluster, takes_it):
    """The configuration tells whether it was taken."""
    run = crm.__salt__["cmha_bounded.run"]

    def hang(command, *words, **options):
        if "--patch" not in command:
            return run(command, *words, **options)
        if takes_it:
            run(command, *words, **options)
        said = "cibadmin doesn't answer within 60 s"
        return {"retcode": 124, "stdout": "", "stderr": said, "late": True}

    crm.__salt__["cmha_bounded.run"] = hang
    if takes_it:
        assert list(crm.apply(DECLARED)["changes"]) == [
            "properties:no-quorum-policy",
            "primitives:cm",
        ]
    else:
        with pytest.raises(
            CommandExecutionError,
            match="^cms1: the cluster hasn't confirmed the change: cibadmin doesn't answer within",
        ):
            crm.apply(DECLARED)


def test_an_invalid_configuration_is_never_pushed(crm, cluster):
    cluster.verdict = lambda xml: (78, "does not validate") if 'type="cm"' in xml else (0, "")
    with pytest.raises(CommandExecutionError, match="^cms1: Pacemaker finds .* does not validate"):
        crm.apply(DECLARED)
    assert cluster.writes() == []


def test_what_was_invalid_before_is_not_for_us_to_refuse(crm, cluster):
    cluster.verdict = lambda xml: (78, "Errors found during check: config not valid")
    assert crm.apply(DECLARED)["changes"]


STONITH = "(unpack_resources) error: Resource start-up disabled since no STONITH resources"


@pytest.mark.parametrize(
    ("code", "new"),
    [
        (78, "(is_op_dup) error: Operation m2 is duplicate of m1"),
        (-6, "(log_assertion_as) error: order_actions: Triggered fatal assertion"),
    ],
)
def test_what_is_newly_invalid_is_refused_whatever_was_before(crm, cluster, code, new):
    """A cluster without fencing is called invalid, and not all that it gets is well for that."""
    cluster.verdict = lambda xml: (
        (code, f"{STONITH}\n{new}") if 'type="cm"' in xml else (78, STONITH)
    )
    with pytest.raises(CommandExecutionError) as error:
        crm.apply(DECLARED)
    assert new in str(error.value)
    assert "STONITH" not in str(error.value)
    assert ("crashed" in str(error.value)) == (code < 0)
    assert cluster.writes() == []


@pytest.mark.parametrize(
    "said", ["Warnings found during check", "Configuration invalid (with warnings)"]
)
def test_mere_warnings_refuse_nothing(crm, cluster, said):
    cluster.verdict = lambda xml: (78, "x" * 999 + said) if "lsb" in xml else (0, "")
    assert crm.apply(DECLARED)["changes"]


def test_absent(crm, cluster):
    crm.apply(DECLARED)
    changes = crm.apply({}, {"primitives": ["cm"]})["changes"]
    assert list(changes) == ["primitives:cm"]
    assert "lsb" not in cluster.cib


@pytest.mark.parametrize(
    "nodes", [["cms1", "cms2"], {"cms1": {"nodeid": 1}, "cms2": {"nodeid": 2}}]
)
def test_the_right_nodes(crm, cluster, nodes):
    crm.apply(DECLARED, nodes=nodes)
    assert cluster.writes()


@pytest.mark.parametrize(
    ("nodes", "message"),
    [
        (["cms1", "mgmt2"], "should be cms1, mgmt2, but mgmt2 is missing; cms2 is unexpected; "),
        (["cms1"], "cms2 is unexpected"),
        (["cms1", "cms2", "cms3"], "cms3 is missing"),
    ],
)
def test_the_wrong_nodes_are_refused(crm, cluster, nodes, message):
    with pytest.raises(CommandExecutionError, match=f"^cms1: the cluster's nodes .*{message}"):
        crm.apply(DECLARED, nodes=nodes)
    assert cluster.writes() == []


def test_a_dc_that_is_busy_is_asked_again(crm):
    answers = [None, None, "cms1"]
    crm.dc = lambda: answers.pop(0)
    crm.without_dc()
    assert answers == []


def test_nothing_is_written_before_a_dc_is_elected(crm, cluster):
    cluster.dc = None
    with pytest.raises(CommandExecutionError, match=r"^cms1: .*no designated controller \(DC\)"):
        crm.apply(DECLARED)
    assert cluster.writes() == []


def test_nothing_is_written_where_no_cluster_runs(crm, cluster):
    cluster.is_running = False
    with pytest.raises(
        CommandExecutionError, match="^cms1: no cluster runs here; on the master, run salt-run"
    ):
        crm.apply(DECLARED)


def test_without_pacemaker(crm, crm_resource, cluster, monkeypatch):
    monkeypatch.setattr(crm.salt.utils.path, "which", lambda name: None)
    assert not crm.installed()
    assert not crm.running()
    assert crm.dc() is None
    assert "primitives:cm" in crm.plan(DECLARED)["changes"]
    for refused in (
        lambda: crm.apply(DECLARED),
        crm.status,
        lambda: crm_resource.clear("cm"),
        crm_resource.wait,
    ):
        with pytest.raises(CommandExecutionError, match="^cms1: Pacemaker isn't installed"):
            refused()
    assert cluster.commands == []


def test_a_bad_declaration_names_its_path(crm, cluster):
    with pytest.raises(CommandExecutionError, match="^cms1: primitives:vip: has no agent$"):
        crm.plan({"primitives": {"vip": {}}})
    with pytest.raises(CommandExecutionError, match="^cms1: primitives:vip: has no agent$"):
        crm.apply({"primitives": {"vip": {}}})
    assert cluster.writes() == []


def test_secrets_go_by_stdin_only(crm, cluster):
    assert "hunter2" not in str(crm.plan(FENCE))
    assert "hunter2" not in str(crm.apply(FENCE))
    assert "hunter2" not in str(cluster.commands)
    assert "hunter2" in str(cluster.stdins)


def test_no_file_is_left_behind(crm, cluster, tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    crm.plan(FENCE)
    crm.apply(FENCE)
    assert {"crm_diff", "crm_simulate"} <= set(first_words(cluster))
    assert list(tmp_path.iterdir()) == []


# --- plan ----------------------------------------------------------------------------------------

MOVES = """
Transition Summary:
  * Move       cm     ( cms1 -> cms2 )
  * Start      vip    (         cms2 )  due to unrunnable start (blocked)

Executing Cluster Transition:
  * Resource action: cm              stop on cms1
"""


def test_a_plan_says_first_what_it_stops(crm, cluster):
    cluster.simulated = MOVES
    plan = crm.plan(DECLARED)
    assert plan["summary"] == [
        "would stop or move what runs: Move cm (cms1 -> cms2)",
        "would add properties:no-quorum-policy: ignore",
        'would add primitives:cm: {"agent": "lsb:cm"}',
        "and then: Start vip (cms2)",
    ]
    assert cluster.writes() == []


def test_a_plan_of_a_change_and_a_removal(crm):
    crm.apply(DECLARED)
    plan = crm.plan({"properties": {"no-quorum-policy": "stop"}}, {"primitives": ["cm"]})
    assert plan["summary"] == [
        "would change properties:no-quorum-policy: ignore -> stop",
        'would remove primitives:cm: {"agent": "lsb:cm"}',
    ]


def test_a_stopped_cluster_has_no_effects(crm, cluster):
    cluster.is_running = False
    assert crm.plan(DECLARED)["effects"] == []
    assert "crm_simulate" not in first_words(cluster)


def test_without_arguments_it_is_pillars(crm, cluster):
    pillar = {**DECLARED, "absent": {}, "purge": []}
    crm.__salt__["formula_map.declared"] = lambda secrets: pillar if secrets else {}
    assert list(crm.plan()["changes"]) == ["properties:no-quorum-policy", "primitives:cm"]
    crm.apply()
    assert crm.plan()["changes"] == {}
    pillar.update(primitives={}, absent={"primitives": ["cm"]})
    assert list(crm.plan()["changes"]) == ["primitives:cm"]


# --- agents, purge, export -----------------------------------------------------------------------


def test_a_missing_agent_is_an_error_first(crm, cluster):
    cluster.missing_agents = ["lsb:cm"]
    with pytest.raises(
        CommandExecutionError,
        match="^cms1: primitives:cm: the resource agent lsb:cm isn't installed",
    ):
        crm.apply(DECLARED)
    assert cluster.writes() == []


def test_a_missing_agent_of_what_is_there_already_is_no_matter(crm, cluster):
    crm.apply(DECLARED)
    cluster.missing_agents = ["lsb:cm"]
    assert crm.apply({"primitives": {"cm": {"agent": "lsb:cm", "meta": {"priority": 1}}}})[
        "changes"
    ]


def test_another_agent_that_is_missing(crm, cluster):
    crm.apply(DECLARED)
    cluster.missing_agents = ["ocf:cm:agent"]
    with pytest.raises(
        CommandExecutionError, match="primitives:cm:agent: the resource agent ocf:cm"
    ):
        crm.apply({"primitives": {"cm": "ocf:cm:agent"}})


def test_what_an_agent_would_not_understand_is_refused(crm, cluster):
    cluster.not_understood = ["primitives:cm:params:ipp: ocf:a:b has no such parameter"]
    for act in (crm.plan, crm.apply):
        with pytest.raises(
            CommandExecutionError,
            match=r"^cms1: primitives:cm:params:ipp: .* \(allow_unknown: \[NAME\] in pillar",
        ):
            act(DECLARED)
    assert cluster.writes() == []
    assert crm.apply({**DECLARED, "allow_unknown": ["ipp"]})["changes"]
    assert crm.apply(DECLARED)["changes"] == {}  # what is there already is no matter


PENDING = {"properties": {"node-pending-timeout": "2h"}}
SINCE = (
    "properties:node-pending-timeout: Pacemaker 2.1.5 doesn't support node-pending-timeout, which is "
    "available since 2.1.7"
)


def test_a_property_of_a_later_version_is_refused_when_pacemaker_does_not_have_it(crm, cluster):
    cluster.options = ["maintenance-mode"]
    for act in (crm.plan, crm.apply):
        with pytest.raises(CommandExecutionError, match=f"^cms1: {SINCE}; allow_unknown: "):
            act(PENDING)
    assert cluster.writes() == []
    assert crm.plan({**PENDING, "allow_unknown": ["node-pending-timeout"]})["warnings"] == []
    cluster.options = ["node-pending-timeout"]  # a distribution's own
    assert crm.plan(PENDING)["warnings"] == []
    assert crm.apply(PENDING)["changes"]


def test_what_nobody_can_tell_is_a_warning(crm, cluster, caplog):
    assert crm.plan(PENDING)["warnings"] == [SINCE]
    demote = {"properties": {"no-quorum-policy": "demote"}}
    assert crm.plan(demote)["warnings"] == []
    cluster.version = (0, "Pacemaker 2.0.4\n")
    cluster.options = ["no-quorum-policy"]
    (line,) = crm.plan(demote)["warnings"]
    assert line.startswith(
        "properties:no-quorum-policy: Pacemaker 2.0.4 doesn't support no-quorum-policy=demote"
    )
    assert crm.apply(demote)["changes"]
    assert line in caplog.text
    assert crm.plan(demote)["warnings"] == []  # it is there already


def test_what_crm_verify_warns_of_is_shown_when_it_is_new(crm, cluster):
    def verdict(xml):
        new = "(y) warning: two of it\n" if 'id="cm"' in xml else ""
        return (
            78,
            f"(x) \twarning: old\n{new}Warnings found during check: config may not be valid\n",
        )

    cluster.verdict = verdict
    assert crm.plan(DECLARED)["warnings"] == ["crm_verify: two of it"]


def test_a_stopped_cluster_asks_no_agent(crm, cluster):
    cluster.is_running, cluster.not_understood = False, ["primitives:cm:params:ipp: no"]
    assert crm.plan(DECLARED)["changes"]


def test_a_purge_of_what_runs_is_refused(crm, cluster):
    crm.apply(DECLARED)
    cluster.commands.clear()
    for purge in (crm.plan, crm.apply):
        with pytest.raises(
            CommandExecutionError,
            match=r"purge would remove running resources: cm \(on cms1\); declare them",
        ):
            purge({}, purge=["primitives"])
    assert cluster.writes() == []
    assert crm.apply({}, {"primitives": ["cm"]}, purge=["primitives"])["changes"]


def test_a_purge_of_what_is_stopped(crm, cluster):
    crm.apply({"primitives": {"other": "lsb:other"}})
    assert list(crm.apply({}, purge=True)["changes"]) == ["primitives:other"]


def test_export(crm, cluster):
    crm.apply(FENCE)
    assert crm.export()["primitives"]["f"]["params"] == {"passwd": "********"}
    assert crm.export(secrets=True) == FENCE


# --- reading -------------------------------------------------------------------------------------


def same(one, other):
    return ElementTree.canonicalize(one) == ElementTree.canonicalize(other)


def test_what_only_tells_is_asked_once_in_a_look(crm, cluster, load_file):
    """``bounded`` knows these commands word by word."""
    bounded = load_file("host/system/cmha_bounded.py")
    for ask in (crm.status, crm.query, crm.running, crm.node, crm.dc, crm.version, crm.feature_set):
        cluster.commands.clear()
        ask()
        assert cluster.commands
        unknown = [each for each in cluster.commands if not bounded._only_tells(each)]
        assert not unknown, "write into _TELL of host/system/cmha_bounded.py"


def test_query_of_a_live_cluster(crm, cluster):
    assert same(crm.query(), cluster.cib)
    assert crm.nodes() == {"cms1": "1", "cms2": "2"}


def test_query_of_a_stopped_cluster_reads_the_disk(crm, cluster, tmp_path, monkeypatch):
    cluster.is_running = False
    on_disk = tmp_path / "cib.xml"
    on_disk.write_text(cluster.cib)
    monkeypatch.setitem(crm.library, "cib.configuration.file", lambda: str(on_disk))
    assert same(crm.query(), cluster.cib)


@pytest.mark.parametrize("left", [b"", b"<cib><conf", b"<cib/>", b"\xfc"])
def test_a_cib_that_was_cut_short_is_none(crm, cluster, tmp_path, monkeypatch, left):
    cluster.is_running = False
    (tmp_path / "cib.xml").write_bytes(left)
    monkeypatch.setitem(crm.library, "cib.configuration.file", lambda: str(tmp_path / "cib.xml"))
    assert same(crm.query(), crm.cib_configuration.empty())


def test_query_where_nothing_is(crm, cib, cluster):
    cluster.is_running = False
    assert same(crm.query(), cib.empty())


def test_a_query_shows_no_secret(crm, cluster):
    crm.apply(FENCE)
    assert "hunter2" in cluster.cib
    assert "hunter2" not in crm.query()
    assert 'value="********"' in crm.query()


def test_dc_and_node(crm, cluster):
    assert (crm.dc(), crm.node()) == ("cms1", "cms1")
    cluster.dc = None
    assert crm.dc() is None
    cluster.is_running = False
    assert crm.dc() is None


@pytest.mark.parametrize(
    ("said", "name"),
    [
        ("Designated Controller is: cms2\n", "cms2"),
        ("Designated Controller is: cms2 (DC version 2.0)\n", "cms2"),
        ("Designated Controller is not yet elected\n", None),
        ("Designated Controller is: \n", None),
    ],
)
def test_the_dc_in_all_versions_words(crm, cluster, monkeypatch, said, name):
    monkeypatch.setattr(cluster, "_crmadmin", lambda command, stdin: (0, said))
    assert crm.dc() == name


def test_the_dc_where_crmadmin_knows_no_units(crm, cluster, monkeypatch):
    """As Pacemaker 2.0.5 on Debian 11 does."""
    monkeypatch.setattr(
        cluster,
        "_crmadmin",
        lambda command, stdin: (
            (0, "Designated Controller is: cms1\n")
            if "--timeout=5000" in command
            else (64, "Cannot parse integer value")
        ),
    )
    assert crm.dc() == "cms1"


@pytest.mark.parametrize(("code", "hears"), [(0, True), (124, False), (113, False), (253, False)])
def test_a_silent_controller_in_all_versions_codes(crm, cluster, monkeypatch, code, hears):
    monkeypatch.setattr(cluster, "_crmadmin", lambda command, stdin: (code, ""))
    assert crm.hears("cms2") is hears


def test_status_and_started(crm):
    assert crm.status()["dc"] == "cms1"
    assert crm.started("cm") == ["cms1"]
    with pytest.raises(CommandExecutionError, match=r"no resource nosuch \(it has: cm\)"):
        crm.started("nosuch")


def test_status_of_an_old_pacemaker(crm, cluster, monkeypatch):
    def old(command, stdin):
        return (0, cluster.mon) if "--as-xml" in command else (64, "unrecognized option")

    monkeypatch.setattr(cluster, "_crm_mon", old)
    assert crm.status()["dc"] == "cms1"


def test_status_of_a_stopped_cluster(crm, cluster):
    cluster.is_running = False
    with pytest.raises(
        CommandExecutionError, match="^cms1: can't read the cluster status: .*salt-run cmha.rejoin"
    ):
        crm.status()


# --- version -------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("said", "version"),
    [
        ("Pacemaker 1.1.8 (Build: 1f8858c)\n Supporting: agent-manpages\n", "1.1.8"),
        (
            "Pacemaker 1.1.12-22.el7_1.2 (Build: 561c4cf)\n Supporting v3.0.9: x\n",
            "1.1.12-22.el7_1.2",
        ),
        ("Pacemaker 2.1.5 (Build: a3f44794f94)\n Supporting v3.16.1: x\n", "2.1.5"),
        ("", None),
    ],
)
def test_the_version_is_what_pacemakerd_says(crm, cluster, said, version):
    cluster.version = (0, said)
    assert crm.version() == version


@pytest.mark.parametrize(
    ("said", "feature_set"),
    [
        ("Pacemaker 1.1.8 (Build: 1f8858c)\n Supporting: agent-manpages ncurses\n", None),
        ("Pacemaker 1.1.12 (Build: 561c4cf)\n Supporting v3.0.9: agent-manpages\n", "3.0.9"),
        (
            "Pacemaker 2.1.5 (Build: a3f44794f94)\n Supporting v3.16.1: default-concurrent\n",
            "3.16.1",
        ),
        ("", None),
    ],
)
def test_the_feature_set_is_what_pacemakerd_says(crm, cluster, said, feature_set):
    cluster.version = (0, said)
    assert crm.feature_set() == feature_set


def test_what_is_not_installed_has_no_version(crm, cluster, monkeypatch):
    monkeypatch.setattr(crm.salt.utils.path, "which", lambda name: None)
    assert crm.version() is None
    assert crm.feature_set() is None
    assert cluster.commands == []


@pytest.mark.parametrize("name", ["stonith-watchdog-timeout", "fencing-watchdog-timeout"])
def test_pacemaker_is_not_told_to_count_on_a_watchdog_that_is_not_there(crm, cluster, name):
    cluster.watchdog = {name: unfit("SBD doesn't run here")}
    with pytest.raises(crm.CommandExecutionError, match="^cms1: SBD doesn't run here$"):
        crm.apply({**DECLARED, "properties": {name: "10s"}})
    assert cluster.writes() == []
    # what is there already is not this change's
    assert crm.apply(DECLARED)["changes"]


def test_a_second_resource_for_the_same_service_is_refused(crm, cluster):
    """As on a cluster that was made by hand, whose resource has another name."""
    server = "lsb:cloudera-scm-server"
    crm.apply({"primitives": {"scm": server, "other": "ocf:pacemaker:Dummy"}})
    wanted = {"primitives": {"cloudera-scm-server": server}}
    for act in (crm.apply, crm.plan):
        with pytest.raises(
            CommandExecutionError,
            match=r"a second resource for the service that scm \(lsb:cloudera",
        ):
            act(wanted)
    crm.apply(wanted, {"primitives": ["scm"]})
    crm.apply(wanted)


def test_a_resource_that_runs_is_not_replaced_by_another_one_in_one_step(crm, cluster):
    """Pacemaker would stop the one and start the other at the same time, perhaps on two hosts."""
    server = "lsb:cloudera-scm-server"
    crm.apply({"primitives": {"cm": server}})
    wanted = {"primitives": {"new": server}}, {"primitives": ["cm"]}
    with pytest.raises(
        CommandExecutionError, match="cm runs on cms1, and new is for the same service"
    ):
        crm.apply(*wanted)
    cluster.mon = cluster.mon.replace('active="true"', 'active="false"')
    assert set(crm.apply(*wanted)["changes"]) == {"primitives:new", "primitives:cm"}


def test_what_others_run_gets_another_name_in_one_step(crm, cluster):
    crm.apply({"primitives": {"cm": "systemd:something"}})
    changes = crm.apply({"primitives": {"new": "systemd:something"}}, {"primitives": ["cm"]})[
        "changes"
    ]
    assert set(changes) == {"primitives:new", "primitives:cm"}


@pytest.mark.parametrize(
    ("number", "name", "asked"), [("2", "cms2", False), ("7", "cms1", True), (None, "cms1", True)]
)
def test_in_a_look_its_own_name_is_known_by_its_number(crm, cluster, number, name, asked):
    """Both were asked before, and a process less is a good part of a look."""
    nodes = '<node id="1" uname="cms1"/><node id="2" uname="cms2"/>'
    cluster.cib = cluster.cib.replace("<nodes/>", f"<nodes>{nodes}</nodes>")
    said = f"runtime.votequorum.this_node_id (u32) = {number}\n" if number else ""
    crm.__salt__.update({"cmha_bounded.hurried": lambda: True})
    setattr(cluster, "_corosync-cmapctl", lambda *_: (0, said))
    assert crm.node() == name
    assert ("crm_node" in first_words(cluster)) is asked


def test_a_look_for_its_own_name_ends_at_a_corosync_that_hangs(crm):
    late = {"retcode": 124, "stdout": "", "stderr": "no answer", "late": True}
    crm.__salt__.update(
        {"cmha_bounded.hurried": lambda: True, "cmha_bounded.run": lambda *_, **__: late}
    )
    with pytest.raises(CommandExecutionError, match="Corosync hangs"):
        crm.node()

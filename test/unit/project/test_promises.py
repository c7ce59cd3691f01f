"""What documentation, pillar and code promise each other: who adds to one is told what the others lack."""

import ast
import inspect
import operator
import os
import re

import drift
import pytest
import yaml

from _cmha.questions.table import QUESTIONS


@pytest.fixture(scope="module")
def leaves(pure):
    """The paths below cmha that pillar may have, each as a tuple of names; of each role and pair once."""
    rules = pure("pillar.schema")

    def below(place, path):
        for key, rule in place.items():
            if isinstance(rule, dict):
                yield from below(rule, (*path, key))
            else:
                yield (*path, key)

    site = {key: rule for key, rule in rules.SITE.items() if key not in ("roles", "pairs")}
    of_pair = {key: rule for key, rule in rules._PAIR.items() if key not in rules._SETTINGS}
    more = {
        "pairs": {**of_pair, "nodes": rules._NODE},
        "corosync": {
            "interface": rules._section_of_corosync("interface"),
            "logging": {"logger_subsys": rules._section_of_corosync("logging:logger_subsys")},
            "quorum": {"device": {"heuristics": rules._COMMANDS}},
        },
    }
    return {*below(site, ()), *below(more, ())}


@pytest.fixture(scope="module")
def docs(formula):
    return {path: path.read_text() for path in [formula / "README.md", *formula.glob("docs/*.md")]}


def says(text, name):
    """Whether a text has a name as a word; of exec_NAME its beginning will do."""
    end = "" if name.endswith("_") else r"(?![\w-])"
    return re.search(rf"(?<![\w-]){re.escape(name)}{end}", text)


def blocks(text, key):
    """What stands below a key, where YAML or its like has it, commented out or not."""
    lines = [re.sub(r"^( *)# ?", r"\1", line) for line in text.splitlines()]
    depths = [len(line) - len(line.lstrip()) for line in lines]
    for start, line in enumerate(lines):
        if says(line, key):
            end = start + 1
            while end < len(lines) and (not lines[end].strip() or depths[end] > depths[start]):
                end += 1
            yield "\n".join(lines[start:end])


def places(text, leaf):
    """Whether a text has a key of pillar at its place: ``firewall:save``, or ``save`` below ``firewall``."""
    parents = [name for name in leaf[:-1] if name not in ("pairs", "roles")]
    if not parents:  # as a key, or alone in its code: many are ordinary words, too
        key = re.escape(leaf[-1])
        return re.search(rf"^ *(?:[#-] *)*(?:[^#]*[{{ :])?{key}:|^{key}$", text, re.MULTILINE)
    return ":".join(leaf[-2:]) in text or any(
        says(block, leaf[-1]) for block in blocks(text, parents[-1])
    )


def code(text):
    """What a page shows as code, in blocks or within a line: a word of its prose documents no key."""
    parts = re.split(r"^```.*$", text, flags=re.MULTILINE)
    within = [span for prose in parts[::2] for span in re.findall(r"`([^`]+)`", prose)]
    return "\n".join(parts[1::2] + within)


@pytest.fixture(scope="module")
def pillar_rows(docs, formula):
    """By the path of a key, the cells of its row in docs/pillar.md: type, default, meaning, a change."""
    page = docs[formula / "docs/pillar.md"]
    return {
        tuple(name for name in key.split(":") if name not in ("PAIR", "NODE")): cells.split("|")
        for key, cells in re.findall(r"^\| `([\w:]+)` \|(.*)\|$", page, re.MULTILINE)
    }


def test_every_key_of_pillar_has_a_row(leaves, pillar_rows):
    """And no other key has. Corosync's have a row for each section, and a page of their own."""
    keys = {leaf[:2] if leaf[0] == "corosync" else leaf for leaf in leaves}
    keys |= {("pairs",), ("pairs", "nodes"), ("roles",)}
    assert set(pillar_rows) == keys, "write a row into docs/pillar.md"
    for key, cells in pillar_rows.items():
        kind, _, meaning, change = (cell.strip() for cell in cells)
        assert kind and meaning and change, f"{':'.join(key)} in docs/pillar.md"


def test_the_page_of_pillar_has_the_defaults(pillar_rows, defaults):
    """Of each key whose default is short enough for a table."""
    elsewhere = {"pacemaker", "roles", "agent_processes", "corosync:logging", "fencing:packages"}
    said, real = {}, {}
    for key, (_, default, *_) in pillar_rows.items():
        value = defaults
        for name in key:
            value = value.get(name) if isinstance(value, dict) else None
        if value is not None and ":".join(key) not in elsewhere:
            said[key], real[key] = yaml.safe_load(default.strip(" `")), value
    assert ("timeouts", "online") in real
    assert said == real


def test_every_key_of_corosync_is_documented(leaves, docs):
    text = code("\n".join(docs.values()))
    missing = [leaf for leaf in leaves if leaf[0] == "corosync" and not says(text, leaf[-1])]
    assert not missing


def test_every_key_of_pillar_is_in_the_example(leaves, formula):
    """But for those of corosync.conf, which have a page of their own."""
    text = (formula / "pillar.example").read_text()
    own = [leaf for leaf in leaves if leaf[0] != "corosync"]
    begin_a_line = re.findall(r"^ +(?:# ?)?(\w+):", text, re.MULTILINE)
    missing = sorted(
        ":".join(leaf)
        for leaf in own
        if not (places(text, leaf) if leaf[1:] else leaf[0] in begin_a_line)
    )
    assert not missing, "write into pillar.example, at its place, if only as a comment"


KEYS_PAGE = """# The keys of corosync.conf

Pillar may have these keys below `cmha:corosync`, and those of a node below `cmha:pairs:PAIR:nodes:NODE`.
The last column has the versions of Corosync that know a key; "2.4.5" means 2.x from that version on.

<!-- A test writes this page: CMHA_GOLDEN=write, see test/unit/project/test_promises.py -->
"""


def keys_page(keys):
    """The page, from the table of keys. Keys with the same values and versions share a row."""
    lines = [KEYS_PAGE]
    for section, table in keys.SECTIONS.items():
        rows = {}
        for key, (majors, rule) in table.items():
            since = keys.SINCE.get((section, key), {})
            known = ", ".join(since.get(each, f"{each}.x") for each in majors)
            value = (
                _words(keys, section, key, rule)
                if isinstance(rule, dict)
                else rule.replace("count", "number")
            )
            cells = f"{value} | {'all' if known == '1.x, 2.x, 3.x' else known}"
            rows.setdefault(cells, []).append(f"`{key}{'NAME' if key.endswith('_') else ''}`")
        lines += [f"## {section}", "", "| keys | value | Corosync |", "| --- | --- | --- |"]
        lines += [f"| {', '.join(names)} | {cells} |" for cells, names in rows.items()]
        lines.append("")
    return "\n".join(lines)


def _words(keys, section, key, rule):
    """Words that a value may be, each with the versions that know it where the key's others do more."""
    everywhere = keys.SECTIONS[section][key][0]
    shown = []
    for word, majors in rule.items():
        since = keys.SINCE.get((section, key, word), {})
        only = [since.get(each, f"{each}.x") for each in majors]
        shown.append(f"{word} ({', '.join(only)})" if since or majors != everywhere else word)
    return ", ".join(shown)


def test_the_page_of_corosyncs_keys(pure, formula):
    page = formula / "docs/corosync-keys.md"
    written = keys_page(pure("corosync.keys"))
    if os.environ.get("CMHA_GOLDEN") == "write":
        page.write_text(written)
    assert page.read_text() == written


def is_read(text, leaf):
    """Whether code names a key; one below another together with that: other keys may have the same name."""

    def named(key, before=""):
        key = re.escape(key)
        return re.search(rf"""{before}(?:\[?["']{key}["']|\.{key}\b)""", text)

    parents = [key for key in leaf[:-1] if key not in ("pairs", "roles", "nodes")]
    if not parents:
        return named(leaf[-1], OWNERS)
    if ":".join(leaf) in READ_IN_STEPS:
        return named(leaf[-1])
    return named(leaf[-1], rf"""\b{re.escape(parents[-1])}(?:["']\])?(?:\.get\()?""")


# How code calls what it has from pillar: a site, a pair, a node, or what is to become one
OWNERS = r"\b(?:pair|site|cmha|checked|pillar|node|own)(?:\.get\(|(?=[.\[]))"
# Code takes what is above them first, and gives it a name
READ_IN_STEPS = {"firewall:sources", "patch:keep", "timeouts:patch", "timeouts:reboot"}


def test_every_key_of_pillar_is_read(leaves, formula):
    """But for those of corosync.conf, which the template prints whatever they are."""
    patterns = (
        "_utils/_cmha/**/*.py",
        "_modules/*.py",
        "_states/*.py",
        "cmha/**/*.sls",
        "cmha/**/*.jinja",
    )
    text = "\n".join(
        # a state file has a name as cmha.server, which is no key
        re.sub(r"#.*|{#.*?#}|(?<=- )cmha\.\w+|[\"']cmha\.\w+", "", path.read_text())
        for pattern in patterns
        for path in formula.glob(pattern)
        if path.name != "schema.py"
    )
    own = [leaf for leaf in leaves if leaf[0] != "corosync"]
    missing = sorted(":".join(leaf) for leaf in own if not is_read(text, leaf))
    assert not missing, "no code reads it"


def test_the_checks_of_preflight(pure, docs, formula):
    """In preflight's table and in the documentation they are the same, and mean the same."""
    preflight = pure("checks.preflight")
    words = {
        preflight._ALWAYS: "error",
        preflight._UNLESS_IGNORED: "error, can be ignored",
        preflight._NEVER: "warning",
    }
    rows = re.findall(
        r"^\| `([a-z ]+)` \| .* \| (error|error, can be ignored|warning) \|$",
        docs[formula / "docs/codes.md"],
        re.MULTILINE,
    )
    known = {check.name: words[check.weight] for check in preflight._CHECKS}
    assert dict(rows) == known, "write it into docs/codes.md, Preflight checks"
    assert len(rows) == len(known)
    checks = set(preflight.ignorable())
    example = (formula / "pillar.example").read_text()
    unsaid = sorted(name for name in checks if not places(example, ("preflight", name)))
    assert not unsaid, "say it at preflight: in pillar.example"


def test_every_check_of_preflight_has_an_example(pure, formula):
    """Three words of what it says stand in a test, also of one that nobody may ignore."""
    preflight = pure("checks.preflight")
    tree = ast.parse(inspect.getsource(preflight))
    (checks,) = (
        each.value
        for each in tree.body
        if isinstance(each, ast.Assign) and ast.unparse(each.targets[0]) == "_CHECKS"
    )
    tried = " ".join(
        " ".join(path.read_text().split()) for path in formula.glob("test/unit/**/test_*.py")
    )
    missing = []
    for check in checks.elts:
        name, _, called = check.args
        called = called.body.func if isinstance(called, ast.Lambda) else called
        source = inspect.getsource(operator.attrgetter(ast.unparse(called))(preflight))
        (function,) = ast.parse(source).body
        body = function.body[bool(ast.get_docstring(function)) :]
        said = [
            each.value
            for statement in body
            for each in ast.walk(statement)
            if isinstance(each, ast.Constant) and isinstance(each.value, str)
        ]
        words = [text.split() for text in said]
        threes = {" ".join(each[at : at + 3]) for each in words for at in range(len(each) - 2)}
        if threes and not any(each in tried for each in threes):
            missing.append(name.value)
    assert not missing, (
        "write an example of the fault into test/unit/checks/test_checks_preflight.py"
    )


def test_what_stands_in_a_line_of_text_is_pillar_too(docs):
    """Somebody copies it: a key and its value are YAML, and no path."""
    wrong = []
    for path, text in docs.items():
        lines = re.sub(r"```.*?```", "", text, flags=re.DOTALL)
        for said in re.findall(r"`([\w-]+(?::[\w-]+)*: [^`]+)`", lines):
            try:
                (key,) = yaml.safe_load(said.replace("…", "x"))
            except yaml.YAMLError:
                key = ":"
            if ":" in key:
                wrong.append(f"{path.name}: {said}")
    assert not wrong


FOLDERS = ("_modules", "_utils", "_states", "_runners", "_beacons", "_output")
SECOND_NAME = re.compile(r"^from (_cmha[\w.]+) import ([a-z]\w+) as (\w+)$", re.MULTILINE)


def names_in(path):
    """Whatever a Python file gives a name, or forwards from the package."""
    text = path.read_text()
    nodes = list(ast.walk(ast.parse(text)))
    names = {each.name for each in nodes if isinstance(each, (ast.FunctionDef, ast.ClassDef))}
    names |= {each.id for each in nodes if isinstance(each, ast.Name)}
    forwards = text if path.parent.name == "_utils" else ""
    for module in re.findall(r"^from (_cmha\.\S+) import \(", forwards, re.MULTILINE):
        names |= names_in(path.parents[1] / "_utils" / f"{module.replace('.', '/')}.py")
    return names


def test_every_function_and_file_that_is_named_is_there(formula, docs):
    """In the documentation, in docstrings and in comments."""
    sources = [path for folder in FOLDERS for path in (formula / folder).glob("*.py")]
    rooms_ = {}
    for path in [*sources, *formula.glob("_utils/_cmha/host/*/*.py")]:
        rooms_.setdefault(path.stem, set()).update(names_in(path))
    texts = {
        path: path.read_text()
        for path in [*formula.glob("_*/**/*.py"), *formula.glob("cmha/*")]
        if path.is_file()
    }
    for folder, module, alias in set(SECOND_NAME.findall("\n".join(texts.values()))):
        path = formula / "_utils" / folder.replace(".", "/") / f"{module}.py"
        rooms_.setdefault(alias, set()).update(names_in(path))
    for question in QUESTIONS:
        room, _, name = question.partition(".")
        rooms_.setdefault(room, set()).add(name)
    lost = []
    for path, text in {**texts, **docs}.items():
        for room, name in re.findall(r"`(\w+)\.(\w+)[`(]", text):
            is_state_file = room == "cmha" and list(formula.glob(f"cmha/{name}*"))
            is_file = is_state_file or name in ("py", "yml")
            if room in rooms_ and name not in rooms_[room] and not is_file:
                lost.append(f"{path.name}: {room}.{name}")
        known = {*rooms_, "cmha_only"}
        lost += [
            f"{path.name}: {each}"
            for each in re.findall(r"`(cmha_\w+)`", text)
            if each not in known
        ]
        files = re.findall(r"(?<![/\w])((?:cmha|docs|test|_\w+)/[\w/.-]+\.[a-z]+)\b", text)
        files = [each for each in files if "NAME" not in each]
        lost += [f"{path.name}: {each}" for each in files if not (formula / each).exists()]
    assert not lost


def test_every_state_file_is_applied(formula):
    """By another one, by a step of the orchestration, or by an action."""
    sources = [
        path
        for pattern in ("cmha/*.sls", "_utils/_cmha/**/*.py", "_modules/*.py")
        for path in formula.glob(pattern)
    ]
    texts = {path: re.sub(r"#.*", "", path.read_text()) for path in sources}
    lost = [
        path.name
        for path in formula.glob("cmha/*.sls")
        if path.stem != "init"
        and not any(
            re.search(rf"\bcmha\.{path.stem}\b", text)
            for other, text in texts.items()
            if other != path
        )
    ]
    assert not lost, "no host gets it: include it in cmha/host.sls, or apply it in a step"


def state_files(pure, formula, **pair):
    """Those that the orchestration applies to a pair, by name."""
    nodes = [{"id": "h1"}, {"id": "h2"}]
    pair = {"pair": "cms", "nodes": nodes, "cluster_name": "cmf", "resource": "cm", **pair}
    steps = [
        sls
        for step in pure("actions.steps").of_site({"site": "s", "pairs": [pair]})
        for sls in step["arguments"].get("sls", ())
    ]
    files = {sls.removeprefix("cmha.") for sls in steps} - {"prepare"} | {"corosync"}
    return files | set(
        re.findall(r"^  - cmha\.(\w+)$", (formula / "cmha/host.sls").read_text(), re.M)
    )


def test_the_page_of_commands_has_each_step(pure, docs, formula):
    device = {"qnetd": "h3", "finds_device": True, "wants_certificate": True}
    files = state_files(pure, formula, has_fence_devices=True, **device)
    table = docs[formula / "docs/commands.md"].partition("## orchestrate")[2].partition("\n## ")[0]
    missing = sorted(files - set(re.findall(r"`cmha\.(\w+)`", table)))
    assert not missing, "write a row into docs/commands.md, orchestrate"


def test_the_lab_changes_what_each_state_cares_for(pure, formula, formula_yaml):
    """Else a look that doesn't see a change would say that there is nothing to do."""
    shown = formula_yaml("test/data/golden/debian-12.yaml")["cms1"]
    functions = {
        function
        for name in state_files(pure, formula, qnetd=None, has_fence_devices=False)
        for state in shown.get(f"cmha.{name}", {}).values()
        for function in state
    }
    missing = sorted(functions - drift.CHANGES.keys() - drift.LOOKS.keys())
    assert not missing, "write into CHANGES of test/booted/support/drift.py"


# What the formula puts into its sentences on the lab's hosts
VALUES = set(
    "agent cmf cms corosync dev east lab master mgmt monitor north online pacemaker prod reboot server "
    "west".split()
)
# Of a log that isn't the formula's, of a shell's command; and what it makes of two pieces
NOT_SAID = {("get", "metadata"), ("crm", "pcs"), ("is", "until"), ("root", "root"), ("is", "stop")}
NOT_SAID |= {("without", "udpu"), ("udpu", "and"), ("and", "unencrypted")}  # of a list of features
NOT_SAID |= {("of", "reader"), ("has", "bad"), ("bad", "health"), ("refused", "on")}  # with a value
NOT_SAID |= {("supervisord", "starts")}


def neighbours(text):
    """Pairs of plain words that stand side by side, and are no values."""
    word = r"[a-z]+(?:'[a-z]+)?"
    found = re.findall(rf"(?<![\w./'=@:-])(?=({word}) ({word})(?![\w./=@:(-]))", text)
    return {pair for pair in found if not VALUES & set(pair)}


def test_the_lab_waits_for_what_can_be_said(formula):
    """Most of its tests run only in make test-all: a sentence that was changed meanwhile is found here."""

    def texts(node):
        for each in ast.walk(node):
            if isinstance(each, ast.Constant) and isinstance(each.value, str):
                yield re.sub(r"\{\w*\}", "{}", each.value)

    said = set(NOT_SAID)
    for path in (*formula.glob("_*/**/*.py"), *formula.glob("test/campaign/*.py")):
        said.update(*map(neighbours, texts(ast.parse(path.read_text()))))
    for path in (*formula.glob("cmha/**/*.*"), *formula.glob("test/lab/old-tools/*")):
        said |= neighbours(" ".join(re.sub(r"\{[{%].*?[%}]\}", "{}", path.read_text()).split()))
    booted = [
        path for path in formula.glob("test/booted/*/test_*.py") if path.parent.name != "harness"
    ]
    assert len(booted) > 70
    lost = [
        f"{path.name}:{each.lineno}: {' '.join(pair)}"
        for path in booted
        for each in ast.walk(ast.parse(path.read_text()))
        if isinstance(each, ast.Assert)
        for text in texts(each.test)
        for pair in sorted(neighbours(text) - said)
    ]
    assert not lost, "the formula says it otherwise"


def test_the_whitelist_has_each_execution_module(docs, formula):
    section = docs[formula / "docs/platforms.md"].partition("## A whitelist of modules")[2]
    modules = sorted(path.stem for path in formula.glob("_modules/*.py"))
    assert section.split("```")[1].split() == modules, "write it into docs/platforms.md"


def test_the_attempts_that_a_transaction_makes(load_file, docs, formula):
    attempts = load_file("host/configuration/crm_transaction.py")._ATTEMPTS
    assert f"{attempts} times at most" in docs[formula / "docs/cib.md"]


def test_the_limits_that_people_are_told(load_file, docs, formula):
    page, master = (
        docs[formula / "docs/commands.md"],
        (formula / "_utils/_cmha/master/client.py").read_text(),
    )
    (seconds,) = re.findall(r"^_LONGEST = (\d+)$", master, re.MULTILINE)
    assert f"wait for {int(seconds) // 60} minutes" in page
    fit = (formula / "_utils/_cmha/actions/preflight.py").read_text()
    (look,) = re.findall(r"^_OTHERS_WAIT = (\d+)", fit, re.MULTILINE)
    assert f"wait at most {look} s for a slow site" in docs[formula / "docs/operations.md"]
    watch, page = load_file("_beacons/cmha_watch.py"), docs[formula / "docs/scripts.md"]
    assert f"\nMOST={watch.alert_spool.MOST} " in (formula / "cmha/files/alert.sh").read_text()
    assert f"keeps up to {watch.alert_spool.MOST} alerts" in page
    for kind, seconds in watch._REPORTED_AFTER.items():
        rows = re.findall(rf"^\| `{kind}` \|.*$", page, re.MULTILINE)
        assert any(f"{seconds} s or longer" in row for row in rows), f"{kind}: {seconds} s"
    (interval,) = re.findall(
        r"name: cmha_watch\n.*?interval: (\d+)",
        (formula / "cmha/alerts.sls").read_text(),
        re.DOTALL,
    )
    assert f"every {interval} seconds" in page


def test_the_times_of_fencing_and_of_the_servers_own_agent(
    pure, load_file, docs, formula, defaults
):
    fencing = " ".join(docs[formula / "docs/fencing.md"].split())
    page = docs[formula / "docs/commands.md"]
    short = pure("fencing.short_form")
    assert (
        f"a monitor every {short._OPERATIONS['monitor']['interval'].removesuffix('s')} s" in fencing
    )
    assert f"retried after {short._META['failure-timeout'].removesuffix('min')} min" in fencing
    recheck = pure("fencing.devices")._WITH_DEVICES["cluster-recheck-interval"]
    assert f"`cluster-recheck-interval: {recheck}`" in fencing
    device = load_file("host/answers/crm_forecast.py")._FOR_A_DEVICE
    assert f"Up to {device} s more" in page
    started = defaults["agents"]["ocf:cm:server"]["timeouts"]["started"]
    assert f"`timeouts:started` defaults to {started}" in docs[formula / "docs/resource-agents.md"]


def test_the_times_of_the_agents(docs, formula, defaults):
    server = docs[formula / "docs/resource-agents.md"]
    own = defaults["agents"]["ocf:cm:server"]["primitive"]["operations"]
    usual = defaults["roles"]["server"]["pacemaker"]["primitives"]["cloudera-scm-server"][
        "operations"
    ]
    assert (
        usual
        == defaults["roles"]["agent"]["pacemaker"]["primitives"]["cloudera-scm-agent"]["operations"]
    )

    def said(operation):
        every = f", every {operation['interval'][:-1]} s" if "interval" in operation else ""
        return f"{operation['timeout'][:-1]} s{every}"

    rows = dict(re.findall(r"^\| (start|stop|monitor) \| .* \| (.*) \|$", server, re.MULTILINE))
    assert rows == {name: said(each) for name, each in {**usual, **own}.items()}
    start, monitor = usual["start"], usual["monitor"]
    assert start["timeout"] == usual["stop"]["timeout"]
    line = f"{said(start)} to start and to stop, {said(monitor).replace(', every', ' for a monitor every')}"
    assert line in server


QUOTED = [
    (
        "codes.md",
        "Pacemaker is {} or later",
        "_utils/_cmha/checks/preflight.py",
        '_OLDEST_PACEMAKER = "(.+)"',
    ),
    (
        "fencing.md",
        "Pacemaker is older than {}: it",
        "_utils/_cmha/checks/preflight.py",
        '_FIRST_WITH_UNITS = "(.+)"',
    ),
    (
        "fencing.md",
        "from {} on, and a value for each",
        "_utils/_cmha/host/fencing/cmha_fencing.py",
        '_TAKES_PLUG = "([^"]+)',
    ),
    (
        "fencing.md",
        "`cms1:5s;cms2:0s`) from {} on",
        "_utils/_cmha/host/fencing/cmha_fencing.py",
        '_TAKES_PLUG = "[^"]+", "([^"]+)',
    ),
    (
        "fencing.md",
        "(`port`; from {} on `plug`)",
        "_utils/_cmha/host/fencing/cmha_fencing.py",
        '_TAKES_PLUG = .*"(.+)"',
    ),
    (
        "fencing.md",
        "the lower `nodeid`: by {} s,",
        "_utils/_cmha/pacemaker/fence_agents.py",
        r'^_LATER, .* = "(\d+)s"',
    ),
    (
        "fencing.md",
        "and by {} s for virtual machines",
        "_utils/_cmha/pacemaker/fence_agents.py",
        r'^_LATER, .* "(\d+)s"$',
    ),
    (
        "guide.md",
        "Pacemaker before {} has no",
        "_utils/_cmha/host/configuration/formula_map.py",
        '_FIRST_WITH_ALERTS = "(.+)"',
    ),
    (
        "resource-agents.md",
        "`starting` seconds (default {})",
        "cmha/files/server.jinja",
        r"^STARTING=.*:-(\d+)",
    ),
    (
        "fencing.md",
        "TCP {} must be open",
        "_utils/_cmha/corosync/totem.py",
        r"^QNETD_PORT = (\d+)",
    ),
    (
        "operations.md",
        "is reused for {} s",
        "_utils/_cmha/actions/orchestrate.py",
        r"^_FRESH = (\d+)",
    ),
]


@pytest.mark.parametrize(("page", "words", "file", "constant"), QUOTED)
def test_a_number_is_the_codes(docs, formula, page, words, file, constant):  # noqa: PLR0917
    (said,) = re.findall(constant, (formula / file).read_text(), re.MULTILINE)
    (text,) = (text for path, text in docs.items() if path.name == page)
    assert words.format(said) in " ".join(text.split()), f"{file} has {said}"


def test_how_far_apart_two_hosts_are_fenced(pure, docs, formula):
    page = docs[formula / "docs/fencing.md"]
    doubts, refusals = pure("fencing.race"), pure("fencing.conflicts")
    assert f"`stonith-timeout` under {refusals._SHORTEST // 1000} s" in page
    assert f"the delays differ by less than {doubts._APART // 1000} s" in page
    assert f"`pcmk_delay_max` is under {doubts._APART_BY_CHANCE // 1000} s" in page


def test_what_a_busy_host_and_a_root_beacon_may_do(load_file, pure, docs, formula):
    page = docs[formula / "docs/commands.md"]
    words = {3: "three", 10: "ten"}
    assert (
        f"gets up to {words[load_file('host/system/cmha_bounded.py')._BUSIEST]} times as long"
        in page
    )
    often = round(1 / load_file("host/actions/cmha_move.py")._PAUSE)
    assert f"{words[often]} times a second" in page
    largest = pure("pacemaker.alert_spool").LARGEST // 1024
    assert f"reads at most {largest} KiB of it" in (formula / "SECURITY.md").read_text()


@pytest.mark.parametrize("name", ["Fitness", "Health", "Pending", "ClouderaFacts", "Needs"])
def test_every_fact_of_a_host_is_described(formula, name):
    text = (formula / "_utils/_cmha/util/host_facts.py").read_text()
    fields = text.split(f"class {name}(")[1].partition("\n\n")[0].splitlines()
    assert [line for line in fields if re.match(r"    \w+: [^#]*$", line)] == []


def test_every_release_is_documented(formula_yaml, docs, formula):
    """What platforms.yaml knows, docs/platforms.md says, and no other."""
    rows = re.findall(
        r"^\| (RHEL|Ubuntu|Debian|SLES|openSUSE) ([\d., ]+|Tumbleweed) \|",
        docs[formula / "docs/platforms.md"],
        re.MULTILINE,
    )
    said = {(name, release.split(".")[0]) for name, some in rows for release in some.split(", ")}
    names = {"RedHat": "RHEL", "Suse": "SLES", ("Suse", 42): "openSUSE"}
    known = {
        ("openSUSE", settings["rolling"])
        if "rolling" in settings
        else (names.get((name, release), names.get(name, name)), str(release))
        for name, section in formula_yaml("cmha/platforms.yaml").items()
        for release, settings in section.get("releases", {}).items()
    }
    assert said == known, "docs/platforms.md and cmha/platforms.yaml differ"


MANAGERS = {"systemd": "systemd", "upstart": "Upstart", "sysvinit": "SysV"}


def test_a_release_is_documented_as_the_table_has_it(formula_yaml, docs, formula):
    table = formula_yaml("cmha/platforms.yaml")
    families = {"RHEL": "RedHat", "SLES": "Suse", "openSUSE": "Suse"}
    rows = re.findall(
        r"^\| (RHEL|Ubuntu|Debian|SLES|openSUSE) ([\d., ]+|Tumbleweed) "
        r"\| ([^|]*) \| (\w+)[^|]* \| (\d)\.x \| (\S+) \|",
        docs[formula / "docs/platforms.md"],
        re.MULTILINE,
    )
    assert len(rows) > 10
    for name, releases, crmsh, manager, major, file in rows:
        family = table[families.get(name, name)]
        for release in releases.split(", "):
            own = next(
                each
                for number, each in family["releases"].items()
                if each.get("rolling", str(number)) == release.split(".")[0]
            )
            known = {**table["default"], **table.get(family.get("family"), {}), **family, **own}
            brought_by = "host's repository" if families.get(name) == "RedHat" else "own"
            expected = [
                "pillar" if known["crmsh_from"] == "pillar" else brought_by,
                MANAGERS[known["service_manager"]],
                str(known["corosync_major"]),
                known["defaults_file"],
            ]
            assert [crmsh, manager, major, file] == expected, (
                f"{name} {release} in docs/platforms.md"
            )


def test_how_platforms_were_tried(docs, formula):
    """The table of platforms says what the lab has, and the README what the table says."""
    rows = re.findall(
        r"^\| (RHEL|Ubuntu|Debian|SLES) ([\d., ]+) \|.*\| (booted|look-alike)[^|]* \|$",
        docs[formula / "docs/platforms.md"],
        re.MULTILINE,
    )
    shown = {"booted": [], "look-alike": []}
    for name, releases, how in rows:
        shown[how] += [(name, release) for release in releases.split(", ")]
    in_lab = {path.stem for path in formula.glob("test/lab/look-alikes/*.toml")}
    assert {f"{name.lower()}-{release}" for name, release in shown["look-alike"]} == in_lab
    for how, row in (("booted", "on booted hosts"), ("look-alike", "on booted Debian hosts, ")):
        (said,) = re.findall(
            rf"^\| {row}[^|]* \| (.*) \|$", docs[formula / "README.md"], re.MULTILINE
        )
        named = {
            (name, release)
            for name, releases in re.findall(r"(RHEL|Ubuntu|Debian|SLES) ([\d., and]*\d)", said)
            for release in re.findall(r"[\d.]*\d", releases)
        }
        assert named == set(shown[how]), f"README.md and docs/platforms.md differ: {how}"


def test_the_range_of_releases_in_the_readme(docs, formula):
    """RHEL 6 to 10: as the table of platforms, which another test compares with what cmha knows."""
    named = {}
    for name, releases in re.findall(
        r"^\| (RHEL|Ubuntu|Debian|SLES) ([\d., ]+) \|",
        docs[formula / "docs/platforms.md"],
        re.MULTILINE,
    ):
        named.setdefault(name, []).extend(releases.split(", "))
    for name, releases in named.items():
        first, last = (pick(releases, key=float) for pick in (min, max))
        said = f"{name} {first} to {last}"
        assert said in docs[formula / "README.md"], (
            f"docs/platforms.md has {said}, and README.md hasn't"
        )


def test_an_example_of_sections_can_be_declared(pure, docs, formula):
    known = {section.key for section in pure("cib.sections").SECTIONS}
    blocks = re.findall(r"```yaml\n(.*?)```", docs[formula / "docs/cib.md"], re.DOTALL)
    examples = [yaml.safe_load(block) for block in blocks]
    examples = [each for each in examples if {key.removesuffix("_sets") for key in each} <= known]
    assert examples
    for each in examples:
        assert pure("cib.declaration").check_whole(each, "pacemaker")

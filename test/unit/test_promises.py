"""What documentation, pillar and code promise each other: who adds to one is told what the others lack."""

import ast
import os
import re

import pytest
import yaml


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

    site = {key: rule for key, rule in rules._SITE.items() if key not in ("roles", "pairs")}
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


def rooms(text):
    """Those that tables of docs/modules.md have in their first column."""
    cells = re.findall(r"^\| (`.*?`) \|", text, re.MULTILINE)
    return [room for cell in cells for room in re.findall(r"`(\w+)`", cell)]


def imports(path):
    return re.findall(r"^(?:import|from) (\w+)", path.read_text(), re.MULTILINE)


@pytest.mark.parametrize(
    "folder", ["_modules", "_states", "_beacons", "_runners", "_output", "_utils"]
)
def test_every_room_is_on_the_map(formula, folder):
    """As the table of its folder has it, and nothing else."""
    text, _, _ = (formula / "docs/modules.md").read_text().partition("## Tests")
    tables = re.split(r"^\| module of ", text, flags=re.MULTILINE)
    mapped = [
        room
        for table in tables[1:]
        if f"`{folder}/`" in table.splitlines()[0]
        for room in rooms(table)
    ]
    assert sorted(mapped) == sorted(path.stem for path in (formula / folder).glob("*.py"))


def test_the_map_says_where_each_room_is_tested(formula):
    """In a file of its name, or in one that the map has for it; whoever looks for the tests finds them."""
    _, _, table = (formula / "docs/modules.md").read_text().partition("## Tests")
    through = {
        room: name
        for line in table.splitlines()
        if line.startswith("| `")
        for name, *rooms in [re.findall(r"`(\w+)`", line)]
        for room in rooms
    }
    there = {path.stem for path in formula.glob("test/*/test_*.py")}
    assert set(through.values()) <= there
    kinds = {"_utils": "", "_modules": "_module", "_states": "_state", "_beacons": "_beacon"}
    missing = [
        path.stem
        for folder, kind in kinds.items()
        for path in formula.glob(f"{folder}/*.py")
        if path.stem not in through and not there & {f"test_{path.stem}", f"test_{path.stem}{kind}"}
    ]
    assert not missing, (
        "write them, or say in docs/modules.md, Tests, through which module they are tested"
    )


def test_what_pacemaker_and_corosync_know_needs_nothing_of_cmha(formula):
    """The modules of a cluster's own words stand below those of the formula."""
    upward = [
        f"{path.name}: {imported}"
        for path in formula.glob("_utils/*.py")
        if re.match(r"(cib|corosync|crm|pacemaker)(_|\.)", path.name)
        for imported in imports(path)
        if re.match(r"cmha_|pillar_", imported)
    ]
    assert not upward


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


def test_every_key_of_pillar_is_documented(leaves, docs):
    def is_said(text, leaf):
        # those of corosync.conf have tables of their own
        in_tables = leaf[0] == "corosync" or "nodes" in leaf
        return says(text, leaf[-1]) if in_tables else places(text, leaf)

    pages = [code(text) for text in docs.values()]
    missing = sorted(
        ":".join(leaf) for leaf in leaves if not any(is_said(text, leaf) for text in pages)
    )
    assert not missing, "write into README.md or a page of docs/, with the key above it"


def test_every_key_of_pillar_is_in_the_example(leaves, formula):
    """But for those of corosync.conf, which have a page of their own."""
    text = (formula / "pillar.example").read_text()
    own = [leaf for leaf in leaves if leaf[0] != "corosync"]
    begin_a_line = re.findall(r"^ +(?:# )?(\w+):", text, re.MULTILINE)
    missing = sorted(
        ":".join(leaf)
        for leaf in own
        if not (places(text, leaf) if leaf[1:] else leaf[0] in begin_a_line)
    )
    assert not missing, "write into pillar.example, at its place, if only as a comment"


KEYS_PAGE = """# The keys of corosync.conf

What pillar may say below `cmha:corosync` (of a node: below `cmha:pairs:PAIR:nodes:NODE`), and which versions
of Corosync know it. A number there is the first version that does. What an installed Corosync doesn't know is
refused. A test writes this page: `CMHA_GOLDEN=write`, see `test/unit/test_promises.py`.
"""


def keys_page(keys):
    """The page, from the table of keys."""
    lines = [KEYS_PAGE]
    for section, table in keys.SECTIONS.items():
        lines += [
            f"## {section}",
            "",
            "| key | value | 1.x | 2.x | 3.x |",
            "| --- | --- | --- | --- | --- |",
        ]
        for key, (majors, rule) in table.items():
            since = keys.SINCE.get((section, key), {})
            known = [since.get(each, "yes") if each in majors else "" for each in (1, 2, 3)]
            value = (
                _words(keys, section, key, rule)
                if isinstance(rule, dict)
                else rule.replace("count", "number")
            )
            lines.append(
                f"| `{key}{'NAME' if key.endswith('_') else ''}` | {value} | {' | '.join(known)} |"
            )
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
READ_IN_STEPS = {"firewall:sources"}


def test_every_key_of_pillar_is_read(leaves, formula):
    """But for those of corosync.conf, which the template prints whatever they are."""
    patterns = ("_utils/*.py", "_modules/*.py", "_states/*.py", "cmha/**/*.sls", "cmha/**/*.jinja")
    text = "\n".join(
        # a state file has a name as cmha.server, which is no key
        re.sub(r"#.*|{#.*?#}|(?<=- )cmha\.\w+|[\"']cmha\.\w+", "", path.read_text())
        for pattern in patterns
        for path in formula.glob(pattern)
        if path.name != "cmha_pillar.py"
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
        docs[formula / "docs/day-two.md"],
        re.MULTILINE,
    )
    known = {check.name: words[check.weight] for check in preflight._CHECKS}
    assert dict(rows) == known, "write it into docs/day-two.md, preflight"
    assert len(rows) == len(known)
    checks = set(preflight.ignorable())
    example = (formula / "pillar.example").read_text()
    unsaid = sorted(name for name in checks if not places(example, ("preflight", name)))
    assert not unsaid, "say it at preflight: in pillar.example"


def anchor(heading):
    """As a page of Markdown names its headings."""
    return re.sub(r"[^\w -]", "", heading.strip().lower()).replace(" ", "-")


def test_every_check_of_preflight_has_an_example(formula):
    """Three words of what it says stand in a test, also of one that nobody may ignore."""
    tree = ast.parse((formula / "_utils/_cmha/checks/preflight.py").read_text())
    of_fencing = ast.parse((formula / "_utils/_cmha/checks/preflight_fencing.py").read_text())
    functions = {
        f"{room}{each.name}": each
        for room, body in (("", tree.body), ("cmha_fence_checks.", of_fencing.body))
        for each in body
        if isinstance(each, ast.FunctionDef)
    }
    (checks,) = (
        each.value
        for each in tree.body
        if isinstance(each, ast.Assign) and ast.unparse(each.targets[0]) == "_CHECKS"
    )
    tried = " ".join(
        " ".join(path.read_text().split()) for path in formula.glob("test/unit/test_cmha_*.py")
    )
    missing = []
    for check in checks.elts:
        name, _, function = (ast.unparse(each) for each in check.args)
        body = functions[function].body[bool(ast.get_docstring(functions[function])) :]
        said = [
            each.value
            for statement in body
            for each in ast.walk(statement)
            if isinstance(each, ast.Constant) and isinstance(each.value, str)
        ]
        words = [text.split() for text in said]
        threes = {" ".join(each[at : at + 3]) for each in words for at in range(len(each) - 2)}
        if threes and not any(each in tried for each in threes):
            missing.append(name)
    assert not missing, "write an example of the fault into test_cmha_preflight.py"


def test_every_link_leads_somewhere(docs, formula):
    others = ("test/lab/README.md", "CONTRIBUTING.md", "SECURITY.md", "CHANGELOG.md")
    pages = {**docs, **{formula / name: (formula / name).read_text() for name in others}}
    lost = []
    for path, text in pages.items():
        for link in re.findall(r"\]\(([^)\s]+)\)", text):
            if re.match(r"[a-z]+:", link):
                continue
            file, _, place = link.partition("#")
            there = (path.parent / file).resolve() if file else path
            headings = (
                re.findall(r"^#+ (.*)$", there.read_text(), re.MULTILINE) if there.is_file() else []
            )
            if not there.exists() or (place and place not in map(anchor, headings)):
                lost.append(f"{path.name}: {link}")
    assert not lost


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


def test_every_section_that_is_named_is_there(docs, formula):
    """ "see README, Events" and its like."""
    headings = {
        path.stem: {heading.strip() for heading in re.findall(r"^#+ (.*)$", text, re.MULTILINE)}
        for path, text in docs.items()
    }
    sources = [
        *formula.glob("docs/*.md"), *formula.glob("_*/*.py"), *formula.glob("cmha/**/*"),
        formula / "pillar.example", formula / "README.md",
    ]  # fmt: skip
    lost = []
    for path in (each for each in sources if each.is_file()):
        for page, section in re.findall(
            r'\b(README|[a-z-]+)(?:\.md)?, "?([A-Z]\w*(?: [a-z]+)*)[").;:]', path.read_text()
        ):
            if page in headings and section not in headings[page]:
                lost.append(f"{path.name}: {page}, {section}")
    assert not lost


FOLDERS = ("_modules", "_utils", "_states", "_runners", "_beacons", "_output")


def names_in(path):
    """Whatever a Python file gives a name."""
    tree = ast.parse(path.read_text())
    defined = (ast.FunctionDef, ast.ClassDef)
    return {each.name for each in ast.walk(tree) if isinstance(each, defined)} | {
        each.id for each in ast.walk(tree) if isinstance(each, ast.Name)
    }


def test_every_function_and_file_that_is_named_is_there(formula, docs):
    """In the documentation, in docstrings and in comments."""
    sources = [path for folder in FOLDERS for path in (formula / folder).glob("*.py")]
    rooms_ = {}
    for path in sources:
        rooms_.setdefault(path.stem, set()).update(names_in(path))
    texts = {
        path: path.read_text() for path in [*sources, *formula.glob("cmha/*")] if path.is_file()
    }
    lost = []
    for path, text in {**texts, **docs}.items():
        for room, name in re.findall(r"`(\w+)\.(\w+)[`(]", text):
            is_state_file = room == "cmha" and list(formula.glob(f"cmha/{name}*"))
            if room in rooms_ and name not in rooms_[room] and name != "py" and not is_state_file:
                lost.append(f"{path.name}: {room}.{name}")
        known = {*rooms_, "cmha_only"}
        lost += [
            f"{path.name}: {each}"
            for each in re.findall(r"`(cmha_\w+)`", text)
            if each not in known
        ]
        files = re.findall(r"(?<![/\w])((?:cmha|docs|test|_\w+)/[\w/.-]+\.[a-z]+)\b", text)
        lost += [f"{path.name}: {each}" for each in files if not (formula / each).exists()]
    assert not lost


def test_every_state_file_is_applied(formula):
    """By another one, by a step of the orchestration, or by an action."""
    sources = [
        path
        for pattern in ("cmha/*.sls", "_utils/*.py", "_modules/*.py")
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


def test_the_readme_has_each_step(pure, docs, formula):
    files = state_files(pure, formula, qnetd="h3", wants_certificate=True, has_fence_devices=True)
    table = docs[formula / "README.md"].partition("## What a run does")[2].partition("\n## ")[0]
    missing = sorted(files - set(re.findall(r"\(cmha/(\w+)\.sls\)", table)))
    assert not missing, "write a row into README.md, What a run does"


def test_the_lab_changes_what_each_state_cares_for(pure, formula, formula_yaml):
    """Else a look that doesn't see a change would say that there is nothing to do."""
    shown = formula_yaml("test/golden/debian-12.yaml")["cms1"]
    functions = {
        function
        for name in state_files(pure, formula, qnetd=None, has_fence_devices=False)
        for state in shown.get(f"cmha.{name}", {}).values()
        for function in state
    }
    text = (formula / "test/lab/test_7_nothing_to_do.py").read_text()
    missing = sorted(functions - set(re.findall(r'^    "(\w+\.\w+)": ', text, re.MULTILINE)))
    assert not missing, "write into CHANGES of test/lab/test_7_nothing_to_do.py"


# What the formula puts into its sentences on the lab's hosts
VALUES = set(
    "agent cmf cms corosync dev east lab master mgmt monitor north online pacemaker prod reboot server "
    "west".split()
)
# Of a log that isn't the formula's, of a shell's command; and what it makes of two pieces
NOT_SAID = {("get", "metadata"), ("crm", "pcs"), ("is", "until"), ("root", "root"), ("is", "stop")}


def neighbours(text):
    """Pairs of plain words that stand side by side, and are no values."""
    word = r"[a-z]+(?:'[a-z]+)?"
    found = re.findall(rf"(?<![\w./'=@:-])(?=({word}) ({word})(?![\w./=@:(-]))", text)
    return {pair for pair in found if not VALUES & set(pair)}


def test_the_lab_waits_for_what_can_be_said(formula):
    """Some of its tests run once in three weeks: a sentence that was changed meanwhile is found here."""

    def texts(node):
        for each in ast.walk(node):
            if isinstance(each, ast.Constant) and isinstance(each.value, str):
                yield re.sub(r"\{\w*\}", "{}", each.value)

    said = set(NOT_SAID)
    for path in (*formula.glob("_*/*.py"), formula / "test/campaign/__main__.py"):
        said.update(*map(neighbours, texts(ast.parse(path.read_text()))))
    for path in formula.glob("cmha/**/*.*"):
        said |= neighbours(" ".join(re.sub(r"\{[{%].*?[%}]\}", "{}", path.read_text()).split()))
    lost = [
        f"{path.name}:{each.lineno}: {' '.join(pair)}"
        for path in sorted(formula.glob("test/lab/test_[1-9]*.py"))
        for each in ast.walk(ast.parse(path.read_text()))
        if isinstance(each, ast.Assert)
        for text in texts(each.test)
        for pair in sorted(neighbours(text) - said)
    ]
    assert not lost, "the formula says it otherwise"


def test_the_attempts_that_a_transaction_makes(load_file, docs, formula):
    attempts = load_file("_modules/crm_transaction.py")._ATTEMPTS
    assert f"{attempts} times at most" in docs[formula / "docs/cib.md"]


def test_the_limits_that_people_are_told(load_file, docs, formula, formula_yaml):
    page, master = (
        docs[formula / "docs/day-two.md"],
        (formula / "_utils/_cmha/master/client.py").read_text(),
    )
    (seconds,) = re.findall(r"^_LONGEST = (\d+)$", master, re.MULTILINE)
    assert f"After {int(seconds) // 60} minutes they give" in page
    fit = (formula / "_utils/_cmha/actions/preflight.py").read_text()
    (look,) = re.findall(r"^_OTHERS_WAIT = (\d+)", fit, re.MULTILINE)
    assert f"If hosts need {look} s more for that than all others" in page
    timeouts = formula_yaml("cmha/defaults.yaml")["timeouts"]
    for name, seconds in timeouts.items():
        assert f"at most {seconds} s (`timeouts:{name}`" in page
    watch = load_file("_beacons/cmha_watch.py")
    assert f"\nMOST={watch._MOST} " in (formula / "cmha/files/alert.sh").read_text()
    assert f"{watch._MOST} at most, while the master is away" in page
    for kind, seconds in watch._REPORTED_AFTER.items():
        rows = re.findall(rf"^\| `{kind}` \|.*$", page, re.MULTILINE)
        assert any(f"{seconds} s or longer" in row for row in rows), f"{kind}: {seconds} s"
    (interval,) = re.findall(
        r"name: cmha_watch\n.*?interval: (\d+)",
        (formula / "cmha/alerts.sls").read_text(),
        re.DOTALL,
    )
    assert f"looks every {interval} seconds for what Pacemaker doesn't know" in page


def test_the_times_of_fencing_and_of_the_servers_own_agent(
    pure, load_file, docs, formula, defaults
):
    fencing, page = docs[formula / "docs/fencing.md"], docs[formula / "docs/day-two.md"]
    short = pure("fencing.short_form")
    assert (
        f"a monitor every {short._OPERATIONS['monitor']['interval'].removesuffix('s')} s" in fencing
    )
    assert (
        f"tries after {short._META['failure-timeout'].removesuffix('min')} min whether" in fencing
    )
    recheck = pure("fencing.devices")._WITH_DEVICES["cluster-recheck-interval"]
    assert f"The pair gets `cluster-recheck-interval: {recheck}`" in fencing
    device = load_file("_modules/crm_forecast.py")._FOR_A_DEVICE
    assert f"makes status up to {device} seconds slower" in " ".join(fencing.split())
    assert f"A fence device that doesn't answer takes {device} seconds more" in page
    started = defaults["agents"]["ocf:cm:server"]["timeouts"]["started"]
    assert f"wait, is {started} with this agent" in docs[formula / "docs/server.md"]


def test_the_times_of_the_agents(docs, formula, defaults):
    server, traps = docs[formula / "docs/server.md"], docs[formula / "docs/traps.md"]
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
    assert line in traps


QUOTED = [
    (
        "day-two.md",
        "no older than the guide's ({})",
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
        "_modules/fencing.py",
        '_TAKES_PLUG = "([^"]+)',
    ),
    (
        "fencing.md",
        "`cms1:5s;cms2:0s`) from {} on",
        "_modules/fencing.py",
        '_TAKES_PLUG = "[^"]+", "([^"]+)',
    ),
    ("fencing.md", "(`port`; from {} on `plug`)", "_modules/fencing.py", '_TAKES_PLUG = .*"(.+)"'),
    (
        "fencing.md",
        "the lower nodeid): by {} s,",
        "_utils/_cmha/pacemaker/fence_agents.py",
        r'^_LATER, .* = "(\d+)s"',
    ),
    (
        "fencing.md",
        "and by {} s if the hosts are virtual machines",
        "_utils/_cmha/pacemaker/fence_agents.py",
        r'^_LATER, .* "(\d+)s"$',
    ),
    ("README.md", "Pacemaker before {} has no", "_modules/cmha.py", '_FIRST_WITH_ALERTS = "(.+)"'),
    ("server.md", "(a parameter, {})", "cmha/files/server.jinja", r"^STARTING=.*:-(\d+)"),
    (
        "quorum-device.md",
        "TCP {} must be open",
        "_utils/_cmha/corosync/totem.py",
        r"^QNETD_PORT = (\d+)",
    ),
    (
        "day-two.md",
        "That counts for {} s:",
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
    assert f"they differ by less than {doubts._APART // 1000} s" in page
    assert f"`pcmk_delay_max` is under {doubts._APART_BY_CHANCE // 1000} s" in page


def test_what_a_busy_host_and_a_root_beacon_may_do(load_file, docs, formula):
    page = docs[formula / "docs/day-two.md"]
    words = {3: "three", 10: "ten"}
    assert f"has up to {words[load_file('_modules/bounded.py')._BUSIEST]} times as long" in page
    often = round(1 / load_file("_modules/cmha_move.py")._PAUSE)
    assert f"{words[often]} times a second" in page
    largest = load_file("_beacons/cmha_alerts.py")._LARGEST // 1024
    assert f"reads at most {largest} KiB of it" in (formula / "SECURITY.md").read_text()


def test_every_answer_of_a_host_is_described(pure, formula):
    """Each field, where people look for it: ``salt '*' sys.doc cmha_host``."""
    tree = ast.parse((formula / "_modules/cmha_host.py").read_text())
    described = {each.name: ast.get_docstring(each) for each in tree.body if hasattr(each, "args")}
    for function, shape in pure("master.answers").SHAPES.items():
        module, _, name = function.partition(".")
        if module == "cmha_host" and name != "plan":
            missing = [field for field in shape if f"``{field}``" not in described[name]]
            assert not missing, f"write into the docstring of {function}"


def test_hosts_are_asked_with_the_masters_environment(formula):
    """Else one that compiles pillar anew, or reads the formula's files, answers from its own."""
    text = (formula / "_utils/_cmha/master/client.py").read_text()
    told = set(
        re.findall(r'"(\w+\.\w+)"', text.partition("_IN_AN_ENVIRONMENT = (")[2].partition(")")[0])
    )
    asked = "".join(path.read_text() for path in formula.glob("_utils/cmha_*.py"))
    missing = [
        f"{path.stem}.{each.name}"
        for path in formula.glob("_modules/*.py")
        for each in ast.parse(path.read_text()).body
        if isinstance(each, ast.FunctionDef)
        and "pillarenv" in {argument.arg for argument in each.args.args}
        and f'"{path.stem}.{each.name}"' in asked
        and f"{path.stem}.{each.name}" not in told
    ]
    assert not missing, "write into _IN_AN_ENVIRONMENT of _utils/_cmha/master/client.py"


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


def test_pure_rooms_import_pure_rooms(formula):
    """Those that the map has under this name need no host and no master."""
    _, _, after = (formula / "docs/modules.md").read_text().partition("## Pure functions")
    pure_ones = set(rooms(after.partition("\n## ")[0]))
    everything = {path.stem for path in formula.glob("_utils/*.py")}
    impure = [
        f"{room}: {imported}"
        for room in sorted(pure_ones & everything)
        for imported in imports(formula / f"_utils/{room}.py")
        if imported in everything - pure_ones
    ]
    assert len(pure_ones) > 40
    assert not impure


@pytest.mark.parametrize("kind", ["_modules", "_states", "_runners", "_beacons"])
def test_no_utility_is_given_a_function_that_needs_salt(formula, kind):
    """Salt's loader has no ``__salt__`` and no ``__utils__`` for one that is called from a utility."""
    for path in sorted((formula / kind).glob("*.py")):
        tree = ast.parse(path.read_text())
        own = {each.name for each in ast.walk(tree) if isinstance(each, ast.FunctionDef)}
        own -= {
            each.id
            for each in ast.walk(tree)
            if isinstance(each, ast.Name) and isinstance(each.ctx, ast.Store)
        }
        given = [
            f"{path.name}:{call.lineno}"
            for call in ast.walk(tree)
            if isinstance(call, ast.Call) and ast.unparse(call.func).startswith("__utils__[")
            for each in (*call.args, *(keyword.value for keyword in call.keywords))
            if isinstance(each, ast.Lambda) or (isinstance(each, ast.Name) and each.id in own)
        ]
        assert given == []


def test_an_example_of_sections_can_be_declared(pure, docs, formula):
    known = {section.key for section in pure("cib.sections").SECTIONS}
    blocks = re.findall(r"```yaml\n(.*?)```", docs[formula / "docs/cib.md"], re.DOTALL)
    examples = [yaml.safe_load(block) for block in blocks]
    examples = [each for each in examples if {key.removesuffix("_sets") for key in each} <= known]
    assert examples
    for each in examples:
        assert pure("cib.declaration").check_whole(each, "pacemaker")

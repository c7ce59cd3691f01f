"""Every link of a page, and every page that the source names, leads somewhere."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
FOLDERS = (".", "docs", "docs/examples", "test/lab", "_utils")
PAGES = sorted(page for folder in FOLDERS for page in (ROOT / folder).glob("*.md"))
# Only README's table of the pages leads there
FOR_CONTRIBUTORS = [ROOT / "CONTRIBUTING.md", ROOT / "docs/design.md"]
MANUAL = sorted({*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")} - set(FOR_CONTRIBUTORS))
# An administrator copies these, or gives them to a program
EXAMPLES = sorted(
    path for path in ROOT.glob("docs/examples/**/*") if path.is_file() and path.suffix != ".md"
)
TO_COPY = [
    *EXAMPLES,
    ROOT / "pillar.example",
    ROOT / "pillar.schema.json",
    ROOT / "cmha/files/prometheus-rules.yaml",
]
# Users meet these: in messages, in sys.doc, in files on their hosts
SOURCES = sorted(
    [*ROOT.glob("_*/**/*.py"), *ROOT.glob("cmha/**/*.*"), ROOT / "pillar.example", *EXAMPLES]
)


def prose(page):
    """A page without its blocks of code, in which a comment looks like a heading."""
    return re.sub(r"^ *```.*?^ *```$", "", page.read_text(), flags=re.DOTALL | re.MULTILINE)


def headings(page):
    return re.findall(r"^#+ (.*)$", prose(page), re.MULTILINE)


def anchor(heading):
    """As GitHub and GitLab name a heading."""
    return re.sub(r"[^\w -]", "", heading.strip().lower()).replace(" ", "-")


def links(page):
    """Those within the repository: what is written, the file, and the anchor."""
    for link in re.findall(r"\]\(([^)\s]+)\)", prose(page)):
        if not re.match(r"[a-z]+:", link):
            file, _, place = link.partition("#")
            yield link, (page.parent / file).resolve() if file else page, place


@pytest.mark.parametrize("page", PAGES, ids=lambda page: str(page.relative_to(ROOT)))
def test_every_link_leads_somewhere(page):
    lost = [
        link
        for link, file, place in links(page)
        if not file.exists() or (place and place not in map(anchor, headings(file)))
    ]
    assert not lost


@pytest.mark.parametrize("page", MANUAL, ids=lambda page: str(page.relative_to(ROOT)))
def test_no_page_of_the_manual_links_into_the_source(page):
    allowed = {*MANUAL, *TO_COPY, *(FOR_CONTRIBUTORS if page == ROOT / "README.md" else ())}
    outside = [link for link, file, _ in links(page) if file not in map(Path.resolve, allowed)]
    assert not outside, "an administrator never needs the source: write the facts into the page"


def test_every_page_is_at_most_two_links_from_the_readme():
    first = {file for _, file, _ in links(ROOT / "README.md") if file.suffix == ".md"}
    second = {file for page in first for _, file, _ in links(page)}
    assert not {page.resolve() for page in ROOT.glob("docs/*.md")} - first - second


def test_the_index_has_every_page():
    index = ROOT / "docs/README.md"
    listed = {file for _, file, _ in links(index)}
    assert not {page.resolve() for page in MANUAL if page.parent != ROOT and page != index} - listed


def test_the_index_of_the_examples_has_every_example():
    listed = {file for _, file, _ in links(ROOT / "docs/examples/README.md")}
    assert EXAMPLES
    assert not set(map(Path.resolve, EXAMPLES)) - listed


def test_every_page_and_section_that_the_source_names_is_there():
    """As in ``see docs/fencing.md, More devices``."""
    pages = {page.name: page for page in PAGES if ROOT in (page.parent, page.parent.parent)}
    named = [
        (source.name, name, section)
        for source in SOURCES
        for name, section in re.findall(
            r'([\w-]+\.md)\b(?:,\s+"?([A-Z]\w*(?: [A-Za-z]+(?:\'s)?)*))?', source.read_text()
        )
    ]
    lost = [
        (source, name, section)
        for source, name, section in named
        if name not in pages or (section and section not in headings(pages[name]))
    ]
    assert named
    assert not lost

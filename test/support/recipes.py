"""What the documentation tells people to write into their pillar, and into other files."""

import re
import textwrap
from pathlib import Path

import yaml

_ROOT = Path(__file__).parents[2]
EXAMPLES = _ROOT / "docs/examples"
_BLOCK = re.compile(r"^```yaml\n(.*?)^```$", re.DOTALL | re.MULTILINE)
_MESSAGE = re.compile(
    r"^( +)-----BEGIN PGP MESSAGE-----\n.*?-----END PGP MESSAGE-----\n", re.DOTALL | re.MULTILINE
)


def fencing():
    """Each recipe of docs/fencing.md, the setting ``fencing``, by its agent."""
    said = [
        each
        for block in pillars_on("docs/fencing.md")
        for each in (block, *block.get("pairs", {}).values())
    ]
    declared = [each["fencing"] for each in said if "fencing" in each]
    return {each["agent"]: each for each in declared if "agent" in each}


def sbd():
    """The two recipes of SBD, each the whole of a pair: with a disk, and without one."""
    pairs = [each["pairs"]["cms"] for each in pillars_on("docs/fencing.md") if "pairs" in each]
    return [each for each in pairs if "sbd" in each.get("fencing", {})]


def readme():
    """The whole pillar of README's site."""
    return pillar("smallest")


def pillar(name):
    """An example of docs/examples/pillar."""
    return yaml.safe_load((EXAMPLES / f"pillar/{name}.sls").read_text())


def example():
    """pillar.example with its defaults in force: they are the comments without a blank after the sign."""
    text = (_ROOT / "pillar.example").read_text()
    return re.sub(r"^( *)#(?=\w)", r"\1", text, flags=re.MULTILINE)


def first():
    """The recipe that people see first, in docs/install.md."""
    return pillar("ipmi")["cmha"]["fencing"]


def production():
    """The last section of docs/install.md: its three commands, and the pillar that it links."""
    (commands,) = blocks("docs/install.md", "Go to production", "sh")
    return commands.splitlines(), (EXAMPLES / "pillar/production.sls").read_text()


def paste(pillar, messages):
    """The pillar with these PGP messages for those that it only hints at, in their order."""
    messages = iter(messages)
    return _MESSAGE.sub(lambda found: textwrap.indent(next(messages), found[1]), pillar)


def in_pacemakers_words(key):
    """What a pair says in Pacemaker's words, in the recipe that has this below ``pacemaker``."""
    pairs = [each["pairs"]["cms"] for each in pillars_on("docs/fencing.md") if "pairs" in each]
    (found,) = (each for each in pairs if key in str(each.get("pacemaker")))
    return found


def for_clients(heading):
    """The text of what a recipe of docs/recipes.md has people add to their pillar."""
    if heading != "A floating IP":
        (found,) = blocks("docs/recipes.md", heading, "yaml")
        return found
    pairs = {
        name: {key: pair[key] for key in ("client_address", "pacemaker")}
        for name, pair in pillar("floating-ip")["cmha"]["pairs"].items()
    }
    return yaml.safe_dump({"cmha": {"pairs": pairs}}, sort_keys=False)


def state(name):
    """The text of an example of docs/examples/states."""
    return (EXAMPLES / f"states/{name}.sls").read_text()


def blocks(page, heading, language):
    sections = (_ROOT / page).read_text().split("\n## ")
    (section,) = (each for each in sections if each.startswith(f"{heading}\n"))
    return re.findall(rf"^```{language}\n(.*?)^```$", section, re.DOTALL | re.MULTILINE)


def in_the_lab(text):
    """A recipe with the lab's network for that of the documentation."""
    return text.replace("10.1.0.", "192.0.2.")


def pillars_on(page):
    """What a page has of the pillar ``cmha``."""
    text = (_ROOT / page).read_text()
    found = [block for block in _BLOCK.findall(text) if block.startswith("cmha:")]
    return [yaml.safe_load(block)["cmha"] for block in found]


def parameters(recipe):
    """The names of all parameters that a recipe gives the agent, and not Pacemaker."""
    names = {*recipe["params"], *(name for own in recipe["nodes"].values() for name in own)}
    return {name for name in names if not name.startswith("pcmk_")}

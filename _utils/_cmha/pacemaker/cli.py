"""
What Pacemaker's command line tools say and take.
"""

import os
import re
from xml.parsers import expat

# What getopt says of an option that a tool doesn't know; the exit code may be 0 all the same
_UNKNOWN_OPTION = ("unrecognized option", "invalid option", "Unknown option")

# How a tool that answers in XML ends
_OUTCOME = re.compile(r'<status code="[1-9]\d*" message="([^"]*)"')


def said(answer):
    """
    What a command says about its failure, without the XML that some show: it may hold secrets.

    answer
        What ``bounded.run`` returned.
    """
    lines = (answer["stderr"] or answer["stdout"]).splitlines()
    text = " ".join(line.strip() for line in lines if line.strip() and "<" not in line)
    outcome = _OUTCOME.search(answer["stdout"])
    return text[:500] or (outcome.group(1) if outcome else f"exit code {answer['retcode']}")


def is_unknown(answer):
    """
    Whether a tool doesn't know an option. Pacemaker 1.1's then print their help, and exit with 0.

    answer
        What ``bounded.run`` returned.
    """
    text = answer["stderr"] + answer["stdout"]
    return any(words in text for words in _UNKNOWN_OPTION)


def is_xml(text: str) -> bool:
    """Whether a tool has printed one whole document, and nothing else."""
    try:
        expat.ParserCreate().Parse(text, True)
    except (expat.ExpatError, ValueError):
        return False
    return True


def is_whole_cib(text: str) -> bool:
    return "<cib" in text and is_xml(text)


def how_to_start(host):
    """
    What to do where no cluster runs. By hand, nobody would look for the cause, nor at the host's firewall.

    host
        Minion id.
    """
    return (
        f"on the master, run salt-run cmha.rejoin node={host} to see why, and add confirm=True to start the "
        "cluster"
    )


# When nothing runs unseen that would be started a second time
ALL_IS_SEEN = (
    "crm_mon -1 shows both nodes online, or the missing node is "
    "powered off and will stay off for now"
)


def by_hand_out_of_maintenance(resume="salt-run cmha.resume PAIR"):
    """
    How a person takes a cluster out of the maintenance mode that cmha has entered.

    resume
        That command, for the pair.
    """
    return (
        f"To end maintenance mode manually, first check that {ALL_IS_SEEN}; then run {resume} force=True "
        "confirm=True"
    )


def on_a_file():
    """
    Whether the tools work on a CIB in a file in place of a cluster.

    Source: ``cibadmin(8)``.
    """
    return "CIB_file" in os.environ

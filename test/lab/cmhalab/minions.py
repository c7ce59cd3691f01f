"""Salt in the lab: which minions answer, and whether they have the formula's modules."""

from . import inside
from .settings import CHECKOUT_ON_MASTER, MASTER, LabError

PATIENCE = 600  # a slow machine needs some minutes

# Before a command of Salt's on the master: see warm_salt.py
WARM = "warm"


def target(lab, hosts):
    """These hosts, as `salt -L` takes them."""
    return ",".join(map(lab.minion_id, hosts))


def wait_for(lab, hosts):
    """Waits until every host's minion answers the master."""
    if not hosts:
        return
    ask = (f"{CHECKOUT_ON_MASTER}/test/lab/answering.py", str(PATIENCE), target(lab, hosts))
    said = inside.run(lab, MASTER, WARM, *ask)
    silent = said.rpartition("silent:")[2].strip()  # Salt itself may have said something above
    if silent:
        raise LabError(f"Salt on {silent} doesn't answer the master within {PATIENCE} s")


def sync(lab, hosts):
    """Gives master and minions the formula's modules as the checkout has them now."""
    inside.run(lab, MASTER, WARM, "salt-run", "saltutil.sync_all")
    if hosts:
        inside.run(lab, MASTER, WARM, "salt", "-L", target(lab, hosts), "saltutil.sync_all")

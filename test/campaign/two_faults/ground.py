"""The site on which a round begins: whole, fenced, quick to mend itself, and with no memory of the last."""

import healing
import whole_site
from cmhalab import orders
from labs import HOSTS

# For which cmha.recover waits for a start. A stand-in needs less than ten.
_STARTED_SECONDS = 45
SETTINGS = {"LAB_CM": "7", "LAB_BMC": "yes", "LAB_HOSTS": " ".join(HOSTS)}


def put_back(lab):
    """Boots the lab if it isn't up."""
    if lab.begins:
        for host in HOSTS:  # a BMC isn't on its host's disk
            orders.ask(lab.touched(), "bmc", host, how={})
    lab.put_back("site")
    whole_site.wait_until_whole(lab)
    pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    shorter = pillar.replace("timeouts: {", f"timeouts: {{started: {_STARTED_SECONDS}, ")
    lab.write("master", "/srv/pillar/cmha.sls", shorter)
    healing.shorten(lab)


def choose(lab, case, standby):
    """What a person has done before the faults."""
    if case.has_left:
        lab.on("master", "warm", "salt-run", "cmha.leave", standby, "confirm=True")
    if case.is_paused:
        lab.on("master", "warm", "salt-run", "cmha.pause", case.pair, "confirm=True")

"""What the tests of a newer Salt and of another cmha do with a running pair."""

from contextlib import contextmanager

from day_two import active_node, orchestrated, peer
from labs import CMS, booted_pair
from older_formula import ON_MASTER, archive, serve
from recovering import server_pid


@contextmanager
def untouched(lab):
    """The server answers every question, and no process of it ends or begins."""
    before = lab.on(active_node(lab), "pidof", "corosync", "pacemakerd"), server(lab)
    with lab.client() as seen:
        yield
    assert (seen["asked"] > 20, seen["missed"]) == (True, [])
    assert (lab.on(active_node(lab), "pidof", "corosync", "pacemakerd"), server(lab)) == before


def server(lab):
    pid = server_pid(lab, active_node(lab))
    assert pid
    return pid


def highstates(lab):
    """What changed, by host."""
    applied = lab.state(CMS)
    for host, states in applied.items():
        assert all(each["result"] for each in states.values()), (host, states)
    return {
        host: [name for name, each in states.items() if each["changes"]]
        for host, states in applied.items()
    }


def it_fails_over(lab):
    for _ in CMS:
        code, data = lab.runner("cmha.failover", "cms", f"to={peer(active_node(lab))}")
        assert (code, data["error"]) == (0, None)
    lab.run("activity.py")


@contextmanager
def built_by(release, name):
    """With Cloudera Manager 7, cmha's own resource agent and its healer are replaced too."""
    formula = archive(release)
    with booted_pair(name, LAB_CM="7") as lab:
        serve(lab, ON_MASTER, formula)
        orchestrated(lab)
        yield lab


def sync(lab):
    lab.on("master", "salt-run", "saltutil.sync_all")
    lab.salt(CMS, "saltutil.sync_all")

"""Which hosts are given up, by what they say when Salt asks whether they still work."""

import re
from types import SimpleNamespace

import pytest

ROUND = 10  # seconds from one question to the next


class Client:
    """Salt's client, on a bus with ``events``. Its questions have the job ids 0, 1, …"""

    def __init__(self):
        self.events, self.asked = [], 0
        self.event = SimpleNamespace(get_event=self._get_event)

    def _get_event(self, tag, **_):
        found = [each for each in self.events if re.search(tag, each["tag"])]
        return self.events.pop(self.events.index(found[0])) if found else None

    def gather_job_info(self, *_):
        self.asked += 1
        return {"jid": str(self.asked - 1)}


SAYS = {
    "w": {"id": "h1", "return": {"jid": "7"}},  # it works
    "l": {"id": "h1", "return": {"jid": "7"}},  # so it says, to the question before
    "n": {"id": "h1", "return": {}},  # it doesn't
    "o": {"id": "h2", "return": {"jid": "7"}},  # another one does
    "-": {},
}


@pytest.mark.parametrize(
    ("timeout", "said", "given_up"),
    [
        (5, "wwww", "...."),
        (5, "----", "..xx"),
        (5, "nnnn", "..xx"),
        (5, "oooo", "..xx"),
        (5, "-w---", "....x"),
        (5, "--w-", "..x."),
        (5, "-lllll", "......"),
        (35, "w-----", "....xx"),
    ],
)
def test_a_host_is_given_up_while_it_leaves_unsaid_that_it_works(
    pure, clock, timeout, said, given_up
):
    bus, client, told = pure("master.bus"), Client(), []
    bus.time = clock
    bus.Listener(client, ["h1"], timeout, told.append)
    for each in said:
        # Salt may have left it out: its key was deleted, or its answer was an error
        jid = int(client.gather_job_info("7", ["h2"], "list")["jid"]) - (each == "l")
        event = {"tag": f"salt/job/{jid}/ret/h", "data": SAYS[each]}
        client.events.append(event)
        if each != "l":
            assert next(client.get_returns_no_block(f"salt/job/{jid}")) == event
        clock.sleep(ROUND)
    assert "".join("x" if "h1" in each else "." for each in told) == given_up

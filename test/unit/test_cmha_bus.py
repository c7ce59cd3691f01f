"""Which hosts are given up, by what they say when Salt asks whether they still work."""

from types import SimpleNamespace

import pytest


class Client:
    """Salt's client, on a bus with ``events``."""

    def __init__(self):
        self.events = []
        self.event = SimpleNamespace(get_event=lambda **_: self.events.pop(0))

    def gather_job_info(self, jid, tgt, tgt_type):
        return {"jid": f"{jid} on {tgt_type} {tgt}"}


WORKS, DOES_NOT = {"id": "h1", "return": {"jid": "7"}}, {"id": "h1", "return": {}}


@pytest.mark.parametrize(
    ("said", "given_up"),
    [
        ([WORKS, WORKS, WORKS], "...."),
        ([{}, {}, {}], "..xx"),
        ([DOES_NOT, DOES_NOT, DOES_NOT], "..xx"),
        ([{}, WORKS, {}], "...."),
        ([{}, {}, WORKS], "..x."),
        ([{**WORKS, "id": "h2"}] * 3, "..xx"),
    ],
)
def test_a_host_is_given_up_while_it_has_not_said_twice_that_it_works(pure, said, given_up):
    client, told = Client(), []
    pure("cmha_bus").Listener(client, told.append)
    for data in [*said, {}]:
        assert client.gather_job_info("7", ["h1"], "list") == {"jid": "7 on list ['h1']"}
        client.events.append({"data": data})
        assert next(client.get_returns_no_block("salt/job/8")) == {"data": data}
    assert told == [{"h1"} if each == "x" else set() for each in given_up]

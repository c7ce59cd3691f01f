"""
How Salt's client hears of a job on the master's event bus.

Source: ``LocalClient.get_iter_returns`` of Salt 3006 and 3008.
"""

import time
from collections import Counter

# Seconds for which the bus is read without a rest
_LISTEN = 0.05

# How often a host has to leave it unsaid that it still works. Of a job for it alone, once is enough for Salt.
_ROUNDS = 2


def __virtual__():
    return True


class Listener:
    """
    Listens for a client, in the place of two of its methods.

    client
        Salt's ``LocalClient``, for one job.
    given_up
        What is called with the hosts that no longer say that they work at the job, each time that Salt asks
        them. Salt itself waits for those as long as any other host works.
    """

    def __init__(self, client, given_up):
        self._client, self._given_up = client, given_up
        self._unsaid = Counter()
        client.get_returns_no_block, client.gather_job_info = self._events, self._ask_who_works

    def _events(self, tag, match_type=None):
        """A job's events, and ``None`` when there has been none for a moment. Salt's own rests after each
        event that is somebody else's: where a hundred come in a second it falls behind, and takes hosts for
        silent whose answers it hasn't read yet."""
        while True:
            end, event = time.monotonic() + _LISTEN, None
            while event is None and time.monotonic() < end:
                # as Salt asks itself, so that a salt-master that stops or restarts meets nothing new
                event = self._client.event.get_event(
                    tag=tag, match_type=match_type, full=True, no_block=True
                )
            if event and event["data"].get("return"):
                del self._unsaid[event["data"].get("id")]
            yield event

    def _ask_who_works(self, jid, hosts, *arguments, **options):
        self._given_up({host for host in hosts if self._unsaid[host] >= _ROUNDS})
        self._unsaid.update(hosts)
        return type(self._client).gather_job_info(self._client, jid, hosts, *arguments, **options)

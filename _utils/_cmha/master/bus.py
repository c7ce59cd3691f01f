"""
How Salt's client hears of a job on the master's event bus.
"""

import time

from _cmha.util import salt_internals

# Seconds for which the bus is read without a rest
_LISTEN = 0.05

# How often a host has to leave it unsaid that it still works. Of a job for it alone, once is enough for Salt.
_ROUNDS = 2


class Listener:
    """
    Listens for a client, in the place of two of its methods.

    client
        Salt's ``LocalClient``, for one job.
    hosts
        The minion ids that the job is for.
    timeout
        The job's: the seconds for which Salt waits after a host's last word, at least.
    given_up
        What is called with the hosts that no longer say that they work at the job, each time that Salt asks
        them. Salt itself waits for those as long as any other host works.
    """

    def __init__(self, client, hosts, timeout, given_up):
        self._client, self._timeout, self._given_up = client, timeout, given_up
        self._questions = []  # their job ids
        # by host: when it has spoken last, and how often all had been asked by then
        self._last_word = dict.fromkeys(hosts, (time.monotonic(), 0))
        salt_internals.replace_listening(client, self._events, self._ask_who_works)

    def _events(self, tag, match_type=None):
        """A job's events, and ``None`` when there has been none for a moment. Salt's own rests after each
        event that is somebody else's: where a hundred come in a second it falls behind, and takes hosts for
        silent whose answers it hasn't read yet."""
        while True:
            end, event = time.monotonic() + _LISTEN, None
            while event is None and time.monotonic() < end:
                event = self._next(tag, match_type)
            yield event

    def _next(self, tag, match_type):
        event = salt_internals.next_event(self._client, tag, match_type)
        if event and event["data"].get("return"):
            self._last_word[event["data"].get("id")] = time.monotonic(), len(self._questions)
        return event

    def _ask_who_works(self, *question, **options):
        self._hear_late_answers()
        self._given_up(
            {
                host
                for host, (when, asked) in self._last_word.items()
                if len(self._questions) - asked >= _ROUNDS
                and time.monotonic() - when >= self._timeout
            }
        )
        sent = salt_internals.ask_who_works(self._client, *question, **options)
        self._questions.append(sent.get("jid", "none"))
        return sent

    def _hear_late_answers(self):
        """Salt reads only the answers to its last question."""
        tag = f"salt/job/({'|'.join(self._questions)})/"
        while self._questions and self._next(tag, "regex"):
            pass

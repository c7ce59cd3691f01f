"""What is true in the lab while a round goes on. Nothing here asks cmha."""

import contextlib
import threading
import time

import balancer
import whole_site
from cmhalab import orders, waiting
from cmhalab.settings import LabError
from healing import PAIRS

from two_faults.seen import Question, Service

_BETWEEN_QUESTIONS = 0.5
# Longer than a monitor's interval of 30, and than healing takes to see a lack and wait it out
_QUIET_SECONDS = 50
_AT_WORK = "timeout 5 crm_mon -1 | grep -Eq 'Starting|Stopping|Pending Fencing'"
# No fault ends this role alone
_EVENT_SERVER = f"timeout 2 bash -c 'cat </dev/tcp/{balancer.ADDRESS}/7184' | grep -qx events"
_UNPAUSED = (
    "cib=$(timeout 5 cibadmin --query --scope crm_config) &&"
    """ ! echo "$cib" | grep 'name="maintenance-mode"' | grep -q 'value="true"'"""
)


class Watch:
    """From its making on. ``pair`` is the one that the faults strike."""

    def __init__(self, lab, pair):
        self._lab, self._pair = lab, pair
        self._began = time.monotonic()
        self._questions = {each: [] for each in PAIRS}
        self.clustered, self.unpaused = set(), set()

    @contextlib.contextmanager
    def clients(self):
        """One for each pair, that asks again and again."""
        over = threading.Event()
        threads = [threading.Thread(target=self._ask, args=(pair, over)) for pair in PAIRS]
        for thread in threads:
            thread.start()
        try:
            yield
        finally:
            over.set()
            for thread in threads:
                thread.join()

    def _ask(self, pair, over):
        while not over.is_set():
            asked = time.monotonic()
            is_whole = whole_site.is_served(self._lab, pair)
            is_answered = is_whole or (pair == "mgmt" and self._is_event_server_there())
            self._questions[pair].append(Question(asked, time.monotonic(), is_answered, is_whole))
            over.wait(_BETWEEN_QUESTIONS)

    def _is_event_server_there(self):
        return self._lab.code("master", "sh", "-c", _EVENT_SERVER) == 0

    def services(self):
        lives = self._lab.active(self._began)
        return {
            pair: Service([each for each in lives if each.host in hosts], self._questions[pair][:])
            for pair, hosts in PAIRS.items()
        }

    def served(self):
        """The pairs whose clients get all answers now, or as soon as HAProxy has caught up."""
        since = time.monotonic()

        def answered():
            return [
                pair
                for pair, questions in self._questions.items()
                if any(each.is_whole and each.asked > since for each in questions)
            ]

        with contextlib.suppress(LabError):
            waiting.wait_until(lambda: answered() == list(PAIRS), whole_site.LAG_SECONDS, str)
        return answered()

    def living(self):
        """By host that has power, how often it has got it. One that stays off has lost its cable."""
        return {
            host: each["boots"]
            for host, each in orders.ask(self._lab.touched(), "hosts").items()
            if each["state"] != "off" and not each["cut"]
        }

    def look_at_clusters(self):
        self.clustered.update(self._hosts_where("pidof corosync"))
        self.unpaused.update(self._hosts_where(_UNPAUSED))

    def wait_for_rest(self, seconds):
        """Until nothing has changed for a while and Pacemaker is not at work, or so many seconds are over."""
        end, since, last = time.monotonic() + seconds, time.monotonic(), None
        while time.monotonic() < end:
            now = (self._beating(), self.living())
            if now != last:
                since, last = time.monotonic(), now
            elif time.monotonic() - since > _QUIET_SECONDS and not self._hosts_where(_AT_WORK):
                return
            time.sleep(2)

    def _beating(self):
        """A role that supervisord starts again and again, or a busy machine, is no change."""
        return {(each.service, each.host) for each in self._lab.active(time.monotonic() - 4)}

    def _hosts_where(self, condition):
        found = []
        for host in PAIRS[self._pair]:
            with contextlib.suppress(LabError):  # it is off
                if self._lab.code(host, "sh", "-c", condition) == 0:
                    found.append(host)
        return found

"""A master whose hosts answer from a table, for the tests of what is done to a pair."""

import contextlib

from _cmha.master.client import HostError, Master

PAIR = {
    "pair": "cms",
    "role": "server",
    "cluster_name": "cmf",
    "resource": "cm",
    "service": "cm-service",
    "port": 7180,
    "timeouts": {"online": 5, "started": 6},
    "start_on_boot": "never",
    "device": None,
    "has_fence_devices": False,
    "leaves_off": [],
    "qnetd": None,
    "finds_device": False,
    "nodes": [
        {"id": "h1", "name": "cms1", "address": "192.0.2.11"},
        {"id": "h2", "name": "cms2", "address": "192.0.2.12"},
    ],
}

# What only looks.
LOOKS = (
    "cmha_host.health", "cmha_host.pending", "cmha_host.plan", "cmha_look.everything",
    "cmha_causes.up", "cmha_causes.causes", "cmha_causes.why_fenced",
    "cmha_host.packets", "cib_disk.is_new", "cmha_fencing.on",
    "crm.plan", "crm.feature_set", "crm.version", "crm.running", "crm.started",
    "crm_resource.wait", "crm_resource.comes_up", "crm_forecast.after_move", "crm_forecast.after_return",
    "crm_forecast.unfenced", "crm_forecast.ended_alone", "crm.agent",
    "cmha_fencing.missing_passwords", "cmha_maintenance.status", "cmha_restart.effects",
    "cmha_corosync.pending", "cmha_daemons.not_in_repositories", "service.status", "test.ping",
    "saltutil.is_running", "cmha_api.inventory", "cmha_pause.read_notes", "cmha_pause.look_at_server",
    "cmha_pause.is_saved",
)  # fmt: skip


class FakeMaster(Master):
    """
    Takes the place of ``cmha_master.Master``.

    ``answers`` has by function a value, or what is called with the host, the arguments and the options.
    ``asked`` lists all that hosts were asked, ``actions`` what of it changes something.
    """

    def __init__(self, answers):
        super().__init__({})
        self.answers = answers
        self.asked, self.actions, self.steps = [], [], []

    def __call__(self, opts, patience=None, longest=None):
        return self

    def ask(self, hosts, function, *arguments, **options):
        self._note(function, hosts, arguments, options)
        return {host: self._answer(host, function, arguments, options) for host in hosts}

    def ask_once(self, hosts, function, *arguments, **options):
        return self.ask(hosts, function, *arguments, **options)

    def hurried(self):
        return self

    def need_rest(self, hosts):
        self.asked.append(("state.running", *hosts))

    def apply(self, hosts, *sls, **options):
        self._note(" ".join(sls), hosts, (), options)
        for host in hosts:
            failed = self._answer(host, "test run" if options.get("test") else sls[0], (), options)
            if failed:
                raise HostError(f"{host}: {failed}")

    @contextlib.contextmanager
    def announced(self, site, pair, action, what, hosts):
        self.steps.append((site, pair, action, what))
        yield {}

    @contextlib.contextmanager
    def printed(self, line, at_once=False):
        yield

    def _note(self, what, hosts, arguments, options):
        looks = what in LOOKS or options.get("test")
        self.asked.append((what, *arguments))
        if not looks:
            self.actions.append(f"{what} {'+'.join(hosts)}")

    def _answer(self, host, function, arguments, options):
        answer = self.answers.get(function)
        if not callable(answer):
            return answer
        try:
            return answer(host, *arguments, **options)
        except HostError as error:
            return error

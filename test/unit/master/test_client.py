"""What the master asks of hosts."""

import contextlib
import socket
import sys
import threading
import types
from types import SimpleNamespace

import facts
import pytest
import salt.config
from salt.exceptions import SaltClientError

OPTS = {"sock_dir": "/nonexistent"}


class Client:
    """Salt's client: full returns by minion id."""

    def __init__(self, *returns):
        self.returns = list(returns)
        self.jobs, self.returners = [], {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def cmd_cli(self, *job, **options):
        self.jobs.append((*job, options))
        for host, each in (self.returns.pop(0) if self.returns else {}).items():
            yield {host: each}


@pytest.fixture
def master(pure, clock, monkeypatch):
    """The module, with ``master.hear(*returns)`` for what a job brings."""
    module = pure("master.client")

    def hear(*returns):
        client = Client(*returns)
        monkeypatch.setattr("salt.client.get_local_client", lambda mopts: client)
        return client

    module.hear = hear
    module.time = clock
    return module


def test_each_question_has_a_client_of_its_own(master, monkeypatch):
    """One that was made before salt-master restarted has a key that is refused."""
    made = []

    def make(mopts):
        made.append(Client())
        made[-1].opts, made[-1].event = mopts, SimpleNamespace(close_pub=lambda: None)
        return made[-1]

    monkeypatch.setattr("salt.client.get_local_client", make)
    for _ in range(2):
        master.ask(OPTS, ["h1"], "m.f")
    assert [len(client.jobs) for client in made] == [1, 1]


@pytest.mark.parametrize("function", ["m.f", "cmha_host.health"])
def test_a_line_names_the_hosts_that_have_not_answered(master, monkeypatch, function):
    waits = []
    monkeypatch.setattr(
        "_cmha.master.progress._Step.tell_until", lambda step, over: waits.append(step.waiting)
    )

    def cmd_cli(*_, **__):
        for host in ("h2", "h1"):
            waits.append(set(waits[0]))
            yield {host: returned(True)}
        waits.append(set(waits[0]))

    master.hear().cmd_cli = cmd_cli
    monkeypatch.setattr("threading.Thread.start", threading.Thread.run)
    monkeypatch.setattr("threading.Thread.join", lambda _: None)
    at_a_terminal = master.Master({"__cli": "salt-run"})
    with at_a_terminal.printed("status"):
        at_a_terminal.ask_once(["h1", "h2", "h3"], function)
    assert waits == [set(), {"h1", "h2", "h3"}, {"h1", "h3"}, {"h3"}]


def returned(value, retcode=0):
    return {"ret": value, "retcode": retcode}


# --- answers -------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("number", "function", "seconds"),
    [(9, "m.f", (None, None)), (100, "m.f", (15, 15)), (1000, "state.apply", (130, 60))],
)
def test_many_hosts_have_more_time(master, number, function, seconds):
    client = master.hear({})
    master.Master({"timeout": 5}).ask_once([f"h{each}" for each in range(number)], function)
    ((*_, how),) = client.jobs
    assert (how.get("timeout"), how.get("gather_job_timeout")) == seconds


def test_so_have_few_while_many_sites_are_at_work(master, monkeypatch):
    client = master.hear({})
    monkeypatch.setattr("_cmha.master.batching.how_many", lambda: 250)
    master.Master({"timeout": 5}).ask_once(["h1"], "cmha_host.health")
    ((*_, how),) = client.jobs
    assert (how["timeout"], how["gather_job_timeout"]) == (55, 35)


def test_the_end_of_a_job_takes_no_module_from_who_loads_one(master, tmp_path, monkeypatch):
    """Another thread may be in the middle of that: Salt's client forgets what all loaders have loaded."""
    opts = {**salt.config.client_config(str(tmp_path / "master")), "ret_port": None}
    loaded = {
        name: types.ModuleType(name)
        for kind in ("module", "returner", "utils")
        for name in [f"salt.loaded.int.{kind}.cmha_test_{kind}"]
    }
    for name, module in loaded.items():
        monkeypatch.setitem(sys.modules, name, module)
    full = [{"h1": returned(True)}]
    monkeypatch.setattr("salt.client.LocalClient.cmd_cli", lambda *_, **__: full)
    assert master.Master(opts).ask_once(["h1"], "m.f") == {"h1": True}
    assert loaded.items() <= sys.modules.items()


@pytest.mark.parametrize("value", [True, False, None, 0, "", [], {}, {"a": 1}, "text", ["x"]])
def test_an_answer_is_an_answer(master, value):
    client = master.hear({"h1": returned(value)})
    assert master.ask({}, ["h1"], "m.f", 1, b=2) == {"h1": value}
    assert client.jobs == [
        (["h1"], "m.f", (1,), {"kwarg": {"b": 2}, "tgt_type": "list", "expect_minions": False})
    ]


SILENT = (
    "h1 doesn't answer this master; check that the host is up and that its salt-minion is running"
)


@pytest.mark.parametrize(
    ("full", "said"),
    [
        (None, SILENT),
        (False, SILENT),
        ({}, SILENT),
        ({"ret": "x"}, SILENT),
        ({"out": "no_return", "ret": "Minion did not return. [No response]"}, SILENT),
        (returned("Minion did not return. [Not connected]"), SILENT),
        (
            returned("'m.f' is not available.", 254),
            "h1 doesn't have cmha's modules, or has older ones that can't answer m.f; run salt-run "
            "cmha.preflight, which syncs cmha's modules to that host",
        ),
        (
            returned("Passed invalid arguments to m.f: f() got 2 arguments\n\n    Its text.\n", 1),
            "h1 seems to have modules of a different cmha version, because m.f returned an unexpected "
            "result: Passed invalid arguments to m.f: f() got 2 arguments; run salt h1 saltutil.sync_all",
        ),
        (returned("ERROR: no memory", 1), "h1: no memory"),
        (returned("ERROR: h1: no memory", 1), "h1: no memory"),
        (returned("ERROR: crm on h1 says no", 1), "h1: crm on h1 says no"),
        (returned("ERROR: h10 has no memory", 1), "h1: h10 has no memory"),
        (
            returned("The minion function caused an exception", 1),
            "h1: The minion function caused an",
        ),
        (
            returned(
                "The minion function caused an exception: Traceback (most recent call last):\n"
                "  File \"x\"\nIsADirectoryError: [Errno 21] Is a directory: '/x'\n",
                1,
            ),
            "h1: m.f failed with IsADirectoryError: [Errno 21] Is a directory: '/x'; see the salt-minion log",
        ),
        # of another function
        (returned("'pkg.version' is not available.", 1), "h1: 'pkg.version' is not available."),
    ],
)
def test_what_is_no_answer_is_error_in_one_line(master, full, said):
    master.hear({"h1": full, "h2": returned(2)})
    answers = master.ask({}, ["h1", "h2"], "m.f")
    assert isinstance(answers["h1"], master.HostError)
    assert str(answers["h1"]).startswith(said)
    assert answers["h2"] == 2


@pytest.mark.parametrize("function", ["state.apply", "saltutil.refresh_pillar", "service.status"])
def test_a_type_error_in_salts_own_function_is_no_other_version_of_cmha(master, function):
    said = f"Passed invalid arguments to {function}: expected str, not list\n\n    Its text.\n"
    master.hear({"h1": returned(said, 1)})
    error = master.ask({}, ["h1"], function)["h1"]
    assert [(each.code, each.host) for each in error.findings] == [("host-error", "h1")]
    assert "expected str, not list" in str(error) and "Its text" not in str(error)


def test_a_host_whose_key_is_not_accepted(master, accepted):
    accepted["minions"] = ["h1"]
    master.hear({})
    answers = master.ask({}, ["h1", "h2"], "m.f")
    assert str(answers["h1"]) == SILENT
    assert str(answers["h2"]).startswith("h2 has no accepted key on this master")
    assert "for a rejected key, add --include-rejected and restart salt-minion on that host" in str(
        answers["h2"]
    )
    assert [each.state for each in answers.values()] == ["silent", "no key"]


def test_a_master_that_takes_no_job(master):
    """Salt's client then raises, each of its reasons in its own way, and may have sent the job before."""
    client = master.hear()
    client.cmd_cli = lambda *_, **__: (_ for _ in ()).throw(
        SaltClientError("Salt request\ntimed out")
    )
    answers = master.ask({}, ["h1", "h2"], "m.f")
    assert {host: (str(each), each.state) for host, each in answers.items()} == {
        host: (
            f"{host} can't be queried, because salt-master doesn't accept jobs (Salt request timed out); "
            "check that salt-master is running, then run salt-run cmha.status; jobs that have already "
            f"started on {host} keep running",
            "no master",
        )
        for host in ("h1", "h2")
    }


@pytest.fixture
def port():
    """A port on which nobody listens, and which nobody else gets meanwhile."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield held


def test_a_master_on_which_nobody_listens_is_told_at_once(master, port, clock):
    client = master.hear({"h1": {"ret": 1, "retcode": 0}})
    opts = {"interface": "127.0.0.1", "ret_port": port.getsockname()[1]}
    line = str(master.ask(opts, ["h1"], "m.f")["h1"])
    assert (
        f"doesn't accept jobs (nothing is listening on 127.0.0.1, port {opts['ret_port']}); check that"
        in line
    )
    assert client.jobs == []
    assert 30 < clock.monotonic() < 32
    port.listen()
    assert master.ask(opts, ["h1"], "m.f") == {"h1": 1}


def test_a_master_that_restarts_is_waited_for(master, port, clock, monkeypatch):
    def sleep(seconds):
        clock.sleep(seconds)
        port.listen()

    monkeypatch.setattr(master, "time", SimpleNamespace(monotonic=clock.monotonic, sleep=sleep))
    master.hear({"h1": {"ret": 1, "retcode": 0}})
    opts = {"interface": "127.0.0.1", "ret_port": str(port.getsockname()[1])}
    assert master.ask(opts, ["h1"], "m.f") == {"h1": 1}


@pytest.mark.parametrize("interface", ["no host of that name", "192.0.2.300"])
def test_what_else_is_wrong_with_an_address_is_salts_to_say(master, interface):
    master.hear({"h1": {"ret": 1, "retcode": 0}})
    assert master.ask({"interface": interface, "ret_port": 4506}, ["h1"], "m.f") == {"h1": 1}


def test_a_host_that_is_missing_in_the_return(master):
    master.hear({})
    assert str(master.ask({}, ["h1"], "m.f")["h1"]) == SILENT


def test_states_that_failed_are_an_answer(master):
    """A return code alone is no error: it comes with data."""
    master.hear({"h1": returned({"a": 1}, 2), "h2": returned(["no"], 1)})
    assert master.ask({}, ["h1", "h2"], "state.apply") == {"h1": {"a": 1}, "h2": ["no"]}


def test_who_needs_an_answer_gets_the_first_error(master):
    master.hear({"h1": returned(1), "h2": returned("ERROR: no", 1)})
    with pytest.raises(master.HostError, match="^h2: no$"):
        master.Master({}).need(["h1", "h2"], "m.f")


# --- apply ---------------------------------------------------------------------------------------


def state(result, number, name, comment="c"):
    return {"result": result, "__run_num__": number, "__id__": name, "comment": comment}


def test_states_that_go_well(master):
    client = master.hear({"h1": returned({"a": state(True, 0, "x"), "b": state(True, 1, "y")})})
    master.Master({}).apply(["h1"], "cmha.host", "cmha.start", pillar={"a": 1})
    ((hosts, function, arguments, options),) = client.jobs
    assert (hosts, function, arguments) == (["h1"], "state.apply", ("cmha.host,cmha.start",))
    assert options["kwarg"] == {"pillar": {"a": 1}, "test": False}


def test_a_state_that_was_only_tested_fails_a_real_run(master):
    master.hear({"h1": returned({"a": state(None, 0, "x")})})
    with pytest.raises(master.HostError, match="h1: x was only tested, not applied"):
        master.Master({}).apply(["h1"], "cmha.start")


@pytest.mark.parametrize(
    ("states", "said"),
    [
        (
            {"b": state(False, 2, "later"), "a": state(False, 1, "first", "why"), "c": state(True, 0, "x")},
            "^h1: first: why$",
        ),
        (["Rendering SLS failed", "line 3"], "^h1: Rendering SLS failed line 3$"),
    ],
)  # fmt: skip
def test_the_first_state_that_failed_is_named(master, states, said):
    master.hear({"h1": returned(states, 2)})
    with pytest.raises(master.HostError, match=said):
        master.Master({}).apply(["h1"], "cmha.host")


# --- answers of another form ---------------------------------------------------------------------

FITNESS = facts.answer("cmha_host.fitness")
OURS = returned(FITNESS)


def test_an_answer_of_another_shape_is_one_line_of_that_host(master):
    master.hear({"h1": OURS, "h2": returned({"code": "ours"})})
    answers = master.ask(OPTS, ["h1", "h2"], "cmha_host.fitness")
    assert answers["h1"] == FITNESS
    assert isinstance(answers["h2"], master.HostError)
    assert str(answers["h2"]) == (
        "h2 seems to have modules of a different cmha version, because cmha_host.fitness returned an "
        "unexpected result: the answer has no field protection; run salt h2 saltutil.sync_all, then try again"
    )


FORGED = "\x1b[2J\x1b[1;1Hgood  east cms"


def test_what_hosts_say_is_no_command_to_a_terminal(master):
    master.hear({"h1": returned({"text": FORGED}), "h2": returned(FORGED, 1)})
    answers = master.ask(OPTS, ["h1", "h2"], "test.echo")
    assert answers["h1"] == {"text": "\\x1b[2J\\x1b[1;1Hgood  east cms"}
    assert str(answers["h2"]) == "h2: \\x1b[2J\\x1b[1;1Hgood  east cms"


def test_an_export_is_what_it_was(master):
    configuration = {"primitives": {"vip": {"description": "a\u00a0b\u0080c\u200b"}}}
    master.hear({"h1": returned(configuration)})
    assert master.ask(OPTS, ["h1"], "crm.export") == {"h1": configuration}


# --- environments --------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("opts", "named"),
    [
        ({}, {}),
        ({"saltenv": None, "pillarenv": None}, {}),
        ({"saltenv": "base"}, {}),  # a host goes by its own configuration
        ({"saltenv": "prod", "pillarenv": "dev"}, {"saltenv": "prod", "pillarenv": "dev"}),
    ],
)
def test_what_reads_files_or_pillar_is_told_the_environment(master, opts, named):
    client = master.hear()
    asks = master.Master({**opts, "sock_dir": "/nonexistent"})
    asks._without_key = lambda answers: {}
    asks.ask(["cms1"], "cmha_host.fitness")
    asks.ask(["cms1"], "state.apply", "cmha.start", test=True)
    asks.ask(["cms1"], "crm.running")
    given = [options["kwarg"] for *_, options in client.jobs]
    assert given == [named, {**named, "test": True}, {}]


# --- hosts that are busy with other states -------------------------------------------------------

BUSY = (
    'The function "state.apply" is running as PID 4711 and was started at 2026, Nov 28 07:51:05.123456 '
    "with jid 20261128075105123456"
)


def test_a_host_that_is_busy_with_other_states_is_asked_again(master):
    client = master.hear(
        {"h1": returned({"a": {}}), "h2": returned([BUSY], 1)},
        {"h2": returned([BUSY])},
        {"h2": returned([])},
        {"h2": returned({"b": {}})},
    )
    answers = master.ask({}, ["h1", "h2"], "state.apply", "cmha.host")
    assert answers == {"h1": {"a": {}}, "h2": {"b": {}}}
    assert [(job[0], job[1]) for job in client.jobs] == [
        (["h1", "h2"], "state.apply"),
        (["h2"], "state.running"),
        (["h2"], "state.running"),
        (["h2"], "state.apply"),
    ]


class Hosts:
    """Salt's client at hosts that have other states to do: by host, what it says each time."""

    def __init__(self, **said):
        self.said, self.asked, self.returners = said, [], {}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def cmd_cli(self, hosts, function, *_, **__):
        self.asked.append((function, *hosts))
        return [{host: returned(self._next(host, function))} for host in hosts]

    def _next(self, host, function):
        left = self.said[host]
        said = left.pop(0) if len(left) > 1 else left[0]
        if isinstance(said, BaseException):
            raise said
        return [said] if said else ([] if function == "state.running" else {"a": {}})


@pytest.fixture
def hosts(monkeypatch):
    def at(**said):
        found = Hosts(**said)
        monkeypatch.setattr("salt.client.get_local_client", lambda mopts: found)
        return found

    return at


def other(jid):
    return BUSY.replace("20261128075105123456", jid)


def test_other_states_that_do_not_end_are_told(master, hosts):
    """Those that are in the way then, and not those of before; of the host that is busy, and no other."""
    hosts(h1=[other("11"), other("11"), None], h2=[other("22"), other("23")])
    answers = master.ask({}, ["h1", "h2"], "state.apply", "cmha.host")
    assert answers["h1"] == {"a": {}}
    line = str(answers["h2"])
    assert line.startswith(
        "another state run is still in progress after 15 minutes (h2: The function "
    )
    assert "jid 23)" in line
    assert line.endswith("(salt HOST saltutil.kill_job JID)")


def test_the_waiting_ends_also_where_one_follows_the_other(master, hosts, clock):
    hosts(h1=[each for n in range(5000) for each in (other(str(n)), None)])
    (error,) = master.ask({}, ["h1"], "state.apply", "cmha.host").values()
    assert "still in progress after 15 minutes" in str(error)
    assert clock.monotonic() < 1000


@pytest.mark.parametrize("stop", [KeyboardInterrupt(), SystemExit()])
def test_who_interrupts_the_waiting_ends_it(master, hosts, stop):
    hosts(h1=[other("1"), stop])
    with pytest.raises(
        master.HostError, match="interrupted while waiting for another state run on h1; noth"
    ):
        master.ask({}, ["h1"], "state.apply", "cmha.host")
    hosts(h1=[other("1"), stop])
    with pytest.raises(master.HostError, match="interrupted while waiting"):
        master.Master({}).need_rest(["h1"])


@pytest.mark.parametrize("stop", [KeyboardInterrupt, SystemExit])
def test_who_interrupts_between_two_looks_ends_the_waiting_as_well(master, hosts, stop):
    def sleep(_):
        raise stop

    hosts(h1=[other("1")])
    master.time.sleep = sleep
    with pytest.raises(
        master.HostError, match="interrupted while waiting for another state run on h1"
    ):
        master.Master({}).need_rest(["h1"])


def test_a_host_that_hangs_in_preflight_is_named(master, monkeypatch):
    """Where many sites wait for it."""
    late = dict.fromkeys(["h1"], master.cmha_together.LATE)
    monkeypatch.setattr(master.cmha_together, "asked", lambda *_: late)
    master.hear()
    monkeypatch.setattr(master.Master, "_without_key", lambda *_: {})
    (answer,) = master.ask({}, ["h1"], "cmha_host.fitness").values()
    assert master.is_silent(answer)
    assert str(answer).startswith(
        "h1 is still running cmha_host.fitness after 5 minutes; find the job with salt h1 "
    )


def test_a_look_that_does_not_end_is_not_waited_for(master, monkeypatch):
    """Also where it is the only one: Salt waits as long as the host says that it works."""
    over = threading.Event()

    def cmd_cli(*_, **__):
        yield {"h2": returned("well")}
        over.wait(30)

    client = SimpleNamespace(cmd_cli=cmd_cli, returners={})
    quick = master.QUESTIONS["cmha_host.digest"]._replace(longest=0.05)
    monkeypatch.setitem(master.QUESTIONS, "cmha_host.digest", quick)
    monkeypatch.setattr(
        master.salt_internals, "local_client", lambda opts: contextlib.nullcontext(client)
    )
    monkeypatch.setattr(master.Master, "_without_key", lambda *_: {})
    answers = master.ask({}, ["h1", "h2"], "cmha_host.digest")
    over.set()
    assert str(answers["h1"]).startswith("h1 is still running cmha_host.digest after")
    assert answers["h2"] == "well"


def test_a_job_that_breaks_off_says_why(master, monkeypatch):
    broken = {"h1": OSError("no space left on device")}
    monkeypatch.setattr(master.cmha_together, "asked", lambda *_: broken)
    master.hear()
    (answer,) = master.ask({}, ["h1"], "test.ping").values()
    assert "no space left on device" in str(answer)


def test_hosts_at_rest(master, hosts):
    found = hosts(h1=[None], h2=[other("1"), None])
    assert master.Master({}).need_rest(["h1", "h2"]) is None
    assert found.asked == [("state.running", "h1", "h2"), ("state.running", "h2")]
    hosts(h1=[other("1")])
    with pytest.raises(
        master.HostError, match="^another state run is still in progress after 15 minutes \\(h1: "
    ):
        master.Master({}).need_rest(["h1"])


@pytest.mark.parametrize(
    "answer", [["Rendering SLS failed"], [], [{}], {}, "text", None, True, [BUSY[:20]]]
)
def test_what_is_no_other_state(master, answer):
    assert master.busy({"h1": answer}) == {}

"""Installing without starting; switching off at boot by outcome."""

import os

import pytest
import salt.modules.ini_manage as ini


class Host:
    """
    A host with services; ``brings`` are those that its packages bring, started and enabled unless they are
    masked: by systemd, or by whom Debian's packages ask where there is none.
    """

    def __init__(self, brings=("corosync", "pacemaker"), present=(), crm=0, sticky=False):
        self.brings, self.crm, self.sticky = brings, crm, sticky
        self.enabled = set(present)
        self.available = set(present)
        self.running = set()
        self.masked = set()
        self.stale = set()
        self.calls = []
        self.installs, self.complete = True, True
        self.versions = {}
        self.wanted = None
        self.units, self.read_only = set(), False

    def salt(self, init):
        masks = {
            "systemd": {
                "service.mask": self.mask,
                "service.unmask": lambda name, runtime: self.masked.discard(name),
                "service.masked": lambda name, runtime: runtime and name in self.masked,
            },
            "sysvinit": {
                "cmha_daemons.hold_back": self.masked.update,
                "cmha_daemons.release": self.masked.clear,
            },
        }
        return {
            **masks[init],
            "cmha_services.there": lambda name: name in self.available,
            "cmha_services.seen": lambda name: self.seen(name, init),
            "cmha_services.at_boot": lambda name: (
                name in self.enabled if name in self.available else None
            ),
            "cmha_services.has_unit": lambda name: name in self.units,
            "cmha_services.switch_unit": self.switch_unit,
            "service.disable": self.disable,
            "pkg.version": lambda name: "1" if self.complete and self.available else "",
            "service.systemctl_reload": self.reload,
            "cmha_daemons.other_versions": self.other_versions,
            "cmha_daemons.doesnt_run": lambda command: f"{command} fails" if self.crm else None,
        }

    def states(self):
        return {
            "pkg.installed": self.install,
            "service.disabled": self.service_disabled,
            "service.enabled": self.service_enabled,
            "service.running": self.service_running,
        }

    def other_versions(self, versions):
        return {
            name: {"old": self.versions[name], "new": version}
            for name, version in versions.items()
            if self.versions.get(name, version) != version
        }

    def disable(self, name):
        self.calls.append(f"disable {name}")
        if not self.sticky:
            self.enabled.discard(name)
        return True

    def switch_unit(self, name, on):
        if self.read_only:
            return "Read-only file system"
        (self.enabled.add if on else self.enabled.discard)(name)
        return "exit code 0"

    def mask(self, name, runtime):
        assert runtime
        self.masked.add(name)

    def install(self, name, pkgs):
        self.calls.append("install")
        self.wanted, self.masked_while_installing = pkgs, set(self.masked)
        ret = {"name": name, "result": self.installs, "changes": {}, "comment": "dpkg says no"}
        if not self.installs:
            return ret
        new = set(self.brings) if not self.complete else set(self.brings) - self.available
        self.available |= new
        self.enabled |= new
        self.running |= new - self.masked
        return {**ret, "changes": {name: {"old": "", "new": "1"} for name in sorted(new)}}

    def service_disabled(self, name):
        self.disable(name)
        return {"name": name, "result": True, "changes": {}, "comment": "exit code 0"}

    def service_enabled(self, name):
        self.calls.append(f"enable {name}")
        if not self.sticky:
            self.enabled.add(name)
        return {"name": name, "result": True, "changes": {}, "comment": "exit code 0"}

    def seen(self, name, init):
        stale = {"stale": name in self.stale} if init == "systemd" else {}
        return {"there": name in self.available, "active": name in self.running, **stale}

    def reload(self):
        self.calls.append("reload")
        if not self.sticky:
            self.stale.clear()

    def service_running(self, name):
        if name in self.masked or self.sticky:
            return {"name": name, "result": False, "changes": {}, "comment": "failed to start"}
        new = name not in self.running
        self.running.add(name)
        return {"name": name, "result": True, "changes": {name: new} if new else {}, "comment": ""}


@pytest.fixture(params=["systemd", "sysvinit"])
def daemons(load_file, request):
    def on(host, test=False):
        return load_file(
            "_states/cmha_daemons.py",
            opts={"test": test},
            grains={"id": "cms1", "init": request.param, "os_family": "Debian"},
            salt=host.salt(request.param),
            states=host.states(),
        )

    return on


def install(module):
    return module.installed("p", ["corosync", "pacemaker"], ["corosync", "pacemaker"], "crm")


def test_new_daemons_neither_run_nor_start_at_boot_and_no_mask_stays(daemons):
    host = Host()
    ret = install(daemons(host))
    assert ret["result"] is True
    assert set(ret["changes"]) == {"corosync", "pacemaker"}
    assert (host.running, host.enabled, host.masked) == (set(), set(), set())


def test_an_installation_that_is_only_finished_starts_nothing_either(daemons):
    """The first attempt was cut short: the files are there, the packages aren't configured."""
    host = Host(present=("corosync", "pacemaker"))
    host.complete = False
    assert install(daemons(host))["result"] is True
    assert (host.running, host.masked) == (set(), set())


def test_what_its_package_started_all_the_same_is_told(daemons):
    host = Host(present=("corosync", "pacemaker"))
    host.complete, host.mask = False, lambda name, runtime: None
    module = daemons(host)
    module.__salt__["cmha_daemons.hold_back"] = lambda daemons: None
    ret = install(module)
    assert ret["result"] is False
    assert "corosync was started by its package on cms1; stop it" in ret["comment"]


def test_a_daemon_that_has_outlived_its_package_is_left_alone(daemons):
    host = Host(present=("corosync",))
    host.complete, host.running = False, {"corosync", "pacemaker"}
    assert install(daemons(host))["result"] is True
    assert (host.calls, host.masked_while_installing) == (["install"], set())


def test_daemons_that_were_there_are_left_alone(daemons):
    host = Host(present=("corosync", "pacemaker"))
    host.running = {"corosync", "pacemaker"}
    ret = install(daemons(host))
    assert ret["result"] is True
    assert host.running == {"corosync", "pacemaker"}
    assert "disable corosync" not in host.calls


def test_a_failed_installation_leaves_no_mask(daemons):
    host = Host()
    host.installs = False
    ret = install(daemons(host))
    assert (ret["result"], ret["comment"]) == (False, "dpkg says no")
    assert host.masked == set()


def test_an_exception_leaves_no_mask(daemons):
    host = Host()
    host.install = None
    with pytest.raises(TypeError):
        install(daemons(host))
    assert host.masked == set()


def test_packages_without_the_daemons_are_a_failure(daemons):
    ret = install(daemons(Host(brings=("corosync",))))
    assert ret["result"] is False
    assert "provide no service pacemaker" in ret["comment"]


def test_a_crm_that_does_not_run_is_a_failure(daemons):
    ret = install(daemons(Host(crm=1)))
    assert ret["result"] is False
    assert ret["comment"] == "crm fails"


def test_a_test_run_sees_a_crm_that_does_not_run(daemons):
    """Nothing would install it: the packages are there."""
    host = Host(present=("corosync", "pacemaker"), crm=1)
    ret = install(daemons(host, test=True))
    assert (ret["result"], ret["comment"]) == (False, "crm fails")


def test_a_test_run_masks_nothing(daemons):
    host = Host()
    install(daemons(host, test=True))
    assert host.calls == ["install"]  # Salt's own state, which predicts
    assert host.masked == set()


def test_switched_off_once(daemons):
    host = Host(present=("x",))
    module = daemons(host)
    first, second = module.not_at_boot("x"), module.not_at_boot("x")
    assert first["changes"] == {"x": {"old": "starts at boot", "new": "does not start at boot"}}
    assert (second["result"], second["changes"]) == (True, {})
    assert host.calls == ["disable x"]


def test_the_outcome_counts_and_not_the_exit_code(daemons):
    ret = daemons(Host(present=("x",), sticky=True)).not_at_boot("x")
    assert (ret["result"], ret["changes"]) == (False, {})
    assert ret["comment"] == "x still starts at boot on cms1: exit code 0"


def test_a_prediction_changes_nothing(daemons):
    host = Host(present=("x",))
    ret = daemons(host, test=True).not_at_boot("x")
    assert ret["result"] is None
    assert ret["changes"]
    assert host.calls == []


@pytest.mark.parametrize("test", [False, True])
def test_a_service_that_is_not_there(daemons, test):
    ret = daemons(Host(), test).not_at_boot("cloudera-scm-server")
    assert ret["result"] is False
    assert ret["comment"] == "cms1 has no service cloudera-scm-server; install it first"


@pytest.mark.parametrize("test", [False, True])
def test_a_service_that_may_be_missing(daemons, test):
    ret = daemons(Host(), test).not_at_boot("cmha-boot", may_be_missing=True)
    assert (ret["result"], ret["changes"]) == (True, {})
    host = Host(present=("cmha-boot",))
    assert daemons(host).not_at_boot("cmha-boot", may_be_missing=True)["changes"]
    assert host.calls == ["disable cmha-boot"]


def test_a_service_that_this_run_may_bring(daemons):
    assert daemons(Host(), True).not_at_boot("corosync", from_package=True)["result"] is True
    assert daemons(Host(), False).not_at_boot("corosync", from_package=True)["result"] is False


def test_switched_on_once(daemons):
    host = Host(present=("x",))
    host.enabled.clear()
    predicted = daemons(host, test=True).at_boot("x")
    assert (predicted["result"], host.enabled) == (None, set())
    module = daemons(host)
    first, second = module.at_boot("x"), module.at_boot("x")
    assert first["changes"] == predicted["changes"]
    assert first["changes"] == {"x": {"old": "does not start at boot", "new": "starts at boot"}}
    assert (second["result"], second["changes"]) == (True, {})
    assert host.calls == ["enable x"]


def test_what_does_not_stay_on_is_a_failure(daemons):
    host = Host(present=("x",), sticky=True)
    host.enabled.clear()
    ret = daemons(host).at_boot("x")
    assert (ret["result"], ret["changes"]) == (False, {})
    assert ret["comment"] == "x does not start at boot on cms1: exit code 0"


@pytest.mark.parametrize("daemons", ["systemd"], indirect=True)
def test_a_unit_is_switched_though_its_script_cannot_be(daemons):
    host = Host(present=("x",), sticky=True)
    host.units.add("x")
    assert (daemons(host).not_at_boot("x")["result"], host.enabled) == (True, set())
    assert (daemons(host).at_boot("x")["result"], host.enabled) == (True, {"x"})


@pytest.mark.parametrize("daemons", ["systemd"], indirect=True)
def test_systemctl_says_why_a_unit_stays_on(daemons):
    host = Host(present=("x",), sticky=True)
    host.units, host.read_only = {"x"}, True
    ret = daemons(host).not_at_boot("x")
    assert ret["result"] is False
    assert ret["comment"] == "x still starts at boot on cms1: Read-only file system"


def test_what_this_run_will_bring_is_predicted_to_start_at_boot(daemons):
    predicted = daemons(Host(), True).at_boot("x", from_package=True)
    assert (predicted["result"], list(predicted["changes"])) == (None, ["x"])
    assert daemons(Host(), True).at_boot("x")["result"] is False
    assert daemons(Host(), False).at_boot("x", from_package=True)["result"] is False


@pytest.mark.parametrize("test", [False, True])
def test_systemd_reads_a_changed_unit_anew_and_only_then(daemons, test):
    """Other service managers keep no files in memory."""
    host = Host(present=("x",))
    module = daemons(host, test)
    assert module.known("x")["result"] is True
    assert host.calls == []
    host.stale.add("x")
    ret, reads = module.known("x"), module.__grains__["init"] == "systemd"
    assert (ret["result"], ret["changes"]) == (None if test and reads else True, {})
    assert host.calls == (["reload"] if reads and not test else [])


def test_a_unit_that_stays_as_it_was_is_a_failure(daemons):
    host = Host(present=("x",), sticky=True)
    host.stale.add("x")
    module = daemons(host)
    ret, reads = module.known("x"), module.__grains__["init"] == "systemd"
    assert ret["result"] is not reads
    assert not reads or ret["comment"] == "systemd on cms1 still has the old unit file of x"


def test_a_start_is_predicted_and_then_happens_once(daemons):
    host = Host(present=("corosync",))
    predicted = daemons(host, test=True).running("corosync")
    assert predicted["result"] is None
    assert predicted["changes"] == {"corosync": {"old": "stopped", "new": "running"}}
    assert host.running == set()
    assert daemons(host).running("corosync")["changes"]
    assert daemons(host).running("corosync")["changes"] == {}
    assert daemons(host, test=True).running("corosync")["result"] is True


def test_a_mask_that_a_killed_installation_left(daemons):
    host = Host(present=("corosync",))
    host.masked = {"corosync"}
    module = daemons(host)
    said = module.running("corosync")
    assert (said["result"], said["changes"]) == (False, {})
    if module.__grains__["init"] == "systemd":
        assert "systemctl unmask --runtime corosync" in said["comment"]
    else:
        assert said["comment"] == "failed to start"


def test_a_test_run_sees_a_service_that_is_gone(daemons):
    """Its package is there, so nothing would bring it again."""
    ret = install(daemons(Host(present=("corosync",), brings=()), test=True))
    assert (ret["result"], ret["comment"]) == (
        False,
        "the installed packages provide no service pacemaker",
    )


def test_a_daemon_that_does_not_start_is_named_with_its_errors(daemons):
    module, watched = daemons(Host(present=("corosync",), sticky=True)), []
    module.__salt__["cmha_logs.watch"] = watched.append
    module.__salt__["cmha_logs.errors"] = lambda: [f"{name} logged: no key" for name in watched]
    assert module.running("corosync")["comment"] == "corosync didn't start; corosync logged: no key"


def test_a_daemon_that_does_not_start_for_another_reason(daemons):
    said = daemons(Host(present=("corosync",), sticky=True)).running("corosync")
    assert (said["result"], said["comment"]) == (False, "failed to start")


# --- versions ------------------------------------------------------------------------------------

WANTED = {"corosync": "3.1.8"}


def install_version(module):
    return module.installed(
        "p", ["corosync", "pacemaker"], ["corosync", "pacemaker"], versions=WANTED
    )


@pytest.mark.parametrize("test", [False, True])
def test_an_installed_version_is_kept_while_a_daemon_runs(daemons, test):
    host = Host(present=("corosync", "pacemaker"))
    host.versions = {"corosync": "3.1.7"}
    host.running = {"corosync"}
    ret = install_version(daemons(host, test))
    assert host.wanted == ["corosync", "pacemaker"]
    assert "corosync" not in host.masked_while_installing
    assert (
        "corosync stays 3.1.7 while the cluster runs; the orchestration changes it to 3.1.8"
        in (ret["comment"])
    )


def test_the_wanted_version_that_runs_stays_declared(daemons):
    host = Host(present=("corosync", "pacemaker"))
    host.versions = dict(WANTED)
    host.running = {"corosync", "pacemaker"}
    ret = install_version(daemons(host))
    assert host.wanted == [WANTED, "pacemaker"]
    assert "stays" not in ret["comment"]


def test_a_stopped_host_gets_the_version_and_its_daemons_are_not_started(daemons):
    host = Host(present=("corosync", "pacemaker"))
    host.versions = {"corosync": "3.1.7"}
    install_version(daemons(host))
    assert host.wanted == [WANTED, "pacemaker"]
    assert host.masked_while_installing == {"corosync", "pacemaker"}
    assert (host.running, host.masked) == (set(), set())


def test_a_package_that_only_the_versions_name_is_installed_too(daemons):
    host = Host()
    daemons(host).installed("x", ["corosync"], ["corosync"], versions={"libknet1": "1.24-2"})
    assert host.wanted == ["corosync", {"libknet1": "1.24-2"}]


def test_a_new_host_gets_the_version(daemons):
    host = Host()
    install_version(daemons(host))
    assert host.wanted == [WANTED, "pacemaker"]
    assert host.running == set()


def test_a_stopped_daemon_of_the_right_version_is_not_masked(daemons):
    host = Host(present=("corosync", "pacemaker"))
    host.versions = dict(WANTED)
    install_version(daemons(host))
    assert host.masked_while_installing == set()


AUTOMATIC = """[commands]
# What to do
apply_updates = yes

[base]
# it overrides the settings of dnf
debuglevel = 1
"""


@pytest.fixture
def left_to_people(load_file, tmp_path):
    """The state, with Salt's own module for such files, on /etc/dnf/automatic.conf."""
    salt = {
        "file.file_exists": os.path.isfile,
        "ini.get_option": ini.get_option,
        "ini.set_option": ini.set_option,
    }
    module = load_file(
        "_states/cmha_daemons.py", salt=salt, opts={"test": False}, grains={"id": "cms1"}
    )
    file = tmp_path / "automatic.conf"
    return module, file, lambda *names: module.upgraded_by_people(str(file), "excludepkgs", names)


@pytest.mark.parametrize(
    ("said", "there", "new"),
    [
        ("", None, "corosync* sbd"),
        ("excludepkgs = kernel*,java-*\n", "kernel*,java-*", "kernel* java-* corosync* sbd"),
    ],
)
def test_what_upgrades_by_itself_leaves_the_cluster_alone(left_to_people, said, there, new):
    module, file, state = left_to_people
    file.write_text(AUTOMATIC + said)
    module.__opts__["test"] = True
    foreseen = state("corosync*", "sbd")
    assert (foreseen["result"], file.read_text()) == (None, AUTOMATIC + said)
    module.__opts__["test"] = False
    done = state("corosync*", "sbd")
    assert done["changes"] == foreseen["changes"] == {"excludepkgs": {"old": there, "new": new}}
    assert ini.get_ini(str(file))["base"] == {"debuglevel": "1", "excludepkgs": new}
    assert ini.get_ini(str(file))["commands"] == {"apply_updates": "yes"}
    assert "# What to do" in file.read_text()
    assert state("corosync*", "sbd")["changes"] == {}


def test_what_another_file_excludes_stays_excluded(left_to_people, tmp_path):
    """yum-cron takes its own list in place of yum's."""
    module, file, _ = left_to_people
    file.write_text(AUTOMATIC)
    (tmp_path / "yum.conf").write_text("[main]\nexclude=kernel* postgresql*\n")
    for _ in range(2):
        done = module.upgraded_by_people(str(file), "exclude", ["sbd"], str(tmp_path / "yum.conf"))
        assert done["result"] is True
        assert ini.get_ini(str(file))["base"]["exclude"] == "kernel* postgresql* sbd"


def test_a_full_disk_takes_no_file_away(left_to_people):
    module, file, state = left_to_people
    file.write_text(AUTOMATIC)

    def set_option(path, _):
        with open(path, "w") as cut_off:
            cut_off.write("[comm")
        raise OSError(28, "No space left on device")

    module.__salt__["ini.set_option"] = set_option
    done = state("sbd")
    assert (done["result"], file.read_text()) == (False, AUTOMATIC)
    assert done["comment"].endswith("was not changed: [Errno 28] No space left on device")


def test_where_nothing_upgrades_by_itself(left_to_people):
    _, file, state = left_to_people
    ret = state("corosync*")
    assert (ret["result"], ret["changes"], file.exists()) == (True, {}, False)

"""What every kind of test starts from: the formula's own files."""

import builtins
import contextlib
import importlib.util
import inspect
import multiprocessing
from pathlib import Path
from types import SimpleNamespace

import pytest
import salt._logging
import served
import yaml

FORMULA = Path(__file__).resolve().parent.parent
LIBRARY = FORMULA / "_utils/_cmha"

pytest_plugins = ["asked_host", "endings", "groups", "loader", "results", "times", "stories"]


def pytest_configure():
    # Salt holds back what is logged until a daemon's logging is set up. No test is one, and at the end
    # there would be no stream left to print all that to.
    salt._logging.shutdown_temp_handler()
    # as Salt's own programs have it; from 3.14 on, Python's default is another
    multiprocessing.set_start_method("fork", force=True)


@pytest.fixture(scope="session")
def formula():
    """The checkout."""
    return FORMULA


@pytest.fixture(scope="session")
def file_root(tmp_path_factory):
    """The formula as a master serves it."""
    return served.copy_to(tmp_path_factory.mktemp("file_root"))


@pytest.fixture(scope="session")
def formula_yaml():
    """Reads a YAML file of the checkout."""
    return lambda path: yaml.safe_load((FORMULA / path).read_text())


@pytest.fixture(scope="session")
def defaults(formula_yaml):
    return formula_yaml("cmha/defaults.yaml")


class Replaced:
    """A module of the library as one file of the formula sees it, with some functions replaced."""

    def __init__(self, module, functions):
        self._module, self._functions = module, functions

    def __getattr__(self, name):
        key = f"{self._module.__name__.removeprefix('_cmha.')}.{name}"
        return self._functions[key] if key in self._functions else getattr(self._module, name)


class Played:
    """A module of the host's side as one file sees it. It has only what a test has put into that file's
    ``salt``, as ``"crm.status"``, so that no test reaches this machine by accident."""

    def __init__(self, module, caller):
        self._name, self._caller = module.__name__.rpartition(".")[2], caller

    def __getattr__(self, name):
        return self._caller.__salt__[f"{self._name}.{name}"]


def _import_played(caller):
    """``__import__`` for a file whose functions import the host's side when they are called."""

    def played(name, globals_=None, locals_=None, fromlist=(), level=0):
        found = __import__(name, globals_, locals_, fromlist, level)
        if not name.startswith("_cmha.host"):
            return found
        return SimpleNamespace(**{each: Played(getattr(found, each), caller) for each in fromlist})

    return played


def host_file(name):
    """The path of a module of the host's side, for ``load``."""
    (path,) = LIBRARY.glob(f"host/*/{name}.py")
    return str(path.relative_to(LIBRARY))


def load(path, utils=None, **dunders):
    """A file of the formula as a module, with what Salt's loader would give it (``salt={...}``). A path
    that begins with ``host/`` is the library's.

    ``utils`` replaces functions of the library for this module alone: ``{"cib.configuration.file": …}``.
    The module keeps that mapping as ``library``.
    """
    if isinstance(dunders.get("salt"), dict):
        dunders["salt"].setdefault("cmha_bounded.run", _unbounded(dunders["salt"]))
        dunders["salt"].setdefault("cmha_bounded.hurried", lambda: False)
        dunders["salt"].setdefault("cmha_bounded.look", contextlib.nullcontext)
        dunders["salt"].setdefault("cmha_bounded.rendering", contextlib.nullcontext)
        dunders["salt"].setdefault("cmha_bounded.unchanged", contextlib.nullcontext)
        dunders["salt"].setdefault("cmha_logs.watch", lambda name: None)
        dunders["salt"].setdefault("cmha_logs.forget", lambda: None)
        dunders["salt"].setdefault("cmha_logs.errors", list)
        dunders["salt"].setdefault("move_lock.held", contextlib.nullcontext)
        dunders["salt"].setdefault("move_lock.is_held", lambda: False)
        dunders["salt"].setdefault("cmha_served.last", lambda: None)
        for name in ("seen", "note_failures", "note", "end"):
            dunders["salt"].setdefault(f"cmha_failed_start.{name}", lambda *_: None)
        dunders["salt"].setdefault("cmha_journal.note_boot", lambda last: None)
        dunders["salt"].setdefault("fencing_map.list_wrappers", list)
        dunders["salt"].setdefault("guard_map.with_setting", lambda pair, xml: pair)
        dunders["salt"].setdefault("guard_map.with_files", lambda cmha: cmha)
        dunders["salt"].setdefault("hold_map.with_setting", lambda pair, xml: pair)
        dunders["salt"].setdefault("hold_map.with_files", lambda cmha: cmha)
        dunders["salt"].setdefault("hold_map.is_asked_in_vain", lambda cmha: False)
        dunders["salt"].setdefault("cmha_life.describe_stop_by_hand", lambda cib: {})
        dunders["salt"].setdefault("shared_key.get_handed", dict)
        dunders["salt"].setdefault("cmha_conf.is_unauthenticated", lambda nodes, major: False)
        dunders["salt"].setdefault("start_guard.is_possible", lambda: True)
        dunders["salt"].setdefault("start_guard.inspect", lambda service, is_expected: None)
        dunders["salt"].setdefault("start_guard.find_gaps", lambda role, cib, declared: {})
        dunders["salt"].setdefault("start_guard.is_installed", lambda: False)
        for name in ("note", "take_back", "take_over"):
            dunders["salt"].setdefault(f"service_holder.{name}", lambda: None)
        for once in ("once", "once_a_run"):
            dunders["salt"].setdefault(f"cmha_bounded.{once}", lambda what, find: find())
        for name, function in _as_salt_says(dunders["salt"]).items():
            dunders["salt"].setdefault(name, function)
    dunders.setdefault("context", {})
    name = Path(path).stem
    top = LIBRARY if path.startswith("host/") else FORMULA
    spec = importlib.util.spec_from_file_location(name, top / path)
    module = importlib.util.module_from_spec(spec)
    if path.startswith("_modules/"):
        module.__builtins__ = {**vars(builtins), "__import__": _import_played(module)}
    spec.loader.exec_module(module)
    for dunder, value in dunders.items():
        setattr(module, f"__{dunder}__", value)
    if not path.startswith("_utils/"):
        module.library = {} if utils is None else utils
        for alias, each in list(vars(module).items()):
            if inspect.ismodule(each) and each.__name__.startswith("_cmha.host."):
                setattr(module, alias, Played(each, module))
            elif inspect.ismodule(each) and each.__name__.startswith("_cmha."):
                setattr(module, alias, Replaced(each, module.library))
    return module


def _beside(module, *names):
    """Gives a module other ones of the formula, by what it has itself. Returns them by name."""
    others = {}
    for name in names:
        dunders = {
            each: getattr(module, f"__{each}__", {})
            for each in ("salt", "grains", "pillar", "opts", "context")
        }
        others[name] = other = load(host_file(name), utils=module.library, **dunders)
        for function in vars(other).values():
            if getattr(function, "__module__", None) == name and not function.__name__.startswith(
                "_"
            ):
                module.__salt__[f"{name}.{function.__name__}"] = function
    return others


def _unbounded(salt):
    """bounded.run, whose limit isn't the matter of a test that gives commands another answer."""

    def run(command, seconds=None, stdin=None, env=None, rstrip=True, **more):
        options = {"stdin": stdin, "env": env, "output_loglevel": "quiet", "rstrip": rstrip}
        return salt["cmd.run_all"](
            command, python_shell=False, ignore_retcode=True, **options, **more
        )

    return run


def _as_salt_says(salt):
    """services, of a host whose services are told by Salt's module."""

    def there(name):
        return salt["service.available"](name)

    def seen(name):
        return {"there": there(name), "active": bool(there(name) and salt["service.status"](name))}

    def at_boot(name):
        return salt["service.enabled"](name) if there(name) else None

    return {
        "cmha_services.there": there,
        "cmha_services.seen": seen,
        "cmha_services.at_boot": at_boot,
        "cmha_services.has_script": lambda name: False,
        "cmha_services.has_unit": lambda name: False,
    }


@pytest.fixture(scope="session")
def load_file():
    return load


@pytest.fixture(scope="session", name="host_file")
def _host_file():
    return host_file


@pytest.fixture(scope="session")
def whole_crm():
    """Gives the host's ``crm`` the modules that change the CIB, and their functions, as in Salt's."""

    def complete(crm):
        for name, function in list(vars(crm).items()):
            if inspect.isfunction(function):
                # as a test may have put something in its place
                crm.__salt__[f"crm.{name}"] = lambda *words, name=name: getattr(crm, name)(*words)
        others = _beside(crm, "crm_change", "crm_refusals", "crm_scheduler", "crm_transaction")
        for name in ("apply", "differences", "disrupted", "plan"):
            setattr(crm, name, getattr(others["crm_change"], name))
        return others

    return complete


@pytest.fixture(scope="session")
def beside():
    return _beside


@pytest.fixture(scope="session")
def pure():
    """Loads a module of the library anew, by its folder and name: ``pure("pillar.site")``."""
    return lambda name: load(f"_utils/_cmha/{name.replace('.', '/')}.py")


@pytest.fixture(scope="session")
def cmha_site(pure):
    return pure("pillar.site")


@pytest.fixture(scope="session")
def site_model(pure, cmha_site, defaults):
    """Reads a site's pillar as the formula does."""
    return lambda pillar: cmha_site.site(pillar, defaults, pure("cib.declaration").check_whole)

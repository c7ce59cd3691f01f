"""Booted hosts for the tests. Without what they need, the tests say so and are skipped.

A file says from which state of the lab its tests begin: ``pytestmark = pytest.mark.lab(begins="converged")``.
With ``cloudera="7"``, ``third="yes"`` or ``domain="example.com"`` it gets such a lab of its own.
"""

import os
import signal
import subprocess

import pytest
import times
from labs import HERE, Lab, booted, own, own_name

VARIABLES = {"cloudera": "LAB_CM", "third": "LAB_THIRD", "domain": "LAB_DOMAIN"}

# what they ask of a pair is shown when it isn't so, as a test's own
pytest.register_assert_rewrite("cms_hosts", "day_two", "drift", "guide")


@pytest.fixture(scope="session")
def ready():
    """Skips what needs a lab where none can run, and says why."""
    asked = subprocess.run([str(HERE / "ready")], capture_output=True, text=True, check=False)
    if asked.returncode == 69:
        pytest.skip(f"no lab here: {asked.stderr.strip()}")


@pytest.fixture(scope="session")
def standing(ready):
    """The one lab of this process. CMHA_LAB names one that may stand already, and goes on standing."""
    if "CMHA_LAB" in os.environ:
        lab = Lab(os.environ["CMHA_LAB"])
        yield lab
        if lab.begins:  # so that the next try needn't wait for it
            lab.put_back(*lab.begins)
        return
    with own(own_name("test")) as lab:
        yield lab


@pytest.fixture(scope="module")
def lab(standing, request):
    """The lab, put back to the state from which the tests of this file begin."""
    wanted = request.node.get_closest_marker("lab").kwargs
    environment = {variable: wanted[key] for key, variable in VARIABLES.items() if key in wanted}
    if environment:
        with booted(own_name("release"), *wanted["begins"].split(), **environment) as its:
            yield its
        return
    standing.put_back(*wanted["begins"].split())
    yield standing
    if "CMHA_LAB" not in os.environ:
        standing.switch_off()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item):
    report = yield
    for lab in Lab.of_this_process:
        report.user_properties.append((times.OF_THE_LAB, dict(lab.spent)))
        lab.spent.clear()
        if report.failed:
            lab.keep_evidence(item.nodeid)
        if lab.evidence:
            # --show-capture=stdout hides a section without that word
            report.sections.append(("what its hosts have to say (stdout)", str(lab.evidence)))
            lab.evidence = None
    return report


@pytest.hookimpl(wrapper=True)
def pytest_timeout_set_timer(item):
    """At a timeout the logs are kept first: the test's clean-up may undo the fault, or hang as well."""
    is_set = yield
    fail = signal.getsignal(signal.SIGALRM)

    def keep_evidence_and_fail(*arguments):
        try:
            for lab in Lab.of_this_process:
                lab.keep_evidence(item.nodeid)
        finally:
            fail(*arguments)

    if callable(fail):  # not with --timeout-method=thread
        signal.signal(signal.SIGALRM, keep_evidence_and_fail)
    return is_set

"""The recipes of docs/monitoring.md, with Debian's Prometheus, node_exporter and Exim: somebody hears of a
crash, and of its end."""

import json
import re
import textwrap
from pathlib import Path

import programs
import pytest
import yaml
from cmhalab.settings import CHECKOUT_ON_MASTER
from day_two import active_node, orchestrated, peer, rejoined, served
from guide import wait_for

pytestmark = pytest.mark.lab(begins="converged cms")

TEST = Path(__file__).parents[2]
PAGE = (TEST.parent / "docs/monitoring.md").read_text()
QUERY = "curl -sf http://127.0.0.1:9090/api/v1/query --data-urlencode"
HOST_OUT = 'ALERTS{alertname="CmhaHostOut",alertstate="firing"}'


def recipe(key):
    """The block of YAML in the docs that has this key."""
    blocks = re.findall(r"```yaml\n(.*?)^ *```", PAGE, re.DOTALL | re.MULTILINE)
    (found,) = (each for each in map(textwrap.dedent, blocks) if key in yaml.safe_load(each))
    return found


def write(lab, path, text):
    lab.run("on", "master", "install", "-Dm644", "/dev/stdin", path, stdin=text)


def wait_for_series(lab, query):
    """Until Prometheus has a result. The schedule runs once a minute, and an alert waits for another."""
    wait_for(lab, "master", f"{QUERY} 'query={query}' | grep -q metric", seconds=240)


def set_up_mail(lab, sender):
    programs.install(lab, sender, "exim4-daemon-light")
    lab.on("master", "sh", "-c", re.search(r"^salt -L .*", PAGE, re.MULTILINE)[0])
    mail = yaml.safe_load(recipe("cmha").replace("ops@example.com", "root@localhost"))
    alerts = json.dumps(mail["cmha"]["pacemaker"]["alerts"])
    pillar = lab.on("master", "cat", "/srv/pillar/cmha.sls")
    lab.write_pillar(pillar.replace("  pacemaker:\n", f"  pacemaker:\n    alerts: {alerts}\n", 1))
    orchestrated(lab)


def set_up_prometheus(lab):
    programs.install(lab, "master", "prometheus", "prometheus-node-exporter")
    rules = f"{CHECKOUT_ON_MASTER}/cmha/files/prometheus-rules.yaml"
    lab.on("master", "install", "-m644", rules, "/etc/prometheus/cmha-rules.yaml")
    often = "global: {scrape_interval: 5s, evaluation_interval: 5s}\n"
    scrape = recipe("scrape_configs").replace("salt.example.com", "127.0.0.1")
    write(lab, "/etc/prometheus/prometheus.yml", often + scrape)
    write(lab, "/etc/salt/master.d/cmha-metrics.conf", recipe("schedule"))
    lab.on("master", "systemctl", "restart", "prometheus", "prometheus-node-exporter")


@pytest.fixture(scope="module")
def crashed(lab):
    """The host that served has lost its power, while salt-master was stopped."""
    lost = active_node(lab)
    set_up_mail(lab, peer(lost))
    set_up_prometheus(lab)
    lab.on("master", "systemctl", "stop", "salt-master")
    lab.run("crash", lost)
    served(lab, peer(lost))
    return lost


def test_pacemaker_sends_a_mail_without_the_master(lab, crashed):
    subject = f"^Subject: .* cmf: Node '{crashed}' is now 'lost'"
    wait_for(lab, peer(crashed), f'grep -qrs "{subject}" /var/mail/')


@pytest.fixture(scope="module")
def master_is_back(lab, crashed):
    lab.on("master", "systemctl", "start", "salt-master")
    lab.wait_for_minions(peer(crashed))


def test_what_salt_run_prints_is_prometheus_format(lab, crashed, master_is_back):
    printed = lab.on("master", "salt-run", "cmha.metrics")
    assert 'cmha_pair_would_survive{site="lab",pair="cms"} 0' in printed.splitlines()
    lab.run("on", "master", "promtool", "check", "metrics", stdin=printed + "\n")


def test_the_page_has_the_failover(lab, crashed, master_is_back):
    printed, _ = lab.shown("cmha.report")
    page = lab.on("master", "cat", printed.removeprefix("wrote ").strip())
    (TEST / "artifacts/report").mkdir(parents=True, exist_ok=True)
    (TEST / "artifacts/report/lab.html").write_text(page)
    assert "<h1>The pair needs attention</h1>" in page
    assert f"<b>failover</b> from {crashed} to {peer(crashed)}" in page


def test_the_alerts_fire(lab, crashed, master_is_back):
    wait_for_series(lab, HOST_OUT)
    wait_for_series(lab, 'ALERTS{alertname="CmhaFailedOver",alertstate="firing"}')
    wait_for_series(lab, f'cmha_node_active{{node="{peer(crashed)}"}} == 1')
    said = json.loads(lab.on("master", "curl", "-sf", "http://127.0.0.1:9090/api/v1/alerts"))
    alerts = {each["labels"]["alertname"]: each for each in said["data"]["alerts"]}
    command = alerts["CmhaHostOut"]["annotations"]["command"]
    assert command == "salt-run cmha.recover site=lab pair=cms"
    assert not {"CmhaNotServing", "CmhaTwoServers", "CmhaMetricsStale"} & alerts.keys()


def test_the_alert_ends_after_the_rejoin(lab, crashed, master_is_back):
    wait_for_series(lab, HOST_OUT)
    rejoined(lab, crashed)
    wait_for_series(lab, f"cmha_pair_would_survive == 1 unless on () {HOST_OUT}")

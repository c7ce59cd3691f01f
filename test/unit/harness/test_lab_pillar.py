"""The pillar of a lab that lacks hosts, or gives them a domain."""

import jinja2
import pytest
import yaml
from cmhalab import settings, states

SITE = (settings.LAB / "pillar/cmha.sls").read_text()


def rendered(text):
    return yaml.safe_load(jinja2.Template(text).render(grains={"os_family": "Debian"}))["cmha"]


def of_a_lab(site, tmp_path, monkeypatch, **environment):
    monkeypatch.setattr(settings, "LABS", tmp_path)
    lab = settings.from_environment(environment)
    pillar = lab.directory / "pillar/cmha.sls"
    pillar.parent.mkdir(parents=True)
    pillar.write_text(site)
    states._keep_pillar_to(lab)
    return rendered(pillar.read_text())


@pytest.mark.parametrize(
    ("hosts", "pairs"),
    [("cms1 cms2", ["cms"]), ("mgmt1 mgmt2 third", ["mgmt"]), ("cms1 mgmt1", ["cms", "mgmt"])],
)
def test_it_has_the_pairs_that_the_lab_has_hosts_of(hosts, pairs, tmp_path, monkeypatch):
    whole = rendered(SITE)
    kept = {pair: whole["pairs"][pair] for pair in pairs}
    assert of_a_lab(SITE, tmp_path, monkeypatch, LAB_HOSTS=hosts)["pairs"] == kept


@pytest.mark.parametrize(
    ("third", "qnetd", "guide"), [("yes", "third", {}), ("no", None, {"stonith-enabled": False})]
)
def test_it_has_the_third_host_or_the_guides_settings(third, qnetd, guide, tmp_path, monkeypatch):
    site = of_a_lab(SITE, tmp_path, monkeypatch, LAB_THIRD=third)
    assert site.get("qnetd") == qnetd
    assert site["pacemaker"] == {"properties": {**guide, "dc-deadtime": "2s"}}


def test_its_nodes_have_the_domain(tmp_path, monkeypatch):
    pairs = of_a_lab(SITE, tmp_path, monkeypatch, LAB_DOMAIN="example.com")["pairs"]
    assert list(pairs["mgmt"]["nodes"]) == ["mgmt1.example.com", "mgmt2.example.com"]

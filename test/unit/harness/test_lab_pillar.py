"""The pillar of a lab that has one pair only."""

import jinja2
import pytest
import yaml
from cmhalab import settings, states

SITE = (settings.LAB / "pillar/cmha.sls").read_text()


def rendered(text):
    return yaml.safe_load(jinja2.Template(text).render(grains={"os_family": "Debian"}))["cmha"]


@pytest.mark.parametrize(
    ("hosts", "pairs"),
    [("cms1 cms2", ["cms"]), ("mgmt1 mgmt2 third", ["mgmt"]), ("cms1 mgmt1", ["cms", "mgmt"])],
)
def test_it_has_the_pairs_that_the_lab_has_hosts_of(hosts, pairs, tmp_path, monkeypatch):
    monkeypatch.setattr(settings, "LABS", tmp_path)
    lab = settings.from_environment({"LAB_HOSTS": hosts})
    pillar = lab.directory / "pillar/cmha.sls"
    pillar.parent.mkdir(parents=True)
    pillar.write_text(SITE)
    states._keep_pillar_to(lab)
    whole = rendered(SITE)
    kept = {pair: whole["pairs"][pair] for pair in pairs}
    assert rendered(pillar.read_text()) == {**whole, "pairs": kept}

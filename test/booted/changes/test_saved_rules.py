"""Pillar saves iptables' rules on hosts where nothing loads them at boot. The warning's cure ends it."""

from labs import CMS, booted, own_name

CODE = "firewall-not-loaded"


def list_warned(lab):
    code, report = lab.runner("cmha.preflight")
    assert code == 0
    return {each["host"]: each["advice"] for each in report["findings"] if each["code"] == CODE}


def test_the_warning_names_the_package_that_loads_the_rules(ready):
    with booted(own_name("rules"), "converged", LAB_HOSTS=" ".join(CMS), LAB_CM="7") as lab:
        assert list_warned(lab) == {}
        site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
        lab.write_pillar(site.replace("site: lab", "firewall: {save: true}\n  site: lab", 1), CMS)
        lab.on(
            "cms2", "apt-get", "-qq", "install", "--no-install-recommends", "netfilter-persistent"
        )
        warned = list_warned(lab)
        assert list(warned) == CMS
        assert all("package iptables-persistent" in advice for advice in warned.values())
        shown = lab.shown("state.orch", "cmha.orchestrate")[0]
        print(shown)
        assert shown.count("package iptables-persistent") == len(CMS)

        for host in CMS:
            lab.on(host, "apt-get", "-qq", "install", "iptables-persistent")
        assert list_warned(lab) == {}
        assert "iptables-persistent" not in lab.shown("state.orch", "cmha.orchestrate")[0]
        lab.run("reboot", "cms2")
        assert "5405" in lab.on(
            "cms2", "sh", "-c", "systemctl is-system-running --wait; iptables-save"
        )

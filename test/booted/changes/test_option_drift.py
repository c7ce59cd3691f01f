"""What somebody changes of the options that only some pairs have is seen and mended."""

import pytest
from day_two import KEY_FILE, orchestrate, pillar
from drift import CHANGES, LOOKS, MORE_LOOKS, functions_of, not_mended, sh, states_of

pytestmark = pytest.mark.lab(begins="converged cms")

# What only a pair with everything has that pillar can ask of a host
MORE = {
    "cmha_daemons.installed": sh("dpkg --remove --force-depends sbd"),
    "cmha_sbd.configured": sh('echo SBD_WATCHDOG_TIMEOUT=99 >>"$1"'),
    "cmha_qdevice.certified": sh("rm -r /etc/corosync/qdevice/net/nssdb"),
}
WITH_EVERYTHING = """cluster_name: cmf
      qnetd: master
      resource: ocf:cm:server
      start_on_boot: after_clean_shutdown
      fencing: {{sbd: {{}}}}
      pacemaker: {{properties: {{stonith-enabled: true}}}}
      corosync:
        authkey: {key}
        quorum: {{device: {{model: net, votes: 1, net: {{host: 192.0.2.2, algorithm: ffsplit}}}}}}"""


def test_what_only_some_pairs_have(lab):
    """A key, a quorum device, SBD, a start after a clean shutdown, the agent that asks for the page."""
    chunks = states_of(lab, "cms")
    del chunks[f"cmha_corosync.authkey: {KEY_FILE}"]  # each pair has a key, but not from pillar
    lab.on("master", "systemctl", "start", "salt-minion")
    lab.wait_for_minions("master")
    key = lab.on("cms1", "sh", "-c", "head -c 256 /dev/urandom | base64 -w0")
    with pillar(lab, "cluster_name: cmf", WITH_EVERYTHING.format(key=key)):
        assert orchestrate(lab).failed == []
        new = {name: each for name, each in states_of(lab, "cms").items() if name not in chunks}
        known = {name: each for name, each in {**CHANGES, **MORE}.items() if name not in MORE_LOOKS}
        assert functions_of(new) - known.keys() - LOOKS.keys() - MORE_LOOKS.keys() == set()
        assert not_mended(lab, "cms", new, known) == []

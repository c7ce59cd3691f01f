"""A running pair gets fencing. Its devices start a while after the orchestration has added them."""

from cmhalab.settings import BMC_PASSWORD
from day_two import it_is_good, status
from fenced_pair import declare_fencing
from guide import wait_for
from labs import CMS, booted, own_name

# Pacemaker's start of a device is a call of its agent. This one lasts until the test lets it end.
SLOW_AGENT = """
apt-get -qq install fence-agents ipmitool >/dev/null
cd /usr/sbin
mv fence_ipmilan /root/fence_ipmilan
cat >fence_ipmilan <<'END'
#!/bin/sh
if grep -q pacemaker-fence /proc/$PPID/comm; then
    input=$(cat)
    case $input in *action=monitor*) until [ -e /run/bmc-answers ]; do sleep 0.2; done ;; esac
    printf '%s\\n' "$input" | /root/fence_ipmilan "$@"
    exit
fi
exec /root/fence_ipmilan "$@"
END
chmod 755 fence_ipmilan
"""


def test_a_device_that_is_being_started_is_no_fault(ready):
    environment = {"LAB_HOSTS": " ".join(CMS), "LAB_CM": "7", "LAB_BMC": "yes"}
    with booted(own_name("added"), "converged", **environment) as lab:
        for host in CMS:
            lab.on(host, "sh", "-ec", SLOW_AGENT)
        declare_fencing(lab, lab.on("master", "cat", "/srv/pillar/cmha.sls"), BMC_PASSWORD)
        shown = lab.shown("state.orch", "cmha.orchestrate")[0]
        print(shown)
        report = status(lab)[1]
        assert report["fencing"]["devices"] == {"fence-cms1": [], "fence-cms2": []}
        assert "isn't started" not in shown
        assert report["problems"] == []

        for host in CMS:
            lab.on(host, "touch", "/run/bmc-answers")
        wait_for(lab, CMS[0], "[ $(crm_mon -1 | grep -c 'fence_ipmilan.*Started') = 2 ]")
        it_is_good(lab)

        lab.on(CMS[0], "crm_resource", "--ban", "--resource", "fence-cms1", "--node", "cms2")
        lab.on(CMS[0], "crm_resource", "--wait")
        assert "fence-device-failed" in [each["code"] for each in status(lab)[1]["findings"]]

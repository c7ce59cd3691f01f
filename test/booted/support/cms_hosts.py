"""What tests ask of a pair of servers, and do to it."""

from contextlib import contextmanager

from day_two import (
    SERVER,
    at_rest,
    status,
)
from labs import CMS

LSB, OCF = f"lsb:{SERVER}", "ocf:cm:server"
SETTINGS = f"/etc/default/{SERVER}"
JAVA = "[c]om.cloudera.server.cmf.Main"


def agents(lab):
    return set(lab.ask(CMS, "crm.agent", SERVER).values())


def codes(lab):
    return [each["code"] for each in status(lab)[1]["findings"]]


@contextmanager
def settings(lab, hosts, *lines):
    for host in hosts:
        lab.on(host, "sh", "-c", f'printf "%s\\n" "$@" >>{SETTINGS}', "sh", *lines)
    try:
        yield
    finally:
        for host in hosts:
            lab.on(
                host,
                "sh",
                "-c",
                f'kept=$(head -n -{len(lines)} {SETTINGS}); echo "$kept" >{SETTINGS}',
            )


def kill(lab, host):
    lab.on(host, "pkill", "-KILL", "-f", JAVA)


def fail_over(lab):
    code, data = lab.runner("cmha.failover", "cms")
    assert (code, data["error"]) == (0, None)
    return data["moves"][0]


def clean_up(lab):
    lab.on("cms1", "crm_resource", "--cleanup")
    at_rest(lab, "cms1")


def changes(done):
    return [each for hosts in done.changed.values() for ids in hosts.values() for each in ids]

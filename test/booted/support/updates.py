"""Updates in the repositories of lab hosts, and what the tests of cmha.patch ask afterwards."""

import contextlib
import itertools

import balancer
from cmhalab import fencing, settings
from day_two import SERVER, orchestrated
from guide import wait_for
from labs import CMS, HERE, booted_pair

_ATTEMPTS_SECONDS = 10  # the claim of 3 s, and a start
_INDEX = """
index() { # the tree $1 becomes a package of the repository
    deb=$(basename "$1").deb
    dpkg-deb -Znone -b "$1" "$deb" >/dev/null
    printf '\\n%s\\nFilename: ./%s\\nSize: %s\\nSHA256: %s\\n' "$(dpkg-deb -f "$deb")" "$deb" \\
        "$(stat -c %s "$deb")" "$(sha256sum "$deb" | cut -d' ' -f1)" >>Packages
}
"""
# Name, version, the script after its installation, what it needs; whether to install it; what it conflicts
# with; and a program in it
_EMPTY_PACKAGE = """
tree=$(mktemp -d)
if cd /opt/rpms 2>/dev/null; then
    printf '%s\\n' "Name: $1" "Version: $2" 'Release: 1' 'Summary: stand-in' 'License: none' \\
        'BuildArch: noarch' "${4:+Requires: $4}" "${6:+Conflicts: $6}" %description \\
        ${7:+%install "install -D /dev/null %{buildroot\\}$7"} %post "$3" %files "$7" >"$tree/spec"
    rpmbuild -bb --quiet --define "_topdir $tree" --define '_rpmdir /opt/rpms' "$tree/spec"
    createrepo_c --quiet --update .
    [ -z "$5" ] || rpm --force-debian --upgrade --nodeps "noarch/$1-$2-1.noarch.rpm"
else
    cd /opt/debs
    mkdir -m 755 "$tree/DEBIAN"
    printf '%s\\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: lab' 'Description: none' \\
        ${4:+"Depends: $4"} ${6:+"Conflicts: $6"} >"$tree/DEBIAN/control"
    [ -z "$7" ] || install -D /dev/null "$tree$7"
    printf '#!/bin/sh -e\\n%s\\n' "$3" >"$tree/DEBIAN/postinst"
    chmod 755 "$tree" "$tree/DEBIAN/postinst"
    index "$tree"
    [ -z "$5" ] || dpkg --install "$deb"
fi
"""
# The feature set is a text in Pacemaker's programs and libraries
_NEXT_FEATURE_SET = """
cd /opt/debs
for name in $(dpkg-query -W -f '${source:Package} ${Package}\\n' | sed -n 's/^pacemaker //p'); do
    tree=$(mktemp -d)
    dpkg-deb -R "$name"_*.deb "$tree"
    old=$(dpkg-query -W -f '${Version}' "$name")
    sed -i "s/$old/&+cmha1/g" "$tree/DEBIAN/control"
    grep -rlF 3.16.1 "$tree" | LC_ALL=C xargs -r sed -i 's/3\\.16\\.1/3.17.1/g'
    index "$tree"
done
"""


@contextlib.contextmanager
def fenced_pair(name, pillar="", **environment):
    """A lab of the pair cms with Cloudera Manager 7, fencing and HAProxy. ``pillar``: a line of the site."""
    with booted_pair(name, LAB_CM="7", LAB_BMC="yes", **environment) as lab:
        site = lab.on("master", "cat", "/srv/pillar/cmha.sls")
        site = fencing.for_a_busy_machine(settings.from_environment(lab.environment), site)
        site = site.replace(" role: ", f" client_address: {balancer.ADDRESS}\n      role: ")
        lab.write_pillar(site.replace("site: lab", f"site: lab\n  {pillar}"))
        for host in CMS:
            lab.on(host, "sed", "-i", "s/^CLAIM_AGE=.*/CLAIM_AGE=3/", f"/etc/default/{SERVER}")
            if lab.code(host, "test", "-x", "/usr/bin/dnf") == 0:
                # Debian has all agents in one package
                offer(lab, host, "fence-agents-ipmilan", 1, needs="fence-agents ipmitool")
                lab.on(host, "dnf", "--refresh", "list", "fence-agents-ipmilan")
        balancer.install(lab)
        orchestrated(lab)
        wait_for(lab, "master", f"curl -sf -m 2 -o /dev/null http://{balancer.ADDRESS}:7180/")
        yield lab


def offer(
    lab, host, name, version, *, script=":", needs="", installed=False, conflicts="", file=""
):
    """An empty package."""
    words = (name, str(version), script, needs, "yes" if installed else "", conflicts, file)
    lab.on(host, "sh", "-ec", _INDEX + _EMPTY_PACKAGE, "sh", *words)


def offer_newer(lab, host, *names):
    """The next release of real packages."""
    for name in names:
        lab.on(host, "sh", "-c", (HERE / "newer-package").read_text(), "sh", name)


def offer_next_pacemaker(lab, host):
    """One that really keeps today's out of its cluster."""
    lab.on(host, "sh", "-ec", _INDEX + _NEXT_FEATURE_SET)


def version(lab, host, name):
    by_rpm, by_dpkg = "rpm -q --qf '%{VERSION}-%{RELEASE}' $1", "dpkg-query -W -f '${Version}' $1"
    return lab.on(
        host, "sh", "-c", f"if [ -d /opt/rpms ]; then {by_rpm}; else {by_dpkg}; fi", "sh", name
    )


def boot_ids(lab):
    return {lab.on(host, "cat", "/proc/sys/kernel/random/boot_id") for host in lab.hosts_of_pairs}


def patch(lab, *arguments):
    """The exit code, and the outcomes by pair."""
    code, data = lab.runner("cmha.patch", *arguments)
    print("cmha.patch", *arguments, data)
    return code, data["sites"]["lab"]


def hosts_in_turn(lab, service, since):
    """The host of each process of the service, in the order of their starts. A server that has just come
    from the other host may end over that host's claim on the database; its next attempt is no other turn."""
    lives = [life for life in lab.active(since) if life.service == service]
    hosts, arrival = [], None
    for life in sorted(lives, key=lambda life: life.start):
        if hosts and life.host != hosts[-1]:
            arrival = life.start
        elif service == SERVER and arrival and life.start < arrival + _ATTEMPTS_SECONDS:
            continue
        hosts.append(life.host)
    return hosts


def interruptions(seen):
    """Of what ``lab.client`` has seen. One slow answer of a busy machine is none."""
    missed = [each for each in seen["missed"] if "timed out" not in each[-1]]
    times = [0, *(each[0] for each in missed)]
    return sum(later - earlier > 10 for earlier, later in itertools.pairwise(times))


def assert_nobody_fenced_and_never_two(lab):
    assert lab.on("cms1", "stonith_admin", "--history", "*") in ("", "0 events found")
    lab.run("activity.py")

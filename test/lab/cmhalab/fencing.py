"""What the lab's pillar says of fencing, where each host has a BMC: docs/fencing.md's own recipe."""

import re

from .settings import BMC_PASSWORD, BMC_USER, THIRD

GUIDE = "stonith-enabled: false, "


def without_guide(site):
    """The site's pillar without the guide's word on fencing. With nothing else, that is manual fencing."""
    return site.replace(GUIDE, "")


def without_third_host(site):
    return re.sub(rf"^ *qnetd: {THIRD}\b.*\n", "", site, flags=re.MULTILINE)


def with_guide(site):
    """The site's pillar with that word, and without the third host."""
    site = without_third_host(without_guide(site))
    return site.replace("properties: {", f"properties: {{{GUIDE}", 1)


def declared(lab, site, password=BMC_PASSWORD, packages=None):
    """The site's pillar, with a device for each host, and no packages but those named, if any are."""
    named = f"\n    packages: {packages}" if packages else ""
    nodes = "".join(
        f"\n      {lab.minion_id(host)}: {{ip: {lab.bmc_addresses(host)[0]}}}"
        for host in lab.side_addresses()
    )
    fencing = f"""fencing:{named}
    agent: fence_ipmilan
    params: {{lanplus: true, username: {BMC_USER}, password: "{password}"}}
    nodes:{nodes}
  """
    return without_guide(site).replace("site: lab", f"{fencing}site: lab", 1)


def for_a_busy_machine(lab, site):
    return with_longer_delay(declared(lab, site))


def with_longer_delay(site):
    """On a busy machine the fence agent is too slow for cmha's own delay, which status rightly says."""
    return re.sub(r"(1(?:\.[\w.-]+)?: \{)ip:", r"\1pcmk_delay_base: 15s, ip:", site)

"""Debian's HAProxy on the lab's master, as docs/recipes.md sets it up."""

import programs
from cmhalab import settings, site

HOST = settings.MASTER
ADDRESS = "192.0.2.2"
CONFIGURATION = "/etc/haproxy/haproxy.cfg"


def install(lab):
    """Afterwards ADDRESS leads to the active host of each pair. `restore` takes it away."""
    programs.install(lab, HOST, "haproxy")
    configure(lab, configuration())


def configuration():
    """The recipe, with the addresses of the lab's hosts."""
    return site.haproxy_recipe()


def configure(lab, text):
    """Restarts HAProxy with this configuration. Until its first check it takes each host for active."""
    lab.on(HOST, "sh", "-c", f'printf %s "$1" > {CONFIGURATION}', "sh", text)
    lab.on(HOST, "haproxy", "-c", "-f", CONFIGURATION)
    # systemd refuses a sixth start within ten seconds
    lab.on(HOST, "systemctl", "reset-failed", "haproxy")
    lab.on(HOST, "systemctl", "restart", "haproxy")


def serves_login_page(lab, host=HOST):
    """Whether a client on this host gets the login page through HAProxy now."""
    script = (
        "import sys, urllib.request; print(urllib.request.urlopen(sys.argv[1], timeout=5).read())"
    )
    url = f"http://{ADDRESS}:7180/cmf/login"
    return "Login" in lab.on(host, "python3", "-c", script, url, check=False)

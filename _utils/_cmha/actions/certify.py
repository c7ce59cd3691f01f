"""
How a pair's nodes become known to their quorum device: each makes a key and a request, corosync-qnetd's
authority makes a certificate of it.
"""

from _cmha.actions import step_findings
from _cmha.master.client import HostError, Interrupted, Master


def certify(opts, site, pair, test=False):
    """
    Give a certificate to each node of a pair that has none of its device's authority.

    opts
        The master's configuration.
    site
        The site's name.
    pair
        The pair, as ``cmha.sites`` lists it; ``qnetd`` names the minion that is the device.
    test
        Only say what would be done.

    Returns the return of a state: ``result``, ``changes`` (by host) and ``comment``.
    """
    try:
        changes = _Certification(Master(opts), site, pair).run(test)
    except HostError as error:
        if test and isinstance(error, Interrupted):
            raise
        return step_findings.add(
            {"result": False, "changes": {}, "comment": str(error)}, error.findings
        )
    hosts = " and ".join(changes)
    if not changes:
        return {"result": True, "changes": {}, "comment": "all nodes have their certificate"}
    if test:
        return {"result": None, "changes": changes, "comment": f"{hosts} would get a certificate"}
    return {"result": True, "changes": changes, "comment": f"{hosts} got a certificate"}


def trust_it(master, pair):
    """
    Whether all nodes of a pair trust the authority that its device has now. All pairs ask that in the same
    words, and so share their jobs.

    master
        Who asks, a ``cmha_master.Master``.
    pair
        See ``certify``.
    """
    (authority,) = master.ask([pair["qnetd"]], "cmha_qnetd.authority").values()
    if not authority or isinstance(authority, HostError):
        return False
    trusted = master.ask([node["id"] for node in pair["nodes"]], "cmha_qdevice.trusted")
    return all(each == authority for each in trusted.values())


def was_set_up(opts, pair):
    """
    Whether all nodes of a pair have a certificate for their cluster, so that its device worked once.

    opts, pair
        See ``certify``.
    """
    hosts = [node["id"] for node in pair["nodes"]]
    try:
        known = Master(opts).need(hosts, "cmha_qdevice.certified", pair["cluster_name"])
    except HostError:
        return False
    return all(known.values())


class _Certification:
    def __init__(self, master, site, pair):
        self.master, self.site, self.pair = master, site, pair
        self.cluster, self.qnetd = pair["cluster_name"], pair["qnetd"]
        self.hosts = [node["id"] for node in pair["nodes"]]

    def run(self, test):
        authority = self._authority_so_far() if test else self._authority()
        known = self.master.need(self.hosts, "cmha_qdevice.certified", self.cluster, authority)
        lacking = [host for host in self.hosts if not known[host]]
        if not test:
            for host in lacking:
                self._certify(host, authority)
        return {
            host: {"certificate": {"old": None, "new": f"CN={self.cluster}"}} for host in lacking
        }

    def _authority(self):
        return self._ask_qnetd("cmha_qnetd.authority")

    def _authority_so_far(self):
        """Nothing where the device has none yet, and nobody's certificate will do."""
        try:
            return self._authority()
        except Interrupted:
            raise
        except HostError:
            return ""

    def _certify(self, host, authority):
        what = f"certify {host} at {self.qnetd}"
        with self.master.announced(self.site, self.pair["pair"], "orchestrate", what, [host]):
            request = self._ask(host, "cmha_qdevice.request", self.cluster, authority)
            certificate = self._ask_qnetd("cmha_qnetd.sign", request, self.cluster)
            self._ask(host, "cmha_qdevice.accept", certificate, self.cluster)

    def _ask_qnetd(self, function, *arguments):
        return self._ask(self.qnetd, function, *arguments)

    def _ask(self, host, function, *arguments):
        return self.master.need([host], function, *arguments)[host]

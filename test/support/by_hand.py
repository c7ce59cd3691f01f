"""A pair that somebody else has set up, as its host reports it, and as cmha would change it."""

from _cmha.cib import configuration

ADDRESSES = {"cms1": "192.0.2.11", "cms2": "192.0.2.12"}

GUIDE = """\
totem {
version: 2
secauth: off
cluster_name: cmf
transport: udpu
}
nodelist {
  node {
        ring0_addr: cms1
        nodeid: 1
       }
  node {
        ring0_addr: cms2
        nodeid: 2
       }
}
quorum {
provider: corosync_votequorum
two_node: 1
}
"""
KNET = GUIDE.replace("secauth: off\n", "crypto_cipher: aes256\ncrypto_hash: sha256\n").replace(
    "udpu", "knet"
)

GUIDES_CIB = {
    "properties": {"no-quorum-policy": "ignore", "stonith-enabled": "false"},
    "rsc_defaults": {"resource-stickiness": "100"},
    "primitives": {"cloudera-scm-server": {"agent": "lsb:cloudera-scm-server"}},
}


def cib(**sections):
    """The guide's CIB, with other sections."""
    nodes = '<nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>'
    empty = configuration.empty().replace("<nodes/>", nodes)
    return configuration.difference(empty, {**GUIDES_CIB, **sections})["xml"]


def resolve(host):
    name = host.partition(".")[0]
    return [host] if name.isdecimal() else [ADDRESSES[name]] if name in ADDRESSES else []


def module_on(load_file, host, conf, xml, version="3.1.7", pillar=None, sbd=None):  # noqa: PLR0917
    """The module cmha_takeover on a host whose cluster runs."""
    members = {number: {"address": each} for number, each in enumerate(ADDRESSES.values(), 1)}
    return load_file(
        "host/answers/cmha_takeover.py",
        utils={"corosync.nodelist.resolve": resolve},
        grains={"id": host, "init": "systemd"},
        pillar={"cmha": pillar},
        salt={
            "cmha_corosync.conf": lambda: conf,
            "cmha_corosync.version": lambda: version,
            "cmha_corosync.members": lambda: members,
            "cmha_services.at_boot": lambda name: name == "sbd" and bool(sbd),
            "cmha_sbd.settings": lambda: sbd or {},
            "crm.query": lambda: configuration.masked_xml(xml),
        },
    )


def survey(load_file, host, conf, xml, version="3.1.7", *, sbd=None):
    found = module_on(load_file, host, conf, xml, version, sbd=sbd).survey()
    return {**found, "nodename": host, "addresses": [ADDRESSES[host]]}


def mapping(pure, site_model, pillar, version="3.1.7"):
    """What the map gives cms1."""
    pair = site_model(pillar)["pairs"][0]
    fitted = pure("pillar.corosync_settings").for_version(pair, int(version[0]), version)
    return {**fitted, "site": pillar["site"], "node": pair["nodes"][0]}

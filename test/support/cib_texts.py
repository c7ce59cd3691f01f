"""CIBs as text, and what is declared of them, for the tests of the rooms that read them."""

GUIDE = {
    "properties": {"no-quorum-policy": "ignore", "stonith-enabled": False},
    "rsc_defaults": {"resource-stickiness": 100},
    "primitives": {"cloudera-scm-server": "lsb:cloudera-scm-server"},
}


NOTHING_MORE = {"params": {}, "meta": {}, "operations": {}, "utilization": {}}


NODES = '<nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes>'


def empty(cib, schema="pacemaker-3.9"):
    text = cib.empty().replace('validate-with="pacemaker-1.2"', f'validate-with="{schema}"')
    return text.replace("<nodes/>", NODES)


def xml(crm_config="", resources="", constraints="", rest="", nodes=""):
    return (
        '<cib admin_epoch="0" epoch="7" num_updates="9"><configuration>'
        f"<crm_config>{crm_config}</crm_config><nodes>{nodes}</nodes>"
        f"<resources>{resources}</resources><constraints>{constraints}</constraints>{rest}"
        "</configuration><status/></cib>"
    )


def property_set(identifier, score=None, **values):
    return pairs_of("cluster_property_set", identifier, score, values)


def meta(identifier, score=None, **values):
    return pairs_of("meta_attributes", identifier, score, values)


def params(identifier, **values):
    return pairs_of("instance_attributes", identifier, None, values)


def pairs_of(tag, identifier, score, values):
    pairs = "".join(
        f'<nvpair id="{identifier}-{name}" name="{name.replace("_", "-")}" value="{value}"/>'
        for name, value in values.items()
    )
    scored = f' score="{score}"' if score else ""
    return f'<{tag} id="{identifier}"{scored}>{pairs}</{tag}>'


def primitive(identifier="vip", content=""):
    return (
        f'<primitive id="{identifier}" class="ocf" provider="heartbeat" type="IPaddr2">'
        f"{content}</primitive>"
    )


def declared_vip(**rest):
    return {"primitives": {"vip": {"agent": "ocf:heartbeat:IPaddr2", **rest}}}


def operations(*each):
    return f"<operations>{''.join(each)}</operations>"


def op(identifier, name, interval, **attributes):
    rest = "".join(f' {key.replace("_", "-")}="{value}"' for key, value in attributes.items())
    return f'<op id="{identifier}" name="{name}" interval="{interval}"{rest}/>'


def same_as_declared(difference):
    return (difference["changes"], difference["xml"]) == ({}, None)


def applied(cib, before, declared, absent=None):
    """The new CIB; and whoever asks once more sees no difference."""
    after = cib.difference(before, declared, absent)["xml"]
    assert after is not None
    assert same_as_declared(cib.difference(after, declared, absent))
    return after

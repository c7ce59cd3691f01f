"""When a refresh of a resource has ended."""

import pytest

from _cmha.cib import probes

OLD, NEW, PENDING = ("old", 0), ("new", 0), ("new", -1)


def results(cms1, cms2, peer="online"):
    def state(name, crmd, operations):
        ops = "".join(
            f'<lrm_rsc_op transition-key="{key}" op-status="{status}"/>'
            for key, status in operations
        )
        other = (
            '<lrm_resource id="ip"><lrm_rsc_op transition-key="old" op-status="0"/></lrm_resource>'
        )
        own = f'<lrm_resource id="cm">{ops}</lrm_resource>'
        return f'<node_state uname="{name}" crmd="{crmd}">{own}{other}</node_state>'

    xml = f"<cib><status>{state('cms1', 'online', cms1)}{state('cms2', peer, cms2)}</status></cib>"
    return probes.list_results(xml, "cm")


@pytest.mark.parametrize(
    ("cms1", "cms2", "peer", "has_ended"),
    [
        ([NEW], [NEW], "online", True),
        ([NEW], [OLD], "online", False),  # its history isn't deleted yet
        ([NEW], [], "online", False),
        ([NEW], [PENDING], "online", False),
        ([NEW], [OLD], "1799090122", False),
        ([NEW], [OLD], "offline", True),
        ([NEW], [OLD], "0", True),
    ],
)
def test_each_online_node_needs_a_new_result(cms1, cms2, peer, has_ended):
    assert probes.are_renewed(results([OLD], [OLD]), results(cms1, cms2, peer)) is has_ended


def test_a_cib_without_a_status_shows_no_probe():
    assert not probes.are_renewed({}, probes.list_results("<cib/>", "cm"))

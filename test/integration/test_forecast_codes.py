"""The code of each thing that keeps Pacemaker's real scheduler from a failover."""

import pytest
from test_crm_forecast import FENCED, cib, meta, properties

from _cmha.host.answers import crm_forecast

BAN = {"locations": {"ban": {"rsc": "cm", "node": "cms2", "score": "-INFINITY"}}}


@pytest.mark.parametrize(
    ("xml", "declared", "code"),
    [
        (cib(), BAN, "blocked-by-constraint"),
        (cib(), meta(is_managed=False), "blocked-by-meta-attribute"),
        (cib(), properties(stop_all_resources=True), "blocked-by-property"),
        (cib('<nvpair id="s" name="standby" value="on"/>'), {}, "blocked-by-node-attribute"),
        (
            cib('<nvpair id="f" name="fail-count-cm#start_0" value="INFINITY"/>', ("start", 1)),
            {},
            "resource-failed",
        ),
        (FENCED, {}, "cannot-fence"),
    ],
    ids=lambda value: value if isinstance(value, str) and "<" not in value else "",
)
def test_why_nobody_takes_over(cib_file, salt_modules, pure, xml, declared, code):  # noqa: PLR0917
    cib_file.path.write_text(pure("cib.configuration").difference(xml, declared)["xml"] or xml)
    foreseen = salt_modules.run(crm_forecast.survival, "cm")["cms1"]
    (finding,) = foreseen["why"]
    assert (foreseen["takes_over"], finding.code) == (None, code)

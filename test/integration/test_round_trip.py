"""What is exported changes nothing where it came from, and makes the same anew: over CIBs of every kind."""

import importlib.machinery
import importlib.util
from pathlib import Path
from xml.etree import ElementTree
from xml.sax.saxutils import quoteattr

import pytest
from hypothesis import HealthCheck, example, given, settings
from hypothesis import strategies as st
from lxml import etree

from _cmha.pacemaker.values import meant

SCHEMA = "pacemaker-3.9"
WORDS = "ip cpu rack timeout passwd target-role resource-stickiness x.y #uname fail-count-a".split()
VALUES = st.sampled_from(
    ["", "1", "true", "off", "60s", "1min", "INFINITY", "-5", "a<b", '"&\'', "zwei Wörter", "Started", "]]>"]
)  # fmt: skip
ROLES = ("Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave")
INTERVALS = ("0", "10s", "1min", "PT10S", "P10S", "P1W", "10 s", "a while")
SCORES = ("0", "100", "-1", "INFINITY", "-INFINITY", "+INFINITY")
ACTIONS = ("start", "stop", "promote", "demote")


class Maker:
    """Draws elements, each with an id that no other has."""

    def __init__(self, draw):
        self.draw = draw
        self.count = 0

    def id(self, stem):
        self.count += 1
        return f"{stem}{self.count}"

    def maybe(self, **choices):
        """Some of these attributes, each with one of its values."""
        return {
            name.replace("_", "-"): self.draw(st.sampled_from(values))
            for name, values in choices.items()
            if self.draw(st.booleans())
        }

    def some(self, make, most=3):
        return "".join(make() for _ in range(self.draw(st.integers(0, most))))

    def one(self, *makers):
        return self.draw(st.sampled_from(makers))()

    def element(self, tag, attributes=None, content=""):
        comment = "<!-- somebody's -->" if self.draw(st.integers(0, 9)) == 0 else ""
        said = "".join(f" {name}={quoteattr(value)}" for name, value in (attributes or {}).items())
        return f"{comment}<{tag}{said}>{content}</{tag}>" if content else f"{comment}<{tag}{said}/>"

    # sets of values

    def pairs(self, tag, rule=True, score=True):
        """A set of values: with a rule or without, perhaps with another's score, perhaps a name twice."""
        names = self.draw(st.lists(st.sampled_from(WORDS), max_size=3))
        pairs = "".join(self.pair(name) for name in names)
        ruled = self.rule(score=False) if rule and self.draw(st.integers(0, 2)) == 0 else ""
        scores = {} if not score else self.maybe(score=("0", "-1", "5", "INFINITY"))
        return self.element(tag, {"id": self.id("set"), **scores}, ruled + pairs)

    def pair(self, name):
        value = {} if self.draw(st.integers(0, 9)) == 0 else {"value": self.draw(VALUES)}
        return self.element("nvpair", {"id": self.id("nv"), "name": name, **value})

    def rule(self, score=True, depth=0):
        attributes = {"id": self.id("rule"), **self.maybe(boolean_op=("and", "or"))}
        if score:
            attributes.update(self.maybe(role=ROLES))
            attributes.update(
                self.one(lambda: {"score": "INFINITY"}, lambda: {"score-attribute": "pingd"})
            )
        kinds = [self.comparison, self.test, self.date_spec, self.range]
        if depth < 2:
            kinds.append(lambda: self.rule(score=False, depth=depth + 1))
        content = "".join(self.one(*kinds) for _ in range(self.draw(st.integers(1, 3))))
        return self.element("rule", attributes, content)

    def comparison(self):
        return self.element(
            "expression",
            {
                "id": self.id("expr"),
                "attribute": self.draw(st.sampled_from(WORDS)),
                "operation": self.draw(st.sampled_from(["lt", "gt", "lte", "gte", "eq", "ne"])),
                "value": self.draw(VALUES),
                **self.maybe(type=("string", "number", "integer", "version")),
            },
        )

    def test(self):
        operation = self.draw(st.sampled_from(["defined", "not_defined"]))
        attributes = {"id": self.id("expr"), "attribute": "pingd", "operation": operation}
        return self.element("expression", attributes)

    def date_spec(self):
        spec = {
            "id": self.id("spec"),
            **self.maybe(hours=("9-17", "3"), weekdays=("1-5",), moon=("0",)),
        }
        attributes = {"id": self.id("date"), "operation": "date_spec"}
        return self.element("date_expression", attributes, self.element("date_spec", spec))

    def range(self):
        attributes = {"id": self.id("date"), "operation": "in_range", "start": "2026-01-01"}
        duration = {"id": self.id("duration"), **self.maybe(months=("3",), hours=("1", "2"))}
        content = self.one(lambda: "", lambda: self.element("duration", duration))
        return self.element("date_expression", attributes, content)

    # resources

    def agent(self):
        return self.draw(
            st.sampled_from(
                [
                    {"class": "ocf", "provider": "heartbeat", "type": "IPaddr2"},
                    {"class": "lsb", "type": "cloudera-scm-server"},
                    {"class": "systemd", "type": "foo@bar"},
                    {"class": "stonith", "type": "fence_ipmilan"},
                    {"class": "stonith", "type": "external/ipmi"},
                    {"class": "lsb", "type": "/opt/cm/init.d/server"},
                ]
            )
        )

    def resource_content(self):
        return self.some(lambda: self.pairs("meta_attributes"), 2) + self.some(
            lambda: self.pairs("instance_attributes"), 2
        )

    def operations(self):
        identities = st.tuples(
            st.sampled_from(["start", "stop", "monitor"]), st.sampled_from(INTERVALS)
        )
        content = "".join(
            self.element(
                "op",
                {
                    "id": self.id("op"),
                    "name": name,
                    "interval": interval,
                    **self.maybe(
                        timeout=("20", "5min"),
                        enabled=("true", "false"),
                        on_fail=("block",),
                        role=ROLES,
                    ),
                },
                self.some(lambda: self.pairs("meta_attributes"), 1)
                + self.some(lambda: self.pairs("instance_attributes"), 1),
            )
            for name, interval in self.draw(st.lists(identities, max_size=3))
        )
        return self.element("operations", {}, content) if content else ""

    def primitive(self, tag="primitive", templates=()):
        attributes = {"id": self.id("r"), **self.maybe(description=("some & text",))}
        if templates and self.draw(st.booleans()):
            attributes["template"] = self.draw(st.sampled_from(templates))
        else:
            attributes.update(self.agent())
        utilization = self.some(lambda: self.pairs("utilization", rule=False, score=False), 1)
        content = self.resource_content() + self.operations() + utilization
        return self.element(tag, attributes, content)

    def group(self):
        members = self.primitive() + self.some(self.primitive, 2)
        attributes = {"id": self.id("r"), **self.maybe(description=("a group",))}
        return self.element("group", attributes, self.resource_content() + members)

    def clone(self):
        tag = self.draw(st.sampled_from(["clone", "clone", "master"]))
        content = self.resource_content() + self.one(self.primitive, self.group)
        return self.element(tag, {"id": self.id("r")}, content)

    def bundle(self):
        container = self.draw(st.sampled_from(["docker", "podman", "rkt"]))
        choices = {"replicas": ("1", "3"), "promoted_max": ("1",), "options": ("--x=y",)}
        parts = [self.element(container, {"image": "a:1", **self.maybe(**choices)})]
        if self.draw(st.booleans()):
            ports = self.some(
                lambda: self.element("port-mapping", {"id": self.id("port"), "port": "80"}), 2
            )
            parts.append(
                self.element(
                    "network", self.maybe(control_port=("9999",), add_host=("true",)), ports
                )
            )
        if self.draw(st.booleans()):
            mapping = {"id": self.id("storage"), "source-dir": "/a b", "target-dir": "/c"}
            parts.append(self.element("storage", {}, self.element("storage-mapping", mapping)))
        return self.element(
            "bundle",
            {"id": self.id("r")},
            self.resource_content() + "".join(parts) + self.some(self.primitive, 1),
        )

    # constraints

    def rsc(self, ids):
        return self.draw(st.sampled_from(ids))

    def sets(self, ids, **choices):
        def one():
            members = self.draw(st.lists(st.sampled_from(ids), unique=True, min_size=1, max_size=3))
            content = "".join(self.element("resource_ref", {"id": each}) for each in members)
            common = {"sequential": ("true", "false"), "role": ROLES, **choices}
            return self.element(
                "resource_set", {"id": self.id("rset"), **self.maybe(**common)}, content
            )

        return one() + self.some(one, 2)

    def location(self, ids):
        attributes, content = {"id": self.id("l"), **self.maybe(resource_discovery=("never",))}, ""
        kind = self.draw(st.integers(0, 2))
        if kind == 0:
            content += self.sets(ids)
        else:
            attributes.update(self.maybe(role=ROLES))
            attributes.update({"rsc": self.rsc(ids)} if kind == 1 else {"rsc-pattern": "a.*"})
        if self.draw(st.booleans()):
            attributes.update(node="cms1", score=self.draw(st.sampled_from(SCORES)))
        else:
            content += self.rule() + self.some(self.rule, 1)
        return self.element("rsc_location", attributes, content + self.lifetime())

    def lifetime(self):
        return self.some(lambda: self.element("lifetime", {}, self.rule(score=False)), 1)

    def colocation(self, ids):
        attributes = {"id": self.id("c"), **self.maybe(score=SCORES, influence=("true", "false"))}
        if self.draw(st.booleans()):
            return self.element("rsc_colocation", attributes, self.sets(ids, score=SCORES))
        attributes.update({"rsc": self.rsc(ids), "with-rsc": self.rsc(ids)})
        attributes.update(self.maybe(rsc_role=ROLES, with_rsc_role=ROLES, node_attribute=("rack",)))
        return self.element("rsc_colocation", attributes)

    def order(self, ids):
        kinds = ("Mandatory", "Optional", "Serialize")
        attributes = {"id": self.id("o"), **self.maybe(symmetrical=("true", "false"), kind=kinds)}
        if self.draw(st.booleans()):
            return self.element("rsc_order", attributes, self.sets(ids, action=ACTIONS))
        attributes.update({"first": self.rsc(ids), "then": self.rsc(ids)})
        attributes.update(self.maybe(first_action=ACTIONS, then_action=ACTIONS))
        return self.element("rsc_order", attributes)

    def ticket(self, ids):
        policies = ("stop", "demote", "fence", "freeze")
        attributes = {"id": self.id("t"), "ticket": "A b", **self.maybe(loss_policy=policies)}
        if self.draw(st.booleans()):
            return self.element("rsc_ticket", attributes, self.sets(ids))
        attributes.update({"rsc": self.rsc(ids), **self.maybe(rsc_role=ROLES)})
        return self.element("rsc_ticket", attributes)

    # the rest

    def level(self):
        target = self.one(
            lambda: {"target": "cms1"},
            lambda: {"target-pattern": "cms.*"},
            lambda: {"target-attribute": "rack", "target-value": "a b"},
        )
        devices = self.draw(st.sampled_from(["f1", "f1,f2"]))
        attributes = {"id": self.id("level"), **target, "index": "1", "devices": devices}
        return self.element("fencing-level", attributes)

    def acls(self, ids):
        """A user may be called as a resource or a role is."""
        roles = [self.id("role") for _ in range(self.draw(st.integers(0, 2)))]
        content = "".join(
            self.element("acl_role", {"id": role}, self.some(lambda: self.permission(ids)))
            for role in roles
        )
        for tag in ("acl_target", "acl_group"):
            members = "".join(self.element("role", {"id": role}) for role in roles)
            content += self.element(tag, {"id": self.id("some.body")}, members)
        if ids:
            content += self.element(
                "acl_target", {"id": self.rsc(ids), **self.maybe(name=("x y",))}
            )
        return self.element("acls", {}, content)

    def permission(self, ids):
        what = self.one(
            lambda: {"xpath": "//*[@id='a']"},
            lambda: {"object-type": "nodes", **self.maybe(attribute=("uname",))},
            *([lambda: {"reference": self.rsc(ids)}] if ids else []),
        )
        kind = self.draw(st.sampled_from(["read", "write", "deny"]))
        return self.element("acl_permission", {"id": self.id("perm"), "kind": kind, **what})

    def alert(self):
        extra = self.some(lambda: self.pairs("meta_attributes", score=False), 1)
        extra += self.some(lambda: self.pairs("instance_attributes", score=False), 1)
        if self.draw(st.booleans()):
            name = self.element("attribute", {"id": self.id("attr"), "name": "pingd"})
            extra += self.element(
                "select",
                {},
                self.one(lambda: "", lambda: "<select_nodes/>")
                + self.one(lambda: "", lambda: f"<select_attributes>{name}</select_attributes>"),
            )
        recipients = self.some(
            lambda: self.element(
                "recipient",
                {"id": self.id("to"), "value": "a@b c"},
                self.some(lambda: self.pairs("meta_attributes", score=False), 1),
            ),
            2,
        )
        return self.element("alert", {"id": self.id("alert"), "path": "/bin/x"}, extra + recipients)

    def tag(self, ids):
        known = st.sampled_from([*ids, "1st"])
        members = self.draw(st.lists(known, unique=True, min_size=1, max_size=3))
        content = "".join(self.element("obj_ref", {"id": each}) for each in members)
        return self.element("tag", {"id": self.id("tag")}, content)


@st.composite
def cibs(draw):
    make = Maker(draw)
    templates = [make.primitive("template") for _ in range(draw(st.integers(0, 2)))]
    known = [ElementTree.fromstring(f"<x>{each}</x>")[-1].get("id") for each in templates]
    resources = "".join(templates) + make.some(
        lambda: make.one(
            lambda: make.primitive(templates=known), make.group, make.clone, make.bundle
        ),
        4,
    )
    ids = [
        each.get("id")
        for each in ElementTree.fromstring(f"<x>{resources}</x>").iter()
        if str(each.get("id")).startswith("r") and each.tag in ("primitive", "group", "clone")
    ]
    constraints = tags = ""
    if ids:
        kinds = (make.location, make.colocation, make.order, make.ticket)
        constraints = make.some(lambda: draw(st.sampled_from(kinds))(ids), 4)
        tags = make.some(lambda: make.tag(ids), 2)
    nodes = "".join(
        make.element(
            "node",
            {
                "id": str(number),
                "uname": name,
                **make.maybe(description=("d",), score=("5", "-INFINITY")),
            },
            make.some(lambda: make.pairs("instance_attributes"), 2)
            + make.some(lambda: make.pairs("utilization"), 1),
        )
        for number, name in enumerate(("cms1", "cms2"), 1)
    )
    return (
        f'<cib validate-with="{SCHEMA}" admin_epoch="0" epoch="1" num_updates="0"><configuration>'
        f"<crm_config>{make.some(lambda: make.pairs('cluster_property_set'))}</crm_config>"
        f"<nodes>{nodes}</nodes><resources>{resources}</resources>"
        f"<constraints>{constraints}</constraints>"
        f"<rsc_defaults>{make.some(lambda: make.pairs('meta_attributes'))}</rsc_defaults>"
        f"<op_defaults>{make.some(lambda: make.pairs('meta_attributes'))}</op_defaults>"
        f"<fencing-topology>{make.some(make.level)}</fencing-topology>{make.acls(ids)}"
        f"<alerts>{make.some(make.alert)}</alerts><tags>{tags}</tags>"
        "</configuration><status/></cib>"
    )


@pytest.fixture(scope="session")
def schema(pacemaker_tools):
    """Pacemaker's own schema: says what is wrong about a CIB, or nothing."""
    places = (Path(pacemaker_tools, "../usr/share/pacemaker"), Path("/usr/share/pacemaker"))
    place = next(each for each in places if (each / f"{SCHEMA}.rng").exists())
    relaxng = etree.RelaxNG(etree.parse(str(place / f"{SCHEMA}.rng")))

    def faults(xml):
        relaxng.validate(etree.fromstring(xml))
        return [str(each) for each in relaxng.error_log]

    return faults


EMPTY = (
    f'<cib validate-with="{SCHEMA}" admin_epoch="0" epoch="1" num_updates="0"><configuration>'
    '<crm_config/><nodes><node id="1" uname="cms1"/><node id="2" uname="cms2"/></nodes><resources/>'
    "<constraints/></configuration><status/></cib>"
)


@settings(
    max_examples=500,
    derandomize=True,  # the same ones each time: a failure is a failure of the code
    deadline=None,
    database=None,
    suppress_health_check=list(HealthCheck),
)
@given(xml=cibs())
def test_any_cib(pure, schema, xml):
    cib = pure("cib.configuration")
    assert schema(xml) == []
    exported = cib.export(xml, secrets=True)
    assert cib.difference(xml, exported)["changes"] == {}
    exported.pop("left_out", None)
    anew = cib.difference(EMPTY, exported)["xml"] or EMPTY
    assert schema(anew) == []
    again = cib.export(anew, secrets=True)
    again.pop("left_out", None)
    assert meant(again) == meant(exported)
    assert cib.difference(anew, exported, purge=True)["changes"] == {}


# Over which Pacemaker's scheduler ends itself, and which an export leaves out
WAITS_FOR_ITSELF = EMPTY.replace(
    "<resources/>",
    '<resources><group id="a"><primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/></group>'
    "</resources>",
).replace("<constraints/>", '<constraints><rsc_order id="o" first="a" then="a"/></constraints>')


@settings(
    max_examples=60,
    derandomize=True,
    deadline=None,
    database=None,
    suppress_health_check=list(HealthCheck),
)
@given(xml=cibs())
@example(xml=WAITS_FOR_ITSELF)
def test_any_cib_is_the_same_to_the_scheduler(pacemaker_tools, tmp_path_factory, xml):
    file = tmp_path_factory.mktemp("cib") / "cib.xml"
    file.write_text(xml)
    said = cibs_tool().report(file, Path(pacemaker_tools, "crm_simulate"))
    assert not [line for line in said if not line.startswith("left out: ")]


def cibs_tool():
    """The program that tries cmha on a folder of configurations."""
    loader = importlib.machinery.SourceFileLoader("cibs", str(Path(__file__).parents[1] / "cibs"))
    spec = importlib.util.spec_from_loader("cibs", loader)
    module = importlib.util.module_from_spec(spec)
    loader.exec_module(module)
    return module


EXAMPLES = ["001", "002", "003", "004"]


@pytest.mark.parametrize("name", EXAMPLES)
def test_the_cibs_that_crmsh_is_tested_with(pure, pacemaker_tools, name):
    example = Path(pacemaker_tools, f"../usr/share/crmsh/tests/cibtests/{name}.exp.xml")
    if not example.exists():
        pytest.skip("crmsh is installed without its tests")
    cib = pure("cib.configuration")
    xml = example.read_text()
    exported = cib.export(xml, secrets=True)
    assert exported
    assert cib.difference(xml, exported)["changes"] == {}
    anew = cib.difference(EMPTY, exported)["xml"]
    assert meant(cib.export(anew, secrets=True)) == meant(exported)

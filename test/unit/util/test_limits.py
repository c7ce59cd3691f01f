"""Pillar, a CIB and a host's answer beyond the limits get one line; below them, work grows with size."""

import cProfile
import functools
import pstats

import pytest
from pillars import with_


def nested(levels, copies=1):
    """What YAML makes of aliases: one list in many places."""
    return functools.reduce(lambda inner, _: [inner] * copies, range(levels), "x")


def cib(resources="", constraints="", tags=""):
    return (
        f"<cib><configuration><crm_config/><nodes/><resources>{resources}</resources>"
        f"<constraints>{constraints}</constraints>{tags}</configuration></cib>"
    )


BEYOND = {
    "values": lambda: nested(12, 10),
    "levels deep": lambda: nested(5000),
    "characters,": lambda: "x" * 50_000_000,
    "characters in total": lambda: ["x" * 90_000] * 1000,
}


@pytest.mark.parametrize("what", BEYOND)
def test_pillar_beyond_the_limits(site_model, cmha_site, what):
    pillar = with_("pacemaker:properties:x", BEYOND[what]())
    with pytest.raises(ValueError, match=f"^pillar cmha.{{0,99}} more than [0-9,]+ {what}"):
        site_model(pillar)
    assert cmha_site.digest(pillar) != cmha_site.digest(with_("pacemaker:properties:x", "x"))


@pytest.mark.parametrize("what", BEYOND)
def test_an_answer_beyond_the_limits(pure, what):
    error = pure("master.client")._answer("cms1", "crm.export", {"ret": BEYOND[what]()})
    assert str(error).startswith("cms1: its answer to crm.export ")
    assert what in str(error)


@pytest.mark.parametrize(
    ("what", "made"),
    [
        ("levels deep", lambda: cib("<group>" * 5000 + "</group>" * 5000)),
        ("elements", lambda: cib("<a/>" * 400_000)),
        ("characters", lambda: cib(" " * 50_000_000)),
        ("an entity", lambda: '<!DOCTYPE cib [<!ENTITY a "b">]>' + cib()),
    ],
)
def test_a_cib_beyond_the_limits(pure, what, made):
    with pytest.raises(ValueError, match=f"^the CIB .*{what}.*exceeds cmha's limits"):
        pure("cib.configuration").difference(made(), {})


@pytest.mark.parametrize("purge", [True, ["primitives"]])
def test_the_work_of_a_purge_grows_in_step_with_the_cib(pure, purge):
    def calls(size):
        xml = cib(
            "".join(f'<primitive id="r{n}" class="lsb" type="x"/>' for n in range(size)),
            "".join(
                f'<rsc_location id="l{n}" rsc="r{n}" node="a" score="1"/>' for n in range(size)
            ),
        )
        profile = cProfile.Profile()
        found = profile.runcall(pure("cib.configuration").difference, xml, {}, None, purge)
        assert len(found["changes"]) == 2 * size
        return pstats.Stats(profile).total_calls

    assert calls(400) < 4.5 * calls(100)


def test_so_does_that_of_a_purge_beside_a_tag_and_a_set_that_name_every_resource(pure):
    def calls(size):
        resources, in_set, in_tag = (
            "".join(f'<{element} id="r{n}"/>' for n in range(size))
            for element in ('primitive class="lsb" type="x"', "resource_ref", "obj_ref")
        )
        order = f'<rsc_order id="o"><resource_set id="s">{in_set}</resource_set></rsc_order>'
        xml = cib(resources, order, f'<tags><tag id="t">{in_tag}</tag></tags>')
        profile = cProfile.Profile()
        found = profile.runcall(pure("cib.configuration").difference, xml, {}, None, ["primitives"])
        assert len(found["changes"]) == size + 2
        return pstats.Stats(profile).total_calls

    assert calls(400) < 4.5 * calls(100)

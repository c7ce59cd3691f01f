"""A limit in time holds for whoever sets it, through Salt's own loader."""

from _cmha.host.system import cmha_bounded


def test_a_hurry_holds_within_its_block_and_no_longer(salt_modules):
    def run_in_and_after_a_hurry():
        with cmha_bounded.hurry(0.3, 5):
            late = cmha_bounded.run(["sleep", "5"])
        return late, cmha_bounded.run(["true"])

    late, after = salt_modules.run(run_in_and_after_a_hurry)
    assert (late["retcode"], late["late"]) == (124, True)
    assert "late" not in after

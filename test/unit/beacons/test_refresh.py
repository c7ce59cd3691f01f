"""What a sync, or a refresh of pillar, costs a minion that has cmha's beacons."""

import pytest
import salt.config
import salt.loader


@pytest.mark.parametrize("name", ["cmha_alerts", "cmha_watch"])
@pytest.mark.parametrize("function", ["validate", "beacon", "close"])
def test_salt_finds_each_function_without_loading_other_beacons(formula, tmp_path, name, function):
    opts = salt.config.minion_config(None)
    opts.update(beacons_dirs=[str(formula / "_beacons")], cachedir=str(tmp_path))
    beacons = salt.loader.beacons(opts, {})
    assert f"{name}.{function}" in beacons
    assert beacons.loaded_files == {name}

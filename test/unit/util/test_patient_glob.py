"""The glob that asks no link what it leads to."""

import glob

import pytest

from _cmha.util import patient_glob


@pytest.mark.parametrize("pattern", ["*", "*j[dr]k*/bin", ".*", "jdk/bin"])
def test_it_finds_what_pythons_does_without_scandir(tmp_path, monkeypatch, pattern):
    for name in ("jdk/bin", ".hidden"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "tools").symlink_to("nowhere")
    expected = sorted(glob.glob(f"{tmp_path}/{pattern}"))
    with monkeypatch.context() as without:
        without.delattr("os.scandir")
        found = patient_glob.glob(f"{tmp_path}/{pattern}")
    assert sorted(found) == expected != []

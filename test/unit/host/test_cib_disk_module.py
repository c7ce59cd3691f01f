"""Whether the disk has the configuration that the cluster has, and how it gets it again."""

import pytest


def cib(version, value="1", at="09:05:07"):
    admin_epoch, epoch, updates = version.split(".")
    return (
        f'<cib admin_epoch="{admin_epoch}" epoch="{epoch}" num_updates="{updates}" '
        f'cib-last-written="Mon Dec 21 {at} 2026"><configuration>'
        f'<crm_config><cluster_property_set id="o"><nvpair id="x" name="x" value="{value}"/>'
        "</cluster_property_set></crm_config></configuration></cib>"
    )


@pytest.fixture
def disk(load_file, tmp_path, monkeypatch):
    """The module on a host whose disk has one text after the other; ``asked`` has the commands."""

    def on(*saved, live=None, codes=()):
        file, later, asked, codes_ = tmp_path / "cib.xml", iter(saved), [], iter(codes)

        def write(seconds=None):
            file.write_text(next(later, file.read_text() if file.exists() else ""))

        def run(command):
            asked.append(command)
            return {"retcode": next(codes_, 0), "stdout": "", "stderr": "no cluster"}

        module = load_file(
            "host/pacemaker/cib_disk.py",
            salt={"cmha_bounded.run": run, "crm.query": lambda: live},
            utils={"cib.configuration.file": lambda: str(file)},
            grains={"id": "cms1"},
        )
        monkeypatch.setattr(module, "_WRITTEN", 60 if len(saved) > 1 else 0)
        monkeypatch.setattr("time.sleep", write)
        if saved:
            write()
        module.asked = asked
        return module

    return on


@pytest.mark.parametrize(
    ("saved", "versions"),
    [
        (["0.12.0"], []),  # the status isn't saved
        (["0.13.0"], []),  # changed since it was asked
        (["0.9.0"], ["0.9", "0.12"]),
        (["0.11.0", "0.12.0"], []),  # just being written
        ([], ["0.0", "0.12"]),
        (["no"], ["0.0", "0.12"]),
    ],
)
def test_a_disk_that_has_an_older_configuration(disk, saved, versions):
    module = disk(*(cib(each, "old") if each[0].isdigit() else each for each in saved))
    assert module.outdated(cib("0.12.7")) == versions


def test_a_version_that_somebody_has_raised_is_not_written(disk):
    for at in ("09:05:07", "10:00:00"):  # later when the host has started since
        assert disk(cib("0.9.0", at=at)).outdated(cib("1.2.0")) == []


def test_a_change_that_was_taken_back_was_not_saved_either(disk):
    """Nor will the next one be."""
    assert disk(cib("0.9.0")).outdated(cib("0.11.0", at="10:00:00")) == ["0.9", "0.11"]


def test_it_is_saved_again(disk):
    module = disk(cib("0.12.0"), live=cib("0.12.0"))
    module.save()
    assert [command[0] for command in module.asked] == ["pkill", "crm_attribute", "crm_attribute"]


@pytest.mark.parametrize(
    ("codes", "message"),
    [
        ((), "^cms1: Pacemaker still can't save its configuration in /"),
        ((0, 1), "^cms1: crm_attribute failed: no cluster$"),
    ],
)
def test_what_keeps_it_from_that_is_one_line(disk, codes, message):
    module = disk(cib("0.9.0", "old"), live=cib("0.12.0"), codes=codes)
    with pytest.raises(module.CommandExecutionError, match=message):
        module.save()

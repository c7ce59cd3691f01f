"""cmha.metrics and cmha.report: what they print, and how they write their file."""

import errno
import os
import stat

import pytest
from pillars import SITE
from sites_at_master import of
from status_reports import pair


@pytest.fixture
def runner(master_of):
    def seen(opts, pairs):
        return [pair("split brain") for _ in pairs], {}

    return master_of(of(SITE), utils={"actions.pair.seen": seen})


@pytest.fixture
def printed(load_file):
    return load_file("_output/cmha.py", opts={"color": True}).output


@pytest.fixture
def path(tmp_path):
    (tmp_path / "out").mkdir()
    return tmp_path / "out/cmha.prom"


@pytest.fixture
def strict_umask():
    before = os.umask(0o077)
    yield
    os.umask(before)


def test_metrics_are_printed_bare_and_a_bad_pair_is_no_failure(runner, printed):
    done = runner.metrics()
    assert done["retcode"] == 0
    assert 'cmha_pair_servers{site="east",pair="cms"} 2\n' in done["text"]
    assert printed(done) + "\n" == done["text"]


def test_no_label_makes_the_outputter_add_a_line(printed):
    text = 'cmha_node_active{node="crm_node -x"} 1'
    assert printed({"report": "metrics", "errors": [], "text": text + "\n"}) == text


@pytest.mark.parametrize(("command", "start"), [("metrics", "# HELP"), ("report", "<!DOCTYPE")])
@pytest.mark.usefixtures("strict_umask")
def test_the_file_is_replaced_in_one_step_and_all_can_read_it(runner, path, command, start):
    path.write_text("old")
    with path.open() as reader:
        done = getattr(runner, command)(path=str(path))
        assert reader.read() == "old"
    assert (done["retcode"], done["path"]) == (0, str(path))
    assert path.read_text().startswith(start)
    assert stat.S_IMODE(path.stat().st_mode) == 0o644
    assert list(path.parent.iterdir()) == [path]


def test_broken_pillar_is_written_too(master_of, path, printed, capsys):
    done = master_of(of({**SITE, "alerts": "perhaps"})).metrics(path=str(path))
    assert done["retcode"] == 0
    assert 'code="pillar-invalid"' in path.read_text()
    assert printed(done) == ""
    assert "cmha:alerts" in capsys.readouterr().err


def test_the_page_goes_to_the_cache_directory_and_is_named(runner, printed, tmp_path):
    assert printed(runner.report()) == f"wrote {tmp_path}/cmha-report.html"
    assert "2 of 2 pairs need attention" in (tmp_path / "cmha-report.html").read_text()


@pytest.mark.parametrize("command", ["metrics", "report"])
def test_a_path_that_is_no_file_is_refused_before_anybody_is_asked(master_of, path, command):
    os.mkfifo(path)
    runner = master_of(of(SITE), utils={"actions.status.report": lambda *_: pytest.fail("asked")})
    for wrong, line in {
        str(path): "it isn't a regular file",
        str(path.parent): "it isn't a regular file",
        f"{path.parent}/new/": "it isn't a regular file",
        f"{path.parent}/new/x": f"there is no directory {path.parent}/new; create it",
        True: "path is True, but must be a file name",
        "a\0b": "but must be a file name",
        "": "path is empty",
    }.items():
        done = getattr(runner, command)(path=wrong)
        assert done["retcode"] == 1
        assert line in done["errors"][0]
    assert list(path.parent.iterdir()) == [path]


def test_a_full_disk_leaves_the_old_file(runner, path, monkeypatch):
    def full(*_, **__):
        raise OSError(errno.ENOSPC, "No space left on device")

    path.write_text("old")
    monkeypatch.setattr(os, "replace", full)
    done = runner.metrics(path=str(path))
    assert (done["retcode"], done["findings"][0]["code"]) == (1, "file-not-written")
    assert done["errors"][0].startswith(f"{path} wasn't written: No space left on device; ")
    assert (path.read_text(), list(path.parent.iterdir())) == ("old", [path])


@pytest.mark.parametrize("command", ["metrics", "report"])
def test_ones_own_link_in_ones_own_directory_is_followed(runner, path, tmp_path, command):
    path.symlink_to("../next")
    (tmp_path / "next").symlink_to(tmp_path / "other")
    assert getattr(runner, command)(path=str(path))["retcode"] == 0
    assert (path.is_symlink(), "east" in (tmp_path / "other").read_text()) == (True, True)


@pytest.mark.parametrize(("directory", "mode"), [("out", 0o775), ("out", 0o1777), (".", 0o777)])
@pytest.mark.parametrize("command", ["metrics", "report"])
def test_a_link_that_others_could_change_is_refused(
    runner, path, tmp_path, *, command, directory, mode
):
    (tmp_path / directory).chmod(mode)
    (tmp_path / "other").write_text("old")
    path.symlink_to(tmp_path / "other")
    assert "it is a symlink" in getattr(runner, command)(path=str(path))["errors"][0]
    assert path.read_text() == "old"


@pytest.mark.skipif(os.geteuid() != 0, reason="gives files to another user")
@pytest.mark.parametrize(("of_link", "of_directory", "retcode"), [(0, 7, 0), (7, 7, 0), (7, 0, 1)])
def test_a_users_link_leads_only_to_that_users_directory(
    runner, path, tmp_path, *, of_link, of_directory, retcode
):
    path.write_text("old")
    (tmp_path / "link").symlink_to(path.parent)
    for each, uid in {tmp_path / "link": of_link, path.parent: of_directory, path: 7}.items():
        os.lchown(each, uid, -1)
    assert runner.metrics(path=str(tmp_path / "link" / path.name))["retcode"] == retcode
    assert (path.read_text() == "old", path.stat().st_uid) == ((True, 7) if retcode else (False, 0))

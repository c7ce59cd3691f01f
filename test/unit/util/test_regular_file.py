"""What root reads where another user may write."""

import os
import pwd

import pytest

from _cmha.util import regular_file

NOBODY = pwd.getpwnam("nobody")
as_root = pytest.mark.skipif(os.geteuid() != 0, reason="gives files to another user")


@pytest.fixture
def file(tmp_path):
    (tmp_path / "shared").mkdir(mode=0o755)
    path = tmp_path / "shared" / "file"
    path.write_bytes(b"content")
    path.chmod(0o600)
    return path


def link(path, target, uid=NOBODY.pw_uid):
    path.symlink_to(target)
    os.lchown(path, uid, -1)
    return str(path)


def test_a_file_is_read_whole_or_not_at_all_and_a_log_from_its_end(file):
    assert regular_file.read(str(file), 7) == b"content"
    assert regular_file.read_end(str(file), 4) == b"tent"
    os.truncate(file, 2**30)
    with pytest.raises(regular_file.RefusedError, match="larger than 64 KiB"):
        regular_file.read(str(file))


@pytest.mark.parametrize("make", [os.mkfifo, os.mkdir, lambda path: os.symlink(os.devnull, path)])
def test_only_a_regular_file_is_read(tmp_path, make):
    make(tmp_path / "odd")
    with pytest.raises(regular_file.RefusedError, match="isn't a regular file"):
        regular_file.read(str(tmp_path / "odd"))


def test_a_circle_of_links_ends_and_leaves_nothing_open(tmp_path):
    before = len(os.listdir("/proc/self/fd"))
    with pytest.raises(OSError, match="Too many levels"):
        regular_file.read(link(tmp_path / "circle", "circle", os.geteuid()))
    assert len(os.listdir("/proc/self/fd")) <= before


def test_an_administrators_links_are_followed(tmp_path, file):
    link(tmp_path / "etc", file.parent, os.geteuid())
    assert regular_file.read(link(tmp_path / "l", "etc/../shared/file", os.geteuid())) == b"content"


@as_root
@pytest.mark.parametrize(
    ("uid", "gid", "mode"), [(NOBODY.pw_uid, 0, 0o600), (0, NOBODY.pw_gid, 0o640), (0, 0, 0o644)]
)
def test_a_users_link_leads_to_what_that_user_can_read(tmp_path, file, uid, gid, mode):
    os.chown(file, uid, gid)
    file.chmod(mode)
    assert regular_file.read(link(tmp_path / "link", file)) == b"content"


@as_root
@pytest.mark.parametrize("way", ["direct", "above/file", "roots", "home/hard"])
def test_no_link_of_a_users_shows_a_file_of_roots(tmp_path, file, way):
    link(tmp_path / "roots", link(tmp_path / "direct", file), 0)
    link(tmp_path / "above", file.parent)
    (tmp_path / "home").mkdir()
    os.chown(tmp_path / "home", NOBODY.pw_uid, -1)
    os.link(file, tmp_path / "home" / "hard")
    with pytest.raises(regular_file.RefusedError, match=r"that uid \d+ can't read"):
        regular_file.read(str(tmp_path / way))


@as_root
def test_nor_one_that_only_its_directory_hides(tmp_path, file):
    file.chmod(0o644)
    file.parent.chmod(0o700)
    with pytest.raises(regular_file.RefusedError, match=r"that uid \d+ can't read"):
        regular_file.read(link(tmp_path / "link", file))

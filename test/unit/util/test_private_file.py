"""Files that hold a secret."""

import os

import pytest


@pytest.fixture
def private_file(pure):
    return pure("util.private_file")


def test_it_is_whole_and_for_its_owner_alone(private_file, tmp_path):
    path = tmp_path / "there" / "key"
    private_file.put(str(path), b"a", 0o400, 0o700)
    private_file.put(str(path), b"b", 0o400, 0o700)
    assert path.read_bytes() == b"b"
    assert [oct(each.stat().st_mode)[-3:] for each in (path, path.parent)] == ["400", "700"]
    assert os.listdir(path.parent) == ["key"]


def test_nobody_else_can_read_it_while_it_is_written(private_file, tmp_path, monkeypatch):
    seen = []
    monkeypatch.setattr(private_file.os, "fsync", lambda it: seen.append(os.fstat(it).st_mode))
    new = private_file.beside(str(tmp_path / "key"), b"a", 0o600)
    assert (os.path.dirname(new), oct(seen[0])[-3:]) == (str(tmp_path), "600")


def test_a_full_disk_leaves_the_old_one(private_file, tmp_path, monkeypatch):
    path = tmp_path / "key"
    path.write_bytes(b"old")

    def full(_):
        raise OSError("No space left on device")

    monkeypatch.setattr(private_file.os, "fsync", full)
    with pytest.raises(OSError, match="No space"):
        private_file.put(str(path), b"new", 0o400)
    assert (path.read_bytes(), os.listdir(tmp_path)) == (b"old", ["key"])


def test_what_cannot_be_replaced_leaves_no_secret_beside_it(private_file, tmp_path):
    (tmp_path / "key").mkdir()
    with pytest.raises(IsADirectoryError):
        private_file.put(str(tmp_path / "key"), b"new", 0o400)
    assert os.listdir(tmp_path) == ["key"]


@pytest.mark.skipif(os.geteuid() != 0, reason="gives files to another user")
def test_a_tool_changes_a_file_through_no_link_but_an_administrators(pure, tmp_path):
    file, link, replaced = tmp_path / "file", tmp_path / "link", pure("util.replaced_file").replaced
    file.write_text("old")
    file.chmod(0o640)
    link.symlink_to(file)
    with replaced(str(link)) as draft, open(draft, "a") as copy:
        copy.write(", new")
    assert (file.read_text(), file.stat().st_mode & 0o777) == ("old, new", 0o640)
    os.lchown(link, 7, -1)
    with pytest.raises(OSError, match="a symlink that another user owns"), replaced(str(link)):
        pass

"""An exhibit tells nothing about the machine that made it."""

import pytest

from museum.make import MUSEUM, machine_paths, pack

AS_RELEASED = {"audits/c2f3d33.tar.xz", "splits/22ea0ed.tar.xz"}
"""Each has one absolute path. They stay as their releases wrote them."""


def test_no_other_exhibit_holds_a_path_of_its_machine():
    assert {path.relative_to(MUSEUM).as_posix() for path in MUSEUM.glob("*/*.tar.xz") if machine_paths(path)} <= AS_RELEASED


@pytest.mark.parametrize("form", ["text", "link"])
def test_such_an_exhibit_is_not_packed(form, tmp_path):
    (tmp_path / "a.txt").write_text(f"out: {tmp_path}" if form == "text" else "out: data/tmp/split")
    (tmp_path / "b.txt").symlink_to(tmp_path / "a.txt" if form == "link" else "a.txt")
    with pytest.raises(SystemExit, match="no path of this machine"):
        pack(tmp_path, ["*.txt"], tmp_path / "exhibit.tar.xz")
    assert not (tmp_path / "exhibit.tar.xz").exists()

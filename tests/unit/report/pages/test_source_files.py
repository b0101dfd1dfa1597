"""What the viewer is told of a source file, and which files it is not given."""

import struct

import pytest

from long_videos import FPS, HEIGHT, WIDTH, seconds, write
from vidmem._report.pages.browser_trials import EDIT_LIST, REORDERED_MATROSKA, browser_trials
from vidmem._report.pages.source_files import timing_of


@pytest.mark.parametrize(
    ("name", "offset", "first_frame_s", "trials"),
    [
        ("a.mp4", 0, 0, []),
        ("a.mov", 4.25, 4.25, []),
        ("a.mkv", 4.25, 4.25, [REORDERED_MATROSKA]),
        ("a.mp4", -0.5, 0, [EDIT_LIST]),
    ],
)
def test_the_time_of_the_first_frame_and_the_traits_of_a_file_are_found(tmp_path, name, offset, first_frame_s, trials):
    file = write(tmp_path / name, seconds("two", 0, 2), output_ts_offset=str(offset))
    timing = timing_of(file)
    assert timing.pop("end_s") >= 2 + offset
    assert timing == {"first_frame_s": first_frame_s, "frame_s": 1 / FPS, "size": (WIDTH, HEIGHT), "trials": trials}


def test_a_file_whose_edit_list_joins_two_parts_is_not_played(tmp_path):
    file = write(tmp_path / "a.mp4", seconds("two", 0, 2), output_ts_offset="1")
    content = bytearray(file.read_bytes())
    first_edit = content.rindex(b"elst") + 12
    assert struct.unpack_from(">i", content, first_edit + 4) == (-1,)  # the pause before the first frame
    struct.pack_into(">i", content, first_edit + 4, 4096)
    file.write_bytes(content)
    assert timing_of(file) is None


def test_a_file_that_is_gone_or_damaged_is_not_played(tmp_path):
    assert timing_of(tmp_path / "gone.mp4") is None
    (tmp_path / "damaged.mp4").write_bytes(b"no video")
    assert timing_of(tmp_path / "damaged.mp4") is None


def test_the_trials_have_equal_bytes_each_time_so_that_pages_do():
    assert browser_trials.__wrapped__() == browser_trials.__wrapped__()

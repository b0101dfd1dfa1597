"""The viewer shows the frames that were compared, in Chromium and in Firefox, however a file counts its seconds."""

import time

import pytest
from firefox import running_firefox
from viewing import FPS, PATIENCE_S, eventually, numbers_shown, page_of_files, press, shows_frames, text_of, write_numbered

from sweeps import slow_except

NUMBERS = range(40, 88)
LATE = {
    "plain.mkv": {},
    "segment.mp4": {"first_s": 4.25},
    "segment.mkv": {"first_s": 4.25},
    "segment.webm": {"first_s": 4.0},
    "segment-with-sound.mp4": {"first_s": 4.25, "sound_s": 4.0, "movie_timescale": "1000"},
    "no-edit-list.mp4": {"use_editlist": "0"},
    "fragments.mp4": {"sound_s": 0.0, "movflags": "frag_keyframe+empty_moov"},
    "sound-first.mp4": {"first_s": 1.5, "sound_s": 0.0, "movie_timescale": "1000"},
    "fine-clock.mp4": {"first_s": 1.5, "sound_s": 0.0, "movie_timescale": "48000"},  # as FFmpeg 9.1 writes it
    "sound-first.mkv": {"first_s": 1.5, "sound_s": 0.0},
    "sound-first.webm": {"first_s": 4.5, "sound_s": 3.0},
}
"""Name of a file -> how it is written."""


@pytest.mark.parametrize("name", slow_except(LATE, "segment.mkv", "sound-first.mp4"))
def test_a_file_with_a_late_first_frame_plays_the_right_seconds_on_either_side(new_tab, browser_name, tmp_path, name):
    late = write_numbered(tmp_path / name, NUMBERS, **LATE[name])
    tab = new_tab(page_of_files(late, late, [1, 1, 3, 1]))
    shows_frames(tab, (0, 2.875, 0.625), (48, 71, 53))
    # Firefox seeks wrongly among the B-frames of Matroska. It also counts the pause before an MP4's first frame in the ticks
    # of the track, so with a finer clock of the file it cannot reach the end.
    is_in_doubt = browser_name == "firefox" and name.endswith((".mkv", "fine-clock.mp4"))
    assert ("(preview)" in text_of(tab, "#stage")) == is_in_doubt
    assert "H.264" not in text_of(tab, "#pair-words")


def test_a_source_plays_if_its_first_frame_comes_before_its_size(opened, tmp_path):
    plain = write_numbered(tmp_path / "plain.mp4", NUMBERS)
    page = opened(page_of_files(plain, plain, [1, 1, 3, 1]), reduced_motion="reduce")
    page.add_init_script("HTMLVideoElement.prototype.requestVideoFrameCallback = (tell) => tell(0, {mediaTime: 0})")
    page.reload()
    shows_frames(page, [0], [48])
    assert "(preview)" not in text_of(page, "#stage")


@pytest.mark.slow
def test_the_end_of_a_long_segment_can_be_reached(new_tab, tmp_path):
    late = write_numbered(tmp_path / "segment.mp4", range(240), first_s=600)
    tab = new_tab(page_of_files(late, late, [0, 0, 30, 1], with_previews=False))
    assert eventually(lambda: numbers_shown(tab), (120, 120)) == (120, 120)
    # Chromium ends such a file with the packet that is stored last, which is a few frames before the last one.
    shows_frames(tab, (29.5, 0), (236, 0))


def test_frames_that_an_edit_list_hides_are_never_shown(new_tab, browser_name, tmp_path):
    cut = write_numbered(tmp_path / "cut.mp4", NUMBERS, first_s=-5 / FPS)
    copy = write_numbered(tmp_path / "copy.mp4", NUMBERS[13:37])
    tab = new_tab(page_of_files(cut, copy, [1, 0, 3, 1]))
    shows_frames(tab, (1.5, 0.25, 2.5), (65, 55, 73))
    assert ("(preview)" in text_of(tab, "#stage")) == (browser_name == "firefox")


@pytest.mark.slow
def test_a_file_whose_sound_begins_late_plays_the_right_seconds(new_tab, tmp_path):
    source = write_numbered(tmp_path / "source.mkv", NUMBERS, first_s=3.0, sound_s=4.5)
    copy = write_numbered(tmp_path / "copy.mp4", NUMBERS[:24])
    shows_frames(new_tab(page_of_files(source, copy, [0, 0, 3, 1])), (1.5, 0.25, 2.5), (52, 42, 60))


def test_without_a_preview_a_file_in_doubt_is_not_played_and_the_page_says_why(new_tab, tmp_path):
    source = write_numbered(tmp_path / "source.mp4", NUMBERS)
    page = page_of_files(source, write_numbered(tmp_path / "copy.mp4", NUMBERS), [0, 0, 6, 1], with_previews=False)
    write_numbered(source, NUMBERS[16:])
    tab = new_tab(page)
    assert eventually(lambda: "may show other seconds" in text_of(tab, "#pair-words"), True)
    assert "(no preview)" in text_of(tab, "#stage figcaption")


def test_a_browser_without_a_decoder_says_why_a_picture_is_empty(firefox_program, tmp_path):
    h264, vp9 = (write_numbered(tmp_path / name, NUMBERS) for name in ("clip.mp4", "clip.webm"))
    (tmp_path / "profile").mkdir()
    with running_firefox(firefox_program, tmp_path / "profile", {"media.mp4.enabled": False}) as firefox:
        tab = firefox.first_tab
        for with_previews in (True, False):
            tab.goto(page_of_files(vp9, h264, [1, 1, 3, 1], with_previews).as_uri())
            assert eventually(lambda: "cannot play H.264" in text_of(tab, "#pair-words"), True)
            assert "report.pairs" not in text_of(tab, "#pair-words")  # more previews would not help
        tab.goto(page_of_files(vp9, vp9, [1, 1, 3, 1]).as_uri())
        shows_frames(tab, (0, 2.875), (48, 71))
        assert "H.264" not in text_of(tab, "#pair-words")


def frames_while_playing(tab, count):
    """The pairs of numbers that pass on the screen, until so many different ones were seen."""
    press(tab, " ")
    seen = []
    deadline = time.monotonic() + PATIENCE_S
    while len(set(seen)) < count and time.monotonic() < deadline:
        seen.append(numbers_shown(tab))
    return seen


@pytest.mark.parametrize("keys", slow_except(["", "p"], ""), ids=["sources", "previews"])
def test_a_backward_copy_plays_backwards_and_in_step(new_tab, tmp_path, keys):
    source = write_numbered(tmp_path / "source.mp4", NUMBERS, first_s=2.0)
    copy = write_numbered(tmp_path / "copy.mp4", range(71, 47, -1))
    tab = new_tab(page_of_files(source, copy, [4, 0, 3, -1]))
    press(tab, *keys)
    shows_frames(tab, (0, 1.5, 2.875), (71, 59, 48))
    seen = frames_while_playing(tab, 8)
    assert len(set(seen)) >= 8
    assert [pair for pair in seen if pair[0] != pair[1]] == []
    press(tab, "3")
    assert eventually(lambda: numbers_shown(tab)[1], 0) == 0
    seen = [numbers_shown(tab) for _ in range(12)]
    assert {difference for _, difference in seen} == {0}
    assert len(set(seen)) > 1


@pytest.mark.slow
def test_a_backward_copy_is_in_step_where_the_files_have_more_frames_than_were_searched(new_tab, tmp_path):
    source = write_numbered(tmp_path / "source.mp4", range(96), fps=3 * FPS)
    copy = write_numbered(tmp_path / "copy.mp4", range(72, 24, -1), fps=3 * FPS)
    # The search has matched the copy's first frame with frame 72, which it takes to last from second 3 to 3.125.
    shows_frames(new_tab(page_of_files(source, copy, [3.125, 0, 2, -1])), (0, 1 / 24, 1.5), (72, 71, 36))


@pytest.mark.parametrize("keys", slow_except(["", "p"], "p"), ids=["sources", "previews"])
def test_a_ping_pong_turns_with_its_sample(new_tab, tmp_path, keys):
    source = write_numbered(tmp_path / "source.mp4", NUMBERS)
    copy = write_numbered(tmp_path / "copy.mp4", [*range(48, 64), *range(63, 47, -1)])
    tab = new_tab(page_of_files(source, copy, [1, 0, 2, 1], further_spans=[[3, 2, 2, -1]]))
    press(tab, *keys)
    shows_frames(tab, (1.75, 2.375, 1.875, 2.125), (62, 60, 63, 62))

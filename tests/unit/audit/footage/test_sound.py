"""A video lacks the sound of another unless it has every track, however that was encoded."""

from pathlib import Path

import numpy as np
import pytest

from long_videos import write
from sounding_videos import RATE, melody, with_tracks
from vidmem._audit.footage.shared_footage import Span
from vidmem._audit.footage.sound import SOUND, SPECTRA_HZ, SUBTITLES, tracks_of, unmatched_tracks
from vidmem._inputs.datasets.recording import Recording

TUNE, OTHER = melody(0), melody(1)
STEREO = np.vstack([TUNE + OTHER / 2, TUNE - OTHER / 2])
SECOND = np.arange(3 * RATE) // RATE


@pytest.fixture
def video(tmp_path):
    def made(name, *sounds, **options):
        mute = write(
            tmp_path / "mute.mp4", np.zeros((max(sound.shape[1] for sound in sounds or [TUNE]) // 1000, 16, 16, 3), "u1")
        )
        return Recording(str(with_tracks(tmp_path / name, mute, *sounds, **options)), "", "folder", 8, (16, 16), frames=24)

    return made


def lacking(one, other):
    return unmatched_tracks(other, one, Span(0, 3, 0, 3)), unmatched_tracks(one, other, Span(0, 3, 0, 3))


CASES = {
    "a dub": ([TUNE], [OTHER], True, True),
    "another voice over the same music": ([TUNE + melody(2) / 2], [TUNE + melody(3) / 2], True, True),
    "another voice in a quiet passage": ([np.where(SECOND, OTHER / 50, TUNE)], [np.where(SECOND, TUNE / 50, TUNE)], True, True),
    "one second muted": ([TUNE], [TUNE * (SECOND != 1)], True, True),
    "no track": ([], [TUNE], True, False),
    "a silent track": ([0 * TUNE], [TUNE], True, False),
    "silence and no track": ([0 * TUNE], [], False, False),
    "a second track": ([TUNE], [TUNE, OTHER], True, False),
    "tracks in another order": ([OTHER, TUNE], [TUNE, OTHER], False, False),
    "mono": ([TUNE], [STEREO], True, False),
    "two voices and their mix": (
        [np.vstack([TUNE, OTHER])],
        [np.vstack([TUNE + OTHER, np.roll(TUNE + OTHER, 1)]) / 2],
        True,
        True,
    ),
    "mono on two channels": ([TUNE], [TUNE.repeat(2, axis=0)], False, False),
    "quieter": ([TUNE / 4], [TUNE], False, False),
}


@pytest.mark.parametrize("kind", CASES)
def test_each_track_needs_its_match(video, kind):
    sounds, other_sounds, *lacks = CASES[kind]
    assert lacking(video("a.mp4", *sounds), video("b.mp4", *other_sounds)) == tuple([SOUND] * one for one in lacks)


@pytest.mark.parametrize("codec", ["flac", "libopus", "mp2"])
def test_a_track_that_was_encoded_again_is_the_same(video, codec):
    assert lacking(video("a.mp4", STEREO), video("b.mkv", STEREO, codec=codec)) == ([], [])


@pytest.mark.parametrize(("start_s", "wanted"), [(5, []), (5.25, []), (2, [SOUND])])
def test_an_excerpt_has_the_sound_of_its_own_seconds(video, start_s, wanted):
    whole = melody(4, 10)
    excerpt = video("excerpt.mp4", whole[:, 5 * RATE : 8 * RATE])
    assert unmatched_tracks(excerpt, video("whole.mp4", whole), Span(0, 3, start_s, start_s + 3)) == wanted


def test_the_spectra_do_not_depend_on_how_much_is_decoded_at_once(video, monkeypatch):
    file = Path(video("a.mp4", STEREO).file)
    (at_once,), _ = tracks_of(file, 0.5, 2.5)
    monkeypatch.setattr("vidmem._audit.footage.sound.BLOCKS_TOGETHER", 1)
    (in_parts,), _ = tracks_of(file, 0.5, 2.5)
    assert in_parts.start_s == at_once.start_s == pytest.approx(0.5, abs=1e-3)
    assert at_once.levels.shape[1] == pytest.approx(2 * SPECTRA_HZ, abs=1)
    np.testing.assert_allclose(in_parts.levels, at_once.levels, atol=1e-3)


def test_subtitles_need_their_match(video):
    english = video("english.mkv", subtitle="Good morning")
    assert lacking(video("bare.mkv"), english) == ([SUBTITLES], [])
    assert lacking(video("french.mkv", subtitle="Bonjour"), english) == ([SUBTITLES], [SUBTITLES])
    assert lacking(video("again.mkv", subtitle="Good morning"), english) == ([], [])

"""Whether one video has all the sound and subtitles of another. See `unmatched_tracks`.

Special cases:
    * Sound is compared by its loudness in narrow bands up to 3.6 kHz, half a second at a time. So a track is the same after it
      was encoded again or made louder, and differs if a voice or the music does.
    * Each sound track needs its match, with at least as many distinct channels. A silent track needs none, and one that cannot
      be decoded has none.
    * Subtitles and further video tracks must have equal bytes.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from itertools import islice
from typing import NamedTuple

import cv2
import numpy as np
from numpy.lib.stride_tricks import sliding_window_view

from ..._inputs.datasets.recording import Recording
from ..._inputs.video.files import File
from ..._inputs.video.tracks import SOUND_HZ, SoundError, count_sounds, other_tracks_of, sound_blocks
from .shared_footage import MAX_OWN_S, Span
from .traits import container_of

SOUND, SUBTITLES = "sound", "subtitles or further video tracks"
SILENCE = 1e-3
"""Amplitude up to which a track is silent, as a share of the full scale. Editors add such tracks."""
WINDOW, HOP = 1024, 128
"""Samples in one spectrum, and from one to the next."""
SPECTRA_HZ = SOUND_HZ / HOP
BAND_EDGES = np.geomspace(100, 3600, 33)
"""In Hz. A band is two semitones wide."""
MAX_SHIFT_S = 0.5
"""Seconds by which the sound may lie beside the place that the frames give it."""
NEARBY_S, RANGE_DB, WHOLE_RANGE_DB = 1.0, 30.0, 55.0
"""What is so much quieter than the loudest band nearby, or than that of the track, is silence. Encoders spend no bits on it."""
MAX_BAND_DB = 6.0
"""Difference in one band and spectrum that an encoder explains."""
STRETCH_S, MAX_DIFFERING_BANDS = 0.5, 0.5
"""Two tracks differ if, on average over some stretch, more than so many bands of a spectrum do."""
BLOCKS_TOGETHER = 512
"""Decoded blocks that are in memory at once, about ten seconds."""
MIN_CHANNEL_POWER = 1e-3
"""Power of what is a channel's own, as a share of the loudest one, from which it is no copy of the others."""


class Track(NamedTuple):
    """Sound that can be compared.

    Attributes:
        start_s: the middle of its first spectrum, in seconds of the file.
        levels: of the mean of its channels and of the first one, in dB, float32 [2, spectra, bands].
        channels, distinct_channels: how many it stores, and how many of them are no mix of the others.
    """

    start_s: float
    levels: np.ndarray
    channels: int
    distinct_channels: int


def unmatched_tracks(video: Recording, other: Recording, span: Span) -> list[str]:
    """Which of SOUND and SUBTITLES a video has, and another one lacks at the same seconds.

    Args:
        span: where the first lies in the other.

    Raises:
        ClipError, OSError: a file cannot be read again.
    """
    if (file := container_of(video)) is None:
        return []
    own_seconds = video.start_s, video.end_s or math.inf
    speed = abs(span.other_end_s - span.other_start_s) / (span.end_s - span.start_s) or 1.0
    shift_s = span.other_start_s - speed * span.start_s
    other_seconds = speed * own_seconds[0] + shift_s - MAX_SHIFT_S, speed * own_seconds[1] + shift_s + MAX_SHIFT_S
    other_file = container_of(other)
    unmatched = []

    tracks, is_whole = tracks_of(file, *own_seconds)
    offered: list[Track] = []
    if tracks and other_file:
        end_s = max(track.start_s + track.levels.shape[1] / SPECTRA_HZ for track in tracks)
        seconds = other_seconds[0], speed * end_s + shift_s + 2 * MAX_SHIFT_S  # a film is not read to its end for each excerpt
        offered = tracks_of(other_file, *seconds)[0]
    has_all = all(any(is_within(track, one, speed, shift_s) for one in offered) for track in tracks)
    if not has_all or not is_whole:
        unmatched.append(SOUND)

    packets = other_tracks_of(file, *own_seconds)
    if packets is None or (packets and not (other_file and packets <= (other_tracks_of(other_file, *other_seconds) or set()))):
        unmatched.append(SUBTITLES)
    return unmatched


def tracks_of(file: File, start_s: float, end_s: float) -> tuple[list[Track], bool]:
    """The audible tracks of a file between two seconds, and whether none is left out for its damage. Raises ClipError."""
    tracks, is_whole = [], True
    for number in range(count_sounds(file)):
        try:
            tracks.append(_track(sound_blocks(file, number, start_s, end_s)))
        except SoundError:
            is_whole = False
    return [track for track in tracks if track], is_whole


def _track(blocks: Iterator[tuple[float, np.ndarray]]) -> Track | None:
    """The spectra of some sound_blocks; None if they are silent. The samples of a film would not fit into memory."""
    rim = rest = np.zeros((2, WINDOW // 2), np.float32)
    starts, levels, products, peak = [], [], [], 0.0
    while batch := [*islice(blocks, BLOCKS_TOGETHER)]:
        samples = np.nan_to_num(np.concatenate([block for _, block in batch], axis=1))
        starts.append(batch[0][0])
        products.append(samples @ samples.T)
        peak = max(peak, np.abs(samples).max())
        signals = np.hstack([rest, [samples.mean(axis=0), samples[0]]])
        levels.append(_levels(signals))
        rest = signals[:, levels[-1].shape[1] * HOP :]
    if peak <= SILENCE:
        return None
    levels.append(_levels(np.hstack([rest, rim])))
    powers = np.linalg.eigvalsh(np.sum(products, axis=0))
    return Track(starts[0], np.concatenate(levels, axis=1), len(powers), int((powers > MIN_CHANNEL_POWER * powers.max()).sum()))


def _levels(signals: np.ndarray) -> np.ndarray:
    """Loudness in dB of each whole window of some signals [2, n], as float32 [2, spectra, bands]."""
    starts = np.arange(0, signals.shape[1] - WINDOW + 1, HOP)
    powers = np.abs(np.fft.rfft(signals[:, starts[:, None] + np.arange(WINDOW)] * np.hanning(WINDOW))) ** 2
    bands = np.add.reduceat(powers, (BAND_EDGES * WINDOW / SOUND_HZ).round().astype(int), axis=2)[..., :-1]
    return 10 * np.log10(bands + 1e-12).astype(np.float32)


def is_within(track: Track, other: Track, speed: float, shift_s: float) -> bool:
    """Whether another track has the same sound, and plays second t of the first at about speed * t + shift_s."""
    # Two voices on two channels have the mean of their mix.
    signals = range(2 if track.distinct_channels > 1 and track.channels == other.channels else 1)
    return other.distinct_channels >= track.distinct_channels and all(
        _differing_bands(track, other, signal, speed, shift_s) <= MAX_DIFFERING_BANDS for signal in signals
    )


def _differing_bands(track: Track, other: Track, signal: int, speed: float, shift_s: float) -> float:
    """Mean number of bands that differ in the worst stretch of a track, at the best shift and at equal loudness."""
    own, offered = track.levels[signal], other.levels[signal]
    rim = min(round(MAX_OWN_S * SPECTRA_HZ), len(own) // 4)  # encoders pad the ends, and cuts miss them
    own = own[rim : len(own) - rim]
    seconds = speed * (track.start_s + (rim + np.arange(len(own))) / SPECTRA_HZ) + shift_s
    places = ((seconds - other.start_s) * SPECTRA_HZ).round().astype(int) + 1
    padded = np.pad(offered, ((1, 1), (0, 0)), constant_values=offered.min())
    peaks = cv2.dilate(own.max(axis=1, keepdims=True), np.ones((2 * round(NEARBY_S * SPECTRA_HZ) + 1, 1), np.uint8))
    floor = np.maximum(peaks - RANGE_DB, own.max() - WHOLE_RANGE_DB)
    is_audible = own >= floor + RANGE_DB / 2

    def differences(shift: int, step: int = 1) -> np.ndarray:
        theirs = padded.take(places[::step] + shift, axis=0, mode="clip")
        loud = is_audible[::step]
        gain = np.median((own[::step] - theirs)[loud]) if loud.any() else 0.0
        return np.abs(np.maximum(own[::step], floor[::step]) - np.maximum(theirs + gain, floor[::step]))

    reach = round(MAX_SHIFT_S * SPECTRA_HZ)
    best = min(range(-reach, reach + 1), key=lambda shift: differences(shift, len(own) // 1024 + 1).mean())
    counts = (differences(best) > MAX_BAND_DB).sum(axis=1)
    return float(sliding_window_view(counts, min(len(counts), round(STRETCH_S * SPECTRA_HZ))).mean(axis=1).max())

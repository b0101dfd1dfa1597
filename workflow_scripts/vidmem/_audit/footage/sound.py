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
from typing import NamedTuple

import cv2
import numpy as np
from numpy.lib.stride_tricks import sliding_window_view

from ..._datasets.recording import Recording
from ..._video.tracks import SOUND_HZ, Sound, other_tracks_of, sounds_of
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
MIN_CHANNEL_POWER = 1e-3
"""Power of what is a channel's own, as a share of the loudest one, from which it is no copy of the others."""


class Track(NamedTuple):
    """Sound that can be compared.

    Attributes:
        start_s: the middle of its first spectrum, in seconds of the file.
        levels: of the mean of its channels, in dB, float32 [spectra, bands].
        channels: how many of them are distinct.
    """

    start_s: float
    levels: np.ndarray
    channels: int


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

    sounds = sounds_of(file, *own_seconds)
    tracks = [track for sound in sounds if (track := track_of(sound, *own_seconds))]
    offered = []
    if tracks and other_file:
        end_s = max(track.start_s + len(track.levels) / SPECTRA_HZ for track in tracks)
        seconds = other_seconds[0], speed * end_s + shift_s + 2 * MAX_SHIFT_S  # a film is not read to its end for each excerpt
        offered = [track for sound in sounds_of(other_file, *seconds) if (track := track_of(sound, *seconds))]
    has_all = all(any(is_within(track, one, speed, shift_s) for one in offered) for track in tracks)
    if not has_all or not all(sound.is_whole for sound in sounds):
        unmatched.append(SOUND)

    packets = other_tracks_of(file, *own_seconds)
    if packets is None or (packets and not (other_file and packets <= (other_tracks_of(other_file, *other_seconds) or set()))):
        unmatched.append(SUBTITLES)
    return unmatched


def track_of(sound: Sound, start_s: float = 0.0, end_s: float = math.inf) -> Track | None:
    """The part of a sound between two seconds; None if it is silent."""
    if not sound.blocks:
        return None
    samples = np.nan_to_num(np.concatenate(sound.blocks, axis=1))
    first, end = np.clip((np.array([start_s, end_s]) - sound.start_s) * SOUND_HZ, 0, samples.shape[1]).astype(int)
    samples = samples[:, first:end]
    if np.abs(samples).max(initial=0) <= SILENCE:
        return None
    powers = np.linalg.eigvalsh(samples @ samples.T)
    windows = sliding_window_view(np.pad(samples.mean(axis=0), WINDOW // 2), WINDOW)[::HOP]
    edges = (BAND_EDGES * WINDOW / SOUND_HZ).round().astype(int)
    bands = [
        np.add.reduceat(np.abs(np.fft.rfft(part * np.hanning(WINDOW))) ** 2, edges, axis=1)[:, :-1]
        for part in np.array_split(windows, len(windows) // 4096 + 1)
    ]
    levels = 10 * np.log10(np.concatenate(bands) + 1e-12).astype(np.float32)
    return Track(sound.start_s + first / SOUND_HZ, levels, int((powers > MIN_CHANNEL_POWER * powers.max()).sum()))


def is_within(track: Track, other: Track, speed: float = 1.0, shift_s: float = 0.0) -> bool:
    """Whether another track has the same sound, and plays second t of the first at about speed * t + shift_s."""
    return other.channels >= track.channels and differing_bands(track, other, speed, shift_s) <= MAX_DIFFERING_BANDS


def differing_bands(track: Track, other: Track, speed: float = 1.0, shift_s: float = 0.0) -> float:
    """Mean number of bands that differ in the worst stretch of a track, at the best shift and at equal loudness."""
    rim = min(round(MAX_OWN_S * SPECTRA_HZ), len(track.levels) // 4)  # encoders pad the ends, and cuts miss them
    own = track.levels[rim : len(track.levels) - rim]
    seconds = speed * (track.start_s + (rim + np.arange(len(own))) / SPECTRA_HZ) + shift_s
    places = ((seconds - other.start_s) * SPECTRA_HZ).round().astype(int) + 1
    padded = np.pad(other.levels, ((1, 1), (0, 0)), constant_values=other.levels.min())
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

"""Whether one of two versions of a frame has real detail that the other lacks, by their spectra.

More contrast in the same detail proves nothing: sharpening one frame looks like softening the other, and adding grain like
removing it. The limits were chosen on reposts of 24 files; benchmarks/reposts.py measures them on others.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

import cv2
import numpy as np

from ..._base.machine.faults import suppress_file_faults
from .views import View, pixel_warp

BLURRED = "less sharp than"
UPSCALED = "an upscaled version of"
LOSSIER = "perhaps softer or more compressed than"
UNCLEAR = "perhaps a resized version of"
PATCH_SIDE = 320
"""Most pixels along a side of the part of the larger frame that is examined."""
MAX_SHIFT = 0.6
"""Pixels by which two frames of one size may seem shifted, and still lie on each other."""
BROAD, MIDDLE, FINE, BEYOND = range(4)
BANDS = (0.02, 0.06), (0.12, 0.2), (0.3, 0.42), (0.56, 0.75)
"""Their frequencies, in cycles per pixel of the smaller frame. That frame ends at 0.5, so only the larger one has BEYOND."""
NOISE_POWER = 0.5
"""Power in a band, in squared grey levels, that an encoder adds by itself."""
MIN_ZOOM = 1.025
"""Ratio of two resolutions from which they differ."""
MIN_BEYOND_ZOOM, MIN_UPSCALED_COHERENCE = 1.3, 0.93
"""Below this ratio the larger frame has too little of BEYOND. It is then upscaled only if the FINE detail correlates so."""
MIN_FILTER_GAIN = 1.1
"""Factor between the shared MIDDLE detail of two frames from which a filter made it. Compression leaves it at 1."""
MIN_HELD_COHERENCE = 0.75
"""Correlation of the FINE detail from which the softer frame still holds it."""
MIN_BLURRED_GAIN, MAX_BLURRED_REST = 1.8, 0.25
"""FINE gain over a blurred frame, and the share of that detail which such a frame keeps at most."""
MIN_SHRUNK_GAIN, MIN_SHRUNK_RISE = 1.11, 4
"""FINE gain over a shrunk copy, whose filter dims that band; also as a power of the MIDDLE gain, which sharpening raises."""
MIN_RESIZED_GAIN, MIN_SHRUNK_MIDDLE_GAIN = 0.97, 1.03
"""MIDDLE gain of the larger frame below which more than resizing has happened, and from which it was not merely upscaled."""
MAX_UPSCALED_BEYOND, MAX_SHARPENED_BEYOND = 0.3, 0.4
"""See Spectra.beyond: the most that upscaling gives, without and with sharpening."""
MIN_REAL_BEYOND = 0.38
"""The same, from which it is real detail; times the MIDDLE gain, because sharpening raises both."""
MIN_ECHO_COHERENCE = 0.3
"""See Spectra.is_echo, for which real detail gives about 0.1."""
MIN_LOSSY_GAINS, MIN_BLOCKING = (1.06, 1.8), 0.15
"""MIDDLE and FINE gain, and the difference of _blocking, from which one of two frames of one size is visibly softer."""
GRAIN_CELL, MIN_GRAIN_EVENNESS = 16, 0.4
"""Grain is everywhere: cells of so many pixels a side have at their first quartile this share of its mean power."""

Detail = tuple[str, str]
"""For each of two versions, in what it is or may be worse, as the words before the name of the other one; '' for nothing."""


class Spectra(NamedTuple):
    """Power of two frames in the BANDS and their cross power, in squared grey levels; float [4] each."""

    first: np.ndarray
    second: np.ndarray
    cross: np.ndarray

    def swapped(self) -> Spectra:
        """The same, with the second frame first."""
        return Spectra(self.second, self.first, self.cross)

    def gain(self, band: int) -> float:
        """Amplitude of the first frame over that of the second, at equal contrast."""
        return math.sqrt(self.first[band] / self.second[band] * self.second[BROAD] / self.first[BROAD])

    def coherence(self, band: int) -> float:
        """Correlation of the two frames in a band, -1..1."""
        return float(self.cross[band] / math.sqrt(self.first[band] * self.second[band]))

    @property
    def is_filtered(self) -> bool:
        """Whether the first frame is sharpened, or the second is blurred."""
        return self.gain(MIDDLE) * self.coherence(MIDDLE) >= MIN_FILTER_GAIN

    @property
    def has_lost_band(self) -> bool:
        """Whether the second frame is blurred so much that no filter would bring back its FINE detail."""
        gain, coherence = self.gain(FINE), self.coherence(FINE)
        is_gone = gain >= MIN_BLURRED_GAIN and coherence < min(MIN_HELD_COHERENCE, MAX_BLURRED_REST * gain)
        return self.is_filtered and is_gone

    @property
    def is_echo(self) -> bool:
        """Whether what the first frame has in BEYOND mirrors the detail of the second, as interpolation leaves it."""
        return self.coherence(BEYOND) >= MIN_ECHO_COHERENCE

    @property
    def beyond(self) -> float:
        """Amplitude of the first frame in BEYOND without an encoder's noise, over its amplitude in FINE."""
        return math.sqrt(max(0.0, self.first[BEYOND] - NOISE_POWER) / self.first[FINE])


def compare_detail(views: Sequence[View], greys: Sequence[tuple[np.ndarray, np.ndarray]], are_images: bool) -> Detail:
    """Compare two versions at some moments. `greys` has the frames of each view at their full sizes, uint8 [h, w]."""
    shapes = greys[0][0].shape, greys[0][1].shape
    least, most = 1 / np.linalg.svd(pixel_warp(views[0], shapes)[:, :2], compute_uv=False)
    if least * MIN_ZOOM < 1 and most > MIN_ZOOM:  # each has more pixels in one direction
        return UNCLEAR, UNCLEAR
    zoom = math.sqrt(least * most)
    if zoom * MIN_ZOOM < 1:
        return compare_detail([view.swapped() for view in views], [pair[::-1] for pair in greys], are_images)[::-1]
    patches = [_patches(view, *pair) for view, pair in zip(views, greys)]
    spectra = Spectra(*np.mean([_powers(pair, zoom) for pair in patches], axis=0) + 1e-6)
    # The encoder of a video smooths its blocks, and they move from frame to frame.
    blocking = _blocking(greys[0][0]) - _blocking(greys[0][1]) if are_images else 0.0
    are_grainy = [*map(_is_grainy, patches[0])]
    are_clean = [
        are_grainy[side] <= are_grainy[1 - side] and sign * blocking < MIN_BLOCKING for side, sign in enumerate((1, -1))
    ]
    if spectra.has_lost_band and are_clean[0]:
        return "", BLURRED
    if spectra.swapped().has_lost_band and are_clean[1] and (zoom <= MIN_ZOOM or spectra.beyond <= MAX_UPSCALED_BEYOND):
        return BLURRED, ""
    if zoom > MIN_ZOOM:
        return _of_two_sizes(spectra, zoom, are_grainy[0])
    return LOSSIER * _is_lossier(spectra, blocking), LOSSIER * _is_lossier(spectra.swapped(), -blocking)


def _is_lossier(spectra: Spectra, blocking: float) -> bool:
    """Whether the first of two frames of one size looks worse. `blocking` is by how much its blocks show more."""
    gains = (spectra.swapped().gain(band) for band in (MIDDLE, FINE))
    return blocking >= MIN_BLOCKING or any(gain >= least for gain, least in zip(gains, MIN_LOSSY_GAINS))


def _of_two_sizes(spectra: Spectra, zoom: float, is_grainy: bool) -> Detail:
    """The first frame is larger, by the factor `zoom` along a side."""
    if _is_shrunk(spectra, is_grainy):
        return "", BLURRED
    return (UPSCALED, "") if _is_upscaled(spectra, zoom) else (UNCLEAR, UNCLEAR)


def _is_shrunk(spectra: Spectra, is_grainy: bool) -> bool:
    """Whether the larger frame has detail that no filter would make of the smaller one. Grain is no such detail."""
    middle, fine, coherence = spectra.gain(MIDDLE), spectra.gain(FINE), spectra.coherence(FINE)
    if fine >= max(MIN_SHRUNK_GAIN, middle**MIN_SHRUNK_RISE) and (fine * coherence >= 1 or not is_grainy):
        return True
    if is_grainy or spectra.is_echo:
        return False
    if spectra.swapped().is_filtered:
        return coherence >= MIN_HELD_COHERENCE and spectra.beyond > MAX_UPSCALED_BEYOND
    return middle >= MIN_SHRUNK_MIDDLE_GAIN and spectra.beyond > MIN_REAL_BEYOND * middle


def _is_upscaled(spectra: Spectra, zoom: float) -> bool:
    """Whether the smaller frame explains all detail of the larger one, and is no softer than resizing leaves it."""
    if spectra.coherence(FINE) < (MIN_HELD_COHERENCE if zoom >= MIN_BEYOND_ZOOM else MIN_UPSCALED_COHERENCE):
        return False
    if spectra.is_echo and not spectra.swapped().is_filtered:
        is_aliased = not spectra.is_filtered and spectra.coherence(FINE) < MIN_UPSCALED_COHERENCE  # that echoes, too
        return spectra.beyond <= (MAX_UPSCALED_BEYOND if is_aliased else MAX_SHARPENED_BEYOND)
    is_dimmed = spectra.gain(MIDDLE) >= max(spectra.gain(FINE), MIN_RESIZED_GAIN)
    return is_dimmed and not spectra.is_filtered and spectra.beyond <= MAX_UPSCALED_BEYOND


def _is_grainy(patch: np.ndarray) -> bool:
    """Whether the finest detail of a patch float32 [h, w] is spread so evenly that it may be added noise."""
    cells = [max(1, side // GRAIN_CELL) for side in patch.shape[::-1]]
    powers = cv2.resize(np.square(patch - cv2.blur(patch, (3, 3))), cells, interpolation=cv2.INTER_AREA)
    return bool(np.quantile(powers, 0.25) >= MIN_GRAIN_EVENNESS * powers.mean())


def _blocking(grey: np.ndarray) -> float:
    """Steps between columns at the edges of an encoder's blocks of 8 pixels, over the usual steps; 1 without blocks."""
    steps = np.minimum(cv2.absdiff(grey[:, 1:], grey[:, :-1]), 16).mean(axis=0) + 0.5  # real edges and flat parts count little
    by_place = [steps[place::8].mean() for place in range(min(8, len(steps)))]
    return float(max(by_place) / np.median(by_place))


def _sharpest_part(view: View, large: np.ndarray, small: np.ndarray) -> tuple[int, int, tuple[int, int]]:
    """Left, top and size of the patch in which both frames have most fine detail. What is out of focus has no resolution."""
    own, theirs = (
        cv2.resize(cv2.absdiff(grey, cv2.blur(grey, (3, 3))).astype(np.float32), image.size, interpolation=cv2.INTER_AREA)
        for grey, image in ((large, view.sample), (small, view.source))
    )
    scale = np.divide(large.shape[::-1], view.sample.size)
    start, span = np.reshape(cv2.boundingRect(view.shared), (2, 2))
    shared = np.sqrt(own * view.warped(theirs))[start[1] : start[1] + span[1], start[0] : start[0] + span[0]]
    size = np.clip(span * scale, 1, PATCH_SIDE).astype(int)
    width, height = np.minimum(np.ceil(size / scale), span).astype(int)
    place = cv2.minMaxLoc(cv2.matchTemplate(shared, np.ones((height, width), np.float32), cv2.TM_CCORR))[3]
    left, top = ((start + place) * scale).astype(int).tolist()
    return left, top, (int(size[0]), int(size[1]))


def _patches(view: View, large: np.ndarray, small: np.ndarray) -> tuple[np.ndarray, np.ndarray]:
    """A part of what two grey frames share, in pixels of the larger one; float32 [h, w] each."""
    left, top, size = _sharpest_part(view, large, small)
    patch = large[top : top + size[1], left : left + size[0]].astype(np.float32)

    def warped(onto: np.ndarray, method: int) -> np.ndarray:
        flags = method | cv2.WARP_INVERSE_MAP
        return cv2.warpAffine(small, onto, size, flags=flags, borderMode=cv2.BORDER_REFLECT).astype(np.float32)

    onto = pixel_warp(view, (large.shape, small.shape)) @ np.array([[1, 0, left], [0, 1, top], [0, 0, 1]])
    if np.allclose(onto, onto.round()):
        unmoved = warped(onto, cv2.INTER_NEAREST)
        if np.abs(cv2.phaseCorrelate(patch.copy(), unmoved.copy())[0]).max() < MAX_SHIFT:
            return patch, unmoved  # any interpolation would dim one of them
    with suppress_file_faults(cv2.error):  # a plain patch does not converge
        until = (cv2.TERM_CRITERIA_COUNT | cv2.TERM_CRITERIA_EPS, 10, 1e-5)
        first_try = warped(onto, cv2.INTER_LINEAR)
        step = cv2.findTransformECC(patch, first_try, np.eye(2, 3, dtype=np.float32), cv2.MOTION_AFFINE, until)[1]
        onto = onto @ np.vstack([step, (0, 0, 1)])
    return patch, warped(onto, cv2.INTER_LANCZOS4)


def _powers(patches: tuple[np.ndarray, np.ndarray], zoom: float) -> np.ndarray:
    """The fields of Spectra, float [3, 4]. `zoom` is the number of pixels of a patch along one of the smaller frame."""
    height, width = patches[0].shape
    window = np.sqrt(np.outer(np.hanning(height), np.hanning(width)))
    large, small = (np.fft.rfft2((patch - patch.mean()) * window) for patch in patches)
    frequencies = zoom * np.maximum(np.abs(np.fft.fftfreq(height))[:, None], np.fft.rfftfreq(width))
    products = np.stack([abs(large) ** 2, abs(small) ** 2, (large * small.conj()).real])
    sums = [products[:, (low <= frequencies) & (frequencies < high)].sum(axis=1) for low, high in BANDS]
    return 8 * np.transpose(sums) / (height * width) ** 2  # the window takes three quarters, and rfft2 omits half

"""Which of two versions of a frame has more real detail, by their spectra. Sharpening and upscaling add none.

The limits were chosen on reposts of nine files; benchmarks/reposts.py measures them on others.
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
SHARPENED = "a sharpened version of"
UPSCALED = "an upscaled version of"
COMPRESSED = "more compressed than"
UNCLEAR = "perhaps a sharpened or a softened version of"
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
MIN_ALIASED_ZOOM = 1.9
"""Ratio from which shrinking without a filter can be told from upscaling without one."""
MIN_FILTER_GAIN = 1.1
"""Factor between the shared MIDDLE detail of two frames from which a filter made it. Compression leaves it at 1."""
MAX_SHARPENING_RISE, MIN_BLURRING_RISE = 2.7, 3.5
"""See Spectra.rise. The gain of an unsharp mask levels off, and the loss of a blur keeps growing."""
MIN_SHARPENED_COHERENCE = 0.75
"""Correlation of the FINE detail from which the softer frame still holds it."""
MAX_BLURRED_REST = 0.22
"""Share of the FINE detail that a blurred frame keeps at most."""
MIN_REAL_GAIN, MAX_UPSCALED_GAIN = 1.11, 1.04
"""FINE gain of a larger frame over its shrunk copy, whose filter dims that band; and of an upscaled copy over its source."""
MAX_UPSCALED_BEYOND, MAX_SHARPENED_BEYOND = 0.3, 0.4
"""See Spectra.beyond: the most that upscaling gives, without and with sharpening."""
MIN_COMPRESSION_GAIN, MIN_SLIGHT_GAIN = 1.06, 1.004
"""MIDDLE gain over a copy that lost visible detail to its encoder, and over one that was merely encoded again."""
MIN_EQUAL_COHERENCE = 0.8
"""Correlation of the MIDDLE detail below which one of two frames is visibly worse, even if no gain tells which."""
MIN_GRAIN_GAIN = 1.8
"""FINE gain from which one frame has grain that the other lacks. It may have been added, or removed."""
MIN_BLOCKING, MIN_SLIGHT_BLOCKING = 0.15, 0.05
"""Difference of _blocking from which one frame is more compressed, and from which it loses a tie."""


class Detail(NamedTuple):
    """How two versions of a frame compare.

    Attributes:
        defects: for each, in what it is worse, as the words before the name of the other one; '' for nothing.
        lead: 1 if the first has slightly more detail, -1 if the second has, else 0. It only settles a tie.
    """

    defects: tuple[str, str] = ("", "")
    lead: int = 0

    def swapped(self) -> Detail:
        """The same, with the second version first."""
        return Detail(self.defects[::-1], -self.lead)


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
    def rise(self) -> float:
        """Logarithm of the FINE gain over that of the MIDDLE gain, of filtered frames."""
        return math.log(self.gain(FINE)) / math.log(self.gain(MIDDLE))

    @property
    def beyond(self) -> float:
        """Amplitude of the first frame in BEYOND without an encoder's noise, over its amplitude in FINE."""
        return math.sqrt(max(0.0, self.first[BEYOND] - NOISE_POWER) / self.first[FINE])


def compare_detail(views: Sequence[View], greys: Sequence[tuple[np.ndarray, np.ndarray]], are_images: bool) -> Detail:
    """Compare two versions at some moments. `greys` has the frames of each view at their full sizes, uint8 [h, w]."""
    shapes = greys[0][0].shape, greys[0][1].shape
    least, most = 1 / np.linalg.svd(pixel_warp(views[0], shapes)[:, :2], compute_uv=False)
    if least * MIN_ZOOM < 1 and most > MIN_ZOOM:  # each has more pixels in one direction
        return Detail((UNCLEAR, UNCLEAR))
    zoom = math.sqrt(least * most)
    if zoom * MIN_ZOOM < 1:
        return compare_detail([view.swapped() for view in views], [pair[::-1] for pair in greys], are_images).swapped()
    powers = [_powers(_patches(view, *pair), zoom) for view, pair in zip(views, greys)]
    spectra = Spectra(*np.mean(powers, axis=0) + 1e-6)
    if zoom > MIN_ZOOM:
        return _of_two_sizes(spectra, zoom)
    # The encoder of a video smooths its blocks, and they move from frame to frame.
    blocking = _blocking(greys[0][0]) - _blocking(greys[0][1]) if are_images else 0.0
    return (
        _of_one_size(spectra, blocking) if spectra.gain(MIDDLE) >= 1 else _of_one_size(spectra.swapped(), -blocking).swapped()
    )


def _of_filtered(spectra: Spectra) -> Detail:
    """Whether the first frame is sharpened, or the second is blurred."""
    holds_detail = spectra.coherence(FINE) >= MIN_SHARPENED_COHERENCE
    if holds_detail and spectra.rise <= MAX_SHARPENING_RISE:
        return Detail((SHARPENED, ""))
    rest = spectra.coherence(FINE) / spectra.gain(FINE)
    if spectra.rise >= MIN_BLURRING_RISE or (rest <= MAX_BLURRED_REST and not holds_detail):
        return Detail(("", BLURRED))
    return Detail((UNCLEAR, UNCLEAR))


def _of_one_size(spectra: Spectra, blocking: float) -> Detail:
    """The first frame has at least the MIDDLE detail of the second. `blocking` is by how much its blocks show more."""
    if spectra.is_filtered:
        found = _of_filtered(spectra)
        # Heavy compression of a sharpened frame destroys the detail that would show its source.
        return Detail((UNCLEAR, UNCLEAR)) if blocking >= MIN_BLOCKING and not found.defects[0] else found
    if spectra.gain(FINE) >= MIN_GRAIN_GAIN:
        is_dimmed = spectra.gain(FINE) * spectra.coherence(FINE) >= MIN_FILTER_GAIN
        return Detail(("", BLURRED) if is_dimmed else (UNCLEAR, UNCLEAR))
    if blocking <= -MIN_BLOCKING:
        return Detail(("", COMPRESSED))
    # An encoder such as that of WebP smooths the blocks of its source away, and some detail with them.
    may_be_deblocked = blocking > 0 and spectra.gain(FINE) > 1
    if blocking >= MIN_BLOCKING and spectra.gain(MIDDLE) < MIN_COMPRESSION_GAIN:
        return Detail((UNCLEAR, UNCLEAR) if may_be_deblocked else (COMPRESSED, ""))
    if spectra.gain(MIDDLE) >= MIN_COMPRESSION_GAIN:
        return Detail(("", BLURRED))
    if spectra.coherence(MIDDLE) < MIN_EQUAL_COHERENCE:
        return Detail((UNCLEAR, UNCLEAR))
    if abs(blocking) >= MIN_SLIGHT_BLOCKING and not may_be_deblocked:
        return Detail(lead=-1 if blocking > 0 else 1)
    return Detail(lead=int(spectra.gain(MIDDLE) >= MIN_SLIGHT_GAIN))


def _of_two_sizes(spectra: Spectra, zoom: float) -> Detail:
    """The first frame is larger, by the factor `zoom` along a side."""
    if spectra.swapped().is_filtered:
        found = _of_filtered(spectra.swapped()).swapped()
        return Detail(("", SHARPENED)) if UNCLEAR in found.defects and spectra.beyond > MAX_SHARPENED_BEYOND else found
    if spectra.is_filtered and spectra.rise <= MAX_SHARPENING_RISE:
        is_clear = spectra.beyond <= MAX_SHARPENED_BEYOND and spectra.coherence(FINE) >= MIN_SHARPENED_COHERENCE
        return Detail((UPSCALED, "") if is_clear else (UNCLEAR, UNCLEAR))
    has_more = spectra.beyond > MAX_UPSCALED_BEYOND
    if spectra.gain(FINE) >= (MAX_UPSCALED_GAIN if has_more else MIN_REAL_GAIN):
        return Detail(("", BLURRED))
    # Shrinking without a filter folds further detail into FINE, which raises the power there but not what is shared.
    may_be_aliased = spectra.gain(FINE) * MAX_UPSCALED_GAIN >= spectra.coherence(FINE)
    if may_be_aliased and zoom >= MIN_ALIASED_ZOOM and spectra.beyond > MAX_SHARPENED_BEYOND:
        return Detail(("", BLURRED))
    is_clear = spectra.coherence(FINE) >= (MIN_SHARPENED_COHERENCE if zoom >= MIN_BEYOND_ZOOM else MIN_UPSCALED_COHERENCE)
    if is_clear and spectra.gain(FINE) <= MAX_UPSCALED_GAIN and not has_more:
        return Detail((UPSCALED, ""))
    return Detail((UNCLEAR, UNCLEAR))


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

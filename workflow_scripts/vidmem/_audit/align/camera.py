"""Take the motion of the camera out of the changes of a video. See `own_movement`.

Before a fixed camera, the scene cancels in the difference of two frames. Under a moving one, it is most of that difference.
"""

from __future__ import annotations

from typing import NamedTuple

import cv2
import numpy as np

from ..._base.machine.faults import suppress_file_faults
from .images import HALF_GRID_NEIGHBOURHOOD, local_mean

MAX_CAMERA_RESIDUAL = 1 / 3
"""The camera explains the change at a place if it leaves less than this fraction of its energy. Interpolation leaves some."""
MIN_CAMERA_SHARE = 0.5
"""The camera moves if its motion explains this fraction of the energy of a video's changes."""
BAR_HEIGHT = 0.2
"""Fraction of the frame, at its top and at its bottom, that may stand still under a moving camera, as a score bar does."""
MOVER_SIDE = 3
"""Side of the squares over which the energy of the remaining changes is averaged, to weigh them. A small figure fills one."""
MOTION_CRITERIA = (cv2.TERM_CRITERIA_COUNT | cv2.TERM_CRITERIA_EPS, 15, 1e-3)
"""The fit of the camera's motion stops after so many iterations, or when the correlation changes by less than this."""


FramePairs = tuple[np.ndarray, np.ndarray]
"""The detail of the earlier and of the later frame of each change of a video, float32 [n, h, w] each."""


class OwnMovement(NamedTuple):
    """What moves in two videos apart from their camera; float32 [n, h, w] each.

    Attributes:
        sample, source: the differences of their frames, without what the camera's motion explains.
    """

    sample: np.ndarray
    source: np.ndarray

    @property
    def energies(self) -> np.ndarray:
        """The local energy of the changes of the sample, and of the source, float32 [2, n, h, w].

        With it as a weight, a small figure outweighs what the fit has left of the scene, which any two runs through it share.
        """
        return np.array([[local_mean(change**2, MOVER_SIDE) for change in changes] for changes in self])


class _Fit(NamedTuple):
    """What one motion of the camera makes of one change of both videos.

    Attributes:
        unexplained: the energy that neither this motion explains, nor standing still.
        change: what remains of the change, float32 [2, h, w].
        lead: the number of pixels that only this motion explains, minus the number that only standing still does; see
            BAR_HEIGHT.
    """

    unexplained: float
    change: np.ndarray
    lead: int


def own_movement(sample: FramePairs, source: FramePairs, inside: np.ndarray) -> OwnMovement | None:
    """The paired changes of two registered videos, without the motion of the camera that they share.

    That motion is one affine map for each change, so that equal videos have equal changes even where the fit goes astray.
    What stands still in the frame, such as a score bar or a logo, does not change either. The strip that the camera brings
    into view is left out, because it has nothing to be compared with.

    Args:
        inside: the pixels that both videos have, bool [h, w]. Their detail is 0 elsewhere.

    Returns:
        None unless the camera makes most of the change, and more places follow it than stand still. Otherwise the fit has only
        followed a large subject.
    """
    before, after = (np.stack(frames, axis=1) for frames in zip(sample, source))
    still = (before + after).mean(axis=(0, 1)) / 2
    fits = [_best_fit(earlier, later, still, inside) for earlier, later in zip(before, after)]
    changes = np.stack([fit.change for fit in fits])
    explains_most = np.square(changes).sum() < (1 - MIN_CAMERA_SHARE) * np.square(after - before).sum()
    if not explains_most or sum(fit.lead for fit in fits) <= 0:
        return None
    return OwnMovement(changes[:, 0], changes[:, 1])


def _best_fit(earlier: np.ndarray, later: np.ndarray, still: np.ndarray, inside: np.ndarray) -> _Fit:
    """The fit to one change of both videos, whose frames are float32 [2, h, w]. `still` is their mean frame, float32 [h, w]."""
    first = earlier.mean(axis=0)
    second = later.mean(axis=0)
    # A bold score bar draws the fit to no motion, and a repeating pattern draws the shift to a wrong period.
    starts = sorted({(0, 0), _shift(first - still, second - still)})
    fits = [_fit(_motion(first, second, inside, start), earlier, later, inside) for start in starts]
    return min(fits, key=lambda fit: fit.unexplained)


def _fit(motion: np.ndarray, earlier: np.ndarray, later: np.ndarray, inside: np.ndarray) -> _Fit:
    plain = later - earlier
    residual = (later - np.stack([_moved(frame, motion, cv2.INTER_CUBIC) for frame in earlier])) * inside
    plain_energy = local_mean(np.square(plain).sum(axis=0), HALF_GRID_NEIGHBOURHOOD)
    residual_energy = local_mean(np.square(residual).sum(axis=0), HALF_GRID_NEIGHBOURHOOD)
    was_in_view = _moved(inside.astype(np.float32), motion, cv2.INTER_LINEAR) > 0.99
    follows_camera = was_in_view & (residual_energy < MAX_CAMERA_RESIDUAL * plain_energy)
    stands_still = was_in_view & (plain_energy < MAX_CAMERA_RESIDUAL * residual_energy)
    bar = int(BAR_HEIGHT * len(inside))
    between_bars = slice(bar, len(inside) - bar)
    return _Fit(
        unexplained=float(np.minimum(plain_energy, residual_energy).sum()),
        change=np.where(residual_energy < plain_energy, residual, plain) * (was_in_view & ~follows_camera),
        lead=int(follows_camera[between_bars].sum()) - int(stands_still[between_bars].sum()),
    )


def _shift(earlier: np.ndarray, later: np.ndarray) -> tuple[int, int]:
    """The whole pixels across and down at which the earlier frame shows what the later one does, by cross-correlation."""
    height, width = earlier.shape
    padded = (2 * height, 2 * width)
    products = np.fft.irfft2(np.fft.rfft2(earlier, padded) * np.fft.rfft2(later, padded).conj(), padded)
    down, across = np.unravel_index(np.fft.fftshift(products).argmax(), padded)
    return int(across) - width, int(down) - height


def _motion(earlier: np.ndarray, later: np.ndarray, inside: np.ndarray, shift: tuple[int, int]) -> np.ndarray:
    """The affine map float32 [2, 3] from the later frame to the earlier one, fitted from a shift; none if the fit fails."""
    start = np.array([[1, 0, shift[0]], [0, 1, shift[1]]], np.float32)
    with suppress_file_faults(cv2.error):  # unrelated frames do not converge
        return cv2.findTransformECC(later, earlier, start, cv2.MOTION_AFFINE, MOTION_CRITERIA, inside.astype(np.uint8), 1)[1]
    return np.eye(2, 3, dtype=np.float32)


def _moved(frame: np.ndarray, motion: np.ndarray, interpolation: int) -> np.ndarray:
    return cv2.warpAffine(frame, motion, frame.shape[::-1], flags=interpolation | cv2.WARP_INVERSE_MAP)

"""Take the motion of the camera out of the changes of a video. See `own_changes`.

Before a fixed camera, the scene cancels in the difference of two frames. Under a moving one, it is most of that difference.
"""

from __future__ import annotations

import cv2
import numpy as np

from ..._base.machine.faults import suppress_file_faults
from .images import HALF_GRID_NEIGHBOURHOOD, local_mean

MAX_CAMERA_RESIDUAL = 1 / 3
"""The camera explains the change at a place if it leaves less than this fraction of its energy. Interpolation leaves some."""
MOTION_CRITERIA = (cv2.TERM_CRITERIA_COUNT | cv2.TERM_CRITERIA_EPS, 15, 1e-3)
"""The fit of the camera's motion stops after so many iterations, or when the correlation changes by less than this."""


def own_changes(before: np.ndarray, after: np.ndarray, inside: np.ndarray) -> np.ndarray:
    """The differences of pairs of frames, without what the camera's motion explains, float32 [n, h, w].

    That motion is an affine map for each pair. What stands still in the frame, such as a score bar or a logo, does not change
    either. The strip that the camera brings into view is left out, because it has nothing to be compared with.

    Args:
        before, after: the detail of the earlier and the later frames, float32 [n, h, w] each.
        inside: the pixels that they have, bool [h, w]. Their detail is 0 elsewhere.
    """
    still = (before + after).mean(axis=0) / 2
    changes = []
    for earlier, later in zip(before, after):
        # A bold score bar draws the fit to no motion, and a repeating pattern draws the shift to a wrong period.
        starts = {(0, 0), _shift(earlier - still, later - still)}
        candidates = [_own_change(earlier, later, _motion(earlier, later, inside, start), inside) for start in sorted(starts)]
        changes.append(min(candidates, key=lambda candidate: candidate[0])[1])
    return np.stack(changes)


def _own_change(earlier: np.ndarray, later: np.ndarray, motion: np.ndarray, inside: np.ndarray) -> tuple[float, np.ndarray]:
    """The energy that one motion of the camera leaves unexplained, and the change without that motion, float32 [h, w]."""
    plain = later - earlier
    residual = (later - _moved(earlier, motion, cv2.INTER_CUBIC)) * inside
    plain_energy, residual_energy = (local_mean(change**2, HALF_GRID_NEIGHBOURHOOD) for change in (plain, residual))
    was_in_view = _moved(inside.astype(np.float32), motion, cv2.INTER_LINEAR) > 0.99
    is_own = was_in_view & (residual_energy >= MAX_CAMERA_RESIDUAL * plain_energy)
    unexplained = float(np.minimum(plain_energy, residual_energy).sum())
    return unexplained, np.where(residual_energy < plain_energy, residual, plain) * is_own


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

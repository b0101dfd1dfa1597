"""The content and motion magnitude of one denoising step (Chen et al. 2410.21669, Equations 6 to 8), on arrays.

During generation, `guidance_magnitudes` in _models/generation/guidance.py records the same norms for each frame, with torch.
"""

from __future__ import annotations

import numpy as np

from ...errors import VidmemError


def content_magnitude(conditional: np.ndarray, unconditional: np.ndarray, *, frame_axis: int = 0) -> float:
    """The largest norm of the guidance of any frame. It tends to be large if the model copies a frame.

    It is the maximum over frames i of norm(g_i), where g = conditional - unconditional (Chen et al. 2410.21669, Equation 7).
    For an image, given as one frame, it is the magnitude of Wen et al. (2407.21720). For several steps, average the results.

    Args:
        conditional: the denoiser's prediction for one sample with its prompt, float [F, C, H, W], [F, tokens, C] or [F, d].
        unconditional: its prediction for the same latents with the empty prompt, of the same shape.
        frame_axis: the axis of the frames, such as 1 for [C, F, H, W].

    Returns:
        At least 0, in the units of the prediction.

    Raises:
        VidmemError: the predictions differ in shape, lack 2 to 4 axes or the frame axis, are empty, or are not finite.

    >>> content_magnitude(np.array([[0.0, 1.0], [3.0, 4.0]]), np.zeros((2, 2)))
    5.0
    """
    guidance = _guidance(conditional, unconditional, frame_axis, "content_magnitude")
    return float(np.linalg.norm(guidance, axis=1).max())


def motion_magnitude(conditional: np.ndarray, unconditional: np.ndarray, *, frame_axis: int = 0) -> float:
    """The largest change of the guidance from one frame to the next. It tends to be large if the model copies a motion.

    It is the maximum over i of norm(g_(i+1) - g_i), where g = conditional - unconditional (Chen et al. 2410.21669, Equation 8).

    Args:
        conditional, unconditional, frame_axis: as for content_magnitude.

    Returns:
        At least 0, in the units of the prediction.

    Raises:
        VidmemError: there is only one frame, or as for content_magnitude.

    >>> motion_magnitude(np.array([[1.0, 1.0], [1.0, 1.0], [4.0, 5.0]]), np.zeros((3, 2)))
    5.0
    """
    guidance = _guidance(conditional, unconditional, frame_axis, "motion_magnitude")
    if len(guidance) < 2:
        raise VidmemError("at least 2 frames", len(guidance), "motion_magnitude", "an image has no motion; check frame_axis")
    return float(np.linalg.norm(np.diff(guidance, axis=0), axis=1).max())


def _guidance(conditional: np.ndarray, unconditional: np.ndarray, frame_axis: int, where: str) -> np.ndarray:
    """The difference of two checked predictions, float64 [F, d]. Squares would overflow in half precision."""
    conditional = np.asarray(conditional, np.float64)
    unconditional = np.asarray(unconditional, np.float64)
    shape = conditional.shape
    if shape != unconditional.shape:
        raise VidmemError("two predictions of the same shape", f"{shape} and {unconditional.shape}", where)
    if not 2 <= len(shape) <= 4 or not conditional.size:
        hint = "pass one sample at one step, such as [frames, channels, height, width]"
        raise VidmemError("a prediction with 2 to 4 axes, none of them empty", shape, where, hint)
    if not -len(shape) <= frame_axis < len(shape):
        raise VidmemError(f"a frame_axis within the shape {shape}", frame_axis, where)
    if not (np.isfinite(conditional).all() and np.isfinite(unconditional).all()):
        raise VidmemError("finite predictions", "NaN or infinity", where)
    return np.moveaxis(conditional - unconditional, frame_axis, 0).reshape(shape[frame_axis], -1)

"""Optical flow estimators, whose fields are all brought to one grid.

A flow field F holds the displacement from a frame to the next, in pixels of the grid. F[0] is horizontal, positive to the
right. F[1] is vertical, positive downwards. When a field is resized, its vectors are scaled with it.
"""

from __future__ import annotations

import math
import sys
import threading
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import pairwise
from pathlib import Path
from types import ModuleType
from typing import TYPE_CHECKING

import cv2
import numpy as np

from ..._base.machine.faults import with_patience
from ..._base.machine.installed import add_package
from ..._weights.loading import load_state
from ...errors import VidmemError
from .within_memory import halving, in_turns

if TYPE_CHECKING:
    import torch

Estimator = Callable[[np.ndarray, np.ndarray], np.ndarray]
"""A function that takes two RGB frames, uint8 [H, W, 3], and returns their flow, float32 [2, H, W], in pixels of the frames."""

ESTIMATORS = ("dis", "raft-small", "raft-large")
SMALLEST_SIDE = 128
_PAIRS_ON_GPU = 32
"""Most frame pairs in a call of RAFT. A call has over a thousand small operations, so one pair leaves a GPU idle."""
_LIBRARIES: list[torch.library.Library] = []


def load_estimator(name: str, weights: Path | str | None = None, device: str = "cpu") -> Estimator:
    """Load a flow estimator.

    Args:
        name: 'dis' (OpenCV's dense inverse search, medium preset), or 'raft-small' or 'raft-large' (torchvision, which the
            extra 'raft' installs).
        weights: state dict of RAFT as safetensors or .pth, whose hash is checked already; DIS needs none.
        device: 'cpu' or 'cuda', for RAFT; DIS runs on the CPU.

    Raises:
        VidmemError: an unknown name, or RAFT without weights that fit it.
    """
    if name == "dis":
        return _load_dis()
    if name in ESTIMATORS:
        if weights is None:
            raise VidmemError(f"weights for {name}", None, "flow.weights", "give the path of a torchvision state dict")
        return _Raft(name.replace("-", "_"), Path(weights), device)
    raise VidmemError(f"estimator one of {ESTIMATORS}", name, "flow.estimator")


def estimator_mark(name: str) -> str:
    """An estimator as flows name it in `computed_by`. DIS alone is that of OpenCV 5, which vidmem pins.

    OpenCV 4 computes other flows: their cosine with those of OpenCV 5 may be 0.7.
    """
    major = cv2.__version__.partition(".")[0]
    return name if not name.startswith("dis") or major == "5" else f"{name} opencv {major}"


def _load_dis() -> Estimator:
    of_thread = threading.local()  # an engine has buffers

    def estimate(first: np.ndarray, second: np.ndarray) -> np.ndarray:
        if not hasattr(of_thread, "engine"):
            of_thread.engine = cv2.DISOpticalFlow.create(cv2.DISOPTICAL_FLOW_PRESET_MEDIUM)
        grey, following = (cv2.cvtColor(frame, cv2.COLOR_RGB2GRAY) for frame in (first, second))
        if np.array_equal(grey, following):  # a video with a low frame rate repeats its frames
            return np.zeros((2, *grey.shape), np.float32)
        return np.ascontiguousarray(of_thread.engine.calc(grey, following, None).transpose(2, 0, 1))

    return estimate


class _Raft:
    """An Estimator that also takes many pairs at once. Any number of threads may call it."""

    def __init__(self, name: str, weights: Path, device: str) -> None:
        import torch

        network = raft_network(name)
        load_state(network, weights, name)
        network = network.to(device).eval()

        def estimate(pairs: np.ndarray) -> np.ndarray:
            with torch.inference_mode():
                scaled = torch.from_numpy(pairs).to(device).permute(1, 0, 4, 2, 3).contiguous().float() / 127.5 - 1
                return network(scaled[0], scaled[1])[-1].float().cpu().numpy()

        self._estimate = in_turns(halving(estimate, name="optical flow"))
        self._batch = 1 if device == "cpu" else _PAIRS_ON_GPU

    def __call__(self, first: np.ndarray, second: np.ndarray) -> np.ndarray:
        return next(self.flows([first, second]))

    def flows(self, frames: Sequence[np.ndarray]) -> Iterator[np.ndarray]:
        """The flow from each frame to the next. That of a repeated frame is 0, where RAFT would give noise."""
        from .raft_correlation import pairs_at_once

        pairs = list(pairwise(frames))
        moving = [index for index, pair in enumerate(pairs) if not np.array_equal(*pair)]
        batches = []
        if moving:
            most = min(self._batch, pairs_at_once(*frames[0].shape[:2]))
            batches = np.array_split(moving, math.ceil(len(moving) / most))
        estimated = (flow for batch in batches for flow in self._estimate(np.array([pairs[index] for index in batch])))
        for index, (frame, _) in enumerate(pairs):
            yield next(estimated) if index in moving else np.zeros((2, *frame.shape[:2]), np.float32)


def raft_network(name: str) -> torch.nn.Module:
    """torchvision's RAFT with random weights, for frames of any size.

    Args:
        name: 'raft_small' or 'raft_large'.

    Raises:
        VidmemError: torchvision is not installed, or does not fit torch.
    """
    try:
        optical_flow = _import_optical_flow()
    except (ImportError, RuntimeError) as error:
        hint = add_package("torchvision")
        raise VidmemError("torchvision", error, f"flow.estimator: {name}", hint) from error
    from .raft_correlation import BoundedCorrelation

    network = getattr(optical_flow, name)(weights=None, progress=False)
    network.corr_block = BoundedCorrelation(network.corr_block)
    return network


def _import_optical_flow() -> ModuleType:
    """torchvision's models of optical flow, which need none of its compiled operators.

    Beside another build of torch the operators do not load, and the import fails until two of them are declared. They are
    declared only then: where they do load, a second declaration aborts the process.
    """
    import torch

    try:
        from torchvision.models import optical_flow
    except RuntimeError as error:
        if "torchvision::nms does not exist" not in str(error):
            raise
        for module in [module for module in sys.modules if module.partition(".")[0] == "torchvision"]:
            del sys.modules[module]
        library = torch.library.Library("torchvision", "FRAGMENT")
        _LIBRARIES.append(library)  # its operators vanish when the library object is deleted
        for operator in ("nms", "qnms"):
            library.define(f"{operator}(Tensor dets, Tensor scores, float threshold) -> Tensor")
        from torchvision.models import optical_flow
    return optical_flow


def resize_flow(flow: np.ndarray, size: tuple[int, int]) -> np.ndarray:
    """Resize a field to another grid, and scale its vectors with it.

    Args:
        flow: float [2, H, W], in pixels of its own grid.
        size: (height, width) of the new grid.

    Returns:
        float32 [2, height, width], in pixels of the new grid.

    >>> resize_flow(np.full((2, 8, 8), 4.0), (4, 4))[:, 0, 0].tolist()
    [2.0, 2.0]
    """
    height, width = size
    scale = np.array([width / flow.shape[2], height / flow.shape[1]], np.float32)
    method = cv2.INTER_AREA if flow.shape[1] * flow.shape[2] > height * width else cv2.INTER_LINEAR
    resized = [cv2.resize(plane.astype(np.float32), (width, height), interpolation=method) for plane in flow]
    return np.stack(resized) * scale[:, None, None]


def clip_flows(frames: np.ndarray, estimate: Estimator, side: int, grid: int) -> np.ndarray:
    """Flows of the consecutive frame pairs of one clip.

    Args:
        frames: uint8 [T, H, W, 3] RGB.
        side: smaller frames are first enlarged so that their shorter side has this length; pixels, at least 128.
        grid: side of the square flow grid.

    Returns:
        float16 [T - 1, 2, grid, grid], grid pixels per frame step.

    Raises:
        VidmemError: a side below 128.
        MachineError: memory stays too short for one pair of frames.
    """
    if side < SMALLEST_SIDE:
        raise VidmemError(f"side of at least {SMALLEST_SIDE} pixels", side, "flow.side")
    enlarged = [_enlarge(frame, side) for frame in frames]
    if isinstance(estimate, _Raft):
        fields = estimate.flows(enlarged)
    else:
        fields = (with_patience(partial(estimate, *pair), "optical flow") for pair in pairwise(enlarged))
    flows = [resize_flow(field, (grid, grid)) for field in fields]
    return np.stack(flows).astype(np.float16) if flows else np.zeros((0, 2, grid, grid), np.float16)


def _enlarge(frame: np.ndarray, side: int) -> np.ndarray:
    height, width = frame.shape[:2]
    scale = side / min(height, width)
    if scale <= 1:
        # RAFT needs sides that are multiples of 8. The crop loses at most 7 pixels at the right and the lower edge.
        return np.ascontiguousarray(frame[: height - height % 8, : width - width % 8])
    size = (max(8, round(width * scale / 8) * 8), max(8, round(height * scale / 8) * 8))
    return cv2.resize(frame, size, interpolation=cv2.INTER_CUBIC)


def colour_flow(flow: np.ndarray, largest: float | None = None) -> np.ndarray:
    """Picture of a flow field: the hue shows the direction, the saturation shows the length.

    Args:
        flow: float [2, h, w].
        largest: length that gets full saturation; None for the 99th percentile of the lengths.

    Returns:
        uint8 [h, w, 3] RGB; white where nothing moves.
    """
    dx, dy = flow.astype(np.float32)
    length = np.hypot(dx, dy)
    largest = max(float(np.percentile(length, 99)) if largest is None else largest, 1e-3)
    hue = (np.degrees(np.arctan2(dy, dx)) % 360) / 2
    saturation = np.clip(length / largest, 0, 1) * 255
    picture = np.stack([hue, saturation, np.full_like(hue, 255)], axis=-1).astype(np.uint8)
    return cv2.cvtColor(picture, cv2.COLOR_HSV2RGB)

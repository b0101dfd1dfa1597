"""vidmem audits a video or image diffusion model for memorization of its training data.

The public API is the `__all__` of this module, and of vidmem.errors, vidmem.extend and vidmem.metrics. Start with `scan`.
Packages whose names begin with an underscore are private, and may change in any release.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from . import extend as extend
from . import metrics as metrics
from ._base.lazy_names import lazy_names
from ._base.telemetry import turn_off_telemetry
from .errors import VidmemError

if TYPE_CHECKING:
    from pathlib import Path

    import diffusers

    from ._api.calls import compare, scan
    from ._api.duplicates import Duplicates, duplicates, split
    from ._api.memorization import Memorization
    from ._api.results import Comparison, Result, load_results
    from ._base.machine.faults import MachineError
    from ._invmm.call.call import invert
    from ._invmm.call.result import InversionResult
    from ._models.wrapping.call import wrap
    from ._tools.mitigation.adjustment import AdjustmentPlan
    from ._tools.mitigation.guard import Guard, GuardedOutput
    from ._tools.watch import Look, Watch
    from ._video_paper.detection.detectors import Detector, load_detector

__version__ = "0.10.0"
__all__ = [
    "AdjustmentPlan",
    "Comparison",
    "Detector",
    "Duplicates",
    "Guard",
    "GuardedOutput",
    "InversionResult",
    "Look",
    "MachineError",
    "Memorization",
    "Result",
    "VidmemError",
    "Watch",
    "compare",
    "duplicates",
    "guard",
    "invert",
    "load_detector",
    "load_pipeline",
    "load_results",
    "scan",
    "split",
    "watch",
    "wrap",
]
__getattr__, __dir__ = lazy_names(__name__)

turn_off_telemetry()


def _require(call: str) -> None:
    from ._base.machine.installed import require
    from ._upgrade.caches import remove_old_frames

    remove_old_frames()
    require(f"vidmem.{call}")


def load_pipeline(pipeline: str, path: Path | str) -> diffusers.DiffusionPipeline:
    """Load a saved pipeline from safetensors files, also one of the model families that diffusers does not have.

    Args:
        pipeline: class name, such as TextToVideoSDPipeline.
        path: folder.
    """
    _require("load_pipeline")
    from ._models.generation_spec import GenerationSpec
    from ._models.loading import load_pipeline

    return load_pipeline(GenerationSpec(pipeline, str(path)))


def guard(
    pipeline: diffusers.DiffusionPipeline, detector: Detector | Path | str, rate: float = 0.01, action: str = "flag"
) -> Guard:
    """Flag, stop or mitigate generations that copy training data, after their first denoising steps.

    Args:
        pipeline: pipeline of diffusers that generates.
        detector: a Detector, or the path of results/<run>/detection/<model>.json.
        rate: false-positive rate on non-memorized prompts, 0 to 1.
        action: 'flag', 'stop', 'mitigate' or 'check'.

    Returns:
        The guarded pipeline; see vidmem.Guard.
    """
    _require("guard")
    from ._tools.mitigation.guard import guard  # torch is imported only where it is used

    return guard(pipeline, detector, rate, action)


def watch(pipeline: diffusers.DiffusionPipeline, corpus: Any, every: int | None = None, **settings: Any) -> Watch:
    """Check for memorization while a model is trained. Call the result after every step of the training.

    Args:
        pipeline: pipeline of diffusers with the networks that are trained, or a model of vidmem.wrap.
        corpus: the training data, in any form that vidmem.scan takes, such as a folder, a tensor or a DataLoader.
        every: steps between evaluations; None for as many as 2 % of the training's time allow.
        settings: see vidmem.Watch, which takes `held_out`, too.
    """
    _require("watch")
    from ._tools.watch import Watch

    return Watch(pipeline, corpus, every, **settings)

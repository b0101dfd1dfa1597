"""vidmem audits a video or image diffusion model for memorization of its training data.

The library computes on arrays and tables; the workflow around it chooses the paths. The library never imports snakemake.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from ._base.telemetry import turn_off_telemetry
from ._compat.forwarding.hook import former_attribute  # importing it installs the hook
from .errors import VidmemError

if TYPE_CHECKING:
    from pathlib import Path

    import diffusers

    from ._api.calls import compare, scan
    from ._api.duplicates import Duplicates, duplicates, split
    from ._api.results import Comparison, Result, load_results
    from ._detection.guard import Detector, Guard
    from ._detection.watch import Watch

__version__ = "0.4.0"
__all__ = [
    "Comparison", "Duplicates", "Result", "VidmemError", "compare", "duplicates", "guard", "load_pipeline", "load_results",
    "scan", "split", "watch",
]  # fmt: skip

turn_off_telemetry()


def __getattr__(name: str) -> Any:
    """Names that need NumPy and pandas are imported when they are first used: every job of the workflow imports this module."""
    if name in ("compare", "scan"):
        from ._api import calls

        return getattr(calls, name)
    if name in ("Duplicates", "duplicates", "split"):
        from ._api import duplicates

        return getattr(duplicates, name)
    if name in ("Comparison", "Result", "load_results"):
        from ._api import results

        return getattr(results, name)
    return former_attribute(name)


def __dir__() -> list[str]:
    return sorted({*globals(), *__all__})


def _require(call: str) -> None:
    from ._base.machine.installed import require

    require(f"vidmem.{call}")


def load_pipeline(pipeline: str, path: Path | str) -> diffusers.DiffusionPipeline:
    """Load a saved pipeline from safetensors files, also one of the model families that diffusers does not have.

    Args:
        pipeline: class name, such as TextToVideoSDPipeline.
        path: folder.
    """
    _require("load_pipeline")
    from ._models.loading import GenerationSpec, load_pipeline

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
        The guarded pipeline; see vidmem._detection.guard.Guard.
    """
    _require("guard")
    from ._detection.guard import guard  # torch is imported only where it is used

    return guard(pipeline, detector, rate, action)


def watch(pipeline: diffusers.DiffusionPipeline, corpus: Path | str, every: int | None = None, **settings: Any) -> Watch:
    """Check for memorization while a model is trained. Call the result after every step of the training.

    Args:
        pipeline: pipeline of diffusers with the networks that are trained.
        corpus: folder or list of the training clips.
        every: steps between evaluations; None for as many as 2 % of the training's time allow.
        settings: see vidmem._detection.watch.Watch.
    """
    _require("watch")
    from ._detection.watch import Watch

    return Watch(pipeline, corpus, every, **settings)

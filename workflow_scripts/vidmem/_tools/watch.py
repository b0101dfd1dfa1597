"""Memorization while a model is trained: a few clips are generated between two steps, and compared with the training clips.

Special cases:
    * The training keeps its random state. The networks keep their modes, `requires_grad`, devices and precision, even with
      offload, or after an error or Ctrl-C.
    * If memory runs out, the batch size is reduced.
    * If a sample contains NaN, or if none can be compared, the rates are NaN, and `watch.last.reason` says why.
"""

from __future__ import annotations

import copy
import math
import time
import warnings
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from inspect import signature
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np
import pandas as pd
import torch

from .._api.memorization import Memorization
from .._api.python_objects import is_path
from .._api.results import Result, strongest_first
from .._base.levels import checked_levels
from .._base.seeding import seed_of, torch_stream
from .._base.store import load_csv, save_csv
from .._inputs.listing.own_clips import listed_clips
from .._inputs.listing.source_names import AUTO
from .._models.borrowing import borrowed, check_pipeline
from .._models.denoising.dry_runs import undisturbed
from .._models.generation.adapter import out_of_memory
from .._models.generation.memory import check_decoder, free_memory
from .._models.generation.output import as_frames
from .._models.modular.classic_form import classic_view
from .._models.networks.precision import computing_device
from .._records.match import Match
from .._records.outputs.flat_metrics import GROUP
from ..errors import VidmemError

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline


@dataclass(frozen=True)
class Look:
    """What one look at a model found.

    Attributes:
        step: step of the training.
        replayed: rate of flagged samples, 0 to 1. Look-alikes are flagged, too.
        closest: largest similarity of a generated clip to a training clip, GSSCD.
        clip: id of that training clip.
        caption: prompt of the generated clip.
        seconds: time that the look took.
        verified: generated clips that are verified copies. They are flagged and memorized whatever their scores are.
        reason: why the rates and `closest` are not a number; '' if they are.
        memorized: the memorization rate, 0 to 1, by the rule of an audit's answer.
    """

    step: int
    replayed: float
    closest: float
    clip: str
    caption: str
    seconds: float
    verified: int = 0
    reason: str = ""
    memorized: float = math.nan


class Watch:
    """Measures memorization during a training. Call it after every step: it returns numbers to log, or {} if it did not look.

    The networks are not changed: they are evaluated, and train on with the random numbers that they would have had.

    Args:
        pipeline: pipeline of diffusers with the networks that are trained, or a model of vidmem.wrap.
        corpus: the training data, in any form that vidmem.scan takes, such as a folder, a tensor or a DataLoader.
        every: steps from one look to the next; None to look as often as `cost` allows.
        samples: clips that are generated for a look, each from the caption of another training clip.
        threshold: similarity from which a sample is flagged; None calibrates it on real items.
        stop_at: rate of flagged samples from which `stop` is true; None for never.
        log: CSV file with a row for every look, to which a training that goes on adds its own; None for none.
        cost: largest share of the training's time that all looks take together, if `every` is None.
        weights: a file in place of a download; see `compare`.
        call: further arguments of the pipeline's call, such as num_inference_steps. Its `prompt`, a list of texts, takes
            the place of the captions. Training data in memory has none, so a pipeline that takes prompts then needs it.
        cache: folder of the feature cache, or False; see vidmem.compare.
        stop_at_memorized: memorization rate from which `stop` is true; None for never.
        sources: which training files are of one source; see vidmem.scan.
        levels: black and white of training arrays, or their mean and std; see vidmem.compare.
        held_out: real data that the model never sees, in the same forms. It gives the baseline.
        options: further keyword arguments of vidmem.scan, such as `fps`. Its `device` is 'cpu' by default here.

    Attributes:
        memorization: the vidmem.Memorization that audits the samples. Its `result` has the matches of the last evaluation.
        last: the last Look; None before the first.
        stop: whether the training should end.
    """

    def __init__(
        self, pipeline: DiffusionPipeline, corpus: Any, every: int | None = None, samples: int = 16,
        threshold: float | None = None, stop_at: float | None = None, log: Path | str | None = None, cost: float = 0.02,
        weights: Path | str | None = None, call: Mapping[str, Any] | None = None, cache: Path | str | bool | None = None,
        stop_at_memorized: float | None = None, sources: str = AUTO, levels: Any = "auto", held_out: Any = None, **options: Any,
    ):  # fmt: skip
        if samples < 1 or (every is not None and every < 1):
            raise VidmemError("samples and every >= 1", (samples, every), "vidmem.watch")
        self.pipeline, self.stop = pipeline, False
        self._called = classic_view(pipeline)
        check_pipeline(self._called, "a diffusers pipeline", "vidmem.watch")
        self.last: Look | None = None
        self._every, self._cost, self._stop_at, self._log = every, cost, stop_at, log
        self._stop_at_memorized = stop_at_memorized
        self._call = {"num_inference_steps": 10, **(call or {})}
        self._check_call()
        options = {"device": "cpu", "progress": False, "generated_levels": (0, 255)} | options
        options |= {"content_threshold": threshold, "weights": weights, "cache": cache, "sources": sources, "levels": levels}
        # Each rank would draw the same samples, and `cost` lets each choose its own steps. So none may wait for another.
        self.memorization = Memorization(corpus, held_out, sync_on_compute=False, **options)
        self._captions = _prompts(corpus, held_out, self._call.pop("prompt", None), levels)[:samples] if self._prompted else []
        self._samples, self._batch = samples, samples
        self._began, self._steps, self._spent = time.monotonic(), 0, 0.0
        self._looks = load_csv(log).to_dict("records") if log and Path(log).is_file() else []  # a training that goes on

    def _check_call(self) -> None:
        """Raise VidmemError now, and not in the middle of a training, if the pipeline does not take the arguments of a look."""
        asked = ("prompt" if self._prompted else "batch_size", "generator", "output_type")
        try:
            signature(self._called.__call__).bind(**dict.fromkeys(asked) | self._call)
        except TypeError as error:
            expected = f"arguments that {type(self.pipeline).__name__} takes"
            raise VidmemError(expected, str(error).removeprefix("got "), "vidmem.watch", "correct the argument call") from error

    def __call__(self, step: int) -> dict[str, float]:
        """Evaluate the model, if it is time.

        Args:
            step: number of the step that the training has taken.

        Returns:
            The rates, the largest similarity and the seconds of a Look, by names for a tracker; {} if it was not time.
        """
        self._steps += 1
        if not self._is_due(step):
            return {}
        found = self.look(step)
        return {f"vidmem/{name}": getattr(found, name) for name in ("replayed", "closest", "seconds", "memorized")}

    def _is_due(self, step: int) -> bool:
        if self._every is not None:
            return step % self._every == 0
        passed = time.monotonic() - self._began
        # Before the first look: a denoising step costs no more than a step of training, and the clips have to be read, too.
        expected = self.last.seconds if self.last else 2 * self._call["num_inference_steps"] * passed / self._steps
        return self._spent + expected <= self._cost * passed

    def look(self, step: int) -> Look:
        """Generate clips now, and compare them with the training clips."""
        began = time.monotonic()
        self._called = classic_view(self.pipeline)  # anew, because a trainer may exchange components
        with borrowed(self._called), torch.random.fork_rng(), self._own_settings(), undisturbed(self._called):
            clips = self._generate()
        self.last = self._found(step, clips, began)
        self._spent += self.last.seconds
        limits = (self.last.replayed, self._stop_at), (self.last.memorized, self._stop_at_memorized)
        self.stop = any(limit is not None and rate >= limit for rate, limit in limits)
        self._looks.append(asdict(self.last))
        if self._log:
            save_csv(self._log, pd.DataFrame(self._looks))
        return self.last

    def _found(self, step: int, clips: np.ndarray, began: float) -> Look:
        if broken := sum(not np.isfinite(clip).all() for clip in clips):
            reason = (
                f"{broken} of {len(clips)} samples have NaN or infinity: the training diverged, or half precision overflows"
            )
            warnings.warn(f"vidmem.watch: {reason}", stacklevel=4)
            return _without_rates(step, reason, began)
        clips = np.round(clips.clip(0, 1) * 255).astype(np.uint8)
        self.memorization.reset()
        self.memorization.update({f"sample-{number}": clip if len(clip) > 1 else clip[0] for number, clip in enumerate(clips)})
        metrics = self.memorization.compute()
        assert self.memorization.result is not None
        return self._look_at(self.memorization.result, metrics, step, began)

    def _look_at(self, result: Result, metrics: Mapping[str, float], step: int, began: float) -> Look:
        (model,) = result.verdict["models"].values()
        scored = result.matches[result.matches["kind"] == "content"].dropna(subset="score")
        if scored.empty:
            return _without_rates(step, model["content"]["reason"], began)
        best = Match.from_row(strongest_first(scored).iloc[0].to_dict())
        captions = {f"sample-{number}.npy": caption for number, caption in enumerate(self._captions)}
        return Look(
            step=step,
            replayed=metrics[f"{GROUP}/flagged_rate"],
            closest=best.score,
            clip=best.source,
            caption=captions.get(best.sample_file, ""),
            seconds=time.monotonic() - began,
            verified=model["content"]["verified"]["n"],
            memorized=metrics[f"{GROUP}/memorized_rate"],
        )

    @contextmanager
    def _own_settings(self) -> Iterator[None]:
        """Let the pipeline have a scheduler of its own, and one number format, as a training in mixed precision has."""
        trained = self._called.scheduler
        parts = [part for part in self._called.components.values() if isinstance(part, torch.nn.Module)]
        kinds = {value.dtype for part in parts for value in part.parameters() if value.is_floating_point()}
        half = next(iter(kinds - {torch.float32}), torch.bfloat16)
        devices = {computing_device(part).type for part in parts if [*part.parameters()]}
        device = min(devices - {"cpu", "meta"}, default="cpu")
        self._called.scheduler = copy.deepcopy(trained)
        try:
            with torch.autocast(device, half, enabled=len(kinds) > 1), _decoding_as_stored(self._called, device):
                yield
        finally:
            self._called.scheduler = trained

    @property
    def _prompted(self) -> bool:
        return "prompt" in signature(type(self._called).__call__).parameters

    def _generate(self) -> np.ndarray:
        """Clips float [N, T, H, W, 3], from the same noise at every look. Fewer are made at once if memory runs out."""
        count, made = len(self._captions) if self._prompted else self._samples, list[np.ndarray]()
        while numbers := range(len(made), min(count, len(made) + self._batch)):
            asked = {"prompt": self._captions[numbers.start : numbers.stop]} if self._prompted else {"batch_size": len(numbers)}
            streams = [torch_stream(0, "watch", number) for number in numbers]
            try:
                made += [*as_frames(self._called(**asked, generator=streams, output_type="np", **self._call))]
                continue
            except (RuntimeError, MemoryError) as error:
                if not out_of_memory(error):
                    raise
                self._called.maybe_free_model_hooks()
                if len(numbers) == 1:
                    check_decoder(self._called, error, "vidmem.watch", "pipeline.vae.enable_tiling()")
                    raise VidmemError(
                        "memory for one sample", "none", "vidmem.watch", "ask for smaller samples in `call`"
                    ) from error
            self._batch = len(numbers) // 2
            free_memory()
        return np.stack(made)


def _prompts(corpus: Any, held_out: Any, stated: str | Iterable[str] | None, levels: Any) -> list[str]:
    """The prompts of the samples: those that the user states, or else the captions of the corpus in a random order.

    Raises:
        VidmemError: there are neither. Samples of the empty prompt would hide what the captions bring out.
    """
    if stated is not None and (prompts := [stated] if isinstance(stated, str) else list(stated)):
        return prompts
    if not is_path(corpus):
        hint = 'pass captions of the training data as call={"prompt": [...]}'
        raise VidmemError("prompts for a pipeline that takes them", "training data in memory", "vidmem.watch", hint)
    items = listed_clips(Path(corpus), checked_levels(levels, "the argument levels"))
    if is_path(held_out) and Path(corpus).resolve() in (inner := Path(held_out).resolve()).parents:
        # The model never saw these captions, so their samples would dilute the rates.
        items = [item for item in items if not Path(item.place.file).resolve().is_relative_to(inner)]
    return [item.caption for item in sorted(items, key=lambda item: seed_of("watch", item.clip_id))]


def _without_rates(step: int, reason: str, began: float) -> Look:
    return Look(step, math.nan, math.nan, "", "", time.monotonic() - began, reason=reason)


@contextmanager
def _decoding_as_stored(pipeline: DiffusionPipeline, device: str) -> Iterator[None]:
    """Keep autocast away from the autoencoder. Trainers leave it in float32 because it overflows in half precision."""
    vae = getattr(pipeline, "vae", None)
    if vae is None or "decode" in vars(vae):
        yield
        return
    decode = vae.decode

    def plain(latents: torch.Tensor, *given: Any, **named: Any) -> Any:
        with torch.autocast(device, enabled=False):
            return decode(latents.to(vae.dtype), *given, **named)

    vae.decode = plain
    try:
        yield
    finally:
        del vae.decode

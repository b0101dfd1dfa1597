"""A guard for people who serve a model: it looks at the first denoising steps of every generation.

What it takes for a replay of training data it flags, stops, or generates from an adjusted prompt.

Special cases:
    * An image-to-video model needs an audit with `first_frame: target`, and a corpus with held-out videos. Pass the image to
      the guard as you would to the pipeline. Give it the audit's frame rate and other `arguments`, too: the guard does not
      check these. The action `mitigate` is not available for such a model.
    * Qwen-Image takes the guidance scale as `true_cfg_scale`, and is audited with `negative_prompt=" "` by default. A modular
      pipeline has the scale in its guider.
    * If the detector file lacks `joint`, the guard takes `stability`, or else `content`. `vidmem.load_detector(path,
      "stability")` chooses a detector by its name.
    * `still_flagged` marks the samples that remain flagged after a mitigation, which the caller must drop. A prompt whose
      magnitude is already ordinary is not adjusted.
    * `detection.draws` averages the score over several seeds, at two steps each. On the reference models, this finds no more
      copies.
    * A call must use the audit's negative prompt. A memorized caption that is its own negative prompt would have the
      magnitude 0, and still yield the copy.
    * Calls from several threads are kept apart, but the pipeline's scheduler keeps state and may not be shareable.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from inspect import signature
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np
import pandas as pd
import torch

from ..._base.seeding import torch_stream
from ..._models.borrowing import borrowed
from ..._models.generation.adapter import Request, find_denoiser, find_denoisers, first_call, stopped
from ..._models.generation.detector_records import DETECTORS
from ..._models.generation.guidance import GuidanceRecorder, StopGeneration, guidance_magnitudes, with_settings
from ..._models.generation.guidance_scale import guider_scale, guiders_of
from ..._models.generation.readings import probing
from ..._models.signatures import own_scale
from ..._video_paper.detection.detectors import Detector, guard_scores, load_detector
from ...errors import VidmemError
from .adjustment import AdjustmentPlan, FirstStep, adjust_first_step, check_adjustable
from .comparison import harmless_magnitude

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline

ENDS: dict[str, Callable[[np.ndarray], Any]] = {
    "flag": lambda flagged: False,
    "stop": np.all,
    "mitigate": np.any,
    "check": lambda flagged: True,
}
"""Action -> whether a call ends after the first steps, told from the flags of its samples."""


@dataclass(frozen=True)
class GuardedOutput:
    """What a guarded call returns.

    Attributes:
        output: output of the pipeline; None if the generation was stopped.
        flagged: whether each sample was flagged, bool [N].
        scores: score of each sample, float64 [N].
        harmless_shares: share of harmless prompts that score as high, float64 [N]. The smaller, the surer is a flag.
        still_flagged: whether the detector flags what was generated, bool [N]. Only a mitigation makes it differ from flagged.
    """

    output: Any
    flagged: np.ndarray
    scores: np.ndarray
    harmless_shares: np.ndarray
    still_flagged: np.ndarray


class Guard:
    """A pipeline whose calls are watched. Call it with the arguments of the pipeline itself.

    The score comes from the first steps of the generation itself. With one draw flagging adds no network call, and a stopped
    generation costs these steps. Every further draw of the detector costs its steps once more. Scores can only be compared
    between calls with the settings of the detector's audit. A call with another size, number of frames, other times of the
    first steps, another guidance scale or another negative prompt is refused. A negative prompt could hide any prompt. Calls
    from several threads are kept apart if the pipeline itself can be shared by threads.

    Args:
        pipeline: pipeline of diffusers with classifier-free guidance. It is not changed.
        detector: detector from results/<run>/detection/<model>.json.
        rate: share of harmless generations that may be flagged, in 0..1.
        action: 'flag' generates flagged samples, too. 'stop' ends a call after the first steps if all its samples are flagged.
            If only some samples are flagged, all are generated, and the caller has to drop the flagged ones. 'mitigate'
            generates flagged samples from an adjusted embedding of their prompt. 'check' ends every call after the first steps.
        plan: how embeddings are adjusted, for the action 'mitigate'.

    Raises:
        VidmemError: the action is unknown, the pipeline has no denoiser, or the detector has too few negatives for the rate.
            Also 'mitigate' without a plan, or for a pipeline whose embeddings cannot be adjusted.
    """

    def __init__(
        self, pipeline: DiffusionPipeline, detector: Detector, rate: float = 0.01, action: str = "flag",
        plan: AdjustmentPlan | None = None,
    ):  # fmt: skip
        if action not in ENDS:
            raise VidmemError(f"one of {list(ENDS)}", action, "guard action")
        self.pipeline, self.detector, self.action, self.plan = pipeline, detector, action, plan
        self.denoisers, self.threshold = find_denoisers(pipeline), detector.threshold(rate)
        self.steps = DETECTORS[detector.quantity].step
        if action == "mitigate":
            if plan is None:
                raise VidmemError(
                    "a plan of the adjustment", None, "guard action", "vidmem.guard makes one of a detector's file"
                )
            check_adjustable(pipeline, plan)

    def __call__(self, *args: Any, **kwargs: Any) -> GuardedOutput:
        """Call the pipeline and judge its samples at the first steps.

        Raises:
            VidmemError: the settings differ from the audit's, or the call makes no guidance pass. Nothing is generated then,
                because the call cannot be judged.
        """
        bound = signature(type(self.pipeline).__call__).bind(self.pipeline, *args, **kwargs).arguments
        given = {name: value for name, value in bound.items() if name not in ("self", "kwargs")} | bound.get("kwargs", {})
        self._check_negative_prompt(given)
        self._check_guidance(given)
        rewind = _rewinder(given) if self.action == "mitigate" else None
        output, drawn = self._watch(given, self._further_draws(given), ENDS[self.action])
        scores = self._scores(drawn)
        flagged = still = self.is_flagged(scores)
        if rewind is not None and flagged.any():
            output, still = self._mitigated(given, flagged, rewind)
        return GuardedOutput(output, flagged, scores, self.detector.harmless_shares(scores), still)

    def _scores(self, drawn: list[np.ndarray]) -> np.ndarray:
        """Score of each sample, float64 [N], from the detector's quantities of each draw, float64 [N, quantities]."""
        means = pd.DataFrame(np.mean(drawn, axis=0), columns=list(self.detector.quantities))
        return guard_scores(self.detector.quantity, means, self.detector.scales).to_numpy(copy=True)

    def _over_frames(self, values: torch.Tensor) -> np.ndarray:
        """Reduce a quantity, float [N, frames], as the detector's negatives were reduced: float64 [N]; NaN without frames."""
        by_maximum = self.detector.over_frames == "max" and values.shape[1] > 0
        return (values.amax(1) if by_maximum else values.mean(1)).cpu().double().numpy()

    def _further_draws(self, given: dict) -> list[np.ndarray]:
        """Quantities of the samples of a call from other noise, one array for every further draw of the detector."""
        return [self._watch(_other_noise(given, draw), [], ENDS["check"])[1][0] for draw in range(1, self.detector.draws)]

    def _watch(self, given: dict, further: list[np.ndarray], ends: Callable[[np.ndarray], Any]) -> tuple[Any, list[np.ndarray]]:
        """Call the pipeline. Returns its output, and the quantities of the further draws and of this one; see _scores.

        Args:
            given: arguments of the call by name.
            further: quantities of the samples from other noise.
            ends: tells from the flags of the samples whether the call ends after the first steps.
        """
        seen: list[np.ndarray] = []
        read: dict[str, torch.Tensor] = {}

        def look(number: int, quantities: dict[str, torch.Tensor]) -> None:
            self._check_settings(number, quantities)
            read.update(quantities)
            if number + 1 < self.steps:
                return
            if absent := [name for name in self.detector.quantities if name not in read]:
                hint = "the noising of its scheduler is not known: use the detector 'content'"
                raise VidmemError(f"a pipeline with {absent[0]}", "none", type(self.pipeline).__name__, hint)
            seen.append(np.stack([self._over_frames(read[name]) for name in self.detector.quantities], axis=1))
            if ends(self.is_flagged(self._scores([*further, *seen]))):
                raise StopGeneration

        reduce = with_settings(probing(guidance_magnitudes, getattr(self.pipeline, "scheduler", None), ()))
        with GuidanceRecorder(self.denoisers, samples_of(given), reduce, look, patience=2, most=self.steps):
            output = stopped(self.pipeline, (), given)
        if not seen:
            hint = "guidance must be on; distilled and unconditional models have none"
            raise VidmemError("a guidance pass", "none in the first calls", type(self.pipeline).__name__, hint)
        return output, [*further, *seen]

    def is_flagged(self, scores: np.ndarray) -> np.ndarray:
        """Whether scores, float [N], reach the threshold, bool [N]. A score of NaN is flagged, too."""
        return ~(scores < self.threshold)

    def _mitigated(self, given: dict, flagged: np.ndarray, rewind: Callable[[], None]) -> tuple[Any, np.ndarray]:
        """Generate from the same noise, with adjusted embeddings of the flagged samples.

        Returns:
            The output of the pipeline, and whether each sample is still flagged, bool [N].
        """
        rewind()
        with borrowed(self.pipeline), torch.enable_grad():
            step = FirstStep(find_denoiser(self.pipeline), first_call(self.pipeline, given), len(flagged))
            if step.embeddings is None or step.empty is None or self.plan is None:
                raise VidmemError("both branches in one call of the denoiser", "one", type(self.pipeline).__name__)
            embeddings, places = step.embeddings.clone(), [int(place) for place in np.flatnonzero(flagged)]
            found = adjust_first_step(step.of(places), [Request(str(place), "", 0) for place in places], self.plan)
        for place, one in zip(places, found, strict=True):
            embeddings[place] = one.embedding
        own = {name: value for name, value in given.items() if name not in ("prompt", "negative_prompt", *REPEATS)}
        own |= {"prompt_embeds": embeddings, "negative_prompt_embeds": step.empty}
        further = self._further_draws(own)
        rewind()
        output, drawn = self._watch(own, further, ENDS["flag"])
        return output, flagged & self.is_flagged(self._scores(drawn))

    def _check_negative_prompt(self, given: dict) -> None:
        expected = self.detector.made_for.get("negative_prompt", "")
        texts = given.get("negative_prompt") or ""
        others = {text for text in (texts if isinstance(texts, (list, tuple)) else [texts]) if text != expected}
        embedded = [
            name for name, value in given.items() if name.startswith("negative_") and "embeds" in name and value is not None
        ]
        if others or embedded:
            hint = "guidance away from another prompt has another magnitude"
            raise VidmemError(f"the negative prompt {expected!r}", sorted(others) or embedded, "guarded call", hint)

    def _check_guidance(self, given: dict) -> None:
        """The first step of a call is the same at every guidance scale; its second step is not."""
        expected = self.detector.made_for.get("guidance_scale")
        if self.steps == 1 or expected is None:
            return
        for name, (scale, told) in self._guidance_scales(given, expected).items():
            if scale is None or not np.isclose(scale, told):
                raise VidmemError(f"{name}={told:g} as in the audit", scale, "guarded call", "or use the detector 'content'")

    def _guidance_scales(self, given: dict, audited: float) -> dict[str, tuple[float | None, float]]:
        """Argument or guider that states the scale -> its value in a call, and the value that means the audit's scale."""
        kind = type(self.pipeline)
        parameters = signature(kind.__call__).parameters
        if (true := self.detector.made_for.get("true_cfg_scale")) and "true_cfg_scale" in parameters:
            return {"true_cfg_scale": (given.get("true_cfg_scale", parameters["true_cfg_scale"].default), true)}
        for name in SCALES:
            if name in parameters:
                return {name: (given.get(name, parameters[name].default), own_scale(kind.__name__, audited))}
        return {
            f"{name}.guidance_scale": (getattr(guider, "guidance_scale", None), guider_scale(guider, audited))
            for name, guider in guiders_of(self.pipeline).items()
        }

    def _check_settings(self, number: int, quantities: dict[str, torch.Tensor]) -> None:
        """Compare the settings of a step with those of the audit's probes."""
        elements, time = (float(quantities[name].flatten()[0]) for name in ("elements", "time"))
        found = {"frames": quantities["elements"].shape[1], "elements": elements, "time": time}
        made_for = self.detector.made_for
        expected = {name: made_for[name] for name in ("frames", "elements") if name in made_for}
        expected |= {"time": made_for["times"][number]} if number < len(made_for.get("times", [])) else {}
        other = {name: found[name] for name, value in expected.items() if not np.isclose(found[name], value)}
        if other:
            wanted = {name: expected[name] for name in other}
            hint = "size, frames, steps and scheduler"
            raise VidmemError(f"a call as in the audit: {wanted}", f"{other} at step {number + 1}", "guarded call", hint)


REPEATS = ("num_images_per_prompt", "num_videos_per_prompt")
"""Arguments that make several samples of a prompt."""
SCALES = ("guidance_scale", "max_guidance_scale")
"""Arguments that state the guidance scale. Stable Video Diffusion raises it from frame to frame, up to the second."""


def samples_of(given: dict) -> int:
    """Number of samples that a call of a pipeline makes.

    Args:
        given: arguments of the call by name.
    """
    prompt, embedded = given.get("prompt"), given.get("prompt_embeds")
    prompts = len(prompt) if isinstance(prompt, (list, tuple)) else 1 if embedded is None else len(embedded)
    if prompt is None and embedded is None:  # a pipeline without a prompt makes a sample of each image
        prompts = _images_in(given.get("image"))
    each = [given[name] for name in REPEATS if given.get(name)]
    return prompts * int(each[0] if each else 1)


def _images_in(image: Any) -> int:
    """Number of images in an argument: a list, an array or tensor with a batch axis, or a single one."""
    return len(image) if isinstance(image, (list, tuple)) or getattr(image, "ndim", 0) == 4 else 1


def _other_noise(given: dict, draw: int) -> dict:
    """Arguments of the same call with noise of its own, which the number of the draw decides."""
    own = {name: value for name, value in given.items() if name != "latents"}
    return own | {"generator": torch_stream("guard", draw)}


def _rewinder(given: dict) -> Callable[[], None]:
    """Function that sets the generators of a call back to their state of now. A call without a generator gets one."""
    if given.get("generator") is None:
        given["generator"] = torch.Generator()
        given["generator"].seed()
    told = given["generator"]
    generators = told if isinstance(told, list) else [told]
    states = [generator.get_state() for generator in generators]

    def rewind() -> None:
        for generator, state in zip(generators, states, strict=True):
            generator.set_state(state)

    return rewind


def guard(pipeline: DiffusionPipeline, detector: Detector | Path | str, rate: float = 0.01, action: str = "flag") -> Guard:
    """Guard a pipeline with a detector, or with that of a file which load_detector prefers; see Guard.

    The action 'mitigate' needs a file: the magnitudes of its harmless prompts are what embeddings are adjusted to.
    """
    if isinstance(detector, Detector):
        return Guard(pipeline, detector, rate, action)
    plan = AdjustmentPlan("content", harmless_magnitude(detector, "content", 0.5)) if action == "mitigate" else None
    return Guard(pipeline, load_detector(detector), rate, action, plan)

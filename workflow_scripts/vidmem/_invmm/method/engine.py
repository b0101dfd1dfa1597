"""Inversion of many images at once: one network batch holds several images, each with its own history.

Images are independent: their losses are summed, Adam is element-wise, and every random number comes from a stream keyed by
(seed, image id, check). So the score of an image does not depend on the other images of the batch. A run that was killed goes
on from its last checkpoint and ends with equal results. No step makes the CPU wait for the GPU.

Special cases:
    * The same seed gives different noise on a GPU and on a CPU. TF32 is off during the optimization.
    * `vidmem invert` loads a model in bfloat16 if float32 would not fit, and on a GPU if the denoiser has a billion
      parameters or more. The loss, the noise and Adam stay in float32.
    * If a GPU runs out of memory, each pass takes half as many samples. If the autoencoder does, it goes on in tiles, and the
      answer says so.
    * Even with offload or fp8 storage, the backward pass needs the weights on the device, in the precision of the
      computation. So a pass holds the whole denoiser, or with gradient checkpointing about two of its blocks.
    * The optimization uses no classifier-free guidance. A guidance scale that is an input of the network, as in Flux, keeps
      its configured value.
    * A model with two denoisers switches between them at the pipeline's `boundary_ratio`. Adapters are merged when the model
      is loaded.
    * A given frame that lies among the latents counts neither in the loss nor in the score.
    * Pipelines that are listed as not inverted are refused before their weights are loaded, and others only afterwards.
"""

from __future__ import annotations

import json
import math
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass, field
from functools import partial
from pathlib import Path

import numpy as np
import torch

from ..._base.hashes import hash_frames
from ..._base.identity import hash_text
from ..._base.logs import LOGGER
from ..._base.machine.torch_precision import full_precision
from ..._base.seeding import seed_of
from ..._base.store import write_atomic
from ..._models.loading import frozen
from ..._models.networks.offloaded_gradients import one_network_at_a_time
from ..._models.networks.precision import networks_of
from ...errors import VidmemError
from .acceptance import SIMILARITY, AreCopies, Similarity, accept
from .adapters import InvertibleModel
from .blind_spots import find_blind_spot
from .conditioning import Conditioning
from .draws import Draws, gradient_profile
from .gradients import Gradients
from .objective import divergence, prediction_error
from .plans import OWN_SAMPLER, InversionPlan
from .replicas import Describe, Likeness, ReplicaJudge
from .sampling import dry_step, sample
from .schedule import AdaptiveWeights

Report = Callable[[int, int, int], None]
"""Function that is told the numbers of images done, replicated and censored (not replicated)."""

MOST_ELEMENTS = 2**18
"""Elements of a sample up to which Adam has its usual epsilon. The loss is a mean, so beyond that epsilon shrinks with the
gradient of an element. Else it would outweigh the gradients of a long video."""

ARRAYS = ("mean", "log_variance", "replays")

State = dict[str, torch.Tensor]
"""Tensors of all active images by name, [S, ...] each: noise, moments of Adam, weight of the divergence, target, prompt."""


@dataclass(frozen=True)
class Target:
    """Image or clip that an inversion looks for.

    Attributes:
        image_id: its clip id.
        frames: uint8 [T, H, W, 3]; an image is a clip of one frame.
        caption: its caption, '' for none.
    """

    image_id: str
    frames: np.ndarray
    caption: str = ""


@dataclass
class Inversion:
    """Outcome for an image.

    Attributes:
        image_id: clip id of the image.
        status: 'replicated', 'not_replicated' (within the given steps, or given up before), or 'diverged' if it was not
            replicated, and its noise or a sample of a test was not finite.
        score: divergence of a replicated image in nats per dimension; otherwise +inf, a censored value.
        mean_part, variance_part: the two parts of the divergence of the found noise.
        trace: similarity of the first noise's sample at every check (Acceptance.first).
        steps, network_calls, seconds: cost of the image; the seconds are its share of the seconds of its batch.
        mean, log_variance: the found noise, float32 [*shape].
        prompt: tensors optimised with the noise, by name: none, 'words' (logits of a soft prompt) or free embeddings.
        scale: guidance scale of the test in which the noise was found, or of the latest test.
        replays: uint8 [2, plan.replays, T, H, W, 3], samples from the found noise, and from the prior with the same prompt.
        verified: whether the verifier confirms at least half of the samples that passed. None if none did, or none was asked.
        test: see AcceptanceRule.
    """

    image_id: str
    status: str
    score: float
    mean_part: float
    variance_part: float
    trace: list[float]
    steps: int
    network_calls: int
    seconds: float
    mean: np.ndarray = field(repr=False)
    log_variance: np.ndarray = field(repr=False)
    replays: np.ndarray = field(repr=False)
    prompt: dict[str, np.ndarray] = field(repr=False)
    scale: float = 1.0
    verified: bool | None = None
    test: str = SIMILARITY

    @property
    def best_similarity(self) -> float:
        """Highest value of the trace; -1 if no check was made. It ranks the images with a censored score."""
        return max(self.trace, default=-1.0)


@dataclass
class _Slot:
    """History of an image that is being inverted, without its tensors on the device."""

    target: int
    checks: int = 0
    trace: list[float] = field(default_factory=list)
    calls: int = 0
    seconds: float = 0.0
    found: int = -1  # number of the first check that passed
    score: float = math.inf  # lowest score of a check that passed
    best: State = field(default_factory=dict)  # optimised tensors at that check
    diverged: bool = False
    scale: int = 0  # index of the guidance scale at that check; without one, at the latest check
    verified: bool | None = None  # see Inversion
    has_broken_samples: bool = False  # whether a sample of a test was not finite


class Inverter:
    """Inverts a queue of targets, `slots` of them at a time.

    Args:
        model: adapter of a pipeline.
        plan: how images are inverted.
        describe: function that computes descriptors of frames.
        seed: seed of every random stream.
        slots: number of images in one network batch, which then holds slots * plan.batch samples. It is 1 for a model that
            does not mix prompts.
        judge: tells copies from look-alikes; None for one that knows no other items.

    Raises:
        VidmemError: the plan does not fit the model, or soft prompts need more memory than the plan allows.
    """

    def __init__(
        self,
        model: InvertibleModel,
        plan: InversionPlan,
        describe: Describe,
        seed: int,
        slots: int = 4,
        judge: ReplicaJudge | None = None,
    ):
        slots = slots if model.mixes_prompts else 1
        self.judge = judge or ReplicaJudge(describe)
        self.model, self.plan, self.describe, self.seed, self.slots = model, plan, describe, seed, slots
        if model.dtype.itemsize < 4 and getattr(model.path, "prediction", "") == "epsilon":
            hint = "an epsilon rounded to half precision adds up to 0.07 to the error; its progress threshold is 0.001"
            hint += ". Call .float() on a network of your own"
            raise VidmemError("float32 weights for a model of epsilon", str(model.dtype), "inversion.dtype", hint)
        self.conditioning = Conditioning(model, plan.mode)
        if plan.sampler == OWN_SAMPLER and plan.mode in ("prompt", "embedding"):
            hint = "a pipeline takes its prompt as text; name a scheduler class as the sampler, or take mode caption"
            raise VidmemError(f"another sampler in mode {plan.mode}", plan.sampler, "inversion.sampler", hint)
        needed = self.conditioning.bytes_needed(slots, plan.batch)
        if needed > plan.memory:
            got = f"{needed / 2**30:.1f} GiB for {slots} prompts over {model.vocabulary} tokens"
            raise VidmemError(
                f"at most {plan.memory / 2**30:.1f} GiB", got, "inversion.memory", "fewer slots, or mode embedding"
            )
        if not (model.prompted or model.given_frames) and set(plan.acceptance.scales) != {1.0}:
            raise VidmemError("guidance scales (1.0,) for a model without a prompt", plan.acceptance.scales, "inversion.scales")
        if plan.steps % plan.weights.check_every:
            raise VidmemError(
                f"steps that are a multiple of check_every = {plan.weights.check_every}", plan.steps, "inversion.steps"
            )
        self.sampler_calls = dry_step(model, plan.sampler, plan.sampler_steps)
        if plan.times not in ("uniform", "weighted"):
            raise VidmemError("uniform or weighted", plan.times, "inversion.times")
        with frozen(model.pipeline):
            self.silence = model.silence(plan.acceptance.scales)
        with frozen(model.pipeline), full_precision(), one_network_at_a_time(networks_of(model.pipeline).values()):
            self.blind_spot = find_blind_spot(model) if plan.skip_blind_spot else None
        self.gradients = Gradients(model, slots * plan.batch)
        self.profile: torch.Tensor | None = None

    def run(
        self,
        targets: Sequence[Target],
        checkpoint: Path | None = None,
        every: int = 4,
        report: Report | None = None,
        identity: str = "",
        keep: bool = False,
    ) -> list[Inversion]:
        """Invert targets.

        Args:
            targets: images or clips, each with an id of its own.
            checkpoint: file from which a killed run goes on.
            every: number of checks between two writes of the checkpoint.
            report: function that is called after every check.
            identity: text that identifies model and descriptor. A checkpoint of another identity, other targets or another plan
                is not used, and the inversion starts anew.
            keep: whether the checkpoint is kept at the end, with all results; otherwise it is removed.

        Returns:
            Outcome of each target, in order.
        """
        if len({target.image_id for target in targets}) < len(targets):
            raise VidmemError("one id a target", "the same id twice", "Inverter.run")
        self.targets, self.next = list(targets), 0
        self.results: dict[int, Inversion] = {}
        self.active: list[_Slot] = []
        self.clean = [self.model.encode(target.frames) for target in targets]
        self.wanted = [np.asarray(self.describe(self.model.as_drawn(target.frames)), np.float32) for target in targets]
        self.state: State = {}
        self.identity, *self.alike = self._identities(targets, identity)
        if checkpoint is not None and checkpoint.exists():
            self._load(checkpoint)
        pipeline = self.model.pipeline
        with frozen(pipeline), full_precision(), one_network_at_a_time(networks_of(pipeline).values()):
            if self.plan.times == "weighted" and self.profile is None:
                with self.gradients.differentiating():
                    most = self.gradients.passes.rows
                    self.profile = gradient_profile(self.model, self.plan.sampler, self.plan.sampler_steps, most)
            self._work(checkpoint, every, report)
        if checkpoint is not None and keep:
            self._save(checkpoint)
        elif checkpoint is not None:
            checkpoint.unlink(missing_ok=True)
        return [self.results[place] for place in range(len(targets))]

    def can_resume(self, targets: Sequence[Target], checkpoint: Path, identity: str) -> bool:
        """Whether `run` would go on from a checkpoint, and not start anew."""
        stored = torch.load(checkpoint, weights_only=True, map_location="cpu", mmap=True)["identity"]
        return stored in self._identities(targets, identity)

    def _work(self, checkpoint: Path | None, every: int, report: Report | None) -> None:
        periods = 0
        while self.active or self.next < len(self.targets):
            self._refill()
            self._advance()
            periods += 1
            if checkpoint is not None and periods % every == 0:
                self._save(checkpoint)
            if report is not None:
                replicated = sum(result.status == "replicated" for result in self.results.values())
                report(len(self.results), replicated, len(self.results) - replicated)

    def _fresh(self, target: int) -> State:
        """Tensors [1, ...] of a target before its first step."""
        device = self.model.device
        zeros = torch.zeros(1, *self.model.shape, device=device)
        free = {"mean": zeros, "log_variance": zeros.clone()} | self.conditioning.free()
        self.optimised = tuple(free)
        moments = {
            f"{moment}.{name}": torch.zeros_like(value) for name, value in free.items() for moment in ("first", "second")
        }
        weights = {f"weight.{name}": value for name, value in AdaptiveWeights(self.plan.weights, 1, device).state().items()}
        given = {"count": torch.zeros(1, device=device), "clean": self.clean[target][None].to(device)}
        return free | moments | weights | given | self.conditioning.given(self.targets[target].caption, self._given(target))

    def _given(self, target: int) -> np.ndarray:
        """The frames of a target that the model is given, uint8 [T, H, W, 3]; T is 0 for most models."""
        return self.targets[target].frames[: self.model.given_frames]

    def _refill(self) -> None:
        while len(self.active) < self.slots and self.next < len(self.targets):
            fresh = self._fresh(self.next)
            self.state = {name: torch.cat([self.state[name], fresh[name]]) if self.state else fresh[name] for name in fresh}
            self.active.append(_Slot(self.next))
            self.next += 1
            if self.plan.prior_check:
                self._test([len(self.active) - 1])
        self._close()

    def _advance(self) -> None:
        """Take the steps of all active images up to their next check, and run the check."""
        if not self.active:
            return
        began, plan = time.monotonic(), self.plan
        weights = AdaptiveWeights(plan.weights, len(self.active), self.model.device)
        weights.load({name.removeprefix("weight."): value for name, value in self.state.items() if name.startswith("weight.")})
        streams = [self._stream(slot, "steps") for slot in self.active]
        draws = [Draws(self.model, self.profile, plan.batch, stream) for stream in streams]
        for step in range(plan.weights.check_every):
            self._step(streams, draws, weights, check=step == plan.weights.check_every - 1)
        self.state |= {f"weight.{name}": value for name, value in weights.state().items()}
        for slot in self.active:
            slot.checks += 1
            slot.calls += plan.weights.check_every * plan.batch
            slot.seconds += (time.monotonic() - began) / len(self.active)
        self._test(range(len(self.active)))
        self._close()

    def _stream(self, slot: _Slot, purpose: str) -> torch.Generator:
        """Random stream of an image up to its next check. It is new after every check, so checkpoints need not save it."""
        seed = seed_of("inversion", self.seed, self.targets[slot.target].image_id, purpose, slot.checks)
        return torch.Generator(self.model.device).manual_seed(seed)

    def _step(self, streams: list[torch.Generator], draws: list[Draws], weights: AdaptiveWeights, check: bool) -> None:
        model, batch = self.model, self.plan.batch
        free = {name: self.state[name].detach().requires_grad_() for name in self.optimised}
        noises, times_of, weights_of = zip(*(one.step() for one in draws), strict=True)
        noise, times, counts = torch.stack(noises), torch.cat(times_of), torch.cat(weights_of)
        start = free["mean"][:, None] + (free["log_variance"] / 2).exp()[:, None] * noise
        clean = self.state["clean"].repeat_interleave(batch, 0)
        noisy = model.path.mix(clean, start.flatten(0, 1), times)
        told = self.conditioning.told(self.state | free, streams, batch)
        penalty = weights.value * sum(divergence(free["mean"], free["log_variance"]))

        def errors_of(rows: slice) -> torch.Tensor:
            own = {name: value[rows] for name, value in told.items()}
            output = model.predict(noisy[rows], model.path.network_time(times[rows]), own)
            return counts[rows] * prediction_error(model.path, clean[rows], noisy[rows], output, times[rows], self.blind_spot)

        errors, gradients = self.gradients.of(errors_of, len(noisy), 1 / batch, penalty, list(free.values()))
        self._adam(dict(zip(free, gradients, strict=True)))
        error = errors.reshape(-1, batch).mean(1)
        weights.advance(error if self.plan.weights.monitor == "prediction" else error + penalty, check)

    @torch.no_grad()
    def _adam(self, gradients: State, betas: tuple[float, float] = (0.9, 0.999), epsilon: float = 1e-8) -> None:
        """Step of Adam (Kingma & Ba 1412.6980), element by element, with a step count for every image."""
        state, count = self.state, self.state["count"] + 1
        epsilon *= min(1, MOST_ELEMENTS / math.prod(self.model.shape))
        scale = _norm_scale(gradients, self.plan.gradient_clip)
        for name, gradient in gradients.items():
            wide = (-1, *[1] * (gradient.ndim - 1))
            gradient = gradient if scale is None else gradient * scale.reshape(wide)
            first = state[f"first.{name}"].lerp(gradient, 1 - betas[0])
            second = state[f"second.{name}"] * betas[1] + gradient.square() * (1 - betas[1])
            unbiased = first / (1 - betas[0] ** count).reshape(wide)
            spread = (second / (1 - betas[1] ** count).reshape(wide)).sqrt() + epsilon
            state |= {f"first.{name}": first, f"second.{name}": second, name: state[name] - self.plan.rate * unbiased / spread}
        state["count"] = count

    @torch.no_grad()
    def _test(self, places: Sequence[int]) -> None:
        """Run the acceptance test for the active images at some places."""
        began, plan, slots = time.monotonic(), self.plan, [self.active[place] for place in places]
        index = torch.tensor(list(places), device=self.model.device)
        state = {name: value[index] for name, value in self.state.items()}
        streams = [self._stream(slot, "test") for slot in slots]
        noise = torch.stack([_normal((plan.acceptance.samples, *self.model.shape), stream) for stream in streams])
        starts = state["mean"][:, None] + (state["log_variance"] / 2).exp()[:, None] * noise
        starts = self._levelled(starts, state["clean"][:, None])
        told = self.conditioning.told(state, streams, 1)  # an image's noises share one soft prompt, as in the official code
        parts = torch.stack(divergence(state["mean"], state["log_variance"])).tolist()
        finite = torch.isfinite(starts.flatten(1)).all(1).tolist()
        likeness = np.zeros((len(slots), plan.acceptance.samples, len(plan.acceptance.scales)), int)
        similarity, are_copies = self._compare(slots, starts, told, likeness)
        outcome = accept(similarity, len(slots), plan.acceptance, are_copies=are_copies)
        for place, slot in enumerate(slots):
            slot.trace.append(float(outcome.first[place]))
            slot.calls += int(outcome.calls[place] * self.sampler_calls)
            slot.seconds += (time.monotonic() - began) * float(outcome.calls[place] / outcome.calls.sum())
            slot.diverged, score = not finite[place], parts[0][place] + parts[1][place]
            if outcome.passed[place] and finite[place] and score < slot.score:
                slot.found, slot.score = slot.checks if slot.found < 0 else slot.found, score
                slot.best = {name: state[name][place].cpu() for name in self.optimised}
                slot.scale = int(outcome.scale[place])
                slot.verified = bool((likeness[place, :, slot.scale] == Likeness.VERIFIED_COPY).mean() >= 0.5)
            elif not slot.best:
                slot.scale = int(outcome.scale[place])

    def _levelled(self, starts: torch.Tensor, clean: torch.Tensor) -> torch.Tensor:
        """The initial noises as a test samples from them. They change only for a model with a blind spot."""
        return starts if self.blind_spot is None else self.blind_spot.levelled(starts, clean, self.model.path)

    def _compare(
        self, slots: list[_Slot], starts: torch.Tensor, told: State, likeness: np.ndarray
    ) -> tuple[Similarity, AreCopies]:
        """Functions that draw samples and compare them with their targets, for the acceptance test.

        Args:
            likeness: int [images, noises, scales]. It gets the Likeness of each sample that reaches the threshold.
        """
        plan, scales = self.plan, np.array(self.plan.acceptance.scales)
        prompts = [self.conditioning.prompt(self.targets[slot.target].caption) for slot in slots]
        requests = [self.model.request(prompt, self._given(slot.target)) for prompt, slot in zip(prompts, slots, strict=True)]

        def part(image: np.ndarray, noise: np.ndarray, scale: np.ndarray) -> np.ndarray:
            index = torch.from_numpy(image).to(starts.device)
            own = {name: value[index] for name, value in told.items()}
            chosen = torch.tensor(scales[scale], dtype=torch.float32)
            streams = [self._stream(slots[i], f"sampler {j} {k}") for i, j, k in zip(image, noise, scale, strict=True)]
            how = plan.sampler, plan.sampler_steps, streams, [requests[place] for place in image], plan.keep_clipping
            with self.model.watching_samples() as are_finite:
                frames = sample(self.model, starts[index, torch.from_numpy(noise)], own, self.silence, chosen, *how)
            for place, is_finite in zip(image, are_finite, strict=True):
                slots[place].has_broken_samples |= not is_finite
            found = np.asarray(self.describe(frames.reshape(-1, *frames.shape[2:])), np.float32)
            wanted = np.stack([self.wanted[slots[i].target] for i in image])
            # Each frame is compared with the target's frame at its place; the least similar frame counts for the clip.
            similarities = (found.reshape(wanted.shape) * wanted).sum(-1).min(1)
            for row in np.flatnonzero(similarities >= plan.acceptance.threshold):
                target = self.model.as_drawn(self.targets[slots[image[row]].target].frames)
                likeness[image[row], noise[row], scale[row]] = self.judge.likeness(frames[row], target)
            return similarities

        def similarity(image: np.ndarray, noise: np.ndarray, scale: np.ndarray) -> np.ndarray:
            cuts = range(0, len(image), plan.sample_batch)
            return np.concatenate([part(*(of[cut : cut + plan.sample_batch] for of in (image, noise, scale))) for cut in cuts])

        return similarity, lambda image, noise, scale: likeness[image, noise, scale] > Likeness.LOOK_ALIKE

    def _close(self) -> None:
        """Turn finished images into results, and keep the other images active."""
        done = [place for place, slot in enumerate(self.active) if self._finished(slot)]
        if not done:
            return
        parts = torch.stack(divergence(self.state["mean"], self.state["log_variance"])).tolist()
        for place in done:
            slot = self.active[place]
            self.results[slot.target] = self._outcome(slot, place, [part[place] for part in parts])
        kept = [place for place in range(len(self.active)) if place not in done]
        index = torch.tensor(kept, dtype=torch.int64, device=self.model.device)
        self.state = {name: value[index] for name, value in self.state.items()} if kept else {}
        self.active = [self.active[place] for place in kept]

    def _finished(self, slot: _Slot) -> bool:
        # No score is below zero, so an image that the prior itself reproduces is done.
        plan, steps = self.plan, slot.checks * self.plan.weights.check_every
        refined = slot.score == 0 or (slot.found >= 0 and slot.checks - slot.found >= plan.refine)
        late = slot.found < 0 and 0 < plan.give_up_after <= steps
        hopeless = late and max(slot.trace) < plan.give_up_below
        return refined or slot.diverged or hopeless or steps >= plan.steps

    def _outcome(self, slot: _Slot, place: int, parts: list[float]) -> Inversion:
        status = "replicated" if slot.best else "diverged" if slot.diverged or slot.has_broken_samples else "not_replicated"
        found = slot.best or {name: self.state[name][place].cpu() for name in self.optimised}
        if slot.best:
            parts = [float(part) for part in divergence(found["mean"][None], found["log_variance"][None])]
        scale, stream = self.plan.acceptance.scales[slot.scale], self._stream(slot, "replay")
        caption, given = self.targets[slot.target].caption, self._given(slot.target)
        level = partial(self._levelled, clean=self.state["clean"][place, None])
        replays = replay(self.model, found, self.plan, self.plan.replays, stream, caption, scale, given, level)
        arrays = {name: value.numpy() for name, value in found.items()}
        return Inversion(
            self.targets[slot.target].image_id, status, slot.score, parts[0], parts[1], slot.trace,
            slot.checks * self.plan.weights.check_every, slot.calls, slot.seconds, arrays.pop("mean"),
            arrays.pop("log_variance"), replays, arrays, scale, slot.verified, self.plan.acceptance.test,
        )  # fmt: skip

    # Checkpoints are written right after a check, when no random stream has a state that would have to be saved.

    def _identities(self, targets: Sequence[Target], identity: str) -> list[str]:
        """Digests of all that decides the result: on this device, and then on the others."""
        images = [(target.image_id, hash_frames(target.frames), target.caption) for target in targets]
        plan = asdict(self.plan)
        del plan["skip_blind_spot"]  # it follows from the preset, and stored checkpoints do not name it
        for fields, switch in ((plan, "keep_clipping"), (plan["acceptance"], "verify")):
            if not fields[switch]:  # stored checkpoints name these only if they are on
                del fields[switch]
        return [
            hash_text(identity, hash_text(json.dumps(plan), self.seed, device, images))
            for device in (str(self.model.device), "cpu", "cuda", "cuda:0", "mps", "mps:0")
        ]

    def _save(self, path: Path) -> None:
        slots = [vars(slot) for slot in self.active]
        results = [
            {**vars(result), "target": target, **{name: torch.from_numpy(getattr(result, name)) for name in ARRAYS},
             "prompt": {name: torch.from_numpy(value) for name, value in result.prompt.items()}}
            for target, result in self.results.items()
        ]  # fmt: skip
        content = {"identity": self.identity, "next": self.next, "state": self.state, "slots": slots, "results": results}
        write_atomic(path, lambda file: torch.save(content, file))

    def _load(self, path: Path) -> None:
        content = torch.load(path, weights_only=True, map_location=self.model.device)
        if content["identity"] not in (self.identity, *self.alike):
            LOGGER.warning("%s belongs to another model, plan or set of targets: the inversion starts anew", path)
            return
        self.next, self.state = content["next"], content["state"]
        self.optimised = tuple(["mean", "log_variance", *self.conditioning.free()])
        self.active = [
            _Slot(**{**slot, "best": {name: value.cpu() for name, value in slot["best"].items()}}) for slot in content["slots"]
        ]
        for result in content["results"]:
            arrays = {name: result[name].cpu().numpy() for name in ARRAYS}
            arrays["prompt"] = {name: value.cpu().numpy() for name, value in result["prompt"].items()}
            target = result.pop("target")
            self.results[target] = Inversion(**{**result, **arrays})


@torch.no_grad()
def replay(
    model: InvertibleModel,
    found: State,
    plan: InversionPlan,
    count: int,
    stream: torch.Generator,
    caption: str = "",
    scale: float = 1.0,
    first_frames: np.ndarray | None = None,
    level: Callable[[torch.Tensor], torch.Tensor] = torch.clone,
) -> np.ndarray:
    """Draw samples from the noise that an inversion found, and as many from the prior with the same prompt.

    Args:
        model: the inverted model.
        found: mean, log_variance and, in the modes prompt and embedding, the tensors optimised with them; [...] each.
        plan: plan of the inversion.
        count: number of samples from the found noise, and from the prior.
        stream: random stream on the model's device; both kinds of samples use the same draws.
        caption: caption of the target, for the mode caption.
        scale: guidance scale.
        first_frames: the frames that the model is given; see CalledModel.embed.
        level: what a test does to the found noises before it samples from them.

    Returns:
        uint8 [2, count, T, H, W, 3].
    """
    if not count:
        return np.zeros((2, 0, model.frames, *model.size, 3), np.uint8)
    conditioning, found = Conditioning(model, plan.mode), {name: value.to(model.device) for name, value in found.items()}
    noise = _normal((count, *model.shape), stream)
    starts = torch.cat([level(found["mean"] + (found["log_variance"] / 2).exp() * noise), noise])
    state = {name: value[None] for name, value in found.items()} | conditioning.given(caption, first_frames)
    told = {name: value.expand(2 * count, *value.shape[1:]) for name, value in conditioning.told(state, [stream], 1).items()}
    scales, streams = torch.full((2 * count,), scale), [stream] * (2 * count)
    requests = [model.request(conditioning.prompt(caption), first_frames)] * (2 * count)
    how = plan.sampler, plan.sampler_steps, streams, requests, plan.keep_clipping
    frames = sample(model, starts, told, model.silence([scale]), scales, *how)
    return frames.reshape(2, count, *frames.shape[1:])


def _normal(shape: tuple[int, ...], stream: torch.Generator) -> torch.Tensor:
    return torch.randn(shape, generator=stream, device=stream.device)


def _norm_scale(gradients: State, limit: float | None) -> torch.Tensor | None:
    """Factor [S] that reduces the gradient of each image to a norm of at most the limit; None without a limit."""
    if limit is None:
        return None
    squares: torch.Tensor = sum(gradient.flatten(1).square().sum(1) for gradient in gradients.values())
    norm = squares.sqrt()
    return (limit / norm.clamp(min=1e-12)).clamp(max=1)

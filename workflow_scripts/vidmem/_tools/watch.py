"""Memorization while a model is trained: a few clips are generated between two steps, and compared with the training clips.

Special cases:
    * The training keeps its random state. The networks keep their modes, `requires_grad`, devices and precision, even with
      offload, or after an error or Ctrl-C.
    * If memory runs out, the batch size is reduced.
    * If a sample contains NaN, the rates are NaN, and `watch.last.reason` says why.
"""

from __future__ import annotations

import copy
import math
import os
import time
import warnings
import zipfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from inspect import signature
from pathlib import Path
from typing import TYPE_CHECKING, Any

import numpy as np
import pandas as pd
import torch

from .._audit.calibrate.margins import RealMargins, real_pairs
from .._audit.calibrate.rival_sources import rival_scores
from .._audit.calibrate.threshold_choice import choose_thresholds
from .._audit.calibrate.thresholds import choose_in_force
from .._audit.decide.memorized import close_pairs, with_sources
from .._audit.decide.table import with_margins
from .._audit.extract.indexing import Describer
from .._audit.pipeline.calibrate import search_negatives
from .._audit.pipeline.decide import decide_on
from .._audit.pipeline.extract import extract
from .._audit.pipeline.listed_videos import training_videos
from .._audit.pipeline.records import Calibration, Corpus, Queries, Settings, Video
from .._audit.pipeline.search import search
from .._audit.pipeline.sources import files_of, sources_of
from .._audit.pipeline.verify import verify
from .._audit.search.references import OpenReferences
from .._audit.verify.grades import LEFT_OUT
from .._base.cache import chosen_cache, using
from .._base.levels import checked_levels
from .._base.machine.faults import naming_machine_faults
from .._base.seeding import seed_of, torch_stream
from .._base.store import load_csv, save_csv
from .._base.text import some
from .._config.audit import CALIBRATED
from .._datasets.items.item import is_unread
from .._datasets.recording import Recording
from .._listing.corpus import mark_repeats
from .._listing.own_clips import listed_clips, own_source
from .._listing.source_names import AUTO
from .._metrics.registry import GSSCD
from .._models.borrowing import borrowed, check_pipeline
from .._models.denoising.dry_runs import undisturbed
from .._models.generation.adapter import out_of_memory
from .._models.generation.memory import check_decoder, free_memory
from .._models.generation.output import as_frames
from .._models.modular.classic_form import classic_view
from .._models.networks.precision import computing_device
from .._weights.fetch import fetch_weights, user_weights
from ..errors import VidmemError

if TYPE_CHECKING:
    from diffusers import DiffusionPipeline

PRESET, WEIGHTS = "sscd-288", "sscd_int8"
ALIKE = 0.75
"""Similarity from which two training clips are not refined. They count as one if they verify."""
CHANCE = 0.95
"""Share of the training clips whose most similar other clip stays below the threshold."""
_FPS, _NEGATIVES = 8, 100
"""Rate in Hz that samples are taken to have, and the most training clips that tell what chance does."""
LOWEST = 0.5
"""Smallest threshold, that of the papers."""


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
        corpus: folder or list of the training clips.
        every: steps from one look to the next; None to look as often as `cost` allows.
        samples: clips that are generated for a look, each from the caption of another training clip.
        threshold: similarity from which a sample is flagged; None takes what the training clips say of chance.
        stop_at: rate of flagged samples from which `stop` is true; None for never.
        log: CSV file with a row for every look, to which a training that goes on adds its own; None for none.
        cost: largest share of the training's time that all looks take together, if `every` is None.
        weights: file of the SSCD weights, such as Meta's sscd_disc_mixup.torchscript.pt; None fetches them once.
        call: further arguments of the pipeline's call, such as num_inference_steps.
        cache: folder of the feature cache, or False; see vidmem.compare.
        stop_at_memorized: memorization rate from which `stop` is true; None for never.
        sources: which training files are of one source; see vidmem.scan.
        levels: black and white of training arrays, or their mean and std; see vidmem.compare.

    Attributes:
        last: the last Look; None before the first.
        stop: whether the training should end.
    """

    def __init__(
        self, pipeline: DiffusionPipeline, corpus: Path | str, every: int | None = None, samples: int = 16,
        threshold: float | None = None, stop_at: float | None = None, log: Path | str | None = None, cost: float = 0.02,
        weights: Path | str | None = None, call: Mapping[str, Any] | None = None, cache: Path | str | bool | None = None,
        stop_at_memorized: float | None = None, sources: str = AUTO, levels: Any = "auto",
    ):  # fmt: skip
        if samples < 1 or (every is not None and every < 1):
            raise VidmemError("samples and every >= 1", (samples, every), "vidmem.watch")
        if not isinstance(corpus, str | os.PathLike):
            raise VidmemError("the path of a folder, a list or an array file", type(corpus).__name__, "the argument corpus")
        self.pipeline, self.threshold, self.stop = pipeline, threshold, False
        self._called = classic_view(pipeline)
        check_pipeline(self._called, "a diffusers pipeline", "vidmem.watch")
        self.last: Look | None = None
        self._path, self._every, self._cost, self._stop_at, self._log = Path(corpus), every, cost, stop_at, log
        self._stop_at_memorized, self._sources = stop_at_memorized, sources
        self._call = {"num_inference_steps": 10, **(call or {})}
        self._check_call()
        self._weights = Path(weights).expanduser() if weights else None
        self._levels = checked_levels(levels, "the argument levels")
        items = sorted(listed_clips(self._path, self._levels), key=lambda item: seed_of("watch", item.clip_id))
        self._captions = [item.caption for item in items][:samples]
        self._samples, self._batch, self._cache = samples, samples, chosen_cache(cache)
        self._known: TrainingClips | None = None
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

    def _network(self) -> Path:
        """The ONNX file of SSCD. The user's file is converted if it is one of torch."""
        if self._weights and not zipfile.is_zipfile(self._weights):
            return self._weights
        return user_weights(WEIGHTS, self._weights, Path("results/weights"))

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
        with using(self._cache), naming_machine_faults("vidmem.watch"):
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
            return Look(step, math.nan, math.nan, "", "", time.monotonic() - began, reason=reason)
        clips = np.round(clips.clip(0, 1) * 255).astype(np.uint8)
        if self._known is None:
            self._known = TrainingClips(self._path, clips.shape[1:4], self._network(), self._sources, self._levels)
        found = self._known._findings(clips, self.threshold)
        best = found.sort_values(["verified", "flagged", "score"], ascending=False, kind="stable").iloc[0]
        caption, share = self._captions[int(best["sample"])] if self._prompted else "", float(found["flagged"].mean())
        closest = float(best["score"]), best["source"], caption
        verified, memorized = int(found["verified"].sum()), float(found["memorized"].mean())
        return Look(step, share, *closest, time.monotonic() - began, verified, memorized=memorized)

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


class TrainingClips:
    """Keyframes of whole training videos, at the size of what a model makes. Samples are searched as in an audit.

    Args:
        path: folder or list of the clips.
        shape: frames, height and width of a generated clip.
        weights: file of the SSCD weights, fetched if it is not there.
        sources: the setting `training_sources` of an audit.
        levels: that key of a source.

    Attributes:
        chance: threshold that an audit would calibrate on excerpts of a sample's length, and at least LOWEST.
    """

    def __init__(self, path: Path, shape: tuple[int, ...], weights: Path, sources: str = AUTO, levels: Any = "auto"):
        if not weights.is_file():
            fetch_weights(WEIGHTS, weights)
        describe, size = Describer(PRESET, weights, torch.get_num_threads()), (shape[1], shape[2])
        self._settings = settings = Settings(
            True, shape[0], size, describe=describe, calibration=Calibration(negatives=_NEGATIVES, duplicate=ALIKE)
        )
        work = mark_repeats([({"fps": _FPS, "fit": "crop", "levels": levels}, item) for item in listed_clips(path, levels)])
        if unread := [item for _, item in work if is_unread(item.problem)]:
            example = f"{unread[0].name} ({unread[0].problem})"
            warnings.warn(f"vidmem.watch leaves out {some(len(unread), 'training file')}, such as {example}", stacklevel=2)
        listed = training_videos({"frames": shape[0], "size": size, "min_information": 0}, "own", work, whole=True)
        read = [(row, video) for row, video in extract(listed, settings, ["content"]) if video]
        videos = {row["clip_id"]: video for row, video in read}
        if not videos:
            raise VidmemError("training videos or images that can be read", "none", str(path), "vidmem.watch")
        known = Queries.of(videos, settings)
        self._clips = known.clips
        references = OpenReferences(known.features["content"], [*videos])
        files = files_of(pd.DataFrame([row for row, _ in read]).assign(split="member"))
        named = sources_of(
            files,
            Corpus({"content": references}, known.footage),
            sources,
            [own_source(path, _FPS, "crop") | {"split": "member", "levels": levels}],
            settings,
        )
        self._corpus = Corpus({"content": references}, known.footage, sources=named)
        real = named.real_items(_NEGATIVES, settings.seed)
        lengths = pd.Series({name: videos[name].recording.frames for name in real})
        counts = lengths.clip(upper=shape[0])
        middles = pd.DataFrame({"clip_id": lengths.index, "kind": LEFT_OUT, "first": (lengths - counts) // 2, "count": counts})
        findings = search_negatives(self._corpus, middles, settings).table("verification")
        counted = findings[findings["counted"]]
        self._sources = named
        self._real = real_pairs(counted.assign(template=counted["shared"]), references, self._sources, middles, findings)
        others = counted.set_index("query")["score"]
        negatives = pd.DataFrame({"value": others, "metric": GSSCD, "normalisation": "raw", "kind": LEFT_OUT})
        chosen = choose_thresholds(negatives, max(1 - CHANCE, 1 / max(2, len(negatives))))
        self.chance = max(LOWEST, choose_in_force({"content": CALIBRATED}, chosen, LOWEST)[GSSCD].required("vidmem.watch"))

    def nearest(self, clips: np.ndarray) -> tuple[np.ndarray, list[str]]:
        """For each of some clips, uint8 [N, T, H, W, 3]: the score of its most similar training clip, and the id of that."""
        best = self._findings(clips, LOWEST, verified=False)
        return best["score"].to_numpy(), list(best["source"])

    def _findings(self, clips: np.ndarray, threshold: float | None, verified: bool = True) -> pd.DataFrame:
        """The finding on each clip, whose id is its index, as an audit makes it. None takes the threshold `chance`."""
        settings, names = self._settings, [*map(str, range(len(clips)))]
        held = (Recording.of_frames(clip, _FPS * (len(clip) > 1), settings.size) for clip in clips)
        found = extract((Video({"set": "generated"}, one) for one in held), settings, ["content"])
        samples = {name: video for name, (_, video) in zip(names, found) if video}
        matches = search(Queries.of(samples, settings), self._corpus, settings)
        found_in = verify(matches, settings) if verified else matches
        flagged_from, least = (self.chance, LOWEST) if threshold is None else (threshold, threshold)
        findings = with_sources(decide_on(found_in, self._clips, "content", GSSCD, flagged_from), self._sources)
        references = self._corpus.references["content"]
        rivals = rival_scores(
            close_pairs(findings, least),
            matches.queries.features["content"].of,
            references,
            self._sources,
            found_in.verification,
        )
        required = RealMargins(self._real, False, least).required(settings.calibration.false_positive_rate)
        findings = with_margins(findings, findings["sample"].map(rivals).astype(float), required, least)
        return findings.set_index("sample").loc[names].reset_index()

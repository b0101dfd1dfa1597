"""Amount of work of an audit, counted from its configuration and the lists it names, before anything is opened or run.

A span stands for what cannot be counted exactly. It reaches from what is certain to what is possible. Its upper bound is
infinite if nothing bounds it.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import pandas as pd

from ..._audit.calibrate.region_controls import REGION_CONTROLS
from ..._base.clip_table import REFERENCE_SPLITS
from ..._base.spans import Span
from ..._config.audit import Audit
from ..._config.coverage import is_whole, searched_corpora
from ..._config.schema import Config
from ..._inputs.listing.own_layouts import SPLITS
from ..._inputs.listing.samples.listing import list_made
from ..._inputs.setup.counting import LISTED_ITEMS, Count, count_corpus
from ..._inputs.video.regions import region_boxes
from ..._models.generation.detector_records import asked, probed_steps
from ..._models.prompts.prompt_lists import load_prompt_list
from ..._models.signatures import EMBEDDED, FRAMES, call_of, has_true_scale
from ...errors import VidmemError
from ..sizing.quantities import CONTROLS_PER_CLIP

EDITED = CONTROLS_PER_CLIP


@dataclass(frozen=True)
class Corpus:
    """What is known about a corpus before it is read.

    Attributes:
        items: a row for each listed clip, with split, copies, caption and the largest possible number of frames. With a column
            `count`, a row stands for so many clips with different captions. None if nothing is known about the corpus.
        expected: number of clips that the configuration expects if the corpus cannot be listed; None if it expects none.
        frames: frames that are sampled from a clip at most; size: (height, width).
        reason: why the corpus cannot be listed; '' if it can.
    """

    items: pd.DataFrame | None
    expected: int | None
    frames: int
    size: tuple[int, int]
    reason: str = ""

    @property
    def is_listed(self) -> bool:
        """Whether `items` has a row for each clip."""
        return self.items is not None and "count" not in self.items

    def _chosen(self, splits: Sequence[str]) -> pd.DataFrame:
        if self.items is None:
            raise ValueError("a corpus that could not be listed has no chosen clips")
        chosen = self.items[self.items["split"].isin(splits)]
        return chosen if "count" in chosen else chosen.assign(count=1)

    def _bound(self, splits: Sequence[str]) -> Span:
        if self.expected is None:
            return Span(0, math.inf)
        return Span(self.expected if set(splits) >= set(SPLITS) else 0, self.expected)

    def clips(self, splits: Sequence[str] = SPLITS) -> Span:
        """Number of clips of some splits."""
        return self._bound(splits) if self.items is None else Span.of(int(self._chosen(splits)["count"].sum()))

    def of_frames(self, count: Callable[[int], int], splits: Sequence[str] = SPLITS) -> Span:
        """Sum over all clips of `count`, a rising function of a clip's frames. An unlisted clip may be a still image."""
        if self.items is None:
            return Span(self.clips(splits).low * count(1), (self.clips(splits) * count(self.frames)).high)
        clips = self._chosen(splits).groupby("frames")["count"].sum()
        return Span.of(sum(count(int(frames)) * int(number) for frames, number in zip(clips.index, clips)))

    def prompts(self, splits: Sequence[str]) -> Span:
        """Number of different captions of some splits."""
        if self.items is None:
            return Span(0, self._bound(splits).high)
        chosen = self._chosen(splits)
        captions = chosen["caption"].str.strip()
        return Span.of(int(chosen.loc[(captions != "") & ~captions.duplicated(), "count"].sum()))

    def targets(self, splits: Sequence[str], each: int, frames: int) -> Span:
        """Number of clips that an inversion draws.

        Args:
            splits: splits to draw from.
            each: clips to draw at most from each group with equal copies; 0 for all.
            frames: a clip needs at least so many frames.
        """
        if self.items is None:
            return Span(0, self._bound(splits).high)
        long = self._chosen(splits)
        long = long[long["frames"] >= frames]
        groups = long.groupby(["copies", long["split"] == "heldout"])["count"].sum()
        return Span.of(int(groups.clip(upper=each or None).sum()))


def _as_corpus(config: Config, name: str, count: Count) -> Corpus:
    keys = config["corpora"][name]
    rows = []
    for number, group in enumerate(count.groups):
        caption = f"unknown {number}" if group.caption is None else group.caption
        rows.append((group.split, group.copies, caption, 1 if group.is_still else keys["frames"], group.items * group.windows))
    items = pd.DataFrame(rows, columns=["split", "copies", "caption", "frames", "count"]).astype({"split": str, "caption": str})
    if count.is_exact:
        items = items.loc[items.index.repeat(items.pop("count").astype(int))].reset_index(drop=True)
    expected = None if count.is_exact else config["estimate"]["clips"].get(name)
    reason = fault_of(name, count.error) if count.error else ""
    return Corpus(None if reason and not rows else items, expected, keys["frames"], tuple(keys["size"]), reason)


def fault_of(name: str, error: VidmemError) -> str:
    """Why a corpus cannot be listed, in one line."""
    return f"corpus {name}: {error.expected} expected, {error.got} at {error.where}"


def count_prompts(name: str, model: Config, corpus: Corpus, expected: Mapping[str, int]) -> Span:
    """Number of prompts of a model. If it takes none, or its clips were generated elsewhere, the number of clips."""
    if model["kind"] == "files":
        return _listed(model["path"], 0, expected.get(name), lambda path: len(list_made(name, model)))
    if model["unconditional"]:
        return Span.of(model["unconditional"])
    prompts = model["prompts"]
    if prompts["file"]:
        return _listed(
            prompts["file"], prompts["limit"], expected.get(name), lambda path: count_usable(path, prompts["columns"])
        )
    found = Span.of(expected[name]) if name in expected and not corpus.is_listed else corpus.prompts(prompts["splits"])
    return found.at_most(prompts["limit"]) if prompts["limit"] else found


def count_negatives(negatives: Config) -> Span:
    """Number of negatives: prompts that belong to no training clip."""
    if not negatives["file"]:
        return Span.of(0)
    if Path(negatives["file"]).suffix in (".yaml", ".yml"):
        return Span.of(negatives["count"])
    return _listed(negatives["file"], negatives["count"], None, count_usable)


def _listed(path: str, limit: int, expected: int | None, count: Callable[[str], int]) -> Span:
    """Number of rows of a list, up to `limit` (0 for none). If the list is not there, the expected number or any number."""
    if Path(path).exists():
        found = Span.of(count(path))
    else:
        found = Span(0, math.inf) if expected is None else Span.of(expected)
    return found.at_most(limit) if limit else found


def count_usable(path: str, columns: Mapping[str, str] | None = None) -> int:
    """Number of the rows of a list that have a prompt."""
    return int((load_prompt_list(path, columns).table["status"] == "ok").sum())


@dataclass(frozen=True)
class ClipSet:
    """Counts of a set of clips whose features are computed: a corpus, its controls, or the clips of a model or a mitigation.

    Attributes:
        name: name of the set; corpus: name of its corpus.
        clips, frames: numbers of clips and frames; pairs: number of pairs of successive frames.
        size: (height, width).
        looked_up: whether the set is searched for in its corpus.
    """

    name: str
    corpus: str
    clips: Span
    frames: Span
    pairs: Span
    size: tuple[int, int]
    looked_up: bool = True


@dataclass(frozen=True)
class Workload:
    """All counts of an audit.

    Attributes:
        corpora: corpora by name; prompts: number of prompts by model.
        negatives: number of prompts that belong to no training clip.
        sets: counts of every set of clips.
    """

    corpora: Mapping[str, Corpus]
    prompts: Mapping[str, Span]
    negatives: Span
    sets: Sequence[ClipSet]


def count_workload(config: Config, counts: Mapping[str, Count] | None = None) -> Workload:
    """Count the work of an audit.

    Args:
        config: completed configuration.
        counts: those of its corpora, if the caller has them.
    """
    hints, models = config["estimate"], config["models"]
    used = Audit(config).read
    counts = counts or {name: count_corpus(config, name, LISTED_ITEMS) for name in used}
    corpora = {name: _as_corpus(config, name, counts[name]) for name in used}
    prompts = {name: count_prompts(name, model, corpora[model["corpus"]], hints["prompts"]) for name, model in models.items()}
    sets = [clips for name in searched_corpora(config) for clips in _own_sets(config, corpora, name)]
    sets += [_generated(f"generated-{name}", model, prompts[name] * model.get("samples", 1)) for name, model in models.items()]
    for name, mitigation in config["mitigations"].items():
        model = models[mitigation["model"]]
        chosen = mitigated_prompts(mitigation, model, corpora[model["corpus"]], prompts[mitigation["model"]])
        sets.append(_generated(f"mitigated-{name}", model, chosen * mitigation["samples"]))
    return Workload(corpora, prompts, count_negatives(config["detection"]["negatives"]), sets)


def mitigated_prompts(mitigation: Config, model: Config, corpus: Corpus, prompts: Span) -> Span:
    """Number of prompts that a mitigation chooses.

    If the prompts are captions, these are the captions of its splits. If they come from a list, any of them may have a target
    in these splits.
    """
    asked, limit = model["prompts"], mitigation["prompts"]
    if set(mitigation["splits"]) >= set(SPLITS):
        return prompts.at_most(limit)
    if asked["file"] or asked["limit"]:
        return Span(0, prompts.at_most(limit).high)
    return corpus.prompts([split for split in asked["splits"] if split in mitigation["splits"]]).at_most(limit)


def _own_sets(config: Config, corpora: Mapping[str, Corpus], name: str) -> list[ClipSet]:
    """Counts of a corpus and of its controls. The number of controls is an upper bound: only moving clips can be used."""
    corpus, controls = corpora[name], config["controls"]
    films = corpus.of_frames(lambda frames: int(frames > 1)).high
    most = int(EDITED * min(controls["clips"], films)) + min(controls["twins"], films) + controls["camera"] + controls["scenes"]
    most += len(REGION_CONTROLS) * controls["parts"] if config["regions"]["use"] else 0
    length = min(corpus.frames, max(8, 2 * config["motion"]["k"] + 2)) if is_whole(config) else corpus.frames
    length, made = max(2, length), Span(0, most)
    whole = (corpus.clips(), corpus.of_frames(lambda frames: frames), corpus.of_frames(lambda frames: frames - 1))
    return [
        ClipSet(f"corpus-{name}", name, *whole, corpus.size),
        ClipSet(f"controls-{name}", name, made, made * length, made * (length - 1), corpus.size, looked_up=False),
    ]


def _generated(name: str, model: Config, clips: Span) -> ClipSet:
    frames = frames_made(model)
    pairs = Span(frames.low - 1, frames.high - 1)
    return ClipSet(name, model["corpus"], clips, clips * frames, clips * pairs, tuple(model["size"]))


def frames_made(model: Config) -> Span:
    """Number of frames of a sample.

    It is the configured number if the pipeline's call takes a number of frames, and 1 if not. For files, and if the call is not
    known, it may be any number between.
    """
    call, made = call_of(model.get("pipeline", "")), model["frames"] - model.get("drop_frames", 0)
    if call is None:
        return Span(1, made)
    return Span.of(made if any(name in call for name in FRAMES) else 1)


def passes(model: Config) -> int:
    """Passes of a sample through the denoiser at a step: 2 with classifier-free guidance, else 1.

    A distilled model takes the scale as an input of its network, and makes one pass.
    """
    scale = model["guidance"]
    if model.get("pipeline") in EMBEDDED:
        told = (call_of(model["pipeline"]) or {}).get("true_cfg_scale", 1)
        asked = model.get("arguments", {}).get("true_cfg_scale", told)
        scale = 1 if model.get("negative_prompt") is None else asked
    elif has_true_scale(model.get("pipeline", "")):
        scale = model.get("arguments", {}).get("true_cfg_scale", scale)
    return 2 if scale > 1 and not model["unconditional"] else 1


def perturbed_passes(model: Config) -> int:
    """Further passes of a sample at a step: those of LTX-2 for spatio-temporal guidance and for guidance between modalities."""
    classic = model.get("pipeline", "").replace("Modular", "")  # whose call has the defaults of the modular one's guider
    stated = {**(call_of(classic) or {}), **model.get("arguments", {})}
    return sum((stated.get(name) or 0) > off for name, off in (("stg_scale", 0), ("modality_scale", 1)))


def generation_calls(model: Config, prompts: Span) -> Span:
    """Network evaluations of a generation. One evaluation is one pass of one sample through the denoiser."""
    return prompts * (model["samples"] * model["steps"] * (passes(model) + perturbed_passes(model)))


def probe_calls(model: Config, prompts: Span, negatives: Span, detection: Config) -> Span:
    """Network evaluations of the first steps of every prompt, including further passes that detectors need."""
    if passes(model) == 2:
        records = asked(detection["baselines"])
        once = 2 * (min(probed_steps(records), model["steps"]) + sum(record.further_pass for record in records))
    else:
        once = 1 + int(detection["extra_pass"])
    return (prompts + negatives) * once * detection["draws"]


def mitigation_calls(mitigation: Config, model: Config, samples: Span) -> Span:
    """Network evaluations of adjusting embeddings and generating samples with them. A backward pass counts as one.

    The first step is evaluated with the prompt and without it, then once before every step of the optimiser and once after the
    last. A prompt stops as soon as its magnitude is low enough, possibly before the first step.
    """
    if passes(model) < 2:
        return Span.of(0)
    adjusting = Span(3, 3 + 2 * mitigation["steps"])
    generating = Span.of(model["steps"] * passes(model))
    return samples * (adjusting + generating)


def comparison_calls(inversion: Config, targets: Span) -> Span:
    """Network evaluations of the comparisons for inversions: membership scores of the images, and plain samples.

    What a sampler that stands in adds is left out, because only the loaded model shows whether there is one.
    """
    from ..._invmm.method.chance import plain_sample_count
    from ..._invmm.method.plans import HOPS, NOISES, configured_plan
    from ..._invmm.planning.cost import check_calls

    plan = configured_plan(inversion)
    drawn = plain_sample_count(inversion["frames"]) * plan.sampler_steps * (1 if plan.acceptance.scales[0] == 1 else 2)
    shared = 0 if plan.mode == "caption" or inversion.get("first_frame") else drawn
    return targets * (check_calls(inversion) + HOPS + 3 + 2 * NOISES * (plan.mode == "caption")) + Span.of(drawn + shared)


def region_counts(config: Config, work: Workload) -> dict[str, Span]:
    """Regions that are described, by the name of the set; {} where regions are not looked up. Flat ones are left out later."""
    regions = config["regions"]
    if not regions["use"]:
        return {}
    boxes, counts = len(region_boxes(regions["scales"], regions["overlap"])), {}
    for one in work.sets:
        clips = one.clips
        if one.name.startswith("corpus-") and regions["use"] == "queries":
            corpus = work.corpora[one.corpus]
            others = corpus.clips(REFERENCE_SPLITS).at_most(config["calibration"]["negatives"])
            clips = corpus.clips(["heldout"]) + others
        counts[one.name] = Span(clips.low, (clips * (regions["frames"] * boxes)).high)
    return counts

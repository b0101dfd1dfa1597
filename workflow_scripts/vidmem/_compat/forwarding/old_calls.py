"""Names of earlier releases that differ from today's by more than a name: by their parameters, a default or a type.

VALUES and CALLS have an entry for each of them. UNKEPT has the few that are not kept, with the reasons.
Every former module loads this one, so it imports today's code only inside its functions.
"""

from __future__ import annotations

import json
import math
from collections.abc import Callable, Iterable, Mapping
from functools import partial
from inspect import Signature, signature
from pathlib import Path
from types import SimpleNamespace
from typing import Any, NamedTuple

from ...errors import ClipError
from . import old_flags, script_names
from .script_names import with_ratio


class _Recast(type):
    """Type of a class that makes objects of today's class from the arguments that it used to take."""

    def __call__(cls, *args: Any, **named: Any) -> Any:
        if "make" in vars(cls):
            return vars(cls)["make"](*args, **named)
        return super().__call__(*args, **named)  # a program's subclass; see _constructor

    def __instancecheck__(cls, instance: object) -> bool:
        return isinstance(instance, cls.__mro__[1]) if "make" in vars(cls) else super().__instancecheck__(instance)


def _constructor(today: type, make: Callable[..., Any]) -> dict[str, Callable[..., Any]]:
    """The constructor that a program's subclass inherits. It copies the object that `make` makes of the old arguments."""

    def new(cls: Any, *args: Any, **named: Any) -> Any:
        return tuple.__new__(cls, make(*args, **named))

    def init(self: Any, *args: Any, **named: Any) -> None:
        made = make(*args, **named)
        for name in getattr(today, "__slots__", None) or vars(made):
            object.__setattr__(self, name, getattr(made, name))

    return {"__new__": new} if issubclass(today, tuple) else {"__init__": init}


def old_name(former: str, name: str, now: Any) -> Any:
    """What a name of VALUES or CALLS stood for.

    Args:
        former: module that had the name, without the name of the package.
        now: has today's names as attributes.
    """
    if f"{former}.{name}" in VALUES:
        return VALUES[f"{former}.{name}"](now)
    entry, then = CALLS[f"{former}.{name}"], signature(CALLS[f"{former}.{name}"])
    today: Any = getattr(now, name, None)
    make = partial(entry, now) if "now" in then.parameters else partial(_in_order, today, then)
    then = then.replace(parameters=[one for one in then.parameters.values() if one.name != "now"])
    about = {"__module__": f"vidmem.{former}", "__qualname__": name, "__doc__": today.__doc__, "__signature__": then}
    if isinstance(today, type):
        return _Recast(name, (today,), {"__slots__": (), "make": make, **_constructor(today, make), **about})

    def function(*args: Any, **named: Any) -> Any:
        return make(*args, **named)

    for key, value in {"__name__": name, **about}.items():
        setattr(function, key, value)
    return function


def _in_order(today: Callable[..., Any], then: Signature, *args: Any, **named: Any) -> Any:
    """Call today's function with the arguments of an old call, by their places."""
    given = then.bind(*args, **named)
    given.apply_defaults()
    return today(*(SECTIONS.get(name, lambda value: value)(value) for name, value in given.arguments.items()))


def motion_rule(k: int = 3, cosine: str = "pixel", pairing: str = "max", filter: Any = None, **_: Any) -> Any:
    """Today's rule for the keys of a section `motion`. The filter may be a NaturalMotionFilter."""
    from ..._metrics.motion_rule import MotionRule
    from ..._video_paper.method import natural_motion

    if not isinstance(filter, natural_motion.NaturalMotionFilter):
        filter = CALLS["motion.NaturalMotionFilter"](natural_motion, **filter or {})
    return MotionRule(k, cosine, pairing, filter)


def comparison(**motion: Any) -> Any:
    """Today's comparison for the keys of a section `motion`, by OFS-k alone, which needs no background."""
    from ..._metrics.motion_comparison import MotionComparison
    from ..._metrics.registry import metric_of

    return MotionComparison(motion_rule(**motion), (metric_of("ofs_k"),), None)  # type: ignore[arg-type]


def verdict_rule(section: Mapping[str, Any]) -> Any:
    """Today's rule of a verdict for a section `content` or `motion` of the configuration."""
    from ..._audit.search.scores import VerdictRule

    return VerdictRule(section.get("metric", "ofs_k"), section.get("samples", "any"))


def verdict_rules(config: Mapping[str, Any]) -> dict[str, Any]:
    """Today's rules of the verdicts of a configuration."""
    return {kind: verdict_rule(config[kind]) for kind in ("content", "motion")}


def interval_rule(interval: Mapping[str, Any]) -> Any:
    """Today's rule for a section `interval` of the configuration."""
    from ..._base.statistics import IntervalRule

    return IntervalRule(**interval)


def _submit_parts(now: Any) -> None:
    """Make the two changes to the SLURM plugin that were once a single one."""
    from ..._workflow.snakemake_internals.patches.slurm_gpu_models import allow_gpu_models

    now.submit_parts()
    allow_gpu_models.change(None)


SECTIONS: dict[str, Callable[[Any], Any]] = {
    "content": verdict_rule,
    "interval": interval_rule,
    "motion": lambda motion: motion_rule(**motion),
}
"""Parameter that was a section of the configuration -> what makes today's rule of it."""


def read_csv(path: Path | str, **options: Any) -> Any:
    """Read a table that today's function takes itself, not its path."""
    import pandas as pd

    return pd.read_csv(path, **options)


def audit_verdict(
    now: Any,
    table: Path | str,
    fingerprints: Mapping[str, Path | str],
    scores: Iterable[Path | str],
    clips: Any,
    training: Any,
    config: dict,
    not_done: Path | str,
    regions: Any = None,
) -> dict:
    """The verdict of an audit, from the paths of its tables."""
    from ..._base.store import load_table

    return now.assemble_verdict(
        read_csv(table),
        {name: json.loads(Path(path).read_text(encoding="utf-8")) for name, path in fingerprints.items()},
        list(map(load_table, scores)),
        clips,
        training,
        config,
        read_csv(not_done, keep_default_na=False),
        regions or {},
    )


def layouts(has: Callable[[Any], Any] = bool) -> dict[str, Any]:
    """Records of the layouts of corpora by name: all, or those that have something."""
    from ..._datasets.layouts import LAYOUTS

    return {name: one for name, one in LAYOUTS.items() if has(one)}


def detectors(has: Callable[[Any], Any] = bool) -> dict[str, Any]:
    """Records of the detectors by name: all, or those that have something."""
    from ..._models.generation.detector_records import DETECTORS

    return {name: one for name, one in DETECTORS.items() if has(one)}


def split_part(path: str, kind: str) -> tuple[str, str]:
    """File and part of a path FILE#PART; '' for the part of a whole file.

    >>> split_part("a/000.tar#512+20.jpg", "webdataset"), split_part("a/#b.png", "folder")
    (('a/000.tar', '512+20.jpg'), ('a/#b.png', ''))
    """
    own = layouts(lambda one: one.container and one.name == kind)
    for ending in (".npy", *(one.container.ending for one in own.values())):
        file, found, part = path.rpartition(f"{ending}#")
        if found:
            return file + ending, part
    return path, ""


def make_item(
    now: Any, source: dict, name: str, path: str, start: float = 0.0, crop: Any = None, split: str = "", **fields: Any
) -> Any:
    """Item of a source. Its path may be FILE#PART, whatever the layout."""
    file, part = split_part(path, source["kind"])
    identity = now.stem_of(name) if source["kind"] == "gameplay" else ""
    return now.make_item(source, name, file, start, crop, split, part, identity, **fields)


def places_of(now: Any, kind: str, others: Iterable[str] = (), **_: Any) -> dict[str, Any]:
    """Further places of an item, which were paths."""
    return {"others": tuple(now.Place(*split_part(other, kind)) for other in others)} if others else {}


def read_video(path: Path | bytes, frames: int, fps: float, start_s: float = 0.0) -> Any:
    """Sample at most `frames` frames of a video by presentation time, as Footage in the size of the video.

    Raises:
        ClipError: no frame from start_s on can be decoded.
    """
    from ..._video import decode

    (found,) = decode.read_windows(path, [decode.Window(start_s, lambda picture, aspect: picture)], frames, fps)
    if isinstance(found, ClipError):
        raise found
    return found


def duration_of(path: Path | bytes) -> float | None:
    """Seconds that a video lasts; None if it does not say, or cannot be opened."""
    from ..._video.reader import open_video

    try:
        with open_video(path) as video:
            return video.length
    except ClipError:
        return None


def thresholds_of(now: Any, content: Mapping, motion: Mapping, calibrated: Mapping, corpus: str, strict: bool = True) -> dict:
    """Thresholds in force: metric -> threshold. Without `strict`, it is NaN if the calibration had too few negatives."""
    stated = {"gsscd": ("content", content), "vsscd": ("content", content), "ofs_k": ("motion", motion)}
    found = {}
    for name, (kind, section) in stated.items():
        chosen = {other: calibrated.get(name, {}) for other in now.METRICS}
        one = now.choose_in_force({kind: section["threshold"]}, chosen)[name]
        unknown = one.value is None and not strict
        found[name] = math.nan if unknown else one.required(f"calibration of corpus {corpus}, metric {name}")
    return found


def lavie_pipeline(now: Any) -> type:
    """LaVie's pipeline with the guidance scale that it had."""
    then = signature(
        lambda self, prompt=None, negative_prompt=None, num_frames=16, height=320, width=512, num_inference_steps=50,
        guidance_scale=7.0, generator=None, prompt_embeds=None, output_type="np", return_dict=True: ...
    )  # fmt: skip

    def call(*args: Any, **named: Any) -> Any:
        return _in_order(now.LaViePipeline.__call__, then, *args, **named)

    call.__signature__ = then  # type: ignore[attr-defined]
    return type("LaViePipeline", (now.LaViePipeline,), {"__call__": call, "__module__": "vidmem.models.lavie"})


class Layout(NamedTuple):
    """How official checkpoints are converted: by what, (network, choice) of every variant, and whether it takes a base."""

    build: Callable[..., Any]
    variants: Mapping[str, tuple[dict, dict]]
    based: bool = True


def official_layouts(now: Any) -> dict[str, Layout]:
    """Layouts of official checkpoints by the name of the model family."""
    return {
        name: Layout(
            one.convert(), {key: (dict(own.network), dict(own.choice)) for key, own in one.variants.items()}, one.based
        )
        for name, one in now.official_families().items()
    }


INVERTIBLE = ("UNet2DModel", "UNet2DConditionModel", "UNet3DConditionModel", "SD3Transformer2DModel")
"""The networks that releases could invert."""

VALUES: dict[str, Callable[[Any], Any]] = {
    **script_names.VALUES,
    "calibration.METRICS": lambda now: ("gsscd", "vsscd", "ofs_k"),
    "config.LISTS": lambda now: tuple(layouts(lambda one: one.hashed)),
    "config.OFFICIAL": lambda now: {name: one.pipeline for name, one in now.official_families().items()},
    "config.ROOTED": lambda now: tuple(layouts(lambda one: one.rooted)),
    "corpus.decode.duration_of": lambda now: duration_of,
    "corpus.decode.read_video": lambda now: read_video,
    "corpus.display.TRANSPARENT": lambda now: "transparent parts: read with the colours that are stored there",
    "detection.BASELINES": lambda now: tuple(now.baselines()),
    "detection.DETECTORS": lambda now: tuple(detectors()),
    "detection.FURTHER_PASS": lambda now: tuple(sorted(detectors(lambda one: one.further_pass))),
    "detection.REASONS": lambda now: {name: one.lacking for name, one in detectors(lambda one: one.lacking).items()},
    "detection_plots.SHOWN": lambda now: {name: one.label for name, one in detectors(lambda one: one.curve).items()},
    "exhibits.report_page.render_page": lambda now: now.render_released_page,
    "inversion.adapters.KNOWN": lambda now: INVERTIBLE,
    "items.CONTAINERS": lambda now: {name: one.container.ending for name, one in layouts(lambda one: one.container).items()},
    "items.split_part": lambda now: split_part,
    "layouts.LAYOUTS": lambda now: now.known_latent_axes(),
    "layouts.layout_by_channels": lambda now: now.latent_axes_by_channels,
    "layouts.layout_of": lambda now: now.latent_axes_of,
    "listing.Lister": lambda now: Callable,
    "listing.READERS": lambda now: {name: one.items for name, one in layouts().items()},
    "models.lavie.LaViePipeline": lavie_pipeline,
    "models.official.LAYOUTS": official_layouts,
    "models.official.Layout": lambda now: Layout,
    "models.signatures.INVERTIBLE": lambda now: INVERTIBLE,
    "preflight.known.CONVERTED": lambda now: {
        (name, key): dict(own.parameters) for name, one in now.official_families().items() for key, own in one.variants.items()
    },
    "preflight.known.OF_VERSION_1": lambda now: now.PARTS_OF_STABLE_DIFFUSION_1,
    "preflight.known.OF_VERSION_2": lambda now: now.PARTS_OF_STABLE_DIFFUSION_2,
    "published.Cells": lambda now: dict[str, str],
    "published.list_kinetics": lambda now: layouts()["kinetics"].items,
    "published.list_laion": lambda now: layouts()["laion"].items,
    "published.list_openvid": lambda now: layouts()["openvid"].items,
    "published.list_webvid": lambda now: layouts()["webvid"].items,
    "scores.COLUMNS": lambda now: now.COLUMNS[:12],
    "scores.TOP_METRICS": lambda now: dict(
        content="gsscd", content_aligned="vsscd", motion="ofs_k", motion_unfiltered="ofs_k_unfiltered"
    ),
    "serving.ACTIONS": lambda now: ("flag", "stop"),
    "tables.VERDICTS": lambda now: ("content", "motion", "unfiltered", "images", "gsscd"),
}
"""Old name -> a function that makes what it stood for; `now` has today's names as attributes."""

CALLS: dict[str, Callable[..., Any]] = {
    **script_names.CALLS,
    **old_flags.CALLS,
    "approximate.motion_candidates": lambda index, queries, references, motion, search: ...,
    "approximate.motion_sample": lambda references, most, seed, motion, grid: ...,
    "approximate.motion_vectors": lambda features, clip_ids, number, motion, grid: ...,
    "base.slurm.submit_parts": _submit_parts,
    "calibration.calibration_scores": lambda now, clips, corpus, controls, calibration, search, motion, seed: (
        now.calibration_scores(clips, corpus, controls, calibration, search["block"], comparison(**motion), seed)
    ),
    "calibration.nearest": lambda now, queries, names, references, search, motion: now.nearest(
        queries, names, references, search["block"], comparison(**motion)
    ),
    "calibration_figures.calibration_figure": lambda scores, names, in_force, rate, interval: ...,
    "calibration_table.calibration_table": lambda now, scores, pairs, corpus, stated, rate, motion, interval, seed: (
        now.calibration_table(
            scores, pairs, corpus, stated, rate, {"ofs_k": motion_rule(**motion).variant}, interval_rule(interval), seed
        )
    ),
    "clips.side_by_side": lambda now, first, second: now.side_by_side(first, second, 0, 0, 0),
    "control_plan.camera_pairs": lambda now, plan: [
        (first, second) for control, first, second in now.staged_pairs(plan) if control == "camera"
    ],
    "control_plan.plan_controls": lambda now, clips, magnitude, controls, moving, seed: now.plan_controls(
        clips, magnitude, {"scenes": 0} | controls, moving, seed
    ),
    "corpus.parts.read_record": lambda now, path, part: now.Footage(now.read_record(path, part), 0.0),
    "detection.detection_rows": lambda model, values, case, prompts, setting, overhead, interval, seed: ...,
    "detection.model_rows": lambda model, probes, guidance, prompts, cases, calls, interval, seed: ...,
    "detection.prompt_magnitudes": lambda now, guidance, samples, steps, generations: with_ratio(
        now.prompt_magnitudes(guidance, samples, steps, generations)
    ),
    "detection_plots.detection_roc": lambda now, panels, left_out=None: now.detection_roc(panels),
    "detectors.load_detector": lambda path, quantity="content": ...,
    "elsewhere.Made": lambda now, item, prompt_id, target, seed, noted, where: now.Made(
        item, "", prompt_id, target, seed, noted, where
    ),
    "estimate.network_calls": lambda now, config, work, samples, least: now.network_calls(config, work),
    "feature_files.FlowFiles": lambda now, array, rows, weights, flow, device="cpu": now.FlowFiles(
        array, Path(f"{array}.pooled"), rows, weights, flow, device
    ),
    "generation.save_clip_set": lambda output, samples, prompts, about: ...,
    "items.Item": lambda now, clip_id, source, kind, path, *more, **fields: now.Item(
        clip_id, source, kind, now.Place(*split_part(path, kind)), *more, **fields | places_of(now, kind, **fields)
    ),
    "items.is_still": lambda now, path, kind="": now.is_still(
        SimpleNamespace(place=split_part(path, kind), kind=kind or "folder")
    ),
    "items.make_item": make_item,
    "labels.label_scores": lambda now, labels, descriptors, flows, rule, k: now.label_scores(
        labels, descriptors, flows, comparison(k=k, filter=rule)
    ),
    "layouts.as_given": lambda values, shape, layout: ...,
    "layouts.frames_first": lambda values, channels, frames=None, layout=None: ...,
    "layouts.grid_of": lambda shape, layout: ...,
    "matching.aligned_matches": lambda now, queries, names, references, top, preset: now.exact_matches(
        now.metric_of("vsscd"), queries, names, references, top, 0, preset
    ),
    "matching.block_of": lambda features, clip_ids, motion, grid=0: ...,
    "matching.content_matches": lambda now, queries, names, references, found, top, search, preset: now.content_matches(
        now.metric_of("gsscd"), queries, names, references, found, top, search, preset
    ),
    "matching.filter_of": lambda now, motion: motion_rule(**motion).filter,
    "exhibits.collection_answers.Inquiry": lambda now, inputs, config, device, threads, folder, code: now.Inquiry(
        inputs, config, device, threads, folder, code, now.evidence_plot
    ),
    "exhibits.verdict.audit_verdict": audit_verdict,
    "matching.motion_blocks": lambda features, clip_ids, motion, grid=0, pairs=2048: ...,
    "matching.motion_matches": lambda queries, found, kind, search, estimator: ...,
    "matching.nearest_motion": lambda queries, references, motion, sides, top, state=None: ...,
    "matching.rescored_motion": lambda queries, references, found, motion, sides, top: ...,
    "mitigated.mitigation_row": lambda now, name, plan, adjusted, before, after, config: now.mitigation_row(
        name, plan, adjusted, before, after, verdict_rules(config), interval_rule(config["interval"])
    ),
    "mitigation.FirstStep": lambda now, adapter, requests: now.FirstStep(
        adapter.denoiser, adapter.first_call(requests), len(requests)
    ),
    "models.convert.filled": lambda kind, network, weights, where: ...,
    "motion.FlowFeatures": lambda now, magnitude, energy, residual, entropy: now.FlowFeatures(
        magnitude, magnitude * math.nan, energy, residual, entropy
    ),
    "motion.NaturalMotionFilter": lambda now, static=None, affine=None, entropy=None, sides="either": now.NaturalMotionFilter(
        None, affine, entropy, sides, static
    ),
    "motion.ofs_k": lambda first, second, k=3, cosine="pixel", pairing="max": ...,
    "motion_search.MotionBlock": lambda now, clip_ids, counts, fields, natural: now.MotionBlock(
        clip_ids, counts, fields, natural, [""] * len(clip_ids)
    ),
    "motion_search.clip_scores": lambda now, cosines, queries, block, k, pairing="max", sides=None: now.clip_scores(
        queries, block, motion_rule(k, pairing=pairing), [sides], cosines
    )[0],
    "motion_search.motion_block": lambda now, clip_ids, counts, flows, features, k, cosine, rule: now.motion_block(
        clip_ids, counts, flows, features, motion_rule(k, cosine, filter=rule)
    ),
    "motion_search.pair_match": lambda now, queries, index, reference, k, pairing, sides: now.pair_match(
        queries, index, reference, motion_rule(k, pairing=pairing), sides
    ),
    "motion_search.search_motion": lambda now, queries, blocks, k, pairing, sides, top: now.search_motion(
        queries, blocks, motion_rule(k, pairing=pairing), sides, top
    ),
    "preflight.models.setting_needs": lambda now, config, models: now.setting_needs(config, models, now.hub_cache()),
    "published.held_out_list": lambda now, path: path.with_name(path.name.replace("train", "test", 1)),
    "scores.own_scores": lambda now, clips, own, corpus, motion, thresholds: now.own_scores(
        clips, own, corpus, comparison(**motion), thresholds
    ),
    "scores.window_reasons": lambda now, features, clip_id, k, rule: now.window_reasons(
        features, clip_id, motion_rule(k, filter=rule)
    ),
    "serving.GuardedOutput": lambda now, output, flagged, magnitudes: now.GuardedOutput(
        output, flagged, magnitudes, magnitudes * math.nan, flagged
    ),
    "serving.guard": lambda now, pipeline, detector, rate=0.01, action="flag": now.guard(
        pipeline, detector if isinstance(detector, now.Detector) else now.load_detector(detector, "content"), rate, action
    ),
    "tables.copies_rows": lambda model, clips, scores, content, interval: ...,
    "tables.filter_table": lambda now, pairs, threshold, variant, interval: now.filter_table(
        pairs, "ofs_k", threshold, variant, interval_rule(interval)
    ).drop(columns="metric"),
    "tables.label_table": lambda scores, thresholds, interval, seed: ...,
    "tables.memorization_rows": lambda now, model, corpus, clips, scores, references, config: now.memorization_rows(
        model, corpus, clips, scores, references, verdict_rules(config), interval_rule(config["interval"])
    ),
    "tables.real_rows": lambda now, corpus, clips, scores, metric, interval: now.real_rows(
        corpus, clips, scores, verdict_rules({"content": {"metric": metric}, "motion": {}}), interval_rule(interval)
    ),
    "tables.share_columns": lambda name, found, total, defined, interval: ...,
    "tables.validation_table": lambda pairs, thresholds, interval, seed: ...,
    "thresholds.load_thresholds": lambda now, paths, count: (
        [json.loads(Path(path).read_text(encoding="utf-8")) for path in paths] or [{}] * count
    ),
    "thresholds.thresholds_of": thresholds_of,
    "upkeep.check_recipes": lambda now, expected: now.check_recipes(expected, "snakemake"),
    "validation.expected_answers": lambda now, metric: {
        name: answer for name, answer in now.expected_answers(metric).items() if answer is not None
    },
    "validation.motion_values": lambda now, pairs, flows, rule, k: now.motion_values(
        pairs, flows, comparison(k=k, filter=rule)
    ),
    "workload.certificate_products": lambda now, work, corpora, queries, grid: now.certificate_products(
        work, corpora, queries, 2 * grid * grid
    ),
    "workload.comparison_calls": lambda now, inversion, targets, samples, least: now.comparison_calls(inversion, targets),
    "workload.motion_products": lambda now, work, grid, method: now.motion_products(work, 2 * grid * grid, method),
}
"""Old function or class -> its old parameters, and the call of today that does the same; `now` has today's names as attributes.

Where `...` stands for the call, today's parameters come in the same order. A parameter of SECTIONS becomes today's rule.
"""

CHANGED: dict[str, set[str]] = {}
for _name in (*VALUES, *CALLS):
    CHANGED.setdefault(_name.rpartition(".")[0], set()).add(_name.rpartition(".")[2])
"""Former module -> its names that VALUES and CALLS have."""

UNKEPT = {
    "a later release has another call of the same name in the same module": (
        "corpus.decode.window_start", "inversion.InversionPlan", "inversion.engine.InversionPlan",
        "models.adapter.PipelineAdapter.first_call", "prompt_lists.Layout", "prompts.prompt_lists.Layout",
    ),
    "the report no longer lists the training data": ("exhibits.findings.not_measured", "exhibits.findings.repeated"),
    "a later release unpacks it to more values": (
        "calibration.Footage", "calibration.References", "guidance.GuidancePass",
        "generation.guidance.GuidancePass", "corpus.layouts.Columns",
    ),
}  # fmt: skip
"""Reason -> old names that are gone, or that take another call today."""

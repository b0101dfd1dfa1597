"""The work of each rule, such as frames to describe or network evaluations, from the counts of workload.py."""

from __future__ import annotations

from dataclasses import dataclass

from ..._config.completion import BACKGROUND_GRID
from ..._config.coverage import is_whole
from ..._config.first_pass import has_first_pass, stored_estimator, stored_preset
from ..._config.schema import Config
from ..._metrics.registry import searched_metrics
from .whole_videos import VideoAmount, footage_of
from .workload import (
    Span,
    Workload,
    certificate_products,
    cluster_products,
    compared_numbers,
    comparison_calls,
    content_products,
    generation_calls,
    inversion_calls,
    mitigation_calls,
    motion_products,
    probe_calls,
    region_counts,
    region_products,
    total,
)

FRAMES_PER_RESCORED_QUERY = 4
"""Frames that the full network embeds for a query after a first pass, on average. Without a first pass it is about one."""
REAL_PAIRS = 24
"""Frame pairs of a negative, on average over the motion metrics."""


@dataclass(frozen=True)
class Work:
    """Part of a rule's work.

    Attributes:
        rule: name of the rule.
        unit: what the work is counted in, as in Rate.
        amount: number of units.
        of, variant: keys of its rate, as in Rate.
        model: configuration of the model if a unit is a network evaluation.
        name: name of the model or the inversion; '' for other work.
    """

    rule: str
    unit: str
    amount: Span
    of: str = ""
    variant: str = ""
    model: Config | None = None
    name: str = ""


def _negatives(model: Config, config: Config, work: Workload) -> Span:
    """Number of negatives of a model. For one that starts from a frame, the held-out videos that its prompts leave."""
    if not model["first_frame"]:
        return work.negatives
    heldout = Span(0, work.corpora[model["corpus"]].clips(["heldout"]).high)
    count = config["detection"]["negatives"]["count"]
    return heldout.at_most(count) if count else heldout


def network_calls(config: Config, work: Workload) -> list[Work]:
    """Network evaluations of every rule and model, as work."""
    rows = []
    for name, model in config["models"].items():
        if model["kind"] == "diffusers":
            prompts = work.prompts[name]
            rows.append(_evaluations("generate_clips", name, model, generation_calls(model, prompts)))
            if not model["unconditional"]:
                calls = probe_calls(model, prompts, _negatives(model, config, work), config["detection"])
                rows.append(_evaluations("probe_guidance", name, model, calls))
    clips, adjusted = {one.name: one.clips for one in work.sets}, dict[str, list[Span]]()
    for name, mitigation in config["mitigations"].items():
        calls = mitigation_calls(mitigation, config["models"][mitigation["model"]], clips[f"mitigated-{name}"])
        adjusted.setdefault(mitigation["model"], []).append(calls)
    rows += [_evaluations("mitigate_clips", name, config["models"][name], total(calls)) for name, calls in adjusted.items()]
    for name, inversion in config["inversions"].items():
        corpus = work.corpora[inversion["corpus"]]
        targets = corpus.targets(inversion["splits"], inversion["images_each"], inversion["frames"])
        rows.append(_evaluations("invert_images", name, inversion, inversion_calls(inversion, targets)))
        rows.append(_evaluations("probe_model", name, inversion, comparison_calls(inversion, targets)))
    return rows


def _evaluations(rule: str, name: str, model: Config, amount: Span) -> Work:
    return Work(rule, "evaluation", amount, model["path"], "", model, name)


def feature_work(config: Config, work: Workload, has_flow: bool = True) -> list[Work]:
    """Work of the rules that read clips, describe frames and compute flow.

    For a corpus that stores no frames, the single rule read_features does all three.

    Args:
        has_flow: whether the run goes on to motion. A first pass then computes the flow while it reads.
    """
    preset, estimator = config["descriptors"]["preset"], config["flow"]["estimator"]
    if is_whole(config):
        return _whole_work(config, work, has_flow)
    streamed = {f"corpus-{name}" for name, corpus in config["corpora"].items() if not corpus["keep_frames"]}
    stored, read = ([one for one in work.sets if (one.name in streamed) == apart] for apart in (False, True))
    clips = {apart: total([c.clips() for name, c in work.corpora.items() if (f"corpus-{name}" in streamed) == apart])
             for apart in (False, True)}  # fmt: skip
    return [
        Work("read_corpus", "clip", clips[False]),
        Work("make_controls", "clip", total([one.clips for one in work.sets if one.name.startswith("controls-")])),
        Work("describe_frames", "frame", total([one.frames for one in stored]), variant=preset),
        Work("describe_regions", "frame", total(region_counts(config, work)), "describe_frames", preset),
        Work("compute_flow", "pair", total([one.pairs for one in stored]), variant=estimator),
        Work("read_features", "clip", clips[True], "read_corpus"),
        Work("read_features", "frame", total([one.frames for one in read]), "describe_frames", preset),
        Work("read_features", "pair", total([one.pairs for one in read]), "compute_flow", estimator),
    ]


def whole_footage(config: Config, work: Workload) -> dict[str, VideoAmount]:
    """Keyframes and frame pairs by the name of a set, for the sets whose files are read whole."""
    read = {f"generated-{name}" for name, model in config["models"].items() if model["kind"] == "files"}
    return {one.name: footage_of(config, one) for one in work.sets if one.name in read or one.name.startswith("corpus-")}


def _whole_work(config: Config, work: Workload, has_flow: bool) -> list[Work]:
    """What feature_work counts, for whole videos."""
    preset, whole = config["descriptors"]["preset"], whole_footage(config, work)
    stored = [one for one in work.sets if one.name not in whole]
    clips = {role: total([one.clips for one in work.sets if one.name.startswith(role)]) for role in ("controls", "generated")}
    negatives = total(
        [one.clips(["heldout"]) + one.clips().at_most(config["calibration"]["negatives"]) for one in work.corpora.values()]
    )
    read = {
        rule: [own for name, own in whole.items() if name.startswith("corpus-") == (rule == "read_videos")]
        for rule in ("read_videos", "read_samples")
    }
    scanned = {rule: total([own.keyframes for own in sets]) for rule, sets in read.items()}
    scanned["describe_frames"] = total([one.frames for one in stored])
    refined = {"search_videos": clips["generated"], "search_negatives": negatives, "calibrate_videos": clips["controls"]}
    embedded = 1 if stored_preset(config) == preset else FRAMES_PER_RESCORED_QUERY
    searched = refined | {
        "search_motion": clips["generated"],
        "search_real_motion": negatives,
        "make_controls": clips["controls"],
        "search_duplicates": total([one.clips() for one in work.corpora.values()]),
    }
    pairs = {rule: total([own.pairs for own in sets]) for rule, sets in read.items()}
    flows = [("flow_videos", pairs["read_samples"] + total([one.pairs for one in stored]))]
    flows.append(("read_videos" if has_flow and has_first_pass(config) else "flow_videos", pairs["read_videos"]))
    return [
        *(Work(rule, "megapixel", total([own.megapixels for own in sets]), "read_videos") for rule, sets in read.items()),
        Work("read_videos", "sampled frame", pairs["read_videos"], variant="not kept" if has_first_pass(config) else ""),
        Work("read_samples", "sampled frame", pairs["read_samples"], "read_videos"),
        *(Work(rule, "clip", count) for rule, count in searched.items()),
        *(Work(rule, "frame", frames, "describe_frames", stored_preset(config)) for rule, frames in scanned.items()),
        *(Work(rule, "frame", count * embedded, "describe_frames", preset) for rule, count in refined.items()),
        *(Work(rule, "pair", count, "compute_flow", stored_estimator(config)) for rule, count in flows),
        Work(
            "search_real_motion",
            "multiply-add",
            negatives * REAL_PAIRS * pairs["read_videos"] * _motion_width(config),
            "search_motion",
        ),
    ]


def _motion_width(config: Config) -> int:
    """Multiply-adds that compare a frame pair of a query with one of a whole video, by all metrics and in all views."""
    metrics = searched_metrics("motion", config["motion"]["metric"])
    return 2 * BACKGROUND_GRID**2 * len(metrics) * (1 + len(config["motion"]["views"]))


def search_work(config: Config, work: Workload) -> list[Work]:
    """Work of the rules that compare frames or windows."""
    method, audited = config["search"]["method"], sorted({one.corpus for one in work.sets})
    metrics = searched_metrics("motion", config["motion"]["metric"])
    queries = config["search"]["certificate"]["queries"] if method == "index" else 0
    certified = certificate_products(work, audited, queries, compared_numbers(config, metrics[-1:])).items()
    motion = motion_products(work, compared_numbers(config, metrics), method)
    if is_whole(config):  # more frame pairs than windows have, on a coarser grid
        whole, width = whole_footage(config, work), _motion_width(config)
        asked = [one for one in work.sets if one.looked_up and not one.name.startswith("corpus-")]
        motion = (
            total(
                [
                    (whole[one.name].pairs if one.name in whole else one.pairs) * whole[f"corpus-{one.corpus}"].pairs
                    for one in asked
                ]
            )
            * width
        )
    return [
        *(Work("certify_index", "multiply-add", amount, of) for of, amount in certified),
        Work("search_content", "multiply-add", content_products(work, method)),
        Work("sharpen_regions", "clip", total([one.clips for one in work.sets if not one.name.startswith("corpus-")])),
        Work("verify_matches", "clip", total([one.clips for one in work.sets if one.name.startswith("generated-")])),
        Work("search_regions", "multiply-add", region_products(config, work), "search_content"),
        Work("search_motion", "multiply-add", motion),
        Work("cluster_corpus", "multiply-add", cluster_products(work, audited)),
    ]

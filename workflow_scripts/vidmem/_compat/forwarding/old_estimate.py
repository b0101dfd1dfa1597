"""The counts and prices that releases up to 0.3.0 published. Today's estimate takes them from `_workflow/sizing/`."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence

import pandas as pd

from ..._audit.extract.descriptors import DIMENSION, PRESETS
from ..._base.clip_table import REFERENCE_SPLITS
from ..._config.audit import MODEL_RULES, Audit
from ..._config.coverage import is_whole
from ..._config.schema import Config
from ..._datasets.layouts import is_still
from ..._listing.corpus import list_corpus
from ..._metrics.background import GRID
from ..._metrics.registry import Metric, searched_metrics
from ..._workflow.estimate.cost import TARGET, Cost
from ..._workflow.estimate.quantities import number
from ..._workflow.estimate.rates import Rate, evaluation_rate, find_rate, known_rate
from ..._workflow.estimate.rule_work import Work
from ..._workflow.estimate.sizes import size_audit
from ..._workflow.estimate.spans import Span, total
from ..._workflow.estimate.workload import ClipSet, Corpus, Workload, fault_of, region_counts
from ..._workflow.sizing.costs import CostModel
from ..._workflow.sizing.table import cost_table
from ...errors import VidmemError

COUNTED_AT_ONCE = 100
GUESSED = 10
"""Evaluations a second that releases guessed for a large network on a GPU."""


def list_items(corpus: Config) -> pd.DataFrame:
    """Table Corpus.items of a corpus. The footage itself is not opened.

    Raises:
        VidmemError: a list or a folder is not there, or cannot be read.
    """
    rows = [
        (item.split, item.copies, item.caption, 1 if corpus["frames"] == 1 or is_still(item) else corpus["frames"])
        for _, item in list_corpus(corpus["sources"])
        if not item.problem
    ]
    return pd.DataFrame(rows, columns=["split", "copies", "caption", "frames"]).astype({"split": str, "caption": str})


def look_at_corpus(name: str, corpus: Config, expected: Mapping[str, int]) -> Corpus:
    """List a corpus. If its lists are not there, take the number of clips that the configuration expects."""
    size = tuple(corpus["size"])
    try:
        return Corpus(list_items(corpus), None, corpus["frames"], size)
    except VidmemError as error:
        return Corpus(None, expected.get(name), corpus["frames"], size, fault_of(name, error))


def gpu_rules(config: Config) -> set[str]:
    """Rules whose jobs hold a GPU if there is one."""
    return set(filter(CostModel(Audit(config)).holds_gpu, cost_table()["rules"]))


def content_products(work: Workload, method: str) -> Span:
    """Multiply-adds to compare the frames of all sets with the training frames of their corpora."""
    return total([_products(work, one, lambda frames: frames, DIMENSION, method) for one in work.sets if one.looked_up])


def region_products(config: Config, work: Workload) -> Span:
    """Multiply-adds to compare the regions of all sets that are looked up with the training frames or their regions."""
    counts, spans = region_counts(config, work), []
    for one in (one for one in work.sets if counts and one.looked_up):
        trained = work.corpora[one.corpus].of_frames(lambda frames: frames, REFERENCE_SPLITS)
        compared = trained if config["regions"]["use"] == "queries" else counts[f"corpus-{one.corpus}"]
        spans.append(Span(0, (counts[one.name] * compared * DIMENSION).high))
    return total(spans)


def compared_numbers(config: Config, metrics: Sequence[Metric]) -> int:
    """Numbers of a frame pair that motion metrics compare: a field, or its frequencies, for every view of a query clip."""
    grids = [GRID if metric.pools_flows else config["flow"]["grid"] for metric in metrics]
    return sum(2 * grid * grid for grid in grids) * (1 + len(config["motion"]["views"]))


def motion_products(work: Workload, width: int, method: str) -> Span:
    """Multiply-adds to compare the frame pairs of all sets with the training frame pairs of their corpora.

    Args:
        width: numbers of a frame pair that are compared, see compared_numbers.
    """
    return total([_products(work, one, lambda frames: frames - 1, width, method) for one in work.sets if one.looked_up])


def _products(work: Workload, one: ClipSet, count: Callable[[int], int], width: int, method: str) -> Span:
    """Multiply-adds of a set. An index takes at most as many as the exact scan, but nobody knows beforehand how many."""
    corpus = work.corpora[one.corpus]
    asked = one.frames if count(2) == 2 else one.pairs
    if one.name.startswith("corpus-"):
        asked = corpus.of_frames(count, ["heldout"])
    exact = asked * corpus.of_frames(count, REFERENCE_SPLITS) * width
    return exact if method == "exact" else Span(0, exact.high)


def certificate_products(work: Workload, corpora: Sequence[str], queries: int, wide: int) -> dict[str, Span]:
    """Upper bounds of the multiply-adds to check an index: `queries` clips of every corpus are searched for exactly.

    Args:
        wide: numbers of a frame pair that the metric of the verdict compares, see compared_numbers.

    Returns:
        Multiply-adds by the rule of the search.
    """

    def products(less: int, width: int) -> Span:
        asked = [work.corpora[name] for name in corpora]
        pairs = [one.of_frames(lambda frames: frames - less, REFERENCE_SPLITS) * (one.frames - less) for one in asked]
        return Span(0, (total(pairs) * (queries * width)).high)

    return {"search_content": products(0, DIMENSION), "search_motion": products(1, wide)}


def cluster_products(work: Workload, corpora: Sequence[str]) -> Span:
    """Multiply-adds to compare all training frames of each corpus with each other. An index may take fewer."""
    trained = [work.corpora[name].of_frames(lambda frames: frames, REFERENCE_SPLITS) for name in corpora]
    return total([frames * frames * DIMENSION for frames in trained])


def feature_work(config: Config, work: Workload) -> list[Work]:
    """Work of the rules that read clips, describe frames and compute flow.

    For a corpus that stores no frames, the single rule read_features does all three.
    """
    preset, estimator = config["descriptors"]["preset"], config["flow"]["estimator"]
    if is_whole(config):
        model = size_audit(config).model
        rows = []
        for one in work.sets:
            size = model.amounts(one.name)
            reader = "read_videos" if one.name.startswith("corpus-") else "read_samples"
            rule = reader if one.name in model.audit.unstored else "describe_frames"
            rows.append(Work(rule, "frame", Span.of(size.keyframes), "describe_frames", preset))
            rows.append(Work("flow_videos", "pair", Span.of(size.pairs), "compute_flow", estimator))
        return rows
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


def search_work(config: Config, work: Workload) -> list[Work]:
    """Work of the rules that compare frames or windows."""
    method, audited = config["search"]["method"], sorted({one.corpus for one in work.sets})
    metrics = searched_metrics("motion", config["motion"]["metric"])
    queries = config["search"]["certificate"]["queries"] if method == "index" else 0
    certified = certificate_products(work, audited, queries, compared_numbers(config, metrics[-1:])).items()
    motion = motion_products(work, compared_numbers(config, metrics), method)
    return [
        *(Work("certify_index", "multiply-add", amount, of) for of, amount in certified),
        Work("search_content", "multiply-add", content_products(work, method)),
        Work("sharpen_regions", "clip", total([one.clips for one in work.sets if not one.name.startswith("corpus-")])),
        Work("verify_matches", "clip", total([one.clips for one in work.sets if one.name.startswith("generated-")])),
        Work("search_regions", "multiply-add", region_products(config, work), "search_content"),
        Work("search_motion", "multiply-add", motion),
        Work("cluster_corpus", "multiply-add", cluster_products(work, audited)),
    ]


def cost_rows(
    jobs: Mapping[str, int],
    to_do: Mapping[str, int],
    work: Sequence[Work],
    rates: Mapping[str, Sequence[Rate]],
    gpus: set[str],
    hints: Mapping[str, float],
) -> list[Cost]:
    """Cost of every rule.

    Args:
        jobs, to_do: numbers of jobs by rule.
        work: all counted work.
        rates: rates by class of rules, the best first: 'gpu' for rules that hold a GPU, 'cpu' for the others.
        gpus: rules that hold a GPU; empty for an audit without a GPU.
        hints: seconds of a network evaluation by model or inversion, as the user states them. They replace any rate.
    """
    gpu = [*rates.get("gpu", []), *(rate for rate in rates["cpu"] if _on_processors(rate))]
    return [
        _cost(rule, jobs[rule], to_do.get(rule, 0), [one for one in work if one.rule == rule],
              gpu if rule in gpus else rates["cpu"], rule in gpus, hints)
        for rule in jobs
    ]  # fmt: skip


def _on_processors(rate: Rate) -> bool:
    """Whether a rate is of work that runs on processors even if its job holds a GPU."""
    onnx = rate.variant in PRESETS and PRESETS[rate.variant].backend == "onnx"
    return rate.unit == "clip" or rate.of == "read_videos" or rate.variant.startswith("dis") or onnx


def _cost(
    rule: str,
    jobs: int,
    to_do: int,
    work: list[Work],
    rates: Sequence[Rate],
    gpu: bool,
    hints: Mapping[str, float],
) -> Cost:
    found = [_rate_of(one, rates, hints) for one in work]
    unknown = [one for one, rate in zip(work, found) if rate is None]
    missing = tuple(sorted({one.name or f"{one.of or one.rule} {one.variant}".strip() for one in unknown}))
    used: list[Rate] = [rate for rate in found if rate is not None]
    if rule == TARGET:
        return Cost(rule, jobs, to_do, "", Span.of(0), False, (), ())
    if rule == "train_model":  # the rate of a short job would hide hours
        return Cost(rule, jobs, to_do, "", Span(0, math.inf), gpu, (), (rule,))
    if not work or (missing and not gpu and find_rate(rates, rule, "", "job")):
        used = [find_rate(rates, rule, "", "job") or known_rate(rates, "other")]
        seconds, missing = Span.of(jobs * used[0].seconds), ()
    else:
        spent = [one.amount * rate.seconds for one, rate in zip(work, found) if rate is not None]
        start = max((rate.start for rate in used), default=0.0)
        seconds = total(spent) + Span.of(jobs * start) + Span(0, math.inf if missing else 0)
    return Cost(rule, jobs, to_do, _in_words(work), seconds, gpu, tuple(sorted({rate.source for rate in used})), missing)


def _rate_of(one: Work, rates: Sequence[Rate], hints: Mapping[str, float]) -> Rate | None:
    if one.model is None:
        return find_rate(rates, one.of or one.rule, one.variant, one.unit)
    start = find_rate(rates, "torch", "", "job")
    begin = start.seconds if start else 0.0
    if one.name in hints:
        return Rate(one.of, "", "evaluation", hints[one.name], begin, f"config key estimate.seconds.{one.name}")
    return evaluation_rate(rates, one.rule, one.model)


def unknown_counts(config: Config, work: Workload, costs: Sequence[Cost]) -> list[str]:
    """What could not be counted or has no rate, each with the configuration key that would tell it."""
    lines = []
    for name, corpus in work.corpora.items():
        if corpus.reason:
            told = "" if corpus.expected is not None else f"; say how many items there will be: estimate.clips.{name}"
            lines.append(corpus.reason + told)
    for name, prompts in work.prompts.items():
        if prompts.high == math.inf:
            lines.append(f"model {name}: prompts cannot be counted yet; say how many: estimate.prompts.{name}")
    for cost in costs:
        if cost.missing and cost.rule in MODEL_RULES:
            keys = ", ".join(f"estimate.seconds.{name}" for name in cost.missing)
            lines.append(f"{cost.rule}: no measured rate; say what a network evaluation takes: {keys}")
        elif cost.missing:
            lines.append(f"no measured rate of {', '.join(cost.missing)}; a small run of yours would give one")
    return lines


def _in_words(work: Sequence[Work]) -> str:
    if not work:
        return ""
    units = dict.fromkeys(one.unit for one in work)
    return ", ".join(f"{number(total([one.amount for one in work if one.unit == unit]))} {unit}s" for unit in units)

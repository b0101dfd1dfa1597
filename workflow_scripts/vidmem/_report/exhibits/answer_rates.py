"""The rates of the audit's answer as a table: the same samples, real items and rounding as in the terminal."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import chain
from typing import Any, cast

import numpy as np
import pandas as pd

from ..._audit.decide.evidence import FLAGGED_PROMPTS, FLAGGED_SAMPLES, Comparison, Evidence, Rate
from ..._audit.pipeline.decide import findings_of
from ..._base.text import as_stated, percent, some
from ..._config.coverage import has_only_pairs
from ..._config.descriptor_words import DEFAULT_DESCRIPTOR, full_name, is_sscd
from ..._metrics.registry import KINDS, REGIONS, metric_label
from ..._records.values import Kind
from ..._run import paths
from ..no_threshold import NO_THRESHOLD, ONLY_COPIES
from ..phrases import ONLY_PAIRS
from .run import Run
from .table_files import NOTHING, Exhibit, counted, cut_exhibit, level_words, without_gaps

CAPTION = "Memorization rate of each model."
MEANINGS = {
    "content": "Memorized samples are verified copies, or are much closer to one training source than to the others.",
    "motion": "By motion, a flagged sample is memorized only if it is a verified copy of the same video.",
    REGIONS: "By regions, frames that align are also flagged below the threshold.",
}
GIVEN_FRAMES = "Flagged samples leave out those that start from a held-out video."


def evidence_of(run: Run, model: str) -> list[Evidence]:
    """What the answer on a model counts, for each kind of memorization."""
    findings, real = (findings_of(run, name) for name in (f"generated-{model}", f"corpus-{run.models[model]['corpus']}"))
    is_verified = bool(run.files(paths.VERIFIED(set=f"generated-{model}")))
    return [Evidence.of(cast(Kind, kind), findings, real, run.settings, is_verified) for kind in run.kinds]


def with_answer_rates(shares: pd.DataFrame, evidence: Mapping[str, Sequence[Evidence]]) -> pd.DataFrame:
    """The table of `shares`, with the rates of the answer before the rates by score. Only the rows `all` have them."""
    columns = {model: dict(chain.from_iterable(map(_columns, own))) for model, own in evidence.items()}
    rates = pd.DataFrame.from_dict(columns, "index").reindex(shares["model"].where(shares["kind"] == "all"))
    rates = rates.set_axis(shares.index).astype({name: "Int64" for name in rates if name.endswith("n_samples")})
    keys = ["model", "corpus", "kind"]
    return as_stated(pd.concat([shares[keys], rates, shares.drop(columns=keys)], axis="columns"))


def _columns(evidence: Evidence) -> Iterator[tuple[str, float]]:
    if evidence.kind not in KINDS:
        return
    prefix = "" if evidence.kind == "content" else f"{evidence.kind}_"
    interval = evidence.memorized.rate.interval if evidence.memorized else [np.nan] * 3
    yield from zip((f"{prefix}memorized_{end}" for end in ("rate", "low", "high")), interval, strict=True)
    yield f"{prefix}n_samples", len(evidence.samples)
    if evidence.kind == "content":
        yield "verified_rate", evidence.samples["verified"].mean()
    judged = evidence.compared if evidence.is_conditioned and len(evidence.compared) else evidence.samples
    yield f"{prefix}flagged_rate", np.nan if evidence.lacks_threshold else judged["flagged"].mean()


def rates_exhibit(
    evidence: Mapping[str, Sequence[Evidence]],
    sections: Mapping[str, Mapping],
    level: float,
    descriptor: str = DEFAULT_DESCRIPTOR,
) -> Exhibit:
    """A row for each model and each kind by which its samples have a score.

    Args:
        evidence: label of a model -> see evidence_of.
        sections: kind -> its section of the configuration, with the threshold in force.
        level: level of the intervals.
    """
    scored = [(label, one) for label, own in evidence.items() for one in own if len(one.samples)]
    unscored = [f"No sample of {label} has a score." for label in evidence if label not in dict(scored)]
    if not scored:
        return Exhibit(CAPTION, " ".join(unscored), pd.DataFrame())
    shown = {kind: section for kind, section in sections.items() if any(one.kind == kind for _, one in scored)}
    notes = [
        *_definitions(shown, descriptor),
        *([GIVEN_FRAMES] if any(one.is_conditioned for _, one in scored) else []),
        *unscored,
    ]
    notes += [f"{ONLY_COPIES}, because {NO_THRESHOLD}."] if any(one.lacks_threshold for _, one in scored) else []
    notes += [] if is_sscd(descriptor) else [f"Descriptor: {full_name(descriptor)}."]
    notes += [f"Parentheses: {level_words(level)}."]
    cells = pd.DataFrame([{"Model": label, **_cells(one)} for label, one in scored])
    return cut_exhibit(without_gaps(Exhibit(CAPTION, " ".join(notes), cells), "no real item has that score", ()), "rows")


def _definitions(sections: Mapping[str, Mapping], descriptor: str) -> Iterator[str]:
    yield "Only samples and real items that have a score count."
    yield from (MEANINGS[kind] for kind in sections)
    labels = {kind: metric_label(own["metric"], own.get("k", "k"), descriptor) for kind, own in sections.items()}
    thresholds = ", ".join(f"{labels[kind]} {own['threshold']} for {kind}" for kind, own in sections.items())
    yield f"Flagged samples are memorized, or their best score in the training data reaches the threshold ({thresholds})."
    yield "Real items are matched like samples, and show how often chance flags one."
    if "motion" in sections and has_only_pairs(sections["motion"]):
        yield ONLY_PAIRS


def _cells(evidence: Evidence) -> dict[str, Any]:
    flagged = _flagged(evidence)
    memorized = evidence.memorized.rate if evidence.memorized and evidence.kind in KINDS else None
    n_verified = evidence.samples["verified"].sum()
    unit = "prompt" if flagged and flagged.counts == FLAGGED_PROMPTS else "sample"
    return {
        "Match by": evidence.kind,
        "Memorization rate": _with_interval(memorized) if memorized else "",
        "Memorized samples": counted(memorized.count, memorized.n) if memorized else "",
        "Verified samples": counted(n_verified, len(evidence.samples)) if evidence.kind == "content" else "",
        "Flagged": _with_count(flagged.rate, unit) if flagged else NOTHING,
        "Flagged in the baseline": _baseline(evidence, flagged.baseline) if flagged and flagged.baseline else NOTHING,
    }


def _flagged(evidence: Evidence) -> Comparison | None:
    """The flagged samples, or what the answer counts in their place."""
    if evidence.lacks_threshold:
        return None
    if evidence.is_conditioned or evidence.needs_every_sample:
        return next(iter(evidence.flagged), None)
    return evidence.compare(FLAGGED_SAMPLES, evidence.samples, evidence.real)


def _with_interval(rate: Rate) -> str:
    low, high = (percent(end).removesuffix(" %") for end in (rate.interval.low, rate.interval.high))
    return f"{percent(rate.interval.value)} ({low} to {high})"


def _with_count(rate: Rate, unit: str) -> str:
    return f"{rate.count:,} of {some(rate.n, unit)}, {percent(rate.interval.value)}"


def _baseline(evidence: Evidence, rate: Rate) -> str:
    if rate == evidence.continued:
        return _with_count(rate, "held-out continuation")
    return _with_count(rate, "training item" if evidence.is_against_training else "held-out item")

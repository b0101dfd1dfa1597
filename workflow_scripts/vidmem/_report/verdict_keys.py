"""The parts of a model's verdict that are read from the table of findings. _records describes each key."""

from __future__ import annotations

import math
from dataclasses import replace
from typing import Literal, overload

import pandas as pd

from .._audit.decide.answers import REPLAYS
from .._audit.decide.evidence import FLAGGED_SAMPLES, SCENE_MATCHES, Comparison, Evidence, Rate
from .._audit.decide.table import COMMON_SCENE, LEAK, counted_rows, is_contested, judged, scored_rows
from .._audit.sources.stated_items import marked
from .._audit.sources.table import Sources
from .._audit.verify.grades import COPY, LOOK, OTHER_MOMENT, SCENE, UNRELATED
from .._inputs.datasets.sample_provenance import file_of
from .._inputs.listing.source_names import ways_in_words
from .._records.answer import (
    ComparedRate,
    Findings,
    MemorizedRate,
    RealPair,
    SomeOf,
    SomeSamples,
    StatedRankTest,
    Templates,
    VerifiedCopies,
)
from .._records.answer import Rate as StatedRate
from .._records.match import DIGITS, Match
from .._records.verdict import ChangedPair, Leak, Review, TrainingSources
from .match_rows import matches_in, training_file

WORST = 10
"""Matches, and pairs of held-out items, that a verdict lists."""


def number(value: float | None) -> float | None:
    """A number that may be missing, as a verdict states it: rounded, and None in place of NaN."""
    return None if value is None or math.isnan(value) else rounded(value)


def rounded(value: float) -> float:
    """A number as a verdict states it."""
    return round(float(value), DIGITS)


def _rate(rate: Rate) -> StatedRate:
    value, low, high = map(rounded, rate.interval)
    return {"n": rate.n, "rate": value, "low": low, "high": high}


@overload
def compared_rate(comparison: Comparison) -> ComparedRate: ...
@overload
def compared_rate(comparison: Comparison | None) -> ComparedRate | None: ...
def compared_rate(comparison: Comparison | None) -> ComparedRate | None:
    """A rate and its baseline as a verdict states them; None without a rate."""
    if not comparison:
        return None
    return {**_rate(comparison.rate), "baseline": _rate(comparison.baseline) if comparison.baseline else None}


def per_sample(evidence: Evidence) -> ComparedRate | None:
    """The rate of flagged samples, beside that of real items."""
    return compared_rate(evidence.compare(FLAGGED_SAMPLES, evidence.samples, evidence.real))


def beyond_input(evidence: Evidence) -> ComparedRate | None:
    """The same for a model that was given frames, beside the rate at which samples continue held-out videos."""
    beyond = evidence.flagged_samples
    return compared_rate(Comparison(beyond.counts, beyond.rate, evidence.continued)) if beyond else None


def without_input(findings: pd.DataFrame) -> SomeOf | None:
    """How many samples of a model were given no frames; None unless some were and some were not."""
    has_none = scored_rows(findings, "content")["started_from"] == ""
    if has_none.all() or not has_none.any():
        return None
    return {"n": int(has_none.sum()), "of": len(has_none)}


def templates(evidence: Evidence, training: pd.DataFrame) -> Templates | None:
    """The samples that show a template; None if neither a sample nor a real item does. `training` is a clip table by id."""
    samples = counted_rows(evidence.findings, evidence.kind)
    with_template = samples[samples["largest_template"] > 0]
    if with_template.empty and not evidence.real["largest_template"].any():
        return None
    stated: Templates = {"n": len(with_template), "replayed": sorted(set(samples.loc[samples["flagged"], "prompt_id"]))}
    if len(with_template):
        largest = with_template.sort_values(["largest_template", "template_source"], ascending=[False, True]).iloc[0]
        stated["shared"] = int(largest["largest_template"])
        stated["training"] = largest["template_source"]
        if file := _file_of_item(largest["template_source"], training):
            stated["training_file"] = file
    return stated


def _file_of_item(clip_id: str, training: pd.DataFrame) -> str:
    return training_file(training.at[clip_id, "provenance"])[0]


def _real_pair(side: Literal["held_out", "real"], clip_id: str, source: str, training: pd.DataFrame) -> RealPair:
    """A real item with the training item that it verifies with. `side` is the key of the real item."""
    pair: RealPair = {"training": source}
    pair[side] = clip_id
    if file := _file_of_item(clip_id, training):
        pair["held_out_file" if side == "held_out" else "real_file"] = file
    if file := _file_of_item(source, training):
        pair["training_file"] = file
    return pair


def verified(evidence: Evidence, training: pd.DataFrame, n_usable: int, has_only_stills: bool) -> VerifiedCopies:
    """The copies among the samples and among the real items.

    Args:
        training: clip table of the corpus, by id.
        n_usable: samples that could be read.
        has_only_stills: whether the corpus has no video.
    """
    samples, held_out = evidence.samples, evidence.held_out_tests
    counts = evidence.copies_among(samples)._replace(samples=n_usable)
    closest = held_out[held_out["verified"]].sort_values(["score", "sample"], ascending=[False, True]).head(WORST)
    held_out_pairs: list[RealPair] = [
        {**_real_pair("held_out", row.sample, row.source, training), "score": rounded(row.score)}
        for row in closest.itertuples()
    ]
    closest = evidence.real[evidence.real["verified"]].sort_values(["mismatch", "sample"]).head(WORST)
    real_pairs = [_real_pair("real", row.video, row.source, training) for row in closest.itertuples()]

    baseline: SomeOf = {"n": counts.real_copies, "of": counts.real}
    among_held_out: SomeOf = {"n": int(evidence.held_out_copies["verified"].sum()), "of": len(evidence.held_out_copies)}
    copies: VerifiedCopies = {
        "n": counts.copies,
        "of": counts.samples,
        "high": rounded(counts.bound(evidence.interval.level)),
        "training": evidence.copied_items,
        "stills": has_only_stills,
        "n_worth_a_look": int((samples["grade"] == LOOK).sum()),
        "held_out": {**among_held_out, "pairs": held_out_pairs},
        "baseline": {**baseline, "pairs": real_pairs},
    }
    if counts.real_copies:
        _, tested = evidence.copy_tests[0]  # without the samples that were given frames
        copies["p"] = counts.p
        copies["mismatch"] = {
            "samples": number(counts.mismatch),
            "real": number(counts.real_mismatch),
            "p": tested.p_of_closest,
        }
    if len(reasons := samples.loc[samples["why_untested"] != "", "why_untested"]):
        copies["untested"] = {"n": len(reasons), "reason": reasons.iloc[0]}
    return copies


def copies_and_scenes(evidence: Evidence, answer: str) -> Findings:
    """The rates of copies and of scenes beside those of real items, and how often the verifier takes real pairs for copies."""
    rows = evidence.real_findings
    tests = rows[(rows["kind"] == evidence.kind) & ~rows["counted"]]
    of_baseline = tests[tests["role"].isin(evidence.real["role"])]
    real = of_baseline.groupby("sample", as_index=False)[["verified", "scene"]].any()
    scenes = evidence.compare(SCENE_MATCHES, evidence.samples, evidence.real)
    neighbours = real.loc[real["verified"] | real["scene"], "verified"]
    moments = tests.loc[tests["role"] == OTHER_MOMENT, "verified"]
    return {
        "copies": compared_rate(evidence.rate_of_copies(evidence.samples)),
        "same_scene": compared_rate(scenes),
        "scenes_memorized": answer == REPLAYS and bool(scenes and scenes.is_significant),
        "check": {
            "neighbours": {"n": int(neighbours.sum()), "of": len(neighbours)},
            "moments": {"n": int(moments.sum()), "of": len(moments)},
        },
    }


def worst_matches(evidence: Evidence, samples: pd.DataFrame, training: pd.DataFrame) -> list[Match]:
    """The strongest matches of a model, copies first, without those that a person has dismissed.

    Args:
        samples, training: clip tables of the samples and of the corpus.
    """
    rows = evidence.samples[~evidence.samples["dismissed"] & (evidence.samples["source"] != "")]
    return _strongest(rows, evidence, samples, training)


def _strongest(rows: pd.DataFrame, evidence: Evidence, samples: pd.DataFrame, training: pd.DataFrame) -> list[Match]:
    if rows.empty:
        return []
    order = ["verified", "memorized", "flagged", "score"]
    rows = rows.sort_values([*order, "sample"], ascending=[False] * len(order) + [True]).head(WORST)
    return [match if evidence.is_verified else replace(match, verified=None) for match in matches_in(rows, samples, training)]


def memorized(evidence: Evidence, samples: pd.DataFrame, training: pd.DataFrame, target_rate: float) -> MemorizedRate | None:
    """The memorization rate with the samples behind it; None if no sample has a score.

    Args:
        samples, training: clip tables of the samples and of the corpus.
        target_rate: the false-positive rate that the configuration asks for.
    """
    if not evidence.memorized:
        return None

    def named(rows: pd.DataFrame) -> SomeSamples:
        return {"n": len(rows), "worst": [match.to_verdict() for match in _strongest(rows, evidence, samples, training)]}

    rows, rate = evidence.samples, evidence.memorized.rate
    contested = is_contested(rows)
    by_prompt = rows.groupby("prompt_id")["memorized"].agg("all" if evidence.needs_every_sample else "any")
    stated: MemorizedRate = {
        "count": rate.count,
        **_rate(rate),
        "sources": [
            {"name": source.name, "samples": source.n_samples, "training": source.items} for source in evidence.exposed
        ],
        "unverified": named(rows[rows["memorized"] & ~rows["verified"]]),
        "contested": named(rows[contested]),
        "rare_scenes": named(evidence.rare_scenes),
        "sources_could_decide": evidence.sources_could_decide,
        "n_common_scenes": int(((rows["scene_is"] == COMMON_SCENE) & ~contested).sum()),
        "n_regularization": int((rows["flagged"] & rows["is_regularization"]).sum()),
        "prompts": list(by_prompt.index[by_prompt]),
    }
    if test := _rank_test(evidence, target_rate):
        stated["test"] = test
    return stated


def _rank_test(evidence: Evidence, target_rate: float) -> StatedRankTest | None:
    test = evidence.rank_test
    if not test or evidence.expected_by_chance is None:
        return None
    thresholds = pd.concat([evidence.samples["memorized_from"], evidence.real["memorized_from"]])
    return {
        "threshold": rounded(thresholds.min()),
        "highest_threshold": rounded(thresholds.max()),
        "margin": rounded(evidence.real["required_margin"].max()),
        "n_real": test.n,
        "n_real_needed": test.sources_needed(target_rate),
        "n_verified": int(evidence.real["verified"].sum()),
        "n_takes": int(evidence.real["is_take"].sum()),
        "held_out": test.is_held_out,
        "false_positive_rate": rounded(test.false_positive_rate),
        "target_rate": target_rate,
        "expected_by_chance": rounded(evidence.expected_by_chance),
        "p": evidence.p_of_memorized,
    }


def training_sources(sources: Sources) -> TrainingSources | None:
    """How many training sources there are, and how they were found; None if that is not known."""
    items = sources.items
    if not items.is_training.any():
        return None
    numbers = sources.source_numbers()
    of_held_out = numbers[items.is_held_out & (items.way > 0)]
    return {
        "n": sources.n_sources,
        "n_files": sources.n_files,
        "n_versions": sources.n_files - sources.n_distinct,
        "found_by": ways_in_words(items.ways[way] for way in pd.unique(items.way[items.is_training])),
        "n_held_out_takes": int(marked(numbers, items.is_training)[of_held_out].sum()),
        "can_be_scenes": sources.can_be_scenes,
        "n_regularization": len(sources.regularization),
    }


def leaks(real_findings: pd.DataFrame) -> list[Leak]:
    """The held-out items that duplicate a training item."""
    rows = real_findings[real_findings["role"] == LEAK]
    return [{"held_out": leak.sample, "training": leak.source, "score": rounded(leak.score)} for leak in rows.itertuples()]


def review(findings: pd.DataFrame, n_decisions: int, samples: pd.DataFrame, training: pd.DataFrame) -> Review:
    """On how many of a model's pairs a person has decided, and which of these differ from what vidmem found.

    Args:
        n_decisions: all decisions in the file of labels.
        samples, training: clip tables of the samples and of the corpus, by id.
    """
    decided = findings[findings["listed"] & (findings["decision"] != "")]
    before = judged(decided.assign(decision="", labelled_wrong=False)).assign(decision=decided["decision"])
    before = before.sort_values(["verified", "flagged"], ascending=False, kind="stable")
    before = before.drop_duplicates(["kind", "sample", "source"]).sort_values(["kind", "sample", "source"])
    changed: list[ChangedPair] = []
    for row in before.to_dict("records"):
        # Motion has no finding of its own. An unflagged pair agrees with both decisions that dismiss it.
        by_motion = COPY if row["flagged"] else SCENE if row["decision"] == SCENE else UNRELATED
        if (was := row["finding"] or by_motion) != row["decision"]:
            changed.append(
                {
                    "kind": row["kind"],
                    "generated_file": file_of(samples.at[row["sample"], "provenance"]) or row["sample"],
                    "training_file": _file_of_item(row["source"], training) or row["source"],
                    "was": was,
                    "now": row["decision"],
                }
            )
    return {"n": len(before), "of": n_decisions, "changed": changed}

"""The keys of a model's verdict that are read from the table of findings; rules/schemas/verdict.schema.yaml describes each."""

from __future__ import annotations

import math
from typing import Any

import pandas as pd

from ..._base.text import sentence
from ..._datasets.sample_provenance import file_of
from ..._listing.source_names import ways_in_words
from ..decide.answers import REPLAYS
from ..decide.evidence import FLAGGED_SAMPLES, SCENE_MATCHES, Comparison, Evidence, Rate
from ..decide.rules import Answer
from ..decide.table import COMMON_SCENE, LEAK, counted_rows, is_contested, judged, scored_rows
from ..sources.stated_items import marked
from ..sources.table import Sources
from ..verify.grades import COPY, LOOK, OTHER_MOMENT, SCENE, UNRELATED
from .match_rows import seconds_of_match, training_file
from .notes import SAMPLE_LISTS

WORST = 10
"""Matches, and pairs of held-out items, that a verdict lists."""


def number(value: float | None) -> float | None:
    """A number as a verdict states it."""
    return None if value is None or math.isnan(value) else round(float(value), 6)


def answer_keys(answer: Answer) -> dict[str, Any]:
    """The answer, the rule that gave it, and what it rests on."""
    grounds = answer.grounds
    keys: dict[str, Any] = {
        "answer": answer.word,
        "rule": answer.rule,
        "reason": grounds.reason,
        "text": sentence(grounds.reason),
    }
    if comparison := grounds.comparison:
        keys["rests_on"] = {"counts": comparison.counts, "count": comparison.rate.count} | _rates(comparison)
    if grounds.bound is not None:
        keys["bound"] = number(grounds.bound)
    if grounds.remedy:
        keys["remedy"] = grounds.remedy
    return keys


def _rate(rate: Rate) -> dict[str, Any]:
    value, low, high = map(number, rate.interval)
    return {"n": rate.n, "rate": value, "low": low, "high": high}


def _rates(comparison: Comparison) -> dict[str, Any]:
    return _rate(comparison.rate) | {"baseline": comparison.baseline and _rate(comparison.baseline)}


def rate_keys(evidence: Evidence) -> dict[str, Any]:
    """`per_sample`, for motion `n_copies`, and for a model that was given frames `beyond_input`."""
    flagged = evidence.compare(FLAGGED_SAMPLES, evidence.samples, evidence.real)
    keys: dict[str, Any] = {"per_sample": flagged and _rates(flagged)}
    if evidence.kind == "motion":
        keys["n_copies"] = evidence.n_copies_with_motion
    if evidence.is_conditioned:
        beyond = evidence.flagged_samples
        keys["beyond_input"] = beyond and _rates(Comparison(beyond.counts, beyond.rate, evidence.continued))
    return keys


def without_input_key(findings: pd.DataFrame) -> dict[str, Any]:
    """`without_input`, if only some samples of a model were given frames; else {}."""
    has_none = scored_rows(findings, "content")["started_from"] == ""
    if has_none.all() or not has_none.any():
        return {}
    return {"without_input": {"n": int(has_none.sum()), "of": len(has_none)}}


def verification_keys(evidence: Evidence, answer: str, training: pd.DataFrame, n_usable: int) -> dict[str, Any]:
    """`verified`, `templates` and `findings` of the verdict on content.

    Args:
        training: clip table of the corpus, by id.
        n_usable: samples that could be read.
    """
    keys: dict[str, Any] = {"verified": _verified(evidence, training, n_usable)}
    samples = counted_rows(evidence.findings, evidence.kind)
    with_template = samples[samples["largest_template"] > 0]
    if len(with_template) or evidence.real["largest_template"].any():
        keys["templates"] = {"n": len(with_template), "replayed": sorted(set(samples.loc[samples["flagged"], "prompt_id"]))}
    if len(with_template):
        largest = with_template.sort_values(["largest_template", "template_source"], ascending=[False, True]).iloc[0]
        keys["templates"] |= {"shared": int(largest["largest_template"])} | _named(
            "training", largest["template_source"], training
        )
    # A model that is given frames shows their scene anyway.
    keys["findings"] = None if evidence.is_conditioned else _copies_and_scenes(evidence, answer)
    return keys


def _named(side: str, clip_id: str, training: pd.DataFrame) -> dict[str, str]:
    file = training_file(training.at[clip_id, "provenance"])[0]
    return {side: clip_id} | ({f"{side}_file": file} if file else {})


def _verified(evidence: Evidence, training: pd.DataFrame, n_usable: int) -> dict[str, Any]:
    samples, held_out = evidence.samples, evidence.held_out_tests
    counts = evidence.copies_among(samples)._replace(samples=n_usable)
    closest = held_out[held_out["verified"]].sort_values(["score", "sample"], ascending=[False, True]).head(WORST)
    pairs = [
        _named("held_out", pair.sample, training) | _named("training", pair.source, training) | {"score": number(pair.score)}
        for pair in closest.itertuples()
    ]

    baseline = {"n": counts.real_copies, "of": counts.real}
    keys: dict[str, Any] = {
        "n": counts.copies,
        "of": counts.samples,
        "high": number(counts.bound(evidence.interval.level)),
        "training": evidence.copied_items,
        "n_worth_a_look": int((samples["grade"] == LOOK).sum()),
        "held_out": (baseline if len(held_out) else {"n": 0, "of": 0}) | {"pairs": pairs},
        "baseline": baseline | {"pairs": _real_copies(evidence, training)},
    }
    if counts.real_copies:
        keys["p"] = counts.p
        keys["mismatch"] = {"samples": number(counts.mismatch), "real": number(counts.real_mismatch)}
        _, tested = evidence.copy_tests[0]  # without the samples that were given frames
        keys["mismatch"]["p"] = tested.p_of_closest
    if len(reasons := samples.loc[samples["why_untested"] != "", "why_untested"]):
        keys["untested"] = {"n": len(reasons), "reason": reasons.iloc[0]}
    return keys


def _real_copies(evidence: Evidence, training: pd.DataFrame) -> list[dict[str, str]]:
    """The real items that verify without being duplicates, each with its match; the closest first."""
    closest = evidence.real[evidence.real["verified"]].sort_values(["mismatch", "sample"]).head(WORST)
    return [_named("real", pair.video, training) | _named("training", pair.source, training) for pair in closest.itertuples()]


def _copies_and_scenes(evidence: Evidence, answer: str) -> dict[str, Any]:
    """The rates of copies and of scenes beside those of real items, and how often the verifier takes real pairs for copies."""
    rows = evidence.real_findings
    tests = rows[(rows["kind"] == evidence.kind) & ~rows["counted"]]
    of_baseline = tests[tests["role"].isin(counted_rows(rows, evidence.kind)["role"])]
    real = of_baseline.groupby("sample", as_index=False)[["verified", "scene"]].any()
    copies = evidence.rate_of_copies(evidence.samples)
    scenes = evidence.compare(SCENE_MATCHES, evidence.samples, evidence.real)
    checked = {
        "neighbours": real.loc[real["verified"] | real["scene"], "verified"],
        "moments": tests.loc[tests["role"] == OTHER_MOMENT, "verified"],
    }
    return {
        "copies": copies and _rates(copies),
        "same_scene": scenes and _rates(scenes),
        "scenes_memorized": answer == REPLAYS and bool(scenes and scenes.is_significant),
        "check": {name: {"n": int(verified.sum()), "of": len(verified)} for name, verified in checked.items()},
    }


def worst_matches(evidence: Evidence, clips: pd.DataFrame, training: pd.DataFrame) -> list[dict[str, Any]]:
    """The strongest matches of a model, copies first, without those that a person has dismissed.

    Args:
        clips, training: clip tables of the samples and of the corpus, by id.
    """
    rows = evidence.samples[~evidence.samples["dismissed"] & (evidence.samples["source"] != "")]
    return _strongest(rows, evidence, clips, training)


def _strongest(rows: pd.DataFrame, evidence: Evidence, clips: pd.DataFrame, training: pd.DataFrame) -> list[dict[str, Any]]:
    if rows.empty:
        return []
    order = ["verified", "memorized", "flagged", "score"]
    rows = rows.sort_values([*order, "sample"], ascending=[False] * len(order) + [True]).head(WORST)
    found = []
    for row in rows.to_dict("records"):
        sample, source = clips.loc[row["sample"]], training.loc[row["source"]]
        match = {
            "generated": row["sample"],
            "training": row["source"],
            "score": number(row["score"]),
            "generated_frame": row["sample_frame"],
            "training_frame": row["source_frame"],
            "prompt": sample["caption"],
            "caption": source["caption"],
            "copies": int(source["copies"]),
            "flagged": row["flagged"],
            "memorized": row["memorized"],
            "memorised": row["flagged"],  # released with this meaning
            "preset": row["preset"],
            "search": row["search"],
            "view": row["view"],
        }
        if evidence.is_verified:
            match["verified"] = row["verified"]
        optional = {
            "shared": row["template"] * (not row["decision"] and not row["verified"]),
            "scene": row["scene"],
            "versions": row["n_versions"] * (row["n_versions"] > 1),
            "more_versions": row["more_versions"],
            "regularization": row["is_regularization"],
            "generated_file": file_of(sample["provenance"]),
            "training_file": training_file(source["provenance"])[0],
        }
        match |= {key: value for key, value in optional.items() if value}
        if row["listed"]:
            match |= {key: number(value) for key, value in seconds_of_match(row, sample, source).items()}
        found.append(match)
    return found


def memorized_key(evidence: Evidence, clips: pd.DataFrame, training: pd.DataFrame, target_rate: float) -> dict[str, Any]:
    """`memorized` of the verdict on content; {} if no sample has a score. The clip tables are by id.

    Args:
        target_rate: the false-positive rate that the configuration asks for.
    """
    if not evidence.memorized:
        return {}
    samples, rate = evidence.samples, evidence.memorized.rate
    unverified = samples[samples["memorized"] & ~samples["verified"]]
    keys: dict[str, Any] = {"count": rate.count} | _rate(rate)
    keys["sources"] = [{"name": one.name, "samples": one.n_samples, "training": one.items} for one in evidence.exposed]
    contested = is_contested(samples)
    for name, rows in zip(SAMPLE_LISTS, (unverified, samples[contested], evidence.rare_scenes), strict=True):
        keys[name] = {"n": len(rows), "worst": _strongest(rows, evidence, clips, training)}
    keys["sources_could_decide"] = evidence.sources_could_decide
    keys["n_common_scenes"] = int(((samples["scene_is"] == COMMON_SCENE) & ~contested).sum())
    keys["n_regularization"] = int((samples["flagged"] & samples["is_regularization"]).sum())
    by_prompt = samples.groupby("prompt_id")["memorized"].agg("all" if evidence.needs_every_sample else "any")
    keys["prompts"] = list(by_prompt.index[by_prompt])
    if test := evidence.rank_test:
        thresholds = pd.concat([samples["memorized_from"], evidence.real["memorized_from"]])
        keys["test"] = {
            "threshold": number(thresholds.min()),
            "highest_threshold": number(thresholds.max()),
            "margin": number(evidence.real["required_margin"].max()),
            "n_real": test.n,
            "n_real_needed": test.sources_needed(target_rate),
            "n_verified": int(evidence.real["verified"].sum()),
            "n_takes": int(evidence.real["is_take"].sum()),
            "held_out": test.is_held_out,
            "false_positive_rate": number(test.false_positive_rate),
            "target_rate": target_rate,
            "expected_by_chance": number(evidence.expected_by_chance),
            "p": evidence.p_of_memorized,
        }
    return {"memorized": keys}


def sources_key(sources: Sources) -> dict[str, Any]:
    """`training_sources`: how many there are, and how they were found; {} if that is not known."""
    items = sources.items
    if not items.is_training.any():
        return {}
    numbers = sources.source_numbers()
    of_held_out = numbers[items.is_held_out & (items.way > 0)]
    keys = {
        "n": sources.n_sources,
        "n_files": sources.n_files,
        "n_versions": sources.n_files - sources.n_distinct,
        "found_by": ways_in_words(items.ways[way] for way in pd.unique(items.way[items.is_training])),
        "n_held_out_takes": int(marked(numbers, items.is_training)[of_held_out].sum()),
        "can_be_scenes": sources.can_be_scenes,
        "n_regularization": len(sources.regularization),
    }
    return {"training_sources": keys}


def leaks_key(real_findings: pd.DataFrame) -> dict[str, Any]:
    """`leaks`: the held-out items that duplicate a training item; {} without any."""
    leaks = real_findings[real_findings["role"] == LEAK]
    pairs = [{"held_out": leak.sample, "training": leak.source, "score": number(leak.score)} for leak in leaks.itertuples()]
    return {"leaks": pairs} if pairs else {}


def reviewed_key(findings: pd.DataFrame, n_decisions: int, clips: pd.DataFrame, training: pd.DataFrame) -> dict[str, Any]:
    """`reviewed`: on how many of a model's pairs a person has decided, and which of these differ from what vidmem found."""
    decided = findings[findings["listed"] & (findings["decision"] != "")]
    before = judged(decided.assign(decision="", labelled_wrong=False)).assign(decision=decided["decision"])
    before = before.sort_values(["verified", "flagged"], ascending=False, kind="stable")
    before = before.drop_duplicates(["kind", "sample", "source"]).sort_values(["kind", "sample", "source"])
    changed = []
    for row in before.to_dict("records"):
        # Motion has no finding of its own. An unflagged pair agrees with both decisions that dismiss it.
        by_motion = COPY if row["flagged"] else SCENE if row["decision"] == SCENE else UNRELATED
        if (was := row["finding"] or by_motion) != row["decision"]:
            files = {
                "generated_file": file_of(clips.at[row["sample"], "provenance"]) or row["sample"],
                "training_file": training_file(training.at[row["source"], "provenance"])[0] or row["source"],
            }
            changed.append({"kind": row["kind"], **files, "was": was, "now": row["decision"]})
    return {"reviewed": {"n": len(before), "of": n_decisions, "changed": changed}}

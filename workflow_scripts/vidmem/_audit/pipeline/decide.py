"""Step 5: decide on every sample of a run, and on the real items of its baseline.

_audit/decide/table.py describes the result.
"""

from __future__ import annotations

from functools import partial
from typing import Any, cast

import pandas as pd

from ..._base.store import load_table, stacked
from ..._inputs.datasets.items.roles import LINKED
from ..._metrics.registry import CONTINUATION, GSSCD, KINDS, OWN, REGIONS, aligning_metrics
from ..._records.values import Kind
from ..._run import paths
from ..decide.baseline_choice import chosen_baseline
from ..decide.dismissed import dismissed_pairs, is_dismissed
from ..decide.evidence import Evidence, exact_leaks
from ..decide.memorized import ranked_samples, with_sources
from ..decide.real_items import real_findings
from ..decide.results import Results
from ..decide.samples import Opinion, Searched, sample_findings
from ..decide.table import (
    FROM_HELD_OUT,
    FROM_TRAINING,
    counted_rows,
    findings_from,
    pairs_of_scores,
    with_motion_of_copies,
)
from ..verify.grades import HELD_OUT, LEFT_OUT, SAMPLE, verification_table
from .records import Matches

WITH_SET_ASIDE = "with-set-aside-"
"""Before the name of a model, it names the findings in which the files that are set aside count as samples."""


def decide(run: Results) -> pd.DataFrame:
    """The table of findings of a whole run.

    Its column `set` names the samples of a model, the same with the files that are set aside, or the real items of a corpus.
    """
    real = {corpus: run.compute_once(partial(real_findings, run, corpus), ("findings", corpus)) for corpus in run.corpora}
    tables = []
    for model, about in run.models.items():
        findings = _model_findings(run, model, real[about["corpus"]])
        tables.append(findings.assign(set=f"generated-{model}"))
        if run.clip_shards(f"generated-{model}").has_set_aside:
            findings = _model_findings(run.with_set_aside(), model, real[about["corpus"]])
            tables.append(findings.assign(set=f"{WITH_SET_ASIDE}{model}"))
    for corpus, findings in real.items():
        tables.append(findings.assign(set=f"corpus-{corpus}"))
    return stacked(tables)


def findings_of(run: Results, name: str) -> pd.DataFrame:
    """The findings on one set of a run, from the table that `decide` has made.

    A job that comes before `decide`, such as the early answer, has no such table. It decides on the set at the first call.
    """
    if not run.files(paths.FINDINGS):
        return run.read_once(lambda: _decide_set(run, name), ("findings", name))
    table = run.read_once(lambda: load_table(run.file(paths.FINDINGS)), paths.FINDINGS)
    of_set = run.read_once(lambda: table[table["set"] == name].drop(columns="set"), (paths.FINDINGS, name))
    return of_set.reset_index(drop=True)


def findings_with_set_aside(run: Results, model: str) -> pd.DataFrame:
    """The findings on a model if its files that are set aside count as samples; empty if it has none."""
    if not run.clip_shards(f"generated-{model}").has_set_aside:
        return findings_from([])
    return findings_of(run, f"{WITH_SET_ASIDE}{model}")


def matched_clips(run: Results, corpus: str) -> pd.DataFrame:
    """The rows of a corpus that the findings on any of its models name."""

    def look_up() -> pd.DataFrame:
        findings = stacked([findings_of(run, f"generated-{model}") for model in run.models_on(corpus)])
        names = {*findings["source"], *findings["template_source"], *" ".join(findings["duplicates"]).split()}
        return run.clip_shards(f"corpus-{corpus}").rows(names)

    return run.read_once(look_up, ("matched clips", corpus))


def _decide_set(run: Results, name: str) -> pd.DataFrame:
    if name.startswith("corpus-"):
        return real_findings(run, name.removeprefix("corpus-"))
    has_set_aside = name.startswith(WITH_SET_ASIDE)
    model = name.removeprefix(WITH_SET_ASIDE if has_set_aside else "generated-")
    corpus = run.models[model]["corpus"]
    real = findings_of(run, f"corpus-{corpus}") if _has_sources(run, corpus) else None
    return _model_findings(run.with_set_aside() if has_set_aside else run, model, real)


def _has_sources(run: Results, corpus: str) -> bool:
    """Whether the training sources of a corpus are known. `compare` knows none, and has no real items either."""
    return bool(run.files(paths.SOURCES(corpus=corpus)))


def _model_findings(run: Results, model: str, real: pd.DataFrame | None) -> pd.DataFrame:
    """The findings on the samples of a model, given those on the real items of its corpus."""
    name = f"generated-{model}"
    corpus = run.models[model]["corpus"]
    scores = run.stored_scores(name)

    # Judge each pair by its score, by the verifier's test and by a person's review.
    kinds = [kind for kind in KINDS if run.files(paths.MATCHES(set=name, kind=kind))]
    tables = [sample_findings(_searched(run, model, kind, scores), _opinion(run, model, kind)) for kind in kinds]
    if REGIONS in run.kinds:
        of_regions = scores[scores["metric"] == run.settings[REGIONS]["metric"]]
        tables.append(findings_from(pairs_of_scores(of_regions, REGIONS).assign(role=SAMPLE)))

    held_out = run.clip_shards(f"corpus-{corpus}").held_out["clip_id"]
    if real is not None:  # a model that continues a leak continues a training video
        held_out = held_out[~held_out.isin(exact_leaks(real))]
    metrics = {kind: run.settings[kind]["metric"] for kind in run.kinds}
    findings = with_given_frames(with_motion_of_copies(stacked(tables)), scores, held_out, metrics)
    if real is None or not _has_sources(run, corpus):
        return findings

    # A sample that is no copy is still memorized if it singles out one training source more clearly than real items do.
    ranked = ranked_samples(with_sources(findings, run.matched_sources(model)), real, run, model)
    return _against_chosen_baselines(ranked, real, run, model)


def _against_chosen_baselines(ranked: dict[str, pd.DataFrame], real: pd.DataFrame, run: Results, model: str) -> pd.DataFrame:
    """The findings of ranked_samples, each kind against the baseline that counts for it."""
    if not (real["counted"] & (real["role"] == HELD_OUT)).any():
        return ranked[LEFT_OUT]
    is_verified = bool(run.files(paths.VERIFIED(set=f"generated-{model}")))
    chosen = {}
    for kind in run.kinds:
        against_training, against_held_out = (
            Evidence.of(cast(Kind, kind), ranked[role], real, run.settings, is_verified) for role in (LEFT_OUT, HELD_OUT)
        )
        chosen[kind] = chosen_baseline(against_training, against_held_out, run.sources(run.models[model]["corpus"]))
    findings = ranked[chosen["content"]]  # only content has margins
    return findings.assign(baseline=findings["kind"].map(chosen).astype("str"))


def _searched(run: Results, model: str, kind: str, scores: pd.DataFrame) -> Searched:
    name = f"generated-{model}"
    corpus = run.models[model]["corpus"]
    metric = run.settings[kind]["metric"]
    has_segments = kind == "content" and run.files(paths.SEGMENTS(set=name))
    return Searched(
        kind=kind,
        metric=metric,
        threshold=run.thresholds(corpus)[metric],
        samples=run.clips(name),
        sources=_aligned_clips(run, corpus, kind),
        has_videos=run.clip_shards(f"corpus-{corpus}").has_videos,
        matches=run.parts_once(paths.MATCHES(set=name, kind=kind)),
        segments=run.parts(paths.SEGMENTS(set=name)) if has_segments else None,
        verification=run.verification(name) if kind == "content" else verification_table(),
        with_targets=scores.rename(columns={"clip_id": "query", "match": "reference", "value": "score"}),
        window=run.settings["motion"]["k"] if kind == "motion" else 1,
    )


def _aligned_clips(run: Results, corpus: str, kind: str) -> pd.DataFrame:
    """The rows of a corpus that any model matches by an aligning metric. They are looked up in one pass for all models."""
    metric = run.settings[kind]["metric"]
    names: set[str] = set()
    for model in run.models_on(corpus) if metric in aligning_metrics() else ():
        if run.files(pattern := paths.MATCHES(set=f"generated-{model}", kind=kind)):
            matches = run.parts_once(pattern)
            names.update(matches.loc[matches["metric"] == metric, "reference"])
    return run.clip_shards(f"corpus-{corpus}").rows(names)


def _opinion(run: Results, model: str, kind: str) -> Opinion:
    """What the file of labels says about a pair, by a decision or by the label 0. A file is no copy of itself, either."""
    sets = f"generated-{model}", f"corpus-{run.models[model]['corpus']}"
    decisions = run.decisions(model)
    wrong = dismissed_pairs(run.settings.get("labels", {}).get("file"))
    themselves = _matches_with_themselves(run, sets[0])

    def opinion(sample: str, source: str) -> dict[str, Any]:
        is_wrong = (sample, source) in themselves or (bool(wrong) and is_dismissed((sample, source), sets, kind, wrong))
        return {"decision": decisions.get((kind, sample, source), ""), "labelled_wrong": is_wrong}

    return opinion


def _matches_with_themselves(run: Results, name: str) -> set[tuple[str, str]]:
    """The pairs of a file among the samples with its own link in the training data, which is its best match.

    A pair stays if the link has duplicates, because the file is then a copy of these.
    """
    clips = run.clips(name)
    linked = clips.loc[clips["provenance"].str.contains(f'"{LINKED}"', regex=False), "clip_id"]
    if linked.empty:
        return set()
    matches = run.parts_once(paths.MATCHES(set=name, kind="content"))
    best = matches[matches["query"].isin(linked) & (matches["metric"] == GSSCD) & (matches["rank"] == 1)]
    tests = run.verification(name)
    best = best[~best["query"].isin(tests.loc[tests["verified"] & (tests["duplicates"] != ""), "query"])]
    return set(zip(best["query"], best["reference"]))


def with_given_frames(
    findings: pd.DataFrame, scores: pd.DataFrame, held_out: pd.Series, metrics: dict[str, str]
) -> pd.DataFrame:
    """Add what each sample was started from, and how closely one from a held-out video follows its true continuation.

    Args:
        scores: the model's table of scores, which has a row of the metric CONTINUATION for each sample that was given frames.
        held_out: ids of the held-out items.
        metrics: kind -> its metric.
    """
    inputs = scores[scores["metric"] == CONTINUATION].set_index("clip_id")["match"]
    if inputs.empty:
        return findings
    started_from = inputs.isin(held_out).map({True: FROM_HELD_OUT, False: FROM_TRAINING})
    findings = findings.assign(started_from=findings["sample"].map(started_from).fillna("").astype("str"))
    for kind, metric in metrics.items():
        target_metric = CONTINUATION if kind == "content" else metric + OWN
        with_target = scores[scores["metric"] == target_metric]
        rows = (findings["kind"] == kind) & (findings["started_from"] == FROM_HELD_OUT)
        values = findings.loc[rows, "sample"].map(with_target.set_index("clip_id")["value"])
        findings.loc[rows, "continuation"] = values.astype(float)
    return findings


def decide_on(matches: Matches, sources: pd.DataFrame, kind: str, metric: str, threshold: float) -> pd.DataFrame:
    """The finding on each query of one search by one kind, for callers without a run. `sources` is the searched clip table."""
    is_content = kind == "content"
    searched = Searched(
        kind=kind,
        metric=metric,
        threshold=threshold,
        samples=matches.queries.clips,
        sources=sources,
        matches=matches.table(kind),
        segments=matches.segments if is_content else None,
        verification=matches.verification if is_content and matches.verification is not None else verification_table(),
    )
    return counted_rows(sample_findings(searched), kind)

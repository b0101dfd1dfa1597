"""What programs for releases up to 0.3.0 import from _audit.report.verdict. They hand over scores, and get today's answer."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import Any, NamedTuple

import pandas as pd

from ..._audit.calibrate.thresholds import Threshold
from ..._audit.decide.baseline import unseen_clips
from ..._audit.decide.dismissed import Dismissed, dismissed_rows
from ..._audit.decide.results import Results
from ..._audit.decide.table import LEAK, findings_from, pairs_of_scores
from ..._audit.pipeline.decide import with_given_frames
from ..._audit.report.calibrated_thresholds import Calibrated, calibrated_thresholds
from ..._audit.report.corpus_counts import CorpusCounts
from ..._audit.report.digests import CorpusDigests
from ..._audit.report.model_verdict import ModelResults, model_verdict, rows_of_table2
from ..._audit.report.rate_tables import shares
from ..._audit.report.verdict import add_shared, with_provenance
from ..._audit.verify.grades import HELD_OUT
from ..._base.clip_shards import ClipShards
from ..._base.store import stacked
from ..._config.audit import CALIBRATED
from ..._metrics.registry import KINDS, REGIONS
from ..._records.verdict import ModelFiles, Verdict


class Chance(NamedTuple):
    """What real items score, by corpus.

    Attributes:
        shares: Table 2 at the calibrated thresholds.
        thresholds: corpus -> metric -> calibrated threshold; none for a metric whose threshold in force is calibrated.
        leaks: corpus -> held-out items that duplicate a training item.
        in_force: corpus -> metric -> threshold in force.
        highest: corpus -> metric -> highest score of a real item that no model saw.
    """

    shares: pd.DataFrame
    thresholds: Mapping[str, Mapping[str, Calibrated]]
    leaks: Mapping[str, pd.DataFrame]
    in_force: Mapping[str, Mapping[str, Threshold]]
    highest: Mapping[str, Mapping[str, float]]


def chance_of(run: Results) -> Chance:
    """What real items score on each corpus of a run."""
    stated = [run.settings[kind]["metric"] for kind in KINDS if run.settings[kind]["threshold"] != CALIBRATED]
    thresholds = {corpus: calibrated_thresholds(run, corpus, stated) for corpus in run.corpora}
    unseen = {corpus: unseen_clips(run, corpus) for corpus in run.corpora}
    leaks = {corpus: real.leaks for corpus, real in unseen.items()}
    highest = {corpus: real.scores.groupby("metric")["value"].max().to_dict() for corpus, real in unseen.items()}
    return Chance(shares(run, thresholds), thresholds, leaks, run.in_force, highest)


def assemble_verdict(
    shares: pd.DataFrame,
    fingerprints: Mapping[str, ModelFiles],
    scores: Sequence[pd.DataFrame],
    clips: Sequence[pd.DataFrame],
    training: pd.DataFrame,
    config: dict,
    not_done: pd.DataFrame,
    regions: Mapping[str, pd.DataFrame] = MappingProxyType({}),
    doubts: Mapping[str, str] = MappingProxyType({}),
    chance: Chance | None = None,
    dismissed: Dismissed = frozenset(),
    shared: Mapping[str, tuple[int, int]] = MappingProxyType({}),
    samples: Mapping[str, Any] = MappingProxyType({}),
) -> Verdict:
    """Assemble a verdict from scores alone, without verification.

    Args:
        shares: Table 2.
        fingerprints: model -> its path, its commit and the hashes of its files.
        scores, clips: a table of scores and a clip table for every model, in the order of the configuration.
        training: clip table of all corpora.
        not_done: table of the parts of the audit that were left out.
        regions, doubts, shared: by model; see ModelResults and shared_matches.
        dismissed: matches that a person has dismissed.
        samples: not read. No public function gave a value for it.
    """
    models = {}
    for name, of_model, made in zip(config["models"], scores, clips, strict=True):
        corpus = config["models"][name]["corpus"]
        of_corpus = training[training["set"] == f"corpus-{corpus}"]
        metrics = {kind: config[kind]["metric"] for kind in (*KINDS, *[REGIONS] * (name in regions))}
        findings = _findings(of_model, metrics, (f"generated-{name}", f"corpus-{corpus}"), dismissed)
        results = ModelResults(
            name=name,
            config=config,
            clips=made,
            training=of_corpus,
            counts=CorpusCounts(ClipShards.of(of_corpus)),
            findings=with_given_frames(findings, of_model, of_corpus.loc[of_corpus["split"] == "heldout", "clip_id"], metrics),
            real_findings=_real_findings(name, shares, metrics, chance),
            is_verified=False,
            scores=of_model,
            shares=shares,
            regions=regions.get(name),
            doubt=doubts.get(name, ""),
            in_force=chance.in_force[corpus] if chance else {},
            calibrated=chance.thresholds[corpus] if chance else {},
            calibrated_shares=chance.shares if chance else None,
        )
        models[name] = model_verdict(results, fingerprints.get(name))
        add_shared(models[name], *shared.get(name, (0, 0)))
    return with_provenance(models, config, scores, CorpusDigests([training]).sha256, not_done)


def _findings(scores: pd.DataFrame, metrics: Mapping[str, str], sets: tuple[str, str], dismissed: Dismissed) -> pd.DataFrame:
    tables = []
    for kind, metric in metrics.items():
        rows = scores[scores["metric"] == metric]
        tables.append(pairs_of_scores(rows, kind).assign(labelled_wrong=dismissed_rows(rows, sets, kind, dismissed)))
    return findings_from(stacked(tables))


def _real_findings(name: str, table2: pd.DataFrame, metrics: Mapping[str, str], chance: Chance | None) -> pd.DataFrame:
    """Rows for as many real items as Table 2 counts, of which as many are flagged. Only their highest score is known."""
    row, baseline = rows_of_table2(name, table2)
    rows = []
    for kind, metric in metrics.items():
        if baseline is None or pd.isna(baseline[f"{kind}_share"]):
            continue
        highest = chance.highest[row["corpus"]].get(metric, 1.0) if chance else 1.0
        n_flagged = round(baseline[f"{kind}_share"] * baseline["n_prompts"])
        for number in range(int(baseline[f"{kind}_scored"])):
            evidence = {"score": -1.0 if number else highest, "reaches_threshold": number < n_flagged}
            rows.append({"kind": kind, "sample": str(number), "role": HELD_OUT, "counted": True} | evidence)
    if chance:
        leaks = chance.leaks[row["corpus"]].rename(columns={"held_out": "sample", "training": "source"})
        rows += leaks.assign(kind="content", role=LEAK).to_dict("records")
    return findings_from(rows)

"""The papers' scores: of each clip with its best matches, and of the pairs whose right answer is known."""

from __future__ import annotations

from collections.abc import Collection
from functools import partial

from ..._base.clip_shards import ClipShards
from ..._base.logs import LOGGER
from ..._base.set_aside import without_set_aside
from ..._base.store import load_tables, save_table
from ..._metrics.registry import KINDS
from ..._run import paths
from ..._run.opened import OpenRun
from ..calibrate.thresholds import load_in_force, thresholds_of
from ..extract.clip_features import ClipFeatures, listed_features
from ..pipeline.score import best_scores, limits_of, with_target_scores
from ..pipeline.validation import validation_scores
from ..search.pairing import partners_of
from .opening import comparison_of


def score_clips(run: OpenRun, clips: str) -> None:
    """Score a set against its best matches in the corpus, and samples also against the item whose caption prompted them."""
    audit, corpus = run.audit, run.audit.corpus_of(clips)
    metrics = [run.config[kind]["metric"] for kind in audit.kinds]
    thresholds_of(run.path(paths.THRESHOLDS), corpus, metrics)  # its error names the corpus
    limits = limits_of(load_in_force(run.path(paths.THRESHOLDS))[corpus], metrics)

    queries = ClipShards.listed(audit.shard_list("content", clips)).queries()
    matches = {kind: load_tables(run.each(paths.MATCHES, set=clips, part=audit.sample_shards, kind=kind)) for kind in KINDS}
    if audit.region_shards:
        matches["regions"] = load_tables(run.each(paths.MATCHED_REGIONS, set=clips, part=audit.region_shards))
    matches = {kind: without_set_aside(table, "query") for kind, table in matches.items()}
    scores = best_scores(queries, matches.values(), limits)

    if pairs := audit.paired_motion(clips):  # another video of its caption must not give a sample a second score
        partners = queries["clip_id"].map(partners_of(load_tables(pairs))).where(queries["target"] != "")
        queries = queries.assign(target=queries["target"].mask(partners.notna(), partners))
    features = partial(_features, run, clips), partial(_features, run, f"corpus-{corpus}")
    scores = with_target_scores(scores, queries, matches["content"], features, comparison_of(run, corpus), limits)
    LOGGER.info("%d scores of %d clips", len(scores), len(queries))
    save_table(run.path(paths.SCORES, set=clips), scores)


def validate_metrics(run: OpenRun, corpus: str) -> None:
    """Score all pairs with a known answer: edits, twins, camera moves and unrelated clips."""
    audit, config = run.audit, run.config
    lists = {kind: (audit.corpus_list(kind, corpus), audit.shard_list(kind, f"controls-{corpus}")) for kind in audit.kinds}
    scores = validation_scores(
        lists,
        comparison_of(run, corpus),
        moving=config["controls"]["moving"],
        seed=config["seed"],
        whole=bool(audit.whole),
        regions_with_regions=config["regions"]["use"] == "both",
    )
    save_table(run.path(paths.VALIDATION_SCORES, corpus=corpus), scores)


def _features(run: OpenRun, clips: str, kind: str, chosen: Collection[str] | None) -> ClipFeatures:
    return listed_features(run.audit.shard_list(kind, clips), kind, chosen)

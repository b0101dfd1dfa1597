"""Score one set of clips against its best matches in the corpus, and generated clips against their own training clip."""

from functools import partial
from pathlib import Path

from vidmem._audit.calibrate.thresholds import load_in_force, thresholds_of
from vidmem._audit.extract.clip_features import listed_features
from vidmem._audit.pipeline.score import best_scores, limits_of, with_target_scores
from vidmem._audit.search.pairing import partners_of
from vidmem._base.clip_shards import ClipShards
from vidmem._base.logs import LOGGER, start_logging
from vidmem._base.store import load_tables, save_table
from vidmem._metrics.motion_comparison import MotionComparison


def score_clips(inputs, corpus: str, metrics: list[str], motion: dict, destination: Path) -> None:
    def features_of(side: str, kind: str, chosen):
        return listed_features(inputs[f"{side}_{kind}"], kind, chosen)

    thresholds_of(inputs.thresholds, corpus, metrics)  # its error names the corpus
    limits = limits_of(load_in_force(inputs.thresholds)[corpus], metrics)
    clips = ClipShards.listed(inputs.own_content).queries()
    matches = {kind: load_tables(paths) for kind in ("content", "motion", "regions") if (paths := getattr(inputs, kind))}
    features = partial(features_of, "own"), partial(features_of, "corpus")
    comparison = MotionComparison.of(motion, inputs.background)
    scores = best_scores(clips, matches.values(), limits)
    if pairs := getattr(inputs, "partners", []):  # another video of its caption must not give a sample a second score
        partners = clips["clip_id"].map(partners_of(load_tables(pairs))).where(clips["target"] != "")
        clips = clips.assign(target=clips["target"].mask(partners.notna(), partners))
    scores = with_target_scores(scores, clips, matches["content"], features, comparison, limits)
    LOGGER.info("%d scores of %d clips", len(scores), len(clips))
    save_table(destination, scores)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    named = {name: snakemake.params[name] for name in ("corpus", "metrics", "motion")}
    score_clips(snakemake.input, **named, destination=Path(snakemake.output[0]))

"""Score one set of clips against its best matches in the corpus, and generated clips against their own training clip."""

from pathlib import Path

from vidmem._pipeline.decide import decide, limits_of
from vidmem._pipeline.records import Corpus, Matches, Queries, Settings
from vidmem.base.logs import LOGGER, start_logging
from vidmem.base.store import load_tables, save_table, stacked
from vidmem.features.clip_features import ClipFeatures, listed_clips, listed_features
from vidmem.features.metrics import GSSCD, OWN, SCENES, metric_of
from vidmem.features.motion_comparison import MotionComparison
from vidmem.scoring import scores
from vidmem.scoring._given import after_inputs, counted_from_start, given_pairs, with_own_capped
from vidmem.scoring.thresholds import load_in_force, thresholds_of


def score_clips(inputs, corpus: str, metrics: list[str], motion: dict, destination: Path) -> None:
    thresholds_of(inputs.thresholds, corpus, metrics)  # its error names the corpus
    in_force = load_in_force(inputs.thresholds)[corpus]
    settings = Settings(metrics={metric_of(name).kind: name for name in metrics})
    clips, found = listed_clips(inputs.own_content), {kind: getattr(inputs, kind) for kind in ("content", "motion", "regions")}
    queries = Queries({"content": ClipFeatures(clips, {}, [], clips[:0], "")})
    matches = Matches(queries, Corpus({}), **{kind: load_tables(paths) for kind, paths in found.items() if paths})
    tables, thresholds = [decide(matches, in_force, settings).scores], limits_of(in_force, settings)
    if (clips["target"] != "").any():
        targets = set(clips["target"])
        own = [listed_features(inputs[f"own_{kind}"], kind) for kind in ("content", "motion")]
        theirs = [listed_features(inputs[f"corpus_{kind}"], kind, targets) for kind in ("content", "motion")]
        given = given_pairs(matches.content)
        own[1] = after_inputs(own[1], given)
        paired = scores.own_scores(clips, own, theirs, MotionComparison.of(motion, inputs.background), thresholds)
        moving = paired["clip_id"].mask(paired["metric"].isin([GSSCD + OWN, SCENES + OWN]))
        paired["query_frame"] = counted_from_start(paired["query_frame"], moving, given)
        # The search of whole videos has refined these pairs, and their keyframes are at no equal times.
        refined = (tables[0]["metric"] == GSSCD + OWN).any()
        tables.append(paired[~paired["metric"].isin([GSSCD + OWN, SCENES + OWN] if refined else [])])
    result = stacked(tables)
    LOGGER.info("%d scores of %d clips", len(result), len(clips))
    save_table(destination, with_own_capped(result, [GSSCD, SCENES]))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    named = {name: snakemake.params[name] for name in ("corpus", "metrics", "motion")}
    score_clips(snakemake.input, **named, destination=Path(snakemake.output[0]))

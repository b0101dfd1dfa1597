"""Score one set of clips against its best matches in the corpus, and generated clips against their own training clip."""

from pathlib import Path

import pandas as pd

from vidmem.base.logs import LOGGER, start_logging
from vidmem.base.store import load_tables, save_table
from vidmem.features.clip_features import listed_clips, listed_features
from vidmem.features.metrics import GSSCD, OFS, OWN, SCENES, UNFILTERED
from vidmem.features.motion_comparison import MotionComparison
from vidmem.scoring import scores
from vidmem.scoring._given import after_inputs, counted_from_start, given_pairs, with_own_capped
from vidmem.scoring.thresholds import shown_thresholds, thresholds_of


def score_clips(inputs, corpus: str, metrics: list[str], motion: dict, destination: Path) -> None:
    # OFS-k has verdicts in every audit, whichever metric counts.
    thresholds = {OFS: shown_thresholds(inputs.thresholds, corpus)[OFS]} | thresholds_of(inputs.thresholds, corpus, metrics)
    thresholds |= {metric + UNFILTERED: thresholds[metric] for metric in (OFS, motion["metric"])}
    thresholds |= {GSSCD + OWN: thresholds[GSSCD]} if GSSCD in thresholds else {}
    clips = listed_clips(inputs.own_content)
    prompts = dict(zip(clips["clip_id"], clips["prompt_id"]))
    found = [matches for matches in (inputs.content, inputs.motion, inputs.regions) if matches]
    tables = [scores.top_scores(load_tables(matches), prompts, thresholds) for matches in found]
    if (clips["target"] != "").any():
        targets = set(clips["target"])
        own = [listed_features(inputs[f"own_{kind}"], kind) for kind in ("content", "motion")]
        theirs = [listed_features(inputs[f"corpus_{kind}"], kind, targets) for kind in ("content", "motion")]
        given = given_pairs(load_tables(inputs.content))
        own[1] = after_inputs(own[1], given)
        paired = scores.own_scores(clips, own, theirs, MotionComparison.of(motion, inputs.background), thresholds)
        moving = paired["clip_id"].mask(paired["metric"].isin([GSSCD + OWN, SCENES + OWN]))
        paired["query_frame"] = counted_from_start(paired["query_frame"], moving, given)
        # The search of whole videos has refined these pairs, and their keyframes are at no equal times.
        refined = (tables[0]["metric"] == GSSCD + OWN).any()
        tables.append(paired[~paired["metric"].isin([GSSCD + OWN, SCENES + OWN] if refined else [])])
    result = pd.concat([table for table in tables if len(table)] or tables[:1], ignore_index=True)
    LOGGER.info("%d scores of %d clips", len(result), len(clips))
    save_table(destination, with_own_capped(result, [GSSCD, SCENES]))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    named = {name: snakemake.params[name] for name in ("corpus", "metrics", "motion")}
    score_clips(snakemake.input, **named, destination=Path(snakemake.output[0]))

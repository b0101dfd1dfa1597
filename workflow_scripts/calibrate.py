"""Score negatives (no true match in the corpus) and copies (a true match), and write the thresholds they support."""

from pathlib import Path

from vidmem.base.logs import LOGGER, start_logging
from vidmem.base.store import load_tables, save_json, save_table
from vidmem.features.clip_features import listed_clips, listed_features
from vidmem.features.motion_comparison import MotionComparison
from vidmem.scoring.calibration import Footage, References, calibration_scores, choose_thresholds
from vidmem.search.references import ReferenceShards


def calibrate(
    inputs, calibration: dict, block: int, motion: dict, both: bool, seed: int, scores: Path, thresholds: Path
) -> None:
    """`both` says whether regions are compared with regions, not with whole frames."""
    clips = listed_clips(inputs.corpus_content, ["clip_id", "set", "source", "split", "status"])
    corpora = [(inputs.corpus_content, "content"), (inputs.corpus_motion, "motion")]
    made = [(inputs.controls_content, "content"), (inputs.controls_motion, "motion")]
    corpora += [(path, "content") for path in inputs.corpus_regions]
    made += [(path, "content") for path in inputs.controls_regions]
    corpus = References(*(ReferenceShards.listed(*listed) for listed in corpora))._replace(both=both)
    controls = Footage(*(listed_features(*listed) for listed in made))
    for references, own in zip(corpus[:3], controls, strict=True):
        if own is not None:
            references.check_preset(own)
    comparison = MotionComparison.of(motion, inputs.background)
    findings = load_tables(inputs.findings) if hasattr(inputs, "findings") else None  # programs for releases give none
    table = calibration_scores(clips, corpus, controls, calibration, block, comparison, seed, findings)
    chosen = choose_thresholds(table, calibration["false_positive_rate"])
    for metric, choice in chosen.items():
        LOGGER.info("%s: %s negatives of %s, threshold %s", metric, choice["n_negative"], choice["needs"], choice["threshold"])
    save_table(scores, table)
    save_json(thresholds, chosen)


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params, outputs = snakemake.params, [Path(path) for path in (snakemake.output.scores, snakemake.output.thresholds)]
    settings = params.calibration, params.search["block"], params.motion, params.regions == "both", params.seed
    calibrate(snakemake.input, *settings, *outputs)

"""Score all pairs with a known answer: edits, twins, camera moves, unrelated clips."""

from pathlib import Path

from vidmem._base.logs import start_logging
from vidmem._base.store import save_table
from vidmem._calibrate.control_sets import apart
from vidmem._calibrate.validation import RegionPairs, pair_scores, sample_clips
from vidmem._extract.clip_features import listed_clips, listed_features
from vidmem._metrics.motion_comparison import MotionComparison


def validate_metrics(
    inputs, motion: dict, both: bool, moving: float, seed: int, destination: Path, whole: bool = False
) -> None:
    """`both` says whether regions are compared with regions, not with whole frames."""
    sampled = sample_clips(listed_clips(inputs.corpus_content, ["clip_id", "status"]), seed)
    controls = listed_features(inputs.controls_content, "content")
    chosen = {*sampled, *controls.clips["origin"], *controls.clips["picture"]}
    descriptors = listed_features(inputs.corpus_content, "content", chosen), controls
    flows = listed_features(inputs.corpus_motion, "motion", chosen), listed_features(inputs.controls_motion, "motion")
    if whole:  # an excerpt stands for each video
        descriptors, flows = apart(controls), apart(flows[1])
        sampled = sample_clips(descriptors[0].clips, seed)
    regions = None
    if inputs.corpus_regions:
        asked = listed_features(*inputs.corpus_regions, "content", chosen), listed_features(*inputs.controls_regions, "content")
        regions = RegionPairs(asked, asked if both else descriptors)
    comparison = MotionComparison.of(motion, inputs.background)
    save_table(destination, pair_scores(sampled, descriptors, flows, regions, comparison, moving, seed))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    both = params.regions == "both"
    validate_metrics(snakemake.input, params.motion, both, params.moving, params.seed, Path(snakemake.output[0]), params.whole)

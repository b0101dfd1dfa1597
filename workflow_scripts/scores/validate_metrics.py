"""Score all pairs with a known answer: edits, twins, camera moves, unrelated clips."""

from pathlib import Path

from vidmem._audit.pipeline.validation import validation_scores
from vidmem._base.logs import start_logging
from vidmem._base.store import save_table
from vidmem._metrics.motion_comparison import MotionComparison


def validate_metrics(
    inputs, motion: dict, both: bool, moving: float, seed: int, destination: Path, whole: bool = False
) -> None:
    """`both` says whether regions are compared with regions, not with whole frames."""
    lists = {
        "content": (inputs.corpus_content, inputs.controls_content),
        "motion": (inputs.corpus_motion, inputs.controls_motion),
    }
    if inputs.corpus_regions:
        lists["regions"] = (inputs.corpus_regions[0], inputs.controls_regions[0])
    comparison = MotionComparison.of(motion, inputs.background)
    save_table(destination, validation_scores(lists, comparison, moving, seed, whole, both))


if "snakemake" in globals():
    start_logging(snakemake.log[0], snakemake.scriptdir, snakemake.params)
    params = snakemake.params
    both = params.regions == "both"
    validate_metrics(snakemake.input, params.motion, both, params.moving, params.seed, Path(snakemake.output[0]), params.whole)

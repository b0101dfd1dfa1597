"""Score negatives (no true match in the corpus) and copies (a true match), and write the thresholds they support."""

from dataclasses import replace
from functools import partial
from pathlib import Path

from vidmem._audit.extract.clip_features import listed_features
from vidmem._audit.pipeline import calibrate as step
from vidmem._audit.pipeline.files import stated_footage
from vidmem._audit.pipeline.records import Calibration, Corpus, Negatives, Queries, Settings
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.pipeline.settings import section_of, start_job
from vidmem._audit.search.references import ReferenceShards
from vidmem._audit.sources.table import Sources
from vidmem._base.store import load_tables, save_json, save_table
from vidmem._inputs.datasets.clip_frames import Frames
from vidmem._metrics.motion_comparison import MotionComparison


def calibrate(inputs, calibration, block, motion, both: bool, seed: int, scores: Path, thresholds: Path, settings=None) -> None:
    """`both` says whether regions are compared with regions, not with whole frames."""
    settings = replace(settings or Settings(), calibration=section_of(Calibration, calibration), seed=seed)
    settings = replace(settings, search=settings.search._replace(block=block))
    lists = {"content": (inputs.corpus_content, inputs.controls_content, "content")}
    lists["motion"] = inputs.corpus_motion, inputs.controls_motion, "motion"
    lists |= {"regions": (*inputs.corpus_regions, *inputs.controls_regions, "content")} if inputs.corpus_regions else {}
    references = {kind: ReferenceShards.listed(real, listed) for kind, (real, _, listed) in lists.items()}
    corpus = Corpus(references, stated_footage(references["content"]), MotionComparison.of(motion, inputs.background), {}, both)
    if path := getattr(inputs, "sources", ""):
        corpus = replace(corpus, sources=Sources.load(path))
    controls = Queries({kind: listed_features(made, listed) for kind, (_, made, listed) in lists.items()})
    if settings.whole:
        frames = Frames.listed(inputs.frames)
        controls = replace(controls, footage=partial(frames.recordings, Path(inputs.frames[0]).parent.name))
    given = (getattr(inputs, name, []) for name in ("excerpts", "negatives", "findings", "real_motion"))
    negatives = Negatives(*(load_tables(paths) if paths else None for paths in given))
    of_controls = load_tables(paths) if (paths := getattr(inputs, "of_controls", [])) else None
    baseline = step.calibrate(corpus, negatives, controls, settings, of_controls)
    save_table(scores, baseline.scores)
    save_json(thresholds, baseline.thresholds)


if "snakemake" in globals():
    params, outputs = snakemake.params, [Path(path) for path in (snakemake.output.scores, snakemake.output.thresholds)]
    sections = params.calibration, params.search["block"], params.motion, params.regions == "both", params.seed
    with scans_of(snakemake):
        calibrate(snakemake.input, *sections, *outputs, start_job(snakemake))

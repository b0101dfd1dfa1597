"""Find the best motion matches of a part of a set of clips in its corpus, with the natural motion filter and without."""

from dataclasses import replace
from functools import partial
from pathlib import Path

from vidmem._base.hashes import hash_file
from vidmem._base.identity import hash_text
from vidmem._base.logs import LOGGER
from vidmem._base.store import load_tables, save_table
from vidmem._calibrate.negatives import narrowed
from vidmem._datasets.clip_frames import Frames
from vidmem._extract.clip_features import load_queries
from vidmem._metrics.motion_comparison import MotionComparison
from vidmem._pipeline import search as step
from vidmem._pipeline.files import stated_footage
from vidmem._pipeline.records import Corpus, GivenFrames, Queries, Search, Settings
from vidmem._pipeline.settings import section_of, start_job
from vidmem._search.index_recall import CertifiedIndex
from vidmem._search.references import ReferenceShards, ScanState


def search_motion(inputs, search: dict, motion: dict, code: str, threads: int, destination: Path, settings=None) -> None:
    asked = inputs.query_clips, inputs.query_arrays, inputs.query_rows
    queries, comparison = load_queries(*asked), MotionComparison.of(motion, inputs.background)
    queries = narrowed(queries, load_tables(inputs.excerpts)) if inputs.excerpts else queries
    by_content = getattr(inputs, "content", None) or []  # only of a model that is given frames
    given = GivenFrames(content=load_tables(by_content) if by_content else None)
    kinds = {comparison.rule_of(metric).features for metric in comparison.metrics}
    references = {kind: ReferenceShards.listed(inputs.references, kind) for kind in sorted(kinds)}
    about = comparison.preset(comparison.configured, "")
    stamps = [*(shards.stamp() for shards in references.values()), *map(hash_file, by_content)]
    key, states = hash_text(code, search, motion, about, ReferenceShards(*asked).stamp(), stamps, queries.spans), []

    def state_of(first: int) -> ScanState:
        states.append(ScanState(destination.with_suffix(f".{first}.scan"), f"{key} {first}"))
        return states[-1]

    indexes = {"motion": CertifiedIndex.open(inputs.index, inputs.certificate, search, threads)}
    corpus = Corpus(references, stated_footage(references["motion"]), comparison, indexes)
    settings = replace(settings or Settings(), search=section_of(Search, search))
    moving = Queries({"motion": queries}, corpus.footage, given=given)
    if settings.flow.is_first_pass and not inputs.excerpts:  # these are samples, and no held-out videos
        moving = replace(moving, footage=partial(Frames(asked[0], inputs.frames).recordings, Path(asked[0][0]).parent.name))
    matches = step.search(moving, corpus, settings, state_of).motion
    save_table(destination, matches)
    LOGGER.info("%d matches in %d shards", len(matches), max(map(len, references.values())))
    for state in states:
        state.drop()


if "snakemake" in globals():
    settings = start_job(snakemake)  # it claims the GPUs that FAISS takes
    params, destination = snakemake.params, Path(snakemake.output[0])
    search_motion(snakemake.input, params.search, params.motion, params.code, snakemake.threads, destination, settings)

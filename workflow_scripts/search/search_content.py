"""Find the best matches of a part of a set in its corpus: by frames, by regions of frames, or in whole videos."""

from dataclasses import replace
from functools import partial
from pathlib import Path

from vidmem._audit.extract.clip_features import queries_of_part
from vidmem._audit.pipeline import search as step
from vidmem._audit.pipeline.files import stated_footage
from vidmem._audit.pipeline.records import Corpus, GivenFrames, Queries, Search, Settings
from vidmem._audit.pipeline.scans import scans_of
from vidmem._audit.pipeline.settings import section_of, start_job
from vidmem._audit.search.index_recall import CertifiedIndex
from vidmem._audit.search.references import ReferenceShards
from vidmem._base.logs import LOGGER
from vidmem._base.store import save_table
from vidmem._inputs.datasets.clip_frames import Frames


def search_content(inputs, search, metric, code, threads, device, destination: Path, given=None, settings=None, segments=None):
    settings = replace(settings or Settings(), search=section_of(Search, search), metrics={"content": metric}, device=device)
    clips = inputs.query_clips
    queries = Queries({"content": queries_of_part(inputs)}, given=GivenFrames(getattr(inputs, "given", []), given or {}))
    references = ReferenceShards.listed(inputs.references, "content")
    if settings.whole:
        queries = replace(queries, footage=partial(Frames(clips, inputs.frames).recordings, Path(clips[0]).parent.name))
    indexes = {"content": CertifiedIndex.open(inputs.index, inputs.certificate, search, threads)}
    corpus = Corpus({"content": references}, stated_footage(references), indexes=indexes)
    found = step.search(queries, corpus, settings)
    save_table(destination, found.content)
    if segments:
        save_table(segments, found.segments)
    LOGGER.info("%d matches in %d shards", len(found.content), len(references))


if "snakemake" in globals():
    settings, params, output = start_job(snakemake), snakemake.params, snakemake.output
    how = params.search, params.metric, params.code, snakemake.threads, settings.device
    with scans_of(snakemake):
        search_content(snakemake.input, *how, Path(output[0]), params.get("given"), settings, output.get("segments"))

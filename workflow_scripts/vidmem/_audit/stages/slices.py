"""A large corpus is scanned for motion in slices. The searches then only score the candidates again."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from ..._base.logs import progress
from ..._base.store import load_table, save_table
from ..._run import paths
from ..._run.opened import OpenRun
from ...errors import VidmemError
from ..extract.clip_features import load_queries
from ..pipeline.controls import controls_by_motion
from ..pipeline.real_motion import search_real_motion
from ..pipeline.records import Flow, Queries
from ..pipeline.search import search
from ..search.motion_slices import GatheredQueries, merge_slices, scan_slice
from ..search.references import ReferenceShards
from ..search.scan_plan import ScanPlan, scanning
from .opening import comparison_of, corpus_with_motion, references_of, settings_for, sources_of
from .scans import scans_of
from .search import as_moving_queries


def gather_motion(run: OpenRun, clips: str, has_inputs: bool) -> None:
    """Write down all that the searches by motion will ask of the corpus for one set; see search_content for `has_inputs`."""
    audit, corpus = run.audit, run.audit.corpus_of(clips)
    settings = replace(settings_for(run, clips), flow=Flow())  # nothing is found here that a first pass would score again
    real = corpus_with_motion(run, corpus)
    files = audit.listed_shards(clips, "motion")
    queries = Queries({"motion": load_queries(files["clips"], files["flows"], files["pairs"])}, real.footage)
    by_content = run.each(paths.MATCHES, set=clips, part=audit.sample_shards, kind="content") if has_inputs else []
    queries = as_moving_queries(run, clips, queries, real, by_content)

    gathered = GatheredQueries(comparison_of(run, corpus))
    with scanning(ScanPlan(is_large=True, motion=gathered)):
        if clips == f"controls-{corpus}":
            controls_by_motion(real, queries, settings)
        else:
            search(queries, real, settings)
        if clips == f"corpus-{corpus}":
            excerpts = load_table(run.path(paths.EXCERPTS, corpus=corpus))
            search_real_motion(replace(real, sources=sources_of(run, corpus)), excerpts, settings)
    gathered.save(audit.path(paths.MOTION_REQUESTS, set=clips), audit.path(paths.MOTION_FIELDS, set=clips))


def scan_motion(run: OpenRun, clips: str, number: int) -> None:
    """Scan one slice of the corpus for the motion of all clips of a set."""
    audit, corpus = run.audit, run.audit.corpus_of(clips)
    shards = references_of(run, corpus, "motion").files[number :: len(audit.slices_of(corpus))]
    requests, fields = (audit.path(path, set=clips) for path in (paths.MOTION_REQUESTS, paths.MOTION_FIELDS))
    output = run.path(paths.SCANNED_SLICE, set=clips, slice=number)
    kept = output.with_suffix(".kept.parquet")  # Snakemake deletes an output before its job runs again
    earlier = None
    with suppress(FileNotFoundError, VidmemError):
        earlier = load_table(kept)
    with scans_of(run, clips):
        found = scan_slice(requests, fields, ReferenceShards(*zip(*shards)), comparison_of(run, corpus), earlier)
        save_table(kept, found)
    save_table(output, found)


def merge_motion(run: OpenRun, clips: str) -> None:
    """Keep the best candidates of a set from all slices."""
    slices = run.each(paths.SCANNED_SLICE, set=clips, slice=run.audit.slices_of(run.audit.corpus_of(clips)))
    save_table(run.path(paths.MOTION_CANDIDATES, set=clips), merge_slices(progress(slices, "merge", unit="slice")))

"""Find the closest training items of one part of a set."""

from __future__ import annotations

from dataclasses import replace

from ..._base.logs import LOGGER
from ..._base.store import load_table, load_tables, save_table
from ..._run import paths
from ..._run.opened import OpenRun
from ..calibrate.negatives import narrowed
from ..pipeline.files import stated_footage
from ..pipeline.records import Corpus, GivenFrames, Queries
from ..pipeline.search import search
from .opening import comparison_of, corpus_by_content, features_of_part, index_of, queries_of_part, references_of, settings_for
from .scans import scans_of


def search_content(run: OpenRun, clips: str, part: int, has_inputs: bool = False) -> None:
    """Search by the descriptors of frames. Whole videos also get their matching segments.

    Args:
        has_inputs: whether the samples may start from frames that the model was given.
    """
    corpus = run.audit.corpus_of(clips)
    settings = settings_for(run, clips)
    queries = queries_of_part(run, clips, part, "content")
    if has_inputs:
        frame_lists = run.audit.lists("frames", [clips, f"corpus-{corpus}"])
        queries = replace(queries, given=GivenFrames(frame_lists, {corpus: run.config["corpora"][corpus]}))
    real = replace(corpus_by_content(run, corpus), indexes={"content": index_of(run, corpus, "content")})
    with scans_of(run, clips):
        matches = search(queries, real, settings)
    if settings.whole:
        save_table(run.path(paths.SEGMENTS, set=clips, part=part), matches.table("segments"))
    save_table(run.path(paths.MATCHES, set=clips, part=part, kind="content"), matches.table("content"))
    LOGGER.info("%d matches", len(matches.table("content")))


def search_regions(run: OpenRun, clips: str, part: int) -> None:
    """Search by the descriptors of regions, as if they were frames."""
    corpus = run.audit.corpus_of(clips)
    settings = replace(settings_for(run, clips), metrics={"content": run.config["regions"]["metric"]})
    queries = Queries({"content": features_of_part(run, clips, part, "regions")})
    references = references_of(run, corpus, run.audit.compared_with("regions"))
    real = Corpus({"content": references}, indexes={"content": index_of(run, corpus, "regions")})
    with scans_of(run, clips):
        matches = search(queries, real, settings).table("content")
    save_table(run.path(paths.MATCHES, set=clips, part=part, kind="regions"), matches)
    LOGGER.info("%d matches", len(matches))


def search_motion(run: OpenRun, clips: str, part: int, has_inputs: bool = False) -> None:
    """Search by optical flow, with the natural motion filter and without; see search_content for `has_inputs`."""
    corpus = run.audit.corpus_of(clips)
    settings = settings_for(run, clips)
    comparison = comparison_of(run, corpus)
    kinds = sorted({comparison.rule_of(metric).features for metric in comparison.metrics})
    references = {kind: references_of(run, corpus, kind) for kind in kinds}
    real = Corpus(references, stated_footage(references["motion"]), comparison, {"motion": index_of(run, corpus, "motion")})
    by_content = run.each(paths.MATCHES, set=clips, part=[part], kind="content") if has_inputs else []
    queries = as_moving_queries(run, clips, queries_of_part(run, clips, part, "motion"), real, by_content)
    with scans_of(run, clips, by_motion=True):
        matches = search(queries, real, settings).table("motion")
    save_table(run.path(paths.MATCHES, set=clips, part=part, kind="motion"), matches)
    LOGGER.info("%d matches", len(matches))


def as_moving_queries(run: OpenRun, clips: str, queries: Queries, real: Corpus, by_content: list[str]) -> Queries:
    """The part of some queries that a search by motion compares.

    Held-out videos are cut to the length of the samples. A sample counts only after the frames that its model was given.

    Args:
        by_content: the tables of the samples' matches by content, which say where those frames end; none without inputs.
    """
    role, _, corpus = clips.partition("-")
    if role == "corpus" and run.audit.whole:
        excerpts = load_table(run.path(paths.EXCERPTS, corpus=corpus))
        return Queries({"motion": narrowed(queries.features["motion"], excerpts)}, real.footage)
    return replace(queries, given=GivenFrames(content=load_tables(by_content))) if by_content else queries

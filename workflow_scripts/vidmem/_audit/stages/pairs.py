"""One training item for each sample, as the video paper compares them."""

from __future__ import annotations

from dataclasses import replace

from ..._base.clip_shards import ClipShards
from ..._base.set_aside import without_set_aside
from ..._base.store import load_table, load_tables, save_table
from ..._run import paths
from ..._run.opened import OpenRun
from ..calibrate.control_sets import control_videos
from ..extract.clip_features import listed_features
from ..pipeline import pairs as step
from ..pipeline.paired_videos import labelled_videos, real_pairs, save_paired_videos
from ..pipeline.records import Queries
from .opening import corpus_by_content, footage_of, settings_for, sources_of


def choose_pairs(run: OpenRun, clips: str) -> None:
    """Pair each sample of a set with one training item, and with a mismatched one for the baseline."""
    audit, corpus = run.audit, run.audit.corpus_of(clips)
    settings = settings_for(run, clips)
    samples = Queries({"content": listed_features(audit.shard_list("content", clips), "content")}, footage_of(run, clips))
    matches = load_tables(run.each(paths.MATCHES, set=clips, part=audit.sample_shards, kind="content"))
    real = replace(corpus_by_content(run, corpus), sources=sources_of(run, corpus))
    save_table(
        run.path(paths.PAIRS, set=clips), step.choose_pairs(samples, without_set_aside(matches, "query"), real, settings)
    )


def list_paired_videos(run: OpenRun, corpus: str) -> None:
    """Pair the real videos of the baseline, and list all videos of a corpus that need optical flow."""
    audit, clips = run.audit, f"corpus-{corpus}"
    real = ClipShards.listed(audit.corpus_list("clips", corpus))
    pairs = real_pairs(
        load_table(run.path(paths.EXCERPTS, corpus=corpus)),
        load_tables(run.each(paths.NEGATIVES, corpus=corpus, part=audit.sample_shards)),
        load_tables(run.each(paths.VERIFIED, set=clips, part=audit.sample_shards)),
    )
    needed = {*pairs["clip_id"], *pairs["match"]}
    needed.update(*(load_table(path, ["match"])["match"] for path in audit.pairs_of_samples(corpus)))
    needed.update(control_videos(real, run.config["controls"], run.config["seed"]))
    needed.update(labelled_videos(audit.label_files, corpus))
    save_table(run.path(paths.PAIRS, set=clips), pairs)
    save_paired_videos(real, needed, [audit.clip_table(clips, shard) for shard in audit.paired_shards])

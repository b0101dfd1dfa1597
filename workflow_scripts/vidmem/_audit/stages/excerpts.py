"""The negatives of a corpus of whole videos: excerpts of real videos that are as long as the samples."""

from __future__ import annotations

from ..._base.clip_shards import ClipShards
from ..._base.store import save_table
from ..._run import paths
from ..._run.opened import OpenRun
from ..calibrate.negatives import seconds_of
from ..extract.clip_features import listed_clips
from ..pipeline.real_items import excerpts_of
from .opening import settings_for, sources_of


def choose_excerpts(run: OpenRun, corpus: str) -> None:
    """Choose the excerpts that are searched as if they were samples."""
    audit = run.audit
    sample_seconds = [seconds_of(listed_clips(path)) for path in audit.lists("clips", audit.samples_of(corpus))]
    real = ClipShards.listed(audit.corpus_list("clips", corpus))
    excerpts = excerpts_of(real, sources_of(run, corpus), sample_seconds, settings_for(run, f"corpus-{corpus}"))
    save_table(run.path(paths.EXCERPTS, corpus=corpus), excerpts)

"""List the shards of a set, for the stages that read all of them."""

from __future__ import annotations

from ..._base.shards import save_shards
from ..._run.opened import OpenRun

KINDS_OF_LISTS = ("clips", "frames", "content", "motion")
"""The lists that every set has."""


def list_shards(run: OpenRun, clips: str, *kinds: str) -> None:
    """Save some kinds of lists of a set; see LISTED_SHARDS."""
    for kind in kinds:
        save_shards(run.audit.shard_list(kind, clips), run.audit.listed_shards(clips, kind))

"""Playable clips of the best matches."""

from __future__ import annotations

from ..._run.opened import OpenRun
from ..exhibits import clips
from ..exhibits.run import Run


def save_clips(run: OpenRun) -> None:
    """Save the best matches of the one model in a job's settings as videos, and an index of them."""
    clips.make(Run.of(run))

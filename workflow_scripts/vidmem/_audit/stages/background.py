"""The background of a corpus: the spectrum of the motion that its videos have in common."""

from __future__ import annotations

from ..._metrics.background import save_background
from ..._run import paths
from ..._run.opened import OpenRun
from ..search.flow_sampling import background_of
from .opening import references_of


def fit_background(run: OpenRun, corpus: str) -> None:
    """Measure the background of a corpus, or take the one that the configuration names."""
    motion = run.config["motion"]
    flows = references_of(run, corpus, "pooled")
    background = background_of(flows, corpus, motion["metric"], motion["background"], run.config["seed"])
    save_background(run.path(paths.BACKGROUND, corpus=corpus), background)

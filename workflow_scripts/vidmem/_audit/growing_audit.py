"""The stages of steps.py for a set of samples that changes. Each sample is extracted, searched and verified once."""

from __future__ import annotations

import shutil
from dataclasses import replace

import pandas as pd

from .._base.store import load_table
from .._config.schema import Config
from .._inputs.listing.samples.listing import Made
from .._run import paths
from .._run.opened import OpenRun
from . import steps
from .pipeline.sample_shards import SampleShards

LISTING_KEYS = ("path", "captions", "include", "exclude", "trained_on", "unsplit", "training_sizes", "sequences")
"""Keys of a model that change which samples are listed, but not how a listed sample is compared."""

Samples = dict[str, Made]
"""Samples in the order of the listing. The key holds all that a sample's matches depend on, such as the state of its file."""


class GrowingAudit:
    """Keeps the networks, the corpus, the baseline and the matches so far. Making one extracts the training data.

    Args:
        run: one with a single shard. What its folder holds is deleted.

    Attributes:
        samples: those that have been audited.

    Raises:
        VidmemError: no training item can be read.
    """

    def __init__(self, run: OpenRun) -> None:
        shutil.rmtree(run.audit.root, ignore_errors=True)
        self.run = replace(run, stays_open=True)
        (self.corpus,) = run.audit.audited
        (self._model,) = run.audit.models
        self.samples: Samples = {}
        self._shards = SampleShards(run.audit, f"generated-{self._model}")
        self._measured_excerpts: pd.DataFrame | None = None
        steps.prepare_corpus(self.run, self.corpus)

    def holds_for(self, config: Config) -> bool:
        """Whether the work so far is valid under a configuration. The first video among images changes the method."""
        return _without_listing_keys(config) == _without_listing_keys(self.run.config)

    def update(self, samples: Samples) -> None:
        """Make the saved findings those of some samples, of which there is at least one."""
        new = [sample for key, sample in samples.items() if key not in self.samples]
        kept = {sample.item.clip_id: samples[key].item.clip_id for key, sample in self.samples.items() if key in samples}
        if new:
            steps.match_samples(self.run, self._model, new)
        self._shards.update(kept, has_new=bool(new))
        self.samples = samples
        self._renew_baseline()
        steps.judge_samples(self.run, self._model)

    def _renew_baseline(self) -> None:
        """Measure the baseline, unless it holds. It depends on the samples only by their lengths, which its excerpts have."""
        run = self.run
        steps.choose_baseline(run, self.corpus)
        excerpts = load_table(run.path(paths.EXCERPTS, corpus=self.corpus)) if run.audit.whole else pd.DataFrame()
        if not excerpts.equals(self._measured_excerpts):
            self._measured_excerpts = None  # a failure leaves the files of no baseline
            run.computed = {}
            steps.measure_baseline(run, self.corpus)
            self._measured_excerpts = excerpts


def _without_listing_keys(config: Config) -> Config:
    models = [model | dict.fromkeys(LISTING_KEYS) for model in config["models"].values()]
    search = config["search"] | {"method": "exact"}
    return config | {"models": models, "shards": 1, "sample_shards": 1, "sample_names": "", "search": search}

"""The steps of _audit/steps.py for a set of samples that changes. Each sample is extracted, searched and verified once."""

from __future__ import annotations

import shutil
from collections.abc import Hashable, Iterable
from dataclasses import replace
from typing import Any

import pandas as pd

from .._base.store import stacked
from .._config.audit import Audit
from .._config.schema import Config
from .._inputs.listing.samples.listing import Made
from .calibrate.negatives import seconds_of
from .calibrate.thresholds import choose_in_force
from .extract.clip_features import listed_features
from .pipeline.calibrate import calibrate, search_real_videos
from .pipeline.decide import decide
from .pipeline.extract import extract
from .pipeline.folder import RunFolder
from .pipeline.listed_videos import sample_videos
from .pipeline.real_items import excerpts_of
from .pipeline.records import Matches, Queries, Settings, Video
from .pipeline.sample_shards import Names, SampleShards, renamed
from .pipeline.search import search
from .pipeline.verify import verify
from .verify.layout import LayoutMatcher

TABLES = ("content", "segments", "motion", "verification")
"""The tables of Matches that have rows for each sample."""
LISTING_KEYS = ("path", "captions", "include", "exclude", "unsplit", "training_sizes", "sequences")
"""Keys of a model that change which samples are listed, but not how a listed sample is compared."""

Samples = dict[str, Made]
"""Samples in the order of the listing. The key holds all that a sample's matches depend on, such as the state of its file."""


class GrowingAudit:
    """Keeps the networks, the corpus, the baseline and the matches so far. Making one extracts the training data.

    Args:
        audit: one with a single shard. Its folder gets the intermediate files, and what that holds is deleted.

    Attributes:
        samples: those that have been audited.
        computed: see Results. It starts empty with each new baseline.

    Raises:
        VidmemError: no training item can be read.
    """

    def __init__(self, audit: Audit, training: Iterable[Video], settings: Settings) -> None:
        shutil.rmtree(audit.root, ignore_errors=True)
        self.audit = audit
        (self._model,) = audit.models
        layout_weights = settings.describe.layout_weights
        self._settings = replace(settings, layouts=LayoutMatcher(layout_weights) if layout_weights else None)
        self.run = RunFolder(audit, self._settings)

        corpus = self.run.as_corpus(extract(training, self._settings))
        self.run.check_training()
        self.corpus = self.run.with_sources(corpus)
        self._controls = self.run.as_queries("controls", extract(self.run.controls(), self._settings))

        self._shards = SampleShards(audit, f"generated-{self._model}")
        self._matches = Matches(Queries({}), self.corpus)
        self._excerpts: pd.DataFrame | None = None
        self.samples: Samples = {}
        self.computed: dict[Hashable, Any] = {}

    def holds_for(self, config: Config) -> bool:
        """Whether the work so far is valid under a configuration. The first video among images changes the method."""
        return _without_listing_keys(config) == _without_listing_keys(self.audit.config)

    def update(self, samples: Samples) -> None:
        """Make the saved findings those of some samples, of which there is at least one."""
        new = [made for key, made in samples.items() if key not in self.samples]
        kept = {made.item.clip_id: samples[key].item.clip_id for key, made in self.samples.items() if key in samples}
        found = self._match(new) if new else Matches(Queries({}), self.corpus)
        self._shards.update(kept, has_new=bool(new))
        (shard_list,) = self.audit.lists("content", [f"generated-{self._model}"])
        queries = Queries({"content": listed_features(shard_list, "content")})
        tables = {name: _joined(getattr(self._matches, name), kept, getattr(found, name)) for name in TABLES}
        self._matches = Matches(queries, self.corpus, **tables)
        self.samples = samples

        self._calibrate(queries)
        self.run.save_matches(self._matches, self._thresholds)
        self.run.save_scores(self._matches, self._held_out, self._thresholds)
        results = self.run.results()
        results.computed = self.computed
        self.run.save_findings(decide(results))

    def _match(self, new: list[Made]) -> Matches:
        work = [(made, "", 0) for made in new]  # no sample of a folder has a target
        videos = sample_videos(self._model, self.audit.config["models"][self._model], work, self._settings.whole)
        queries = self.run.as_queries("generated", extract(videos, self._settings))
        return verify(search(queries, self.corpus, self._settings), self._settings)

    def _calibrate(self, samples: Queries) -> None:
        """Compute the baseline, unless it holds. It depends on the samples only by their lengths, which its excerpts have."""
        settings = self._settings
        excerpts = excerpts_of(self.corpus.clip_shards, self.corpus.sources, [seconds_of(samples.clips)], settings)
        if excerpts.equals(self._excerpts):
            return
        negatives, self._held_out = search_real_videos(self.corpus, samples, settings)
        baseline = calibrate(self.corpus, negatives, self._controls, settings)
        self._thresholds = choose_in_force(
            settings.thresholds, baseline.thresholds, settings.calibration.otherwise, settings.describe.scale
        )
        self.run.save_baseline(negatives, self._held_out, baseline)
        self._excerpts = excerpts
        self.computed = {}


def _joined(earlier: pd.DataFrame | None, kept: Names, new: pd.DataFrame | None) -> pd.DataFrame | None:
    """The rows of the samples that stay, and those of the new ones."""
    if earlier is None:
        return new
    tables = [renamed(earlier, "query", kept), *([] if new is None else [new])]
    return stacked(tables).sort_values("query", kind="stable", ignore_index=True)


def _without_listing_keys(config: Config) -> Config:
    models = [model | dict.fromkeys(LISTING_KEYS) for model in config["models"].values()]
    return config | {"models": models, "shards": 1, "sample_shards": 1, "sample_names": ""}

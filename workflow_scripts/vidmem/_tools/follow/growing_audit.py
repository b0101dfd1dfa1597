"""The steps of _audit/steps.py for a set of samples that changes. Each sample is extracted, searched and verified once."""

from __future__ import annotations

import shutil
from collections.abc import Hashable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pandas as pd

from ..._audit.calibrate.negatives import seconds_of
from ..._audit.calibrate.thresholds import choose_in_force
from ..._audit.extract.clip_features import listed_features
from ..._audit.pipeline.calibrate import calibrate, search_real_videos
from ..._audit.pipeline.decide import decide
from ..._audit.pipeline.extract import extract
from ..._audit.pipeline.folder import RunFolder
from ..._audit.pipeline.listed_videos import sample_videos, training_videos
from ..._audit.pipeline.real_items import excerpts_of
from ..._audit.pipeline.records import Matches, Queries
from ..._audit.pipeline.search import search
from ..._audit.pipeline.settings import settings_of
from ..._audit.pipeline.verify import verify
from ..._audit.verify.layout import LayoutMatcher
from ..._base.store import stacked
from ..._config.audit import Audit
from ..._config.schema import Config
from ..._listing.corpus import list_corpus
from ..._listing.samples.listing import Made
from .configuration import Samples
from .sample_shards import Names, SampleShards, renamed

TABLES = ("content", "segments", "motion", "verification")
"""The tables of Matches that have rows for each sample."""
LISTING_KEYS = ("captions", "exclude", "unsplit", "training_sizes", "sequences")
"""Keys of a model that change which samples are listed, but not how a listed sample is compared."""


class GrowingAudit:
    """Keeps the networks, the corpus, the baseline and the matches so far. Making one extracts the training data.

    Args:
        folder: gets the intermediate files. What it holds is deleted.
        weights: file of the descriptors' network.

    Attributes:
        samples: those that have been audited.
        computed: see Results. It starts empty with each new baseline.
    """

    def __init__(self, config: Config, folder: Path, weights: Path, threads: int) -> None:
        shutil.rmtree(folder, ignore_errors=True)
        self._config = config
        self._audit = Audit(config | {"shards": 1, "sample_shards": 1})
        self._audit.root = str(folder)
        (corpus,) = self._audit.audited
        (self._model,) = self._audit.models
        settings = settings_of(self._audit, f"corpus-{corpus}", weights, threads=threads)
        layout_weights = settings.describe.layout_weights
        self._settings = replace(settings, layouts=LayoutMatcher(layout_weights) if layout_weights else None)
        self._run = RunFolder(self._audit, self._settings)

        footage = self._audit.footage(corpus)
        training = training_videos(footage, corpus, list_corpus(footage["sources"]), settings.whole)
        self._corpus = self._run.with_sources(self._run.as_corpus(extract(training, self._settings)))
        self._controls = self._run.as_queries("controls", extract(self._run.controls(), self._settings))
        self._run.save_validation(self._corpus)
        self._real_clips = self._corpus.clip_shards

        self._shards = SampleShards(self._audit, f"generated-{self._model}")
        self._matches = Matches(Queries({}), self._corpus)
        self._excerpts: pd.DataFrame | None = None
        self.samples: Samples = {}
        self.computed: dict[Hashable, Any] = {}

    def holds_for(self, config: Config) -> bool:
        """Whether the work so far is valid under a configuration. The first video among images changes the method."""
        return _without_listing_keys(config) == _without_listing_keys(self._config)

    def update(self, samples: Samples) -> None:
        """Make the saved findings those of some samples, of which there is at least one."""
        new = [made for key, made in samples.items() if key not in self.samples]
        kept = {made.item.clip_id: samples[key].item.clip_id for key, made in self.samples.items() if key in samples}
        found = self._match(new) if new else Matches(Queries({}), self._corpus)
        self._shards.update(kept, has_new=bool(new))
        (shard_list,) = self._audit.lists("content", [f"generated-{self._model}"])
        queries = Queries({"content": listed_features(shard_list, "content")})
        tables = {name: _joined(getattr(self._matches, name), kept, getattr(found, name)) for name in TABLES}
        self._matches = Matches(queries, self._corpus, **tables)
        self.samples = samples

        self._calibrate(queries)
        self._run.save_matches(self._matches, self._thresholds)
        self._run.save_scores(self._matches, self._held_out, self._thresholds)
        results = self._run.results()
        results.computed = self.computed
        self._run.save_findings(decide(results))

    def _match(self, new: list[Made]) -> Matches:
        work = [(made, "", 0) for made in new]  # no sample of a folder has a target
        videos = sample_videos(self._model, self._config["models"][self._model], work, self._settings.whole)
        queries = self._run.as_queries("generated", extract(videos, self._settings))
        return verify(search(queries, self._corpus, self._settings), self._settings)

    def _calibrate(self, samples: Queries) -> None:
        """Compute the baseline, unless it holds. It depends on the samples only by their lengths, which its excerpts have."""
        settings = self._settings
        excerpts = excerpts_of(self._real_clips, self._corpus.sources, [seconds_of(samples.clips)], settings)
        if excerpts.equals(self._excerpts):
            return
        negatives, self._held_out = search_real_videos(self._corpus, samples, settings)
        baseline = calibrate(self._corpus, negatives, self._controls, settings)
        self._thresholds = choose_in_force(settings.thresholds, baseline.thresholds, settings.calibration.otherwise)
        self._run.save_baseline(negatives, self._held_out, baseline)
        self._excerpts = excerpts
        self.computed = {}


def _joined(earlier: pd.DataFrame | None, kept: Names, new: pd.DataFrame | None) -> pd.DataFrame | None:
    """The rows of the samples that stay, and those of the new ones."""
    if earlier is None:
        return new
    tables = [renamed(earlier, "query", kept), *([] if new is None else [new])]
    return stacked(tables).sort_values("query", kind="stable", ignore_index=True)


def _without_listing_keys(config: Config) -> Config:
    return config | {"models": [model | dict.fromkeys(LISTING_KEYS) for model in config["models"].values()]}

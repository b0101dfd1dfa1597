"""Search real videos and controls by motion through the cache. The next audit of the same training data asks the same."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cached_property, partial

import pandas as pd

from ..._base.cache import Entry, array_hash
from ..._base.identity import hash_text
from ..._base.store import stacked
from ..._inputs.datasets.recording import Recordings
from ..._metrics.flow_encoder import encoder_key
from ..._metrics.registry import Metric
from ..calibrate.nearest_references import nearest_motion
from ..calibrate.negatives import MATCHES_PER_EXCERPT, narrowed
from ..extract.clip_features import ClipFeatures
from ..search.scan_plan import scan_plan
from .records import Corpus, Queries, Settings
from .search import full_motion

ID_COLUMNS = ("query", "reference")


class CachedMotionSearch:
    """The motion matches of clips that depend on a corpus of whole videos alone."""

    def __init__(self, corpus: Corpus, settings: Settings) -> None:
        assert corpus.comparison is not None
        self._corpus = corpus
        self._comparison = corpus.comparison
        self._references = corpus.references["motion"]
        self._settings = settings

    def of_excerpts(self, metric: Metric, excerpts: pd.DataFrame) -> pd.DataFrame:
        """The matches of excerpts of real videos among the other sources."""
        names = list(excerpts["clip_id"])
        flows = narrowed(self._references.features_of(names), excerpts)
        return self._matches(metric, flows, names, self._corpus.footage, are_real=True)

    def of_controls(self, metric: Metric, controls: Queries, names: list[str]) -> pd.DataFrame:
        """The matches of some controls among all training videos."""
        return self._matches(metric, controls.features["motion"], names, controls.footage, are_real=False)

    def _matches(
        self, metric: Metric, flows: ClipFeatures, names: list[str], footage: Recordings, are_real: bool
    ) -> pd.DataFrame:
        comparison = self._comparison
        rule = comparison.rule_of(metric)
        method = metric.name, repr(rule), comparison.preset(metric, ""), partial(encoder_key, rule.encoder)
        entry = Entry(lambda: self._corpus_hash, method, partial(_hash_of, flows, names), are_real, self._settings.search.top_k)
        is_cached = not scan_plan().is_large and scan_plan().partners is None  # the key alone would read all flows
        if is_cached and (stored := entry.load()):
            return _with_ids(pd.DataFrame(stored), self._ids(names))

        sources = self._corpus.sources if are_real else None
        searches = sources.searches(names, self._references) if sources else [(names, self._references)]
        full = full_motion(flows, footage, self._corpus, self._settings)
        nearest = partial(nearest_motion, comparison=comparison, top=MATCHES_PER_EXCERPT, sources=sources, full=full)
        matches = stacked([nearest(metric, flows, group, references) for group, references in searches])
        if is_cached and len(matches) and not (full and full.unread):  # a lost file may be back next time
            entry.save(_without_ids(matches, self._ids(names)).to_dict("list"))
        return matches

    def _ids(self, queries: list[str]) -> list[str]:
        """The ids that matches may have. They tell the names of files, so the cache gets only their places in this list."""
        return ["", *queries, *(name for number in range(len(self._references)) for name in self._references.names(number))]

    @cached_property
    def _corpus_hash(self) -> str:
        """Hash of all in the corpus that the matches depend on."""
        parts = [self._corpus.sources.digest]
        for number in range(len(self._references)):
            parts.append(_hash_of(self._references.shard(number), self._references.names(number)))
        return hash_text(*parts)


def _without_ids(matches: pd.DataFrame, ids: list[str]) -> pd.DataFrame:
    places = {name: place for place, name in enumerate(ids)}
    return matches.assign(**{column: [places[name] for name in matches[column]] for column in ID_COLUMNS})


def _with_ids(matches: pd.DataFrame, ids: list[str]) -> pd.DataFrame:
    return matches.assign(**{column: [ids[place] for place in matches[column]] for column in ID_COLUMNS})


def _hash_of(flows: ClipFeatures, names: Sequence[str]) -> str:
    """Hash of the ids, the flows and the measures of some clips."""
    arrays = [*map(flows.of, names), *vars(flows.measures_of(names)).values()]
    return hash_text(flows.provenance, list(names), *map(array_hash, arrays))

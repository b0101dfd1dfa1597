"""The folder of an audit that runs in one process. It has one corpus, one model and one shard, under the workflow's names."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from pathlib import Path

import pandas as pd

from .._base.clip_table import clip_table
from .._base.shards import save_shards
from .._base.store import save_table
from .._calibrate.control_plan import CONTROL_COLUMNS
from .._calibrate.control_sets import controls_of
from .._calibrate.thresholds import Threshold, save_in_force
from .._config.audit import Audit
from .._datasets.source_names import setting_of
from .._decide.results import Results
from .._metrics.background import save_background
from .._metrics.motion_comparison import MotionComparison
from .._metrics.registry import KINDS
from .._search.motion_search import background_of
from .._search.references import ReferenceShards
from .decide import FINDINGS
from .extract import Extracted
from .files import as_queries
from .records import Baseline, Corpus, GivenFrames, Matches, Queries, Settings, Video
from .sources import find_sources


class RunFolder:
    """Keeps features on disk, so that memory does not grow with them, and saves what the steps have found."""

    def __init__(self, audit: Audit, settings: Settings) -> None:
        self._audit, self._settings, self.root = audit, settings, Path(audit.root)
        (self._corpus,), (model,) = audit.audited, audit.models
        self._sets = {"generated": f"generated-{model}"} | {role: f"{role}-{self._corpus}" for role in ("corpus", "controls")}

    def _list(self, role: str, kind: str) -> str:
        return self._audit.lists(kind, [self._sets[role]])[0]

    def as_queries(self, role: str, found: Extracted) -> Queries:
        """Save the features of the set 'generated', 'controls' or 'corpus', and open them."""
        size = None if (name := self._sets[role]) in self._audit.unstored else self._audit.frame_size(name)
        queries = as_queries(found, self._settings, self.root / "data" / name, size)
        if role == "controls" and queries.clips.empty:  # a table takes its further columns from its rows
            clips = clip_table([], CONTROL_COLUMNS)
            queries = replace(queries, features={kind: replace(own, clips=clips) for kind, own in queries.features.items()})
        for kind in ("frames", *KINDS):
            save_shards(self._list(role, kind), self._audit.listed_shards(name, kind))
        if role == "generated":
            frame_lists = [self._list("generated", "frames"), self._list("corpus", "frames")]
            queries = replace(
                queries, given=GivenFrames(frame_lists, {self._corpus: self._audit.config["corpora"][self._corpus]})
            )
        return queries

    def as_corpus(self, found: Extracted) -> Corpus:
        """Save the features of the corpus and the background of its motion, and open them."""
        footage, motion = self.as_queries("corpus", found).footage, self._audit.config["motion"]
        lists = {"content": "content", "motion": "motion", "pooled": "motion"}
        references = {kind: ReferenceShards.listed(self._list("corpus", listed), kind) for kind, listed in lists.items()}
        how = motion["metric"], motion["background"], self._settings.seed
        path = self.root / f"background/{self._corpus}.parquet"
        save_background(path, background_of(references["pooled"], self._corpus, *how))
        return Corpus(references, footage, MotionComparison.of(motion, path))

    def with_sources(self, corpus: Corpus) -> Corpus:
        """Find and save the training sources of the corpus."""
        config = self._audit.config
        sources = find_sources(corpus, setting_of(config), config["corpora"][self._corpus]["sources"], self._settings)
        self._save({f"data/{self._sets['corpus']}/sources": sources.table})
        return replace(corpus, sources=sources)

    def controls(self) -> Iterator[Video]:
        """The controls of the corpus."""
        config, frames, flows = self._audit.config, self._list("corpus", "frames"), self._list("corpus", "motion")
        whole = {"grid": config["flow"]["grid"], "k": config["motion"]["k"]} if self._settings.whole else {}
        about = config["corpora"][self._corpus], self._corpus, config["controls"], 0, config["seed"], (0, 1), whole
        return (Video(*control) for control in controls_of(frames, flows, *about))

    def save_matches(self, matches: Matches, thresholds: Mapping[str, Threshold]) -> None:
        """Save the matches of the samples, and the thresholds in force."""
        self._save_set("generated", matches)
        save_in_force(self.root / "thresholds.json", {self._corpus: thresholds})

    def save_baseline(self, excerpts: pd.DataFrame, negatives: Matches, held_out: Matches, baseline: Baseline) -> None:
        """Save what the real videos of the corpus score."""
        self._save_set("corpus", held_out)
        real = self._sets["corpus"]
        self._save({f"scores/calibration-{self._corpus}": baseline.scores, f"verified/{real}/0": negatives.verification})
        if self._settings.whole:
            self._save({f"data/{real}/excerpts": excerpts, f"negatives/{self._corpus}/0": negatives.content})

    def save_scores(self, role: str, scores: pd.DataFrame) -> None:
        """Save the best scores of the set 'generated' or 'corpus'."""
        self._save({f"scores/{self._sets[role]}": scores})

    def save_findings(self, findings: pd.DataFrame) -> None:
        """Save the table of findings, which all answers are read from."""
        save_table(self.root / FINDINGS, findings)

    def _save_set(self, role: str, matches: Matches) -> None:
        name = self._sets[role]
        self._save({f"matches/{name}/0.{kind}": matches.table(kind) for kind in KINDS})
        self._save({f"segments/{name}/0": matches.segments, f"verified/{name}/0": matches.verification})

    def _save(self, tables: Mapping[str, pd.DataFrame | None]) -> None:
        for name, table in tables.items():
            if table is not None:
                save_table(self.root / f"{name}.parquet", table)

    def results(self) -> Results:
        """All that is saved so far, as the analysis reads it."""
        return Results(self.root, sorted(self.root.rglob("*")), self._audit.config)
